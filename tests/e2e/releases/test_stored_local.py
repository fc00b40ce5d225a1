"""The local rounds of a release open whole, and stay on their node."""

import unittest

from audits import audit, check_clean
from fake_model import ANSWER, FakeModel, text_of
from http_cluster import HttpClient
from programs import decentctl, decentctl_json
from releases import WITH_VETO
from stored_local import REPLY, SECRET, StoredLocal

NEW = "And then?"


class LocalRounds(unittest.TestCase):
    release = WITH_VETO

    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(FakeModel())
        cls.council = cls.enterClassContext(StoredLocal(cls.release, cls.models))
        cls.council.start()
        cls.alice, *cls.others = cls.council.nodes
        cls.stored = cls.council.outputs()
        cls.asked = cls.stored["ask"]["round_id"]

    def tearDown(self):
        public = self.stored["public"]["round_id"]
        for node in self.others:
            self.assertEqual([one["id"] for one in self.council.rounds(node)], [public])

    def check_continued(self):
        self.assertEqual(self.models.requests, [(0, ANSWER)])
        heard = list(map(text_of, self.models.last_question["messages"]))
        self.assertEqual(heard, [SECRET, REPLY, NEW])
        self.models.requests.clear()

    def test_a_round_keeps_its_answer_and_its_proof(self):
        proof = self.council.directory / "local.bundle"
        exported = self.alice.get(f"/v1/rounds/{self.asked}/bundle")
        self.assertEqual(exported, (200, proof.read_bytes()))
        for command in ("rounds", "show", self.asked), ("verify", proof):
            new = decentctl_json(*command, *self.council.at())
            self.assertEqual(
                (new["answer"], new["authenticated"], new["local"], new["certificate"]),
                (REPLY, self.stored["ask"]["authenticated"], True, False),
            )
        found = decentctl_json("rounds", "ls", "--search", SECRET, *self.council.at())["rounds"]
        self.assertIn(self.asked, [one["id"] for one in found])

    def test_no_peer_recovers_a_round_and_no_log_lists_it(self):
        decentctl("rounds", "recover", "--from", "alice", "--dir", self.others[0].directory)
        self.assertEqual(self.others[0].get(f"/v1/rounds/{self.asked}")[0], 404)
        check_clean(audit(self.council, "--proofs"), 1, self.council.nodes)

    def test_a_follow_up_is_local_too(self):
        nodes = self.council.at(self.others[0], self.alice)
        self.assertTrue(decentctl_json("ask", NEW, "--continue-from", self.asked, *nodes)["local"])
        self.check_continued()

    def test_a_response_opens_whole_and_continues_on_its_node(self):
        old = self.stored["response"]
        self.assertEqual(self.alice.read(f"/v1/responses/{old['id']}")["output"], old["output"])
        body = {"model": "decent", "input": NEW, "previous_response_id": old["id"]}
        status, _, reply = HttpClient(self.alice).call("POST", "/v1/responses", body)
        self.assertEqual(status, 200, reply)
        self.assertTrue(reply["decent"]["local"])
        self.check_continued()


if __name__ == "__main__":
    unittest.main()
