"""The button on a round's page continues its conversation in the chat."""

import base64
import json
import unittest

from browser import BrowserTest
from chats import ASKING, answer, send
from fake_model import ANSWER, text_of
from up_home import Home


class FromRound(BrowserTest):
    def test_the_chat_has_the_messages_and_the_choice(self):
        home = Home(self)
        first, local, hosted = home.servers

        def up(server):
            return home.up(f"gpt@{first.url_of(0)}", f"llama@{server.url_of(1)}", "--no-test")

        def copy(round_id):
            page.goto(f"{url}/#/rounds/{round_id}")
            page.get_by_role("button", name="Continue in the chat").click()
            page.locator(".turn .said").first.wait_for()

        def follow(round_id):
            copy(round_id)
            answer(send(page, "And?"))
            return [text_of(one).strip() for one in local.last_question["messages"]]

        url = up(local)["nodes"][0]["url"]
        page = self.open(f"{url}/#/rounds", origins=[url], failing_requests=True)
        corner = {"x": 0, "y": 0, "width": 9, "height": 9}
        picture = page.screenshot(path=home.path / "a.png", clip=corner)
        home.run("ask", "One", "--members", "bob", "--system", "Be brief.", "--image", "a.png")
        private, reply = home.json("ask", "-cm", "bob", "Two")["round_id"], local.answer_of(1)
        self.assertEqual(follow(private), ["Be brief.", "One", reply, "Two", reply, "And?"])
        self.assertIn(base64.b64encode(picture).decode(), json.dumps(local.last_question))

        local.fail(1, ANSWER)
        failed = home.json("ask", "Three", "--members", "bob", expect=None)["round_id"]
        local.recover()
        self.assertEqual(follow(failed)[::2], ["Three", "And?"])
        self.assertEqual(first.requests, [])

        merged = home.json("ask", "Four", "--model", "decent-merge")["merge"]["second_round"]
        self.assertEqual(follow(merged), ["Four", first.answer_of(0), "And?"])

        up(hosted)
        copy(private)
        with page.expect_response(ASKING) as response:
            send(page, "And?")
        self.assertEqual(response.value.json()["error"]["code"], "member_changed")
        self.assertEqual(hosted.requests, [])


if __name__ == "__main__":
    unittest.main()
