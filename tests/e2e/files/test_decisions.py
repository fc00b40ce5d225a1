"""A person decides rows in the output of decentctl batch, and repeats the command.

DECENTD_SEEDS sets the number of random sequences.
"""

import contextlib
import csv
import json
import os
import random
import subprocess
import types
import unittest

from exit_statuses import CONFIGURATION, ROWS_FAILED, USAGE
from fake_model import ANSWER, JUDGE
from labellers import Labellers
from office_files import xlsx
from programs import wait_until
from up_home import Home
from workbooks import cells_of, first_sheet, hidden_columns, openpyxl

LABELS = ["bug", "Food, drink", "1.10"]
FORMATS = [".xlsx", ".csv", ".jsonl"]
DOUBTFUL = "Row 1"


def read(path):
    if path.suffix == ".jsonl":
        return [json.loads(line) for line in path.read_text().splitlines()]
    if path.suffix == ".xlsx":
        header, *rows = first_sheet(path).values
    else:
        with path.open(newline="") as file:
            header, *rows = ([cell or None for cell in row] for row in csv.reader(file))
    return [dict(zip(header, row, strict=True)) for row in rows]


def save(path, rows):
    """Saves as another program does: with its own quotation marks, order of members and styles."""
    if path.suffix == ".jsonl":
        path.write_text("".join(json.dumps(row, sort_keys=True) + "\n" for row in rows))
        return
    table = [list(rows[0]), *(list(row.values()) for row in rows)]
    if path.suffix == ".csv":
        with path.open("w", newline="") as file:
            csv.writer(file, quoting=csv.QUOTE_ALL).writerows(table)
        return
    book = openpyxl.load_workbook(path) if path.exists() else openpyxl.Workbook()
    book.active.delete_rows(1, book.active.max_row)
    for cells in table:
        book.active.append(cells)
    book.save(path)


class Decisions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        owner = types.SimpleNamespace(
            addCleanup=cls.addClassCleanup, enterContext=cls.enterClassContext
        )
        cls.models = cls.enterClassContext(Labellers())
        cls.home = Home(owner, models=lambda: contextlib.nullcontext(cls.models))
        cls.home.up(*(f"fake-{i}@{cls.models.url_of(i)}" for i in range(3)), "--no-test")

    def setUp(self):
        self.models.reset()
        self.models.reply = lambda node, row: LABELS[(node, row) == (0, 1)]
        self.use(".csv", ".xlsx")

    def use(self, source, ending, name=""):
        self.folder = self.home.path / f"{self._testMethodName}{name}{source}{ending}"
        self.folder.mkdir(exist_ok=True)
        self.file, self.out = self.folder / f"in{source}", self.folder / f"out{ending}"
        self.prompt, self.state = "{text}", "shared"
        self.form = ["--labels", 'bug,"Food, drink",1.10', "--decisions"]

    def write(self, ids, **more):
        save(self.file, [{"id": i, "text": DOUBTFUL if i == "d" else "Row 0", **more} for i in ids])

    def command(self):
        files = [self.file, "--out", self.out, "--state", self.state]
        return ["batch", *files, "--prompt", self.prompt, *self.form, "--json", "-q"]

    def batch(self, *options, **how):
        self.done = self.home.run(*self.command(), *options, **how)
        return json.loads(self.done.stdout or "null")

    @contextlib.contextmanager
    def editing(self):
        yield (rows := read(self.out))
        save(self.out, rows)

    def decide(self, *decisions):
        with self.editing() as rows:
            for row, decision in zip(rows, decisions, strict=False):
                row["decision"] = decision

    def column(self, name):
        return [row[name] for row in read(self.out)]

    def check_refused(self, rows):
        before = self.out.read_bytes()
        self.batch(expect=CONFIGURATION)
        self.assertRegex(self.done.stderr, f"rows? {rows}:")
        self.assertEqual(self.out.read_bytes(), before)

    @contextlib.contextmanager
    def running(self):
        """REQUIRES: the run has a new question."""
        self.models.stall()
        self.models.requests.clear()
        command = [self.home.decentctl, *self.command()]
        how = {"env": self.home.variables, "cwd": self.home.path, "stdout": subprocess.DEVNULL}
        with subprocess.Popen(command, **how) as process:
            try:
                wait_until(lambda: self.models.requests, "a model is asked")
                yield process
            finally:
                self.models.release()

    def test_no_sequence_loses_or_moves_a_decision(self):
        for seed in range(int(os.environ.get("DECENTD_SEEDS", "3"))):
            with self.subTest(seed=seed):
                self.use(FORMATS[(seed + seed // 3) % 3], FORMATS[seed % 3], seed)
                self.play(seed)

    def play(self, seed):
        lot = random.Random(seed)
        pool = ["1", "2", "7", "007", "1.1", "1.10", "d", "ü", "a,b", 'a"\nb', "A", "a", "10" * 10]
        ids, decided = pool[:3], {}
        self.write(ids)
        self.batch()
        steps = ["decide", "run", "add"] * 6 + ["sort", "delete"] * 3 + ["drop", "kill", "limit"]
        lot.shuffle(steps)
        for step in [*steps, "all", "run"]:
            if step in ("add", "delete", "all"):
                changed = {"add": ids + lot.sample(pool, 2), "delete": ids[1:] or ids, "all": pool}
                ids = list(dict.fromkeys(changed[step]))
                lot.shuffle(ids)
                self.write(ids)
            elif step == "decide":
                with self.editing() as rows:
                    for row in lot.choices(rows, k=2):
                        decided[str(row["id"])] = row["decision"] = lot.choice([*LABELS, None])
            elif step == "sort":
                with self.editing() as rows:
                    lot.shuffle(rows)
            elif step == "kill":
                self.prompt += f" ({seed})"
                with self.running() as process:
                    process.kill()
            else:
                self.batch(*(["--limit", 2] if step == "limit" else []))
                for row in read(self.out):
                    decision = decided.get(str(row["id"]))
                    self.assertEqual((row["decision"], row["final"]), (decision, decision or "bug"))
                if step == "drop":
                    save(self.out, read(self.out)[:2])
        self.assertEqual(self.column("id"), ids)

    def test_only_the_complete_sample_measures_high(self):
        self.write(["d", *range(300)])
        self.assertEqual(self.batch()["decisions"]["doubtful_left"], 1)
        marks = self.column("check")
        self.assertEqual((marks[0], marks.count("sample")), ("doubtful", 100))
        self.models.asked.clear()
        verdicts = iter([None, *["1.10"] * 5, *["food, drink"] * 15, *["bug"] * 79])
        with self.editing() as rows:
            for row in rows:
                row["decision"] = next(verdicts) if row["check"] == "sample" else None
            rows[marks.index(None)]["decision"] = "1.10"
        check = self.batch()["decisions"]
        self.assertEqual((check["sample_left"], check["high_accuracy"]), (1, None))
        with self.editing() as rows:
            rows[marks.index("sample")]["decision"] = "bug"
        check = self.batch()["decisions"]
        self.assertEqual(
            [round(x, 3) for x in check["high_accuracy"].values()], [0.8, 0.711, 0.867]
        )
        self.assertAlmostEqual(check["expected_wrong"]["value"], 0.2 * 200 - 1)
        self.assertEqual(
            check["confusions"][0], {"answer": "bug", "decision": LABELS[1], "rows": 15}
        )
        self.assertEqual((self.column("check"), self.models.asked), (marks, {}))
        self.write(["d", *range(600)])
        self.assertIsNone(self.batch()["decisions"]["high_accuracy"])
        pairs = set(zip(marks, self.column("check"), strict=False))
        self.assertNotIn((None, "sample"), pairs)
        self.assertIn(("sample", "sample"), pairs)

    def test_a_part_of_the_table_measures_nothing(self):
        save(self.file, [{"text": f"Row {i}"} for i in range(10, 15)])
        self.batch("--limit", 2)
        self.assertEqual((len(self.models.asked), self.column("answer")), (6, ["bug"] * 2))
        self.decide("bug", "bug")
        for totals in self.batch("--limit", 2), self.batch("--offline", expect=ROWS_FAILED):
            check = totals["decisions"]
            self.assertEqual((check["sample_left"], check["high_accuracy"]), (0, None))

    def test_unknown_labels_and_ambiguous_rows_are_named(self):
        self.write("aab")
        self.batch()
        self.decide(None, None, "bugs")
        self.check_refused("4")
        self.decide("bug", "1.10", None)
        self.check_refused("2, 3")
        self.decide(None, "1.10")
        self.batch()
        self.assertIn("2, 3", self.done.stderr)
        self.assertEqual(self.column("final"), ["1.10", "1.10", "bug"])

    def test_a_spreadsheet_can_change_the_numbers_and_the_separator_of_csv(self):
        self.use(".csv", ".csv")
        self.write(["0042", "007", "7"], city="Köln", day="2024-02-01")
        self.batch()
        self.decide("1.1")
        text = self.out.read_text().replace('"0042"', '"42"').replace('","', '";"')
        self.out.write_text(text.replace("2024-02-01", "2/1/24"), encoding="cp1252")
        self.batch()
        self.assertEqual(self.column("final"), ["1.10", "bug", "bug"])
        with self.editing() as rows:
            rows[1] |= {"id": "7", "decision": "1.10"}
        self.check_refused("3, 4")

    def test_the_rounding_of_a_spreadsheet_is_no_edit(self):
        self.use(".xlsx", ".xlsx")
        self.write([float(f"{i}.000000000000005") for i in range(1, 8)])
        self.batch()
        with self.editing() as rows:
            for i, row in enumerate(rows, 1):
                row |= {"id": float(f"{i}.00000000000001"), "decision": "1.10"}
        self.assertIsNone(self.batch()["kept_copy"])
        self.assertEqual(self.column("final"), ["1.10"] * 7)

    def test_a_cell_that_is_corrected_in_both_files_keeps_its_decision(self):
        self.write("a")
        self.batch()
        self.write("b")
        with self.editing() as rows:
            rows[0] |= {"id": "b", "decision": "1.10"}
        self.batch()
        self.assertEqual(self.column("final"), ["1.10"])

    def test_any_other_edit_stays_in_a_copy(self):
        self.write("ab")
        self.batch()
        edits = [
            lambda sheet: sheet.cell(2, 3, "1.10"),
            lambda sheet: sheet.cell(2, 20, "a note"),
            lambda sheet: sheet.insert_cols(2),
            lambda sheet: setattr(sheet, "title", "Checked"),
            lambda sheet: sheet.delete_rows(3),
            lambda sheet: sheet.parent.create_sheet("Sums", 0).append([1]),
        ]
        for number, edit in enumerate(edits, 1):
            sheet = first_sheet(self.out)
            sheet["K2"] = LABELS[number % 3]
            edit(sheet)
            sheet.parent.save(self.out)
            edited, copy = self.out.read_bytes(), self.folder / f"out.edited-{number}.xlsx"
            self.assertEqual((self.batch()["kept_copy"], copy.read_bytes()), (str(copy), edited))
            self.assertIn(copy.name, self.done.stderr)
            self.assertEqual(self.column("decision"), [LABELS[number % 3], None])
        self.assertIsNone(self.batch()["kept_copy"])

    def test_formats_stay_in_a_backup(self):
        self.write("ab")
        self.batch()
        edits = [
            lambda sheet: setattr(sheet.column_dimensions["B"], "width", 99),
            lambda sheet: setattr(sheet["A2"], "number_format", "0.0"),
            lambda sheet: setattr(sheet["A2"], "comment", openpyxl.comments.Comment("Why?", "")),
            lambda sheet: setattr(
                sheet["A2"], "fill", openpyxl.styles.PatternFill("solid", "FFFF00")
            ),
        ]
        backups = {}
        for edit in edits:
            edit(sheet := first_sheet(self.out))
            sheet.parent.save(self.out)
            edited = self.out.read_bytes()
            backups[edited] = self.home.path / self.batch()["backup"]
        self.assertEqual([path.read_bytes() for path in backups.values()], list(backups))
        self.assertIsNone(self.batch()["backup"])

    def test_deciding_and_sorting_cause_no_warning_and_no_further_file(self):
        for ending in FORMATS:
            self.use(".csv", ending)
            self.write("ab")
            self.batch()
            with self.editing() as rows:
                rows[0]["decision"] = "1.10"
                rows.reverse()
            self.assertEqual((self.batch()["kept_copy"], self.done.stderr), (None, ""))
            self.assertCountEqual(self.folder.iterdir(), [self.file, self.out])

    def test_decisions_survive_a_deleted_column_unless_it_identified_their_rows(self):
        save(self.file, [{"id": i, "text": "Row 0", "n": n} for n, i in enumerate("abb")])
        self.batch()
        self.decide("1.10", "1.10")
        self.write("bab")
        for _ in range(2):
            self.batch()
            self.assertEqual(self.column("decision"), [None, "1.10", None])

    def test_a_new_column_spreads_no_decision(self):
        self.write("ab")
        self.batch()
        self.decide("1.10", "1.10")
        save(self.file, [{"id": i, "text": "Row 0", "n": n} for n, i in enumerate("abb")])
        self.batch()
        self.assertEqual(self.column("decision"), ["1.10", None, None])
        self.assertRegex(self.done.stderr, "3 .* 4")

    def test_a_run_with_another_state_withdraws_no_decision(self):
        self.write("ab")
        self.batch()
        self.decide("1.10", "1.10")
        self.batch("--limit", 1)
        for state in self.folder / "other", self.state:
            self.state = state
            self.batch()
        self.assertEqual(self.column("decision"), ["1.10"] * 2)

    def test_rows_are_high_enough_for_their_lines(self):
        self.write(["я" * 60, "a\n\nb", "word " * 20, "語" * 40, "a\n" * 99], **{"two\nlines": 1})
        self.batch()
        sheet = first_sheet(self.out)
        heights = [sheet.row_dimensions[row].height for row in range(1, 7)]
        self.assertEqual(heights, [30, None, 45, 30, 30, 409])
        self.assertTrue(sheet["C1"].alignment.wrap_text)

    def test_a_table_without_decisions_keeps_corrections_and_obeys_the_umask(self):
        self.use(".csv", ".csv")
        self.form.remove("--decisions")
        self.write("a")
        self.batch(before=["sh", "-c", 'umask 002; exec "$@"', "sh"])
        self.assertEqual(self.out.stat().st_mode & 0o777, 0o664)
        self.write("ab")
        self.assertIsNone(self.batch()["kept_copy"])
        with self.editing() as rows:
            rows[0]["answer"] = "1.10"
        self.assertEqual(read(self.folder / self.batch()["kept_copy"]), rows)
        self.assertEqual(list(read(self.out)[0])[-1], "round")

    def test_decisions_during_a_run_with_a_new_state_and_column_are_kept(self):
        self.write("ab", decision="mine")
        self.batch()
        self.write("ba", decision="mine", city="Bonn")
        self.state = self.folder / "new"
        with self.running() as process, self.editing() as rows:
            rows[0]["council_decision"] = "1.10"
        self.assertEqual((process.returncode, self.column("final")), (0, ["bug", "1.10"]))
        self.out.unlink()
        self.batch()
        self.assertEqual(self.column("final"), ["bug", "bug"])

    def test_a_workbook_keeps_its_values_types_and_formats(self):
        self.use(".xlsx", ".xlsx")
        cells = [
            (1234.56, "#,##0"),
            (1499000, '#,##0,"k"'),
            (-5, "0;(0)"),
            (45000.75, "yyyy-mm-dd"),
        ]
        cells += [
            (value, "General") for value in ("1.10", " a ", "2024-02-01", True, "#N/A", 1 / 3)
        ]
        cells += [(7, ";;;"), (1.5, "[h]:mm"), (45000, "mm-dd-yy")]
        book = openpyxl.Workbook()
        book.epoch = openpyxl.utils.datetime.MAC_EPOCH
        book.active.append(["text", 2024])
        for row, (value, code) in enumerate(cells, 2):
            book.active.append(["Row 0", value])
            book.active.cell(row, 2).number_format = code
        book.active["B2"].font = openpyxl.styles.Font(strike=True)
        book.active.column_dimensions.group("B", "Z", hidden=True)
        book.save(self.file)
        self.batch()
        sheet = first_sheet(self.out)
        self.assertEqual(cells_of(sheet, 2), cells_of(first_sheet(self.file), 2))
        self.assertEqual((hidden_columns(sheet, 99), sheet["B2"].font.strike), ({2}, True))
        (choice,) = sheet.data_validations.dataValidation
        name, area = choice.formula1.split("!")
        self.assertEqual([cell.value for (cell,) in sheet.parent[name][area]], LABELS)
        self.assertIn("K14", choice.sqref)
        self.file.write_bytes(
            xlsx({"A": [["text", "sum"], ["Row 0", b"<c><f>1+1</f><v>2</v></c>"]]})
        )
        self.batch()
        self.assertEqual(self.column("sum"), [2])

    def test_members_and_judges_receive_the_descriptions_of_labels(self):
        self.write("d")
        labels = self.folder / "labels.csv"
        self.form = ["--labels-file", labels]
        for text in "bug\nother\n", "label,description\nbug\nother\n,lost\n":
            labels.write_text(text)
            self.batch(expect=USAGE)
        labels.write_text("Label;Description;Examples\nbug;It crashes\nFood, drink;;Tea\n1.10\n")
        self.batch()
        for kind in ANSWER, JUDGE:
            self.assertRegex(json.dumps(self.models.last_bodies[1, kind]), "It crashes.*Tea")

    def test_several_labels_are_one_decision(self):
        self.write("abc")
        self.form.append("--multiple")
        self.models.reply = lambda node, row: LABELS[:2]
        self.batch()
        self.decide("food, drink, bug", "[]", "1.10")
        accuracy = self.batch()["decisions"]["high_accuracy"]
        self.assertEqual(set(accuracy.values()), {1 / 3})
        self.assertEqual(self.column("final"), ["bug, Food, drink", "[]", "1.10"])


if __name__ == "__main__":
    unittest.main()
