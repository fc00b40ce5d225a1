"""Councils with an older roster version: their refusal of new questions, and their upgrade.

With DECENTD_ALL_CRASHES=1, `up` is killed at each write of an upgrade instead of a sample."""

import itertools
import json
import os
import shutil
import signal
import subprocess
import unittest

import stored_home
from brief import sample
from cluster import set_version, version_in
from exit_statuses import CONFIGURATION, ERROR, REFUSED, USAGE
from fake_model import ANSWER, FakeModel
from hook_events import decision_in, event
from http_cluster import CHAT, HttpCluster, error_code, question
from operators import Member
from own_queries import sign_query
from ports import free_base, free_ports
from programs import ROOT, decentctl, decentctl_json, program, wait_until
from releases import NEWEST, WITH_HISTORY, commands_of_upgrade
from up_home import PORTS, THREE, Home

NEWEST_VERSION = 8
DIFF = "--- a/a.py\n+++ b/a.py\n@@ -1 +1 @@\n-a = 1\n+a = 2\n"


class Refusal(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(FakeModel())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models, n=3, version=7))
        cls.cluster.start()
        cls.node = "--dir", cls.cluster.nodes[0].directory

    def tearDown(self):
        self.assertEqual(self.models.requests, [])
        self.assertEqual(self.cluster.rounds(self.cluster.nodes[0]), [])

    def check_advice(self, text):
        self.assertEqual(len(commands_of_upgrade(text)), 2, text)

    def test_each_route_that_starts_a_round(self):
        policies = "auto", "merge", "guarded", "review", "2", "solo:alice"
        answered = "Why?", {"role": "assistant", "content": "Because."}, "Check it."
        cluster_id = self.cluster.nodes[0].wait_status()["cluster_id"]
        for path, body in [
            (CHAT, question()),
            (CHAT, question(stream=True)),
            (CHAT, question(members=["alice"])),
            (CHAT, question(*answered, model="decent-check")),
            *((CHAT, question(model=f"decent-{name}")) for name in policies),
            ("/v1/responses", {"model": "decent", "input": "Why?"}),
            ("/v1/messages", question(max_tokens=9)),
            ("/v1/rounds", {"question": "Why?"}),
            ("/v1/judgements", {"question": "Why?", "answers": ["a", "b"]}),
            ("/v1/queries", sign_query(cluster_id)),
        ]:
            with self.subTest(path, body=body):
                how = {"Content_Type": "application/octet-stream"} if "queries" in path else {}
                status, headers, reply = self.cluster.call("POST", path, body, **how)
                self.assertEqual((status, headers["x-should-retry"]), (409, "false"), reply)
                self.assertEqual(error_code(reply), "roster_too_old")
                self.check_advice(reply["error"]["message"])

    def test_each_command_that_starts_a_round(self):
        text, table = (self.cluster.directory / name for name in ("answer.txt", "rows.csv"))
        text.write_text("Because.")
        table.write_text("question,answer\nWhy?,Because\n")
        for command in [
            ("ask", "Why?"),
            ("ask", "Why?", "--detach"),
            ("ask", "Why?", "-m", "decent-merge"),
            ("ask", "Why?", "-m", "alice"),
            ("judge", "Why?", "--answer", "a", "--answer", "b"),
            ("check", "Why?", "--answer-file", text),
            ("review", "-"),
            ("batch", table, "--prompt", "{question}", "--out", table.with_stem("out")),
            ("evaluate", table),
        ]:
            with self.subTest(command):
                piped = DIFF if command[0] == "review" else ""
                done = decentctl(*command, *self.cluster.at(), input=piped, expect=REFUSED)
                self.check_advice(done.stderr)
        without_roster = "ask", "Why?", "--node", self.cluster.nodes[0].http
        self.check_advice(decentctl(*without_roster, expect=REFUSED).stderr)
        self.check_advice(decentctl("drill", *self.node, expect=CONFIGURATION).stderr)

    def test_agents_learn_the_commands(self):
        at = self.cluster.at()
        done = decentctl("hook", *at, "--allow", input=json.dumps(event()))
        decision, reason = decision_in(done.stdout)
        self.assertEqual(decision, "ask")
        self.check_advice(reason)
        install = "hook", "install", *at, "--settings", self.cluster.directory / "settings.json"
        self.check_advice(decentctl(*install, expect=CONFIGURATION).stderr)
        asked = {"name": "ask_council", "arguments": {"question": "Why?"}}
        call = json.dumps({"id": 1, "method": "tools/call", "params": asked})
        result = json.loads(decentctl("mcp", *at, input=call).stdout)["result"]
        self.assertTrue(result["isError"])
        self.check_advice(result["content"][0]["text"])

    def test_status_and_doctor_fail_but_the_node_is_ready(self):
        for where in self.cluster.at(), ("--node", self.cluster.nodes[0].http):
            done = decentctl("status", *where, "--json", expect=REFUSED)
            self.assertEqual(json.loads(done.stdout)["nodes"][0]["rosters"][0]["version"], 7)
            self.check_advice(done.stderr)
        findings = decentctl_json("doctor", *self.node, expect=ERROR)["findings"]
        (failure,) = (one for one in findings if one["state"] == "FAILURE")
        self.check_advice(failure["advice"])
        self.assertEqual(decentctl_json("roster", "show", *self.node)["version"], 7)
        config = self.cluster.nodes[0].directory / "node.yaml"
        subprocess.run([program("decentd"), "--ready", "--config", config], check=True)


class NoLowerVersion(unittest.TestCase):
    def test_each_way_to_a_lower_version_fails(self):
        member = Member(self, "alice", DECENTD_SHARE_DIR=str(ROOT / "deploy"))
        peers, http = (f"127.0.0.1:{port}" for port in free_ports(2))
        member.init("--model", "scripted", "--address", peers, "--http-listen", http)
        member.run("roster", "create", "--roster-version", 7, member.card, expect=USAGE)
        member.run("join", member.card)
        member.run("ask", "Why?")
        before, file, older = member.roster(), member.home / "roster.yaml", member.home / "older"
        older.write_text(file.read_text().replace("epoch: 1", "epoch: 2"))
        set_version(older, 7)
        line = member.run("roster", "line", "--roster", older).stdout.strip()
        for command in [
            ("roster", "propose", "--set", "version=7"),
            ("roster", "propose", "--roster", older),
            ("roster", "approve", line),
            ("roster", "adopt", older),
            ("join", line),
        ]:
            with self.subTest(command[:2]):
                done = member.run(*command, expect=None)
                self.assertNotEqual(done.returncode, 0)
                self.assertRegex(done.stderr, "version from 8 to 7")
                self.assertEqual((member.roster(), member.states()), (before, ["active"]))
        member.run("down", "--dir", ".")
        kept = file.read_text()
        file.write_text(older.read_text())
        self.assertRegex(member.run("join", expect=None).stderr, "version from 8 to 7")
        file.write_text(kept)
        member.run("join")
        member.run("ask", "Why?")

    def test_join_with_the_same_cards_keeps_the_council(self):
        member = Member(self, "alice", DECENTD_SHARE_DIR=str(ROOT / "deploy"))
        peers, http = (f"127.0.0.1:{port}" for port in free_ports(2))
        member.init("--model", "scripted", "--address", peers, "--http-listen", http)
        member.run("join", member.card, "--no-start")
        set_version(member.home / "roster.yaml", 5)
        before = member.roster()
        propose, approve = commands_of_upgrade(member.run("join", member.card).stderr)
        self.assertEqual(member.roster(), before)
        member.run(*approve[:-1], member.json(*propose)["id"])
        member.wait(lambda: member.roster()["version"] == NEWEST_VERSION, "has switched")
        member.run("join", member.card)
        self.assertEqual(member.json("ask", "Why?")["roster_epoch"], 2)


class LocalCouncil(unittest.TestCase):
    def found(self):
        """A running council of the previous release."""
        home = Home(self, NEWEST.program("decentctl"))
        self.file = home.council / "nodes/roster.yaml"
        # Version 1 has no witnesses.
        home.up(*THREE, f"fake-3@{home.servers[0].url_of(3)}", "--no-test")
        return home

    def stop_with(self, home, version):
        """Stops the council, gives its roster this version, and installs the present programs."""
        home.run("down")
        for file in self.file, self.file.with_suffix(".applied"):
            set_version(file, version)
        for node in home.council.glob("nodes/node?"):  # its database knows the newer version
            shutil.rmtree(node / "data")
            (node / "identity.binding").unlink()
        home.decentctl = program("decentctl")

    def test_up_upgrades_it(self):
        for version in sample((1, 3, 4, 5, 6, 7), brief=(1,)):
            with self.subTest(version=version):
                home = self.found()
                self.stop_with(home, version)
                done = home.run("up", "--no-test")
                self.assertRegex(done.stderr, rf"version\s+{version}\s+to\s+{NEWEST_VERSION}")
                asked = home.ask()
                self.assertEqual((asked["rule"], asked["roster_epoch"]), ("members_first", 2))
                self.assertEqual(version_in(self.file), NEWEST_VERSION)
                self.assertEqual(home.json("up", "--upgrade")["roster_epoch"], 2)
            self.doCleanups()

    def test_an_open_round_of_the_previous_release_finishes_at_other_ports(self):
        home = self.found()
        for index, server in enumerate(home.servers):
            server.hold(index, ANSWER)
        begun = home.ask("--detach", "--wait-for-all")["round_id"]
        home.servers[0].wait_for_held(0, ANSWER)
        for pid in home.daemons():
            os.kill(pid, signal.SIGKILL)
        home.decentctl, home.base = program("decentctl"), free_base(PORTS)
        home.run("up", "--no-test", "--port-base", home.base)
        for server in home.servers:
            server.release()
        self.check_finishes(home, begun)

    def check_finishes(self, home, round_id):
        def shown():
            return json.loads(home.run("rounds", "show", round_id, "--json", expect=None).stdout)

        wait_until(lambda: shown().get("certificate"), "the open round finishes", explain=shown)
        self.assertEqual((shown()["status"], shown()["roster_epoch"]), ("decided", 1))

    def test_with_a_guest_up_keeps_the_roster_and_names_the_proposal(self):
        home = self.found()
        guest = home.run("init", "--dir", "erin", "--name", "erin", "--witness").stdout.strip()

        def approve_all(words, proposal):
            for node in range(1, 5):
                home.run(*words, proposal["id"], "--dir", home.council / f"nodes/node{node}")

        def epoch():
            return home.json("roster", "show", "--roster", self.file)["epoch"]

        first = "--dir", home.council / "nodes/node1"
        approve_all(("roster", "approve"), home.json("roster", "propose", "--add", guest, *first))
        for node in range(1, 5):  # the guest never runs
            folder = home.council / f"nodes/node{node}"
            home.run("roster", "retire", "--anyway", "--dir", folder, expect=None)
        self.assertEqual(epoch(), 2)
        self.stop_with(home, 7)
        for options in (), ("--upgrade",):
            propose, approve = commands_of_upgrade(home.run("up", "--no-test", *options).stderr)
            self.assertEqual((epoch(), version_in(self.file)), (2, 7))
        home.run("ask", "Why?", expect=REFUSED)
        approve_all(approve[:-1], home.json(*propose, *first))
        wait_until(lambda: home.run("ask", "Why?", expect=None).returncode == 0, "it answers")
        self.assertEqual(home.json("up", "--no-test")["roster_epoch"], 3)

    def test_killed_at_a_write_of_the_upgrade(self):
        calls = {"/^rename": sample(2, brief=5), "sendto": 100}
        if "DECENTD_ALL_CRASHES" in os.environ:
            calls = dict.fromkeys(["/^rename", "/^write", "/^mkdir", "fsync"], 1) | {"sendto": 100}
        kills = 0
        for call, step in calls.items():
            for when in itertools.count(1, step):
                home = stored_home.restore(self, WITH_HISTORY)
                strace = "strace", "-o", os.devnull, "-e", f"inject={call}:signal=KILL:when={when}"
                # LeakSanitizer does not work under strace.
                how = {"before": strace, "expect": None, "ASAN_OPTIONS": "detect_leaks=0"}
                done = home.run("up", "--no-test", **how)
                if done.returncode == 0:
                    break
                self.assertEqual(done.returncode, -signal.SIGKILL, done)
                kills += 1
                with self.subTest(call=call, when=when):
                    self.check_whole(home)
                self.doCleanups()
        print(f"killed {kills} times")
        self.assertGreaterEqual(kills, 3)

    def check_whole(self, home):
        council = home.json("up", "--no-test")
        self.assertEqual(council["roster_epoch"], 2)
        stored = json.loads((home.path / "proofs.json").read_text())
        for node in council["nodes"]:
            rounds = home.json("rounds", "ls", "--limit", 99, "--node", node["url"])["rounds"]
            self.assertCountEqual([one["id"] for one in rounds], stored[node["name"]])
        self.assertTrue(home.json("verify", "reply.json")["authenticated"])
        self.assertEqual(home.ask()["roster_epoch"], 2)


if __name__ == "__main__":
    unittest.main()
