"""Drafts in the events of a round, from each format of a provider, and from unkind servers."""

import json
import unittest

from draft_client import DraftClient
from fake_model import ANSWER, JUDGE, FakeModel
from fake_streams import stream_of
from http_cluster import CHAT, HttpClient, HttpCluster, question
from shared_cluster import SharedCluster

BACKENDS = ["openai", "responses", "anthropic", "ollama"]
KEY = "sk-0123456789abcdefghijklmnop"
KIB = 1024


class UnkindModel(FakeModel):
    """`mishap(handler, reply)` serves the streams of alice while it is set."""

    mishap = None

    def stream(self, handler, reply):
        if self.mishap is None or handler.node != 0:
            super().stream(handler, reply)
        else:
            self.mishap(handler, reply)


def send(handler, data, status=200, **headers):
    handler.send_response(status)
    for name, value in headers.items():
        handler.send_header(name.replace("_", "-"), value)
    handler.end_headers()
    handler.wfile.write(data)


def chunks(handler, reply):
    return [data for data, _ in stream_of(handler.route, reply)]


def rejection(status, message):
    body = json.dumps({"error": {"message": message}}).encode()
    return lambda handler, _: send(handler, body, status)


class Drafts(SharedCluster):
    exact_scores = True

    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(UnkindModel(exact=True))
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models, shared=True))
        cls.cluster.let_clients_ask()
        for node, backend in zip(cls.cluster.nodes, BACKENDS, strict=True):
            node.daemon_environment = {"MODEL_KEY": KEY}
            node.answer_with(
                f"backend: {backend}, url: '{cls.models.url_of(node.index)}', "
                f"model: fake-{node.index}, api_key_env: MODEL_KEY"
            )
        cls.cluster.start()

    def setUp(self):
        super().setUp()
        self.models.mishap = None
        self.models.streamed.clear()

    def watch(self, node=0, query="?drafts=true", **parameters):
        client = HttpClient(self.cluster.nodes[node])
        body = {"question": "Why?", "wait_for_all": True, **parameters}
        self.round = client.call("POST", f"/v1/rounds{query}", body)[2]["id"]
        return self.enterContext(DraftClient(client, self.round))

    def hold_round(self):
        for node in range(4):
            self.models.hold(node, JUDGE)

    def finish(self, drafts, node=0):
        """Returns the node's answer in the report."""
        self.models.release()
        self.assertEqual(list(drafts)[-1]["type"], "round.certified")
        report = self.cluster.round(self.round, self.cluster.nodes[node])["decent"]
        return report["agents"][node]["answer"]

    def answer_of_alice(self, watched=True):
        """Her text and her tokens. The text is that of her last draft."""
        self.hold_round()
        drafts = self.watch(query="?drafts=true" * watched)
        drafts.until(lambda: 0 in drafts.complete())
        return drafts.texts[0], self.tokens(self.finish(drafts))

    def tokens(self, answer):
        return answer["prompt_tokens"], answer["completion_tokens"]

    def restart_alice(self):
        """She forgets what she has learnt about her server."""
        self.cluster.nodes[0].kill()
        self.cluster.start(self.cluster.nodes[:1])

    def test_the_own_model_appears_word_by_word_in_each_format(self):
        for node, backend in enumerate(BACKENDS):
            with self.subTest(backend):
                self.models.streamed.clear()
                self.models.pause_stream(node, 2)
                self.hold_round()
                drafts = self.watch(node)
                drafts.until(lambda d=drafts, n=node: d.texts.get(n) == "The answer")
                drafts.until(lambda d=drafts: len(d.complete()) == 3)
                self.assertNotIn(node, drafts.complete())
                self.models.resume_streams()
                drafts.until(lambda d=drafts: len(d.complete()) == 4)
                self.assertEqual(drafts.texts, {i: self.models.answer_of(i) for i in range(4)})
                self.assertEqual(drafts.last[node]["model"], f"fake-{node}")
                streamed = self.tokens(self.finish(drafts, node))
                for author, text in drafts.history:
                    self.assertTrue(self.models.answer_of(author).startswith(text), text)
                whole = self.tokens(self.finish(self.watch(node, query=""), node))
                self.assertEqual(streamed, whole)
                self.assertEqual(self.models.streamed, [node])

    def test_thoughts_and_the_key_stay_out(self):
        self.models.answer_with(0, f"<think> A secret plan. </think> Use {KEY} now and later.")
        self.models.pause_stream(0, 8)
        drafts = self.watch()
        drafts.until(lambda: drafts.texts.get(0, "").endswith("now"))
        self.finish(drafts)
        self.assertNotRegex(json.dumps(drafts.history), "plan|think|0123")

    def test_only_a_client_that_asks_for_drafts_receives_them(self):
        self.models.answer_with(3, "A loser's text.")
        body = question(stream=True, progress=True, wait_for_all=True, decent=False)
        self.assertNotIn(b"loser", self.cluster.call("POST", f"{CHAT}?drafts=true", body)[2])
        self.assertEqual(self.models.streamed, [0])
        self.hold_round()
        drafts = self.watch()
        drafts.until(lambda: len(drafts.complete()) == 4)
        connection, plain = self.cluster.open("GET", f"/v1/rounds/{self.round}/events")
        self.addCleanup(connection.close)
        with DraftClient(self.cluster, self.round, Last_Event_ID="3") as late:
            late.until(lambda: late.texts == drafts.texts)
        self.finish(drafts)
        self.assertNotIn(b"draft", plain.read())
        with DraftClient(self.cluster, self.round) as after_the_end:
            self.assertNotIn("draft", [event["type"] for event in after_the_end])

    def test_a_long_draft_is_truncated(self):
        self.models.answer_with(1, "中" * (30 * KIB))
        self.hold_round()
        drafts = self.watch()
        drafts.until(lambda: {0, 1} <= drafts.complete())
        self.assertEqual(drafts.texts[1], "中" * (64 * KIB // 3))
        self.assertEqual([drafts.last[i]["truncated"] for i in (0, 1)], [False, True])
        self.finish(drafts)

    def test_a_request_with_a_form_is_not_streamed(self):
        self.finish(self.watch(response_format={"type": "json_object"}))
        self.assertEqual(self.models.streamed, [])

    def test_a_failure_in_mid_stream_withdraws_the_draft(self):
        def fail_later(handler, reply):
            send(handler, b"".join(chunks(handler, reply)[:3]))
            self.models.before_word(0, 0)
            handler.wfile.write(b'data: {"error": {"message": "The model crashed."}}\n\n')

        for answers_again in True, False:
            self.models.mishap = fail_later
            self.models.pause_stream(0, 0)
            self.hold_round()
            drafts = self.watch()
            drafts.until(lambda d=drafts: d.texts.get(0) == "The answer")
            if not answers_again:
                self.models.fail(0, ANSWER)
            self.models.resume_streams()
            drafts.until(lambda d=drafts: d.texts[0] == "")
            if answers_again:
                drafts.until(lambda d=drafts: 0 in d.complete())
            self.finish(drafts)
            self.assertEqual(drafts.texts[0], self.models.answer_of(0) * answers_again)
        self.restart_alice()

    def test_a_server_without_working_streams_costs_no_answer(self):
        mishaps = {
            "ignored": lambda h, reply: send(h, json.dumps(reply, indent=1).encode()),
            "unverified": rejection(400, "Your organization must be verified to stream this model"),
            "options": rejection(422, "stream_options: Extra inputs are not permitted"),
            "unexplained": rejection(405, "No."),
            "crash": rejection(500, "NotImplementedError"),
            "no end": lambda h, reply: send(h, b"".join(chunks(h, reply)[:-3])),
            "cut": lambda h, reply: send(h, chunks(h, reply)[1], Content_Length="9999"),
            "no JSON": lambda h, _: send(h, b"data: The answer\n\n"),
        }
        expected = self.answer_of_alice(watched=False)
        for name, mishap in mishaps.items():
            with self.subTest(name):
                self.models.streamed.clear()
                self.models.mishap = mishap
                text, tokens = self.answer_of_alice()
                self.assertEqual(text, expected[0])
                self.assertEqual(tokens, expected[1])  # a broken attempt leaves the known part
                self.models.mishap = None
                self.answer_of_alice()
                self.assertEqual(self.models.streamed, [0, 0])

    def test_the_node_stops_streams_that_fail_or_lack_the_usage(self):
        def without_usage(handler, reply):
            send(handler, b"".join(chunks(handler, reply)[:-2]))

        for mishap, streams in (rejection(400, "No."), 2), (without_usage, 1):
            self.models.streamed.clear()
            self.models.mishap = mishap
            last = [self.answer_of_alice() for _ in range(streams + 1)][-1]
            self.assertEqual(self.models.streamed, [0] * streams)
            self.assertEqual(last, self.answer_of_alice(watched=False))
            self.restart_alice()


class OwnPeers(unittest.TestCase):
    def all_drafts_grow(self, models, cluster):
        for node, words in enumerate([2, 7, 2]):
            models.pause_stream(node, words)
        body = {"question": "Why?", "wait_for_all": True}
        round_id = cluster.call("POST", "/v1/rounds?drafts=true", body)[2]["id"]
        with DraftClient(cluster, round_id) as drafts:
            drafts.until(lambda: sum("The answer" in one for one in drafts.texts.values()) == 3)
            all_grow = not drafts.complete()
            models.resume_streams()
            self.assertEqual(list(drafts)[-1]["type"], "round.certified")
        self.assertNotIn("plan", json.dumps([drafts.history, drafts.last]))
        return all_grow

    def test_all_drafts_grow_before_an_answer_is_whole(self):
        with FakeModel() as models, HttpCluster(models, n=3, majority=True) as cluster:
            cluster.start()
            models.answer_with(1, "<think> A secret plan. </think> The answer of model 1.")
            cluster.chat(wait_for_all=True)
            self.assertEqual(models.streamed, [])
            # A member does not wait for the request, which a relayed question can overtake.
            self.assertTrue(any(self.all_drafts_grow(models, cluster) for _ in range(5)))


if __name__ == "__main__":
    unittest.main()
