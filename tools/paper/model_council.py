"""A council of `decentctl up` with the user's models, in a folder of its own."""

import contextlib
import fcntl
import json
import os
import signal
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from council import Failure, Programs


@dataclass
class Models:
    """As `decentctl up` takes them."""

    workers: list[str]
    evaluators: list[str]


class ModelCouncil:
    """Its files remain in `out`, so that a later run continues."""

    def __init__(self, programs: Programs, out: Path) -> None:
        self.folder, self.proofs = out / "council", out / "proofs"
        self.option = f"--dir={self.folder}"  # selects this council
        self.models: dict[str, str] = {}  # by member, while it runs
        self._programs, self._out = programs, out
        # The user's default council, last conversation and list of tables stay as they are.
        own = {"DECENTD_KEEP_DEFAULT_COUNCIL": "1", "XDG_STATE_HOME": str(out / "state")}
        self._variables = dict(os.environ) | own

    @contextlib.contextmanager
    def running(self, models: Models, port_base: int) -> Iterator[None]:
        """Sends no request to a model. Afterwards, no node runs."""
        self._out.mkdir(parents=True, exist_ok=True)
        with (self._out / "models.json").open("a+") as record:
            try:
                fcntl.flock(record, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError as error:
                raise Failure(f"another run uses {self._out}; wait, or set --out") from error
            record.seek(0)
            stored, wanted = record.read().strip(), json.dumps(vars(models))
            try:  # also a refused run stops the nodes that a killed one has left
                if stored not in ("", wanted) and any(self.proofs.glob("*.query")):
                    raise Failure(f"{self._out} has rounds of other models, {stored}; set --out")
                record.truncate(0)
                print(wanted, file=record, flush=True)
                self._start(models, port_base)
                yield
            finally:
                # In its own session, so that it also completes after Ctrl-C.
                down = self._programs.decentctl, "down", self.option
                if (self.folder / "run").exists():
                    subprocess.Popen(
                        down, stdout=subprocess.DEVNULL, env=self._variables, start_new_session=True
                    ).wait()

    def attempt(self, *arguments: str | Path, text: str = "") -> tuple[int, str]:
        """Returns the exit status and the output of decentctl. The user sees its errors."""
        with subprocess.Popen(
            [self._programs.decentctl, *arguments],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            env=self._variables,
            encoding="utf-8",
        ) as process:
            try:
                output, _ = process.communicate(text)
            except SystemExit:  # after a typed Ctrl-C, `evaluate` stores the begun rounds
                process.send_signal(signal.SIGINT)
                process.communicate()
                raise
        return process.returncode, output

    def output(self, *arguments: str | Path) -> str:
        status, output = self.attempt(*arguments)
        if status != 0:
            raise Failure(f"decentctl {arguments[0]} failed; correct the cause, and repeat the run")
        return output

    def report(self, *arguments: str | Path) -> Any:
        return json.loads(self.output(*arguments, "--json"))

    def spent_usd(self) -> float:
        """From the nodes' ledger, which also has interrupted calls and earlier questions."""
        rows = self.report("usage", "--since=2000-01-01", self.option)["members"]
        return float(sum(one["cost_usd"] or 0 for one in rows))

    def outcome(self, *arguments: str, text: str = "") -> tuple[Any, bool]:
        """Returns the report, also of a failed round or a spent budget, and the success."""
        status, output = self.attempt(*arguments, "--json", text=text)
        if not output:
            raise Failure(f"decentctl {arguments[0]} failed; correct the cause, and repeat the run")
        return json.loads(output), status == 0

    def _start(self, models: Models, port_base: int) -> None:
        evaluators = [f"--evaluator={one}" for one in models.evaluators]
        options = "--rule=geometric_median", f"--port-base={port_base}", "--no-test"
        places = self.option, f"--bin={self._programs.decentd.parent}"
        nodes = self.report("up", *models.workers, *evaluators, *options, *places)["nodes"]
        self.models = {one["name"]: one["model"] for one in nodes if one["model"]}
