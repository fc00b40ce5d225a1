"""The browser and decentctl hold the same calls, and the page shows each objection."""

import random
import unittest

import test_pages_explained as explained
import test_random_rounds as rounds
from councils import MEMBERS_FIRST, Answer, Council, any_version, entry, text_field
from forge import ANSWERS, SHEETS, block, implicit, number
from pages import HOSTILE, PagesTest
from played import Played
from proofs import VerifierTest

ROUNDS = 60


def guarded(name, guard, require_agreed=False):
    return block(11, text_field(1, name) + implicit(4, int(require_agreed)) + implicit(8, guard))


def random_round(rng):
    council = rounds.random_council(rng)
    council.version, council.rule = any_version(rng, oldest=4), MEMBERS_FIRST
    council.tools = guarded("pay", rng.choice([1, 1, 2]), rng.random() < 0.2)
    council.tools += guarded("read", rng.randrange(3))
    names = rng.choices(["pay", "read", "not_offered"], [6, 3, 1], k=2)
    lists = [[(names[0], "{}")], [(name, '{"a":1}') for name in names]]

    def judge(*_):
        if rng.random() < 0.02:
            return entry(*[0] * council.criteria, more=number(3, 1))  # declined
        scores = [rng.choice([9.999, *[20] * 20])] * council.criteria
        overall = number(8, rng.choice([0, 18_000])) if rng.random() < 0.04 else b""
        return entry(
            *scores, reason=rng.choice(["", "Hm."]), partial=rng.random() < 0.1, more=overall
        )

    answers = {i: Answer(rng.choice("ab"), rng.choice(lists)) for i in council.panel(ANSWERS)}
    judges = council.panel(SHEETS)
    absent = rng.sample(judges, rng.randint(0, max(len(judges) - 1, 0) // 3))
    return council.round(answers, judge, absent)


class GuardedRounds(VerifierTest):
    maxDiff = None
    same_result = rounds.RandomRounds.same_result

    def test_random_rounds(self):
        kinds, withheld = set(), set()
        for count in range(ROUNDS):
            with self.subTest(round=count):
                assurance = self.same_result(random_round(random.Random(count)))["assurance"]
                kinds.update(one["kind"] for one in assurance["objections"])
                withheld.add(assurance["withheld"])
                if assurance["guard"] and assurance["objections"]:
                    self.assertFalse(assurance["delivered"])
        self.assertEqual(kinds, {"score", "declined", "partial", "missing", "not_asked"})
        self.assertLessEqual({None, "held", "not_agreed"}, withheld)


class HeldCallPage(VerifierTest, Played):
    standalone = explained.Explained.standalone

    def test_a_held_call_is_no_winner(self):
        def judge(member, _):
            return entry(0, reason=HOSTILE) if member == 2 else entry(18)

        council = Council(4, tools=guarded("shell", 1))
        page = self.standalone(council.round(explained.SHARED, judge, [3]))
        self.assertEqual(explained.values(page, "data-withheld"), ["held"])
        self.assertEqual(explained.values(page, "data-objection"), ["score", "missing"])
        self.assertIn(HOSTILE[:40], explained.fact(page, "Objections").text_content())
        self.assertEqual(page.locator(".answer.winner, .answer .status-decided").count(), 0)
        page.screenshot(path=PagesTest.screenshots() / "held.png", full_page=True)


if __name__ == "__main__":
    unittest.main()
