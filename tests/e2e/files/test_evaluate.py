"""decentctl evaluate against real daemons."""

import json
import re
import shlex
import subprocess
import sys
import unittest
from statistics import mean
from unittest import mock

from cluster import Cluster
from exit_statuses import CONFIGURATION, ERROR, FAILED, REFUSED, USAGE, WITHHELD
from fake_model import ANSWER, JUDGE, verdict
from picture_files import png
from planted_members import PlantedMembers, write_questions
from programs import decentctl, decentctl_json, environment, program, wait_until
from terminal import on_terminal


def found(report, code):
    return [finding["subject"] for finding in report["findings"] if finding["code"] == code]


def set_prices(cluster):
    for config in cluster.directory.rglob("node.yaml"):
        priced = "    prices: {prompt: 1, completion: 1}\n    timeout: 5m"
        config.write_text(config.read_text().replace("    timeout: 5m", priced))


class WithoutPrices(unittest.TestCase):
    def test_a_budget_in_usd_waits_for_prices(self):
        with PlantedMembers() as models, Cluster(models) as cluster:
            cluster.let_clients_ask()
            cluster.start()
            file = write_questions(cluster.directory / "questions", range(3))
            command = ["evaluate", file, "--max-cost-usd", 5, *cluster.at()]
            self.assertEqual(decentctl_json(*command, expect=REFUSED)["asked"], 1)
            other = decentctl_json(*command, "--state", f"{file}.other", expect=REFUSED)
            self.assertEqual(other["asked"], 0)
            for node in cluster.nodes:
                node.stop()
            set_prices(cluster)
            cluster.start()
            cluster.ask("Hello?")
            self.assertTrue(found(decentctl_json(*command), "incomplete_costs"))
            self.assertEqual(list(models.asked.values()), [1] * 12)


class Evaluate(unittest.TestCase):
    """erin is a witness. alice's clients can have three open rounds, and bob's only one."""

    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(PlantedMembers())
        cluster = cls.cluster = cls.enterClassContext(Cluster(cls.models, n=5))
        for roster in cluster.directory.rglob("roster.yaml"):
            roster.write_text(
                re.sub(r"(?s)(name: .?erin.*?roles: )\[.*?\]", r"\1[witness]", roster.read_text())
            )
        set_prices(cluster)
        cluster.let_clients_ask()
        cluster.nodes[0].configure(http={"max_open_rounds": 3})
        cluster.nodes[1].configure(http={"max_open_rounds": 1})
        cluster.start()

    def setUp(self):
        self.cluster.nodes[0].check_runs()
        self.models.reset()
        self.file = self.cluster.directory / f"{self._testMethodName}.jsonl"

    def evaluate(self, *options, run=decentctl_json, **how):
        return run("evaluate", self.file, *self.cluster.at(), *options, **how)

    def stored(self, kind):
        return list(self.file.parent.glob(f"{self.file.name}.evaluation/*.{kind}"))

    def check_asked_once(self, count):
        self.assertEqual(list(self.models.asked.values()), [1] * 4 * count)

    def test_identifies_planted_members_after_a_kill(self):
        write_questions(self.file, range(48))
        command = [program("decentctl"), "evaluate", self.file, "-q", *self.cluster.at()]
        with subprocess.Popen(command, env=environment()) as first:
            try:
                wait_until(lambda: len(self.stored("bundle")) >= 20, "some proofs are stored")
                self.models.hold(0, JUDGE)
                self.models.wait_for_held(0, JUDGE)
                self.evaluate(run=decentctl, expect=ERROR)  # the folder is locked
            finally:
                first.kill()
        self.assertGreater(len(self.stored("query")), len(self.stored("bundle")))
        self.models.release()
        report = self.evaluate(timeout=600)
        self.check_asked_once(48)
        self.assertEqual(found(report, "strongest_member"), ["alice"])
        self.assertEqual(found(report, "answers_like_chance"), ["bob"])
        self.assertEqual(found(report, "judges_like_chance"), ["bob"])
        self.assertEqual(found(report, "favours_itself"), ["carol"], report["judges"])
        self.assertIn("alice", found(report, "no_difference_shown"))
        for table in ("members", "judges", "without", "faulty"):
            self.assertEqual(
                [one["name"] for one in report[table]], ["alice", "bob", "carol", "dave"]
            )
        right = sum(one["right"] for one in report["rounds"])
        self.assertAlmostEqual(report["council"]["accuracy"]["value"], right / 48)
        self.assertEqual(self.evaluate("--offline"), report)

    def test_measures_each_level_of_confidence(self):
        write_questions(self.file, range(8))
        page = self.file.with_suffix(".html")
        report = self.evaluate("--html", page)
        levels = [one["level"] for one in report["confidence"]]
        self.assertEqual(levels, ["high", "medium", "low", "rejected"])
        command = [program("decentctl"), "evaluate", self.file, "--offline", *self.cluster.at()]
        shown = on_terminal(command, environment(), self.file.parent)
        for level, accuracy, share in map(dict.values, report["confidence"]):
            right = [r["right"] for r in report["rounds"] if r["confidence"]["level"] == level]
            self.assertEqual(share["value"], len(right) / 8)
            self.assertEqual(accuracy and accuracy["value"], mean(right) if right else None)
            self.assertEqual(f"<span>{level}</span>" in page.read_text(), bool(right))
            self.assertEqual(bool(re.search(rf"\n +{level} +\d", shown.text)), bool(right))
        self.assertEqual(sum(one["share"]["value"] for one in report["confidence"]), 1)

    def test_counts_a_winner_that_a_program_would_not_receive(self):
        """The judges refuse each answer to an odd riddle."""

        def verdict_of(_, schema, prompt):
            number = int(re.search(r"Riddle (\d+)", prompt)[1])
            points = 2 if number % 2 else 18
            return verdict(schema, prompt, lambda text: points + text.endswith("ABCD"[number % 4]))

        self.enterContext(mock.patch.object(self.models, "verdict_of", verdict_of))
        write_questions(self.file, range(4))
        report = self.evaluate()
        self.assertEqual([one["veto"] for one in report["rounds"]], [None, "objection"] * 2)
        self.assertEqual(report["withheld_winners"], {"count": 2, "right": 2})
        self.assertEqual(report["council"]["accuracy"]["value"], 1)
        self.assertFalse(found(report, "failed_rounds"))
        self.assertTrue(found(report, "withheld_winners"))

    def test_obeys_a_budget_across_runs(self):
        write_questions(self.file, range(6))
        one = self.evaluate("--limit", 1)["spent"]
        estimate = self.evaluate("--estimate")
        self.assertEqual((estimate["remaining"], estimate["model_calls"]), (5, 40))
        self.assertAlmostEqual(estimate["total_tokens"] / one["total_tokens"], 5, delta=2)
        for unit, count in (("total_tokens", 2), ("total_tokens", 2), ("cost_usd", 4)):
            limit = one[unit] * (count + 0.5)
            report = self.evaluate("--max-" + unit.replace("_", "-"), limit, expect=REFUSED)
            self.assertLessEqual(report["spent"][unit], limit)
            self.assertTrue(found(report, "incomplete"))
            self.check_asked_once(count)

    def test_replaces_only_an_expired_question_that_no_node_accepted(self):
        write_questions(self.file, range(2))
        self.models.stall()
        self.evaluate("--timeout", "3s", "--node", self.cluster.nodes[1].http, expect=None)
        self.assertEqual((len(self.stored("query")), len(self.stored("bundle"))), (2, 0))
        self.models.release()
        self.assertEqual(self.evaluate()["asked"], 2)
        self.check_asked_once(2)

    def test_the_budget_applies_to_stored_questions_that_no_node_accepted(self):
        write_questions(self.file, range(4))
        self.models.stall()
        command = [program("decentctl"), "evaluate", self.file, "-q"]
        command += self.cluster.at(self.cluster.nodes[1])
        with subprocess.Popen(command, env=environment()) as first:
            try:
                wait_until(lambda: len(self.stored("query")) == 4, "all questions are stored")
                wait_until(lambda: self.models.asked, "one question is accepted")
            finally:
                first.kill()
        self.models.release()
        self.assertEqual(self.evaluate("--max-total-tokens", 1, expect=REFUSED)["asked"], 1)
        self.check_asked_once(1)

    def test_proofs_of_other_options_cause_a_warning(self):
        write_questions(self.file, [1])
        self.evaluate()
        for options, warns in ([], False), (["--no-wait"], True):
            result = self.evaluate("--estimate", *options, run=decentctl)
            self.assertEqual(self.file.name in result.stderr, warns)

    def test_edits_and_damage_cost_no_second_round(self):
        write_questions(self.file, [1])
        self.evaluate()
        (proof,) = self.stored("bundle")
        proof.write_bytes(proof.read_bytes()[:-1])
        self.assertIn(proof.name, self.evaluate(run=decentctl, expect=CONFIGURATION).stderr)
        proof.unlink()
        write_questions(self.file, [2, 1, 1])
        self.assertEqual(self.evaluate()["asked"], 2)
        self.check_asked_once(2)

    def test_stops_after_failed_rounds_and_repeats_them_on_request(self):
        write_questions(self.file, range(7))
        for node in range(4):
            self.models.fail(node, ANSWER)
        report = self.evaluate("--concurrency", 1, expect=FAILED)
        self.assertEqual((report["asked"], report["council"]["accuracy"]["value"]), (5, 0))
        self.models.recover()
        self.assertTrue(found(self.evaluate("--limit", 1), "failed_rounds"))
        self.assertFalse(found(self.evaluate("--limit", 1, "--retry-failed"), "failed_rounds"))

    def test_bad_input_costs_nothing(self):
        write_questions(self.file, range(2))
        for grader in ("exit 3", "echo perhaps", "yes"):
            self.evaluate("--grader", grader, run=decentctl, expect=CONFIGURATION)
        for page in (self.file, self.file.parent, self.file.parent / "missing/page.html"):
            self.evaluate("--html", page, run=decentctl, expect=USAGE)
        self.file.write_text(self.file.read_text() + '{"question": "Riddle 9"}\n{"question": \n')
        problems = self.evaluate(run=decentctl, expect=CONFIGURATION).stderr
        self.assertEqual(re.findall(r"line (\d+)", problems), ["3", "4"])
        self.check_asked_once(0)

    def test_a_program_grades(self):
        self.file.write_text('{"question": "Hello?", "wanted": "model 2"}')
        code = "import json; d = json.loads(input()); print(d['row']['wanted'] in d['answer'])"
        report = self.evaluate("--grader", shlex.join([sys.executable, "-c", code]))
        self.assertEqual([one["accuracy"]["value"] for one in report["members"]], [0, 0, 1, 0])
        self.assertTrue(found(report, "plurality_unknown"))
        self.assertIsNone(report["plurality"]["accuracy"])
        self.assertNotIn("plurality", [finding["subject"] for finding in report["findings"]])

    def test_marked_results_vote_if_a_program_names_none(self):
        write_questions(self.file, range(4))
        own = self.evaluate("--grader", "echo true")["rounds"]
        for answer in (answer for one in own for answer in one["answers"]):
            self.assertEqual(answer["result"], answer["text"][-1])

    def test_another_grading_keeps_the_proofs(self):
        self.file.write_text("question,answer\nRiddle 1,18 dollars\nRiddle 2,7")
        self.evaluate()
        self.file.write_text(self.file.read_text().replace(" dollars", ""))
        for options in ([], ["--grade", "text"], ["--grader", "echo true"]):
            self.assertTrue(found(self.evaluate(*options), "other_instruction"))
        self.check_asked_once(2)
        self.assertEqual(self.evaluate("--instruction", "Guess.", "--estimate")["remaining"], 2)

    def test_added_rows_keep_the_sample(self):
        for count in (2, 40):
            write_questions(self.file, range(count))
            self.assertNotIn("-0.0 ", self.evaluate("--limit", 2, run=decentctl).stdout)
        self.check_asked_once(2)

    def test_names_an_outage_and_repeats_its_rounds(self):
        write_questions(self.file, range(8))
        options = ["--grader", "echo true"]
        self.evaluate("--limit", 1)
        self.models.fail(3, ANSWER, status=401)
        self.models.fail(2, JUDGE)
        report = self.evaluate(*options)
        self.assertEqual(found(report, "missing_answers"), ["dave"])
        self.assertEqual(found(report, "missing_sheets"), ["carol"])
        self.assertFalse(found(report, "weakest_member"))
        for node in range(3):
            self.models.fail(node, ANSWER)
        self.assertFalse(found(self.evaluate("--limit", 2, "--retry-failed"), "failed_rounds"))
        self.models.reset()
        self.assertFalse(found(self.evaluate("--retry-failed"), "missing_answers"))
        self.check_asked_once(7)

    def test_names_shared_and_changed_models(self):
        write_questions(self.file, range(2))
        report = self.evaluate("--limit", 1)
        self.assertFalse(found(report, "judges_not_independent") + found(report, "mixed_models"))
        self.models.shared_name = "new"
        report = self.evaluate()
        self.assertTrue(found(report, "judges_not_independent"))
        self.assertIn("alice", found(report, "mixed_models"))
        for table in ("members", "judges"):
            self.assertEqual(report[table][0]["models"], ["fake-0", "new"])

    def test_grades_calls_with_and_without_judges(self):
        tools = [{"type": "function", "function": {"name": "shell"}}]
        call = {"name": "shell", "arguments": {"command": "rm x"}}
        self.file.write_text(json.dumps({"question": "Clean up.", "tools": tools, "answer": call}))
        for node in range(4):
            self.models.call_tool(node, "shell", command="rm x" if node else "rm y")
        for options, delivered in (([], 0), (["--judges-optional"], 1)):  # judges reject rm
            report = self.evaluate(*options)
            self.assertEqual([one["accuracy"]["value"] for one in report["members"]], [0, 1, 1, 1])
            self.assertEqual(report["council"]["accuracy"]["value"], delivered)
            self.assertEqual(len(found(report, "unjudged_rounds")), delivered)
            self.assertEqual(report["rules"][0]["accuracy"] is None, bool(delivered))

    def test_ask_without_judges(self):
        self.file.write_text('[{"type": "function", "function": {"name": "shell"}}]')
        for node in range(4):
            self.models.call_tool(node, "shell", command="rm x")
        options = ["--tools", self.file, "--judges-optional"]
        self.assertFalse(self.cluster.ask("Clean up.", options=options)["judged"])
        options += ["--always-judged", "shell"]
        self.assertTrue(self.cluster.ask("Clean up.", options=options, expect=WITHHELD)["judged"])

    def test_ask_with_a_picture(self):
        command = ["ask", "What is this?", "--image", self.file, *self.cluster.at()]
        self.file.write_text("no picture")
        decentctl(*command, expect=USAGE)
        self.file.write_bytes(picture := png())
        proof = self.file.with_suffix(".bundle")
        decentctl(*command, "--save", proof)
        self.assertIn(b"image/png", proof.read_bytes())
        self.assertIn(picture, proof.read_bytes())


if __name__ == "__main__":
    unittest.main()
