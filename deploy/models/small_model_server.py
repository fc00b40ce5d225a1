#!/usr/bin/env python3
"""Serves one GGUF model with an OpenAI-compatible API on this machine.

Run it with the Python of the environment that install_small_model.sh made:

    DIR/venv/bin/python small_model_server.py --model DIR/model.gguf --port 8080

Prints "ready http://127.0.0.1:8080/v1" once the model answers; SIGTERM and SIGINT end it.
The API has no key: it is bound to the loopback address unless --host says otherwise.
"""

import argparse
import asyncio
import contextlib
import json
import os
import pathlib
import secrets
import signal
import sys
import threading
import time
import urllib.request

sys.dont_write_bytecode = True  # the folder can belong to a package
from shared_likelihoods import Front

# Threads that wait must not burn the cores that other nodes of a small machine need.
os.environ.setdefault("OMP_WAIT_POLICY", "PASSIVE")

CONTEXT_PER_SLOT = 4096


def allowed_cores(processors: pathlib.Path = pathlib.Path("/sys/devices/system/cpu")) -> int:
    """The physical cores that this process may use. Further threads would wait for each other."""
    cores = set()
    for number in os.sched_getaffinity(0):
        try:
            cores.add((processors / f"cpu{number}/topology/thread_siblings_list").read_text())
        except OSError:  # a sandbox can hide the topology
            cores.add(str(number))
    return len(cores)


def allowed_threads(group: pathlib.Path = pathlib.Path("/sys/fs/cgroup")) -> int:
    """Also obeys a container's quota, as from `docker run --cpus`."""
    try:
        quota, period = map(int, (group / "cpu.max").read_text().split())
    except (OSError, ValueError):  # "max" means no quota
        return allowed_cores()
    return max(1, min(allowed_cores(), quota // period))


def arguments():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--model", required=True, metavar="PATH", help="the GGUF file")
    parser.add_argument("--port", type=int, required=True, help="TCP port to listen on")
    parser.add_argument("--host", default="127.0.0.1", help="address to listen on (%(default)s)")
    parser.add_argument("--alias", default="smollm2", help="name of the model (%(default)s)")
    parser.add_argument("--parallel", type=int, default=4, metavar="P",
                        help="requests answered at once (%(default)s)")
    parser.add_argument("--threads", type=int, default=allowed_threads(), metavar="N",
                        help="threads that compute (%(default)s)")
    parser.add_argument("--context", type=int, default=CONTEXT_PER_SLOT, metavar="TOKENS",
                        help="longest prompt and reply of one request (%(default)s)")
    parser.add_argument("--start-timeout", type=float, default=120, metavar="SECONDS",
                        help="give up when the model does not answer by then (%(default)s)")
    options = parser.parse_args()
    if not os.path.isfile(options.model):
        parser.error(f"--model {options.model}: no such file; install_small_model.sh prints its path")
    if not 1 <= options.port <= 65535:
        parser.error("--port: expected a number from 1 to 65535")
    if min(options.parallel, options.threads, options.context) < 1:
        parser.error("--parallel, --threads and --context: expected at least 1")
    return options


def listen(options, socket_name):
    """Accepts the clients on a thread of its own, and passes their requests to llama.cpp."""
    loop = asyncio.new_event_loop()
    try:
        loop.run_until_complete(
            asyncio.start_server(Front("\0" + socket_name).serve, options.host, options.port))
    except OSError as error:
        sys.exit(f"small_model_server: cannot listen at {options.host}:{options.port}: {error}")
    threading.Thread(target=loop.run_forever, daemon=True).start()


def start(options, socket_name):
    """Starts the server's own threads; the returned object keeps them alive."""
    try:
        import xllamacpp
    except ImportError as error:
        sys.exit(f"small_model_server: {error}. Run this with the Python of the environment that "
                 "install_small_model.sh made (DIR/venv/bin/python).")
    params = xllamacpp.CommonParams()
    params.model.path = options.model
    params.model_alias = {options.alias}
    params.hostnames = ["@" + socket_name]
    params.n_parallel = options.parallel
    params.n_ctx = options.parallel * options.context  # it is divided among the requests
    params.cache_ram_mib = 0
    params.cpuparams.n_threads = options.threads
    params.cpuparams_batch.n_threads = options.threads
    try:
        return xllamacpp.Server(params)
    except RuntimeError:  # llama.cpp has printed the reason
        sys.exit(f"small_model_server: cannot load {options.model}. If the file is damaged, delete it and "
                 "run install_small_model.sh again.")


def is_ready(base):
    """Whether the server at this URL of this machine answers; asked without a proxy."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(base + "/health", timeout=5) as reply:
            return json.load(reply).get("status") == "ok"
    except (OSError, ValueError):
        return False  # it is still loading


def wait_until_ready(base, timeout, stopped):
    deadline = time.monotonic() + timeout
    while not stopped.is_set() and time.monotonic() < deadline:
        if is_ready(base):
            return True
        stopped.wait(0.1)
    return False


def rotate_full_log(path):
    """Limits the file to which decentctl has directed the output, as a node limits its own."""
    if not path or os.fstat(2).st_size < 8 << 20:
        return
    with contextlib.suppress(OSError):  # the operator can have deleted it
        os.replace(path, path + ".1")
    with contextlib.suppress(OSError):
        new = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_APPEND, 0o600)
        os.dup2(new, 1)
        os.dup2(new, 2)
        os.close(new)


def main():
    options = arguments()
    stopped = threading.Event()
    for name in (signal.SIGTERM, signal.SIGINT):
        signal.signal(name, lambda *_: stopped.set())
    socket_name = f"decentd-model-{secrets.token_hex(8)}.sock"  # abstract, so it needs no file
    listen(options, socket_name)
    server = start(options, socket_name)
    host = {"0.0.0.0": "127.0.0.1", "::": "[::1]"}.get(options.host, options.host)
    base = f"http://{host}:{options.port}"
    ready = wait_until_ready(base, options.start_timeout, stopped)
    if not ready and not stopped.is_set():
        print(f"small_model_server: {base} did not answer within {options.start_timeout:g} s; is the "
              "machine out of memory?", file=sys.stderr)
        return 1
    if ready:
        print(f"ready {base}/v1", flush=True)
    while not stopped.wait(1):
        rotate_full_log(os.environ.get("DECENTD_LOG_FILE"))
    del server
    return 0


if __name__ == "__main__":
    status = main()
    sys.stdout.flush()
    os._exit(status)  # the server's native threads may outlive the interpreter otherwise
