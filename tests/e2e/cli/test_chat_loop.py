"""`decentctl chat` on a terminal: what a person types, and what the models then receive."""

import base64
import re
import shlex
import types
import unittest

from chat_terminal import ChatTerminal, pasted
from exit_statuses import ERROR, NOT_FOUND, OK, TIMED_OUT, USAGE
from fake_model import ANSWER, JUDGE, text_of
from up_home import Home

MODELS = "llama", "gpt", "qwen"
EVERYBODY = {0, 1, 2}
CTRL_C, CTRL_D, CTRL_U = "\x03", "\x04", "\x15"
UP, ALT_ENTER, BACKSPACE = "\x1b[A", "\x1b\r", "\x7f"
PIXEL = base64.b64decode(
    "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8DwHwAFBQIAX8jx0gAAAABJRU5ErkJggg=="
)


class Loop(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        owner = types.SimpleNamespace(
            addCleanup=cls.addClassCleanup, enterContext=cls.enterClassContext
        )
        cls.home = Home(owner)
        cls.models = cls.home.servers[0]
        entries = [f"{name}@{cls.models.url_of(i)}" for i, name in enumerate(MODELS)]
        cls.home.up(*entries, "--no-test")

    def setUp(self):
        self.models.reset()
        self.models.requests.clear()
        self.addCleanup(self.models.release)

    def chat(self, *words, columns=80, **variables):
        command = [self.home.decentctl, "chat", "--wait-for-all", *words]
        variables = self.home.variables | variables
        terminal = ChatTerminal(command, variables, self.home.path, rows=24, columns=columns)
        self.enterContext(terminal).opening = terminal.await_prompt()
        return terminal

    def asked(self):
        """The members that were called since the last look."""
        members = {node for node, _ in self.models.requests}
        self.models.requests.clear()
        return members

    def heard(self):
        return list(map(text_of, self.models.last_question["messages"]))

    def test_the_prompt_names_the_readers_of_each_message(self):
        chat = self.chat("-m", "llama", "--system", "Be brief.")
        shown = chat.enter("One")
        self.assertIn(self.models.answer_of(0), " ".join(shown.split()))
        self.assertIn("Check: /check", shown)
        self.assertEqual((chat.prompt, self.asked()), ("llama", {0}))
        for words, prompt, members in ("gp", "gpt", {1}), ("qwen gp\t", "gpt,qwen", {1, 2}):
            self.assertNotIn("[y/N]", chat.enter(f"/model {words}") + chat.enter("More"))
            self.assertEqual((chat.prompt, self.asked()), (prompt, members))
        self.assertIn("llama", chat.enter("/model nobody"))
        self.assertEqual(chat.prompt, "gpt,qwen")
        chat.enter("/model council")
        self.assertIn("More: /explain", chat.enter("All"))
        self.assertEqual((chat.prompt, self.asked()), ("council", EVERYBODY))
        self.assertEqual(self.heard()[0], "Be brief.")
        self.assertEqual(self.heard()[1::2], ["One", "More", "More", "All"])
        self.assertIn(self.models.answer_of(1), " ".join(chat.enter("/explain bob").split()))
        chat.enter("/undo")
        self.assertEqual(chat.prompt, "gpt,qwen")
        chat.enter("/new")
        chat.enter("Anew")
        self.assertEqual((self.asked(), self.heard()), ({1, 2}, ["Be brief.", "Anew"]))

    def test_a_chat_resumes_with_its_members_and_shares_its_conversation_with_ask(self):
        chat = self.chat("-m", "gpt")
        chat.enter("One")
        chat.enter("Two")
        chat.type(CTRL_D)
        ended = chat.finish()
        self.assertEqual(ended.status, OK)
        named = re.search(r"decentctl chat (\w+)\r", ended.raw)[1]
        refused = self.home.run("ask", "-c", "Three", expect=ERROR).stderr
        self.assertRegex(refused, r'(?s)llama.*qwen.*"One".*decentctl ask -c -m gpt Three')
        self.home.run("ask", "-c", "-m", "gpt", "Three")
        self.assertEqual(self.heard()[::2], ["One", "Two", "Three"])
        for words, last, questions in ("-c", "Three", ["One", "Two"]), (named, "Two", ["One"]):
            chat = self.chat(words)
            self.assertRegex(chat.opening, f"(?s)> {last}\n.*{self.models.answer_of(1)[:20]}")
            self.assertNotIn("/undo", chat.opening)
            chat.enter("/undo")
            chat.enter("Instead")
            self.assertEqual((chat.prompt, self.heard()[::2]), ("gpt", [*questions, "Instead"]))
        self.assertEqual(self.asked(), {1})

    def test_the_resuming_command_keeps_a_choice_that_no_turn_has_used(self):
        chat = self.chat("-m", "gpt")
        chat.enter("One")
        for choice in "llama,qwen", "council", "decent-merge":
            chat.enter(f"/model {choice}")
            chat.type(CTRL_D)
            chat = self.chat(*shlex.split(re.search("decentctl chat (.*)", chat.finish().raw)[1]))
            self.assertEqual(chat.prompt, choice)
        self.assertRegex(chat.enter("/new"), r"decentctl chat \w+\n")
        self.assertEqual(self.asked(), {1})

    def test_an_id_waits_for_its_running_round(self):
        self.models.hold(0, ANSWER)
        named = self.home.run("ask", "-m", "llama", "--detach", "Slow").stdout.strip()
        self.models.wait_for_held(0, ANSWER)
        words = "ask", "--continue-from", named, "More"
        self.home.run(*words, "--timeout", "300ms", expect=TIMED_OUT)
        command = [self.home.decentctl, *words]
        asking = self.enterContext(ChatTerminal(command, self.home.variables, self.home.path))
        asking.await_text(r"\S.*\n")
        self.models.release()
        self.assertEqual(asking.finish().status, OK)
        self.assertEqual(self.heard(), ["Slow", self.models.answer_of(0), "More"])

    def test_a_check_needs_one_consent_for_further_readers(self):
        chat = self.chat("-m", "llama")
        chat.enter("/check")
        chat.enter("Dose?")
        self.asked()
        for keys in "n\r", CTRL_C, CTRL_D, "y\r":
            chat.type("/check\r")
            self.assertRegex(chat.await_text(r"\[y/N\]"), "(?s)gpt.*qwen")
            chat.type(keys)
            self.assertRegex(chat.await_prompt(), r"^ ?(n|y|\^C)?\n", "the reply ends its line")
            self.assertEqual(self.asked(), EVERYBODY if keys == "y\r" else set())
        chat.enter("Fix that")
        self.assertEqual((self.asked(), len(self.heard())), ({0}, 5))
        self.assertNotIn("[y/N]", chat.enter("/check"))
        self.assertEqual((chat.prompt, self.asked()), ("llama", EVERYBODY))
        chat.enter("/check gpt, qwen  llama")
        self.assertEqual(self.asked(), EVERYBODY)

    def test_lines_typed_before_a_consent_neither_answer_it_nor_vanish(self):
        chat = self.chat("-m", "llama")
        self.models.hold(0, ANSWER)
        chat.type("Dose?\r")
        self.models.wait_for_held(0, ANSWER)
        lines = pasted("/new\nor not?")
        chat.type(f"/check\ry\r{lines}\runfinish")
        self.models.release()
        chat.await_text(r"\[y/N\]")
        chat.type("n\r")
        chat.await_text(r"llama> y$")
        self.assertEqual(self.asked(), {0})
        chat.type(CTRL_C)
        chat.await_text(r"or not\?")
        self.assertEqual(self.asked(), set())
        chat.type("\r")
        chat.await_text("unfinish")
        chat.enter("ed")
        self.assertEqual(self.heard()[::2], ["Dose?", "/new\nor not?", "unfinished"])

    def test_lines_typed_before_a_failure_wait_for_enter(self):
        chat = self.chat()
        for line in "/model lama2", "/modle llama", "/model", "/file none", "/new a", "/undo":
            chat.type(f"{line}\rPrivate\r")
            chat.await_text("council> Private$")
            chat.type(CTRL_C)
            chat.await_prompt()
        self.assertEqual(self.asked(), set())
        chat.enter("/model gpt")
        self.models.fail(1, ANSWER, "no credit")
        chat.type("Fails\r/model llama\rPrivate\r")
        chat.await_text("(?s)no credit.*gpt> Fails$")
        for keys, shown in (CTRL_C, "gpt> /model llama$"), ("\rLast\r", "llama> Private$"):
            chat.type(keys)
            chat.await_text(shown)
        self.assertNotIn("Private", str(self.models.last_question))
        chat.type("\r")
        chat.await_text("llama> Last$")
        self.assertEqual(self.heard(), ["Private"])

    def test_a_command_replaces_a_failed_text(self):
        chat = self.chat("-m", "gpt")
        self.models.fail(1, ANSWER, "no credit")
        chat.enter("Fails")
        self.asked()
        chat.enter("/model llama")
        self.assertEqual((chat.prompt, self.asked()), ("llama", set()))
        chat.enter(UP + UP + "/ok")
        self.assertEqual(self.heard(), ["Fails/ok"])

    def test_ctrl_c_keeps_typed_lines_and_new_names_the_last_answer(self):
        chat = self.chat("-m", "llama")
        chat.enter("Kept")
        self.models.hold(0, ANSWER)
        chat.type("Stopped\r")
        self.models.wait_for_held(0, ANSWER)
        chat.type("/new\r" + CTRL_C)
        chat.await_text("llama> /new$")
        named = re.search(r"decentctl chat (\w+)", chat.enter(""))[1]
        self.models.release()
        chat.enter("Other")
        self.assertIn("> Kept", self.chat(named).opening)

    def test_a_late_revision_without_a_new_answer_keeps_the_findings_of_a_check(self):
        named = self.home.json("ask", "Dose?")["round_id"]
        self.home.run("check")
        self.models.stall()
        self.home.run("ask", "--merge-from", named, "--timeout", "500ms", expect=TIMED_OUT)
        self.models.release()
        self.chat("-c").enter("Kept?")
        self.assertEqual(len(self.heard()), 5)

    def test_a_stopped_council_is_an_error_and_no_question(self):
        chat = self.chat("-m", "llama")
        self.home.run("down")
        self.addCleanup(self.home.run, "up", "--no-test")
        self.assertIn("decentctl up", " ".join(chat.enter("Still there?").split()))

    def test_a_revision_without_a_new_answer_keeps_the_findings_of_a_check(self):
        chat = self.chat()
        chat.enter("Dose?")
        chat.enter("/check")
        self.asked()
        self.assertNotIn("--", chat.enter("/revise"))
        self.assertEqual(self.asked(), EVERYBODY)
        self.chat("-c").enter("Stored?")
        self.assertEqual(len(self.heard()), 5)
        chat.enter("Kept?")
        self.assertEqual(len(self.heard()), 5)
        self.assertEqual(["check" in chat.enter("/undo") for _ in range(3)], [False, True, False])

    def test_a_new_conversation_has_no_file_of_the_old_one(self):
        (self.home.path / "notes.txt").write_text("Private notes")
        chat = self.chat("-m", "llama", "--file", "notes.txt")
        for line in "/new", "/model council", "Public?":
            chat.enter(line)
        self.assertEqual(self.heard(), ["Public?"])

    def test_a_paste_is_one_message_and_no_command(self):
        chat, tall = self.chat("-m", "llama"), "".join(f"\tline {i} 中文\n" for i in range(1000))
        chat.type(pasted("/exit\nsecond line"))
        chat.await_text("second line")
        self.assertEqual(self.asked(), set())
        chat.enter("")
        self.assertEqual(self.heard()[-1], "/exit\nsecond line")
        chat.type(f"Read {pasted(tall)}{BACKSPACE}{pasted(tall)} and {pasted(tall.upper())}")
        self.assertNotIn("line 5", chat.await_text(r"1000 lines #2\]"))
        chat.enter(f"{ALT_ENTER}为什么？")
        self.assertEqual(self.heard()[-1], f"Read {tall} and {tall.upper()}\n为什么？")

    def test_an_unknown_command_is_never_sent(self):
        chat = self.chat("-m", "llama")
        self.assertIn("/model", chat.enter("/modle gpt"))
        for line in "/etc/passwd is what?", "/new topic", "/help", "", "   ":
            chat.enter(line)
        self.assertEqual(self.asked(), set())
        chat.enter(" /etc/passwd is what?")
        self.assertEqual(self.heard(), [" /etc/passwd is what?"])

    def test_an_error_fits_the_window_and_names_no_option(self):
        (self.home.path / "old.txt").write_bytes("Grüße".encode("latin-1"))
        chat = self.chat("-m", "llama", columns=40)
        chat.enter("One")
        for line in "/model nobody", "/check decent-merge", "/explain 7", "/file old.txt", "/new a":
            rows = chat.enter(line).splitlines()[1:-1]
            self.assertIn(max(map(len, rows)), range(1, 40), rows)
            self.assertNotRegex(" ".join(rows), "decentctl|--")
        command = [self.home.decentctl, "chat", "-m", "nobody"]
        with ChatTerminal(command, self.home.variables, self.home.path) as wrong:
            self.assertIn("--model", wrong.finish().text)

    def test_tab_completes_commands_models_and_paths(self):
        (self.home.path / "my notes").mkdir()
        (self.home.path / "my notes/dose.txt").write_text("5 mg")
        (self.home.path / "a.png").write_bytes(PIXEL)
        chat = self.chat("--file", "a.png")
        chat.enter("/mo\tqw\t")
        chat.enter("/f\t~/my n\td\t")
        chat.enter("/file missing.txt")
        chat.enter("How much?")
        self.assertEqual(chat.prompt, "qwen")
        self.assertRegex(self.heard()[0], r'(?s)^\s*How much\?.*a\.png.*"dose.txt".*5 mg')
        self.assertIn("image/png", str(self.models.last_question))
        chat.enter("And then?")
        self.assertEqual(self.heard()[-1], "And then?")
        self.assertEqual(["with a.png" in chat.enter("/undo") for _ in range(2)], [False, True])

    def test_ctrl_c_stops_the_question_and_keeps_the_loop(self):
        chat = self.chat()
        chat.enter("Dropped" + CTRL_C + CTRL_U)
        for node in EVERYBODY:
            self.models.hold(node, JUDGE)
        chat.type("Regretted\r")
        self.models.wait_for_held(0, JUDGE)
        chat.type(CTRL_C)
        chat.await_text(r"(?s)Stopped.*council> ")
        self.models.release()
        self.assertRegex(self.chat("-c").opening, "(?s)Regretted.*/undo")
        chat.enter("Shorter")
        self.assertEqual(self.heard()[-1], "Shorter")
        self.assertEqual(re.findall("Dropped|Regretted", str(self.heard())), ["Regretted"])

    def test_a_failure_keeps_the_typed_text(self):
        chat = self.chat("-m", "llama")
        self.models.fail(0, ANSWER, "no credit")
        self.assertIn("no credit", chat.enter("Again?"))
        self.models.recover()
        chat.enter("")
        self.assertEqual(self.heard(), ["Again?"])
        chat.enter(UP + " Really?")
        self.assertEqual(self.heard()[::2], ["Again?", "Again? Really?"])

    def test_no_history_stores_no_text_and_needs_no_known_terminal(self):
        chat = self.chat("-m", "llama", "--no-history", TERM="unheard-of", LC_ALL="C")
        chat.enter("Geheimnis ü" + BACKSPACE + "ö")
        chat.enter("More")
        self.assertEqual(self.heard()[::2], ["Geheimnis ö", "More"])
        files = [one for one in (self.home.path / ".local/state").rglob("*") if one.is_file()]
        self.assertEqual([one for one in files if b"Geheimnis" in one.read_bytes()], [])
        self.home.run("ask", "-c", "More", before=["setsid", "-w"], expect=NOT_FOUND)

    def test_a_script_and_a_question_get_advice(self):
        for words in [], ["llama"]:
            self.assertIn("decentctl ask", self.home.run("chat", *words, expect=USAGE).stderr)


if __name__ == "__main__":
    unittest.main()
