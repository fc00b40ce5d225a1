"""One decentd process of a test's cluster."""

import contextlib
import http.client
import json
import os
import re
import resource
import signal
import subprocess

from programs import PATIENCE_SECONDS, capped, wait_until

REPLY_SECONDS = 5
NAMES = ["alice", "bob", "carol", "dave", "erin", "frank", "grace"]


class Node:
    """One daemon: its directory, addresses and process."""

    def __init__(self, index, directory, peer_port, http_port):
        self.index = index
        self.name = NAMES[index]
        self.directory = directory
        self.data = directory / "data"
        self.address = f"127.0.0.1:{peer_port}"
        self.http = f"127.0.0.1:{http_port}"  # the address for clients
        self.listen, self.http_listen = self.address, self.http
        self.api_key_file = None  # if its HTTP API requires a key
        self.log = directory / "daemon.log"
        self.daemon = "decentd"
        self.launcher = []  # a command that replaces itself with its further arguments
        self.daemon_arguments = []
        self.daemon_environment = {}  # in addition to the test's own environment
        self.daemon_limits = {}  # {resource.RLIMIT_...: (soft, hard)}
        self.process = None

    def configure(self, **settings):
        """Sets values of node.yaml, such as data_directory="d" or http={"max_open_rounds": 1}."""
        config = self.directory / "node.yaml"
        text = config.read_text()
        for key, value in settings.items():
            if not isinstance(value, dict):
                text = re.sub(rf"(?m)^{key}:.*\n", "", text) + f"{key}: {value}\n"
                continue
            if f"\n{key}:\n" not in text:
                text += f"{key}:\n"
            for name, inner in value.items():
                text = re.sub(rf"(?m)^(?P<section>{key}:\n(?:  .*\n)*?)  {name}:.*\n",
                              r"\g<section>", text)
                text = text.replace(f"\n{key}:\n", f"\n{key}:\n  {name}: {inner}\n")
        config.write_text(text)

    def answer_with(self, settings):
        """Replaces the model that answers, such as with "backend: exec, command: [cat]"."""
        config = self.directory / "node.yaml"
        config.write_text(re.sub(r"(?m)^  answer:.*\n(    .*\n)*",
                                 lambda _: f"  answer: {{{settings}}}\n", config.read_text()))

    def start(self, *arguments):
        """`arguments`: additional arguments for this start only."""
        assert self.process is None, f"{self.name} is already running"
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(
                [*self.launcher, *capped(self.daemon), "--config", self.directory / "node.yaml",
                 *self.daemon_arguments, *arguments],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                env={**os.environ, **self.daemon_environment},
                preexec_fn=self._set_limits if self.daemon_limits else None)

    def _set_limits(self):
        for kind, limit in self.daemon_limits.items():
            resource.setrlimit(kind, limit)

    def kill(self):
        """Sends SIGKILL: the node cannot write or send anything more."""
        self._end(signal.SIGKILL)

    def stop(self):
        """Sends SIGTERM, and returns the exit status. SIGINT then ends the wait for clients."""
        self.process.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.process.wait(0.5)
        return self._end(signal.SIGINT)

    def _end(self, number):
        process, self.process = self.process, None
        process.send_signal(number)
        return process.wait(PATIENCE_SECONDS)

    def wait_ended(self):
        """Waits until the node ends by itself, and returns its exit status."""
        process, self.process = self.process, None
        try:
            return process.wait(PATIENCE_SECONDS)
        except subprocess.TimeoutExpired as expired:
            process.kill()
            raise AssertionError(f"{self.name} did not end:\n{self.last_log()}") from expired

    def pause(self):
        """Sends SIGSTOP. When this returns, all threads are stopped. Connections stay open."""
        self.process.send_signal(signal.SIGSTOP)
        # On a busy machine, threads continue for a moment after the signal.
        _, status = os.waitpid(self.process.pid, os.WUNTRACED)
        assert os.WIFSTOPPED(status), f"{self.name} ended:\n{self.last_log()}"

    def resume(self):
        """Sends SIGCONT, after pause()."""
        self.process.send_signal(signal.SIGCONT)

    def check_runs(self):
        assert self.process.poll() is None, \
            f"{self.name} ended with {self.process.returncode}:\n{self.last_log()}"

    def get(self, path, timeout=REPLY_SECONDS):
        """Returns the status and the body of a reply of the HTTP API. The status is None if the
        node does not reply."""
        connection = http.client.HTTPConnection(self.http, timeout=timeout)
        key = self.api_key_file and self.api_key_file.read_text().strip()
        try:
            headers = {"Authorization": f"Bearer {key}"} if key else {}
            connection.request("GET", path, headers=headers)
            reply = connection.getresponse()
            return reply.status, reply.read()
        except (OSError, http.client.HTTPException):
            return None, b""
        finally:
            connection.close()

    def read(self, path):
        """Returns the JSON of a reply with status 200, or None. Fails if the process ended."""
        self.check_runs()
        status, body = self.get(path)
        return json.loads(body) if status == 200 else None

    def status(self):
        """Returns the node's own status, or None if it does not reply."""
        found = self.read("/v1/nodes")
        return found and found["node"]

    def wait_status(self):
        """Returns the status when the node replies. A node that waits for its disk does not."""
        return wait_until(self.status, f"{self.name} returns its status", explain=self.last_log)

    def log_text(self):
        return self.log.read_text(errors="replace") if self.log.exists() else ""

    def last_log(self, lines=40):
        return f"--- {self.log}\n" + "\n".join(self.log_text().splitlines()[-lines:])
