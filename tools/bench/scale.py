#!/usr/bin/env python3
"""Measures councils of real daemons with scripted models by their size, beside other programs.

    start       from the start of the daemons until all links are up
    questions   questions in turn, with instant models
    pause       from the end of a pause of all daemons until all links carry frames
    spread      one round of 16 nodes, whose models need 1 to 20 s
    small       latency and rate of 4 nodes with instant models

Values for one node are means. Exits with 1 if a ratio or a count misses its aim.
"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import importlib
import itertools
import os
import pathlib
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "harness"))
large_council = importlib.import_module("large_council")

BY_SIZE = ["start", "questions", "pause"]
MEASURES = [*BY_SIZE, "spread", "small"]
SPREAD_DELAYS_MS = [1000 + 19_000 * index // 15 for index in range(16)]
SETTLE_SECONDS = 10  # after a start, the nodes cosign each other's history
SMALL_TURNS, CLIENTS = 60, 16
# The history's bulletins follow the clock, and outweigh a question. Some questions meet none.
LEAST_BYTES = "question: KiB of a node, least"
WORK = [LEAST_BYTES, "question: CPU of a node, s"]

Figures = dict[str, float]


@dataclasses.dataclass
class Programs:
    """One build, and its figures by the number of nodes."""

    daemon: pathlib.Path
    figures: dict[int, Figures] = dataclasses.field(default_factory=dict)

    def of(self, nodes: int) -> Figures:
        return self.figures.setdefault(nodes, {})

    def council(self, nodes: int, delays_ms: list[int] | None = None) -> Any:
        council = large_council.LargeCouncil(nodes, delays_ms)
        for node in council.nodes:
            node.daemon = str(self.daemon)
        return council


def programs_in(folder: str) -> Programs:
    for place in ("decentd", "bin/decentd", "node/decentd"):
        if (daemon := pathlib.Path(folder, place)).is_file():
            return Programs(daemon.resolve())
    raise SystemExit(f"{folder} has no decentd")


def seconds_of(action: Callable[..., object], *arguments: object) -> float:
    start = time.perf_counter()
    action(*arguments)
    return time.perf_counter() - start


@contextlib.contextmanager
def count_work(council: Any, figures: Figures, name: str, rounds: int) -> Iterator[None]:
    before = council.work()
    yield
    after = council.work()
    figures[f"{name}: CPU of a node, s"] = (after.cpu_seconds - before.cpu_seconds) / rounds
    figures[f"{name}: KiB of a node"] = (after.bytes_sent - before.bytes_sent) / rounds / 1024
    figures[f"{name}: signatures of a node"] = (after.signatures - before.signatures) / rounds


def ask_in_turn(council: Any, figures: Figures, questions: int) -> None:
    counted: list[int] = []

    def ask(number: int) -> None:
        counted.append(council.question(number)["answers"]["received"])

    time.sleep(SETTLE_SECONDS)
    times, sent = [], [council.bytes_sent()]
    with count_work(council, figures, "question", questions):
        for number in range(questions):
            times.append(seconds_of(ask, number))
            sent.append(council.bytes_sent())
    figures[LEAST_BYTES] = min(after - before for before, after in itertools.pairwise(sent)) / 1024
    figures["question: median, s"] = statistics.median(times)
    figures["question: slowest, s"] = max(times)
    figures["missing answers"] = questions * len(council.nodes) - sum(counted)


def measure_size(programs: Programs, nodes: int, options: argparse.Namespace) -> None:
    figures = programs.of(nodes)
    with programs.council(nodes) as council:
        figures["start, s"] = seconds_of(council.start_all)
        figures["start: CPU of a node, s"] = council.cpu_seconds()
        if "questions" in options.measures:
            ask_in_turn(council, figures, options.questions)
        if "pause" in options.measures:
            council.pause_all(options.pause)
            figures["after the pause, s"] = seconds_of(council.resume_all)
        figures["lost links"] = council.lost_links()
        figures["warnings"] = len(council.warnings())
        figures["largest node, MB"] = council.peak_megabytes()


def measure_spread(programs: Programs) -> None:
    figures = programs.of(16)
    with programs.council(16, SPREAD_DELAYS_MS) as council:
        council.start_all()
        time.sleep(SETTLE_SECONDS)
        with count_work(council, figures, "spread", 1):
            seconds = seconds_of(lambda: council.question(0, wait_for_all=True))
    figures["spread: time against the models"] = 1000 * seconds / (2 * max(SPREAD_DELAYS_MS))


def rate_of(council: Any, numbers: range) -> float:
    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as clients:
        return len(numbers) / seconds_of(lambda: list(clients.map(council.question, numbers)))


def measure_small(builds: list[Programs]) -> None:
    """The builds alternate, because a machine's speed varies by more than their difference."""
    with contextlib.ExitStack() as stack:
        councils = [stack.enter_context(programs.council(4)) for programs in builds]
        times: dict[Any, list[float]] = {council: [] for council in councils}
        rates: dict[Any, list[float]] = {council: [] for council in councils}
        for council in councils:
            council.start_all()
        for first in range(0, 40 * SMALL_TURNS, 40):
            # A council's background work after its turn slows the next one.
            for council in reversed(councils) if first % 80 else councils:
                times[council] += [seconds_of(council.question, first + i) for i in range(8)]
                rates[council].append(rate_of(council, range(first + 8, first + 40)))
    for programs, council in zip(builds, councils, strict=True):
        programs.of(4)["small: latency, ms"] = 1000 * statistics.median(times[council])
        programs.of(4)["small: ms per round under load"] = 1000 / statistics.median(rates[council])


def print_table(programs: Programs) -> None:
    sizes = sorted(programs.figures)
    print(f"\n{programs.daemon}\n\n| nodes | {' | '.join(map(str, sizes))} |")
    print("|---|" + "---:|" * len(sizes))
    for name in dict.fromkeys(name for size in sizes for name in programs.of(size)):
        values = [programs.of(size).get(name) for size in sizes]
        cells = ["" if value is None else f"{round(value, 3):g}" for value in values]
        print(f"| {name} | {' | '.join(cells)} |")


def aims(new: Programs, old: Programs | None) -> Iterator[tuple[str, float, float]]:
    """The name, the value and the maximum of each aim whose figures were measured."""
    for name, maximum in [
        ("start, s", 5),
        ("after the pause, s", 5),
        ("question: median, s", 6),
        ("question: slowest, s", 6),
    ]:
        if name in new.of(16) and name in new.of(32):
            yield f"{name}, 32 against 16 nodes", new.of(32)[name] / new.of(16)[name], maximum
    for name in WORK:
        if name in new.of(32) and name in new.of(64):
            yield f"{name}, 64 against 32 nodes", new.of(64)[name] / new.of(32)[name], 4.5
    for nodes, name, limit in [
        (64, "lost links", 0),
        (32, "missing answers", 0),
        (32, "lost links", 0),
        (32, "warnings", 0),
        (32, "largest node, MB", 100),
        (16, "spread: time against the models", 1.05),
    ]:
        if name in new.of(nodes):
            yield f"{name}, {nodes} nodes", new.of(nodes)[name], limit
    for nodes, name, limit in [
        *((32, name, 1.03) for name in [*WORK, "question: median, s"]),
        (4, "small: latency, ms", 1.03),
        (4, "small: ms per round under load", 1.03),
    ]:
        if old and name in old.of(nodes) and name in new.of(nodes):
            yield f"{name}, new against old", new.of(nodes)[name] / old.of(nodes)[name], limit


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("new", help="folder of decentd and decentctl, such as build/optimised")
    parser.add_argument("old", nargs="?", help="folder of the decentd of the previous release")
    parser.add_argument("--measures", nargs="+", choices=MEASURES, default=MEASURES)
    parser.add_argument("--sizes", nargs="+", type=int, default=[16, 32], help="default: 16 32")
    parser.add_argument("--old-sizes", nargs="*", type=int, help="default: the same; can be empty")
    parser.add_argument("--questions", type=int, default=10, help="default: 10")
    parser.add_argument("--pause", type=int, default=30, help="in seconds; default: 30")
    options = parser.parse_args()
    if options.old_sizes is None:
        options.old_sizes = options.sizes
    if not all(2 <= nodes <= 128 for nodes in options.sizes + options.old_sizes):
        parser.error("a size must be between 2 and 128")
    if options.questions < 1 or options.pause < 0:
        parser.error("expected at least one question, and a pause of at least 0")
    return options


def main() -> int:
    options = parse_options()
    os.environ["DECENTD_BIN"] = os.path.abspath(options.new)
    new = programs_in(options.new)
    old = programs_in(options.old) if options.old else None
    builds = [programs for programs in (new, old) if programs]
    try:
        if "small" in options.measures:
            measure_small(builds)
        for programs, sizes in zip(builds, (options.sizes, options.old_sizes), strict=False):
            if "spread" in options.measures:
                measure_spread(programs)
            if set(BY_SIZE) & set(options.measures):
                for nodes in sizes:
                    measure_size(programs, nodes, options)
    finally:  # an overloaded council can fail
        for programs in builds:
            print_table(programs)
    results = list(aims(new, old))
    print()
    for name, value, maximum in results:
        print(f"{'MISSED' if value > maximum else 'met':6} {name}: {value:.3g} (aim {maximum:.3g})")
    return int(any(value > maximum for _, value, maximum in results))


if __name__ == "__main__":
    sys.exit(main())
