"""Operators who share no folder."""

import contextlib
import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile

from programs import (
    DEAD_PROXY,
    PATIENCE_SECONDS,
    memory_directory,
    program,
    wait_until,
)


class Member:
    """An operator with a home folder, and optionally a network namespace."""

    def __init__(self, test, name, namespace=None, **variables):
        self.name = name
        self.home = pathlib.Path(tempfile.mkdtemp(prefix=name, dir=memory_directory()))
        self.prefix = ["ip", "netns", "exec", namespace] if namespace else []
        self.variables = {
            **{key: value for key, value in os.environ.items() if key.endswith("SAN_OPTIONS")},
            **DEAD_PROXY,
            "HOME": str(self.home),
            "PATH": f"{program('decentctl').parent}:{os.environ['PATH']}",
            **variables,
        }
        self.card = None
        test.addCleanup(shutil.rmtree, self.home)
        test.addCleanup(self.kill)

    def execute(self, *command, expect=0, text=""):
        done = subprocess.run(
            [*self.prefix, *map(str, command)],
            env=self.variables,
            cwd=self.home,
            input=text,
            capture_output=True,
            text=True,
            timeout=3 * PATIENCE_SECONDS,
            check=False,
        )
        assert expect in (None, done.returncode), f"{done}\n{self.log()}"
        return done

    def run(self, *arguments, **how):
        return self.execute("decentctl", *arguments, **how)

    def json(self, *arguments):
        return json.loads(self.run(*arguments, "--json").stdout)

    def init(self, *options):
        self.card = self.run("init", "--name", self.name, *options).stdout.strip()
        return self

    def status(self):
        return self.json("status")["nodes"][0]

    def states(self):
        return [roster["state"] for roster in self.status()["rosters"]]

    def proposals(self):
        return {one["id"]: one for one in self.status()["proposals"]}

    def roster(self):
        return self.json("roster", "show", "--dir", ".")

    def wait(self, predicate, what):
        return wait_until(predicate, f"{self.name}: {what}", explain=self.log)

    def log(self):
        log = self.home / "logs/node1.log"
        return log.read_text()[-3000:] if log.exists() else ""

    def signal(self, number):
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if bytes(self.home / "node.yaml") in (process / "cmdline").read_bytes():
                    os.kill(int(process.name), number)

    def kill(self):
        self.signal(signal.SIGKILL)
        self.run("down", "--dir", ".")
