"""The Debian package on a clean Debian: installation, upgrade, removal and purge."""

import json
import re
import subprocess
import unittest

from cluster import set_models
from machine import Machine, why_no_machine
from packages import HIGHER, build, changelog_version
from programs import ROOT, wait_until
from exit_statuses import OK, UNREACHABLE

CONFIG = "/etc/decentd"
DATA = "/var/lib/decentd"
CLIENT = ("--config", "/root/client/client.yaml")
SCRIPT = "/usr/share/decentd/examples/scripted.yaml"
HTTP = "127.0.0.1:8400"
QUESTION = "What is the capital of Australia?"


def set_up_council_of_one(machine):
    """Follows README.Debian, with a scripted model."""
    card = machine.read("decentctl", "init", "--dir", CONFIG, "--data", DATA, "--name", "alice",
                        "--address", "127.0.0.1:7400", user="decentd")
    set_models(machine.file(f"{CONFIG}/node.yaml", "decentd"),
               ["backend: scripted", f"file: {SCRIPT}"])
    machine.run("decentctl", "roster", "create", "--out", f"{CONFIG}/roster.yaml", card,
                user="decentd")
    machine.run("decentctl", "config", "check", "--dir", CONFIG, user="decentd")
    machine.run("decentctl", "client", "init", "--dir", "/root/client", "--node",
                "127.0.0.1:8400", "--roster", f"{CONFIG}/roster.yaml")


def ask(machine):
    """Asks, verifies the saved proof, and returns the round's id."""
    machine.run("rm", "-f", "/root/proof")
    asked = json.loads(machine.read("decentctl", "ask", QUESTION, "--save", "/root/proof", "--json",
                                    *CLIENT))
    assert "Canberra" in asked["answer"], asked
    machine.run("decentctl", "verify", "/root/proof", "--roster", f"{CONFIG}/roster.yaml")
    return asked["round_id"]


def http(machine, request, body="", user="root"):
    """Sends a request from inside the machine, which has no HTTP client. Returns the status and the
    whole reply."""
    text = (f"{request} HTTP/1.1\r\nHost: {HTTP}\r\nContent-Type: application/json\r\n"
            f"Content-Length: {len(body)}\r\n\r\n{body}")
    script = f"exec 3<>/dev/tcp/{HTTP.replace(':', '/')}; cat >&3; cat <&3"
    reply = machine.run("bash", "-c", script, text=text, user=user).stdout
    return int(reply.split()[1]), reply


def use_http(machine):
    """Checks OpenAI's API and the first page of the dashboard."""
    body = json.dumps({"model": "decent", "messages": [{"role": "user", "content": QUESTION}]})
    status, reply = http(machine, "POST /v1/chat/completions", body)
    assert status == 200 and "Canberra" in reply, reply
    status, reply = http(machine, "GET /")
    assert status == 200 and "text/html" in reply, reply


def rounds(machine):
    def listed():
        done = machine.run("decentctl", "rounds", "ls", "--json", *CLIENT, expect=None)
        assert done.returncode in (OK, UNREACHABLE), done.stderr  # UNREACHABLE: overloaded
        return done.stdout.strip()

    return wait_until(listed, "the node lists its rounds")


class Daemon:
    """Runs decentd as the package's user until the context ends, without systemd."""

    def __init__(self, machine):
        self._machine = machine

    def __enter__(self):
        self._machine.run(
            "sh", "-c", f"decentd --config {CONFIG}/node.yaml >/tmp/log 2>&1 & echo $! >/tmp/pid",
            user="decentd")
        self.wait_ready()

    def __exit__(self, *_):
        self._machine.run("sh", "-c", "kill $(cat /tmp/pid)")
        wait_until(lambda: self._machine.run("sh", "-c", "kill -0 $(cat /tmp/pid)",
                                             expect=None).returncode, "decentd ends")

    def wait_ready(self):
        health = ("decentd", "--config", f"{CONFIG}/node.yaml", "--health")
        wait_until(lambda: self._machine.run(*health, user="decentd", expect=None).returncode == 0,
                   "decentd is healthy",
                   explain=lambda: self._machine.run("cat", "/tmp/log", expect=None).stdout)


class Files(unittest.TestCase):
    """These tests need no machine."""

    def test_the_changelog_has_the_programs_version(self):
        (version,) = re.findall(r"project\(decentd VERSION (\S+)",
                                (ROOT / "CMakeLists.txt").read_text())
        self.assertEqual(changelog_version(), version)

    def test_its_build_dependencies_are_those_of_deps_sh(self):
        control = (ROOT / "debian" / "control").read_text()
        field = re.search(r"^Build-Depends:((?:.*\n)(?: .*\n)*)", control, re.MULTILINE).group(1)
        declared = {re.split(r"[ (]", entry.strip())[0] for entry in field.split(",")}
        listed = set(subprocess.run([ROOT / "deploy" / "deps.sh", "--list", "build", "package"],
                                    capture_output=True, text=True, check=True).stdout.split())
        # The first two are part of every Debian build. The others are for developers and tests.
        listed -= {"build-essential", "dpkg-dev", "debhelper", "ccache", "lintian", "mmdebstrap",
                   "python3-wheel"}
        self.assertEqual(declared - {"debhelper-compat"}, listed)


@unittest.skipIf(why_no_machine(), why_no_machine())
class Package(unittest.TestCase):
    def test_installation_and_purge_without_a_configuration(self):
        with Machine(build()) as machine:
            self.assertEqual(machine.read("decentd", "--version").split()[:2],
                             ["decentd", changelog_version()])
            for path in ("/usr/share/man/man1/decentd.1.gz", "/usr/share/man/man1/decentctl.1.gz",
                         "/usr/share/bash-completion/completions/decentctl", SCRIPT,
                         "/usr/share/zsh/vendor-completions/_decentctl",
                         "/usr/share/fish/vendor_completions.d/decentctl.fish",
                         "/usr/share/decentd/prompts/judge_all.txt",
                         "/usr/share/decentd/verify.html",
                         "/usr/share/decentd/monitoring/alerts.yaml",
                         "/usr/share/doc/decentd/CHANGELOG.md",
                         "/usr/share/doc/decentd/operate/SERVICE.md",
                         "/usr/share/doc/decentd/operate/OPERATIONS.md"):
                self.assertTrue(machine.has(path), path)
            self.assertIn("decentctl roster create", machine.read(
                "zcat", "/usr/share/man/man1/decentctl.1.gz"))
            for state, code, shown in ("is-enabled", 1, "disabled"), ("is-active", 3, "inactive"):
                self.assertEqual(machine.read("systemctl", state, "decentd", expect=code), shown)
            self.assertEqual(machine.read("stat", "-c", "%n %U %G %a", CONFIG, DATA),
                             f"{CONFIG} decentd decentd 750\n{DATA} decentd decentd 700")
            unit = machine.run("systemd-analyze", "verify", "--man=no", "decentd.service")
            self.assertEqual(unit.stdout + unit.stderr, "")
            machine.run("apt-get", "-q", "-y", "purge", "decentd")
            self.assertFalse(machine.has(CONFIG))
            self.assertFalse(machine.has(DATA))

    def test_keys_and_data_survive_until_their_deletion_is_requested(self):
        with Machine(build()) as machine:
            def keys_and_data():
                """Name, owner, mode and content of each file of the node."""
                return machine.read("sh", "-c", f"cd / && find {CONFIG} {DATA} -type f -exec "
                                    "stat -c '%n %U %a' {} + -exec sha256sum {} + | sort")

            set_up_council_of_one(machine)
            with Daemon(machine):
                round_id = ask(machine)
                before = rounds(machine)
            self.assertIn(round_id, before)
            self.assertTrue(machine.has(f"{CONFIG}/identity.binding"))
            self.assertEqual(machine.read("stat", "-c", "%U %a", f"{CONFIG}/identity.key"),
                             "decentd 600")
            self.assertEqual(machine.read("find", CONFIG, DATA, "-not", "-user", "decentd"), "")

            kept = keys_and_data()
            machine.install(build(HIGHER))
            version = machine.read("dpkg-query", "-W", "-f", "${Version}", "decentd")
            self.assertEqual(version, HIGHER)
            self.assertEqual(keys_and_data(), kept)
            with Daemon(machine):
                self.assertEqual(rounds(machine), before)
                ask(machine)
                after = rounds(machine)
            kept = keys_and_data()
            machine.run("apt-get", "-q", "-y", "remove", "decentd")
            self.assertFalse(machine.has("/usr/bin/decentd"))
            self.assertEqual(keys_and_data(), kept)
            machine.run("apt-get", "-q", "-y", "purge", "decentd")
            self.assertEqual(keys_and_data(), kept)
            self.assertIn("decentd", machine.read("getent", "passwd", "decentd"))

            machine.install(build(HIGHER))
            with Daemon(machine):
                self.assertEqual(rounds(machine), after)
                ask(machine)
            machine.run("debconf-set-selections", text="decentd decentd/purge-data boolean true\n")
            machine.run("apt-get", "-q", "-y", "remove", "decentd")
            self.assertTrue(machine.has(f"{CONFIG}/identity.key"))
            machine.run("apt-get", "-q", "-y", "purge", "decentd")
            self.assertFalse(machine.has(CONFIG))
            self.assertFalse(machine.has(DATA))


if __name__ == "__main__":
    unittest.main()
