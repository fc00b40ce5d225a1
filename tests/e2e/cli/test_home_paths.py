"""A path that begins with "~/" never leads to a folder with this name."""

import os
import re
import subprocess
import unittest

from exit_statuses import CONFIGURATION, USAGE
from programs import ROOT, program
from test_option_values import options_of
from up_home import Home

PATH_VALUES = {" FILE", " DIR", " DIR...", " CARD..."}


class HomePaths(unittest.TestCase):
    def setUp(self) -> None:
        self.home = Home(self)

    def refuse(self, *words: str, expect: int | None = USAGE, **variables: str) -> None:
        done = self.home.run(*words, expect=expect, **variables)
        self.assertRegex(done.stderr, r"\./~", words)
        self.assertEqual(list(self.home.path.glob("~*")), [])

    def test_each_option_and_argument_with_a_path(self) -> None:
        options = [
            (*command, f"{flag}=~/erin")
            for command, rows in options_of("decentctl")
            for _, flag, value in rows
            if value in PATH_VALUES
        ]
        self.assertGreater(len(options), 100)
        # Commands share the definitions of most options.
        for words in {words[-1]: words for words in options}.values():
            self.refuse(*words, expect=None)
        for command in "batch", "verify", "join", "key show", "roster adopt", "evidence verify":
            self.refuse(*command.split(), "~/erin")
        for path in "~", "~root/erin":
            self.refuse("init", "--name=erin", f"--dir={path}")
        self.refuse("hook", "install", expect=None, CLAUDE_CONFIG_DIR="~/claude")

    def test_other_values_can_begin_with_a_tilde(self) -> None:
        for folder in "./~/erin", "~drafts":
            self.home.run("init", "--name=erin", "--model=scripted", f"--dir={folder}")
            self.assertTrue((self.home.path / folder / "identity.key").exists())

    def test_each_setting_with_a_path(self) -> None:
        node = {"name": "a", "identity_key": "k", "data_directory": "d", "roster": "r"}
        model = "{{answer: {{{}}}}}".format
        changes = [{key: "~/a"} for key in (*list(node)[1:], "passphrase_file")]
        changes += [{"http": f"{{{key}: ~/a}}"} for key in ("tls_key", "api_keys")]
        changes += [
            {"spending": "{ledger: ~/a}"},
            {"models": model("model: ollama/m, api_key_file: ~/a")},
            {"models": model("backend: scripted, file: ~/a")},
            {"models": model("backend: exec, command: [~/a]")},
        ]
        for change in changes:
            lines = (f"{key}: {value}\n" for key, value in (node | change).items())
            (self.home.path / "node.yaml").write_text("".join(lines))
            self.refuse("config", "check", "--config=node.yaml", expect=CONFIGURATION)
        for line in "key: ~/a", "key: k\nroster: ~/a", "key: k\nearlier_rosters: [~/a]":
            (self.home.path / "c.yaml").write_text(f"nodes: ['127.0.0.1:9']\n{line}\n")
            self.refuse("status", "--config=c.yaml", expect=CONFIGURATION)

    def test_the_daemon_and_the_scripts(self) -> None:
        for command in (
            [program("decentd"), "--config=~/a"],
            [ROOT / "deploy/quickstart", "status", "--dir", "~/a"],
            [ROOT / "deploy/compose", "status", "--dir", "~/a"],
        ):
            how = {"env": self.home.variables, "cwd": self.home.path}
            done = subprocess.run(command, capture_output=True, check=False, **how)
            self.assertNotEqual(done.returncode, os.EX_OK)
            self.assertTrue(re.search(rb"\./~", done.stderr), done)


if __name__ == "__main__":
    unittest.main()
