"""A removed member costs nothing and delays nothing, although it keeps asking."""

import hashlib
import subprocess
import time
import unittest

from counted_models import CountedModels
from faked_clock import FakedClock, why_no_clock
from http_cluster import HttpClient, HttpCluster
from programs import decentctl, decentctl_json, wait_until

HOUR_MS = 3_600_000


def number_field(number, value):
    data = [number << 3]
    while value > 127:
        data.append(value & 127 | 128)
        value >>= 7
    return bytes([*data, value])


def short_field(number, data):
    return bytes([number << 3 | 2, len(data)]) + data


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

    def begin_with_answer_deadline(self, hard_ms):
        """Only a client that signs its own query can set a deadline."""

        def openssl(arguments):
            return subprocess.check_output(["openssl", *arguments.split()], cwd=folder)

        folder = self.cluster.directory
        openssl("genpkey -algorithm ed25519 -out asker.pem")
        query = short_field(1, openssl("pkey -in asker.pem -pubout -outform DER")[-32:])
        query += short_field(2, short_field(1, b"user") + short_field(2, b"Why?"))
        query += number_field(5, hard_ms) + short_field(8, bytes(range(16)))
        query += number_field(9, int(time.time() * 1000) + HOUR_MS // 2)
        cluster_id = bytes.fromhex(self.alice.status()["cluster_id"])
        (folder / "signed").write_bytes(b"decentd/v1/query\0" + cluster_id + query)
        signature = openssl("pkeyutl -sign -rawin -inkey asker.pem -in signed")
        envelope = number_field(1, 1) + number_field(2, 0xFFFFFFFF)
        envelope += short_field(3, query) + short_field(4, signature)
        status, _, reply = self.cluster.call(
            "POST", "/v1/queries", envelope, Content_Type="application/octet-stream"
        )
        self.assertEqual(status, 202, reply)
        return hashlib.sha256(query).hexdigest()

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

    @unittest.skipIf(why_no_clock(), why_no_clock())
    def test_an_open_round_delays_the_end_only_until_a_stored_deadline(self):
        alice, clock = self.alice, FakedClock(self.alice)
        self.cluster.start()
        self.models.stall_if(lambda call: True)
        endless = self.begin_with_answer_deadline(2 * HOUR_MS)
        self.change("--remove", self.removed.name)
        decentctl("roster", "retire", "--dir", alice.directory)
        alice.kill()
        clock.jump("+180m")  # beyond the longest lifetime and the roster's deadlines
        alice.start()
        self.models.wait_open(5)
        alice.wait_status()
        time.sleep(2)  # the node checks each second
        self.assertEqual(alice.wait_status()["rosters"][0]["state"], "closing")
        clock.jump("+200m")  # also the query's deadlines, but no lifetime since the restart
        wait_until(lambda: self.has_retired(alice), "the old roster ends")
        self.assertEqual(self.cluster.round(endless, alice)["status"], "undecided")


if __name__ == "__main__":
    unittest.main()
