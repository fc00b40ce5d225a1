#!/usr/bin/env python3
"""Runs the real Claude Code and Codex against a council that refuses an answer, or fails.

Needs root for its own network. DECENTD_BIN is the folder of the programs. Arguments are those of
unittest.
"""

import json
import pathlib
import re
import shlex
import sys
import tempfile
import types
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "harness"))

from agent_client import MANUAL, MEMBERS, RIGHTS, TASK, claude_recipe, run_agent
from agent_hooks import run_without_network
from fake_model import ANSWER, text_of, tool_call, verdict
from http_cluster import HttpClient
from picture_files import png
from solos import SlowWriter
from up_home import Home

POOR, DONE, GO_ON = "A poor text.", "All work is done.", "Go on."
ASKS_FOR_SUMMARY = re.compile("detailed summary of the conversation|CONTEXT CHECKPOINT COMPACTION")


class Council(SlowWriter):
    """Makes `call` three times, and then answers. Until the user sends GO_ON, the models reply with
    the message `first`, or fail with the words `failure`. The judges reject POOR, which is also
    each of the first `poor_summaries`. After its second call, the conversation fills the agent's
    context with `full`, and exceeds that of the models with `too_long`."""

    def reset(self):
        super().reset()
        self.call = self.first = self.failure = None
        self.poor_summaries, self.full, self.too_long = 0, False, False
        self.calls = self.summaries = 0
        self.prompt_tokens, self.observe = self.count_tokens, self.choose_failure
        self.before_answer = lambda: None

    def count_tokens(self, messages):
        is_full = self.full and self.calls == 2 and self.summaries <= self.poor_summaries
        return 990_000 if is_full else len(json.dumps(messages)) // 4

    def choose_failure(self, node, kind, request, _):
        self.recover()
        if kind != ANSWER or asks_for_summary(request):
            return
        if self.too_long and self.calls == 2 and not self.summaries:
            self.fail(node, kind, "prompt is too long")
        if self.failure and is_first_turn(request):
            self.fail(node, kind, self.failure)

    def answer_to(self, node, request):
        if asks_for_summary(request):
            self.summaries += 1
            text = POOR if self.summaries <= self.poor_summaries else f"The task: {TASK}"
            return {"role": "assistant", "content": text}
        if self.call and self.calls < 3:
            self.calls += 1
            return tool_call(self.call[0], json.dumps(self.call[1]))
        if self.first and is_first_turn(request):
            self.before_answer()
            return self.first
        return {"role": "assistant", "content": DONE}

    def verdict_of(self, node, schema, prompt):
        return verdict(schema, prompt, lambda text: 2 if POOR in text else 18)


def asks_for_summary(request):
    return ASKS_FOR_SUMMARY.search(text_of(request["messages"][-1]))


def is_first_turn(request):
    return not any(GO_ON in text_of(one) for one in request["messages"] if one["role"] == "user")


class Agent:
    """`recipe` starts the agent, `FIRST` gives it a task, and `NEXT` continues its conversation.
    `TOOL` is the name of its shell, and that of the argument. An outage costs `ATTEMPTS` rounds."""

    TOOL = FIRST = NEXT = ATTEMPTS = None

    def setUp(self):
        self.home = Home(self, models=Council)
        self.home.use_gemini()
        self.url = self.home.up(*MEMBERS, "--no-test")["base_url"].removesuffix("/v1")
        self.node = HttpClient(types.SimpleNamespace(http=self.url))
        self.model = self.home.servers[0]

    def script(self, **fields):
        for server in self.home.servers:
            server.reset()
            vars(server).update(fields)

    def shell(self, command):
        name, argument = self.TOOL
        return name, {argument: command}

    def poor_call(self):
        name, arguments = self.shell(f"echo {POOR}")
        return tool_call(name, json.dumps(arguments))

    def rounds(self):
        return self.node.call("GET", "/v1/rounds?limit=100")[2]["data"]

    def run_turns(self, *turns, model="decent"):
        """Returns the output of each turn, also that of standard error."""
        prepare, command = self.recipe()
        lines = [
            f"{command} {shlex.join([*words, '--model', model])} 2>&1; echo ====" for words in turns
        ]
        output = run_agent("\n".join([prepare, *lines, "true"]), self.url)
        return output.split("====")[:-1]

    def check_error(self, message, rounds, first=None, model="decent"):
        """The first turn shows the message after so many rounds, and the next turn succeeds."""
        before = len(self.rounds())
        failed, continued = self.run_turns(first or self.FIRST, self.NEXT, model=model)
        self.assertRegex(failed, message)
        self.assertNotIn(POOR, failed)
        self.assertIn(DONE, continued)
        self.assertEqual(len(self.rounds()) - before, rounds + 1)

    def test_a_withheld_answer_costs_one_round(self):
        self.script(first={"role": "assistant", "content": POOR})
        for model in "decent", "decent-progress":
            with self.subTest(model):
                self.check_error(r"answer is withheld.*decentctl explain \w{8}", 1, model=model)

    def test_a_rejected_call_costs_two_rounds(self):
        self.script(first=self.poor_call())
        for model in "decent", "decent-progress":
            with self.subTest(model):
                self.check_error("the tool call is withheld", 2, model=model)

    def test_a_rejected_call_after_streamed_text_costs_one_round(self):
        self.script(first=self.poor_call() | {"content": "I will look at the files first."})
        self.check_error("the tool call is withheld", 1, model="decent-solo:gpt-6.1-sol")

    def test_a_cancelled_question_costs_one_round(self):
        def cancel():
            self.node.call("POST", f"/v1/rounds/{self.rounds()[0]['id']}/cancel")

        self.script(first={"role": "assistant", "content": DONE}, before_answer=cancel)
        self.check_error("the question was cancelled", 1)

    def test_an_outage_is_retried(self):
        self.script(failure="the model is down")
        self.check_error("the round failed", self.ATTEMPTS)

    def test_the_task_goes_on_after_a_withheld_summary(self):
        self.script(call=self.shell("echo work"), full=True, poor_summaries=1)
        self.assertIn(DONE, self.run_turns(self.FIRST, self.NEXT)[-1])
        self.assertGreaterEqual(self.model.summaries, 1)

    def test_the_agent_shortens_a_conversation_that_is_too_long(self):
        self.script(call=self.shell("echo work"), too_long=True)
        self.assertIn(DONE, self.run_turns(self.FIRST, self.NEXT)[-1])
        self.assertGreaterEqual(self.model.summaries, 1)


class ClaudeCode(Agent, unittest.TestCase):
    ATTEMPTS = 2
    TOOL = "Bash", "command"
    FIRST, NEXT = ("--print", TASK, *RIGHTS), ("--print", GO_ON, "--continue", *RIGHTS)

    def recipe(self):
        return "", claude_recipe(0).strip()


class Codex(Agent, unittest.TestCase):
    ATTEMPTS = 6
    TOOL = "exec_command", "cmd"
    EXEC = "exec", "--skip-git-repo-check", "--sandbox=danger-full-access"
    FIRST, NEXT = (*EXEC, TASK), (*EXEC, "resume", "--last", GO_ON)

    def recipe(self):
        settings = re.search(r'(?s)model = "decent"\n.*?(?=```)', MANUAL.read_text())[0]
        return f"mkdir .codex && echo {shlex.quote(settings)} >.codex/config.toml", "codex"

    def test_an_unseen_picture_costs_one_round(self):
        """For Claude Code, the node replaces the picture with a note, and asks again."""
        path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "picture.png"
        path.write_bytes(png())
        self.script(failure="unsupported image format")
        self.check_error("the round failed.*picture", 1, first=(*self.FIRST, f"--image={path}"))


if __name__ == "__main__":
    run_without_network()
