"""A command that begins before another question, and ends after it."""

import shlex
import subprocess

from ask_steps import Ask
from command import SCRIPT, Command, terminal_of
from oracle import Talk
from programs import wait_until
from step import Mishap


class Overlap(Command):
    def around_question(self):
        self.mishap, self.limit, self.seat = Mishap.NONE, None, terminal_of(self.seat) or SCRIPT
        models, token = self.stage.models, self.text()
        if self.lot.random() < 0.5:
            (self.story.folder / token).write_text(token)  # the review's title has the file's name
            self.words = ["review", "--file", token]
        else:
            self.words = ["ask", token]
        self.add_choice(allows_policy=self.words[0] == "ask")
        self.ledger.allow(self.tokens, self.asked)
        self.story.late_talks.append(Talk(frozenset(self.tokens), self.asked, frozenset()))
        self.seats.note(self.seat, known=None, repeats=None, is_unclear=True)
        with self.stage.delaying(token):
            has_ended = self.start()
            wait_until(lambda: models.delays.is_set() or has_ended(), "a model is asked")
            self.stage.ignore_open_rounds()
            Ask(self.story, f"{self.number}b", self.seats, self.seat).begin()
            first_call = len(models.calls)
        wait_until(has_ended, "the command in the background ends")
        self.stage.settle()
        self.story.log.append(f"     {self.number} ends")
        self.ledger.verify(models.calls[first_call:])
        self.remember_order()

    def start(self):
        """Returns a function that shows whether the command has ended."""
        story, mark = self.story, f"ended{self.number}"
        story.log.append(f"{self.number}. {self.seat}: decentctl {shlex.join(self.words)} &")
        command = shlex.join([str(self.stage.home.decentctl), *self.words])
        line = f"{{ {command}; : >{mark}; }} </dev/null >/dev/null 2>&1 &"
        if self.seat == SCRIPT:
            how = {"env": story.variables, "cwd": story.folder, "start_new_session": True}
            subprocess.run(["sh", "-c", line], check=True, **how)
        else:
            self.seats.shell(self.seat).enter(f"{line} disown")
        return (story.folder / mark).exists

    def remember_order(self):
        """A follow-up means the later question. If that has no answer, either can be stored."""
        later = self.seats.last[self.seat]
        if later.is_answered:
            is_unclear = self.choice is not None and "decent" not in self.words
            self.seats.note(self.seat, private_to=later.stored.may, is_unclear=is_unclear)
        else:
            self.seats.note(self.seat, stored=None, is_unclear=True)
