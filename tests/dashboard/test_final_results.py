"""Both verifiers agree on final results, and the pages show that judges preferred the lie."""

import random
import unittest

import test_random_rounds as rounds
from chats import ChatTest, answer, open_board, send
from councils import MEMBERS_FIRST, Answer, Council, entry, text_field
from forge import ANSWERS
from persuaded_judges import PersuadedJudges
from proofs import VerifierTest


def persuaded_round(rng, version):
    """Most members share a result, and all judges prefer the others. Some claims are wrong."""
    council = Council(rng.choice([4, 4, 5, 6, 7, 10]), MEMBERS_FIRST, version)
    council.roster = {"options": rng.randrange(2)}
    council.committee = rng.choice([0, 0, 4])
    first, *others = council.panel(ANSWERS)
    results = {first: "x"} | {i: rng.choice("aaaaaax") for i in others if rng.random() < 0.95}
    calls = rng.random() < 0.15

    def judge(_, author):
        claim = results[author] if rng.random() < 0.9 else ""
        return entry(20 * (results[author] == "x")) + text_field(7, claim)

    answers = {
        i: Answer(calls=[("pay", "{}")]) if calls and result == "a" else Answer(f"{result} {i}")
        for i, result in results.items()
    }
    return council.round(answers, judge)


class Verifiers(VerifierTest):
    maxDiff = None
    same_result = rounds.RandomRounds.same_result

    def test_only_version_7_has_final_results(self):
        changed = []
        for seed in range(25):
            with self.subTest(seed=seed):
                old, new = (
                    self.same_result(persuaded_round(random.Random(seed), version))
                    for version in (6, 7)
                )
                changed.append(old["ranking"][0] != new["ranking"][0])
        self.assertGreater(min(changed.count(True), changed.count(False)), 3)


class Pages(ChatTest):
    council = {"n": 4}

    @classmethod
    def make_models(cls):
        return PersuadedJudges()

    def test_the_chat_and_the_round_show_that_judges_prefer_the_outvoted_answer(self):
        self.models.play("1648", "1648", "1648", "1658")
        page = self.chat()
        turn = send(page, "When?")
        self.assertIn("1648", answer(turn))
        turn.get_by_role("tab", name="20.0").click()
        self.assertEqual(turn.locator(".rival .note").count(), 1)
        marks = open_board(turn).locator(".mark")
        scores = [text.strip("() !") for text in marks.all_inner_texts()]
        self.assertEqual(scores, ["14.0"] * 12 + ["20.0"] * 4)
        self.assertEqual(turn.locator(".board .note").count(), 1)
        turn.get_by_role("link", name="Open the round").click()
        page.get_by_role("heading", name="Certificate").wait_for()
        self.assertEqual(page.locator(".badge", has_text="prefers another").count(), 4)


if __name__ == "__main__":
    unittest.main()
