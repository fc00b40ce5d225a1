"""Finds and runs the programs under test.

DECENTD_BIN is the directory of the programs: a build tree or an installation.
"""

import atexit
import functools
import json
import mmap
import os
import pathlib
import shutil
import subprocess
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor

ROOT = pathlib.Path(__file__).resolve().parents[2]
# Ends a test that hangs. It is longer than any step on a busy machine.
PATIENCE_SECONDS = 120
MAX_DATA_BYTES = 2 << 30  # of one program: its heap, and the whole stack of each thread
# An environment with a proxy that does not reply. Port 9 discards everything. no_proxy replaces the
# machine's own value, which could exclude loopback addresses.
DEAD_PROXY = {
    **{variable: "http://127.0.0.1:9"
       for name in ("http_proxy", "https_proxy", "all_proxy", "grpc_proxy")
       for variable in (name, name.upper())},
    "no_proxy": "example.org", "NO_PROXY": "example.org"}

# `decentctl ask` stores its last conversation there, and tests must not fill the user's folder.
_STATE = tempfile.TemporaryDirectory(prefix="decentd-state-")
atexit.register(_STATE.cleanup)
os.environ["XDG_STATE_HOME"] = _STATE.name

_PLACES = ["", "bin", "node", "tools/decentctl", "tools/drill",
           "libexec/decentd", "tests/harness"]


class CommandFailed(AssertionError):
    """A command ended with another exit status than the test expected."""


def find_program(name):
    """Returns the path of a program, or None if it was not built."""
    base = pathlib.Path(os.environ.get("DECENTD_BIN", ROOT / "build" / "release"))
    for place in _PLACES:
        path = base / place / name
        if path.is_file() and os.access(path, os.X_OK):
            return path
    return None


def program(name):
    path = find_program(name)
    if path is None:
        raise FileNotFoundError(f"{name} was not built; set DECENTD_BIN to the build directory")
    return path


@functools.cache
def has_sanitizer(path):
    with open(path, "rb") as file, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as content:
        return any(content.find(symbol) >= 0 for symbol in (b"__asan_init", b"__tsan_init"))


def capped(name):
    """The first words of a command that runs a program with at most MAX_DATA_BYTES. Programs with a
    sanitizer have no cap, because they reserve terabytes."""
    path = str(program(name))
    return [path] if has_sanitizer(path) else ["prlimit", f"--data={MAX_DATA_BYTES}:", path]


def environment():
    """The environment of the programs, without the configuration of the user."""
    own = {key: value for key, value in os.environ.items() if not key.startswith("DECENTD_")}
    return {**own, "XDG_CONFIG_HOME": os.path.join(_STATE.name, "config")}


def decentctl(*arguments, expect=0, timeout=PATIENCE_SECONDS, **options):
    """Runs decentctl, and returns the finished process with text output. `expect` is the exit
    status, or None for any."""
    command = [*capped("decentctl"), *map(str, arguments)]
    if "input" not in options:
        options.setdefault("stdin", subprocess.DEVNULL)  # `ask` would read the runner's input
    done = subprocess.run(command, capture_output=True, text=True, timeout=timeout, check=False,
                          env=environment(), **options)
    if expect is not None and done.returncode != expect:
        raise CommandFailed(f"{' '.join(command)}\nended with {done.returncode}, "
                            f"expected {expect}\nstdout:\n{done.stdout}\nstderr:\n{done.stderr}")
    return done


def decentctl_json(*arguments, **options):
    """Runs decentctl with --json, and returns the parsed output."""
    done = decentctl(*arguments, "--json", **options)
    try:
        return json.loads(done.stdout)
    except json.JSONDecodeError as error:
        raise CommandFailed(f"decentctl {arguments} printed no JSON: {done.stdout!r}") from error


def memory_directory():
    """A directory in memory, or None if it has less than 1 GiB of free space. Also None if it
    cannot hold the tests' scripts, as in a container of Docker."""
    memory = pathlib.Path("/dev/shm")
    if not memory.is_dir() or os.statvfs(memory).f_flag & os.ST_NOEXEC:
        return None
    return memory if shutil.disk_usage(memory).free > 2 ** 30 else None


def concurrently(*functions):
    """Calls all functions in threads. Returns their results, or raises the first exception."""
    with ThreadPoolExecutor() as pool:
        return [one.result() for one in [pool.submit(function) for function in functions]]


def wait_until(predicate, what, timeout=PATIENCE_SECONDS, explain=lambda: ""):
    """Calls the predicate every 50 ms, and returns its first true value. After `timeout` seconds,
    it fails with `what` and the text of `explain`."""
    deadline = time.monotonic() + timeout
    pause = threading.Event()
    while True:
        value = predicate()
        if value:
            return value
        if time.monotonic() > deadline:
            raise AssertionError(f"timed out after {timeout} s: {what}\n{explain()}")
        pause.wait(0.05)
