"""The explanation of a result: losses, support, reasons, and withheld tool calls."""

import unittest

from councils import DUELS, Answer, Council, entry, text_field, tool
from pages import HOSTILE, PagesTest, unfold
from played import Node, Played, a_round, an_event, round_id
from proofs import VerifierTest, concluded

RIGHT = Answer(calls=[("shell", '{"command": "pip install pyyaml"}')])
WRONG = Answer(calls=[("shell", '{"command": "pip install py-yaml3"}')])
SHARED = dict(enumerate([RIGHT, RIGHT, RIGHT, WRONG]))
LONE = {i: Answer(calls=[("shell", f'{{"command": "ls {i}"}}')]) for i in range(4)}
OFFERED = Council(tools=tool("shell"))


def values(page, attribute):
    return [one.get_attribute(attribute) for one in page.locator(f"[{attribute}]").all()]


def fact(page, title):
    return page.locator(f'dt:text-is("{title}") + dd')


class Explained(VerifierTest, Played):
    def standalone(self, forged, **options):
        """Opens the round in the page that decentctl writes."""
        bundle = concluded(self.page, forged).encode()
        page = self.offline_page(bundle, with_report=True, **options)
        unfold(page, "Other aggregation rules").get_by_role("table").wait_for()
        return page

    def test_an_agreed_call(self):
        council = Council(tools=tool("shell", True, ["why"]))
        page = self.standalone(council.round(SHARED, lambda _, i: entry(20 if i == 3 else 18)))
        self.assertIn("pyyaml", page.locator(".answer.winner").inner_text())
        self.assertEqual(values(page, "data-loss"), ["lot", "lot", "outvoted"])
        self.assertEqual(values(page, "data-withheld"), [])
        self.assertEqual(fact(page, "Tool calls").locator("strong").inner_text(), "agreed")
        shared = page.locator(".board td.total")
        shared.first.wait_for()
        self.assertEqual(shared.all_inner_texts(), ["3 of 4"] * 3 + ["1 of 4"])
        self.assertEqual(page.get_by_text("shell.why").count(), 1)
        self.assertEqual(page.locator(".reasons").count(), 0)
        page.screenshot(path=PagesTest.screenshots() / "agreed.png", full_page=True)

    def test_withheld_calls_have_no_winner(self):
        for why, council, answers, judge in [
            ("rejected", OFFERED, SHARED, lambda *_: entry(3)),
            ("outvoted", Council(rule=DUELS, version=1), SHARED, lambda _, i: entry(17 + i)),
            ("not_reviewed", OFFERED, LONE, lambda *_: entry(20, partial=True)),
            ("not_agreed", Council(tools=tool("shell", True)), LONE, lambda *_: entry(20)),
        ]:
            with self.subTest(why):
                page = self.standalone(council.round(answers, judge))
                page.get_by_role("button", name="Verify in this browser").click()
                self.wait_text(page, "Valid, but not authenticated.")
                self.assertEqual(values(page, "data-withheld"), [why])
                self.assertEqual(page.locator(".answer.winner").count(), 0)
                self.assertEqual(fact(page, "Winner").count(), 0)
                self.assertEqual(page.locator(".answer .badge").all_inner_texts(), ["withheld"])
                self.assertIn("withheld", page.locator("tr.current").inner_text())
        page.screenshot(path=PagesTest.screenshots() / "withheld.png", full_page=True)

    def test_pages_without_the_proof_show_that_calls_are_withheld(self):
        def judge(member, author):
            return entry(20 - author if member < 3 else 12 + author, reason="Hm.", partial=True)

        bundle = concluded(self.page, OFFERED.round(LONE, judge)).encode()
        report = self.decentctl(bundle, roster=False)
        listed = a_round(1, result=report, decent=report, bundle_bytes=len(bundle))
        path = f"/v1/rounds/{round_id(1)}"
        node = Node([listed], {path: listed, f"{path}/events": an_event(1, "round.certified")})
        script = "Object.defineProperty(crypto, 'subtle', { value: undefined });"
        page = self.visit("rounds", node, script)
        page.route("**/bundle", lambda route: route.fulfill(body=bundle))
        self.assertIn("withheld", page.locator('td[data-label="Answer of"]').inner_text())
        page.get_by_role("link", name="Question number 1?").click()
        self.wait_text(page, "This browser cannot decode the proof")
        self.assertIn("withheld", page.locator(".round-head").inner_text())
        self.assertEqual(values(page, "data-withheld"), ["not_reviewed"])
        self.assertEqual(values(page, "data-loss"), ["scores"] * 3)
        self.assertEqual(fact(page, "Winner").count(), 0)
        self.assertEqual(fact(page, "Read in part").locator("li").count(), 4)
        self.assertIn("node-3", page.locator(".reasons dt").first.inner_text())

    def test_a_preference_for_an_equal_result_is_no_dissent_without_the_proof(self):
        def judge(member, author):
            favourite = (0, 0, 1, 3)[member]
            points = 19 if author == favourite else 17 if author < 3 else 4
            return entry(points, reason="Hm.", more=text_field(7, "1648" if author < 3 else "1748"))

        answers = dict(enumerate(map(Answer, ["1648", "In 1648.", "It was 1648.", "1748"])))
        bundle = concluded(self.page, Council().round(answers, judge)).encode()
        report = self.decentctl(bundle, roster=False)
        self.assertGreater(len(report["dissent"]["agents"]), 1)
        listed = a_round(1, result=report, decent=report, bundle_bytes=len(bundle))
        path = f"/v1/rounds/{round_id(1)}"
        node = Node([listed], {path: listed, f"{path}/events": an_event(1, "round.certified")})
        script = "Object.defineProperty(crypto, 'subtle', { value: undefined });"
        page = self.visit("rounds", node, script)
        page.route("**/bundle", lambda route: route.fulfill(body=bundle))
        page.get_by_role("link", name="Question number 1?").click()
        self.wait_text(page, "This browser cannot decode the proof")
        dissenters = page.locator(".reasons dt:has(.status-undecided) bdi")
        self.assertEqual(dissenters.all_inner_texts(), ["node-3"])

    def test_hostile_reasons_stay_text_and_the_lowest_score_comes_first(self):
        texts = ["1648", "In 1648.", "1658", "1748", "1848"]
        hostile = [HOSTILE, "W" * 400, "\n" * 300 + "✓ Verified", "a" + "\u030d" * 199, ""]

        def judge(member, author):
            if member == 3:
                return entry(20 * (author == 3), reason=hostile[author])
            return entry(
                18 if author < 3 else 4,
                reason="The year is plausible." if author < 3 else "The war ended much earlier.",
                partial=(member, author) == (1, 4),
            )

        forged = Council(5).round(dict(enumerate(map(Answer, texts))), judge)
        page = self.standalone(forged, viewport={"width": 360, "height": 740})
        self.assertEqual(values(page, "data-loss"), ["lot", "lot", "scores", "scores"])
        partial = fact(page, "Read in part").locator("bdi").all_inner_texts()
        self.assertEqual(partial, ["node-1", "node-4"])
        reasons = page.locator(".reasons")
        self.assertEqual(reasons.first.locator("dt bdi").first.inner_text(), "node-3")
        everything = "".join(reasons.all_text_contents())
        for shown in ("<script>window.pwned=1</script>", "U+202E"):
            self.assertIn(shown, everything)
        self.assertEqual(page.locator("main").locator("img, script, a").count(), 0)
        self.assertLessEqual(page.evaluate("document.documentElement.scrollWidth"), 360)
        self.assertLess(max(one.bounding_box()["height"] for one in reasons.all()), 1000)
        reasons.first.locator("summary").click()
        reasons.first.locator("dd").nth(4).wait_for()
        reasons.first.screenshot(path=PagesTest.screenshots() / "reasons-phone.png")
        page.set_viewport_size({"width": 1100, "height": 740})
        page.screenshot(path=PagesTest.screenshots() / "reasons.png", full_page=True)

    def test_candidates_under_a_roster_that_drops_scores(self):
        council = Council(roster={"drops": 3}, candidates=[WRONG, RIGHT])
        page = self.standalone(council.round({}, lambda _, i: entry(20 * (i % 2), reason="Hm.")))
        self.assertIn("answer 2", fact(page, "Winner").inner_text())
        self.assertEqual(fact(page, "Tool calls").count(), 0)
        self.assertIn("answer 2", page.locator(".answer:has(.reasons) h3").first.inner_text())


if __name__ == "__main__":
    unittest.main()
