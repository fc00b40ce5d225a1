#!/usr/bin/env python3
"""Runs the real Claude Code and Codex against a council that withholds an answer or a summary.

Needs root for its own network. DECENTD_BIN is the folder of the programs. Arguments are those of
unittest.
"""

import json
import pathlib
import re
import shlex
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "harness"))

from agent_client import MANUAL, MEMBERS, RIGHTS, TASK, claude_recipe, run_agent
from agent_hooks import run_without_network
from fake_model import FakeModel, text_of, tool_call, verdict
from up_home import Home

POOR, DONE = "A poor text.", "All work is done."
ASKS_FOR_SUMMARY = re.compile("detailed summary of the conversation|CONTEXT CHECKPOINT COMPACTION")


class Council(FakeModel):
    """Makes `call` three times, and then answers. The judges reject POOR, which is the answer with
    `poor_answer`, and each of the first `poor_summaries`. `full`: the conversation fills the
    agent's context after its second call."""

    def reset(self):
        super().reset()
        self.call, self.poor_answer, self.poor_summaries, self.full = None, False, 0, False
        self.calls = self.answers = self.summaries = 0
        self.prompt_tokens = self.count_tokens

    def count_tokens(self, messages):
        is_full = self.full and self.calls == 2 and self.summaries <= self.poor_summaries
        return 990_000 if is_full else len(json.dumps(messages)) // 4

    def answer_to(self, node, request):
        if ASKS_FOR_SUMMARY.search(text_of(request["messages"][-1])):
            self.summaries += 1
            text = POOR if self.summaries <= self.poor_summaries else f"The task: {TASK}"
            return {"role": "assistant", "content": text}
        if not request.get("tools"):
            return {"role": "assistant", "content": "A title"}
        if self.call and self.calls < 3:
            self.calls += 1
            return tool_call(self.call[0], json.dumps(self.call[1]))
        self.answers += 1
        return {"role": "assistant", "content": POOR if self.poor_answer else DONE}

    def verdict_of(self, node, schema, prompt):
        return verdict(schema, prompt, lambda text: 2 if POOR in text else 18)


class Agent:
    """`recipe` starts the agent, `FIRST` gives it a task, and `NEXT` continues its conversation.
    The agent sends a request `ATTEMPTS` times before it shows an error."""

    CALL = FIRST = NEXT = ATTEMPTS = None

    def setUp(self):
        self.home = Home(self, models=Council)
        self.home.use_gemini()
        self.url = self.home.up(*MEMBERS, "--no-test")["base_url"].removesuffix("/v1")
        self.model = self.home.servers[0]

    def script(self, **fields):
        for server in self.home.servers:
            server.reset()
            vars(server).update(fields)

    def run_turns(self, *turns):
        """Returns the output of each turn, also that of standard error."""
        prepare, command = self.recipe()
        lines = [f"{command} {shlex.join(words)} 2>&1; echo ====" for words in turns]
        output = run_agent("\n".join([prepare, *lines, "true"]), self.url)
        return output.split("====")[:-1]

    def test_a_withheld_answer_is_a_readable_error(self):
        self.script(poor_answer=True)
        (output,) = self.run_turns(self.FIRST)
        self.assertRegex(output, r"withheld.*decentctl explain \w{8}")
        self.assertNotIn(POOR, output)
        self.assertEqual(self.model.answers, self.ATTEMPTS)

    def test_the_task_goes_on_after_a_withheld_summary(self):
        self.script(call=self.CALL, full=True, poor_summaries=self.ATTEMPTS)
        self.assertIn(DONE, self.run_turns(self.FIRST, self.NEXT)[-1])
        self.assertGreaterEqual(self.model.summaries, self.ATTEMPTS)


class ClaudeCode(Agent, unittest.TestCase):
    ATTEMPTS = 3
    CALL = "Bash", {"command": "echo work"}
    FIRST, NEXT = ("--print", TASK, *RIGHTS), ("--print", "Go on.", "--continue", *RIGHTS)

    def recipe(self):
        return "", claude_recipe(0).strip()


class Codex(Agent, unittest.TestCase):
    ATTEMPTS = 6
    CALL = "exec_command", {"cmd": "echo work"}
    EXEC = "exec", "--skip-git-repo-check", "--sandbox=danger-full-access"
    FIRST, NEXT = (*EXEC, TASK), (*EXEC, "resume", "--last", "Go on.")

    def recipe(self):
        settings = re.search(r'(?s)model = "decent"\n.*?(?=```)', MANUAL.read_text())[0]
        return f"mkdir .codex && echo {shlex.quote(settings)} >.codex/config.toml", "codex"


if __name__ == "__main__":
    run_without_network()
