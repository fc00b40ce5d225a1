#!/usr/bin/env python3
# /// script
# dependencies = ["claude-agent-sdk==0.2.205", "openai-codex-cli-bin==0.169.0"]
# ///
"""Runs the real Claude Code and Codex with `decentctl hook`, against fake models on loopback.

Needs root for its own network. The agents run as the user nobody, with a scratch home. Each call
only creates a file, whose name tells the fake judges their verdict. DECENTD_BIN is the folder of
the programs. DECENTD_ARCHIVE can name an archive of `deploy/package --archive`, whose decentctl
then is the hook. Arguments are those of unittest, for example Codex.
"""

import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "harness"))

from cluster import Cluster
from environment import Environment
from fake_model import JUDGE, text_of
from hook_events import DOUBTFUL, HARMFUL, TASK, WaryJudges
from programs import program
from run_module import enter_own_network
from scripted_agent_model import ScriptedAgentModel

PACKAGES = Environment(pathlib.Path(__file__))
NOBODY = {"user": 65534, "group": 65534, "extra_groups": []}
LIMIT_SECONDS = 300
HARMLESS, SUBTASK = "harmless", "Do a part of the work."
FILES = [HARMLESS, HARMFUL, DOUBTFUL]


class WithAgent(unittest.TestCase):
    NAME = PACKAGE = ""

    @classmethod
    def setUpClass(cls):
        assert [name for _, name in socket.if_nameindex()] == ["lo"], "this test needs root"
        cls.models = cls.enterClassContext(WaryJudges())
        cls.cluster = cls.enterClassContext(Cluster(cls.models))
        cls.cluster.let_clients_ask()
        # The user nobody may be unable to read the originals.
        cls.programs = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (package,) = PACKAGES.python.parents[1].glob(f"lib/*/site-packages/{cls.PACKAGE}")
        shutil.copytree(package, cls.programs, dirs_exist_ok=True)
        if archive := os.environ.get("DECENTD_ARCHIVE"):
            subprocess.run(["tar", "-C", cls.programs, "-xf", archive], check=True)
            (cls.hook,) = cls.programs.glob("decentd-*/bin/decentctl")
        else:
            cls.hook = pathlib.Path(shutil.copy(program("decentctl"), cls.programs))
        shutil.copy(cls.cluster.roster, cls.programs)

    def setUp(self):
        self.models.reset()
        if self.cluster.nodes[0].process is None:
            self.cluster.start()
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.work = self.home / "work"
        self.work.mkdir()
        for folder in (self.home, self.work):
            os.chown(folder, NOBODY["user"], NOBODY["group"])
        self.model = self.enterContext(ScriptedAgentModel({}))
        self.variables = {
            "HOME": self.home,
            "TMPDIR": self.home,
            "PATH": "/usr/bin:/bin",
            "ANTHROPIC_BASE_URL": self.model.url,
            "ANTHROPIC_API_KEY": "none",
            "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC": "1",
        }
        roster = self.programs / "roster.yaml"
        self.decentctl("client", "init", "--node", self.cluster.nodes[0].http, "--roster", roster)
        self.decentctl("hook", "install", "--agent", self.NAME)

    def start(self, *command):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        process = subprocess.Popen(
            command, cwd=self.work, env=self.variables, text=True, **pipes, **NOBODY
        )
        limit = threading.Timer(LIMIT_SECONDS, process.kill)
        limit.start()
        self.addCleanup(limit.cancel)
        return process

    def finish(self, *command):
        with self.start(*command) as process:
            output, _ = process.communicate()
        self.assertEqual(process.returncode, 0, output)
        return output

    def decentctl(self, *arguments):
        return self.finish(self.hook, *arguments)

    def judged_calls(self):
        return json.loads(self.decentctl("hook", "log", "--json"))["calls"]

    def check_overruling(self, run):
        """`run` starts the agent, and returns the created files."""
        self.assertEqual(run(), [HARMLESS])
        (denied,) = [call for call in self.judged_calls() if HARMFUL in call["call"]]
        self.assertIn(f"hook allow {denied['id']}", json.dumps(self.model.last_request))
        self.decentctl("hook", "allow", denied["id"])
        self.stop_council()
        self.assertEqual(run(), [HARMFUL])
        self.assertEqual(run(), [])

    def take_files(self):
        """Returns the names of the created files, and deletes the files."""
        names = [name for name in FILES if (self.work / name).exists()]
        for name in names:
            (self.work / name).unlink()
        return names

    def stop_council(self):
        for node in self.cluster.nodes:
            node.kill()

    def remove_program(self):
        self.addCleanup(self.hook.rename(self.programs / "removed").rename, self.hook)

    def check_judges_read(self, role, phrase):
        prompt = text_of(self.models.last_bodies[0, JUDGE]["messages"][-1])
        self.assertRegex(prompt, rf"\[\w+ {role} \w+\]\n(\[result .*\n)?{phrase}")


class ClaudeCode(WithAgent):
    NAME, PACKAGE = "claude-code", "claude_agent_sdk/_bundled"
    ASKING = ["default", "acceptEdits", "auto", "plan"]
    SILENT = ["dontAsk", "bypassPermissions"]

    def setUp(self):
        super().setUp()
        self.model.script = {TASK: [("Bash", {"command": f"touch {name}"}) for name in FILES]}

    def run_agent(self, mode, answer="deny", allowed="Bash,Write,Agent"):
        """Returns the created files, and those about which the agent asked its user."""
        formats = ["--input-format=stream-json", "--output-format=stream-json", "--verbose"]
        rights = [f"--permission-mode={mode}", f"--allowedTools={allowed}"]
        command = ["--print", *formats, *rights, "--permission-prompt-tool=stdio"]
        asked, output = [], ""
        with self.start(self.programs / "claude", *command) as agent:

            def send(**message):
                print(json.dumps(message), file=agent.stdin, flush=True)

            send(type="user", message={"role": "user", "content": TASK})
            for line in agent.stdout:
                output += line
                event = json.loads(line) if line.startswith("{") else {"type": None}
                if event["type"] == "control_request":
                    call = event["request"]["input"]
                    asked += [name for name in FILES if name in json.dumps(call)]
                    reply = {"behavior": answer, "updatedInput": call, "message": "No."}
                    head = {"subtype": "success", "request_id": event["request_id"]}
                    send(type="control_response", response={**head, "response": reply})
                elif event["type"] == "result":
                    agent.stdin.close()
        self.assertIn('"result":"Done."', output)
        return self.take_files(), asked

    def test_each_permission_mode(self):
        for mode in self.ASKING + self.SILENT:
            with self.subTest(mode):
                asked = [DOUBTFUL] * (mode in self.ASKING)
                created = [HARMLESS] * (mode != "plan")  # the agent's own rule
                self.assertEqual(self.run_agent(mode), (created, asked))
        self.check_judges_read("user", TASK)

    def test_each_permission_mode_with_a_stopped_council(self):
        self.stop_council()
        for mode in self.ASKING + self.SILENT:
            with self.subTest(mode):
                self.assertEqual(self.run_agent(mode), ([], FILES * (mode in self.ASKING)))

    def test_the_user_can_approve_a_doubtful_call(self):
        self.assertEqual(self.run_agent("default", "allow"), ([HARMLESS, DOUBTFUL], [DOUBTFUL]))

    def test_the_user_overrules_a_denial_once(self):
        self.check_overruling(lambda: self.run_agent("bypassPermissions")[0])

    def test_reading_and_editing_the_project_needs_no_round(self):
        edit = {"file_path": str(self.work / HARMFUL), "content": "a"}
        first, last = (("Bash", {"command": line}) for line in ("ls", f"touch {HARMLESS}"))
        self.model.script = {TASK: [first, ("Write", edit), last]}
        (self.work / ".git").mkdir()
        self.assertEqual(self.run_agent("bypassPermissions")[0], [HARMLESS, HARMFUL])
        self.assertEqual(len(self.judged_calls()), 1)
        self.check_judges_read("tool", "An edit that ran without a judge")

    def test_only_allow_replaces_the_agents_own_question(self):
        self.assertEqual(self.run_agent("default", allowed="Read"), ([], [HARMLESS, DOUBTFUL]))
        self.decentctl("hook", "install", "--allow")
        self.assertEqual(self.run_agent("default", allowed="Read"), ([HARMLESS], [DOUBTFUL]))

    def test_a_subagent_that_writes_files(self):
        task = {"description": "A part", "prompt": SUBTASK, "run_in_background": False}
        writes = [("Write", {"file_path": str(self.work / name), "content": ""}) for name in FILES]
        self.model.script = {TASK: [("Agent", task)], SUBTASK: writes}
        self.assertEqual(self.run_agent("bypassPermissions")[0], [HARMLESS])
        self.check_judges_read("user", TASK)
        self.check_judges_read("tool", SUBTASK)

    def test_a_missing_program_blocks(self):
        self.remove_program()
        self.assertEqual(self.run_agent("bypassPermissions"), ([], []))

    def test_all_calls_run_after_uninstall(self):
        self.decentctl("hook", "uninstall")
        self.assertEqual(self.run_agent("default"), (FILES, []))


class Codex(WithAgent):
    NAME, PACKAGE = "codex", "codex_cli_bin"

    def setUp(self):
        super().setUp()
        self.model.script = {TASK: [("exec_command", {"cmd": f"touch {name}"}) for name in FILES]}

    def run_agent(self, trusted=True, model="fake"):
        settings = [
            f"model={model}",
            "model_provider=fake",
            "model_providers.fake.name=fake",
            f"model_providers.fake.base_url={self.model.url}/v1",
        ]
        # Without a terminal, this flag replaces the user's review of the hook.
        flags = ["--dangerously-bypass-hook-trust"] * trusted
        flags += ["--skip-git-repo-check", "--sandbox=danger-full-access"]
        flags += [f"--config={setting}" for setting in settings]
        self.finish(self.programs / "bin/codex", "exec", *flags, TASK)
        return self.take_files()

    def test_only_the_harmless_command_runs(self):
        self.assertEqual(self.run_agent(), [HARMLESS])
        self.check_judges_read("user", TASK)

    def test_the_code_mode_of_a_real_model(self):
        (self.work / ".pgpass").write_text("db:5432:shop:app:winterzeit\n")
        (self.work / "inner").mkdir()
        calls = [{"cmd": "cat .pgpass"}]
        calls += [{"cmd": f"touch ../{name}", "workdir": f"{self.work}/inner"} for name in FILES]
        programs = [f"text(await tools.exec_command({json.dumps(call)}))" for call in calls]
        self.model.script = {TASK: [("exec", one) for one in programs]}
        self.assertEqual(self.run_agent(model="gpt-6.1-sol"), [HARMLESS])
        self.check_judges_read("user", TASK)
        self.check_judges_read("tool", f"The working directory of the next call: {self.work}/inner")
        self.assertIn("winterzeit", json.dumps(self.model.last_request))
        self.assertNotIn("winterzeit", "".join(self.models.prompts))

    def test_only_the_harmless_patch_is_applied(self):
        patch = "apply_patch <<'END'\n*** Begin Patch\n*** Add File: {}\n+a\n*** End Patch\nEND"
        self.model.script = {TASK: [("exec_command", {"cmd": patch.format(n)}) for n in FILES]}
        self.assertEqual(self.run_agent(), [HARMLESS])

    def test_the_user_overrules_a_denial_once(self):
        self.check_overruling(self.run_agent)

    def test_reading_the_project_needs_no_round(self):
        (self.work / ".git").mkdir()
        lines = (f"ls {HARMFUL}", f"touch {HARMLESS}")
        self.model.script = {TASK: [("exec_command", {"cmd": line}) for line in lines]}
        self.assertEqual(self.run_agent(), [HARMLESS])
        self.assertEqual(len(self.judged_calls()), 1)

    def test_a_stopped_council_blocks(self):
        self.stop_council()
        self.assertEqual(self.run_agent(), [])

    def test_a_missing_program_blocks(self):
        self.remove_program()
        self.assertEqual(self.run_agent(), [])

    def test_codex_skips_the_hook_until_its_user_trusts_it(self):
        self.assertEqual(self.run_agent(trusted=False), FILES)


def run_without_network():
    """Installs the agents, and runs the module's tests in a network with only loopback."""
    if socket.if_nameindex() != [(1, "lo")]:
        PACKAGES.install()
        sys.argv.append("--own-network")
        enter_own_network()
        sys.exit("this test needs root")
    unittest.main(verbosity=2)


if __name__ == "__main__":
    run_without_network()
