"""New words go only to the members that their command names. Commands can also overlap."""

import json
import pathlib
import re
import shlex
import subprocess
import types
import unittest

from exit_statuses import ERROR, NOT_AUTHENTICATED, NOT_FOUND, OK
from fake_model import ANSWER
from finders import Finders
from terminal import Terminal
from up_home import Home

PRIVATE, OTHER = 0, 1
BASH = "bash", "--norc", "--noediting"
SHELLS = BASH, ("zsh", "-f", "+o", "zle"), ("dash",)
ASK = "decentctl ask -q -m gpt Secret"
CHECK, WIDEN = "decentctl check -m decent", "decentctl ask -c -m decent Why"
# Its processes have session 0, because their session's leader is outside.
SANDBOX = "unshare", "--map-root-user", "--pid", "--fork", "--mount-proc"


class Shell(Terminal):
    def enter(self, line, reply="n"):
        """Returns the status, and the screen up to the question, or None without a question.
        REQUIRES: the line asks at most one."""
        self._output, question = b"", None
        self.type(f'{line}; echo "<$?>"\n')
        while not (status := re.search(rb"<(\d+)>", self._output)):
            if question is None and b"[y/N]" in self._output:
                question = self._output.decode().partition("\n")[2]
                self.type(reply + "\n")
            assert self._read(), self._output
        return int(status[1]), question


class TwoMembers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        owner = types.SimpleNamespace(
            addCleanup=cls.addClassCleanup, enterContext=cls.enterClassContext
        )
        cls.home = Home(owner, models=Finders)
        cls.private, cls.other, _ = cls.home.servers
        models = f"gpt@{cls.private.url_of(PRIVATE)}", f"llama@{cls.other.url_of(OTHER)}"
        cls.home.up(*models, "--no-test")
        programs = pathlib.Path(cls.home.decentctl).parent
        cls.variables = cls.home.variables | {"PATH": f"{programs}:{cls.home.variables['PATH']}"}

    def setUp(self):
        for server in self.private, self.other:
            server.reset()
            server.findings = lambda *_: []

    def shell(self, command=BASH):
        return self.enterContext(Shell(command, self.variables, self.home.path))

    def is_shared(self, text="Secret"):
        """Since the last look."""
        found = text in json.dumps([*self.other.prompts, *self.other.last_bodies.values()])
        self.other.prompts.clear()
        self.other.last_bodies.clear()
        return found

    def script(self, text):
        (self.home.path / "script").write_text(text + "\n")

    def enter_in_sandbox(self, line, *wrapper):
        """As Shell.enter. Process 1 of a new sandbox runs the line."""
        if subprocess.run([*SANDBOX, "true"], check=False).returncode != 0:
            self.skipTest("the test needs the right to create a user namespace")
        return self.shell().enter(shlex.join([*SANDBOX, *wrapper, "sh", "-c", f"{line}; exit"]))

    def test_each_shell_asks_with_the_title(self):
        for command in SHELLS:
            shell = self.shell(command)
            shell.enter(f"trap : QUIT; {ASK}")
            for line in (
                CHECK,
                WIDEN.replace("-m decent", "--members llama"),
                f"({WIDEN}; exit $?)",
                f"x=$({WIDEN} --json)",
                f"{WIDEN} -q </dev/null | cat",
                f"env time {WIDEN}",
                f"timeout 99 {WIDEN}",
                WIDEN.replace("-m decent", "-m decent-merge"),
                WIDEN.replace("-m decent", "--committee 1"),
                f"sh -c '{CHECK}; exit'",
            ):
                with self.subTest(shell=command[0], line=line):
                    self.assertIn("Secret", shell.enter(line)[1] or "")
                    self.assertFalse(self.is_shared())

    def test_a_reply_or_an_id_adds_the_member(self):
        shell = self.shell()
        for line in f"{CHECK} -q", f"{WIDEN} | cat":
            shell.enter(ASK)
            status, question = shell.enter(line, "y")
            self.assertEqual((status, "Secret" in question, self.is_shared()), (OK, True, True))
        for line in "decentctl check $(cat id)", "decentctl ask --continue-from $(cat id) Why":
            self.assertEqual(shell.enter(f"{ASK} --id-file id; {line} -m decent"), (OK, None))
            self.assertTrue(self.is_shared())
        for line in f"{WIDEN} --estimate", "decentctl ask -c -m gpt Why":
            self.assertEqual(shell.enter(f"{ASK}; {line}"), (OK, None))

    def test_a_command_that_cannot_ask_fails(self):
        shell = self.shell()
        for line in f"{CHECK} & wait $!", f"{CHECK} 2>/dev/null", f"{WIDEN} & wait $!":
            self.assertEqual(shell.enter(f"{ASK}; {line}"), (ERROR, None), line)
        self.assertFalse(self.is_shared())

    def test_a_follow_up_without_its_choice_is_refused_with_the_command(self):
        self.home.run("ask", "-m", "gpt", "Secret")
        self.assertEqual(self.shell().enter("decentctl ask -c Secret too"), (ERROR, None))
        quoted = ["-q", "--system", "Be 'brief'.", "--continue", "it's", "due?"]
        for words in quoted, ["-cq", "--", "-x"]:
            error = self.home.run("ask", *words, expect=ERROR).stderr
            self.assertFalse(self.is_shared())
            advised = shlex.split(error.rpartition("run: decentctl ")[2])
            self.assertEqual(advised[advised.index("-m") + 1], "gpt")
            self.home.run(*advised)
        self.assertRegex(self.private.prompts[-1], r"(?s)^Be 'brief'.*Secret.*it's due\?.*-x$")
        self.assertFalse(self.is_shared())

    def test_a_follow_up_needs_no_reply_wherever_it_runs(self):
        for first, more in (ASK, "ask -c -m gpt More"), ("decentctl ask Public", "ask -c More"):
            self.shell().enter(f"{ASK}; {first}")
            for wrapper in "", "timeout 99", "setsid -w", "sh -c 'exec \"$@\"' sh":
                self.private.prompts.clear()
                line = f"x=$({wrapper} decentctl {more} --wait-for-all | cat)"
                self.assertEqual(self.shell().enter(line), (OK, None), line)
                self.assertRegex(self.private.prompts[-1], f"(?s)^{first.split()[-1]}.*More$")
        self.assertFalse(self.is_shared())

    def test_a_consent_to_checks_counts_in_its_own_session_or_with_an_id(self):
        shell, more = self.shell(), "decentctl ask -c -m gpt More --id-file id"
        shell.enter(f"{ASK}; decentctl check", "y")
        shell.enter(more)
        self.is_shared()
        self.assertEqual(self.shell().enter("setsid -w decentctl check"), (ERROR, None))
        self.assertFalse(self.is_shared())
        self.assertEqual(self.shell().enter("setsid -w decentctl check $(cat id)"), (OK, None))
        self.assertEqual(shell.enter(f"{more}; decentctl check"), (OK, None))

    def test_a_client_without_a_roster_follows_up_beside_other_questions(self):
        settings = self.home.council / "nodes/client/client.yaml"
        bare = settings.with_name("bare.yaml")
        bare.write_text(re.sub(r"(?m)^roster:.*\n", "", settings.read_text()))
        for before, words in (
            ((), ["Public"]),
            ((), ["Again"]),
            (("setsid", "-w"), ["Elsewhere"]),
            ((), ["-c", "More", "--wait-for-all"]),
        ):
            self.home.run("ask", *words, "--config", bare, before=before, expect=NOT_AUTHENTICATED)
        self.assertRegex(self.other.prompts[-1], "(?s)^Again.*More$")

    def test_a_script_in_session_0_continues_its_own_answer(self):
        self.script(f"{ASK}; setsid -w decentctl ask Public; decentctl ask -c -m gpt More")
        self.assertEqual(self.enter_in_sandbox("sh script"), (OK, None))
        self.assertRegex(self.private.prompts[-1], "(?s)^Secret.*More$")

    def test_an_ordinary_day_asks_only_for_further_readers(self):
        first, second, asked = self.shell(), self.shell(), []
        for shell, words in (
            (first, "ask -m gpt One"),
            (first, "ask -c -m gpt Two"),
            (first, "check"),
            (first, "ask -c -m gpt 'fix that'"),
            (first, "check"),
            (second, "ask Public"),
            (second, "ask -c More | cat"),
            (second, "check"),
            (first, "ask -c -m gpt Three"),
            (first, "ask -m gpt Other --id-file id"),
            (first, "check $(cat id) -m decent"),
            (first, "ask -c -m gpt 'fix that'"),
            (second, "ask Another"),
            (second, "ask -c -m gpt Fewer"),
        ):
            status, question = shell.enter(f"decentctl {words}", "y")
            self.assertEqual(status, OK, words)
            asked += [words] * bool(question)
        self.assertEqual(asked, ["check"])

    def overlap(self, late, *later):
        """Runs the question `later` while the other member delays the command `late`."""
        self.other.hold(OTHER, ANSWER)
        how = {"env": self.variables, "cwd": self.home.path}
        quiet = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.DEVNULL)
        with subprocess.Popen(["decentctl", *late], **how, **quiet):
            self.other.wait_for_held(OTHER, ANSWER)
            self.home.run("ask", "-m", "gpt", "Secret", *later)
            self.other.release()

    def test_a_late_answer_does_not_replace_a_later_one(self):
        (self.home.path / "notes.txt").write_text("Late")
        for late in (
            ["review", "--file", "notes.txt"],
            ["ask", "Late"],
            ["ask", "Late", "-m", "llama"],
            ["ask", "Late", "-m", "decent-merge"],
            ["check", "--wait-for-all"],
        ):
            with self.subTest(late):
                self.home.run("ask", "Late", "--wait-for-all")
                self.overlap(late)
                self.home.run("ask", "-c", "Secret again", "-m", "gpt")
                self.assertRegex(self.private.prompts[-1], "(?s)^Secret.*Secret again$")
                self.assertFalse(self.is_shared())

    def test_a_late_review_does_not_hide_an_unstored_private_question(self):
        (self.home.path / "notes.txt").write_text("Not yet reviewed")
        self.overlap(["review", "--file", "notes.txt"], "--no-history")
        self.home.run("ask", "-c", "Secret again", expect=NOT_FOUND)
        self.assertFalse(self.is_shared())

    def test_a_pipeline_continues_its_last_command(self):
        line = "decentctl ask -q First | decentctl ask -m gpt Second"
        self.assertEqual(self.shell().enter(f"{line}; decentctl ask -c -m gpt Third"), (OK, None))
        self.assertRegex(self.private.prompts[-1], "(?s)^Second.*Third$")


if __name__ == "__main__":
    unittest.main()
