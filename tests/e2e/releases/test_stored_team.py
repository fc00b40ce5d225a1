"""A team's files of earlier releases open whole. The releases' programs are not needed."""

import json
import pathlib
import shutil
import subprocess
import types
import unittest

import stored_home
import stored_team
from exit_statuses import FINDINGS, REFUSED
from fake_model import text_of
from http_cluster import CHAT, question
from interface import fields
from manual_names import changes_since, unannounced
from programs import program, wait_until
from releases import (
    WITH_ALLOWANCES,
    WITH_BUDGETS,
    WITH_CHECKS,
    WITH_LIMITED_KEYS,
    WITH_NOTES,
    WITH_RECEIVERS,
    WITH_ROLES,
    WITH_VETO,
)
from stored_team import GATE, key, review
from team_keys import KeyClient
from workbooks import first_sheet


def restricted(new, old):
    """`new` without the fields that later releases have added."""
    if isinstance(old, dict):
        return {name: restricted(new[name], inner) for name, inner in old.items()}
    if isinstance(old, list):
        return [restricted(*pair) for pair in zip(new, old, strict=True)]
    return new


class StoredTeam(unittest.TestCase):
    maxDiff = None
    release = WITH_BUDGETS

    def setUp(self):
        self.home = home = stored_team.new_home(self)
        archive = stored_team.archive_of(self.release)
        stored_team.move(home, stored_home.extract(archive, home, stored_team.MODELS))
        self.stored = json.loads((home.path / "team.json").read_text())
        self.nodes = stored_home.start(home, "--no-test")["nodes"]

    def check_output(self, command, now):
        """The output keeps the stored one's documented fields, with their types or with null."""
        old, new = (set(fields("json $", output)) for output in (self.stored[command], now))
        typed = {line.partition(" = ")[0] for line in new if " = " in line}
        lost = {line for line in old - new if line.partition(" = ")[0] not in new - typed}
        self.assertEqual(unannounced(lost, changes=changes_since(self.release)), [])

    def client(self, name, node):
        secret = (self.home.path / f"{name}.key").read_text().strip()
        return KeyClient(types.SimpleNamespace(http=node["url"]), secret)

    def test_the_ledger_keeps_its_sums_and_its_accounts(self):
        old, new = self.stored["usage"], stored_team.settled_usage(self.home)
        self.check_output("usage", new)
        for part in "members", "keys", "limits":
            self.assertEqual(restricted(new[part], old[part]), old[part])
        self.assertEqual(new["limits"]["max_cost_usd_per_day"], 5)

        self.home.ask("--wait-for-all", *key("dana"))
        (before,), (after,) = (
            [row for row in usage["keys"] if row["name"] == "dana"]
            for usage in (old, stored_team.settled_usage(self.home))
        )
        self.assertGreater(after["cost_usd"], before["cost_usd"])
        self.assertGreater(before["cost_usd"], 0)

    def test_keys_keep_their_scopes_limits_and_rounds(self):
        listed = self.stored["access ls"]
        self.assertEqual(restricted(self.home.json("access", "ls"), listed), listed)
        asked = self.stored["ask with a key"]["round_id"]
        first = self.nodes[0]
        self.assertEqual(self.client("dana", first).listed(), [asked])
        self.assertEqual(self.client("erin", first).listed(), [])
        for node in self.nodes:
            self.assertIn(asked, self.client("auditor", node).listed())
            self.home.run("rounds", "ls", *key("gone"), "--node", node["url"], expect=REFUSED)
        ask = "POST", CHAT, question(wait_for_all=True)
        self.assertEqual(self.client("auditor", first).outcome(*ask)[0], 403)
        self.client("erin", first).outcome(*ask)  # without an estimate, it can pass
        self.assertEqual(self.client("erin", first).outcome(*ask), (429, "insufficient_quota"))

    def test_a_dismissal_holds_in_a_new_review_until_it_is_undone(self):
        (old,) = self.stored["review with a dismissal"]["findings"]
        self.check_output("review with a dismissal", json.loads(review(self.home, *GATE)))
        (new,) = json.loads(review(self.home, *GATE, "--again", words="other words"))["findings"]
        self.assertEqual((new["id"], new["dismissed"]), (old["id"], True))
        review(self.home, "--undismiss", old["id"])
        review(self.home, *GATE, expect=FINDINGS)

    def test_a_workbook_keeps_its_decisions_and_its_paid_answers(self):
        self.check_output("batch with decisions", self.home.json(*stored_team.BATCH))
        stored_team.write_tickets(self.home, range(4))
        self.home.run(*stored_team.BATCH)
        header, *cells = first_sheet(self.home.path / "out.xlsx").values
        rows = [dict(zip(header, row, strict=True)) for row in cells]
        self.assertEqual(
            {row["id"]: (row["decision"], row["final"]) for row in rows},
            {name: (label, label or "bug") for name, label in stored_team.DECISIONS.items()},
        )
        self.assertEqual([server.requests for server in self.home.servers], [[]] * 3)

    def test_a_conversation_stays_with_its_receivers(self):
        *receivers, later = self.home.servers
        self.home.follow("And then?", "--wait-for-all")
        for server in receivers:
            heard = list(map(text_of, server.last_question["messages"]))
            self.assertEqual(heard[::2], [*stored_team.QUESTIONS, "And then?"])
        self.assertEqual(later.requests, [])


class WithReceivers(StoredTeam):
    release = WITH_RECEIVERS

    def called(self):
        return [bool(server.requests) for server in self.home.servers]

    def test_a_member_keeps_its_limit(self):
        asked = self.home.ask("--wait-for-all", "--node", self.nodes[-1]["url"])
        self.check_output("ask beyond a limit", asked)
        self.assertEqual(self.called(), [False, True, True])
        self.home.ask("--wait-for-all", "--node", self.nodes[1]["url"])
        self.assertEqual(self.called(), [True] * 3)

    def test_a_table_stays_with_its_receivers(self):
        stored_team.write_tickets(self.home, range(10, 13), "early.csv")
        self.check_output("early batch", self.home.json(*stored_team.EARLY_BATCH))
        self.assertEqual(self.called(), [True, True, False])
        self.assertEqual(self.home.servers[0].asked, {(0, 12): 1})

    def test_a_clone_keeps_its_receivers_and_its_open_finding(self):
        clone = self.home.path / "gated"
        (clone / "other.py").write_text("y = 1\n")
        now = json.loads(review(self.home, *GATE, words="", clone=clone, expect=FINDINGS))
        (old,), (new,) = self.stored["open finding"]["findings"], now["findings"]
        self.assertEqual((new["id"], new["text"]), (old["id"], old["text"]))
        self.assertEqual(self.called(), [True, True, False])
        (clone / "db.py").write_text("run(checked(x))\n")
        review(self.home, *GATE, words="", clone=clone)
        self.assertEqual(self.called(), [True, True, False])


class WithNotes(WithReceivers):
    release = WITH_NOTES

    def test_a_history_loses_its_stored_notes(self):
        notes = self.stored["notes"]
        self.assertNotEqual(notes["reply"], notes["answer"])
        reply = {"role": "assistant", "content": notes["reply"]}
        ask = "POST", CHAT, question("How?", reply, "And?", wait_for_all=True)
        self.assertEqual(self.client("me", self.nodes[0]).outcome(*ask)[0], 200)
        heard = self.home.servers[0].last_question["messages"]
        self.assertEqual(text_of(heard[-2]), notes["answer"])

    def test_omitted_members_still_await_a_decision(self):
        stored_team.write_tickets(self.home, range(20, 23), "trial.csv")
        (self.home.path / "tried/db.py").write_text("try_out(y)\n")
        for command, now in (
            ("batch", self.home.json(*stored_team.TRIAL_BATCH)),
            ("review", json.loads(review(self.home, "--json", words="", clone="tried"))),
        ):
            self.check_output(f"{command} with omitted members", now)
            self.assertEqual([one["name"] for one in now["omitted_members"]], ["bob"])
        self.assertEqual(self.called(), [True, False, False])

    def test_the_moved_folder_is_no_choice_of_the_later_model(self):
        stored_team.write_tickets(self.home, range(10, 13), "early.csv")
        self.home.run(*stored_team.EARLY_BATCH, "--dir", self.home.council)
        self.assertEqual(self.called(), [True, True, False])
        (self.home.path / "gated/other.py").write_text("y = 1\n")
        self.home.servers[0].requests.clear()
        review(self.home, "--dir", self.home.council, words="", clone="gated")
        self.assertEqual(self.called(), [True, True, False])

    def test_a_backup_and_its_secrets_restore_a_node(self):
        home, backup = self.home, self.home.path / "backup"
        folder, url = home.council / stored_team.BACKED_UP, self.nodes[-1]["url"]
        proofs = stored_home.proof_digests(home, self.nodes[-1])
        home.run("down")
        names = [pathlib.Path(one).name for one in self.stored["backup"]["secret_files"]]
        lost = folder.rename(home.path / "lost")
        shutil.copytree(backup / "files", folder)
        shutil.copytree(backup, folder / "data")
        for name in names:
            shutil.copy(lost / name, folder)
        command = [program("decentd"), "--config", folder / "node.yaml", "--accept-lost-database"]
        with subprocess.Popen(command, env=home.variables, stderr=subprocess.DEVNULL) as node:
            try:
                listing = "rounds", "ls", "--node", url
                wait_until(lambda: home.run(*listing, expect=None).returncode == 0, "it starts")
                self.assertEqual(stored_home.proof_digests(home, self.nodes[-1]), proofs)
                home.run(*listing, *key("gone"), expect=REFUSED)
            finally:
                node.kill()


class WithChecks(WithNotes):
    release = WITH_CHECKS


class WithRoles(WithNotes):
    release = WITH_ROLES


class WithLimitedKeys(WithNotes):
    release = WITH_LIMITED_KEYS

    def test_a_key_reaches_only_its_members_and_their_models(self):
        def ask(name, **fields):
            for server in self.home.servers:
                server.requests.clear()
            request = question(wait_for_all=True, **fields)
            return self.client(name, self.nodes[1]).outcome("POST", CHAT, request)[0], self.called()

        self.assertEqual(ask("agent"), (200, [False, False, True]))
        self.assertEqual(ask("pair"), (200, [True, True, False]))
        self.assertEqual(ask("pair", members=["carol"]), (403, [False] * 3))
        self.home.up(*stored_team.MODELS[:2], "ollama/another", "--no-test")
        self.assertEqual(ask("agent"), (403, [False] * 3))


class WithAllowances(WithLimitedKeys):
    release = WITH_ALLOWANCES


class WithVeto(WithLimitedKeys):
    release = WITH_VETO


if __name__ == "__main__":
    unittest.main()
