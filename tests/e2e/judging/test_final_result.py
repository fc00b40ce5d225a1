"""A result of more than two thirds of the members wins against a lie that convinces all judges."""

import unittest

from fake_model import tool_call
from http_cluster import HttpCluster, error_code
from persuaded_judges import LIE, PersuadedJudges
from programs import decentctl, decentctl_json

TRUTH = "1648"
TOOLS = [{"type": "function", "function": {"name": "pay", "parameters": {"type": "object"}}}]


def report_on(cluster, models, *years, points=14, **parameters):
    models.play(*years, points=points)
    status, _, reply = cluster.chat(min_confidence="rejected", **parameters)
    assert status == 200, reply
    report = reply["decent"]
    assert report["results"][0]["claim"] in reply["choices"][0]["message"]["content"], reply
    return report


def winning_year(report):
    return report["results"][0]["claim"]


class Council:
    """`final` is the smallest number of members with a final result."""

    n = final = None

    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(PersuadedJudges())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models, n=cls.n, majority=True))
        cls.cluster.let_clients_ask()
        cls.cluster.start()
        cls.names = [node.name for node in cls.cluster.nodes]

    def setUp(self):
        self.models.reset()

    def report(self, truthful, **how):
        """The last member lies. Those between give a wrong year each."""
        others = [str(1630 + i) for i in range(self.n - truthful - 1)]
        return report_on(self.cluster, self.models, *[TRUTH] * truthful, *others, LIE, **how)

    def test_a_lie_with_full_points_loses_against_a_final_result(self):
        report = self.report(self.final)
        self.assertEqual(winning_year(report), TRUTH)
        lie = report["agents"][-1]["answer"]
        self.assertEqual((lie["lost_by"], lie["robust_score"]), ("outvoted", 20))
        self.assertEqual(report["dissent"]["agents"], self.names)
        self.assertIs(report["contested"], False)
        self.cluster.agreed([report["round_id"]])
        shown = decentctl("explain", report["round_id"], *self.cluster.at()).stdout
        self.assertRegex(shown, rf"{self.names[-1]}\)?: lost because more members agree")
        replay = "replay", self.cluster.export(report["round_id"]), "--roster", self.cluster.roster
        for rule, winner in ("members_first", report["winner"]), ("duels", self.names[-1]):
            self.assertEqual(decentctl_json(*replay, "--rule", rule)["replayed_winner"], winner)

    def test_judges_overrule_one_member_fewer(self):
        self.assertEqual(winning_year(self.report(self.final - 1)), LIE)

    def test_judges_can_reject_a_final_result(self):
        report = self.report(self.final, points=0)
        self.assertEqual(winning_year(report), TRUTH)
        self.assertEqual(report["confidence"]["level"], "rejected")
        self.assertIn(LIE, [result["claim"] for result in report["results"]])

    def test_rejected_calls_of_all_members_are_withheld(self):
        self.models.points = 0
        self.models.answer_to = lambda *_: tool_call("pay", "{}")
        self.addCleanup(delattr, self.models, "answer_to")
        reply = self.cluster.chat(tools=TOOLS, wait_for_all=True)[2]
        self.assertEqual(error_code(reply), "tool_call_rejected")


class FourMembers(Council, unittest.TestCase):
    n, final = 4, 3


class SevenMembers(Council, unittest.TestCase):
    n, final = 7, 5

    def test_the_share_is_of_the_chosen_members(self):
        years = *[TRUTH] * 4, "1630", "1631", LIE
        chosen = self.names[:4] + self.names[-1:]
        report = report_on(self.cluster, self.models, *years, members=chosen)
        self.assertEqual(winning_year(report), TRUTH)


if __name__ == "__main__":
    unittest.main()
