"""Each use of `decentctl check` and `decentctl judge`."""

import dataclasses

from command import LATEST, Command, Last
from oracle import Refusal
from step import Mishap


class Check(Command):
    def draw_choice(self):
        drawn = super().draw_choice()
        is_misspelt = self.mishap in (Mishap.MISSPELT_NAME, Mishap.MISSPELT_OPTION)
        return drawn if is_misspelt else self.lot.choice([drawn, self.present, None])

    def run_check(self):
        self.add_choice(allows_policy=False)
        self.add_id_file()
        if len(self.asked) < 2 or self.stage.council.evaluator is not None:  # the only judge
            self.refusals.add(Refusal.CANNOT_CHECK)
        return self.run()

    def allow_checks(self, outcome, known, lasts):
        shown_talks, shown_members = self.shown(outcome)
        chosen = shown_members | (self.asked if self.choice else set())
        for talk in filter(None, [known, *shown_talks]):
            self.ledger.allow_check(talk.tokens, chosen, lasts)
        for talk in self.story.talks:
            lasting = self.ledger.lasting_checkers(talk.tokens)
            self.ledger.allow_check(talk.tokens, talk.may | talk.checkers | lasting)

    def list_refusals(self, talk):
        is_repeated = talk.tokens in self.story.checked and not self.choice
        if talk.is_check or not talk.is_answered or is_repeated:
            self.refusals.add(Refusal.CANNOT_CHECK)
        if not self.choice and not self.asked <= talk.heard:
            self.refusals.add(Refusal.CHECK_NEEDS_CONSENT)

    def of_last(self):
        self.words = ["check"]
        outcome = self.run_check()
        self.allow_checks(outcome, self.meant_by_choice(), lasts=True)
        stored = self.last.stored
        if self.is_known() and not self.seats.has_estimate:
            self.list_refusals(stored)
        else:
            self.refusals.add(Refusal.GUESSED)
        self.judge(outcome, self.asked, [stored] if stored else [])
        checked = next(
            (one for one in self.story.talks[::-1] if one.tokens == self.sent and not one.is_check),
            None,
        )
        checked = stored if self.is_known() else checked
        self.note_id_file(checked and self.keep_check(checked, self.heard), self.asked)
        # A check makes its conversation the latest one, and so can a consent to it.
        if self.is_known() and outcome.succeeded and self.mishap is not Mishap.FULL_DISK:
            self.seats.replace(dataclasses.replace(self.last, seat=self.seat))
        elif self.calls or outcome.agreed_to:
            known = checked or self.own.known
            self.seats.replace(Last(self.seat, known, is_unclear=True))
        elif self.seats.last[LATEST].seat != self.seat and self.is_known():
            self.seats.last[LATEST] = dataclasses.replace(self.seats.last[LATEST], stored=None)

    def of_id(self):
        if not self.story.talks:
            return self.of_text()
        round_id, meant = self.draw_id()
        if not round_id:  # the shell drops an empty $(cat id)
            return self.of_last()
        self.words = ["check", round_id]
        outcome = self.run_check()
        self.allow_checks(outcome, meant.known, lasts=False)
        if meant.known:
            self.list_refusals(meant.known)
        else:
            self.refusals.add(Refusal.NO_CONVERSATION)
        self.judge(outcome, self.asked, [meant.known] if meant.known else [])
        return self.note_id_file(
            meant.known and self.keep_check(meant.known, self.heard), self.asked
        )

    def of_text(self):
        self.words = ["check", self.text(), "--answer-file", self.file()]
        outcome = self.run_check()
        self.ledger.allow(self.tokens, self.asked)
        self.judge(outcome, self.asked)
        tokens = frozenset(self.tokens)  # only judges read the text
        talk = self.new_talk(self.asked, is_check=True, checkers=self.asked, tokens=tokens)
        self.note_id_file(talk, self.asked)
        private_to = None if self.mishap is Mishap.MISSPELT_OPTION else self.asked
        self.seats.replace(Last(self.seat, talk, private_to=private_to, is_unclear=True))


class Judge(Command):
    def answers(self):
        self.words = ["judge", self.text(), "--answer", self.text(), "--answer-file", self.file()]
        self.add_choice(allows_policy=False)
        self.add_id_file()
        outcome = self.run()
        self.ledger.allow(self.tokens, self.asked | self.shown(outcome)[1])
        self.judge(outcome, self.asked)
        talk = self.new_talk(self.asked, is_answered=False)
        self.note_id_file(talk, self.asked)
