"""One council for all sequences, with instant models, and a user's ways to reach it."""

import contextlib
import dataclasses
import json
import re
import select
import shlex
import subprocess
import threading
import time

from definitions import Schemas, flags_of
from fake_model import FakeModel
from http_client import get
from http_cluster import CLAUDE_CODE
from oracle import TOKEN, Call
from programs import PATIENCE_SECONDS, wait_until
from terminal import Terminal
from up_home import Home

LIMITS = frozenset({0}), frozenset({1}), frozenset({0, 1})
PROMPT = re.compile(r"<status (\d+)>$")
SCRIPT_OF_LINES = 'trap : INT; while printf "<status $?>"; read -r line; do eval "$line"; done\n'


@dataclasses.dataclass(frozen=True)
class Council:
    members: tuple
    evaluator: int | None = None  # this member only judges, and the others only answer


USUAL = Council((0, 1, 2))


class Providers(FakeModel):
    """Each answer repeats the tokens of its question, so that answers and summaries have them."""

    def __init__(self):
        super().__init__(exact=True)
        self.calls, self.fails, self.open = [], False, threading.Event()
        self.open.set()
        # The calls with the token `delayed` set `delays`, and only count after `resumed`.
        self.delayed, self.delays, self.resumed = None, threading.Event(), threading.Event()

    def _answer(self, handler, request, match):
        call = Call(handler.node, frozenset(TOKEN.findall(json.dumps(handler.body))))
        if self.delayed in call.tokens:
            self.delays.set()
            self.resumed.wait(PATIENCE_SECONDS)
        self.calls.append(call)
        self.open.wait(PATIENCE_SECONDS)
        if self.fails:
            self._reply(handler, 400, {"error": {"message": "this step fails"}})
        else:
            super()._answer(handler, request, match)

    def answer_to(self, node, request):
        text = " ".join([self.answer_of(node), *sorted(set(TOKEN.findall(json.dumps(request))))])
        if "findings" in json.dumps(request.get("response_format", "")):
            text = '{"findings": []}'
        return {"role": "assistant", "content": text}


@dataclasses.dataclass
class Outcome:
    """What the user sees of one step."""

    succeeded: bool
    text: str
    questions: int = 0  # that a person was asked
    agreed_to: str = ""  # the output before each question that got a yes


class Shell(Terminal):
    """A terminal that stays open, so that its commands share a conversation."""

    def __init__(self, variables, cwd):
        own = {"PS1": "<status $?>", "HISTFILE": "/dev/null"}
        super().__init__(["bash", "--norc", "--noediting", "-i"], variables | own, cwd, 200)
        self._until_prompt(None, lambda: False)
        self.run(["stty", "-echo"])
        (cwd / "script").write_text(SCRIPT_OF_LINES)

    def start_script(self):
        """The script runs the next lines, until one is `exit`."""
        self.run(["bash", "script"])

    def run(self, command, agrees=None, stops=lambda: False):
        """`agrees()` replies to each question. Ctrl-C follows as soon as `stops()` is true."""
        return self.enter(shlex.join(map(str, command)), agrees, stops)

    def enter(self, line, agrees=None, stops=lambda: False, expected=PROMPT):
        self.type(line + "\n")
        return self._until_prompt(agrees, stops, expected)

    def _until_prompt(self, agrees, stops, expected=PROMPT):
        self._output, outcome = b"", Outcome(False, "")
        deadline, is_stopped = time.monotonic() + PATIENCE_SECONDS, False
        while not (prompt := expected.search(outcome.text)):
            assert time.monotonic() < deadline, outcome.text
            if not is_stopped and (is_stopped := stops()):
                self.type("\x03")
            if select.select([self._ours], [], [], 0.02)[0]:
                assert self._read(), outcome.text
            outcome.text = re.sub(r"\x1b\[[\d;?]*\w|\r", "", self._output.decode(errors="replace"))
            if outcome.text.count("[y/N]") > outcome.questions:
                reply = "y" if agrees() else "n"
                outcome.agreed_to += outcome.text.split("[y/N]")[outcome.questions] * (reply == "y")
                outcome.questions += 1
                self.type(reply + "\n")
        outcome.succeeded = prompt[1] == "0"
        return outcome


class Stage:
    """`present`: the members. `keys`: a file for each limit that the programs can give a key."""

    def __init__(self, test, decentctl=None):
        self.home = home = Home(test, decentctl, Providers)
        self.models, self.council, self.names, self._rounds = home.servers[0], None, {}, set()
        self._ignored = set()
        test.addCleanup(self.models.open.set)
        self.become(USUAL)
        self.flags = {
            command: flags_of(home.run(*command.split(), "--help").stdout)
            for command in ("ask", "check", "judge", "review", "mcp", "access add")
        }
        self.keys = {None: self._add_key("me")}
        with (home.council / "nodes/client/client.yaml").open("a") as settings:
            settings.write(f"api_key_file: {json.dumps(str(self.keys[None]))}\n")
        for number, limit in enumerate(LIMITS if "--members" in self.flags["access add"] else ()):
            names = ",".join(self.names[one] for one in sorted(limit))
            self.keys[limit] = self._add_key(f"limited{number}", "--members", names)
        document = json.loads(self.send("/openapi.json")[1])
        self.schemas = Schemas(document)
        bodies = {
            route: methods.get("post", {}).get("requestBody", {}).get("content", {})
            for route, methods in document["paths"].items()
        }
        self.routes = {
            route: self.schemas.fields(body["application/json"]["schema"])
            for route, body in bodies.items()
            if "application/json" in body and "{" not in route
        }
        self.routes["/v1/responses/compact"] = self.routes["/v1/responses"]
        listed = home.run("mcp", text='{"jsonrpc": "2.0", "id": 1, "method": "tools/list"}\n')
        tools = json.loads(listed.stdout)["result"]["tools"]
        self.tools = {one["name"]: self.schemas.fields(one["inputSchema"]) for one in tools}

    def _add_key(self, name, *options):
        file = self.home.path / f"{name}.key"
        self.home.run("access", "add", name, "--scope=all", "--out", file, *options)
        return file

    def become(self, council):
        if council == self.council:
            return
        entries = [
            f"{'--evaluator=' * (one == council.evaluator)}fake-{one}@{self.models.url_of(one)}"
            for one in council.members
        ]
        nodes = self.home.up(*entries, "--no-test")["nodes"]
        self.url, self.council, self.present = nodes[0]["url"], council, frozenset(council.members)
        for node in nodes:
            if node["model"]:
                self.names[int(re.search(r"fake-(\d)", node["model"])[1])] = node["name"]

    def members_in(self, text):
        named = (one for one in self.present if re.search(rf"fake-{one}|{self.names[one]}", text))
        return frozenset(named)

    def send(self, path, body=None, limit=None):
        key = self.keys[limit].read_text().strip()
        status, _, text = get(self.url + path, key, body, CLAUDE_CODE)
        return status, text

    def run_script(self, command, variables, cwd, text="", stops=lambda: False, is_job=True):
        """A job has a session of its own. The script is killed as soon as `stops()` is true."""
        pipes = dict.fromkeys(("stdin", "stdout"), subprocess.PIPE) | {"stderr": subprocess.STDOUT}
        how = {"env": variables, "cwd": cwd, "text": True, "start_new_session": is_job}
        deadline, output = time.monotonic() + PATIENCE_SECONDS, None
        with subprocess.Popen(command, **pipes, **how) as script:
            while output is None:
                with contextlib.suppress(subprocess.TimeoutExpired):
                    given, text = text, None
                    output = script.communicate(given, timeout=0.05)[0]
                if stops() or time.monotonic() > deadline:
                    script.kill()
        assert script.returncode >= 0 or stops(), (script.returncode, output)
        return Outcome(script.returncode == 0, output)

    @contextlib.contextmanager
    def delaying(self, token):
        self.models.delays.clear()
        self.models.resumed.clear()
        self.models.delayed = token
        try:
            yield
        finally:
            self._ignored = set()
            self.models.resumed.set()

    def ignore_open_rounds(self):
        """Until the end of `delaying`."""
        self._ignored = {one["id"] for one in self._newest_rounds() if one["status"] == "running"}

    def _newest_rounds(self):
        rounds = json.loads(self.send("/v1/rounds?limit=4")[1])["data"]
        return [one for one in rounds if one["id"] not in self._ignored]

    def settle(self):
        """Waits for the end of all rounds. Returns the new ones, and the newest comes first."""
        self.models.open.set()

        def ended():
            rounds = self._newest_rounds()
            return all(one["status"] != "running" for one in rounds) and [rounds]

        (rounds,) = wait_until(ended, "all rounds end")
        self.models.fails = False
        new = [one for one in rounds if one["id"] not in self._rounds]
        self._rounds |= {one["id"] for one in new}
        return new
