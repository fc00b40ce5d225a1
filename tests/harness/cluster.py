"""A cluster of real decentd processes on loopback. decentctl creates it, as an operator would.

Use as a context manager. The files are in a temporary directory. If the test fails or
DECENTD_E2E_KEEP is set, the directory is kept and its path is printed.
"""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from bundle import Bundle
from node import NAMES, Node
from ports import free_ports
from programs import (PATIENCE_SECONDS, decentctl, decentctl_json, environment, memory_directory,
                      program, wait_until)

# Longer than PATIENCE_SECONDS, so a round that ends within a test did not wait for a deadline.
TEST_DEADLINES = {"soft": "10m", "hard": "15m"}


def set_models(config, lines, judge=""):
    """Replaces the section `models`, the last one that `decentctl init` writes. `judge`: one more
    line for the judge."""
    before = config.read_text().split("\nmodels:\n")[0]
    backend = "".join(f"    {line}\n" for line in lines)
    config.write_text(f"{before}\nmodels:\n  answer:\n{backend}  judge:\n{backend}    {judge}\n")


def version_in(roster):
    return int(re.search(r"(?m)^version: (\d+)", roster.read_text())[1])


def set_version(roster, version):
    """Gives a roster file this version, and the default rule of an older one."""
    text = re.sub(r"(?m)^version: \d+", f"version: {version}", roster.read_text())
    if version < 4:
        text = text.replace("rule: members_first", "rule: guarded_duels" if version == 3 else "rule: duels")
    if version < 3:
        text = re.sub(r"(?m)^  (min_call_score|majority): .*\n", "", text)
    roster.write_text(text)


def set_deadlines(roster, deadlines):
    """Replaces `soft` and `hard` of both phases, and `absent_after`."""
    text = roster.read_text()
    for key, value in deadlines.items():
        text, count = re.subn(rf"\b{key}: \w+", f"{key}: {value}", text)
        expected = 1 if key == "absent_after" else 2
        assert count == expected, f"roster.yaml has {count} times '{key}:':\n{text}"
    roster.write_text(text)


class Asking:
    """A running `decentctl ask`."""

    def __init__(self, process, id_file):
        self._process = process
        self._id_file = id_file

    def round_id(self):
        """Returns the round's id when a node has accepted the question."""
        def written():
            ended = self._process.poll()
            text = self._id_file.read_text() if self._id_file.exists() else ""
            if text.endswith("\n"):
                return text.strip()
            assert ended in (None, 0), self._process.stderr.read()
            return None

        return wait_until(written, "a node accepts the question")

    def result(self, expect=0):
        """Waits for the end. Returns the printed JSON, or None if there is none."""
        out, err = self._process.communicate(timeout=PATIENCE_SECONDS)
        assert self._process.returncode == expect, \
            f"decentctl ask ended with {self._process.returncode}, expected {expect}:\n{out}{err}"
        return json.loads(out) if out else None


class Cluster:
    """`models`: a FakeModel, or the lines of node.yaml that choose a model for every node.
    `beside`: the parent of the temporary directory. By default it is in memory, if there is room,
    because a slow disk delays nodes. `version`, `rule` and `majority`: of the roster. None is the
    default of `roster create`, and an older version refuses new questions. `roles`: of each node, as for `init --roles`.
    `shared`: each node has another operator, so none has `peers.own`."""

    node_type = Node

    def __init__(self, models, n=4, deadlines=None, beside=None, version=None, rule=None,
                 majority=False, roles=None, shared=False):
        self._shared = shared
        self._roles = roles or ["worker,evaluator"] * n
        self._roster_options = [*(["--rule", rule] if rule else []), *["--majority"] * bool(majority)]
        self._version = version
        self._majority = majority
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="decentd-e2e-",
                                                       dir=beside or memory_directory()))
        self.roster = self.directory / "roster.yaml"
        ports = free_ports(2 * n)
        self.nodes = [
            self.node_type(i, self.directory / NAMES[i], ports[2 * i], ports[2 * i + 1])
            for i in range(n)]
        self._asking = []
        self._failed = False
        try:
            self._create(models, deadlines or TEST_DEADLINES)
        except BaseException:
            print(f"the cluster's files are kept in {self.directory}", file=sys.stderr)
            raise

    def _create(self, models, deadlines):
        cards = []
        for node in self.nodes:
            cards.append(decentctl(
                "init", "--dir", node.directory, "--name", node.name, "--address", node.address,
                "--listen", node.listen, "--http-listen", node.http_listen,
                "--roles", self._roles[node.index]).stdout.strip())
            set_models(node.directory / "node.yaml", models if isinstance(models, list) else [
                "backend: openai", f"url: {models.url_of(node.index)}",
                f"model: fake-{node.index}", "timeout: 5m"])
        decentctl("roster", "create", "--out", self.roster, *self._roster_options, *cards)
        if self._majority is False:  # earlier releases lack --no-majority
            self.roster.write_text(
                self.roster.read_text().replace("majority: true", "majority: false"))
        if self._version:
            set_version(self.roster, self._version)
        set_deadlines(self.roster, deadlines)
        for node in self.nodes:
            shutil.copy(self.roster, node.directory / "roster.yaml")
        if not self._shared:
            self.set_own_peers()
        decentctl("client", "init", "--dir", self.directory / "client",
                  "--node", self.nodes[0].http, "--roster", self.roster)

    def set_own_peers(self):
        """Gives all nodes one operator. Call it before the start."""
        keys = re.findall(r"key: \W?([0-9a-f]{64})", self.roster.read_text())
        for node in self.nodes:
            node.configure(peers={"own": json.dumps(keys)})

    def let_clients_ask(self):
        """Removes the limits on questions of one client. Call it before the start."""
        for node in self.nodes:
            node.configure(http={"max_requests_per_minute": 0, "max_open_rounds": 0})

    @property
    def client_config(self):
        return self.directory / "client" / "client.yaml"

    def __enter__(self):
        return self

    def __exit__(self, kind, *_):
        for process in self._asking:
            if process.poll() is None:
                process.kill()
            process.communicate()
        if kind is not None:
            self.report_failure()
        for node in self.nodes:
            if node.process is not None:
                node.kill()
        if self._failed or os.environ.get("DECENTD_E2E_KEEP"):
            print(f"the cluster's files are kept in {self.directory}", file=sys.stderr)
        else:
            shutil.rmtree(self.directory)

    def report_failure(self):
        """Prints the nodes' logs, and keeps the files."""
        self._failed = True
        for node in self.nodes:
            print(node.last_log(), file=sys.stderr)

    def start(self, nodes=None):
        """Starts the nodes (default: all). Returns when all running nodes are linked with them."""
        nodes = self.nodes if nodes is None else nodes
        for node in nodes:
            node.start()
        running = sum(node.process is not None for node in self.nodes)
        self.wait_reachable(running, nodes)
        self.wait_linked(nodes)

    def wait_reachable(self, count, nodes):
        """Returns when each of `nodes` reaches exactly `count` nodes, including itself and nodes
        that do not vote."""
        def reached(node):
            status = node.status() or {}
            return status.get("reachable", 0) + sum(
                bool(one.get("not_voting_because")) for one in status.get("members", []))

        for node in nodes:
            wait_until(lambda node=node: reached(node) == count,
                       f"{node.name} reaches {count} nodes", explain=node.last_log)

    def wait_linked(self, nodes):
        """Returns when both ends report each link between `nodes` and the running nodes. A node can
        be reachable earlier, because its neighbours relay heartbeats."""
        running = {node.name for node in self.nodes if node.process is not None}
        new = {node.name for node in nodes}
        for node in self.nodes:
            if node.name in running:
                others = (running if node.name in new else new) - {node.name}
                wait_until(lambda node=node, others=others: self.is_linked(node, others),
                           f"{node.name} is linked with {others}", explain=node.last_log)

    def is_linked(self, node, others):
        """Whether the node reports links with all these names, under any roster."""
        links = self._read(node, "/v1/peers")["data"]
        return others <= {link["name"] for link in links if link["linked"]}

    def ask(self, question, node=None, options=(), **how):
        """Asks, waits for the end of the round, and returns its result."""
        return decentctl_json("ask", question, *self.at(node), *options, **how)

    def ask_in_background(self, question, node=None, options=()):
        """Asks without waiting."""
        id_file = self.directory / f"asking-{len(self._asking)}"
        process = subprocess.Popen(
            [program("decentctl"), "ask", question, *self.at(node), "--json",
             "--id-file", id_file, *options], env=environment(),
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self._asking.append(process)
        return Asking(process, id_file)

    def round(self, round_id, node):
        """Returns the node's report of the round, or None if it does not know the round."""
        return node.read(f"/v1/rounds/{round_id}")

    def rounds(self, node):
        """Returns all rounds of the node, newest first."""
        rounds, page = [], {"has_more": True}
        while page["has_more"]:
            after = f"&after={rounds[-1]['id']}" if rounds else ""
            page = self._read(node, f"/v1/rounds?limit=100{after}")
            rounds += page["data"]
        return rounds

    def evidence(self, node):
        """Returns the node's evidence against other nodes."""
        return self._read(node, "/v1/evidence")["data"]

    def _read(self, node, path):
        """Returns the JSON of a reply when the node replies."""
        return wait_until(lambda: node.read(path), f"{node.name} returns {path}",
                          explain=node.last_log)

    def peers(self, node):
        """Returns a node's links by the peer's name."""
        return {peer["name"]: peer for peer in self._read(node, "/v1/peers")["data"]}

    def wait_decided(self, round_id, nodes=None):
        """Returns when all nodes have a proof of the round."""
        for node in nodes or self.nodes:
            self._proof(round_id, node)

    def proofs(self, round_id, nodes=None):
        """Waits until all nodes have a proof of the round. Returns the verified contents."""
        return [decentctl_json("verify", self.export(round_id, node), "--roster", self.roster)
                for node in nodes or self.nodes]

    def _proof(self, round_id, node):
        """Returns the node's proof when it has one."""
        def proof():
            node.check_runs()
            status, body = node.get(f"/v1/rounds/{round_id}/bundle")
            return body if status == 200 else None

        return wait_until(proof, f"{node.name} has a proof of {round_id}", explain=node.last_log)

    def export(self, round_id, node=None):
        """Waits until the node has a proof of the round. Returns the path of a file with it."""
        node = node or self.nodes[0]
        path = self.directory / f"{round_id}.{node.name}.bundle"
        path.write_bytes(self._proof(round_id, node))
        return path

    def agreed(self, round_ids, nodes=None):
        """Waits until every node has a valid record of every round, and checks that all nodes have
        the same verdict. Returns {round id: [Bundle of each node]}.

        Each node verifies its own records. decentctl verifies only a sample, because it takes much
        longer to start."""
        nodes = nodes or self.nodes
        records = {}
        for number, round_id in enumerate(round_ids):
            bundles = records[round_id] = [Bundle(self._proof(round_id, node)) for node in nodes]
            verdicts = {node.name: bundle.verdict() for node, bundle in zip(nodes, bundles)}
            assert len(set(verdicts.values())) == 1, \
                f"nodes differ in round {round_id}: {verdicts}"
            for node in nodes:
                report = self._read(node, f"/v1/rounds/{round_id}")
                assert report["decent"]["certificate"], f"{node.name} has no valid proof: {report}"
            if number % 7 == 0:
                self.verify(self.export(round_id, nodes[number % len(nodes)]))
        return records

    def check_unharmed(self):
        """Checks that every node votes, and has no evidence against another node."""
        for node in self.nodes:
            status = node.wait_status()
            assert status["voting"], f"{node.name} does not vote: {status}"
            assert self.evidence(node) == [], f"{node.name} holds {self.evidence(node)}"

    def verify(self, bundle, expect=0):
        return decentctl("verify", bundle, "--roster", self.roster, expect=expect)

    def at(self, *nodes):
        """Returns the options of decentctl to ask these nodes with this cluster's roster. The nodes
        have the same API key."""
        nodes = list(filter(None, nodes))
        keys = [node.api_key_file for node in nodes if node.api_key_file]
        return ["--config", self.client_config,
                *[option for node in nodes for option in ("--node", node.http)],
                *(["--api-key-file", keys[0]] if keys else [])]
