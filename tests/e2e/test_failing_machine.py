"""The files and descriptors of a node are missing, empty or blocked."""

import contextlib
import os
import re
import shutil
import subprocess
import unittest

from cluster import Cluster
from fake_model import ANSWER, FakeModel
from programs import decentctl, decentctl_json, program, wait_until


class FailingMachine(unittest.TestCase):
    def setUp(self):
        self.models = self.enterContext(FakeModel())
        self.cluster = self.enterContext(Cluster(self.models, n=1))
        (self.node,) = self.cluster.nodes

    def database(self):
        return next(self.node.directory.rglob("IN_USE_BY")).parent

    def test_a_full_pipe_costs_only_log_lines(self):
        reader, writer = os.pipe2(os.O_NONBLOCK)
        self.addCleanup(os.close, reader)
        with contextlib.suppress(BlockingIOError):
            while True:
                os.write(writer, b"\n" * 4096)
        os.set_blocking(writer, True)
        self.node.process = subprocess.Popen(
            [program("decentd"), "--config", self.node.directory / "node.yaml"], stderr=writer
        )
        os.close(writer)
        self.node.wait_status()
        self.assertEqual(self.cluster.ask("Why?")["winner"], "alice")
        self.models.fail(0, ANSWER, "a line that is dropped")
        self.cluster.ask("Why?", expect=2)
        os.read(reader, 1 << 20)
        self.models.fail(0, ANSWER, "left\u202e\x9bright")
        self.cluster.ask("Why?", expect=2)
        self.node.stop()
        log = os.read(reader, 1 << 20).decode()
        self.assertGreater(int(re.search(r"dropped lines: (\d+)", log)[1]), 0)
        self.assertRegex(log, "left +right")

    def check_stops_voting(self, damage):
        self.cluster.start()
        damage(self.database())
        self.cluster.ask_in_background("Why?")
        wait_until(lambda: self.node.get("/readyz")[0] == 503, "the node is not ready")
        self.assertFalse(self.node.status()["voting"])

    def test_a_deleted_directory_stops_the_votes(self):
        self.check_stops_voting(shutil.rmtree)

    def test_a_deleted_write_ahead_log_stops_the_votes(self):
        self.check_stops_voting(lambda database: [log.unlink() for log in database.glob("*.log")])

    def test_a_directory_that_a_copy_replaced_stops_the_votes(self):
        self.check_stops_voting(
            lambda database: shutil.copytree(
                database.rename(f"{database}.old"),
                database,
                ignore=shutil.ignore_patterns("*.sock"),
            )
        )

    def test_the_advice_for_a_lost_file_keeps_the_rounds(self):
        self.cluster.start()
        self.cluster.ask("Why?")
        self.node.stop()
        for damage in (
            lambda: (self.database() / "CURRENT").unlink(),
            lambda: (self.database() / "CURRENT").write_text(""),
            lambda: [path.unlink() for path in self.database().glob("MANIFEST-*")],
        ):
            damage()
            self.node.log.unlink()
            self.node.start()
            self.assertNotEqual(self.node.wait_ended(), 0)
            self.assertIn("db repair", self.node.log_text())
            decentctl("db", "repair", "--yes", "--dir", self.node.directory)
            self.assertEqual(
                decentctl_json("db", "check", "--dir", self.node.directory)["rounds"], 1
            )


if __name__ == "__main__":
    unittest.main()
