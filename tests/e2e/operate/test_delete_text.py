"""The recipe of PRIVACY.md removes a text from all files of a council of `up`."""

import secrets
import shutil
import subprocess
import time
import unittest

from operations_document import fences
from programs import ROOT, program
from up_home import THREE, Home

LIFETIME_SECONDS = 20
MUST_STAY = "that must stay"  # the page tells its reader to look for these words


def has_text(path, text):
    """Compression can hide a text in the bytes of a database's table."""
    if path.suffix != ".sst":
        return text in path.read_bytes()
    scan = ["sst_dump", f"--file={path}", "--command=scan", "--output_hex"]
    return text.hex().upper() in subprocess.check_output(scan, text=True)


@unittest.skipUnless(shutil.which("sst_dump"), "sst_dump is not installed")
class DeleteText(unittest.TestCase):
    def setUp(self):
        self.home = Home(self)
        self.password = "pw" + secrets.token_urlsafe(24)

    def shell(self, commands):
        path = f"{program('decentctl').parent}:{self.home.variables['PATH']}"
        return self.home.run(before=["bash", "-euc", commands], PATH=path)

    def files_with_the_password(self):
        files = (path for path in self.home.path.rglob("*") if path.is_file())
        return [path for path in files if has_text(path, self.password.encode())]

    def test_no_file_keeps_the_text(self):
        home, page = self.home, ROOT / "docs/use/PRIVACY.md"
        shorten, compact, undo = (text for kind, text in fences(page) if kind == "sh")
        same_shell = shorten.splitlines(keepends=True)[0]  # sets the variable of all blocks
        home.up(*THREE)
        settings = home.settings()
        lifetime = "--timeout", f"{LIFETIME_SECONDS}s"
        digits = secrets.token_hex(2_000)  # they make Zstandard encode each character
        home.run("ask", f"Is {self.password} a good password? {digits}", *lifetime)
        home.run("ask", "--continue", "Why?", *lifetime)
        expiry = time.time() + LIFETIME_SECONDS
        self.assertEqual(len(home.json("rounds", "ls", "--search", self.password)["rounds"]), 1)

        # A compaction alone keeps the text, and the search of the files still sees it.
        self.shell(same_shell + compact)
        holders = self.files_with_the_password()
        for folder in [*home.council.glob("nodes/node*/"), home.path / ".local/state"]:
            self.assertTrue(any(path.is_relative_to(folder) for path in holders), folder)

        self.shell(shorten)
        time.sleep(max(0, expiry - time.time()) + 1)
        compacted = self.shell(same_shell + compact)
        self.assertNotIn(MUST_STAY, compacted.stdout)
        self.assertEqual(compacted.stderr, "")
        self.shell(same_shell + undo)

        self.assertEqual(home.settings(), settings)
        kept = home.ask()["round_id"]
        self.assertEqual([one["id"] for one in home.json("rounds", "ls")["rounds"]], [kept])
        home.run("down")
        self.assertEqual(self.files_with_the_password(), [])


if __name__ == "__main__":
    unittest.main()
