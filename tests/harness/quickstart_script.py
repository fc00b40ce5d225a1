"""Runs deploy/quickstart, also on the folder of the previous release."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from fake_model import FakeModel
from http_client import get
from ports import free_base
from programs import DEAD_PROXY, PATIENCE_SECONDS, ROOT, program
from releases import NEWEST, PRESENT
from up_home import PORTS, extract_deploy

HTTP_PORTS = (301, 302, 303, 304)  # differences from --port-base


def runs(pid):
    """Whether a process runs. A zombie does not."""
    try:
        stat = pathlib.Path(f"/proc/{pid}/stat").read_text()
    except FileNotFoundError:
        return False
    return stat.rpartition(")")[2].split()[0] != "Z"


class WithScript(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="decentd-e2e-")) / "a council"
        self.addCleanup(shutil.rmtree, self.directory.parent)
        self.programs = self.directory.parent / "bin"
        self.programs.mkdir()
        for name in ("decentd", "decentctl", "decentd-drill"):
            (self.programs / name).symlink_to(program(name))
        self.base = free_base(PORTS)
        self.url = f"http://127.0.0.1:{self.base + HTTP_PORTS[0]}"
        self.addCleanup(self.run_it, "stop", expect=None)

    def run_it(self, *arguments, expect=0, root=ROOT, script="quickstart", **variables):
        """Runs deploy/quickstart from another directory, and returns its output and errors."""
        done = subprocess.run(
            [root / "deploy" / script, *arguments, "--dir", self.directory],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=5 * PATIENCE_SECONDS,
            check=False,
            cwd="/",
            env={
                **os.environ,
                **DEAD_PROXY,
                "XDG_CONFIG_HOME": str(self.directory.parent),
                **variables,
            },
        )
        if expect is not None:
            self.assertEqual(done.returncode, expect, done.stdout)
        return done.stdout

    def start(self, *more, expect=0):
        return self.run_it(
            "start",
            "--scripted",
            "--no-install",
            "--bin",
            self.programs,
            "--port-base",
            str(self.base),
            *more,
            expect=expect,
        )

    def pids(self):
        return {
            path.stem: int(path.read_text().split()[0])
            for path in (self.directory / "run").glob("*.pid")
        }

    def proofs(self):
        """The number of proofs. Each question adds one after its verification."""
        return len(list((self.directory / "rounds").glob("*.bundle")))

    def models(self):
        """The models that answer a question."""
        _, _, text = get(
            f"{self.url}/v1/chat/completions",
            body={"model": "decent", "messages": [{"role": "user", "content": "Who are you?"}]},
        )
        return sorted(
            re.findall(r'"model": "(fake-\d)"', json.dumps(json.loads(text)["decent"]["agents"]))
        )


class Upgrade:
    """For a subclass of WithScript. It needs the programs of the previous release."""

    def test_a_council_of_the_release_continues_and_takes_several_models(self):
        server = self.enterContext(FakeModel())
        source = self.directory.parent / NEWEST.name
        extract_deploy(NEWEST, source)
        options = [
            "--no-install",
            "--port-base",
            str(self.base),
            "--model",
            server.url_of(0),
            "--model-name",
            "fake-0",
        ]
        self.run_it(
            *options, "--no-question", "--bin", NEWEST.program("decentd").parent, root=source
        )
        self.run_it("ask", "An old question?", root=source)
        pids = self.pids()
        files = {path: path.read_bytes() for path in self.directory.rglob("*.yaml")}
        options += ["--no-question", "--bin", self.programs]
        self.run_it(*options)
        # Only daemons with another version number are replaced.
        self.assertEqual(set(map(runs, pids.values())), {NEWEST.version() == PRESENT.version()})
        self.assertEqual({path: path.read_bytes() for path in files}, files)
        self.assertEqual(self.models(), ["fake-0"] * 4)

        self.run_it(
            *options,
            "--model",
            server.url_of(1),
            "--model-name",
            "fake-1",
            "--model",
            f"fake-2@{server.url_of(2)}",
        )
        self.assertEqual(self.models(), ["fake-0", "fake-1", "fake-2"])
        self.assertIn("An old question?", self.run_it("status"))
        self.run_it("ask", "A new question?")
        self.run_it("clean")
