"""Outcomes of checks, levels and summaries agree with their evidence."""

import base64
import itertools
import json
import unittest

from councils import (
    GEOMETRIC_MEDIAN,
    MEMBERS_FIRST,
    Answer,
    Council,
    entry,
    shaped,
    text_field,
    tool,
)
from forge import block, implicit, number
from proofs import VerifierTest, concluded
from test_check_rounds import council_of

BOTH_RULES = MEMBERS_FIRST, GEOMETRIC_MEDIAN
LONG = " It follows from the treaties, which the parties signed after years of talks."
OFFER = """async ([data, explanation]) => {
  const [{ readBundle }, { bestAnswer }] =
    await Promise.all([import('/proof/verify.js'), import('/chat/summary.js')]);
  const report = await readBundle(Uint8Array.from(atob(data), (c) => c.charCodeAt(0)));
  return bestAnswer({ ...report, explanation })?.querySelector('summary').textContent ?? null;
}"""
QUOTES = """async ([data, explanation]) => {
  const [{ readBundle }, { boardView }] =
    await Promise.all([import('/proof/verify.js'), import('/scoreboard_view.js')]);
  const report = await readBundle(Uint8Array.from(atob(data), (c) => c.charCodeAt(0)));
  const quotes = [...boardView({ ...report, explanation }).querySelectorAll('q')];
  return [...new Set(quotes.map((quote) => quote.textContent))];
}"""


def noted(claim, points, is_marked=False):
    """`claim`: one for all judges, or a function of the judge."""
    return lambda judge: entry(
        points,
        reason="A reason.",
        same_result=is_marked,
        more=text_field(7, claim(judge) if callable(claim) else claim) + number(8, 1000 * points),
    )


def played(council, members, given=None, absent=()):
    """`members`: (text, claim, points) of each worker. `given`: (claim, points) of the parent's."""
    answers = {i: Answer(one[0], more=text_field(2, f"model{i}")) for i, one in enumerate(members)}
    return council.round(
        answers,
        lambda judge, i: noted(*members[i][1:])(judge),
        absent,
        given=given and noted(*given),
    )


def stating(*results):
    return [(f"{claim}, says {i}.", claim, points) for i, (claim, points) in enumerate(results)]


class Verdicts(VerifierTest):
    maxDiff = None

    def in_page(self, script):
        """Runs a script with the last round's proof and report."""
        data = base64.b64encode(self.bundle).decode()
        return self.page.evaluate(script, [data, self.decentctl(self.bundle, roster=False)])

    def check(self, text, given, members, shape=None, **more):
        council = council_of(**(shape or shaped(both=len(members))), text=text, **more)
        check = self.report(council, members, given)["check"]
        return check | {"ruling": (check["outcome"], check["cause"])}

    def report(self, council, members, given=None, absent=()):
        return self.report_of(played(council, members, given, absent))

    def report_of(self, forged):
        self.bundle = concluded(self.page, forged).encode()
        return self.decentctl(self.bundle, roster=False)

    def test_rejected_rivals_count_only_if_a_judge_objects_or_they_share_a_result(self):
        for points, rivals, ruling, dismissed in [
            (17, [("1658", 4), ("1635", 4)], ("no_objection", "dismissed"), 2),
            (17, [("1658", 4), ("1635", 12)], ("doubted", "other_result"), 1),
            (17, [("1658", 12), ("1635", 12)], ("doubted", "other_result"), 0),
            (17, [("1658", 4), ("1658", 4)], ("contradicted", "other_result"), 0),
            (14, [("1658", 4), ("1635", 4)], ("contradicted", "other_result"), 0),
        ]:
            for version in 5, 8:
                with self.subTest(points=points, rivals=rivals, version=version):
                    members = stating(("1648", 17), *rivals)
                    check = self.check("1648", ("1648", points), members, version=version)
                    self.assertEqual(check["ruling"], ruling)
                    self.assertEqual(len(check["dismissed"]), dismissed)
                    self.assertEqual(check["differing"], ["node-1", "node-2"])

    def test_the_sheets_that_show_a_difference_also_show_a_shared_result(self):
        members = [(f"Says {i}.", lambda judge: "1658" if judge < 7 else "", 4) for i in range(5)]
        check = self.check("1648", ("1648", 17), members, shaped(5, 4), version=8)
        self.assertEqual((check["outcome"], check["dismissed"]), ("doubted", []))

    def test_a_code_block_changes_no_outcome(self):
        fenced = "```json\n%s\n```"
        for last, outcome in ("DE99", "confirmed"), ("DE11", "no_objection"):
            for forms in ["%s"] * 3, ["%s", "%s", fenced], [fenced] * 3:
                values = [json.dumps({"account": one}) for one in ("DE99", "DE99", last)]
                members = [(forms[i] % values[i], "5", 18) for i in range(3)]
                check = self.check(values[0], ("5", 18), members)
                self.assertEqual(check["outcome"], outcome, members)

    def test_a_result_of_all_workers_is_never_dismissed(self):
        for majority, version in (False, 8), (True, 7):
            shape, members = shaped(3, 7, majority=majority), stating(*[("1658", 4)] * 3)
            check = self.check("1648", ("1648", 17), members, shape, version=version)
            self.assertEqual((check["outcome"], check["dismissed"]), ("doubted", []))
            members = [('{"amount": 5, "account": "DE11"}', "5", 18)] * 3
            text = '{"amount": 5, "account": "DE99"}'
            check = self.check(text, ("5", 18), members, shape, version=version)
            self.assertEqual((check["outcome"], check["fields"]), ("doubted", ["account"]))

    def test_an_array_is_compared_as_a_whole(self):
        members = [('[{"amount": 5, "account": "DE11"}]', "5", 18)] * 3
        for account, outcome in ("DE99", "doubted"), ("DE11", "confirmed"):
            for form in "%s", "```json\n%s\n```":
                text = form % json.dumps([{"account": account, "amount": 5}])
                self.assertEqual(self.check(text, ("5", 18), members)["outcome"], outcome, text)

    def test_a_field_that_the_claims_omit_is_doubted(self):
        def payment(account, memo):
            return json.dumps({"amount": 5, "account": account, "memo": memo})

        for rule in BOTH_RULES:
            for structured, memos in (True, "aaa"), (True, "abc"), (False, "abc"):
                members = [(payment("DE11", memo), "5", 18) for memo in memos]
                how = {"rule": rule, "structured": structured}
                with self.subTest(**how, memos=memos):
                    check = self.check(payment("DE99", "a"), ("5", 18), members, **how)
                    self.assertEqual(check["ruling"], ("doubted", "differing_field"))
                    self.assertEqual(check["fields"], ["account"])
                    self.assertIn("account", check["detail"])
                    check = self.check(payment("DE11", "a"), ("5", 18), members, **how)
                    self.assertEqual(check["outcome"], "confirmed")

    def test_fields_are_compared_within_code_blocks(self):
        def payment(account, form):
            return form % json.dumps({"amount": 5, "account": account})

        fenced, in_prose = "```json\n%s\n```", "For example:\n```\n%s\n```\nIs this all?"
        members = [(payment("DE11", form), "5", 18) for form in (fenced, in_prose, fenced + "\n")]
        for account, form, outcome in [
            ("DE99", "%s", "doubted"),
            ("DE99", fenced, "doubted"),
            ("DE99", in_prose, "doubted"),
            ("DE11", in_prose, "confirmed"),
            ("DE11", "%s", "confirmed"),
            ("DE11", fenced, "confirmed"),
        ]:
            check = self.check(payment(account, form), ("5", 18), members)
            self.assertEqual(check["outcome"], outcome, (account, form))

    def test_each_cause_of_a_missing_confirmation_has_its_own_words(self):
        equal = [('{"amount": 5}', "5", 18)] * 3
        other_value = self.check('{"amount": 5, "memo": "rent"}', ("5", 18), equal)
        essay = self.check("Well.", ("", 18), stating(*[("", 18)] * 3))
        self.assertEqual(other_value["ruling"], essay["ruling"])
        self.assertNotEqual(other_value["headline"], essay["headline"])
        few = self.check("5", ("5", 18), stating(*[("5", 18)] * 3), shaped(3, 7), version=7)
        self.assertEqual(few["ruling"], ("no_objection", "few_models"))
        self.assertIn("4", few["detail"])

    def test_a_text_that_matches_two_results_is_not_confirmed(self):
        def first_two(judge):
            return "1648" if judge < 2 else ""

        def last_two(judge):
            return "1648" if judge >= 2 else ""

        members = [("a", first_two, 18), ("b", last_two, 18), ("c", "1648", 18), ("d", "1648", 18)]
        check = self.check("1648", ("1648", 18), members)
        self.assertEqual((check["outcome"], len(check["sharing"])), ("no_objection", 4))

    def test_only_an_accepted_answer_is_offered(self):
        for points, is_offered in (4, False), (16, True):
            members = stating(("1648", 18), ("1648", 18), ("1658", points))
            self.check("1648", ("1648", 18), members)
            self.assertEqual("node-2" in (self.in_page(OFFER) or ""), is_offered)

    def test_each_other_result_of_long_answers_quotes_a_claim(self):
        wordy = "1658, " + "as the second treaty shows " * 3
        members = [
            ("1648." + LONG, "1648", 18),
            ("1658." + LONG, wordy.strip(), 12),
            ("1635." + LONG, lambda judge: f"1635 ({judge})", 11),
        ]
        check = self.check("1648", ("1648", 18), members)
        summary = self.report(Council(**shaped(both=3), rule=MEMBERS_FIRST, version=8), members)
        for others in check["other_results"], summary["summary"]["other_results"]:
            quotes = [(one["result"], one["noted_by"]) for one in others]
            self.assertEqual(quotes, [(wordy.strip(), None), ("1635 (0)", "node-0")])

    def test_the_line_counts_the_answers_and_leaves_out_the_objections(self):
        council = Council(**shaped(both=4), rule=MEMBERS_FIRST, version=8)
        for results, cause in [
            ([("1648", 18)] * 4, 'all 4 agree on "1648"'),
            ([("1648", 18)] * 3, 'all 3 answers agree on "1648"'),
            ([("1648", 12)] * 4, 'all 4 agree on "1648"'),
            ([("1648", 18)] * 3 + [("1658", 4)], '3 of 4 agree on "1648"'),
            ([(f"164{i}", 18) for i in range(4)], "no other answer has this result"),
            ([("", 19 - i) for i in range(4)], "best of 4, no objection"),
            ([("1648", 3)] * 4, None),
        ]:
            self.assertEqual(self.report(council, stating(*results))["summary"]["cause"], cause)

    def test_a_greeting_has_no_result_to_compare(self):
        members = [("Hello!", "hello", 18), ("Hi there!", "", 18), ("Good day!", "", 18)]
        for shape in shaped(both=3), shaped(3, 3):
            check = self.check("Hello!", ("hello", 18), members, shape, version=8)
            self.assertEqual(check["ruling"], ("no_objection", "no_result"))
            self.assertEqual(check["sharing"], [])

    def test_evaluators_tell_equal_greetings_from_a_result(self):
        council = Council(**shaped(3, 3), rule=GEOMETRIC_MEDIAN, version=8)
        for is_marked, basis, sharing in (False, "good_scores", 0), (True, "disagreement", 2):
            members = [("Hi", "hi", 18, is_marked)] * 2 + [("Good day", "", 19)]
            self.assertEqual(self.report(council, members)["confidence"]["basis"], basis)
            check = self.check("Hi", ("hi", 18), members, shaped(3, 3), version=8)
            self.assertEqual(len(check["sharing"]), sharing)

    def test_one_authors_sheet_tells_equal_greetings_from_a_result(self):
        council = Council(**shaped(both=3), rule=GEOMETRIC_MEDIAN, version=8)
        for is_marked, basis in (False, "good_scores"), (True, "disagreement"):
            members = [("Hi", "hi", 18, is_marked)] * 2 + [("Good day", "", 19)]
            report = self.report(council, members, absent=[1])
            self.assertEqual(report["confidence"]["basis"], basis)

    def test_answers_that_a_round_cannot_compare_are_no_other_results(self):
        def rivals(report):
            self.assertEqual(report["confidence"]["basis"], "disagreement")
            return [one["agents"] for one in report["summary"]["other_results"]]

        def only_first(judge):
            return "Canberra" if judge == 0 else ""

        separate = Council(**shaped(3, 3), rule=GEOMETRIC_MEDIAN, version=7)
        divided = self.report(separate, stating(("Canberra", 19), ("Perth", 18), ("Sydney", 17)))
        self.assertEqual((rivals(divided), divided["uncompared"]), ([["node-1"], ["node-2"]], []))
        same = [("Canberra", 19, True), ("Canberra", 18, True), ("Canberra", 17, True)]
        wordings = [(f"Canberra, says {i}.", *one) for i, one in enumerate(same)]
        both = Council(**shaped(both=3), rule=GEOMETRIC_MEDIAN, version=7)
        newest = Council(**shaped(both=3), rule=GEOMETRIC_MEDIAN, version=8)
        first = Council(**shaped(both=3, majority=False), rule=GEOMETRIC_MEDIAN, version=1)
        answers = {i: Answer(one[0]) for i, one in enumerate(wordings)}
        one_claim = stating((only_first, 19), (only_first, 18), (only_first, 17))
        for forged, others, needs_upgrade in [
            (played(separate, wordings), [], True),
            (played(separate, [*wordings[:2], ("Sydney", "Sydney", 3)]), [["node-2"]], True),
            (played(both, wordings, absent=[0]), [], True),
            (first.round(answers, lambda _, i: entry(19 - i)), [], True),
            (played(newest, one_claim, absent=[2]), [], False),
        ]:
            report = self.report_of(forged)
            self.assertEqual(rivals(report), others)
            self.assertNotEqual(report["uncompared"], [])
            self.assertEqual("roster upgrade" in report["confidence"]["text"], needs_upgrade)
            for part in "headline", "warning":
                self.assertNotEqual(report["summary"][part], divided["summary"][part])

    def test_three_different_models_learn_how_many_members_high_needs(self):
        council = Council(**shaped(3, 7, majority=False), rule=MEMBERS_FIRST, version=8)
        confidence = self.report(council, stating(*[("1648", 18)] * 3))["confidence"]
        self.assertEqual(confidence["basis"], "few_models")
        self.assertIn("4", confidence["text"])

    def test_three_workers_keep_the_text_beside_a_call_that_must_be_agreed(self):
        offer = tool("pay", require_agreed=True)
        council = Council(**shaped(3, 7), rule=MEMBERS_FIRST, version=8, tools=offer)
        answers = dict.fromkeys(range(3), Answer("I pay.", [("pay", "{}")]))
        self.assertTrue(self.report_of(council.round(answers, lambda *_: entry(18)))["valid"])
        report = self.browser_says(self.bundle, "readBundle", trusted=False)["report"]
        self.assertEqual(report["deliveredText"], "I pay.")

    def test_three_workers_confirm_and_contradict_before_seven_judges(self):
        for rule in BOTH_RULES:
            for claim, outcome in ("1648", "confirmed"), ("1658", "contradicted"):
                members = stating(*[("1648", 18)] * 3)
                check = self.check(claim, (claim, 18), members, shaped(3, 7), rule=rule, version=8)
                self.assertEqual(check["outcome"], outcome)

    def second_pass(self, shape, rule, version, first="1658"):
        parent = block(1, bytes(31) + b"\1") + text_field(2, first) + implicit(3, 1)
        earlier = block(2, text_field(1, "user") + text_field(2, "When?"))
        return Council(
            **shape, rule=rule, version=version, earlier=earlier, other_tools=block(21, parent)
        )

    def test_a_winner_without_a_result_shows_the_shared_one(self):
        members = [*stating(("1648", 11), ("1648", 11)), ("The premise is false." + LONG, "", 19)]
        for rule in BOTH_RULES:
            first = Council(**shaped(3, 3), rule=rule, version=8), None
            merged = self.second_pass(shaped(3, 3), rule, 8), ("1658", 3)
            for council, given in first, merged:
                report = self.report(council, members, given)
                self.assertEqual(report["confidence"]["basis"], "disagreement")
                (other,) = report["summary"]["other_results"]
                self.assertEqual((other["result"], len(other["agents"])), ("1648", 2))

    def test_a_hedge_shows_the_result_that_it_does_not_share(self):
        for years in ("1648", "1635"), ("1635", "1648"):
            members = [
                *stating(("1648", 17), ("1648", 17), ("1635", 16)),
                ("1635 or 1648.", lambda judge, years=years: years[judge // 2], 19),
            ]
            report = self.report(Council(**shaped(both=4), rule=MEMBERS_FIRST, version=7), members)
            confidence = [report["confidence"][key] for key in ("level", "agreeing", "result")]
            self.assertEqual(confidence, ["medium", 3, "1648"])
            self.assertNotIn("1635", report["summary"]["headline"])
            (other,) = report["summary"]["other_results"]
            self.assertEqual(other["result"], "1635")
            self.assertEqual(self.in_page(QUOTES), ["1648", "1635"])

    def test_a_rejected_winner_is_revisable_if_another_answer_is_accepted(self):
        council = Council(**shaped(both=4), rule=MEMBERS_FIRST, version=8)
        for points, revisable in (18, True), (4, False):
            report = self.report(council, stating(*[("1658", 3)] * 3, ("1648", points)))
            self.assertEqual(report["confidence"]["level"], "rejected")
            self.assertEqual(report["summary"]["revisable"], revisable)

    def test_workers_that_withdraw_their_result_overturn_it(self):
        for version, (workers, judges) in itertools.product([7, 8], [(5, 1), (3, 7)]):
            council = self.second_pass(shaped(workers, judges), GEOMETRIC_MEDIAN, version)
            report = self.report(council, stating(*[("1648", 18)] * workers), ("1658", 18))
            self.assertEqual(report["confidence"]["basis"], "overturned")

    def test_a_merge_compares_values_as_a_round_does(self):
        def value(year, why):
            return json.dumps({"name": "Ada", "year": year, "why": why})

        council = self.second_pass(shaped(both=3), MEMBERS_FIRST, 8, value(1913, "x"))
        council.structured = True
        for year, whys, basis in [
            (1913, "abc", "first_round"),
            (1913, "aaa", "overturned"),
            (1801, "abc", "overturned"),
        ]:
            members = [(value(year, why), "Ada", 18) for why in whys]
            report = self.report(council, members, ("Ada", 18))
            self.assertEqual(report["confidence"]["basis"], basis, (year, whys))

    def test_a_solo_of_a_worker_needs_version_8(self):
        for version, failing in (7, "query_signature"), (8, None):
            council = Council(**shaped(3, 3), rule=GEOMETRIC_MEDIAN, version=version)
            council.members, council.judges_optional = ["node-0"], True
            forged = council.round({0: Answer("Canberra")}, None)
            bundle = (forged if failing else concluded(self.page, forged)).encode()
            refused = self.assert_agree(bundle, failing, trusted=False)
            self.assertEqual(refused is None, failing is None, refused)
        self.assertEqual(self.decentctl(bundle, roster=False)["confidence"]["basis"], "one_member")


if __name__ == "__main__":
    unittest.main()
