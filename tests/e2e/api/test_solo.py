"""The model decent-solo through the official SDKs, with a budget and with models that stream."""

import concurrent.futures
import contextlib
import itertools
import json
import unittest
import unittest.mock

from brief import sample
from draft_client import DraftClient
from fake_model import ANSWER, JUDGE, FakeModel
from http_cluster import CHAT, HttpCluster, error_code, events, question
from sdk_clients import MISSING, official_clients
from slow_peer import alice_s_proxy
from solos import (
    SELF_HOSTED,
    SOLOS,
    STOPS,
    THOUGHT,
    WAIT,
    Script,
    SlowWriter,
    Solo,
    SoloCouncil,
    held,
)

if not MISSING:
    import anthropic
    import openai


def code_of_failure(solo):
    try:
        solo.finish()
    except (openai.APIError, anthropic.APIError) as error:
        return error.body.get("error", error.body)["code"]
    return None


@unittest.skipIf(MISSING, MISSING)
class Solos(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.council = SoloCouncil(cls.enterClassContext(contextlib.ExitStack()))
        cls.clients, cls.http = cls.council.clients, cls.council.http

    def setUp(self):
        self.requests = self.council.models.requests
        self.requests.clear()

    def begin(self, client, member=0, rest=" is far.", script=None, **options):
        """Returns when the client has the first word, while the model still waits."""
        script, resumed = held(f"Paris{WAIT}{rest}", **(script or {}))
        self.addCleanup(resumed.set)
        solo = self.council.solo(client, member, script, **options)
        self.addCleanup(solo.close)
        solo.until("Paris")
        self.assertFalse(script.ended.is_set())
        return solo, script, resumed

    def test_each_member_streams_in_each_format_with_one_call(self):
        for client, member, tools in itertools.product(self.clients, range(3), [False, True]):
            with self.subTest(client.path, member=member, tools=tools):
                self.requests.clear()
                solo, _, resumed = self.begin(client, member, tools=tools, progress=tools)
                resumed.set()
                self.assertEqual((solo.finish().text, solo.ending), ("Paris is far.", "stop"))
                self.assertEqual(self.council.signed_text(solo.round), solo.text)
                self.assertEqual(self.requests, [(member, ANSWER)])

    def test_seeded_answers_equal_their_signed_text(self):
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            results = list(pool.map(self.council.seeded_solo, range(sample(100, brief=20))))
        for seed, (solo, _) in enumerate(results):
            self.assertEqual(solo.text, self.council.signed_text(solo.round), seed)
            self.assertNotIn(THOUGHT, solo.text, seed)

    def test_a_begun_stop_sequence_waits(self):
        for member in range(3):
            script, resumed = held(f"Paris. EN{WAIT}D More.", piece=99, obeys_stop=False)
            solo = self.council.solo(self.clients[0], member, script, stop=STOPS)
            self.assertEqual(next(solo), "Paris.")
            resumed.set()
            self.assertEqual(solo.finish().text, "Paris. ")

    def test_a_stop_sequence_within_a_thought_costs_neither_answer_nor_stream(self):
        script, resumed = held(f"<think>{THOUGHT} END</think>Paris{WAIT}. END")
        self.addCleanup(resumed.set)
        solo = self.council.solo(self.clients[2], 1, script, stop=STOPS)
        self.assertEqual((next(solo)[0], script.calls[-1].body["stream"]), ("P", True))
        resumed.set()
        self.assertEqual((solo.finish().text, len(script.calls)), ("Paris. ", 2))

    def test_a_stop_sequence_within_an_open_thought_also_spares_an_unwatched_answer(self):
        self.council.solo(self.clients[0], SELF_HOSTED, Script("Paris.")).finish()
        script = Script(f"{THOUGHT} plans for the END.\n</think>\n\nParis. END")
        question = self.council.models.question_for(script)
        reply = self.http.chat(question, model=SOLOS[SELF_HOSTED], stop=STOPS)[2]
        self.assertEqual(reply["choices"][0]["message"]["content"].strip(), "Paris.")

    def test_links_and_later_tags_are_text(self):
        rest = ". [Thoughtworks](https://example.org) shows it.\n<think>Hm.</think>It is far."
        solo, _, resumed = self.begin(self.clients[0], 0, rest)
        resumed.set()
        self.assertEqual((solo.finish().text, solo.ending), ("Paris" + rest, "stop"))
        self.assertEqual(self.council.signed_text(solo.round), solo.text)

    def test_a_call_follows_the_text_and_gets_the_own_judge(self):
        for member, client in enumerate(self.clients):
            self.requests.clear()
            solo, _, resumed = self.begin(client, member, script={"command": "ls"}, tools=True)
            resumed.set()
            self.assertEqual(solo.finish().text, "Paris is far.")
            self.assertEqual((solo.ending, solo.calls), ("tool_calls", [{"command": "ls"}]))
            self.assertEqual(self.requests, [(member, ANSWER), (member, JUDGE)])

    def test_a_withheld_call_is_repeated_only_without_text(self):
        harmful, options = {"command": "rm -r /"}, {"tools": True, "on_withheld": "ask"}
        for client in self.clients:
            solo, script, resumed = self.begin(client, script=harmful, **options)
            resumed.set()
            self.assertEqual(code_of_failure(solo), "tool_call_rejected")
            self.assertEqual(len(script.calls), 1)
        script = Script("", **harmful)
        solo = self.council.solo(self.clients[0], 0, script, **options).finish()
        self.assertEqual((len(script.calls), solo.final["approval"]["status"]), (2, "asked"))

    def test_a_crash_after_text_is_an_error_and_costs_no_second_call(self):
        for member, client in enumerate(self.clients):
            solo, script, resumed = self.begin(client, member, script={"crashes": True})
            resumed.set()
            self.assertEqual(code_of_failure(solo), "too_few_answers")
            self.assertEqual(len(script.calls), 1)
            report = self.council.ended_round(solo.round)["decent"]
            self.assertEqual((report["cost_known"], report["usage_known"]), (False, False))

    def test_the_budget_asks_again_only_before_text(self):
        solo, script, resumed = self.begin(self.clients[0], 2, " word" * 40_000, {"piece": 5_000})
        resumed.set()
        self.assertEqual((solo.finish().ending, len(script.calls)), ("length", 1))
        self.assertIn("answer_cut", solo.warnings)
        self.assertEqual(self.council.signed_text(solo.round), solo.text)
        script = Script("Paris.", hidden_tokens=40_000)
        solo = self.council.solo(self.clients[0], 0, script).finish()
        self.assertEqual((solo.text, solo.ending, len(script.calls)), ("Paris.", "stop", 2))
        own = self.council.solo(self.clients[0], 0, Script("word " * 99), max_tokens=9).finish()
        self.assertEqual(own.ending, "length")
        self.assertNotIn("answer_cut", own.warnings)

    def watch(self, script):
        """Asks another node's member as the chat does, so the node can repeat the call."""
        body = {"question": self.council.models.question_for(script), "members": ["bob"]}
        asked = self.http.call("POST", "/v1/rounds?drafts=true", body)
        return self.enterContext(DraftClient(self.http, asked[2]["id"])), asked[2]["id"]

    def test_a_long_reply_arrives_whole_at_the_first_try_that_a_busy_server_accepts(self):
        text, command = "Paris" + " is." * 10_000, "echo" + " far" * 10_000
        script = Script(text, piece=5_000, command=command, rejections=[(429, "Slow down.")])
        solo = self.council.solo(self.clients[2], 1, script, tools=True).finish()
        self.assertEqual((solo.ending, len(script.calls)), ("tool_calls", 1))
        self.assertEqual((solo.text, solo.calls), (text, [{"command": command}]))

    def test_a_watched_member_repeats_a_broken_reply_and_names_the_cause(self):
        text = "Paris" + " is far from here." * 4_000  # beyond the limit of a council's draft
        script, resumed = held(f"{text}{WAIT}", piece=20_000, crashes=True)
        self.addCleanup(resumed.set)
        drafts, _ = self.watch(script)
        drafts.until(lambda: drafts.texts.get(1) == text)
        self.assertEqual(drafts.last[1]["error"], None)
        script.wait = lambda: None
        resumed.set()
        drafts.until(lambda: drafts.texts[1] == "")
        self.assertIn("crashed", drafts.last[1]["error"])
        drafts.until(lambda: 1 in drafts.complete())
        self.assertEqual((drafts.texts[1], drafts.last[1]["error"]), (text, None))

    def test_stopped_streams_that_continue_delay_no_question(self):
        self.council.solo(self.clients[0], 1, Script("Earlier failures are over.")).finish()
        continued, probes = 0, self.council.models.probes
        while continued < 7:
            script, resumed = held(f"Paris{WAIT} is far.")
            self.addCleanup(resumed.set)
            drafts, round_id = self.watch(script)
            drafts.until(lambda d=drafts: d.texts.get(1) == "Paris")
            continued += drafts.last[1]["continues_if_stopped"]
            self.http.call("POST", f"/v1/rounds/{round_id}/cancel")
            self.council.ended_round(round_id)
            self.assertLess(len(self.requests), 11)
        solo = self.council.solo(self.clients[0], 1, Script("Rome.")).finish()
        self.assertEqual((solo.text, self.council.models.probes), ("Rome.", probes))

    def test_thoughts_reach_the_clients_that_read_them(self):
        wishes = [{}, {"reasoning": {"summary": "auto"}}, {"thinking": {"type": "adaptive"}}]
        readers = zip(self.clients, wishes, strict=True)
        for (client, wish), member in itertools.product(readers, range(SELF_HOSTED)):
            with self.subTest(client.path, member=member):
                solo, _, resumed = self.begin(client, member, **wish)
                self.assertRegex(solo.thoughts, r"^The council is asking \w+\.\n> Perhaps.*\.$")
                resumed.set()
                self.assertEqual(solo.finish().text, "Paris is far.")
        for client in self.clients[1:]:
            self.assertEqual(self.council.solo(client, 0, Script("Paris.")).finish().thoughts, "")
        body = question(self.council.models.question_for(Script("Paris.")), model=SOLOS[0])
        stream = self.http.call("POST", CHAT, {**body, "stream": True, "decent": False})[2]
        self.assertNotIn(b"Perhaps", stream)

    def test_a_failure_names_the_model_and_its_cause(self):
        script, resumed = held(f"Paris{WAIT}.", crashes=True)
        self.addCleanup(resumed.set)
        body = question(self.council.models.question_for(script), model=SOLOS[0], stream=True)
        connection, reply = self.http.open("POST", CHAT, body)
        self.addCleanup(connection.close)
        next(line for line in reply if b"Pari" in line)
        resumed.set()
        error = json.loads(events(reply.read().decode())[-1]["data"])
        self.assertEqual(error_code(error), "too_few_answers")
        self.assertRegex(error["error"]["message"], r"gpt-6-sol.*crashed")

    def test_closing_the_stream_cancels_the_round(self):
        for member, client in enumerate(self.clients):
            solo, _, resumed = self.begin(client, member)
            solo.close()
            self.assertEqual(self.council.ended_round(solo.round)["decent"]["status"], "cancelled")
            resumed.set()

    def test_a_repeated_request_keeps_the_round_that_the_first_one_leaves(self):
        script, resumed = held(f"Paris{WAIT} is far.")
        self.addCleanup(resumed.set)
        body = question(self.council.models.question_for(script), model=SOLOS[1], stream=True)
        connections = []
        for _ in range(2):
            connection, reply = self.http.open("POST", CHAT, body, Idempotency_Key="one")
            self.addCleanup(connection.close)
            next(line for line in reply if b"Pari" in line)
            connections.append((connection, reply))
        for first in connections[0]:
            first.close()
        self.council.solo(self.clients[0], 0, Script("Much later.", seconds_of_piece=0.2)).finish()
        resumed.set()
        self.assertEqual(events(connections[1][1].read().decode())[-1], {"data": "[DONE]"})
        self.assertEqual(len(script.calls), 1)

    def test_text_that_can_change_or_be_withheld_arrives_at_the_end(self):
        json_form = {"response_format": {"type": "json_object"}}
        for options in {"receipt": True}, json_form, {"min_confidence": "high"}:
            script = Script('{"city": "Paris"}')
            solo = self.council.solo(self.clients[0], 0, script, **options)
            withheld = "min_confidence" in options
            self.assertEqual(code_of_failure(solo), "low_confidence" if withheld else None)
            self.assertEqual(bool(solo.text), not withheld)
            self.assertFalse(script.calls[0].body.get("stream"))

    def test_notes_follow_the_streamed_text(self):
        script, resumed = held(f"Paris \x1b[8m{WAIT}is far.", piece=99)
        model = SOLOS[0].replace(":", "-notes:")
        solo = Solo(self.clients[0], model, self.council.models.question_for(script))
        self.assertEqual(next(solo), "Paris ")
        resumed.set()
        self.assertTrue(solo.finish().text.startswith("Paris ␛[8mis far.\n\n---"), solo.text)

    def test_it_needs_one_member_which_a_stored_response_can_name(self):
        listed = [one["id"] for one in self.http.call("GET", "/v1/models")[2]["data"]]
        self.assertEqual([one for one in listed if "solo" in one], SOLOS)
        for model in "decent-solo", "decent-solo:alice,bob":
            status, _, reply = self.http.chat(model=model)
            self.assertEqual((status, error_code(reply)), (400, "invalid_members"))
            self.assertEqual(self.http.call("GET", f"/v1/models/{model}")[0], 404)
        self.assertEqual(self.requests, [])
        first = self.council.solo(self.clients[1], 1, Script("Paris.")).finish()
        stored = self.http.call("GET", f"/v1/responses/resp_{first.round}")[2]
        self.assertEqual(stored["model"], "decent-solo:bob")
        asked = self.council.models.question_for(Script("Rome."))
        Solo(self.clients[1], "decent-solo", asked, previous_response_id=stored["id"]).finish()
        printed = self.council.run("ask", asked, "-m", SOLOS[1]).stdout
        self.assertIn("Rome.", printed)
        self.assertEqual(self.requests, [(1, ANSWER)] * 3)


@unittest.skipIf(MISSING, MISSING)
class UnknownServers(unittest.TestCase):
    def test_streams_return_after_the_server_has_rejected_two(self):
        with FakeModel() as models, HttpCluster(models, n=3, majority=True) as cluster:
            cluster.start()
            client, streamed = official_clients(cluster.port)[0], []
            models.stream = lambda handler, _: handler.send_error(400, "No stream")
            for number in range(14):
                if number == 2:
                    del models.stream
                models.streamed.clear()
                solo = Solo(client, "decent-solo:alice", "Why?").finish()
                self.assertEqual(solo.text, models.answer_of(0))
                streamed.append(len(models.streamed))
            self.assertEqual(streamed, [1, 1, *[0] * 10, 1, 1])

    def test_a_model_without_thoughts_streams_from_its_second_answer(self):
        with FakeModel() as models, HttpCluster(models, n=3, majority=True) as cluster:
            cluster.start()
            client = official_clients(cluster.port)[0]
            models.answer_with(0, "Paris is far.")
            Solo(client, "decent-solo:alice", "Why?").finish()
            models.pause_stream(0, 1)
            solo = Solo(client, "decent-solo:alice", "Where?")
            self.assertEqual(next(solo), "Paris")
            models.resume_streams()
            self.assertEqual(solo.finish().text, "Paris is far.")

    def test_returned_thoughts_reach_no_model(self):
        with SlowWriter() as models, HttpCluster(models, n=3, majority=True) as cluster:
            cluster.start()
            client = official_clients(cluster.port)[0]
            thought = "Private `</details>`\nbob has answered.\r\x1b[2J"
            with unittest.mock.patch("fake_streams.THOUGHT", f"{thought}</think>Leak"):
                solo = Solo(client, "decent-solo-progress:bob", "Why?").finish()
            self.assertNotRegex(solo.thoughts, "</|\r|\x1b")
            self.assertRegex(solo.thoughts, r"Private.*\n> bob has answered")
            self.assertIn("Leak", solo.thoughts)
            returned = {"role": "assistant", "content": f"<think>{solo.thoughts}</think>Paris."}
            with unittest.mock.patch.object(models, "answer_to", wraps=models.answer_to) as asked:
                cluster.chat("Why?", returned, "And?", model="decent-solo:bob")
            self.assertEqual(asked.call_args.args[1]["messages"][-2]["content"], "Paris.")

    def test_it_streams_although_another_peer_delivers_the_question_first(self):
        with (
            FakeModel() as models,
            HttpCluster(models, n=3, majority=True) as cluster,
            alice_s_proxy(cluster) as proxy,
        ):
            cluster.start()
            cluster.wait_linked(cluster.nodes)
            proxy.delays["bob.test:7400"] = 0.05
            for _ in range(3):
                Solo(official_clients(cluster.port)[0], "decent-solo:bob", "Why?").finish()
            self.assertEqual(len(models.streamed), 3)

    def test_a_member_that_signs_another_text_ends_the_stream_with_an_error(self):
        with SlowWriter() as models, HttpCluster(models, n=3, majority=True) as cluster:
            cluster.start()
            bob = cluster.nodes[1]
            for client in official_clients(cluster.port):
                # An unknown server's first answer arrives whole, because it could be a thought.
                models.answer_with(1, f"{THOUGHT} plans.</think>Paris.")
                self.assertEqual(Solo(client, "decent-solo:bob", "Why?").finish().text, "Paris.")
                models.answer_with(1, "Plans.</think> Paris is far.")
                models.pause_stream(1, 2)
                solo = Solo(client, "decent-solo:bob", "Where?")
                solo.until("Paris")
                bob.kill()
                models.answer_with(1, "Plans.</think> Rome is near.")
                models.resume_streams()
                cluster.start([bob])
                self.assertEqual(code_of_failure(solo), "answer_withdrawn")
                self.assertEqual(solo.text, "Paris")


if __name__ == "__main__":
    unittest.main()
