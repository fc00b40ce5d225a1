"""When shells and scripts must confirm a conversation. Commands can also overlap."""

import json
import pathlib
import re
import shlex
import subprocess
import types
import unittest

from exit_statuses import ERROR, NOT_AUTHENTICATED, OK
from fake_model import ANSWER
from finders import Finders
from programs import forget_questions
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
        forget_questions(self.variables)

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

    def test_a_script_s_question_interrupts_a_typed_conversation(self):
        self.script(f"{ASK}; exit")
        line = "decentctl ask -q Public; sh script; decentctl ask -c Secret too"
        status, question = self.shell().enter(line)
        self.assertEqual((status, '"Secret"' in question, self.is_shared()), (ERROR, True, False))

    def test_a_helper_s_question_does_not_take_a_private_follow_up(self):
        helper, more = "decentctl ask -q Public --wait-for-all", "decentctl ask -c Secret too"
        for before in (
            f"{ASK}; bash -c 'cd .; {helper}'",
            f"{ASK}; helper() {{ {helper}; }}; helper; helper",
            f"timeout 99 {ASK}; sh -c 'exec {helper}'",
            f"{ASK}; sh -c '{helper}; decentctl ask -c More 2>/dev/null; exit'; env {helper}",
        ):
            with self.subTest(before):
                status, question = self.shell().enter(f"{before}; {more}")
                self.assertEqual((status, '"Public"' in question), (ERROR, True))
                self.script(f"{before}; {more}")
                self.assertEqual(self.shell().enter("setsid -w bash script"), (ERROR, None))
                self.assertFalse(self.is_shared())

    def assert_helper_takes_no_follow_up(self, before):
        line = f"{before}; sh -c 'exec decentctl ask -q Public'; decentctl ask -c Secret too"
        forget_questions(self.variables)
        status, question = self.shell().enter(line)
        self.assertEqual((status, '"Public"' in (question or "")), (ERROR, True))
        self.script(line)
        self.assertEqual(self.shell().enter("setsid -w bash script"), (ERROR, None))
        self.assertFalse(self.is_shared())

    def test_a_helper_does_not_take_the_follow_up_of_a_failed_question(self):
        for words in (
            "ask -m gpt --file missing Mine",
            "ask --members gpt --file missing Mine",
            "ask -m decent-merge:gpt --file missing Mine",
            "ask -m decent-solo Mine",
            "ask -m gtp Mine",
            "ask --modle gpt Mine",
            "ask \N{EN DASH}m gpt Mine",
            "ask -m gpt --max-tokens many Mine",
            "ask -m gpt --config missing Mine",
            "ask --api-key-file missing Mine",
            "ask --continue-from abababab Mine",
            "ask --merge-from abababab",
            "ask --accept abababab",
            "aks -m gpt Mine",
            "-m gpt Mine",
            "what is my status -m gpt",
            "check Mine --members gpt --answer-file missing",
            "review --members gpt --file missing",
        ):
            with self.subTest(words):
                self.assert_helper_takes_no_follow_up(f"decentctl {words}")

    def test_a_helper_does_not_take_the_follow_up_of_a_lost_log(self):
        log = "~/.local/state/decentd/conversations/questions"
        elsewhere = "setsid -w decentctl ask -q Other"
        full_disk = "env --ignore-signal=XFSZ prlimit --fsize=0"
        for before in (
            f"{full_disk} {ASK}",
            f"{ASK}; {full_disk} {elsewhere}; {elsewhere}",
            f"{ASK}; echo damaged >{log}",
        ):
            with self.subTest(before):
                self.assert_helper_takes_no_follow_up(before)
        line = "decentctl ask -q Public; decentctl ask -c More"
        self.script(line)
        self.assertEqual(self.shell().enter(f"{ASK}; rm {log}; setsid -w sh script"), (OK, None))
        self.assertEqual(self.shell().enter(line)[0], ERROR)

    def test_a_private_question_outlasts_a_long_log(self):
        many = "for i in $(seq 520); do setsid -w decentctl ask --file missing; done 2>/dev/null"
        helper = "sh -c 'exec decentctl ask -q Public'"
        self.script(f"{ASK}; setsid -w {ASK}; {many}; {helper}; decentctl ask -c Secret too")
        how = {"env": self.variables, "cwd": self.home.path, "input": b"", "capture_output": True}
        done = subprocess.run(["setsid", "-w", "bash", "script"], **how, check=False)
        self.assertEqual((done.returncode, self.is_shared()), (ERROR, False))
        log = (self.home.path / ".local/state/decentd/conversations/questions").read_bytes()
        self.assertLess(len(log), 300 * 100)

    def test_a_failed_question_to_the_whole_council_needs_no_reply(self):
        for words in "-c More", "--forget", "--file missing", "-m decent-merge --file missing":
            forget_questions(self.variables)
            failed = f"decentctl ask {words} 2>/dev/null"
            line = f"{failed}; decentctl ask -q Public; decentctl ask -c More"
            self.script(line)
            self.assertEqual(self.shell().enter("setsid -w sh script"), (OK, None), words)
            self.assertEqual(self.shell().enter(line), (OK, None), words)

    def test_a_helper_does_not_take_the_follow_up_of_another_terminal(self):
        line = "sh -c 'exec decentctl ask -q Public'; decentctl ask -c Secret too"
        self.shell().enter(ASK)
        status, question = self.shell().enter(line)
        self.assertEqual((status, '"Public"' in question, self.is_shared()), (ERROR, True, False))
        for ending in "2>&1 | cat", "2>/dev/null", "& wait $!":
            status, question = self.shell().enter(f"set -o pipefail; {line} {ending}")
            self.assertEqual((status, question, self.is_shared()), (ERROR, None, False), ending)
        self.script("decentctl ask -q Public; decentctl ask -c More; exit")
        self.assertEqual(self.shell().enter("sh script 2>/dev/null"), (OK, None))
        self.assertEqual(self.shell().enter("setsid -w sh script"), (OK, None))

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

    def test_adopted_commands_do_not_share_a_private_follow_up(self):
        # The subshell ends at once, and its command waits until process 1 has adopted it.
        self.script('until grep -qx "PPid:.1" /proc/$$/status; do sleep 0.01; done; exec "$@"')
        commands = ASK, "decentctl ask -q Public --wait-for-all", "decentctl ask -c Secret too"
        orphans = [f"(sh script {one} &) 2>&1 | cat" for one in commands]
        line = "; ".join([*orphans[:2], f"{orphans[2]} | grep -e --continue-from"])
        self.assertEqual(self.enter_in_sandbox(line, "setsid"), (OK, None))
        self.assertIn("Public", json.dumps(self.other.prompts))
        self.assertFalse(self.is_shared())

    def test_one_reply_moves_a_shell_to_a_wider_conversation(self):
        shell, public, more = self.shell(), "decentctl ask -q Public", "decentctl ask -c More"
        shell.enter(f"{ASK}; {public}; {more} --estimate; {public}")
        self.assertEqual(shell.enter(more)[0], ERROR)
        status, question = shell.enter(f"{public}; {more}", "y")
        self.assertEqual((status, '"Public"' in question), (OK, True))
        self.assertEqual(shell.enter(f"{more} && {public} && {more}"), (OK, None))
        self.assertEqual(shell.enter(f"{ASK}; {WIDEN}", "y")[0], OK)
        self.assertEqual(shell.enter(more), (OK, None))

    def test_a_check_or_a_choice_follows_a_wider_question_without_a_reply(self):
        for last in "decentctl check", WIDEN, "decentctl ask -c -m llama Why":
            self.script(f"{ASK}; decentctl ask -q Public; {last}")
            self.assertEqual(self.shell().enter("setsid -w bash script"), (OK, None), last)
            self.assertFalse(self.is_shared())

    def test_a_confirmed_check_brings_a_conversation_into_this_shell(self):
        more = "decentctl ask -c Secret too"
        for line, expected in (more, OK), (f"decentctl ask -q Public; {more}", ERROR):
            self.shell().enter("decentctl ask -q -m gpt Mine")
            shell = self.shell()
            self.assertEqual(shell.enter(CHECK, "y")[0], OK)
            self.assertEqual(shell.enter(line)[0], expected)
            self.assertFalse(self.is_shared())

    def test_a_script_continues_its_own_answer_without_a_reply(self):
        shell, more = self.shell(), "decentctl ask -c More"
        for text, line in (
            (f"{ASK}; {more}", "sh script"),
            (f"{ASK}; {more}", "sh script & wait $!"),
            (f"{ASK}; exec {more}", "sh script"),
            (f"set -m; {ASK}; {more}", "bash script"),
            (f"x=$({ASK}); {more} | cat", "bash script"),
            (f"{ASK}; {more}", "setsid -w zsh -f script"),
            ("", f"bash -c '{ASK}; {more}'"),
        ):
            with self.subTest(text=text, line=line):
                self.script(text)
                self.private.prompts.clear()
                self.assertEqual(shell.enter(line), (OK, None))
                self.assertRegex(self.private.prompts[-1], "(?s)^Secret.*More$")

    def test_a_script_in_session_0_continues_its_own_answer(self):
        more = "decentctl ask -c More"
        for text in (
            f"{ASK}; {more}; exit",
            f"{ASK}; exec {more}",
            f"decentctl ask Public; sh -c '{ASK}; exec {more}'; exit",
        ):
            with self.subTest(text):
                self.script(text)
                self.private.prompts.clear()
                self.assertEqual(self.enter_in_sandbox("sh script"), (OK, None))
                self.assertRegex(self.private.prompts[-1], "(?s)^Secret.*More$")
                self.assertFalse(self.is_shared())

    def test_a_script_in_session_0_does_not_continue_another_program_s_answer(self):
        public, more = "decentctl ask -q Public --wait-for-all", "decentctl ask -c Secret too"
        for line in (
            f"sh -c '{public}; exit'; sh -c '{more}; exit'",
            f'sh -c \'{ASK}; sh -c "{public}; exit"; {more}; exit\'',
            f"sh -c '{public}; setsid -w {ASK}; {more}; exit'",
            f"{public}; {more}",  # process 1 also adopts the commands of scripts that have ended
        ):
            with self.subTest(line):
                self.assertEqual(self.enter_in_sandbox(line)[0], ERROR)
                self.assertIn("Public", json.dumps(self.other.prompts))
                self.assertFalse(self.is_shared())

    def test_a_person_in_session_0_is_offered_its_last_conversation(self):
        self.script(f"decentctl ask -q Public; sh -c '{ASK}; exit'; decentctl ask -c More; exit")
        status, question = self.enter_in_sandbox("sh script")
        self.assertEqual((status, '"Secret"' in question), (ERROR, True))

    def test_an_ordinary_day_asks_two_questions(self):
        first, second, asked = self.shell(), self.shell(), []
        for shell, words in (
            (first, "ask -m gpt One"),
            (first, "ask -c Two"),
            (first, "check"),
            (first, "ask -c 'fix that'"),
            (first, "check"),
            (second, "ask Public"),
            (second, "ask -c More | cat"),
            (second, "check"),
            (first, "ask -c Three"),
            (first, "ask -m gpt Other --id-file id"),
            (first, "check $(cat id) -m decent"),
            (first, "ask -c 'fix that'"),
            (second, "ask Another"),
            (second, "ask -c -m gpt Fewer"),
        ):
            status, question = shell.enter(f"decentctl {words}", "y")
            self.assertEqual(status, OK, words)
            asked += [words] * bool(question)
        self.assertEqual(asked, ["check", "ask -c More | cat"])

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
                forget_questions(self.variables)
                self.home.run("ask", "Late", "--wait-for-all")
                self.overlap(late)
                choice = ["-m", "gpt"] * ("llama" in late)  # that question has left out gpt
                self.home.run("ask", "-c", "Secret again", *choice)
                self.assertRegex(self.private.prompts[-1], "(?s)^Secret.*Secret again$")
                self.assertFalse(self.is_shared())

    def test_a_late_review_does_not_hide_an_unstored_private_question(self):
        (self.home.path / "notes.txt").write_text("Not yet reviewed")
        self.overlap(["review", "--file", "notes.txt"], "--no-history")
        self.home.run("ask", "-c", "Secret again", expect=ERROR)
        self.assertFalse(self.is_shared())

    def test_a_pipeline_continues_its_last_command(self):
        line = "decentctl ask -q First | decentctl ask --stdin -m gpt Second"
        self.assertEqual(self.shell().enter(f"{line}; decentctl ask -c Third"), (OK, None))
        self.assertRegex(self.private.prompts[-1], "(?s)^Second.*Third$")


if __name__ == "__main__":
    unittest.main()
