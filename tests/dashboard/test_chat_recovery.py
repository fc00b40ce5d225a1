"""The chat after reloads, errors and lost connections, in two tabs, and without storage."""

import unittest

from chats import ASKING, ChatTest, answer, posted, question, send
from fake_model import ANSWER

LATER = "const now = Date.now; Date.now = () => now() + 3600_000;"
BLOCKED = "Object.defineProperty(window, 'indexedDB', { get() { throw new DOMException(); } });"
FULL = "IDBObjectStore.prototype.put = function () { this.transaction.abort(); };"
FAILS_ONCE = """() => {
  const { prototype } = IDBDatabase, { transaction } = prototype;
  prototype.transaction = () => {
    prototype.transaction = transaction;
    throw new DOMException();
  };
}"""


class Recovery(ChatTest):
    def running(self, model="decent", **options):
        """A page whose round waits for release()."""
        page = self.chat(failing_requests=True, **options)
        self.hold_answers()
        turn = send(page, "Review this.", model)
        turn.locator("[data-state=answering]").first.wait_for()
        return page, turn

    def test_a_member_that_fails_is_named_with_its_error(self):
        self.models.fail(1, ANSWER, "weekly <b>usage</b> limit", status=429)
        self.models.fail(2, ANSWER, "no credit", status=402)
        turn = send(self.chat(), "Review this.")
        turn.locator("[data-member=bob]", has_text="weekly <b>usage</b> limit").wait_for()
        turn.locator("[data-member=carol]", has_text="no credit").wait_for()
        self.models.recover()
        answer(turn)
        turn.locator("[data-absent=carol]", has_text="no credit").wait_for()
        turn.locator("[data-part=absent]", has_text="carol").wait_for()
        self.assertEqual(turn.locator("[data-chosen]").count(), 0)

    def test_an_error_that_can_be_of_an_earlier_question_is_marked(self):
        page = self.chat()
        status = self.cluster.nodes[0].read("/v1/nodes")
        alice, bob, _ = status["node"]["members"]
        alice["answer_error"], bob["answer_error"] = "earlier", None
        page.route("**/v1/nodes", lambda route: route.fulfill(json=status))
        self.hold_answers()
        turn = send(page, "Review this.")
        turn.locator("[data-state=answering]").first.wait_for()
        bob["answer_error"] = "new"
        turn.locator("[data-member=bob][data-earlier=false]", has_text="new").wait_for()
        turn.locator("[data-member=alice][data-earlier=true]", has_text="earlier").wait_for()

        question(page).fill("Too early")
        question(page).press("Enter")
        page.locator(".composer .error").wait_for()
        self.models.release()
        answer(turn)
        self.assertEqual(page.locator(".composer .error").count(), 0)

    def test_a_reload_pays_once(self):
        for model, script, rounds in [
            ("decent", ";", 1),
            ("decent-merge", ";", 2),
            ("decent-merge", LATER, 1),  # the node has forgotten the request
        ]:
            with self.subTest(model=model, script=script):
                self.known = self.round_ids()
                page, turn = self.running(model)
                page.add_init_script(script)
                page.reload()
                turn.locator("[data-state=answering]").first.wait_for()
                self.models.release()
                self.assertIn("Review by", answer(turn))
                self.assertEqual(self.new_rounds(), rounds)

    def test_a_restart_of_the_node_pays_once(self):
        page, turn = self.running("decent-auto")
        url, alice = page.url, self.cluster.nodes[0]
        page.goto("about:blank")
        alice.kill()
        self.models.release()
        self.cluster.start([alice])
        bodies = posted(page)
        page.goto(url)
        self.assertIn("Review by", answer(turn))
        self.assertEqual((bodies, self.new_rounds()), ([], 1))

    def test_a_lost_reply_pays_once(self):
        def lose(route):
            route.fetch()
            route.abort("connectionreset")

        page = self.chat(failing_requests=True)
        page.route(ASKING, lose, times=1)
        bodies = posted(page)
        answer(send(page, "Review this."))
        self.assertEqual((len(bodies), self.new_rounds()), (2, 1))

    def test_keep_waiting_if_the_cancellation_fails(self):
        page, turn = self.running()
        page.route("**/cancel", lambda route: route.abort())
        page.get_by_role("button", name="Stop").click()
        turn.get_by_role("button", name="Keep waiting").wait_for()
        self.models.release()
        page.reload()
        turn.get_by_role("button", name="Keep waiting").click()
        answer(turn)
        self.assertEqual(self.new_rounds(), 1)

    def test_a_double_click_does_not_stop_the_question(self):
        page = self.chat()
        self.hold_answers()
        question(page).fill("Review this.")
        for clicks, name in (1, "Send"), (2, "Stop"):
            page.get_by_role("button", name=name).hover()
            page.mouse.down(click_count=clicks)
            page.mouse.up(click_count=clicks)
            page.locator("[data-state=answering]").first.wait_for()
        self.models.release()
        self.assertIn("Review by", answer(page.locator(".turn")))

    def test_two_tabs_share_a_conversation(self):
        page, turn = self.running()
        other = page.context.new_page()
        other.goto(page.url)
        question(other).fill("From the other tab")
        question(other).press("Enter")
        other.locator(".composer .error").wait_for()
        self.models.release()
        self.assertEqual(answer(other.locator(".turn")), answer(turn))
        question(other).press("Enter")
        answer(page.locator(".turn").nth(1))
        self.assertEqual(self.models.heard()[2:], [("user", "From the other tab")])
        self.assertEqual(self.new_rounds(), 2)

    def test_a_failed_round_keeps_the_question(self):
        page = self.chat()
        for node in range(3):
            self.models.fail(node, ANSWER, "the credit is used up")
        turn = send(page, "Will this fail?")
        turn.get_by_role("alert").get_by_text("the credit is used up").wait_for()
        self.assertIn("alice: add credit", turn.get_by_role("alert").inner_text())  # by its cause
        self.assertEqual(turn.locator("[data-hint=drafts] a[href^='#/rounds/']").count(), 1)
        page.screenshot(path=self.screenshots() / "chat-error.png")
        turn.get_by_role("button", name="Edit", exact=True).click()
        self.assertEqual(turn.get_by_role("textbox").input_value(), "Will this fail?")
        turn.get_by_role("textbox").fill("Will it?")
        turn.get_by_role("textbox").press("Enter")
        turn.locator(".asked", has_text="Will it?").wait_for()
        turn.get_by_role("alert").wait_for()
        self.assertEqual(turn.locator(".versions").inner_text(), "")
        self.models.recover()
        turn.get_by_role("button", name="Try again").click()
        answer(turn)
        self.assertEqual(self.models.heard(), [("user", "Will it?")])

    def test_a_rejected_question_is_not_repeated(self):
        page = self.chat(failing_requests=True)
        error = {"message": "the budget is spent", "code": "insufficient_quota"}
        page.route(ASKING, lambda route: route.fulfill(status=429, json={"error": error}))
        bodies = posted(page)
        send(page, "Why?").get_by_role("alert").get_by_text(error["message"]).wait_for()
        page.reload()
        page.get_by_role("button", name="Try again").wait_for()
        self.assertEqual((page.locator(".asked").inner_text(), len(bodies)), ("Why?", 1))

    def test_an_answer_stays_if_asking_again_fails(self):
        page = self.chat(failing_requests=True)
        self.models.agree("Yes.")
        answer(send(page, "One"))
        error = {"message": "the budget is spent", "code": "insufficient_quota"}
        page.route(
            ASKING, lambda route: route.fulfill(status=429, json={"error": error}), times=1
        )
        page.get_by_role("button", name="Ask again").click()
        page.get_by_role("button", name="Try again").wait_for()
        answer(send(page, "Two"))
        self.assertEqual([text for _, text in self.models.heard()], ["One", "Yes.", "Two"])

    def test_a_failed_read_loses_no_turn(self):
        page = self.chat()
        self.models.agree("Yes.")
        answer(send(page, "One"))
        page.evaluate(FAILS_ONCE)
        answer(send(page, "Two"))
        self.assertEqual([text for _, text in self.models.heard()], ["One", "Yes.", "Two"])
        page.reload()
        answer(page.locator(".turn").nth(1))

    def test_without_storage(self):
        for script in (BLOCKED, FULL):
            page = self.chat(script=script)
            answer(send(page, "One"))
            answer(send(page, "Two"))
            self.assertEqual(len(self.models.heard()), 3)
            self.assertEqual(page.locator(".thread .notice.warn [role=alert]").count(), 1)
            self.assertEqual(page.locator(".stored li").all_inner_texts(), ["One"])


class Cancelling(ChatTest):
    running = Recovery.running

    def test_stop_keeps_a_finished_draft(self):
        page = self.chat(failing_requests=True)
        for node in 1, 2, 3:
            self.models.hold(node, ANSWER)
        turn = send(page, "Review this.")
        choose = turn.get_by_role("button", name="Continue from this")
        choose.wait_for()
        with page.expect_response("**/cancel"):
            page.get_by_role("button", name="Stop").click()
        page.reload()
        turn.locator(".other-answer", has_text="Review by").get_by_text("not judged").wait_for()
        choose.click()
        turn.locator("[data-choice=unjudged]").wait_for()

    def test_stop_cancels_the_round(self):
        page, turn = self.running("decent-merge")
        (round_id,) = self.round_ids() - self.known
        self.models.requests.clear()
        with page.expect_response("**/cancel") as cancelling:
            page.get_by_role("button", name="Stop").click()
        self.assertEqual(cancelling.value.status, 202)
        self.cluster.wait_decided(round_id)
        self.assertTrue(self.cluster.round(round_id, self.cluster.nodes[0])["cancelled"])
        self.assertLessEqual({kind for _, kind in self.models.requests}, {ANSWER})
        self.assertEqual(turn.get_by_role("button", name="Keep waiting").count(), 0)
        turn.get_by_role("link").click()
        page.get_by_text("The asker has cancelled the round").wait_for()


if __name__ == "__main__":
    unittest.main()
