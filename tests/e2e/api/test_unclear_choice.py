"""A choice of members that is not understood is an error, and no provider receives the text."""

import json

from exit_statuses import USAGE
from http_cluster import CHAT, CLAUDE_CODE, HttpCluster, error_code
from programs import decentctl
from shared_cluster import SharedCluster

MESSAGES = [{"role": "user", "content": "Why?"}]
BODIES = {
    CHAT: {"model": "decent", "messages": MESSAGES},
    "/v1/responses": {"model": "decent", "input": "Why?"},
    "/v1/responses/compact": {"model": "decent", "input": "Why?"},
    "/v1/messages": {"model": "claude-sonnet-5-5", "max_tokens": 99, "messages": MESSAGES},
    "/v1/rounds": {"question": "Why?"},
    "/v1/judgements": {"question": "Why?", "answers": ["So."]},
}
WRONG_FIELDS = [{"member": "alice"}, {"Members": ["alice"]}, {"extra_body": {"members": ["alice"]}}]


class UnclearChoice(SharedCluster):
    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models)
        cluster.let_clients_ask()
        return cluster

    def setUp(self):
        super().setUp()
        self.models.requests.clear()

    def assert_rejected(self, path, body, code="unsupported_parameter"):
        status, _, reply = self.cluster.call("POST", path, body, **CLAUDE_CODE)
        self.assertEqual((status, self.models.requests), (400, []), (path, body, reply))
        if not path.startswith("/v1/messages"):  # its errors have only a type
            self.assertEqual(error_code(reply), code)

    def call_tool(self, name, arguments, **beside):
        params = {"name": name, "arguments": arguments, **beside}
        line = json.dumps({"id": 1, "method": "tools/call", "params": params})
        return json.loads(decentctl("mcp", *self.cluster.at(), input=line + "\n").stdout)

    def test_each_route_rejects_another_name_or_place(self):
        for path, body in BODIES.items():
            for fields in WRONG_FIELDS:
                self.assert_rejected(path, body | fields)
            for parameters in "members=alice", "drafts=true&member%5B%5D=alice":
                self.assert_rejected(f"{path}?{parameters}", body)
            if "model" not in body:
                self.assert_rejected(path, body | {"modle": "decent:alice"})
                self.assert_rejected(f"{path}?model=decent:alice", body)
        self.assert_rejected("/v1/queries?members=alice", b"")

    def test_other_unknown_fields_are_reported(self):
        schema = {"type": "object", "properties": {"members": {"type": "string"}}}
        own = {
            "members": ["alice"],
            "tools": [{"type": "function", "function": {"name": "f", "parameters": schema}}],
            "tool_choice": "none",
        }
        unknown = {"metadata": {"member": "bob"}, "models": ["bob"], "remember": "members"}
        status, _, reply = self.cluster.call("POST", f"{CHAT}?v=1", BODIES[CHAT] | own | unknown)
        self.assertEqual(status, 200, reply)
        self.assertEqual(reply["decent"]["ignored"], [*unknown, "?v"])

    def test_a_name_of_claude_allows_only_versions(self):
        def named(ending):
            return BODIES["/v1/messages"] | {"model": "claude-sonnet-5-5" + ending}

        for ending in ":alise", ":", ":0:alise", ":0,alice", ":alise,decent", "@alice", " alice":
            self.assert_rejected("/v1/messages", named(ending))
        for ending in "-v1:0", "-v1:0:200k", "-v1:0[1m]", "@20260929", "[1m]", ":decent:alice":
            path = "/v1/messages/count_tokens"
            status, _, reply = self.cluster.call("POST", path, named(ending), **CLAUDE_CODE)
            self.assertEqual(status, 200, (ending, reply))

    def test_mcp_lists_the_arguments(self):
        tools = {"ask_council": {}, "judge": {"answers": ["So."]}}
        for name, more in tools.items():
            for fields in *WRONG_FIELDS, {"modelName": "alice"}:
                result = self.call_tool(name, {"question": "Why?"} | more | fields)["result"]
                self.assertEqual((result["isError"], self.models.requests), (True, []), fields)
                self.assertRegex(result["content"][0]["text"], "question.*model.*members")
        reply = self.call_tool("ask_council", {"question": "Why?"}, members=["alice"])
        self.assertEqual((reply["error"]["code"], self.models.requests), (-32602, []))

        of_n8n = {"sessionId": "1", "action": "sendMessage", "chatInput": "members"}
        reply = self.call_tool("ask_council", {"question": "Why?", "members": ["alice"]} | of_n8n)
        self.assertEqual(reply["result"]["structuredContent"]["ignored"], list(of_n8n))

    def test_mcp_reads_an_empty_list_of_members_as_absent(self):
        arguments = {"question": "Why?", "members": []}
        self.assertFalse(self.call_tool("ask_council", arguments)["result"]["isError"])
        self.assertGreater(len({node for node, _ in self.models.requests}), 1)

    def test_an_editors_dash_is_an_error(self):
        for words in [
            ("ask", "Why?", "\N{EN DASH}m", "alice"),
            ("ask", "\N{EM DASH}members", "alice", "Why?"),
            ("ask", "Why?", "-\N{EN DASH}members=alice"),
            ("ask", "Why?", "-q", "\N{MINUS SIGN}qm", "alice"),
            ("ask", "Why?", "\N{EN DASH}m\N{NO-BREAK SPACE}alice"),
            ("judge", "--answer", "So.", "\N{EM DASH}members=alice"),
        ]:
            decentctl(words[0], *self.cluster.at(), *words[1:], expect=USAGE)
            self.assertEqual(self.models.requests, [], words)

    def test_other_dashes_are_text(self):
        text = ["Is", "\N{EN DASH}", "\N{EN DASH}5", "\N{EM DASH}maybe", "\N{EN DASH}m x"]
        flag = "\N{EN DASH}m"
        at = *self.cluster.at(), "--no-history", "--json", "-m", "alice"
        decentctl("ask", *at, "--system", flag, *text, "--", flag)
        asked = [message["content"] for message in self.models.last_question["messages"]]
        self.assertEqual(asked, [flag, " ".join([*text, flag])])
