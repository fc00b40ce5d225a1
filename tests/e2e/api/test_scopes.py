"""An API key reads only what its scope allows, on each route and by each detour."""

import contextlib
import json
import unittest

from fake_model import ANSWER
from http_cluster import CHAT, KEY, HttpClient, HttpCluster, error_code, question
from programs import ROOT, decentctl, wait_until
from shared_cluster import SharedCluster
from team_keys import KeyClient, access, signed_query

SECRET = "zebrafinch"
SCOPES = ("all", "ask", "read", "metrics", "no key")
# The status for each scope.
OPEN = (200, 200, 200, 200, 200)
COUNCIL = (200, 200, 200, 403, 401)
EVERYTHING = (200, 403, 200, 403, 401)
ROUND = (200, 404, 200, 403, 401)
ASKS = (200, 200, 403, 403, 401)
CONTINUES = (200, 400, 403, 403, 401)
DELETES = (404, 403, 403, 403, 401)  # of an unknown round, so that the secret one stays
RULES = {
    "POST /v1/chat/completions": ASKS,
    "POST /v1/responses": CONTINUES,
    "POST /v1/responses/compact": CONTINUES,
    "GET /v1/responses/{id}": ROUND,
    "DELETE /v1/responses/{id}": DELETES,
    "POST /v1/messages": ASKS,
    "POST /v1/messages/count_tokens": COUNCIL,
    "POST /v1/judgements": ASKS,
    "GET /v1/models": COUNCIL,
    "GET /v1/models/{model}": COUNCIL,
    "POST /v1/documents": ASKS,
    "POST /v1/queries": (202, 403, 403, 403, 401),
    "GET /v1/rounds": COUNCIL,
    "POST /v1/rounds": (202, 202, 403, 403, 401),
    "GET /v1/rounds/{id}": ROUND,
    "DELETE /v1/rounds/{id}": DELETES,
    "GET /v1/rounds/{id}/events": ROUND,
    "POST /v1/rounds/{id}/cancel": (202, 404, 403, 403, 401),
    "GET /v1/rounds/{id}/bundle": ROUND,
    "GET /v1/rounds/{id}/receipt": ROUND,
    "GET /v1/estimates": COUNCIL,
    "GET /v1/members": EVERYTHING,
    "GET /v1/usage": EVERYTHING,
    "GET /v1/history": EVERYTHING,
    "GET /v1/history/checkpoint": EVERYTHING,
    "GET /v1/history/checkpoints": EVERYTHING,
    "GET /v1/history/retention": EVERYTHING,
    "GET /v1/history/deleted": EVERYTHING,
    "GET /v1/history/consistency": EVERYTHING,
    "GET /v1/history/inclusion": EVERYTHING,
    "GET /v1/history/leaves": EVERYTHING,
    "GET /v1/nodes": COUNCIL,
    "GET /v1/peers": COUNCIL,
    "GET /v1/roster/proposals": COUNCIL,
    "GET /v1/roster": COUNCIL,
    "GET /v1/evidence": EVERYTHING,
    "GET /v1/evidence/{id}": (404, 403, 404, 403, 401),
    "GET /healthz": OPEN,
    "GET /readyz": OPEN,
    "GET /metrics": (200, 403, 200, 200, 401),
    "GET /openapi.json": OPEN,
}
QUERIES = {
    "/v1/documents": "?name=note.txt",
    "/v1/estimates": "?question_bytes=9",
    "/v1/rounds": "?expand=decent",
    "/v1/rounds/{id}/events": "?drafts=true",
}


class Scopes(SharedCluster):
    """Dana has asked the secret round. The key with the scope `all` is one without settings."""

    @classmethod
    def make_cluster(cls, models):
        return HttpCluster(models, keys=True)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.node = cls.cluster.nodes[0]
        cls.dana = KeyClient.add(cls.node, "dana")
        cls.secret = cls.ask(cls.dana, SECRET)

    @staticmethod
    def ask(client, text, **headers):
        return client.call("POST", CHAT, question(text), **headers)[2]["decent"]["round_id"]

    def setUp(self):
        super().setUp()
        self.erin = KeyClient.add(self.node, self._testMethodName[:64])

    def test_each_route_with_each_scope_on_another_keys_round(self):
        clients = [KeyClient(self.node, KEY), self.erin]
        clients += [KeyClient.add(self.node, one, "--scope", one) for one in ("read", "metrics")]
        clients.append(HttpClient(self.node))
        further = {
            "model": "decent",
            "input": "And?",
            "previous_response_id": f"resp_{self.secret}",
        }
        bodies = {
            "/v1/responses": further,
            "/v1/responses/compact": further,
            "/v1/judgements": {"question": "Why?", "answers": ["So."]},
            "/v1/queries": signed_query(self.cluster.export(self.secret).read_bytes()),
        }
        wait_until(lambda: (self.node.read("/v1/history") or {}).get("size"), "the first leaf")
        paths = json.loads((ROOT / "node/api/openapi.json").read_text())["paths"]
        for method, path in [(one.upper(), at) for at in paths for one in paths[at]]:
            prefix = "resp_" if "responses" in path else ""
            named = "0" * 64 if method == "DELETE" else self.secret
            url = path.format(id=prefix + named, model="decent") + QUERIES.get(path, "")
            body = bodies.get(path, question(max_tokens=99)) if method == "POST" else None
            for scope, client, expected in zip(
                SCOPES, clients, RULES[f"{method} {path}"], strict=True
            ):
                with self.subTest(route=f"{method} {path}", scope=scope):
                    status, _, reply = client.call(method, url, body)
                    self.assertEqual(status, expected, reply)
                    if scope in ("all", "read"):
                        continue
                    self.assertNotIn(SECRET, str(reply))
                    if self.secret not in url:
                        self.assertNotIn(self.secret[:8], str(reply))
            if RULES[f"{method} {path}"][1] in (400, 404) or path == "/v1/queries":
                self.assertIn(self.dana.call(method, url, body)[0], (200, 202), path)

    def test_lists_searches_and_pages_have_only_own_rounds(self):
        first, _, last = [self.ask(one, "Why?") for one in (self.erin, self.dana, self.erin)]
        for query in "", "fold=true", "since_unix_ms=1", "expand=result":
            self.assertEqual(self.erin.listed(query), [last, first])
        self.ask(self.dana, "And then?")
        self.assertEqual(self.erin.listed("id_prefix=last"), [])
        for query, rest in ("", (last, True)), (f"&after={last}", (first, False)):
            page = self.erin.call("GET", f"/v1/rounds?limit=1{query}")[2]
            self.assertEqual((page["data"][0]["id"], page["has_more"]), rest)
        for query in f"search={SECRET}", f"search={self.secret}", f"id_prefix={self.secret[:8]}":
            wait_until(lambda query=query: self.secret in self.dana.listed(query), query)
            self.assertEqual(self.erin.listed(query), [])
        for path in "/v1/rounds?after=", "/v1/rounds/":
            foreign, unknown = (
                str(self.erin.call("GET", path + one)[::2]).replace(one, "ID")
                for one in (self.secret, "0" * 64)
            )
            self.assertEqual(foreign, unknown)
        self.assertEqual(self.erin.call("GET", f"/v1/rounds/{self.secret.upper()}")[0] // 100, 4)

    def test_items_and_approved_calls_cannot_be_referenced(self):
        for node in range(4):
            self.models.call_tool(node, "pay", to=SECRET)
        tools = [{"type": "function", "function": {"name": "pay"}}]
        called = self.dana.chat(tools=tools)[2]["decent"]["round_id"]
        approved = f"{int(called, 16) ^ 255:064x}"
        for item in (
            f"msg_{self.secret}",
            f"cmp_{self.secret}",
            f"fc_{called}_0",
            f"fc_{approved}_0",
        ):
            items = [{"type": "item_reference", "id": item}, {"role": "user", "content": "Repeat."}]
            request = "POST", "/v1/responses", {"model": "decent", "input": items}
            self.assertNotEqual(self.dana.outcome(*request)[1], "item_not_found", item)
            self.assertEqual(self.erin.outcome(*request), (400, "item_not_found"))

    def test_an_idempotency_key_joins_only_own_rounds(self):
        clients = self.dana, self.erin, self.dana
        first, other, again = (self.ask(one, "Same", Idempotency_Key="k") for one in clients)
        self.assertEqual((again, self.erin.listed()), (first, [other]))
        self.assertNotEqual(other, first)

    def test_both_rounds_of_a_merge_and_its_alias_belong_to_the_asker(self):
        request = {"model": "decent-merge", "input": "Why?", "stream": True, "progress": True}
        stream = self.erin.call("POST", "/v1/responses", request)[2].decode()
        announced = stream.split('"resp_')[1][:64]
        rounds = self.erin.listed()
        self.assertEqual(len({announced, *rounds}), 3)
        for path in f"/v1/responses/resp_{announced}", *[f"/v1/rounds/{one}" for one in rounds]:
            self.assertEqual(
                [one.call("GET", path)[0] for one in (self.erin, self.dana)], [200, 404]
            )

    def test_another_keys_second_pass_stays_hidden(self):
        merge = self.erin.call("POST", CHAT, question("Why?", model="decent-merge"))[2]["decent"]
        first, second = (merge["merge"][one] for one in ("first_round", "second_round"))
        path = "/v1/rounds/{}?second_pass=" + second
        self.assertEqual(self.erin.call("GET", path.format(first))[0], 200)
        # The status 400 would reveal that this round exists.
        status, _, reply = self.dana.call("GET", path.format(self.secret))
        self.assertEqual((status, error_code(reply)), (404, "round_not_found"))

    def test_the_query_of_another_nodes_round_grants_nothing(self):
        elsewhere = self.cluster.ask(SECRET, self.cluster.nodes[1])["round_id"]
        query = signed_query(self.cluster.export(elsewhere).read_bytes())
        self.assertEqual(
            self.erin.outcome("POST", "/v1/queries", query), (403, "client_not_allowed")
        )
        self.assertEqual(self.erin.listed(), [])

    def test_a_query_that_the_node_has_not_seen_grants_nothing(self):
        others = self.cluster.nodes[1:]
        self.node.stop()
        round_id = self.cluster.ask(SECRET, others[0])["round_id"]
        query = signed_query(HttpClient(others[0]).call("GET", f"/v1/rounds/{round_id}/bundle")[2])
        with contextlib.ExitStack() as paused:
            for other in others:
                other.pause()
                paused.callback(other.resume)
            self.node.start()
            self.node.wait_status()
            submitted = [
                self.erin.outcome("POST", "/v1/queries", query, **headers)
                for headers in ({}, {"Decent-Asker-Signature": query[-64:].hex()})
            ]
        self.cluster.wait_reachable(4, self.cluster.nodes)
        self.cluster.agreed([round_id])
        self.assertEqual(submitted, [(403, "client_not_allowed")] * 2)
        read = self.erin.call(
            "GET", f"/v1/rounds/{round_id}", Decent_Asker_Signature=query[-64:].hex()
        )
        self.assertEqual((read[0], self.erin.listed()), (404, []))

    def test_the_owner_of_an_open_round_survives_a_crash(self):
        self.models.stall()
        self.addCleanup(self.models.release)
        round_id = self.dana.begin(SECRET)["id"]
        self.node.kill()
        self.cluster.start([self.node])
        path = f"/v1/rounds/{round_id}"
        self.assertEqual((self.dana.listed()[0], self.erin.listed()), (round_id, []))
        self.assertEqual(self.erin.call("GET", f"{path}/events?drafts=true")[0], 404)
        clients = self.erin, KeyClient(self.node, KEY), self.dana
        self.assertEqual(
            [one.call("POST", f"{path}/cancel")[0] for one in clients], [404, 403, 202]
        )

    def test_a_models_error_does_not_quote_another_keys_round(self):
        self.models.fail(0, ANSWER, f"cannot read {SECRET}", 404)
        self.dana.chat(SECRET, wait_for_all=True)
        wait_until(lambda: SECRET in str(self.node.status()), "the operator reads the error")
        status = self.erin.call("GET", "/v1/nodes")[2]
        self.assertIn("404", status["node"]["members"][0]["answer_error"])
        self.models.recover()
        self.models.hold(0, ANSWER)
        self.addCleanup(self.models.release)
        reply = self.erin.chat()[2]
        self.assertIsNone(error_code(reply))
        self.assertIn("member_failing", str(reply))
        self.assertNotIn(SECRET, str([status, reply]))

    def test_decentctl_works_with_a_key_that_only_asks(self):
        file = self.cluster.directory / "frank.key"
        access(self.node, "add", "frank", "--out", file)
        options = [*self.cluster.at(), "--api-key-file", file]
        round_id = json.loads(decentctl("ask", "Why?", "--json", *options).stdout)["round_id"]
        self.ask(self.dana, SECRET)
        for command in ["rounds", "ls"], ["explain"], ["rounds", "show", round_id[:8]]:
            shown = decentctl(*command, *options).stdout
            self.assertIn("Why?", shown)
            self.assertNotIn(SECRET, shown)
        decentctl("status", *options)


if __name__ == "__main__":
    unittest.main()
