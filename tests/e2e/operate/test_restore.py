"""A node returns after an absence, from a backup, or with a new key."""

import json
import pathlib
import re
import shutil
import time
import unittest

import shared_council
from audits import audit, check_clean
from cluster import Cluster
from exit_statuses import CONFIGURATION, UNREACHABLE
from fake_model import JUDGE, FakeModel
from operators import Member
from programs import decentctl, decentctl_json, wait_until
from test_founding import QUESTION, found, local
from test_roster_consent import accept_lost_database, advised, four_members

ACCEPT = "--accept-lost-database"


def listed(member):
    return [one["id"] for one in member.json("rounds", "ls")["rounds"]]


def change(members, *options):
    proposal = members[0].json("roster", "propose", *options)
    for member in members:
        member.run("roster", "approve", proposal["id"])
    for member in members:
        member.wait(lambda m=member: m.status()["roster_epoch"] == proposal["epoch"], "it switches")
    return proposal["line"]


def roster_warnings(member):
    log = (member.home / "logs/node1.log").read_text()
    return re.findall(r"(?i).*warn.* (?:has|reports the) roster .*", log)


def url(member):
    return re.search(r"127.0.0.1:\d+", (member.home / "client.yaml").read_text())[0]


class Backup:
    """A backup, and the secrets that it names."""

    def __init__(self, test, member):
        self.test, self.name = test, member.name
        self.folder = Member(test, "disk").home / "backup"
        made = member.json("backup", "--out", self.folder)
        test.assertEqual(made["unreadable_files"], [])
        named = map(pathlib.Path, made["secret_files"])
        self.secrets = {path.name: path.read_bytes() for path in named}
        test.assertEqual(set(self.secrets), {"identity.key", "client.key"})
        for file in filter(pathlib.Path.is_file, self.folder.rglob("*")):
            test.assertNotIn(file.read_bytes(), self.secrets.values())

    def on_empty_machine(self):
        member = Member(self.test, self.name)
        member.execute("cp", "-a", f"{self.folder}/files/.", ".")
        member.execute("cp", "-a", self.folder, "data")
        for name, content in self.secrets.items():
            (member.home / name).touch(0o600)
            (member.home / name).write_bytes(content)
        return member


class SharedCouncil(unittest.TestCase):
    """Laptops that have a link only with the hub."""

    def setUp(self):
        self.members = self.hub, self.alice, self.bob, self.carol = four_members(self)
        found(self.members)

    def ask(self):
        round_id = self.alice.json("ask", QUESTION, "--wait-for-all")["round_id"]
        for member in self.members:
            member.wait(lambda m=member: m.status()["rounds_open"] == 0, "the round ends")
        return round_id

    def check_returns_whole(self, carol, rounds):
        report = carol.json("rounds", "recover", "--from", "hub", "--wait", 100)
        self.assertTrue(report["complete"])
        self.assertEqual((listed(carol), listed(self.hub)), (rounds[::-1], rounds[::-1]))
        for round_id in rounds:
            carol.run("rounds", "show", round_id)
        self.assertEqual(carol.json("rounds", "show")["round_id"], rounds[-1])
        self.assertFalse(carol.status()["voting"])
        audited = carol.json("audit", "--proofs", *(f"--node={url(one)}" for one in self.members))
        self.assertEqual((audited["rounds"], audited["enough_logs"]), (len(rounds), True))
        self.assertEqual([one.status()["evidence"] for one in self.members], [0] * 4)
        carol.kill()

    def test_backups_from_before_and_after_two_changes_restore_all_rounds(self):
        rounds = [self.ask()]
        early = Backup(self, self.carol)
        for rule in "patience_min=31s", "patience_min=32s":
            rounds += [self.ask(), self.ask()]
            line = change(self.members, "--set", rule)
        late = Backup(self, self.carol)
        rounds.append(self.ask())
        for member in self.members:
            self.assertEqual(roster_warnings(member), [])
        self.assertNotIn("the council", self.carol.run("down", "--dir", ".").stdout)
        self.assertNotIn(ACCEPT, self.carol.run("join", "--no-start").stdout)

        carol = late.on_empty_machine()
        accept_lost_database(carol)
        carol.run("rounds", "show", rounds[0])
        self.check_returns_whole(carol, rounds)

        # The backup lacks the second roster, and the node never adopts it.
        carol = early.on_empty_machine()
        advice = carol.run("join", "--no-start", line).stdout
        self.assertIn(ACCEPT, advice)
        self.assertNotIn("decentctl ask", advice)
        accept_lost_database(carol)
        self.check_returns_whole(carol, rounds)

        shutil.rmtree(carol.home / "data")
        self.assertIn(ACCEPT, carol.run("join", "--no-start").stdout)
        accept_lost_database(carol)
        self.check_returns_whole(carol, rounds)

    def test_a_node_that_has_missed_a_change_warns(self):
        self.carol.kill()
        change(self.members[:3], "--set", "patience_min=31s")
        self.hub.run("roster", "retire", "--now")
        self.carol.run("join", "--wait", 0)
        self.carol.wait(lambda: roster_warnings(self.carol), "it warns")

    def test_the_advice_replaces_the_only_hub_and_the_new_one_gets_no_old_round(self):
        self.ask()
        self.hub.kill()
        hub = local(self, "hub", True)
        self.alice.wait(lambda: self.alice.status()["reachable"] == 1, "the hub is gone")
        self.alice.run("rounds", "recover", "--wait", 0, expect=UNREACHABLE)
        proposed = self.alice.run("roster", "propose", "--replace", hub.card, "--json")
        proposal = json.loads(proposed.stdout)
        refused = self.bob.run("roster", "approve", proposal["id"], expect=CONFIGURATION)
        self.assertRegex(refused.stderr, "join.*roster propose")
        self.members[0] = hub
        for member in self.members:
            member.run(*advised(proposed, "join"), "--wait", 0)
        self.alice.wait(lambda: self.alice.status()["roster_epoch"] == 2, "it switches")
        new = self.ask()
        report = hub.json("rounds", "recover", "--wait", 100)
        self.assertTrue(report["complete"], report)
        self.assertEqual(listed(hub), [new])

    def test_approve_names_the_way_on_when_two_of_four_are_gone(self):
        alice, bob = self.alice, self.bob
        harmless = bob.json("roster", "propose", "--set", "patience_min=31s")
        self.assertNotIn("retire", bob.run("roster", "approve", harmless["id"]).stderr)
        bob.kill()
        self.carol.kill()
        del self.members[2:]
        proposal = alice.json("roster", "propose", "--remove", "bob", "carol")
        for member in self.members:
            member.wait(lambda m=member: m.status()["reachable"] == 2, "two are gone")
            self.assertIn("roster retire", member.run("roster", "approve", proposal["id"]).stderr)
        for member in self.members:
            member.wait(lambda m=member: not m.status()["rosters"][-1]["missing"], "both serve it")
            member.run("roster", "retire")
        self.ask()


class OneMember(unittest.TestCase):
    def test_a_restored_node_has_its_card_and_notices_a_changed_model(self):
        council = shared_council.SharedCouncil(self, "hub")
        alice = council.create("alice", "--family", "the fast one")
        alice.run("join", council.members[0].card, "--wait", 0)
        restored = Backup(self, alice).on_empty_machine()
        alice.kill()
        self.assertEqual(restored.run("card", "--dir", ".").stdout.strip(), alice.card)
        before = restored.json("config", "check")["warnings"]
        shared_council.edit(restored.home / "node.yaml", "alice1", "gemma3")
        (added,) = set(restored.json("config", "check")["warnings"]) - set(before)
        self.assertIn("--family ollama/gemma3", added)


class OneNode(unittest.TestCase):
    def setUp(self):
        self.models = self.enterContext(FakeModel())
        self.cluster = self.enterContext(Cluster(self.models))
        *self.others, self.dave = self.cluster.nodes

    def test_the_files_without_the_database_keep_the_node_from_voting_again(self):
        cluster, dave = self.cluster, self.dave
        cluster.start()
        backup = cluster.directory / "backup"
        decentctl("backup", "--dir", dave.directory, "--out", backup)
        for _ in range(2):  # the peers see starts that the backup does not count
            dave.kill()
            cluster.start([dave])
        for node in cluster.nodes[2:]:
            self.models.hold(node.index, JUDGE)
        asking = cluster.ask_in_background("What is 18 + 25?")
        self.models.wait_for_held(dave.index, JUDGE)
        dave.kill()
        self.models.answer_otherwise(dave.index)
        shutil.copy(dave.directory / "identity.key", backup / "files")
        shutil.rmtree(dave.directory)
        shutil.copytree(backup / "files", dave.directory)
        dave.start()
        self.assertEqual(dave.wait_ended(), 1)
        cluster.wait_reachable(3, self.others)
        dave.start(ACCEPT)
        cluster.wait_reachable(4, cluster.nodes)
        self.assertFalse(dave.wait_status()["voting"])
        self.assertGreater(int((dave.directory / "identity.binding").read_text().split()[1]), 3)
        self.models.release()
        cluster.agreed([asking.result()["round_id"]])
        self.assertEqual([cluster.evidence(node) for node in cluster.nodes], [[]] * 4)

    def test_a_backup_has_the_files_of_other_folders_and_names_their_secrets(self):
        dave, folder = self.dave, self.cluster.directory
        secret, hashes = folder / "model.key", folder / "hashes"
        secret.touch(0o600)
        secret.write_text("made-up-key")
        hashes.write_text("0" * 64 + "\n")
        dave.daemon_environment = {"TEAM": "made-up-team"}
        dave.answer_with(
            f"backend: openai, url: '{self.models.url_of(3)}', model: m, api_key_file: {secret}, "
            "headers: {X-Team: {env: TEAM}}"
        )
        dave.configure(roster="../roster.yaml", http={"api_keys": hashes})
        dave.start()
        wait_until(lambda: "ready:" in dave.log_text(), "dave starts", explain=dave.last_log)
        hashes.unlink()
        made = decentctl_json("backup", "--dir", dave.directory, "--out", folder / "backup")
        self.assertEqual(made["secret_files"], [str(dave.directory / "identity.key"), str(secret)])
        self.assertEqual(made["secret_variables"], ["TEAM"])
        self.assertEqual(made["unreadable_files"], [str(hashes)])
        copy = folder / f"backup/outside{self.cluster.roster}"
        self.assertEqual(copy.read_text(), self.cluster.roster.read_text())

    def test_a_compaction_applies_a_lowered_retention_first(self):
        cluster, dave, lifetime = self.cluster, self.dave, 8
        cluster.start()

        def ask(count, *options):
            for _ in range(count):
                cluster.wait_decided(cluster.ask("Why?", options=options)["round_id"], [dave])

        ask(2, "--timeout", f"{lifetime}s")
        expiry = cluster.rounds(dave)[0]["started_unix_ms"] / 1000 + lifetime
        ask(3)
        wait_until(lambda: time.time() > expiry, "the first two questions have expired")
        for node in cluster.nodes:
            node.kill()
        dave.configure(retention={"rounds": 1})
        dave.start()
        dave.wait_status()
        compact = "db", "compact", "--dir", dave.directory
        self.assertNotEqual(decentctl_json(*compact)["retention_error"], "")
        self.assertEqual(dave.status()["rounds_stored"], 5)
        cluster.start(self.others)
        done = decentctl_json(*compact)
        self.assertEqual((done["retention_error"], done["unexpired_rounds"]), ("", 2))
        self.assertEqual(dave.status()["rounds_stored"], 3)

    def test_missed_rounds_have_their_signatures_time_under_unequal_retentions(self):
        cluster, dave, lifetime = self.cluster, self.dave, 15
        for node, rounds in zip(cluster.nodes, (4, 5, 6, 3), strict=True):
            node.configure(retention={"rounds": rounds})
        cluster.start()
        saved = cluster.directory / "audit.txt"
        audit(cluster, "--save", saved)
        dave.kill()
        cluster.wait_reachable(3, self.others)
        asked = {}
        for _ in range(8):
            before = time.time()
            round_id = cluster.ask("Why?", options=["--timeout", f"{lifetime}s"])["round_id"]
            cluster.wait_decided(round_id, self.others)
            asked[round_id] = range(int(before * 1000), int(time.time() * 1000))
        time.sleep(lifetime)  # retention keeps a round until its question has expired

        def wait_keeps(node, count):
            newest = list(asked)[::-1][:count]
            wait_until(lambda: [one["id"] for one in cluster.rounds(node)] == newest, node.name)

        cluster.start([dave])
        wait_keeps(dave, 3)
        for one in cluster.rounds(dave):
            self.assertIn(one["started_unix_ms"], asked[one["id"]])
            self.assertEqual(one["finished_unix_ms"], one["started_unix_ms"])
        for count, node in enumerate(self.others, 4):
            node.kill()
            cluster.start([node])  # applies the retention
            wait_keeps(node, count)
        check_clean(audit(cluster, "--since", saved, "--proofs"), 8, cluster.nodes)

        # The same for a roster that the node no longer serves.
        following = cluster.roster.read_text().replace("epoch: 1", "epoch: 2")
        for node in cluster.nodes:
            node.kill()
            (node.directory / "roster.yaml").write_text(following)
        shutil.rmtree(dave.data)
        dave.start(ACCEPT)
        cluster.start(self.others)
        recover = "rounds", "recover", "--dir", dave.directory
        self.assertEqual(decentctl_json(*recover)["recovered"], 6)
        wait_keeps(dave, 3)
        self.assertEqual(decentctl_json(*recover)["recovered"], 0)
