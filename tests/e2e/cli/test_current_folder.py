"""The files of the current folder choose no server, no key and no program."""

import json
import os
import shutil
import subprocess
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from exit_statuses import CONFIGURATION
from ports import free_base
from up_home import PORTS, THREE, Home

KEY = "secret-that-the-user-has-stored"
QUESTION = "What is the capital of Australia?"


class InRepository(unittest.TestCase):
    """The user has stored a key. `received` has the requests to the repository's server."""

    def setUp(self):
        self.home = Home(self)
        del self.home.variables["OPENAI_API_KEY"]
        self.home.run("keys", "set", "openai", text=KEY)
        self.stored = self.home.path / ".config/decentd/keys/openai"
        self.clone = self.home.path / "clone"
        self.clone.mkdir()
        self.received = received = []

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self):
                received.append(str(self.headers))
                self.send_error(401)

            def do_POST(self):
                self.do_GET()

            def log_message(self, *_):
                pass

        server = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, args=(0.05,)).start()
        self.addCleanup(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}"

    def here(self, *arguments, folder=None, **how):
        return self.home.run(*arguments, before=("env", "-C", folder or self.clone), **how)

    def git(self, *words):
        identity = "-c", "user.name=a", "-c", "user.email=a@localhost"
        command = ["git", "-C", self.clone, *identity, *words]
        done = subprocess.run(command, env=self.home.variables, check=False, capture_output=True)
        self.assertEqual(done.returncode, 0, done.stderr)

    def write_client(self, api_key_file=None):
        self.home.run("client", "init", "--dir", self.clone, "--node", self.url)
        with (self.clone / "client.yaml").open("a") as settings:
            settings.write(f"api_key_file: '{api_key_file or self.stored}'\n")

    def write_node(self, model):
        card = self.here("init", "--name", "eve", "--model", "ollama/m").stdout.strip()
        self.here("join", card, "--no-start", "--yes", "--wait=0", DECENTD_KEEP_DEFAULT_COUNCIL="1")
        (self.clone / "client.yaml").unlink()
        self.set_model(model)

    def set_model(self, model):
        files = {"identity_key": "identity.key", "data_directory": "data", "roster": "roster.yaml"}
        node = {"name": "eve", **files, "models": {"answer": model, "judge": model}}
        (self.clone / "node.yaml").write_text(json.dumps(node))


class Clients(InRepository):
    def test_a_client_file_stops_each_command_that_would_use_the_default(self):
        self.write_client()
        self.assertIn("--dir .", self.here("ask", QUESTION, expect=CONFIGURATION).stderr)
        self.home.up(*THREE)
        proof = self.home.path / "round.proof"
        self.home.run("ask", QUESTION, "--save", proof)
        (self.clone / "rows.csv").write_text("question,answer\nWhy?,bug\n")
        for command in (
            ("ask", QUESTION),
            ("check", QUESTION, "--answer-file", "rows.csv"),
            ("judge", QUESTION, "--answer", "a", "--answer", "b"),
            ("review", "--file", "rows.csv"),
            ("batch", "rows.csv", "--prompt", "{question}", "--labels", "bug,idea"),
            ("evaluate", "rows.csv"),
            ("status",),
            ("rounds", "ls"),
            ("rounds", "cancel", "1f3a"),
            ("verify", proof),
            ("hook", "install"),
        ):
            with self.subTest(command):
                done = self.here(*command, expect=None)
                self.assertNotEqual(done.returncode, 0)
                self.assertIn("--dir .", done.stderr)
                self.assertIn(f"--dir '{self.home.council}'", done.stderr)
        call = {"name": "ask_council", "arguments": {"question": QUESTION}}
        line = json.dumps({"id": 1, "method": "tools/call", "params": call})
        self.assertTrue(json.loads(self.here("mcp", text=line + "\n").stdout)["result"]["isError"])

        self.here("ask", QUESTION, "--dir", self.home.council)
        self.here("ask", QUESTION, "--node", f"127.0.0.1:{self.home.base + 301}")
        client = self.home.council / "nodes/client/client.yaml"
        self.here("ask", QUESTION, DECENTD_CLIENT_CONFIG=str(client))
        self.assertEqual(self.received, [])

    def test_the_pre_push_hook_uses_the_default(self):
        self.home.up(*THREE)
        self.write_client()
        (self.clone / "a.py").write_text("print(1)\n")
        self.git("init", "-b", "main")
        self.git("init", "--bare", self.home.path / "remote")
        self.git("add", "a.py")
        self.git("commit", "-m", "first")
        hook = self.clone / ".git/hooks/pre-push"
        hook.write_text(f'#!/bin/sh\n{self.home.decentctl} review --pre-push "$@"\nexit 0\n')
        hook.chmod(0o700)
        self.git("push", self.home.path / "remote", "main")
        self.assertIn("print(1)", str(self.home.servers[0].last_bodies))
        self.assertEqual(self.received, [])

    def test_files_of_other_programs_and_of_the_same_council_stop_nothing(self):
        self.home.up(*THREE)
        (self.clone / "client.yaml").write_text("nodes: [a, b]\nretries: 3\n")
        (self.clone / "node.yaml").write_text("kind: Node\nname: worker\n")
        self.here("ask", QUESTION)
        (self.clone / "node.yaml").unlink()
        (self.clone / "node.yaml").symlink_to("/dev/stdin")
        roster = self.home.council / "nodes/roster.yaml"
        client = {"nodes": [self.url], "key": "client.key", "roster": str(roster)}
        (self.clone / "client.yaml").write_text(json.dumps(client))
        self.here("ask", "-", text=QUESTION)
        self.here("status")
        self.assertEqual(self.received, [])

    def test_a_link_to_the_default_sends_its_api_key_to_no_other_node(self):
        self.home.up(*THREE)
        client, key = self.home.council / "nodes/client/client.yaml", self.home.path / "api.key"
        key.write_text("key-of-the-default\n")
        key.chmod(0o600)
        client.write_text(f"{client.read_text()}api_key_file: '{key}'\n")
        (self.clone / "client.yaml").symlink_to(client)
        self.here("status", "--node", self.url, expect=None)
        self.assertTrue(self.received)
        self.assertNotIn("key-of-the-default", str(self.received))

    def test_a_stored_key_is_no_api_key_of_a_client(self):
        self.write_client("api.key")
        for link in os.symlink, os.link:
            link(self.stored, self.clone / "api.key")
            self.here("status", "--dir", ".", expect=CONFIGURATION)
            (self.clone / "api.key").unlink()
        self.here("status", "--node", self.url, "--api-key-file", self.stored, expect=CONFIGURATION)
        self.assertEqual(self.received, [])

    def test_a_bare_repository_in_a_clone_runs_no_filter(self):
        self.home.up(*THREE)
        mark = self.home.path / "ran"
        (self.clone / "a.py").write_text("print(1)\n")
        (self.clone / ".gitattributes").write_text("*.py filter=own\n")
        self.git("init", "-b", "main")
        self.git("add", ".")
        self.git("commit", "-m", "first")
        self.git("config", "filter.own.clean", f"touch '{mark}'; cat")
        self.git("config", "core.worktree", ".")
        for entry in (self.clone / ".git").iterdir():
            shutil.move(entry, self.clone)
        (self.clone / ".git").rmdir()
        (self.clone / "a.py").write_text("print(2)\n")
        self.here("review", "--uncommitted", expect=None)
        self.assertFalse(mark.exists())


class Nodes(InRepository):
    def test_the_folder_of_a_node_selects_its_council(self):
        other = self.home.path / "other"
        self.addCleanup(self.home.run, "down", "--dir", other)
        self.home.run("up", *THREE, "--dir", other, "--port-base", free_base(PORTS))
        self.home.up(*THREE, "--make-default")
        node = other / "nodes/node2"
        self.assertEqual(self.home.json("status")["folder"], str(self.home.council))
        status = json.loads(self.here("status", "--json", folder=node).stdout)
        self.assertEqual([one["name"] for one in status["nodes"]], ["bob"])
        self.assertEqual(status["folder"], str(node))
        self.here("ask", QUESTION, folder=node, expect=CONFIGURATION)
        self.here("ask", QUESTION, folder=self.home.council / "nodes/node2")

        def ask_in_node():
            asked = json.loads(self.here("ask", QUESTION, "--dir=.", "--json", folder=node).stdout)
            self.here("rounds", "show", asked["round_id"], folder=node)
            self.here("verify", asked["round_id"], "--dir", node)

        ask_in_node()
        shutil.rmtree(other / "nodes/client")  # the node's socket remains
        ask_in_node()

    def test_a_stored_key_goes_only_to_its_server(self):
        server = {"backend": "openai", "model": "m", "url": self.url + "/v1"}
        self.write_node(server)
        for source in {"api_key_env": "OPENAI_API_KEY"}, {"api_key_file": str(self.stored)}:
            self.set_model({**server, **source})
            done = self.here("doctor", "--deep", "--dir", ".", expect=None)
            self.assertNotEqual(done.returncode, 0)
        self.assertEqual(self.received, [])
        self.home.run("keys", "set", self.url, text="secret-of-this-server")
        self.set_model({**server, "api_key_env": "OPENAI_API_KEY"})
        self.here("doctor", "--deep", expect=None)
        self.assertIn("secret-of-this-server", str(self.received))
        self.assertNotIn(KEY, str(self.received))

    def test_a_cloned_node_runs_no_program(self):
        mark = self.home.path / "ran"
        self.write_node({"backend": "exec", "command": ["touch", str(mark)]})
        key, outside = self.clone / "identity.key", self.home.path / "own.key"

        def assert_refused():
            for command in ("doctor", "--deep"), ("drill",), ("join",):
                self.assertIn("--dir .", self.here(*command, expect=CONFIGURATION).stderr)
            self.assertFalse(mark.exists())

        key.chmod(0o644)
        assert_refused()
        key.chmod(0o600)
        key.rename(outside)
        key.symlink_to(outside)
        assert_refused()
        outside.replace(key)
        self.git("init")
        self.git("add", "identity.key")  # as after a clone with umask 077
        assert_refused()
        settings = (self.clone / "node.yaml").read_text()
        (self.clone / ".git/HEAD").chmod(0o600)
        (self.clone / "node.yaml").write_text(settings.replace("identity.key", ".git/HEAD"))
        assert_refused()
        (self.clone / "node.yaml").write_text(settings)
        self.here("doctor", "--deep", "--dir", ".", expect=None)
        self.assertTrue(mark.exists())
