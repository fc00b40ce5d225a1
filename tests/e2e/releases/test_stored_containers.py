"""These programs repair and upgrade the volumes that Compose and the pods of b97075aa have left."""

import shutil
import unittest

from cluster import version_in
from fake_model import ANSWER
from programs import ROOT
from releases import PRESENT
from stored_containers import CHANGED_MODELS, PATIENCE, Compose, Pods
from stored_volumes import may_set_up


@unittest.skipUnless(may_set_up(), "this test needs the right to mount a file")
class Repaired(unittest.TestCase):
    def check(self, council, nodes, replies):
        """The changed model answers under the approved rule, and all rounds open."""
        for node in nodes:
            node.wait_ready()
        reply = nodes[0].ask()
        self.assertEqual(reply["decent"]["roster_epoch"], 3)
        called = {number for number, kind in council.machine.models.requests if kind == ANSWER}
        self.assertEqual(called, {1, 2, 3})
        nodes[1].check_rounds([*replies, reply])
        for node in nodes:
            self.assertIn(PATIENCE, (node.folder / "roster.yaml").read_text())
            self.assertEqual(version_in(node.folder / "roster.yaml"), 8)

    def check_compose(self, council, replies):
        council.set_up(CHANGED_MODELS)
        self.check(council, council.start(), replies)

    def test_the_volumes_of_compose_with_a_rival_roster(self):
        council = Compose(self, PRESENT)
        self.check_compose(council, council.restore())

    def test_the_volumes_of_compose_whose_nodes_have_overwritten_the_rival(self):
        council = Compose(self, PRESENT)
        replies = council.restore()
        for volume in council.path.glob("node?"):
            shutil.copy(council.path / "approved.yaml", volume / "roster.yaml")
        self.check_compose(council, replies)

    def check_pods(self, council, replies, models):
        for pod in council.pods:
            council.report(pod)
        council.plan(*models)
        statefulset = (ROOT / "deploy/kubernetes/statefulset.yaml").read_text()
        self.check(council, council.start(statefulset), replies)

    def test_the_volumes_of_pods_with_a_rival_roster(self):
        council = Pods(self, PRESENT)
        self.check_pods(council, council.restore(), [])

    def test_the_volumes_of_pods_whose_approved_roster_is_only_in_their_databases(self):
        council = Pods(self, PRESENT)
        replies = council.restore()
        shutil.rmtree(council.path / "cluster")
        (council.path / "approved").rename(council.path / "cluster")
        self.check_pods(council, replies, CHANGED_MODELS)


if __name__ == "__main__":
    unittest.main()
