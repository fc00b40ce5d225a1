"""A removed member costs nothing and delays nothing, although it keeps asking."""

import re
import time
import unittest

from cluster import set_deadlines
from counted_models import CountedModels, set_concurrency
from faked_clock import FakedClock, why_no_clock
from http_cluster import HttpClient, HttpCluster
from own_queries import sign_query, submit
from programs import decentctl, decentctl_json, wait_until

HOUR_MS = 3_600_000


class Removal(unittest.TestCase):
    def setUp(self):
        self.models = self.enterContext(CountedModels())
        self.cluster = self.enterContext(HttpCluster(self.models, n=5))
        *self.staying, self.removed = self.cluster.nodes
        self.alice = self.staying[0]

    def change(self, *options):
        proposal = decentctl_json("roster", "propose", *options, "--dir", self.alice.directory)
        for node in self.staying:
            approve = "roster", "approve", proposal["id"], "--dir", node.directory
            wait_until(lambda a=approve: decentctl(*a, expect=None).returncode == 0, "an approval")
        wait_until(
            lambda: all(
                node.status()["roster_epoch"] == proposal["epoch"] for node in self.staying
            ),
            "all have switched",
        )

    def has_retired(self, node):
        return node.status()["rosters"][0]["state"] == "retired"

    def test_only_the_rounds_of_the_others_are_paid_and_awaited(self):
        self.cluster.start()
        asker = HttpClient(self.removed)
        self.models.stall_if(lambda call: "Slow" in call.prompt)
        honest = self.cluster.begin("Slow?")["id"]
        self.models.wait_open(5)
        self.change("--remove", self.removed.name)
        for restart in False, True:
            if restart:
                self.alice.kill()
                self.alice.start()
                self.cluster.wait_reachable(4, [self.alice])
            status, _, reply = asker.chat("Greedy?", members=["alice"])
            self.assertEqual(status, 502, reply)
            self.assertEqual(reply["error"]["decent"]["missing_agents"][0]["reason"], "over_budget")

        # The removed member's own model keeps this round open.
        self.models.stall_if(lambda call: "Endless" in call.prompt)
        asker.begin("Endless?", members=[self.removed.name])

        def retired_despite_questions():
            if self.removed.status()["rounds_open"] < 3:
                greedy = {"question": "Greedy?", "members": ["alice", "bob"]}
                asker.call("POST", "/v1/rounds", greedy)
            return all(map(self.has_retired, self.staying))

        wait_until(retired_despite_questions, "the old roster ends")
        self.assertEqual(self.cluster.round(honest, self.alice)["outcome"], "decided")
        questions = [one["question"] for one in self.cluster.rounds(self.alice)]
        self.assertGreater(questions.count("Greedy?"), 2)
        self.assertEqual([call for call in self.models.calls if "Greedy" in call.prompt], [])
        self.change("--set", "majority=true")
        self.assertEqual(self.cluster.chat()[0], 200)

    def test_the_calls_of_abandoned_rounds_end_with_their_roster(self):
        set_concurrency(self.cluster, 1)
        self.cluster.start()
        self.models.stall_if(lambda call: True)
        for _ in range(3):
            HttpClient(self.removed).begin("Greedy?", members=["alice"])
        wait_until(lambda: self.alice.status()["rounds_open"] == 3, "two calls wait")
        self.models.wait_open(1)
        self.change("--remove", self.removed.name)
        wait_until(lambda: self.has_retired(self.alice), "the old roster ends")
        before = self.models.asked("Greedy")
        self.models.stall_if(lambda call: False)
        for _ in range(3):
            self.assertEqual(self.cluster.chat(members=["alice"])[0], 200)
        self.assertEqual(self.models.asked("Greedy"), before)

    def test_a_closing_roster_awaits_the_longer_deadline_of_a_query(self):
        alice = self.alice
        for roster in self.cluster.directory.rglob("roster.yaml"):
            set_deadlines(roster, {"soft": "1s", "hard": "2s"})
            roster.write_text(re.sub(r"(longest_lifetime:) \w+", r"\1 8s", roster.read_text()))
        self.cluster.start()
        self.models.stall_if(lambda call: True)
        query = sign_query(alice.status()["cluster_id"], answer_hard_ms=HOUR_MS, lifetime_ms=8000)
        slow = submit(self.cluster, query)
        self.change("--remove", self.removed.name)
        decentctl("roster", "retire", "--dir", alice.directory)
        alice.kill()
        alice.start()
        time.sleep(14)  # beyond the lifetime and the roster's two deadlines
        self.assertEqual(alice.wait_status()["rosters"][0]["state"], "closing")
        self.models.stall_if(lambda call: False)
        wait_until(lambda: self.has_retired(alice), "the old roster ends")
        self.assertNotEqual(self.cluster.round(slow, alice)["status"], "undecided")

    @unittest.skipIf(why_no_clock(), why_no_clock())
    def test_an_open_round_delays_the_end_only_until_a_stored_deadline(self):
        alice, clock = self.alice, FakedClock(self.alice)
        clocks_of_peers = [FakedClock(node) for node in self.staying[1:]]
        self.cluster.start()
        self.models.stall_if(lambda call: True)
        endless = self.cluster.begin()["id"]
        self.change("--remove", self.removed.name)
        decentctl("roster", "retire", "--dir", alice.directory)
        alice.kill()
        clock.jump("+60m")  # the longest lifetime
        alice.start()
        self.models.wait_open(5)
        self.assertEqual(alice.wait_status()["rosters"][0]["state"], "closing")
        clock.jump("+110m")  # also both phases, but no lifetime since the restart
        time.sleep(2)  # two checks of the roster, at a time that the peers contradict
        self.assertFalse(self.has_retired(alice))
        for one in clocks_of_peers:
            one.jump("+110m")
        wait_until(lambda: self.has_retired(alice), "the old roster ends")
        self.assertEqual(self.cluster.round(endless, alice)["status"], "undecided")


if __name__ == "__main__":
    unittest.main()
