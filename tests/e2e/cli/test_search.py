"""Finding an earlier answer, and the cost of a period."""

import json
import os
import re
import unittest
from unittest import mock

from batch_runs import around_noon, run_batch
from exit_statuses import USAGE
from fake_model import FakeModel
from hook_events import event
from http_cluster import HttpCluster
from programs import decentctl, decentctl_json, environment, program, wait_until
from terminal import on_terminal


class Search(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.enterClassContext(around_noon())
        cls.models = cls.enterClassContext(FakeModel())
        cls.models.accepts_any_text = True
        cls.cluster = cluster = cls.enterClassContext(HttpCluster(cls.models))
        os.environ["XDG_STATE_HOME"] = str(cluster.directory)
        cluster.let_clients_ask()
        cluster.start()
        with mock.patch.object(cls.models, "answer_of", lambda _: "它在东京吗 R&D"):
            cls.old = cluster.ask("Tell me. " * 50 + "Где МОСКВА в C++?")["round_id"]
        run_batch(cluster, "apples", 3)
        run_batch(cluster, "pears", 2)
        for command in "make test", "make docs":
            decentctl("hook", *cluster.at(), input=json.dumps(event(command)))
        wait_until(lambda: cluster.nodes[0].read("/v1/members")["rounds"] == 8, "all are stored")
        wait_until(lambda: cluster.nodes[0].read("/v1/rounds?fold=true")["complete"], "the index")

    def found(self, *options):
        reply = decentctl_json("rounds", "ls", *options, *self.cluster.at())
        return [one["id"] for one in reply["rounds"]]

    def shown(self, *arguments, columns=80):
        command = [program("decentctl"), *arguments, *self.cluster.at()]
        shown = on_terminal(command, environment(), self.cluster.directory, columns)
        self.assertEqual(shown.status, 0, shown.text)
        self.assertLessEqual(shown.width, columns, shown.text)
        return shown.text

    def test_words_of_the_whole_question_and_of_answers(self):
        for words in ["москва"], ["东京", "c++"], ["r&d где"], [self.old[:8]]:
            self.assertEqual(self.found("--search", *words, "--since", "7d"), [self.old], words)
        self.assertEqual(self.found("--search", "москва apples"), [])
        self.assertEqual(len(self.found("--search", "make docs")), 1)
        self.assertEqual(self.found("--since", "2999-01-01"), [])
        decentctl("rounds", "ls", "--since", "7", *self.cluster.at(), expect=USAGE)
        for query in "rounds?search=%ff", "rounds?fold=1", "members?since_unix_ms=-1":
            self.assertEqual(self.cluster.call("GET", f"/v1/{query}")[0], 400)

    def test_runs_fold_only_for_people(self):
        def ids(text):
            return re.findall("(?m)^[0-9a-f]{8}", text)

        for columns in 60, 80, 120:
            *runs, old = ids(self.shown("rounds", "ls", "--limit", "4", columns=columns))
            self.assertEqual(old, self.old[:8])
        sizes = [len(ids(self.shown("rounds", "ls", "--unfold", run))) for run in (*runs, "all")]
        self.assertEqual(sizes, [2, 2, 3, 8])
        self.assertEqual(len(self.found()), 8)

    def test_the_total_of_a_period(self):
        week = decentctl_json("members", "--since", "7d", *self.cluster.at())
        self.assertEqual((week["rounds"], week["rounds_deleted"]), (8, False))
        tokens = sum(row["prompt_tokens"] + row["completion_tokens"] for row in week["data"])
        self.assertIn(str(tokens), self.shown("members", "--since", "7d", columns=60))
        later = decentctl_json("members", "--since", "2999-01-01", *self.cluster.at())
        self.assertEqual((later["rounds"], later["total"]["cost_usd"]), (0, 0))


if __name__ == "__main__":
    unittest.main()
