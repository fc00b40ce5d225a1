"""decentctl batch from Excel and back, with priced models whose servers enforce no schema."""

import csv
import json
import random
import unittest
import zipfile
from xml.etree import ElementTree

from cluster import Cluster
from exit_statuses import CONFIGURATION
from fake_model import ANSWER
from labellers import Labellers
from office_files import annotated_xlsx, xlsx
from programs import decentctl

PROMPT = ["--prompt", "{text}"]
LABELS = [*PROMPT, "--labels", "billing,bug,other"]


class FreeSpeakers(Labellers):
    def answer_to(self, node, request):
        return super().answer_to(node, {"messages": request["messages"]})


class Spreadsheets(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(FreeSpeakers())
        cls.cluster = cls.enterClassContext(Cluster(cls.models))
        for i, config in enumerate(sorted(cls.cluster.directory.rglob("node.yaml"))):
            priced = f"    prices: {{prompt: {i + 1}, completion: 8}}\n    timeout: 5m"
            config.write_text(config.read_text().replace("    timeout: 5m", priced))
        cls.cluster.let_clients_ask()
        cls.cluster.start()

    def setUp(self):
        self.models.reset()
        self.models.requests.clear()
        self.file = self.cluster.directory / self._testMethodName

    def batch(self, *options, ending=".jsonl", expect=0):
        self.out = self.file.with_suffix(ending)
        return decentctl(
            "batch", self.file, "--out", self.out, *options, *self.cluster.at(), expect=expect
        )

    def rows(self):
        return [json.loads(line) for line in self.out.read_text().splitlines()]

    def check(self, content, *options, expect=0):
        self.file.write_bytes(content)
        command = "evaluate", self.file, "--check", "--json", "--grader", "echo true"
        self.done = decentctl(*command, *(options or PROMPT), expect=expect)
        return [] if expect else [row["prompt"] for row in json.loads(self.done.stdout)]

    def test_a_cell_of_several_lines_in_an_export_gets_no_advice(self):
        for start in "id,text\n1,", "text\n":
            for cell in "a\n2", "Hello,\nit fails, again.\nA", "a\n2\n3\n4,b", "a\n2,b\n3":
                self.assertEqual(self.check(f'{start}"{cell}"\n\n'.encode()), [cell])
                self.assertNotIn("--no-quotes", self.done.stderr)

    def test_dates_stay_dates_in_a_workbook(self):
        dates = (45000, "yyyy-mm-dd"), (45000.5, "yyyy-mm-dd hh:mm"), (61, "dd.mm.yyyy")
        cells = *dates, "2023-02-30", "1899-01-01", "2023-1-2", "01/02/2024"
        content = xlsx({"A": [["text", "day"], *(["Row 1", cell] for cell in cells)]})
        shown = self.check(content, "--prompt", "{day}")
        self.batch(*LABELS, ending=".xlsx")
        with zipfile.ZipFile(self.out) as archive:
            sheet = ElementTree.fromstring(archive.read("xl/worksheets/sheet1.xml"))
        self.assertEqual([float(v.text) for v in sheet.findall(".//{*}v")], [45000, 45000.5, 61])
        self.assertEqual(self.check(self.out.read_bytes(), "--prompt", "{day}"), shown)

    def test_all_amounts_of_a_column_stay_numbers(self):
        cells = (12.5, "0.00"), (12.55, "0.00"), (-1200, "#,##0.00"), "007", "-0.0", "1,20"
        content = xlsx({"A": [["text", "price"], *(["Row 1", cell] for cell in cells)]})
        shown = self.check(content, "--prompt", "{price}")
        self.batch(*LABELS, ending=".xlsx")
        with zipfile.ZipFile(self.out) as archive:
            sheet = ElementTree.fromstring(archive.read("xl/worksheets/sheet1.xml"))
        self.assertEqual([float(v.text) for v in sheet.findall(".//{*}v")], [12.5, 12.55, -1200])
        self.assertEqual(self.check(self.out.read_bytes(), "--prompt", "{price}"), shown)

    def test_two_possible_separators_and_text_behind_a_quotation(self):
        self.assertEqual(self.check(b"text, long;text;n\nx, y;hello;1"), ["hello"])
        self.assertIn("separator", self.done.stderr)
        self.assertEqual(self.check(b'id,text\n1,"Hi" he said\n2,"x, y"'), ['"Hi" he said', "x, y"])
        self.assertNotIn("separator", self.done.stderr)

    def test_struck_cells_are_marked_and_comments_and_links_named(self):
        self.assertEqual(self.check(annotated_xlsx()), ["[struck out: 5]", "6"])
        self.assertRegex(self.done.stderr, "(?s)comments.*A3.*links")

    def test_an_estimate_keeps_the_lines_that_scripts_read(self):
        self.file.write_text("text\nRow 1\n")
        with Cluster(self.models) as new:
            new.let_clients_ask()
            new.start()
            done = decentctl("batch", self.file, *LABELS, "--estimate", *new.at())
        self.assertRegex(
            done.stdout,
            r"^1 question to ask, 0 stored .*\n"
            r"Expected: (up to )?\d+ model calls, .*\nEqual answers .*\n"
            r"Reading the questions alone needs about \d+ tokens",
        )

    def test_a_cut_character_damages_only_itself(self):
        content = "text\nGrüße\nKö".encode()[:-1]
        self.assertEqual(self.check(content, *PROMPT, "--encoding=utf-8"), ["Grüße", "K\ufffd"])
        self.assertIn("line 3", self.done.stderr)

    def test_rows_are_neither_joined_nor_lost_silently(self):
        content = b'id\ttext\n1\t"a\n2\tb"\nid\ttext\n3\t5" disk\n'
        self.assertEqual(self.check(content), ["a\n2\tb", '5" disk'])
        self.assertIn("lines 2 to 3", self.done.stderr)
        self.assertEqual(self.check(content, *PROMPT, "--no-quotes"), ['"a', 'b"', '5" disk'])
        self.assertIn("line 4", self.done.stderr)
        self.assertEqual(self.check(xlsx({"A": [["id", "text"], ["1", "a\n2,b"]]})), ["a\n2,b"])
        self.assertEqual(self.check(b"text\na, b\nc\n"), ["a, b", "c"])

    def test_columns_with_equal_names_or_without_one(self):
        content = b"why,text,why,,,\r\na,Row 1,b,,,\r\nc,Row 2,d,,e,\r\n"
        self.check(content, "--prompt", "{why}", expect=CONFIGURATION)
        self.assertIn("why#2", self.done.stderr)
        self.assertEqual(self.check(content, "--prompt", "{why#2}"), ["b", "d"])
        self.assertIn("line 3", self.batch(*LABELS, ending=".csv").stderr)
        self.assertRegex(self.out.read_text(), "(?s)^why,text,why,,,answer.*c,Row 2,d,,e,bug")

    def test_a_sheet_is_chosen_and_keeps_the_numbers_of_its_rows(self):
        rows = [["A\ntitle"], ["text", "x"], ["a\nb"], [], [(45000.5, "d mmm yy h:mm")]]
        content = xlsx({"Old": [["text"], ["old"]], "Empty": [], "New": rows}, hidden=["Old"])
        self.assertEqual(self.check(content), ["a\nb", "15 Mar 23 12:00"])
        self.assertEqual([row["line"] for row in json.loads(self.done.stdout)], [3, 5])
        self.assertIn("Old", self.done.stderr)
        for name in "old", "1":
            self.assertEqual(self.check(content, *PROMPT, "--sheet", name), ["old"])
        self.check(content, *PROMPT, "--sheet", "4", expect=CONFIGURATION)

    def test_a_workbook_has_the_same_cells_and_no_formula(self):
        answers = ["=1+1", "<r></r></is><f>1+1</f><is><r></r>", "007", "a\x01_x0041_"]
        self.models.reply = lambda node, row: answers[row]
        self.file.write_bytes(
            xlsx({"A": [["text", "b"], *([f"Row {i}", "=A1"] for i in range(4))]})
        )
        self.batch(*PROMPT, ending=".csv")
        self.assertIn("Row 0,'=A1,'=1+1", self.out.read_text())
        self.batch(*PROMPT, ending=".xlsx")
        with zipfile.ZipFile(self.out) as archive:
            sheet = ElementTree.fromstring(archive.read("xl/worksheets/sheet1.xml"))
        self.assertIsNone(sheet.find(".//{*}f"))
        self.assertEqual(sheet.find(".//{*}pane").get("state"), "frozen")
        self.assertEqual(sheet.find(".//{*}autoFilter").get("ref"), "A1:L5")
        self.assertEqual(self.check(self.out.read_bytes(), "--prompt", "{answer}"), answers)

    def test_csv_for_excel_with_votes_and_a_reason(self):
        self.file.write_bytes("text;city\r\nRow 1;Köln\r\n".encode("cp1252"))
        self.models.reply = lambda node, row: ["bug", "billing"][node % 2]
        self.batch(*LABELS, "--excel", "--details", "--encoding=cp1252", ending=".csv")
        (row,) = csv.DictReader(self.out.read_text().splitlines(), delimiter=";")
        self.assertEqual((row["\ufefftext"], row["city"]), ("Row 1", "Köln"))
        self.assertTrue(row["reason"])
        self.batch(*LABELS, "--details", "--encoding=cp1252")
        votes = {node.name: self.models.reply(i, 1) for i, node in enumerate(self.cluster.nodes)}
        self.assertEqual(self.rows()[0]["votes"], votes)

    def test_members_who_mean_the_same_agree_at_the_first_request(self):
        self.file.write_text('text,right\nRow 1,"Bug and billing"\n')
        for options, replies, answer in (
            (
                [],
                ["billing", "Billing.", '{"answer": "Billing"}', "Answer: **billing**"],
                "billing",
            ),
            (
                ["--multiple"],
                [
                    '{"answer": ["bug", "billing", "bug"]}',
                    "Bug, billing.",
                    "- billing\n- bug",
                    "['bug', 'billing']",
                ],
                ["billing", "bug"],
            ),
        ):
            self.models.requests.clear()
            self.models.reply = lambda node, row, replies=replies: replies[node]
            self.batch(*LABELS, *options)
            self.assertEqual(
                [(r["answer"], r["other_results"]) for r in self.rows()], [(answer, [])]
            )
            self.assertEqual(sorted(self.models.requests), [(node, ANSWER) for node in range(4)])
        options = *LABELS, "--multiple", "--answer-column", "right", "--offline", "--json"
        report = json.loads(decentctl("evaluate", self.file, *options, *self.cluster.at()).stdout)
        self.assertEqual(report["confidence"][0]["accuracy"]["value"], 1)

    def test_a_repeated_value_counts_beside_the_word_of_another_label(self):
        self.file.write_text("text\nRow 1\n")
        bug, billing = '{"answer":"bug"}', '{"answer":"billing"}'
        reason = "\nNo other customer has it."
        replies = [
            [bug + reason] * 2,
            [bug + reason, '{ "answer": "Bug" } and no billing'],
            [billing + reason, bug + reason, bug + reason],
            [f"{bug}, not {billing}"] * 2 + [bug],
        ]
        self.models.reply = lambda node, row: replies[node][self.models.asked[node, row] - 1]
        self.batch(*LABELS, "--details")
        self.assertEqual(list(self.rows()[0]["votes"].values()), ["bug"] * 4)
        self.assertEqual([self.models.asked[node, 1] for node in range(4)], [2, 2, 3, 3])

    def test_prose_and_rival_values_are_asked_again(self):
        self.file.write_text("text\nRow 1\n")
        first = [
            "Bug - No",
            '{"answer":"billing"}, not {"answer":"bug"}',
            "Ei: bug",
            '{"wrong!": "bug"}',
        ]
        self.models.reply = lambda node, row: (
            first[node] if self.models.asked[node, row] == 1 else "other"
        )
        self.batch(*LABELS, "--details")
        self.assertEqual(list(self.rows()[0]["votes"].values()), ["other"] * 4)

    def test_evaluate_reads_a_right_answer_in_a_frame(self):
        self.models.reply = lambda node, row: "bug"

        def evaluate(*cells, **how):
            rows = [(f"Row {i}", cell) for i, cell in enumerate(cells)]
            with self.file.open("w", newline="") as file:
                csv.writer(file).writerows([("text", "answer"), *rows])
            options = *PROMPT, "--labels", "bug,other", *self.cluster.at(), "--json"
            return decentctl("evaluate", self.file, *options, **how)

        for cell in ("not bug", "Not: bug", '{"not":"bug"}', "Team: bug (or other)"):
            refused = evaluate(cell, expect=None)
            self.assertNotEqual(refused.returncode, 0, cell)
            self.assertIn(cell, refused.stderr)
        cells = "Team: bug", "The answer is bug", "<label>bug</label>", '{"label":"bug"}'
        done = evaluate(*cells, "This is a bug report.", "It crashes.\n**Team:** bug")
        self.assertEqual(json.loads(done.stdout)["labels"][0]["precision"]["value"], 1)
        self.assertEqual({row for _, row in self.models.asked}, set(range(6)))

    def test_evaluate_measures_each_label(self):
        self.file.write_text("text,answer\nRow 0,1.0\nRow 1,2 (unsure)\nRow 2,2\n")
        self.models.reply = lambda node, row: ["1", '{"answer": 1.0}', "2"][row]
        command = "evaluate", self.file, *PROMPT, "--labels", "1,2,3", *self.cluster.at()
        *used, unused = json.loads(decentctl(*command, "--json").stdout)["labels"]
        shares = [(one["precision"]["value"], one["recall"]["value"]) for one in used]
        self.assertEqual(shares, [(0.5, 1), (1, 0.5)])
        self.assertEqual(unused, {"label": "3", "precision": None, "recall": None})
        self.assertRegex(decentctl(*command).stdout, r"(?s)high +66\.7.*\n +1 +50\.0")

    def test_each_name_of_a_column_works(self):
        for name in 'If "Other", explain', "a\nb", "size {cm}", "{x}", "a}", "a.b", '"a": 1':
            content = xlsx({"A": [["id", name], ["1", "x"], ["2"]]})
            prompts = self.check(content, "--prompt", "{id} {" + name + '} {"b": 2}')
            self.assertEqual(prompts, ['1 x {"b": 2}', '2  {"b": 2}'])
        content = rb'{"A": "x", "a": "y", "b \"c\"": "z"}'
        self.assertEqual(self.check(content, "--prompt", '{b "c"}'), ["z"])
        self.assertEqual(self.check(content, "--prompt", '{a} {b "d"}'), ['y {b "d"}'])
        self.assertIn('{b "d"}', self.done.stderr)

    def test_an_unreadable_table_names_the_cause_or_the_limit(self):
        for content, cause in (
            (b'{"text": "a", "n": NaN}\n' * 2, "NaN"),
            (b'{"text": ' + b"[" * 200 + b"]" * 200 + b"}", " 128 "),
            (b"a title\n" * 55 + b"text\na\n", " 50 "),
            (xlsx({"A": [[b"<c>" * 300 + b"</c>" * 300]]}), " 200 "),
        ):
            self.check(content, expect=CONFIGURATION)
            self.assertIn(cause, self.done.stderr)

    def test_the_cost_lies_within_the_estimate_after_an_essay(self):
        lot = random.Random(1)
        self.models.reply = lambda node, row: "A long essay. " * 200
        decentctl("ask", "Row 0", "--wait-for-all", *self.cluster.at())
        for near, words, options, reply in (
            ("low", 10, LABELS, lambda node, row: "bug"),
            ("high", 2000, LABELS, lambda node, row: ["bug", "other"][node % 2]),
            ("usual", 100, PROMPT, lambda node, row: f"Summary {node}. " * 20),
        ):
            rows = (f"Row {i}" + " word" * lot.randint(1, words) for i in range(3))
            self.file.write_text("\n".join(["text", *rows]))
            self.models.reply = reply
            estimate = json.loads(self.batch(*options, "--estimate", "--json").stdout)
            spent = json.loads(self.batch(*options, "--json").stdout)["spent"]
            for unit, value in spent.items():
                low, high = estimate["low"][unit], estimate["high"][unit]
                self.assertTrue(low <= value <= high, (spent, estimate))
                self.assertTrue(1 / 3 < estimate.get(near, estimate)[unit] / value < 3, spent)

    def test_the_estimate_knows_when_equal_answers_need_judges(self):
        self.file.write_text("text\nRow 1")
        # Each run keeps the receivers of the one before, so the first committee has two members.
        everybody = "alice,bob,carol,dave"
        models = "alice", "alice,bob", "decent-3", everybody, "decent-2", "decent-3", "decent"
        for number, model in enumerate(models):
            options = *LABELS, "--json", "--model", model, "--state", f"{self.file}.{number}"
            low = json.loads(self.batch(*options, "--estimate").stdout)["low"]["total_tokens"]
            self.models.requests.clear()
            self.batch(*options)
            judged = any(kind != ANSWER for _, kind in self.models.requests)
            self.assertEqual(low > 300, judged, model)  # a judge's instructions are longer

    def test_the_estimate_allows_answers_as_long_as_their_rows(self):
        self.file.write_text("text\nRow 1" + " word" * 2000)
        self.models.reply = lambda node, row: f"mot{node} " * 2000
        estimate = json.loads(self.batch(*PROMPT, "--estimate", "--json").stdout)
        spent = json.loads(self.batch(*PROMPT, "--json").stdout)["spent"]
        self.assertLess(spent["cost_usd"], estimate["high"]["cost_usd"])


if __name__ == "__main__":
    unittest.main()
