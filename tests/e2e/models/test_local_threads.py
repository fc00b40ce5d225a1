"""The number of threads of the local model's server."""

import importlib
import os
import pathlib
import sys
import tempfile
import unittest
from unittest import mock

from programs import ROOT

sys.path.append(str(ROOT / "deploy" / "models"))
server = importlib.import_module("small_model_server")


class Threads(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_one_allowed_processor_gets_one_thread(self):
        allowed = os.sched_getaffinity(0)
        self.addCleanup(os.sched_setaffinity, 0, allowed)
        os.sched_setaffinity(0, {min(allowed)})
        with mock.patch("sys.argv", ["server", "--model", __file__, "--port", "1"]):
            self.assertEqual(server.arguments().threads, 1)

    def test_the_processors_of_one_core_count_once(self):
        for number, siblings in enumerate(["0,2", "1,3", "0,2", "1,3", "4"]):
            topology = self.folder / f"cpu{number}" / "topology"
            topology.mkdir(parents=True)
            (topology / "thread_siblings_list").write_text(siblings + "\n")
        for allowed, cores in (range(5), 3), ({0, 2}, 1), ({2, 3}, 2), ({8, 9}, 2):
            with mock.patch("os.sched_getaffinity", return_value=allowed):
                self.assertEqual(server.allowed_cores(self.folder), cores, allowed)

    def test_a_containers_quota_limits_them(self):
        self.enterContext(mock.patch.object(server, "allowed_cores", return_value=8))
        self.assertEqual(server.allowed_threads(self.folder), 8)
        for quota, threads in ("max", 8), (50_000, 1), (250_000, 2), (1_600_000, 8):
            (self.folder / "cpu.max").write_text(f"{quota} 100000\n")
            self.assertEqual(server.allowed_threads(self.folder), threads, quota)


if __name__ == "__main__":
    unittest.main()
