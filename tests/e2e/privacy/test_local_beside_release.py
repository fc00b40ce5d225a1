"""A question to only a node's own model also stays there beside nodes of the previous release."""

import unittest

from exit_statuses import REFUSED
from fake_model import FakeModel
from releases import NEWEST, PRESENT, OldCouncil
from test_local_solo import PUBLIC, REPLY, SECRET, chat, marks_in, stored_in


class BesideRelease(unittest.TestCase):
    """Only alice has upgraded."""

    def test_no_byte_reaches_the_older_nodes(self):
        with FakeModel() as models, OldCouncil(NEWEST, models) as cluster:
            alice, bob, *_ = cluster.nodes
            alice.daemon = "decentd"
            cluster.start()
            models.answer_with(0, REPLY)
            solo = "ask", SECRET, "-m", "alice"
            asked = PRESENT.json(*solo, *cluster.at(bob, alice))
            self.assertEqual((asked["answer"], asked["local"]), (REPLY, True))
            self.assertEqual(chat(f"http://{alice.http}", stream=True)[0], 200)
            # The older client tries no further node of client.yaml after this refusal.
            client = cluster.directory / "both"
            nodes = "--node", alice.http, "--node", bob.http
            NEWEST.run("client", "init", "--dir", client, *nodes, "--roster", cluster.roster)
            refusal = NEWEST.run(*solo, "--config", client / "client.yaml", expect=REFUSED).stderr
            self.assertIn("decentctl 0.13", " ".join(refusal.split()))
            # An older node cannot keep its own solo.
            refused = PRESENT.run("ask", SECRET, "-m", "bob", *cluster.at(bob), expect=None)
            self.assertIn("was not sent", refused.stderr)
            proof = cluster.export(asked["round_id"])
            verified = NEWEST.run("verify", proof, "--roster", cluster.roster, expect=None)
            self.assertNotEqual(verified.returncode, 0)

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
                self.assertEqual(marks_in(stored, [asked["round_id"]]), [])


if __name__ == "__main__":
    unittest.main()
