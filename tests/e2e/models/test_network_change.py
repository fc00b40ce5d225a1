"""A laptop changes its network, so its connections to a provider die without a reset."""

import concurrent.futures
import ctypes
import os
import socket
import subprocess
import time
import unittest
from unittest import mock

from fake_model import ANSWER, FakeModel
from http_cluster import HttpCluster

CLONE_NEWNET = 0x40000000
PROVIDER, HOME, OFFICE = "10.77.0.1", "10.77.0.2", "10.77.0.3"


def ip(words):
    subprocess.run(["ip", *words.split()], check=True)


def provider_in_own_network():
    """Moves the calling thread into a new network, which has one cable to that of the process."""
    assert ctypes.CDLL(None).unshare(CLONE_NEWNET) == 0
    ip(f"link add name provider type veth peer name laptop netns {os.getpid()}")
    ip(f"address add {PROVIDER}/24 dev provider")
    ip("link set provider up")
    return FakeModel(host=PROVIDER)


class NetworkChange(unittest.TestCase):
    def setUp(self):
        if os.geteuid() != 0 or [name for _, name in socket.if_nameindex()] != ["lo"]:
            self.skipTest("needs --own-network, which needs root")
        self.enterContext(mock.patch.dict(os.environ, no_proxy=PROVIDER))
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            self.models = self.enterContext(thread.submit(provider_in_own_network).result())
        self.addCleanup(ip, "link delete laptop")
        ip(f"address add {HOME}/24 dev laptop")
        ip("link set laptop up")
        # Like a real provider, it keeps its connections open.
        self.enterContext(
            mock.patch("http.server.BaseHTTPRequestHandler.protocol_version", "HTTP/1.1")
        )
        deadlines = {"soft": "200s", "hard": "300s", "absent_after": "200s"}
        self.cluster = self.enterContext(
            HttpCluster(self.models, n=3, majority=True, deadlines=deadlines)
        )
        self.cluster.start()

    def change_network(self):
        ip(f"address delete {HOME}/24 dev laptop")
        ip(f"address add {OFFICE}/24 dev laptop")

    def send_question(self):
        body = {"model": "decent-solo:alice", "messages": [{"role": "user", "content": "Why?"}]}
        connection = self.cluster.open_unread("POST", "/v1/chat/completions", body)
        self.addCleanup(connection.close)
        return connection

    def assert_answered(self, connection, within_seconds):
        connection.sock.settimeout(within_seconds)
        reply = connection.getresponse()
        self.assertEqual(reply.status, 200)
        self.assertIn(self.models.answer_of(0), reply.read().decode())

    def test_the_next_question_gets_a_prompt_answer(self):
        self.assert_answered(self.send_question(), 30)
        self.change_network()
        self.assert_answered(self.send_question(), 30)

    def test_a_call_leaves_its_dead_connection_after_a_minute(self):
        self.models.hold(0, ANSWER)
        connection = self.send_question()
        self.models.wait_for_held(0, ANSWER)
        self.change_network()
        changed = time.monotonic()
        self.models.release()
        self.assert_answered(connection, 90)
        self.assertGreater(time.monotonic() - changed, 45, "a short gap must not end a call")
        self.assertEqual(self.models.requests.count((0, ANSWER)), 2)


if __name__ == "__main__":
    unittest.main()
