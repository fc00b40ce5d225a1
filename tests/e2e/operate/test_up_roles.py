"""decentctl up with separate evaluators and a chosen rule, and what its operator sees."""

import os
import re
import signal
import unittest

import stored_home
from exit_statuses import CONFIGURATION, ERROR, USAGE
from fake_model import ANSWER, JUDGE
from ports import free_base
from programs import wait_until
from releases import WITH_CHECKS
from up_home import PORTS, THREE, Home


def roles_of(report):
    """By model: w for each of its workers, e for each evaluator, and we for both roles."""
    roles = {}
    for node in report["nodes"]:
        letters = "w" * node["worker"] + "e" * node["evaluator"]
        roles.setdefault(node["model"], []).append(letters)
    return {model: " ".join(letters) for model, letters in roles.items() if model}


class Roles(unittest.TestCase):
    def setUp(self):
        self.home = Home(self)
        self.home.base = free_base([*PORTS, 6, 7, 306, 307])  # for seven nodes
        self.server = self.home.servers[0]

    def model(self, number):
        return f"m{number}@{self.server.url_of(number)}"

    def lists(self, workers, evaluators):
        options = (f"--evaluator={self.model(number)}" for number in evaluators)
        return *map(self.model, workers), *options

    def test_one_command_starts_the_council_of_the_paper(self):
        home, server = self.home, self.server
        first = home.up(*self.lists([0, 1, 2], [0, 3, 4]), "--rule", "geometric_median")
        self.assertEqual(roles_of(first), {"m0": "w e", "m1": "w", "m2": "w", "m3": "e", "m4": "e"})
        self.assertEqual(first["withstands_by_role"], {"workers": 1, "evaluators": 1})
        calls = [*((one, ANSWER) for one in (0, 1, 2)), *((one, JUDGE) for one in (0, 3, 4))]
        self.assertCountEqual(server.requests, calls, "each model is tested in its role")
        roster = home.json("roster", "show")
        self.assertEqual((roster["rule"], roster["majority"]), ("geometric_median", True))
        self.assertEqual(home.json("up"), first)

        # A stranger has no client.yaml.
        server.requests.clear()
        place = "--node", first["dashboard"], "--roster", first["roster"]
        stranger = {"HOME": str(home.path / "stranger")}
        asked = home.json("ask", "Private?", "--wait-for-all", *place, **stranger)
        self.assertTrue(asked["authenticated"])
        self.assertCountEqual(server.requests, calls)
        self.assertEqual(list((home.path / "stranger").rglob("*.key")), [])
        self.check_logs(first, asked)

        before = home.settings()
        for wrong in (
            ("--remove", self.model(0)),  # in both roles
            ("--remove", "dave", "--remove", "m3", "--remove", "m4"),
            ("--remove", "alice", "--remove", "m1", "--remove", "m2"),
            self.lists([], [5]),
            (self.model(0), "--evaluator", "nonsense"),
            ("--add", self.model(5), "--evaluator", self.model(6)),
            ("--rule", "median"),
        ):
            home.run("up", *wrong, expect=USAGE)
        self.assertIn("m4", home.run("up", "--budget", 1, expect=CONFIGURATION).stderr)
        self.assertEqual(home.settings(), before)

        changed = home.json("up", "--add", self.model(3), "--remove", "m1", "--remove", "m4")
        self.assertEqual(roles_of(changed), {"m0": "w e", "m2": "w", "m3": "w e"})
        self.assertEqual(changed["withstands_by_role"], {"workers": 1, "evaluators": 0})
        self.assertEqual(changed["rule"], "geometric_median")

    def test_a_worker_and_an_evaluator_can_stop_together(self):
        home, paper = self.home, (*self.lists([0, 1, 2], [3, 4, 5]), "--no-test")
        home.up("scripted")  # as after the quickstart
        report = home.up(*paper)
        self.assertEqual((len(report["nodes"]), report["withstands"]["nodes"]), (7, 2))
        self.assertEqual(home.up(*paper), report)
        for node in report["nodes"]:
            if node["model"] in ("m1", "m4"):
                os.kill(node["pid"], signal.SIGKILL)
        self.assertTrue(home.ask()["authenticated"])

        done = home.run("up", *self.lists([0, 1], [3, 4]), "--no-test", DECENTD_BUDGET="5")
        self.assertRegex(done.stderr, "warning: .*DECENTD_BUDGET")
        left = re.findall(r"/nodes/(node\d+)\n", done.stderr)
        self.assertEqual(left, ["node6", "node7"])

    def test_doctor_fails_if_providers_reject_too_many_members_of_a_role(self):
        home, server = self.home, self.server
        home.up(*self.lists([0, 1, 2], [3, 4, 5]), "--no-test")

        def check(answered, status):
            done = home.run("ask", "Why?", "--wait-for-all", expect=None)
            self.assertEqual(done.returncode == 0, answered, done)
            doctor = "doctor", "--dir", home.council / "nodes/node1"
            wait_until(lambda: home.run(*doctor, expect=None).returncode == status, "its status")

        server.fail(3, JUDGE, "Incorrect API key provided", 401)
        server.fail(4, JUDGE)  # not permanently
        check(answered=False, status=0)
        server.fail(4, JUDGE, "Incorrect API key provided", 401)
        check(answered=False, status=ERROR)
        server.recover()
        server.fail(3, JUDGE, "Incorrect API key provided", 401)
        check(answered=True, status=0)

    def test_the_last_node_that_approves_learns_of_its_missing_model(self):
        home, nodes = self.home, self.home.council / "nodes"
        home.up(*self.lists([0, 1], [2]), "--no-test")
        text = (nodes / "roster.yaml").read_text().replace("[witness]", "[evaluator]")
        (home.path / "next.yaml").write_text(text)
        proposal = home.json("roster", "propose", "--roster=next.yaml", "--dir", nodes / "node1")
        approve = "roster", "approve", proposal["id"], "--dir"
        for name in "node1", "node2", "node3":
            self.assertNotIn("models.judge", home.run(*approve, nodes / name).stderr)
        wait_until(lambda: "[witness]" not in (nodes / "roster.yaml").read_text(), "the new file")
        self.assertIn("models.judge", home.run(*approve, nodes / "node4").stderr)

    def check_logs(self, report, asked):
        line = re.compile(rf"{asked['round_id'][:12]}.*; winner (\w+); verdict ([0-9a-f]{{16}})")
        results = set()
        for node in report["nodes"]:
            log = self.home.path / node["log"]
            found = wait_until(lambda log=log: line.search(log.read_text()), "the round's end")
            results.add(found.groups())
            self.assertNotRegex(log.read_text(), "Private|answer of model")
        self.assertEqual([winner for winner, _ in results], [asked["winner"]])

    def test_a_model_keeps_its_member_and_a_new_evaluator_needs_consent(self):
        home, server = self.home, self.server
        home.up(*self.lists([0, 1], []), "--no-test")
        home.run("ask", "Private?")
        separate = home.up(*self.lists([0], [1, 2]), "--no-test")
        self.assertEqual([node["name"] for node in separate["nodes"]][:2], ["alice", "bob"])
        self.assertEqual(len(separate["nodes"]), 4)
        server.requests.clear()
        last = home.json("ask", "-c", "And?", "--wait-for-all")["round_id"]
        self.assertCountEqual(server.requests, [(0, ANSWER), (1, JUDGE)])

        home.up(*self.lists([0, 1], [2]), "--no-test")
        server.requests.clear()
        self.assertIn("-m decent", home.run("ask", "-c", "And?", expect=None).stderr)
        self.assertEqual(server.requests, [])
        home.run("ask", "--continue-from", last, "And?", "-m", "decent")
        self.assertIn((2, JUDGE), server.requests)

        again = home.up(*self.lists([1, 0], []), "--no-test", "--rule", "geometric_median")
        self.assertEqual(roles_of(again), {"m0": "we", "m1": "we"})
        self.assertEqual([node["name"] for node in again["nodes"]], ["alice", "bob"])
        self.assertFalse(home.json("roster", "show")["majority"])
        self.assertEqual(home.json("up", "--rule", "members_first")["rule"], "members_first")
        self.assertTrue(home.json("ask", "-c", "And then?", "-m", "decent")["authenticated"])


class Scripted(unittest.TestCase):
    def test_each_member_counts_as_a_model(self):
        self.assertEqual(Home(self).up(*["scripted"] * 4)["withstands"]["models"], 1)


class OwnRoster(unittest.TestCase):
    def test_too_few_workers_for_a_shared_result_lead_to_the_option(self):
        home, cards = Home(self), []
        for number, role in enumerate(["worker"] * 2 + ["evaluator"] * 5):
            node = "--dir", f"n{number}", "--name", f"n{number}", "--roles", role
            address = f"--address=127.0.0.1:{number + 1}"
            cards.append(home.run("init", *node, address).stdout.strip())
        for options, warns in (("--no-majority",), True), ((), False):
            (home.path / "n0/roster.yaml").unlink(missing_ok=True)
            created = home.run("roster", "create", "--out", "n0/roster.yaml", *options, *cards)
            for done in created, home.run("doctor", "--dir", "n0", expect=None):
                self.assertEqual("option majority" in done.stdout, warns, done)


class EarlierRelease(unittest.TestCase):
    def test_its_council_gets_roles_and_the_version_for_them(self):
        home = stored_home.restore(self, WITH_CHECKS)
        file = home.council / "nodes/roster.yaml"
        before = home.json("roster", "show", "--roster", file)
        report = home.up(*THREE[:2], "--evaluator", THREE[2], "--rule", "geometric_median")
        self.assertEqual(roles_of(report), dict(zip(THREE, "wwe", strict=True)))
        names = [[node["name"] for node in one["nodes"]] for one in (before, report)]
        self.assertEqual(*names)
        self.assertGreaterEqual(int(re.search(r"(?m)^version: (\d+)", file.read_text())[1]), 8)
        self.assertTrue(home.ask()["authenticated"])
        oldest = home.json("rounds", "ls")["rounds"][-1]["id"]
        shown = home.json("rounds", "show", oldest, expect=None)
        self.assertTrue(shown["authenticated"])
        self.assertLess(shown["roster_epoch"], report["roster_epoch"])


if __name__ == "__main__":
    unittest.main()
