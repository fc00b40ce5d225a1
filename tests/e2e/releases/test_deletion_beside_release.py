"""Deletions in a council whose other nodes run the previous release."""

import unittest

from fake_model import FakeModel
from http_cluster import HttpClient
from programs import decentctl
from releases import NEWEST, OldCouncil


class MixedCouncil(unittest.TestCase):
    def start(self, shared):
        """Returns three rounds. Only alice runs the present release."""
        models = self.enterContext(FakeModel())
        self.cluster = self.enterContext(OldCouncil(NEWEST, models, shared=shared))
        self.alice, *self.others = self.cluster.nodes
        self.alice.daemon = "decentd"
        self.cluster.start()
        self.client = HttpClient(self.alice)
        rounds = [self.client.chat(text)[2]["decent"]["round_id"] for text in ("A?", "B?", "C?")]
        self.cluster.agreed(rounds)
        return rounds

    def test_the_other_operators_keep_their_copies_and_their_audits_pass(self):
        _, by_command, by_request = self.start(shared=True)
        at, saved = self.cluster.at(*self.cluster.nodes), self.cluster.directory / "audit.txt"
        NEWEST.run("audit", *at, "--save", saved)
        decentctl("rounds", "delete", by_command, "--yes", "--dir", self.alice.directory)
        self.assertEqual(self.client.call("DELETE", f"/v1/rounds/{by_request}")[0], 200)
        self.cluster.agreed([self.client.chat("D?")[2]["decent"]["round_id"]])
        self.cluster.agreed([by_command, by_request], self.others)
        self.assertIsNone(self.cluster.round(by_command, self.alice))
        for options in [], ["--since", saved], ["--proofs"]:
            NEWEST.run("audit", *at, *options)
            decentctl("audit", *at, *options)
        self.cluster.check_unharmed()

    def test_an_own_peer_that_cannot_delete_keeps_the_request_from_succeeding(self):
        round_id = self.start(shared=False)[0]
        self.assertEqual(self.client.call("DELETE", f"/v1/rounds/{round_id}")[0], 503)
        self.cluster.agreed([round_id])
        self.cluster.check_unharmed()


if __name__ == "__main__":
    unittest.main()
