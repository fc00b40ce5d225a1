"""The three client formats, through the official packages."""

import base64
import hashlib
import json
import unittest
import unittest.mock

from fake_model import ANSWER, JUDGE
from http_cluster import KEY, HttpClient, HttpCluster, authorized, error_code, question
from picture_files import png
from sdk_clients import MISSING, Messages, data_url, official_clients, user
from shared_cluster import SharedCluster

if not MISSING:
    import anthropic
    import openai

QUESTION = [user("What is 17 + 25?")]
STEP = {"type": "object", "properties": {"number": {"type": "integer"}}}
PICTURE = png()


@unittest.skipIf(MISSING, MISSING)
class Formats(SharedCluster):
    exact_scores = True

    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models)
        cluster.let_clients_ask()
        cluster.require_keys(
            cluster.nodes[0], {KEY: "", "careful": "always_judged=step max_body_bytes=2000"}
        )
        cluster.nodes[1].configure(http={"progress": "true"})
        return cluster

    def setUp(self):
        super().setUp()
        self.clients = official_clients(self.cluster.port, KEY)
        self.chat, self.responses, self.messages = self.clients
        self.ways = [(client, stream) for client in self.clients for stream in (False, True)]

    def all_call(self, number):
        for node in range(4):
            self.models.call_tool(node, "step", number=number)

    def seen(self):
        return [(one["role"], one["content"]) for one in self.models.last_question["messages"]]

    def error_of(self, function, *arguments, **options):
        with self.assertRaises((openai.APIError, anthropic.APIError)) as raised:
            function(*arguments, **options)
        return raised.exception.body.get("error", raised.exception.body)

    def test_a_question_and_a_stream(self):
        self.models.answer_with(0, "The answer of model 0:\u2028中😀\n\ndata: [DONE]")
        for client, stream in self.ways:
            with self.subTest(client.path, stream=stream):
                reply = client.ask(QUESTION, stream, receipt=True, top_k=3)
                self.assertEqual((reply.text, reply.progress), (self.models.answer_of(0), ""))
                report = reply.extras["decent"]
                self.assertEqual(report["ignored"], ["top_k"])
                self.assertTrue(report["judged"] and report["independent_judges"])
                query = base64.b64decode(reply.extras["receipt"]["query"])
                self.assertEqual(hashlib.sha256(query).hexdigest(), report["round_id"])

    def test_repeated_slashes_count_as_one(self):
        def call(method, path, body=None):
            status, _, reply = self.cluster.call(method, path, body, Authorization=f"Bearer {KEY}")
            return status, set(reply)

        for client in self.clients:
            turns = "input" if client is self.responses else "messages"
            body = {"model": "decent:alice", "max_tokens": 2000, turns: QUESTION}
            status, fields = call("POST", "/" + client.path.replace("/", "//"), body)
            self.assertEqual((status, "decent" in fields), (200, True), client.path)
            # An error keeps the form of its API.
            self.assertEqual(call("POST", "/" + client.path, {}), call("POST", client.path, {}))
        for path in "/v1//models", "//v1/models", "/v1/models//decent", "/v1//rounds?limit=1":
            self.assertEqual(call("GET", path)[0], 200, path)
            self.assertEqual(self.cluster.call("GET", path)[0], 401, path)

    def test_a_tool_loop_of_five_steps_that_sends_the_progress_back(self):
        for client in self.clients:
            with self.subTest(client.path):
                conversation = []
                options = {"model": "decent-progress", "tools": [client.tool("step", STEP)]}
                for step in range(5):
                    self.all_call(step)
                    conversation.append(user("Next."))
                    reply = client.ask(conversation, step % 2 == 0, **options)
                    ((call_id, *call),) = reply.calls
                    self.assertEqual(call, ["step", {"number": step}])
                    self.assertEqual("alice" in reply.progress, step % 2 == 0)
                    conversation += [*reply.history, client.result(call_id, f"result {step}")]
                self.assertEqual(client.ask(conversation, **options).text, self.models.answer_of(0))
                self.assertEqual(self.seen()[2::3], [("tool", f"result {i}") for i in range(5)])
                self.assertNotIn("alice", json.dumps(self.models.last_question))

    def test_progress_arrives_before_the_decision_and_has_no_text_of_a_member(self):
        self.models.fail(3, ANSWER, "The answer of model 3, as the cause of a failure")
        with_setting = HttpClient(self.cluster.nodes[1])
        for client in self.clients:
            with self.subTest(client.path):
                for node in range(4):
                    self.models.hold(node, JUDGE)
                connection, stream = with_setting.open(
                    "POST", client.path, question(input="Why?", stream=True, decent=False)
                )
                self.addCleanup(connection.close)
                early = b""
                while not (b"dave has" in early and b"alice has" in early):
                    early += next(stream)
                self.assertNotIn(b"answer of model", early)
                self.models.release()
                rest = stream.read()
                self.assertIn(b"answer of model 0", rest)
                self.assertNotIn(b"answer of model 3", rest)
        self.assertEqual(
            Messages(with_setting.port).ask(QUESTION, True, progress=False).progress, ""
        )

    def test_progress_continues_through_both_rounds_of_decent_auto(self):
        for node in range(4):
            self.models.answer_with(node, f"The answer of model {10 + node}")
        for client in self.clients:
            reply = client.ask(QUESTION, True, "decent-auto-progress")
            self.assertIn("earlier_round", reply.extras["decent"])
            self.assertRegex(reply.progress, "(?s)(has won|is withheld).*has won")
            self.assertEqual(reply.text, self.models.answer_of(0))
            if client is self.responses:
                stored = client.sdk.responses.retrieve(reply.raw.id)
                self.assertEqual(stored.decent["round_id"], reply.extras["decent"]["round_id"])

    def test_equal_calls_need_no_judges_unless_the_request_or_the_key_requires_them(self):
        self.all_call(1)
        options = {"model": "decent-auto", "tools": [self.messages.tool("step", STEP)]}
        before = len(self.models.requests)
        report = self.messages.ask(QUESTION, **options).extras["decent"]
        self.assertEqual([kind for _, kind in self.models.requests[before:]], [ANSWER] * 3)
        expected = {
            "judged": False,
            "robust_score": None,
            "usage_known": True,
            "missing_agents": [],
            "causes": [],
        }
        self.assertEqual({name: report[name] for name in expected}, expected)
        for reply in (
            self.messages.ask(QUESTION, always_judged=["step"], **options),
            Messages(self.cluster.port, "careful").ask(QUESTION, **options),
            self.messages.ask(QUESTION, tools=options["tools"]),
        ):
            self.assertTrue(reply.extras["decent"]["judged"])

    def test_if_all_models_refuse_the_reply_is_a_refusal(self):
        for node in range(4):
            self.models.refuse(node, "17")
        for client, stream in self.ways:
            self.assertTrue(client.ask(QUESTION, stream).refused, (client.path, stream))

    def test_pictures_reach_the_round_as_bytes_only(self):
        self.all_call(1)
        for client in self.clients:
            with self.subTest(client.path):
                picture, tools = [client.picture(data_url(PICTURE))], [client.tool("step", STEP)]
                first = client.ask([user(picture)], tools=tools)
                reply = client.ask(
                    [user(picture), *first.history, client.result(first.calls[0][0], picture)],
                    tools=tools,
                )
                digest = hashlib.sha256(PICTURE).hexdigest()
                self.assertEqual(
                    [(one["message"], one["sha256"]) for one in reply.extras["decent"]["pictures"]],
                    [(0, digest), (2, digest)],
                )
                for url in self.models.url_of(0), data_url(b"<svg/>"), "data:image/png;base64,%":
                    error = self.error_of(client.ask, [user([client.picture(url)])])
                    self.assertEqual(error["code"], "unsupported_parameter")

    def test_the_end_of_a_stream_can_be_longer_than_the_queue_for_slow_clients(self):
        picture = self.messages.picture(data_url(png(8_000, 3_500, level=0)))
        reply = self.messages.ask([user([picture])], True, "decent-1", receipt=True)
        self.assertGreater(len(reply.extras["receipt"]["query"]), 4 << 20)

    def test_a_response_continues_with_its_input_but_without_its_instructions(self):
        first = self.responses.ask(
            [{"role": "developer", "content": "Rule"}, user("One")], instructions="Älter\n\nOld"
        )
        turns = [("user", "One"), ("assistant", first.text), ("user", "Two")]
        for instructions, system in ("New", "New\n\nRule"), (None, "Rule"):
            self.responses.ask("Two", previous_response_id=first.raw.id, instructions=instructions)
            self.assertEqual(self.seen(), [("system", system), *turns])

    def test_responses_and_their_items_are_found_by_their_ids(self):
        self.all_call(7)
        tools = [self.responses.tool("step", STEP)]
        first = self.responses.ask(QUESTION, True, tools=tools, instructions="Old", progress=True)
        stored = self.responses.sdk.responses.retrieve(first.raw.id)
        self.assertEqual(
            (stored.instructions, stored.tools[0].parameters, stored.output[0].call_id),
            ("Old", STEP, first.calls[0][0]),
        )
        items = [{"type": "item_reference", "id": item.id} for item in first.history]
        items = [*QUESTION, *items, self.responses.result(first.calls[0][0], "done")]
        second = self.responses.ask(items, tools=tools)
        self.responses.ask([*items, {"id": second.history[0].id}, user("More")], tools=tools)
        self.assertEqual(self.seen()[2:4], [("tool", "done"), ("assistant", second.text)])
        for unknown in "x", "msg_" + "0" * 64, stored.output[0].id + "1":
            self.assertEqual(
                self.error_of(self.responses.ask, [{"id": unknown}])["code"], "item_not_found"
            )
        error = self.error_of(self.responses.sdk.responses.retrieve, "resp_" + "0" * 64)
        self.assertEqual(error["code"], "response_not_found")

    def test_errors_have_anthropics_form_on_its_routes(self):
        for node in range(4):
            self.models.fail(node, ANSWER)
        for kind, key, options in [
            ("authentication_error", "wrong", {}),
            ("not_found_error", KEY, {"model": "gpt-4o"}),
            ("invalid_request_error", KEY, {"max_tokens": 0}),
            ("request_too_large", "careful", {"system": "x" * 2000}),
            ("api_error", KEY, {"model": "claude-decent"}),
            ("api_error", KEY, {"stream": True}),
        ]:
            error = self.error_of(Messages(self.cluster.port, key).ask, QUESTION, **options)
            self.assertEqual(error["type"], kind)
        status, _, body = self.cluster.call("GET", "/v1/messages", **authorized(KEY))
        self.assertEqual((status, body["type"]), (405, "error"))
        body = self.cluster.call("POST", self.chat.path, question(), x_api_key=KEY)[2]
        self.assertEqual((list(body), error_code(body)), (["error"], "invalid_api_key"))

    def assert_streams_raise(self, code, messages=lambda _: QUESTION, **options):
        """Each package has a plain stream, and a helper that collects the reply."""
        for client in self.clients:
            tools = [client.tool("step", STEP)]
            for read, progress in (client.read_events, False), (client.ask, True):
                with self.subTest(code, path=client.path, progress=progress):
                    body = {"stream": True, "progress": progress, "tools": tools, **options}
                    with self.assertRaises((openai.APIError, anthropic.APIError)) as raised:
                        read(messages(client), **body)
                    error = raised.exception
                    self.assertEqual(getattr(error, "status_code", 200), 200)
                    self.assertEqual(error.body.get("error", error.body)["code"], code)

    def test_each_stream_raises_a_refusal(self):
        self.assert_streams_raise("low_confidence", min_confidence="high", model="decent-1")
        for node in range(4):
            self.models.answer_with(node, "A poor text.")
        self.assert_streams_raise("low_confidence", decent=False)
        for node in range(4):
            self.models.call_tool(node, "step", command="rm -r /")
        self.assert_streams_raise("tool_call_rejected")

    def test_each_stream_raises_a_cancellation(self):
        def cancel(*_):
            newest = self.cluster.call("GET", "/v1/rounds?limit=1", **authorized(KEY))[2]["data"][0]
            self.cluster.call("POST", f"/v1/rounds/{newest['id']}/cancel", **authorized(KEY))

        with unittest.mock.patch.object(self.models, "observe", cancel):
            self.assert_streams_raise("cancelled")

    def test_each_stream_raises_the_failure_of_its_round(self):
        def with_picture(client):
            return [user([client.picture(data_url(PICTURE))])]

        for code, words in (
            ("too_few_answers", "the model is down"),
            ("context_length_exceeded", "prompt is too long"),
            ("unsupported_parameter", "unsupported image format"),
        ):
            for node in range(4):
                self.models.fail(node, ANSWER, words)
            self.assert_streams_raise(code, with_picture)

    def test_anthropics_client_lists_models_and_counts_tokens_without_a_round(self):
        sdk, before = self.messages.sdk, len(self.models.requests)
        self.assertEqual(
            [model.id for model in sdk.models.list()],
            [model.id for model in self.chat.sdk.models.list()],
        )
        count = sdk.beta.messages.count_tokens(model="decent", messages=[user("word " * 1000)])
        self.assertTrue(1000 <= count.input_tokens <= 2000, count)
        self.assertEqual(len(self.models.requests), before)


if __name__ == "__main__":
    unittest.main()
