"""A temporary council of real daemons on loopback, whose scripted evaluators replay sheets."""

import contextlib
import ctypes
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
QUESTION = "The question of Table I"
CRITERIA = (  # of a new roster
    "factual_contradiction",
    "factual_fabrication",
    "instruction_inconsistency",
    "context_inconsistency",
    "logical_inconsistency",
)
MAX_POINTS = 20.0
ENDING_SIGNALS = signal.SIGINT, signal.SIGTERM, signal.SIGHUP
PAPERS_RULE, DEFAULT_RULE = "geometric_median", "members_first"
ASK = "ask", "--min-confidence=rejected"  # the paper counts each winner
PATIENCE_SECONDS = 600  # a busy machine only slows the run
PR_SET_PDEATHSIG = 1
LIBC = ctypes.CDLL(None)
WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))

Points = list[float]  # of one answer, by criterion
Sheet = list[Points]  # of one evaluator, by worker
Script = dict[str, Any]  # of a scripted model


class Failure(Exception):
    """The run cannot continue. The message is for the user."""


@dataclass
class Programs:
    decentd: Path
    decentctl: Path

    @staticmethod
    def find(folders: list[Path]) -> "Programs":
        """Uses the first build or installation that has both programs."""
        for folder in folders:
            for daemon, tool in ("node", "tools/decentctl"), ("bin", "bin"), (".", "."):
                paths = folder / daemon / "decentd", folder / tool / "decentctl"
                if all(path.is_file() for path in paths):
                    return Programs(*(path.resolve() for path in paths))
        raise Failure(f"decentd and decentctl are not in {folders[0]}; run deploy/quickstart first")


def answer_of(worker: int) -> str:
    return f"The answer of w{worker}."


def script_of(sheet: Sheet, results: list[str] | None = None, seconds: float = 0) -> Script:
    """An honest evaluator. `results`: what it reads in each answer. `seconds`: of each call."""
    claims = [{"claim": one} for one in results] if results else [{}] * len(sheet)
    scores = [
        {"answer": answer_of(worker), "points": dict(zip(CRITERIA, points, strict=True)), **claim}
        for worker, (points, claim) in enumerate(zip(sheet, claims, strict=True))
    ]
    return {"delay_ms": round(1000 * seconds), "scores": scores}


def script_of_colluder(workers: int) -> Script:
    """It gives points only to the answer that the question quotes, and confirms no result."""
    texts = map(answer_of, range(workers))
    rules = [{"question": {"contains": one}, "answer": one, "points": MAX_POINTS} for one in texts]
    return {"scores": [*rules, {"points": 0}]}


def script_of_worker(name: str, seconds: float) -> Script:
    """The worker stays connected, but never answers a question with its name in brackets."""
    silence = {"question": {"contains": f"[{name}]"}, "fail": "timeout"}
    answers = [silence, {"answer": "The answer of {{node}}."}]
    return {"delay_ms": round(1000 * seconds), "answers": answers}


class Council:
    """The workers are w0, w1, ..., and the evaluators e0, e1, .... Use `running` to create one."""

    def __init__(self, programs: Programs, folder: Path, cleanup: contextlib.ExitStack) -> None:
        self.roster = folder / "roster.yaml"
        self._client = "--config", folder / "client/client.yaml", "--json"
        self._programs, self._folder, self._cleanup = programs, folder, cleanup
        self._daemons: dict[str, subprocess.Popen[bytes]] = {}
        self._addresses: dict[str, str] = {}  # of the HTTP API

    @staticmethod
    @contextlib.contextmanager
    def running(
        programs: Programs,
        workers: int,
        evaluators: list[Script],
        worker_seconds: float = 0,
        rule: str = PAPERS_RULE,
    ) -> Iterator["Council"]:
        """Yields when all nodes are linked. Afterwards, no daemon and no file remains."""
        with contextlib.ExitStack() as cleanup:
            folder = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="decentd-paper-"))
            council = Council(programs, Path(folder), cleanup)
            scripts = {f"w{i}": script_of_worker(f"w{i}", worker_seconds) for i in range(workers)}
            council._start(scripts | {f"e{i}": one for i, one in enumerate(evaluators)}, rule)
            yield council

    @property
    def names(self) -> list[str]:
        return list(self._daemons)

    def decentctl(self, *arguments: str | Path) -> str:
        pipe = subprocess.PIPE
        process = self._spawn([self._programs.decentctl, *arguments], pipe, pipe)
        output, errors = process.communicate()
        if process.returncode != 0:
            raise Failure(f"decentctl {arguments[0]} failed: {errors.decode(errors='replace')}")
        return output.decode()

    def decide(self, command: str, *options: str | Path, question: str = QUESTION) -> Any:
        """Runs `ask` or `judge`, and returns the verified report of a round with all replies."""
        for _ in range(3):  # a node of a busy machine can seem stopped
            try:
                report = json.loads(
                    self.decentctl(command, question, *self._client, "--wait-for-all", *options)
                )
            except Failure as error:
                failure = error
                continue
            missing = [one["agent"] for one in report["missing_agents"]]
            if not set(missing) & set(self.names):
                return report
            failure = Failure(f"a round lacks the replies of {', '.join(missing)}")
        raise failure

    def seconds_of_round(self, silent: list[str]) -> float:
        """Asks with the usual waits, while these workers are silent. Returns a node's own time."""
        question = QUESTION + "".join(f" [{name}]" for name in silent)
        round_id = json.loads(self.decentctl(*ASK, question, *self._client))["round_id"]
        times = json.loads(self.get("w0", f"/v1/rounds/{round_id}"))
        return float(times["finished_unix_ms"] - times["started_unix_ms"]) / 1000

    def get(self, name: str, path: str, accept: Callable[[bytes], bool] = bool) -> bytes:
        """Repeats the request until the node sends an acceptable reply."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while time.monotonic() < deadline:
            for other, daemon in self._daemons.items():
                if daemon.poll() is not None:
                    log = (self._folder / other / "log").read_text(errors="replace")
                    raise Failure(f"the node {other} has ended: {log[-500:]}")
            url = f"http://{self._addresses[name]}{path}"
            with contextlib.suppress(OSError), WITHOUT_PROXY.open(url, timeout=30) as reply:
                if accept(body := reply.read()):
                    return bytes(body)
            time.sleep(0.3)
        raise Failure(f"the node {name} did not return {path} within {PATIENCE_SECONDS} s")

    def _start(self, scripts: dict[str, Script], rule: str) -> None:
        cards = [self._create_node(name, script) for name, script in scripts.items()]
        options = "--rule", rule, "--majority"
        self.decentctl("roster", "create", "--out", self.roster, *options, *cards)
        client = "--dir", self._folder / "client", "--node", self._addresses["w0"]
        self.decentctl("client", "init", *client, "--roster", self.roster)
        for name in scripts:
            with (self._folder / name / "log").open("wb") as log:
                command = [self._programs.decentd, "--config", self._folder / name / "node.yaml"]
                self._daemons[name] = self._spawn(command, log.fileno(), log.fileno())
        self._wait_for_links()

    def _create_node(self, name: str, script: Script) -> str:
        """Returns the node's card."""
        folder, peers = self._folder / name, self._reserve_address()
        self._addresses[name] = self._reserve_address()
        role = "worker" if name.startswith("w") else "evaluator"
        card = self.decentctl(
            "init", "--dir", folder, "--name", name, "--roles", role, "--address", peers
        )
        model = {"backend": "scripted", "file": "script.yaml"}
        settings = {
            "name": name,
            "identity_key": "identity.key",
            "data_directory": "data",
            "roster": "../roster.yaml",
            "peers": {"listen": peers},
            "http": {"listen": self._addresses[name], "max_requests_per_minute": 0},
            "models": {"answer" if role == "worker" else "judge": model},
        }
        (folder / "node.yaml").write_text(json.dumps(settings))  # JSON is YAML
        (folder / "script.yaml").write_text(json.dumps(script))
        return card.strip()

    def _reserve_address(self) -> str:
        """The system gives the port to no other program, but a daemon can listen at it."""
        holder = self._cleanup.enter_context(socket.socket())
        holder.bind(("127.0.0.1", 0))
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        return f"127.0.0.1:{holder.getsockname()[1]}"

    def _wait_for_links(self) -> None:
        def sees_running_nodes(body: bytes) -> bool:
            reply = json.loads(body)
            linked = {one["name"] for one in reply["data"] if one["self"] or one["linked"]}
            return linked == set(self.names) and reply["node"]["reachable"] == len(linked)

        for name in self.names:
            self.get(name, "/v1/nodes", sees_running_nodes)

    def _spawn(self, command: list[Any], output: int, errors: int) -> subprocess.Popen[bytes]:
        """The process ends with the council, and also if this script is killed."""
        parent = os.getpid()

        def end_with_parent() -> None:
            LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
            if os.getppid() != parent:
                os._exit(1)
            signal.pthread_sigmask(signal.SIG_UNBLOCK, ENDING_SIGNALS)

        # The user's settings, proxies and stored conversations stay out of the run.
        kept = {key: os.environ[key] for key in ("PATH", "LD_LIBRARY_PATH") if key in os.environ}
        # A signal before the callback would leave the process running while its folder is deleted.
        signal.pthread_sigmask(signal.SIG_BLOCK, ENDING_SIGNALS)
        try:
            process = subprocess.Popen(
                command,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=errors,
                cwd=self._folder,
                env=kept | {"HOME": str(self._folder)},
                start_new_session=True,  # only this script receives Ctrl-C
                preexec_fn=end_with_parent,
            )
            self._cleanup.callback(end, process)
        finally:
            signal.pthread_sigmask(signal.SIG_UNBLOCK, ENDING_SIGNALS)
        return process


def end(process: subprocess.Popen[bytes]) -> None:
    process.kill()
    process.wait()


def exit_on_signals() -> None:
    """After Ctrl-C, SIGTERM or SIGHUP, the script unwinds, and so deletes its councils."""

    def leave(number: int, _: object) -> None:
        for one in ENDING_SIGNALS:
            signal.signal(one, signal.SIG_IGN)
        sys.exit(128 + number)

    for one in ENDING_SIGNALS:
        signal.signal(one, leave)
