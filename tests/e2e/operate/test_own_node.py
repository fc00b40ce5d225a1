"""An operator's commands in the folder of a node that has no client."""

import re
import unittest

from cluster import Cluster
from exit_statuses import UNREACHABLE
from fake_model import FakeModel
from programs import decentctl, decentctl_json, environment, program
from releases import NEWEST, PRESENT, OldCouncil, edit
from terminal import on_terminal


class OwnNode(unittest.TestCase):
    def setUp(self):
        self.models = self.enterContext(FakeModel())

    def test_status_and_rounds_need_no_client_and_no_key(self):
        cluster = self.enterContext(Cluster(self.models, n=2))
        cluster.start()
        alice = cluster.nodes[0]
        round_id = cluster.ask("What is 17 + 25?")["round_id"]
        place = "--dir", alice.directory
        for has_key in False, True:
            if has_key:
                decentctl("access", "add", "dana", *place)
            for options, folder in (place, cluster.directory), ((), alice.directory):
                (status,) = decentctl_json("status", *options, cwd=folder)["nodes"]
                self.assertEqual((status["name"], status["url"]), ("alice", f"http://{alice.http}"))
            rounds = decentctl_json("rounds", "ls", *place)["rounds"]
            self.assertEqual([one["id"] for one in rounds], [round_id])
            (peer,) = decentctl_json("peers", *place)["peers"]
            self.assertEqual(peer["name"], "bob")
        alice.stop()
        decentctl("status", *place, expect=UNREACHABLE)

    def test_adopt_warns_of_a_new_role_without_a_model(self):
        cluster = self.enterContext(Cluster(self.models, n=2, roles=["worker,evaluator", "worker"]))
        config = cluster.nodes[1].directory / "node.yaml"
        config.write_text(config.read_text().split("  judge:\n")[0])
        cluster.start()
        (following := cluster.directory / "next.yaml").write_text(cluster.roster.read_text())
        edit(following, "\nepoch: 1", "\nepoch: 2")
        edit(following, "[worker]", "[worker, evaluator]")
        for node, warnings in zip(cluster.nodes, (0, 1), strict=True):
            shown = decentctl("roster", "adopt", following, "--dir", node.directory).stderr
            self.assertEqual(len(re.findall("warning: .*models.judge", shown)), warnings, shown)

    def test_a_node_is_named_while_it_runs_an_older_version(self):
        cluster = self.enterContext(OldCouncil(NEWEST, self.models, n=1))
        cluster.start()
        (alice,) = cluster.nodes
        place = "--dir", alice.directory
        for release in NEWEST, PRESENT:
            if release is PRESENT:
                cluster.upgrade(alice)
            running, installed = release.version(), PRESENT.version()
            found = decentctl_json("doctor", *place)["findings"]
            doctor = " ".join(
                f"{one['detail']} {one['advice']}" for one in found if one["subject"] == "version"
            )
            status = on_terminal([program("decentctl"), "status", *place], environment(), "/").text
            for shown in doctor, status:
                named = re.search(f"(?s){running}.*{installed}.*restart", shown)
                self.assertEqual(bool(named), running != installed, shown)
