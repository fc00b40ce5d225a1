"""tools/paper/run --questions, with mock providers."""

import json
import os
import pty
import signal
import subprocess
import sys
import unittest
from xml.etree import ElementTree

from fake_model import ANSWER, JUDGE, FakeModel, verdict
from programs import PATIENCE_SECONDS, ROOT, decentctl_json, program
from test_paper_council import processes_in
from up_home import Home

OPTIONS = ["Mars", "Venus", "Saturn", "Earth"]
# The first worker is right in three questions, and the second one in the last.
QUESTIONS = [
    {"question": f"Which planet is number {i}?", "options": OPTIONS, "answer": key}
    for i, key in enumerate("BBBC")
]
ANSWERS = "It takes 225 days, größer. The answer is (B).", "The answer is (C)."
MODELS = ["openai/gpt-6.1-sol", "anthropic/claude-sonnet-5-5"]
EVALUATORS = ["--evaluator", "gemini/gemini-pro-latest", "--evaluator", "openai/gpt-6-luna"]
POINTS = {"(B)": [20, 19, 18, 17, 16, 20], "(C)": [9, 8, 7, 6, 5, 4], "(A)": [1, 2, 3, 4, 5, 0]}


class Judges(FakeModel):
    """They always prefer B, and give each criterion another score."""

    def verdict_of(self, node, schema, prompt):
        def points(text):
            return next(row for letter, row in POINTS.items() if letter in text + "(A)")

        reply = verdict(schema, prompt, points)
        return {name: row if isinstance(row[0], str) else row[0] for name, row in reply.items()}


class RealModels(unittest.TestCase):
    def setUp(self):
        self.home = Home(self, models=Judges)
        self.home.use_gemini()
        self.servers = self.home.servers
        for node, answer in enumerate(ANSWERS):
            self.servers[node].answer_with(node, answer)
        self.out, programs = self.home.path / "out", self.home.path / "bin"
        self.addCleanup(self.home.run, "down", "--dir", self.out / "council", expect=None)
        programs.mkdir()
        for name in "decentd", "decentctl":
            (programs / name).symlink_to(program(name))
        self.questions = self.home.path / "questions.jsonl"
        self.questions.write_text("".join(json.dumps(one) + "\n" for one in QUESTIONS))
        self.command = [sys.executable, "-B", ROOT / "tools/paper/run", *MODELS, *EVALUATORS]
        self.command += ["--bin", programs, "--out", self.out, "--questions", self.questions]
        self.command += [f"--port-base={self.home.base}"]

    def start(self, *options, stdin=subprocess.DEVNULL):
        run = subprocess.Popen(
            [*self.command, *options],
            env=self.home.variables,
            stdin=stdin,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )
        self.addCleanup(run.kill)
        return run

    def finish(self, run, expect=0):
        output, _ = run.communicate(timeout=3 * PATIENCE_SECONDS)
        self.assertEqual(run.returncode, expect, output)
        self.assertNotIn("Traceback", output)
        self.assertEqual(processes_in(self.out), [])
        return output

    def run_paper(self, *options, expect=0):
        return self.finish(self.start(*options), expect)

    def results(self):
        return json.loads((self.out / "results.json").read_text())

    def calls(self):
        return sum(len(server.requests) for server in self.servers)

    def test_the_run_needs_consent_and_pays_each_round_once(self):
        self.assertRegex(self.run_paper(expect=1), r"16 model calls.* [0-9.]+ USD")
        self.assertEqual(self.calls(), 0)
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        os.write(keyboard, b"y\n")
        self.finish(self.start(stdin=terminal))
        self.assertEqual(self.calls(), 4 * 4 + 2)
        results = self.results()
        figure_6, table = results["figure_6"], results["table_1"]
        self.assertEqual((figure_6["council"]["value"], figure_6["guessing"]), (0.75, 0.25))
        self.assertEqual(figure_6["leaders"]["majority quorum"]["accuracy"]["value"], 0.25)
        self.assertEqual(list(table["sheets"].values()), [[one[:5] for one in POINTS.values()]] * 2)
        self.assertEqual((table["line"], table["right"], table["scores"]), (1, [0], [90, 35, 15]))
        self.assertEqual(len(results["figure_8"]), 3)
        self.assertGreater(results["figure_8"][2][1][2], 15)  # the colluders raise this score
        self.assertEqual(len(ElementTree.parse(self.out / "paper.svg").findall("{*}g")), 3)
        (proof,) = self.out.glob("proofs/table1-*.proof")
        judged = decentctl_json("verify", proof, "--roster", self.out / "council/nodes/roster.yaml")
        self.assertRegex(judged["candidates"][2]["content"], r"(?s)Acme.*226 days, größer.*\(A\)")
        self.assertEqual(len(list(self.out.glob("proofs/*.bundle"))), 4)
        self.assertEqual(list(self.home.path.glob(".*")), [])  # the user's council and state

        self.run_paper()  # needs no consent
        self.assertEqual((self.calls(), self.results()["table_1"]), (18, table))
        self.run_paper("--yes", "--evaluator", "openai/gpt-6.1-sol", expect=1)
        self.assertEqual(self.calls(), 18)

    def test_a_failing_provider(self):
        self.servers[2].fail(2, JUDGE, message="no such model")
        self.assertIn("no such model", self.run_paper("--yes", expect=1))
        self.assertEqual(len(list(self.out.glob("proofs/*.query"))), 1)
        self.servers[2].recover()
        self.run_paper("--yes", "--limit=2")
        results = self.results()
        self.assertEqual(results["figure_6"]["council"]["questions"], 2)
        self.assertEqual(len(results["table_1"]["sheets"]), 2)

    def test_a_continued_run_stops_at_a_failing_provider(self):
        self.run_paper("--yes", "--limit=2")
        self.servers[1].fail(1, ANSWER, "Incorrect API key provided", 401)
        self.assertIn("Incorrect API key", self.run_paper("--yes", expect=1))
        self.assertEqual(len(list(self.out.glob("proofs/*.query"))), 3)
        self.servers[1].recover()
        self.run_paper("--yes", "--retry-failed")
        report = json.loads((self.out / "evaluation.json").read_text())
        self.assertEqual([one["answers"] for one in report["members"]], [4, 4])

    def test_a_spent_budget(self):
        for server in self.servers:
            server.prompt_tokens = lambda _: 100_000
        self.run_paper("--yes", "--budget=0.3", expect=1)
        self.assertEqual((self.results()["figure_6"]["council"]["questions"], self.calls()), (1, 4))
        each = json.loads((self.out / "evaluation.json").read_text())["spent"]["cost_usd"]
        self.run_paper("--yes", f"--budget={5.2 * each}", expect=1)
        self.assertEqual((list(self.results()), self.calls()), (["figure_6"], 16))

    def test_the_run_continues_after_ctrl_c(self):
        options = "--yes", "--concurrency=1"

        def hold_second_question(node, kind, *_):
            if self.servers[1].requests.count((1, ANSWER)) == 2:
                self.servers[1].hold(node, kind)

        self.servers[1].observe = hold_second_question
        run = self.start(*options)
        self.servers[2].wait_for_requests(1)
        self.servers[1].wait_for_held(1, ANSWER)
        os.killpg(run.pid, signal.SIGINT)
        self.finish(run, expect=130)
        self.assertEqual(len(list(self.out.glob("proofs/*.bundle"))), 1)
        self.servers[1].release()
        self.run_paper(*options)
        self.assertEqual(self.results()["figure_6"]["council"]["value"], 0.75)
        self.assertEqual(self.servers[2].requests.count((2, JUDGE)), 4 + 1)

    def test_an_interrupted_table_counts_against_the_budget(self):
        for server in self.servers:
            server.prompt_tokens = lambda _: 100_000
        options = "--yes", "--limit=1"
        self.run_paper(*options, "--budget=0.3", expect=1)
        each = json.loads((self.out / "evaluation.json").read_text())["spent"]["cost_usd"]
        for_one_table = f"--budget={2.6 * each}"
        self.servers[2].hold(2, JUDGE)
        run = self.start(*options, for_one_table)
        self.servers[2].wait_for_held(2, JUDGE)
        os.killpg(run.pid, signal.SIGINT)
        self.finish(run, expect=130)
        self.servers[2].release()
        calls = self.calls()
        self.run_paper(*options, for_one_table, expect=1)
        self.assertEqual((list(self.results()), self.calls()), (["figure_6"], calls))
        self.run_paper(*options, f"--budget={4.1 * each}")
        self.assertEqual(len(self.results()["table_1"]["sheets"]), 2)

    def test_bad_input_starts_no_council(self):
        self.run_paper("--budget=0", expect=2)
        self.run_paper("--only-table", expect=2)
        self.questions.write_text('{"question": "Why?"}\n')
        self.run_paper("--yes", expect=1)
        self.assertFalse(self.out.exists())


if __name__ == "__main__":
    unittest.main()
