#!/usr/bin/env python3
"""Compares a round of four nodes with etcd's equal writes: CPU, latency, bytes on disk and syncs.

One client asks in turn through /v1/chat/completions, and the stand-in models reply immediately.
Exits with 1 if a round with answers of 4 KB needs more than --max-ratio times the CPU of etcd.
Needs strace, and etcd from tests/kubernetes/install. DECENTD_BIN is the folder of the programs.
"""

import argparse
import importlib
import pathlib
import random
import re
import statistics
import subprocess
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from etcd_cluster import running_etcd

fake_model, http_cluster = map(importlib.import_module, ["fake_model", "http_cluster"])
ROUNDS_PER_TURN = 20
SETTLE_SECONDS = 0.15  # both sides continue to work after their replies
WORDS = ["".join(random.Random(i).choices("etaoinshrdlcumw", k=2 + i % 8)) for i in range(5000)]


@dataclass(frozen=True)
class Work:
    """One kind of round."""

    answer_bytes: int = 4000
    earlier_turns: int = 0
    model: str = "decent"


WORKS = {
    "4 KB": Work(),
    "200 bytes": Work(answer_bytes=200),
    "40 KB": Work(answer_bytes=40_000),
    "50 turns": Work(earlier_turns=49),
    "solo": Work(model="decent-solo:alice"),
}


def prose(size: int) -> str:
    return " ".join(random.choices(WORDS, k=size // 5))[:size]


@dataclass
class Side:
    """The processes of one system, and the sums of its timed rounds."""

    pids: list[int]
    run_round: Callable[[], None]
    cpu_seconds: float = 0
    disk_bytes: int = 0
    latencies: list[float] = field(default_factory=list)

    def cpu(self) -> float:
        return sum(time.clock_gettime(~pid << 3 | 2) for pid in self.pids)  # clock_getcpuclockid

    def written(self) -> int:
        texts = (pathlib.Path(f"/proc/{pid}/io").read_text() for pid in self.pids)
        return sum(int(re.findall(r"(?m)^write_bytes: (\d+)", text)[0]) for text in texts)

    def run_turn(self) -> list[float]:
        latencies = []
        for _ in range(ROUNDS_PER_TURN):
            start = time.perf_counter()
            self.run_round()
            latencies.append(time.perf_counter() - start)
        time.sleep(SETTLE_SECONDS)
        return latencies

    def time_turn(self) -> None:
        cpu, written = self.cpu(), self.written()
        self.latencies += self.run_turn()
        self.cpu_seconds += self.cpu() - cpu
        self.disk_bytes += self.written() - written

    def count_syncs(self, log: pathlib.Path) -> float:
        """In a turn of its own, because strace slows the processes."""
        command = ["strace", "-f", "-e", "fsync,fdatasync", "-o", str(log)]
        command += [f"-p{pid}" for pid in self.pids]
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as strace:
            assert strace.stderr is not None
            if not all("attached" in strace.stderr.readline() for _ in self.pids):
                raise ValueError("strace cannot attach to the processes; run this as root")
            self.run_turn()
            strace.terminate()
            strace.communicate()
        return log.read_text().count("sync(") / ROUNDS_PER_TURN

    def figures(self, log: pathlib.Path) -> list[float]:
        rounds, latency = len(self.latencies), statistics.median(self.latencies)
        cpu, kib = 1000 * self.cpu_seconds / rounds, self.disk_bytes / 1024 / rounds
        return [cpu, 1000 * latency, kib, self.count_syncs(log)]


def compare(work: Work, turns: int) -> tuple[list[float], list[float]]:
    """Returns the figures of decentd and of etcd."""
    earlier: list[Any] = []
    for _ in range(work.earlier_turns):
        earlier += [prose(100), {"role": "assistant", "content": prose(work.answer_bytes)}]
    question_bytes = 100 + work.earlier_turns * (100 + work.answer_bytes)
    writers = 4 if work.model == "decent" else 1
    with (
        fake_model.FakeModel() as models,
        http_cluster.HttpCluster(models, beside="/var/tmp", majority=True) as council,
        running_etcd(council.directory) as etcd,
    ):

        def ask() -> None:
            for node in range(4):
                models.answer_with(node, f"The answer of model {node}. {prose(work.answer_bytes)}")
            status, _, reply = council.chat(*earlier, prose(100), model=work.model)
            if status != 200:
                raise ValueError(f"the council has replied with {status}: {reply}")

        council.let_clients_ask()
        council.start()
        ours = Side([node.process.pid for node in council.nodes], ask)
        theirs = Side(
            etcd.pids, lambda: etcd.write_round(question_bytes, work.answer_bytes, writers)
        )
        for step in [Side.run_turn, *[Side.time_turn] * turns]:
            step(ours)
            step(theirs)
        log = council.directory / "syncs.log"
        return ours.figures(log), theirs.figures(log)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--work", nargs="+", choices=WORKS, default=list(WORKS))
    parser.add_argument("--turns", type=int, default=3, help=f"of {ROUNDS_PER_TURN} rounds each")
    parser.add_argument("--max-ratio", type=float, default=2)
    arguments = parser.parse_args()
    if arguments.turns < 1:
        parser.error("--turns: expected at least 1")
    print("| decentd / etcd | CPU, ms | latency, ms | KiB written | syncs |\n|---|" + "---:|" * 4)
    is_too_slow = False
    for name in arguments.work:
        ours, theirs = compare(WORKS[name], arguments.turns)
        cells = (f"{a / b:.2f} ({a:.0f} / {b:.0f})" for a, b in zip(ours, theirs, strict=True))
        print(f"| {name} | {' | '.join(cells)} |", flush=True)
        is_too_slow |= name == "4 KB" and ours[0] > arguments.max_ratio * theirs[0]
    return int(is_too_slow)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (OSError, ValueError) as error:
        sys.exit(f"beside_etcd.py: {error}")
