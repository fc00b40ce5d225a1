"""Members of a shared council return and change their models beside nodes of the last release."""

import unittest

from releases import NEWEST
from returning_member import change_the_model, return_after_changes, start_from_saved_key
from shared_council import SharedCouncil


class BesideRelease(unittest.TestCase):
    def test_a_new_node_among_old_ones(self):
        council = SharedCouncil(self, release=NEWEST, old=("hub", "alice", "bob"))
        *others, carol = _, alice, _, _ = council.found()
        addition = carol.json("roster", "propose", "--add", council.create("erin").card)
        self.assertRegex(" ".join(addition["warnings"]), "erin.* hub")
        carol.run("roster", "propose", "--withdraw")
        carol.kill()
        council.change_a_rule(others, 2)
        claims, _ = return_after_changes(self, carol, alice)
        self.assertEqual(claims, [{"peer": "hub", "epoch": 3, "unknown_key": False}])
        carol.wait(lambda: carol.roster()["epoch"] == 3, "follows")
        council.check_answers(carol)
        change_the_model(self, carol, others)
        self.assertEqual(council.check_answers(carol)["roster_epoch"], 4)
        carol, _ = start_from_saved_key(self, council, carol, alice)
        carol.wait(lambda: carol.status()["reachable"] == 3, "reaches the others")

    def test_a_public_node_that_only_old_nodes_can_call(self):
        public, old = ("hub", "carol"), ("alice", "bob")
        council = SharedCouncil(self, public=public, release=NEWEST, old=old)
        *others, carol = hub, alice, _, _ = council.found()
        carol.kill()
        council.change_a_rule(others)
        hub.kill()
        claims, _ = return_after_changes(self, carol, alice)
        self.assertEqual({one["epoch"] for one in claims}, {2})
        hub.run("join", "--wait", 0)
        carol.wait(lambda: carol.roster()["epoch"] == 2, "follows")
        council.check_answers(carol)

    def test_an_old_node_among_new_ones(self):
        council = SharedCouncil(self, release=NEWEST, old=("carol",))
        *others, carol = _, alice, _, _ = council.found()
        carol.kill()
        council.change_a_rule(others, 2)
        carol.run("join", "--wait", 0)
        carol.wait(lambda: "roster line" in carol.run("status").stdout, "shows the hub's advice")
        carol.run("join", alice.run("roster", "line").stdout.strip(), "--wait", 100)
        carol.wait(lambda: carol.roster()["epoch"] == 3, "follows")
        council.check_answers(carol)


if __name__ == "__main__":
    unittest.main()
