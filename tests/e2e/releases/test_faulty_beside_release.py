"""A council with nodes of the previous release decides the rounds of a faulty member."""

import unittest

import faulty_scenes as scenes
from fake_model import FakeModel
from http_cluster import HttpCluster
from releases import NEWEST


class OlderNodes(unittest.TestCase):
    def play(self, council, table, older):
        with FakeModel() as models, HttpCluster(models, **council) as cluster:
            cluster.nodes[older].daemon = NEWEST.program("decentd")
            scenes.shorten_patience(cluster)
            cluster.let_clients_ask()
            cluster.start()
            for name, scene in table.items():
                with self.subTest(name):
                    report = scenes.play(cluster, models, scene, wait_for_all=not scene.slow)
                    self.assertIn(report["winner"], scene.winners or [report["winner"]])
                    self.assertEqual(scenes.outcome_of(report), scene.expected)
                    cluster.agreed([report["round_id"]])

    def test_three_members(self):
        self.play(scenes.THREE, scenes.OF_THREE, older=scenes.SLOW)

    def test_the_papers_rule(self):
        self.play(scenes.PAPER, scenes.OF_PAPER, older=2)

    def test_five_members(self):
        self.play(scenes.FIVE, scenes.OF_FIVE, older=1)


if __name__ == "__main__":
    unittest.main()
