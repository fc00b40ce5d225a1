"""While enough money is left, the budget of `up` hardly changes an answer, its time or its price.

DECENTD_SPENDING_SEEDS=20 runs more concurrent tables."""

import base64
import json
import random
import re
import subprocess
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

import test_spending
from exit_statuses import FAILED
from fake_model import ANSWER
from programs import PATIENCE_SECONDS, program, wait_until
from test_bill import photo
from thinkers import WRITTEN_PRICES, ThinkingCouncil
from unkind_provider import PHOTO_TOKENS
from up_home import Home

LONG_THOUGHT = "Why? think-12000 judge-think-2000"
LONG_ROW = "letters " * 2000


def setUpModule():
    test_spending.setUpModule()


def warned(reply):
    return {warning["code"] for warning in reply["decent"].get("warnings", [])}


class Council(unittest.TestCase):
    def start(self, budget):
        self.council = ThinkingCouncil(self, budget)
        self.models = self.council.models
        return self.council

    def answers(self):
        return [bill for bill in self.models.bills if bill.kind == ANSWER]


class Questions(Council):
    def test_long_thoughts_are_repeated_together_and_only_once(self):
        council, together = self.start(1), threading.Barrier(3, timeout=PATIENCE_SECONDS / 2)
        self.models.before_reply = lambda bill: bill.cut or together.wait()
        first = council.chat(LONG_THOUGHT)
        self.assertFalse(together.broken)
        self.assertEqual(first["decent"]["answers"]["received"], 3)
        self.assertEqual(warned(first), {"slowed_by_budget"})

        council.leave(5)
        self.assertEqual(warned(council.chat(LONG_THOUGHT)), set())
        limited = self.models.usd()
        council.up("--budget", "none", "--no-test")
        council.chat(LONG_THOUGHT)
        self.assertAlmostEqual(limited / (self.models.usd() - limited), 1, delta=0.01)

    def test_a_restart_keeps_the_limits_and_names_the_cost_of_running_calls(self):
        council = self.start(5)
        council.chat(LONG_THOUGHT)
        self.assertNotIn("$", council.run("down").stderr)
        council.up("--no-test")
        self.models.bills.clear()
        council.chat(LONG_THOUGHT)
        self.assertEqual([bill.cut for bill in self.answers()], [False] * 3)
        before = council.usage()
        self.models.replies.clear()
        self.addCleanup(self.models.replies.set)
        council.client.begin("Hi")
        wait_until(lambda: len(self.answers()) == 6, "its requests")
        named = float(re.search(r"\$([\d.]+)", council.run("down").stderr)[1])
        council.up("--no-test")
        wait_until(lambda: len(self.answers()) == 9, "the round continues with equal requests")
        self.assertAlmostEqual(council.usage() - before, 2 * named, delta=0.02)

    def test_down_names_the_cost_of_the_calls_that_it_has_interrupted(self):
        council, stopping = self.start(5), threading.Event()
        self.addCleanup(stopping.set)
        ended = threading.Event()
        self.addCleanup(ended.set)
        # The asked node serves its client while it stops, so its call ends with a report.
        self.models.before_reply = lambda bill: (ended if bill.node else stopping).wait()
        log = council.council / "logs/node1.log"
        with ThreadPoolExecutor() as pool:
            pool.submit(council.chat, "Hi")
            wait_until(lambda: len(self.answers()) == 3, "its requests")
            earlier = log.read_text().count("stops on")
            down = pool.submit(council.run, "down")
            wait_until(lambda: log.read_text().count("stops on") > earlier, "the stop")
            stopping.set()
        (page,) = (council.council / "ledger").glob("*.members")
        estimated = sum(int(row.split("\t")[8]) for row in page.read_text().splitlines()) / 1e6
        named = float(re.search(r"\$([\d.]+)", down.result().stderr)[1])
        self.assertAlmostEqual(named, estimated, delta=0.01)

    def test_a_stopped_question_counts_its_bill(self):
        council = self.start(40)
        texts = {"Hi": False, LONG_THOUGHT: False, "word " * 80_000: False, "Hi again": True}
        for text, drafts in texts.items():
            council.stop(text, drafts)
            wait_until(lambda: abs(council.usage() - self.models.usd()) < 1e-4, "the reports")
        self.assertEqual(len(self.models.bills), 12, "a stopped call is not repeated")

    def test_closed_streams_count_about_a_tenth_and_further_ones_their_bill(self):
        council = self.start(1.5)
        for number in range(5):
            council.stop(f"Why {number}?", drafts=True, members=["alice"])
            wait_until(
                lambda: 0.14 < council.usage() - self.models.usd() < 0.16,
                "the reports, and the limits of closed streams",
            )

    def test_a_silent_provider_gets_only_probes_until_it_recovers(self):
        council = self.start(2)
        self.models.silent = {2}
        for number in range(3):
            council.stop(f"Why {number}?")
        report = council.chat("Is anybody there?")["decent"]
        self.assertEqual(report["answers"]["received"], 2)
        self.assertEqual(self.models.unanswered[:3], [8192, 8192, 16])
        self.assertLess(council.usage() - self.models.usd(), 0.2)
        self.models.silent = set()
        wait_until(lambda: council.chat("Now?")["decent"]["answers"]["received"] == 3, "its return")

    def test_the_money_of_a_burst_buys_answers(self):
        council = self.start(1)
        self.models.seconds = [0.2, 0, 0.4]
        answered, wasted = council.burst([7_000] * 20, clients=20)
        self.assertEqual(answered, 4, "each costs $0.23")
        self.assertLessEqual(self.models.usd(), 1)
        self.assertLess(wasted, 0.1)

    def test_only_32_stopped_calls_of_a_sponsor_continue(self):
        council = self.start(80)
        self.models.replies.clear()
        for number in range(1, 35):
            round_id = council.client.begin(f"Why {number}?")["id"]
            wait_until(lambda n=number: len(self.models.bills) == 3 * n, "its requests")
            council.client.call("POST", f"/v1/rounds/{round_id}/cancel")
            council.client.events_of(round_id)
        council.client.begin("This one shows that all nodes have ended the others.")
        wait_until(lambda: len(self.models.bills) == 3 * 35, "its requests")
        self.models.replies.set()
        two_limits = 2 * self.models.bills[0].limit * sum(WRITTEN_PRICES) / 1e6
        wait_until(lambda: abs(council.usage() - self.models.usd() - two_limits) < 0.01, "reports")

    def test_estimates_count_a_picture_by_its_size(self):
        council, tokens = self.start(5), []
        for part in photo(64, 64), photo():
            file = council.path / "photo.png"
            file.write_bytes(base64.b64decode(part["image_url"]["url"].split(",")[1]))
            estimates = council.json("ask", "Where?", "--file", file, "--estimate")
            tokens.append(estimates[0]["total_tokens"])
        # Of six calls, OpenAI's two count the most.
        self.assertTrue(2 < (tokens[1] - tokens[0]) / PHOTO_TOKENS < 6, tokens)
        messages = [{"role": "user", "content": [photo()]}]
        body = {"model": "decent", "messages": messages, "max_total_tokens": 2 * PHOTO_TOKENS}
        reply = council.client.call("POST", "/v1/chat/completions", body)[2]
        self.assertEqual(reply["error"]["code"], "cost_limit_exceeded")

    def test_a_document_is_paid_only_if_its_round_can_end(self):
        council = self.start(1)
        for tokens in 130_000, 100_000:
            report = council.run("ask", "-", "--details", text="abc " * tokens, expect=FAILED)
            error = re.search("over budget: .*", report.stdout)[0]
            needed, left, estimated = map(float, re.findall(r"\$([\d.]*\d)", error)[:3])
            self.assertTrue(left == 1 < needed < estimated, error)
            self.assertNotIn("midnight", error)
        self.assertEqual(self.models.bills, [])
        high = "ask", "-", "--min-confidence", "high"
        council.run(*high, text="abc " * 70_000, expect=FAILED)
        self.assertEqual(self.models.bills, [], "two of three answers cannot be high")
        self.assertEqual(council.chat("abc " * 70_000)["decent"]["answers"]["received"], 2)

    def test_the_asker_and_doctor_read_of_a_delay(self):
        council = self.start(0.3)
        self.models.replies.clear()
        council.client.begin("This question holds the money.")
        wait_until(lambda: len(self.models.bills) == 3, "its requests")

        def notices():
            members = council.client.call("GET", "/v1/nodes")[2]["node"]["members"]
            return [member["budget_notice"] for member in members[:3]]  # the fourth only votes

        with ThreadPoolExecutor() as pool:
            self.models.seconds = [2.5, 0, 0]  # `ask` reads the status every two seconds
            asked = pool.submit(council.run, "ask", "This one waits.", "--wait-for-all")
            wait_until(lambda: all(notices()), "the notices of all members")
            notice, doctor = notices()[0], council.run("doctor", "--json", expect=None).stdout
            self.models.replies.set()
        self.assertIn("spending.max_cost_usd_per_day", notice)
        self.assertIn("spending.max_cost_usd_per_day", asked.result().stderr)
        self.assertIn("DecentdOverBudget", doctor)
        self.assertNotRegex(doctor, "missing members|test both models")


class Tables(Council):
    def test_a_table_that_needs_most_of_the_budget_has_all_members(self):
        council = self.start(1)
        self.models.seconds = [0, 0, 0.5]
        rows, done = council.batch("long", [LONG_ROW] * 32)
        self.assertEqual([row["answer"] for row in rows], ["A"] * 32, done.stderr)
        self.assertEqual(len(self.answers()), 3 * 32)
        self.assertTrue(0.75 < self.models.usd() < 0.8, self.models.usd())

    def test_concurrent_tables_end_when_the_money_does(self):
        council = self.start(0)
        self.models.accepts_any_text = True
        for seed in range(test_spending.SEEDS):
            chance = random.Random(seed)
            council.leave(budget := chance.uniform(0.2, 0.8))
            self.models.seconds = chance.sample([0, 0.1, 0.5], 3)
            self.models.label = lambda node, row: "AB"[node == row % 9]
            names = f"first-{seed}", f"second-{seed}"
            with ThreadPoolExecutor() as pool:
                tables = list(pool.map(lambda name: council.batch(name, [LONG_ROW] * 16), names))
            labels = [row for rows, _ in tables for row in rows if row["answer"]]
            print(f"seed {seed}: {len(labels)} rows for ${self.models.usd():.2f} of ${budget:.2f}")
            self.assertTrue(0.7 * budget < self.models.usd() <= budget, seed)
            self.assertGreater(len(labels), budget / 0.07, seed)

    def test_the_money_of_a_disputed_table_buys_whole_rows(self):
        council = self.start(0.5)
        self.models.seconds = [0.3, 0.3, 0.5]
        self.models.label = lambda node, row: "AB"[node == 0]
        self.models.accepts_any_text = True
        rows, _ = council.batch("disputed", [LONG_ROW] * 24)
        labelled = sum(bool(row["answer"]) for row in rows)
        print(f"{labelled} rows from {len(self.answers())} answers, ${self.models.usd():.2f}")
        self.assertGreaterEqual(labelled, 7, "a row costs about $0.055")

    def test_labels_have_low_limits_so_broken_connections_cost_little(self):
        council = self.start(1)
        self.models.dropped_below, self.models.drops_probe = 24, {0, 1, 2}
        rows, done = council.batch("broken", ["word " * 800] * 24)
        self.assertEqual([row["answer"] for row in rows], ["A"] * 24, done.stderr)
        self.assertLessEqual(max(bill.limit for bill in self.answers()), 1024)
        self.assertEqual(self.answers(), self.models.bills, "a lost member would need judges")
        print(f"${council.usage():.2f} counted for ${self.models.usd():.2f}")
        self.assertTrue(self.models.usd() < council.usage() < 0.55, council.usage())

    def test_limits_and_the_lowest_estimate_learn_the_thoughts_of_labels(self):
        council = self.start(5)
        _, cut = council.batch("first", ["think-2000"] * 2)
        self.assertIn("daily budget", cut.stderr)
        council.run("down")
        council.up("--no-test")
        self.models.bills.clear()
        council.batch("learned", ["think-2000"] * 3)
        self.assertEqual([bill.cut for bill in self.answers()], [False] * 9)
        _, done = council.batch("second", ["think-2000"] * 12, "--estimate")
        lowest = float(re.search(r"If all agree:.*?\$(\d+\.\d+)", done.stdout + done.stderr)[1])
        self.assertTrue(0.6 < lowest / (4 * self.models.usd()) <= 1, lowest)

    def test_estimates_remember_the_costs_behind_refused_rounds(self):
        council = self.start(5)
        council.batch("paid", ["think-900"] * 3)
        row = self.models.usd() / 3
        council.leave(0)
        for number in range(51):
            self.assertIn("error", council.chat(f"Why {number}?"))
        council.run("down")
        council.up("--budget", "5", "--no-test")
        _, done = council.batch("next", ["think-900"] * 10, "--estimate", "--json")
        self.assertTrue(0.6 < json.loads(done.stdout)["low"]["cost_usd"] / (10 * row) <= 1)
        self.assertGreater(council.json("ask", "Why?", "--estimate")[0]["cost_usd"], row)


class Settings(unittest.TestCase):
    def test_limits_that_cannot_work_are_named(self):
        home = Home(self)
        home.variables.update(XAI_API_KEY="secret", XAI_BASE_URL=home.servers[0].url_of(0))
        self.assertNotIn("thoughts", home.run("up", "xai/grok-4.7", "--no-test").stderr)
        self.assertIn("thoughts", home.run("up", "--budget", "1", "--no-test").stderr)
        self.assertIn("thoughts", home.run("doctor", "--json", expect=None).stdout)

        config = home.council / "nodes/node1/node.yaml"
        misspelt = "\nspending:\n  members: {Node1: {max_tokens_per_day: 0}}\n"
        config.write_text(config.read_text().replace("\nspending:\n", misspelt))
        checked = home.json("config", "check", "--dir", config.parent)
        self.assertIn("Node1", json.dumps(checked["warnings"]))
        reload = program("decentd"), "--config", config, "--reload"
        done = subprocess.run(reload, env=home.variables, capture_output=True, check=True)
        self.assertIn(b"Node1", done.stderr)
