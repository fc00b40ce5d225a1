"""An operator's mistake or misfortune loses no data, and the messages name its cause."""

import hashlib
import json
import os
import resource
import shlex
import shutil
import subprocess
import time
import unittest

from cluster import Cluster
from exit_statuses import CONFIGURATION, ERROR, REFUSED
from fake_model import ANSWER, FakeModel
from faked_clock import FakedClock, why_no_clock
from http_cluster import HttpCluster
from node import Node
from ports import free_ports
from programs import decentctl, decentctl_json, has_sanitizer, program, wait_until
from team_keys import KeyClient, access
from terminal import on_terminal
from up_home import THREE, Home

MAINTENANCE_SECONDS = 2.5  # a node confirms its time, and then deletes, within two ticks
NOBODY = 65534


def may_mount():
    command = ["unshare", "-rm", "mount", "--bind", __file__, __file__]
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


class Council(unittest.TestCase):
    def create(self, kind=Cluster, **how):
        self.models = self.enterContext(FakeModel())
        self.cluster = self.enterContext(kind(self.models, **how))
        return self.cluster.nodes

    def decentd(self, node, *words):
        command = [program("decentd"), "--config", node.directory / "node.yaml", *words]
        return subprocess.run(command, capture_output=True, text=True, check=False, timeout=60)

    def findings(self, node):
        report = decentctl_json("doctor", "--dir", node.directory, expect=None)
        return [one for one in report["findings"] if one["state"] in ("warning", "FAILURE")]


@unittest.skipIf(why_no_clock(), why_no_clock())
class WrongClock(Council):
    def test_rounds_are_deleted_only_at_a_time_that_the_peers_confirm(self):
        *others, dave = nodes = self.create()
        clocks = [FakedClock(node) for node in nodes]
        for node in nodes:
            node.configure(retention={"age": "30d"})
        self.cluster.start()
        self.cluster.wait_decided(self.cluster.ask("Why?")["round_id"])
        for node in nodes:
            node.kill()

        # Dave is alone, then beside one peer with the same wrong clock, and then contradicted.
        for clock in clocks[2:]:
            clock.jump("+400d")
        for started in [dave], others[2:], others[:2]:
            self.cluster.start(started)
            time.sleep(MAINTENANCE_SECONDS)
            self.assertEqual(len(self.cluster.rounds(dave)), 1)

        # Alice has only a link with carol, through whom she reaches the others.
        for node, clock in zip(nodes, clocks, strict=True):
            node.kill()
            clock.jump("+31d")
        alice, bob, _, _ = nodes
        for node, hidden in (alice, [bob, dave]), (bob, [alice]), (dave, [alice]):
            roster = node.directory / "roster.yaml"
            for peer in hidden:
                closed = f"127.0.0.1:{free_ports(1)[0]}"
                roster.write_text(roster.read_text().replace(peer.address, closed))
        for node in nodes:
            node.start()
        wait_until(lambda: not any(map(self.cluster.rounds, nodes)), "retention has run")


class Links(Council):
    def test_both_copies_of_a_node_and_its_peer_name_the_second_daemon(self):
        alice, bob = self.create(n=2)
        self.cluster.start()
        for _ in range(4):
            bob.kill()
            self.cluster.start([bob])
        self.assertNotIn("second daemon", alice.log_text())
        bob.stop()
        copy = Node(bob.index, self.cluster.directory / "copy", *free_ports(2))
        shutil.copytree(bob.directory, copy.directory, ignore=shutil.ignore_patterns("*.sock*"))
        copy.configure(peers={"listen": copy.listen}, http={"listen": copy.http})
        bob.start()
        copy.start()
        self.addCleanup(copy.kill)
        for node in alice, bob, copy:
            wait_until(lambda node=node: "second daemon" in node.log_text(), "the log has it")
            status = decentctl_json("status", *self.cluster.at(node))["nodes"][0]
            self.assertRegex(status["link_problems"][0]["problem"], "^second daemon: .*key of bob")
            self.assertIn("second daemon", [one["subject"] for one in self.findings(node)])
            self.assertIn("two daemons", self.decentd(node, "--health").stderr)

    def test_peers_shows_the_whole_cause_of_a_failed_lookup(self):
        alice, bob = self.create(n=2)
        roster, name = alice.directory / "roster.yaml", "a-long-name-of-a-machine.invalid"
        roster.write_text(roster.read_text().replace(bob.address, f"{name}:7400"))
        alice.start()
        detail = wait_until(lambda: self.cluster.peers(alice)["bob"]["detail"], "a failed lookup")
        self.assertRegex(detail, "/etc/(resolv.conf|hosts)$")
        words = "peers", *map(str, self.cluster.at(alice))
        piped = decentctl(*words)
        shown = on_terminal([program("decentctl"), *words], os.environ, alice.directory)
        for text in piped.stdout, shown.raw:
            self.assertIn(detail, " ".join(text.split()))


class Keys(Council):
    def test_the_operator_ends_the_round_of_a_removed_key(self):
        (node,) = self.create(HttpCluster, n=1)
        self.cluster.start()
        leaked, other = (KeyClient.add(node, name) for name in ("leaked", "other"))
        self.models.hold(0, ANSWER)
        stolen, honest = (one.begin(one.key)["id"] for one in (leaked, other))
        self.models.wait_for_held(0, ANSWER)
        told = access(node, "rm", "leaked").stderr
        self.assertNotIn(honest[:12], told)
        remote = "rounds", "cancel", stolen, *self.cluster.at(node)
        decentctl(*remote, expect=REFUSED)
        (advised,) = [line for line in told.splitlines() if "decentctl rounds cancel" in line]
        ended = decentctl_json(*shlex.split(advised.partition("run: decentctl")[2]))
        self.assertEqual((ended["id"], ended["cancelled"]), (stolen, True))
        self.assertFalse(other.call("GET", f"/v1/rounds/{honest}")[2]["cancelled"])

    def test_a_new_key_is_explained(self):
        (node,) = self.create(n=1)
        added = access(node, "add", "dana", "--expires", "3m", "--max-cost-usd-per-day", "2")
        self.assertRegex(added.stdout, r"^sk-decent-\w+\n$")
        self.assertRegex(added.stderr, r"(?s)3 minutes.*\$2\.00.*warning: .*fake-0")
        changed = access(node, "set", "dana", "--expires", "90d", "--max-tokens-per-day", "5")
        self.assertRegex(changed.stderr, r"(?s)90 days.*\$2\.00.*5 tokens")
        self.assertNotIn("warning", changed.stderr)
        config = node.directory / "node.yaml"
        priced = "model: fake-0\n    prices: {prompt: 0, completion: 0}"
        config.write_text(config.read_text().replace("model: fake-0", priced))
        self.assertNotIn("warning", access(node, "add", "e", "--max-cost-usd-per-day", "2").stderr)

    def test_a_file_of_keys_never_becomes_too_large_to_read(self):
        (node,) = self.create(n=1)
        access(node, "add", "dana")
        file, out = node.directory / "access.keys", node.directory / "erin.key"
        full = file.read_text().ljust(2**20 - 1, "#") + "\n"
        file.write_text(full)
        access(node, "add", "erin", "--out", out, expect=CONFIGURATION)
        access(node, "set", "dana", "--expires", "1d", expect=CONFIGURATION)
        self.assertEqual((file.read_text() == full, out.exists()), (True, False))
        access(node, "rm", "dana")

    def test_a_reload_names_the_restart_for_keys_in_the_environment(self):
        (node,) = self.create(n=1)
        node.configure(http={"api_keys_env": "THE_KEYS"})
        node.daemon_environment = {"THE_KEYS": hashlib.sha256(b"old").hexdigest()}
        node.start()
        wait_until(lambda: "ready:" in node.log_text(), "the node runs")
        reloaded = self.decentd(node, "--reload")
        self.assertEqual(reloaded.returncode, 0)
        self.assertRegex(reloaded.stderr, "THE_KEYS.*restart")
        wait_until(lambda: "THE_KEYS" in node.log_text(), "the log names the variable")

    def test_a_comment_of_dot_env_is_no_key(self):
        home = Home(self)
        for value in "# at least 16 letters", " #sixteen_letters_here", "k" * 20 + "\t# mine":
            done = home.run("setup-containers", COUNCIL_API_KEY=value, expect=CONFIGURATION)
            self.assertIn("COUNCIL_API_KEY", done.stderr)
            self.assertNotIn(value.strip(), done.stderr)

    def test_a_variable_of_a_model_in_lower_case_leads_to_its_name(self):
        names = "openai_base_url", "openai_api_key", "Ollama_Host", "decentd_api_key_2"
        variables = dict.fromkeys(names, "x") | {"COUNCIL_API_KEY": "# ends the command early"}
        done = Home(self).run("setup-containers", **variables, expect=CONFIGURATION)
        for name in names:
            self.assertRegex(done.stderr, f"warning: .*{name}.*{name.upper()}")
        self.assertEqual(done.stderr.count("warning:"), len(names))


class Machine(Council):
    @unittest.skipIf(not may_mount(), "this test needs the right to mount a file")
    def test_a_file_that_is_mounted_by_itself(self):
        (node,) = self.create(n=1)
        access(node, "add", "dana")
        file = node.directory / "access.keys"
        before = file.read_text()
        mount = ["unshare", "-rm", "sh", "-c", 'mount --bind "$0" "$0" && exec "$@"', file]
        command = [*mount, program("decentctl"), "access", "rm", "dana", "--dir", node.directory]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("mount its folder", done.stderr)
        self.assertEqual(file.read_text(), before)

    @unittest.skipIf(os.geteuid() != 0, "only root can run a node as another user")
    def test_files_that_root_has_created(self):
        (node,) = self.create(n=1)
        self.cluster.start()
        node.stop()
        self.cluster.directory.chmod(0o755)
        node.launcher = ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups"]
        node.daemon = shutil.copy(program("decentd"), self.cluster.directory)
        subprocess.run(["chown", "-R", str(NOBODY), node.directory], check=True)
        os.chown(node.data / "CURRENT", 0, 0)
        (node.data / "CURRENT").chmod(0o600)
        node.start()
        self.assertEqual(node.wait_ended(), ERROR)
        remedy = f"chown -R {NOBODY} {node.data}"
        self.assertIn(remedy, node.log_text())
        self.assertIn(remedy, json.dumps(self.findings(node)))
        subprocess.run(remedy.split(), check=True)
        self.cluster.start()
        self.assertNotIn("chown", json.dumps(self.findings(node)))

    @unittest.skipIf(has_sanitizer(program("decentd")), "a sanitizer needs all virtual memory")
    def test_too_few_threads(self):
        (node,) = self.create(n=1)
        # Unlike RLIMIT_NPROC, these limits also apply to root.
        node.daemon_limits = {resource.RLIMIT_STACK: (2**28,) * 2, resource.RLIMIT_AS: (2**31,) * 2}
        node.start()
        self.assertEqual(node.wait_ended(), ERROR)
        self.assertIn("TasksMax", node.log_text())


class Rosters(Council):
    def test_a_waiting_proposal_has_a_log_line_and_a_metric(self):
        alice, bob, *_ = self.create()
        self.cluster.start()

        def wait_for_metric(value):
            line = f"\ndecentd_roster_proposals_waiting {value}\n".encode()
            wait_until(lambda: line in bob.get("/metrics")[1], f"the metric is {value}")

        wait_for_metric(0)
        decentctl("roster", "propose", "--remove", "dave", "--dir", alice.directory)
        wait_for_metric(1)
        (proposal,) = bob.read("/v1/roster/proposals")["data"]
        decentctl("roster", "approve", proposal["id"], "--dir", bob.directory)
        wait_for_metric(0)
        wait_until(lambda: "approved roster" in bob.log_text(), "the log has the approval")
        self.assertEqual(bob.log_text().count(f"{proposal['id']} for epoch 2 waits"), 1)

    def test_rounds_and_costs_of_earlier_models_count(self):
        home = Home(self)
        home.up(*THREE[:2])
        home.ask("--wait-for-all")
        home.up(THREE[0], THREE[2])
        home.ask("--wait-for-all")

        def stored():
            return home.json("status")["nodes"][0]["rounds_stored"]

        wait_until(lambda: stored() == 2, "both rosters count")
        home.run("down")
        home.up()
        self.assertEqual(stored(), 2)
        shown = on_terminal([home.decentctl, "usage"], home.variables, home.path).raw
        for model in "fake-0", "fake-1", "fake-2":
            self.assertIn(model, shown)

    def test_up_restarts_the_nodes_only_for_another_path(self):
        home = Home(self)
        home.up(THREE[0])
        first = home.daemons()
        home.up(THREE[0])
        self.assertEqual(home.daemons(), first)
        home.up(THREE[0], PATH="/usr/bin:/bin:/of/cron")
        self.assertTrue(home.daemons().isdisjoint(first))
        home.ask()


if __name__ == "__main__":
    unittest.main()
