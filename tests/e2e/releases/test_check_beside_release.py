"""Nodes of the previous release answer and judge in a check."""

import unittest

from dose_members import GIVEN, QUESTION, DoseMembers, given
from http_cluster import HttpClient
from programs import decentctl_json
from releases import NEWEST, OldCouncil, edit


class MixedCouncil(unittest.TestCase):
    def test_old_nodes_take_part_before_and_after_a_change_of_their_model(self):
        with DoseMembers() as models, OldCouncil(NEWEST, models) as cluster:
            alice, *_, dave = cluster.nodes
            alice.daemon = "decentd"
            cluster.start()

            def check(dose):
                reply = HttpClient(alice).chat(QUESTION, given(dose), model="decent-check")[2]
                return reply["decent"]

            for dose, outcome in ((5, "confirmed"), (50, "contradicted")):
                report = check(dose)
                self.assertEqual(report["check"]["outcome"], outcome)
                self.assertEqual(len(report["check"]["opinions"]), 4)
                cluster.wait_decided(report["round_id"])
                proof = cluster.export(report["round_id"], dave)
                verified = decentctl_json("verify", proof, "--roster", cluster.roster)
                del verified["check"]["markdown"]  # for the pages
                self.assertEqual(verified["check"], report["check"])
            self.assertFalse(models.was_read(GIVEN))

            dave.stop()
            edit(dave.directory / "node.yaml", models.url_of(3), models.url_of(2))
            dave.start()
            dave.wait_status()
            cluster.wait_linked(cluster.nodes)
            after = check(5)["check"]
            self.assertEqual((after["missing"], len(after["opinions"])), ([], 4))
