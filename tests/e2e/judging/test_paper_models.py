"""tools/paper/run --questions, with mock providers."""

import json
import os
import pty
import shlex
import signal
import subprocess
import sys
import threading
import time
import unittest
from xml.etree import ElementTree

from fake_model import ANSWER, JUDGE, FakeModel, verdict
from faked_clock import LIBRARIES, environment, why_no_clock
from programs import PATIENCE_SECONDS, ROOT, decentctl_json, program, wait_until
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
LIMITS = "max_tokens", "max_output_tokens", "max_completion_tokens"
# Python's own sleep fails under libfaketime.
SLEEP_FOR_FAKETIME = "import select, time; time.sleep = lambda s: select.select([], [], [], s)"
ROUND = 4  # calls
POINTS = {"(B)": [20, 19, 18, 17, 16, 20], "(C)": [9, 8, 7, 6, 5, 4], "(A)": [1, 2, 3, 4, 5, 0]}


def setUpModule():
    """Most cases expect one day in the ledger."""
    if (left := -time.time() % 86_400) < 120:
        time.sleep(left)


class Judges(FakeModel):
    """They always prefer B, and give each criterion another score."""

    def verdict_of(self, node, schema, prompt):
        def points(text):
            return next(row for letter, row in POINTS.items() if letter in text + "(A)")

        reply = verdict(schema, prompt, points)
        return {name: row if isinstance(row[0], str) else row[0] for name, row in reply.items()}


class WithModels(unittest.TestCase):
    workers = MODELS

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
        self.command = [sys.executable, "-B", ROOT / "tools/paper/run", *self.workers, *EVALUATORS]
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
        if expect == 1:
            self.assertRegex(output.splitlines()[-1], "^paper: ")  # and no crash
        return output

    def run_paper(self, *options, expect=0):
        return self.finish(self.start(*options), expect)

    def results(self):
        return json.loads((self.out / "results.json").read_text())

    def calls(self):
        return sum(len(server.requests) for server in self.servers)


class RealModels(WithModels):
    def test_the_run_needs_consent_and_pays_each_round_once(self):
        self.assertRegex(self.run_paper(expect=1), r"16 model calls.* \$[0-9.]+")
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
        self.assertEqual(len(ElementTree.parse(self.out / "paper.svg").findall("{*}g")), 4)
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

    def test_a_tolerated_fault_is_a_finding_and_a_retry_tests_the_models(self):
        self.servers[1].refuse(1, "number 3")  # a worker
        self.servers[2].refuse(2, "number 2")  # an evaluator
        self.command += ["--evaluator", "ollama/fake-2", "ollama/fake-1", "--yes"]
        self.home.variables["OLLAMA_HOST"] = self.servers[0].url_of(0)
        self.run_paper()
        report = json.loads((self.out / "evaluation.json").read_text())
        codes = {one["code"] for one in report["findings"]}
        self.assertLessEqual({"missing_answers", "missing_sheets"}, codes)
        self.assertTrue(self.results()["figure_6"]["lacks_replies"])
        self.servers[1].fail(1, ANSWER, "Incorrect API key provided", 401)
        self.assertIn("Incorrect API key", self.run_paper("--retry-failed", expect=1))
        self.assertEqual(len(list(self.out.glob("proofs/*.query"))), 4)
        for server in self.servers[1:]:
            server.reset()
        self.servers[1].answer_with(1, ANSWERS[1])
        self.run_paper("--retry-failed")
        self.assertFalse(self.results()["figure_6"]["lacks_replies"])

    def test_a_failed_round_is_a_failure(self):
        for node in 0, 1:
            self.servers[node].refuse(node, "number 3")
        self.assertIn("--retry-failed", self.run_paper("--yes", expect=1).splitlines()[-1])
        self.assertIn("figure_8", self.results())

    def test_table_1_names_a_failure_and_tolerates_one_missing_evaluator(self):
        self.command += ["--evaluator", "anthropic/claude-sonnet-5-5", "--yes", "--limit=1"]

        def fail_table(node, kind, chat, _):
            if "Acme" in json.dumps(chat):
                self.servers[node].fail_once(node, kind, 404)

        self.servers[0].observe = self.servers[2].observe = fail_table
        self.assertIn("404", self.run_paper("--no-test", expect=1).splitlines()[-1])
        self.servers[2].observe = lambda *_: None
        self.run_paper()
        self.assertEqual(len(self.results()["table_1"]["sheets"]), 2)
        self.servers[0].observe = lambda *_: None
        (self.out / "models.json").unlink()
        self.run_paper("--retry-failed")
        self.assertEqual(len(self.results()["table_1"]["sheets"]), 3)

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


class Budget(WithModels):
    """The workers think for long, which no estimate knows. A question costs about $0.13."""

    workers = ["openai/gpt-4o", "anthropic/claude-sonnet-4-5"]
    USD_PER_TOKEN, THOUGHTS = (10e-6, 15e-6), 5_000

    def setUp(self):
        super().setUp()
        self.command += ["--yes", "--no-test"]
        self.bills, request = [], threading.local()

        def note_limit(_node, _kind, _chat, body):
            request.limit = next((body[name] for name in LIMITS if name in body), self.THOUGHTS)

        def think(node, reason, tokens):
            written = min(self.THOUGHTS, request.limit)
            self.bills.append(written * self.USD_PER_TOKEN[node])
            return (reason if written == self.THOUGHTS else "length"), (tokens[0], written)

        for server in self.servers[:2]:
            server.observe, server.end_of_answer = note_limit, think

    def check_spent(self, output, budget):
        self.assertIn("--budget", output.splitlines()[-1])
        self.assertTrue(budget / 2 < sum(self.bills) <= budget, self.bills)

    def test_it_bounds_the_first_round_and_a_larger_one_completes_the_run(self):
        self.check_spent(self.run_paper("--budget=0.1", expect=1), 0.1)
        self.run_paper("--budget=5")
        self.assertEqual(self.results()["figure_6"]["council"]["value"], 0.75)

    def test_it_includes_earlier_days_and_edited_questions_until_it_is_omitted(self):
        self.run_paper("--limit=2")
        (page,) = self.out.glob("council/ledger/*.members")
        page.rename(page.with_stem("2026-01-01"))
        self.questions.write_text(self.questions.read_text().replace("planet", "Planet"))
        self.check_spent(self.run_paper("--budget=0.45", expect=1), 0.45)
        self.run_paper()

    @unittest.skipIf(why_no_clock(), why_no_clock())
    def test_it_holds_across_midnight(self):
        clock, budget = self.home.path / "clock", self.out / "council/nodes/node1/node.yaml"

        def set_clock(seconds_to_midnight):
            offset = round(-time.time() - seconds_to_midnight) % 86_400
            clock.with_suffix(".next").write_text(f"+{offset}\n")
            clock.with_suffix(".next").replace(clock)

        set_clock(100)
        (self.home.path / "sitecustomize.py").write_text(SLEEP_FOR_FAKETIME)
        faked = environment(clock, LIBRARIES)
        self.home.variables |= faked | {"PYTHONPATH": str(self.home.path)}
        # `up` passes only known variables to its nodes.
        words = ["env", *map("=".join, faked.items()), str(program("decentd"))]
        (daemon := self.home.path / "bin/decentd").unlink()
        daemon.write_text(f'#!/bin/sh\nexec {shlex.join(words)} "$@"\n')
        daemon.chmod(0o755)

        def hold_second_question(node, kind, *_):
            if len(self.servers[2].requests) == 2:
                self.servers[2].hold(node, kind)

        self.servers[2].observe = hold_second_question
        run = self.start("--budget=0.4", "--concurrency=1")
        self.servers[2].wait_for_held(2, JUDGE)
        before = budget.read_text()
        set_clock(3)
        wait_until(lambda: budget.read_text() != before, "the new day has its budget")
        self.servers[2].release()
        self.check_spent(self.finish(run, expect=1), 0.4)
        self.assertEqual(len(list(self.out.glob("council/ledger/*.members"))), 2)

    def test_it_needs_all_prices(self):
        self.command[self.command.index(self.workers[0])] = "openai/my-finetune"
        self.assertIn("my-finetune", self.run_paper("--budget=5", expect=1))
        self.assertEqual(self.calls(), 0)


if __name__ == "__main__":
    unittest.main()
