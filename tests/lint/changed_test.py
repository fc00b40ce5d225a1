"""tests/changed.py with the tests of this build: changed_test.py BUILD_FOLDER"""

import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
import changed  # noqa: E402

TESTS = changed.registered_tests(Path(sys.argv.pop()).resolve())


def selected(path):
    targets, tests = changed.select([path], TESTS)
    return targets, tests - changed.ALWAYS


class Selection(unittest.TestCase):
    def test_a_module_has_its_unit_tests_and_a_real_round(self):
        self.assertEqual(
            selected("node/base/text/text.cc"),
            ({"text_test", "test_programs"}, {"text_test", "e2e_round"}),
        )

    def test_each_module_has_tests(self):
        modules = [file.parent for file in changed.ROOT.glob("node/*/**/CMakeLists.txt")]
        modules += [changed.ROOT / "crypto", changed.ROOT / "storage"]
        paths = [f"{one.relative_to(changed.ROOT)}/a.cc" for one in modules]
        for path in paths + [start + "a" for start, _ in changed.MODULES]:
            self.assertTrue(selected(path)[1] - {"e2e_round"}, path)

    def test_a_test_and_its_helpers_select_it(self):
        self.assertEqual(selected("tests/base/text/text_test.cc"), ({"text_test"}, {"text_test"}))
        self.assertEqual(selected("tests/e2e/models/test_thinking.py")[1], {"e2e_thinking"})
        self.assertIn("e2e_hook", selected("tests/harness/hook_events.py")[1])
        self.assertNotIn("e2e_round", selected("tests/harness/hook_events.py")[1])

    def test_a_page_selects_the_tests_that_run_it(self):
        self.assertIn("e2e_tutorial", selected("docs/start/TUTORIAL.md")[1])
        self.assertEqual(selected("docs/internals/adr/0001-no-leader.md"),
                         (set(), {"changed_test"}))


if __name__ == "__main__":
    unittest.main()
