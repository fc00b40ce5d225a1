"""What providers' caches read and bill. tools/bench/caches.py measures longer work."""

import contextlib
import json
import unittest

from caching_providers import (
    CLAUDE,
    GPT,
    GROK,
    MINUTE,
    ROUTED_GPT,
    CachingCouncil,
    ratio,
    words,
)
from fake_model import ANSWER, JUDGE, FakeModel, text_of, tool_call
from faked_clock import why_no_clock
from hook_events import TASK, InstalledHook, claude_row, claude_step, lines
from http_cluster import HttpCluster
from programs import wait_until

TOKENS = 3_000
SHORT = ["max_tokens: 400"]  # so that the prompt makes up most of a reserved cost
TOOLS = [{"type": "function", "function": {"name": "now"}}]
STEP = [tool_call("now", "{}"), {"role": "tool", "tool_call_id": "call_1", "content": "Noon."}]
REPLY = {"role": "assistant", "content": "Fine."}


class FourProviders(unittest.TestCase):
    names = (GPT, CLAUDE, ROUTED_GPT, GROK)

    @classmethod
    def setUpClass(cls):
        cls.council = CachingCouncil(cls.enterClassContext(contextlib.ExitStack()), cls.names)

    def check_read(self, charges, tokens, kinds=(ANSWER, JUDGE)):
        read = {(name, kind): charges[name, kind][-1].read for name in self.names for kind in kinds}
        self.assertGreaterEqual(min(read.values()), tokens, read)

    def test_the_second_turn_reads_the_document(self):
        with self.council.charged() as charges:
            self.council.converse(TOKENS, 2)
        self.check_read(charges, TOKENS)
        for node in self.council.cluster.nodes:
            self.assertAlmostEqual(*self.council.counted_and_billed(node), places=3)

    def test_a_check_and_a_follow_up_read_the_document_of_a_solo(self):
        with self.council.charged() as charges:
            self.council.converse(TOKENS, 2, options=["-m", "decent-solo:bob"])
            self.council.check()
        self.assertEqual([one.read >= TOKENS for one in charges[CLAUDE, ANSWER]], [0, 1, 1])

    def test_a_question_without_a_follow_up_writes_nothing(self):
        with self.council.charged() as charges:
            self.council.ask(words(1_500))
            self.council.ask(words(TOKENS, "private"), "--no-history")
            self.council.chat(words(TOKENS, "once"))
        self.assertEqual(len(charges), 8)
        self.assertEqual({one.written for own in charges.values() for one in own}, {0})

    def test_rows_read_their_common_instructions(self):
        for flag in "--prompt", "--system":
            with self.subTest(flag), self.council.charged() as charges:
                # A request finds only what an earlier reply has stored, so later rows must wait.
                self.council.label(8, TOKENS, "--concurrency=2", flag=flag)
            for name in self.names:
                for kind in ANSWER, JUDGE:
                    read = max(one.read for one in charges[name, kind])
                    self.assertGreater(read, 0.9 * TOKENS, (flag, name, kind))

    def test_a_judge_reads_the_earlier_steps_after_many_steps_without_it(self):
        with self.council.charged() as charges:
            for steps in 1, 30:
                self.council.chat(words(TOKENS, "task"), *STEP * steps, tools=TOOLS)
        self.check_read(charges, TOKENS)

    def test_the_hook_reads_all_steps_of_its_previous_call(self):
        hook = InstalledHook(self.council.folder / "home", *self.council.cluster.at())
        transcript = lines(claude_row("user", TASK + words(1_000)))
        with self.council.charged() as charges:
            for call in range(2):
                transcript += "".join(
                    claude_step(f"{call}{i}", "ls", words(30, i)) for i in range(12)
                )
                hook.transcript.write_text(transcript)
                hook.send("Bash", {"command": f"make test{call}"})
        self.check_read(charges, charges[GPT, JUDGE][0].prompt - 500, [JUDGE])

    def test_each_conversation_has_one_routing_key(self):
        with self.council.charged() as charges:
            self.council.chat("Why?")
            self.council.chat("Why?", REPLY, "And then?")
            self.council.chat("How?")
        for kind in ANSWER, JUDGE:
            first, second, other = (one.body["session_id"] for one in charges[ROUTED_GPT, kind])
            self.assertEqual(first, second)
            self.assertNotEqual(first, other)


@unittest.skipIf(why_no_clock(), why_no_clock())
class OneProvider(unittest.TestCase):
    def start(self, name, **how):
        return CachingCouncil(self.enterContext(contextlib.ExitStack()), [name], **how)

    def reserved_for(self, council, *arguments):
        """Asks, and returns the cost that the node counts while the answer's request is open."""

        def counted():
            return council.cluster.call("GET", "/v1/usage")[2]["today"]["cost_usd"]

        before = counted()
        council.models.hold(0, ANSWER)
        asking = council.cluster.ask_in_background(arguments[0], options=arguments[1:])
        council.models.wait_for_held(0, ANSWER)
        reserved = wait_until(lambda: counted() - before, "the node counts the request")
        council.models.release()
        asking.result()
        return reserved

    def test_after_a_pause_claude_gets_a_cache_of_an_hour(self):
        council = self.start(CLAUDE, skips_pauses=True)
        with council.charged() as charges:
            council.converse(4 * TOKENS, 5, pause=6 * MINUTE)
        answers = charges[CLAUDE, ANSWER]
        self.assertEqual([one.written_long > 0 for one in answers], [0, 1, 1, 1, 1])
        self.assertLess(ratio(answers), 0.8)
        self.assertAlmostEqual(*council.counted_and_billed(council.cluster.nodes[0]), places=3)

    def test_a_budget_reserves_the_price_of_the_long_cache(self):
        budget = {"max_cost_usd_per_day": 5}
        council = self.start(CLAUDE, settings=SHORT, spending=budget, skips_pauses=True)
        first = self.reserved_for(council, words(20_000))
        council.skip(6 * MINUTE)
        self.assertGreater(self.reserved_for(council, "And?", "--continue"), 1.5 * first)

    def test_a_tight_budget_prefers_the_short_cache_to_no_answer(self):
        council = self.start(CLAUDE, spending={"max_cost_usd_per_day": 0.13}, skips_pauses=True)
        with council.charged() as charges:
            council.converse(20_000, 2, pause=6 * MINUTE, options=["-m", "decent-solo:alice"])
        self.assertEqual([one.written_long for one in charges[CLAUDE, ANSWER]], [0, 0])
        self.assertLessEqual(council.counted_and_billed(council.cluster.nodes[0])[1], 0.13)
        (row,) = council.cluster.nodes[0].read("/v1/usage")["members"]
        self.assertEqual(row["refused"], 0)

    def test_the_reported_tier_sets_the_price_and_the_next_reservation(self):
        council = self.start(
            GPT, settings=SHORT, spending={"max_cost_usd_per_day": 5}
        )
        reserved = []
        for tier in "flex", "priority", "priority":
            council.models.tier = tier
            reserved.append(self.reserved_for(council, words(TOKENS, len(reserved))))
            self.assertAlmostEqual(*council.counted_and_billed(council.cluster.nodes[0]), places=4)
        self.assertAlmostEqual(reserved[2] / reserved[1], 2, delta=0.1)

    def test_a_server_that_rejects_a_hint_still_answers(self):
        hints = {
            GPT: ["prompt_cache_options", "prompt_cache_breakpoint"],
            CLAUDE: ["ttl", "cache_control"],
            ROUTED_GPT: ["session_id", "prompt_cache_options", "prompt_cache_breakpoint"],
            GROK: ["x-grok-conv-id"],
        }
        for name, fields in hints.items():
            with contextlib.ExitStack() as stack:
                council = CachingCouncil(stack, [name], skips_pauses=True)
                for field in fields:
                    for message in "Bad request.", f"Unknown parameter: '{field}'.":
                        with self.subTest(name=name, message=message, field=field):
                            self.check_rejection(council, field, message)

    def check_rejection(self, council, field, message):
        def objection(body, headers):
            if field in headers or f'"{field}":' in json.dumps(body):
                return {"message": message, "type": "invalid_request_error"}
            return None

        council.models.objection, council.models.rejected = objection, []
        messages = [words(TOKENS, field + message)]
        for _ in range(2):
            messages += [REPLY, "Go on."]
            report = council.chat(*messages)["decent"]
            self.assertEqual((report["answers"]["received"], report["sheets"]["received"]), (1, 1))
            council.skip(6 * MINUTE)
        self.assertTrue(council.models.rejected)


class LocalJudge(FakeModel):
    """Its chat template can require alternating roles, as that of Gemma 3 does."""

    alternates = False

    def _answer(self, handler, request, match):
        roles = " ".join(message["role"] for message in request["messages"])
        if self.alternates and "user user" in roles:
            error = {"code": 500, "message": "Conversation roles must alternate user/assistant"}
            self._reply(handler, 500, {"error": error})
        else:
            super()._answer(handler, request, match)


class SlidingWindow(unittest.TestCase):
    def test_a_judge_of_llama_cpp_gets_a_message_for_each_turn(self):
        models = self.enterContext(LocalJudge())
        cluster = self.enterContext(HttpCluster(["model: llamacpp/default"], n=1))
        cluster.nodes[0].daemon_environment = {"LLAMACPP_BASE_URL": models.url_of(0)}
        cluster.start()

        def judged(*messages):
            self.assertEqual(cluster.chat(*messages)[2]["decent"]["sheets"]["received"], 1)
            return list(map(text_of, models.last_bodies[0, JUDGE]["messages"]))

        self.assertEqual(len(judged("Why?")), 2)
        before = judged("Why?", REPLY, "And?")
        after = judged("Why?", REPLY, "And?", REPLY, "Then?")
        self.assertEqual((len(before), before[:-1]), (5, after[:4]))
        models.alternates = True
        self.assertEqual(len(judged("Why?", REPLY, "And?")), 2)
