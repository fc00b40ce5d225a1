"""The choice of members in the chat. Each member of a council of `up` has its own provider."""

import unittest

from browser import BrowserTest
from chats import ASKING, answer, choose, in_options, mark, menu, posted, question, send
from fake_model import ANSWER
from pages import FAINT_TEXTS, PHONE, PagesTest
from up_home import THREE, Home


def tick(page, name):
    panel = in_options(page, page.get_by_role("group", name="Choice of members"))
    panel.get_by_role("checkbox", name=name).click()


class Choice(BrowserTest):
    def setUp(self):
        super().setUp()
        self.home = Home(self)
        url = self.home.up(*THREE)["nodes"][0]["url"]
        self.page = self.open(f"{url}/#/chat", origins=[url], failing_requests=True)

    def asked(self):
        """Whether each provider has received a request since the last call, or since `up`."""
        asked = [bool(server.requests) for server in self.home.servers]
        for server in self.home.servers:
            server.requests.clear()
        return asked

    def test_the_conversation_keeps_the_choice_until_a_model_changes(self):
        page, home = self.page, self.home
        self.asked()
        tick(page, "carol")
        row = page.locator(".choices label", has_text="carol")
        self.assertIn(row.locator("small bdi").inner_text(), home.servers[2].url_of(2))
        answer(send(page, "A secret"))
        page.evaluate("sessionStorage.clear()")
        page.reload()
        answer(page.locator(".turn"))
        turn = send(page, "Another one")
        answer(turn)
        self.assertEqual(self.asked(), [False, False, True])
        turn.locator(".summary > summary").click()
        self.assertEqual(menu(page).input_value(), "carol")
        page.screenshot(path=PagesTest.screenshots() / "chat-chosen.png")

        home.up(THREE[0], THREE[1], "ollama/fake-3")
        self.asked()
        with page.expect_response(ASKING) as reply:
            turn = send(page, "A third one")
        self.assertEqual(reply.value.json()["error"]["code"], "member_changed")
        turn.get_by_role("alert").wait_for()
        self.assertEqual(self.asked(), [False] * 3)
        tick(page, "erin")
        for size, suffix in (page.viewport_size, ""), (PHONE["viewport"], "-phone"):
            page.set_viewport_size(size)
            page.emulate_media(color_scheme="dark" if suffix else "light")
            self.assertEqual(page.evaluate(FAINT_TEXTS), [])
            self.assertEqual(page.evaluate("document.documentElement.scrollWidth"), size["width"])
            page.screenshot(path=PagesTest.screenshots() / f"chat-picker{suffix}.png")
        home.servers[2].hold(2, ANSWER)
        turn.get_by_role("button", name="Try again").click()
        self.assertRegex(turn.locator(".stage .member").inner_text(), r"^fake-3$")
        home.servers[2].release()
        answer(turn)
        self.assertEqual(self.asked(), [False, False, True])

    def test_a_new_model_needs_consent(self):
        page, home = self.page, self.home
        home.up("--remove", "alice")
        answer(send(page, "A secret"))
        home.up("--add", "openai/new")
        for text in "Thanks", "Anyone?":
            self.asked()
            turn = send(page, text)
            self.assertIn("openai/new", turn.locator("[data-consent]").inner_text())
            self.assertEqual(self.asked(), [False] * 3)
        page.reload()
        turn.locator("[data-consent]").wait_for()
        page.screenshot(path=PagesTest.screenshots() / "chat-consent.png")
        turn.get_by_role("button", name="Only the earlier").click()
        answer(turn)
        self.assertEqual(self.asked(), [False, True, True])

        home.up("--remove", "bob")
        self.asked()
        home.servers[2].streamed.clear()
        home.servers[2].pause_stream(2, 3)
        turn = send(page, "Who is left?")
        turn.get_by_text("The answer").wait_for()
        page.screenshot(path=PagesTest.screenshots() / "chat-one-left.png")
        home.servers[2].resume_streams()
        self.assertEqual(mark(turn), "valid")
        self.assertEqual((self.asked(), home.servers[2].streamed), ([False, False, True], [2]))

        choose(page, None)
        answer(send(page, "Both of you?"))
        home.up("--add", THREE[1], "--no-test")
        turn = send(page, "And now?")
        turn.get_by_role("button", name="Send to all").click()
        answer(turn)
        answer(send(page, "No further question?"))
        self.assertEqual(self.asked(), [True] * 3)

    def test_the_follow_up_of_a_review_is_a_question(self):
        page, bodies = self.page, posted(self.page)
        for server in self.home.servers:
            server.answer_to = lambda *_: {"role": "assistant", "content": '{"findings": []}'}
        answer(send(page, "A text", "decent-review"))
        page.get_by_role("button", name="Ask again").click()
        answer(page.locator(".turn").nth(1))
        answer(send(page, "Why?"))
        self.assertEqual([one["model"] for one in bodies], [*["decent-review"] * 2, "decent"])

    def test_the_proof_must_have_the_choice(self):
        page = self.page
        bodies = posted(page)
        for name in "bob", "bob":
            tick(page, name)
        question(page).fill("Who is asked?")
        question(page).press("Enter")
        page.locator(".composer .error").wait_for()
        self.assertEqual(bodies, [])
        for name in "alice", "bob":
            tick(page, name)
        turn = send(page, "Merge these.", "decent-merge")
        self.assertEqual(mark(turn), "valid")
        turn.locator(".summary > summary").click()
        self.assertEqual(turn.locator("[data-chosen]").get_attribute("data-tolerated"), "0,0")
        for whole, forged in [(False, None), (False, ["alice", "carol"]), (True, ["alice"])]:
            if whole:
                choose(page, None)
            page.route(
                ASKING,
                lambda route, _, forged=forged: route.continue_(
                    post_data={**route.request.post_data_json, "members": forged}
                ),
                times=1,
            )
            self.assertEqual(mark(send(page, "And now?", "decent")), "invalid")


if __name__ == "__main__":
    unittest.main()
