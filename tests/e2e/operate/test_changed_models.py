"""In a council of `up`, each name stays with one model at one server."""

import json
import re
import subprocess
import unittest

import stored_home
from brief import sample
from exit_statuses import ERROR, USAGE
from hook_events import event
from http_client import get
from http_cluster import question
from programs import ROOT
from releases import BEFORE_UP, RELEASES, WITH_GUARD, WITH_UP
from reports import ranked
from up_home import THREE, Home


def members(home, roster=None):
    file = roster or home.council / "nodes/roster.yaml"
    nodes = home.json("roster", "show", "--roster", file)["nodes"]
    return {one["name"]: (one["family"], one["key"]) for one in nodes if one["worker"]}


class ChangedModels(unittest.TestCase):
    def setUp(self):
        self.home = Home(self)
        _, self.local, self.hosted = self.home.servers

    def up(self, *servers):
        return self.home.up(*(f"llama@{one.url_of(0)}" for one in servers), "--no-test")

    def test_a_kept_choice_notices_an_edit(self):
        home = self.home
        self.up(self.local)
        home.run("ask", "Private?", "--members", "alice")
        config = home.council / "nodes/node1/node.yaml"
        original = config.read_text()
        for count in 1, 2:  # only the judge, and both models
            home.run("down")
            parts = original.rsplit(self.local.url_of(0), count)
            config.write_text(self.hosted.url_of(0).join(parts))
            self.up()
            home.confirm("ask", "-c", "And?", expect=ERROR)
        self.assertEqual(self.hosted.requests, [])
        config.write_text(original)
        restored = self.up()
        home.confirm("ask", "-c", "And?")
        config.write_text(original.replace("concurrency: 2", "concurrency: 3"))
        self.assertEqual(self.up(), restored)

    def test_the_name_of_a_model_does_not_move(self):
        home = self.home
        url = home.up("ollama/llama:latest", "--no-test")["base_url"]

        def statuses(*names):
            bodies = (question() | {"model": f"decent:{name}"} for name in names)
            return [get(f"{url}/chat/completions", None, body)[0] for body in bodies]

        def listed():
            return re.findall(r'"id": ?"decent-solo:([^"]+)', get(f"{url}/models")[2])

        self.assertEqual(listed(), ["llama:latest"])
        self.assertEqual(statuses("alice", "llama", "ollama/llama", *listed()), [200] * 4)
        self.assertEqual(home.up("--add", "ollama/llama")["roster_epoch"], 1)
        for wrong in ["--remove", "llama"], ["--remove", "gpt"], ["scripted", "--add", "scripted"]:
            home.run("up", *wrong, expect=USAGE)
        home.up("--remove", "llama", "--add", "openai/llama", "--no-test")
        self.assertEqual(statuses("alice", "llama", "llama:latest"), [400] * 3)
        self.assertEqual(home.servers[0].requests, [])
        self.assertEqual(statuses("openai/llama", "erin", *listed()), [200] * 3)
        home.up("openai/llama", "--no-test", OPENAI_BASE_URL=self.local.url_of(0))
        self.assertEqual(statuses("erin", "openai/llama", "llama@openai"), [400] * 3)
        self.assertEqual(self.local.requests, [])

    def test_the_fourth_scripted_member_lies_under_any_name(self):
        self.home.up(*(f"llama{i}@{self.local.url_of(0)}" for i in range(4)), "--no-test")
        self.home.up(*["scripted"] * 4)
        names = list(members(self.home))
        self.assertNotIn("dave", names)
        report = self.home.json("ask", "What is the capital of Australia?")
        wrong = [one["agent"] for one in ranked(report) if "Canberra" not in one["content"]]
        self.assertEqual(wrong, names[3:])

    def test_pods_keep_their_models_and_keys(self):
        home = self.home
        for folder in "models", "roster", "cards":
            (home.path / folder).mkdir()
        for pod in (f"decentd-{number}" for number in range(4)):
            (home.path / f"models/{pod}.yaml").touch()
            home.run("init", "--dir", pod, "--name", pod, f"--address={pod}.council:7400")
            (home.path / "cards" / pod).write_text(home.run("card", "--dir", pod).stdout)

        def plan(*names, **keys):
            models = [f"{name}@http://{name}.test/v1" for name in names]
            home.run("setup-containers", "--pods", ".", "--no-test", *models, **keys)
            return members(home, "roster/roster.yaml")

        first = plan("a", "b", DECENTD_API_KEY_2="key-of-b")
        self.assertEqual(plan("b", "a"), first)
        changed = {"erin": ("c", first["decentd-0"][1]), "decentd-1": first["decentd-1"]}
        self.assertEqual((plan("b", "c"), plan()), (changed, changed))
        self.assertEqual((home.path / "models/decentd-0.name").read_text(), "erin")
        self.assertEqual((home.path / "models/decentd-1.key").read_text(), "key-of-b")
        self.assertEqual(plan("a", "b", "c")["decentd-0"][0], "a")

        def files():
            return {path: path.read_text() for path in (home.path / "models").iterdir()}

        swap = "setup-containers", "--pods=.", "b@http://b.test/v1", "a@http://a.test/v1"
        for earlier in ("a", "b"), ("a",):  # then no pod has the key
            plan(*earlier)
            before = files()
            refused = home.run(*swap, "--no-test", expect=None, DECENTD_API_KEY_2="key-of-b")
            self.assertIn("--reuse-keys", refused.stderr)
            self.assertEqual((bool(refused.returncode), files()), (True, before))
        plan("b", "a", DECENTD_API_KEY_1="key-of-b")
        home.run(*swap, "--no-test", "--reuse-keys", DECENTD_API_KEY_2="key-of-b")


class ChangedBudget(unittest.TestCase):
    def test_running_nodes_need_no_key(self):
        home = Home(self)
        nodes = home.up("openai/gpt-4o", "ollama/fake-2", "--no-test")["nodes"]
        del home.variables["OPENAI_API_KEY"]
        for option, limit in ("3", 3), ("none", None):
            self.assertEqual(home.up("--budget", option)["nodes"], nodes)
            for node in nodes:
                limits = home.json("usage", "--node", node["url"])["limits"]
                self.assertEqual(limits["max_cost_usd_per_day"], limit)

    def test_containers_name_the_setting_instead(self):
        for script in "compose", "kubernetes/up":
            command = [ROOT / "deploy" / script, "--budget=5"]
            done = subprocess.run(command, capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, ERROR)
            self.assertIn("spending.max_cost_usd_per_day", done.stderr)


class EarlierReleases(unittest.TestCase):
    def check(self, release):
        home = stored_home.restore(self, release)
        before, server = members(home), home.servers[0]
        # As after a move of the home folder.
        for file in home.path.glob(".local/state/decentd/conversations/*.bundle"):
            file.rename(file.with_stem("0" * 32))
        report = home.up(f"new@{server.url_of(7)}", *THREE[::-1], "--no-test")
        self.assertLess(before.items(), members(home).items())
        proofs = json.loads((home.path / "proofs.json").read_text())
        rounds = home.json("rounds", "ls", "--limit", 99, "--node", report["nodes"][2]["url"])
        self.assertCountEqual([one["id"] for one in rounds["rounds"]], proofs["carol"])
        if release != WITH_UP:
            home.follow("And?")
            server.requests.clear()
            self.assertNotIn("dave", home.run_hook(event()))
            self.assertEqual({node for node, _ in server.requests}, {0})
        self.assertNotIn(7, dict(server.last_bodies.keys()))

    def test_members_and_receivers_stay(self):
        for release in sample(RELEASES[len(BEFORE_UP) :], brief=[WITH_UP, WITH_GUARD]):
            with self.subTest(release.name):
                self.check(release)
            self.doCleanups()


if __name__ == "__main__":
    unittest.main()
