"""ask --continue-from follows any stored round, and keeps its choice of members."""

import json
import unittest

from exit_statuses import ERROR, USAGE
from fake_model import ANSWER, text_of
from finders import DIFF, Finders
from programs import wait_until
from up_home import Home


class StoredRounds(unittest.TestCase):
    def setUp(self):
        self.home = Home(self)
        self.first, self.local, self.hosted = self.home.servers
        self.up(self.local)

    def up(self, server):
        self.home.up(f"gpt@{self.first.url_of(0)}", f"llama@{server.url_of(1)}", "--no-test")

    def follow(self, round_id, *more):
        """The messages that bob's model receives."""
        self.home.run("ask", "--continue-from", round_id[:8], "And?", *more)
        return [(one["role"], text_of(one)) for one in self.local.last_question["messages"]]

    def test_a_private_conversation_stays_with_its_model(self):
        home = self.home
        (home.path / "notes.txt").write_text("my diagnosis")
        options = "--members", "llama", "--system", "Be brief.", "--file", "notes.txt"
        private = home.ask(*options)["round_id"]
        home.ask()
        self.first.requests.clear()
        home.run("ask", "--continue-from", private[:8] + "x", "And?", expect=USAGE)
        system, question, *rest = self.follow(private)
        self.assertEqual(system, ("system", "Be brief."))
        self.assertIn("my diagnosis", question[1])
        self.assertEqual(rest, [("assistant", self.local.answer_of(1)), ("user", "And?")])
        home.run("ask", "-c", "And then?", expect=ERROR)
        home.run("ask", "-c", "-m", "llama", "And then?")
        self.assertEqual(len(self.local.last_question["messages"]), 6)
        for wrong in [""], ["xyz"], ["last"], [private, "-c"]:
            home.run("ask", "And?", "--continue-from", *wrong, expect=USAGE)
        self.up(self.hosted)
        home.run("ask", "--continue-from", private, "And?", expect=ERROR)
        self.assertEqual(self.first.requests + self.hosted.requests, [])
        self.follow(private, "--members", "erin")
        self.assertIn("my diagnosis", json.dumps(self.hosted.last_question))

    def test_an_empty_choice_reaches_no_member(self):
        self.home.ask("--wait-for-all")
        self.first.requests.clear()
        for flags in "-m", "-qm", "-cqm":
            self.home.run("ask", flags, "", "Mine?", expect=USAGE)
        self.assertEqual(self.first.requests, [])

    def test_rounds_without_an_ordinary_answer(self):
        home = self.home
        merged = home.json("ask", "Plan a week.", "--model", "decent-merge")
        for one in "first_round", "second_round":
            texts = [text for _, text in self.follow(merged["merge"][one])]
            self.assertEqual(texts, ["Plan a week.", self.first.answer_of(0), "And?"])

        (home.path / "tools.json").write_text('[{"type": "function", "function": {"name": "sh"}}]')
        self.first.call_tool(0, "sh", command="rm -r /data")
        self.local.call_tool(1, "sh", command="rm -r /data")
        held = home.json("ask", "Tidy up.", "--tools", "tools.json", "--guard", "sh", expect=None)
        self.assertRegex(self.follow(held["round_id"])[1][1], r"(?s)held.*rm -r /data")

        self.local.hold(1, ANSWER)
        stopped = home.json("ask", "Private?", "--members", "bob", "--detach")["round_id"]
        self.local.wait_for_held(1, ANSWER)
        words = "--continue-from", stopped, "And?", "--timeout", "300ms"
        early = home.run("ask", *words, "--json", expect=None)
        self.assertEqual((bool(early.returncode), [*json.loads(early.stdout)]), (True, ["error"]))
        home.run("rounds", "cancel", stopped)
        show = "rounds", "show", stopped
        wait_until(lambda: "proof_from" in home.json(*show, expect=None), "it ends")
        self.local.release()
        self.first.requests.clear()
        heard = " ".join(text for _, text in self.follow(stopped))
        self.assertEqual(heard.split(), ["Private?", "And?"])
        self.assertEqual(self.first.requests, [])


class Reviews(unittest.TestCase):
    def test_the_models_read_the_change_and_the_findings(self):
        home = Home(self, models=Finders)
        server = home.servers[0]
        home.up(f"gpt@{server.url_of(0)}", "--no-test")
        home.run("review", "-", text=DIFF)
        (review,) = home.json("rounds", "ls")["rounds"]
        home.run("ask", "--continue-from", review["id"], "Why?", expect=None)
        self.assertRegex(server.prompts[-1], r"(?s)SQL % name.*the first row is skipped.*Why\?$")


if __name__ == "__main__":
    unittest.main()
