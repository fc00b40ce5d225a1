"""`up` changes a council in which only some nodes have approved a proposal."""

import unittest

from up_home import THREE, Home


class DuringProposal(unittest.TestCase):
    def test_the_new_roster_skips_the_approved_epoch(self):
        home = Home(self)
        home.up(*THREE, "--no-test")
        node = "--dir", home.council / "nodes/node2"
        proposal = home.json("roster", "propose", "--set", "patience_min=1m", "--epoch", 5, *node)
        home.run("roster", "approve", proposal["id"], *node)
        self.assertEqual(home.up("--no-test")["roster_epoch"], 1)
        home.up("openai/other", *THREE[1:], "--no-test")
        asked = home.ask("--wait-for-all")
        self.assertEqual((asked["roster_epoch"], asked["missing_agents"]), (6, []))
