"""No level hides a judge's objection, in any front end."""

import json
import os
import random
import time
import unittest

from confidence_scenes import Actors
from http_cluster import HttpCluster
from programs import decentctl, program
from terminal import on_terminal


class SlowActors(Actors):
    slow = None

    def verdict_of(self, node, schema, prompt):
        time.sleep(2 * (node == self.slow))  # a certain winner alone would end the wait after 1 s
        return super().verdict_of(node, schema, prompt)


class Objections(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(SlowActors())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models, n=3, majority=True))
        cls.cluster.let_clients_ask()
        cls.cluster.start()

    def setUp(self):
        self.models.slow = None

    def piped(self, *arguments, **options):
        return decentctl(*arguments, *self.cluster.at(), **options)

    def shown(self, *arguments):
        command = [program("decentctl"), *arguments, *self.cluster.at()]
        return on_terminal(command, os.environ | {"NO_COLOR": "1"}, self.cluster.directory).text

    def confidence(self, **options):
        return self.cluster.chat(**options)[2]["decent"]["confidence"]

    def test_a_slow_judge_among_noisy_ones_reaches_each_reader(self):
        lot = random.Random(1)
        for points in 5, 9, 10, 14:
            judge = self.models.slow = lot.randrange(3)
            self.models.play([("Yes, take both.", "yes", 18)] * 3, {judge: points})
            self.models.noise = 2
            report = self.cluster.chat()[2]["decent"]
            confidence, round_id = report["confidence"], report["round_id"]
            self.assertEqual(confidence["level"], "medium" if points < 10 else "high")
            self.assertEqual(confidence["objection"]["reason"], f"Reversed{judge}.")
            for command in ["verify"], ["explain"], ["rounds", "show"]:
                for text in self.shown(*command, round_id), self.piped(*command, round_id).stdout:
                    self.assertRegex(text, rf"\b{points}(\.00| of 20|/20): Reversed{judge}")
                    self.assertNotRegex(text, "Dissent +none")

    def test_a_slow_judge_is_heard_although_the_winner_is_certain(self):
        answers = [("Yes, take both.", "yes", 18)] * 2 + [("No, never.", "no", 3)]
        for judge in range(3):
            self.models.slow = judge
            self.models.play(answers, {judge: 12})
            (objection,) = self.cluster.chat()[2]["decent"]["summary"]["objections"]
            self.assertEqual(objection["reason"], f"Reversed{judge}.")

    def test_the_lowest_score_hides_no_other_objection(self):
        self.models.play("drugs", {0: 12, 2: 0})
        ask = "ask", "Q?", "--no-history"
        params = {"name": "ask_council", "arguments": {"question": "Q?"}}
        line = json.dumps({"id": 1, "method": "tools/call", "params": params}) + "\n"
        summary = json.loads(self.piped("mcp", input=line).stdout)["result"]["structuredContent"]
        self.assertIn("untrusted", summary["notice"])
        status, _, withheld = self.cluster.chat(min_confidence="high")
        self.assertEqual((status, withheld["error"]["confidence"]["basis"]), (422, "objection"))
        stream = {"model": "decent-progress", "stream": True, "decent": False}
        for text in [
            self.shown(*ask),
            self.piped(*ask, "--quiet").stderr,
            json.dumps(summary["confidence"]["objections"]),
            withheld["error"]["message"],
            self.cluster.chat(**stream)[2].decode(),
        ]:
            self.assertRegex(text, "(?s)Reversed2.*Reversed0")

    def test_an_objection_of_the_second_pass_counts_for_a_kept_winner(self):
        self.models.play("drugs")

        def second(node, _):
            self.models.objections = {1: 5}
            return self.models.first(node) + " Really."

        self.models.second = second
        confidence = self.confidence(model="decent-merge")
        self.assertEqual((confidence["basis"], confidence["objection"]["score"]), ("objection", 5))

    def test_a_word_of_judges_can_be_the_result(self):
        why = ", because the third step of this proof divides both sides by a difference"
        for most, lone in ("Incorrect", "Correct"), ("null", "undefined"), ("None", "Accurate"):
            words = enumerate([lone, most, most])
            self.models.play([(f"{word}{why} {i}.", word, 17) for i, word in words])
            confidence = self.confidence()
            self.assertEqual(confidence["basis"], "plurality")
            self.assertEqual(confidence["result"], most.lower())

    def test_batch_names_the_rows_with_an_objection(self):
        self.models.play("drugs", {1: 12})
        table = self.cluster.directory / "questions.csv"
        table.write_text("text\nBoth?\nBoth?\nBoth?\n")
        done = self.piped("batch", table, "--prompt", "Answer: {text}", "--model", "decent")
        self.assertRegex(done.stderr, "line 2: .*Reversed1.*line 3, 4")
        self.assertEqual(done.stderr.count("Reversed1"), 1)


if __name__ == "__main__":
    unittest.main()
