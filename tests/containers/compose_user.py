"""A user with a clone and a .env, who types the commands of COMPOSE.md.

The clone's Dockerfile takes ready programs. Ports, ids and the project's name differ from the page.
"""

import json
import pathlib
import re
import shutil
import tempfile

from container_cluster import IMAGE, compose_command, docker, fake_model, run
from http_client import get
from http_cluster import CHAT, question
from operations_document import fences
from ports import free_ports
from programs import PATIENCE_SECONDS, ROOT, wait_until
from releases import PRESENT
from up_home import provider_variables

NODES = ("alice", "bob", "carol", "dave")
KEY = "a-key-of-the-council"
APPLY = "docker compose run --rm setup"


def block_with(words, kind="sh docker"):
    """The page's first block that has these words."""
    blocks = fences(ROOT / "docs/operate/COMPOSE.md")
    return next(text for mark, text in blocks if mark == kind and words in text)


class ComposeUser:
    def __init__(self, test, release=PRESENT):
        self.clone = pathlib.Path(test.enterContext(tempfile.TemporaryDirectory()))
        self.server = test.enterContext(fake_model())
        self.port, self.other_port = free_ports(2)
        self.project = f"decentd-life-{self.port}"
        self.models = [self.model(number) for number in range(3)]
        self.settings = provider_variables([self.server] * 3) | {
            "COUNCIL_API_KEY": KEY,
            "DECENTD_PORT": self.port,
            "DECENTD_IMAGE": self.project,
            "COMPOSE_PROJECT_NAME": self.project,
        }
        self.rounds = []
        self.check_out(release)
        test.addCleanup(docker, "image", "rm", self.project, expect=None)
        test.addCleanup(self.sh, "docker compose down --volumes --timeout 0", expect=None)

    def model(self, number):
        return f"fake-{number}@{self.server.url_of(number)}"

    def check_out(self, release):
        (self.clone / "deploy").mkdir(exist_ok=True)
        for name in "compose.yaml", "deploy/compose.base.yaml", ".env.example":
            if release is PRESENT:
                shutil.copy(ROOT / name, self.clone / name)
            else:
                stored = run("git", "-C", ROOT, "show", f"{release.name}:{name}").stdout
                (self.clone / name).write_text(stored)
        recipe = f"FROM {IMAGE}\n"
        if release is not PRESENT:
            recipe += release.copy_into_image(self.clone)
        (self.clone / "deploy/Dockerfile").write_text(recipe)

    def add_lines(self, words):
        ports = {"8400": self.port, "8401": self.other_port}
        for line in block_with(words, "text").splitlines():
            name, value = line.split("=")
            self.settings[name] = ports.get(value, value)

    def sh(self, commands, expect=0):
        values = self.settings | {"DECENTD_MODELS": " ".join(self.models)}
        lines = "".join(f"{name}={value}\n" for name, value in values.items())
        example = (self.clone / ".env.example").read_text()
        (self.clone / ".env").write_text(example + lines, newline="\r\n")
        commands = re.sub(r"docker compose (exec|run)", r"\g<0> -T", commands)  # no terminal
        commands = commands.replace("docker compose", " ".join(compose_command()))
        commands = commands.replace("decentd-council", self.project)
        limit = 10 * PATIENCE_SECONDS
        return run("sh", "-ec", commands, cwd=self.clone, expect=expect, timeout=limit)

    def follow(self, words, expect=0):
        return self.sh(block_with(words), expect)

    def in_volumes(self, script):
        return self.sh(f"{APPLY} sh -ec '{script}'").stdout

    def container(self, node):
        labels = f"project={self.project}", f"service={node}", "oneoff=False"
        return docker("ps", "-aq", *(f"--filter=label=com.docker.compose.{one}" for one in labels))

    def port_of(self, node):
        return int(docker("port", self.container(node), "8400").rsplit(":", 1)[1])

    def json(self, *arguments, node="bob"):
        return json.loads(docker("exec", self.container(node), "decentctl", *arguments, "--json"))

    def roster(self, node="bob"):
        return docker("exec", self.container(node), "cat", "roster.yaml")

    def wait(self, predicate, what):
        def logs():
            return self.sh("docker compose logs --tail 15").stdout

        return wait_until(predicate, what, 2 * PATIENCE_SECONDS, logs)

    def wait_ready(self, nodes=NODES):
        for node in nodes:
            ready = "docker", "exec", self.container(node), "decentd", "--ready"
            self.wait(lambda ready=ready: run(*ready, expect=None).returncode == 0, f"{node} votes")

    def get(self, path, body=None, key=KEY, port=None):
        status, _, text = get(f"http://127.0.0.1:{port or self.port}{path}", key, body)
        return status, json.loads(text)

    def approve(self, proposal, nodes=NODES):
        for line in block_with("roster approve").replace("ID", proposal).splitlines():
            if line.split()[3] in nodes:  # it can need a moment to receive the proposal
                self.wait(lambda line=line: self.sh(line, None).returncode == 0, line)

    def lose(self, volume):
        self.sh(f"docker compose down --timeout 0; docker volume rm decentd-council_{volume}")

    def check_service(self, voters=NODES):
        """A client gets an answer, and the proofs of all rounds are valid. Returns the newest."""
        self.wait_ready(voters)
        status, reply = self.get(CHAT, question())
        assert status == 200, reply
        self.rounds.append(reply["decent"]["round_id"])
        show = "exec", self.container("bob"), "decentctl", "rounds", "show", self.rounds[-1]
        self.wait(lambda: '"authenticated"' in docker(*show, "--json", expect=None), "bob's proof")
        shown = [self.json("rounds", "show", one) for one in self.rounds]
        assert all(one["authenticated"] for one in shown), shown
        assert shown[-1]["answer"] == reply["choices"][0]["message"]["content"]
        return shown[-1]
