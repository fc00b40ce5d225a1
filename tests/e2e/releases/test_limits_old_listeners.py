"""Clients exceed the limits of the listeners that old configurations have."""

import contextlib
import gzip
import resource
import socket
import struct
import unittest

from fake_model import ANSWER, FakeModel
from http_client import get
from http_cluster import HttpCluster
from ports import free_ports
from programs import PATIENCE_SECONDS, wait_until

DATA, HEADERS, RESET, SETTINGS, PING, GO_AWAY, WINDOW = 0, 1, 3, 4, 6, 7, 8  # frames of HTTP/2
END_STREAM = ACK = 1
END_HEADERS = INITIAL_WINDOW = 4
MAX_FRAME = 1 << 14
STALLED_SECONDS = 20  # below the interval of the server's pings, which would renew a timeout


class StalledClient:
    """A gRPC client that accepts no messages, so its calls stay open. gRPC's own client would obey
    the server's limits."""

    def __init__(self, connection):
        self._connection = connection
        self._next, self._window = 1, 65_535
        self.accepted, self.ended = set(), set()
        self.trailers = b""
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
        self._send(SETTINGS, 0, 0, struct.pack(">HI", INITIAL_WINDOW, 0))
        self._receive()

    def _send(self, kind, flags, stream, data=b""):
        self._connection.sendall(struct.pack(">IBBI", len(data), kind, flags, stream)[1:] + data)

    def _read(self, size):
        data = b""
        while len(data) < size:
            if not (part := self._connection.recv(size - len(data))):
                raise ConnectionResetError
            data += part
        return data

    def _receive(self):
        size, kind, flags, stream = struct.unpack(">IBBI", b"\0" + self._read(9))
        data = self._read(size)
        if kind in (SETTINGS, PING) and not flags & ACK:
            self._send(kind, ACK, 0, data if kind == PING else b"")
        elif kind == WINDOW and stream == 0:
            self._window += int.from_bytes(data)
        elif kind == RESET or (kind == HEADERS and flags & END_STREAM):
            self.ended.add(stream)
            self.trailers += data
        elif kind == HEADERS:
            self.accepted.add(stream)

    def _begin(self, method, **more):
        stream, self._next = self._next, self._next + 2
        headers = {
            ":method": "POST",
            ":scheme": "http",
            ":authority": "localhost",
            ":path": f"/decentd.client.v1.Council/{method}",
            "content-type": "application/grpc",
            "te": "trailers",
            **more,
        }
        block = "".join(f"\0{len(k):c}{k}{len(v):c}{v}" for k, v in headers.items())
        self._send(HEADERS, END_HEADERS, stream, block.encode())
        return stream

    def call(self, method, round_id, compressed=False):
        """Whether the server begins to reply."""
        stream = self._begin(method, **({"grpc-encoding": "gzip"} if compressed else {}))
        message = b"\x0a\x20" + bytes.fromhex(round_id)
        message = gzip.compress(message) if compressed else message
        self._send(DATA, END_STREAM, stream, struct.pack(">?I", compressed, len(message)) + message)
        while stream not in self.accepted | self.ended:
            self._receive()
        return stream in self.accepted

    def send_incomplete(self, size):
        """Sends `size` bytes of a longer message."""
        stream = self._begin("Submit")
        for start in range(0, size, MAX_FRAME):
            while self._window < MAX_FRAME and not self.ended:
                self._receive()
            self._window -= MAX_FRAME
            self._send(DATA, 0, stream, (0 if start else size).to_bytes(5).ljust(MAX_FRAME))


class OldListeners(unittest.TestCase):
    def setUp(self):
        self.models = self.enterContext(FakeModel())
        self.cluster = self.enterContext(HttpCluster(self.models, n=1))
        (node,) = self.cluster.nodes
        self.grpc, self.metrics = free_ports(2)
        node.configure(
            clients={"listen": f"127.0.0.1:{self.grpc}"},
            metrics={"listen": f"127.0.0.1:{self.metrics}"},
        )
        node.daemon_limits = {resource.RLIMIT_STACK: (2 << 20,) * 2}  # the cap counts 320 stacks
        self.cluster.start()
        wait_until(lambda: "ready:" in node.log_text(), "all listeners are open")

    def tearDown(self):
        self.models.release()
        self.assertEqual(self.cluster.chat()[0], 200)

    def connect(self, port, timeout=PATIENCE_SECONDS):
        return self.enterContext(socket.create_connection(("127.0.0.1", port), timeout))

    def test_concurrent_grpc_calls(self):
        self.models.hold(0, ANSWER)
        round_id = self.cluster.begin()["id"]
        clients = [StalledClient(self.connect(self.grpc)) for _ in range(3)]
        accepted = [sum(one.call("Watch", round_id) for _ in range(128)) for one in clients]
        self.assertEqual(accepted[:2], [128, 128])
        self.assertIn(sum(accepted), range(300, 321))  # gRPC itself needs some threads
        self.assertRaises(ConnectionError, clients[0].call, "Watch", round_id)

    def test_concurrent_grpc_proofs(self):
        round_id = self.cluster.chat()[2]["decent"]["round_id"]
        client = StalledClient(self.connect(self.grpc))
        self.assertEqual(
            [client.call("GetBundle", round_id) for _ in range(9)], [True] * 8 + [False]
        )

    def test_compressed_grpc_calls(self):
        round_id = self.cluster.chat()[2]["decent"]["round_id"]
        client = StalledClient(self.connect(self.grpc))
        self.assertFalse(client.call("GetBundle", round_id, compressed=True))
        self.assertIn(b"grpc-status\x0212", client.trailers)  # UNIMPLEMENTED
        self.assertIn(b"gzip", client.trailers)
        self.assertTrue(client.call("GetBundle", round_id))

    def test_grpc_buffers(self):
        clients = [StalledClient(self.connect(self.grpc, STALLED_SECONDS)) for _ in range(2)]
        sent = 0
        # Near its limit, gRPC ends a call, or shrinks a connection's window below one frame.
        with contextlib.suppress(ConnectionError, TimeoutError):
            while sent < 256 and not any(one.ended for one in clients):
                clients[sent % 2].send_incomplete(512 << 10)
                sent += 1
        self.assertIn(sent // 2, range(16, 128), "MiB until the server accepted no more")

    def test_connections_for_metrics(self):
        held = [self.connect(self.metrics) for _ in range(16)]
        url = f"http://127.0.0.1:{self.metrics}/metrics"
        self.assertEqual(get(url)[0], 503)
        held[0].close()
        wait_until(lambda: get(url)[0] == 200, "a connection is accepted")


if __name__ == "__main__":
    unittest.main()
