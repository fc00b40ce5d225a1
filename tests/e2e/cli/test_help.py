"""The help, the suggestions, the manual pages, and the completion in real shells."""

import functools
import os
import pathlib
import pty
import re
import select
import shlex
import subprocess
import tempfile
import unittest

from exit_statuses import USAGE
from help_text import commands_in, flags_in
from programs import PATIENCE_SECONDS, program


@functools.cache
def run(line, columns=80, expect=0):
    name, *words = line.split()
    with tempfile.TemporaryDirectory() as home:
        done = subprocess.run(
            [program(name), *words],
            env={**os.environ, "COLUMNS": str(columns), "HOME": home},
            cwd=home,
            input="",
            capture_output=True,
            text=True,
            check=False,
        )
    assert done.returncode == expect, done
    return done.stderr if expect else done.stdout


def tree(command):
    yield command
    for name in commands_in(run(f"{command} --help")):
        yield from tree(f"{command} {name}")


def examples_in(text):
    lines = text.partition("\nExamples:\n")[2].partition("\n\n")[0].replace("\\\n", "")
    return [shlex.split(line) for line in lines.splitlines()]


class Help(unittest.TestCase):
    def test_each_help_fits_and_loses_no_word(self):
        commands = ["decentd", *tree("decentctl")]
        self.assertGreater(len(commands), 60)
        for command in commands:
            with self.subTest(command):
                short, whole = run(f"{command} -h"), run(f"{command} --help")
                narrow = run(f"{command} --help", 60)
                self.assertLess(short.count("\n"), 24)
                for text, columns in (short, 80), (whole, 80), (narrow, 60):
                    self.assertEqual([one for one in text.split("\n") if len(one) > columns], [])
                self.assertEqual(*(text.replace("\\\n", "").split() for text in (whole, narrow)))
                self.assertEqual(examples_in(whole), examples_in(narrow))
                self.assertNotRegex(whole, r"\b(U?INT|FLOAT|POSITIVE|REQUIRED|Excludes)\b|TEXT:")
                if command not in ("decentctl", "decentctl help exit-status"):
                    self.assertIn(command, "\n".join(map(" ".join, examples_in(whole))))

    def test_common_things_come_first_and_internal_ones_are_hidden(self):
        commands = commands_in(run("decentctl help"))
        self.assertEqual(commands[:2], ["chat", "ask"])
        self.assertNotIn("setup-containers", commands)
        self.assertLess(set(commands), set(re.findall(r"[\w-]+", run("decentctl -h"))))
        common = flags_in(run("decentctl ask -h"))
        self.assertLess({"--continue", "--model", "--file"}, common)
        self.assertIn("--tls-authority", flags_in(run("decentctl help ask")) - common)
        self.assertEqual(run("decentctl help rounds ls"), run("decentctl rounds ls --help"))

    def test_a_mistyped_word_gets_a_suggestion(self):
        for typed, meant in {
            "decentctl aks why": "decentctl ask",
            "decentctl pu --help": "decentctl up",
            "decentctl eval": "decentctl evaluate",
            "decentctl stop": "decentctl down",
            "decentctl help reveiw": "decentctl review",
            "decentctl help exit-statu": "decentctl help exit-status",
            "decentctl rostr status": "decentctl roster",
            "decentctl roster aprove 1": "decentctl roster approve",
            "decentctl init --nmae=alice": "--name",
            "decentctl status -json": "--json",
            "decentctl judge why --anwser 1": "--answer",
            "decentctl ask why --modle x": "--model",
            "decentd --helth": "--health",
            "decentctl frobnicate": None,
            "decentctl status --frobnicate": None,
        }.items():
            with self.subTest(typed):
                found = re.search(r"'([^']*)'\?", run(typed, expect=USAGE))
                self.assertEqual(found and found[1], meant)
        # With another status, an agent would run its call without judges.
        self.assertIn("hook install", run("decentctl hook instal", expect=2))

    def test_the_manual_pages_have_each_command_and_flag(self):
        for name in "decentctl", "decentd":
            groff = ["groff", "-man", "-ww", "-Tascii", "-P-cbou"]
            source = run(f"{name} --manual man")
            page = subprocess.run(groff, input=source, capture_output=True, text=True, check=True)
            self.assertEqual(page.stderr, "")
            words = set(re.findall(r"[\w-]+", page.stdout))
            for command in tree(name):
                self.assertIn(f"{command} [OPTIONS]", page.stdout)
                self.assertEqual(flags_in(run(f"{command} --help")) - words, set())


# What the user has typed, and the last word after the tabulator.
COMPLETED = {
    "rev": "review",
    "roster cr": "create",
    "help roster cr": "create",
    "help exi": "exit-status",
    "roster show --js": "--json",
    "ask 'a b' status --tempe": "--temperature",
    "judge --answer-f": "--answer-file",
    "review --format sa": "sarif",
    "review --format=sa": "--format=sarif",
    "log-level deb": "debug",
    "ask --file sal": "sales 1.csv",
    "ask --file=sal": "--file=sales 1.csv",
    "batch --json sal": "sales 1.csv",
    "ask --seed sal": "sal",
    "setup-c": "setup-c",
}


class Completion(unittest.TestCase):
    def check(self, shell, file, setup):
        """Types into the shell. A script in the place of decentctl prints its last argument."""
        home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        # Without this folder, fish starts a process that reads all manual pages.
        for folder in ".local/share", ".cache":
            (home / folder / "fish/generated_completions").mkdir(parents=True)
        (home / file).write_text(run(f"decentctl completion {shell[0]}"))
        (home / "sales 1.csv").touch()
        (home / "decentctl").write_text('#!/bin/sh\nfor last; do :; done; echo "<<$last>>"\n')
        (home / "decentctl").chmod(0o755)
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        process = subprocess.Popen(
            ["setsid", "--ctty", *shell],
            env={"HOME": str(home), "PATH": f"{home}:{os.environ['PATH']}", "TERM": "dumb"},
            cwd=home,
            **dict.fromkeys(["stdin", "stdout", "stderr"], terminal),
        )
        os.close(terminal)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

        def enter(line):
            os.write(keyboard, f"{line}\n".encode())
            shown = b""
            while not (found := re.search(rb"(?s)<<(.*)>>.*ready", shown)):
                self.assertTrue(select.select([keyboard], [], [], PATIENCE_SECONDS)[0], shown)
                shown += os.read(keyboard, 4096)
            return found[1].decode()

        enter(f"{setup}; decentctl")
        self.assertEqual({typed: enter(f"decentctl {typed}\t") for typed in COMPLETED}, COMPLETED)

    def test_bash(self):
        self.check(["bash", "--norc"], "_decentctl", "PS1=ready; source ./_decentctl")

    def test_zsh_with_the_installed_file(self):
        setup = "PS1=ready; fpath=(~ $fpath); autoload compinit; compinit -u -D"
        self.check(["zsh", "-f"], "_decentctl", setup)

    def test_zsh_with_source(self):
        setup = "PS1=ready; autoload compinit; compinit -u -D; source ./_decentctl"
        self.check(["zsh", "-f"], "_decentctl", setup)

    def test_fish(self):
        setup = "function fish_prompt; echo ready; end; set fish_complete_path ~"
        self.check(["fish"], "decentctl.fish", setup)


if __name__ == "__main__":
    unittest.main()
