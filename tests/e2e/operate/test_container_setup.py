"""Compose's service `setup` in a root folder of its own. tests/containers runs it with Compose."""

import os
import re
import subprocess
import unittest

from exit_statuses import CONFIGURATION
from stored_volumes import IN_ROOT, NODES, may_set_up
from up_home import Home

A, B, C = (f"{name}@http://127.0.0.1:{port}/v1" for port, name in enumerate("abc", start=7))
KEYS = {"DECENTD_API_KEY_1": "key-of-a", "DECENTD_API_KEY_2": "key-of-b"}


@unittest.skipUnless(may_set_up(), "this test needs the right to mount a file")
class Setup(unittest.TestCase):
    def setUp(self):
        self.home = Home(self)
        self.root, self.containers = self.home.path, 0
        self.dotenv = self.root / "dotenv"
        for folder in "council", *(f"nodes/{node}" for node in NODES):
            (self.root / folder).mkdir(parents=True)

    def create(self, *models, **settings):
        """Writes .env, and returns the variables of a new container."""
        settings |= {"DECENTD_MODELS": " ".join(models), "COUNCIL_API_KEY": "k" * 16}
        if not self.dotenv.is_dir():
            self.dotenv.write_text("".join(f"{one}={value}\n" for one, value in settings.items()))
        self.containers += 1
        return self.home.variables | settings | {"HOSTNAME": str(self.containers)}

    def start(self, container, *options, expect=0):
        """Returns whether the nodes' files have changed."""
        before = self.files()
        program = os.path.abspath(self.home.decentctl)
        command = ["unshare", "--mount", "sh", "-c", IN_ROOT, program, *options]
        done = subprocess.run(
            command, env=container, cwd=self.root, capture_output=True, check=False
        )
        self.assertEqual(done.returncode, expect, done.stderr)
        self.assertNotIn(b"key-of-", done.stderr)
        return self.files() != before

    def files(self):
        paths = (self.root / "nodes").rglob("*")
        return {path: path.read_bytes() for path in paths if path.is_file()}

    def test_a_guest_is_no_own_node(self):
        def keys_in(path):
            return set(re.findall("[0-9a-f]{64}", path.read_text()))

        self.start(self.create(A, B, C))
        configs = sorted(self.root.glob("nodes/*/node.yaml"))
        own = keys_in(configs[0]) | keys_in(configs[1])
        self.assertEqual(len(own), len(configs))
        # An earlier release has written no list.
        for config in configs:
            config.write_text(re.sub(r"  own:\n(    - .*\n)+", "", config.read_text()))
        card = self.home.run("init", "--dir", "erin", "--name", "erin", "--witness").stdout
        with_guest = self.root / "with_guest.yaml"
        with_guest.write_text(configs[0].with_name("roster.yaml").read_text())
        self.home.run("roster", "add", card.strip(), "--roster", with_guest)
        for config in configs:
            config.with_name("roster.yaml").write_text(with_guest.read_text())
        self.start(self.create(A, B, C))
        self.assertIn("name: erin", (self.root / "council/roster.yaml").read_text())
        for config in configs:
            self.assertEqual(len(own - keys_in(config)), 1)
            self.assertLess(keys_in(config), own)

    def test_a_withdrawn_model_stays_out(self):
        self.start(self.create("ollama/a", OLLAMA_HOST="127.0.0.1:9"))
        applied = self.dotenv.read_text()
        settings = {"OLLAMA_HOST": "127.0.0.1:9", "DECENTD_BUDGET": "5"}
        failed = self.create("ollama/a", "ollama/b", **settings)
        wanted = self.dotenv.read_text()
        self.assertFalse(self.start(failed, expect=CONFIGURATION))
        (self.root / "ledger").mkdir()  # its lack was the cause
        for text in applied, applied + "DECENTD_RULE=duels\n", "":
            self.dotenv.write_text(text)
            self.assertFalse(self.start(failed))
        self.dotenv.write_text(f"# again\n\n{wanted}")
        self.assertTrue(self.start(failed))

    def test_an_outdated_container_succeeds_with_invalid_variables(self):
        invalid = self.create(A, DECENTD_RULE="duels # a comment")
        self.start(invalid, expect=CONFIGURATION)
        self.start(self.create(B))
        self.assertFalse(self.start(invalid))

    def test_without_a_readable_file_only_the_first_start_counts(self):
        self.dotenv.mkdir()
        first = self.create(A)
        self.assertTrue(self.start(first))
        self.assertTrue(self.start(self.create(B)))
        self.assertFalse(self.start(first))
        self.assertTrue(self.start(self.create(A)))

    def test_no_key_goes_to_another_server(self):
        self.start(self.create(A, B, **KEYS))
        swapped_keys = dict(zip(KEYS, reversed(KEYS.values()), strict=True))
        record = self.root / "council/key_receivers"
        for has_record in True, False:  # earlier releases wrote none
            if not has_record:
                record.unlink()
            for models, keys in (
                ((B, A), KEYS),
                ((A, B), swapped_keys),
                ((B,), KEYS),
                ((A, C), KEYS),
                ((C,), {"DECENTD_API_KEY": "key-of-a"}),
                ((A.replace("http:", "https:"), B), KEYS),
            ):
                with self.subTest(models=models, has_record=has_record):
                    self.assertFalse(self.start(self.create(*models, **keys), expect=CONFIGURATION))
        self.assertFalse(self.start(self.create(B, A, **swapped_keys)))

        self.start(self.create(A.replace("a@", "other@"), DECENTD_API_KEY="key-of-a"))
        moved = self.create(A, C, **KEYS)
        self.start(moved, expect=CONFIGURATION)
        self.assertTrue(self.start(moved, "--reuse-keys"))
        self.start(self.create(A, C, **KEYS))

    def test_the_key_of_a_gateway_does_not_follow_a_changed_address(self):
        for port, expect in (7, 0), (8, CONFIGURATION):
            url = f"http://127.0.0.1:{port}/v1"
            container = self.create("openai/a", OPENAI_API_KEY="key-of-a", OPENAI_BASE_URL=url)
            self.start(container, expect=expect)


if __name__ == "__main__":
    unittest.main()
