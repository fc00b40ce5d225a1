"""A council of `decentctl up` with the user's models, in a folder of its own."""

import contextlib
import fcntl
import json
import math
import os
import signal
import subprocess
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from council import PAPERS_RULE, Failure, Programs

DAY_SECONDS = 86_400
PAUSE_SECONDS = 2  # before midnight


@dataclass
class Models:
    """As `decentctl up` takes them."""

    workers: list[str]
    evaluators: list[str]


def today() -> str:
    return time.strftime("%Y-%m-%d", time.gmtime())


class ModelCouncil:
    """Its files remain in `out`, so that a later run continues.

    `budget`: USD for all runs in the folder. The nodes enforce it as a daily budget, which is the
    part that earlier days have left.
    """

    def __init__(self, programs: Programs, out: Path, budget: float | None) -> None:
        self.folder, self.proofs = out / "council", out / "proofs"
        self.option = f"--dir={self.folder}"  # selects this council
        self.models: dict[str, str] = {}  # by member, while it runs
        self.lacks_money = False  # the nodes have refused a call of `pay`
        self._programs, self._out, self._budget = programs, out, budget
        self._midnight = math.inf  # the end of the nodes' daily budget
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

    def output(self, *arguments: str | Path) -> str:
        status, output = self._attempt(*arguments)
        if status != 0:
            raise Failure(f"decentctl {arguments[0]} failed; correct the cause, and repeat the run")
        return output

    def report(self, *arguments: str | Path) -> Any:
        return json.loads(self.output(*arguments, "--json"))

    def ledger(self, field: str, since: str = "2000-01-01") -> float:
        """The sum of a field of `usage`, which also has interrupted calls and earlier questions."""
        rows = self.report("usage", f"--since={since}", self.option)["members"]
        return float(sum(one[field] or 0 for one in rows))

    def pay(self, *arguments: str, text: str = "") -> tuple[Any, bool]:
        """Asks models. Returns the report, also of a failed round, and the success."""
        self._limit_today()
        refused = self.ledger("refused")
        status, output = self._attempt(*arguments, "--json", text=text, pays=True)
        self.lacks_money = self.ledger("refused") > refused
        if not output:
            raise Failure(f"decentctl {arguments[0]} failed; correct the cause, and repeat the run")
        return json.loads(output), status == 0

    def _attempt(self, *words: str | Path, text: str = "", pays: bool = False) -> tuple[int, str]:
        """Returns the exit status and the output of decentctl. The user sees its errors."""
        with subprocess.Popen(
            [self._programs.decentctl, *words],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            env=self._variables,
            encoding="utf-8",
        ) as process:
            try:
                output = self._across_days(process, text) if pays else process.communicate(text)[0]
            except (SystemExit, Failure):
                # After a typed Ctrl-C, `evaluate` stores the begun rounds.
                process.send_signal(signal.SIGINT)
                process.send_signal(signal.SIGCONT)
                process.communicate()
                raise
        return process.returncode, output

    def _across_days(self, process: subprocess.Popen[str], text: str | None) -> str:
        """At midnight, the nodes renew their budget. No question begins until it is corrected."""
        while True:
            with contextlib.suppress(subprocess.TimeoutExpired):
                return process.communicate(text, timeout=PAUSE_SECONDS / 10)[0]
            text = None
            if time.time() > self._midnight - PAUSE_SECONDS:
                process.send_signal(signal.SIGSTOP)
                self._limit_today()
                process.send_signal(signal.SIGCONT)

    def _limit_today(self) -> None:
        if self._budget is None:
            return
        if (left := -time.time() % DAY_SECONDS) < PAUSE_SECONDS:
            time.sleep(left)
        self._midnight = (time.time() // DAY_SECONDS + 1) * DAY_SECONDS
        of_today = self.ledger("cost_usd", today())
        self._up(f"--budget={max(0, self._budget - self.ledger('cost_usd') + of_today):.6f}")

    def _start(self, models: Models, port_base: int) -> None:
        # Nodes continue their open rounds at once, before they can report the earlier days' cost.
        has_earlier_days = any(one.stem != today() for one in self.folder.glob("ledger/*.members"))
        budget = 0 if self._budget and has_earlier_days else self._budget
        limit = "--budget=none" if budget is None else f"--budget={budget:.6f}"
        evaluators = [f"--evaluator={one}" for one in models.evaluators]
        options = f"--rule={PAPERS_RULE}", f"--port-base={port_base}", limit
        nodes = self._up(*models.workers, *evaluators, *options)["nodes"]
        self.models = {one["name"]: one["model"] for one in nodes if one["model"]}

    def _up(self, *arguments: str) -> Any:
        places = self.option, f"--bin={self._programs.decentd.parent}"
        return self.report("up", *arguments, *places, "--no-test")
