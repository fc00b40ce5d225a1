"""What the log, the metrics and a terminal show of failed rounds and slow models."""

import json
import pathlib
import re
import time
import unittest

from counted_models import CountedModels
from fake_model import ANSWER, JUDGE
from http_cluster import HttpCluster
from programs import concurrently, environment, program, wait_until
from terminal import on_terminal

FAILED = "decentd_consecutive_failed_rounds"
MISSED = 'decentd_model_consecutive_missed_rounds{model="answer"}'


def impatient_cluster(models, **http):
    cluster = HttpCluster(models, options=http)
    for roster in cluster.directory.rglob("roster.yaml"):
        roster.write_text(roster.read_text().replace("patience_min: 30s", "patience_min: 1s"))
    for node in cluster.nodes:
        node.configure(log={"format": "json"})
    return cluster


def cancel_questions(cluster, models, count):
    models.stall_if(lambda _: True)
    for number in range(count):
        round_id = cluster.begin(f"Never mind {number}.")["id"]
        assert cluster.call("POST", f"/v1/rounds/{round_id}/cancel", {})[0] == 202
        cluster.wait_decided(round_id, cluster.nodes[:1])


def metrics(node):
    lines = re.findall(r"(?m)^(\w.*) (\S+)$", node.get("/metrics")[1].decode())
    return {name: float(value) for name, value in lines}


def logged(node, **fields):
    lines = map(json.loads, re.findall(r"(?m)^{.*}$", node.log_text()))
    return [line for line in lines if fields.items() <= line.items()]


class Observing(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(CountedModels())
        cls.cluster = cls.enterClassContext(impatient_cluster(cls.models))
        cls.alice, _, cls.carol, cls.dave = cls.cluster.nodes
        cls.cluster.let_clients_ask()

    def setUp(self):
        self.cluster.start([node for node in self.cluster.nodes if node.process is None])
        self.repair()

    def repair(self):
        self.models.reset()
        self.finish(wait_for_all=True)

    def finish(self, **parameters):
        round_id = self.cluster.begin(**parameters)["id"]
        self.cluster.wait_decided(round_id)
        return round_id

    def wait_metric(self, node, name, value):
        wait_until(lambda: metrics(node)[name] == value, f"{name} {value}", explain=node.last_log)

    def last_line(self, round_id):
        def ends():
            return [one for one in logged(self.alice, round=round_id) if "cause" not in one]

        return wait_until(ends, "the log has the round's end")[-1]

    def test_the_log_has_the_outcome_the_duration_and_the_missing_members(self):
        line = self.last_line(self.finish(wait_for_all=True))
        self.assertEqual(line["level"], "info")
        self.assertRegex(line["message"], r"\bdecided\b.* \d+\.\d s; winner \w+; verdict \w+$")
        for node, kind in (1, ANSWER), (2, JUDGE), (3, JUDGE):
            self.models.fail(node, kind)
        line = self.last_line(self.finish(wait_for_all=True))
        self.assertRegex(line["level"], "warn")
        failed = r"too_few_sheets.* \d+\.\d s.*bob.*carol, dave; verdict \w+$"
        self.assertRegex(line["message"], failed)

    def test_only_failures_of_the_whole_council_count(self):
        cancel_questions(self.cluster, self.models, 1)
        self.models.reset()
        for node in range(4):
            self.models.refuse(node, "forbidden")
        self.finish(text="A forbidden question?")
        for node in 1, 2, 3:
            self.models.fail(node, ANSWER)
        self.finish(members=["bob"])
        self.finish()
        self.finish(members=["alice"])
        self.assertEqual(metrics(self.alice)[FAILED], 1)
        self.repair()
        self.wait_metric(self.alice, FAILED, 0)

    def test_a_blocked_round_counts_once_and_is_logged(self):
        self.dave.stop()
        for node in 2, 3:
            self.models.fail(node, JUDGE, "wrong key", status=401)
        rounds = [self.cluster.begin()["id"] for _ in range(2)]
        self.wait_metric(self.alice, FAILED, 2)
        self.cluster.start([self.dave])
        for round_id in rounds:
            self.last_line(round_id)
            self.assertTrue(logged(self.alice, round=round_id, cause="round blocked"))
        self.assertEqual(metrics(self.alice)[FAILED], 2)

    def test_a_server_that_never_replies_causes_one_warning(self):
        self.models.stall_if(lambda call: call.node == 2)
        concurrently(*[self.finish] * 7)
        self.assertGreaterEqual(metrics(self.carol)[MISSED], 5)
        wait_until(lambda: logged(self.carol, cause="answer model silent"), "the warning")
        warned = [len(logged(one, cause="answer model silent")) for one in self.cluster.nodes]
        self.assertEqual(warned, [0, 0, 1, 0])
        self.repair()
        self.wait_metric(self.carol, MISSED, 0)

    def test_only_a_terminal_shows_the_judges_times(self):
        self.models.seconds = lambda call: 2 * (call[:2] == (2, JUDGE))
        round_id = self.finish(wait_for_all=True)
        for words in ("rounds", "show", "--details"), ("explain", "--details"):
            arguments = *words, round_id, *self.cluster.at()
            command = program("decentctl"), *arguments
            shown = on_terminal(command, environment(), self.cluster.directory).text
            seconds = re.search(r"(?s)time: .*?carol\)\s+([\d.]+)\s*s", shown)
            self.assertTrue(seconds and float(seconds[1]) >= 2, shown)

    def test_the_metrics_of_the_process_match_the_kernels(self):
        values, process = metrics(self.alice), pathlib.Path(f"/proc/{self.alice.process.pid}")
        status = dict(re.findall(r"(\w+):\s+(\d+)", (process / "status").read_text()))
        ticks = (process / "stat").read_text().split()[13:15]
        for name, expected in {
            "resident_memory_bytes": int(status["VmRSS"]) * 1024,
            "virtual_memory_bytes": int(status["VmSize"]) * 1024,
            "threads": int(status["Threads"]),
            "open_fds": len(list((process / "fd").iterdir())),
            "max_fds": int(re.search(r"open files +(\d+)", (process / "limits").read_text())[1]),
            "cpu_seconds_total": sum(map(int, ticks)) / 100,
        }.items():
            delta = expected / 3 + 0.05
            self.assertAlmostEqual(values[f"process_{name}"], expected, delta=delta, msg=name)
        self.assertAlmostEqual(values["process_start_time_seconds"], time.time(), delta=900)


if __name__ == "__main__":
    unittest.main()
