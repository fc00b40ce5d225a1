"""The findings of random checks agree with their sheets, and the browser recognises a check."""

import itertools
import random
import unittest

from councils import (
    Answer,
    Council,
    any_council,
    entry,
    image,
    spare_judges,
    text_field,
)
from forge import ANSWERS, block, implicit, number
from proofs import VerifierTest, concluded

SEED, ROUNDS = 106, 80
GIVEN, LAST_MESSAGE = "Take <b>0.5 mg</b>.", "Reply to the message above."


def council_of(n, policy="decent-check", parent=bytes(32), shared=1, prompt=0, text=GIVEN, **more):
    fields = block(1, parent) + text_field(2, text) + implicit(3, shared) + implicit(4, prompt)
    return Council(
        earlier=block(2, text_field(1, "user") + text_field(2, "Which dose?")),
        other_tools=text_field(18, policy) + block(21, fields),
        **{"n": n, "question": LAST_MESSAGE, **more},
    )


def random_check(rng):
    council = council_of(**any_council(rng))
    choices = rng.choice([["x"], ["x"], ["y"], ["x", "y"], ["x", "y", "z"], [""]])
    results = {i: rng.choice(choices) for i in council.panel(ANSWERS)}
    models = rng.choice([council.n, council.n, 2])
    answers = {
        i: Answer(f"**{result}** {i}", more=text_field(2, f"model{i % models}"))
        for i, result in results.items()
        if i > 0 or len(results) == 3 or rng.random() < 0.7
    }
    points = rng.choice([[15, 20]] * 4 + [[14.999, 15, 20], [9.999, 10, 20], [4, 9.999, 20]])
    unread = rng.choice([0, 0, 0, 0.2, 0.9])

    def opinion(claim, **marks):
        notes = text_field(7, claim if rng.random() < 0.95 else rng.choice(["", "w"]))
        notes += number(8, round(1000 * rng.choice(points))) * rng.randrange(2)
        reason = rng.choice(["", f"Reason {rng.randrange(99)}"])
        return entry(rng.choice(points), reason=reason, more=notes, **marks)

    def judge(member, author):
        return opinion(results[author], same_result=results[author] == results.get(member) != "")

    def given(_):
        return rng.random() >= unread / 2 and opinion("x", partial=rng.random() < unread)

    absent = spare_judges(rng, council)
    ranking = rng.sample(range(council.n), rng.choice([0] * 8 + [1, council.n - 1]))
    return council.round(answers, judge, absent, ranking, given)


class Checks(VerifierTest):
    def contradicted(self, **changes):
        """A round whose signed reply replaces the given text."""
        forged = council_of(4, **changes).round(
            {i: Answer(f"Take 5 mg, says {i}.") for i in range(4)},
            lambda *_: entry(19, more=text_field(7, "5 mg")),
            given=lambda _: entry(3, reason="A <i>tenth</i>.", more=text_field(7, "0.5 mg")),
        )
        return concluded(self.page, forged).encode()

    def assert_one_result(self, report):
        authors = [str(answer["author"]) for answer in report["answers"]]
        for pair in itertools.combinations(authors, 2):
            claims = [[sheet["claims"].get(one) for one in pair] for sheet in report["sheets"]]
            alike = sum(first is not None and first == second for first, second in claims)
            self.assertGreater(alike, report["panels"]["sheets"]["faulty"], pair)

    def assert_opinions(self, check, report):
        """Each judge that has read the whole text has an opinion."""
        readers = [
            sheet["name"]
            for sheet in report["sheets"]
            if sheet["parent"] and not sheet["parent"]["partial"]
            if "likelihood" not in sheet["scorer"]
        ]
        self.assertCountEqual([one["agent"] for one in check["opinions"]], readers)
        for one in check["opinions"]:
            self.assertEqual(one["objects"], one["score"] < 15)

    def test_random_checks(self):
        seen = set()
        for count in range(ROUNDS):
            with self.subTest(seed=SEED, round=count):
                bundle = concluded(
                    self.page, random_check(random.Random(f"{SEED} {count}"))
                ).encode()
                check = self.decentctl(bundle, roster=False)["check"]
                report = self.browser_says(bundle, "readBundle", trusted=False)["report"]
                self.assertEqual((report["isCheck"], report["deliveredText"]), (True, GIVEN))
                self.assertNotIn("merge", report)
                self.assert_opinions(check, report)
                if check["outcome"] == "confirmed":
                    self.assert_one_result(report)
                seen.add(f"{check['outcome']}:{check['cause']}")
        expected = """not_checked:small_judges not_checked:few_judges contradicted:other_result
            contradicted:judges_reject confirmed:agreement doubted:other_result doubted:objection
            no_objection:missing_member no_objection:no_result no_objection:few_models"""
        self.assertEqual(seen, set(expected.split()))

    def test_any_other_form_is_a_second_pass_without_its_first_round(self):
        for change in [
            {"question": LAST_MESSAGE + " Say 5 mg."},
            {"images": image()},
            {"policy": "decent-merge"},
            {"parent": bytes(31) + b"\1"},
            {"shared": 0},
            {"prompt": 1},
        ]:
            with self.subTest(change):
                bundle = self.contradicted(**change)
                report = self.browser_says(bundle, trusted=False)["report"]
                self.assertIs(report["isCheck"], False)
                self.assertNotIn("check", self.decentctl(bundle, roster=False))
                self.assertFalse(report["merge"]["quotationChecked"])

    def test_the_offline_page_has_the_given_text_and_no_winner(self):
        page = self.offline_page(self.contradicted(), with_report=True)
        page.get_by_role("button", name="Verify in this browser").click()
        page.locator(".checks .ok").first.wait_for()
        self.assertEqual(page.locator(".given .untrusted").inner_text(), GIVEN)
        self.assertEqual(page.locator(".check").get_attribute("data-outcome"), "contradicted")
        self.assertEqual(page.locator(".opinions li", has_text="A <i>tenth</i>.").count(), 4)
        self.assertEqual(page.locator(".winner, .merge, .loss").count(), 0)
        self.assertNotRegex(
            page.locator(".proof").inner_text(), f"merge|second pass|{LAST_MESSAGE}"
        )

    def test_without_a_report_a_check_has_scores_but_no_outcome(self):
        page = self.offline_page(self.contradicted(), with_report=False)
        self.assertEqual(page.locator(".given .untrusted").inner_text(), GIVEN)
        self.assertIn("decentctl verify", page.locator("[data-not-computed]").inner_text())
        given = page.locator(".signed-scores tbody tr").first
        given.wait_for()
        self.assertEqual(given.get_by_role("cell").all_inner_texts(), ["3.0"] * 4)
        self.assertEqual(page.locator("[data-outcome], .winner, .merge").count(), 0)


if __name__ == "__main__":
    unittest.main()
