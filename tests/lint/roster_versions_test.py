"""Code that prepares a question does not serve older rosters (node/core/features.h)."""

import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
FOLDERS = "node/api", "node/questions/asking", "node/questions/client", "tools/decentctl"
# These read the rounds that an older roster has left.
READERS = {
    "node/questions/asking/council_models.cc",
    "tools/decentctl/tables/earlier_rosters.cc",
    "tools/decentctl/tables/grading/analysis.cc",
    "tools/decentctl/view/explanation.cc",
}


class RosterVersions(unittest.TestCase):
    def test_only_readers_of_stored_rounds_ask_for_a_feature(self):
        found = {
            path.relative_to(ROOT).as_posix()
            for folder in FOLDERS
            for path in (ROOT / folder).rglob("*")
            if path.suffix in (".cc", ".h")
            and "stored" not in path.relative_to(ROOT).parts
            and re.search(r"\bAllows\(|\bFeature::k", path.read_text())
        }
        self.assertEqual(found, READERS)


if __name__ == "__main__":
    unittest.main()
