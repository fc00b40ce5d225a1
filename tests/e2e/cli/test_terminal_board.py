"""What a person reads on a terminal of 80 columns: the scoreboard, checks, and trouble."""

import json
import unittest

from fake_model import ANSWER, NOTES, FakeModel, shown_answers
from terminal import Terminal, on_terminal
from up_home import Home

MODELS = ["gpt-6.1-sol", "claude-sonnet-5-5", "gemini-pro-latest"]
RIGHT, WRONG = "69 minutes", "43 minutes"
PROVIDER_WORDS = "org-4711"


class Reckoners(FakeModel):
    """The last member answers wrongly, and its judge gives the opposite of the others' scores."""

    def __init__(self):
        super().__init__()
        self.reported_model = MODELS.__getitem__
        self.is_limited = False

    def _answer(self, handler, request, match):
        if not self.is_limited:
            super()._answer(handler, request, match)
            return
        message = f"Rate limit reached in {PROVIDER_WORDS} on tokens per minute."
        data = json.dumps({"error": {"message": message}}).encode()
        handler.send_response(429)
        handler.send_header("Retry-After", "200")
        handler.send_header("Content-Length", str(len(data)))
        handler.end_headers()
        handler.wfile.write(data)

    def answer_of(self, node):
        return [f"It takes {RIGHT}.", f"{RIGHT}.", f"About {WRONG}."][node]

    def verdict_of(self, node, schema, prompt):
        reply = super().verdict_of(node, schema, prompt)
        for label, text in shown_answers(prompt).items():
            if label in reply:
                points = (19 if "takes" in text else 17) - node if RIGHT in text else 4
                reply[label] = [20 - points if node == 2 else points] * len(reply[label])
                reply[label + NOTES] = [f"Reason {node}.", RIGHT if RIGHT in text else WRONG]
        return reply


class OnTerminal(unittest.TestCase):
    def start(self, *options):
        self.home = Home(self, models=Reckoners)
        self.server = self.home.servers[0]
        models = [f"{name}@{self.server.url_of(i)}" for i, name in enumerate(MODELS)]
        self.home.up(*models, *options)

    def shown(self, *words, columns=80):
        home = self.home
        return on_terminal([home.decentctl, *words], home.variables, home.path, columns).text

    def test_a_judge_lies(self):
        self.start("--rule", "geometric_median")
        asked = " ".join(self.shown("ask", "How long?", "--wait-for-all").split())
        self.assertRegex(asked, r"latest, 3/20.* 2 other judges do not object")
        explained = self.shown("explain")
        answers, _, board = explained.partition("\nDetails ")
        self.assertRegex(board, r"(?m)^> gpt-6.1-sol +19\.0 +18\.0 +! 3\.0 +18\.0 +A$")
        self.assertRegex(board, r"(?m)^  gemini-pro-latest +4\.0 +4\.0 +16\.0 +4\.0 +B$")
        self.assertRegex(board, rf'(?s)A +2 of 3 members: "{RIGHT}".*latest\*')
        self.assertRegex(answers, r"(?s)no invented.*geometric median( +18\.0){5}\n")
        self.assertLess(max(map(len, explained.split("\n"))), 80)
        # The judges' columns do not fit.
        narrow = self.shown("explain", columns=58)
        self.assertRegex(narrow, r"(?m)^> gpt-6.1-sol +! 3\.0 +19\.0 +18\.0 +A$")

        self.home.run("ask", "-m", MODELS[0], "How long?")
        for words, unclear in [
            (["explain"], "factual_"),
            (["explain", "--details"], "all arrived"),
            (["status", "--details"], "quorum"),
            (["members"], "overruled"),
        ]:
            self.assertNotIn(unclear, self.shown(*words))

        questions = self.home.path / "questions.jsonl"
        questions.write_text(json.dumps({"question": "How long?", "answer": "69"}) + "\n")
        self.home.run("evaluate", questions)
        findings = " ".join(self.shown("evaluate", questions, "--offline").split())
        self.assertIn("best member, gpt-6.1-sol (alice).", findings)

    def test_the_last_screen_of_explain_has_the_decision(self):
        self.start()
        filler = "\n\nA further thought on the timetable." * 150
        for texts, columns in [
            ([f"It takes {RIGHT}.", f"{RIGHT}.", f"About {WRONG}."], " +A"),
            ([f"It takes {RIGHT}.", f"{RIGHT}.", f"Just {RIGHT}."], ""),
        ]:
            self.server.answer_of = lambda node, texts=texts: texts[node] + filler
            self.home.run("ask", "How long?", "--wait-for-all")
            lines = self.shown("explain").splitlines()
            self.assertLess(len(lines), 50)
            self.assertRegex(
                "\n".join(lines[-24:]),
                rf"(?ms)^Winner .*^> gpt-6.1-sol +19\.0 +18\.0 +! 3\.0{columns}$"
                r".*^Confidence medium.*1\s+objection\.\Z",
            )
            self.assertEqual("".join(lines).count("Reason 2."), 3)
            self.assertNotIn("timetable", "".join(lines))
        self.assertEqual(self.shown("explain", "--answer", "1").count("timetable"), 150)
        self.assertEqual(self.shown("explain", "--details").count("timetable"), 450)
        self.server.answer_of = lambda node: f"{RIGHT}." + filler * (1, 1, 30)[node]
        self.home.run("ask", "How long?", "--wait-for-all")
        self.assertRegex(self.shown("explain"), "(?s)\nWarning +Too long.*\nWinner")
        self.home.run("ask", "-m", MODELS[0], "How long?")
        solo = self.shown("explain")
        self.assertEqual((solo.count("timetable"), solo.count("winn")), (150, 0))

    def test_a_check_stays_with_its_answer(self):
        self.start()
        first = self.home.json("ask", "-m", MODELS[2], "How long?")["round_id"]
        check = self.home.json("check", first, "-m", "decent")
        outcome = check["check"]["outcome"]
        self.assertIn(outcome, ("contradicted", "doubted"))
        self.assertIn("unchecked", self.shown("ask", "-m", MODELS[0], "How long?"))
        # The same question has another text here.
        self.assertNotRegex(self.shown("explain"), "\nCheck |unchecked")
        explained = " ".join(self.shown("explain", first).split())
        members = ", ".join(MODELS)
        self.assertRegex(explained, f"Check {outcome}.*{members}.*{check['round_id'][:8]}")
        self.assertRegex(self.shown("rounds", "ls"), rf"{check['round_id'][:8]} .*\) +{outcome} ")

        self.server.fail(1, ANSWER)
        self.home.run("ask", "How long?")
        self.assertRegex(self.shown("explain"), r"(?ms)makes the model fail.*^Missing [^\n]*5-5$")

    def test_a_rate_limit_and_a_spent_budget_are_said_once(self):
        self.home = home = Home(self, models=Reckoners)
        home.use_gemini()
        providers = "openai", "anthropic", "gemini"
        home.up(*map("{}/{}".format, providers, MODELS), "--no-test")
        home.servers[2].is_limited = True
        asked = " ".join(self.shown("ask", "How long?").split())
        self.assertRegex(asked, "from gemini-pro-latest: .*wait 3m20s")
        self.assertEqual((asked.count("3m20s"), asked.count(PROVIDER_WORDS)), (1, 0), asked)
        self.assertIn(PROVIDER_WORDS, self.shown("explain", "--details"))
        self.assertNotIn(PROVIDER_WORDS, self.shown("status"))
        # A solo that begins during the pause has no error of its own yet.
        solo = [home.decentctl, "ask", "-m", MODELS[2], "How long?"]
        with Terminal(solo, home.variables, home.path) as running:
            self.assertNotIn("thinking", running.picture(lambda one: "429" in one.text).text)

        home.run("down")
        home.run("up", "--no-test", "--budget", "0.0001")
        for words in ["ask", "How long?"], ["status"]:
            shown = " ".join(self.shown(*words).split())
            self.assertEqual(shown.count("up --budget"), 1, shown)
            self.assertRegex(shown, ".*, ".join(MODELS) + ".*max_cost_usd_per_day: 0.0001")


if __name__ == "__main__":
    unittest.main()
