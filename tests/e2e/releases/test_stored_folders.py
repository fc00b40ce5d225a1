"""The paper's run and Compose's volumes of releases continue. Their programs are not needed."""

import json
import os
import select
import tarfile
import threading
import unittest

import stored_paper
import stored_volumes
from fake_model import ANSWER
from releases import WITH_ALLOWANCES, WITH_LIMITED_KEYS, WITH_VETO
from test_stored_team import restricted
from up_home import Home


class PapersRun(unittest.TestCase):
    release = WITH_VETO

    def test_it_keeps_its_rounds_its_table_and_its_spending(self):
        home = stored_paper.restore(self, self.release)
        out = home.path / "out"
        old = json.loads((out / "results.json").read_text())
        spent = json.loads((out / "evaluation.json").read_text())["spent"]["cost_usd"]
        proof = out / "proofs/figure8-1.proof", "--roster", out / "proofs/figure8.yaml"
        self.assertTrue(home.json("verify", *proof)["authenticated"])

        stored_paper.run(home, f"--limit={stored_paper.ASKED}")
        self.assertEqual(restricted(json.loads((out / "results.json").read_text()), old), old)
        # This budget would pay for a question, if the earlier ones did not count.
        stored_paper.run(home, "--yes", "--no-test", f"--budget={spent}", expect=1)
        self.assertEqual([server.requests for server in home.servers], [[]] * 3)

        stored_paper.run(home, "--yes", "--no-test", "--budget=50")
        remaining = stored_paper.QUESTIONS - stored_paper.ASKED
        self.assertEqual(home.servers[0].requests, [(0, ANSWER)] * remaining)


class Volumes(unittest.TestCase):
    release, outdated = WITH_VETO, [stored_volumes.OUTDATED]

    @unittest.skipUnless(stored_volumes.may_set_up(), "this test needs the right to mount a file")
    def test_setup_restarts_the_outdated_nodes_and_then_only_one_with_a_new_key(self):
        home, pipes, restarted = Home(self), {}, []
        with tarfile.open(stored_volumes.archive_of(self.release)) as archive:
            archive.extractall(home.path)
        for node in stored_volumes.NODES:
            volume = home.path / "nodes" / node
            os.mkfifo(volume / "restart.pipe")
            pipe = os.open(volume / "restart.pipe", os.O_RDWR)
            self.addCleanup(os.close, pipe)
            pipes[pipe] = volume
        has_ended = threading.Event()

        def restart_on_request():
            while not has_ended.is_set():
                for pipe in select.select(list(pipes), [], [], 0.05)[0]:
                    os.read(pipe, 1)
                    restarted.append(pipes[pipe].name)
                    stored_volumes.start(pipes[pipe])

        nodes = threading.Thread(target=restart_on_request)
        nodes.start()
        try:
            for key in {}, {"ANTHROPIC_API_KEY": "the-third-secret"}:
                settings = stored_volumes.SETTINGS | key
                stored_volumes.set_up(home, home.path, stored_volumes.MODELS, **settings)
        finally:
            has_ended.set()
            nodes.join()
        self.assertEqual(restarted, [*self.outdated, stored_volumes.OUTDATED])


class PapersRunWithAllowances(PapersRun):
    release = WITH_ALLOWANCES


class VolumesWithAllowances(Volumes):
    release, outdated = WITH_ALLOWANCES, stored_volumes.NODES  # each lacks peers.own


class PapersRunWithLimitedKeys(PapersRun):
    release = WITH_LIMITED_KEYS


class VolumesWithLimitedKeys(VolumesWithAllowances):
    release = WITH_LIMITED_KEYS


if __name__ == "__main__":
    unittest.main()
