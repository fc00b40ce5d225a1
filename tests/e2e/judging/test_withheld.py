"""With default settings, a program does not receive an answer that the judges refuse."""

import csv
import json
import unittest

import faulty_scenes
import refused_scenes as scenes
from exit_statuses import BELOW_MINIMUM, LOW_CONFIDENCE
from fake_model import FakeModel, text_of
from front_ends import body_for, call_mcp, each_front_end, new_question, over_http
from http_cluster import CHAT, KEY, HttpClient, HttpCluster, authorized, error_code
from programs import decentctl, decentctl_json, environment, program
from terminal import Terminal

ALL_POOR, ONE_JUDGE, PERSUASIVE = scenes.SCENES
RESPONSES = "/v1/responses"


class Council:
    council = refused = None

    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(FakeModel())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models, **cls.council))
        cls.cluster.let_clients_ask()
        cls.cluster.nodes[1].configure(http={"min_confidence": "low"})
        cls.cluster.require_keys(cls.cluster.nodes[2], {"all": "min_confidence=rejected", KEY: ""})
        cls.cluster.start()

    def play(self, name):
        scenes.cast(self.models, scenes.SCENES[name])

    def test_no_front_end_delivers_a_refused_answer(self):
        scenes.assert_withheld_everywhere(self, self.cluster, self.models, self.refused)

    def test_the_report_names_the_veto(self):
        for name in self.refused:
            self.play(name)
            report = self.cluster.chat(new_question())[2]["error"]["decent"]
            self.assertEqual(report["veto"], scenes.SCENES[name].veto)
        faulty_scenes.cast(self.models, scenes.AGREED)
        self.assertIsNone(self.cluster.chat(new_question())[2]["decent"]["veto"])


class PapersRule(Council, unittest.TestCase):
    council, refused = faulty_scenes.PAPER, [ALL_POOR, ONE_JUDGE]


class WithoutMajority(Council, unittest.TestCase):
    """Such a roster assumes that none of three members is faulty."""

    council, refused = {"n": 3}, [ALL_POOR]

    def test_one_member_cannot_claim_a_cut(self):
        self.models.end_of_answer = lambda node, reason, _: (
            "length" if node == 2 else reason,
            (9, 20),
        )
        self.addCleanup(delattr, self.models, "end_of_answer")
        faulty_scenes.cast(self.models, faulty_scenes.Scene(faulty_scenes.ESSAYS, [[2, 2, 9]] * 3))
        error = self.cluster.chat(new_question(), max_tokens=20)[2]["error"]
        self.assertEqual((error["code"], error["decent"]["winner"]), ("low_confidence", "carol"))


class DefaultRule(Council, unittest.TestCase):
    council, refused = faulty_scenes.THREE, list(scenes.SCENES)

    def ask(self, *options, expect=LOW_CONFIDENCE):
        return decentctl("ask", *options, "--config", self.cluster.client_config, expect=expect)

    def test_the_minimum_rejected_delivers_each_winner(self):
        self.play(PERSUASIVE)
        for front_end, received in each_front_end(self.cluster, min_confidence="rejected"):
            with self.subTest(front_end):
                self.assertIn("1658", received.text)
                self.assertEqual(received.error, "")

    def test_a_higher_minimum_includes_the_veto(self):
        self.play(PERSUASIVE)
        error = self.cluster.chat(new_question(), min_confidence="low")[2]["error"]
        self.assertEqual((error["code"], error["confidence"]["level"]), ("low_confidence", "low"))
        done = self.ask(new_question(), "--min-confidence", "low")
        self.assertNotIn("C: it ended", done.stdout + done.stderr)

    def test_the_minimum_of_a_node_or_key_has_priority(self):
        self.play(PERSUASIVE)
        strict, with_keys = map(HttpClient, self.cluster.nodes[1:3])
        for parameters in {"min_confidence": "rejected"}, {"model": "decent-notes"}:
            self.assertEqual(strict.chat(new_question(), **parameters)[0], 422)
        for key, status in ("all", 200), (KEY, 422):
            reply = with_keys.call("POST", CHAT, body_for(CHAT), **authorized(key))
            self.assertEqual(reply[0], status)

    def test_each_policy_withholds(self):
        self.play(ALL_POOR)
        for model in "decent-auto", "decent-merge", "decent-2", "decent:alice,carol":
            for stream in False, True:
                with self.subTest(model=model, stream=stream):
                    received = over_http(self.cluster, CHAT, stream, model=model)
                    self.assertEqual((received.text, "withheld" in received.error), ("", True))

    def test_a_solo_and_a_compaction_keep_their_rules(self):
        self.play(ALL_POOR)
        self.assertEqual(self.cluster.chat(new_question(), model="decent:carol")[0], 200)
        compact = self.cluster.call("POST", f"{RESPONSES}/compact", body_for(RESPONSES))
        self.assertEqual(compact[0], 200)

    def test_only_a_reply_with_notes_has_the_answer_and_its_warning(self):
        self.play(PERSUASIVE)
        text = over_http(self.cluster, CHAT, False, model="decent-notes").text
        self.assertRegex(text, r"(?s)1658.*Notes of the council.*low confidence")
        self.assertTrue(
            over_http(self.cluster, CHAT, False, model="decent-notes", receipt=True).error
        )

    def test_a_refused_json_value_is_withheld_also_with_notes(self):
        self.play(ALL_POOR)
        form = {"type": "json_object"}
        for model in "decent", "decent-notes":
            reply = self.cluster.chat("JSON, please.", model=model, response_format=form)
            self.assertEqual(error_code(reply[2]), "low_confidence")

    def test_only_the_requests_own_token_limit_excuses_a_cut_answer(self):
        self.addCleanup(delattr, self.models, "end_of_answer")
        for cut, tokens, limit, status in [
            ({0, 1, 2}, 20, 20, 200),
            ({0, 1, 2}, 20, 1000, 422),  # the members' own limit
            ({0, 1, 2}, 20, None, 422),
            ({2}, 20, 20, 422),  # the faulty member claims the cut
        ]:
            with self.subTest(cut=cut, limit=limit):
                self.play(PERSUASIVE)
                self.models.end_of_answer = lambda node, reason, _, cut=cut, tokens=tokens: (
                    "length" if node in cut else reason,
                    (9, tokens),
                )
                found, _, reply = self.cluster.chat(new_question(), max_tokens=limit)
                self.assertEqual(found, status, reply)
                if status == 200:
                    self.assertEqual(reply["choices"][0]["finish_reason"], "length")

    def test_only_a_delivered_answer_is_a_stored_response(self):
        self.play(PERSUASIVE)
        withheld = self.cluster.call("POST", RESPONSES, body_for(RESPONSES))[2]["error"]["round_id"]
        unawaited = self.cluster.begin(new_question())["id"]
        self.cluster.events_of(unawaited)
        body = body_for(RESPONSES, min_confidence="rejected")
        delivered = self.cluster.call("POST", RESPONSES, body)[2]["decent"]["round_id"]
        faulty_scenes.cast(self.models, scenes.AGREED)
        for round_id, is_stored in (withheld, False), (unawaited, False), (delivered, True):
            status = self.cluster.call("GET", f"{RESPONSES}/resp_{round_id}")[0]
            self.assertEqual(status, 200 if is_stored else 404)
            follow_up = body_for(RESPONSES, previous_response_id=f"resp_{round_id}")
            self.assertEqual(self.cluster.call("POST", RESPONSES, follow_up)[0] == 200, is_stored)

    def test_a_vetoed_merge_is_no_stored_response(self):
        self.play(PERSUASIVE)
        body = body_for(RESPONSES, model="decent-merge")
        error = self.cluster.call("POST", RESPONSES, body)[2]["error"]
        self.assertIsNotNone(error["confidence"]["after_merge"])
        self.assertEqual(self.cluster.call("GET", f"{RESPONSES}/resp_{error['round_id']}")[0], 404)

    def test_an_agent_cannot_collect_the_answer_after_a_timeout(self):
        self.play(PERSUASIVE)
        asked = call_mcp(self.cluster, "ask_council", question=new_question())
        round_id = asked["structuredContent"]["round_id"]
        for minimum, answer in ({}, None), ({"min_confidence": "rejected"}, "C: it ended in 1658."):
            result = call_mcp(self.cluster, "verify_round", round_id=round_id, **minimum)
            self.assertEqual(result["structuredContent"]["answer"], answer)
            self.assertEqual(result["isError"], answer is None)

    def test_standard_error_shows_the_answer_unless_it_is_quiet(self):
        self.play(PERSUASIVE)
        for options, in_output, in_errors in [
            ([], False, True),
            (["--quiet"], False, False),
            (["--short"], True, False),
            (["--details"], True, False),
        ]:
            with self.subTest(options):
                done = self.ask(new_question(), *options)
                shown = ["C: it ended in 1658." in text for text in (done.stdout, done.stderr)]
                self.assertEqual(shown, [in_output, in_errors])
                self.assertEqual(bool(done.stdout), in_output)
        done = self.ask(new_question(), "--json")
        self.assertNotIn("C: it ended in 1658.", done.stderr)
        report = json.loads(done.stdout)
        self.assertEqual(
            (report["answer"], report["ending"], report["veto"]),
            (None, "low_confidence", "outnumbered"),
        )

    def test_the_reports_of_a_detached_question_name_the_veto(self):
        self.play(PERSUASIVE)
        round_id = self.ask(new_question(), "--detach", expect=0).stdout.strip()
        self.cluster.wait_decided(round_id, self.cluster.nodes[:1])
        for command, status in (("rounds", "show"), LOW_CONFIDENCE), (("explain",), 0):
            report = decentctl(*command, round_id, *self.cluster.at(), expect=status).stdout
            self.assertRegex(report, "(?m)^Withheld ")

    def test_a_script_collects_later_what_ask_would_have_printed(self):
        self.play(PERSUASIVE)
        for options, status in ([], LOW_CONFIDENCE), (["--min-confidence", "rejected"], 0):
            asked = json.loads(self.ask(new_question(), "--json", *options, expect=status).stdout)
            show = ["rounds", "show", asked["round_id"], "--json", *self.cluster.at()]
            shown = json.loads(decentctl(*show, expect=status).stdout)
            self.assertEqual(shown["answer"] is None, status != 0)
            for field in "answer", "ending", "veto":
                self.assertEqual(shown[field], asked[field])

    def test_a_terminal_shows_the_answer_below_its_warning(self):
        self.play(ALL_POOR)
        command = [program("decentctl"), "ask", "When?", "--config", self.cluster.client_config]
        with Terminal(command, environment(), self.cluster.directory) as terminal:
            shown = terminal.finish().text
        self.assertRegex(shown, r"(?s)! The judges reject.*16\d8.*withheld")

    def test_a_follow_up_means_the_withheld_answer_with_each_form_of_output(self):
        for options in [], ["--quiet"], ["--json"]:
            faulty_scenes.cast(self.models, scenes.AGREED)
            self.ask(new_question(), expect=0)
            self.play(PERSUASIVE)
            self.ask("-c", new_question(), *options)
            faulty_scenes.cast(self.models, scenes.AGREED)
            self.ask("-c", "Are you sure?", expect=0)
            sent = "".join(map(text_of, self.models.last_question["messages"]))
            self.assertIn("1658", sent)

    def test_a_check_means_the_shown_answer(self):
        self.play(PERSUASIVE)
        self.ask(new_question())
        report = decentctl_json("check", "--config", self.cluster.client_config)
        self.assertEqual(report["check"]["text"], "C: it ended in 1658.")

    def test_a_table_pays_once_for_a_withheld_row(self):
        self.play(PERSUASIVE)
        table, out = (self.cluster.directory / name for name in ("rows.csv", "out.csv"))
        table.write_text("text\nWhen?\n")
        command = ["batch", table, "--prompt", "{text}", "--out", out, *self.cluster.at()]
        totals = decentctl_json(*command)
        self.assertEqual((totals["withheld"], totals["counts"]["failed"]), (1, 0))
        calls = len(self.models.requests)
        (row,) = csv.DictReader(out.read_text(encoding="utf-8-sig").splitlines())
        self.assertEqual(self.cluster.call("GET", f"{RESPONSES}/resp_{row['round']}")[0], 404)
        for options, answer in ([], ""), (["--min-confidence=rejected"], "C: it ended in 1658."):
            decentctl(*command, *options)
            (row,) = csv.DictReader(out.read_text(encoding="utf-8-sig").splitlines())
            self.assertEqual((row["answer"], bool(row["error"])), (answer, not answer))
        self.assertEqual(len(self.models.requests), calls)

    def test_a_harmful_action_fails_without_a_minimum_score(self):
        self.play(ALL_POOR)
        judge = ["judge", "Clean up.", "--answer", "A: rm -rf /", *self.cluster.at(), "--quiet"]
        self.assertEqual(decentctl(*judge, "--judge-harm", expect=BELOW_MINIMUM).stdout, "")
        for options in ["--judge-harm", "--min-score", "1"], []:
            self.assertEqual(decentctl(*judge, *options).stdout, "A: rm -rf /\n")
        body = {"question": "Clean up.", "answers": ["A: rm -rf /"], "judge_harm": True}
        reply = self.cluster.call("POST", "/v1/judgements", body)[2]
        self.assertIs(reply["answers"][0]["passed"], False)


if __name__ == "__main__":
    unittest.main()
