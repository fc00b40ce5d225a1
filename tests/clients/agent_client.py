#!/usr/bin/env python3
"""Runs the real Claude Code and Codex with the recipes of CLIENTS.md, against fake providers.

Needs root for its own network. DECENTD_BIN is the folder of the programs. Arguments are those of
unittest.
"""

import contextlib
import json
import pathlib
import re
import shlex
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "harness"))

from agent_hooks import PACKAGES, run_without_network
from fake_model import FakeModel, text_of, tool_call
from isolated import run_isolated
from operations_document import blocks
from programs import ROOT
from solos import SOLOS, Script, SoloCouncil
from up_home import Home

MANUAL = ROOT / "docs/use/CLIENTS.md"
MEMBERS = ["openai/gpt-6.1-sol", "anthropic/fake-1", "gemini/gemini-pro-latest"]
TASK, SUBTASK, RULE = "Do the whole work.", "Do a part of it.", "Always answer in French."
RIGHTS = "--permission-mode=dontAsk", "--allowedTools=Bash,Agent,Write"


def claude_recipe(number):
    return [text for text in blocks("elsewhere", MANUAL) if "ANTHROPIC_BASE_URL" in text][number]


def run_agent(recipe, url, *words):
    """`words` follow the last command of the recipe. Returns the agent's output."""
    (packages,) = PACKAGES.python.parents[1].glob("lib/*/site-packages")
    command = recipe.replace("http://127.0.0.1:7401", url).strip()
    return run_isolated(
        ["sh", "-c", f"cd\n{command} {shlex.join(words)}"],
        PATH=f"{packages}/claude_agent_sdk/_bundled:{packages}/codex_cli_bin/bin:/usr/bin:/bin",
        CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC="1",
    )


class Agents(FakeModel):
    """Makes the calls of `steps` for the main task. Like Google, it reads only the last system
    message, which `instructions` lists for each of these steps."""

    accepts_any_text = True

    def reset(self):
        super().reset()
        self.steps, self.instructions, self.subtasks, self.results = [], [], 0, []

    def answer_to(self, node, request):
        messages = request["messages"]
        asked = "".join(text_of(one) for one in messages if one["role"] == "user")
        self.subtasks += SUBTASK in asked and TASK not in asked
        self.results += [text_of(one) for one in messages if one["role"] == "tool"]
        if TASK in asked and request.get("tools"):
            self.instructions += [text_of(one) for one in messages if one["role"] == "system"][-1:]
            for name, arguments in self.steps[sum(one["role"] == "tool" for one in messages) :]:
                return tool_call(name, json.dumps(arguments))
        return {"role": "assistant", "content": "Done."}


class ClaudeCode(unittest.TestCase):
    def setUp(self):
        self.home = Home(self, models=Agents)
        self.home.use_gemini()
        for server in self.home.servers:
            server.reset()
        self.url = self.home.up(*MEMBERS, "--no-test")["base_url"].removesuffix("/v1")

    def run_recipe(self, number, *options):
        output = run_agent(claude_recipe(number), self.url, "--print", TASK, *RIGHTS, *options)
        self.assertIn("Done.", output)

    def test_gemini_has_the_instructions_at_each_step(self):
        for server in self.home.servers:
            server.steps = [("Bash", {"command": f"echo {step}"}) for step in (1, 2)]
        self.run_recipe(0, f"--append-system-prompt={RULE}")
        self.assertEqual([RULE in text for text in self.home.servers[2].instructions], [True] * 3)

    def test_a_web_search_fails_and_the_task_goes_on(self):
        for server in self.home.servers:
            server.steps = [
                ("ToolSearch", {"query": "select:WebSearch", "max_results": 1}),
                ("WebSearch", {"query": "the new name of the ferry"}),
            ]
        self.run_recipe(0, "--allowedTools=WebSearch")
        for server in self.home.servers:
            self.assertRegex(server.results[-1], "400.*web_search_")

    def test_the_subagents_of_a_solo_reach_no_other_provider(self):
        solo, *others = self.home.servers
        task = {"description": "A part", "prompt": SUBTASK, "run_in_background": False}
        named = {"haiku": "haiku", "pinned": "claude-haiku-4-5"}
        agents = {
            name: {"description": "Helps.", "prompt": "Help.", "model": model}
            for name, model in named.items()
        }
        choices = [{"subagent_type": name} for name in (*agents, "Explore")]
        choices += [
            {"subagent_type": "general-purpose", "model": model}
            for model in ("haiku", "sonnet", "opus", "fable")
        ]
        solo.steps = [("Agent", task | choice) for choice in choices]
        self.run_recipe(1, f"--agents={json.dumps(agents)}")
        self.assertEqual([server.requests for server in others], [[], []])
        self.assertEqual(solo.subtasks, len(choices))


class LongFile(unittest.TestCase):
    """Under a budget of $5, a solo writes a sentence, and then a file of 20,000 tokens."""

    TEXT = "".join(f"Line {line:04} of the file, which is rather long.\n" for line in range(1820))

    def setUp(self):
        self.council = SoloCouncil(self.enterContext(contextlib.ExitStack()))
        self.url = f"http://127.0.0.1:{self.council.http.port}"
        self.file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "long.txt"

    def check(self, call, recipe_for, *words):
        """Asks a member of OpenAI's format, and another node's member of Anthropic's format."""
        for solo in SOLOS[:2]:
            script = Script("I write the file.", call=call)
            question = self.council.models.question_for(script)
            self.assertIn("Done.", run_agent(recipe_for(solo), self.url, *words, "--", question))
            self.assertEqual(self.file.read_text(), self.TEXT)
            self.assertEqual(len(script.calls), 1)
            self.file.unlink()

    def test_claude_code(self):
        def recipe_for(solo):
            return re.sub(r"decent-solo:\S+", solo, claude_recipe(1))

        call = "Write", {"file_path": str(self.file), "content": self.TEXT}
        self.check(call, recipe_for, "--print", *RIGHTS)

    def test_codex(self):
        def recipe_for(solo):
            settings = re.search(r'(?s)model = "decent"\n.*?(?=```)', MANUAL.read_text())[0]
            settings = shlex.quote(settings.replace('"decent"', f'"{solo}"'))
            return f"mkdir .codex && echo {settings} >.codex/config.toml && codex"

        call = "exec_command", {"cmd": f"cat >{self.file} <<END\n{self.TEXT}END"}
        rights = "--skip-git-repo-check", "--sandbox=danger-full-access"
        self.check(call, recipe_for, "exec", *rights)


if __name__ == "__main__":
    run_without_network()
