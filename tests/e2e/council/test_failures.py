"""A member that fails is named with its error, and rounds soon stop waiting for it."""

import os
import re
import shlex
import shutil
import signal
import unittest

from exit_statuses import CONFIGURATION, TIMED_OUT
from fake_model import ANSWER, JUDGE
from http_cluster import HttpClient, HttpCluster, error_code
from programs import decentctl, decentctl_json, environment, program, wait_until
from shared_cluster import SharedCluster
from terminal import on_terminal
from up_home import THREE, Home

LIMIT = "you have reached your weekly usage limit"
KEY = "sk-0123456789abcdefghijklmn"


class FailingMembers(SharedCluster):
    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models)
        cluster.let_clients_ask()
        return cluster

    def member(self, index):
        """As the first node sees it."""
        return self.cluster.nodes[0].status()["members"][index]

    def shown(self, *command):
        alice = self.cluster.nodes[0]
        line = [program("decentctl"), *command, *self.cluster.at(alice)]
        return on_terminal(line, environment(), self.cluster.directory, columns=200)

    def doctor(self):
        alice = self.cluster.nodes[0]
        findings = decentctl_json("doctor", "--dir", alice.directory, expect=None)["findings"]
        return {one["subject"]: one["detail"] for one in findings}


class Retrying(FailingMembers):
    def test_other_nodes_name_a_member_that_retries(self):
        alice, _, carol, dave = self.cluster.nodes
        self.models.fail(carol.index, ANSWER, f"no capacity for {KEY}", status=503)
        self.models.fail(dave.index, ANSWER, LIMIT, status=429)
        drawn = self.shown("ask", "Why?", "--timeout", "6s").raw
        self.assertRegex(drawn, f"! .*dave.*{LIMIT}")
        self.assertRegex(drawn, "warning: .*carol.*no capacity")

        self.assertIn(LIMIT, self.member(dave.index)["answer_error"])
        self.assertIsNone(self.member(dave.index)["judge_error"])
        self.assertRegex(self.shown("status").raw, r"dave +- +failing")
        piped = decentctl("status", *self.cluster.at(alice))
        self.assertRegex(piped.stdout, f"dave.*{LIMIT}")
        self.assertIn(LIMIT, self.doctor()["member dave"])
        self.assertIn(LIMIT, dave.log_text())
        self.assertRegex(alice.log_text(), f"dave.*{LIMIT}")
        self.assertNotIn(KEY, drawn + piped.stderr + alice.log_text() + carol.log_text())

        self.models.recover()
        # If carol's retry comes first, dave abstains. Only a later success clears his error.
        self.cluster.ask("And now?", options=["--wait-for-all"])
        wait_until(lambda: self.member(dave.index)["answer_error"] is None, "dave has recovered")

    def test_an_unknown_error_gets_three_requests(self):
        self.models.fail(1, ANSWER, "XML syntax error on line 3", status=500)
        before = self.models.requests.count((1, ANSWER))
        (cause,) = self.cluster.ask("Why not?", options=["--wait-for-all"])["causes"]
        self.assertIn("XML syntax error", cause["text"])
        self.assertEqual(self.models.requests.count((1, ANSWER)) - before, 3)


class RoundsThatEndEarlier(FailingMembers):
    @classmethod
    def make_cluster(cls, models):
        cluster = super().make_cluster(models)
        cluster.nodes[1].configure(http={"request_timeout": "5s"})
        for roster in (cluster.roster, *cluster.directory.glob("*/roster.yaml")):
            roster.write_text(re.sub(r"patience_min: \w+", "patience_min: 2s", roster.read_text()))
        return cluster

    def test_an_answer_has_the_error_of_a_member_that_still_retries(self):
        self.models.fail(3, ANSWER, LIMIT, status=429)
        status, headers, body = self.cluster.chat()
        self.assertEqual((status, headers["Decent-Warning"]), (200, "member_failing; param=answer"))
        (warning,) = body["decent"]["warnings"]
        self.assertEqual(warning["agents"], ["dave"])
        self.assertIn(LIMIT, warning["message"])

    def test_a_timeout_has_the_errors_of_members_that_still_retry(self):
        self.models.fail(2, ANSWER, "no capacity", status=503)
        self.models.fail(3, ANSWER, LIMIT, status=429)
        status, _, body = HttpClient(self.cluster.nodes[1]).chat()
        self.assertEqual((status, error_code(body)), (504, "round_timed_out"))
        self.assertRegex(body["error"]["message"], f"carol.*no capacity.*dave.*{LIMIT}")
        self.assertRegex(self.shown("ask", "Why?", "-q", "--timeout", "5s").raw, f"dave.*{LIMIT}")

    def test_a_timeout_of_ask_has_the_errors_of_members_that_gave_up(self):
        self.models.fail(2, ANSWER, "no such model", status=404)
        self.models.hold(3, ANSWER)
        command = ["ask", "Why?", "-q", "--wait-for-all", "--timeout", "3s"]
        done = decentctl(*command, *self.cluster.at(self.cluster.nodes[0]), expect=TIMED_OUT)
        self.assertRegex(done.stderr, "carol.*no such model")


class Outage(FailingMembers):
    @classmethod
    def make_cluster(cls, models):
        cluster = super().make_cluster(models)
        for node in cluster.nodes:
            config = node.directory / "node.yaml"
            config.write_text(config.read_text().replace("timeout: 5m", "retry_time: 2s"))
        return cluster

    def test_a_round_with_too_few_providers_ends_with_their_words(self):
        self.models.fail(2, ANSWER, "no capacity", status=503)
        self.models.fail(1, ANSWER, "no capacity", status=503)
        self.models.fail(0, ANSWER, LIMIT, status=429)
        status, _, body = self.cluster.chat()
        self.assertEqual((status, error_code(body)), (502, "too_few_answers"))
        self.assertIn(LIMIT, body["error"]["message"])
        self.assertIn("no capacity", body["error"]["message"])
        advice = re.search(r"decentctl (explain \w+)", self.shown("ask", "Why?", "-q").raw)
        self.assertIn("The answer of model 3.", self.shown(*advice[1].split()).raw)

    def test_a_judge_that_stays_down_gets_one_request_for_each_round(self):
        self.models.fail(1, JUDGE, "no capacity", status=503)
        counts = []
        for question in "One?", "Two?", "Three?":
            self.cluster.ask(question, options=["--wait-for-all"])
            counts.append(self.models.requests.count((1, JUDGE)))
        self.assertEqual(counts[1:], [counts[0] + 1, counts[0] + 2])


class NotVoting(FailingMembers):
    def test_a_restored_node_counts_as_absent(self):
        alice, _, _, dave = self.cluster.nodes
        dave.kill()
        shutil.rmtree(dave.data)
        dave.start("--accept-lost-database")
        self.cluster.wait_reachable(4, self.cluster.nodes)
        wait_until(lambda: alice.status()["reachable"] == 3, "dave counts as absent", timeout=20)
        self.assertTrue(self.member(dave.index)["not_voting_because"])
        self.assertRegex(self.shown("status").raw, r"dave +- +not voting")
        self.assertIn("member dave", self.doctor())
        self.assertRegex(alice.get("/metrics")[1].decode(), r"(?m)^decentd_nodes_reachable 3")
        # Only absence ends these waits before the soft deadline of ten minutes.
        self.assertEqual(self.cluster.ask("Why?", options=["--wait-for-all"])["status"], "decided")


class AdviceAfterUp(unittest.TestCase):
    def setUp(self):
        self.home = Home(self)
        self.home.up(*THREE)
        self.folder = self.home.council

    def findings(self, folder, *options):
        return self.home.json("doctor", "--dir", folder, *options, expect=None)["findings"]

    def advised(self, folder, subject, number=0):
        """The arguments of a command that the first finding about this subject advises."""
        finding = next(one for one in self.findings(folder) if one["subject"].startswith(subject))
        return shlex.split(re.findall(r"'decentctl (.*?)'(?=$|[.,;] )", finding["advice"])[number])

    def test_ask_names_a_stopped_node_that_the_round_waits_for(self):
        os.kill(int((self.folder / "run/node2.pid").read_text().split()[0]), signal.SIGKILL)
        self.home.servers[2].fail(2, ANSWER, status=401)
        wait_until(lambda: self.home.json("status")["nodes"][0]["reachable"] == 3, "it is noticed")
        waited = self.home.run("ask", "Why?", "-q", "--timeout", "5s", expect=TIMED_OUT)
        self.assertRegex(waited.stderr, "warning: fake-1: .*offline")

        node = self.folder / "nodes/node2"
        self.home.run("up", "--dir", node, "scripted", expect=CONFIGURATION)
        self.home.run(*self.advised(node, "node"), "--no-test")
        self.assertEqual(len(self.home.daemons()), 4)

    def test_doctor_advises_a_test_of_the_same_council(self):
        self.home.servers[2].fail(2, ANSWER, status=401)
        self.home.ask("--wait-for-all")
        wait_until(lambda: "member carol" in str(self.findings(self.folder)), "it is reported")
        advice = self.advised(self.folder, "member carol")
        self.assertEqual(advice, ["doctor", "--deep", "--dir", str(self.folder)])
        self.home.run(*self.advised(self.folder, "member carol", 1), "--no-test")
        self.assertEqual(self.home.ask("--wait-for-all")["answers"]["expected"], 2)

    def test_doctor_tests_the_present_members_as_a_round_does(self):
        self.home.up(*THREE[:2])
        self.home.ask("--wait-for-all")
        server, former = self.home.servers[0], self.home.servers[2]
        asked = len(former.requests)
        in_round = str(server.last_bodies[0, JUDGE])
        findings = self.findings(self.folder, "--deep")
        self.assertEqual({one["node"] for one in findings}, {"alice", "bob"})
        self.assertEqual(len(former.requests), asked)
        tested = str(server.last_bodies[0, JUDGE])
        self.assertEqual(("overall" in in_round, "overall" in tested), (True, True))


class WrongKey(unittest.TestCase):
    def test_up_names_the_variable_and_the_cause(self):
        home = Home(self)
        home.servers[0].fail(0, ANSWER, "Incorrect API key provided", status=401)
        for key, quoted in (KEY, False), (f'"{KEY}"', True):
            done = home.run("up", *THREE, "--port-base", home.base, expect=None, OPENAI_API_KEY=key)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn("OPENAI_API_KEY", done.stderr)
            self.assertEqual("quotation marks" in done.stderr, quoted)


if __name__ == "__main__":
    unittest.main()
