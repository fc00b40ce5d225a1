"""Runs TUTORIAL.md as a new user on a terminal, and the examples of the other pages for users.

A block `text` directly after a block `sh` is its output. A line "..." in it stands for any lines.
The reader types the words that follow a prompt of the chat in this output.
"""

import difflib
import json
import os
import pty
import re
import select
import shlex
import subprocess
import termios
import unittest

from chat_terminal import CODES, PROMPT
from http_client import check_dashboard, get
from programs import PATIENCE_SECONDS, ROOT, program
from terminal import CONTROLLING
from up_home import THREE, Home

DOCS = ROOT / "docs"
TUTORIAL = DOCS / "start/TUTORIAL.md"
PAGES = ["use/ASKING", "use/CHECKS", "use/CONCEPTS", "use/TABLES", "use/MODELS", "use/AGENTS"]
PAGES += ["use/REVIEWS", "use/TROUBLESHOOTING", "operate/PROOFS", "operate/UPGRADING"]
PAGES += ["reference/SECURITY", "reference/LIMITS", "internals/EVALUATION"]
EXAMPLE = re.compile(r"(?ms)^```sh\n(.*?)^```\n(?:(```+)text\n(.*?)^\2\n)?")
ADDRESS = "127.0.0.1:7401"  # with the default --port-base
TYPED_IN_CHAT = re.compile(r"(?m)^council> (.+)")
END_OF_BLOCK = "<end of block>"
CODE = r"OK-\w{5}-\w{5}"
VARYING = [
    CODE,
    r"\b[0-9a-f]{8,64}\b",  # ids
    r"\b\d{4}-\d\d-\d\d[ T]\d\d:\d\d(:\d\d)?",
    r"\b\d[\d.,]* ?m?s\b",
]


def examples(page):
    """Returns the commands of each block, and the shown output or an empty text."""
    return [(commands, shown) for commands, _, shown in EXAMPLE.findall(page.read_text())]


def on_screen(written):
    """The text that remains after decentctl has erased its progress."""
    text = ""
    for part in re.split(r"(\x1b\[[\d;?]*[A-Za-z]|\r)", written.replace("\r\n", "\n")):
        if part == "\r":
            text = text[: text.rfind("\n") + 1]
        elif up := re.fullmatch(r"\x1b\[(\d+)A", part):
            text = "\n".join([*text.split("\n")[: -int(up[1]) - 1], ""])
        elif not part.startswith("\x1b"):
            text += part
    return text


def comparable(text):
    """The lines without ids, times, and the widths of columns that follow from them."""
    text = re.sub("|".join(VARYING), "#", text)
    return [" ".join(line.split()) + "\n" for line in text.strip().split("\n")]


def table_of(report):
    """The rows of the worked example in CONCEPTS.md."""
    outcomes = {None: "wins", "scores": "has lower scores", "outvoted": "outvoted"}
    claims = {name: result["claim"] for result in report["results"] for name in result["agents"]}
    rows = ""
    for member in report["agents"]:
        name = member["agent"]
        points = [f"{judge['sheet']['scores'][name]:g}" for judge in report["agents"]]
        cells = [name, claims[name], *points, outcomes[member["answer"]["lost_by"]]]
        rows += f"| {' | '.join(cells)} |\n"
    return rows


def appears(shown, screen):
    lines = [r"(?:.*\n)*" if line == "...\n" else re.escape(line) for line in comparable(shown)]
    return re.fullmatch("".join(lines), "".join(comparable(screen))) is not None


class Reader:
    """A user in a clone. Its quickstart uses the built programs, and free ports."""

    def __init__(self, test):
        self.test, self.home = test, Home(test)
        self.home.use_gemini()
        self.address = f"127.0.0.1:{self.home.base + 301}"
        clone = self.home.path
        test.addCleanup(self.home.run, "down", "--dir", clone / "decentd-tutorial", expect=None)
        programs = clone / "build/release/tools/decentctl"
        programs.mkdir(parents=True)
        for name in ("decentd", "decentctl"):
            (programs / name).symlink_to(program(name))
        (clone / "deploy").mkdir()
        (clone / "deploy/examples").symlink_to(ROOT / "deploy/examples")
        script = shlex.quote(str(ROOT / "deploy/quickstart"))
        words = ["--no-install", "--bin", programs, "--port-base", self.home.base]
        options = shlex.join(map(str, words))
        (clone / "deploy/quickstart").write_text(f'#!/bin/sh\nexec {script} "$@" {options}\n')
        (clone / "deploy/quickstart").chmod(0o755)
        self._start_shell()

    def _start_shell(self):
        """One shell runs all blocks, because a follow-up must come from the question's shell."""
        self._terminal, theirs = pty.openpty()
        self.test.addCleanup(os.close, self._terminal)
        termios.tcsetwinsize(theirs, (50, 100))
        loop = f"while read -r; do cd ~; . ./block; printf '{END_OF_BLOCK}'; done"
        shell = subprocess.Popen(
            [*CONTROLLING, "bash", "-euo", "pipefail", "-c", loop],
            cwd=self.home.path,
            env=self.home.variables | {"TERM": "xterm", "no_proxy": "127.0.0.1"},
            stdin=theirs,
            stdout=theirs,
            stderr=theirs,
        )
        self.test.addCleanup(shell.wait)
        self.test.addCleanup(shell.kill)
        os.close(theirs)

    def type(self, commands, messages=()):
        """Runs commands on a terminal, and returns its text. Agrees to each question, and enters
        one of the messages at each prompt of the chat."""
        (self.home.path / "block").write_text(commands.replace(ADDRESS, self.address))
        os.write(self._terminal, b"\n")
        written, end = b"", END_OF_BLOCK.encode()
        messages, entered_at = list(messages), 0
        while select.select([self._terminal], [], [], 2 * PATIENCE_SECONDS)[0]:
            try:
                written += os.read(self._terminal, 1 << 16)
            except OSError:
                break  # a command has failed, so the shell has ended
            if written.endswith(end):
                break
            if written.endswith(b"Your reply: "):
                os.write(self._terminal, re.findall(CODE.encode(), written)[-1] + b"\n")
            if written.endswith(b"[y/N] "):
                os.write(self._terminal, b"y\n")
            prompt = PROMPT.search(CODES.sub("", written[entered_at:].decode(errors="replace")))
            if messages and prompt and not prompt[2]:
                os.write(self._terminal, messages.pop(0).encode() + b"\r")
                entered_at = len(written)
        screen = on_screen(written.removesuffix(end).decode())
        self.test.assertTrue(written.endswith(end), commands + screen)
        return screen.replace(self.address, ADDRESS).replace(str(self.home.path), "/home/you")

    def chat(self, *questions):
        """Asks like the dashboard's chat, which tests/dashboard tests in a browser."""
        check_dashboard(f"http://{self.address}")
        messages = []
        for question in questions:
            messages.append({"role": "user", "content": question})
            body = {"model": "decent", "messages": messages}
            reply = json.loads(get(f"http://{self.address}/v1/chat/completions", body=body)[2])
            self.test.assertGreaterEqual(reply["decent"]["support"]["members"], 3, reply)
            messages.append(reply["choices"][0]["message"])

    def follow(self, commands, shown):
        screen = self.type(commands, TYPED_IN_CHAT.findall(shown))
        with self.test.subTest(commands):
            difference = "".join(difflib.unified_diff(comparable(shown), comparable(screen)))
            self.test.assertTrue(not shown or appears(shown, screen), f"\n{screen}\n{difference}")


class Manual(unittest.TestCase):
    def test_the_tutorial(self):
        reader = Reader(self)
        # The reader comes from the README, whose quickstart has started other models.
        reader.type(f"deploy/quickstart --no-question {' '.join(THREE)}\n")
        page, steps = TUTORIAL.read_text(), examples(TUTORIAL)
        self.assertEqual(len(steps), page.count("```sh"))
        for commands, shown in steps:
            reader.follow(commands, shown)
            if "decentctl members" in commands:
                reader.chat(*re.search(r'Send "(.*)", and then\s"(.*?)"', page).groups())
        self.assertIn("Sydney", reader.home.ask("-m", "dave")["answer"])

    def test_the_examples_of_the_other_pages(self):
        reader = Reader(self)
        reader.follow(*next(step for step in examples(TUTORIAL) if "--scripted" in step[0]))
        for page in (DOCS / f"{name}.md" for name in PAGES):
            with_output = [example for example in examples(page) if example[1]]
            self.assertTrue(with_output, page)
            for commands, shown in with_output:
                reader.follow(commands, shown)

        report = reader.home.json("ask", "When did the Thirty Years' War end?")
        self.assertIn(f"---|\n{table_of(report)}\n", (DOCS / "use/CONCEPTS.md").read_text())

    def test_the_list_of_commands_is_current(self):
        command = [ROOT / "tools/lint/cli_page.py", program("decentctl"), "--print"]
        current = subprocess.check_output(command, text=True)
        page = DOCS / "reference/CLI.md"
        self.assertEqual(page.read_text(), current, "run tools/lint/cli_page.py")


if __name__ == "__main__":
    unittest.main()
