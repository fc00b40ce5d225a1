#!/usr/bin/env python3
"""Measures what a user waits and pays for after stopping, offline, and with failing providers.

Each case runs with the daemons in DECENTD_BIN and stand-in models. Exits with 1 if a figure
exceeds its aim.
"""

import argparse
import contextlib
import importlib
import math
import pathlib
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "harness"))
counted_models, http_cluster, programs, terminal = map(
    importlib.import_module, ["counted_models", "http_cluster", "programs", "terminal"]
)
CALL = 5.0  # seconds of each model call
MAX_WAIT = 60


class Scene(contextlib.ExitStack):
    """A running council. Each model serves one call at a time."""

    def __init__(self, nodes: int) -> None:
        super().__init__()
        self.size = nodes

    def start(self) -> None:
        self.models = self.enter_context(counted_models.CountedModels())
        self.models.seconds = lambda _: CALL
        self.cluster = self.enter_context(
            http_cluster.HttpCluster(self.models, n=self.size, majority=self.size == 3)
        )
        counted_models.set_concurrency(self.cluster, 1)
        self.cluster.nodes[0].configure(http={"request_timeout": "10s"})
        self.cluster.start()

    def on_terminal(self, *words: str) -> Any:
        command = [programs.program("decentctl"), *words, *self.cluster.at()]
        folder = self.cluster.directory
        return self.enter_context(terminal.Terminal(command, programs.environment(), folder))

    def ask(self, *options: str, expect: int = 0) -> float:
        """The seconds until the command ends with this status."""
        start = time.monotonic()
        words = "ask", "Why?", "--no-history", "--timeout", f"{MAX_WAIT}s", *options
        status = self.on_terminal(*words).finish().status
        return time.monotonic() - start if status == expect else math.inf

    def batch(self, *options: str) -> Any:
        (self.cluster.directory / "in.csv").write_text("a\n" + "\n".join(map(str, range(20))))
        words = "batch", "in.csv", "--out", "out.csv", "--prompt", "Row{a}?", "--concurrency", "6"
        running = self.on_terminal(*words, *options)
        self.models.wait_open(self.size)
        time.sleep(CALL / 2)
        return running

    def stop(self, count: int) -> None:
        for node in self.cluster.nodes[-count:]:
            node.kill()
        self.cluster.wait_reachable(self.size - count, self.cluster.nodes[:1])


def ctrl_c(scene: Scene) -> float:
    """Ctrl-C in ask: seconds until the last call ends"""
    asking = scene.on_terminal("ask", "Why?", "--no-history")
    scene.models.wait_open(3)
    time.sleep(1)
    start = time.monotonic()
    asking.type("\x03")
    time.sleep(3 * CALL)
    return float(scene.models.last_end - start)


def ctrl_c_in_batch(scene: Scene) -> float:
    """Ctrl-C in batch: further rows that begin"""

    def rows() -> set[str]:
        return {row for node in range(3) for row in scene.models.asked(r"Row\d+", node)}

    scene.batch().type("\x03")
    begun = rows()
    time.sleep(MAX_WAIT)
    return len(rows() - begun)


def frozen_node(scene: Scene) -> float:
    """Ctrl-C in batch beside a frozen node: seconds until a row is cancelled"""
    first, *_, last = scene.cluster.nodes
    scene.models.stall_if(lambda _: True)
    running = scene.batch("--node", first.http, "--node", last.http)
    last.pause()
    scene.callback(last.resume)
    start = time.monotonic()
    running.type("\x03")
    while (waited := time.monotonic() - start) < MAX_WAIT:
        if any(one.get("cancelled") for one in scene.cluster.rounds(first)):
            return waited
        time.sleep(0.1)
    return math.inf


def offline(scene: Scene) -> float:
    """after eight questions offline: seconds for the next one"""
    scene.stop(3)
    for number in range(8):
        scene.cluster.begin(f"Lost {number}?")
    time.sleep(12)  # they expire
    scene.cluster.start(scene.cluster.nodes[1:])
    return scene.ask()


def no_quorum(scene: Scene) -> float:
    """no quorum: seconds until the error"""
    scene.stop(2)
    return scene.ask(expect=4)


def wrong_key(scene: Scene) -> float:
    """a stopped node and a wrong key: seconds from the judge's error to the client's"""
    scene.stop(1)
    scene.models.seconds = lambda call: CALL * (call.node != 2)
    for kind in "answer", "judge":
        scene.models.fail(2, kind, "wrong key", status=401)
    return scene.ask(expect=2) - CALL


def provider_503(scene: Scene) -> float:
    """one provider replies 503: the slower of two questions, in usual times"""
    usual = scene.ask()
    scene.models.seconds = lambda call: CALL * (call.node != 2)
    for kind in "answer", "judge":
        scene.models.fail(2, kind, "overloaded", status=503)
    return max(scene.ask(), scene.ask()) / usual


def silent_server(scene: Scene) -> float:
    """a server was silent for two questions: seconds for the next one"""
    scene.ask()
    scene.models.stall_if(lambda _: True)
    for _ in range(2):
        command = [programs.program("decentctl"), "ask", "Lost?", "--timeout", "30s"]
        subprocess.run(
            [*command, *scene.cluster.at()],
            stdin=subprocess.DEVNULL,
            env=programs.environment(),
            capture_output=True,
            check=False,
        )
    lost = list(scene.models.open)
    scene.models.seconds = lambda call: counted_models.NEVER if call in lost else CALL
    return scene.ask()


def during_batch(scene: Scene) -> float:
    """a question during a batch: further calls' times for each phase"""
    usual = scene.ask()
    scene.batch()
    return (scene.ask() - usual) / CALL / 2


def one_member(scene: Scene) -> float:
    """one chosen member: in times of its model"""
    return scene.ask("--members", "alice") / CALL


Case = Callable[[Scene], float]
CASES: list[tuple[Case, int, float]] = [  # with the number of nodes, and the aim
    (ctrl_c, 3, 1),
    (ctrl_c_in_batch, 3, 0),
    (frozen_node, 4, 4),
    (offline, 4, 3 * CALL),
    (no_quorum, 4, 10),
    (wrong_key, 4, 10),
    (provider_503, 3, 1.5),
    (silent_server, 3, MAX_WAIT),
    (during_batch, 3, 1),
    (one_member, 3, 1.1),
]


def measure(case: Case, nodes: int) -> float:
    with Scene(nodes) as scene:
        scene.start()
        figure = case(scene)
    return figure


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", nargs="+", choices=[case.__name__ for case, *_ in CASES])
    only = parser.parse_args().only
    print(f"{'figure':>7} {'aim':>5}  (inf: no such result within {MAX_WAIT} s)")
    missed = False
    for case, nodes, aim in CASES:
        if only and case.__name__ not in only:
            continue
        figure = measure(case, nodes)
        print(f"{figure:7.2f} {aim:5g}  {case.__doc__}", flush=True)
        missed |= figure > aim
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())
