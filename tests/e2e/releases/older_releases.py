"""The tests that need the programs of releases before the newest. tests/previous/run runs them."""

import unittest

import quickstart_script
import test_check_beside_release
import test_members_beside_release
import test_old_clients
import test_previous_version
import test_return_beside_release
import test_review_release
import test_roster_versions
import test_solo_beside_release
import test_spending_beside_release
import test_tables_of_release
from audits import audit, check_clean, logged_rounds
from exit_statuses import CONFIGURATION
from fake_model import ANSWER, FakeModel
from http_cluster import HttpClient, question
from programs import decentctl, wait_until
from releases import (
    OLDER,
    PRESENT,
    WITH_BUDGETS,
    WITH_CHECKS,
    WITH_GRPC,
    WITH_GUARD,
    WITH_HISTORY,
    WITH_HTTP,
    WITH_NOTES,
    WITH_RECEIVERS,
    WITH_REVIEWS,
    WITH_ROLES,
    WITH_UP,
    OldCouncil,
)
from reports import not_in_time
from tallies import has_tally, record
from team_keys import access

RULES = (
    "duels",
    "geometric_median",
    "centred_geometric_median",
    "coordinate_median",
    "trimmed_mean",
    "median_of_totals",
    "krum",
    "unsafe_mean",
)


def restricted(new, old):
    """`new` with only the fields of `old`, and with its empty texts instead of null."""
    if isinstance(old, dict):
        return {key: restricted(new[key], inner) for key, inner in old.items()}
    if isinstance(old, list):
        return [restricted(*pair) for pair in zip(new, old, strict=True)]
    return "" if (new, old) == (None, "") else new


class OldClients(test_old_clients.OldClients):
    council_type, clients = OldCouncil, (WITH_GRPC, PRESENT)

    def compare(self, *command, expect=0):
        old, new = (
            release.json(*command, *self.council.at(), expect=expect)
            for release in (WITH_GRPC, PRESENT)
        )
        for changed in ("signed_by", "node", "proof_from", "checks"):
            old.pop(changed, None)
        if old.get("replayed_rule") == "duels":  # b12bbe7 shows other scores for the losers
            for answer in old["answers"][1:]:
                del answer["replayed_score"]
        self.assertEqual(restricted(new, old), old)
        return old

    def test_unchanged_files_serve_both_clients_with_equal_values(self):
        self.create()
        self.models.fail(3, ANSWER)
        self.models.lie(2)
        self.council.start()
        self.assertEqual(self.alice.log_text().count("max_waiting_model_calls"), 1)
        for release in (WITH_GRPC, PRESENT):
            self.assertEqual(self.ask(release).stdout.strip(), self.models.answer_of(0))
            self.ask(release, "--node", f"insecure://{self.alice.clients}")
        for node in (1, 2):
            self.models.fail(node, ANSWER)
        failure = self.ask(WITH_GRPC, expect=None).returncode
        failed, decided = self.compare("rounds", "ls", "--limit", "2")["rounds"]
        self.assertEqual(failed["state"], "failed")
        self.compare("rounds", "show", failed["round_id"], expect=failure)
        self.compare("rounds", "show", decided["round_id"][:12])
        for rule in RULES:
            self.compare("replay", self.council.export(decided["round_id"]), "--rule", rule)
        self.assertEqual(WITH_GRPC.json("status", *self.council.at())["nodes"][0]["reachable"], 4)
        self.assertEqual(len(WITH_GRPC.json("peers", *self.council.at())["peers"]), 3)
        self.assertEqual(self.alice.stop(), 0)

    def test_both_clients_list_evidence(self):
        node = self.node_with_evidence()
        at = [*self.council.at(), "--node", node.clients]
        old = WITH_GRPC.json("evidence", "ls", *at)["evidence"][0]
        new = PRESENT.json("evidence", "ls", *at)["evidence"]
        self.assertIn(old, [restricted(one, old) for one in new])
        path = self.council.directory / "evidence"
        WITH_GRPC.run("evidence", "export", old["id"], "--out", path, *at)
        self.assertEqual(path.stat().st_size, old["bytes"])


class Quickstart(quickstart_script.Upgrade, quickstart_script.WithScript):
    releases = OLDER


class SameProtocol(test_previous_version.SameProtocol):
    release, roster_versions = WITH_HTTP, (1, 2)


class SameProtocolWithUp(test_previous_version.SameProtocol):
    release, roster_versions = WITH_UP, (1, 2, 3)


class SameProtocolWithHistory(test_previous_version.SameProtocol):
    release, roster_versions = WITH_HISTORY, (1, 2, 3, 4, 5)


class RosterVersions(test_roster_versions.RosterVersions):
    release, version = WITH_HISTORY, 5


class SameProtocolWithGuard(test_previous_version.SameProtocol):
    release, roster_versions = WITH_GUARD, (1, 2, 3, 4)


class NewKeys(unittest.TestCase):
    def test_release_0_5_does_not_start_without_understanding_them(self):
        with FakeModel() as models, OldCouncil(WITH_REVIEWS, models, n=1) as cluster:
            check = "--config", cluster.nodes[0].directory / "node.yaml", "--check-config"
            WITH_REVIEWS.run(*check, name="decentd")
            for change in "add", "rm":
                access(cluster.nodes[0], change, "dana")
                WITH_REVIEWS.run(*check, name="decentd", expect=CONFIGURATION)


class SameProtocolWithReviews(test_previous_version.SameProtocol):
    release, roster_versions = WITH_REVIEWS, (1, 2, 3, 4, 5, 6)


class WithoutBudgets(test_spending_beside_release.MixedCouncil):
    release = WITH_REVIEWS


class WithoutCollectedVotes(test_previous_version.EightNodes):
    release, version = WITH_REVIEWS, 6


class SameProtocolWithBudgets(test_previous_version.SameProtocol):
    release, roster_versions = WITH_BUDGETS, (1, 2, 3, 4, 5, 6)


class RosterVersionsWithBudgets(test_roster_versions.RosterVersions):
    release, version = WITH_BUDGETS, 6


class TablesWithoutReceivers(test_tables_of_release.TablesOfRelease):
    release = WITH_BUDGETS


class ClonesWithoutReceivers(test_review_release.Release):
    release, masks_password = WITH_BUDGETS, False


class SameProtocolWithReceivers(test_previous_version.SameProtocol):
    release, roster_versions = WITH_RECEIVERS, range(1, 8)


class WithoutRecovery(test_return_beside_release.MixedCouncil):
    release, complete_peers = WITH_RECEIVERS, ["alice"]


class TablesWithoutFolders(test_tables_of_release.TablesOfRelease):
    release = WITH_RECEIVERS


class ClonesWithoutFolders(test_review_release.Release):
    release = WITH_RECEIVERS


class SameProtocolWithNotes(test_previous_version.SameProtocol):
    release, roster_versions = WITH_NOTES, range(1, 8)


class WithoutChecks(test_check_beside_release.MixedCouncil):
    release = WITH_NOTES

    def check_after_change(self, check):
        self.assertRegex(check["missing"][0], r"dave.*0\.8")


class WithoutFirmDrafts(test_solo_beside_release.MixedCouncil):
    release = WITH_NOTES


class WithoutRosterClaims(test_members_beside_release.BesideRelease):
    release, epoch_in_calls = WITH_NOTES, 0


class RecoveryWithNotes(test_return_beside_release.MixedCouncil):
    release = WITH_NOTES


class TablesWithNotes(test_tables_of_release.TablesOfRelease):
    release = WITH_NOTES


class ClonesWithNotes(test_review_release.Release):
    release = WITH_NOTES


class SameProtocolWithChecks(test_previous_version.SameProtocol):
    release, roster_versions = WITH_CHECKS, range(1, 8)


class RosterVersionsWithChecks(test_roster_versions.RosterVersions):
    release, version = WITH_CHECKS, 7


class EightNodesWithChecks(test_previous_version.EightNodes):
    release, version = WITH_CHECKS, 7


class ChecksOfVersion7(test_check_beside_release.MixedCouncil):
    release = WITH_CHECKS


class SolosOfVersion7(test_solo_beside_release.MixedCouncil):
    release = WITH_CHECKS


class SameProtocolWithRoles(test_previous_version.SameProtocol):
    release, roster_versions = WITH_ROLES, range(1, 9)


class ChecksWithRoles(test_check_beside_release.MixedCouncil):
    release = WITH_ROLES


class SolosWithRoles(test_solo_beside_release.MixedCouncil):
    release = WITH_ROLES


class WithoutHistory(unittest.TestCase):
    def test_an_old_node_only_does_not_witness_and_logs_its_rounds_after_the_upgrade(self):
        with FakeModel() as models, OldCouncil(WITH_GUARD, models) as cluster:
            *new, dave = cluster.nodes
            for node in cluster.nodes:
                node.daemon = "decentd"
            saved, rounds = cluster.directory / "audit.txt", []

            def decide():
                rounds.append(cluster.ask(f"Question {len(rounds)}?")["round_id"])
                cluster.wait_decided(rounds[-1])

            cluster.start()
            decide()
            audit(cluster, "--save", saved)
            decide()  # its leaf waits for the next minute
            self.assertEqual(dave.stop(), 0)
            dave.daemon = WITH_GUARD.program("decentd")
            cluster.start([dave])
            decide()
            report = audit(cluster, "--since", saved)
            check_clean(report, 3, new)
            self.assertEqual([one["node"] for one in report["errors"]], [f"http://{dave.http}"])
            decide()
            for node in cluster.nodes:
                for link in cluster.peers(node).values():
                    self.assertTrue(link["linked"] and not any(link["faults"].values()), link)
            self.assertEqual(dave.stop(), 0)
            self.assertTrue(WITH_GUARD.json("db", "check", "--dir", dave.directory)["sound"])

            cluster.upgrade(dave)
            cluster.wait_linked([dave])
            self.assertEqual(logged_rounds(dave), rounds)
            report = audit(cluster, "--since", saved, "--proofs")
            check_clean(report, 4, cluster.nodes)
            self.assertEqual(report["saved_logs_verified"], 4)
            cluster.check_unharmed()


class WithoutNoticesAndTallies(unittest.TestCase):
    def test_an_old_node_follows_a_proposal_by_file(self):
        with FakeModel() as models, OldCouncil(WITH_UP, models) as cluster:
            *new, old = cluster.nodes
            for node in new:
                node.daemon = "decentd"
            cluster.start()
            proposal = PRESENT.json(
                "roster", "propose", "--set", "patience_min=11s", "--dir", new[0].directory)
            cluster.ask("Why?", old)
            following = cluster.directory / "next.yaml"
            WITH_UP.run("roster", "from-line", "--out", following, proposal["line"])
            WITH_UP.run("roster", "adopt", following, "--dir", old.directory)
            for node in new:
                PRESENT.run("roster", "approve", proposal["id"], "--dir", node.directory)
            for node in new:
                wait_until(lambda node=node: node.wait_status()["rosters"][0]["state"] == "retired",
                           f"{node.name} retires the old roster", explain=node.last_log)
            following.replace(cluster.roster)
            asked = WITH_UP.json("ask", "Why?", *cluster.at(old))
            self.assertEqual((asked["roster_epoch"], asked["missing_agents"]), (2, []))
            cluster.check_unharmed()

    def test_the_release_runs_on_a_database_with_tallies(self):
        models = self.enterContext(FakeModel())
        cluster = self.enterContext(OldCouncil(WITH_UP, models))
        node = cluster.nodes[0]
        cluster.start()
        first = cluster.ask("First?")["round_id"]
        cluster.wait_decided(first)
        cluster.upgrade(node)
        wait_until(lambda: has_tally(node, first), "the tally is stored")
        self.assertEqual(node.stop(), 0)

        check = WITH_UP.json("db", "check", "--dir", node.directory)
        self.assertEqual((check["sound"], check["rounds"]), (True, 1))
        node.daemon = WITH_UP.program("decentd")
        cluster.start([node])
        second = cluster.ask("Second?")["round_id"]
        cluster.wait_decided(second)
        cluster.agreed([first, second])
        self.assertIn("upgrade", decentctl("members", *cluster.at(), expect=None).stderr)

        cluster.upgrade(node)
        reply = record(node)
        self.assertEqual((reply["rounds"], reply["unreadable"]), (2, 0))


class OtherProtocol(unittest.TestCase):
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
