"""The line above a council's answer, and the tabs below it.

The screens on which eight long answers arrive go to the folder of screenshots, as arriving-*.png.
The environment variable DECENTD_E2E_SEED selects other questions, texts and roles."""

import os
import random
import unittest

from board_scenes import MODELS, Stage, name_models
from chats import ChatTest, answer, mark, press, send
from pages import FAINT_TEXTS, HOSTILE

SEED = os.environ.get("DECENTD_E2E_SEED", "1")
WIDE, PHONE = {"width": 1440, "height": 900}, {"width": 390, "height": 844}
# A question, and two results.
TOPICS = [
    ("Which index makes our orders query fast?", "an index on (customer, date)", "a hash index"),
    ("Should we repair the roof or replace it?", "replace the roof", "repair the roof"),
    ("Why does my sourdough stay flat?", "the starter is too weak", "the oven is too cold"),
    ("Which loan costs less over ten years?", "the fixed rate", "the variable rate"),
    ("What causes the crash in this parser?", "a use after free", "a stack overflow"),
    ("When must we give notice for the office?", "by 30 September", "by 31 December"),
    ("Which heating suits a house from 1965?", "a heat pump", "a pellet boiler"),
    ("Why do the tomato leaves turn yellow?", "too much water", "too little nitrogen"),
]
SENTENCES = [
    "Begin with the facts that you can measure, because they limit the possible explanations.",
    "The usual advice assumes an average case, and yours differs from it in two respects.",
    "A small trial costs little, and shows within days whether this reasoning holds.",
    "The second effect is weaker, but it adds up over a longer period.",
    "Write down the present state, so that you can compare it with the result afterwards.",
    "Each alternative has a lower price at first, and needs more work in the following years.",
    "If the numbers differ from my assumptions, repeat the calculation with your own.",
]
HEADINGS = ["What matters here", "The options", "A comparison", "Risks", "Next steps", "Summary"]


def essay(rng, result):
    """More than 500 words, with the result at the end."""
    parts = [f"### {one}\n\n{' '.join(rng.sample(SENTENCES, 7))}" for one in HEADINGS]
    return "\n\n".join([*parts, f"My answer is therefore: {result}."])


def parts_of(turn):
    parts = turn.locator(".verdict-line [data-part]").all()
    return {one.get_attribute("data-part"): one.inner_text() for one in parts}


def tone_of(turn):
    return turn.locator(".verdict-line").get_attribute("data-tone")


class LineTest(ChatTest):
    council = {"n": 4}
    deadlines = {"soft": "1m", "hard": "15m", "absent_after": "1s"}

    @classmethod
    def make_models(cls):
        return Stage()

    @classmethod
    def prepare(cls):
        super().prepare()
        name_models(cls.cluster)

    def arrives(self, scene, scores, differing=(), filler=""):
        """Asks at both widths, and returns the level, the tone, the parts, and the number of
        tabs with another result. `differing`: the members with the other result. `filler`: ends
        the last answer."""
        rng = random.Random(f"{SEED} {scene}")
        question, *results = rng.choice(TOPICS)
        answers = [(essay(rng, one), one) for one in (results[i in differing] for i in range(4))]
        answers[-1] = answers[-1][0] + filler, answers[-1][1]
        self.models.play(answers, scores)
        seen = []
        for size in WIDE, PHONE:
            page = self.chat(viewport=size, color_scheme=rng.choice(["light", "dark"]))
            turn = send(page, question)
            turn.locator("[data-mark=valid]").wait_for(state="attached")
            page.wait_for_function("() => !document.querySelector('.said [aria-busy]')")
            page.mouse.move(0, 0)
            page.screenshot(path=self.screenshots() / f"arriving-{scene}-{size['width']}.png")
            line = turn.locator(".verdict-line").bounding_box()
            self.assertTrue(0 < line["y"] < size["height"] / 2 - line["height"], line)
            self.assertEqual(page.evaluate("document.documentElement.scrollWidth"), size["width"])
            self.assertEqual(page.evaluate(FAINT_TEXTS), [])
            level = turn.locator("[data-level]").get_attribute("data-level")
            rivals = turn.locator("[role=tab][data-standing=other] q").count()
            seen.append((level, tone_of(turn), parts_of(turn), rivals))
            page.close()
        self.assertEqual(seen[0], seen[1])
        level, tone, self.parts, rivals = seen[0]
        return level, tone, list(self.parts), rivals


class DefaultRule(LineTest):
    def test_unanimous_answers_arrive_green_also_after_a_tie(self):
        for scene, scores in ("unanimous", [[19], [18], [17], [17]]), ("tie", [[18]] * 4):
            self.assertEqual(self.arrives(scene, scores), ("high", "ok", ["cause"], 0))

    def test_another_result(self):
        seen = self.arrives("other-result", [[19], [18], [7], [17]], differing=[2])
        self.assertEqual(seen, ("medium", "plain", ["cause", "rivals"], 1))
        self.assertRegex(self.parts["cause"] + self.parts["rivals"], '^3 of 4 .*"1 ')

    def test_an_objection_under_high_is_not_green(self):
        seen = self.arrives("objection", [[19, 19, 13, 19], [17], [16], [16]])
        self.assertEqual(seen, ("high", "warn", ["cause", "objections"], 0))

    def test_all_answers_are_rejected(self):
        seen = self.arrives("rejected", [[6], [5], [4], [3]])
        self.assertEqual(seen, ("rejected", "error", ["objections"], 0))

    def test_an_answer_that_is_too_long(self):
        seen = self.arrives("too-long", [[19], [18], [17], [17]], filler=" And so on." * 7000)
        self.assertEqual(seen, ("high", "ok", ["cause", "unread"], 0))
        self.assertIn(MODELS[3], self.parts["unread"])

    def test_three_short_turns_stay_small(self):
        page = self.chat(viewport=WIDE)
        self.models.play([(f"Canberra{'!' * i}.", "Canberra") for i in range(4)], [[18]] * 4)
        for _ in range(3):
            answer(send(page, "The capital of Australia?"))
        boxes = [one.bounding_box() for one in page.locator(".verdict-line, .answer-tabs").all()]
        self.assertEqual(len(boxes), 6)
        self.assertLessEqual(sum(box["height"] for box in boxes), 270)
        page.evaluate("scrollTo(0, 0)")
        page.screenshot(path=self.screenshots() / "chat-short.png")

    def test_the_keyboard_leads_from_the_line_to_another_answer(self):
        table = "\n\n| a | b |\n|---|---|\n| 1 | 2 |"
        texts = [essay(random.Random(i), "yes") + table for i in range(4)]
        answers = [(one, "<b>yes</b>") for one in texts]
        self.models.play(answers, [[19], [18], [17], [16]], {1: HOSTILE})
        page = self.chat(viewport=PHONE)
        answer(turn := send(page, "Is it?"))
        self.assertIn('"<b>yes</b>"', parts_of(turn)["cause"])
        turn.locator(".verdict-line").focus()
        for key, member in ("Tab", "alice"), ("ArrowLeft", "dave"), ("Home", "alice"):
            page.keyboard.press(key)
            tab = turn.locator("[role=tab][aria-selected=true]:focus")
            self.assertEqual(tab.get_attribute("data-agent"), member)
            self.assertEqual(turn.locator(".not-chosen").count(), member != "alice")
        page.keyboard.press("ArrowRight")
        panel = turn.get_by_role("tabpanel", name=MODELS[1])
        panel.locator(".markdown table").wait_for()
        self.assertEqual(turn.locator(".said:visible").count(), 1)
        self.assertEqual(turn.get_by_role("button", name="Copy").count(), 1)
        for size in PHONE, WIDE:
            page.set_viewport_size(size)
            self.assertEqual(page.evaluate("document.documentElement.scrollWidth"), size["width"])
            for scheme in "light", "dark":
                page.emulate_media(color_scheme=scheme)
                self.assertEqual(page.evaluate(FAINT_TEXTS), [])
                page.screenshot(path=self.screenshots() / f"chat-tab-{scheme}-{size['width']}.png")
        page.set_viewport_size(PHONE)
        turn.locator(".verdict-line").press("Enter")
        self.assertLess(turn.locator(".board .why").bounding_box()["y"], PHONE["height"] - 150)
        # All agree, so the board has one label, and neither letters nor their column.
        self.assertEqual([turn.locator(f".board {one}").count() for one in ("q", ".total")], [1, 0])
        for key in "Tab", "Tab", "Enter":
            page.keyboard.press(key)
        row = turn.locator(".board [data-agent=bob]")
        self.assertEqual(row.locator(".reasons dd", has_text="<script>").count(), 4)
        self.assertEqual(page.locator("main :is(img, script, b, .criterion)").count(), 0)
        turn.get_by_role("tab", selected=True).focus()
        for key in "Tab", "Enter":
            page.keyboard.press(key)
        turn.locator("[data-choice=lost]").wait_for()
        self.assertEqual(turn.locator(".verdict-line").count(), 0)
        answer(send(page, "And then?"))
        self.assertEqual(self.models.last_question["messages"][1]["content"], texts[1])

    def test_only_a_verified_proof_makes_the_line_green(self):
        page = self.chat(failing_requests=True)
        self.models.play([(f"Yes{'!' * i}.", "yes") for i in range(4)], [[18]] * 4)
        answer(turn := send(page, "Is it?"))
        page.evaluate("import('/dashboard/trusted.js').then((ids) => ids.trust(['0'.repeat(64)]))")
        page.reload()
        self.assertEqual((mark(turn), tone_of(turn)), ("foreign", "warn"))
        self.assertIn("proof", parts_of(turn))
        turn.locator(".summary > summary").click()
        press(turn, "Trust this council")
        self.assertEqual((tone_of(turn), list(parts_of(turn))), ("ok", ["cause"]))

        page.route("**/bundle", lambda route: route.fulfill(status=404, body="{}"))
        page.reload()
        self.assertEqual((mark(turn), tone_of(turn)), ("unchecked", "warn"))
        self.assertEqual(list(parts_of(turn)), ["cause", "proof"])
        page.route("**/bundle", lambda route: route.fulfill(body=b"no proof"))
        page.reload()
        self.assertEqual(mark(turn), "invalid")
        self.assertEqual(turn.locator(".verdict-line, [data-level], [role=tab]").count(), 0)
        self.assertEqual(turn.get_by_role("alert").count(), 1)

    def test_a_dead_node_is_no_disagreement(self):
        dave = self.cluster.nodes[3]
        dave.kill()
        self.addCleanup(self.cluster.start, [dave])
        seen = self.arrives("dead-node", [[19], [18], [17], [17]])
        self.assertEqual(seen, ("medium", "plain", ["cause", "absent"], 0))
        self.assertIn(MODELS[3], self.parts["absent"])
        self.assertNotIn("of 4", self.parts["cause"])


class PapersRule(LineTest):
    rule = "geometric_median"

    def test_a_judge_lies(self):
        scores = [[19, 18, 18, 1], [17, 17, 17, 2], [16, 15, 17, 2], [6, 7, 6, 20]]
        seen = self.arrives("lying-judge", scores, differing=[3])
        self.assertEqual(seen, ("medium", "warn", ["cause", "rivals", "objections"], 1))


if __name__ == "__main__":
    unittest.main()
