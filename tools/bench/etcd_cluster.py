"""Four members of etcd on loopback, with TLS between them, and the writes that equal a round."""

import base64
import contextlib
import http.client
import importlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "harness"))
ports, programs = map(importlib.import_module, ["ports", "programs"])
MEMBERS = range(4)
SHEET_BYTES = 300


def find_etcd() -> str:
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
    found = shutil.which("etcd") or shutil.which("etcd", path=cache / "decentd/kubernetes/bin")
    if found is None:
        raise ValueError("etcd is not installed; run tests/kubernetes/install")
    return found


class EtcdCluster:
    """Each member takes its own puts, over one lasting connection to its HTTP API."""

    def __init__(self, pids: list[int], client_ports: list[int], pool: ThreadPoolExecutor) -> None:
        self.pids, self._pool, self._puts = pids, pool, 0
        self._connections = [http.client.HTTPConnection("127.0.0.1", one) for one in client_ports]

    def put(self, member: int, size: int) -> bool:
        self._puts += 1
        fields = {"key": f"{member}/{self._puts}".encode(), "value": os.urandom(size)}
        body = json.dumps({name: base64.b64encode(data).decode() for name, data in fields.items()})
        connection = self._connections[member]
        try:
            connection.request("POST", "/v3/kv/put", body)
        except ConnectionRefusedError:
            connection.close()
            return False
        reply = connection.getresponse()
        reply.read()
        return reply.status == 200

    def write_round(self, question_bytes: int, answer_bytes: int, writers: int) -> None:
        """A question, then each writer's answer, and then the sheets of several writers."""
        stored = [self.put(0, question_bytes)]
        for size in [answer_bytes, SHEET_BYTES][: 2 if writers > 1 else 1]:
            stored += self._pool.map(self.put, range(writers), [size] * writers)
        if not all(stored):
            raise ValueError("etcd has refused a put")


@contextlib.contextmanager
def running_etcd(folder: pathlib.Path) -> Iterator[EtcdCluster]:
    numbers = ports.free_ports(2 * len(MEMBERS))
    peers = [f"https://127.0.0.1:{numbers[i]}" for i in MEMBERS]
    client_ports = numbers[len(MEMBERS) :]
    with contextlib.ExitStack() as stack:
        log, pids = stack.enter_context((folder / "etcd.log").open("w")), []
        for i in MEMBERS:
            clients = f"http://127.0.0.1:{client_ports[i]}"
            flags = {
                "name": f"m{i}",
                "data-dir": folder / f"etcd{i}",
                "initial-cluster": ",".join(f"m{j}={peers[j]}" for j in MEMBERS),
                "listen-peer-urls": peers[i],
                "initial-advertise-peer-urls": peers[i],
                "peer-auto-tls": "true",
                "listen-client-urls": clients,
                "advertise-client-urls": clients,
            }
            command = [find_etcd(), *(f"--{name}={value}" for name, value in flags.items())]
            member = stack.enter_context(subprocess.Popen(command, stdout=log, stderr=log))
            stack.callback(member.kill)
            pids.append(member.pid)
        pool = stack.enter_context(ThreadPoolExecutor(len(MEMBERS)))
        cluster = EtcdCluster(pids, client_ports, pool)
        programs.wait_until(lambda: all(cluster.put(i, 1) for i in MEMBERS), "etcd has a leader")
        yield cluster
