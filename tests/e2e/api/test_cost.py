"""Limits for the cost of questions."""

import unittest

from http_cluster import CHAT, KEY, HttpCluster, authorized, error_code, question
from programs import decentctl, decentctl_json
from shared_cluster import SharedCluster


class Cost(SharedCluster):
    @classmethod
    def make_cluster(cls, models):
        backend = ["backend: openai", f"url: {models.url_of(0)}", "model: priced", "timeout: 5m",
                   "prices: {prompt: 100, completion: 500}"]
        cluster = HttpCluster(backend)
        cluster.let_clients_ask()
        cluster.require_keys(cluster.nodes[0], {KEY: "", "poor": "max_tokens_per_day=9000"})
        return cluster

    def chat(self, key=KEY, **parameters):
        return self.cluster.call("POST", CHAT, question(**parameters), **authorized(key))

    def estimates(self):
        return decentctl_json("ask", "What is 17 + 25?", "--estimate",
                              *self.cluster.at(self.cluster.nodes[0]))

    def test_the_query_of_each_route_is_decoded(self):
        def status(path):
            return self.cluster.call("GET", path, **authorized(KEY))[0]

        self.chat()
        names = ",".join(node.name for node in self.cluster.nodes)
        members = "".join(f"%{ord(letter):02x}" for letter in names)
        for path in (f"estimates?question_bytes=9&members={members}", "rounds?%6Cimit=%31",
                     "history/checkpoint?fresh=%74rue"):
            self.assertEqual(status(f"/v1/{path}"), 200, path)
            self.assertEqual(status(f"/v1/{path}%FF%00"), 400, path)
            self.assertEqual(status(f"/v1/{path}&%FF%0D%0A"), 400, path)

    def test_the_estimate_of_a_solo_has_no_judge(self):
        self.chat()
        path = "/v1/estimates?question_bytes=100"
        solos = self.cluster.call("GET", path, **authorized(KEY))[2]["solos"]
        self.assertEqual([one["agent"] for one in solos], [one.name for one in self.cluster.nodes])
        alone = self.cluster.call("GET", f"{path}&members=bob", **authorized(KEY))[2]
        self.assertEqual(alone["solos"], [solos[1]])
        self.assertGreater(solos[1]["cost_usd"], 0)
        spent = self.chat(members=["bob"])[2]["decent"]["cost_usd"]
        self.assertLess(alone["data"][0]["cost_usd"], 3 * spent)
        self.assertEqual(self.chat(members=["bob"], max_cost_usd=3 * spent)[0], 200)

    def test_a_limit_reduces_the_committee(self):
        status, _, reply = self.chat()
        self.assertEqual(status, 200, reply)
        rounds = len(self.cluster.rounds(self.cluster.nodes[0]))
        everyone, three, *_ = self.estimates()
        self.assertEqual(len(self.cluster.rounds(self.cluster.nodes[0])), rounds)
        self.assertAlmostEqual(everyone["cost_usd"] / reply["decent"]["cost_usd"], 1, delta=0.1)
        between = (everyone["cost_usd"] + three["cost_usd"]) / 2
        for limit, committee in (2 * between, 0), (between, 3):
            status, _, reply = self.chat(max_cost_usd=limit)
            self.assertEqual((status, reply["decent"]["committee"]), (200, committee))
        status, _, reply = self.chat(max_cost_usd=between / 100)
        self.assertEqual((status, error_code(reply)), (400, "cost_limit_exceeded"))
        at = self.cluster.at(self.cluster.nodes[0])
        asked = decentctl_json("ask", "What is 17 + 25?", "--max-cost-usd", between, *at)
        self.assertEqual(asked["committee"], 3)
        decentctl("ask", "What is 17 + 25?", "--max-total-tokens", "1", *at, expect=4)

    def test_a_budget_survives_a_restart(self):
        alice = self.cluster.nodes[0]
        used = 0
        while True:
            status, _, reply = self.chat("poor", wait_for_all=True)
            if status != 200:
                break
            used += reply["decent"]["usage"]["total_tokens"]
        self.assertGreaterEqual(used, 9000)
        self.assertEqual((status, error_code(reply)), (429, "insufficient_quota"))
        self.assertEqual(alice.stop(), 0)
        self.cluster.start([alice])
        self.assertEqual(self.chat("poor")[0], 429)
        self.assertEqual(self.chat()[0], 200)

    def test_a_committee_has_no_member_that_is_down(self):
        self.assertEqual(self.cluster.nodes[3].stop(), 0)
        self.cluster.wait_reachable(3, self.cluster.nodes[:1])
        for _ in range(5):
            status, _, reply = self.chat(model="decent-3")
            self.assertEqual((status, reply["decent"]["sheets"]["received"]), (200, 3), reply)


if __name__ == "__main__":
    unittest.main()
