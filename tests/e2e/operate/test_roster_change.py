"""Changes of the roster while clients ask: nodes join, leave and replace their keys."""

import re
import shutil
import unittest

from audits import audit, check_clean, leaves, logged_rounds
from bundle import Bundle
from cluster import Cluster, set_models
from fake_model import JUDGE, FakeModel
from load import Load
from node import NAMES, Node
from ports import free_ports
from programs import decentctl, decentctl_json, wait_until
from reports import not_in_time
from exit_statuses import ABANDONED, REFUSED, OK


class Change:
    """The operators' steps from a cluster's roster to the next one."""

    def __init__(self, cluster, *roster_change, name="next.yaml"):
        self.cluster = cluster
        self.old = cluster.roster
        self.next = cluster.directory / name
        decentctl("roster", *roster_change, "--roster", self.old, "--out", self.next)

    def adopt(self, nodes):
        for node in nodes:
            decentctl("roster", "adopt", self.next, "--dir", node.directory)

    def retire(self, nodes, *options):
        """Waits while a node reaches too few peers. When a link ends, the thread sanitizer stops
        the node to look up a suppression, which can take seconds on a busy machine."""
        def retired(node):
            done = decentctl("roster", "retire", "--dir", node.directory, *options, expect=None)
            assert done.returncode == OK or "--anyway" in done.stderr, done.stderr
            return done.returncode == OK

        for node in nodes:
            wait_until(lambda: retired(node), f"{node.name} retires its roster",
                       explain=node.last_log)

    def distribute(self):
        """Replaces the old file of the clients and the nodes."""
        shutil.copy(self.old, self.cluster.directory / "old.yaml")
        shutil.copy(self.next, self.old)
        for node in self.cluster.nodes:
            shutil.copy(self.next, node.directory / "roster.yaml")


def rosters(node):
    """Returns the state of each adopted roster of a node, by epoch."""
    return {roster["epoch"]: roster for roster in node.wait_status()["rosters"]}


def wait_served(node, epoch, names):
    """Returns when exactly these nodes serve the roster of this epoch, as `node` reports it."""
    wait_until(lambda: set(rosters(node).get(epoch, {}).get("reached", [])) == set(names),
               f"{names} serve epoch {epoch}", explain=node.last_log)


def make_node(cluster, models, index, name=None):
    """Creates the files of a new operator's node, and returns the node and its card."""
    ports = free_ports(2)
    directory = cluster.directory / f"{NAMES[index]}-new"
    node = Node(index, directory, *ports)
    node.name = name or node.name
    card = decentctl("init", "--dir", directory, "--name", node.name, "--address", node.address,
                     "--listen", node.listen, "--http-listen", node.http_listen).stdout.strip()
    set_models(directory / "node.yaml", ["backend: openai", f"url: {models.url_of(index)}",
                                         f"model: fake-{index}", "timeout: 5m"])
    return node, card


class RosterChange(unittest.TestCase):
    def test_a_node_joins_and_one_leaves_while_clients_ask(self):
        with FakeModel() as models, Cluster(models) as cluster:
            cluster.let_clients_ask()
            cluster.start()
            alice, bob, carol, dave = cluster.nodes
            before = cluster.ask("What is 17 + 25?")["round_id"]
            saved = cluster.directory / "audit.txt"
            audit(cluster, "--save", saved)
            erin, card = make_node(cluster, models, 4)
            change = Change(cluster, "add", card)
            shutil.copy(change.next, erin.directory / "roster.yaml")
            cluster.nodes.append(erin)
            old_names = [node.name for node in (alice, bob, carol, dave)]

            with Load(cluster, clients=2, seed="change", nodes=[alice, bob, carol, dave],
                      all_ask_all=True) as load:
                load.wait_decided(2)
                # Operators adopt it one after the other. Meanwhile, the old roster decides.
                change.adopt([alice])
                self.assertEqual(rosters(alice)[2]["state"], "active")
                too_early = decentctl("roster", "retire", "--dir", alice.directory, expect=None)
                self.assertNotEqual(too_early.returncode, OK)
                load.wait_decided(2)
                change.adopt([bob, carol, dave])
                erin.start()
                wait_served(alice, 2, [*old_names, "erin"])
                wait_served(alice, 1, old_names)
                load.wait_decided(2)
            # Now, both rosters decide rounds.
            asked = ["ask", "What is 18 + 25?", "--config", cluster.client_config, "--node",
                     alice.http]
            new = decentctl_json(*asked, "--roster", change.next)
            self.assertEqual(new["roster_epoch"], 2)
            self.assertEqual(decentctl_json(*asked, "--roster", change.old)["roster_epoch"], 1)

            change.distribute()
            change.retire([alice, bob, carol, dave])
            self.assertEqual(rosters(alice)[1]["state"], "closing")
            old = cluster.directory / "old.yaml"
            decentctl(*asked, "--roster", old, expect=REFUSED)
            change.retire([alice, bob, carol, dave], "--now")
            self.assertEqual(rosters(alice)[1]["state"], "retired")
            self.assertEqual(cluster.ask("What is 19 + 25?", node=erin)["roster_epoch"], 2)

            # After a restart, the rounds of the old roster still exist, and their proofs are valid.
            for node in (alice, bob):
                self.assertEqual(node.stop(), 0)
            cluster.start([alice, bob])
            listed = {round["id"]: round["roster_epoch"] for round in
                      cluster.rounds(alice)}
            self.assertEqual(listed[before], 1)
            self.assertEqual(listed[new["round_id"]], 2)
            for round_id in [before, load.decided()[-1]]:
                bundle = cluster.directory / f"{round_id}.old"
                decentctl("rounds", "export", round_id, *cluster.at(alice), "--roster", old,
                          "--out", bundle)
                decentctl("verify", bundle, "--roster", old)
            self.assertEqual(rosters(alice)[1]["state"], "retired")
            cluster.check_unharmed()

            # Dave leaves.
            leave = Change(cluster, "remove", "dave", name="without-dave.yaml")
            leaving = decentctl("roster", "adopt", leave.next, "--dir", dave.directory,
                                expect=None)
            self.assertNotEqual(leaving.returncode, OK)
            staying = [alice, bob, carol, erin]
            leave.adopt(staying)
            wait_served(alice, 3, [node.name for node in staying])
            leave.retire(staying, "--now")
            self.assertEqual(dave.stop(), 0)
            cluster.nodes.remove(dave)
            shutil.copy(leave.next, cluster.roster)
            last = cluster.ask("What is 20 + 25?", node=alice)
            self.assertEqual(last["roster_epoch"], 3)

            # Each log continues across the three rosters, and has a leaf for each of them.
            cluster.wait_decided(last["round_id"])
            logged = {one for node in staying for one in logged_rounds(node)}
            self.assertLessEqual({before, new["round_id"], *load.decided()}, logged)
            self.assertEqual(len(leaves(alice)), len(logged_rounds(alice)) + 3)
            with_dave, previous = saved.read_text(), saved.with_name("audit.txt.before-epoch-3")
            report = audit(cluster, "--save", saved)
            self.assertEqual(report["saved_logs_of_former_members"], 1)
            self.assertEqual(previous.read_text(), with_dave)
            check_clean(report, len(logged), staying)
            self.assertEqual((report["saved_logs"], report["saved_logs_verified"]), (4, 3))
            newer = saved.read_text()
            saved.write_text(with_dave)
            previous.write_text(newer)
            audit(cluster, "--save", saved)
            self.assertLessEqual(set((newer + with_dave).split()), set(previous.read_text().split()))
            self.assertEqual(alice.stop(), 0)
            self.assertTrue(decentctl_json("db", "check", "--dir", alice.directory)["sound"])

    def test_after_a_key_is_replaced_its_old_node_has_no_links(self):
        with FakeModel() as models, Cluster(models) as cluster:
            cluster.start()
            alice, bob, carol, dave = cluster.nodes
            successor, card = make_node(cluster, models, 3)
            change = Change(cluster, "replace", card)
            shutil.copy(change.next, successor.directory / "roster.yaml")
            cluster.nodes.append(successor)
            successor.start()
            change.adopt([alice, bob, carol])
            wait_served(alice, 2, ["alice", "bob", "carol", "dave"])
            change.distribute()
            change.retire([alice, bob, carol], "--now")
            wait_until(lambda: not any(peer["linked"] for peer in cluster.peers(dave).values()),
                       "the node with the old key has no link")
            found = cluster.ask("What is 17 + 25?", node=alice)
            self.assertEqual(found["roster_epoch"], 2)
            self.assertEqual(not_in_time(found, "answer"), [])
            dave.kill()
            cluster.nodes.remove(dave)
            cluster.check_unharmed()

    def test_open_rounds_of_both_rosters_survive_a_crash_but_not_the_end_of_their_roster(self):
        with FakeModel() as models, Cluster(models) as cluster:
            cluster.start()
            alice, bob, carol, dave = cluster.nodes
            _, card = make_node(cluster, models, 4)
            change = Change(cluster, "add", card)
            change.adopt(cluster.nodes)
            # A round of each roster is open when alice dies.
            models.hold(dave.index, JUDGE)
            models.hold(alice.index, JUDGE)
            asking = [cluster.ask_in_background(question, node=bob, options=options)
                      for question, options in [
                          ("What is 17 + 25?", []),
                          ("What is 18 + 25?", ["--roster", change.next])]]
            ids = [one.round_id() for one in asking]
            wait_until(lambda: {one["id"] for one in cluster.rounds(alice)} >= set(ids),
                       "alice has joined both rounds")
            alice.kill()
            alice.start()
            wait_served(alice, 1, ["alice", "bob", "carol", "dave"])
            wait_served(alice, 2, ["alice", "bob", "carol", "dave"])
            models.release()
            self.assertEqual([one.result()["roster_epoch"] for one in asking], [1, 2])

            # If the old roster is retired immediately, nodes abandon its open rounds.
            models.hold(0, JUDGE)
            models.hold(1, JUDGE)
            asking = cluster.ask_in_background("What is 19 + 25?", node=alice,
                                               options=["--roster", change.old])
            models.wait_for_held(0, JUDGE)
            round_id = asking.round_id()
            change.retire(cluster.nodes, "--now")
            asking.result(expect=ABANDONED)
            self.assertEqual(cluster.round(round_id, alice)["status"], "undecided")
            cluster.check_unharmed()

    def test_a_node_without_its_database_does_not_vote_in_a_later_roster_either(self):
        deadlines = {"soft": "2s", "hard": "15m"}
        with FakeModel() as models, Cluster(models, deadlines=deadlines) as cluster:
            cluster.start()
            alice, _, _, dave = cluster.nodes
            dave.kill()
            shutil.rmtree(dave.data)
            dave.start("--accept-lost-database")
            cluster.wait_reachable(4, cluster.nodes)
            erin, card = make_node(cluster, models, 4)
            change = Change(cluster, "add", card)
            change.adopt(cluster.nodes)
            shutil.copy(change.next, erin.directory / "roster.yaml")
            erin.start()
            cluster.nodes.append(erin)
            wait_served(alice, 2, [node.name for node in cluster.nodes if node is not dave])
            asked = decentctl_json("ask", "What is 17 + 25?", *cluster.at(alice), "--roster",
                                   change.next)
            bundle = cluster.directory / "next.bundle"
            decentctl("rounds", "export", asked["round_id"], *cluster.at(alice), "--roster",
                      change.next, "--out", bundle)
            names = [node["name"] for node in decentctl_json("roster", "show", "--roster",
                                                             change.next)["nodes"]]
            self.assertNotIn(names.index(dave.name), Bundle(bundle.read_bytes()).authors())

    def test_a_node_adopts_a_replaced_file_at_its_start_but_not_without_a_new_epoch(self):
        with FakeModel() as models, Cluster(models) as cluster:
            cluster.start()
            before = cluster.ask("What is 17 + 25?")["round_id"]
            _, card = make_node(cluster, models, 4)
            change = Change(cluster, "add", card)
            change.distribute()
            for node in cluster.nodes:
                self.assertEqual(node.stop(), 0)
                node.start()
                wait_until(lambda node=node: (node.status() or {}).get("voting"),
                           f"{node.name} votes", explain=node.last_log)
            alice = cluster.nodes[0]
            wait_served(alice, 2, [node.name for node in cluster.nodes])
            self.assertEqual(rosters(alice)[1]["state"], "closing")
            self.assertEqual(cluster.ask("What is 18 + 25?", node=alice)["roster_epoch"], 2)
            decentctl("rounds", "show", before, *cluster.at(alice), "--roster",
                      cluster.directory / "old.yaml")
            # This file has other parameters, but the same epoch.
            self.assertEqual(alice.stop(), 0)
            other = re.sub(r"absent_after: \w+", "absent_after: 77s", change.next.read_text())
            (alice.directory / "roster.yaml").write_text(other)
            alice.start()
            self.assertNotEqual(alice.wait_ended(), 0)
            self.assertIn("epoch", alice.last_log(lines=1))


if __name__ == "__main__":
    unittest.main()
