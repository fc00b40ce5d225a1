"""A new user's home folder, for tests of decentctl up."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

from fake_model import FakeModel
from ports import free_base
from programs import DEAD_PROXY, PATIENCE_SECONDS, ROOT, memory_directory, program
from terminal import Terminal

PORTS = [first + node for first in (1, 101, 200, 301) for node in range(5)]
KEYS = {"OPENAI_API_KEY": "secret-of-openai", "ANTHROPIC_API_KEY": "secret-of-anthropic"}
THREE = ["openai/fake-0", "anthropic/fake-1", "ollama/fake-2"]


def provider_variables(servers):
    names = ["OPENAI_BASE_URL", "ANTHROPIC_BASE_URL", "OLLAMA_HOST"]
    return {**KEYS, **{name: servers[i].url_of(i) for i, name in enumerate(names)}}


def extract_deploy(release, folder):
    extract_sources(release, folder, "deploy")


def extract_sources(release, folder, *paths):
    """Writes these files and folders of a release below `folder`."""
    folder.mkdir()
    archive = subprocess.check_output(["git", "-C", ROOT, "archive", release.name, *paths])
    subprocess.run(["tar", "-C", folder, "-x"], input=archive, check=True)


class Home:
    """Three providers have a fake server each. Everything ends with the test."""

    def __init__(self, test, decentctl=None, models=FakeModel):
        self.decentctl = decentctl or program("decentctl")
        self.path = pathlib.Path(tempfile.mkdtemp(prefix="up ", dir=memory_directory()))
        test.addCleanup(shutil.rmtree, self.path)
        self.council = self.path / ".local/share/decentd/quickstart"
        self.base = free_base(PORTS)
        self.servers = [test.enterContext(models()) for _ in THREE]
        self.variables = {
            **{name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")},
            **DEAD_PROXY,
            **provider_variables(self.servers),
            "HOME": str(self.path),
            "PATH": os.environ["PATH"],
        }
        test.addCleanup(self.run, "down", expect=None)

    def run(self, *arguments, expect=0, before=(), text="", **variables):
        # The quickstart's council can be running on the default ports.
        creates_council = arguments[:1] == ("up",) and not (self.council / "nodes").exists()
        if creates_council and not {"--dir", "--port-base"} & set(arguments):
            arguments = ("up", "--port-base", self.base, *arguments[1:])
        done = subprocess.run(
            [*before, self.decentctl, *map(str, arguments)],
            env={**self.variables, **variables},
            cwd=self.path,
            **({"input": text} if text else {"stdin": subprocess.DEVNULL}),
            capture_output=True,
            text=True,
            timeout=3 * PATIENCE_SECONDS,
            check=False,
        )
        assert expect in (None, done.returncode), done
        return done

    def confirm(self, *arguments, expect=0, **variables):
        """As `run`, in a new session. Its standard error is a terminal, where a person agrees."""
        output = self.path / ".confirmed"
        command = ["sh", "-c", 'exec "$@" </dev/null >"$0"', output, self.decentctl, *arguments]
        with Terminal(command, self.variables | variables, self.path, columns=200) as terminal:
            shown = terminal.finish_with("y")
        done = subprocess.CompletedProcess(arguments, shown.status, output.read_text(), shown.raw)
        assert expect in (None, done.returncode), done
        return done

    def follow(self, *words, expect=0, **variables):
        """Confirms `ask -c`, and repeats it with the -m that its refusal names."""
        done = self.confirm("ask", "-c", *words, expect=None, **variables)
        if advised := re.search(r"run: decentctl ask .* -m '?([^\s']+)", done.stderr):
            done = self.confirm("ask", "-c", *words, "-m", advised[1], expect=None, **variables)
        assert expect in (None, done.returncode), done
        return done

    def use_gemini(self):
        """The manual's first council has Gemini in place of Ollama."""
        self.variables["GEMINI_API_KEY"] = "secret-of-gemini"
        self.variables["GEMINI_BASE_URL"] = self.servers[2].url_of(2)

    def json(self, *arguments, **how):
        return json.loads(self.run(*arguments, "--json", **how).stdout)

    def up(self, *models, **how):
        return self.json("up", *models, "--port-base", self.base, **how)

    def ask(self, *more):
        return self.json("ask", "What is the capital of Australia?", *more)

    def run_hook(self, event):
        """Starts the installed hook as Claude Code does, and returns its reply."""
        settings = json.loads((self.path / ".claude/settings.json").read_text())
        command = settings["hooks"]["PreToolUse"][0]["hooks"][0]["command"]
        return self.run(before=("sh", "-c", command), text=json.dumps(event)).stdout

    def daemons(self):
        """The ids of all processes with this council's files, also without a pid file."""
        found = set()
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            try:
                if bytes(self.council / "nodes") in (process / "cmdline").read_bytes():
                    found.add(int(process.name))
            except OSError:
                continue  # it has ended
        return found

    def settings(self):
        return {path: path.read_bytes() for path in self.council.rglob("*.yaml")}
