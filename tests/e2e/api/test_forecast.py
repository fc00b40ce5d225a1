"""An estimate says what it omits, and a refusal names the member that has raised the forecast."""

import types
import unittest

from exit_statuses import REFUSED
from http_cluster import CHAT, HttpClient, error_code, question
from team_keys import KeyClient
from up_home import Home

MODELS = ["openai/gpt-4o", "anthropic/claude-sonnet-4-5", "gemini/gemini-2.5-flash-lite"]
NAMES = "alice", "bob", "carol"
BATCH = "batch", "rows.csv", "--prompt", "{text}", "--out", "out.csv"


class Forecast(unittest.TestCase):
    def setUp(self):
        self.home = home = Home(self)
        home.use_gemini()
        (home.path / "rows.csv").write_text("text\nThe first row\nThe second row\nThe third row\n")

    def start(self, *models):
        first = self.home.up(*models, "--no-test")["nodes"][0]
        self.node = types.SimpleNamespace(http=first["url"])

    def check_thinking(self, is_included):
        home = self.home
        reply = HttpClient(self.node).call("GET", "/v1/estimates?question_bytes=9")[2]
        self.assertIs(reply["includes_thinking"], is_included)
        for command in ("ask", "Why?"), BATCH, ("review", "--file", "rows.csv"):
            with self.subTest(command[0]):
                shown = home.run(*command, "--estimate")
                self.assertEqual("Thinking" in shown.stderr, not is_included)
                self.assertNotIn("Thinking", shown.stdout)
                found = home.json(*command, "--estimate")
                first = found[0] if isinstance(found, list) else found
                self.assertIs(first["includes_thinking"], is_included)

    def test_an_estimate_omits_thinking_until_a_round_has_measured_each_member(self):
        self.start(*MODELS[:2])
        self.check_thinking(False)
        self.home.ask("--wait-for-all")
        self.check_thinking(True)
        self.start("--add", MODELS[2])
        self.check_thinking(False)

    def check_names(self, refusal, name):
        self.assertEqual([one for one in NAMES if one in refusal], [name], refusal)

    def test_each_refusal_names_the_member_with_a_false_report(self):
        home = self.home
        self.start(*MODELS)
        # Carol has the lowest prices, so only her report makes her the most expensive member.
        home.servers[2].end_of_answer = lambda _, reason, tokens: (reason, (tokens[0], 100_000))
        for limit in "--max-total-tokens=20000", "--max-cost-usd=0.05":  # after one row's bill
            with self.subTest(f"a table, with {limit}"):
                self.check_names(home.run(*BATCH, limit, "--quiet", expect=REFUSED).stderr, "carol")
        new_table = *BATCH[:3], "Why {text}?", "--out=new.csv", "--max-total-tokens=20000"
        self.check_names(home.run(*new_table, "--quiet", expect=REFUSED).stderr, "carol")
        self.assertEqual(len(home.json("rounds", "ls")["rounds"]), 1)
        for limit, value in ("max_total_tokens", 20_000), ("max_cost_usd", 0.03):
            with self.subTest(limit):
                flag = f"--{limit.replace('_', '-')}={value}"
                self.check_names(home.run("ask", "Why?", flag, expect=REFUSED).stderr, "carol")
                reply = HttpClient(self.node).call("POST", CHAT, question(**{limit: value}))[2]
                self.assertEqual(error_code(reply), "cost_limit_exceeded")
                self.check_names(reply["error"]["message"], "carol")
        chosen = "ask", "Why?", "--members=alice,bob", "--max-cost-usd=0.00001"
        self.check_names(home.run(*chosen, expect=REFUSED).stderr, "bob")

        for name, limit in ("tokens", "tokens-per-day=20000"), ("usd", "cost-usd-per-day=0.03"):
            with self.subTest(f"a key, with {name}"):
                key = home.run("access", "add", name, f"--max-{limit}").stdout.strip()
                ask = "POST", CHAT, question(wait_for_all=True)
                self.assertEqual(KeyClient(self.node, key).outcome(*ask)[0], 200)
                reply = KeyClient(self.node, key).call(*ask)[2]
                self.assertEqual(error_code(reply), "insufficient_quota")
                self.check_names(reply["error"]["message"], "carol")


if __name__ == "__main__":
    unittest.main()
