"""tools/selection/naming.py, on invented rows whose results are known."""

import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

from programs import ROOT


class NamingReplay(unittest.TestCase):
    def table(self, name: str, letters: str) -> dict[str, list[str]]:
        """The cells by row, for 50 questions to which three models give these letters."""
        rows = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "rows"
        rows.write_text(f"{json.dumps({'ans': 'A', 'p': f'-{letters}'})}\n" * 50)
        command = [sys.executable, str(ROOT / "tools/selection/naming.py"), str(rows)]
        output = subprocess.check_output([*command, "--runs", "2", "--only", name], text=True)
        lines = (line.strip("| ").split(" | ") for line in output.splitlines())
        return {first: cells for first, *cells in lines}

    def test_names_a_model_that_is_always_wrong_from_round_14_on(self) -> None:
        table = self.table("honest", "AAB")
        self.assertEqual(table["letters, any, 3"][0], "74.00")
        self.assertNotIn("letters, similar, 3", table)

    def test_frames_only_a_member_that_differs(self) -> None:
        self.assertEqual(set(self.table("framing", "AAA")["letters, any, 3"]), {"0.0"})
        self.assertEqual(self.table("framing", "ABC")["letters, any, 3"][0], "74.0")

    def test_a_false_sheet_hides_lies_only_beside_a_late_judge(self) -> None:
        table = self.table("lies", "AAA")
        self.assertEqual(table["letters, 3, hidden"][-1], "74 (14)")
        self.assertEqual(table["letters, 3, hidden, a late judge"][-1], "0 (-)")


if __name__ == "__main__":
    unittest.main()
