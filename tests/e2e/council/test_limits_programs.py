"""Files, and the input of decentctl, at the limits of LIMITS.md and beyond them."""

import itertools
import json
import os
import re
import shutil
import socket
import subprocess
import threading
import unittest
from unittest import mock

from canned_server import canned_server
from fake_model import FakeModel
from faked_clock import LIBRARIES, why_no_clock
from http_cluster import HttpCluster
from programs import PATIENCE_SECONDS, ROOT, capped, decentctl, environment
from up_home import THREE, Home

KIB, MIB = 1 << 10, 1 << 20


class WithNode(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(HttpCluster(self.enterContext(FakeModel()), n=1))
        (self.node,) = self.cluster.nodes


class Files(WithNode):
    def check(self, name, limit, text_of):
        """`text_of(text, size)` changes the file, which is restored afterwards."""
        path = self.node.directory / name
        before = path.read_text()
        for size, valid in (limit, True), (limit + 1, False):
            with self.subTest(file=name, size=size):
                path.write_text(text_of(before, size))
                done = decentctl("config", "check", "--dir", self.node.directory, expect=None)
                self.assertGreaterEqual(done.returncode, 0)
                self.assertEqual(done.returncode == 0, valid, done.stdout + done.stderr)
        path.write_text(before)

    def secret(self):
        path = self.node.directory / "secret"
        path.touch(0o600)
        path.write_text("secret")
        return path

    def test_size_of_configuration_files(self):
        self.cluster.require_keys(self.node, {"key": ""})
        for name in "node.yaml", "roster.yaml", "api.keys":
            self.check(name, MIB, lambda text, size: text.ljust(size, "#"))

    def test_size_of_a_secret(self):
        self.node.answer_with(
            f"backend: openai, url: 'http://127.0.0.1:9', model: m, api_key_file: {self.secret()}"
        )
        self.check("secret", 4 * KIB, lambda _, size: "s" * size)

    def test_values_of_a_roster(self):
        def check(limit, pattern, value):
            self.check(
                "roster.yaml", limit, lambda text, n: re.sub(pattern, value(n), text, count=1)
            )

        check(128, "roles:", lambda n: f"owner: {'o' * n}\n    roles:")
        check(128, "roles:", lambda n: f"family: {'f' * n}\n    roles:")
        check(128, "factual_contradiction", lambda n: "c" * n)
        check(253, r"127\.0\.0\.1", lambda n: ("h." * 120).ljust(n, "h"))
        check(365, r"longest_lifetime: \w+", lambda n: f"longest_lifetime: {n}d")

    def test_addresses_of_a_card(self):
        for count, status in (9, 64), (8, 0):
            addresses = [f"--address=127.0.0.1:{7400 + i}" for i in range(count)]
            decentctl("init", "--name", "a", *addresses, cwd=self.cluster.directory, expect=status)

    def test_cost_of_a_private_key(self):
        directory = self.node.directory = self.cluster.directory / "encrypted"
        directory.mkdir()
        card = decentctl(
            "init",
            "--dir",
            directory,
            "--name",
            "a",
            "--address",
            self.node.address,
            "--passphrase-file",
            self.secret(),
        ).stdout.strip()
        decentctl("roster", "create", "--out", directory / "roster.yaml", card)
        for key, limit in ("operations", 16), ("memory_bytes", 1 << 30):
            self.check(
                "identity.key",
                limit,
                lambda text, n, key=key: re.sub(rf"{key}: \d+", f"{key}: {n}", text),
            )
        os.truncate(directory / "identity.key", 8 << 30)
        self.node.start()
        self.assertEqual(self.node.wait_ended(), 78)

    def test_size_of_a_prompt(self):
        prompts = self.node.directory / "prompts"
        shutil.copytree(next(ROOT.glob("node/**/criteria.txt")).parent, prompts)
        config, prompt = self.node.directory / "node.yaml", prompts / "judge_all.txt"
        config.write_text(config.read_text() + "    prompts: prompts\n")
        prompt.write_bytes(prompt.read_bytes().ljust(64 * KIB + 1))
        self.node.start()
        self.assertIn(self.node.wait_ended(), (1, 78))
        self.assertIn(prompt.name, self.node.log_text())
        os.truncate(prompt, 64 * KIB)
        self.cluster.start()

    def test_an_endless_proof(self):
        done = self.cluster.verify("/dev/zero", expect=None)
        self.assertGreater(done.returncode, 0)
        self.assertRegex(done.stderr, r"/dev/zero.* \d{9} ")

    def test_path_of_the_socket(self):
        for size, exists in (107, True), (108, False):
            (self.node.directory / "identity.binding").unlink(missing_ok=True)
            data = str(self.node.data).ljust(size - len("/control.sock"), "a")
            self.node.configure(data_directory=data)
            self.cluster.start()
            self.assertEqual(self.cluster.chat()[0], 200)
            self.assertEqual(os.path.exists(f"{data}/control.sock"), exists)
            self.node.kill()


class Decentctl(WithNode):
    def run_at(self, reply, *arguments):
        """Runs decentctl against a node that replies as in canned_server."""
        self.server = self.enterContext(canned_server(reply))
        return decentctl(*arguments, *self.cluster.at(), "--node", self.server.url, expect=None)

    def spawn(self, command, **streams):
        process = self.enterContext(subprocess.Popen(command, env=environment(), **streams))
        timer = threading.Timer(PATIENCE_SECONDS, process.kill)
        timer.start()
        self.addCleanup(timer.cancel)
        self.addCleanup(process.kill)
        return process

    def test_an_endless_reply(self):
        done = self.run_at(lambda _: (200, {}, itertools.repeat(b" " * MIB)), "rounds", "ls")
        self.assertGreater(done.returncode, 0)
        self.assertIn(str(64 * MIB), done.stderr)

    def test_a_long_event_is_ignored(self):
        def relay(request):
            if request.path.endswith("/events") and self.server.paths.count(request.path) == 1:
                return (
                    200,
                    {},
                    [b'data: {"seq":1,"type":"round.given_up"}'.ljust(self.size), b"\n\n"],
                )
            status, _, body = self.cluster.call(
                request.command,
                request.path,
                request.body or None,
                Content_Type="application/octet-stream",
            )
            return status, {}, body if isinstance(body, dict) else [body]

        self.cluster.start()
        for self.size, ignored in (MIB, False), (2 * MIB, True):
            done = self.run_at(relay, "ask", "Why?")
            self.assertEqual(done.returncode == 0, ignored, done.stderr)

    def test_a_long_name_of_a_model(self):
        home, model = Home(self), "openai/" + "m" * 2001
        done = home.run("up", "--port-base", home.base, model, *THREE, expect=64)
        self.assertIn("2000", done.stderr)

    def test_a_file_of_questions(self):
        def options(count):
            return json.dumps(
                {"question": "?", "choices": [f"o{i}" for i in range(count)], "answer": "A"}
            )

        def header_in(line):
            return "A title\n" * (line - 1) + "question,answer\nWhy?,4\n"

        self.cluster.start()
        file, at = self.cluster.directory / "questions", self.cluster.at()
        for limit, text_of in (26, options), (50, header_in):
            for size, status in (limit, 0), (limit + 1, 78):
                file.write_text(text_of(size))
                decentctl("evaluate", file, *at, expect=status)
        os.truncate(file, 8 << 30)
        self.assertIn(str(256 * MIB), decentctl("evaluate", file, *at, expect=78).stderr)

    @unittest.skipIf(why_no_clock(), why_no_clock())
    def test_an_endless_grader(self):
        self.cluster.start()
        file = self.cluster.directory / "questions"
        file.write_text('{"question": "Why?", "answer": "4"}')
        evaluate = ["evaluate", file, *self.cluster.at(), "--grader"]
        self.assertIn(str(MIB), decentctl(*evaluate, "yes", expect=78).stderr)
        fast = {
            "LD_PRELOAD": str(LIBRARIES[-1]),
            "FAKETIME": "+0 x300",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        }
        with mock.patch.dict(os.environ, fast, ASAN_OPTIONS="verify_asan_link_order=0"):
            self.assertIn("300 s", decentctl(*evaluate, "sleep 9d", expect=78).stderr)

    def test_a_typed_passphrase(self):
        for size, repeated in (1024, True), (1025, False):
            keyboard, terminal = os.openpty()
            self.addCleanup(os.close, keyboard)
            init = ["init", "--name", "a", "--address", self.node.address, "--passphrase"]
            self.spawn(
                ["setsid", "--ctty", *capped("decentctl"), *init],
                cwd=self.cluster.directory,
                stdin=terminal,
                stderr=terminal,
            )
            os.close(terminal)
            os.read(keyboard, KIB)  # the prompt
            os.write(keyboard, b"p" * size + b"\n")
            shown = b""
            while not re.search(b"Repeat|1024", shown):
                shown += os.read(keyboard, KIB)
            self.assertEqual(b"Repeat" in shown, repeated)

    def test_input_of_the_model_context_protocol(self):
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0), backlog=512))
        node = f"127.0.0.1:{silent.getsockname()[1]}"
        small_stacks = ["prlimit", f"--stack={2 * MIB}"]  # the cap counts those of 512 threads
        mcp = self.spawn(
            [*small_stacks, *capped("decentctl"), "mcp", *self.cluster.at(), "--node", node],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        call = {"name": "ask_council", "arguments": {"question": "Why?"}}
        lines = ['{"id": "ping", "method": "ping"}'.ljust(4 * MIB + more) for more in (0, 1)]
        lines += [json.dumps({"id": i, "method": "tools/call", "params": call}) for i in range(257)]
        print(*lines, sep="\n", file=mcp.stdin, flush=True)
        replies = [json.loads(mcp.stdout.readline()) for _ in range(3)]
        self.assertEqual(
            [(one["id"], one.get("error", {}).get("code")) for one in replies],
            [("ping", None), (None, -32700), (256, -32603)],
        )


if __name__ == "__main__":
    unittest.main()
