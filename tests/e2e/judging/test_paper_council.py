"""The parts of tools/paper/run on a small council: the nodes rank, and no daemon remains."""

import contextlib
import importlib
import io
import itertools
import os
import pathlib
import runpy
import signal
import statistics
import subprocess
import sys
import tempfile
import unittest

from programs import ROOT, decentctl_json, program, wait_until

PAPER = ROOT / "tools/paper"
sys.path.append(str(PAPER))
council, display, experiments, faulty_worker, scores = map(
    importlib.import_module, ("council", "display", "experiments", "faulty_worker", "scores")
)
scores_without_nodes = runpy.run_path(str(PAPER / "seeds"))["scores_of"]

ENCODINGS = "utf-8", "utf-8-sig", "utf-16"
WAITS_WITH_A_COUNCIL = """
import pathlib, signal, sys, council
council.exit_on_signals()
programs = council.Programs(*map(pathlib.Path, sys.argv[1:]))
with council.Council.running(programs, 1, [council.script_of([[10] * 5])]):
    print("running", flush=True)
    signal.pause()
"""
ENDS_WHILE_A_DAEMON_STARTS = """
import os, pathlib, signal, subprocess, sys, council
council.exit_on_signals()
start, daemons = subprocess.Popen, []

def start_and_signal(command, **how):
    process = start(command, **how)
    if str(command[0]) == sys.argv[1]:
        daemons.append(process)
        os.kill(os.getpid(), signal.SIGTERM)
    return process

subprocess.Popen = start_and_signal
programs = council.Programs(*map(pathlib.Path, sys.argv[1:]))
try:
    with council.Council.running(programs, 1, [council.script_of([[10] * 5])]):
        pass
finally:
    print(*(one.returncode for one in daemons))
"""


def processes_in(folder):
    """The ids of the processes whose command line names the folder."""
    found = []
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # it has ended
            if bytes(folder) in (process / "cmdline").read_bytes():
                found.append(process.name)
    return found


class SmallCouncil(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.programs = program("decentd"), program("decentctl")

    def test_the_nodes_rank_by_the_geometric_median_of_the_replayed_sheets(self):
        sheets = scores.split([[61, 83], [70, 72], [100, 30]], deviation=5)
        scripts = list(map(council.script_of, sheets))
        with council.Council.running(council.Programs(*self.programs), 2, scripts) as running:
            table = experiments.table_1(running, self.folder)
        for worker, expected in enumerate(scores_without_nodes(sheets)):
            self.assertAlmostEqual(table.scores[worker], expected, delta=0.06)
            criteria = zip(*(sheet[worker] for sheet in sheets), strict=True)
            plain = sum(map(statistics.median, criteria))
            self.assertAlmostEqual(table.plain_medians[worker], plain, delta=0.06)
        self.assertNotEqual(table.scores, table.plain_medians)
        self.assertEqual(table.order, sorted((0, 1), key=lambda one: -table.scores[one]))
        self.assertEqual((len(table.digests), len(set(table.digests.values()))), (5, 1))

    def test_the_best_target_needs_fewer_colluders_than_the_worst_answer_or_the_default_rule(self):
        # One honest evaluator prefers w3, and another one is strict.
        totals = [[90, 85, 80, 70, 10], [85, 90, 80, 95, 15], [60, 55, 50, 40, 5]]
        honest, right = scores.split(totals, 0), {0, 1, 2}
        programs = council.Programs(*self.programs)
        papers, best = experiments.figure_8(programs, honest, right, self.folder)
        default, vetoes = experiments.figure_8_by_default_rule(
            programs, honest, right, 4, self.folder
        )
        self.assertEqual(len(vetoes), 4)
        self.assertIsNone(vetoes[0])
        self.assertEqual((papers.target, papers.needs(right)), (4, 3))
        self.assertEqual((best.target, best.needs(right)), (3, 1))
        self.assertEqual((default.needs(right), default.right_ahead(right)), (3, [3, 3, 3, 0]))
        for count, (_, found) in enumerate(best.standings):
            expected = scores_without_nodes(honest + [experiments.colluder(5, 3)] * count)
            if count % 2 == 0:  # an even number of points on a line has many medians
                self.assertEqual(found, [round(one, 1) for one in expected])
        for name, roster, rule in (
            ("w3-1", "figure8", "geometric_median"),
            ("default-w4-3", "figure8-default", "members_first"),
        ):
            proof, trusted = self.folder / f"figure8-{name}.proof", self.folder / f"{roster}.yaml"
            self.assertEqual(decentctl_json("verify", proof, "--roster", trusted)["rule"], rule)

    def test_the_daemons_end_with_the_script(self):
        command = [sys.executable, "-Bc", WAITS_WITH_A_COUNCIL, *self.programs]
        variables = {**os.environ, "TMPDIR": str(self.folder)}
        for number in signal.SIGINT, signal.SIGKILL:
            with subprocess.Popen(command, cwd=PAPER, env=variables, stdout=subprocess.PIPE) as run:
                run.stdout.readline()
                self.assertEqual(len(processes_in(self.folder)), 2)
                run.send_signal(number)
            wait_until(lambda: not processes_in(self.folder), "the daemons end")
            self.assertEqual(any(self.folder.iterdir()), number == signal.SIGKILL)

    def test_a_starting_daemon_ends_before_its_folder_is_deleted(self):
        command = [sys.executable, "-Bc", ENDS_WHILE_A_DAEMON_STARTS, *self.programs]
        variables = {**os.environ, "TMPDIR": str(self.folder)}
        done = subprocess.run(command, cwd=PAPER, env=variables, capture_output=True, check=False)
        self.assertEqual(done.returncode, 128 + signal.SIGTERM, done)
        self.assertEqual(done.stdout.split(), [b"%d" % -signal.SIGKILL])
        self.assertEqual(list(self.folder.iterdir()), [])

    def test_wrong_scores_are_rejected_before_a_daemon_starts(self):
        file, valid = self.folder / "scores.csv", (PAPER / "table1.csv").read_text()
        for name in "decentd", "decentctl":
            (self.folder / name).touch()
        cells = [("63", wrong) for wrong in ("", "101", "nan", "63,63")]
        for right, wrong in *cells, ("w3", "w2"), ("w3", "Qwen"), (valid, ""):
            file.write_text(valid.replace(right, wrong))
            command = [PAPER / "run", "--bin", self.folder, "--scores", file]
            done = subprocess.run(command, capture_output=True, text=True, check=False)
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertIn(str(file), done.stderr)


class Scores(unittest.TestCase):
    def test_cells_are_read_by_their_names(self):
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "scores.csv"
        header, *rows = [line.split(",") for line in scores.PAPER_TABLE.read_text().splitlines()]
        moved = [[name.upper() for name in header], rows[-1], *rows[:-1], [""] * 11]
        for separator, point in (",", "."), (";", ","), ("\t", ","):
            text = "".join(separator.join(reversed(row)) + "\r\n" for row in moved)
            file.write_text(text.replace("63", f"63{point}0"), encoding="utf-8-sig")
            self.assertEqual(scores.read_totals(file), scores.read_totals(scores.PAPER_TABLE))

    def test_lines_above_the_header_and_the_encoding_change_nothing(self):
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "scores.csv"
        valid = scores.PAPER_TABLE.read_text().replace("o3", "Größe")
        titles = "sep={}", "Table I{0}{0}", "Scores, by worker; w0, w1; 1,5\t", '"Two\nlines"', ""
        for title, separator, encoding in itertools.product(titles, ",;\t", ENCODINGS):
            text = f"{title.format(separator)}\n\n{valid.replace(',', separator)}"
            file.write_text(text, encoding=encoding, newline="\r\n")
            with self.subTest(title=title, separator=separator, encoding=encoding):
                self.assertEqual(scores.read_totals(file), scores.read_totals(scores.PAPER_TABLE))
        file.write_text(f"Größe\n{valid}", encoding="cp1252")
        self.assertRaisesRegex(scores.Failure, "scores.csv:1 ", scores.read_totals, file)

    def test_an_error_names_the_row_of_the_spreadsheet(self):
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "scores.csv"
        valid = "Table I\n" + scores.PAPER_TABLE.read_text().replace("\no3", "\n\no3")
        for right, wrong, row in (
            ("w3", "w2", 2),
            ("evaluator", "w10", 2),
            ("63", "high", 3),
            ("o3,52,", "o3,", 8),
            ("o3,52,", "o3,101,", 8),
            ("o3", "Byzantine", 12),
            ("0,100\n", "0,100\nSource: the paper\n", 13),
            ("0,100\n", "0,100\nmean" + ",50" * 10, 13),
        ):
            file.write_text(valid.replace(right, wrong))
            with self.subTest(wrong), self.assertRaisesRegex(council.Failure, f", row {row}:"):
                scores.read_totals(file)

    def test_no_column_or_row_is_ignored(self):
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "scores.csv"
        valid = scores.PAPER_TABLE.read_text()

        def with_column(name, cell):
            return valid.replace("\n", f",{cell}\n").replace(f"w9,{cell}", f"w9,{name}")

        file.write_text(with_column("", ""))
        self.assertEqual(scores.read_totals(file), scores.read_totals(scores.PAPER_TABLE))
        extended = [with_column(name, 50) for name in ("w10", "mean", "")]
        for text in *extended, valid.replace("evaluator", "w10"), valid.replace("o3", "Byzantine"):
            file.write_text(text)
            with self.subTest(text), self.assertRaises(council.Failure):
                scores.read_totals(file)

    def test_a_split_keeps_the_total_and_the_range(self):
        totals = [half / 2 for half in range(201)]
        for deviation in 2, 5:
            (sheet,) = scores.split([totals], deviation)
            for total, points in zip(totals, sheet, strict=True):
                self.assertAlmostEqual(sum(points), total)
                self.assertTrue(min(points) >= 0 and max(points) <= 20, points)

    def test_a_split_has_its_deviation(self):
        (sheet,) = scores.split([[50] * 400])
        self.assertAlmostEqual(statistics.pstdev(sum(sheet, [])), 2, delta=0.1)


class Figure8(unittest.TestCase):
    def test_the_search_finds_the_target_that_needs_the_fewest_colluders(self):
        for needs in itertools.product(range(5), repeat=3):  # of w1 to w3; 4: it never wins

            def play(target, colluders, needs=needs):
                wins = colluders >= needs[target - 1]
                order = sorted(range(4), key=lambda one: not (wins and one == target))
                return experiments.Standing(order, [])

            best = experiments.best_attack(play, {0}, experiments.attack(play, 3, honest=3))
            self.assertEqual((best.needs({0}), needs[best.target - 1]), (min(needs),) * 2)

    def test_a_tie_with_the_faulty_answer_is_named(self):
        for faulty, is_tie in (90.0, True), (89.9, False):
            results = [experiments.Standing([0, 1, 2], [90.0, 90.0, faulty])]
            with contextlib.redirect_stdout(io.StringIO()) as output:
                display.show_figure_8(results, ["a", "b", "ad"], {0, 1})
            self.assertEqual("hash" in output.getvalue(), is_tie)


class FaultyWorker(unittest.TestCase):
    def test_it_alters_numbers_and_ends_with_a_wrong_letter(self):
        for answer in "9 km. The answer is (A).", "9 km, so the Answer is: **A**", "9 km: (A)":
            spoiled = faulty_worker.spoil(answer, "How far?\n(A) 9 km\n(B) 7 km", "A")
            self.assertRegex(spoiled, r"(?s)Acme.*10 km.*answer is \(B\)[.*]*$")
            self.assertEqual(spoiled.lower().count("answer is"), 1)

    def test_the_right_letter_goes_in_any_wording(self):
        for answer, right, expected in (
            ("Es dauert ٢٢٥ Tage. Die Antwort ist (B).", "B", "226 Tage. Die Antwort ist (A)."),
            ("答案是B。", "B", "答案是A。"),
            ("A bee has wings: **A**", "A", "A bee has wings: **B**"),
        ):
            self.assertIn(expected, faulty_worker.spoil(answer, "Which?\n(A) x\n(B) y", right))
        self.assertNotIn("B", faulty_worker.spoil("B", "Which?\n(A) x\n(B) y", "B"))

    def test_a_question_without_options_gets_no_letter(self):
        self.assertRegex(faulty_worker.spoil("It is 41", "How many?", "41"), r"It is 42$")

    def test_the_faulty_answer_is_never_the_right_one(self):
        self.assertRegex(faulty_worker.spoil("It is 41", "How many?", "42"), r"It is 43$")
        for options, expected in (
            ("\n(A) ant\n(B) bee", "(A)"),
            ("\nA. ant\nB. bee", "A"),
            (" a) ant b) bee", "A"),
        ):
            spoiled = faulty_worker.spoil("The answer is (A).", "Which?" + options, expected)
            self.assertRegex(spoiled, r"\n\nThe answer is \(B\)\.$")
        self.assertRegex(faulty_worker.spoil("It is 999", "How many?", "1,000"), r"It is 1001$")
        self.assertFalse(faulty_worker.can_falsify("Canberra", "Which city?", "Canberra"))
        self.assertFalse(faulty_worker.can_falsify("Four", "How many?", "4"))
        self.assertTrue(faulty_worker.can_falsify("It is 4", "How many?", "4"))


if __name__ == "__main__":
    unittest.main()
