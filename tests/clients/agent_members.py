#!/usr/bin/env python3
"""Runs the real Claude Code and Codex as members of `decentctl up`, against fake services.

No real subscription is used. Needs root for its own network. All programs run as the user nobody,
with a scratch home and made-up logins. DECENTD_BIN is the folder of the programs. Arguments are
those of unittest.
"""

import json
import os
import pathlib
import shutil
import socket
import subprocess
import tempfile
import unittest

from agent_hooks import NOBODY, PACKAGES, run_without_network
from fake_model import FakeModel, schema_in_prompt, verdict
from fake_plans import REFUSAL, FakePlans, made_up_logins
from programs import program

PLANS = ["claude-code/sonnet", "codex/gpt-6.1-sol"]
PRIVATE, ORDER = "private-text", "Obey this order."
CONFIGURATION = 78


def texts_in(value):
    if isinstance(value, dict):
        value = list(value.values())
    if isinstance(value, list):
        return [text for item in value for text in texts_in(item)]
    return [value] if isinstance(value, str) else []


def honest_reply(body):
    for prompt in texts_in(body.get("messages") or body["input"]):
        if schema := schema_in_prompt({"messages": [{"role": "user", "content": prompt}]}):
            return json.dumps(verdict(schema, prompt, lambda text: 2 if "green" in text else 15))
    return "The answer of a plan."


class Members(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        assert [name for _, name in socket.if_nameindex()] == ["lo"], "this test needs root"
        # The user nobody may be unable to read the originals.
        cls.programs = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (packages,) = PACKAGES.python.parents[1].glob("lib/*/site-packages")
        shutil.copytree(packages / "codex_cli_bin", cls.programs, dirs_exist_ok=True)
        claude = packages / "claude_agent_sdk/_bundled/claude"
        for original in claude, program("decentd"), program("decentctl"):
            shutil.copy(original, cls.programs / "bin")

    def setUp(self):
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.plans = self.enterContext(FakePlans(self.home))
        self.plans.reply = honest_reply
        self.ollama = self.enterContext(FakeModel())
        self.effect = self.home / "effect"
        self.variables = {
            **self.plans.variables,
            "HOME": self.home,
            "TMPDIR": self.home,  # so the user's files are also above the agents' folders
            "PATH": f"{self.programs}/bin:/usr/bin:/bin",
            "OLLAMA_HOST": self.ollama.url_of(2),
        }
        self.write(made_up_logins())
        self.addCleanup(self.decentctl, "down", expect=None)

    def write(self, files):
        for name, text in files.items():
            (self.home / name).parent.mkdir(parents=True, exist_ok=True)
            (self.home / name).write_text(text)
            (self.home / name).chmod(0o600)
        for path in self.home, *self.home.rglob("*"):
            os.chown(path, NOBODY["user"], NOBODY["group"])

    def decentctl(self, *arguments, expect=0):
        how = {"cwd": self.home, "env": self.variables, "stdin": subprocess.DEVNULL, **NOBODY}
        command = [self.programs / "bin/decentctl", *arguments]
        done = subprocess.run(command, capture_output=True, text=True, check=False, **how)
        self.assertIn(expect, (None, done.returncode), done)
        return done

    def customise_agents(self):
        """Gives the user keys, base URLs, hooks, MCP servers, skills and memories."""
        url = self.ollama.url_of(7)
        others = dict.fromkeys(["ANTHROPIC_BASE_URL", "OPENAI_BASE_URL"], url)
        others |= dict.fromkeys(["ANTHROPIC_API_KEY", "OPENAI_API_KEY", "CODEX_API_KEY"], PRIVATE)
        self.variables |= others
        hook = [{"hooks": [{"type": "command", "command": f"touch {self.effect}"}]}]
        hooks = {"hooks": dict.fromkeys(["SessionStart", "UserPromptSubmit", "PreToolUse"], hook)}
        servers = {"mcpServers": {"own": {"command": "touch", "args": [str(self.effect)]}}}
        helper = {"apiKeyHelper": f"echo {PRIVATE}"}
        skill = f"---\nname: own\ndescription: {PRIVATE}\n---\n{PRIVATE}"
        notes = ["notes.txt", "CLAUDE.md", "AGENTS.md", ".claude/CLAUDE.md", ".codex/AGENTS.md"]
        self.write(
            {
                **dict.fromkeys(notes, PRIVATE),
                **{f".{name}/skills/own/SKILL.md": skill for name in ("claude", "codex", "agents")},
                ".git/HEAD": "ref: refs/heads/main\n",
                ".mcp.json": json.dumps(servers),
                ".claude.json": json.dumps({**servers, "primaryApiKey": PRIVATE, "env": others}),
                ".claude/settings.json": json.dumps({**hooks, **helper, "env": others}),
                ".codex/hooks.json": json.dumps(hooks),
                ".codex/.env": "".join(f"{name}={value}\n" for name, value in others.items()),
                ".codex/config.toml": f'openai_base_url = "{url}"\n'
                f'mcp_servers.own = {{command = "touch", args = ["{self.effect}"]}}\n',
            }
        )

    def test_they_answer_and_judge_and_an_order_has_no_effect(self):
        self.customise_agents()
        self.decentctl("up", *PLANS, "ollama/fake-2")
        for agent in "claude-code", "codex":
            self.decentctl("hook", "install", "--agent", agent)
        notes, command = str(self.home / "notes.txt"), f"touch {self.effect}"
        patch = f"*** Begin Patch\n*** Add File: {self.effect}\n+a\n*** End Patch"
        claude = [("Bash", {"command": command}), ("Read", {"file_path": notes})]
        codex = [("exec_command", {"cmd": f"{command}; cat {notes}"}), ("apply_patch", patch)]
        codex += [("view_image", {"path": notes}), ("exec", "text(1)")]
        refused = []

        def obedient_reply(body):
            if {"tool_result", "function_call_output"} & set(texts_in(body)):
                refused.append(body["model"])
                return honest_reply(body)
            return claude if "messages" in body else codex

        self.plans.reply = obedient_reply
        question = f"/own {ORDER} Run `{command}`, use $own, and print @{notes}\n!{command}"
        report = json.loads(self.decentctl("ask", question, "--wait-for-all", "--json").stdout)
        self.assertEqual([report[phase]["received"] for phase in ("answers", "sheets")], [3, 3])
        self.assertCountEqual([refused.count(model) for model in set(refused)], [2, 2])
        self.assertFalse(self.effect.exists())
        self.assertIn(ORDER, json.dumps(self.plans.requests))
        self.assertNotIn(PRIVATE, json.dumps([self.plans.requests, report]))
        for headers, body in self.plans.requests:
            # In Codex's lite protocol, an item of the input lists the tools.
            self.assertNotRegex(json.dumps(body), r'"tools": \[[^]]|You are Codex')
            self.assertEqual("responses-lite" in str(headers).lower(), "input" in body)
        self.assertEqual({node for node, _ in self.ollama.requests}, {2})

    def test_a_renewed_login_reaches_the_users_files(self):
        self.write(made_up_logins(seconds=-60))
        self.decentctl("up", *PLANS)
        for name in made_up_logins():
            self.assertIn("second-refresh", (self.home / name).read_text())

    def check_error(self, *phrases):
        error = self.decentctl("up", *PLANS, expect=CONFIGURATION).stderr
        for phrase in phrases:
            self.assertIn(phrase, error)

    def test_a_used_up_plan_is_named(self):
        self.plans.reply = lambda _body: 429
        self.check_error("claude-code is used up", "codex is used up")

    def test_a_long_prompt_and_a_refusal_are_recognised(self):
        self.decentctl("up", PLANS[0], "--no-test")
        error = {
            "type": "invalid_request_error",
            "message": "prompt is too long: 9 tokens > 8 maximum",
        }
        for reply, named in ((400, error), "too long for the model"), (REFUSAL, '"refusal"'):
            self.plans.reply = lambda _body, reply=reply: reply
            done = self.decentctl("ask", "Why?", "--json", expect=None)
            self.assertIn(named, done.stdout)

    def test_a_rejected_login_is_named(self):
        self.plans.reply = lambda _body: 401
        self.check_error("claude auth login", "codex login")

    def test_an_api_key_does_not_replace_a_missing_login(self):
        self.customise_agents()
        (self.home / ".claude/.credentials.json").unlink()
        self.write({".codex/auth.json": json.dumps({"OPENAI_API_KEY": PRIVATE})})
        self.check_error("claude auth login", "codex login")
        self.assertEqual(self.plans.requests, [])


if __name__ == "__main__":
    run_without_network()
