"""A text reaches only the model and server that a member had when it was signed."""

import json
import re
import shlex
import subprocess
import time
import unittest

from canned_server import canned_server
from exit_statuses import CONFIGURATION, ERROR, FAILED, USAGE
from fake_model import ANSWER, JUDGE, FakeModel
from hook_events import event
from http_cluster import HttpClient
from operators import Member
from ports import free_ports
from programs import PATIENCE_SECONDS, concurrently, decentctl, wait_until
from shared_cluster import SharedCluster
from shared_council import SharedCouncil
from up_home import Home


class CouncilOfUp(unittest.TestCase):
    def setUp(self):
        self.home = Home(self)
        self.other, self.local, self.hosted = self.home.servers
        self.up("llama", self.local)

    def up(self, name, server, *options):
        """Gives the second node this model."""
        models = f"fake@{self.other.url_of(0)}", f"{name}@{server.url_of(1)}"
        return self.home.run("up", *models, "--no-test", "--port-base", self.home.base, *options)

    def interrupt(self, *command):
        """Kills the client while the local model has the text, so that the round stays open."""
        home, before = self.home, self.local.requests.count((1, ANSWER))
        self.local.hold(1, ANSWER)
        quiet = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.DEVNULL)
        command = [home.decentctl, *command]
        with subprocess.Popen(command, env=home.variables, cwd=home.path, **quiet) as asking:
            try:
                wait_until(lambda: self.local.requests.count((1, ANSWER)) > before, "bob is asked")
            finally:
                asking.kill()
            asking.wait(PATIENCE_SECONDS)

    def wait_for_all_rounds(self):
        wait_until(
            lambda: not any(one["rounds_open"] for one in self.home.json("status")["nodes"]),
            "all rounds have ended",
        )

    def test_open_rounds_do_not_follow_a_seat_to_another_model(self):
        (self.home.path / "rows.csv").write_text("text\nprivate\nsecret\nconfidential\n")
        batch = "batch", "rows.csv", "--prompt", "Is {text} urgent?", "--labels", "yes,no"
        for command, name, down in (
            (("ask", "Private?", "--members", "llama"), "gpt", False),
            (("ask", "Private?"), "llama", True),
            ((*batch, "--out", "out.csv"), "gpt", False),
        ):
            with self.subTest(command):
                self.hosted.requests.clear()
                self.up("llama", self.local)
                self.interrupt(*command)
                if down:
                    self.home.run("down")
                told = self.up(name, self.hosted).stderr
                self.wait_for_all_rounds()
                self.assertEqual(self.hosted.requests, [])
                self.assertEqual(re.findall(r"(?m)^Removed .*\((\w+)\)", told), ["bob"])
        self.home.ask("--members", "gpt")
        self.assertIn((1, ANSWER), self.hosted.requests)

    def test_a_round_continues_if_only_the_roster_changes(self):
        self.interrupt("ask", "Private?", "--members", "bob")
        self.home.run("down")
        self.local.release()
        self.other = self.hosted  # for alice
        self.up("llama", self.local)
        self.wait_for_all_rounds()
        self.assertIn(self.local.answer_of(1), self.home.run("rounds", "show").stdout)
        self.assertEqual(self.hosted.requests, [])

    def test_a_kept_choice_does_not_follow_a_name_to_another_server(self):
        self.home.run("ask", "Private?", "--members", "llama")
        self.up("llama", self.local)
        named = "--continue-from", self.home.json("ask", "-c", "-m", "llama", "And?")["round_id"]
        for name in "llama", "gpt", "llama":
            self.up(name, self.hosted)
            self.home.confirm("ask", "-c", "And?", expect=ERROR)
        self.assertEqual(self.hosted.requests, [])
        self.home.run("ask", *named, "And?", "--members", "erin")
        self.home.confirm("ask", "-c", "-m", "erin", "And then?")
        self.assertEqual(self.hosted.requests.count((1, ANSWER)), 2)

    def test_a_repeated_batch_keeps_the_chosen_model(self):
        (self.home.path / "rows.csv").write_text("text\nprivate\n")
        batch = "batch", "rows.csv", "--prompt", "Is {text} urgent?", "--members", "bob"
        self.interrupt(*batch)
        self.up("gpt", self.hosted)
        self.home.run(*batch, expect=USAGE)
        self.local.release()
        self.up("llama", self.local)
        self.home.run(*batch, expect=None)  # collects the interrupted round, which has failed
        self.home.run(*batch)
        self.up("llama", self.hosted)
        self.home.run(*batch, expect=USAGE)
        self.assertEqual(self.hosted.requests, [])
        self.home.run(*batch[:-1], "frank", "--state", "new")
        self.assertIn((1, ANSWER), self.hosted.requests)

    def test_the_folder_of_a_stopped_council_shows_no_other_council(self):
        home = self.home
        home.run("down")
        self.addCleanup(home.run, "down", "--dir", "second")
        self.up("gpt", self.hosted, "--dir", "second")
        for command in "rounds ls", "members", "peers", "status", "audit", "verify", "ask Private?":
            done = home.run(*command.split(), "--dir", home.council, expect=CONFIGURATION)
            self.assertEqual(done.stdout, "")
            self.assertIn(str(home.council), done.stderr)
        home.run("peers", "--dir", "second")

    def test_advice_selects_the_named_council(self):
        home, elsewhere = self.home, {"HOME": str(self.home.path / "empty")}
        config = home.council / "nodes/client/client.yaml"
        for flags in ("--dir", home.council), ("--config", config):
            # The error comes from a library, which knows no flags.
            error = home.run("explain", "0123abcd", *flags, expect=None, **elsewhere).stderr
            advice = shlex.split(re.search(r"'decentctl (.*)'", error)[1])
            self.assertEqual(home.json(*advice, **elsewhere)["rounds"], [])
        node = "--dir", home.council / "nodes/node2"
        error = home.run("roster", "approve", "0123", *node, expect=None, **elsewhere).stderr
        self.assertIn(f"decentctl status --dir {shlex.quote(str(home.council))}", error)


class EditedNode(SharedCluster):
    """Dave's operator edits node.yaml, and the roster stays."""

    def setUp(self):
        super().setUp()
        self.hosted = self.enterContext(FakeModel())
        self.dave = self.cluster.nodes[3]
        self.config = self.dave.directory / "node.yaml"
        self.addCleanup(self.config.write_text, self.config.read_text())
        self.addCleanup(self.dave.kill)
        self.models.stall()

    def ask(self, text="Private?"):
        return self.cluster.ask_in_background(text, self.cluster.nodes[0], ["--wait-for-all"])

    def move(self, count):
        """Moves the last `count` models to the other server, and starts the node."""
        parts = self.config.read_text().rsplit(self.models.url_of(3), count)
        self.config.write_text(self.hosted.url_of(3).join(parts))
        self.cluster.start([self.dave])

    def check_only_new_rounds_arrive(self, asking, kinds):
        self.models.release()
        self.cluster.wait_decided(asking.result()["round_id"])
        self.assertEqual(self.hosted.requests, [])
        self.ask().result()
        self.assertEqual(self.hosted.requests, [(3, kind) for kind in kinds])

    def test_only_the_changed_judge_abstains(self):
        self.models.hold(3, ANSWER)
        asking = self.ask()
        self.models.wait_for_held(3, ANSWER)
        # The call starts before the round is durable, and a node lists only durable rounds.
        wait_until(
            lambda: any(one["status"] == "running" for one in self.cluster.rounds(self.dave)),
            "dave has stored the round",
        )
        self.dave.kill()
        self.models.requests.clear()
        self.move(1)
        wait_until(lambda: (3, ANSWER) in self.models.requests, "dave asks its model again")
        self.check_only_new_rounds_arrive(asking, [JUDGE])

    def test_a_new_large_question_reaches_the_changed_models(self):
        self.dave.kill()
        self.move(2)
        self.dave.pause()
        asking = self.ask(" ".join(map(str, range(5_000))))
        self.models.wait_for_held(0, ANSWER)
        time.sleep(2)  # the peers list the round before dave can fetch its parts
        self.dave.resume()
        self.cluster.wait_reachable(4, self.cluster.nodes)
        self.models.release()
        asking.result()
        self.assertIn((3, ANSWER), self.hosted.requests)

    def test_a_question_is_submitted_after_the_change(self):
        signed = []

        def keep(request):
            if request.path.startswith("/v1/queries"):
                signed.append(request.body)
            return 403, {}, {"error": {"message": "not now"}}

        with canned_server(keep) as node:
            at = "--config", self.cluster.client_config, "--node", node.url
            decentctl("ask", "Private?", "--wait-for-all", *at, expect=None)
        self.dave.kill()
        self.move(2)
        self.cluster.wait_reachable(4, self.cluster.nodes)
        self.models.release()
        reply = HttpClient(self.cluster.nodes[0]).call("POST", "/v1/queries", signed[0])[2]
        self.cluster.wait_decided(reply["id"])
        self.assertEqual(self.hosted.requests, [])
        self.ask().result()
        self.assertIn((3, ANSWER), self.hosted.requests)

    def test_a_round_begins_while_the_node_is_stopped(self):
        self.dave.kill()
        asking = self.ask()
        self.models.wait_for_held(1, ANSWER)
        self.move(2)
        wait_until(lambda: self.cluster.round(asking.round_id(), self.dave), "dave has the round")
        self.dave.kill()
        self.cluster.start([self.dave])
        self.check_only_new_rounds_arrive(asking, [ANSWER, JUDGE])


class BehindAHub(unittest.TestCase):
    def test_a_question_that_waited_at_its_asker_does_not_reach_a_new_server(self):
        local, hosted = self.enterContext(FakeModel()), self.enterContext(FakeModel())
        peers, *ports = free_ports(5)
        roles = {"hub": ("--witness", "--address", f"127.0.0.1:{peers}")}
        for index, name in enumerate(["alice", "bob", "carol"]):
            roles[name] = "--model", f"fake-{index}@{local.url_of(index)}"
        hub, alice, bob, _ = members = [
            Member(self, name).init(*role, "--http-listen", f"127.0.0.1:{port}")
            for (name, role), port in zip(roles.items(), ports, strict=True)
        ]
        cards = [member.card for member in members]
        concurrently(*(lambda m=m: m.run("join", *cards, "--wait", 100) for m in members))
        hub.kill()
        alice.run("ask", "--detach", "Private?", "--members", "bob")
        alice.kill()
        bob.kill()
        config = bob.home / "node.yaml"
        config.write_text(config.read_text().replace(local.url_of(1), hosted.url_of(1)))
        for member in hub, bob:
            member.run("join", "--wait", 0)
        hub.wait(lambda: hub.status()["reachable"] == 3, "reaches bob and carol")
        hosted.requests.clear()
        alice.run("join", "--wait", 100)
        alice.wait(lambda: alice.json("rounds", "ls")["rounds"][0]["outcome"], "the round ends")
        self.assertEqual(hosted.requests, [])
        alice.run("ask", "New?", "--members", "bob")
        self.assertIn((1, ANSWER), hosted.requests)


class OutdatedName(unittest.TestCase):
    """bob edits node.yaml, and the roster still has the name of his former model."""

    def test_a_question_to_chosen_members_reaches_only_the_named_model(self):
        council = SharedCouncil(self, "alice bob", public=("alice",))
        alice, bob = council.found()
        config, requests = bob.home / "node.yaml", council.models.requests
        original = config.read_text()

        def restart(text):
            bob.kill()
            config.write_text(text)
            bob.run("join", "--wait", 100)
            alice.wait(lambda: alice.status()["reachable"] == 2, "reaches bob")

        def calls_of_bob(*options, expect=None):
            requests.clear()
            alice.run("ask", "Private?", "--wait-for-all", *options, expect=expect)
            return {kind for node, kind in requests if node == 1}

        earlier = alice.json("ask", "Private?", "--wait-for-all")["round_id"]
        restart(original.replace("bob1", "grok"))
        self.assertEqual(calls_of_bob("--continue-from", earlier), set())
        requests.clear()
        alice.run("check", earlier, "-m", "decent", expect=None)
        self.assertEqual({node for node, _ in requests}, {0})
        self.assertEqual(calls_of_bob("-m", "bob1", expect=FAILED), set())
        self.assertEqual(calls_of_bob("--members", "alice,bob"), set())
        self.assertEqual(calls_of_bob(), {ANSWER, JUDGE})

        restart("grok".join(original.rsplit("bob1", 1)))  # only the judge
        self.assertEqual(calls_of_bob("--members", "alice,bob"), {ANSWER})
        bob.run("roster", "propose", "--family", "ollama/bob1")
        restart(config.read_text())
        self.assertEqual(calls_of_bob("--members", "alice,bob"), {ANSWER, JUDGE})

        restart(original.replace("bob1", "grok"))
        council.change([bob, alice], "--family", "ollama/grok")
        self.assertEqual(calls_of_bob("-m", "grok", expect=0), {ANSWER})


class HookWithoutNames(unittest.TestCase):
    """Release 0.4 has installed such commands."""

    def test_a_later_judge_of_a_shared_council_is_left_out(self):
        models, members = self.enterContext(FakeModel()), []
        for index, name in enumerate(["alice", "bob"]):
            peers, http = (f"127.0.0.1:{port}" for port in free_ports(2))
            options = "--model", f"fake-{index}@{models.url_of(index)}", "--http-listen", http
            members.append(Member(self, name).init(*options, "--address", peers))
        alice, bob = members
        alice.run("join", alice.card)
        join = "join", alice.card, bob.card, "--epoch", 2, "--yes", "--wait", 100
        concurrently(*(lambda member=member: member.run(*join) for member in members))
        alice.wait(lambda: alice.status()["reachable"] == 2, "reaches bob")
        alice.run("ask", "Are both there?", "--wait-for-all")
        self.assertIn((1, ANSWER), models.requests)
        models.requests.clear()
        alice.run("hook", text=json.dumps(event()))
        self.assertEqual(set(models.requests), {(0, JUDGE)})


if __name__ == "__main__":
    unittest.main()
