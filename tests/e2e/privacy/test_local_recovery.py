"""The procedures of RECOVERY.md keep the local rounds, and the own model answers after each."""

import shutil
import signal
import time
import unittest

from exit_statuses import ERROR, REFUSED, UNREACHABLE, USAGE
from fake_model import ANSWER
from operators import Member
from programs import concurrently
from shared_council import QUESTION, SharedCouncil
from test_local_solo import SECRET

ACCEPT = "join", "--accept-lost-database", "--wait", 0


class LocalRounds(unittest.TestCase):
    def setUp(self):
        self.council = SharedCouncil(self)
        self.members = self.hub, self.alice, self.bob, self.carol = self.council.found()
        self.local = []
        self.backup = Member(self, "disk").home / "backup"
        self.ask_own_model(self.alice)

    def ask_own_model(self, member):
        report = member.json("ask", SECRET, "-m", "alice", "--timeout", "30s")
        self.assertEqual((report["local"], report["answer"]), (True, member.answer))
        self.local.append(report["round_id"])

    def check_whole(self, member):
        self.ask_own_model(member)
        listed = member.json("rounds", "ls")["rounds"]
        self.assertEqual({one["id"] for one in listed if one["local"]}, set(self.local))
        for round_id in self.local:
            self.assertIn(member.answer, member.run("rounds", "show", round_id).stdout)

    def recover(self, member, folder):
        return member.json("rounds", "recover", "--from-folder", folder)["recovered"]

    def test_a_repair_and_a_backup_restore_a_damaged_database(self):
        alice = self.alice
        alice.run("db", "compact")
        alice.run("backup", "--out", self.backup)
        (table,) = (alice.home / "data").glob("*.sst")
        self.ask_own_model(alice)
        alice.kill()
        size = table.stat().st_size
        table.unlink()  # the backup shares this file
        table.write_bytes(bytes(size))
        self.assertIn("db repair", alice.run("db", "check", expect=ERROR).stderr)
        alice.run("db", "repair", "--yes")
        alice.run(*ACCEPT)
        self.ask_own_model(alice)
        alice.run("ask", QUESTION, expect=REFUSED)
        self.assertEqual([self.recover(alice, self.backup) for _ in range(2)], [1, 0])
        self.check_whole(alice)

    def test_the_former_directory_completes_a_restored_backup(self):
        alice = self.alice
        alice.run("backup", "--out", self.backup)
        self.council.change_a_rule(self.members)
        self.ask_own_model(alice)
        self.council.change_a_rule(self.members)
        self.ask_own_model(alice)
        alice.kill()
        (alice.home / "data").rename(alice.home / "data.old")
        shutil.copytree(self.backup, alice.home / "data")
        alice.run(*ACCEPT)
        self.assertEqual(alice.states(), ["retired", "active"])
        self.ask_own_model(alice)
        self.assertEqual(self.recover(alice, "data.old"), 2)
        self.check_whole(alice)
        alice.kill()
        self.assertEqual(alice.json("db", "check")["rounds"], len(self.local))

    def test_a_node_with_a_new_key_takes_over_its_former_rounds(self):
        public = self.bob.json("ask", QUESTION, "--wait-for-all")["round_id"]
        self.alice.wait(lambda: self.alice.status()["rounds_stored"] == 2, "has the round")
        self.alice.kill()
        new = self.council.create("alice")
        self.council.change([self.hub, self.bob, self.carol], "--replace", new.card, joining=[new])
        self.assertEqual(self.recover(new, self.alice.home / "data"), 2)
        self.check_whole(new)
        new.run("rounds", "show", public)
        new.kill()
        self.assertEqual(new.json("db", "check")["rounds"], 3)
        new.run("join", "--wait", 0)
        self.check_whole(new)

    def test_no_other_folder_brings_a_local_round(self):
        self.alice.run("backup", "--out", self.backup)
        recover = "rounds", "recover", "--from-folder"
        for folder in self.backup, self.backup / "files", "data", self.carol.home / "data":
            self.bob.run(*recover, folder, expect=ERROR)
        self.bob.run(*recover, "missing", expect=USAGE)
        self.assertEqual(self.bob.json("rounds", "ls")["rounds"], [])
        self.bob.kill()
        (self.bob.home / "data").rename(self.bob.home / "data.old")
        shutil.copytree(self.backup, self.bob.home / "data")
        self.assertIn("alice", self.bob.run(*ACCEPT, expect=UNREACHABLE).stderr)

    def test_a_slow_answer_outlives_its_roster_and_a_stop_without_peers(self):
        alice, models = self.alice, self.council.models

        def retire():
            models.wait_for_held(1, ANSWER)
            self.council.change_a_rule(self.members)
            self.assertEqual(alice.states(), ["retired", "active"])
            time.sleep(2)  # the node's upkeep runs each second
            models.release()

        def stop():
            models.wait_for_held(1, ANSWER)
            alice.signal(signal.SIGTERM)
            time.sleep(1)
            models.release()

        models.hold(1, ANSWER)
        concurrently(lambda: self.ask_own_model(alice), retire)
        self.check_whole(alice)
        for member in self.hub, self.bob, self.carol:
            member.kill()
        alice.wait(lambda: alice.status()["reachable"] == 1, "has no quorum")
        models.hold(1, ANSWER)
        concurrently(lambda: self.ask_own_model(alice), stop)


if __name__ == "__main__":
    unittest.main()
