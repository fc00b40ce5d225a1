"""A budget bounds the bill of an unkind provider, and stays usable.

DECENTD_SPENDING_SEEDS=20 runs more sequences. DECENTD_FULL_BILL=1 runs the other cases at the
scale of a day's budget, of an hour's outage, and of a ledger that is locked for a minute."""

import base64
import fcntl
import json
import os
import random
import re
import signal
import socket
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

import test_spending
from counted_models import set_concurrency
from exit_statuses import FAILED, REFUSED
from fake_model import ANSWER, JUDGE
from http_cluster import CHAT, KEY, HttpClient, HttpCluster, authorized, error_code, question
from picture_files import png
from programs import decentctl_json, environment, program, wait_until
from terminal import on_terminal
from unkind_provider import PRICES, WRITTEN_USD, UnkindProvider
from up_home import Home

FORMATS = "anthropic", "openai", "responses", "ollama"
FULL = os.environ.get("DECENTD_FULL_BILL") == "1"
LONG_QUESTIONS = 25 if FULL else 6
# A call sends three requests in about a second, so these equal an hour of continuous calls.
FAILED_REQUESTS = 3 * 3600 if FULL else 12
LOCKED_SECONDS = 60 if FULL else 1
SHORT_REPLY_TOKENS = 250 if FULL else 1500
FIRST_COVER_USD = 8192 * WRITTEN_USD


def setUpModule():
    test_spending.setUpModule()


def photo(width=4032, height=3024):
    """A black PNG, as a part of a message."""
    url = "data:image/png;base64," + base64.b64encode(png(width, height)).decode()
    return {"type": "image_url", "image_url": {"url": url}}


class Council(unittest.TestCase):
    def start(self, budget, backend="openai", url=None, model="fake-0", **options):
        """Only alice has a budget and prices."""
        self.models = self.enterContext(UnkindProvider())
        self.cluster = self.enterContext(HttpCluster(self.models, **options))
        self.cluster.let_clients_ask()
        self.alice, self.bob, self.carol, self.dave = self.cluster.nodes
        set_concurrency(self.cluster, 16)
        config = self.alice.directory / "node.yaml"
        priced = f"backend: {backend}\n    prices: {PRICES}\n"
        settings = config.read_text().replace("backend: openai\n", priced)
        settings = re.sub(r"(?m)^    model: .*", f"    model: {model}", settings)
        config.write_text(settings.replace(self.models.url_of(0), url or self.models.url_of(0)))
        if budget is not None:
            self.alice.configure(spending={"max_cost_usd_per_day": budget})
        if options.get("keys"):
            self.cluster.require_keys(self.alice, {KEY: "", "poor": "max_cost_usd_per_day=0.03"})
        self.cluster.start()

    def reload(self, **spending):
        before = self.alice.log_text().count("reloaded the limits")
        self.alice.configure(spending=spending)
        self.alice.process.send_signal(signal.SIGHUP)
        wait_until(lambda: self.alice.log_text().count("reloaded the limits") > before, "a reload")

    def ask(self, node, text, **parameters):
        status, _, reply = HttpClient(node).chat(text, **{"wait_for_all": True, **parameters})
        self.assertEqual(status, 200, reply)
        return reply["decent"]

    def ask_all(self, node, texts, **parameters):
        with ThreadPoolExecutor(len(texts)) as pool:
            return list(pool.map(lambda text: self.ask(node, text, **parameters), texts))

    def assert_alice_took_part(self, reports):
        for report in reports:
            self.cluster.wait_decided(report["round_id"], [self.alice])
            summary = self.cluster.round(report["round_id"], self.alice)
            self.assertEqual((summary["answers"], summary["sheets"]), (4, 4), report["causes"])

    def cancel_when(self, condition, text):
        client = HttpClient(self.dave)
        round_id = client.begin(text, wait_for_all=True)["id"]
        wait_until(condition, "a request")
        time.sleep(0.1)
        client.call("POST", f"/v1/rounds/{round_id}/cancel")
        self.cluster.wait_decided(round_id)

    def usage(self):
        return self.alice.read("/v1/usage")["today"]["cost_usd"]


class Bound(Council):
    def test_concurrent_questions_with_huge_limits(self):
        self.start(1)
        for budget, thoughts in (1, 128_000), (5, 25_000):
            self.reload(max_cost_usd_per_day=budget)
            texts = [f"by-dave {i} think-{thoughts}" for i in range(8)]
            reports = self.ask_all(self.dave, texts, max_tokens=128_000)
            self.assertLessEqual(self.models.usd("by-dave"), budget / 4)
            self.assertEqual({report["answers"]["received"] for report in reports}, {3})
            self.assert_alice_took_part([self.ask(self.bob, "Why?")])

    def test_large_photos(self):
        self.start(5, model="gpt-6-sol")
        text = {"type": "text", "text": "Where? wait-1000"}
        messages = [{"role": "user", "content": [text, *[photo()] * 4]}]
        body = {**question("", max_tokens=300, wait_for_all=True), "messages": messages}
        with ThreadPoolExecutor(8) as pool:
            bodies = [{**body, "seed": seed} for seed in range(8)]
            list(pool.map(lambda one: HttpClient(self.dave).call("POST", CHAT, one), bodies))
        self.assertTrue(0.5 < self.models.usd() <= 1.25, self.models.usd())

    def test_cancelled_questions(self):
        self.start(1)
        for i in range(LONG_QUESTIONS):
            self.cancel_when(lambda: self.models.bills, f"{i} think-5000 wait-3000")
        self.assertLessEqual(round(self.models.usd(), 6), self.usage())
        self.assertLessEqual(self.usage(), 0.25)

    def test_a_late_model_stays_within_a_share(self):
        self.start(1, deadlines={"soft": "1s", "hard": "15m"})
        texts = [f"{i} think-2500 wait-3000 judge-wait-3000" for i in range(LONG_QUESTIONS)]
        for text in texts:
            self.ask(self.dave, text, wait_for_all=False)
        self.assertTrue(0 < self.models.usd() <= 0.25, self.models.usd())
        wait_until(lambda: abs(self.usage() / self.models.usd() - 1) < 0.1, "the late reports")

    def test_each_dropped_request_has_a_cover_and_a_call_keeps_three(self):
        self.start(5)
        self.ask(self.alice, "First keep judge-keep", members=["alice"])
        self.cluster.chat("Then drop think-9000", members=["alice"])
        self.assertLessEqual(self.models.usd(), self.usage())
        self.assertAlmostEqual(self.usage(), 3 * FIRST_COVER_USD, delta=0.01)

    def test_a_server_that_omits_usage(self):
        self.start(1)
        for i in range(LONG_QUESTIONS):
            self.ask(self.dave, f"{i} silent judge-silent words-1500")
        self.assertGreater(self.models.usd(), 0.05)
        self.assertLessEqual(self.models.usd(), min(0.25, self.usage()))

    def test_an_api_key_with_a_server_that_omits_usage(self):
        self.start(None, keys=True)
        body = question("Why? silent", members=["alice"])
        codes = []
        while len(codes) < 200 and "insufficient_quota" not in codes:
            codes.append(error_code(self.cluster.call("POST", CHAT, body, **authorized("poor"))[2]))
        self.assertEqual((codes[0], codes[-1]), (None, "insufficient_quota"))
        self.assertLessEqual(self.models.usd(), 0.03)
        self.assertEqual({bill.limit for bill in self.models.bills if bill.kind == ANSWER}, {None})

    def ask_with_retries(self, number, fault, key):
        """The first request of the answer and of the score sheet fails."""
        body = question(f"#{number} {fault} judge-{fault} think-400", members=["alice"])
        return self.cluster.call("POST", CHAT, body, **authorized(key))[2]

    def test_retried_calls_count_against_an_api_key(self):
        self.start(None, keys=True)
        replies = [self.ask_with_retries(i, ("late", "lose")[i % 2], "poor") for i in range(5)]
        self.assertEqual(error_code(replies[-1]), "insufficient_quota")
        costs = [one["decent"]["cost_usd"] for one in replies if "error" not in one]
        self.assertGreaterEqual(len(costs), 2)
        self.assertAlmostEqual(sum(costs), self.models.usd(), delta=1e-5)

    def test_the_cost_of_a_retried_call_is_a_lower_bound(self):
        self.start(None, keys=True)
        for number, (fault, has_all_tokens) in enumerate([("late", True), ("break", False)]):
            report = self.ask_with_retries(number, fault, KEY)["decent"]
            self.assertEqual((report["cost_known"], report["usage_known"]), (False, has_all_tokens))
            cost = report["cost_usd"]
            self.assertTrue(400 * WRITTEN_USD < cost < self.models.usd(f"#{number}") + 1e-5, cost)
            proof = self.cluster.export(report["round_id"])
            verified = decentctl_json("verify", proof, "--roster", self.cluster.roster)
            self.assertEqual((verified["cost_usd"], verified["cost_known"]), (cost, False))

    def test_a_broken_stream(self):
        self.start(5, "anthropic")
        self.assert_alice_took_part([self.ask(self.dave, "#1 break words-3000")])
        (row,) = self.alice.read("/v1/usage")["members"]
        # The broken request, a probe, the repetition, and the judge.
        self.assertEqual((row["calls"], row["estimated"]["calls"]), (4, 1))
        self.assertLessEqual(self.models.usd(), row["cost_usd"])

    def flood(self, node, seed):
        chance, client, rounds = random.Random(f"{seed} {node.name}"), HttpClient(node), []
        for _ in range(6):
            words = [f"by-{node.name} #{chance.getrandbits(40)}", "word " * chance.randrange(500)]
            for prefix in "", "judge-":
                thoughts = int(10 ** chance.uniform(2, 5))
                ways = f"think-{thoughts}", f"wait-{chance.randrange(1500)}", "break", "silent"
                words += [prefix + way for way in ways if chance.random() < 0.4]
            options = {"wait_for_all": chance.random() < 0.7}
            if chance.random() < 0.5:
                options["max_tokens"] = 128_000
            rounds.append(client.begin(" ".join(words), **options)["id"])
            time.sleep(chance.random() / 3)
            if chance.random() < 0.3:
                client.call("POST", f"/v1/rounds/{rounds[-1]}/cancel")
        return rounds

    def run_sequence(self, seed):
        chance = random.Random(seed)
        limits = [(0, chance.uniform(0.5, 5))]  # since when each one can have applied
        self.start(round(limits[0][1], 6), FORMATS[seed % len(FORMATS)])
        others = self.cluster.nodes[1:]
        shares = chance.choice([2, 4])  # with 2, the members together reach the total
        for step in range(2):
            with ThreadPoolExecutor() as pool:
                floods = [pool.submit(self.flood, node, f"{seed} {step}") for node in others]
                time.sleep(chance.random())
                if step == 0:
                    self.alice.kill()
                    self.cluster.start([self.alice])
                else:
                    limits.append((time.monotonic(), chance.uniform(0.5, 8)))
                    budget = round(limits[-1][1], 6)
                    share = f"{{max_cost_usd_per_day: {budget / shares:.6f}}}"
                    self.reload(max_cost_usd_per_day=budget, per_member=share)
                    reloaded = time.monotonic() + 1  # a covered request is still on its way
                for one in [one for flood in floods for one in flood.result()]:
                    self.cluster.wait_decided(one, others)
        totals = dict.fromkeys(["", *(f"by-{node.name}" for node in others)], 0)
        for bill in list(self.models.bills):
            for marker in filter(bill.prompt.__contains__, totals):
                totals[marker] += bill.usd
                before = limits[0][1] / (4 if marker else 1) * (bill.began < reloaded)
                after = limits[1][1] / (shares if marker else 1) * (bill.began > limits[1][0])
                self.assertLessEqual(totals[marker], 1.05 * max(before, after), marker)
        self.assertGreater(totals[""], 0)
        self.cluster.check_unharmed()

    def test_random_sequences(self):
        for seed in range(test_spending.SEEDS):
            with self.subTest(seed=seed):
                self.run_sequence(seed)
            self.doCleanups()


class Usable(Council):
    def ask_until_refused(self, node):
        """A round that has paid for an answer must also pay for its sheet."""
        for i in range(1000):
            report = self.ask(node, f"{i} think-{SHORT_REPLY_TOKENS}")
            if report["answers"]["received"] < 4:
                return
            self.assert_alice_took_part([report])

    def test_short_questions_use_most_of_a_share_and_of_a_budget(self):
        self.start(5)
        for node, limit in [(self.dave, 1.25), (self.alice, 5)][: 2 if FULL else 1]:
            self.ask_until_refused(node)
            print(f"short questions have used ${self.models.usd():.3f} of ${limit}")
            self.assertTrue(0.8 * limit < self.models.usd() <= limit, self.models.usd())

    def test_sixteen_questions_pass_while_half_of_a_share_is_gone(self):
        self.start(5)
        self.cancel_when(lambda: self.models.bills, "Stop think-8000 wait-3000")
        self.assert_alice_took_part([self.ask(self.dave, "Long think-8000 judge-think-100")])
        self.assert_alice_took_part([self.ask(self.dave, "Long think-3500")])
        self.assertAlmostEqual(self.usage(), 1.25 / 2, delta=0.03)
        began = time.monotonic()
        self.assert_alice_took_part(self.ask_all(self.dave, [f"{i} wait-200" for i in range(16)]))
        self.assertLess(time.monotonic() - began, 30, "before the first deadline")

    def test_a_long_reply_arrives_whole(self):
        self.start(5)
        status, _, reply = self.cluster.chat("Go words-48000", members=["alice"])
        self.assertEqual((status, reply["choices"][0]["finish_reason"]), (200, "stop"))
        self.assertEqual(reply["usage"]["completion_tokens"] // 1000, 60)
        self.assertEqual(len(reply["choices"][0]["message"]["content"].split()), 48_000)

    def test_a_model_that_is_always_late(self):
        self.start(5, deadlines={"soft": "1s", "hard": "15m"})
        for i in range(LONG_QUESTIONS if FULL else 3):
            text = f"{i} think-2000 wait-5000 judge-wait-5000"
            report = self.ask(self.alice, text, wait_for_all=False)
            self.assertEqual(report["answers"]["received"], 3)
        self.assertGreater(self.models.usd(), 3 * 2000 * WRITTEN_USD)
        wait_until(lambda: abs(self.usage() / self.models.usd() - 1) < 0.01, "the late reports")

    def test_an_outage_spends_nothing(self):
        self.start(5)
        for kind in ANSWER, JUDGE:
            self.models.fail(0, kind, status=500)
        while (sent := sum(node == 0 for node, _ in self.models.requests)) < FAILED_REQUESTS:
            self.ask_all(self.dave, [f"Why {sent} {i}?" for i in range(16 if FULL else 2)])
        self.assertEqual(self.usage(), 0)
        self.models.recover()
        self.assert_alice_took_part([self.ask(self.dave, "How?")])

    def test_a_request_that_reaches_no_server_keeps_no_cover(self):
        server = self.enterContext(socket.socket())
        server.bind(("127.0.0.1", 0))
        self.start(5, url=f"https://127.0.0.1:{server.getsockname()[1]}/v1")
        self.cancel_when(lambda: self.alice.status()["members"][0]["answer_error"], "Refused")
        wait_until(lambda: self.usage() == 0, "the cover of a refused connection returns")
        server.listen()  # the handshake of TLS never ends
        self.cancel_when(lambda: self.usage() > 0, "Stalled")
        wait_until(lambda: self.usage() == 0, "the cover of an unsent request returns")

    def test_a_node_with_a_locked_ledger_votes(self):
        self.start(5)
        self.ask(self.dave, "Why?")
        self.carol.stop()  # each quorum needs alice
        (page,) = (self.alice.data / "ledger").glob("*.members")
        with page.open() as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            HttpClient(self.dave).begin("This call waits for the lock.")
            ends = time.monotonic() + LOCKED_SECONDS
            while time.monotonic() < ends:
                time.sleep(0.2)
                began = time.monotonic()
                self.ask(self.dave, "How?", members=["bob", "dave"])
                self.assertLess(time.monotonic() - began, 4, "a wait for the lock takes 5 s")
        self.assertEqual(self.ask(self.dave, "When?")["answers"]["received"], 3)


class Operators(Council):
    def shown(self, *command):
        line = [program("decentctl"), *command, *self.cluster.at(self.alice)]
        return on_terminal(line, environment(), self.cluster.directory, columns=200).raw

    def test_one_member_gets_its_own_limit(self):
        self.start(None)
        round_id = self.ask(self.dave, "Why?")["round_id"]
        self.cluster.wait_decided(round_id)
        self.assertRegex(self.shown("rounds", "ls"), r"dave +Why\?")
        self.assertRegex(self.shown("rounds", "show", round_id), r"Asked by +dave")

        self.reload(members="{dave: {max_cost_usd_per_day: 0}}")
        paid = self.models.usd()
        self.assertEqual(self.ask(self.bob, "How?")["answers"]["received"], 4)
        self.assertGreater(self.models.usd(), paid)
        paid, setting = self.models.usd(), "spending.members.dave.max_cost_usd_per_day"
        self.assertIn(setting, json.dumps(self.ask(self.dave, "How?")["causes"]))
        self.assertEqual(self.models.usd(), paid)
        for node in self.alice, self.bob:
            wait_until(lambda node=node: node.status()["members"][0]["over_budget"], "the status")
            self.assertIn(setting, node.status()["members"][0]["over_budget"])
        self.assertRegex(self.shown("status"), rf"(?s)alice +- +no budget.*{setting}")
        (named,) = self.alice.read("/v1/usage")["limits_by_name"]
        self.assertEqual((named["name"], named["limits"]["max_cost_usd_per_day"]), ("dave", 0))
        self.assertRegex(self.shown("usage"), r"dave: \$0\.00")
        doctor = decentctl_json("doctor", "--dir", self.alice.directory, expect=None)
        self.assertRegex(json.dumps(doctor), rf"{setting}.*DecentdOverBudget")

        self.reload(members="{dave: {max_cost_usd_per_day: 1}}")
        self.assert_alice_took_part([self.ask(self.dave, "When?")])

    def test_peers_see_a_raised_limit_without_a_question(self):
        self.start(0)
        self.ask(self.dave, "Why?")
        wait_until(lambda: self.bob.status()["members"][0]["over_budget"], "the spent limit")
        self.reload(max_cost_usd_per_day=5)
        wait_until(lambda: not self.bob.status()["members"][0]["over_budget"], "the raised limit")

    def test_a_limit_without_prices_asks_the_smallest_committee_and_warns(self):
        self.start(None)
        report = self.ask(self.dave, "Why?", max_cost_usd=1)
        self.assertEqual(report["committee"], 3)
        self.assertEqual([one["code"] for one in report["warnings"]], ["cost_limit_without_prices"])

    def test_doctor_names_charges_that_a_budget_misses(self):
        home = Home(self, models=test_spending.Providers)
        home.up("anthropic/claude-sonnet-4-5", "--budget", "1", "--no-test")
        config = home.council / "nodes/node1/node.yaml"
        plain = config.read_text()
        for setting, named in {
            "extra_body: {service_tier: auto}": set(),
            "extra_body: {speed: fast}": {"prices.prompt", "prices.completion"},
            "extra_body: {cache_control: {ttl: 1h}}": {"prices.cache_write"},
            "extra_body: {fallbacks: default}": {"extra_body.fallbacks"},
            "prices: {prompt: 3}": {"prices.cache_write"},
            "prices: {prompt: 3, cache_write: 4}": set(),
        }.items():
            config.write_text(plain.replace("  answer:\n", f"  answer:\n    {setting}\n"))
            findings = home.run("doctor", "--json", expect=None).stdout
            self.assertEqual(set(re.findall(r"models\.answer\.(\w+\.\w+)", findings)), named)

    def test_estimates_name_a_model_whose_price_they_guess(self):
        home = Home(self, models=test_spending.Providers)
        home.up("openai/gpt-4o", "openai/unlisted", "--no-test")
        (home.path / "rows.csv").write_text("text\nRow 1\n")
        for command in ["ask", "Why?"], ["batch", "rows.csv", "--prompt", "Is {text} even?"]:
            note = home.run(*command, "--estimate").stderr
            self.assertEqual(("unlisted" in note, "gpt-4o" in note), (True, False), note)

    def test_a_new_council_of_up_estimates_and_names_its_budget(self):
        home = Home(self, models=test_spending.Providers)
        home.up("openai/gpt-4o", "--budget", "0", "--no-test")
        self.assertGreater(home.json("ask", "Why?", "--estimate")[0]["cost_usd"], 0.001)
        home.run("ask", "Why?", "--max-cost-usd", "0.000001", expect=REFUSED)
        self.assertIn("up --budget", home.run("ask", "Why?", expect=FAILED).stderr)
        self.assertIn("up --budget", home.run("status").stdout)
        self.assertEqual(home.servers[0].calls, [])
