"""Present nodes beside nodes of earlier releases (docs/UPGRADING.md). Needs tests/previous/build."""

import json
import unittest

from fake_model import ANSWER, FakeModel
from http_cluster import HttpClient, question
from load import Load
from programs import wait_until
from releases import PRESENT, WITH_GRPC, WITH_HTTP, OldCouncil
from reports import not_in_time

TOOLS = [{"type": "function", "function": {"name": "read_file", "parameters": {
    "type": "object", "properties": {"path": {"type": "string"}}}}}]


class SameProtocol(unittest.TestCase):
    def test_old_and_new_nodes_decide_together(self):
        with FakeModel() as models, OldCouncil(WITH_HTTP, models) as cluster:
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
                    (["ask", "Why?", "--tools", tools], "tool_calls", [call]),
                    (["judge", "Why?", "--answer", worse, "--answer", better], "answer", better)):
                for client, node in (WITH_HTTP, new), (PRESENT, old):
                    with self.subTest(command=command, node=node.name):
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
            for release, node in ((WITH_HTTP, cluster.nodes[0]), (PRESENT, cluster.nodes[-1])))
        self.assertEqual(old[field], expected)
        self.assertEqual(new["winner"], old["winner"])

    def test_an_upgrade_under_load_loses_no_round(self):
        with FakeModel() as models, OldCouncil(WITH_HTTP, models) as cluster:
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


class PreviousVersion(unittest.TestCase):
    @staticmethod
    def begin(node, text):
        """Asks over HTTP, because both versions support it. Returns the round's id."""
        status, _, reply = HttpClient(node).call("POST", "/v1/rounds", question(text))
        assert status == 202, reply
        return reply["id"]

    @staticmethod
    def rejection(node, peer):
        """Returns why the node rejects this peer, or None."""
        links = {link["name"]: link for link in (node.read("/v1/nodes") or {"data": []})["data"]}
        link = links.get(peer.name, {"state": None})
        return link["detail"] if link["state"] in ("other version", "refused") else None

    def test_nodes_of_two_versions_reject_each_other(self):
        with FakeModel() as models, OldCouncil(WITH_GRPC, models) as cluster:
            *new, old = cluster.nodes
            old.start()
            cluster.upgrade(*new)
            cluster.wait_reachable(3, new)
            for node, peer in [*((node, old) for node in new), *((old, node) for node in new)]:
                detail = wait_until(lambda node=node, peer=peer: self.rejection(node, peer),
                                    f"{node.name} rejects {peer.name}", explain=node.last_log)
                for version in ("1", "2"):
                    self.assertRegex(detail, rf"\b{version}\b")
            asked = cluster.ask("What is 17 + 25?")
            self.assertEqual(not_in_time(asked, "answer"), [old.name])

    def test_an_upgrade_of_all_nodes_loses_no_question_and_no_record(self):
        with FakeModel() as models, OldCouncil(WITH_GRPC, models) as cluster:
            cluster.start()
            alice, bob, *others = cluster.nodes
            rounds = [self.begin(alice, "What is 17 + 25?")]
            cluster.wait_decided(rounds[0])
            # One question is open during the upgrade. Another begins without a quorum.
            for node in cluster.nodes:
                models.hold(node.index, ANSWER)
            rounds.append(self.begin(alice, "What is 18 + 25?"))
            models.wait_for_held(alice.index, ANSWER)
            cluster.upgrade(alice, bob)
            rounds.append(self.begin(alice, "What is 19 + 25?"))
            models.release()
            cluster.upgrade(*others)
            cluster.agreed(rounds)
            cluster.check_unharmed()
            # A downgrade is not possible, because the database has a new format.
            self.assertEqual(alice.stop(), 0)
            alice.daemon = WITH_GRPC.program("decentd")
            alice.start()
            self.assertNotEqual(alice.wait_ended(), 0)


if __name__ == "__main__":
    unittest.main()
