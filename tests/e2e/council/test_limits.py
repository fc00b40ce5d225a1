"""Requests and model replies at the limits of LIMITS.md, and beyond them."""

import gzip
import itertools
import json
import time
import unittest

from canned_server import canned_server
from fake_model import FakeModel, marks, text_of
from http_cluster import CHAT, HttpCluster, error_code, question
from programs import MAX_DATA_BYTES, wait_until
from shared_cluster import SharedCluster

KIB, MIB = 1 << 10, 1 << 20


def nested(levels):
    return json.loads("[" * levels + "]" * levels)


def members(count, value=0):
    return {f"m{i}": value for i in range(count)}


def tool(name="f", **properties):
    parameters = {"type": "object", "properties": properties}
    return {"type": "function", "function": {"name": name, "parameters": parameters}}


def with_format(value):
    return question(response_format={"type": "json_object", "more": value})


def after_calls(*ids):
    calls = [{"id": id_, "function": {"name": "f", "arguments": "{}"}} for id_ in ids]
    results = [{"role": "tool", "tool_call_id": id_, "content": "Done."} for id_ in ids]
    return question("Go.", {"role": "assistant", "tool_calls": calls}, *results)


def completion(text="Yes.", **fields):
    message = {"role": "assistant", "content": text}
    return {"choices": [{"message": message, "finish_reason": "stop"}], **fields}


class Requests(SharedCluster):
    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models, n=1)
        cluster.let_clients_ask()
        return cluster

    def check(self, limit, body_of, path=CHAT):
        for size, expected in (limit + 1, 400), (limit, 200):
            with self.subTest(size=size):
                status, _, reply = self.cluster.call("POST", path, body_of(size))
                self.assertEqual(status, expected, str(reply)[:300])

    def test_json_of_a_body(self):
        self.check(66, lambda n: question(ignored=nested(n - 1)))
        self.check(1000, lambda n: question(ignored=members(n)))

    def test_size_of_a_question(self):
        self.check(16_384, lambda n: question(*["Continue."] * n))
        self.assertEqual(
            error_code(self.cluster.chat("a" * 16 * MIB)[2]), "context_length_exceeded"
        )

    def test_ignored_names(self):
        self.assertEqual(len(self.cluster.chat(**members(65, 1))[2]["decent"]["ignored"]), 64)

    def test_a_cache_key(self):
        for size, kept in (64, True), (65, False):
            reply = self.cluster.chat(prompt_cache_key="k" * size)[2]
            proof = self.cluster.export(reply["decent"]["round_id"]).read_bytes()
            self.assertEqual(b"k" * 64 in proof, kept)

    def test_stop_strings(self):
        self.check(16, lambda n: question(stop=list(members(n))))

    def test_size_of_a_schema(self):
        self.check(65, lambda n: with_format(nested(n - 1)))
        self.check(5000, lambda n: with_format([members(1)] * (n - 2)))

    def test_offered_tools(self):
        self.check(512, lambda n: question(tools=[tool(name) for name in members(n)]))
        self.check(128, lambda n: question(tools=[tool("f" * n)]))
        self.check(
            32,
            lambda n: question(
                tools=[tool(**members(n, {"type": "string"}))],
                prose_arguments=[f"f.{name}" for name in members(n)],
            ),
        )

    def test_wildcards_of_a_policy(self):
        self.check(64, lambda n: question(tools=[tool()], require_agreed=["*" * n]))

    def test_earlier_tool_calls(self):
        self.check(128, lambda n: after_calls(*members(n)))

    def test_ids_of_tool_calls(self):
        for size in 256, 257:
            self.assertEqual(self.cluster.call("POST", CHAT, after_calls("i" * size))[0], 200)
            _, calling, result = self.models.last_question["messages"]
            self.assertEqual(calling["tool_calls"][0]["id"], result["tool_call_id"])
            self.assertLessEqual(len(result["tool_call_id"]), 256)

    def test_given_answers(self):
        self.check(32, lambda n: {"question": "?", "answers": list(members(n))}, "/v1/judgements")


class Replies(unittest.TestCase):
    def start(self, answer=None, **how):
        """The answering model is `self.server`, unless `answer` has other settings."""
        self.server = self.enterContext(canned_server())
        self.cluster = self.enterContext(HttpCluster(self.enterContext(FakeModel()), n=1, **how))
        (self.node,) = self.cluster.nodes
        self.node.answer_with(answer or f"backend: openai, url: '{self.server.url}/v1', model: m")
        self.cluster.start()

    def ask(self, body, status=200):
        """Returns the node's status and reply if the model's server sends this."""
        self.server.reply = lambda _: (status, {}, body)
        return self.cluster.chat()[::2]

    def test_size_of_a_reply(self):
        self.start()
        text = json.dumps(completion()).encode()
        self.assertEqual(self.ask(itertools.repeat(b"[" * MIB))[0], 502)
        self.assertEqual(self.ask([text.ljust(4 * MIB + 1)])[0], 502)
        self.assertEqual(self.ask([text.ljust(4 * MIB)])[0], 200)

    def test_size_of_a_replys_headers(self):
        self.start()
        for count, status in (257, 502), (250, 200):
            headers = members(count, "h" * 1015)
            self.server.reply = lambda _, headers=headers: (200, headers, completion())
            self.assertEqual(self.cluster.chat()[0], status)

    def test_compression_of_a_reply(self):
        self.start()
        once = gzip.compress(json.dumps(completion()).encode())
        for encoding, body, status in (
            ("gzip, gzip", gzip.compress(once), 502),
            ("gzip", gzip.compress(b" " * 64 * MIB), 502),
            ("gzip", once, 200),
        ):
            reply = 200, {"Content-Encoding": encoding}, [body]
            self.server.reply = lambda _, reply=reply: reply
            self.assertEqual(self.cluster.chat()[0], status, encoding)

    def test_size_of_an_answer(self):
        self.start()
        longest = "<think>" + "hm " * 10_000 + "</think>" + "a" * 252 * KIB
        self.assertEqual(error_code(self.ask(completion(longest + "a"))[1]), "too_few_answers")
        self.assertEqual(self.ask(completion(longest))[0], 200)

    def test_long_names_are_shortened(self):
        output = json.dumps({"text": "Yes.", "model": "m" * 999})
        self.start(f"backend: exec, command: [echo, '{output}']")
        reply = self.cluster.chat()[2]
        proof = self.cluster.export(reply["decent"]["round_id"]).read_bytes()
        self.assertIn(b"m" * 253, proof)
        self.assertNotIn(b"m" * 257, proof)

    def test_endless_redirects(self):
        self.start()
        paths = self.server.paths
        self.server.reply = lambda _: (307, {"Location": f"/{len(paths)}/chat/completions"}, {})
        self.assertEqual((self.cluster.chat()[0], len(paths)), (502, 1 + 5))

    def test_endless_rejections(self):
        def reject(request):
            lower = json.loads(request.body)["max_tokens"] - 1
            return 400, {}, {"error": {"message": f"max_tokens must be at most {lower}"}}

        self.start()
        self.server.reply = reject
        self.assertEqual(self.cluster.chat(max_tokens=9000)[0], 502)
        self.assertEqual(len(self.server.paths), 1 + 32)

    def test_marks_for_the_cache(self):
        sent = []
        server = self.enterContext(canned_server(lambda r: sent.append(r.body) or (401, {}, {})))
        self.start(f"backend: anthropic, url: '{server.url}/v1', model: m")
        marked = [{"type": "text", "text": "Go.", "cache_control": {"type": "ephemeral"}}]
        turns = [{"role": ("user", "assistant")[i % 2], "content": marked} for i in range(7)]
        self.cluster.call("POST", "/v1/messages", question(*turns, max_tokens=99))
        self.assertEqual(sent[0].count(b"cache_control"), 4)

    def test_a_named_wait_must_fit_the_deadline(self):
        # A call has nine tenths of the hard deadline. It fails early if the wait is longer.
        for hard, waits in ("330s", False), ("400s", True):
            self.start(deadlines={"soft": "5m", "hard": hard})
            self.server.reply = lambda _: (429, {"Retry-After": "320"}, {})
            round_id = self.cluster.begin()["id"]
            wait_until(lambda: self.server.paths, "the node calls its model")
            time.sleep(1) if waits else self.cluster.wait_decided(round_id)
            running = self.cluster.round(round_id, self.node)["status"] == "running"
            self.assertEqual((running, len(self.server.paths)), (waits, 1))

    def test_only_the_start_of_a_servers_error_counts(self):
        self.start()
        cause = " This model's maximum context length is 8 tokens."
        for before, code in (8 * KIB, "too_few_answers"), (8000, "context_length_exceeded"):
            reply = self.ask({"error": {"message": "." * before + cause}}, 400)[1]
            self.assertEqual(error_code(reply), code)

    def test_only_the_end_of_a_programs_error_is_kept(self):
        # A string that grows to more than half of the cap exceeds the cap.
        flood = f"dd if=/dev/zero bs=1M count={MAX_DATA_BYTES // MIB // 2 + 1} status=none"
        self.start(f"backend: exec, command: [sh, -c, '({flood}; echo; echo LAST) >&2; exit 1']")
        self.assertIn("LAST", self.cluster.chat()[2]["error"]["message"])

    def test_size_of_a_judges_reply(self):
        def judge(request):
            body = json.loads(request.body)
            if "response_format" not in body:
                return 200, {}, completion("No.")
            schema = body["response_format"]["json_schema"]["schema"]
            scores = json.dumps(marks(schema, "\n".join(map(text_of, body["messages"]))))
            return 200, {}, completion(scores[:-1].ljust(server.size - 1) + "}")

        server = self.enterContext(canned_server(judge))
        settings = ["backend: openai", f"url: {server.url}/v1", "model: m"]
        cluster = self.enterContext(HttpCluster(settings, n=1))
        cluster.start()
        for server.size, status in (66 * KIB, 200), (66 * KIB + 1, 502):
            body = {"question": "?", "answers": ["Yes."]}
            self.assertEqual(cluster.call("POST", "/v1/judgements", body)[0], status)

    def test_cost_of_a_day(self):
        server = self.enterContext(canned_server())
        usage = {"prompt_tokens": 100, "completion_tokens": 100_000}
        server.reply = lambda _: (200, {}, completion(usage=usage))
        prices = "prices: {prompt: 10, completion: 10}"
        self.start(
            f"backend: openai, url: '{server.url}/v1', model: m, {prices}",
            options={"max_cost_usd_per_day": 1},
        )
        codes = [error_code(self.cluster.chat()[2]) for _ in range(2)]
        self.assertEqual(codes, [None, "insufficient_quota"])


if __name__ == "__main__":
    unittest.main()
