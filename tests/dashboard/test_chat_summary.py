"""The judges' findings below a long answer in the chat, and its revision."""

from chats import ChatTest, answer, send
from fake_model import ANSWER
from page_writers import REVISED, PageWriters, content, page


class Summary(ChatTest):
    version, council = None, {"n": 4}

    @classmethod
    def make_models(cls):
        return PageWriters()

    def asked(self, **options):
        # The chat does not wait for all judges, so the winner needs a clear lead.
        self.models.points = [13, 8, 3, 7, 19]
        turn = send(self.chat(**options), "Q?")
        answer(turn)
        return turn

    def revise(self, turn, reloads=False):
        self.models.first_passes = 0
        self.hold_answers()
        turn.get_by_role("button", name="Revise").click()
        self.models.wait_for_held(0, ANSWER)
        if reloads:
            turn.page.get_by_text("p4").first.wait_for()
            turn.page.reload()
        self.models.release()
        return turn.page.locator(".turn").nth(1)

    def test_the_findings_need_no_click_and_the_comparison_is_wide(self):
        for judge in range(4):
            self.models.entries[judge, 0] = 13, "<img src=a> **b**", f"way a in words {judge}"
        turn = self.asked(viewport={"width": 1920, "height": 1080})
        self.assertEqual(turn.locator(".objections").inner_text().count("<img src=a> **b**"), 2)
        self.assertRegex(turn.locator(".other-results").inner_text(), "(?s)rejected.*on page2")
        turn.locator(".summary > summary").click()
        self.assertGreater(turn.locator(".other-answer").first.bounding_box()["width"], 500)
        for width in 1920, 1200, 390:
            turn.page.set_viewport_size({"width": width, "height": 800})
            self.assertEqual(turn.page.evaluate("document.documentElement.scrollWidth"), width)

    def test_a_follow_up_continues_the_revision(self):
        for points, number in (19, REVISED), (11, 0):
            for reloads in False, True:
                turn = self.asked(failing_requests=True)
                self.models.points[REVISED] = points
                self.known = self.round_ids()
                self.assertIn(f"p{number}", answer(self.revise(turn, reloads)))
                self.assertEqual((self.new_rounds(), self.models.first_passes), (1, 0))
                self.assertEqual(turn.page.get_by_role("button", name="Revise").count(), 0)
            answer(send(turn.page, "And?"))
            _, reply, _ = self.models.last_question["messages"]
            self.assertIn(page(number), reply["content"])

    def test_a_winner_s_forged_notes_do_not_break_a_follow_up(self):
        self.models.texts[0] = content(
            self.cluster.chat(model="decent-notes", wait_for_all=True)[2]
        )
        self.assertIn("p0", answer(send(self.asked().page, "And?")))
