"""A roster changes only by an operator's explicit act, and the operator sees what it does."""

import re
import shlex
import shutil
import signal
import subprocess
import time
import unittest

from cluster import set_version
from exit_statuses import CONFIGURATION, UNREACHABLE
from operators import Member
from programs import program
from shared_council import printed
from terminal import Terminal, on_terminal
from test_founding import QUESTION, found, local
from up_home import Home

UNSAFE = "unsafe_mean"


def advised(done, verb):
    """The arguments of the command that the message advises."""
    return shlex.split(re.search(rf"^  decentctl ({verb} .*)", done.stderr, re.MULTILINE).group(1))


def chat(member, *messages):
    text = "".join(f"12/26/26, 9:0{i} - someone: {one}\n" for i, one in enumerate(messages))
    (member.home / "chat.txt").write_text(text)


def accept_lost_database(member):
    command = [program("decentd"), "--config", member.home / "node.yaml", "--accept-lost-database"]
    with subprocess.Popen(command, env=member.variables, stderr=subprocess.PIPE) as node:
        assert any(b"ready:" in line for line in node.stderr)
        node.send_signal(signal.SIGINT)
        node.communicate()
    member.run("join", "--wait", 0)


def four_members(test):
    return [local(test, "hub", True), *(local(test, name) for name in ("alice", "bob", "carol"))]


class Founding(unittest.TestCase):
    def setUp(self):
        self.members = self.hub, self.alice, self.bob, _ = four_members(self)
        self.cards = [member.card for member in self.members]
        self.hub.run("roster", "create", "--out", "unsafe.yaml", "--no-majority", *self.cards)
        file = self.hub.home / "unsafe.yaml"
        file.write_text(file.read_text().replace("rule: members_first", f"rule: {UNSAFE}"))
        self.line = self.hub.run("roster", "line", "--roster", file).stdout.strip()

    def test_join_advises_the_option_majority_if_only_this_is_missing(self):
        self.hub.run("roster", "create", "--out", "plain.yaml", "--no-majority", *self.cards)
        line = self.hub.run("roster", "line", "--roster", "plain.yaml").stdout.strip()
        self.assertIn("majority=true", self.alice.run("join", "--no-start", "--yes", line).stdout)
        self.assertNotIn("majority", self.bob.run("join", "--no-start", *self.cards).stdout)

    def test_a_roster_with_a_warning_needs_an_answer(self):
        join = "join", "--no-start", self.line
        self.bob.run("join", "--no-start", *self.cards)
        for member in self.alice, self.bob:
            file = member.home / "roster.yaml"
            member.run(*join, expect=CONFIGURATION)
            member.run(*join, "--json", expect=CONFIGURATION)
            refusals = ("2>/dev/null", ""), ("", "\n"), ("--json", "no\n"), ("| tee out", "\x04")
            for how, keys in *refusals, ("| tee out", "yes\n"):
                command = ["sh", "-c", f'"$@" {how}', "sh", program("decentctl"), *join]
                with Terminal(command, member.variables, member.home) as terminal:
                    if keys:
                        terminal.reply("[y/N]", keys)
                    terminal.finish()
                adopted = file.exists() and member.roster()["rule"] == UNSAFE
                self.assertEqual(adopted, keys == "yes\n", how)

    def test_a_roster_that_needs_each_judge_promises_no_short_wait(self):
        patience = re.compile(r"silent.* by \d")
        shown = self.hub.run("roster", "show", "--roster", "unsafe.yaml").stdout
        self.assertNotRegex(shown, patience)
        self.bob.run("join", "--no-start", *self.cards)
        self.assertRegex(self.bob.run("roster", "show").stdout, patience)

    def test_a_line_does_not_overrule_the_cards(self):
        alice, bob, join = self.alice, self.bob, ("join", "--no-start")
        for member in alice, bob:
            chat(member, *self.cards, self.line)
        stopped = alice.run(*join, "chat.txt", expect=CONFIGURATION)
        self.assertFalse((alice.home / "roster.yaml").exists())
        self.assertRegex(stopped.stderr, f"warning: .*{UNSAFE}")
        self.assertIn("--only-cards", stopped.stderr)
        self.assertEqual(bob.json(*join, "--only-cards", "chat.txt")["rules"], [])

        chosen = alice.run(*advised(stopped, "join"), "--no-start", "--yes")
        self.assertIn(f"rule: {UNSAFE}", chosen.stderr)
        self.assertRegex(chosen.stderr, f"warning: .*{UNSAFE}")
        # The same chat later changes neither choice.
        self.assertIn(f"sets rule: {UNSAFE}", alice.json(*join, "chat.txt")["rules"])
        self.assertEqual(bob.json(*join, "chat.txt")["rules"], [])
        chat(bob, self.line)
        bob.run(*join, "chat.txt", expect=CONFIGURATION)
        self.assertEqual(bob.roster()["rule"], "members_first")

    def test_a_new_member_sees_the_rules_of_a_line_beside_its_own_card(self):
        chat(self.alice, self.alice.card, self.line, f"> {self.line[:60]}… Thanks")
        stopped = self.alice.run("join", "--no-start", "chat.txt", expect=CONFIGURATION)
        for shown in UNSAFE, "hub", "bob", "carol":
            self.assertIn(shown, stopped.stderr.partition("decentctl join")[0])
        self.hub.run("join", "--no-start", *self.cards)
        chat(self.alice, self.alice.card, self.hub.run("roster", "line").stdout)
        self.assertEqual(self.alice.json("join", "--no-start", "chat.txt")["rules"], [])

    def test_marks_and_other_scripts_are_other_text(self):
        for reply in ("> {}", "~~{}~~", "{} 👎", "не используйте {}"):
            text = reply.format(self.line)
            self.alice.run("join", "--no-start", "--yes", text, expect=CONFIGURATION)
        self.alice.run("join", "--no-start", "--yes", f"`{self.line[:50]}\n{self.line[50:]}`\n")

    def test_a_line_changes_no_address_of_a_card_and_no_file_that_mentions_it(self):
        self.bob.run("join", "--no-start", *self.cards)
        file, wanted = self.bob.home / "roster.yaml", self.bob.roster()
        text = file.read_text()
        file.write_text(text.replace("127.0.0.1:", "127.0.0.9:"))
        chat(self.alice, *self.cards, self.bob.run("roster", "line").stdout)
        self.alice.run("join", "--no-start", "chat.txt")
        self.assertEqual(self.alice.roster(), wanted)
        file.write_text(f"# Rejected: {self.line}\n{text}")
        self.assertEqual(self.bob.roster(), wanted)

    def test_a_reply_quotes_the_start_of_a_card(self):
        chat(self.alice, *self.cards, f"> {self.bob.card[:50]}…\nThanks!")
        self.assertEqual(len(self.alice.json("join", "--no-start", "chat.txt")["members"]), 4)


class WorkingCouncil(unittest.TestCase):
    def test_a_later_line_approves_nothing_and_each_proposal_shows_its_effects(self):
        hub, alice, *_ = members = four_members(self)
        found(members)
        proposed = hub.run("roster", "propose", "--remove", "carol")
        alice.wait(alice.proposals, "has the proposal")
        (proposal,) = alice.proposals().values()
        cards = [member.card for member in members]
        for others, status in (cards, 0), ([], CONFIGURATION):
            chat(alice, *others, proposal["line"])
            repeated = alice.run("join", "chat.txt", "--wait", 0, expect=None)
            self.assertEqual(alice.proposals()[proposal["id"]]["approvals"], [])
            self.assertEqual(repeated.returncode, status)
        self.assertEqual(proposal["withstands"], {"models": 0, "nodes": 0})
        self.assertTrue(proposal["warnings"])

        shown = on_terminal([program("decentctl"), "status"], alice.variables, alice.home).raw
        alice.run(*advised(repeated, "join"), "--json", expect=CONFIGURATION)
        self.assertEqual(alice.proposals()[proposal["id"]]["approvals"], [])
        approved = [
            alice.run(*advised(repeated, "join"), "--wait", 0, "--yes"),
            hub.run("roster", "approve", proposal["id"]),
        ]
        for text in shown, *map(printed, (proposed, repeated, *approved)):
            self.assertIn("withstands no stopped node", text)
        self.assertTrue(alice.proposals()[proposal["id"]]["approved"])

        hub.run("roster", "propose", "--withdraw")
        alice.wait(lambda: not alice.proposals()[proposal["id"]]["proposers"], "has the withdrawal")
        later = on_terminal([program("decentctl"), "status"], alice.variables, alice.home).raw
        self.assertEqual(["withdrawn" in text for text in (shown, later)], [False, True])

    def test_a_witness_learns_of_its_missing_model_before_it_approves(self):
        hub, alice, *_ = members = four_members(self)
        found(members)
        text = (alice.home / "roster.yaml").read_text()
        (alice.home / "next.yaml").write_text(text.replace("[witness]", "[evaluator]"))
        proposal = alice.json("roster", "propose", "--roster", "next.yaml")["id"]
        approve = "roster", "approve", proposal
        with Terminal([program("decentctl"), *approve], hub.variables, hub.home) as terminal:
            terminal.reply("[y/N]", "\n")
            self.assertIn("models.judge", terminal.finish().raw)
        self.assertEqual(hub.proposals()[proposal]["approvals"], [])
        self.assertNotIn("models.judge", alice.run(*approve).stderr)
        self.assertRegex(hub.run(*approve).stderr, "warning: .*models.judge")
        self.assertTrue(hub.proposals()[proposal]["approved"])

    def test_the_advised_approval_is_that_of_the_named_node(self):
        hub, alice, bob, _ = members = four_members(self)
        found(members)

        def as_alice(*command):
            """From the account of bob, whose node is the default."""
            command = [program("decentctl"), *command, "--dir", alice.home]
            return on_terminal(command, bob.variables, bob.home, columns=200).raw

        self.assertIn(f"--dir {alice.home}", as_alice("roster", "propose", "--remove", "carol"))
        (name,) = alice.proposals()
        (advice,) = {
            re.search(r"decentctl (roster approve .*)", as_alice(*command))[1]
            for command in (["status"], ["status", "--details"], ["roster", "status"])
        }
        self.assertIn(advice.strip(), bob.run("status", "--dir", alice.home).stdout)
        bob.run(*shlex.split(advice))
        hub.wait(lambda: hub.proposals().get(name, {}).get("approvals"), "has an approval")
        self.assertEqual(hub.proposals()[name]["approvals"], ["alice"])

    def test_a_person_sees_a_change_before_join_makes_it(self):
        _, alice, _, carol = members = four_members(self)
        found(members)
        before = alice.roster()
        too_few = [member.card for member in members if member is not carol]

        def join(keys, *arguments, ahead="", before=()):
            command = [*before, program("decentctl"), "join", "--wait", 0, *arguments]
            with Terminal(command, alice.variables, alice.home) as terminal:
                terminal.type(ahead)
                terminal.reply("[y/N]", keys)
                shown = terminal.finish()
            self.assertIn("carol", shown.raw.partition("[y/N]")[0])
            return shown.status

        for epoch in 1, 2:
            for refusal in "\n", "no\n", "\x04":
                self.assertEqual(join(refusal, "--epoch", epoch, *too_few), CONFIGURATION)
                self.assertEqual((alice.roster(), alice.proposals()), (before, {}))
        self.assertEqual(join("no\n", "--epoch", 2, *too_few, ahead="y\n"), CONFIGURATION)
        piped = ["sh", "-c", 'echo "$0" | "$@"', "\n".join(too_few)]
        self.assertEqual(join("no\n", "--epoch", 2, "-", before=piped), CONFIGURATION)
        alice.run("down", "--dir", ".")
        self.assertEqual(join("no\n", "--epoch", 2, *too_few), CONFIGURATION)
        alice.run("status", expect=UNREACHABLE)
        pasted = "\n".join(too_few) + "\n\x04"
        self.assertEqual(join("yes\n", "--epoch", 2, "-", ahead=pasted), 0)
        (proposal,) = alice.proposals().values()
        self.assertEqual(proposal["approvals"], ["alice"])

    def test_no_command_overwrites_the_roster_of_a_node(self):
        hub, alice = members = [local(self, "hub", public=True), local(self, "alice")]
        hub.run("roster", "create", "--out", "old", hub.card, alice.card)
        set_version(hub.home / "old", 3)
        line = hub.run("roster", "line", "--roster", "old").stdout
        for member in members:
            member.run("join", line, "--wait", 0)
        before = alice.roster()
        (hub.home / "link.yaml").symlink_to(alice.home / "roster.yaml")
        for member, *command in [
            (alice, "add", local(self, "erin").card),
            (alice, "replace", local(self, "alice").card),
            (hub, "upgrade", "--roster", "link.yaml"),
            (alice, "upgrade"),
        ]:
            stopped = member.run("roster", *command, expect=CONFIGURATION)
            self.assertEqual(alice.roster(), before)
            proposal = alice.json(*advised(stopped, "roster propose"))
        for member in members:
            member.run("roster", "approve", proposal["id"])
        alice.wait(lambda: alice.roster()["rule"] == "members_first", "has switched")
        self.assertEqual(alice.json("ask", QUESTION)["roster_epoch"], 2)

    def test_no_command_overwrites_the_roster_of_up_or_of_a_client(self):
        home = Home(self)
        home.run("up", "scripted", "scripted", "--port-base", home.base)
        file = home.council / "nodes/roster.yaml"
        before = re.sub(r"(?m)^version: \d+", "version: 7", file.read_text())
        file.write_text(before)
        stopped = home.run("roster", "upgrade", expect=CONFIGURATION)
        self.assertEqual(advised(stopped, "up"), ["up", "--upgrade"])
        self.assertEqual(file.read_text(), before)

        client = Member(self, "client")
        shutil.copy(file, client.home)
        client.run("client", "init", "--node", "127.0.0.1:1", "--roster", "roster.yaml")
        client.run("roster", "remove", "bob", expect=CONFIGURATION)
        client.run("roster", "remove", "bob", "--out", "next.yaml")
        self.assertEqual(client.json("roster", "show", "--roster", "roster.yaml")["epoch"], 1)
        client.run("roster", "remove", "bob", "--roster", "roster.yaml")
        self.assertEqual(client.json("roster", "show", "--roster", "roster.yaml")["epoch"], 2)
        # An unused file changes, also behind a link.
        (client.home / "link.yaml").symlink_to("next.yaml")
        client.run("roster", "upgrade", "--roster", "link.yaml")
        self.assertEqual(client.json("roster", "show", "--roster", "next.yaml")["epoch"], 3)

    def test_a_node_that_does_not_vote_completes_no_quorum_of_a_new_roster(self):
        hub, alice, bob, carol = members = four_members(self)
        found(members)
        carol.kill()
        shutil.rmtree(carol.home / "data")
        accept_lost_database(carol)
        hub.wait(
            lambda: any(one["not_voting_because"] for one in hub.status()["members"]),
            "knows that carol does not vote",
        )
        line = hub.json("roster", "propose", "--set", "patience_min=12s")["line"]
        for member in carol, alice, hub:
            member.run("roster", "approve", line)
        time.sleep(3)  # a switch would take less than a second
        self.assertEqual(hub.roster()["epoch"], 1)
        hub.run("ask", QUESTION)
        bob.run("roster", "approve", line)
        hub.wait(lambda: hub.roster()["epoch"] == 2, "has switched")

    def test_a_node_approves_after_the_restore_of_a_backup_of_an_earlier_roster(self):
        hub, alice = members = [local(self, "hub", public=True), local(self, "alice")]
        found(members)
        alice.run("ask", QUESTION)
        alice.run("backup", "--out", alice.home / "backup")
        later = hub.json("ask", QUESTION)["round_id"]  # the only model's node would keep it local

        def change(epoch):
            line = hub.json("roster", "propose", "--set", f"patience_min=1{epoch}s")["line"]
            for member in members:
                member.run("roster", "approve", line)
            for member in members:
                member.wait(lambda m=member: m.roster()["epoch"] == epoch, "has switched")

        change(2)
        hub.wait(lambda: hub.states()[0] == "retired", "retires the first roster")
        alice.kill()
        shutil.rmtree(alice.home / "data")
        (alice.home / "backup").rename(alice.home / "data")
        accept_lost_database(alice)
        change(3)
        # As OPERATIONS.md says, another member still has the rounds of the retired roster.
        hub.run("rounds", "export", later, "--out", alice.home / "later.bundle")
        alice.run("verify", "later.bundle")


if __name__ == "__main__":
    unittest.main()
