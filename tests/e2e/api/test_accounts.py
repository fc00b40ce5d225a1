"""A node without API keys accepts only its own user and root."""

import contextlib
import itertools
import json
import os
import pathlib
import shutil
import socket
import subprocess
import unittest

from fake_model import ANSWER, FakeModel
from http_cluster import CHAT, KEY, HttpCluster, question
from programs import PATIENCE_SECONDS, program, wait_until

ROOT_USER, NODE_USER, OTHER_USER, NOBODY = 0, 7411, 7412, 65534
REFUSED = 401, "account_not_allowed"
# The node's address, and that of its client.
ADDRESSES = [("127.0.0.1", "127.0.0.1"), ("127.0.0.1", "::ffff:127.0.0.1"), ("[::1]", "::1")]
# Runs a command in a user namespace with this map of users and groups, as systemd's PrivateUsers.
WITH_MAP = """
import ctypes, os, sys
wait, go = os.pipe()
parent = os.getpid()
if os.fork() == 0:
    os.read(wait, 1)
    for name in "uid_map", "gid_map":
        with open(f"/proc/{parent}/{name}", "w") as file:
            file.write(sys.argv[1])
    os._exit(0)
assert ctypes.CDLL(None).unshare(0x10000000) == 0
os.write(go, b"x")
assert os.wait()[1] == 0
os.execvp(sys.argv[2], sys.argv[2:])
"""
# Runs a command for which socket(AF_NETLINK) fails, as under gVisor. See seccomp(2).
WITHOUT_NETLINK = """
import ctypes, errno, os, platform, socket, struct, sys
load, jump_if_equal, end, allow, fail = 0x20, 0x15, 0x06, 0x7FFF0000, 0x50000
call = {"x86_64": 41, "aarch64": 198}[platform.machine()]
steps = [(load, 0, 0, 0), (jump_if_equal, 0, 3, call),
         (load, 0, 0, 16), (jump_if_equal, 0, 1, socket.AF_NETLINK),
         (end, 0, 0, fail | errno.EPROTONOSUPPORT), (end, 0, 0, allow)]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
program = ctypes.create_string_buffer(struct.pack("HP", len(steps), ctypes.addressof(code)))
assert ctypes.CDLL(None).prctl(22, 2, program, 0, 0) == 0
try:
    socket.socket(socket.AF_NETLINK, socket.SOCK_DGRAM)
except OSError:
    os.execvp(sys.argv[1], sys.argv[1:])
"""


@contextlib.contextmanager
def acting_as(user):
    """A socket belongs to the user that creates it."""
    os.seteuid(user)
    try:
        yield
    finally:
        os.seteuid(ROOT_USER)


@unittest.skipIf(os.geteuid() != 0, "only root can run a node as another user")
class Accounts(unittest.TestCase):
    def setUp(self):
        self.models = self.enterContext(FakeModel())
        self.cluster = self.enterContext(HttpCluster(self.models, n=1))
        (self.node,) = self.cluster.nodes
        self.cluster.directory.chmod(0o755)
        self.node.daemon = shutil.copy(program("decentd"), self.cluster.directory)
        self.host = "127.0.0.1"

    def prepare(self, user, sandbox):
        subprocess.run(["chown", "-R", f"{user}:{user}", self.node.directory], check=True)
        become = "setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups"
        self.node.launcher = [*sandbox, *become]

    def start(self, user=NODE_USER, sandbox=()):
        self.prepare(user, sandbox)
        self.cluster.start()

    def start_in_sandbox(self, user):
        if subprocess.run(["unshare", "--user", "true"], check=False).returncode != 0:
            self.skipTest("the test needs the right to create a user namespace")
        self.start(user, ["python3", "-c", WITH_MAP, f"0 0 1\n{user} {user} 1\n"])

    def send(self, user, path, body=None, key="any"):
        with acting_as(user):
            client = socket.socket(socket.AF_INET6 if ":" in self.host else socket.AF_INET)
        client.settimeout(PATIENCE_SECONDS)
        client.connect((self.host, self.cluster.port))
        text = json.dumps(body) if body else ""
        client.sendall(
            f"{'POST' if body else 'GET'} {path} HTTP/1.1\r\nHost: localhost\r\n"
            f"Authorization: Bearer {key}\r\nContent-Type: application/json\r\n"
            f"Content-Length: {len(text)}\r\n\r\n{text}".encode()
        )
        return client

    def call(self, user, path="/v1/rounds", body=None, **key):
        """The status, and the code of an error."""
        with self.send(user, path, body, **key) as client, client.makefile("rb") as reply:
            head, _, text = reply.read().partition(b"\r\n\r\n")
        status = int(head.split()[1])
        return status, json.loads(text)["error"]["code"] if status >= 400 else None

    def check_only(self, user):
        for path, body in ("/v1/rounds", None), ("/metrics", None), (CHAT, question()):
            self.assertEqual(self.call(OTHER_USER, path, body), REFUSED)
            for allowed in user, ROOT_USER:
                self.assertEqual(self.call(allowed, path, body), (200, None))

    def listen_at(self, host):
        self.node.http = f"{host}:{self.cluster.port}"
        self.node.configure(http={"listen": f'"{self.node.http}"'})

    def test_another_account_neither_reads_nor_asks(self):
        self.node.configure(log={"level": "debug"})
        sandboxes = (), ("python3", "-c", WITHOUT_NETLINK)
        for sandbox, (listen, self.host) in itertools.product(sandboxes, ADDRESSES):
            with self.subTest(self.host, has_netlink=not sandbox):
                self.listen_at(listen)
                self.start(sandbox=sandbox)
                self.check_only(NODE_USER)
                for path in "/healthz", "/readyz", "/":
                    self.assertEqual(self.call(OTHER_USER, path), (200, None))
                self.check_closed_socket()
                self.node.stop()

    def check_closed_socket(self):
        """The node accepts the connection only after the client has closed it."""

        def refusals():
            return self.node.log_text().count("POST /v1/rounds 401")

        before, asked = refusals(), self.models.requests.count((0, ANSWER))
        self.node.pause()
        self.send(OTHER_USER, "/v1/rounds", question()).close()
        self.node.resume()
        wait_until(lambda: refusals() > before, "the node refuses", explain=self.node.last_log)
        self.assertEqual(self.models.requests.count((0, ANSWER)), asked)

    def test_without_any_list_of_sockets_the_refusal_names_a_key(self):
        """As under WSL 1."""
        if subprocess.run(["unshare", "--mount", "true"], check=False).returncode != 0:
            self.skipTest("the test needs the right to mount a tmpfs")
        hide = 'mount -t tmpfs none /proc/$$/net && exec "$@"'
        without_tables = "unshare", "--mount", "sh", "-c", hide, "sh"
        self.prepare(NODE_USER, (*without_tables, "python3", "-c", WITHOUT_NETLINK))
        self.node.start()
        wait_until(lambda: "ready:" in self.node.log_text(), "the node listens")
        for user in NODE_USER, OTHER_USER:
            self.assertEqual(self.call(user), REFUSED)
        with self.send(NODE_USER, "/v1/rounds") as client, client.makefile("rb") as reply:
            self.assertIn(b"access add me --scope all", reply.read())

    def test_a_key_admits_another_account(self):
        self.cluster.require_keys(self.node, {KEY: ""})
        self.start()
        self.assertEqual(self.call(OTHER_USER, key=KEY), (200, None))
        self.assertEqual(self.call(OTHER_USER), (401, "invalid_api_key"))

    def test_root_is_known_in_the_sandbox_of_the_service(self):
        self.start_in_sandbox(NODE_USER)
        self.assertIn("7411", pathlib.Path(f"/proc/{self.node.process.pid}/uid_map").read_text())
        self.check_only(NODE_USER)

    def test_nobody_is_a_user_only_outside_a_sandbox(self):
        """Inside, the kernel reports each other account as nobody."""
        self.start(NOBODY)
        self.check_only(NOBODY)
        self.node.stop()
        self.start_in_sandbox(NOBODY)
        self.assertEqual(self.call(OTHER_USER), REFUSED)
        self.assertEqual(self.call(ROOT_USER), (200, None))


if __name__ == "__main__":
    unittest.main()
