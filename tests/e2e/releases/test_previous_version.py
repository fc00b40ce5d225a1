"""Present nodes beside nodes of the previous release (UPGRADING.md). Needs tests/previous/build."""

import itertools
import json
import shutil
import unittest

import quickstart_script
from audits import audit, check_clean
from cluster import set_version
from exit_statuses import REFUSED
from fake_model import FakeModel
from http_cluster import HttpClient
from large_council import LargeCouncil
from load import Load
from programs import wait_until
from releases import NEWEST, PRESENT, OldCouncil
from stored_home import LARGE_QUESTION

TOOLS = [{"type": "function", "function": {"name": "read_file", "parameters": {
    "type": "object", "properties": {"path": {"type": "string"}}}}}]


def serves_only(node, epoch):
    rosters = node.wait_status()["rosters"]
    return [one["epoch"] for one in rosters if one["state"] != "retired"] == [epoch]


class SameProtocol(unittest.TestCase):
    def test_old_and_new_nodes_decide_together(self):
        with FakeModel() as models, OldCouncil(NEWEST, models) as cluster:
            # Each quorum needs both releases.
            new, _, _, old = cluster.nodes
            new.daemon = cluster.nodes[1].daemon = "decentd"
            cluster.start()
            tools = cluster.directory / "tools.json"
            tools.write_text(json.dumps(TOOLS))
            for node in cluster.nodes:
                models.call_tool(node.index, "read_file", path="notes")
            call = {"name": "read_file", "arguments": json.dumps({"path": "notes"})}
            better, worse = models.answer_of(1), models.answer_of(5)
            for command, field, expected in (
                    (["ask", "Why?"], "answer", models.answer_of(0)),
                    (["ask", LARGE_QUESTION], "answer", models.answer_of(0)),
                    (["ask", "Why?", "--tools", tools], "tool_calls", [call]),
                    (["judge", "Why?", "--answer", worse, "--answer", better], "answer", better)):
                for client, node in (NEWEST, new), (PRESENT, old):
                    with self.subTest(command=str(command)[:60], node=node.name):
                        asked = client.json(*command, *cluster.at(node))
                        self.assertEqual(asked["missing_agents"], [])
                        self.check_proofs(cluster, asked["round_id"], field, expected)
            status, _, reply = HttpClient(new).chat(tools=TOOLS)
            self.assertEqual(status, 200, reply)
            self.check_proofs(cluster, reply["decent"]["round_id"], "tool_calls", [call])
            cluster.check_unharmed()

    def check_proofs(self, cluster, round_id, field, expected):
        """Each release verifies the proof of the other one."""
        cluster.agreed([round_id])
        old, new = (
            release.json("verify", cluster.export(round_id, node), "--roster", cluster.roster)
            for release, node in ((NEWEST, cluster.nodes[0]), (PRESENT, cluster.nodes[-1])))
        self.assertEqual(old[field], expected)
        self.assertEqual(new["winner"], old["winner"])

    def test_an_upgrade_under_load_loses_no_round(self):
        with FakeModel() as models, OldCouncil(NEWEST, models) as cluster:
            cluster.let_clients_ask()
            cluster.start()
            with Load(cluster, clients=3, seed=1, all_ask_all=True) as load:
                load.wait_decided(3)
                for node in cluster.nodes:
                    cluster.upgrade(node)
                    cluster.wait_linked([node])
                    load.wait_decided(4)
            cluster.agreed(load.decided())
            for node in cluster.nodes:
                self.assertEqual({one["status"] for one in cluster.rounds(node)}, {"decided"})
            cluster.check_unharmed()

    def test_each_question_of_a_rolling_upgrade_is_answered(self):
        with FakeModel() as models, OldCouncil(NEWEST, models) as cluster:
            cluster.start()
            for node in cluster.nodes:
                cluster.upgrade(node)
                cluster.wait_linked([node])
                for client, asked in itertools.product((NEWEST, PRESENT), (node, cluster.nodes[-1])):
                    report = client.json("ask", "Why?", *cluster.at(asked))
                    self.assertEqual(report["answer"], models.answer_of(0))
            cluster.check_unharmed()


class OlderRoster(unittest.TestCase):
    def test_a_mixed_council_with_an_older_roster_follows_the_refusal(self):
        with FakeModel() as models, OldCouncil(NEWEST, models) as cluster:
            for roster in cluster.directory.rglob("roster.yaml"):
                set_version(roster, 7)
            new, _, _, old = cluster.nodes
            new.daemon = cluster.nodes[1].daemon = "decentd"
            cluster.start()
            refused = NEWEST.run("ask", "Why?", *cluster.at(new), expect=REFUSED)
            cluster.upgrade_roster(refused.stderr, [PRESENT, PRESENT, NEWEST, NEWEST])
            for client, node in (NEWEST, new), (PRESENT, old):
                self.assertEqual(client.json("ask", "Why?", *cluster.at(node))["roster_epoch"], 2)
            cluster.check_unharmed()


class Proposals(unittest.TestCase):
    def test_old_and_new_nodes_approve_each_other_s_proposals(self):
        with FakeModel() as models, OldCouncil(NEWEST, models) as cluster:
            releases = [PRESENT, PRESENT, NEWEST, NEWEST]
            for node in cluster.nodes[:2]:
                node.daemon = "decentd"
            cluster.start()
            for epoch, proposer in (2, 0), (3, 3):
                proposal = releases[proposer].json(
                    "roster", "propose", "--set", f"patience_min=1{epoch}s",
                    "--dir", cluster.nodes[proposer].directory)
                for release, node in zip(releases, cluster.nodes, strict=True):
                    approve = ["roster", "approve", proposal["id"], "--dir", node.directory]
                    wait_until(lambda release=release, approve=approve:
                               release.run(*approve, expect=None).returncode == 0,
                               f"{node.name} approves", explain=node.last_log)
                for node in cluster.nodes:
                    wait_until(lambda node=node, epoch=epoch: serves_only(node, epoch),
                               f"{node.name} retires the old roster", explain=node.last_log)
            shutil.copy(cluster.nodes[0].directory / "roster.yaml", cluster.roster)
            asked = NEWEST.json("ask", "Why?", *cluster.at(cluster.nodes[0]))
            self.assertEqual((asked["roster_epoch"], asked["missing_agents"]), (3, []))
            cluster.check_unharmed()


class History(unittest.TestCase):
    def test_old_and_new_nodes_witness_each_other(self):
        with FakeModel() as models, OldCouncil(NEWEST, models) as cluster:
            for node in cluster.nodes[:2]:
                node.daemon = "decentd"
            cluster.start()
            saved = cluster.directory / "audit.txt"
            cluster.wait_decided(cluster.ask("First?")["round_id"])
            check_clean(audit(cluster, "--save", saved), 1, cluster.nodes)
            cluster.wait_decided(cluster.ask("Second?")["round_id"])
            check_clean(audit(cluster, "--since", saved, "--proofs"), 2, cluster.nodes)
            self.assertEqual(NEWEST.json("audit", "--proofs", *cluster.at())["rounds"], 2)
            cluster.check_unharmed()


class EightNodes(unittest.TestCase):
    """Nodes of larger councils can collect their votes."""

    def test_old_and_new_nodes_decide_together(self):
        with LargeCouncil(8, [300 * index for index in range(8)]) as council:
            for node in council.nodes[::2]:
                node.daemon = str(NEWEST.program("decentd"))
            council.start_all()
            for number in range(2):
                reply = council.question(number, wait_for_all=True)
                self.assertEqual({reply[part]["received"] for part in ("answers", "sheets")}, {8})
                council.wait_decided(reply["round_id"])
            council.check_unharmed()
            self.assertFalse([link for link in council.links() if link["faults"]])
            PRESENT.run("audit", *council.at(*council.nodes))


class Quickstart(quickstart_script.Upgrade, quickstart_script.WithScript):
    """deploy/quickstart continues the previous release's folder."""


if __name__ == "__main__":
    unittest.main()
