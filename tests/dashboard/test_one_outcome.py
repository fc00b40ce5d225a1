"""Rounds of each ending are asked through each front end, and then read on each surface."""

import collections
import csv
import itertools
import json
import re
import unittest
from types import SimpleNamespace
from unittest import mock

from browser import BrowserTest

# isort: split
import exit_statuses as exits
import faulty_scenes
from brief import sample
from ending_scenes import ENDINGS, ERRORS, STATUSES, TOOLS
from fake_model import ANSWER, NOTES, FakeModel
from front_ends import body_for, call_mcp, new_question
from http_cluster import CHAT, HttpCluster
from picture_files import png
from programs import decentctl, decentctl_json, wait_until
from sdk_clients import data_url
from tallies import record

RESPONSES, MESSAGES = "/v1/responses", "/v1/messages"
TOOLS_OF = {
    CHAT: TOOLS,
    RESPONSES: [{"type": "function", "name": "run", "parameters": {"type": "object"}}],
    MESSAGES: [{"name": "run", "input_schema": {"type": "object"}}],
}
FRONT_ENDS = *TOOLS_OF, "ask", "mcp", "batch"
MINIMUMS = None, "rejected", "medium"
COUNTER = r'(?m)^decentd_withheld_answers_total\{cause="(\w+)"\} (\d+)$'


def cases():
    """The brief run has each ending under each minimum, with the front ends in turn."""
    turns = itertools.count()
    for name, minimum in itertools.product(ENDINGS, MINIMUMS):
        ending = ENDINGS[name]
        has_batch = not (ending.has_calls or ending.error or ending.finish)  # a table has no tools
        usable = FRONT_ENDS[: len(FRONT_ENDS) - (not has_batch)]
        for front_end in sample(usable, brief=[usable[next(turns) * 7 % len(usable)]]):
            yield name, minimum, front_end


class OneOutcome(BrowserTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        if cls.why_not:
            return
        cls.models = cls.enterClassContext(FakeModel())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models, **faulty_scenes.THREE))
        cls.cluster.let_clients_ask()
        cls.cluster.start()
        cls.node = cls.cluster.nodes[0]
        cls.server = SimpleNamespace(origin=f"http://127.0.0.1:{cls.cluster.port}")

    def ask_over_http(self, path, has_calls, options, expected):
        body = body_for(path, **options, **({"tools": TOOLS_OF[path]} if has_calls else {}))
        status, _, reply = self.cluster.call("POST", path, body)
        self.assertEqual(status != 200, expected in ERRORS, reply)
        report = (reply.get("error") or reply)["decent"]
        self.assertEqual(report["ending"], expected)
        return report["round_id"]

    def ask_in_table(self, flags, expected):
        table = self.cluster.directory / "rows.csv"
        table.write_text(f"text\n{new_question()}\n")
        done = decentctl("batch", table, "--prompt", "{text}", *flags, *self.cluster.at())
        (row,) = csv.DictReader(done.stdout.splitlines())
        self.assertEqual(row["answer"] == "", expected in ERRORS)
        if expected in ERRORS:
            self.assertNotRegex(row["other_results"], "[ABC]: ")
        return row["round"]

    def ask(self, front_end, has_calls, minimum, expected):
        """Returns the id of the round."""
        options = {"min_confidence": minimum} if minimum else {}
        flags = [f"--min-confidence={minimum}"] * bool(minimum)
        if front_end in TOOLS_OF:
            return self.ask_over_http(front_end, has_calls, options, expected)
        if front_end == "batch":
            return self.ask_in_table(flags, expected)
        if front_end == "mcp":
            options |= {"tools": TOOLS} if has_calls else {}
            result = call_mcp(self.cluster, "ask_council", question=new_question(), **options)
            return self.assert_mcp(result, expected)
        tools = self.cluster.directory / "tools.json"
        tools.write_text(json.dumps(TOOLS))
        flags += ["--tools", tools] * has_calls
        report = self.cluster.ask(new_question(), options=flags, expect=STATUSES[expected])
        return self.assert_report(report, expected)

    def assert_report(self, report, expected):
        self.assertEqual(report["ending"], expected)
        has_result = expected not in (*ERRORS, "refusal")
        self.assertEqual(bool(report["answer"] or report.get("tool_calls")), has_result, report)
        return report["round_id"]

    def assert_mcp(self, result, expected):
        self.assertEqual(result["isError"], expected in (*ERRORS, "refusal"))
        return self.assert_report(result["structuredContent"], expected)

    def assert_commands(self, round_id, expected, has_max_tokens=False):
        at = self.cluster.at()
        status = exits.OK if has_max_tokens and expected == "token_limit" else STATUSES[expected]
        shown = decentctl_json("rounds", "show", round_id, *at, expect=status)
        self.assert_report(shown, expected)
        status = exits.FAILED if STATUSES[expected] == exits.FAILED else exits.OK
        self.assert_report(decentctl_json("explain", round_id, *at, expect=status), expected)
        proof = self.cluster.export(round_id)
        self.assert_report(
            decentctl_json("verify", proof, "--roster", self.cluster.roster), expected
        )
        self.assert_mcp(call_mcp(self.cluster, "verify_round", round_id=round_id), expected)

    def assert_node(self, round_id, ending, expected):
        stored = self.cluster.round(round_id, self.node)
        self.assertEqual((stored["ending"], stored["decent"]["ending"]), (expected, expected))
        status = self.cluster.call("GET", f"{RESPONSES}/resp_{round_id}")[0]
        self.assertEqual(status, 404 if expected in ERRORS else 200)
        self.assertEqual(self.logged_cause(round_id), ending.cause)

    def logged_cause(self, round_id):
        end = re.compile(rf"{round_id[:8]}\w* has ended.*")
        line = wait_until(lambda: end.search(self.node.log_text()), "the log has the end")[0]
        return "".join(re.findall(r"; withheld \((\w+)\)", line))

    def totals(self):
        """The withheld answers by cause, and the wins, after the comparison of their sources."""
        metrics = self.node.get("/metrics")[1].decode()
        counted = {cause: int(number) for cause, number in re.findall(COUNTER, metrics)}
        members = record(self.node)
        self.assertEqual(members["withheld"], counted)
        return collections.Counter(counted | {"won": sum(row["won"] for row in members["data"])})

    def assert_lists(self, endings):
        listed = decentctl_json("rounds", "ls", "--limit=1000", *self.cluster.at())["rounds"]
        self.assertLessEqual(endings.items(), {one["id"]: one["ending"] for one in listed}.items())
        table = decentctl("rounds", "ls", "--limit=1000", *self.cluster.at()).stdout
        page = self.open("/#/rounds")
        page.locator("a.question").first.wait_for()
        on_page = 0
        for round_id, expected in endings.items():
            is_withheld = expected in ("low_confidence", "withheld")
            line = re.search(rf"(?m)^{round_id[:8]} .*", table)[0]
            self.assertEqual("withheld" in line, is_withheld, line)
            row = page.get_by_role("row").filter(has=page.locator(f"[href$='{round_id}']"))
            for text in row.all_inner_texts():  # the page has only the newest rounds
                self.assertEqual("withheld" in text, is_withheld, text)
                on_page += 1
        self.assertGreaterEqual(on_page, len(ENDINGS) * len(MINIMUMS))

    def test_no_surface_contradicts_another(self):
        endings = {}
        for name, minimum, front_end in cases():
            with self.subTest(name, minimum=minimum, front_end=front_end):
                ending, before = ENDINGS[name], self.totals()
                expected = ending.under(minimum)
                ending.cast(self.models)
                round_id = self.ask(front_end, ending.has_calls, minimum, expected)
                endings[round_id] = expected
                self.assert_commands(round_id, expected, front_end in (CHAT, MESSAGES))
                self.assert_node(round_id, ending, expected)
                # The council is asked twice for a rejected call.
                rounds = (1 + ending.has_calls) * bool(ending.cause)
                more = collections.Counter({ending.cause: rounds, "won": ending.winners})
                self.assertEqual(+self.totals(), before + more)
        self.assertEqual(set(endings.values()), set(STATUSES) - {"picture_unseen"})
        self.assert_lists(endings)

    def assert_failure(self, body, expected):
        before = self.totals()
        error = self.cluster.call("POST", CHAT, body)[2]["error"]
        self.assert_commands(error["round_id"], expected)
        self.assert_node(error["round_id"], ENDINGS["all fail"], expected)
        self.assertEqual(self.totals(), before)

    def test_an_unseen_picture_is_the_same_failure_everywhere(self):
        self.models.reset()
        for node in range(3):
            self.models.fail(node, ANSWER, "unsupported image format")
        picture = {"type": "image_url", "image_url": {"url": data_url(png())}}
        messages = [{"role": "user", "content": [picture]}]
        self.assert_failure({"model": "decent", "messages": messages}, "picture_unseen")

    def test_a_cancellation_is_a_failure_everywhere(self):
        def cancel(*_):
            newest = self.cluster.call("GET", "/v1/rounds?limit=1")[2]["data"][0]
            self.cluster.call("POST", f"/v1/rounds/{newest['id']}/cancel")

        ENDINGS["all agree"].cast(self.models)
        with mock.patch.object(self.models, "observe", cancel):
            self.assert_failure(body_for(CHAT), "failed")

    def test_the_second_pass_of_a_withheld_merge_is_no_success(self):
        ENDINGS["a lie persuades"].cast(self.models)
        report = self.cluster.chat(new_question(), model="decent-merge")[2]["error"]["decent"]
        second = report["later_round"]
        self.assertEqual(self.cluster.round(second, self.node)["ending"], "first_answer_stays")
        self.assertEqual(self.cluster.call("GET", f"{RESPONSES}/resp_{second}")[0], 404)
        show = "rounds", "show", second, *self.cluster.at()
        shown = decentctl_json(*show, expect=exits.LOW_CONFIDENCE)
        self.assert_report(shown, "low_confidence")
        self.assertEqual(shown["veto"], "outnumbered")
        self.assertRegex(decentctl("explain", second, *self.cluster.at()).stdout, "(?m)^Withheld ")
        self.assert_mcp(call_mcp(self.cluster, "verify_round", round_id=second), "low_confidence")

    def test_an_error_names_the_second_pass_that_has_lowered_the_level(self):
        ENDINGS["all agree"].cast(self.models)
        of_first_pass = self.models.verdict_of

        def verdict_of(node, schema, prompt):
            reply = of_first_pass(node, schema, prompt)
            poor = {name: [3] * len(one) for name, one in reply.items() if NOTES not in name}
            return reply | poor if "Again" in prompt else reply

        def observe(node, kind, request, body):
            if kind == ANSWER:
                again = "Again, " * (len(request["messages"]) > 1)
                self.models.answer_with(node, f"{'ABC'[node]}: {again}1648.")

        self.enterContext(mock.patch.multiple(self.models, verdict_of=verdict_of, observe=observe))
        body = body_for(RESPONSES, model="decent-merge", min_confidence="high")
        error = self.cluster.call("POST", RESPONSES, body)[2]["error"]
        self.assertEqual(self.cluster.call("GET", f"{RESPONSES}/resp_{error['round_id']}")[0], 404)
        ask = "ask", new_question(), "-m", "decent-merge", "--min-confidence=high"
        printed = decentctl(*ask, *self.cluster.at(), expect=exits.LOW_CONFIDENCE).stderr
        for message in error["message"], printed:
            named = re.search(r"explain\s+(\w{8})", message)[1]
            report = decentctl_json("explain", named, *self.cluster.at())
            self.assert_report(report, "low_confidence")

    def test_the_second_pass_of_a_delivered_merge_has_the_first_answer(self):
        ENDINGS["all differ"].cast(self.models)
        report = self.cluster.chat(new_question(), model="decent-merge")[2]["decent"]
        shown = decentctl_json("rounds", "show", report["later_round"], *self.cluster.at())
        self.assertEqual((shown["ending"], shown["answer"]), ("complete", "A: 1648."))

    def test_the_committee_of_decent_auto_does_not_count(self):
        ENDINGS["all answers are poor"].cast(self.models)
        with HttpCluster(self.models) as four:
            self.models.answer_with(3, "A: in 1635.")
            four.start()
            report = four.chat(new_question(), model="decent-auto")[2]["error"]["decent"]
            four.wait_decided(report["earlier_round"])
            members = record(four.nodes[0])
            self.assertEqual((members["rounds"], members["answers"]), (2, 1))
            self.assertEqual(four.nodes[0].log_text().count("; withheld"), 1)

    def test_a_receipt_claims_no_delivery_of_a_text(self):
        receipt = self.cluster.directory / "receipt.json"
        for name, delivered in (
            ("a lie persuades", None),
            ("all agree", None),
            ("a good call", True),
            ("a poor call", False),
        ):
            ending = ENDINGS[name]
            ending.cast(self.models)
            round_id = self.ask(CHAT, ending.has_calls, None, ending.under(None))
            receipt.write_bytes(self.node.get(f"/v1/rounds/{round_id}/receipt")[1])
            report = decentctl_json("verify", receipt, "--roster", self.cluster.roster)
            self.assertIs(report["delivered"], delivered, name)

    def test_a_cut_answer_is_printed_and_fails_without_a_limit_of_the_user(self):
        ENDINGS["the members' limit cuts"].cast(self.models)
        for options, status in ([], exits.ANSWER_CUT), (["--max-tokens=9"], exits.OK):
            for form in [], ["--quiet"]:
                command = "ask", new_question(), *options, *form, *self.cluster.at()
                self.assertIn("1648", decentctl(*command, expect=status).stdout)

    def test_tied_essays_have_no_favourite(self):
        for points, is_tied in ([18, 18, 18], True), ([19, 17, 17], False):
            ENDINGS["all agree"].cast(self.models)
            faulty_scenes.cast(self.models, faulty_scenes.Scene(faulty_scenes.ESSAYS, [points] * 3))
            report = self.cluster.ask(new_question())
            words = decentctl("explain", report["round_id"], *self.cluster.at()).stdout
            words += report["summary"]["headline"] + report["confidence"]["text"]
            self.assertEqual(bool(re.search("favourite|best of", words)), not is_tied, words)


if __name__ == "__main__":
    unittest.main()
