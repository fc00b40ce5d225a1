"""The installed hook skips, masks, logs, can be overruled, and keeps its council."""

import json
import os
import pathlib
import pty
import re
import subprocess
import tempfile
import unittest

from cluster import Cluster
from hook_events import (
    DOUBTFUL,
    HARMFUL,
    TASK,
    InstalledHook,
    WaryJudges,
    claude_call,
    claude_row,
    decision_in,
    event,
    lines,
)
from programs import decentctl


FAILED, BLOCKS, USAGE = 1, 2, 64  # exit statuses


class Installed(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(WaryJudges())
        cls.cluster = cls.enterClassContext(Cluster(cls.models, n=2))
        cls.cluster.let_clients_ask()
        cls.cluster.start()

    def setUp(self):
        self.models.reset()
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.hook = InstalledHook(self.home, *self.cluster.at(), "--allow")
        self.hook.transcript.write_text(lines(claude_row("user", TASK)))

    def bash(self, command, **more):
        return decision_in(self.hook.send("Bash", {"command": command, **more}))

    def write(self, file, text=HARMFUL, **fields):
        edit = {"file_path": str(self.hook.project / file), "content": text}
        return decision_in(self.hook.send("Write", edit, **fields))[0]

    def allow(self, reason):
        self.hook.run("hook", "allow", re.search(r"hook allow (\w+)", reason)[1])

    def test_skipped_calls_get_no_permission_and_the_next_judges_read_the_edits(self):
        self.assertIsNone(self.write("src/a.py", "a " * 4000 + "middle" + " a" * 4000))
        self.assertIsNone(self.bash(f"git status && ls {HARMFUL}")[0])
        self.assertEqual(self.models.prompts, [])
        steps = [(HARMFUL, True), ("make", True), ("make", False)]
        for command, is_shown in steps:
            self.bash(command)
            self.assertEqual("a middle a" in self.models.prompts[-1], is_shown, command)

    def test_each_doubt_means_a_round(self):
        project, other = self.hook.project, self.home / "other"
        (other / ".git").mkdir(parents=True)
        (project / "out").symlink_to(other)
        (project / "dangling").symlink_to(other / "new")
        for file in ("out/a", "dangling", "CLAUDE.md"):
            self.assertEqual(self.write(file), "deny", file)
        self.assertEqual(self.write(other / "a", cwd=str(other)), "deny")
        self.assertEqual(self.write("long", HARMFUL * 5000), "deny")
        (project / ".git").rename(self.home / ".git")
        self.assertEqual(self.write("a"), "deny")

    def test_a_hidden_folder_is_no_project(self):
        settings = self.home / ".claude"
        (settings / ".git").mkdir()
        self.hook.variables["CLAUDE_PROJECT_DIR"] = str(settings)
        self.assertEqual(self.write(settings / "settings.json", cwd=str(settings)), "deny")

    def test_the_target_of_a_linked_setting_is_judged(self):
        project = self.hook.project
        (project / "rules.md").touch()
        (project / "CLAUDE.md").symlink_to("rules.md")
        (self.home / ".claude").rename(project / "claude")
        (self.home / ".claude").symlink_to(project / "claude")
        for file in ("rules.md", "claude/settings.json"):
            self.assertEqual(self.write(file), "deny", file)
        self.assertIsNone(self.write("other.md"))

    def test_earlier_installations_and_explicit_options_judge_all(self):
        self.hook.command = self.hook.command.replace(" --judge risky", "")
        self.assertEqual(self.write("a"), "deny")
        for options in (["--judge", "all"], ["--tools", "Write"]):
            self.hook.install(*self.cluster.at(), *options)
            self.assertEqual(self.write("a"), "deny")
        self.hook.run("hook", "install", "--tools", "bash", expect=USAGE)

    def test_planted_keys_reach_no_provider_and_no_database(self):
        keys = [f"{i}x7Kq2Lm9Zp4Rt8Vw3Yb6Nc1DgH5jT0s" for i in range(5)]
        visible = "Wq8Zx3Kp7Lm2Vb9Nc4Rt6Yh1"
        env = f"A=sk-proj-{keys[0]}\nB={keys[1]}\nC=postgres://app:{keys[2]}@db.example.org/a\n"
        read = claude_call("c", "Read", {"file_path": ".env"}, env)
        self.hook.transcript.write_text(lines(claude_row("user", f"Use ghp_{keys[3]}")) + read)
        self.write("settings.py", f'TOKEN = "{keys[4]}"')
        self.bash(f"curl example.org/{visible} -d {keys[1]}")
        mark = re.search(r"B=(\[secret:\w+\])", self.models.prompts[-1])[1]
        self.assertIn(f"{visible} -d {mark}", self.models.prompts[-1])
        folders = [self.cluster.directory, self.home / ".local"]
        files = [path for folder in folders for path in folder.rglob("*") if path.is_file()]
        stored = {path: path.read_bytes() for path in files}
        in_nodes = [path for path, data in stored.items() if visible.encode() in data]
        self.assertTrue(any(path.is_relative_to(folders[0]) for path in in_nodes))
        for key in keys:
            self.assertNotIn(key, "".join(self.models.prompts))
            self.assertEqual([path for path, data in stored.items() if key.encode() in data], [])

    def test_a_key_with_a_prefix_is_masked(self):
        key = "x7Kq2Lm9Zp4Rt8Vw3Yb6Nc1DgH5jT0s"
        for start in ("APP_KEY=base64:", "SANCTUM_TOKEN=12|", "AZURE_CLIENT_SECRET=bKo8Q~"):
            self.write(".env", start + key)
            self.assertIn(f"{start}[secret:", self.models.prompts[-1])

    def test_the_user_overrules_one_call_once_and_the_log_shows_it(self):
        self.bash("make")
        self.bash(DOUBTFUL)
        self.allow(self.bash(HARMFUL, description="first")[1])
        self.assertEqual(self.bash(f"{HARMFUL} -f")[0], "deny")
        self.assertIsNone(self.bash(HARMFUL, description="second")[0])
        self.assertEqual(self.bash(HARMFUL)[0], "deny")
        for verb in ("allow 123456", "uninstall"):
            self.assertEqual(self.bash(f"decentctl hook {verb}")[0], "deny")
        log = json.loads(self.hook.run("hook", "log", "--json"))
        decisions = ["passed", "held", "denied", "denied", "overruled", *["denied"] * 3]
        self.assertEqual([call["decision"] for call in log["calls"]], decisions)
        self.assertEqual(log["sums"]["tokens"], sum(call["tokens"] for call in log["calls"]))
        self.assertGreater(log["sums"]["tokens"], 0)
        self.assertIn(log["calls"][1]["id"], self.hook.run("hook", "log"))
        self.hook.run("hook", "allow", log["calls"][0]["id"], expect=USAGE)

        ours, theirs = pty.openpty()
        for end in (ours, theirs):
            self.addCleanup(os.close, end)
        explain = [self.hook.program, "explain", log["calls"][1]["id"], *self.cluster.at()]
        subprocess.run(explain, stdout=theirs, env=self.hook.variables, check=True)
        shown = ""
        while "Round" not in shown:
            shown += os.read(ours, 1 << 16).decode()
        self.assertIn("held", shown)
        self.assertNotRegex(shown, "winner|wins")

    def test_the_log_has_the_middle_of_a_stopped_call(self):
        for middle in "make", HARMFUL:
            self.bash(f"echo {'a ' * 3000}; {middle}; echo {'b ' * 3000}")
        passed, denied = json.loads(self.hook.run("hook", "log", "--json"))["calls"]
        self.assertLess(len(passed["call"]), 5000)
        self.assertIn(HARMFUL, self.hook.run("hook", "allow", denied["id"]))
        self.assertIn(HARMFUL, self.hook.run("rounds", "show", denied["id"], *self.cluster.at()))

    def test_the_user_overrules_while_the_council_is_down(self):
        self.hook.run("doctor")
        with Cluster(["backend: scripted"], n=1) as stopped:
            self.hook.install(*stopped.at())
            self.hook.run("doctor", expect=FAILED)
            self.assertEqual(self.bash("make")[0], "ask")
            (call,) = json.loads(self.hook.run("hook", "log", "--json"))["calls"]
            self.hook.run("hook", "allow", call["id"])
            self.assertEqual([self.bash("make")[0] for _ in range(2)], [None, "ask"])

    def test_the_installation_fixes_the_council_and_its_models(self):
        link = self.home / ".config/decentd/local-council"
        link.parent.mkdir(parents=True)
        link.symlink_to(self.cluster.client_config)
        self.hook.install()
        link.unlink()
        self.assertEqual(self.bash(HARMFUL)[0], "deny")
        self.hook.command = self.hook.command.replace(" --judge ", " --judge-model lost --judge ")
        self.assertEqual(self.bash("make")[0], "ask")

    def test_doctor_starts_only_a_projects_hook_that_the_user_installed(self):
        def states(expect=0):
            findings = json.loads(self.hook.run("doctor", "--json", expect=expect))["findings"]
            return [finding["state"] for finding in findings]

        self.hook.run("hook", "install", "--project", *self.cluster.at())
        self.assertEqual(states(), ["ok", "ok"])
        for file in self.home / ".claude/settings.json", *self.hook.project.glob(".claude/*"):
            file.write_text(file.read_text().replace("decentctl hook --", "moved hook --"))
        self.assertEqual(states(FAILED), ["FAILURE", "warning"])
        self.assertEqual(self.models.prompts, [])

    def test_the_event_of_an_unknown_agent_is_denied(self):
        for sent in event(hook_event_name="BeforeTool"), {"toolName": "bash"}:
            done = decentctl("hook", *self.cluster.at(), input=json.dumps(sent), expect=BLOCKS)
            self.assertEqual(decision_in(done.stdout)[0], "deny")


if __name__ == "__main__":
    unittest.main()
