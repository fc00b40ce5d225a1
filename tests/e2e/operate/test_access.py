"""An operator changes the keys and limits of a running node, and stops it while clients wait."""

import concurrent.futures
import functools
import hashlib
import os
import json
import signal
import subprocess
import types
import unittest

from exit_statuses import CONFIGURATION, REFUSED, USAGE
from fake_model import ANSWER, FakeModel
from http_cluster import CHAT, KEY, HttpCluster, error_code, events, question
from programs import concurrently, decentctl_json, program, wait_until
from releases import edit
from team_keys import KeyClient, access
from up_home import THREE, Home

WRONG_KEY = 401, "invalid_api_key"
ROUNDS = "GET", "/v1/rounds"


class OneCouncil(unittest.TestCase):
    def start(self, n=1, **how):
        self.models = self.enterContext(FakeModel())
        self.cluster = self.enterContext(HttpCluster(self.models, n=n, **how))
        self.node = self.cluster.nodes[0]
        self.cluster.start()

    def send(self, number, awaited):
        """Returns the new lines of the log when they contain `awaited`."""
        known = len(self.node.log_text())
        self.node.process.send_signal(number)
        wait_until(
            lambda: self.node.check_runs() or awaited in self.node.log_text()[known:], awaited
        )
        return self.node.log_text()[known:]

    def held_request(self, client, body):
        self.models.stall()
        connection = client.open_unread("POST", CHAT, body)
        self.addCleanup(connection.close)
        self.models.wait_for_held(0, ANSWER)
        return connection


class CouncilOfUp(unittest.TestCase):
    def test_keys_apply_to_present_new_and_returning_nodes(self):
        home, dana = Home(self), ("--api-key-file", "dana.key")

        def at_each(nodes, *command):
            runs = [home.run(*command, "--node", node["url"], expect=None) for node in nodes]
            return [run.returncode for run in runs]

        nodes = home.up(*THREE[:2])["nodes"]
        home.run("access", "add", "dana", "--out", "dana.key")
        self.assertEqual(at_each(nodes, "rounds", "ls"), [REFUSED] * len(nodes))
        nodes = home.up("--add", THREE[2])["nodes"]
        self.assertEqual(at_each(nodes, "rounds", "ls"), [REFUSED] * len(nodes))
        self.assertEqual(at_each(nodes, "rounds", "ls", *dana), [0] * len(nodes))

        home.ask(*dana, "--wait-for-all")
        second = home.council / "nodes/node2"
        home.run("access", "set", "dana", "--max-tokens-per-day", "1", "--dir", second)
        self.assertNotIn(0, at_each(nodes, "ask", "Why?", *dana))

        home.up(*THREE[:2])
        home.run("access", "rm", "dana", "--config", second / "node.yaml")
        nodes = home.up(*THREE)["nodes"]
        self.assertEqual(at_each(nodes, "rounds", "ls", *dana), [REFUSED] * len(nodes))

    def test_a_new_node_inherits_the_operators_protections(self):
        home, first = Home(self), "nodes/node1"
        home.up(*THREE[:2])
        (home.council / first / "api.keys").write_text(hashlib.sha256(KEY.encode()).hexdigest())
        settings = "retention: {age: 7d}\nhttp:\n  api_keys: api.keys\n  guard: ['*']\n"
        edit(home.council / first / "node.yaml", "\nhttp:\n", f"\n{settings}  progress: true\n")
        nodes = home.up("--add", THREE[2])["nodes"]
        new = types.SimpleNamespace(http=nodes[-1]["url"])
        self.assertEqual(KeyClient(new, "another").outcome(*ROUNDS), WRONG_KEY)
        self.assertEqual(KeyClient(new, KEY).call("GET", "/v1/nodes")[2]["guard"], ["*"])
        self.assertIn("age: 7d", (home.council / f"nodes/node{len(nodes)}/node.yaml").read_text())

    def held_question(self, home, *options):
        """Returns the future of its result, and the process id of the asked node."""
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor())
        for index, server in enumerate(home.servers):
            server.hold(index, ANSWER)
            self.addCleanup(server.release)
        asked = pool.submit(home.ask, "--timeout", "60s", *options)
        for index, server in enumerate(home.servers):
            server.wait_for_held(index, ANSWER)
        return asked, int((home.council / "run/node1.pid").read_text().split()[0])

    def test_a_key_that_only_asks_fails_over_and_pays_once(self):
        home, dana = Home(self), ("--api-key-file", "dana.key")
        second = "--node", home.up(*THREE)["nodes"][1]["url"]
        home.run("access", "add", "dana", "--out", "dana.key", "--max-tokens-per-day", 10**7)
        home.run("access", "add", "audit", "--scope", "read", "--out", "audit.key")
        asked, first = self.held_question(home, *dana)
        usage = functools.partial(home.json, "usage", "--api-key-file", "audit.key", *second)
        reserved = usage()["keys"]
        os.kill(first, signal.SIGKILL)
        wait_until(lambda: home.json("rounds", "ls", *dana, *second)["rounds"], "failover")
        self.assertEqual(usage()["keys"], reserved)
        home.up()
        for server in home.servers:
            server.release()
        self.assertTrue(asked.result()["answer"])
        listed = home.json("rounds", "ls", "--api-key-file", "audit.key", *second)
        self.assertEqual(len(listed["rounds"]), 1)

    def test_up_replaces_a_node_that_is_stopping(self):
        home = Home(self)
        home.up(*THREE)
        asked, first = self.held_question(home)
        os.kill(first, signal.SIGTERM)
        wait_until(lambda: "stops on" in (home.council / "logs/node1.log").read_text(), "the drain")
        concurrently(home.up, *[server.release for server in home.servers])
        self.assertTrue(asked.result()["answer"])
        self.assertEqual(len(home.daemons() - {first}), 4)


class Keys(OneCouncil):
    def listed(self):
        return decentctl_json("access", "ls", "--dir", self.node.directory)["keys"]

    def decentd(self, option):
        command = [program("decentd"), "--config", self.node.directory / "node.yaml", option]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    def restart(self):
        self.node.stop()
        self.node.start()
        wait_until(lambda: self.node.check_runs() or self.node.get("/readyz")[0] == 200, "ready")

    def test_from_the_first_key_to_the_last(self):
        self.start()
        self.assertEqual(self.cluster.chat()[0], 200)
        added = access(self.node, "add", "dana")
        self.assertIn("warning", added.stderr)
        dana = KeyClient(self.node, added.stdout.strip())
        self.assertEqual((self.cluster.chat()[0], dana.listed(), dana.chat()[0]), (401, [], 200))
        self.assertNotIn(dana.key, (self.node.directory / "access.keys").read_text())
        access(self.node, "add", "dana", expect=CONFIGURATION)
        self.assertIn("warning", access(self.node, "rm", "dana").stderr)
        self.assertEqual((dana.outcome(*ROUNDS), self.cluster.chat()[0]), (WRONG_KEY, 401))
        self.restart()
        self.assertEqual((dana.outcome(*ROUNDS), self.cluster.chat()[0]), (WRONG_KEY, 401))
        namesake = KeyClient.add(self.node, "dana")
        self.assertEqual(namesake.listed(), [])
        (self.node.directory / "access.keys").unlink()
        self.assertEqual(self.decentd("--check-config").returncode, CONFIGURATION)
        self.assertEqual(KeyClient.add(self.node, "erin").listed(), [])
        self.assertEqual((namesake.outcome(*ROUNDS), self.cluster.chat()[0]), (WRONG_KEY, 401))

    def test_open_requests_end_with_their_rights(self):
        self.start()
        waiting = [self.held_request(self.cluster, question())]  # before the first key
        path = f"/v1/rounds/{self.cluster.begin()['id']}/events?drafts=true"
        names = "removed", "expired", "narrowed", "kept"
        keys = {name: KeyClient.add(self.node, name, "--scope", "all") for name in names}
        streams = [key.open("GET", path)[1] for key in keys.values()]
        chat = question(stream=True, max_tokens=99)
        streams += [keys["removed"].open("POST", one, chat)[1] for one in (CHAT, "/v1/messages")]
        waiting.append(self.held_request(keys["expired"], question()))
        wait_until(lambda: len(keys["kept"].listed()) == 5, "all rounds")
        access(self.node, "rm", "removed")
        access(self.node, "set", "narrowed", "--scope", "ask")
        access(self.node, "set", "expired", "--expires", "1s")
        wait_until(lambda: keys["expired"].outcome(*ROUNDS) == WRONG_KEY, "the key expires")
        self.models.release()
        texts = [stream.read().decode() for stream in streams]
        self.assertIn("round.certified", texts.pop(names.index("kept")))
        for text in texts:
            self.assertIn("error", json.loads(events(text)[-1]["data"]))
            self.assertNotIn(self.models.answer_of(0), text)
        self.assertEqual([one.getresponse().status for one in waiting], [401, 401])

    def test_decentctl_stops_waiting_when_its_key_is_removed(self):
        self.start()
        file = self.cluster.directory / "dana.key"
        access(self.node, "add", "dana", "--out", file)
        self.models.stall()
        asking = self.cluster.ask_in_background("Why?", options=["--api-key-file", file])
        asking.round_id()
        access(self.node, "rm", "dana")
        self.models.release()
        asking.result(expect=REFUSED)

    def test_a_reload_applies_the_guard_and_the_nodes_limits(self):
        self.start()
        self.models.stall()
        self.cluster.begin()
        origin = "https://chat.example.org"
        self.node.configure(
            http={"guard": "[pay]", "origins": f"['{origin}']"}, limits={"max_open_rounds": 1}
        )
        self.assertEqual(self.decentd("--reload").stderr, "")
        _, headers, nodes = self.cluster.call("GET", "/v1/nodes", Origin=origin)
        self.assertEqual(
            (nodes["guard"], headers["Access-Control-Allow-Origin"]), (["pay"], origin)
        )
        self.assertEqual(self.cluster.call("POST", "/v1/rounds", question())[0], 503)
        self.node.configure(
            limits={"max_open_rounds": 99, "max_waiting_model_calls": 1},
            http={"max_open_rounds": 0},
        )
        self.assertEqual(self.decentd("--reload").stderr, "")
        for _ in range(20):
            last = self.cluster.begin()["id"]
        wait_until(
            lambda: "over_budget" in str(self.cluster.round(last, self.node)), "a full queue"
        )

    def test_limits_and_expiry_change_and_the_rounds_stay(self):
        self.start()
        dana = KeyClient.add(self.node, "dana", "--max-tokens-per-day", "1", "--expires", "30d")
        self.assertEqual([error_code(dana.chat()[2]) for _ in "12"], [None, "insufficient_quota"])
        access(self.node, "set", "dana", "--max-tokens-per-day", "none", "--expires", "1s")
        wait_until(lambda: dana.outcome(*ROUNDS) == WRONG_KEY, "the key expires")
        self.assertTrue(self.listed()[0]["expired"])
        access(self.node, "set", "dana", "--expires", "never")
        self.assertEqual((dana.chat()[0], len(dana.listed())), (200, 2))

    def test_a_key_of_http_api_keys_is_narrowed_and_removed_by_its_id(self):
        self.start(keys=True)
        (key,) = self.listed()
        self.assertEqual((key["name"], key["scope"]), (None, "all"))
        access(self.node, "set", key["id"], "--scope", "metrics")
        self.assertEqual(KeyClient(self.node, KEY).outcome(*ROUNDS), (403, "insufficient_scope"))
        access(self.node, "rm", key["id"])
        self.restart()
        self.assertEqual((self.node.get("/metrics")[0], self.cluster.chat()[0]), (401, 401))

    def test_wrong_and_concurrent_commands_lose_no_key(self):
        self.start()
        self.node.stop()
        for wrong in (
            ["a scope=all"],
            ["a" * 65],
            ["a", "--expires", "2001-01-01"],
            ["a", "--max-open-rounds", "1 #"],
            ["a", "--max-cost-usd-per-day", "-1"],
            ["a", "--max-cost-usd-per-day", "0.00"],
            ["a", "--max-tokens-per-day", "0"],
        ):
            access(self.node, "add", *wrong, expect=USAGE)
        access(self.node, "rm", "a", expect=CONFIGURATION)
        self.assertFalse((self.node.directory / "access.keys").exists())
        concurrently(*[functools.partial(access, self.node, "add", name) for name in "abcde"])
        self.assertEqual([key["name"] for key in self.listed()], list("abcde"))

    def test_a_removal_that_the_node_has_missed_is_an_error(self):
        self.start()
        dana = KeyClient.add(self.node, "dana")
        (self.node.data / "control.sock").unlink()
        access(self.node, "set", "dana", "--scope", "read", expect=1)
        self.node.configure(data_directory="elsewhere")
        access(self.node, "rm", "dana", expect=1)
        self.send(signal.SIGHUP, "reloaded")
        self.assertEqual(dana.outcome(*ROUNDS), WRONG_KEY)

    def test_a_removed_key_begins_no_second_round(self):
        self.start(n=4, keys=True)
        waiting = self.held_request(
            KeyClient.add(self.node, "dana"), question(model="decent-merge")
        )
        access(self.node, "rm", "dana")
        self.models.release()
        waiting.getresponse().read()
        self.assertEqual(len(self.cluster.rounds(self.node)), 1)

    def test_a_budget_that_needs_a_restart_does_not_block_a_removal(self):
        self.start()
        dana = KeyClient.add(self.node, "dana")
        for model in "  answer:\n", "  judge:\n":
            edit(
                self.node.directory / "node.yaml",
                model,
                model + "    prices: {prompt: 1, completion: 1}\n",
            )
        self.node.configure(spending={"max_cost_usd_per_day": 1})
        self.assertIn("spending", self.decentd("--reload").stderr)
        access(self.node, "rm", "dana")
        self.assertEqual(dana.outcome(*ROUNDS), WRONG_KEY)

    def test_a_reload_applies_both_files_or_none(self):
        self.start(keys=True)
        client, long = KeyClient(self.node, KEY), "word " * 300
        self.node.configure(http={"max_body_bytes": 1024, "max_connections": 99})
        for name in "api.keys", "node.yaml":
            file = self.node.directory / name
            right = file.read_text()
            file.write_text(right + "wrong: [\n")
            self.assertIn(f"{name}:", self.send(signal.SIGHUP, "cannot reload"))
            self.assertNotEqual(self.decentd("--reload").returncode, 0)
            self.assertEqual(client.chat(long)[0], 200)
            file.write_text(right)
        logged = self.send(signal.SIGHUP, "reloaded")
        self.assertIn("http.max_connections", logged)  # needs a restart
        self.assertNotIn("max_body_bytes", logged)
        self.assertEqual(client.chat(long)[0], 413)
        self.node.configure(http={"max_body_bytes": 9999})
        reloaded = self.decentd("--reload")
        self.assertEqual(
            (reloaded.returncode, "http.max_connections" in reloaded.stderr), (0, True)
        )
        self.assertEqual(client.chat(long)[0], 200)


class Drain(OneCouncil):
    def test_waiting_clients_get_their_answers_and_new_ones_an_error(self):
        self.start(n=4)
        merged = self.held_request(self.cluster, question(model="decent-merge"))
        asking = self.cluster.ask_in_background("Why?")
        asking.round_id()
        self.send(signal.SIGTERM, "stops on")
        self.node.process.terminate()
        self.assertEqual(error_code(self.cluster.chat()[2]), "node_stopping")
        self.assertEqual([self.node.get(path)[0] for path in ("/healthz", "/readyz")], [200, 503])
        self.models.release()
        self.assertEqual(merged.getresponse().status, 200)
        merged.close()
        asking.result()
        self.assertEqual(self.node.wait_ended(), 0)
        self.assertEqual(len(self.cluster.rounds(self.cluster.nodes[1])), 3)

    def test_a_client_that_has_left_causes_no_wait(self):
        self.start()
        self.held_request(self.cluster, question()).close()
        self.node.process.terminate()
        self.assertEqual(self.node.wait_ended(), 0)
        self.assertNotIn("waiting clients", self.node.log_text())

    def test_the_wait_ends_with_the_quorum_or_with_sigint(self):
        for end in "quorum", "SIGINT":
            self.start(n=2)
            waiting = self.held_request(self.cluster, question())
            self.send(signal.SIGTERM, "waiting clients")
            if end == "SIGINT":
                self.node.process.send_signal(signal.SIGINT)
            else:
                self.cluster.nodes[1].stop()
            self.assertEqual(waiting.getresponse().status, 503)
            self.assertEqual(self.node.wait_ended(), 0)
            self.assertNotIn("still wait", self.node.log_text())


if __name__ == "__main__":
    unittest.main()
