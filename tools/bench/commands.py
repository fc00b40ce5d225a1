#!/usr/bin/env python3
"""Measures the CPU time of five commands for a small input, and for ten times its size.

The time is that of decentctl and of four nodes with stand-in models. Exits with 1 if a command
needs more than --max-ratio times as long for the large input. DECENTD_BIN is the folder of the
programs.
"""

import argparse
import importlib
import pathlib
import resource
import statistics
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "harness"))
fake_model, http_cluster, programs = map(
    importlib.import_module, ["fake_model", "http_cluster", "programs"]
)
SENTENCE = "The **index** is off by one, so `rows[1]` skips a row.\n\n"
REPEATS = 5


def cpu_seconds(cluster: Any) -> float:
    """Of all commands that have ended, and of the nodes."""
    ended = resource.getrusage(resource.RUSAGE_CHILDREN)
    nodes = sum(clock_of(node.process.pid) for node in cluster.nodes)
    return ended.ru_utime + ended.ru_stime + nodes


def clock_of(pid: int) -> float:
    """The CPU time of a process, with the id that clock_getcpuclockid returns on Linux."""
    return time.clock_gettime(~pid << 3 | 2)


def measure(cluster: Any, *words: object, restart: bool = False) -> float:
    """The median in milliseconds."""
    samples = []
    for _ in range(REPEATS):
        if restart:
            cluster.nodes[0].stop()
            cluster.start(cluster.nodes[:1])
        before = cpu_seconds(cluster)
        programs.decentctl(*words, *cluster.at(None))
        samples.append(1000 * (cpu_seconds(cluster) - before))
    return statistics.median(samples)


def of_texts(cluster: Any, models: Any, size: int) -> dict[str, float]:
    text = SENTENCE * (size // len(SENTENCE))
    for node in range(len(cluster.nodes)):
        models.answer_with(node, f"{text}By {node}.")
    ask = "ask", text, "--min-confidence", "rejected", "--no-history"
    return {
        "ask": measure(cluster, *ask),
        "explain --details": measure(cluster, "explain", "--details"),
        "verify": measure(cluster, "verify"),
    }


def of_rounds(cluster: Any, rounds: int) -> dict[str, float]:
    missing = rounds - len(cluster.rounds(cluster.nodes[0]))
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda i: cluster.chat(f"Question {rounds}.{i}?"), range(missing)))
    return {
        "rounds ls --limit N": measure(cluster, "rounds", "ls", "--limit", rounds, restart=True),
        "rounds ls": measure(cluster, "rounds", "ls"),
        "explain": measure(cluster, "explain"),
        "status": measure(cluster, "status"),
    }


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bytes", type=int, default=5000, help="of the question and each answer")
    parser.add_argument("--rounds", type=int, default=100, help="that the nodes have stored")
    parser.add_argument("--max-ratio", type=float, default=12)
    options = parser.parse_args()
    with fake_model.FakeModel() as models, http_cluster.HttpCluster(models) as cluster:
        cluster.let_clients_ask()
        cluster.start()
        rounds = [of_rounds(cluster, options.rounds * times) for times in (1, 10)]
        texts = [of_texts(cluster, models, options.bytes * times) for times in (1, 10)]
    print("| command | input | ms | ms for ten times | ratio |\n|---|---|---:|---:|---:|")
    ratios = []
    for unit, (small, large) in (
        (f"{options.bytes} bytes", texts),
        (f"{options.rounds} rounds", rounds),
    ):
        for name, ms in small.items():
            ratios.append(large[name] / ms)
            print(f"| `{name}` | {unit} | {ms:.0f} | {large[name]:.0f} | {ratios[-1]:.1f} |")
    return int(max(ratios) > options.max_ratio)


if __name__ == "__main__":
    sys.exit(main())
