"""tools/paper/run repeats the paper's experiments. test_paper_council has the cheap cases."""

import json
import os
import pathlib
import signal
import subprocess
import tempfile
import unittest
from xml.etree import ElementTree

from programs import DEAD_PROXY, ROOT, decentctl_json, program, wait_until
from test_paper_council import processes_in, scores, scores_without_nodes


class PaperCommand(unittest.TestCase):
    def setUp(self):
        self.out = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.temporary = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        programs = self.out / "bin"
        programs.mkdir()
        for name in "decentd", "decentctl":
            (programs / name).symlink_to(program(name))
        self.command = [ROOT / "tools/paper/run", "--bin", programs, "--out", self.out]
        self.variables = {**os.environ, **DEAD_PROXY, "TMPDIR": str(self.temporary)}

    def results(self, *options):
        subprocess.run([*self.command, *options], env=self.variables, check=True)
        self.assertEqual((processes_in(self.temporary), list(self.temporary.iterdir())), ([], []))
        return json.loads((self.out / "results.json").read_text())

    def test_the_whole_run(self):
        results = self.results()
        table = results["table_1"]
        self.assertEqual(table["order"], [7, 1, 6, 8, 2, 3, 0, 5, 4, 9])  # as PAPER.md reports
        expected = scores_without_nodes(scores.split(scores.read_totals(scores.PAPER_TABLE)))
        self.assertEqual(table["scores"], [round(one, 1) for one in expected])
        self.assertNotEqual(table["scores"], table["plain_medians"])
        self.assertEqual((len(table["digests"]), len(set(table["digests"].values()))), (19, 1))
        proof = self.out / "table1.proof", "--roster", self.out / "table1.yaml"
        agents = decentctl_json("verify", *proof)["agents"]
        ranks = {one["agent"]: one["answer"]["rank"] for one in agents if one["answer"]}
        self.assertEqual(sorted(ranks, key=ranks.get), [f"w{i}" for i in table["order"]])
        timeouts = [(seconds - 6) // 30 for seconds in results["figure_7"]]  # two calls need 6 s
        self.assertEqual(timeouts, [0, 1, 1, 1])
        right = [order[0] in (1, 2, 3, 6, 7) for order, _ in results["figure_8"]]
        self.assertEqual(right, [True] * 8 + [False])
        self.assertEqual(results["figure_8"][1][1], table["scores"])
        self.assertEqual(len(ElementTree.parse(self.out / "paper.svg").findall("{*}g")), 4)
        for name, first_win in ("best_target", 2), ("default_rule", 8):  # as PAPER.md reports
            winners = [order[0] for order, _ in results[name]["standings"]]
            self.assertEqual((results[name]["target"], winners.index(8)), (8, first_win))

    def test_one_changed_score_changes_the_winner(self):
        file = self.out / "scores.csv"
        file.write_text(scores.PAPER_TABLE.read_text().replace("o3,52,83,", "o3,52,100,"))
        table = self.results("--scores", file, "--only-table")["table_1"]
        self.assertEqual((table["order"][0], table["scores"][1]), (1, 93.9))

    def test_a_signal_ends_all_daemons(self):
        for number in signal.SIGINT, signal.SIGTERM, signal.SIGKILL:
            with self.subTest(number), subprocess.Popen(self.command, env=self.variables) as run:
                wait_until(lambda: len(processes_in(self.temporary)) > 2, "daemons run")
                run.send_signal(number)
                self.assertNotEqual(run.wait(), 0)
                if number != signal.SIGKILL:
                    self.assertEqual(list(self.temporary.iterdir()), [])
                wait_until(lambda: not processes_in(self.temporary), "the daemons end")


if __name__ == "__main__":
    unittest.main()
