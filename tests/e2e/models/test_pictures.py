"""Pictures in councils whose members do not all see them."""

import json
import unittest

from fake_model import ANSWER, JUDGE, tool_call
from http_cluster import CHAT, KEY, authorized
from picture_files import png
from provider_rules import PROVIDERS
from sdk_clients import data_url, user
from test_providers import PICTURE, SCHEMA, Council

SEEING, BLIND = list(PROVIDERS)[6:8]
URL = data_url(PICTURE)


def after_screenshot(client):
    """A conversation that ends with a picture in a result, and its tools."""
    messages, tools = [user("Look.")], [client.tool("step", SCHEMA)]
    reply = client.ask(messages, tools=tools, wait_for_all=True)
    return [
        *messages,
        *reply.history,
        client.result(reply.calls[0][0], [client.picture(URL)]),
    ], tools


class OneBlindMember(Council):
    names = (SEEING, SEEING, SEEING, BLIND)

    def test_it_abstains_for_each_new_picture(self):
        for client in self.clients:
            messages, tools = after_screenshot(client)
            self.models.reset()
            self.ask(client, messages, members=3, tools=tools)
            self.ask(client, [user([client.picture(URL)]), user("What is it?")], members=3)
            self.assertEqual(self.models.bodies[3, ANSWER] + self.models.bodies[3, JUDGE], [])

    def test_a_round_that_is_not_awaited_keeps_the_picture_of_its_question(self):
        chat = self.clients[0]
        step = [user("Look."), tool_call("step", "{}"), chat.result("call_1", "Done.")]
        body = {"messages": [*step, user([chat.picture(URL)])], "wait_for_all": True}
        _, _, begun = self.cluster.call("POST", "/v1/rounds", body, **authorized(KEY))
        self.cluster.wait_decided(begun["id"])
        self.assertIn(URL, json.dumps(self.models.bodies[0, ANSWER][-1]))

    def test_it_cannot_remove_a_picture_alone(self):
        messages, tools = after_screenshot(self.clients[0])
        self.models.mishaps[0, JUDGE] = [401]
        with self.assertRaises(Exception) as failed:
            self.clients[0].ask(messages, tools=tools, wait_for_all=True)
        self.assertEqual(failed.exception.code, "too_few_sheets")

    def test_a_server_with_a_limit_still_gets_the_newest_picture(self):
        chat, newest = self.clients[0], data_url(png(2, 2))
        for kind in ANSWER, JUDGE:
            self.models.mishaps[0, kind] = [
                (400, {"message": "At most 1 image(s) may be provided"})
            ]
        messages = [user([chat.picture(URL)]), {"role": "assistant", "content": "A cat."}]
        self.ask(chat, [*messages, user([chat.picture(newest)])], members=3)
        for kind in ANSWER, JUDGE:
            sent = json.dumps(self.models.bodies[0, kind][-1])
            self.assertEqual((sent.count("data:image"), sent.count(newest)), (1, 1))


class TwoBlindMembers(Council):
    names = (SEEING, SEEING, BLIND, BLIND)

    def test_an_agent_continues_with_a_note_and_the_whole_bill(self):
        for client in self.clients:
            messages, tools = after_screenshot(client)
            for stream in False, True:
                self.models.reset()
                reply = self.ask(client, messages, tools=tools, stream=stream)
                report = reply.extras["decent"]
                self.assertIn("pictures", report["ignored"])
                if client.path == "/v1/responses":
                    stored = client.sdk.responses.retrieve(reply.raw.id)
                    self.assertEqual(stored.decent["round_id"], report["round_id"])
                self.assertEqual(report["usage"]["total_tokens"], self.models.bill["tokens"])

    def test_a_question_about_a_picture_is_rejected_and_the_chat_can_go_on(self):
        messages = [user([self.clients[0].picture(URL)])]
        marked = self.clients[0].picture(URL) | {"cache_control": {"type": "ephemeral"}}
        for asked in messages, [user([marked, {"type": "text", "text": "What is it?"}])]:
            body = {"model": "decent", "messages": asked, "wait_for_all": True}
            status, _, reply = self.cluster.call("POST", CHAT, body, **authorized(KEY))
            self.assertEqual((status, reply["error"]["code"]), (400, "unsupported_parameter"))
        for earlier in messages[0], user([marked]):
            reply = self.clients[0].ask([earlier, user("Then guess.")], model="decent-auto")
            self.assertIn(reply.text, map(self.models.answer_of, range(4)))


class TextCouncil(TwoBlindMembers):
    names = (BLIND,) * 4

    def test_a_round_that_is_not_awaited_has_notes_at_the_places_of_the_pictures(self):
        chat = self.clients[0]
        parts = [
            chat.picture(URL) if one == "." else {"type": "text", "text": one} for one in "a.b..c"
        ]
        messages = [user("Look."), tool_call("step", "{}"), chat.result("call_1", parts)]
        body = {"messages": messages, "wait_for_all": True}
        _, _, begun = self.cluster.call("POST", "/v1/rounds", body, **authorized(KEY))
        self.cluster.wait_decided(begun["id"])
        sent = self.models.bodies[0, ANSWER][-1]["messages"][-1]["content"]
        self.assertRegex(sent, r"^a(\[.+\])\nb\1\1\nc$")


if __name__ == "__main__":
    unittest.main()
