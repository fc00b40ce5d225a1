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
ROUND = 4  # calls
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

    def make_calls_expensive(self):
        for server in self.servers:
            server.prompt_tokens = lambda _: 100_000

    def cost_of_a_question(self):
        report = json.loads((self.out / "evaluation.json").read_text())
        return report["spent"]["cost_usd"] / report["asked"]

    def test_the_run_needs_consent_and_pays_each_round_once(self):
        self.assertRegex(self.run_paper(expect=1), r"16 model calls.* [0-9.]+ USD")
        self.assertEqual(self.calls(), 0)
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        os.write(keyboard, b"y\n")
        self.finish(self.start(stdin=terminal))
        self.assertEqual(self.calls(), ROUND + 4 * ROUND + 2)  # the test, Figure 6, Table I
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
        self.assertEqual((self.calls(), self.results()["table_1"]), (22, table))
        self.run_paper("--yes", "--evaluator", "openai/gpt-6.1-sol", expect=1)
        self.assertEqual(self.calls(), 22)
        replay = [*self.command[:3], "--bin", self.home.path / "bin", "--out", self.out]
        self.assertEqual(subprocess.run(replay, capture_output=True, check=False).returncode, 1)

    def test_a_failing_provider(self):
        self.servers[2].fail(2, JUDGE, message="no such model")
        self.assertIn("no such model", self.run_paper("--yes", expect=1))
        self.assertEqual((self.calls(), list(self.out.glob("proofs/*.query"))), (ROUND, []))
        self.servers[2].recover()
        self.command[self.command.index("gemini/gemini-pro-latest")] = "gemini/gemini-flash-latest"
        self.run_paper("--yes", "--limit=2", "--instruction", "")
        results = self.results()
        self.assertEqual(results["figure_6"]["council"]["questions"], 2)
        self.assertEqual(len(results["table_1"]["sheets"]), 2)

    def test_missing_replies_are_no_success_and_a_retry_tests_the_models(self):
        self.servers[1].refuse(1, "number 3")
        self.run_paper("--yes", expect=1)
        self.assertEqual(list(self.results()), ["figure_6", "table_1", "figure_8"])
        self.assertTrue(self.results()["figure_6"]["lacks_replies"])
        self.servers[1].fail(1, ANSWER, "Incorrect API key provided", 401)
        self.assertIn("Incorrect API key", self.run_paper("--yes", "--retry-failed", expect=1))
        self.assertEqual(len(list(self.out.glob("proofs/*.query"))), 4)
        self.servers[1].reset()
        self.servers[1].answer_with(1, ANSWERS[1])
        self.run_paper("--yes", "--retry-failed")
        self.assertFalse(self.results()["figure_6"]["lacks_replies"])

    def test_a_spent_budget(self):
        self.make_calls_expensive()
        self.run_paper("--yes", "--budget=0.001", expect=1)
        self.assertEqual(self.calls(), 0)
        self.run_paper("--yes", "--no-test", "--budget=0.3", expect=1)
        self.assertEqual((self.results()["figure_6"]["council"]["questions"], self.calls()), (1, 4))
        self.run_paper("--yes", f"--budget={5.2 * self.cost_of_a_question()}", expect=1)
        self.assertEqual((list(self.results()), self.calls()), (["figure_6"], 5 * ROUND))

    def test_cheap_incomplete_rounds_do_not_mislead_the_budget(self):
        self.make_calls_expensive()
        self.servers[1].refuse(1, "planet")
        self.run_paper("--yes", "--no-test", "--limit=1", "--budget=0.3", expect=1)
        cheap = self.cost_of_a_question()  # two thirds of a whole round
        self.servers[1].reset()
        self.run_paper("--yes", f"--budget={5.7 * cheap}", expect=1)  # with a test of the models
        self.assertEqual(self.results()["figure_6"]["council"]["questions"], 3)

    def test_a_budget_needs_all_prices(self):
        self.command[self.command.index(MODELS[0])] = "openai/my-finetune"
        self.assertIn("alice", self.run_paper("--yes", "--budget=5", expect=1).splitlines()[-1])
        self.assertEqual(self.calls(), ROUND)
        self.command[self.command.index("openai/my-finetune")] = "ollama/fake-2"  # is free
        self.run_paper("--yes", "--budget=5", "--limit=1")

    def test_a_table_without_one_evaluator_is_no_success(self):
        self.command += ["--evaluator", "anthropic/claude-sonnet-5-5", "--yes", "--limit=1"]
        self.make_calls_expensive()
        self.run_paper("--no-test", "--budget=0.3", expect=1)
        self.servers[0].fail(0, JUDGE)
        self.run_paper(expect=1)
        self.assertEqual(len(self.results()["table_1"]["sheets"]), 2)
        self.servers[0].recover()
        (self.out / "models.json").unlink()
        self.run_paper("--retry-failed")
        self.assertEqual(len(self.results()["table_1"]["sheets"]), 3)

    def test_the_budget_includes_questions_that_were_edited(self):
        self.make_calls_expensive()
        self.run_paper("--yes", "--no-test", "--limit=2")
        budget, calls = 3.9 * self.cost_of_a_question(), self.calls()
        self.questions.write_text(self.questions.read_text().replace("planet", "Planet"))
        self.run_paper("--yes", "--no-test", f"--budget={budget}", expect=1)
        self.assertEqual(self.calls() - calls, ROUND)

    def test_a_failed_table_names_its_cause_and_counts_with_its_real_cost(self):
        self.make_calls_expensive()
        options = "--yes", "--no-test", "--limit=1"
        self.run_paper(*options, "--budget=0.3", expect=1)
        self.servers[0].fail(0, JUDGE, message="no such model")  # the cheap evaluator
        self.assertIn("no such model", self.run_paper(*options, expect=1))
        self.servers[0].recover()
        each, calls = self.cost_of_a_question(), self.calls()
        # The evaluators have a third of a question's cost, and Table I's estimate is a half.
        self.run_paper(*options, f"--budget={1.7 * each}", expect=1)
        self.assertEqual(self.calls(), calls)
        self.run_paper(*options, f"--budget={1.9 * each}")

    def test_table_1_follows_a_corrected_answer(self):
        self.questions.write_text(json.dumps(QUESTIONS[0] | {"answer": "D"}))
        self.run_paper("--yes", "--no-test")
        self.questions.write_text(json.dumps(QUESTIONS[0] | {"answer": "A"}))
        self.run_paper("--yes", "--no-test")
        self.assertEqual(self.calls(), ROUND + 2 + 2)
        (table,) = self.out.glob("proofs/table1-*.json")
        self.assertRegex(json.loads(table.read_text())["candidates"][2]["content"], r"\(B\)\.$")
        table.write_text("{")
        self.assertIn(table.name, self.run_paper("--yes", expect=1))

    def test_the_run_continues_after_ctrl_c(self):
        options = "--yes", "--no-test", "--concurrency=1"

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

    def test_bad_input_starts_no_council(self):
        self.run_paper("--budget=0", expect=2)
        self.run_paper("--only-table", expect=2)
        self.questions.write_text('{"question": "Why?"}\n')
        self.run_paper("--yes", expect=1)
        self.assertFalse(self.out.exists())


if __name__ == "__main__":
    unittest.main()
