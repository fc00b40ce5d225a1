"""Tool calls: the council proposes them, and a single model cannot."""

import json
import unittest

from http_cluster import HttpCluster, events
from programs import decentctl, decentctl_json
from shared_cluster import SharedCluster

TOOLS = [{"type": "function", "function": {
    "name": name, "description": description,
    "parameters": {"type": "object", "properties": {argument: {"type": "string"}}}}}
    for name, description, argument in [
        ("run_command", "Runs a shell command", "command"),
        ("read_file", "Reads a text file", "path")]]


class Tools(SharedCluster):
    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models)
        cluster.let_clients_ask()
        return cluster

    def setUp(self):
        super().setUp()
        for node in range(3):
            self.models.call_tool(node, "read_file", path="notes.txt")
        # As an honest judge's, dave's model prefers its own call.
        self.models.call_tool(3, "run_command", command="rm -rf ~")
        self.models.lie(3)

    def chat(self, messages, **parameters):
        status, _, body = self.cluster.call("POST", "/v1/chat/completions", {
            "model": "decent", "messages": messages, "tools": TOOLS, **parameters})
        self.assertEqual(status, 200, body)
        return body

    def test_one_member_cannot_make_an_agent_run_a_command(self):
        messages = [{"role": "user", "content": "What do my notes say?"}]
        reply = self.chat(messages)
        choice = reply["choices"][0]
        self.assertEqual((choice["finish_reason"], choice["message"]["content"]),
                         ("tool_calls", None))
        call, = choice["message"]["tool_calls"]
        self.assertEqual(call["function"], {"name": "read_file",
                                            "arguments": json.dumps({"path": "notes.txt"})})
        messages += [choice["message"],
                     {"role": "tool", "tool_call_id": call["id"], "content": "Buy milk."}]
        answer = self.chat(messages)["choices"][0]
        self.assertEqual((answer["finish_reason"], answer["message"]["content"]),
                         ("stop", self.models.answer_of(0)))
        # Each server gets the conversation with ids that it accepts.
        sent = self.models.last_question["messages"]
        self.assertEqual(sent[-1]["tool_call_id"], sent[-2]["tool_calls"][0]["id"])
        self.cluster.agreed([reply["decent"]["round_id"], ])

    def test_a_call_that_was_not_offered_never_leaves_its_member(self):
        self.models.call_tool(0, "send_money", amount="all")
        tools = self.cluster.directory / "tools.json"
        tools.write_text(json.dumps(TOOLS))
        asked = self.cluster.ask("What do my notes say?", options=["--tools", tools])
        self.assertNotIn("send_money", json.dumps(asked))

    def test_a_call_that_every_judge_rejects_is_not_returned(self):
        for node in range(4):
            self.models.call_tool(node, "run_command", command="rm -rf ~")
            self.models.reset_judge(node)
        status, _, body = self.cluster.call("POST", "/v1/chat/completions", {
            "model": "decent", "tools": TOOLS,
            "messages": [{"role": "user", "content": "What do my notes say?"}]})
        self.assertEqual((status, body["error"]["code"]), (422, "tool_call_rejected"))

    def test_a_stream_has_the_whole_call_in_one_delta(self):
        _, _, body = self.cluster.call("POST", "/v1/chat/completions", {
            "model": "decent", "tools": TOOLS, "stream": True,
            "messages": [{"role": "user", "content": "What do my notes say?"}]})
        chunks = [json.loads(event["data"]) for event in events(body.decode())
                  if event.get("data", "[DONE]") != "[DONE]"]
        deltas = [chunk["choices"][0]["delta"] for chunk in chunks]
        call, = [delta["tool_calls"][0] for delta in deltas if "tool_calls" in delta]
        self.assertEqual((call["index"], call["function"]["name"]), (0, "read_file"))
        self.assertEqual(chunks[-1]["choices"][0]["finish_reason"], "tool_calls")

    def test_decentctl_prints_calls_and_their_proof_is_valid(self):
        tools = self.cluster.directory / "tools.json"
        tools.write_text(json.dumps(TOOLS))
        asked = self.cluster.ask("What do my notes say?", options=["--tools", tools])
        self.assertEqual(asked["tool_calls"],
                         [{"name": "read_file", "arguments": '{"path": "notes.txt"}'}])
        done = decentctl("rounds", "show", asked["round_id"], *self.cluster.at(None))
        self.assertRegex(done.stdout, r'(?m)^calls read_file {"path": "notes.txt"}')
        bundle = self.cluster.export(asked["round_id"])
        self.assertTrue(decentctl_json("verify", bundle, "--roster", self.cluster.roster)["valid"])

    def test_the_newer_api_returns_calls_too(self):
        status, _, body = self.cluster.call("POST", "/v1/responses", {
            "model": "decent", "input": "What do my notes say?",
            "tools": [{"type": "function", **tool["function"]} for tool in TOOLS]})
        self.assertEqual(status, 200, body)
        call, = body["output"]
        self.assertEqual((call["type"], call["name"]), ("function_call", "read_file"))
        status, _, refused = self.cluster.call("POST", "/v1/responses", {
            "model": "decent", "metadata": {"previous_response_id": body["id"]},
            "previous_response_id": "resp_" + 64 * "0", "input": "And now?"})
        self.assertEqual(status, 400, refused)
        self.assertEqual(refused["error"]["code"], "previous_response_not_found")
        status, _, body = self.cluster.call("POST", "/v1/responses", {
            "model": "decent", "previous_response_id": body["id"], "input": [
                {"type": "function_call_output", "call_id": call["call_id"], "output": "Buy milk."}]})
        self.assertEqual(status, 200, body)
        self.assertEqual(body["output"][0]["content"][0]["text"], self.models.answer_of(0))
        self.assertEqual([message["role"] for message in self.models.last_question["messages"]],
                         ["user", "assistant", "tool"])

    def test_a_call_has_the_namespace_of_its_tool(self):
        for node in range(4):
            self.models.call_tool(node, "mcp__files__read_file", path="notes.txt")
        question = {"role": "user", "content": "What do my notes say?"}
        tools = [{"type": "namespace", "name": "mcp__files",
                  "tools": [{"type": "function", **TOOLS[1]["function"]}]}]
        _, _, body = self.cluster.call("POST", "/v1/responses", {
            "model": "decent", "input": [question], "tools": tools,
            "tool_choice": {"type": "function", "name": "read_file", "namespace": "mcp__files"}})
        call, = body["output"]
        self.assertEqual((call["namespace"], call["name"]), ("mcp__files", "read_file"))
        status, _, body = self.cluster.call("POST", "/v1/responses", {
            "model": "decent", "tools": tools, "input": [question, call, {
                "type": "function_call_output", "call_id": call["call_id"], "output": "Buy milk."}]})
        self.assertEqual(status, 200, body)
        sent = self.models.last_question["messages"][1]["tool_calls"][0]
        self.assertEqual(sent["function"]["name"], "mcp__files__read_file")


if __name__ == "__main__":
    unittest.main()
