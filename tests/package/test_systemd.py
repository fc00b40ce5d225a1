"""The installed service with a real systemd."""

import unittest

from machine import Machine, why_no_machine
from packages import HIGHER, build
from programs import wait_until
from test_package import CONFIG, DATA, ask, http, rounds, set_up_council_of_one, use_http

BACKUPS = "/var/backups/decentd"
# Prints the writable directories of the upper three levels.
PROBE = """find / -maxdepth 3 -type d -not -path '/proc*' -not -path '/dev*' 2>/dev/null |
while read directory; do
  touch "$directory/probe" 2>/dev/null && rm "$directory/probe" && echo "$directory"
done; true"""
# Replaces the longer times of the unit. A slow disk does not cause a timeout of 15 s.
SHORT = "[Service]\nWatchdogSec=15s\nTimeoutAbortSec=1s\nRestartSec=100ms\n"
_DROP_IN = "/etc/systemd/system/decentd.service.d"


@unittest.skipIf(why_no_machine(), why_no_machine())
class Systemd(unittest.TestCase):
    """All tests share one machine with one node. The test of the upgrade and the removal is the
    last one by its name."""

    @classmethod
    def setUpClass(cls):
        cls.machine = cls.enterClassContext(Machine(build()))
        set_up_council_of_one(cls.machine)

    def setUp(self):
        self.machine.run("systemctl", "stop", "decentd")
        self.machine.run("rm", "-rf", _DROP_IN)
        self.machine.run("systemctl", "daemon-reload")
        self.machine.run("systemctl", "reset-failed")

    def shown(self, key):
        return self.machine.read("systemctl", "show", "--value", "--property", key, "decentd")

    def journal(self):
        self.machine.run("journalctl", "--sync")
        return self.machine.read("journalctl", "--unit", "decentd", "--no-pager", "--output", "cat")

    def start(self, expect=0):
        """Returns when the service is active, which means that the node has sent READY=1."""
        self.machine.run("systemctl", "enable", "--now", "decentd", expect=expect)

    def kill(self, signal):
        self.machine.run("systemctl", "kill", "--kill-whom=main", f"--signal={signal}", "decentd")

    def with_short_times(self):
        self.machine.run("mkdir", "-p", _DROP_IN)
        self.machine.file(f"{_DROP_IN}/short.conf", "root").write_text(SHORT)
        self.machine.run("systemctl", "daemon-reload")

    def wait_restarted(self):
        wait_until(lambda: self.shown("NRestarts") != "0" and self.shown("SubState") == "running",
                   "systemd restarts the node", explain=self.journal)

    def test_a_crashed_node_is_restarted(self):
        self.with_short_times()
        self.start()
        self.kill("SIGKILL")
        self.wait_restarted()
        ask(self.machine)

    def test_a_hanging_node_is_restarted_and_loses_nothing(self):
        self.with_short_times()
        self.start()
        ask(self.machine)
        before, pid = rounds(self.machine), self.shown("MainPID")
        self.kill("SIGSTOP")
        self.wait_restarted()
        self.assertIn("Watchdog timeout", self.journal())
        self.assertNotEqual(self.shown("MainPID"), pid)
        self.assertEqual(rounds(self.machine), before)
        ask(self.machine)

    def test_a_misconfigured_node_is_not_restarted(self):
        self.with_short_times()
        self.machine.run("mv", f"{CONFIG}/roster.yaml", "/root")
        self.addCleanup(self.machine.run, "mv", "/root/roster.yaml", CONFIG)
        self.start(expect=1)
        self.assertEqual((self.shown("ActiveState"), self.shown("ExecMainStatus"),
                          self.shown("NRestarts")), ("failed", "78", "0"))

    def test_a_node_can_write_only_to_its_own_directories(self):
        self.start()
        pid = self.shown("MainPID")
        status = dict(line.split(":\t", 1) for line in self.machine.read(
            "cat", f"/proc/{pid}/status").splitlines() if ":\t" in line)
        self.assertEqual((int(status["CapEff"], 16), status["NoNewPrivs"], status["Seccomp"]),
                         (0, "1", "2"))
        # As root, because read-only mounts must prevent it, not the owners of files.
        writable = self.machine.read("nsenter", "--mount", f"--target={pid}", "sh", "-c", PROBE)
        self.assertEqual(set(writable.split()), {CONFIG, DATA, BACKUPS, "/tmp", "/var/tmp"})

        ask(self.machine)
        backup = ("decentctl", "backup", "--dir", CONFIG, "--out")
        self.machine.run(*backup, f"{BACKUPS}/one")
        self.assertTrue(self.machine.has(f"{BACKUPS}/one/CURRENT"))
        self.machine.run(*backup, "/srv/two", expect=1)

    def test_a_node_starts_answers_and_stops(self):
        self.start()
        self.assertTrue(self.shown("StatusText"))
        ask(self.machine)
        use_http(self.machine)
        self.machine.run("systemctl", "stop", "decentd")
        self.assertEqual((self.shown("Result"), self.shown("ExecMainStatus")), ("success", "0"))
        self.assertEqual(self.shown("NRestarts"), "0")

    def test_only_root_and_the_service_user_need_no_key(self):
        self.start()
        for user, status in ("root", 200), ("decentd", 200), ("4321", 401), ("nobody", 401):
            self.assertEqual(http(self.machine, "GET /v1/rounds", user=user)[0], status, user)

    def test_a_reload_applies_a_limit_and_rejects_a_wrong_file(self):
        self.start()
        pid, config = self.shown("MainPID"), f"{CONFIG}/node.yaml"
        self.machine.run("cp", config, "/root/node.yaml")
        self.addCleanup(self.machine.run, "cp", "/root/node.yaml", config)
        request = "POST /v1/rounds", "x" * 2000
        self.assertEqual(http(self.machine, *request)[0], 400)
        for setting, status in ("max_body_bytes: 1024", 0), ("mistyped: 1", 1):
            self.machine.run("sed", "-i", f"s/^http:.*/&\\n  {setting}/", config)
            self.machine.run("systemctl", "reload", "decentd", expect=status)
            self.assertEqual(http(self.machine, *request)[0], 413)
        wait_until(lambda: "mistyped" in self.journal(), "the cause is in the journal")
        self.assertEqual((self.shown("MainPID"), self.shown("ActiveState")), (pid, "active"))

    def test_upgrade_restarts_a_running_node_and_removal_stops_it(self):
        self.start()
        ask(self.machine)
        before, old = rounds(self.machine), self.shown("MainPID")
        self.machine.install(build(HIGHER))
        self.assertEqual(self.shown("ActiveState"), "active")
        pid = self.shown("MainPID")
        self.assertNotEqual(pid, old)
        self.assertEqual(rounds(self.machine), before)
        self.machine.run("apt-get", "-q", "-y", "remove", "decentd")
        self.assertFalse(self.machine.has(f"/proc/{pid}"))


if __name__ == "__main__":
    unittest.main()
