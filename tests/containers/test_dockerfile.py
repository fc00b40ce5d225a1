"""The real Dockerfile builds the last commit from a clone as Git for Windows makes it."""

import pathlib
import tempfile
import unittest

from compose_user import ComposeUser
from container_cluster import build_image, docker, run, why_no_containers
from programs import ROOT

BUILD_SECONDS = 5_000


@unittest.skipIf(why_no_containers(), why_no_containers())
class Dockerfile(unittest.TestCase):
    def test_a_clone_on_windows_gives_a_working_council(self):
        build_image()  # for the base image
        clone = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        run("git", "clone", "-c", "core.autocrlf=true", "-c", "core.symlinks=false", ROOT, clone)
        user = ComposeUser(self)
        options = "--force-rm", "--tag", user.project, "--file", clone / "deploy/Dockerfile"
        docker("build", *options, clone, timeout=BUILD_SECONDS)
        user.sh("docker compose up -d --no-build")
        user.check_service()
