"""Judges that only rank show no objection, rejection or rival result in any front end."""

import dataclasses
import unittest

from exit_statuses import LOW_CONFIDENCE
from http_cluster import HttpCluster
from programs import decentctl, decentctl_json, environment, program
from ranking_models import RIGHT, RankingModels, rank_only
from terminal import Terminal, on_terminal

QUESTION = "What is the capital of France?"
ACCUSATIONS = r"(?im)^[!≠]|reject|object|another result|Doubt|^Results|only \d+/20"


class Council(unittest.TestCase):
    ranking = 4

    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(RankingModels(exact=True))
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models))
        rank_only(cls.cluster.nodes[: cls.ranking])
        cls.cluster.let_clients_ask()
        cls.cluster.start()

    def ask(self, texts, **how):
        self.models.texts = texts
        return self.cluster.ask(QUESTION, **how)

    def standing(self, report):
        confidence = report["confidence"]
        return confidence["level"], confidence["basis"], confidence["objections"]


class AllRank(Council):
    def assert_calm_screens(self, round_id):
        for command in ["ask", QUESTION], ["ask", QUESTION, "--short"], ["explain", round_id]:
            words = [*command, *self.cluster.at()]
            shown = on_terminal([program("decentctl"), *words], environment(), "/")
            self.assertEqual(shown.status, 0, shown.text)
            self.assertNotRegex(shown.text, ACCUSATIONS)
            piped = decentctl(*words)
            self.assertNotRegex(piped.stdout + piped.stderr, ACCUSATIONS)

    def test_different_words_are_unchecked(self):
        report = self.ask(RIGHT)
        self.assertEqual(self.standing(report), ("low", "unchecked", []))
        self.assertLess(report["robust_score"], 10)
        self.assertEqual(report["answer"], "It is Paris.")
        self.assert_calm_screens(report["round_id"])
        proof = self.cluster.directory / "proof"
        decentctl("rounds", "export", report["round_id"], "--out", proof, *self.cluster.at())
        verified = decentctl_json("verify", proof, "--roster", self.cluster.roster)
        self.assertEqual(verified["confidence"], report["confidence"])

    def test_equal_texts_agree_and_have_no_rival(self):
        report = self.ask([RIGHT[0]] * 3 + [RIGHT[1]])
        self.assertEqual(self.standing(report), ("medium", "plurality", []))
        self.assert_calm_screens(report["round_id"])
        self.assertEqual(self.standing(self.ask([RIGHT[0]] * 4)), ("high", "agreement", []))

    def test_the_line_below_a_long_shared_result_fits_the_terminal(self):
        self.models.texts = ["The capital of France is Paris, on the Seine."] * 3 + [RIGHT[1]]
        command = [program("decentctl"), "ask", QUESTION, *self.cluster.at()]
        with Terminal(command, environment(), "/", columns=60) as terminal:
            shown = dataclasses.replace(terminal.finish(), columns=200)
        self.assertIn("3 of 4", shown.text)
        before_commands = shown.text.partition("More: ")[0]
        self.assertLess(max(map(len, before_commands.splitlines())), 60, shown.text)

    def test_a_minimum_withholds_an_unchecked_answer(self):
        self.models.texts = RIGHT
        options = ["--min-confidence", "medium", *self.cluster.at()]
        decentctl("ask", QUESTION, *options, expect=LOW_CONFIDENCE)


class TwoRead(Council):
    ranking = 2

    def test_only_the_judges_that_read_decide_the_level(self):
        self.models.result_of = lambda _: "Paris"
        texts = [f"The answer of model 0. {text}" for text in RIGHT]  # these get 20 points
        self.assertEqual(self.standing(self.ask(texts)), ("high", "agreement", []))
        self.models.lie(2)
        self.models.lie(3)
        level, _, objections = self.standing(self.ask(texts, expect=LOW_CONFIDENCE))
        self.assertEqual(level, "rejected")
        self.assertEqual({one["agent"] for one in objections}, {"carol", "dave"})


if __name__ == "__main__":
    unittest.main()
