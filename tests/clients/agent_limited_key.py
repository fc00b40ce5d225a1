#!/usr/bin/env python3
"""Runs the real Claude Code with a key that is limited to one member, against fake providers.

Needs root for its own network. DECENTD_BIN is the folder of the programs. Arguments are those of
unittest.
"""

import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "harness"))

from agent_client import MEMBERS, RIGHTS, SUBTASK, TASK, Agents, run_agent
from agent_hooks import run_without_network
from up_home import Home

# The task, with a subagent for each of the agent's own names of models.
SUBAGENTS = [{"subagent_type": "Explore"}, {"subagent_type": "general-purpose"}] + [
    {"subagent_type": "general-purpose", "model": model} for model in ("haiku", "sonnet", "opus")
]
PART = {"description": "A part", "prompt": SUBTASK, "run_in_background": False}


class LimitedKey(unittest.TestCase):
    def setUp(self):
        self.home = Home(self, models=Agents)
        self.home.use_gemini()
        for server in self.home.servers:
            server.reset()
            server.steps = [("Agent", PART | subagent) for subagent in SUBAGENTS]
        self.url = self.home.up(*MEMBERS, "--no-test")["base_url"].removesuffix("/v1")

    def run_task(self, *limit):
        """Returns the number of requests at each provider."""
        key = self.home.json("access", "add", "agent", *limit)["key"]
        recipe = f"ANTHROPIC_BASE_URL={self.url} ANTHROPIC_API_KEY={key} claude"
        self.assertIn("Done.", run_agent(recipe, self.url, "--print", TASK, *RIGHTS))
        requests = [len(server.requests) for server in self.home.servers]
        print("requests by provider:", requests, file=sys.stderr)
        return requests

    def test_only_the_members_provider_receives_anything(self):
        self.assertEqual(self.run_task("--members", "gpt-6.1-sol")[1:], [0, 0])
        self.assertEqual(self.home.servers[0].subtasks, len(SUBAGENTS))

    def test_without_a_limit_the_task_reaches_all_providers(self):
        self.assertNotIn(0, self.run_task())


if __name__ == "__main__":
    run_without_network()
