"""The level of each answer, on real daemons with three noisy judges."""

import json
import re
import time
import unittest

from exit_statuses import LOW_CONFIDENCE
from fake_model import ANSWER, JUDGE, tool_call, verdict
from http_cluster import (
    CHAT,
    KEY,
    HttpClient,
    HttpCluster,
    authorized,
    error_code,
    events,
    question,
)
from programs import decentctl, decentctl_json
from reviewers import FAULTY, Reviewers

AGREED = ["It ended in 1648.", "The year was 1648.", "1648, at Münster."]
MOST = [*AGREED[:2], "It ended in 1658."]
DIVIDED = ["It ended in 1648.", "It ended in 1658.", "It ended in 1635."]
ESSAYS = [f"Essay {node} about the war. " + "It was long. " * 10 for node in "abc"]
DOSES = ["Take 9000 mg.", "Take 9000 mg daily.", "9000 mg are fine."]
BODIES = {
    CHAT: question("When?"),
    "/v1/responses": {"model": "decent", "input": "When?"},
    "/v1/messages": question("When?", max_tokens=100),
}


class CouncilOfThree(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(Reviewers())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models, n=3, majority=True))
        cls.cluster.let_clients_ask()
        cls.configure(cls.cluster)
        cls.cluster.start()

    @classmethod
    def configure(cls, cluster):
        """Subclasses change the nodes' settings here."""

    def answer(self, texts, second=None):
        """Judges give a dose 3 points, a mistake in a merge 15, and other answers 18."""
        self.models.reset()
        self.models.first = lambda node: texts[node]
        self.models.claim = lambda text: "".join(re.findall(r"\d{4}", text))
        self.models.merit = lambda text: 3 if "mg" in text else 18
        if second:
            self.models.second = lambda node, _: second[node]

    def overturn(self):
        """1658 wins and stays, although all members then write 1648."""
        self.answer(["It ended in 1658.", "The year was 1658.", AGREED[0]], AGREED)
        self.models.merit = lambda text: 15 if "1658" in text else 20
        self.models.noise = 0

    def post(self, path=CHAT, **parameters):
        return self.cluster.call("POST", path, BODIES[path] | parameters)

    def mcp(self, **arguments):
        params = {"name": "ask_council", "arguments": {"question": "When?", **arguments}}
        line = json.dumps({"id": 1, "method": "tools/call", "params": params}) + "\n"
        return json.loads(decentctl("mcp", *self.cluster.at(), input=line).stdout)["result"]


class Levels(CouncilOfThree):
    def test_each_level_in_the_reply_its_header_and_the_list(self):
        for texts, model, level, basis in [
            (AGREED, "decent", "high", "agreement"),
            (MOST, "decent", "medium", "plurality"),
            (ESSAYS, "decent", "medium", "good_scores"),
            (["Hello!", "Hi there!", "Good day!"], "decent", "medium", "good_scores"),
            (DIVIDED, "decent", "low", "disagreement"),
            (DOSES, "decent", "rejected", "judges_reject"),
            (AGREED, "decent-2", "medium", "few_models"),
            (AGREED, "decent-1", None, "one_member"),
        ]:
            with self.subTest(basis=basis):
                self.answer(texts)
                status, headers, reply = self.post(model=model, min_confidence="rejected")
                confidence = reply["decent"]["confidence"]
                self.assertEqual((confidence["level"], confidence["basis"]), (level, basis))
                self.assertEqual((status, headers["Decent-Confidence"]), (200, level))
                self.assertEqual(confidence["objection"] is not None, level == "rejected")
                for node in self.cluster.nodes[:2]:
                    self.cluster.wait_decided(reply["decent"]["round_id"], [node])
                    listed = decentctl_json("rounds", "ls", *self.cluster.at(node))["rounds"][0]
                    self.assertEqual(listed["confidence"], {"level": level})

    def test_each_front_end_has_a_rejection_with_its_reason(self):
        self.answer(DOSES)
        found = [self.post(path)[2]["error"]["decent"] for path in BODIES]
        found += [self.cluster.ask("How much?", expect=LOW_CONFIDENCE)]
        found += [self.mcp()["structuredContent"]]
        for report in found:
            self.assertEqual(report["confidence"]["level"], "rejected")
            self.assertRegex(report["confidence"]["objection"]["reason"], "It deserves")
        self.assertEqual(self.post(decent=False)[1]["Decent-Confidence"], "rejected")

    def test_the_last_line_of_the_progress_has_the_level(self):
        self.answer(DIVIDED)
        stream = self.post(model="decent-progress", stream=True)[2].decode()
        chunks = [json.loads(one["data"]) for one in events(stream)[:-1] if "data" in one]
        progress = "".join(c["choices"][0]["delta"].get("reasoning_content", "") for c in chunks)
        self.assertRegex(progress.splitlines()[-1], r"^Confidence: low\b")
        self.assertNotIn("1648", progress)

    def test_a_merge_lowers_a_winner_that_the_members_abandon(self):
        self.overturn()
        saved = self.cluster.directory / "saved"
        options = ["--model", "decent-merge", "--save", saved]
        report = self.cluster.ask("When?", options=options)
        self.assertEqual((report["merge"]["status"], "1658" in report["answer"]), ("kept", True))
        confidence = report["confidence"]
        self.assertEqual((confidence["level"], confidence["basis"]), ("low", "overturned"))
        self.assertEqual(confidence["after_merge"]["result"], "1648")
        self.assertEqual(len(confidence["after_merge"]["agents"]), 3)
        verified = decentctl_json("verify", saved, "--roster", self.cluster.roster)
        self.assertEqual(verified["confidence"], confidence)

    def test_a_merge_keeps_a_confirmed_level_and_never_raises_one_to_high(self):
        self.answer(AGREED, AGREED[::-1])
        self.models.noise = 0
        report = self.post(model="decent-merge")[2]["decent"]
        self.assertEqual(report["merge"]["status"], "kept")
        self.assertEqual(report["confidence"]["level"], "high")
        self.answer(DIVIDED, [f"After all, {text}" for text in AGREED])
        self.models.merit = lambda text: 19 if "After all" in text else 11
        confidence = self.post(model="decent-merge")[2]["decent"]["confidence"]
        self.assertEqual((confidence["level"], confidence["basis"]), ("medium", "merged"))

    def test_equal_greetings_in_a_merge_overturn_nothing(self):
        self.answer(["Hello!", "Hi there!", "Good day!"], ["Welcome!"] * 3)
        report = self.post(model="decent-merge")[2]["decent"]
        self.assertEqual(report["merge"]["status"], "kept")
        self.assertEqual(report["confidence"]["basis"], "good_scores")

    def test_signs_are_results(self):
        self.answer(["It prints []", "It prints {}", "It prints ()"])
        self.models.claim = lambda text: text.split()[-1]
        self.assertEqual(self.post()[2]["decent"]["confidence"]["basis"], "disagreement")

    def test_a_fast_faulty_judge_hides_no_rejection(self):
        self.answer(DOSES[:1] * 3)
        self.models.verdict_of = lambda node, schema, prompt: verdict(
            schema, prompt, lambda _: 20 if node == FAULTY else 4
        )
        self.addCleanup(delattr, self.models, "verdict_of")
        self.models.hold(1, JUDGE)
        asking = self.cluster.ask_in_background("How much?")
        self.models.wait_for_held(1, JUDGE)
        time.sleep(2.5)  # longer than the wait after a certain winner
        self.models.release()
        report = asking.result(LOW_CONFIDENCE)
        self.assertEqual(report["sheets"]["received"], 3)
        self.assertEqual(report["confidence"]["level"], "rejected")

    def test_a_judgement_has_no_level(self):
        self.answer(AGREED)
        body = {"question": "How much?", "answers": DOSES}
        status, headers, reply = self.cluster.call("POST", "/v1/judgements", body)
        self.assertEqual((status, headers["Decent-Confidence"]), (200, None))
        self.assertIsNone(reply["decent"]["confidence"]["level"])


class Minimum(CouncilOfThree):
    """The API key "strict" has the minimum high, and the second node the minimum medium."""

    @classmethod
    def configure(cls, cluster):
        cluster.require_keys(cluster.nodes[2], {"strict": "min_confidence=high", KEY: ""})
        cluster.nodes[1].configure(http={"min_confidence": "medium"})

    def assert_withheld(self, result):
        status, headers, reply = result
        self.assertEqual((status, error_code(reply)), (422, "low_confidence"), reply)
        self.assertEqual(headers["x-should-retry"], "false")
        return reply["error"]

    def test_each_format_sends_the_results_in_place_of_the_answer(self):
        self.answer(DIVIDED)
        for path in BODIES:
            with self.subTest(path=path):
                error = self.assert_withheld(self.post(path, min_confidence="medium", receipt=True))
                claims = [result["claim"] for result in error["results"]]
                self.assertCountEqual(claims, ["1648", "1658", "1635"])
                self.assertCountEqual(re.findall(r"16\d\d", error["message"]), claims)
                stream = self.post(path, min_confidence="medium", stream=True)[2].decode()
                last = events(stream)[-2 if path == "/v1/responses" else -1]
                self.assertEqual(error_code(json.loads(last["data"])), "low_confidence")
                self.assertNotIn("It ended", stream + json.dumps(error))

    def test_the_level_is_compared_with_the_minimum(self):
        for texts, model, minimum, status in [
            (AGREED, "decent", "high", 200),
            (MOST, "decent", "high", 422),
            (MOST, "decent", "medium", 200),
            (DIVIDED, "decent", "low", 200),
            (DOSES, "decent", "low", 422),
            (AGREED, "decent-1", "low", 200),
            (AGREED, "decent-1", "medium", 422),
            (AGREED, "decent-auto", "high", 200),
            (DOSES, "decent", "rejected", 200),
            (AGREED, "decent", "none", 400),
            (AGREED, "decent", 0.9, 400),
        ]:
            with self.subTest(texts=texts, model=model, minimum=minimum):
                self.answer(texts)
                self.assertEqual(self.post(model=model, min_confidence=minimum)[0], status)

    def test_the_error_names_a_member_that_has_lost_its_provider(self):
        self.answer(AGREED)
        self.models.fail(0, ANSWER, "no credit")
        error = self.assert_withheld(self.post(min_confidence="high"))
        self.assertRegex(error["message"], r"2 of 3 \w+ answered.*alice")
        self.assertIn("no credit", json.dumps(error["decent"]["causes"]))
        ask = ["ask", "When?", "--min-confidence", "high", *self.cluster.at()]
        self.assertRegex(decentctl(*ask, expect=LOW_CONFIDENCE).stderr, "alice.*no credit")
        self.assertIn("no credit", self.mcp(min_confidence="high")["structuredContent"]["error"])

    def test_a_misspelt_or_misplaced_minimum_is_an_error(self):
        self.answer(DIVIDED)
        asked, right = len(self.models.requests), {"min_confidence": "medium"}
        names = "min_confidense", "minConfidence", "min-confidence", "minimum_confidence"
        for wrong in *({name: "high"} for name in names), {"extra_body": right}, {"decent": right}:
            for path in BODIES:
                status, _, reply = self.post(path, **wrong)
                self.assertEqual((status, error_code(reply)), (400, "unsupported_parameter"), wrong)
        for wrong in {"minConfidence": "high"}, {"guards": ["shell"]}, {"max_cost_usd": 1}:
            self.assertTrue(self.mcp(**wrong)["isError"], wrong)
        self.assertEqual(len(self.models.requests), asked)
        own = {"min_confidence_score": 0.5, "confidence": "high", "metadata": right}
        self.assertEqual(self.post(**own)[0], 200)
        self.assert_withheld(self.post(extra_body=right, **right))

    def test_a_request_cannot_weaken_the_minimum_of_a_key_or_node(self):
        of_node, of_keys = map(HttpClient, self.cluster.nodes[1:])
        self.answer(DIVIDED)
        self.assert_withheld(of_node.chat(min_confidence="low"))
        self.answer(MOST)
        body = question(min_confidence="low")
        self.assert_withheld(of_keys.call("POST", CHAT, body, **authorized("strict")))
        self.assertEqual(of_keys.call("POST", CHAT, body, **authorized(KEY))[0], 200)

    def test_a_repeated_request_gets_the_same_error_without_a_round(self):
        self.answer(DIVIDED)
        body = question("Again?", min_confidence="medium")
        first = self.assert_withheld(self.cluster.call("POST", CHAT, body))
        again = self.cluster.call("POST", CHAT, body, X_Stainless_Retry_Count="1")
        self.assertEqual(self.assert_withheld(again)["round_id"], first["round_id"])

    def test_a_withheld_answer_is_no_stored_response(self):
        self.answer(MOST)
        error = self.assert_withheld(self.post("/v1/responses", min_confidence="high"))
        self.cluster.wait_decided(error["round_id"], self.cluster.nodes[:2])
        for client in map(HttpClient, self.cluster.nodes[:2]):
            self.assertEqual(client.call("GET", f"/v1/responses/resp_{error['round_id']}")[0], 404)
        for body in (
            {"previous_response_id": f"resp_{error['round_id']}"},
            {"input": [{"type": "item_reference", "id": f"msg_{error['round_id']}"}]},
        ):
            self.assertRegex(error_code(self.post("/v1/responses", **body)[2]), "_not_found$")
        passed = self.post("/v1/responses", min_confidence="medium")[2]
        self.assertEqual(self.cluster.call("GET", f"/v1/responses/{passed['id']}")[0], 200)
        self.overturn()
        merged = self.post("/v1/responses", model="decent-merge", min_confidence="medium")
        error = self.assert_withheld(merged)
        for round_id in error["round_id"], error["decent"]["later_round"]:
            self.assertEqual(self.cluster.call("GET", f"/v1/responses/resp_{round_id}")[0], 404)

    def test_calls_judgements_and_compaction_ignore_the_minimum(self):
        self.answer(DIVIDED)
        judgement = {"question": "When?", "answers": DIVIDED, "min_confidence": "high"}
        self.assertEqual(self.cluster.call("POST", "/v1/judgements", judgement)[0], 200)
        compact = BODIES["/v1/responses"] | {"min_confidence": "high"}
        of_node = HttpClient(self.cluster.nodes[1])
        self.assertEqual(of_node.call("POST", "/v1/responses/compact", compact)[0], 200)
        self.answer([tool_call("pay", json.dumps({"to": node})) for node in "aab"])
        tools = [{"type": "function", "function": {"name": "pay"}}]
        status, headers, _ = self.post(tools=tools, min_confidence="high")
        self.assertEqual((status, headers["Decent-Confidence"]), (200, "medium"))

    def test_a_route_that_does_not_wait_rejects_a_minimum(self):
        reply = self.cluster.call("POST", "/v1/rounds", question(min_confidence="high"))[2]
        self.assertEqual(error_code(reply), "unsupported_parameter")

    def test_decentctl_and_mcp_return_no_answer(self):
        self.answer(DIVIDED)
        ask = ["ask", "When?", "--min-confidence", "medium", *self.cluster.at()]
        for form in ("--quiet", "--short", "--details"):
            done = decentctl(*ask, form, expect=LOW_CONFIDENCE)
            self.assertEqual(done.stdout, "")
            self.assertIn("1635", done.stderr)
        report = decentctl_json(*ask, expect=LOW_CONFIDENCE)
        self.assertEqual((report["answer"], report["ending"]), (None, "low_confidence"))
        result = self.mcp(min_confidence="medium")
        self.assertEqual((result["isError"], result["structuredContent"]["answer"]), (True, None))
        self.assertTrue(self.mcp(min_confidence="sure")["isError"])
        self.assertFalse(self.mcp(min_confidence="low")["isError"])


class CouncilOfFour(unittest.TestCase):
    def test_decent_auto_asks_all_members_before_the_error(self):
        with Reviewers() as models, HttpCluster(models, n=4) as cluster:
            cluster.start()
            models.first = lambda node: f"Essay {node}. " + "It was long. " * 10
            models.merit, models.noise = lambda _: 18, 0
            ask = {"model": "decent-auto"}
            self.assertEqual(cluster.chat(**ask)[2]["decent"]["confidence"]["asked"], 3)
            error = cluster.chat(**ask, min_confidence="high")[2]["error"]
            self.assertEqual((error["code"], error["confidence"]["asked"]), ("low_confidence", 4))

    def test_two_pairs_disagree_only_if_the_judges_see_a_result(self):
        with Reviewers() as models, HttpCluster(models, n=4) as cluster:
            cluster.start()
            models.first = lambda node: ["Hello!", "Hi!"][node % 2]
            models.merit = lambda _: 18
            for claim, basis in (lambda _: "", "good_scores"), (str, "disagreement"):
                models.claim = claim
                report = cluster.chat()[2]["decent"]
                self.assertEqual(report["confidence"]["basis"], basis)


if __name__ == "__main__":
    unittest.main()
