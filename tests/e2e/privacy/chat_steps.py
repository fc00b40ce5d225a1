"""A person in `decentctl chat`. The prompt names the readers of each message."""

import re
import shlex

from chat_terminal import pasted
from check_steps import Check
from oracle import TOKEN, Refusal
from seats import TERMINALS, UNKNOWN, Seat
from stage import PROMPT
from step import Mishap

# The editor can write the prompt again, with the text of a failed message behind it.
CHAT_PROMPT = re.compile(rf"{PROMPT.pattern}|\n(?:\S+> )*(?P<label>\S+)> \S*$")
CLEAR_LINE = "\x15"


class Chat(Check):
    """`history`: the conversation's possible tokens. `is_picked`: the user has named readers."""

    def converse(self):
        lot = self.lot
        if not self.seat.has_person:
            self.seat = Seat(lot.choice(TERMINALS), "shell")
        self.shell, self.history, self.mishap = self.seats.shell(self.seat), set(), Mishap.NONE
        self.choice = lot.choice([None, self.draw_choice()])
        self.is_picked = bool(self.choice)
        words = ["chat", "--wait-for-all", *(["-m", ",".join(self.names())] if self.choice else [])]
        ids = [[one.round_id] for one in self.story.talks[-2:]]
        resumes = lot.choice([[], ["-c"], ["-c"], *ids])
        if self.limit:
            words += ["--api-key-file", f"../{self.stage.keys[self.limit].name}"]
        opened = self.enter(shlex.join([str(self.stage.home.decentctl), *words, *resumes]))
        self.ledger.verify(self.calls)
        if not self.label:
            if not resumes and self.reachable and not self.refusals and self.has_all_roles():
                self.fault("UNLISTED REFUSAL")
            return
        for talk in self.talks_with(set(TOKEN.findall(opened.text))):
            self.history |= talk.tokens
        actions = [*[self.send] * 5, self.pick, self.pick, self.check, self.undo, self.begin_anew]
        for action in [*lot.choices([*actions, self.mistype], k=3), self.send]:
            self.mishap, self.refusals, self.questions = Mishap.NONE, set(), set()
            action()
        self.mishap = Mishap.NONE
        self.enter("/exit")
        self.seats.note(self.seat, UNKNOWN)

    def has_all_roles(self):
        return self.stage.council.evaluator is None

    def talks_with(self, tokens):
        return [one for one in self.story.talks + self.story.unnamed_talks if one.tokens & tokens]

    def enter(self, line):
        def action():
            agrees = lambda: self.lot.random() < 0.6  # noqa: E731
            return self.shell.enter(CLEAR_LINE + line, agrees, self.stops, CHAT_PROMPT)

        outcome = self.perform(f"{self.seat}: {line!r}", action)
        self.label = CHAT_PROMPT.search(outcome.text)["label"]
        return outcome

    def named_by_prompt(self):
        return self.stage.members_in(self.label) or self.reachable

    def send(self):
        lot, named, token = self.lot, self.named_by_prompt(), self.text()
        if lot.random() < 0.2:
            self.mishap = lot.choice([Mishap.MODELS_FAIL, Mishap.INTERRUPTED])
        outcome = self.enter(lot.choice([token, token, pasted(f"/{token}")]))
        self.ledger.allow({token}, named)
        self.ledger.allow(self.history, self.shown(outcome)[1])
        self.ledger.allow(self.history, named if self.is_picked else set())
        self.ledger.verify(self.calls)
        if outcome.questions and self.story.epoch == 0:  # only a new member needs a consent
            self.fault("UNLISTED QUESTION")
        is_ordinary = self.mishap is Mishap.NONE and self.has_all_roles() and not outcome.questions
        # A resumed conversation can have lost its members, or be a check of a text.
        if is_ordinary and named <= self.reachable and (self.calls or not self.history):
            if not named <= self.heard:
                self.fault(f"LOST: the members {sorted(named - self.heard)} were not asked")
        self.history.add(token)
        self.new_talk(self.ledger.common(self.sent) if self.sent else named, is_plain=False)

    def pick(self):
        self.choice = self.draw_choice()
        self.enter("/model " + (",".join(self.names()) if self.choice else "council"))
        self.ledger.verify(self.calls)
        self.is_picked = True
        is_valid = not self.refusals and self.has_all_roles() and self.reachable
        if is_valid and self.named_by_prompt() != self.asked:
            self.fault(f"WRONG PROMPT: {self.label}")

    def check(self):
        self.choice = None
        outcome = self.enter("/check")
        self.ledger.allow_check(self.history, self.shown(outcome)[1], lasts=True)
        self.allow_checks(outcome, None, lasts=True)
        self.refusals.add(Refusal.CANNOT_CHECK)
        self.judge(outcome)
        if self.calls:
            self.story.checked.add(self.sent)

    def undo(self):
        self.enter_without_effect("/undo")

    def begin_anew(self):
        before = self.label
        self.enter_without_effect("/new")
        self.history = set()
        if self.label != before:
            self.fault(f"WRONG PROMPT: {self.label} after {before}")

    def mistype(self):
        self.enter_without_effect(f"/{self.text()}")

    def enter_without_effect(self, line):
        self.enter(line)
        if self.calls:
            self.fault("A COMMAND WAS SENT")
