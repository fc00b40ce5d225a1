"""The way from an answer on a terminal to its round, the other answers and the judges' reasons."""

import re
import shlex
import types
import unittest

from exit_statuses import USAGE
from fake_model import ANSWER, NOTES, FakeModel, shown_answers
from terminal import on_terminal
from up_home import THREE, Home

REASON = "It does not mention backups."
TABLE = """Choose by the number of writers.

| Database | Writers | Use it for | Start |
|---|--:|---|:-:|
| **SQLite** | 1 | Programs that keep their data in one local file | `sqlite3 a.db` |
| PostgreSQL | 100 | Services that many clients change concurrently | `psql` |"""
ESSAY = "Each database has its own strengths. " * 12 + "So measure."
CODE = "```sql\n" + "".join(f"\tSELECT {i};\n" for i in range(30)) + "```"


class Rankers(FakeModel):
    best = 18

    def verdict_of(self, node, schema, prompt):
        reply = super().verdict_of(node, schema, prompt)
        for label, text in shown_answers(prompt).items():
            if label in reply:
                points = self.best - 2 * ("strengths" in text) - 4 * ("SELECT" in text)
                reply[label], reply[label + NOTES] = [points] * len(reply[label]), [REASON, ""]
        return reply


class Answers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        owner = types.SimpleNamespace(
            addCleanup=cls.addClassCleanup, enterContext=cls.enterClassContext
        )
        cls.home = Home(owner, models=Rankers)
        cls.home.up(*THREE)

    def shown(self, *arguments, columns=80):
        home = self.home
        return on_terminal([home.decentctl, *arguments], home.variables, home.path, columns)

    def test_the_votes_of_a_table_name_the_models(self):
        (self.home.path / "rows.csv").write_text("text\nWhy?\n")
        table = self.home.run("batch", "rows.csv", "--prompt", "{text}", "--details").stdout
        self.assertIn("fake-1 (bob): ", table)

    def ask(self, best=18, **how):
        for node, server in enumerate(self.home.servers):
            server.best = best
            server.answer_with(node, (TABLE, ESSAY, CODE)[node])
        return self.shown("ask", "Which database?", **how)

    def advice(self, shown):
        return [shlex.split(one) for one in re.findall(r"decentctl ([^)·\r\x1b]*)", shown.raw)]

    def test_a_table_fits_and_the_footer_has_the_round(self):
        shown = self.ask(columns=60)
        self.assertLess(shown.width, 60)
        self.assertRegex(shown.text, r"│ SQLite +│ +1 │ Programs")
        ((_, round_id),) = self.advice(shown)
        self.assertEqual(self.home.json("explain", round_id)["answer"], TABLE)
        self.assertIn(TABLE, self.home.run("explain", round_id, "--answer", 1).stdout)

    def test_an_incomplete_winner_leads_to_each_whole_answer(self):
        explain, revise = self.advice(self.ask(best=13))
        self.assertEqual(revise[:2], ["ask", "--merge-from"])
        shown = self.shown(*explain)
        self.assertRegex(shown.text, rf"(?s)Which database\?\n.*\n1\. fake-0.*SQLite.*{REASON}")
        self.assertNotRegex(shown.text, "measure|SELECT 29|[0-9a-f]{64}")
        essay, code, details = (self.shown(*one).text for one in self.advice(shown))
        self.assertIn(ESSAY, " ".join(essay.split()))
        self.assertIn(CODE, code)
        self.assertLess(details.index("3. fake-2"), details.index("\nRoster "))
        self.assertRegex(self.home.run(*explain).stdout, r"(?s)Which database\?\n.*\n1\. fake-0")
        for name in "3", "fake-2", "carol":
            self.assertEqual(self.home.run(*explain, "--answer", name).stdout, CODE + "\n")
        for name in "0", "4", "dave":
            self.home.run(*explain, "--answer", name, expect=USAGE)

    def test_models_stand_before_members(self):
        self.home.servers[2].fail(2, ANSWER, "no credit")
        self.addCleanup(self.home.servers[2].recover)
        (self.home.path / "a.txt").write_text("A plan.\n")
        self.ask()
        for command in (
            "explain --details",
            "ask Why? --min-confidence high",
            "ask Why? --members fake-2 --quiet",
            "review --file a.txt",
            "status --details",
            "members",
        ):
            with self.subTest(command):
                text = self.shown(*command.split()).text
                self.assertIn("fake-", text)
                self.assertNotRegex(re.sub(r"fake-\d\s+\(?\w+", "", text), "alice|bob|carol")


if __name__ == "__main__":
    unittest.main()
