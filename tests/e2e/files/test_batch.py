"""decentctl batch on a council of `up`, with three models and a witness."""

import contextlib
import csv
import json
import os
import random
import re
import signal
import subprocess
import types
import unittest

from exit_statuses import CONFIGURATION, FAILED, REFUSED, ROWS_FAILED, UNREACHABLE, USAGE
import stored_home
import stored_records
from fake_model import ANSWER, JUDGE
from labellers import Labellers
from programs import wait_until
from releases import WITH_HISTORY
from up_home import THREE, Home

ADDED = ["answer", "confidence", "other_results", "error", "round"]
PROMPT = ["--prompt", "Which team? {text}"]
LABELS = [*PROMPT, "--labels", "billing,bug,other"]


def mixed(node, row):
    """All members agree on a third of the rows, two on another third, and none on the rest."""
    return [["bug"] * 3, ["billing", "other", "billing"], ["bug", "billing", "other"]][row % 3][
        node
    ]


class Batch(unittest.TestCase):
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
        self.models.requests.clear()
        self.file = self.home.path / f"{self._testMethodName}.csv"
        self.out = self.file.with_suffix(".out.csv")

    def write(self, count, text=lambda row: ""):
        self.file.write_text("id,text\n" + "".join(f"{i},Row {i}{text(i)}\n" for i in range(count)))

    def batch(self, *options, expect=0):
        return self.home.run("batch", self.file, "--out", self.out, *options, expect=expect)

    def start(self, *options):
        command = [self.home.decentctl, "batch", self.file, "--out", self.out, "-q", *options]
        process = subprocess.Popen(command, env=self.home.variables, stdout=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def rows(self):
        with self.out.open(newline="") as file:
            if self.out.suffix == ".jsonl":
                return [json.loads(line) for line in file]
            return list(csv.DictReader(file))

    def column(self, name):
        return [row[name] for row in self.rows()]

    def check_asked_once(self, count):
        self.assertEqual(list(self.models.asked.values()), [1] * 3 * count)

    def test_kills_at_random_moments_change_nothing_and_cost_nothing(self):
        self.write(72)  # more than one node's default limit for a minute
        self.models.reply = mixed
        lot = random.Random(1)
        for kill in range(6):
            goal = len(self.models.requests) + lot.randint(1, 24)
            process = self.start(*LABELS, "--concurrency", "6")
            wait_until(lambda goal=goal: len(self.models.requests) >= goal, "models are called")
            process.send_signal(signal.SIGKILL if kill else signal.SIGINT)
            self.assertLess(process.wait(), 0)
        done = self.batch(*LABELS, "--json")
        self.assertNotIn("limit", done.stderr)
        self.check_asked_once(72)
        self.assertEqual(self.column("id"), list(map(str, range(72))))
        self.assertEqual(self.column("confidence"), ["high", "medium", "low"] * 24)
        self.assertEqual(self.column("answer")[1::3], ["billing"] * 24)
        self.assertEqual(self.column("other_results")[1::3], ["other"] * 24)
        totals = json.loads(done.stdout)
        self.assertEqual([totals["counts"][level] for level in ("high", "low")], [24, 24])
        output = self.out.read_bytes()
        self.assertEqual(json.loads(self.batch(*LABELS, "--json").stdout), totals)
        self.assertEqual(self.out.read_bytes(), output)
        self.batch(*LABELS, "--min-confidence", "high")
        self.assertEqual(self.column("answer"), ["bug", "", ""] * 24)
        self.assertEqual(self.column("other_results")[2], "billing | bug | other")
        self.assertEqual(set(self.column("error")), {""})
        self.check_asked_once(72)

    def test_equal_labels_need_no_judges_and_equal_prompts_one_round(self):
        self.file.write_text("text\nRow 1\nRow 2\nRow 1\n")
        self.batch(*LABELS)
        self.assertEqual(self.column("confidence"), ["high"] * 3)
        self.assertEqual(self.column("round")[0], self.column("round")[2])
        self.assertEqual({kind for _, kind in self.models.requests}, {ANSWER})
        self.check_asked_once(2)
        self.batch(*PROMPT)
        self.assertIn((0, JUDGE), self.models.requests)

    def test_only_the_chosen_members_receive_the_rows(self):
        self.write(2)
        self.batch(*LABELS, "--members", "nobody", expect=USAGE)
        self.batch(*LABELS, "--members", "alice,carol", "--min-confidence", "high", expect=USAGE)
        self.batch(*LABELS, "--members", "alice,carol")
        self.assertEqual(self.column("answer"), ["bug"] * 2)
        self.assertEqual({node for node, _ in self.models.requests}, {0, 2})

    def test_evaluate_measures_the_same_rounds(self):
        self.file.write_text("text,team\nRow 0,Bug\nRow 3,other\nRow 1,billing\nRow 4,\n")
        self.models.reply = mixed
        evaluate = ["evaluate", self.file, *LABELS, "--answer-column", "team", "--skip-bad-rows"]
        levels = self.home.json(*evaluate)["confidence"]
        self.assertEqual([level["accuracy"]["value"] for level in levels[:2]], [0.5, 1])
        self.batch(*LABELS)
        self.check_asked_once(4)
        self.home.run(
            "evaluate", self.file, *LABELS, "--answer-column", "text", expect=CONFIGURATION
        )
        self.check_asked_once(4)

    def test_answers_become_no_formulas_and_cells_stay_unchanged(self):
        answers = ["=1+1", "@SUM(A1)", "-2+3", "\u200b+cmd|x", "＝1", "-5", "+1.5e3", 'a,"b"\nc']
        self.models.reply = lambda node, row: answers[row]
        cells = ["=A1", " 007 ", 'x;"y"\nz', "", "1,10", "é", "{text}", "-"]
        with self.file.open("w", newline="", encoding="utf-16") as file:
            rows = [[f"Row {i}", cell] for i, cell in enumerate(cells)]
            csv.writer(file, delimiter=";").writerows([["Title"], ["Text", "answer"], *rows])
        self.assertIn("line 2 is the header", self.batch(*PROMPT).stderr)
        self.assertEqual(list(self.rows()[0]), ["Text", "answer", "council_answer", *ADDED[1:]])
        self.assertEqual(self.column("answer"), cells)
        self.assertEqual(
            self.column("council_answer"), ["'" + a for a in answers[:5]] + answers[5:]
        )
        self.out = self.out.with_suffix(".jsonl")
        self.batch(*PROMPT)
        self.assertEqual((self.column("answer"), self.column("council_answer")), (cells, answers))

    def test_another_separator_finds_no_formula(self):
        answers = ["a;=1+1;b", "a\n=1+1\nb", "a\t@A1\tb", 'a;"=1&";b', "a;\n -A1;+A1"]
        self.models.reply = lambda node, row: answers[row]
        self.write(len(answers))
        self.batch(*PROMPT)
        self.assertEqual([text.replace("'", "") for text in self.column("answer")], answers)
        for separator in ";\t":
            with self.out.open(newline="") as file:
                for cells in csv.reader(file, delimiter=separator):
                    self.assertEqual([cell for cell in cells if re.match(r"\s*[-+=@]", cell)], [])

    def test_json_keeps_its_values_and_a_schema_its_types(self):
        row = {"id": 10**30 + 1, "mail": {"body": "Row 1 {id}"}, "note": "=A1"}
        self.file.write_text(json.dumps([row], indent=1))
        self.out = self.out.with_suffix(".jsonl")
        prompt = ["--prompt", '{mail.body} {{id}} {"a": {"b": 1}}']
        schema = self.file.with_suffix(".json")
        self.models.reply = lambda node, row: -3
        for form, answer in (
            ({"$ref": "#/$defs/n", "$defs": {"n": {"type": "integer"}}}, -3),
            ({"properties": {"answer": {"type": "integer"}}}, {"answer": -3}),
        ):
            schema.write_text(json.dumps(form))
            self.batch(*prompt, "--schema", schema)
            added = dict(zip(ADDED, [answer, "high", [], None, *self.column("round")], strict=True))
            self.assertEqual(self.rows(), [row | added])
        asked = self.models.last_question["messages"][-1]["content"]
        self.assertTrue(asked.startswith('Row 1 {id} {id} {"a": {"b": 1}}\n'), asked)
        self.models.reply = lambda node, row: "-1"
        self.batch(*prompt, "--labels", "-1,0,1")
        self.assertEqual(self.column("answer"), [-1])
        self.out = self.out.with_suffix(".csv")
        self.batch(*prompt, "--labels", "-1,0,1")
        self.assertEqual((self.column("answer"), self.column("note")), (["-1"], ["'=A1"]))

    def test_numbers_keep_their_spelling(self):
        numbers = ["1" + "0" * 29 + "1", "0.1234567890123456789012", "19.90", "-1E5"]
        inner = f'{{"b":[{",".join(numbers)}]}}'
        row = f'{{"a":{inner},"n":{numbers[0]},"text":"Row 1"}}'
        quoted = inner.replace('"', '""')
        self.models.reply = lambda node, row: 10**30 + 2
        (schema := self.file.with_suffix(".json")).write_text('{"type": "number"}')
        for text in row, f'{{"rows": [{row}]}}', f'a,n,text\n"{quoted}",{numbers[0]},Row 1':
            self.file.write_text(text)
            self.batch("--prompt", "{text} {n} {a.b}", "--schema", schema)
            cells = [self.rows()[0][name] for name in ("a", "n", "answer")]
            self.assertEqual(cells, [inner, numbers[0], str(10**30 + 2)])
        self.check_asked_once(1)
        asked = self.models.last_question["messages"][-1]["content"]
        self.assertEqual(asked.split("\n")[0], f"Row 1 {numbers[0]} [{','.join(numbers)}]")

    def test_a_bad_row_keeps_its_text(self):
        for text, kept in (
            ('id,text\n1,Row 1\n2,"a,b",c\n3,"d\n4,e\n', [("2", "a,b,c"), ("3", '"d\n4,e')]),
            ('{"id":1,"text":"Row 1"}\n{"id":2,"text":}\n', [("", '{"id":2,"text":}')]),
        ):
            self.file.write_text(text)
            for ending in ".csv", ".jsonl":
                self.out = self.out.with_suffix(ending)
                self.batch(*LABELS, "--skip-bad-rows", expect=ROWS_FAILED)
                bad = [(row["id"], row["text"]) for row in self.rows() if row["error"]]
                self.assertEqual(bad, kept)

    def test_a_cell_does_not_become_the_header(self):
        for text in (
            "id,team\n1,bug\n2,Row 2\n",
            "team\nbug\nRow 2\n",
            "id;team\n1;a,bug,c\n2;Row 2\n",
            'id;team\n1;"a\nb,bug,c\nd"\n2;Row 2\n',
        ):
            self.file.write_text(text)
            self.assertIn("team", self.batch("--prompt", "{bug}", expect=CONFIGURATION).stderr)
        self.file.write_text("Tickets, March\n# a;b\nid;bug\n1;Row 1\n")
        self.batch("--prompt", "{bug}", "--estimate")
        self.assertEqual(self.models.requests, [])

    def test_a_row_that_times_out_is_not_free_and_not_paid_twice(self):
        self.write(1)
        self.models.stall()
        done = self.batch(*LABELS, "--timeout", "1s", "--json", expect=ROWS_FAILED)
        self.assertIsNone(json.loads(done.stdout)["spent"]["cost_usd"])
        self.models.release()
        self.batch(*LABELS)
        self.check_asked_once(1)

    def test_failed_rows_stop_no_others_and_are_asked_again(self):
        self.write(16, lambda row: " forbidden" * (row < 12))
        self.models.reply = lambda node, row: "no label" if row == 12 else "bug"
        for node in range(3):
            self.models.refuse(node, "forbidden")
        self.batch(*LABELS, "--concurrency", 2, expect=ROWS_FAILED)
        self.assertEqual(self.column("answer"), [""] * 13 + ["bug"] * 3)
        self.assertTrue(all(self.column("error")[:13]))
        self.models.reset()
        self.batch(*LABELS)
        self.assertEqual(self.column("answer"), ["bug"] * 16)
        self.check_asked_once(13)

    def test_an_outage_of_the_models_stops_the_run_with_its_cause(self):
        self.write(14)
        self.out.write_text("earlier")
        for node in range(3):
            self.models.fail(node, ANSWER, "no credit left")
        self.assertIn(
            "no credit left", self.batch(*LABELS, "--concurrency", 2, expect=FAILED).stderr
        )
        state = self.file.with_suffix(".csv.evaluation")
        self.assertIn(len(list(state.glob("*.bundle"))), (10, 11))
        self.assertEqual(self.out.read_text(), "earlier")

    def test_rows_without_one_member_are_named_and_repeated_on_request(self):
        self.write(2)
        self.models.fail(2, ANSWER, "no credit left")
        self.assertIn("no credit left", self.batch(*LABELS, "-q").stderr)
        self.models.reset()
        for options, level in ([], "medium"), (["--retry-failed"], "high"):
            self.batch(*LABELS, *options)
            self.assertEqual(self.column("confidence"), [level] * 2)

    def test_a_budget_leaves_rows_for_the_next_run(self):
        self.write(1)
        one = json.loads(self.batch(*LABELS, "--json").stdout)["spent"]["total_tokens"]
        self.write(5)
        self.batch(*LABELS, "--max-total-tokens", 2.5 * one, expect=REFUSED)
        self.assertEqual(sorted(self.column("answer")), ["", "", "", "bug", "bug"])
        self.assertEqual(
            json.loads(self.batch(*LABELS, "--estimate", "--json").stdout)["remaining"], 3
        )

    def test_a_table_has_at_most_10000_labels(self):
        self.write(1)
        labels = self.file.with_suffix(".labels")
        for count, status in (10_000, 0), (10_001, USAGE):
            labels.write_text("\n".join(["label", *map(str, range(count))]))
            self.batch(*PROMPT, "--labels-file", labels, "--estimate", expect=status)

    def test_mistakes_cost_nothing(self):
        self.write(2)
        schema = self.file.with_suffix(".json")
        schema.write_text('```json\n{"properties": {"type": {"items": {"type": ["int"]}}}}\n```')
        self.assertIn('"int"', self.batch(*PROMPT, "--schema", schema, expect=USAGE).stderr)
        schema.write_text('{"type": "integer", "maximum": "5"}')
        self.assertIn("/maximum", self.batch(*PROMPT, "--schema", schema, expect=USAGE).stderr)
        self.assertIn(
            "text.a", self.batch("--prompt", "{id} {text.a}", expect=CONFIGURATION).stderr
        )
        for options in (
            ["--prompt", "No {{text}}"],
            [*PROMPT, "--labels", "one two"],
            [*PROMPT, "--schema", self.file],
            [*PROMPT, "--model", "other"],
            *([*PROMPT, "--out", out] for out in (self.file, "no/x.csv", "x.xls")),
        ):
            self.home.run("batch", self.file, *options, expect=USAGE)
        self.assertIn("id, text", self.batch("--prompt", "{txet}", expect=CONFIGURATION).stderr)
        self.file.write_text("id,text\n1,Row 1,more\n2,\n")
        self.assertEqual(
            re.findall(r"line (\d)", self.batch(*PROMPT, expect=CONFIGURATION).stderr), ["2"]
        )
        self.batch(*PROMPT, "--skip-bad-rows", expect=ROWS_FAILED)
        self.assertEqual([bool(error) for error in self.column("error")], [True, True])
        self.file.write_text('id,text\n1,"Row 1\n2,Row 2\n3,Row 3\n')
        self.assertIn("Lines 2 to 4 count as one", self.batch(*PROMPT, expect=CONFIGURATION).stderr)
        self.assertEqual(self.models.requests, [])

    def test_stopped_nodes_end_the_run_and_an_upgrade_lifts_only_default_limits(self):
        self.write(2)
        self.models.stall()
        process = self.start(*LABELS)
        self.models.wait_for_held(0, ANSWER)
        for pid in self.home.daemons():
            os.kill(pid, signal.SIGKILL)
        self.assertEqual(process.wait(120), UNREACHABLE)
        self.models.release()
        config = self.home.council / "nodes/node1/node.yaml"
        older = re.sub(r"(?m)^(limits:|  max_(requests|waiting).*)\n", "", config.read_text())
        config.write_text(re.sub("max_open_rounds: .*", "max_open_rounds: 20", older))
        self.home.up("--upgrade", "--no-test")
        settings = dict(re.findall(r"(max_\w+): .??(\d+)", config.read_text()))
        self.assertEqual(
            (settings["max_requests_per_minute"], settings["max_open_rounds"]), ("0", "20")
        )
        self.batch(*LABELS)
        self.assertEqual(self.column("answer"), ["bug"] * 2)


class EarlierRosters(unittest.TestCase):
    def test_a_new_roster_repeats_no_begun_round(self):
        home = stored_home.restore(self, WITH_HISTORY)
        home.run("up")
        stored_records.write_rows(home.path / "open.csv", [99])
        batch = ["batch", "open.csv", "--prompt", "Review {text}.", "--out", "open.jsonl"]
        how = {"env": home.variables, "cwd": home.path, "stderr": subprocess.PIPE, "text": True}
        for index, server in enumerate(home.servers):
            server.hold(index, ANSWER)
        with subprocess.Popen([home.decentctl, *batch], **how) as process:
            try:
                home.servers[0].wait_for_held(0, ANSWER)
            finally:
                process.kill()
        (begun,) = home.json("rounds", "ls", "--limit", 1)["rounds"]
        home.run("up", "--rule", "geometric_median", "--no-test")
        with subprocess.Popen([home.decentctl, *batch], **how) as process:
            process.stderr.readline()  # the estimate
            for server in home.servers:
                server.release()
            errors = process.communicate()[1]
        self.assertEqual(process.returncode, 0, errors)
        self.assertEqual(json.loads((home.path / "open.jsonl").read_text())["round"], begun["id"])

    def test_evaluate_continues_after_an_upgrade(self):
        home = stored_home.restore(self, WITH_HISTORY)
        evaluate = "evaluate", "questions.jsonl"
        before = home.json(*evaluate, "--offline", "--roster", home.council / "nodes/roster.yaml")
        home.run("up")
        after = home.json(*evaluate, "--offline")
        self.assertIn("earlier_roster", [one["code"] for one in after["findings"]])
        self.assertEqual(after | {"findings": []}, before | {"findings": []})
        home.servers[0].requests.clear()
        # One of these rounds has its proof only at the nodes.
        for limit in stored_home.ASKED, stored_home.QUESTIONS:
            self.assertEqual(home.json(*evaluate, "--limit", limit)["asked"], limit)
            self.assertEqual(home.servers[0].requests.count((0, ANSWER)), limit - stored_home.ASKED)

    def test_proofs_count_while_no_model_joins_and_the_keys_stay(self):
        def stored(home, *options):
            return home.json(*stored_records.BATCH, "--estimate", *options)["stored"]

        home = stored_home.restore(self, WITH_HISTORY)
        home.run("up")
        home.run(*stored_records.BATCH)
        table = (home.path / "labelled.csv").read_text()
        home.run("up", "--rule", "geometric_median", "--no-test")
        roster = home.json("roster", "show", "--roster", home.council / "nodes/roster.yaml")
        self.assertEqual(roster["epoch"], 3)
        stored_records.write_rows(home.path / "rows.csv", range(stored_home.QUESTIONS + 1))
        home.servers[0].requests.clear()
        home.run(*stored_records.BATCH)
        self.assertEqual(home.servers[0].requests.count((0, ANSWER)), 1)
        self.assertTrue((home.path / "labelled.csv").read_text().startswith(table))
        self.assertEqual(stored(home), stored_home.QUESTIONS + 1)
        home.run("up", *THREE[:2], f"other@{home.servers[2].url_of(2)}", "--no-test")
        self.assertEqual(stored(home), stored_home.QUESTIONS + 1)
        self.assertEqual(stored(home, "-m", "decent"), stored_home.QUESTIONS + 1)
        self.assertEqual(stored(home, "--members", "alice,bob,other"), 0)
        stranger = Home(self)
        stranger.up(*THREE, "--no-test")
        stored_records.write_rows(stranger.path / "rows.csv", range(2))
        self.assertEqual(stored(stranger, "--state", home.path / "rows.csv.evaluation"), 0)


if __name__ == "__main__":
    unittest.main()
