#!/usr/bin/env python3
"""Measures local models beside an earlier release. Each has its own daemons and model server.

    question   four members of the default council, each with its own seed, answer and rank
    sheet      a judge that reads scores three answers, after one other sheet

Exits with 1 if a ratio of the times misses its aim.
"""

import argparse
import contextlib
import dataclasses
import importlib
import pathlib
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from scale import programs_in

cluster = importlib.import_module("cluster")
ports = importlib.import_module("ports")
programs = importlib.import_module("programs")
small_model = importlib.import_module("small_model")

AIMS = {"question": 0.6, "sheet": 0.8}
PATIENCE = ["--timeout", "15m"]
SHEETS = [
    ["What is 6 times 7?", "42.", "It is 42, because 6 times 7 is 42.", "It is 48."],
    ["What is the capital of Peru?", "Lima.", "The capital of Peru is Lima.", "It is Cusco."],
]


@dataclasses.dataclass
class Release:
    """The daemon and the model server of one release."""

    daemon: pathlib.Path
    server: pathlib.Path

    @contextlib.contextmanager
    def serving(self, model: pathlib.Path) -> Iterator[list[str]]:
        """Yields the lines of node.yaml that choose the model, as `up` writes them."""
        (port,) = ports.free_ports(1)
        command = [small_model.PYTHON, self.server, "--model", model, "--port", str(port)]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as server:
            try:
                if server.stdout is None or not server.stdout.readline():
                    sys.exit(f"{self.server} cannot serve {model}")
                yield ["backend: openai", f"url: http://127.0.0.1:{port}/v1", "model: local"]
            finally:
                server.terminate()

    def council(self, backend: list[str], nodes: int) -> Any:
        council = cluster.Cluster(backend, nodes)
        for node in council.nodes:
            node.daemon = str(self.daemon)
        return council


def time_question(release: Release, model: pathlib.Path) -> float:
    with release.serving(model) as backend, release.council(backend, 4) as council:
        for node in council.nodes:
            own = [*backend, "concurrency: 2", "max_tokens: 160"]
            cluster.set_models(node.directory / "node.yaml", own, judge="method: likelihood")
            node.answer_with(", ".join([*own, f"seed: {node.index}"]))
            node.configure(models={"system_prompt": "Reply with one short sentence."})
        council.start()
        started = time.monotonic()
        report = council.ask("Why is the sky blue?", options=PATIENCE, timeout=900)
        seconds = time.monotonic() - started
    lengths = [one["answer"]["completion_tokens"] for one in report["agents"]]
    print(f"  answers of {lengths} tokens")
    return seconds


def time_sheet(release: Release, model: pathlib.Path) -> float:
    with release.serving(model) as backend, release.council(backend, 1) as council:
        council.start()
        for question, *answers in SHEETS:
            given = [word for answer in answers for word in ("--answer", answer)]
            started = time.monotonic()
            words = ["judge", question, *given, *PATIENCE, *council.at()]
            report = programs.decentctl_json(*words, timeout=900)
        seconds = time.monotonic() - started
    read = report["usage"]["prompt_tokens"] - report["cached_tokens"]
    print(f"  {read} new tokens read, and {report['usage']['completion_tokens']} written")
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", help="the folder of the earlier release's programs")
    parser.add_argument("--commit", default="1c24edd3", help="that release (%(default)s)")
    parser.add_argument("--only", choices=list(AIMS))
    options = parser.parse_args()
    script = "deploy/models/small_model_server.py"
    measures = {"question": (time_question, "360m.gguf"), "sheet": (time_sheet, "3b.gguf")}
    missed = False
    with tempfile.NamedTemporaryFile(suffix=".py") as old_server:
        show = ["git", "-C", programs.ROOT, "show", f"{options.commit}:{script}"]
        subprocess.run(show, stdout=old_server, check=True)
        old = Release(programs_in(options.old).daemon, pathlib.Path(old_server.name))
        new = Release(programs.program("decentd"), programs.ROOT / script)
        for name in [options.only] if options.only else AIMS:
            measure, file = measures[name]
            before, now = (measure(one, small_model.MODEL_DIR / file) for one in (old, new))
            print(f"{name}: {now:.1f} s, against {before:.1f} s: {now / before:.2f}", flush=True)
            missed |= now / before > AIMS[name]
    sys.exit(missed)


if __name__ == "__main__":
    main()
