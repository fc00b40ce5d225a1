"""Only the readers of stored forms know a release (docs/internals/ARCHITECTURE.md)."""

import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PRODUCT = ["crypto", "storage", "proto", "node", "deploy", "action.yml", "compose.yaml"]
PRODUCT += [f"tools/{name}" for name in ("dashboard", "decentctl", "drill")]
ROOMS = (
    "node/stored/",
    "tools/decentctl/stored/",
    "tools/dashboard/chat/stored.js",
    "deploy/lib/stored.sh",
)
# The newest one comes first. It is left out, because its nodes run beside the present ones.
COMMITS = re.findall(r"(?m)^[0-9a-f]{7}", (ROOT / "tests/previous/releases").read_text())
MINORS = "|".join(str(minor) for minor in range(1, len(COMMITS) - 1))
NUMBER = rf"0\.(?:{MINORS})(?:\.\d)?(?![.]?\d)"
OLDER_RELEASE = re.compile(
    rf"(?i:\b(?:releases?|version|nodes?|decentd|decentctl)(?: of| before| up to)? ){NUMBER}"
    rf"|\b(?:{'|'.join(COMMITS[1:])})"
)


class Releases(unittest.TestCase):
    def test_the_rule_knows_an_older_release(self):
        for text in "Release 0.6 has", "nodes before 0.5.", "of 31b3fe3", "version 0.11.0":
            self.assertRegex(text, OLDER_RELEASE)
        for text in "a margin of 0.5", "version 0.100", "roster version 7", f"commit {COMMITS[0]}":
            self.assertNotRegex(text, OLDER_RELEASE)

    def test_no_other_code_names_one(self):
        paths = [path for top in PRODUCT for path in (ROOT / top, *(ROOT / top).rglob("*"))]
        files = [str(path.relative_to(ROOT)) for path in paths if path.is_file()]
        found = [
            f"{file}: {named[0]}"
            for file in files
            if not file.startswith(ROOMS)
            for named in OLDER_RELEASE.finditer((ROOT / file).read_text(errors="replace"))
        ]
        self.assertEqual(found, [])


if __name__ == "__main__":
    unittest.main()
