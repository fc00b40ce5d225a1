"""A command that begins before another question, and ends after it."""

import pathlib
import shlex
import subprocess

from ask_steps import Ask
from check_steps import Review
from oracle import Talk
from programs import wait_until
from seats import SCRIPT, TYPED, UNKNOWN, Seat
from step import Mishap


class Overlap(Review):
    def around_question(self):
        self.mishap, self.limit, models = Mishap.NONE, None, self.stage.models
        self.seat = Seat(self.seat.session, TYPED.parent) if self.seat.has_person else SCRIPT
        if self.lot.random() < 0.5:
            self.add_file()
        else:
            self.words = ["ask", self.text()]
            self.add_choice()
        (token,) = self.tokens
        self.ledger.allow(self.tokens, self.asked)
        talk = Talk(frozenset(self.tokens), self.asked, frozenset())
        self.story.unnamed_talks.append(talk)
        self.seats.note(self.seat, UNKNOWN)
        later_seat = self.lot.choice([self.seat, self.seat, None])
        with self.stage.delaying(token):
            has_ended = self.start()
            wait_until(lambda: models.delays.is_set() or has_ended(), "a model is asked")
            self.stage.ignore_open_rounds()
            Ask(self.story, f"{self.number}b", self.seats, later_seat).begin()
            first_call = len(models.calls)
        wait_until(has_ended, "the command in the background ends")
        self.stage.settle()
        self.story.log.append(f"     {self.number} ends")
        self.ledger.verify(models.calls[first_call:])

    def start(self):
        """Returns a function that shows whether the command has ended."""
        story, command = self.story, [str(self.stage.home.decentctl), *self.words]
        story.log.append(f"{self.number}. {self.seat}: decentctl {shlex.join(self.words)} &")
        if self.seat == SCRIPT:
            quiet = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.DEVNULL)
            job = subprocess.Popen(command, env=story.variables, cwd=story.folder, **quiet)
            return lambda: job.poll() is not None
        line = f"{shlex.join(command)} </dev/null >/dev/null 2>&1 & echo $! >pid; disown"
        self.seats.shell(self.seat).enter(line)
        process = pathlib.Path("/proc", (story.folder / "pid").read_text().strip())
        return lambda: not process.exists()
