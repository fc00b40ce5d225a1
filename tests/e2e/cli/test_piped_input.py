"""`decentctl ask` and `judge` in a shell's pipeline: what they read, and what they print."""

import base64
import json
import os
import pty
import socket
import subprocess
import unittest
from unittest import mock

from exit_statuses import CONFIGURATION, FAILED, NOT_FOUND, TIMED_OUT, UNREACHABLE, USAGE
from fake_model import ANSWER, JUDGE, text_of
from office_files import docx, paragraph
from programs import PATIENCE_SECONDS, decentctl, environment, program
from shared_cluster import SharedCluster

PIXEL = base64.b64decode(
    "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8DwHwAFBQIAX8jx0gAAAABJRU5ErkJggg=="
)
FUNCTION = {"type": "function", "function": {"name": "pay"}}


class PipedInput(SharedCluster):
    def ask(self, *arguments, **options):
        return decentctl("ask", *arguments, "-q", *self.cluster.at(), **options)

    def command(self, *arguments):
        return [program("decentctl"), *arguments, "-q", *self.cluster.at()]

    def file(self, name, text):
        path = self.cluster.directory / name
        path.write_text(text)
        return path

    def shown(self):
        return text_of(self.models.last_question["messages"][-1])

    def pipe(self):
        reader, writer = os.pipe()
        return self.enterContext(open(reader, "rb")), self.enterContext(open(writer, "wb", 0))

    def test_the_models_see_a_piped_diff(self):
        diff = ["git", "diff", "--no-index", self.file("a", "Rome\n"), self.file("b", "Lima\n")]
        with subprocess.Popen(diff, stdout=subprocess.PIPE) as git:
            done = self.ask("Review this", stdin=git.stdout)
        self.assertRegex(self.shown(), r"(?s)^Review this\n\ndiff --git .*\n-Rome\n\+Lima$")
        self.assertRegex(done.stderr, r"\d+ B")

    def test_the_argument_the_file_and_the_input_are_joined(self):
        notes = self.file("notes", "two\r\n")
        self.ask("one", "--file", notes, "--stdin", input="\ufeffthree\n")
        self.assertEqual(self.shown(), "one\n\ntwo\n\nthree")
        self.ask("-", "--file", notes, "--stdin", input="one")
        self.assertEqual(self.shown(), "one\n\ntwo")

    def test_judges_see_the_input(self):
        judge = self.command("judge", "Which fits?", "--answer=a", "--answer=b")
        decentctl(*judge[1:], input="the ticket")
        prompts = [json.dumps(b) for key, b in self.models.last_bodies.items() if key[1] == JUDGE]
        self.assertTrue(any("the ticket" in prompt for prompt in prompts))

    def test_input_that_is_empty_or_no_text_is_refused(self):
        causes = {"": "empty", "a\nb\xe9\n": "input:2"}
        causes |= {text.encode("utf-16-le").decode(): "UTF-16" for text in ("Why?", "Почему?")}
        for text, cause in causes.items():
            with self.subTest(text):
                done = self.ask("Review", "--stdin", input=text, encoding="latin-1", expect=USAGE)
                self.assertIn(cause, done.stderr)

    def test_a_stray_nul_and_a_blank_part_are_sent(self):
        for text in "./one\0./two\0", " ":
            self.ask("Review", "--stdin", input=text)
            self.assertEqual(self.shown(), f"Review\n\n{text}")

    def test_a_blank_question_and_a_binary_answer_are_refused(self):
        binary = self.file("binary", "a\0b\0")
        for command in (
            ["ask", " "],
            ["ask", "\u00a0\u3000\u200b"],
            ["ask", "--file", binary],
            ["judge", "Which?", "--answer=a", "--answer-file", binary],
        ):
            with self.subTest(command):
                decentctl(*self.command(*command)[1:], expect=USAGE)

    def test_a_redirected_file_follows_the_question_unless_the_question_is_empty(self):
        with self.file("lines", "next line\n").open("rb") as source:
            self.ask("", stdin=source, expect=USAGE)
            self.ask("Why?", stdin=source)
        self.assertEqual(self.shown(), "Why?\n\nnext line")
        for text in "", "\n":
            self.ask("Why?", input=text)
            self.assertEqual(self.shown(), "Why?")

    def test_a_socket_is_read_only_if_its_text_waits_or_is_demanded(self):
        for text, options in (b"", []), (b"waiting", []), (b"demanded", ["--stdin"]):
            ours, theirs = map(self.enterContext, socket.socketpair())
            if text:
                ours.sendall(text)
                ours.shutdown(socket.SHUT_WR)
            self.ask("Why?", *options, stdin=theirs)
            self.assertEqual(self.shown().split(), ["Why?", *text.decode().split()])

    def test_a_piped_picture_and_document_are_read_as_files_are(self):
        with self.file("a.png", "").open("r+b") as picture:
            picture.write(PIXEL)
            picture.seek(0)
            self.ask("What is this?", stdin=picture)
        self.assertIn("data:image/png", json.dumps(self.models.last_question))
        with self.file("a.docx", "").open("r+b") as document:
            document.write(docx(paragraph("The lease is due.")))
            document.seek(0)
            self.ask("When?", stdin=document)
        self.assertRegex(self.shown(), r"(?s)^When\?.*The lease is due")

    def test_too_much_text_is_refused_before_its_end(self):
        long = self.file("long", "The lease is due in May.\n" * 720_000)
        started = os.times()
        self.assertIn("long", self.ask("Why?", "--file", long, expect=USAGE).stderr)
        self.assertLess(os.times().children_user - started.children_user, 1)
        writer = ["sh", "-c", 'cat "$0"; exec sleep 999', long]
        endless = self.enterContext(subprocess.Popen(writer, stdout=subprocess.PIPE))
        self.addCleanup(endless.kill)
        self.ask("Why?", stdin=endless.stdout, expect=USAGE)

    def test_a_schema_leaves_only_its_value(self):
        self.enterContext(mock.patch.object(self.models, "accepts_any_text", True))
        for schema, answer, value in (
            ({"type": "integer"}, '{"answer": 391}', "391"),
            ({"properties": {"sum": {"type": "number"}}}, '{"sum": 1.10}', '{"sum":1.10}'),
        ):
            reply = {"role": "assistant", "content": answer}
            with mock.patch.object(self.models, "answer_to", return_value=reply):
                done = self.ask("Sum?", "--schema", self.file("schema.json", json.dumps(schema)))
            self.assertEqual(done.stdout, value + "\n")
            self.assertEqual(self.models.last_question["response_format"]["type"], "json_schema")
        self.ask("Sum?", "--schema", self.file("schema.json", "{}"), expect=USAGE)

    def test_input_without_an_argument_is_the_question(self):
        for words in [], ["--system", "Be brief."]:
            self.ask(*words, input="Why so?\n")
            self.assertEqual(self.shown(), "Why so?")
        for source in {"input": ""}, {"stdin": subprocess.DEVNULL}:
            self.ask(expect=USAGE, **source)

    def test_late_input_is_awaited_within_the_timeout(self):
        reader, writer = self.pipe()
        self.models.requests.clear()
        self.ask("Why?", "--timeout", "200ms", stdin=reader, expect=TIMED_OUT)
        pipes = {"stdin": reader, "stdout": subprocess.DEVNULL, "stderr": subprocess.PIPE}
        with subprocess.Popen(self.command("ask", "Why?"), **pipes, env=environment()) as asking:
            self.assertIn(b"</dev/null", asking.stderr.readline())
            self.assertEqual(self.models.requests, [])
            writer.write(b"late")
            writer.close()
            asking.communicate(timeout=PATIENCE_SECONDS)
        self.assertEqual((asking.returncode, self.shown()), (0, "Why?\n\nlate"))

    def test_a_failure_with_json_is_a_document(self):
        at = self.cluster.at()
        for code, status, words in (
            ("usage", USAGE, ["ask", "--json", "--tiemout", "1s", "Why?"]),
            ("usage", USAGE, ["nonsense", "--json"]),
            ("usage", USAGE, ["ask", "Why?", "-m", "nobody", "--json", *at]),
            ("not_found", NOT_FOUND, ["explain", "0123abcd", "--json", *at]),
            ("unreachable", UNREACHABLE, ["rounds", "--json", "--node", "127.0.0.1:1"]),
            ("configuration", CONFIGURATION, ["status", "--config", "missing.yaml", "--json"]),
        ):
            with self.subTest(words):
                done = decentctl(*words, expect=status)
                (error,) = json.loads(done.stdout).values()
                self.assertEqual(error["code"], code)
                self.assertIn(error["message"].splitlines()[0], done.stderr)
        self.assertEqual(decentctl("ask", "--tiemout", "--", "--json", expect=USAGE).stdout, "")
        for node in range(3):
            self.models.fail(node, ANSWER)
        self.assertIn("round_id", self.cluster.ask("Why?", expect=FAILED), "only the report")

    def test_other_input_causes_no_warning(self):
        keyboard, terminal = (self.enterContext(open(end, "r+b", 0)) for end in pty.openpty())
        keyboard.write(b"the next command\n")
        for source in (terminal, subprocess.DEVNULL):
            self.assertEqual(self.ask("Why?", stdin=source).stderr, "")
        with self.file("question", "Why?").open() as source:
            self.assertEqual(self.ask("--file", "/dev/stdin", stdin=source).stderr, "")

    def test_each_unsupported_tool_is_named(self):
        tools = [{"type": "web_search"}, {"type": "code_interpreter"}]
        for listed, status in [(tools, USAGE), ([*tools, FUNCTION], 0)]:
            path = self.file("tools.json", json.dumps(listed))
            done = self.ask("Why?", "--tools", path, expect=status)
            self.assertRegex(done.stderr, "(?s)web_search.*code_interpreter")
            self.assertNotIn("pay", done.stderr)

    def test_only_quiet_in_a_pipe_keeps_control_characters(self):
        answer = "+a\r\n\x0c\x1b[1m\u202e\n"
        for node in range(4):
            self.models.answer_with(node, answer)
        self.enterContext(mock.patch.object(self.models, "accepts_any_text", True))
        ask = self.command("ask", "Why?")
        self.assertEqual(subprocess.check_output(ask, env=environment()), answer.encode())
        plain = subprocess.check_output([word for word in ask if word != "-q"], env=environment())
        self.assertEqual(plain.decode(), "+a\n␌␛[1m<U+202E>\n")
        screen, terminal = (self.enterContext(open(end, "r+b", 0)) for end in pty.openpty())
        subprocess.run(ask, stdout=terminal, env=environment(), check=True)
        self.assertNotIn(b"\x1b", screen.read(100))


if __name__ == "__main__":
    unittest.main()
