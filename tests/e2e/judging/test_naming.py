"""Real nodes name a member whose model always lies."""

import contextlib
import re
import unittest

import faulty_scenes
from fake_model import FakeModel
from http_cluster import KEY, HttpClient, HttpCluster, authorized
from lying_models import Lying, ask, named
from programs import concurrently, decentctl, decentctl_json, wait_until
from prometheus import PROGRAM, Prometheus
from tallies import record

NEEDED = 14


@contextlib.contextmanager
def running(models, council):
    with models, HttpCluster(models, **council) as cluster:
        cluster.let_clients_ask()
        cluster.require_keys(cluster.nodes[1], {KEY: "", "asker": "scope=ask"})
        cluster.start()
        yield cluster


def named_in_status(status):
    return {one["name"] for one in status["members"] if one["recent"]["named"]}


class Naming(unittest.TestCase):
    def test_each_kind_of_lie_is_named_with_the_fourteenth_round(self):
        for council, faulty, persuades, names in (
            (faulty_scenes.THREE, [2], False, {"carol"}),
            (faulty_scenes.PAPER, [2], True, {"carol"}),
            (faulty_scenes.FIVE, [3, 4], True, {"dave", "erin"}),
            (faulty_scenes.FIVE, [3, 4], False, {"dave", "erin"}),
        ):
            with (
                self.subTest(council=council, persuades=persuades),
                running(Lying(faulty, persuades), council) as cluster,
            ):
                self.assertEqual(named(ask(cluster, NEEDED - 1)), set())
                self.assertEqual(named(ask(cluster, 1)), names)

    def assert_commands_name_carol(self, cluster, latest):
        alice = cluster.nodes[0]
        for command in (
            ["members", *cluster.at()],
            ["members", "--details", *cluster.at()],
            ["status", *cluster.at()],
            ["doctor", "--dir", alice.directory],
        ):
            text = " ".join(decentctl(*command).stdout.split())
            self.assertRegex(text, rf"carol.{{1,12}}outvoted in 14 of its last 14 .*? {latest[:8]}")
            self.assertEqual(text.count("outvoted in"), 1)
            self.assertRegex(text, "14 of (the last )?14 answers were withheld")

    @unittest.skipIf(PROGRAM is None, "no prometheus; run tests/monitoring/install_promtool")
    def test_each_surface_names_a_persuasive_lie_until_its_model_is_replaced(self):
        models = Lying([2], persuades=True)
        cluster = self.enterContext(running(models, faulty_scenes.THREE))
        alice, bob, carol, _ = cluster.nodes
        prometheus = Prometheus(self, {"alice": alice.http})
        members = ask(cluster, NEEDED)
        rows = {row["member"]: row for row in members["data"]}
        fields = "score", "won", "outvoted", "compared"
        self.assertEqual([rows["carol"][field] for field in fields], [19, 0, NEEDED, NEEDED])
        self.assertEqual([rows["alice"][field] for field in fields], [6, 0, 0, NEEDED])
        for alert in "DecentdMemberOutvoted", "DecentdAnswersWithheld":
            prometheus.wait_firing(alert, ["alice"])
        self.assertEqual(prometheus.ever_fired("page"), set())
        latest = cluster.rounds(alice)[0]["id"]
        self.assert_commands_name_carol(cluster, latest)
        future = alice.read("/v1/members?since_unix_ms=99999999999999")
        self.assertEqual((future["rounds"], named(future)), (0, {"carol"}))

        def seen_with(key):
            reply = HttpClient(bob).call("GET", "/v1/nodes", **authorized(key))[2]
            return reply["node"]["members"][2]["recent"]

        wait_until(lambda: seen_with(KEY)["latest_round"] == latest, "bob names the round")
        self.assertEqual(seen_with("asker"), seen_with(KEY) | {"latest_round": None})

        alice.kill()
        cluster.start([alice])
        wait_until(lambda: named_in_status(alice.wait_status()) == {"carol"}, "the name returns")

        carol.stop()
        models.faulty.clear()
        models.reported_model = lambda node: "better" if node == 2 else f"fake-{node}"
        models.persuades = False
        cluster.start([carol])
        self.assertEqual(named(ask(cluster, 1)), set())
        prometheus.wait_firing("DecentdMemberOutvoted", [])
        ask(cluster, 9)
        prometheus.wait_firing("DecentdAnswersWithheld", [])
        self.assertNotRegex(decentctl("status", *cluster.at()).stdout, "(?i)outvoted|withheld")

    def test_essays_and_small_objections_are_counted_as_ask_shows_them(self):
        models = FakeModel()
        with running(models, faulty_scenes.THREE) as cluster:
            points = [[19, 16, 16], [19, 16, 16], [14, 13, 13]]
            faulty_scenes.cast(models, faulty_scenes.Scene(faulty_scenes.ESSAYS, points))
            shown = cluster.ask("An essay, please.")["confidence"]["objections"]
            self.assertEqual([one["agent"] for one in shown], ["carol"])
            rows = record(cluster.nodes[0])["data"]
            counts = [[row[field] for field in ("objected", "alone", "compared")] for row in rows]
            self.assertEqual(counts, [[0, 0, 0], [0, 0, 0], [1, 0, 0]])
            text = decentctl("members", *cluster.at()).stdout
            self.assertRegex(text, r"(?m)^fake-0 \(alice\) +16\.5 +100% +- +0% ")
            self.assertLessEqual(len(text.splitlines()), 14)

    def test_the_time_of_a_model_excludes_the_queue_of_its_node(self):
        models = self.enterContext(FakeModel(seconds=0.3))
        with HttpCluster(models, **faulty_scenes.THREE) as cluster:
            cluster.let_clients_ask()
            for node in cluster.nodes:
                config = node.directory / "node.yaml"
                one_call = r"\g<0>    concurrency: 1\n"
                config.write_text(re.sub(r"    timeout: 5m\n", one_call, config.read_text()))
            cluster.start()
            concurrently(*(lambda i=i: cluster.chat(f"Why {i}?") for i in range(8)))
            # With the queue, the mean would be at least 4.5 calls.
            for row in decentctl_json("members", *cluster.at())["data"]:
                self.assertTrue(300 <= row["mean_answer_ms"] < 1200, row)


if __name__ == "__main__":
    unittest.main()
