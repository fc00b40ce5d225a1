"""The kinds of steps in day.py, and a council of one release that plays them."""

import collections
import contextlib
import dataclasses
import json
import os
import re
import shlex
import signal
import subprocess

from cluster import set_models
from fake_model import ANSWER, FakeModel, text_of
from http_cluster import HttpClient, authorized
from ports import free_base
from programs import DEAD_PROXY, PATIENCE_SECONDS, wait_until
from releases import OldCouncil
from terminal import Terminal
from up_home import PORTS

BACKENDS = "openai", "anthropic", "responses"
LONG_BYTES = 300  # a longer text can have the product's own words
# A release that keeps paying for rounds must appear as a difference, and not as a timeout.
CANCEL_SECONDS = 30
# `output`: the standard output, or the body. `calls`: each Call that the step has caused.
Outcome = collections.namedtuple("Outcome", "status output errors headers calls")
Call = collections.namedtuple("Call", "member kind request body")


@dataclasses.dataclass(kw_only=True)
class Step:
    """In its texts, `$NAME.id` is the round of an earlier step, and `$NAME.text` its answer.
    `$url` is a model's server, and `$ports` a base of free ports."""

    expect: int  # the status in at least one release, so that a step cannot fail unnoticed
    given: tuple = ()  # functions that receive the Player first
    varies: tuple = ()  # patterns of the paths that depend on chance or timing


@dataclasses.dataclass
class Run(Step):
    """decentctl without a terminal. Its output must stay the same."""

    line: str
    stdin: str = ""
    expect: int = dataclasses.field(default=0, kw_only=True)


class Report(Run):
    """Its output is prose, of which only the facts must stay."""


@dataclasses.dataclass
class Interrupt(Run):
    """Sends SIGINT while so many `rounds` wait for their answers. `kept` of them should go on."""

    rounds: int = 1
    kept: int = 0
    members: tuple = (0, 1, 2)
    is_typed: bool = True  # a person presses Ctrl-C on a terminal
    expect: int = dataclasses.field(default=-signal.SIGINT, kw_only=True)


@dataclasses.dataclass
class Send(Step):
    """An HTTP request to alice. With the name of an API key, it goes to carol."""

    path: str
    body: object = None
    key: str = ""
    headers: dict = dataclasses.field(default_factory=dict)
    expect: int = dataclasses.field(default=200, kw_only=True)


def prompt_tokens(messages):
    """The template drops earlier thoughts. Long prompts cost the same in each wording."""
    size = 0
    for message in messages:
        text = text_of(message)
        size += 16 + len(text.rpartition("</think>")[2] if message["role"] == "assistant" else text)
    return size // 4 if size < LONG_BYTES else 5000


class Player(OldCouncil):
    """Three members that tolerate no fault, so each round waits for all calls. That makes its
    scores and its cost independent of timing. Each member's provider has another format."""

    def __init__(self, release, models, files, keys):
        super().__init__(release, models, n=3)
        self.models, self.outcomes, self._calls = models, {}, []
        models.observe = lambda node, *call: self._calls.append(Call(self.nodes[node].name, *call))
        models.prompt_tokens = prompt_tokens
        models.accepts_any_text = True
        models.result_of = lambda text: "".join(re.findall(r"It is (\w+)", text))
        for node, backend in zip(self.nodes, BACKENDS, strict=True):
            model = f"url: {models.url_of(node.index)}", f"model: fake-{node.index}"
            prices = "prices: {prompt: 1, completion: 5}"
            set_models(node.directory / "node.yaml", [f"backend: {backend}", *model, prices])
        self.let_clients_ask()
        for name, content in files.items():
            (self.directory / name).write_bytes(content)
        carol = "--dir", self.nodes[2].directory
        self._keys = {
            name: release.run("access", "add", name, *options.split(), *carol).stdout.strip()
            for name, options in keys.items()
        }
        self.nodes[2].api_key_file = self.directory / "operator.key"
        self.nodes[2].api_key_file.write_text(self._keys["operator"])
        self._port_base = str(free_base(PORTS))
        self._variables = {"HOME": str(self.directory), "PATH": os.environ["PATH"], **DEAD_PROXY}

    def _create(self, models, deadlines):
        super()._create(models, deadlines)
        for roster in self.roster, *self.directory.glob("*/roster.yaml"):
            roster.write_text(roster.read_text().replace("majority: true", "majority: false"))

    def __exit__(self, *problem):
        self._run(Run("down --dir second"))
        super().__exit__(*problem)

    def play(self, name, step):
        self.models.reset()
        self.models.answer_to = lambda *call: FakeModel.answer_to(self.models, *call)
        for prepare in step.given:
            prepare(self)
        self._calls.clear()
        act = {Send: self._send, Interrupt: self._interrupt}.get(type(step), self._run)
        result = act(step)
        if self._calls or "--detach" in getattr(step, "line", ""):
            self._wait_running(0)
        self.outcomes[name] = Outcome(*result, list(self._calls))

    def _wait_running(self, count, timeout=PATIENCE_SECONDS):
        def has_count(node):
            rounds = self._read(node, f"/v1/rounds?limit={count + 1}")["data"]
            return sum(one["status"] == "running" for one in rounds) == count

        wait_until(lambda: all(map(has_count, self.nodes)), f"{count} rounds run", timeout)

    def _fill(self, text):
        def value(found):
            output = self.outcomes[found[1]].output
            if found[2] == "id":
                return re.search(r'(?:"round_id": ?"|/v1/rounds/|^)([0-9a-f]{64})', output)[1]
            return json.dumps(json.loads(output)["choices"][0]["message"]["content"])[1:-1]

        text = text.replace("$ports", self._port_base).replace("$url", self.models.url_of(0))
        return re.sub(r"\$(\w+)\.(id|text)", value, text)

    def _command(self, step):
        words = shlex.split(self._fill(step.line))
        if not {"--dir", "--roster"} & set(words):
            words += ["--config", "client/client.yaml"]
        return [self.release.program("decentctl"), *words]

    def _start(self, step):
        command = self._command(step)
        waits_for_input = command[1] in ("ask", "judge") and not step.stdin
        return subprocess.Popen(
            ["env", "--default-signal=INT", *command],
            env=self._variables,
            cwd=self.directory,
            text=True,
            stdin=subprocess.DEVNULL if waits_for_input else subprocess.PIPE,
            **dict.fromkeys(["stdout", "stderr"], subprocess.PIPE),
        )

    def _run(self, step, meanwhile=lambda process: None):
        with self._start(step) as process:
            try:
                meanwhile(process)
                output, errors = process.communicate(self._fill(step.stdin), PATIENCE_SECONDS)
            finally:
                process.kill()
        return process.returncode, output, errors, {}

    def _interrupt(self, step):
        def interrupt(send):
            for node in step.members:
                self.models.wait_for_held(node, ANSWER)
            self._wait_running(step.rounds)
            send()
            with contextlib.suppress(AssertionError):
                self._wait_running(step.kept, CANCEL_SECONDS)
            self.models.release()

        for node in step.members:
            self.models.hold(node, ANSWER)
        if not step.is_typed:
            return self._run(step, lambda one: interrupt(lambda: one.send_signal(signal.SIGINT)))
        with Terminal(self._command(step), self._variables, self.directory) as terminal:
            interrupt(lambda: terminal.type("\x03"))
            return terminal.finish().status, "", "", {}

    def _send(self, step):
        headers = {**step.headers, **(authorized(self._keys.get(step.key, "")) if step.key else {})}
        client = HttpClient(self.nodes[2 if step.key else 0])
        body = None if step.body is None else self._fill(json.dumps(step.body))
        method = "GET" if body is None else "POST"
        connection, reply = client.open(method, self._fill(step.path), body, **headers)
        with contextlib.closing(connection):
            return reply.status, reply.read().decode(), "", dict(reply.headers)


def play_day(release, steps, files, keys):
    """Returns the Outcome of each step."""
    with FakeModel(exact=True) as models, Player(release, models, files, keys) as player:
        player.start()
        for name, step in steps.items():
            player.play(name, step)
        return player.outcomes
