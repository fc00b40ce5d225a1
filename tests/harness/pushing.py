"""A user with a council of `up`, a clone, and the hook of the manual."""

import os
import re
import shlex
import subprocess
from pathlib import Path

from fake_github import Reviewers
from programs import ROOT
from up_home import Home


def recipe():
    """The lines for the hook, as REVIEWS.md shows them."""
    blocks = re.findall(r"(?s)```sh.*?\n(.*?)```", (ROOT / "docs/use/REVIEWS.md").read_text())
    [block] = [one for one in blocks if "--pre-push" in one]
    return block


class Pusher:
    def __init__(self, test, decentctl=None):
        self.home = Home(test, decentctl, models=Reviewers)
        self.local, self.hosted, _ = self.home.servers
        self.clone, self.remote = self.home.path / "shop", self.home.path / "remote"
        self.link = self.home.path / "bin/decentctl"
        self.link.parent.mkdir()
        self.use(self.home.decentctl)
        self.home.variables["PATH"] = f"{self.link.parent}:{os.environ['PATH']}"
        self.clone.mkdir()
        self.sh("git config --global user.name Test && git config --global user.email a@a.org")
        self.sh("git init -b main && git init --bare -b main ../remote")
        self.sh(f"git remote add origin {shlex.quote(self.remote.as_uri())}")
        self.home.up(self.model_of(self.local), "--no-test")

    def use(self, decentctl):
        self.home.decentctl = decentctl
        self.link.unlink(missing_ok=True)
        self.link.symlink_to(Path(decentctl).resolve())

    def model_of(self, server):
        return f"{'local' if server is self.local else 'hosted'}@{server.url_of(0)}"

    def add_hosted_model(self):
        self.home.run("up", "--add", self.model_of(self.hosted), "--no-test")

    def sh(self, line, expect=0):
        """Returns both streams as one text."""
        done = subprocess.run(
            ["sh", "-c", line],
            cwd=self.clone,
            env=self.home.variables,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        assert done.returncode == expect, done
        return done.stdout

    def hook(self):
        return self.clone / self.sh("git rev-parse --git-path hooks/pre-push").strip()

    def install_hook(self):
        hook = self.hook()
        rest = hook.read_text().partition("\n")[2] if hook.exists() else ""
        hook.parent.mkdir(exist_ok=True)
        hook.write_text(recipe() + rest)
        hook.chmod(0o755)

    def commit(self, files):
        """A text of None deletes its file. Returns the commit's id."""
        for name, text in files.items():
            if text is None:
                (self.clone / name).unlink()
            else:
                (self.clone / name).write_text(text)
        return self.sh("git add -A && git commit -qm change && git rev-parse HEAD").strip()

    def push(self, passes=True):
        return self.sh("git push origin HEAD", expect=0 if passes else 1)
