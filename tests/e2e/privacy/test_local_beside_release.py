"""A question to only a node's own model also stays there beside nodes of the previous release."""

import unittest

from fake_model import FakeModel
from releases import NEWEST, PRESENT, OldCouncil
from test_local_solo import PUBLIC, REPLY, SECRET, chat, marks_in, stored_in


class BesideRelease(unittest.TestCase):
    def test_no_byte_reaches_the_older_nodes(self):
        self.check(own=PRESENT, others=NEWEST)

    def test_no_byte_leaves_an_older_node(self):
        self.check(own=NEWEST, others=PRESENT)

    def check(self, own, others):
        """`own`: the release of alice."""
        with FakeModel() as models, OldCouncil(NEWEST, models, shared=True) as cluster:
            alice, bob, *_ = cluster.nodes
            for node in cluster.nodes:
                node.daemon = (own if node is alice else others).program("decentd")
            cluster.start()
            models.answer_with(0, REPLY)
            self.assertEqual(chat(f"http://{alice.http}", stream=True)[0], 200)
            rounds = []
            for asker, reader in (NEWEST, PRESENT), (PRESENT, NEWEST):
                asked = asker.json("ask", SECRET, "-m", "alice", *cluster.at(bob, alice))
                self.assertEqual((asked["answer"], asked["local"]), (REPLY, True))
                rounds.append(asked["round_id"])
                proof = cluster.export(asked["round_id"])
                verified = reader.json("verify", proof, "--roster", cluster.roster)
                self.assertEqual((verified["local"], verified["certificate"]), (True, False))

            models.answer_with(0, "The answer of model 0.")
            for release in NEWEST, PRESENT:
                public = release.json("ask", PUBLIC, "-m", "bob", *cluster.at(alice))
                cluster.agreed([public["round_id"]])
            NEWEST.run("audit", "--proofs", *cluster.at(*cluster.nodes))
            cluster.check_unharmed()
            for node in cluster.nodes[1:]:
                node.stop()
                stored = stored_in(node.directory)
                self.assertIn(PUBLIC.encode(), stored)
                self.assertEqual(marks_in(stored, rounds), [])


if __name__ == "__main__":
    unittest.main()
