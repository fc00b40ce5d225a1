"""What the chat's window shows of a long answer, a follow-up and a stopped question."""

import unittest

from chats import ChatTest, answer, send
from fake_model import ANSWER
from pages import FAINT_TEXTS

SIZES = {"wide": {"width": 1440, "height": 900}, "phone": {"width": 390, "height": 844}}
CODE = "".join(f"total{i} = add(total, {i})\n" for i in range(60))
LONG = f"Use this:\n\n```python\n{CODE}```"
PASTED = {"code": f"Why does this fail?\n{CODE}", "prose": "Why does this fail so often? " * 30}
# The height of an element's part that the window shows above the field for questions.
VISIBLE = """(element) => {
  const { top, bottom } = element.getBoundingClientRect();
  const end = document.querySelector('.composer').getBoundingClientRect().top;
  return Math.min(bottom, end) - Math.max(top, 0);
}"""


class Reading(ChatTest):
    def picture(self, page, name):
        self.assertEqual(page.evaluate(FAINT_TEXTS), [])
        width = page.evaluate("document.documentElement.scrollWidth")
        self.assertEqual(width, page.viewport_size["width"])
        page.screenshot(path=self.screenshots() / f"chat-{name}-{width}.png")

    def assert_shown(self, element, pixels):
        shows = f"(element) => ({VISIBLE})(element) >= {pixels}"
        element.page.wait_for_function(shows, arg=element.element_handle())

    def writing(self, page, text):
        """A turn in which only the node's own model has written, and only a part."""
        self.models.pause_stream(0, 150)
        self.addCleanup(self.models.resume_streams)
        for node in 1, 2:
            self.models.hold(node, ANSWER)
        turn = send(page, text)
        turn.locator(".written pre", has_text="total30").wait_for()
        return turn

    def test_a_line_above_the_answer_counts_the_objections_and_leads_to_the_board(self):
        for size in SIZES.values():
            page = self.chat(viewport=size)
            self.models.say((LONG, "add", 12), ("Use sum().", "sum", 3))
            turn = send(page, "How do I add?")
            answer(turn)
            page.evaluate("scrollTo(0, 0)")
            line, objections = turn.locator(".verdict-line"), turn.locator(".strongest")
            self.assertRegex(line.locator("[data-part=objections]").inner_text(), "^3 ")
            self.assert_shown(line, 20)
            self.assertLess(line.bounding_box()["y"], turn.locator(".said").bounding_box()["y"])
            self.assert_shown(objections, 30)
            self.picture(page, "objection-count")
            line.press("Enter")
            self.assert_shown(turn.locator(".board"), 200)
        self.models.agree(LONG)
        turn = send(page, "And now?")
        answer(turn)
        self.assertEqual(turn.locator("[data-part=objections]").count(), 0)

    def test_a_follow_up_leaves_room_for_the_draft_and_the_winner(self):
        for size, pasted in ("wide", "code"), ("phone", "code"), ("phone", "prose"):
            with self.subTest(size=size, pasted=pasted):
                page = self.chat(viewport=SIZES[size])
                self.models.agree(LONG)
                answer(send(page, "How do I add?"))
                turn = self.writing(page, PASTED[pasted])
                draft = turn.locator(".written .other-text")
                self.assert_shown(draft, 250)
                self.assertAlmostEqual(
                    draft.bounding_box()["width"], turn.bounding_box()["width"], delta=4
                )
                self.picture(page, f"follow-up-{pasted}")
                self.models.resume_streams()
                self.models.release()
                self.assert_shown(turn.locator(".said"), 300)
                self.assertGreater(turn.locator(".said").bounding_box()["y"], 0)

    def test_the_winner_does_not_move_a_reader_of_an_earlier_answer(self):
        page = self.chat(viewport=SIZES["wide"])
        self.models.agree(LONG)
        answer(send(page, "How do I add?"))
        turn = self.writing(page, "And then?")
        page.evaluate("scrollTo(0, 100)")
        self.models.resume_streams()
        self.models.release()
        turn.locator(".said pre").wait_for()
        place = page.evaluate("new Promise(requestAnimationFrame).then(() => scrollY)")
        self.assertEqual(place, 100)

    def test_stop_keeps_the_question_but_no_draft_in_the_conversation(self):
        page = self.chat(viewport=SIZES["wide"], failing_requests=True)
        self.models.agree(LONG)
        turn = self.writing(page, "How do I add?")
        with page.expect_response("**/cancel"):
            page.get_by_role("button", name="Stop").click()
        for size in SIZES.values():
            page.set_viewport_size(size)
            draft = turn.locator(".other-answer[data-state=unfinished]", has_text="total30")
            draft.locator("pre").wait_for()
            draft.get_by_text("not judged").wait_for()
            self.assertEqual(turn.get_by_role("button", name="Continue from").count(), 0)
            self.picture(page, "stopped")
            page.reload()
        self.models.resume_streams()
        self.models.release()
        draft.wait_for()
        answer(send(page, "Something else."))
        asked, stopped, correction = (text for _, text in self.models.heard())
        self.assertEqual((asked, correction), ("How do I add?", "Something else."))
        self.assertNotIn("total", stopped)
        self.assertEqual(draft.count(), 1)


if __name__ == "__main__":
    unittest.main()
