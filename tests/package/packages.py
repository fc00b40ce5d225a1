"""Packages that deploy/package creates from the programs under test, without compiling."""

import atexit
import functools
import os
import pathlib
import shlex
import shutil
import subprocess
import tempfile

from operations_document import blocks
from programs import ROOT
from roots import output

BUILD = pathlib.Path(os.environ.get("DECENTD_BIN", ROOT / "build" / "release"))
HIGHER = "9.9.9+test"  # higher than any released version


def changelog_version():
    return subprocess.run(["dpkg-parsechangelog", "-l", ROOT / "debian" / "changelog",
                           "-S", "Version"], capture_output=True, text=True,
                          check=True).stdout.strip()


def _create(*options):
    directory = tempfile.mkdtemp(prefix="decentd-package-")
    atexit.register(shutil.rmtree, directory)
    printed = output(*options, "--no-install", "--build-dir", BUILD, "--out", directory,
                     cwd=ROOT, env={**os.environ, "DECENTD_PACKAGE_QUICK": "1"})
    package, size = printed.splitlines()[-2:]
    print(f"{pathlib.Path(package).name}: {size}", flush=True)
    return pathlib.Path(package)


@functools.cache
def build(version=None):
    """Returns the file of a package. All tests of a process share it. Without `version`, the command
    of docs/start/INSTALL.md creates it, and lintian must find no problem."""
    if version:
        return _create("deploy/package", "--no-lint", "--version", version)
    return _create(*shlex.split(blocks("source")[0].splitlines()[0], comments=True))


@functools.cache
def archive():
    return _create("deploy/package", "--archive")


@functools.cache
def wheel(version=None):
    return _create("deploy/package", "--wheel", *(["--version", version] if version else []))
