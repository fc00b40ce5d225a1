"""The parts of an agent's request reach the models, and the reply has the expected form."""

import gzip
import json
import unittest
import zlib

from fake_model import text_of
from http_cluster import CHAT, HttpCluster, error_code, events, question
from picture_files import png
from sdk_clients import MISSING, data_url, official_clients, user
from shared_cluster import SharedCluster

RESPONSES, COMPACT = "/v1/responses", "/v1/responses/compact"
PATCH = '*** Begin Patch\n*** Add File: a.txt\n+"é" \\n\n*** End Patch'
GRAMMAR = {"syntax": "lark", "definition": "start: begin_patch hunk+ end_patch"}
APPLY_PATCH = {"type": "custom", "name": "apply_patch", "format": {"type": "grammar", **GRAMMAR}}
TRIGGER = {"type": "compaction_trigger"}
UNIT = {
    "type": "object",
    "properties": {"unit": {"type": "string", "enum": ["celsius", "fahrenheit"]}},
    "required": ["unit"],
    "additionalProperties": False,
}
WORK = [
    {"role": "developer", "content": "Rule"},
    user("Task"),
    {"type": "function_call", "call_id": "a", "name": "read", "arguments": "{}"},
    {"type": "function_call_output", "call_id": "a", "output": "A long file"},
]


@unittest.skipIf(MISSING, MISSING)
class OneNode(SharedCluster):
    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models, n=1)
        cluster.let_clients_ask()
        return cluster

    def setUp(self):
        super().setUp()
        self.clients = official_clients(self.cluster.port)
        self.chat, self.responses, self.messages = self.clients

    def seen(self):
        return [(one["role"], text_of(one)) for one in self.models.last_question["messages"]]

    def offered(self):
        functions = [tool["function"] for tool in self.models.last_question.get("tools", [])]
        return {function["name"]: function for function in functions}

    def earlier_call(self):
        (call,) = (
            call["function"]
            for message in self.models.last_question["messages"]
            for call in message.get("tool_calls", [])
        )
        return call["name"], json.loads(call["arguments"])

    def assert_rejected(self, path, body, status, code, **headers):
        before = len(self.models.requests)
        got, reply_headers, reply = self.cluster.call("POST", path, body, **headers)
        self.assertEqual((got, error_code(reply)), (status, code), reply)
        self.assertEqual(len(self.models.requests), before)
        return reply_headers


class Parameters(OneNode):
    def test_each_form_of_thinking_reaches_the_model_on_each_route(self):
        google = {"google": {"thinking_config": {"thinking_budget": 20_000}}}
        for number, (body, effort) in enumerate(
            [
                ({"thinking": {"type": "adaptive"}}, "high"),
                ({"thinking": {"type": "enabled"}}, "medium"),
                ({"thinking": {"type": "enabled", "budget_tokens": 1024}}, "low"),
                ({"thinking": {"type": "adaptive"}, "output_config": {"effort": "low"}}, "low"),
                ({"reasoning": {"enabled": True}}, "medium"),
                ({"reasoning": {"max_tokens": 20_000}}, "high"),
                ({"chat_template_kwargs": {"enable_thinking": False}}, "none"),
                ({"enable_thinking": True, "thinking_budget": 100}, "low"),
                ({"think": "high"}, "high"),
                ({"extra_body": google}, "high"),
            ]
        ):
            with self.subTest(body):
                reply = self.clients[number % 3].ask([user("Why?")], **body)
                self.assertEqual(self.models.last_question.get("reasoning_effort"), effort)
                self.assertNotIn("ignored", reply.extras["decent"])

    def test_disabled_thinking_decides_before_a_level(self):
        body = {"thinking": {"type": "disabled"}, "output_config": {"effort": "high"}}
        report = self.messages.ask([user("Why?")], **body).extras["decent"]
        self.assertEqual(self.models.last_question["reasoning_effort"], "none")
        self.assertEqual(report["ignored"], ["output_config.effort"])

    def test_the_conversation_can_change_the_effort_and_the_format(self):
        text = {"format": {"type": "json_schema", "name": "a", "schema": {"type": "object"}}}
        update = {"type": "configuration_update", "reasoning": {"effort": "high"}, "text": text}
        self.responses.ask([update, user("Why?")], reasoning={"effort": "low"})
        sent = self.models.last_question
        self.assertEqual(sent["reasoning_effort"], "high")
        self.assertEqual(sent["response_format"]["type"], "json_schema")
        self.messages.ask([{"role": "system", "output_config": {"effort": "low"}}, user("Why?")])
        self.assertEqual(self.models.last_question["reasoning_effort"], "low")

    def test_a_compressed_body_gets_415(self):
        body = json.dumps(question()).encode()
        for path, name, packed in (
            (CHAT, "gzip", gzip.compress(body)),
            ("/v1/messages", "deflate", zlib.compress(body)),
            (RESPONSES, "zstd", b"\x28\xb5\x2f\xfd" + body),
        ):
            code = "unsupported_media_type"
            headers = self.assert_rejected(path, packed, 415, code, Content_Encoding=name)
            self.assertEqual(headers["Accept-Encoding"], "identity")
        for name in "identity", "utf-8":
            self.assertEqual(self.cluster.call("POST", CHAT, body, Content_Encoding=name)[0], 200)


class Tools(OneNode):
    def test_a_value_outside_the_enum_of_a_strict_tool_reaches_no_client(self):
        for client in self.clients:
            tool = client.tool("weather", UNIT)
            tool.get("function", tool)["strict"] = True
            self.models.call_tool(0, "weather", unit="Centigrade")
            # The member asks again, and its model then replies with a text.
            self.assertEqual(client.ask([user("Warm?")], tools=[tool]).calls, [], client.path)
            self.models.call_tool(0, "weather", unit="celsius")
            calls = client.ask([user("Warm?")], tools=[tool]).calls
            self.assertEqual(calls[0][2], {"unit": "celsius"})
            self.assertTrue(self.offered()["weather"]["strict"])

    def test_a_custom_tool_in_responses(self):
        self.models.call_tool(0, "apply_patch", input=PATCH)
        for stream in False, True:
            first = self.responses.ask([user("Edit.")], stream, tools=[APPLY_PATCH])
            (call,) = first.history
            self.assertEqual(
                (call.type, call.name, call.input), ("custom_tool_call", "apply_patch", PATCH)
            )
            self.assertIn(GRAMMAR["definition"], self.offered()["apply_patch"]["description"])
        self.assertEqual(self.responses.sdk.responses.retrieve(first.raw.id).output[0].input, PATCH)
        result = {"type": "custom_tool_call_output", "call_id": call.call_id, "output": "Done."}
        for item in call, {"type": "item_reference", "id": call.id}:
            self.responses.ask([user("Edit."), item, result], tools=[APPLY_PATCH])
            self.assertEqual(self.earlier_call(), ("apply_patch", {"input": PATCH}))

    def test_a_custom_tool_in_a_chat_with_and_without_the_inner_object(self):
        self.models.call_tool(0, "apply_patch", input=PATCH)
        inner = {"name": "apply_patch", "format": {"type": "grammar", "grammar": GRAMMAR}}
        for tool, kind, member in (
            ({"type": "custom", "custom": inner}, "custom", "input"),
            (APPLY_PATCH, "function", "arguments"),
        ):
            reply = self.cluster.chat("Edit.", tools=[tool], tool_choice=tool)[2]
            message = reply["choices"][0]["message"]
            (call,) = message["tool_calls"]
            self.assertEqual(call["type"], kind)
            self.assertEqual(call[kind], {"name": "apply_patch", member: PATCH})
            self.assertIn(GRAMMAR["definition"], self.offered()["apply_patch"]["description"])
            self.cluster.chat("Edit.", message, self.chat.result(call["id"], "Done."), tools=[tool])
            self.assertEqual(self.earlier_call(), ("apply_patch", {"input": PATCH}))

    def test_tools_that_openai_defines_and_the_client_runs(self):
        exited = [{"stdout": "Done.", "stderr": "", "outcome": {"type": "exit", "exit_code": 0}}]
        operation = {"type": "create_file", "path": "a", "diff": "+a"}
        for kind, member, arguments, output in (
            ("apply_patch", "operation", operation, "Done."),
            ("shell", "action", {"commands": ["ls"]}, exited),
            ("local_shell", "action", {"command": ["ls"]}, "Done."),
        ):
            with self.subTest(kind):
                self.models.call_tool(0, kind, **arguments)
                options = {"tools": [{"type": kind}]}
                choice = "required" if kind == "local_shell" else {"type": kind}
                reply = self.responses.ask([user("Go.")], True, tool_choice=choice, **options)
                (call,) = reply.history
                item = call.to_dict()
                self.assertEqual(item["type"], f"{kind}_call")
                self.assertLessEqual(arguments.items(), item[member].items())
                result = {"type": f"{kind}_call_output", "call_id": call.call_id, "output": output}
                self.responses.ask([user("Go."), item, result], **options)
                self.assertEqual(self.earlier_call(), (kind, item[member]))
                self.assertIn("Done.", self.seen()[-1][1])
        hosted = {"type": "shell", "environment": {"type": "container_auto"}}
        self.models.reset()
        own = {"type": "function", "name": "wait", "parameters": {"type": "object"}}
        report = self.responses.ask([user("Go.")], tools=[hosted, own]).extras["decent"]
        self.assertEqual((report["ignored"], list(self.offered())), (["tools[shell]"], ["wait"]))

    def test_tools_that_anthropic_defines_and_the_client_runs(self):
        tools = [
            {"type": "bash_20250124", "name": "bash"},
            {"type": "text_editor_20250429", "name": "str_replace_editor"},
            {"type": "text_editor_20250728", "name": "str_replace_based_edit_tool"},
            {"type": "memory_20250818", "name": "memory"},
        ]
        self.models.call_tool(0, "bash", command="ls")
        reply = self.messages.ask([user("Go.")], tools=tools)
        self.assertEqual([call[1:] for call in reply.calls], [("bash", {"command": "ls"})])
        for tool in tools:
            self.assertIn("command", self.offered()[tool["name"]]["parameters"]["properties"])

    def test_items_add_tools(self):
        group = {"type": "namespace", "name": "functions", "description": "Of the agent"}
        search = {"type": "tool_search", "execution": "client", "parameters": {"type": "object"}}
        tools = [{**group, "tools": [{"type": "custom", "name": "exec"}]}, search]
        items = [{"type": "additional_tools", "role": "developer", "tools": tools}, user("Go.")]
        self.models.call_tool(0, "functions__exec", input="1 + 1")
        (call,) = self.responses.ask(items).history
        self.assertEqual((call.namespace, call.name, call.input), ("functions", "exec", "1 + 1"))
        self.assertIn(group["description"], self.offered()["functions__exec"]["description"])
        self.models.call_tool(0, "tool_search", query="mail")
        (call,) = self.responses.ask(items, True).history
        self.assertEqual(
            (call.type, call.execution, call.arguments),
            ("tool_search_call", "client", {"query": "mail"}),
        )
        found = [self.responses.tool("mail", UNIT), tools[0]]
        result = {"type": "tool_search_output", "call_id": call.call_id, "tools": found}
        self.responses.ask([*items, call, result])
        self.assertEqual(list(self.offered()), ["functions__exec", "tool_search", "mail"])
        self.assertEqual(self.seen()[-1][0], "tool")
        self.assertIn("mail", self.seen()[-1][1])


class Items(OneNode):
    def test_the_task_of_an_agent_reaches_the_model(self):
        def message(task):
            parts = [
                {"type": "input_text", "text": "Payload:"},
                {"type": "encrypted_content", "encrypted_content": task},
            ]
            return {"type": "agent_message", "author": "/a", "recipient": "/b", "content": parts}

        self.responses.ask([message("Count the files.")])
        ((role, text),) = self.seen()
        self.assertEqual(role, "user")
        self.assertRegex(text, "(?s)/a.*/b.*Payload:\nCount the files.")
        encrypted = {"model": "decent", "input": [message("gAAAAABo")]}
        self.assert_rejected(RESPONSES, encrypted, 400, "unsupported_parameter")

    def test_a_result_without_a_call_reaches_the_model_as_a_result(self):
        event = {"type": "function_call_output", "namespace": "app", "name": "tick"}
        self.responses.ask([user("Wait."), {**event, "output": "One"}, {**event, "output": "Two"}])
        self.assertEqual(self.seen()[2::2], [("tool", "One"), ("tool", "Two")])


class Compaction(OneNode):
    def check_summary_replaces_the_work(self, *before):
        *kept, (role, summary), last = self.seen()
        self.assertEqual((kept, role, last), (list(before), "user", ("user", "Next")))
        self.assertIn(self.models.answer_of(0), summary)

    def test_the_route_returns_the_input_of_the_next_request(self):
        picture = self.responses.picture(data_url(png()))
        parts = [{"type": "input_text", "text": text} for text in ("See", "it")]
        parts.insert(1, picture)
        body = {"model": "decent", "instructions": "Old", "input": [*WORK, user(parts)]}
        status, _, reply = self.cluster.call("POST", COMPACT, body)
        self.assertEqual((status, reply.get("object")), (200, "response.compaction"), reply)
        self.assertIn(("tool", "A long file"), self.seen())
        types = [item["type"] for item in reply["output"]]
        self.assertEqual(types, ["message"] * 3 + ["compaction"])
        kept = reply["output"][2]["content"]
        self.assertEqual([part.get("text") for part in kept], ["See", None, "it"])
        self.assertEqual(kept[1]["image_url"], data_url(png()))
        # A second compaction replaces the first summary.
        self.models.answer_with(0, "The answer of model 0, again.")
        body = {"model": "decent", "input": [*reply["output"][:2], reply["output"][-1]]}
        output = self.cluster.call("POST", COMPACT, body)[2]["output"]
        self.responses.ask([*output, user("Next")])
        self.check_summary_replaces_the_work(("system", "Rule"), ("user", "Task"))

    def test_a_trigger_gives_one_item_and_no_call(self):
        for stream in False, True:
            reply = self.responses.ask([*WORK, TRIGGER], stream, tools=[APPLY_PATCH])
            (item,) = reply.history
            self.assertEqual(item.type, "compaction")
            self.assertEqual(self.models.last_question["tool_choice"], "none")
        stored = self.responses.sdk.responses.retrieve(reply.raw.id)
        self.assertEqual(stored.output[0].encrypted_content, item.encrypted_content)
        for same in item, {"id": item.id}, {**item.to_dict(), "type": "compaction_summary"}:
            self.responses.ask([same, user("Next")])
            self.check_summary_replaces_the_work()
        self.responses.ask("Next", previous_response_id=reply.raw.id)
        self.check_summary_replaces_the_work(("system", "Rule"), ("user", "Task"))

    def test_a_refusal_is_no_summary(self):
        self.models.refuse(0, "Task")
        body = {"model": "decent", "input": WORK}
        status, _, reply = self.cluster.call("POST", COMPACT, body)
        self.assertEqual((status, error_code(reply)), (502, "compaction_failed"))
        body = {"model": "decent", "input": [*WORK, TRIGGER], "stream": True}
        *_, error, last = events(self.cluster.call("POST", RESPONSES, body)[2].decode())
        self.assertEqual(error_code(json.loads(error["data"])), "compaction_failed")
        self.assertEqual(error_code(json.loads(last["data"])["response"]), "server_error")

    def test_wrong_compactions_cost_nothing(self):
        foreign = {"type": "compaction", "encrypted_content": "gAAAAABo"}
        for path, items, code in (
            (RESPONSES, [foreign, user("Next")], "unsupported_parameter"),
            (RESPONSES, [TRIGGER, user("Next")], "invalid_value"),
            (COMPACT, [], "invalid_value"),
        ):
            self.assert_rejected(path, {"model": "decent", "input": items}, 400, code)


if __name__ == "__main__":
    unittest.main()
