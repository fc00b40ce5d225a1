"""A person decides rows in the output of decentctl batch, and repeats the command.

DECENTD_SEEDS sets the number of random sequences.
"""

import contextlib
import csv
import itertools
import json
import os
import random
import re
import subprocess
import types
import unittest

from exit_statuses import CONFIGURATION, REFUSED, ROWS_FAILED, USAGE
from fake_model import ANSWER, JUDGE
from labellers import Labellers
from office_files import xlsx
from programs import wait_until
from up_home import Home
from workbooks import cells_of, first_sheet, hidden_columns, openpyxl

LABELS = ["bug", "Food, drink", "1.10"]
FORMATS = [".xlsx", ".csv", ".jsonl"]
DOUBTFUL = "Row 1"
SEEDS = range(int(os.environ.get("DECENTD_SEEDS", "3")))


def read(path):
    if path.suffix == ".jsonl":
        return [json.loads(line) for line in path.read_text().splitlines()]
    if path.suffix == ".xlsx":
        header, *rows = first_sheet(path).values
    else:
        with path.open(newline="", encoding="utf-8-sig") as file:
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


def name_of(row):
    return row["status"].rpartition("|")[0]


class Export:
    """A table that another program writes again and again. The rows of a group have one text, and
    only their ids separate them. The last group has no ids. A row's status also names it."""

    GROUPS = [["7", "007"], ["1.1", "1.10"], ["A", "a"], ["ü"], ['a,"\nb'], ["10" * 10], ["x", "y"]]

    def __init__(self, lot):
        self.lot, self.time, self.columns = lot, 0, {"now"}
        self.changed = {name: 0 for group in self.GROUPS for name in group}
        self.decided, self.lost = {}, 0  # by name: the decision, and the status beside it
        self.choose(lot.sample(self.GROUPS, 3))

    def choose(self, groups):
        self.groups = groups
        self.names = [name for group in groups for name in group]
        self.lot.shuffle(self.names)

    def add(self):
        wanted = self.groups + self.lot.sample(self.GROUPS, 2)
        self.choose([group for group in self.GROUPS if group in wanted])

    def delete(self):
        self.choose(self.lot.sample(self.groups, max(len(self.groups) - 1, 2)))

    def complete(self):
        self.choose(self.GROUPS)

    def update(self):
        self.time += 1
        for name in self.lot.sample(sorted(self.changed), 4) + self.GROUPS[-1]:
            self.changed[name] = self.time

    def reshape(self):
        self.columns ^= set(self.lot.sample(["now", "city", "source"], self.lot.randint(1, 2)))
        self.update()

    def status(self, name):
        return f"{name}|{self.changed[name]}"

    def rows(self):
        more = {one: f"{one} {self.time * (one == 'now')}" for one in sorted(self.columns)}
        texts = {name: f"Row 0 ({i})" for i, group in enumerate(self.GROUPS) for name in group}
        cells = {name: {"id": name, "text": text} for name, text in texts.items()}
        cells |= {name: {"id": None, "text": DOUBTFUL} for name in self.GROUPS[-1]}
        return [{**cells[name], "status": self.status(name), **more} for name in self.names]

    def count_without_row(self):
        """Forgets the decisions whose rows have become ambiguous."""
        for name in set(self.GROUPS[-1]) & set(self.names) & set(self.decided):
            if self.decided[name][1] != self.status(name):
                self.lost += self.decided.pop(name)[0] is not None
        absent = set(self.decided) - set(self.names)
        return self.lost + sum(self.decided[name][0] is not None for name in absent)


class Tickets:
    """Exports in which only the id separates equal texts. Each one exchanges the statuses, numbers
    its rows anew, replaces rows, and can lack any unread column."""

    def __init__(self, lot):
        self.lot, self.ids = lot, []
        self.id_column = lot.choice(["id", "Ticket ID"])

    @staticmethod
    def text(ticket):
        return f"Row 0 ({ticket // 10})"

    def export(self, time, has_id):
        lot, statuses = self.lot, {}
        for first in range(100, 220, 10):
            group = lot.sample(range(first, first + 3), lot.choice([0, 1, 1, 2, 3]))
            statuses |= zip(group, "abc", strict=False)
        self.ids = sorted(statuses)
        dropped = lot.sample(["n", "status", "now"], lot.randint(0, 2))
        dropped += [] if has_id else [self.id_column]
        for n, ticket in enumerate(self.ids, 1):
            row = {"n": n, self.id_column: ticket, "text": self.text(ticket)}
            row |= {"status": statuses[ticket], "now": time}
            yield {column: row[column] for column in row if column not in dropped}

    def is_alone(self, ticket):
        return list(map(self.text, self.ids)).count(self.text(ticket)) == 1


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
        files = [self.file, "--out", self.out, *["--state", self.state] * bool(self.state)]
        return ["batch", *files, "--prompt", self.prompt, *self.form, "--json", "-q"]

    def batch(self, *options, **how):
        self.done = self.home.run(*self.command(), *options, **how)
        report = json.loads(self.done.stdout)
        return None if "error" in report else report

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
        for seed in SEEDS:
            with self.subTest(seed=seed):
                self.use(FORMATS[(seed + seed // 3) % 3], FORMATS[seed % 3], seed)
                self.play(seed)

    def play(self, seed):
        lot = random.Random(seed)
        export, last_sample = Export(lot), None
        self.form += ["--sample", "3"]
        self.state = None
        save(self.file, export.rows())
        self.batch()
        changes = [export.add] * 4 + [export.delete] * 2 + [export.update, export.reshape] * 3
        steps = [*changes, *["decide", "run"] * 7, *["sort"] * 2, "drop", "kill", "limit"]
        lot.shuffle(steps)
        for step in [*steps, export.update, "run", export.complete, "run", export.reshape, "run"]:
            if callable(step):
                step()
                self.file = self.file.with_stem(f"in{lot.randrange(4)}")
                save(self.file, export.rows())
            elif step == "decide":
                with self.editing() as rows:
                    for row in lot.choices(rows, k=3):
                        row["decision"] = lot.choice([*LABELS, None])
                        export.decided[name_of(row)] = row["decision"], row["status"]
            elif step == "sort":
                with self.editing() as rows:
                    lot.shuffle(rows)
            elif step == "kill":
                self.prompt += f" ({seed})"
                with self.running() as process:
                    process.kill()
            else:
                rows = self.check_run(export, *(["--limit", 2] if step == "limit" else []))
                sample = {name_of(row): row["check"] for row in rows}
                if last_sample and last_sample.keys() == sample.keys():
                    self.assertEqual(sample, last_sample)
                last_sample = sample if step != "limit" else None
                if step == "drop":
                    save(self.out, rows[:2])
        self.assertEqual(list(map(name_of, read(self.out))), export.names)

    def check_run(self, export, *options):
        check = self.batch(*options)["decisions"]
        self.assertEqual(check["without_row"], export.count_without_row())
        for row in (rows := read(self.out)):
            decision, _ = export.decided.get(name_of(row), (None, None))
            self.assertEqual((row["decision"], row["final"]), (decision, decision or "bug"))
        return rows

    def test_no_export_moves_a_decision_to_an_equal_prompt(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                self.use(".csv", FORMATS[seed % 3], seed)
                self.play_tickets(random.Random(seed))

    def play_tickets(self, lot):
        self.form = ["--decisions"]  # a free text can name the row on which it was decided
        tickets, decided = Tickets(lot), set()
        for time, has_id in enumerate([True, *lot.sample([True, False] * 4, 8), True]):
            save(self.file, list(tickets.export(time, has_id)))
            self.check_tickets(tickets, decided, has_id)
            if not has_id:
                continue
            with self.editing() as rows:
                for ticket, row in lot.sample(list(zip(tickets.ids, rows, strict=True)), 5):
                    row["decision"] = lot.choice([f"#{ticket}"] * 3 + [None])
                    (decided.add if row["decision"] else decided.discard)(ticket)

    def check_tickets(self, tickets, decided, has_id):
        """A decision is on its row, or on the only row with its text, or else it is counted."""
        waiting = self.batch()["decisions"]["without_row"]
        shown = dict(zip(tickets.ids, self.column("decision"), strict=True))
        owners = {ticket: int(text[1:]) for ticket, text in shown.items() if text}
        for ticket, owner in owners.items():
            stands_in = tickets.is_alone(ticket) and tickets.text(ticket) == tickets.text(owner)
            self.assertTrue(owner == ticket or stands_in, f"{owner} has moved to {ticket}")
        if has_id:
            for ticket in decided & shown.keys():
                self.assertEqual(owners.get(ticket), ticket)
        self.assertLessEqual(set(owners.values()), decided)
        self.assertEqual(len(owners) + waiting, len(decided))

    def test_a_decision_returns_to_the_row_on_which_it_was_made(self):
        # Each export has a header, rows, and their decisions. The person decides the first.
        stories = {
            "replaced": ["id,text 3,d b", "id,text 4,d b", "id,text 3,d 4,d b-", "id,text 4,d -"],
            "exchanged": [
                "id,text,st 3,d,x 4,d,y b-",
                "text,st d,y d,x --",
                "id,text,st 3,d,y 4,d,x b-",
            ],
            "returned": ["id,text,st 3,d,x 4,d,y bb", "text d d --", "id,text,st 3,d,z 4,d,z bb"],
            "renumbered": ["n,text 1,a 2,d 3,d 4,e -b-b", *["n,text 1,d 2,d 3,e --b"] * 2],
            "closed": ["text,st a,x d,x -b", "text,st a,x d,y -b", "text,st d,y d,x --"],
            "updated": ["at,case,text 9:01,7,d 9:02,8,d b-", "at,case,text 9:02,7,d 9:01,8,d b-"],
            "disputed": ["st,case,text x,7,d y,8,d b-", "st,case,text y,7,d x,8,d --"],
            "identified": ["text d b", "case,text 3,d b", "case,text,st 4,d,x 3,d,x -b"],
        }
        for name, exports in stories.items():
            with self.subTest(name):
                self.use(".csv", ".csv", name)
                self.prompt = "Row 0 {text}"
                for number, export in enumerate(exports):
                    *lines, marks = export.split()
                    decisions = [{"b": "bug"}.get(mark) for mark in marks]
                    self.file.write_text("\n".join(lines))
                    self.batch()
                    if number == 0:
                        self.decide(*decisions)
                    self.assertEqual(self.column("decision"), decisions, export)

    def test_a_decision_of_equal_rows_waits_if_one_of_them_has_its_own(self):
        self.write("ab")
        self.batch()
        self.decide("1.10")
        save(self.file, [{"text": "Row 0"}] * 2)
        self.batch()
        self.decide("bug")
        self.batch()
        self.write("ab")
        waiting = self.batch()["decisions"]["without_row"]
        self.assertEqual((waiting, self.column("decision")), (1, ["1.10", None]))

    def test_a_correction_replaces_the_decision_of_a_changed_row(self):
        for time, decision in enumerate([None, "bug", "1.10"]):
            if decision:
                self.decide(decision)
            save(self.file, [{"text": "Row 0", "updated": f"day {time}"}])
            waiting = self.batch()["decisions"]["without_row"]
            self.assertEqual((waiting, self.column("decision")), (0, [decision]))

    def test_only_what_the_prompt_inserts_belongs_to_a_decision(self):
        self.use(".jsonl", ".jsonl")
        self.prompt = "{mail.body}"

        def export(seen, *bodies):
            save(self.file, [{"mail": {"body": f"Row 0 {one}", "seen": seen}} for one in bodies])
            return self.batch()["decisions"]["without_row"]

        export(1, "a", "b")
        self.decide("1.10", "1.10")
        self.assertEqual((export(2, "c", "a"), self.column("decision")), (1, [None, "1.10"]))
        self.assertEqual((export(3, "b", "a"), self.column("decision")), (0, ["1.10"] * 2))

    def test_a_changed_twin_is_counted(self):
        def export(*statuses):
            save(self.file, [{"text": "Row 0", "status": one} for one in statuses])
            return self.batch()["decisions"]["without_row"]

        export("open", "open")
        self.decide("bug", "bug")
        self.assertEqual((export("open", "closed"), self.column("decision")), (1, ["bug", None]))

    def test_an_id_separates_equal_prompts(self):
        self.write("ab", status="open")
        self.batch()
        self.decide("1.10", "bug")
        self.write("cba", status="closed")
        self.batch()
        self.assertEqual(self.column("decision"), [None, "bug", "1.10"])

    def test_a_row_number_moves_no_decision_to_an_equal_prompt(self):
        def export(ids):
            save(self.file, [{"n": n, "id": i, "text": "Row 0"} for n, i in enumerate(ids)])
            return self.batch()["decisions"]["without_row"]

        export("ab")
        self.decide("1.10", "1.10")
        self.assertEqual((export("bc"), self.column("decision")), (1, ["1.10", None]))

    def test_headers_match_as_in_an_input(self):
        for ending in FORMATS:
            self.use(".csv", ending)
            self.write("ab")
            self.batch()
            self.decide("1.10")
            rows = read(self.out)
            names = {"decision": "Verdict", "id": "ID"}
            save(self.out, [{names.get(key, key): row[key] for key in row} for row in rows])
            self.assertIsNone(self.batch(expect=CONFIGURATION))
            self.assertIn("'Verdict'", self.done.stderr)
            save(self.out, [{key.title(): row[key] for key in row} for row in rows])
            self.batch()
            self.assertEqual(self.column("final"), ["1.10", "bug"])

    def test_an_edit_of_an_added_column_is_named(self):
        self.write("abc")
        self.batch()
        with self.editing() as rows:
            rows[1]["final"], rows[2]["answer"] = "1.10", None
        self.assertEqual(read(self.folder / self.batch()["kept_copy"]), rows)
        named = re.findall(r"row (\d): .*? '(\w+)'", self.done.stderr)
        self.assertEqual(named, [("3", "final"), ("4", "answer")])

    def test_a_run_that_would_lose_answers_keeps_a_copy(self):
        self.use(".csv", ".csv")
        self.form.remove("--decisions")
        self.state = self.folder / "state"
        save(self.file, [{"text": f"Row {i}"} for i in range(10, 15)])
        tokens = self.batch()["spent"]["total_tokens"]
        whole, self.prompt = self.out.read_bytes(), "Label {text}"
        trial = "--prompt", self.prompt, *self.form, "--limit", 1  # shows the cost of a row
        self.home.run("batch", self.file, "--state", self.state, *trial)
        budget = "--concurrency", 1, "--max-total-tokens", tokens // 2
        copy = self.batch(*budget, expect=REFUSED)["kept_copy"]
        self.assertEqual((self.folder / copy).read_bytes(), whole)
        self.assertIsNone(self.batch(*budget, expect=REFUSED)["kept_copy"])
        self.assertIsNone(self.batch()["kept_copy"])
        self.assertIsNotNone(self.batch("--limit", 2)["kept_copy"])

    def test_a_nightly_job_replaces_its_output_unless_somebody_has_edited_it(self):
        for ending, has_home in itertools.product(FORMATS, [True, False]):
            self.use(".csv", ending, has_home)
            self.form.remove("--decisions")
            for day, own in enumerate([{"decision": "refund"}, {}, {"decision": "refund"}]):
                self.state = self.folder / f"state{day % 2 if has_home else day}"
                self.write(f"a{day}", **own)
                notes = self.folder / f"notes{0 if has_home else day}"
                self.assertIsNone(self.batch(XDG_STATE_HOME=str(notes))["kept_copy"])
                self.assertEqual(self.column("id"), ["a", str(day)])
            with self.editing() as rows:
                rows[0]["answer"] = "1.10"
            self.state = self.folder / "later"
            copy = self.batch(XDG_STATE_HOME=str(notes))["kept_copy"]
            self.assertEqual(read(self.folder / copy), rows)

    def test_a_nightly_job_with_a_file_for_each_day_keeps_no_copies(self):
        self.use(".csv", ".csv")
        self.form.remove("--decisions")
        self.state = None
        for day, own in enumerate([{"decision": "refund"}, {}, {"decision": "refund"}]):
            self.file = self.folder / f"day{day}.csv"
            self.write(f"a{day}", **own)
            self.assertIsNone(self.batch()["kept_copy"])
            self.assertEqual(self.column("id"), ["a", str(day)])
        self.assertEqual(list(self.folder.glob("*edited*")), [])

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
        self.out.write_text(text.replace("2024-02-01", "2/1/24"), encoding="utf-8-sig")
        self.batch()
        self.assertEqual(self.column("final"), ["1.10", "bug", "bug"])
        with self.editing() as rows:
            rows[1] |= {"id": "7", "decision": "1.10"}
        self.check_refused("3, 4")

    def test_an_output_in_another_encoding_stops_the_run_and_keeps_its_decisions(self):
        self.use(".csv", ".csv")
        self.file.write_text("text,city\nRow 0,Köln\n", encoding="cp1252")
        self.form += ["--encoding", "cp1252"]
        self.batch()
        self.assertTrue(self.out.read_text().startswith("\ufeff"))
        self.decide("1.10")
        edited = self.out.read_text()
        self.out.write_text(edited, encoding="cp1252")
        self.file.write_text("text,city\nRow 0,Köln\nRow 2,Bonn\n", encoding="cp1252")
        self.models.requests.clear()
        for self.state in "other", "shared":
            self.batch(expect=CONFIGURATION)
            self.assertIn("out.csv:2", self.done.stderr)
            self.assertNotIn("--encoding", self.done.stderr)
        self.assertEqual((self.out.read_text("cp1252"), self.models.requests), (edited, []))
        self.out.write_text(edited)
        self.batch()
        self.assertEqual(self.column("final"), ["1.10", "bug"])
        self.assertEqual(self.column("city"), ["Köln", "Bonn"])

    def test_an_answer_with_control_characters_leaves_the_output_readable(self):
        self.use(".csv", ".csv")
        self.form = []
        self.models.reply = lambda node, row: "\x1b$B" + "\x01" * 900 + "end"
        self.write("a")
        self.batch()
        self.assertIn(b"\x1b$B\x01", self.out.read_bytes())
        self.out.write_bytes(self.out.read_bytes() + b"\n")
        self.assertIsNone(self.batch()["kept_copy"])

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
            self.assertIsNone(self.batch()["kept_copy"])
            self.assertRegex(self.done.stderr, r"\A(.*--excel.*\n)?\Z")
            self.assertCountEqual(self.folder.iterdir(), [self.file, self.out])

    def test_decisions_survive_a_deleted_column_unless_it_identified_their_rows(self):
        self.write("ab", city="Bonn")
        self.batch()
        self.decide("1.10")
        self.write("ba")
        self.batch()
        self.assertEqual(self.column("decision"), [None, "1.10"])
        save(self.file, [{"text": "Row 0"}] * 2)
        for _ in range(2):
            waiting = self.batch()["decisions"]["without_row"]
            self.assertEqual((waiting, self.column("decision")), (1, [None, None]))

    def test_a_new_column_spreads_no_decision(self):
        self.write("ab")
        self.batch()
        self.decide("1.10", "1.10")
        save(self.file, [{"id": i, "text": "Row 0", "n": n} for n, i in enumerate("abb")])
        self.batch()
        self.assertEqual(self.column("decision"), ["1.10", None, None])
        self.assertIn("row 3:", self.done.stderr)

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
