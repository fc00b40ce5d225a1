"""Each row of LIMITS.md has tests in rows.toml, and these tests exist."""

import functools
import pathlib
import re
import tomllib
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[1]
PAGE = TESTS.parent / "docs/reference/LIMITS.md"
DEFINITION = re.compile(r"(?m)^(?:TEST(?:_[FP])?\(\w+,\s*(?!DISABLED_)|    def (?=test_))(\w+)")


def rows_of(table):
    """Yields the input and the quantity of each row."""
    group = None
    for first, quantity in re.findall(r"(?m)^\|(.*?)\|(.*?)\|", table)[2:]:
        group = re.sub(r"\(.*\)|[][*]", "", first).strip() or group
        yield group, quantity.strip()


@functools.cache
def tests_in(folder):
    files = [path for path in (TESTS / folder).rglob("*") if path.suffix in (".cc", ".py")]
    return {name for path in files for name in DEFINITION.findall(path.read_text())}


class Table(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        groups = tomllib.loads((TESTS / "limits/rows.toml").read_text())
        self.tests = {(group, row): groups[group][row] for group in groups for row in groups[group]}

    def test_each_row_has_a_test(self):
        tables = re.findall(r"(?m)(?:^\|.*\n)+", PAGE.read_text())
        documented = [row for table in tables for row in rows_of(table)]
        self.assertCountEqual(documented, [row for row, tests in self.tests.items() if tests])

    def test_each_test_exists(self):
        named = [test.split(":") for tests in self.tests.values() for test in tests]
        self.assertEqual([(at, name) for at, name in named if name not in tests_in(at)], [])


if __name__ == "__main__":
    unittest.main()
