"""The judges' findings below a long answer in the chat, and its revision."""

import re

from chats import ASKING, ChatTest, answer, mark, send
from fake_model import ANSWER
from page_writers import FORGED, REVISED, PageWriters, content, page
from pages import FAINT_TEXTS


class Summary(ChatTest):
    council = {"n": 4}

    @classmethod
    def make_models(cls):
        return PageWriters()

    def asked(self, **options):
        self.models.points = [13, 8, 3, 7, 19]
        turn = send(self.chat(**options), "Q?")
        answer(turn)
        return turn

    def revise(self, turn, reloads=False):
        self.models.first_passes = 0
        self.hold_answers()
        turn.locator(".strongest .revise").click()
        self.models.wait_for_held(0, ANSWER)
        if reloads:
            turn.page.get_by_text("p4").first.wait_for()
            turn.page.reload()
        self.models.release()
        return turn.page.locator(".turn").nth(1)

    def pages(self, turn):
        return list(map(int, re.findall(r"Page p(\d)", turn.inner_text())))

    def revised(self):
        turn = send(self.chat(viewport={"width": 1440, "height": 900}), "Q?")
        answer(turn)
        revision = self.revise(turn)
        self.assertEqual(mark(revision), "valid")
        return revision

    def continued(self, turn):
        answer(send(turn.page, "And?"))
        _, reply, _ = self.models.last_question["messages"]
        return reply["content"]

    def test_one_objector_leads_to_a_proposal_that_one_click_accepts(self):
        self.models.find_bug(1)
        turn = self.revised()
        self.assertEqual((self.pages(turn), turn.locator("[data-level]").count()), ([REVISED], 0))
        self.assertIn("1 of 4", turn.get_by_role("status").inner_text())
        self.assertRegex(turn.locator(".repair").inner_text(), "bob.* 10 of 20.* 19: The <b>")
        accept = turn.get_by_role("button", name="Accept")
        for width in 390, 1440:
            turn.page.set_viewport_size({"width": width, "height": 900})
            self.assertEqual(turn.page.evaluate(FAINT_TEXTS), [])
            self.assertEqual(turn.page.evaluate("document.documentElement.scrollWidth"), width)
            for name, part in ("top", turn), ("end", accept):
                part.evaluate("(element) => element.scrollIntoView()")
                turn.page.screenshot(path=self.screenshots() / f"chat-proposal-{name}-{width}.png")
        accept.click()
        turn.locator("[data-choice=proposal]").wait_for()
        turn.page.reload()
        self.assertEqual((mark(turn), turn.locator("[data-level]").count()), ("valid", 0))
        self.assertIn(page(REVISED), self.continued(turn))

    def test_two_objectors_replace_the_answer(self):
        self.models.find_bug(1, 2)
        turn = self.revised()
        self.assertEqual((self.pages(turn), turn.locator(".proposal").count()), ([REVISED], 0))
        self.assertIn(page(REVISED), self.continued(turn))

    def test_a_faulty_member_is_named_and_replaces_nothing(self):
        self.models.forge_repair()
        turn = self.revised()
        self.assertEqual(self.pages(turn), [FORGED])
        self.assertIn("dave", turn.locator(".repair[data-author=true]").inner_text())
        self.assertEqual(self.continued(turn), page(0))

    def test_without_a_proposal_a_click_shows_the_best_new_answer(self):
        self.models.find_bug(1)
        self.models.entries[2, REVISED] = 12, "Worse.", "way a"
        turn = self.revised()
        turn.page.screenshot(path=self.screenshots() / "chat-unrevised.png")
        self.assertEqual((self.pages(turn), turn.locator(".proposal").count()), ([], 0))
        turn.get_by_text("best new answer, by").click()
        turn.get_by_role("heading", name=f"p{REVISED}").wait_for()
        self.assertEqual(self.continued(turn), page(0))

    def test_a_minimum_allows_no_proposal(self):
        self.models.find_bug(1)
        chat = self.chat()
        chat.route(
            ASKING,
            lambda route: route.continue_(
                post_data={**route.request.post_data_json, "min_confidence": "low"}
            ),
            times=1,
        )
        turn = send(chat, "Q?")
        answer(turn)
        turn = self.revise(turn)
        self.assertEqual(mark(turn), "valid")
        self.assertEqual([turn.locator(one).count() for one in (".stays", ".proposal")], [1, 0])

    def test_the_findings_need_no_click_and_an_opened_answer_is_wide(self):
        for judge in range(4):
            self.models.entries[judge, 0] = 13, "<img src=a> **b**", f"way a in words {judge}"
        turn = self.asked(viewport={"width": 1920, "height": 1080})
        self.assertEqual(turn.inner_text().count("<img src=a> **b**"), 2)
        turn.get_by_role("tab", name="rejected").last.click()
        turn.locator(".rival .markdown :is(pre, table)").first.wait_for()
        self.assertIn("on page2", turn.locator(".rival .remark").inner_text())
        self.assertGreater(turn.locator(".rival .said").bounding_box()["width"], 700)
        for width in 1920, 1200, 390:
            turn.page.set_viewport_size({"width": width, "height": 800})
            self.assertEqual(turn.page.evaluate("document.documentElement.scrollWidth"), width)

    def test_a_follow_up_continues_the_revision(self):
        for points, number in (19, REVISED), (11, 0):
            for reloads in False, True:
                turn = self.asked(failing_requests=True)
                self.models.points[REVISED] = points
                self.known = self.round_ids()
                revision = self.revise(turn, reloads)
                self.assertEqual(mark(revision), "valid")
                self.assertEqual(self.pages(revision), [REVISED] * (number == REVISED))
                self.assertEqual((self.new_rounds(), self.models.first_passes), (1, 0))
                self.assertEqual(turn.page.locator(".revise:visible").count(), 0)
            answer(send(turn.page, "And?"))
            _, reply, _ = self.models.last_question["messages"]
            self.assertIn(page(number), reply["content"])

    def test_a_winner_s_forged_notes_do_not_break_a_follow_up(self):
        self.models.texts[0] = content(
            self.cluster.chat(model="decent-notes")[2]
        )
        self.assertIn("p0", answer(send(self.asked().page, "And?")))
