"""The HTTP API for OpenAI's clients and the dashboard: answers, streams, rounds and errors."""

import json
import unittest

from exit_statuses import UNREACHABLE
from fake_model import FakeModel
from hook_events import event
from http_cluster import CHAT, HttpCluster, error_code, events, question
from programs import decentctl, wait_until
from shared_cluster import SharedCluster

PAGE = "https://chat.example"  # the origin of a web page


class Http(SharedCluster):
    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models, options={"origins": [PAGE]})
        cluster.let_clients_ask()
        return cluster

    def test_only_web_pages_of_allowed_origins_may_use_the_api(self):
        for origin, expected in (PAGE, (204, PAGE)), ("https://other.example", (405, None)):
            status, headers, _ = self.cluster.call("OPTIONS", CHAT, Origin=origin)
            self.assertEqual((status, headers.get("Access-Control-Allow-Origin")), expected)
        headers = self.cluster.call("GET", "/v1/models", Origin=PAGE)[1]
        self.assertEqual(headers.get("Access-Control-Allow-Origin"), PAGE)

    def test_a_chat_returns_the_answer_and_the_report(self):
        self.assertEqual([m["id"] for m in self.cluster.call("GET", "/v1/models")[2]["data"]],
                         ["decent", "decent-auto", "decent-guarded", "decent-merge", "decent-review",
                          "decent-check", "decent-notes",
                          "decent-3", "decent-2", "decent-1",
                          "decent-solo:alice", "decent-solo:bob", "decent-solo:carol",
                          "decent-solo:dave"])
        status, _, reply = self.cluster.chat()
        self.assertEqual(status, 200, reply)
        self.assertEqual((reply["object"], reply["model"]), ("chat.completion", "decent"))
        choice, = reply["choices"]
        self.assertEqual(choice["message"]["content"], self.models.answer_of(0))
        self.assertEqual(choice["finish_reason"], "stop")
        usage, decent = reply["usage"], reply["decent"]
        self.assertGreater(usage["prompt_tokens"], 0)
        self.assertEqual(usage["total_tokens"], usage["prompt_tokens"] + usage["completion_tokens"])
        for phase in ("answers", "sheets"):
            self.assertEqual(decent[phase], {"received": 4, "expected": 4})
        self.assertEqual((decent["status"], decent["winner"]), ("decided", "alice"))
        self.assertTrue(decent["certificate"])
        self.assertEqual(usage["prompt_tokens"], decent["agents"][0]["answer"]["prompt_tokens"])
        self.assertGreater(decent["usage"]["total_tokens"], 4 * usage["total_tokens"])
        self.assertEqual(decent["dissent"], {"sheets": 0, "agents": []})
        self.assertEqual([a["agent"] for a in decent["agents"]], ["alice", "bob", "carol", "dave"])
        for agent in decent["agents"]:
            self.assertEqual((agent["answer"]["status"], agent["sheet"]["status"]),
                             ("usable", "usable"))
            self.assertGreater(agent["prompt_tokens"], 0)
            self.assertIsNone(agent["cost_usd"])  # unknown, because no prices are configured
            self.assertEqual(agent["sheet"]["prefers"], ["alice"])
        self.assertEqual(sorted(a["answer"]["rank"] for a in decent["agents"]), [1, 2, 3, 4])
        self.assertTrue(decent["usage_known"])
        self.assertFalse(decent["cost_known"])
        self.assertEqual(decent["missing_agents"], [])

    def test_rounds_are_listed_with_their_reports_and_proofs(self):
        first, second = (self.cluster.chat(text)[2]["decent"]["round_id"]
                         for text in ("One?", "Two?"))
        one = self.cluster.call("GET", f"/v1/rounds/{first}")[2]
        self.assertEqual((one["id"], one["status"]), (first, "decided"))
        self.assertEqual((one["decent"]["winner"], one["evidence"]), ("alice", []))

        def page(parameters):
            return self.cluster.call("GET", f"/v1/rounds?{parameters}")[2]

        newest = page("limit=1")
        self.assertEqual([r["id"] for r in newest["data"]], [second])
        self.assertTrue(newest["has_more"])
        self.assertFalse(page("limit=100")["has_more"])
        after = f"limit=1&after={second}"
        rest = page(after)["data"]
        self.assertEqual([r["id"] for r in rest], [first])
        self.assertNotIn("decent", rest[0])
        self.assertEqual(page(after + "&expand=decent")["data"][0]["decent"], one["decent"])
        self.assertEqual(page(after + "&expand=result")["data"][0]["result"],
                         {key: value for key, value in one["decent"].items()
                          if key not in ("agents", "missing_agents", "signed_by", "results",
                                         "summary")})
        bundle = self.cluster.directory / "fetched.bundle"
        bundle.write_bytes(self.cluster.call("GET", f"/v1/rounds/{first}/bundle")[2])
        self.cluster.verify(bundle)

    def test_events_of_a_round_resume_behind_the_last_one(self):
        round_id = self.cluster.chat()[2]["decent"]["round_id"]
        whole = self.cluster.events_of(round_id)
        self.assertEqual([int(e["id"]) for e in whole], list(range(1, len(whole) + 1)))
        names = [e["event"] for e in whole]
        for name in ("answer.received", "answer.certified", "sheet.received", "phase.closed",
                     "round.decided"):
            self.assertIn(name, names)
        self.assertEqual(names[-1], "round.certified")
        data = [json.loads(e["data"]) for e in whole]
        self.assertEqual([one["seq"] for one in data], list(range(1, len(data) + 1)))
        self.assertEqual([one["type"] for one in data], names)
        self.assertEqual({one["round_id"] for one in data}, {round_id})
        for one in data:
            self.assertGreater(one["unix_ms"], 1_600_000_000_000)
        path = f"/v1/rounds/{round_id}/events"
        after = self.cluster.call("GET", path, Last_Event_ID=whole[4]["id"])[2].decode()
        self.assertEqual(events(after), whole[5:])
        connection, end = self.cluster.open("GET", path, Last_Event_ID=whole[-1]["id"])
        self.assertEqual((end.status, end.read()), (204, b""))
        connection.close()

    def test_models_receive_the_whole_conversation_and_its_parameters(self):
        conversation = [{"role": "system", "content": "Be brief."},
                        {"role": "user", "content": "One?"},
                        {"role": "assistant", "content": "1"},
                        {"role": "user", "content": "And two?"}]
        sampling = {"temperature": 0.5, "top_p": 0.9, "seed": 1, "max_tokens": 50, "stop": ["END"],
                    "response_format": {"type": "json_object"}}
        status, _, reply = self.cluster.chat(*conversation, **sampling)
        self.assertEqual(status, 200, reply)
        asked = self.models.last_question
        self.assertEqual(asked["messages"], conversation)
        self.assertEqual({key: asked[key] for key in sampling}, sampling)

    def test_a_stream_has_only_chunks_and_usage(self):
        text = self.cluster.chat(stream=True, stream_options={"include_usage": True})[2].decode()
        parts = events(text)
        data = [part["data"] for part in parts]
        self.assertEqual(data[-1], "[DONE]")
        chunks = [json.loads(one) for one in data[:-1]]
        self.assertEqual({c["object"] for c in chunks}, {"chat.completion.chunk"})
        content = "".join(choice["delta"].get("content", "")
                          for chunk in chunks for choice in chunk["choices"])
        self.assertEqual(content, self.models.answer_of(0))
        self.assertGreater(chunks[-1]["usage"]["total_tokens"], 0)
        self.assertEqual(chunks[-2]["choices"][0]["finish_reason"], "stop")

    def test_the_nodes_signing_key_survives_a_restart_and_an_empty_one_is_replaced(self):
        alice = self.cluster.nodes[0]
        self.assertEqual(self.cluster.chat()[0], 200)
        key = alice.data / "client.key"
        self.assertEqual(key.stat().st_mode & 0o777, 0o600)
        before = key.read_bytes()
        self.assertEqual(alice.stop(), 0)
        self.cluster.start([alice])
        self.assertEqual(self.cluster.chat()[0], 200)
        self.assertEqual(key.read_bytes(), before)
        self.assertEqual(alice.stop(), 0)
        key.write_bytes(b"")  # possible after a power failure
        self.cluster.start([alice])
        self.assertEqual(self.cluster.chat()[0], 200)
        self.assertNotIn(key.read_bytes(), (b"", before))

    def test_a_round_can_begin_without_waiting_for_its_end(self):
        self.models.stall()
        status, headers, begun = self.cluster.call("POST", "/v1/rounds",
                                                   {"question": "Why?", "stream": False})
        self.assertEqual((status, begun["status"], begun["question"]), (202, "running", "Why?"))
        self.assertIsNone(begun["decent"])
        self.assertEqual((begun["workers"], begun["evaluators"]), ([0, 1, 2, 3],) * 2)
        self.assertEqual(headers["Location"], f"/v1/rounds/{begun['id']}")
        self.assertEqual(self.cluster.call("GET", headers["Location"] + "/bundle")[0], 404)
        self.models.release()
        self.cluster.wait_decided(begun["id"], self.cluster.nodes[:1])
        shown = self.cluster.call("GET", headers["Location"])[2]
        self.assertEqual(shown["decent"]["status"], "decided")

    def test_a_committee_answers_and_all_nodes_agree(self):
        status, _, reply = self.cluster.call("POST", CHAT, {**question(), "model": "decent-3"})
        self.assertEqual(status, 200, reply)
        self.assertEqual(reply["model"], "decent-3")
        decent = reply["decent"]
        for phase in ("answers", "sheets"):
            self.assertEqual(decent[phase], {"received": 3, "expected": 3})
        self.assertEqual(len(decent["agents"]), 3)
        asked = self.cluster.ask("And one member?", options=["--committee", "1"])
        self.assertEqual((asked["status"], asked["answers"]["expected"]), ("decided", 1))
        self.cluster.agreed([decent["round_id"], asked["round_id"]])

    def test_nodes_roster_and_metrics(self):
        nodes = self.cluster.call("GET", "/v1/nodes")[2]
        self.assertEqual([n["name"] for n in nodes["data"]], ["alice", "bob", "carol", "dave"])
        self.assertEqual([n["self"] for n in nodes["data"]], [True, False, False, False])
        self.assertTrue(all(n["up"] and n["version"] for n in nodes["data"]), nodes)
        self.assertEqual([nodes["node"][name] for name in ("reachable", "needed", "quorum")],
                         [4, 3, 3])
        self.cluster.nodes[3].kill()
        wait_until(lambda: not self.cluster.call("GET", "/v1/nodes")[2]["data"][3]["up"],
                   "alice reports that dave is down")
        roster = self.cluster.call("GET", "/v1/roster")[2]
        self.assertEqual((roster["n"], roster["f"], roster["quorum"]), (4, 1, 3))
        self.assertEqual(roster["panels"]["sheet"],
                         {"size": 4, "faulty": 1, "gate": 3, "minimum": 3})
        self.assertEqual([r["state"] for r in roster["rosters"]], ["active"])
        self.assertEqual(roster["cluster_id"], roster["rosters"][0]["cluster_id"])
        text = self.cluster.call("GET", "/metrics")[2].decode()
        self.assertRegex(
            text, r'decentd_http_replies_total\{route="/v1/roster",status="200"\} [1-9]')

    def test_wrong_requests_are_errors_in_openais_format(self):
        def rounds():
            return [one["id"] for one in self.cluster.rounds(self.cluster.nodes[0])]

        before = rounds()
        for status, code, request in [
                (400, "unsupported_parameter", ("POST", CHAT, question(n=2))),
                (400, "unsupported_parameter", ("POST", CHAT, question(n=2))),
                (400, "invalid_value", ("POST", CHAT, question(temperature=3))),
                (400, None, ("POST", CHAT, "no JSON")),
                (404, "model_not_found", ("POST", CHAT, {**question(), "model": "other"})),
                (400, "context_length_exceeded", ("POST", CHAT, question(*["x"] * 16_385))),
                (404, "unknown_url", ("GET", "/v1/other")),
                (404, "round_not_found", ("GET", "/v1/rounds/" + "0" * 64)),
                (404, "round_not_found", ("GET", f"/v1/rounds/{'0' * 64}/events")),
                (400, "invalid_value", ("GET", "/v1/rounds/xyz")),
                (400, "invalid_value", ("GET", "/v1/rounds?limit=0")),
                (405, "method_not_allowed", ("GET", CHAT)),
                (413, "request_too_large", ("POST", CHAT, b" " * ((48 << 20) + 1)))]:
            with self.subTest(code=code, path=request[:2]):
                got, _, body = self.cluster.call(*request)
                self.assertEqual((got, error_code(body)), (status, code), body)
                self.assertEqual(set(body["error"]) - {"round_id"},
                                 {"message", "type", "param", "code"})
        got = self.cluster.call("POST", CHAT, json.dumps(question()), Content_Type="text/plain")
        self.assertEqual(got[0], 415)
        self.assertEqual(self.cluster.call("GET", "/v1/models", Host="evil.example")[0], 403)
        self.assertEqual(rounds(), before)


class Readiness(unittest.TestCase):
    def test_a_node_is_ready_if_it_reaches_as_many_nodes_as_a_round_needs(self):
        # Of 6 nodes, a round needs 5, and 4 are a quorum. The sixth node never starts.
        with FakeModel() as models, HttpCluster(models, n=6, majority=True) as cluster:
            cluster.start(cluster.nodes[:5])
            node = cluster.call("GET", "/v1/nodes")[2]["node"]
            self.assertEqual((node["reachable"], node["needed"], node["quorum"]), (5, 5, 4))
            self.assertEqual(cluster.call("GET", "/healthz")[0], 200)
            self.assertEqual(cluster.call("GET", "/readyz")[::2], (200, {"status": "ready"}))
            self.assertEqual(cluster.chat()[0], 200)
            cluster.nodes[4].stop()
            cluster.wait_reachable(4, cluster.nodes[:1])
            wait_until(lambda: cluster.call("GET", "/readyz")[0] == 503, "alice is not ready")

            # The four members that remain could answer and judge, but they cannot agree.
            at = cluster.at(cluster.nodes[0])
            with self.subTest("status"):
                self.assertRegex(decentctl("status", *at).stdout, r"4 of 6 .*\b5\b")
            with self.subTest("hook"):
                probe = json.dumps(event(decentctl_probe=True))
                ruling = json.loads(decentctl("hook", "--allow-missing", *at, input=probe).stdout)
                self.assertEqual(ruling["hookSpecificOutput"]["permissionDecision"], "ask")
            with self.subTest("batch"):
                table = cluster.directory / "rows.csv"
                table.write_text("text\nA row\n")
                # The command ends long before its --timeout.
                decentctl("batch", table, "--prompt", "{text}", *at, expect=UNREACHABLE)


if __name__ == "__main__":
    unittest.main()
