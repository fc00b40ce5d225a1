"""Which conversation `ask --continue` follows, and who receives it."""

import json
import pathlib
import unittest

import faked_clock
from cluster import Cluster
from exit_statuses import ERROR
from fake_model import text_of
from finders import Finders
from http_client import get
from terminal import Terminal
from up_home import Home

TOOLS = [{"type": "function", "name": "shell"}]


class FollowUps(unittest.TestCase):
    def setUp(self):
        self.home = Home(self)
        self.local, self.hosted, _ = self.home.servers
        self.url = self.add("llama:latest", self.local)["base_url"]

    def add(self, name, server):
        return self.home.up("--add", f"{name}@{server.url_of(0)}", "--no-test")

    def terminal(self, *command):
        programs = pathlib.Path(self.home.decentctl).parent
        variables = self.home.variables | {"PATH": f"{programs}:{self.home.variables['PATH']}"}
        return self.enterContext(Terminal(command, variables, self.home.path))

    def questions(self, server):
        return list(map(text_of, server.last_question["messages"][::2]))

    def test_a_terminal_keeps_its_conversation(self):
        self.add("gpt", self.hosted)
        shell = self.terminal("bash", "--norc", "--noediting")
        shell.type("decentctl ask -m llama Mine | cat; echo $((6*7))done\n")
        shell.reply("42done", "")
        self.home.run("ask", "Cron")
        self.home.confirm("ask", "-c", "New")
        shell.type("x=$(decentctl ask -cm llama More); decentctl ask -cm llama Thanks; exit\n")
        self.assertRegex(shell.finish().raw, r'"Mine".*llama')
        self.assertEqual(self.questions(self.local), ["Mine", "More", "Thanks"])
        self.assertEqual(self.questions(self.hosted), ["Cron", "New"])

        self.home.run("ask", "Another")
        self.assertEqual(len(list(self.home.path.rglob("terminal-*.bundle"))), 1, "it is open")

    def test_a_further_receiver_needs_one_answer(self):
        first = self.home.json("ask", "Mine")["round_id"]
        self.add("gpt", self.hosted)
        for reply, choice in ("n", "-m llama"), ("y", ""):
            self.assertEqual(self.hosted.requests, [])
            line = f"decentctl ask --continue-from {first} More && decentctl ask -c {choice} Thanks"
            asking = self.terminal("sh", "-c", line)
            asking.reply("[y/N]", reply + "\n")
            shown = asking.finish()
            self.assertIn("gpt", shown.raw.partition("[y/N]")[0])
            self.assertEqual((shown.status, shown.raw.count("[y/N]")), (0, 1))
        self.assertEqual(self.questions(self.hosted), ["Mine", "More", "Thanks"])

    def test_under_the_guard_only_consent_sends_anything(self):
        first = self.home.json("ask", "Mine")["round_id"]
        self.add("gpt", self.hosted)
        self.local.requests.clear()
        guarded = "ask", "--continue-from", first, "More", "-m", "decent-guarded"
        self.assertIn("--members", self.home.run(*guarded, expect=ERROR).stderr)
        body = {"model": "decent-guarded", "input": "More", "tools": TOOLS}
        body["previous_response_id"] = f"resp_{first}"
        status, _, reply = get(f"{self.url}/responses", None, body)
        self.assertEqual((status, json.loads(reply)["error"]["code"]), (400, "members_not_allowed"))
        self.assertEqual(self.local.requests + self.hosted.requests, [])
        self.home.run(*guarded, "--members", "llama,gpt")
        body["members"] = "llama,gpt"
        self.assertEqual(get(f"{self.url}/responses", None, body)[0], 200)

    def test_each_chosen_model_streams(self):
        self.add("gpt", self.hosted)
        self.hosted.answer_with(0, "Streamed words come before the rest.")
        self.hosted.pause_stream(0, 3)
        asking = self.terminal("decentctl", "ask", "-m", "gpt", "Why?")
        self.assertNotIn("rest", asking.words("Streamed").text)
        self.hosted.resume_streams()
        self.assertIn("before the rest.", asking.finish().text)
        self.home.run("ask", "-m", "gpt", "Unwatched?")
        self.assertEqual(self.hosted.streamed, [0])

    def test_a_renamed_home_keeps_its_conversation(self):
        home = self.home
        for name in "lease.pdf", "other.pdf":
            (home.path / name).touch()
        home.run("ask", "Summarise lease.pdf")
        home.run("down")
        home.variables["HOME"] = str(renamed := home.path / "renamed")
        renamed.mkdir()
        for name in ".local", ".config":
            (home.path / name).rename(renamed / name)
        home.up("--no-test")
        home.run("ask", "-c", "More")
        self.assertEqual(self.questions(self.local), ["Summarise lease.pdf", "More"])


class LastRound(unittest.TestCase):
    def test_a_script_continues_its_review_and_not_the_earlier_question(self):
        home = Home(self, models=Finders)
        model = home.servers[0]
        model.findings = lambda *_: []
        home.up(f"llama@{model.url_of(0)}", "--no-test")
        home.run("ask", "Mine")
        home.run("review", "-", text="--- a/a.py\n+++ b/a.py\n@@ -1 +1 @@\n-old_line\n+new_line\n")
        home.run("ask", "-c", "More")
        self.assertRegex(model.prompts[-1], "(?s)new_line.*More")
        self.assertNotIn("Mine", model.prompts[-1])

    @unittest.skipIf(faked_clock.why_no_clock(), faked_clock.why_no_clock())
    def test_a_clock_that_was_ahead_hides_no_later_round(self):
        home = Home(self)
        with Cluster(home.servers[0], n=1) as cluster:
            clock = faked_clock.FakedClock(cluster.nodes[0])
            cluster.start()
            for offset in "+0m", "+3m", "+0m":
                clock.jump(offset)
                asked = cluster.ask("From another client?")["round_id"]
                self.assertEqual(home.json("explain", *cluster.at())["round_id"], asked)


if __name__ == "__main__":
    unittest.main()
