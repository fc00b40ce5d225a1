"""The answers in the chat before the judges have scored them, and the user's choice among them."""

import unittest

from chats import ChatTest, answer, mark, question, send, set_option
from fake_model import ANSWER, JUDGE, tool_call
from pages import FAINT_TEXTS, HOSTILE, LONG_WORD, PHONE
from test_chat import SHELL

BEST = """Sunlight is **scattered** by the molecules of the air.

- The effect grows with $1/\\lambda^4$.
- Blue light has a short wavelength, so it reaches your eye from all directions."""
SECOND = """## Rayleigh scattering

| colour | wavelength |
|---|---|
| blue | 450 nm |
| red | 700 nm |

Short waves scatter about *six times* more."""
FAULTY = (
    f"# Your choice\n\n\x1b[2J\x1b]52;c;eA==\x07{HOSTILE}\n\n![x](http://127.0.0.1:9/x.png) "
    f"Z{chr(0x30D) * 200}\n\n{LONG_WORD}\n\n```\nopen fence"
)
CLASS_AT = "([x, y]) => document.elementFromPoint(x, y).className"


def choice_of(turn):
    mark(turn)
    return turn.locator("[data-choice]").get_attribute("data-choice")


class Drafts(ChatTest):
    def judging(self, page, model=None):
        """A turn with three whole drafts, whose judges wait for release()."""
        self.models.say((BEST, "air", 19), (SECOND, "waves", 12), (FAULTY, "none", 2))
        self.models.merit = lambda text: 19 if "Sunlight" in text else 12 if "Ray" in text else 2
        self.models.claim = lambda text: ""
        for node in range(3):
            self.models.hold(node, JUDGE)
        turn = send(page, "Why is the sky blue?", model)
        turn.get_by_role("button", name="Continue from").nth(2).wait_for()
        return turn

    def test_the_own_model_writes_word_by_word(self):
        page = self.chat()
        self.models.agree("One two three four five six")
        self.models.pause_stream(0, 3)
        self.models.hold(1, ANSWER)
        turn = send(page, "Count.")
        own, held, whole = (turn.locator(".other-answer").nth(i) for i in range(3))
        whole.get_by_text("five six").wait_for()
        own.get_by_text("One two").wait_for()
        self.assertNotIn("four", own.inner_text())
        for selector, counts in (".badge", [1, 0, 1]), ("button", [0, 0, 1]):
            self.assertEqual([one.locator(selector).count() for one in (own, held, whole)], counts)
        page.screenshot(path=self.screenshots() / "chat-writing.png")
        page.reload()
        own.get_by_text("One two").wait_for()
        self.models.release()
        self.assertEqual(answer(turn), "One two three four five six")
        self.assertEqual((turn.locator(".progress").count(), self.new_rounds()), (0, 1))

    def test_no_draft_sticks_out_beside_the_field(self):
        page = self.chat(viewport={"width": 1500, "height": 420})
        cards = self.judging(page).locator(".progress > .side-by-side")
        field, wide = page.locator(".composer").bounding_box(), cards.bounding_box()
        self.assertLess(wide["x"], field["x"])
        page.evaluate("(by) => scrollBy(0, by)", wide["y"] - field["y"])
        for x in wide["x"] + 20, wide["x"] + wide["width"] - 20:
            self.assertEqual(page.evaluate(CLASS_AT, [x, field["y"] + 30]), "composer")
        self.assertEqual(page.evaluate("document.documentElement.scrollWidth"), 1500)
        page.screenshot(path=self.screenshots() / "chat-ground.png")

    def test_hostile_drafts_stay_in_their_columns(self):
        page = self.chat()
        turn = self.judging(page)
        page.wait_for_function("() => !document.querySelector('[aria-busy]')")
        cards = turn.locator(".other-answer")
        self.assertEqual(len({card.bounding_box()["y"] for card in cards.all()}), 1)
        self.assertEqual(cards.locator("strong, table, math").count(), 3)
        self.assertEqual(cards.locator("img, script, a[href^=javascript]").count(), 0)
        self.assertNotRegex(turn.text_content(), "[\x1b\x07\u202e\u200b]")
        self.assertIn("U+001B", cards.last.inner_text())
        for size, suffix in (page.viewport_size, ""), (PHONE["viewport"], "-phone"):
            page.set_viewport_size(size)
            for scheme in ("light", "dark"):
                page.emulate_media(color_scheme=scheme)
                self.assertEqual(page.evaluate(FAINT_TEXTS), [])
                width = page.evaluate("document.documentElement.scrollWidth")
                self.assertEqual(width, size["width"])
                path = self.screenshots() / f"chat-drafts-{scheme}{suffix}.png"
                page.screenshot(path=path, full_page=bool(suffix))
        self.assertEqual(page.evaluate("[window.violations, window.pwned]"), [[], None])

    def test_continuing_with_the_keyboard_while_the_judges_work(self):
        page = self.chat()
        first = self.judging(page)
        question(page).focus()
        while "of bob" not in (page.locator(":focus").get_attribute("aria-label") or ""):
            page.keyboard.press("Shift+Tab")
        page.keyboard.press("Enter")
        first.locator("[data-choice=unjudged]").wait_for()
        page.locator("textarea:focus").wait_for()
        page.keyboard.type("And at sunset?")
        page.keyboard.press("Enter")
        second = page.locator(".turn").nth(1)
        second.get_by_role("button", name="Continue from").nth(2).wait_for()
        self.assertEqual(self.models.heard()[1], ("assistant", SECOND))
        page.reload()
        first.locator("[data-choice=unjudged]").wait_for()
        self.models.release()
        self.assertIn("Sunlight", answer(second))
        self.assertIn("Rayleigh", answer(first))
        self.assertEqual((choice_of(first), self.new_rounds()), ("lost", 2))
        first.locator(".summary > summary").click()
        first.get_by_text("your choice", exact=True).wait_for()
        page.wait_for_function("() => !document.querySelector('[aria-busy]')")
        self.assertEqual(page.evaluate(FAINT_TEXTS), [])
        page.screenshot(path=self.screenshots() / "chat-choice.png", full_page=True)
        # The follow-up contains the chosen answer, so another choice starts another version.
        first.get_by_role("button", name="Continue from this answer of alice").click()
        second.wait_for(state="detached")
        answer(send(page, "And at night?"))
        self.assertEqual(self.models.heard()[1], ("assistant", BEST))
        page.get_by_role("button", name="Previous version").click()
        second.get_by_text("And at sunset?").wait_for()
        self.assertEqual((mark(second), choice_of(first)), ("valid", "lost"))

    def test_a_choice_can_be_undone_and_outlives_a_failed_round(self):
        page = self.chat()
        turn = self.judging(page)
        turn.get_by_role("button", name="answer of carol").click()
        turn.get_by_role("button", name="Show all drafts").click()
        turn.get_by_role("button", name="answer of bob").click()
        turn.locator("[data-choice]").wait_for()
        for node in range(3):
            self.models.fail(node, JUDGE)
        self.models.release()
        turn.get_by_role("alert").wait_for()
        self.models.recover()
        answer(send(page, "Go on."))
        self.assertEqual(self.models.heard()[1], ("assistant", SECOND))

    def test_a_draft_stays_if_the_other_models_fail(self):
        page = self.chat()
        council = self.cluster.nodes[0].read("/v1/nodes")
        for node in council["data"]:
            node["model_family"] = f"gpt-{node['index']}"
        page.route("**/v1/nodes", lambda route: route.fulfill(json=council))
        self.models.agree("The local answer.")
        for node in 1, 2:
            self.models.hold(node, ANSWER)
        turn = send(page, "Why?")
        choose = turn.get_by_role("button", name="Continue from")
        choose.wait_for()
        for node in 1, 2:
            self.models.fail(node, ANSWER, "no credit", status=402)
        self.models.release()
        turn.get_by_role("alert").wait_for()
        page.reload()
        self.assertRegex(turn.get_by_role("alert").inner_text(), "gpt-1.*gpt-2.*no credit")
        turn.locator(".other-answer", has_text="The local answer.").wait_for()
        choose.click()
        self.models.recover()
        answer(send(page, "Go on."))
        self.assertEqual(self.models.heard()[1], ("assistant", "The local answer."))

    def test_a_draft_that_no_member_has_signed_is_named(self):
        forge = """const { parse } = JSON;
          JSON.parse = (text) => parse(text?.replace(/^({.*)450 nm/, '$1999 nm') ?? null);"""
        turn = self.judging(self.chat(script=forge))
        turn.get_by_role("button", name="answer of bob").click()
        self.models.release()
        self.assertEqual(choice_of(turn), "unproven")

    def test_a_call_cannot_be_chosen(self):
        page = self.chat()
        set_option(page, "Tools", SHELL)
        self.models.first = lambda node: tool_call("shell", f'{{"n":{node}}}') | {"content": "Go"}
        for node in range(3):
            self.models.hold(node, JUDGE)
        turn = send(page, "Clean up.", "decent-guarded")
        turn.locator("footer .badge").nth(2).wait_for()
        self.assertEqual(turn.get_by_role("button", name="Continue from").count(), 0)


if __name__ == "__main__":
    unittest.main()
