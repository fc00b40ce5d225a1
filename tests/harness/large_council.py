"""A council of up to 128 real daemons with scripted models, and the counters of their work."""

import dataclasses
import json
import os
import pathlib
import re
import time
import urllib.error
import urllib.request
from unittest import mock

from cluster import Cluster
from programs import wait_until

# A council of an earlier release can need minutes.
LIMIT_SECONDS = 300


@dataclasses.dataclass
class Work:
    """The mean of all nodes."""

    cpu_seconds: float
    bytes_sent: float
    frames_sent: float
    signatures: float


class LargeCouncil(Cluster):
    """`delays_ms`: for each node, the time of its answer and of its score sheet."""

    def __init__(self, n, delays_ms=None):
        names = [f"node{index:02}" for index in range(n)]
        with mock.patch("cluster.NAMES", names), mock.patch("node.NAMES", names):
            super().__init__(["backend: scripted", "file: script.yaml"], n=n)
        self.let_clients_ask()
        for node, delay_ms in zip(self.nodes, delays_ms or [0] * n, strict=True):
            (node.directory / "script.yaml").write_text(
                f"delay_ms: {delay_ms}\nanswers:\n  - answer: 'The answer of {{{{node}}}}.'\n"
            )

    def start_all(self):
        for node in self.nodes:
            node.start()
        self.wait_all_links()

    def wait_all_links(self, since=0):
        """Returns when each link is up, and has carried a frame since this Unix time."""

        def complete(node):
            links = (node.read("/v1/peers") or {}).get("data")
            return links and all(
                link["linked"] and link["last_seen_unix_ms"] >= 1000 * since for link in links
            )

        for node in self.nodes:
            wait_until(
                lambda node=node: complete(node), f"{node.name} has all links", LIMIT_SECONDS
            )

    def pause_all(self, seconds):
        for node in self.nodes:
            node.pause()
        time.sleep(seconds)

    def resume_all(self):
        since = time.time()
        for node in self.nodes:
            node.resume()
        self.wait_all_links(since)

    def question(self, number, **options):
        """Asks the next node, and returns the `decent` of its reply. The scores are random, so
        the answer can be withheld."""
        body = {"model": "decent", "messages": [{"role": "user", "content": f"Question {number}"}]}
        request = urllib.request.Request(
            f"http://{self.nodes[number % len(self.nodes)].http}/v1/chat/completions",
            json.dumps({**body, **options}).encode(),
            {"Content-Type": "application/json"},
        )
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            with direct.open(request, timeout=LIMIT_SECONDS) as reply:
                return json.load(reply)["decent"]
        except urllib.error.HTTPError as reply:
            error = json.load(reply)["error"]
            assert error["code"] == "low_confidence", error
            return error["decent"]

    def links(self):
        return [link for node in self.nodes for link in self.peers(node).values()]

    def bytes_sent(self):
        """The mean of all nodes, since their start."""
        return sum(link["bytes_sent"] for link in self.links()) / len(self.nodes)

    def lost_links(self):
        """Counts a loss at both ends."""
        return sum(link["losses"] for link in self.links())

    def warnings(self):
        lines = [line for node in self.nodes for line in node.log_text().splitlines()]
        return [line for line in lines if re.search(r"\b(warn|warning|error)\b", line[:50])]

    def cpu_seconds(self):
        """The mean of all nodes, since their start."""
        fields = [self._about(node, "stat").rpartition(")")[2].split() for node in self.nodes]
        ticks = sum(int(one[11]) + int(one[12]) for one in fields)
        return ticks / os.sysconf("SC_CLK_TCK") / len(self.nodes)

    def work(self):
        n, cpu_seconds, links = len(self.nodes), self.cpu_seconds(), self.links()
        return Work(
            cpu_seconds,
            sum(link["bytes_sent"] for link in links) / n,
            sum(link["frames_sent"] for link in links) / n,
            sum(node.wait_status()["signatures_verified"] for node in self.nodes) / n,
        )

    def peak_megabytes(self):
        """Of the largest node."""
        peaks = [re.search(r"VmHWM:\s*(\d+)", self._about(node, "status")) for node in self.nodes]
        return max(int(peak[1]) for peak in peaks) * 1024 / 1e6

    @staticmethod
    def _about(node, name):
        return pathlib.Path(f"/proc/{node.process.pid}/{name}").read_text()
