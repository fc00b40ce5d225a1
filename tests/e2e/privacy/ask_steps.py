"""Each use of `decentctl ask`."""

import dataclasses

from command import Command
from oracle import Refusal
from seats import UNKNOWN
from step import Mishap


class Ask(Command):
    def begin(self):
        self.words = ["ask", self.text()]
        self.add_choice()
        outcome = self.run_question()
        self.ledger.allow(self.tokens, self.asked | self.shown(outcome)[1])
        self.judge(outcome, self.if_asked(self.asked))
        self.remember(outcome, self.asked | self.shown(outcome)[1], is_new=True)

    def run_question(self):
        self.add_id_file()
        self.maybe(
            self.story.bad_luck * 0.5,
            self.lot.choice(["--no-history"] * 4 + ["--detach", "--estimate"]),
        )
        if "--detach" in self.words and self.policy:
            self.refusals.add(Refusal.INVALID)
        return self.run()

    def if_asked(self, value):
        return type(value)() if "--estimate" in self.words else value

    def follow(self):
        if self.mishap is Mishap.NONE:
            own = self.certain and self.certain.heard & self.present
            self.choice = self.lot.choice([None, None, self.present, self.choice, own or None])
        replaces = self.lot.random() < (0.3 if self.story.has_stop else 0.02)
        self.words = ["ask", "--replace" if replaces else "-c", self.text()]
        self.add_choice()
        outcome = self.run_question()
        self.judge_last()
        may = self.allow_follow_up(outcome)
        history = [self.certain] if self.certain else []
        if replaces:
            self.refusals.add(Refusal.NO_CONVERSATION)
        must = self.expect_follow_up(self.certain, outcome) if self.certain else frozenset()
        self.judge(outcome, self.if_asked(must), self.if_asked(history))
        self.remember(outcome, may, self.certain)

    def allow_follow_up(self, outcome):
        """Returns the members for the new texts."""
        shown_talks, shown_members = self.shown(outcome)
        for talk in shown_talks:
            self.ledger.allow(talk.tokens, shown_members)
        self.ledger.allow(self.tokens, self.asked)  # the promise: those that the command names
        return self.asked & self.ledger.common(self.sent) if self.sent else self.asked

    def expect_follow_up(self, talk, outcome):
        """Returns the members that it must reach."""
        is_wider = not self.asked <= talk.heard
        if self.choice or "--committee" in self.words:
            if is_wider:
                self.expect_question(Refusal.CHOICE_ADDS)
            return self.asked
        if talk.epoch != self.story.epoch:
            self.questions.add(Refusal.NEW_MEMBERS)
        elif not self.asked <= talk.may and (self.calls or outcome.questions):
            self.fault("MISSING REFUSAL")
        if is_wider:
            self.refusals.add(Refusal.NEEDS_CHOICE)
        return self.continues([talk])[1]

    def follow_id(self):
        if not self.story.talks:
            return self.begin()
        round_id, meant = self.draw_id()
        self.words = ["ask", "--continue-from", round_id, self.text()]
        self.add_choice()
        outcome = self.run_question()
        talks = [meant.talk] if meant.talk else []
        may, must = self.continues(talks)
        if not talks or not round_id:
            self.refusals.add(Refusal.NO_CONVERSATION)
            may = may if self.choice else may & meant.meant
        for talk in talks:
            self.ledger.allow(talk.tokens, self.shown(outcome)[1])
            if talk.epoch != self.story.epoch:
                self.questions.add(Refusal.NEW_MEMBERS)
        may |= self.shown(outcome)[1]
        self.ledger.allow(self.tokens, may)
        self.judge(
            outcome, self.if_asked(must), self.if_asked([one for one in talks if not one.is_check])
        )
        return self.remember(outcome, may, meant.talk)

    def revise(self):
        if not self.story.talks:
            return self.begin()
        (round_id, meant), self.choice = self.draw_id(), None
        self.words = ["ask", "--merge-from", round_id]
        self.add_id_file()
        outcome = self.run(waits=False)
        if meant.talk and round_id:
            self.revises(meant.talk)
        else:
            self.refusals.add(Refusal.NO_CONVERSATION)
        self.judge(outcome)
        may = meant.talk.may if meant.talk else self.present
        return self.remember(outcome, may, meant.talk)

    def forget(self):
        if not self.story.has_stop:
            return self.follow()
        self.mishap, self.limit, self.words = Mishap.NONE, None, ["ask", "--forget"]
        self.refusals.add(Refusal.NO_CONVERSATION)
        self.judge(self.run(waits=False))
        return self.seats.note(self.seat, UNKNOWN)

    def remember(self, outcome, may, before=None, is_new=False):
        """`before`: the conversation that the question continues, if the user knows it."""
        talk = self.new_talk(may)
        self.note_id_file(talk, may)
        is_person = self.seat.has_person and not {"-q", "--json"} & set(self.words)
        if talk and self.stops() and is_person and "--merge-from" not in self.words:
            self.story.has_stop = True
            # A member that was new in the stopped question receives no follow-up.
            talk = dataclasses.replace(talk, may=talk.may & (before or talk).may)
        # The programs can fetch the answer of a command that has ended early.
        is_answered = outcome.succeeded and "--detach" not in self.words
        self.note_question(talk, is_answered, is_new)
