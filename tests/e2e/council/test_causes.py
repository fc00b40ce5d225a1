"""Rounds that fail: the council agrees on the failure, and clients receive the causes."""

import json
import unittest

from fake_model import ANSWER, JUDGE
from http_cluster import HttpCluster, error_code, events
from programs import decentctl, decentctl_json
from shared_cluster import SharedCluster
from exit_statuses import FAILED

ALL = ["alice", "bob", "carol", "dave"]
CAUSE = "no such model: gpt-9"  # a reply of the model server


class Causes(SharedCluster):
    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models)
        cluster.let_clients_ask()
        return cluster

    def check_one_cause(self, texts):
        self.assertEqual(len(texts), 1, texts)
        self.assertIn(CAUSE, texts[0])

    def test_all_models_fail_for_the_same_reason(self):
        for node in range(4):
            # As real servers do, each reply has the id of its own request.
            self.models.fail(node, ANSWER, f"{CAUSE} (request id: req-{node})", status=404)
        status, headers, body = self.cluster.chat()
        self.assertEqual((status, error_code(body)), (502, "too_few_answers"))
        self.assertEqual(headers["x-should-retry"], "false")
        error = body["error"]
        self.assertIn(CAUSE, error["message"])
        causes = error["decent"]["causes"]
        self.check_one_cause([one["text"] for one in causes])
        self.assertEqual(causes[0]["agents"], ALL)

        round_id = error["round_id"]
        shown = self.cluster.call("GET", f"/v1/rounds/{round_id}")[2]
        self.assertEqual((shown["status"], shown["decent"]), ("failed", error["decent"]))
        last = self.cluster.events_of(round_id)[-1]
        self.check_one_cause([json.loads(last["data"])["detail"]])
        last = events(self.cluster.chat(stream=True)[2].decode())[-1]
        self.assertEqual(error_code(json.loads(last["data"])), "too_few_answers")

        shown = decentctl_json("rounds", "show", round_id, *self.cluster.at(None), expect=FAILED)
        self.assertEqual(shown["causes"], causes)
        for command in ("ask", "What is 17 + 25?", "--details"), ("rounds", "show", round_id):
            shown = decentctl(*command, *self.cluster.at(None), expect=FAILED).stdout
            self.check_one_cause([line for line in shown.splitlines() if CAUSE in line])

    def test_without_score_sheets_the_round_fails_and_its_answers_are_returned(self):
        for node in range(4):
            self.models.fail(node, JUDGE, CAUSE, status=404)
        self.models.fail(3, ANSWER, "no credit is left", status=402)
        texts = [self.models.answer_of(node) for node in range(3)]
        status, headers, body = self.cluster.chat()
        self.assertEqual((status, error_code(body)), (502, "too_few_sheets"))
        self.assertEqual(headers["x-should-retry"], "false")
        decent = body["error"]["decent"]
        self.assertEqual([one["content"] for one in decent["unscored_answers"]], texts)
        self.assertEqual([(one["missing"], one["agents"]) for one in decent["causes"]],
                         [("answer", ["dave"]), ("sheet", ALL)])
        self.check_failed_without_sheets(body["error"]["round_id"])

        parts = events(self.cluster.chat("Another?", stream=True)[2].decode())
        error = json.loads(parts[-1]["data"])
        self.assertEqual(error_code(error), "too_few_sheets")
        self.check_failed_without_sheets(error["error"]["round_id"])

        asked = self.cluster.ask("Another?", expect=FAILED)
        self.assertEqual([one["content"] for one in asked["unscored_answers"]], texts)
        self.assertIsNone(asked["answer"])
        self.assertEqual(asked["causes"], decent["causes"])

    def check_failed_without_sheets(self, round_id):
        shown = self.cluster.call("GET", f"/v1/rounds/{round_id}")[2]
        self.assertEqual((shown["status"], shown["decent"]["status"]), ("failed", "too_few_sheets"))
        self.assertEqual(shown["decent"]["answers"], {"received": 3, "expected": 4})
        self.assertEqual(shown["decent"]["sheets"], {"received": 0, "expected": 4})
        names = [one["event"] for one in self.cluster.events_of(round_id)]
        self.assertNotIn("round.decided", names)
        self.assertIn("round.failed", names)  # can arrive before the end of the phase
        self.assertEqual(names[-1], "round.certified")
        self.cluster.agreed([round_id])


if __name__ == "__main__":
    unittest.main()
