"""What tests need beside Python's standard library: the environment that tests/python_packages
makes from tests/requirements.txt. Importing this makes its packages importable."""

import os
import pathlib
import site
import sys
import sysconfig
from importlib.util import find_spec

REQUIREMENTS = pathlib.Path(__file__).resolve().parents[1] / "requirements.txt"
INSTALL = "tests/python_packages installs it and needs the network"


def directory():
    """Of the virtual environment, as tests/python_packages chooses it."""
    cache = os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache"
    return pathlib.Path(os.environ.get("DECENTD_TEST_VENV")
                        or pathlib.Path(cache) / "decentd" / "test-venv")


def program(name):
    """The path of one of its programs."""
    return directory() / "bin" / name


def missing(package):
    """Why the package cannot be imported in the version that is asked for, or None."""
    installed = directory() / "requirements.txt"
    lines = installed.read_text().splitlines() if installed.is_file() else []
    if not set(REQUIREMENTS.read_text().splitlines()) <= set(lines):
        return f"{directory()} has not what tests/requirements.txt asks for; {INSTALL}"
    return None if find_spec(package) else f"no {package} in {directory()}; {INSTALL}"


_packages = str(directory() / "lib" / f"python{sys.version_info.major}.{sys.version_info.minor}"
                / "site-packages")
# As in the environment itself, they precede the system's packages, which can be older.
sys.path.insert(sys.path.index(sysconfig.get_path("stdlib")) + 1, _packages)
site.addsitedir(_packages)
