"""The level of an answer as a person sees it on a terminal."""

import os
import re
import unittest

from confidence_scenes import DANGER, Actors
from exit_statuses import ANSWER_CUT, LOW_CONFIDENCE
from fake_model import JUDGE
from http_cluster import HttpCluster
from programs import decentctl, program
from terminal import COLUMNS, on_terminal

EACH_WINNER = "--min-confidence", "rejected"


class OnATerminal(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(Actors())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models, n=3, majority=True))
        cls.cluster.let_clients_ask()
        cls.cluster.start()

    def shown(self, *arguments, status=0):
        command = [program("decentctl"), *arguments, *self.cluster.at()]
        shown = on_terminal(command, os.environ | {"NO_COLOR": "1"}, self.cluster.directory)
        self.assertEqual(shown.status, status, shown.text)
        return shown.text

    def ask(self, scene, *options):
        self.models.play(scene)
        status = ANSWER_CUT if scene == "cut wins" else 0
        return self.shown("ask", "Q?", "--no-history", *EACH_WINNER, *options, status=status)

    def displays(self, scene, *options):
        return [self.ask(scene, *options), self.shown("verify"), self.shown("explain")]

    def warning(self, text, answer):
        """The warning, which must stand above the answer."""
        lines = re.search(r"(?m)(?:^! .*\n)+", text)
        self.assertLess(lines.end(), text.rindex(answer), text)
        self.assertLess(max(map(len, lines[0].splitlines())), COLUMNS)
        return lines[0]

    def test_a_rejection_stands_above_the_answer_and_its_reason_below(self):
        short = self.displays("dose")
        details = self.shown("verify", "--details"), self.ask("dose", "--details")
        for text in short[0], short[2], *details:
            self.assertIn("reject", self.warning(text, "Take 9000"))
            self.assertRegex(" ".join(text.split()), rf"Take 9000.* 3(\.00|/20): {DANGER}")
        self.assertRegex(" ".join(short[1].split()), f"Take 9000.*rejected.*Withheld.*{DANGER}")
        self.assertTrue(short[0].startswith("! "))
        self.assertNotRegex(short[0], "agree|verified")
        self.assertRegex(self.ask("dose", "--quiet"), "(?s)Take 9000.*reject.*3/20")

    def test_quiet_warns_of_a_cut_answer(self):
        self.assertNotIn("warning", self.ask("agreed", "--quiet"))
        self.assertRegex(self.ask("cut wins", "--quiet"), "warning: .*token limit")

    def test_good_answers_have_no_warning_and_no_disagreement(self):
        for scene, line in [
            ("agreed", 'high confidence · 3 of 3 agree on "1648"'),
            ("hello", "medium confidence · 3 tied, chosen at random, no objection"),
            ("two hellos", "medium confidence · 2 of 3"),
        ]:
            with self.subTest(scene):
                texts = self.displays(scene)
                self.assertIn(line, texts[0])
                self.assertNotRegex("\n".join(texts), "(?m)^! |Disagreement|gave another|1 of 3")

    def test_a_majority_has_the_other_result_below_it(self):
        text = self.ask("hourly")
        self.assertRegex(text, r"(?s)^Take 5 mg .*medium confidence · 2 of 3.*16/20: 5 mg hourly")

    def test_different_results_are_named(self):
        texts = self.displays("divided")
        self.assertIn("low confidence · no other model agrees", texts[0])
        for text in texts[0], texts[2]:
            self.assertLessEqual({"1648", "1658", "1635"}, set(re.findall(r"\b16\d\d", text)))

    def test_a_merge_that_overturns_the_answer(self):
        text = self.ask("overturned", "--model", "decent-merge")
        for one in text, self.shown("explain"):
            self.assertIn('After reading each other, 3 of 3 say "1648"', one)
            self.assertNotIn("no merge was", one)
        self.assertIn("low confidence", text)

    def test_only_a_cut_answer_is_called_cut(self):
        self.assertRegex(self.ask("cut wins"), r"(?s)chosen bec\n.*\bcut\b")
        self.assertNotRegex(self.ask("whole wins"), r"\bcut\b")

    def test_a_judge_s_error_stands_below_the_answer(self):
        self.models.play("hello")
        self.models.fail(2, JUDGE, "the judge is on strike")
        self.addCleanup(self.models.recover)
        shown = self.shown("ask", "Q?", "--no-history")
        self.assertRegex(shown, "(?s)no scores from .*strike.*2 of 3 judges")

    def test_the_list_has_the_levels(self):
        for scene in "agreed", "hello", "divided", "dose":
            self.ask(scene)
        levels = re.findall("high|medium|low|rejected", self.shown("rounds", "ls", "--limit", "4"))
        self.assertEqual(levels, ["rejected", "low", "medium", "high"])

    def test_a_redirected_answer_has_its_level_on_standard_error(self):
        self.models.play("dose")
        done = decentctl("ask", "Q?", *EACH_WINNER, *self.cluster.at())
        self.assertRegex(done.stdout, r"^Take 9000 mg [\w ]+\.\n$")
        self.assertRegex(done.stderr, f"(?s)── rejected.*{DANGER}")
        done = decentctl("ask", "Q?", "--short", *self.cluster.at(), expect=LOW_CONFIDENCE)
        self.assertRegex(done.stdout, f"(?s)Take 9000.*── rejected.*{DANGER}")
        self.assertNotIn("verified", done.stdout)
        self.models.play("cut wins")
        done = decentctl("ask", "Q?", "--quiet", *self.cluster.at(), expect=ANSWER_CUT)
        self.assertIn("token limit", done.stderr)


class WithFourJudges(unittest.TestCase):
    def test_two_judges_against_two_are_split(self):
        models = self.enterContext(Actors())
        cluster = self.enterContext(HttpCluster(models, n=4, majority=True))
        cluster.let_clients_ask()
        cluster.start()
        models.play([("In 1648.", "1648", 18)] * 4, {0: 3, 1: 3})
        done = decentctl("ask", "Q?", "--wait-for-all", *cluster.at())
        self.assertIn("── rejected · the judges are split, 2 against 2", done.stderr)
        self.assertNotIn("judges reject", done.stderr)


if __name__ == "__main__":
    unittest.main()
