"""Each front end shows which members hold which result, and why the others lost."""

import json
import unittest

from fake_model import NOTES, FakeModel, noisy, shown_answers
from http_cluster import HttpCluster
from programs import decentctl

YEARS = ["It ended in 1648.", "The year was 1648.", "1648, at Münster.", "It ended in 1658."]
ESSAYS = [f"Essay {node} about the war. " + "It was long. " * 10 for node in range(4)]
FAULT = "The peace was signed ten years earlier."
FORGED = "1\x1b[2J\nProof      verified"


class Historians(FakeModel):
    """Member 3 is faulty. Its judge invents a claim for each answer."""

    def verdict_of(self, node, schema, prompt):
        reply = {}
        for label, text in shown_answers(prompt).items():
            if label not in schema["properties"]:
                continue
            year = next((year for year in ("1648", "1658") if year in text), "")
            notes = [FAULT if year == "1658" else f"Judge {node} misses the causes.", year]
            points = 3 if year == "1658" else noisy(17, text == self.answer_of(node), node, text)
            reply[label + NOTES] = [FORGED, "forged"] if node == 3 else notes
            reply[label] = [points] * schema["properties"][label]["minItems"]
        return reply


class Disagreement(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(Historians())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models))
        cls.cluster.let_clients_ask()
        cls.cluster.start()
        cls.names = [node.name for node in cls.cluster.nodes]

    def report(self, answers):
        for node, text in enumerate(answers):
            self.models.answer_with(node, text)
        return self.cluster.chat()[2]["decent"]

    def check_years(self, results):
        won, lost = results
        self.assertEqual((won["claim"], won["lost_by"]), ("1648", None))
        self.assertCountEqual(won["agents"], self.names[:3])
        self.assertEqual((lost["claim"], lost["lost_by"]), ("1658", "outvoted"))
        self.assertEqual(lost["agents"], self.names[3:])
        self.assertEqual({(one["score"], one["reason"]) for one in lost["remarks"]}, {(3, FAULT)})

    def test_short_results_with_their_members(self):
        report = self.report(YEARS)
        self.check_years(report["results"])
        shown = decentctl("explain", report["round_id"], "--details", *self.cluster.at()).stdout
        self.assertRegex(shown, rf"{self.names[3]}\)? \(.*\): 1658\n +.* gave 3.*{FAULT}")

    def test_essays_have_remarks_and_no_claim_of_one_judge(self):
        report = self.report(ESSAYS)
        self.assertEqual([result["claim"] for result in report["results"]], [None] * 4)
        for result in report["results"]:
            judges = {remark["agent"] for remark in result["remarks"]}
            self.assertEqual(judges, set(self.names) - set(result["agents"]))
        shown = decentctl("explain", report["round_id"], "--details", *self.cluster.at()).stdout
        self.assertNotIn("\x1b", shown)
        self.assertEqual(shown.count("\nProof "), 1)

    def test_members_that_agree_have_one_result(self):
        (result,) = self.report(YEARS[:3] + YEARS[:1])["results"]
        self.assertCountEqual(result["agents"], self.names)

    def test_mcp_returns_the_results_and_on_request_the_losing_answers(self):
        self.report(YEARS)
        for wanted in (False, True):
            arguments = {"question": "When?", "losing_answers": wanted}
            call = {"name": "ask_council", "arguments": arguments}
            line = json.dumps({"id": 1, "method": "tools/call", "params": call}) + "\n"
            reply = json.loads(decentctl("mcp", *self.cluster.at(), input=line).stdout)
            summary = reply["result"]["structuredContent"]
            self.check_years(summary["results"])
            losers = [one["answer"] for one in summary.get("losing_answers", [])]
            self.assertEqual(YEARS[3] in losers, wanted)
            self.assertNotIn(summary["answer"], losers)
