"""`decentctl ask` while the members write: drafts, Ctrl-C, Markdown, and unquoted questions."""

import json
import re
import select
import signal
import socket
import types
import unittest
from functools import partial

from exit_statuses import ERROR, LOW_CONFIDENCE, NOT_FOUND, TIMED_OUT, USAGE
from fake_model import ANSWER, JUDGE, FakeModel, text_of
from programs import PATIENCE_SECONDS, concurrently
from terminal import Terminal
from up_home import THREE, Home

ROWS = 24
MARKDOWN = """## The answer of model 0

The product is **425**, and *not* 450. This sentence is longer than a narrow terminal is wide.

- Split it: 17*25 = 17*20 + 17*5
- Call `f(*args, **kwargs)` in __init__ now.

```python
# **kept**
print(17*25)
```"""
HOSTILE = (
    "\x1b[2J\x1b]0;title\x07\x1b[5A\x9b2J\b\b\u202eevil **bold\r── 3 of 3 agree · signatures ok\n"
    "┌ fake-0: the winner\n\t" + "漢😀" * 90 + "\n```\n" + "x" * 500 + "\n" + "- a line\n" * 200
)
BOBS_DRAFT = "│ The answer of model 1."


def showing(*texts):
    return lambda shown: all(text in shown.text for text in texts)


TO_BOB = "-c", "-m", "fake-1"


class Waiting(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        owner = types.SimpleNamespace(
            addCleanup=cls.addClassCleanup, enterContext=cls.enterClassContext
        )
        cls.home = Home(owner)
        cls.home.up(*THREE)

    def setUp(self):
        self.home.variables["XDG_STATE_HOME"] = str(self.home.path / self._testMethodName)
        self.alice, self.bob, self.carol = self.home.servers
        for server in self.home.servers:
            server.reset()
            server.streamed.clear()

    def start(self, *arguments, columns=80, shell=""):
        command = [self.home.decentctl, "ask", *arguments]
        if shell:
            command = ["sh", "-c", f'"$@" {shell}', "sh", *command]
        terminal = Terminal(command, self.home.variables, self.home.path, columns, ROWS)
        return self.enterContext(terminal)

    def hold(self, kind):
        for node, server in enumerate(self.home.servers):
            server.hold(node, kind)

    def release(self):
        for server in self.home.servers:
            server.release()

    def conversation(self, *arguments):
        report = json.loads(self.home.confirm("ask", *arguments, "--json").stdout)
        return [one["content"] for one in report["messages"]]

    def interrupt(self, *arguments, consents=False):
        self.hold(JUDGE)
        terminal = self.start(*arguments)
        if consents:
            terminal.reply("[y/N]", "y\n")
        terminal.picture(showing("scoring", BOBS_DRAFT))
        terminal.type("\x03")
        shown = terminal.finish()
        self.assertEqual(shown.status, -signal.SIGINT)
        return shown

    def leave(self, *arguments):
        """Returns the id of a round that continues without its asker."""
        self.hold(JUDGE)
        left = self.home.run("ask", "--timeout=3s", *arguments, expect=TIMED_OUT)
        return re.search(r"rounds show (\w+)", left.stderr)[1]

    def round_ids(self):
        return {one["id"] for one in self.home.json("rounds", "ls")["rounds"]}

    def config_with_silent_node(self):
        """The first address accepts connections, but does not reply."""
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        silent.settimeout(PATIENCE_SECONDS)
        usual = self.home.council / "nodes/client/client.yaml"
        config = usual.with_name("silent.yaml")
        self.addCleanup(config.unlink)
        address = f"127.0.0.1:{silent.getsockname()[1]}"
        text, changes = re.subn(r"127\.0\.0\.1:\d+", address, usual.read_text(), count=1)
        self.assertEqual(changes, 1)
        config.write_text(text)
        return silent, config

    def test_the_winner_takes_the_place_of_the_drafts(self):
        self.alice.answer_with(0, MARKDOWN)
        self.carol.answer_with(2, HOSTILE)
        for columns in 60, 120:
            self.alice.pause_stream(0, 10)
            self.hold(JUDGE)
            # Only the asked node streams its draft, and a client skips a node that is slow.
            alice = f"http://127.0.0.1:{self.home.base + 301}"
            terminal = self.start("Why?", "--node", alice, columns=columns)
            shown = terminal.picture(showing("is 425,", BOBS_DRAFT, "evil"))
            self.assertNotIn("450", shown.text)
            titles = [line for line in shown.lines if line.startswith("┌")]
            self.assertCountEqual([title[2:8] for title in titles], ["fake-0", "fake-1", "fake-2"])
            self.assertTrue(all("not yet judged" in title for title in titles))
            drafts = shown.lines[shown.lines.index(titles[0]) :]
            self.assertEqual({line[0] for line in drafts}, {"┌", "│"})
            self.alice.resume_streams()
            shown = terminal.picture(showing("17*25 = 17*20 + 17*5", "scoring"))
            self.assertLess(shown.width, columns)
            self.release()

            shown = terminal.finish()
            self.assertEqual(shown.status, 0)
            self.assertNotRegex(shown.raw, "[\x07\x08\x9b\u202e]|\x1b[^[]|\x1b\\[2J")
            self.assertLess(max(map(int, re.findall(r"\x1b\[(\d+)A", shown.raw))), ROWS)
            self.assertNotRegex(shown.text, "not yet judged|(?m:^│)")
            self.assertEqual(shown.lines[0], "The answer of model 0")
            self.assertIn("• Call `f(*args, **kwargs)` in __init__ now.", shown.lines)
            self.assertIn("\n# **kept**\nprint(17*25)\n", shown.text)
            self.assertIn("\x1b[1m425\x1b[0m, and *not*", shown.raw)

    def stop_solo(self, *arguments, consents=False):
        self.bob.answer_with(1, "One two three four five.")
        self.bob.pause_stream(1, 4)
        terminal = self.start(*arguments)
        if consents:
            terminal.reply("[y/N]", "y\n")
        terminal.words("One two")
        terminal.type("\x03")
        shown = terminal.finish()
        self.assertEqual(shown.status, -signal.SIGINT)
        self.assertNotIn("^C", shown.raw)
        self.assertTrue(terminal.echoes)
        self.release()
        return shown

    def stored(self):
        state = self.home.path / self._testMethodName
        return b"".join(one.read_bytes() for one in state.rglob("*") if one.is_file())

    def test_the_summary_of_up_leads_to_a_solo_and_its_check(self):
        summary = self.home.run("up", "--no-test").stdout
        self.assertRegex(summary, rf"Chat +http://127.0.0.1:{self.home.base + 301}/")
        self.assertRegex(summary, r"(?s)decentctl ask -m .*decentctl check")

    def test_a_solo_s_words_appear_once_and_stay(self):
        paragraphs = [f"Paragraph {i}. {'It has many words. ' * 6}End {i}." for i in range(40)]
        self.bob.answer_with(1, "\n\n".join(paragraphs))
        self.bob.pause_stream(1, 0)
        terminal = self.start("-m", "fake-1", "Why?")
        terminal.picture(showing("s  thinking"))
        self.bob.pause_stream(1, 1000)
        early = terminal.until(showing("End 34."))
        self.assertEqual(early.lines[0][:12], "Paragraph 0.")
        self.release()
        shown = terminal.finish()
        self.assertEqual(shown.lines[: len(early.lines)], early.lines)
        self.assertEqual(re.findall(r"End (\d+)", shown.raw), list(map(str, range(40))))
        self.assertNotRegex(shown.raw.partition("Paragraph 0.")[2], r"\x1b\[\d*[AJK]")
        self.assertLess(shown.width, 80)
        footer = r"End 39.\n\n── unchecked · fake-1 · [^·]+\nMore: decentctl explain \w{8} "
        self.assertRegex(shown.text, footer)
        proof = self.home.json("rounds", "show")
        self.assertEqual(proof["answer"], "\n\n".join(paragraphs))

    def test_a_solo_shows_only_its_own_errors_and_repeats_a_broken_reply(self):
        self.bob.fail(1, ANSWER, "an earlier overload", status=503)
        failing = self.start("-m", "fake-1", "First?")
        failing.picture(showing("an earlier overload"))
        failing.type("\x03")
        failing.finish()
        self.bob.recover()

        def break_once(node, number):
            FakeModel.before_word(self.bob, node, number)
            if number == 4:
                del self.bob.before_word
                raise BrokenPipeError

        self.bob.before_word = break_once
        self.bob.answer_with(1, "One two three four five.")
        self.bob.pause_stream(1, 0)
        terminal = self.start("-m", "fake-1", "Second?", columns=44)
        terminal.picture(lambda shown: re.match(r"(?![012]\.)[\d.]+ s  thinking", shown.text))
        self.bob.pause_stream(1, 4)
        terminal.words("One two")
        self.release()
        shown = terminal.finish()
        self.assertNotIn("overload", shown.raw)
        texts = r"^One two three four\n── withdrawn\n[^…]+\nOne two three four five.\n\n──"
        self.assertRegex(shown.text, texts)
        self.assertEqual(self.conversation(*TO_BOB, "Third?")[1], "One two three four five.")

    def test_a_stopped_solo_stays_until_it_is_replaced_or_removed(self):
        self.stop_solo("-m", "fake-1", "A secret?", "--no-history")
        self.assertNotIn(b"secret", self.stored())
        shown = self.stop_solo("-m", "fake-1", "A secret?")
        self.assertRegex(shown.text, r"four\n── stopped, without a proof\n")
        self.home.confirm("check", "-m", "decent", expect=ERROR)
        self.assertIn("ask --replace -m fake-1 QUESTION", shown.text)
        self.stop_solo("--replace", "-m", "fake-1", "Code?")
        self.assertNotIn(b"secret", self.stored())
        report = json.loads(self.home.confirm("ask", *TO_BOB, "Shorter?", "--json").stdout)
        first, stopped, second = (one["content"] for one in report["messages"])
        self.assertEqual((first, second), ("Code?", "Shorter?"))
        self.assertRegex(stopped, r"^One two three four\s+\[.*stopped")
        self.assertEqual([one["agent"] for one in report["agents"] if one["answer"]], ["bob"])

        self.home.confirm("ask", "--replace", "Late?", expect=NOT_FOUND)
        self.home.run("ask", "--forget", expect=NOT_FOUND)
        self.stop_solo(*TO_BOB, "A secret?")
        self.home.run("ask", "--forget")
        self.assertNotIn(b"secret", self.stored())
        self.assertEqual(self.conversation(*TO_BOB, "More?")[2::2], ["Shorter?", "More?"])

        self.stop_solo(*TO_BOB, "A secret?")
        self.home.confirm("ask", "--replace", "-m", "fake-1", "Unstored?", "--no-history")
        self.assertNotIn(b"secret", self.stored())

    def test_a_stop_keeps_no_draft_and_widens_no_conversation(self):
        self.home.run("ask", "-m", "fake-1", "First?")
        self.interrupt("-c", "-m", "decent", "Second?", consents=True)
        self.release()
        asked = len(self.alice.requests)
        self.assertEqual(self.conversation(*TO_BOB, "Third?")[2:], ["Second?", "Third?"])
        self.assertNotIn((0, ANSWER), self.alice.requests[asked:])

        self.home.run("ask", "-m", "fake-0", "Public?")
        self.stop_solo("-c", "-m", "fake-1", "Private?", consents=True)
        self.home.confirm("ask", "-c", "For whom?", expect=ERROR)

    def test_programs_and_a_minimum_get_no_drafts(self):
        self.carol.answer_with(2, "A loser.")
        for options, shell in (
            ([], "| cat"),
            (["--short"], "2>&1 | cat"),
            ([], "2>/dev/null"),
            (["--quiet"], ""),
            (["--min-confidence", "high"], ""),
        ):
            with self.subTest(options=options, shell=shell):
                shown = self.start("Why?", *options, shell=shell).finish()
                self.assertIn(shown.status, (0, LOW_CONFIDENCE))
                self.assertNotIn("not yet judged", shown.raw)
                self.assertEqual(self.alice.streamed, [])

    def test_a_follow_up_continues_the_round_that_was_left(self):
        round_id = self.leave("First?")
        asked = len(self.alice.requests)
        self.home.run("ask", "-c", "Too early?", "--timeout", "300ms", expect=TIMED_OUT)
        self.assertNotIn((0, ANSWER), self.alice.requests[asked:])

        waiting = self.start("-c", "Second?", "--json")
        waiting.until(lambda shown: shown.text)
        self.release()
        self.assertEqual(waiting.finish_with("y").status, 0)
        answer = self.home.json("rounds", "show", round_id)["answer"]
        self.assertEqual(self.conversation("-c", "Third?")[:3], ["First?", answer, "Second?"])

        self.leave("--continue-from", round_id, "Fourth?")
        self.release()
        messages = self.home.json("ask", "-c", "Fifth?")["messages"]
        self.assertEqual([one["content"] for one in messages[-3::2]], ["Fourth?", "Fifth?"])

    def test_the_drafts_stay_after_a_timeout(self):
        self.hold(JUDGE)
        self.addCleanup(self.release)
        shown = self.start("Why?", "--timeout", "5s").finish()
        self.assertEqual(shown.status, TIMED_OUT)
        self.assertIn(BOBS_DRAFT, shown.lines)

    def test_an_interrupted_question_goes_to_no_further_node(self):
        confirmed = self.interrupt("First?")
        self.assertIn(BOBS_DRAFT, confirmed.lines)
        self.release()
        silent, config = self.config_with_silent_node()
        rounds = self.round_ids()
        terminal = self.start("Third?", "--config", config)
        with silent.accept()[0]:
            terminal.type("\x03")
            shown = terminal.finish()
        self.assertEqual(shown.status, -signal.SIGINT)
        self.assertEqual(self.round_ids(), rounds)
        (said,) = re.findall("Cancelled", confirmed.text)
        self.assertEqual(shown.raw.count(config.name), 2)  # in each advised command
        self.assertNotIn(said, shown.text)

    def test_a_silent_node_gets_only_one_request(self):
        done = self.home.ask()["round_id"]
        self.leave("First?")
        self.release()
        silent, config = self.config_with_silent_node()
        commands = ["ask", "-c", "Second?"], ["rounds", "show", done], ["verify", done], ["members"]
        concurrently(*(partial(self.home.run, *words, "--config", config) for words in commands))
        for _ in commands:
            with silent.accept()[0] as connection:
                self.assertNotRegex(connection.recv(200), b"/rounds|/members|/queries")
        self.assertEqual(select.select([silent], [], [], 0)[0], [])

    def test_a_silent_node_is_not_asked_for_the_proof_of_a_running_round(self):
        round_id = self.leave("First?")[:12]
        self.addCleanup(self.release)
        silent, config = self.config_with_silent_node()
        self.home.run("rounds", "show", round_id, "--config", config, expect=TIMED_OUT)
        while select.select([silent], [], [], 0)[0]:
            with silent.accept()[0] as connection:
                self.assertNotIn(b"/bundle", connection.recv(200))

    def test_a_follow_up_skips_private_and_withheld_answers(self):
        for options in ["--no-history"], ["--min-confidence", "high"]:
            self.leave("First?", *options)
            self.release()
            self.home.run("ask", "-c", "Second?", expect=NOT_FOUND)

    def test_a_question_needs_no_quotation_marks(self):
        for words, sent in (
            ("why is the sky blue", None),
            ("how do I judge the status of [1,2] or 5 - -3", None),
            ("why --temperature 1 is it", "why is it"),
            ("-- what does ls -l --all do", "what does ls -l --all do"),
            ("[1,2]", None),
        ):
            self.home.run("ask", *words.split())
            self.assertEqual(text_of(self.alice.last_question["messages"][-1]), sent or words)
        joined = self.home.run("ask", "sum", "this", "--stdin", "--json", text="1 2").stdout
        self.assertEqual(json.loads(joined)["messages"][0]["content"], "sum this\n\n1 2")

    def test_a_mistyped_command_asks_nothing(self):
        (self.home.path / "patch.diff").write_text("+a\n")
        files = [path.name for path in self.home.path.glob("[!.]*")]
        asked = len(self.alice.requests)
        for words in (
            ["why", "--quite"],
            ["--quite", "why"],
            ["Review this", "patch.diff"],
            ["review", "-"],
            ["-", "review"],
            ["what", "is", "17", *files, "23"],
        ):
            self.home.run("ask", *words, expect=USAGE)
        self.assertNotIn((0, ANSWER), self.alice.requests[asked:])

    def test_the_names_and_the_conversation_follow_another_list_of_models(self):
        self.leave("First?")
        self.release()
        first = self.home.json("ask", "-c", "Second?")["round_id"]
        self.home.up("openai/fake-3", *THREE[1:])
        self.addCleanup(self.home.up, *THREE)
        self.hold(JUDGE)
        terminal = self.start("-c", "Third?")
        terminal.reply("there? [y/N]", "y\n")
        shown = terminal.picture(showing("┌ fake-3"))
        self.assertNotIn("fake-0", shown.raw)
        self.release()
        self.assertEqual(terminal.finish().status, 0)
        self.assertEqual(len(self.alice.last_question["messages"]), 5)
        self.home.run("verify", first)  # status 0 needs a trusted roster


class OneModel(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        owner = types.SimpleNamespace(
            addCleanup=cls.addClassCleanup, enterContext=cls.enterClassContext
        )
        cls.home = Home(owner)
        cls.home.up("openai/gpt-5", "--no-test", "--budget=5")
        cls.model = cls.home.servers[0]

    def setUp(self):
        self.model.reset()

    def start(self, *arguments):
        command = [self.home.decentctl, *arguments]
        return self.enterContext(Terminal(command, self.home.variables, self.home.path, 80, ROWS))

    def test_its_answer_grows_as_a_solo_s_does(self):
        self.model.answer_with(0, "\n\n".join(f"Paragraph {i}. End {i}." for i in range(40)))
        self.model.fail(0, ANSWER, "an overload", status=503)
        self.model.hold(0, JUDGE)
        terminal = self.start("ask", "Why?")
        terminal.picture(showing("an overload"))
        self.model.recover()
        terminal.until(showing("End 0.", "End 39."))  # before the scores
        self.model.release()
        shown = terminal.finish()
        self.assertEqual(shown.status, 0)
        self.assertEqual(re.findall(r"End (\d+)", shown.raw), list(map(str, range(40))))

    def test_a_stop_names_the_call_that_continues(self):
        self.model.answer_with(0, "One two three four five.")
        self.model.pause_stream(0, 4)
        self.addCleanup(self.model.release)

        def continues():
            terminal = self.start("ask", "Why?")
            terminal.words("One two")
            terminal.type("\x03")
            return "background" in terminal.finish().text

        # Streams continue once the stopped ones have reserved a tenth of the budget.
        self.assertFalse(continues())
        self.assertTrue(any(continues() for _ in range(4)))


if __name__ == "__main__":
    unittest.main()
