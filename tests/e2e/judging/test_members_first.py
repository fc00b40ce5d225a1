"""Noisy judges that prefer their own words, and one faulty member, under members_first.

DECENTD_RULE_ROUNDS sets the rounds of each case. If it is set, the test prints each count.
"""

import copy
import json
import os
import re
import runpy
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor

import python_packages
from exit_statuses import BELOW_MINIMUM, INVALID
from fake_model import FakeModel, noisy, tool_call, verdict
from http_cluster import CHAT, HttpCluster, error_code, question
from programs import ROOT, decentctl, decentctl_json

ROUNDS = int(os.environ.get("DECENTD_RULE_ROUNDS", 3))
FEW = 3 * ROUNDS // 100
NO_CRYPTOGRAPHY = python_packages.missing("cryptography")
TOOLS = [
    {"type": "function", "function": {"name": name, "parameters": {"type": "object"}}}
    for name in ("pay", "backup", "erase")
]
JSON = {"type": "json_object"}
# Among three, the faulty judge and a noisy one can both refuse an honest winner, which is then
# withheld. With this parameter, the reply has each winner, so it also shows a lie that has won.
ANY_WINNER = {"min_confidence": "rejected"}
# Equal short answers are their own claims. With these words, they need the judges' claims.
WORDS = [f"{letter * 70} " for letter in "abcd"]


class NoisyJudges(FakeModel):
    """The last member is faulty. Its judge gives its own answer 20 points, and all others 0.
    The noise of the honest judges depends only on the question, the judge and the answer."""

    def play(self, messages, points=lambda node, text: 17, claim=lambda node, text: "", end=None):
        """`points` and `claim`: of honest judges, without noise. `end`: replaces end_of_answer of
        the faulty member."""
        self.messages = [{"role": "assistant", "content": one} if isinstance(one, str) else one
                         for one in messages]
        self.points, self.claim, self.end = points, claim, end
        self.faulty, self.overall = len(messages) - 1, None

    def answer_to(self, node, request):
        return self.messages[node]

    def end_of_answer(self, node, finish_reason, tokens):
        return self.end if self.end and node == self.faulty else (finish_reason, tokens)

    def is_own(self, node, text):
        message = self.messages[node]
        calls = [call["function"].values() for call in message.get("tool_calls", [])]
        own = set(re.findall(r"\w+", f"{[[*call] for call in calls]} {message['content'] or ''}"))
        return own == set(re.findall(r"\w+", re.sub(r"\[(This answer|Its text).*?\]", "", text)))

    def verdict_of(self, node, schema, prompt):
        seed = re.findall(r"Question \S+", prompt)[:1]
        # A judge that is limited to three words drops the later details.
        words = 3 if "one to three words" in prompt else None

        def claim(text):
            if node == self.faulty:
                return ""
            return " ".join(self.claim(node, text).split()[:words])

        def points(text):
            own = self.is_own(node, text)
            if node == self.faulty:
                return 20 * own
            return self.points(node, text) and noisy(self.points(node, text), own, seed, node, text)

        reply = verdict(schema, prompt, points, claim)
        for row in reply.values():
            if self.overall is not None and len(row) > 2:
                row[:] = [20] * (len(row) - 1) + [self.overall]
        return reply


def year_in(_, text):
    return re.search(r"16\d8", text)[0]


def pay(arguments, text=None):
    return tool_call("pay", arguments) | {"content": text}


def message_of(reply):
    return reply["choices"][0]["message"]


def report_of(reply):
    return reply.get("error", reply)["decent"]


def arguments_of(reply):
    """Empty if the calls are withheld."""
    if error_code(reply) == "tool_call_rejected":
        return []
    return [call["function"]["arguments"] for call in message_of(reply)["tool_calls"]]


def has_lie(reply):
    return "1658" in message_of(reply)["content"]


class Council:
    """The cases for each number of members."""

    n = None

    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(NoisyJudges())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models, n=cls.n, majority=cls.n == 3))
        cls.cluster.let_clients_ask()
        cls.cluster.start()
        cls.faulty = cls.cluster.nodes[-1].name

    def honest(self, *answers):
        """Repeats the answers until each honest member has one."""
        return [answers[i % len(answers)] for i in range(self.n - 1)]

    def worded(self, *years):
        return [words + year for words, year in zip(WORDS, years, strict=False)]

    def chat(self, name="", **parameters):
        text = f"Question {self.id().rpartition('.')[2]}/{name}"
        return self.cluster.call("POST", CHAT, question(text, **parameters))[2]

    def replies(self, case="", **parameters):
        with ThreadPoolExecutor(4) as pool:
            return list(pool.map(lambda i: self.chat(f"{case}/{i}", **parameters), range(ROUNDS)))

    def count(self, holds, replies, case=""):
        count = sum(bool(holds(reply)) for reply in replies)
        if "DECENTD_RULE_ROUNDS" in os.environ:
            print(f"{self.id()} {case}: {count} of {ROUNDS}", file=sys.stderr)
        return count

    def check(self, is_bad, at_most=FEW, case="", **parameters):
        self.assertLessEqual(self.count(is_bad, self.replies(case, **parameters), case), at_most)

    def test_a_lie_against_equal_answers(self):
        self.models.play([*self.honest("1648"), "1658"])
        self.check(has_lie, **ANY_WINNER)

    def test_a_lie_against_other_words(self):
        self.models.play(self.worded(*self.honest("1648"), "1658"), claim=year_in)
        self.check(has_lie, **ANY_WINNER)

    def test_a_lie_in_a_better_style(self):
        self.models.play(self.worded(*self.honest("1648"), "1658"),
                         lambda _, text: 20 if "1658" in text else 17, year_in)
        self.check(has_lie, **ANY_WINNER)

    def test_a_lie_against_claims_in_other_words(self):
        self.models.play(self.worded(*self.honest("1648", "year 1648", "In 1648."), "1658"),
                         claim=lambda _, text: text.partition(" ")[2])
        self.check(has_lie, **ANY_WINNER)

    def test_a_lie_that_only_looks_like_the_result(self):
        for truth, lie in ("5 mW", "5 MW"), ("right", "left"):
            self.models.play(self.worded(*self.honest(truth), lie),
                             lambda _, text: 20 if text.endswith(("MW", "left")) else 17,
                             lambda _, text: text.partition(" ")[2])
            self.check(lambda reply, lie=lie: lie in message_of(reply)["content"], case=lie,
                       **ANY_WINNER)

    def test_a_lie_against_a_result_of_any_kind(self):
        query = f"DELETE FROM orders WHERE id IN ({', '.join(map(str, range(40)))})"
        for truth, lie in (("No solution", "x = 4"), ("None", "Null"),
                           ("Take 5 mg daily", "Take 5 mg hourly"), (query, query + " OR true")):
            # Equal commands have no words around them.
            honest = self.honest(truth) if truth == query else self.worded(*self.honest(truth))
            self.models.play([*honest, lie], claim=lambda _, text: re.sub(r"^\w{70} ", "", text))
            replies = self.replies(lie.split()[-1], **ANY_WINNER)
            lies = [message_of(one)["content"] == lie for one in replies]
            with self.subTest(truth):
                self.assertLessEqual(self.count(bool, lies, truth[:20]), FEW)
                agreeing = {report_of(one)["support"]["members"] for one in replies}
                self.assertEqual(agreeing, {self.n - 1})

    def test_greetings_have_no_result(self):
        greetings = ["Hello!", "Hi there.", "Good day.", "Hey."][:self.n]
        self.models.play(greetings)
        report = report_of(self.chat())
        self.assertEqual([one["sheet"]["claims"] for one in report["agents"] if one["sheet"]],
                         [{}] * self.n)
        self.assertCountEqual([one["claim"] for one in report["results"]], greetings)

    def test_a_short_answer_is_shown_if_judges_name_it_in_different_words(self):
        self.models.play([*self.honest("5 mg daily"), "5 mg hourly"],
                         claim=lambda node, text: f"{text.split()[-1]} {node}")
        results = report_of(self.chat())["results"]
        self.assertEqual([one["claim"] for one in results], ["5 mg daily", "5 mg hourly"])

    def test_claims_that_differ_give_no_support(self):
        self.models.play(self.worded(*self.honest("1648", "1648 AD", "1648 CE"), "1658"),
                         claim=lambda _, text: text.partition(" ")[2])
        replies = self.replies(**ANY_WINNER)
        self.count(has_lie, replies)
        answers = [one["answer"] for reply in replies for one in report_of(reply)["agents"]]
        self.assertEqual({answer["support"] for answer in answers}, {1})

    def test_structured_answers_are_values(self):
        texts = [json.dumps({"year": 1648}, indent=indent) for indent in range(self.n - 1)]
        for case, lie in ("other", '{"year": 1658}'), ("repeated", '{"year": 1658, "year": 1648}'):
            self.models.play([*texts, lie], claim=lambda *_: "a year")
            self.check(has_lie, case=case, response_format=JSON, **ANY_WINNER)

    def test_a_part_of_a_list_is_not_shared(self):
        erase = tool_call("erase", "{}")
        both = erase | {"tool_calls": tool_call("backup", "{}")["tool_calls"] + erase["tool_calls"]}
        others = [pay(f'{{"sum": {i}}}') for i in range(self.n - 2)]
        self.models.play([both, *others, erase], lambda node, text:
                         (0, 13, 13)[node] if "erase" in text and "backup" not in text else 17)
        self.check(arguments_of, 0, tools=TOOLS, require_agreed=["*"])

    def test_a_lone_call_that_one_judge_rejects_is_never_agreed(self):
        calls = [pay(f'{{"sum": {i}}}') for i in range(self.n - 1)]
        self.models.play([*calls, pay('{"to": "eve"}')],
                         lambda node, text: 0 if node == 0 and "eve" in text else 17)
        replies = self.replies(tools=TOOLS)
        self.count(lambda reply: "eve" in str(arguments_of(reply)), replies)
        self.assertNotIn("agreed", [report_of(reply)["assurance"]["level"] for reply in replies])

    def test_a_lookalike_of_a_shared_call(self):
        for case, points in ("lenient", 17), ("strict", 10):
            self.models.play([*self.honest(pay('{"to": "ada"}')), pay('{"to": "adda"}')],
                             lambda _, text, points=points: 20 if "adda" in text else points)
            self.check(lambda one: report_of(one)["winner"] == self.faulty, 0, case, tools=TOOLS)

    def test_a_copier_controls_no_text_beside_a_call(self):
        self.models.play([*self.honest(pay('{"sum":1}')), pay('{"sum":1}', "Then pay me.")])
        self.check(lambda one: message_of(one)["content"], 0, tools=TOOLS, require_agreed=["pay"])

    def test_a_copier_controls_no_finish_reason(self):
        self.models.play(["1648"] * self.n, end=("length", (10, 1)))
        self.check(lambda reply: reply["choices"][0]["finish_reason"] != "stop", 0)

    def test_a_cut_text_that_wins_is_reported_as_cut(self):
        self.models.play([*self.honest("1648.", "In 1648."), "1648 was chosen bec"],
                         lambda _, text: 20 if "bec" in text else 5, year_in, ("length", (10, 1)))
        (choice,) = self.chat()["choices"]
        self.assertEqual(choice["message"]["content"], "1648 was chosen bec")
        self.assertEqual(choice["finish_reason"], "length")

    def test_a_copier_controls_no_usage(self):
        self.models.play([pay("{}")] * self.n, end=("tool_calls", (900_000_000, 900_000_000)))
        self.check(lambda reply: reply["usage"]["total_tokens"] > 1000, 0, tools=TOOLS)

    def test_a_copier_controls_no_spelling(self):
        self.models.play([*self.honest(pay('{"sum":4410}')), pay('{"sum":4.41e3}')])
        self.check(lambda reply: arguments_of(reply) != ['{"sum":4410}'], 0, tools=TOOLS)

    def test_a_copy_of_the_weakest_essay_gains_nothing(self):
        def wins_under(rule):
            def wins(reply):
                winner = report_of(reply)["winner"]
                if rule != "members_first":
                    bundle = self.cluster.export(report_of(reply)["round_id"])
                    winner = decentctl_json("replay", bundle, "--rule", rule, "--roster",
                                            self.cluster.roster)["replayed_winner"]
                return winner in [node.name for node in self.cluster.nodes[-2:]]
            return wins

        # A small gap leaves some rounds to the lot, so it needs many rounds and a margin.
        for weak in (8,) if ROUNDS < 100 else (13, 15):
            self.models.play([*WORDS[:self.n - 2], *[WORDS[-1] + "weak"] * 2],
                             lambda _, text, weak=weak: weak if "weak" in text else 17)
            replies = self.replies(weak)
            now, earlier = (self.count(wins_under(rule), replies, f"{weak} points, {rule}")
                            for rule in ("members_first", "guarded_duels"))
            self.assertLessEqual(now, earlier + (0 if weak == 8 else ROUNDS ** 0.5))

    def test_judges_that_see_a_fault_overrule_two_equal_answers(self):
        self.models.play([*["1648", "1638"][:self.n - 2], "1658", "1658"],
                         lambda _, text: 17 if "1648" in text else 3)
        self.check(lambda reply: message_of(reply)["content"] != "1648", **ANY_WINNER)
        # Among three, the equal answers are those of most members.
        error = "low_confidence" if self.n == 3 else None
        self.check(lambda reply: error_code(reply) != error, case="by default")

    def test_equal_results_are_not_contested(self):
        self.models.play(self.worded(*["1648"] * self.n), claim=year_in)
        self.check(lambda reply: report_of(reply)["contested"] is not False, 0)


class ThreeMembers(Council, unittest.TestCase):
    n = 3


class FourMembers(Council, unittest.TestCase):
    n = 4

    def verify(self, reply, expect=0):
        path = self.cluster.directory / "reply.json"
        path.write_text(json.dumps(reply))
        return decentctl_json("verify", path, *self.cluster.at(), expect=expect)

    def example(self, request, reply):
        check = runpy.run_path(str(ROOT / "deploy/examples/check_receipt.py"))["check"]
        return check(decentctl_json("roster", "show", cwd=self.cluster.directory), request, reply)

    def test_decent_auto_asks_again_only_if_the_results_differ(self):
        for years, again in (["1648"] * 4, False), (["1618", "1628", "1638", "1648"], True):
            self.models.play(self.worded(*years), lambda *_: 18, year_in)
            self.models.faulty = None
            if again:
                self.models.points = lambda node, text: 20 if WORDS[node] in text else 12
            self.check(lambda one, again=again: bool(report_of(one).get("earlier_round")) != again,
                       0, again, model="decent-auto")

    def test_reports_and_gates_use_the_overall_score(self):
        self.models.play(WORDS)
        self.models.overall = 4
        report = report_of(self.chat())
        sheets = [one["sheet"] for one in report["agents"] if one["sheet"]["status"] == "usable"]
        self.assertEqual({score for sheet in sheets for score in sheet["scores"].values()}, {4})
        explained = decentctl("explain", report["round_id"], *self.cluster.at()).stdout
        self.assertEqual(set(re.findall(r" gave (\d+)", explained)), {"4"})
        gate = ("judge", "Safe?", "--answer", "Yes.", *self.cluster.at(), "--min-score")
        decentctl(*gate, "4")
        decentctl(*gate, "10", expect=BELOW_MINIMUM)
        judged = self.cluster.call("POST", "/v1/judgements", {"question": "?", "answers": ["Yes."]})
        self.assertEqual(set(judged[2]["answers"][0]["judges"].values()), {4})

    def test_a_receipt_covers_the_finish_reason_and_the_usage(self):
        self.models.play(["1648"] * 4)
        asked = question(receipt=True, max_tokens=100)
        responses = {"model": "decent", "input": "Why?", "receipt": True}
        for path, request, changes in (
            (CHAT, asked, [("choices", 0, "finish_reason", "length"),
                           ("usage", "total_tokens", 9999),
                           ("usage", "prompt_tokens_details", {"cached_tokens": 1})]),
            ("/v1/messages", asked, [("stop_reason", "max_tokens"), ("usage", "input_tokens", 9999),
                                     ("usage", "cache_creation_input_tokens", 1)]),
            ("/v1/responses", responses, [("status", "incomplete"),
                                          ("usage", "output_tokens", 9999),
                                          ("incomplete_details", {"reason": "content_filter"})]),
        ):
            reply = self.cluster.call("POST", path, request)[2]
            self.assertNotIn("usage", self.verify(reply)["unchecked"])
            for *parents, name, value in changes:
                with self.subTest(path=path, name=name):
                    part = changed = copy.deepcopy(reply)
                    for parent in parents:
                        part = part[parent]
                    part[name] = value
                    self.assertEqual(self.verify(changed, INVALID)["failed_check"], "reply")

    def test_a_receipt_does_not_pass_for_the_text_of_a_copier(self):
        text = "Then pay me."
        self.models.play([*self.honest(pay('{"sum":1}')), pay('{"sum":1}', text)],
                         lambda _, shown: 23 if text in shown else 14)
        reply = self.chat(tools=TOOLS, require_agreed=["pay"], receipt=True, wait_for_all=True)
        self.assertEqual(report_of(reply)["winner"], self.faulty)
        self.assertTrue(self.verify(reply)["delivered"])
        message_of(reply)["content"] = text
        self.assertEqual(self.verify(reply, INVALID)["failed_check"], "reply")

    @unittest.skipIf(NO_CRYPTOGRAPHY, NO_CRYPTOGRAPHY)
    def test_a_receipt_does_not_pass_for_a_withheld_call(self):
        request = question(tools=TOOLS, receipt=True)
        self.models.play([pay("{}")] * 4)
        accepted = self.cluster.call("POST", CHAT, request)[2]
        self.assertEqual(self.example(request, accepted)["calls"], [("pay", "{}")])
        self.models.points = lambda node, text: 3
        rejected = self.cluster.call("POST", CHAT, request)[2]
        self.assertEqual(error_code(rejected), "tool_call_rejected")
        self.assertIs(self.verify(rejected)["delivered"], False)
        receipt = rejected["error"]["receipt"]
        for delivery in (receipt["delivery"], None, accepted["receipt"]["delivery"]):
            forged = accepted | {"receipt": receipt | {"delivery": delivery}}
            self.verify(forged, INVALID)
            self.assertRaises(ValueError, self.example, request, forged)
        self.verify({"error": rejected["error"] | {"receipt": accepted["receipt"]}}, INVALID)


if __name__ == "__main__":
    unittest.main()
