"""Each front end drives the same inquiry: the same rounds and the same bill for each model name."""

import json
import subprocess
import unittest

from chats import send
from cluster import TEST_DEADLINES
from fake_model import verdict
from pages import PagesTest
from programs import PATIENCE_SECONDS, decentctl_json, program

QUESTION = "Which reply is right?"
# The committees of the rounds. Judges give each answer 12 points, so decent-auto asks again.
COMMITTEES = {"decent": [0], "decent-3": [3], "decent-auto": [3, 0]}


class FrontEnds(PagesTest):
    deadlines = TEST_DEADLINES

    @classmethod
    def ask_all(cls):
        for node in range(4):
            cls.models.answer_with(node, f"Reply {node}.")
        cls.models.verdict_of = lambda _, schema, prompt: verdict(schema, prompt, lambda _: 12)
        # A judge tests once whether its server cuts a prompt of this size, which costs more.
        cls.ask("first", QUESTION)

    def at(self):
        return self.cluster.at(self.cluster.nodes[0])

    def over_http(self, path, **body):
        status, _, reply = self.cluster.call("POST", path, body)
        self.assertEqual(status, 200, reply)
        return reply["decent"]["round_id"], reply["decent"]["usage"]["total_tokens"]

    def chat(self, model):
        messages = [{"role": "user", "content": QUESTION}]
        return self.over_http("/v1/chat/completions", model=model, messages=messages)

    def responses(self, model):
        result = self.over_http("/v1/responses", model=model, input=QUESTION)
        stored = self.cluster.call("GET", f"/v1/responses/resp_{result[0]}")[2]
        self.assertEqual(stored["model"], model)
        return result

    def messages(self, model):
        messages = [{"role": "user", "content": QUESTION}]
        return self.over_http("/v1/messages", model=model, messages=messages, max_tokens=100)

    def ask_command(self, model):
        report = decentctl_json("ask", QUESTION, "--model", model, *self.at())
        return report["round_id"], report["usage"]["total_tokens"]

    def mcp(self, model):
        arguments = {"question": QUESTION, "model": model}
        call = {"name": "ask_council", "arguments": arguments}
        request = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call}
        command = [program("decentctl"), "mcp", *map(str, self.at())]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
            server.stdin.write(json.dumps(request).encode() + b"\n")
            server.stdin.flush()
            summary = json.loads(server.stdout.readline())["result"]["structuredContent"]
            server.stdin.close()
            server.wait(PATIENCE_SECONDS)
        return summary["round_id"], summary["total_tokens"]

    def evaluate(self, model):
        file = self.cluster.directory / f"{model}.jsonl"
        file.write_text(json.dumps({"question": QUESTION, "answer": "Reply"}) + "\n")
        arguments = ["evaluate", file, "--model", model, "--instruction", "", *self.at()]
        report = decentctl_json(*arguments)
        calls = len(self.models.requests)
        self.assertEqual(decentctl_json(*arguments)["council"], report["council"])
        self.assertEqual(len(self.models.requests), calls, "a second run asks nothing")
        return None, report["council"]["mean_tokens"]

    def dashboard(self, model):
        page = self.visit("chat")
        link = send(page, QUESTION, model).locator(".summary a[href^='#/rounds/']")
        return link.get_attribute("href").rpartition("/")[2], None

    def test_each_model_name_gives_the_same_rounds_and_the_same_bill(self):
        alice = self.cluster.nodes[0]
        front_ends = [self.chat, self.responses, self.messages, self.ask_command, self.mcp]
        for model, committees in COMMITTEES.items():
            bills = set()
            for ask in [*front_ends, self.evaluate, self.dashboard]:
                with self.subTest(model=model, front_end=ask.__name__):
                    known = {one["id"] for one in self.cluster.rounds(alice)}
                    delivered, tokens = ask(model)
                    stored = [one["id"] for one in self.cluster.rounds(alice)]
                    ids = [one for one in stored if one not in known]
                    self.cluster.wait_decided(ids[0], [alice])
                    reports = [
                        self.cluster.call("GET", f"/v1/rounds/{one}")[2]["decent"]
                        for one in reversed(ids)
                    ]
                    self.assertEqual([report["committee"] for report in reports], committees)
                    paid = sum(report["usage"]["total_tokens"] for report in reports)
                    self.assertIn(delivered, (None, ids[0]))
                    self.assertIn(tokens, (None, paid))
                    bills.add(paid)
            self.assertEqual(len(bills), 1, bills)


if __name__ == "__main__":
    unittest.main()
