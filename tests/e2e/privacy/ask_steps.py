"""Each use of `decentctl ask`."""

import dataclasses

from command import SCRIPT, Command, Last
from oracle import Refusal
from step import Mishap


class Ask(Command):
    def begin(self):
        self.words = ["ask", self.text()]
        self.add_choice()
        outcome = self.run_question()
        self.ledger.allow(self.tokens, self.asked | self.shown(outcome)[1])
        self.judge(outcome, self.if_asked(self.asked))
        self.remember(outcome, self.asked | self.shown(outcome)[1])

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
        if self.last.repeats and self.last.repeats <= self.present and self.lot.random() < 0.5:
            self.choice = self.last.repeats
        elif self.mishap is Mishap.NONE:
            self.choice = self.lot.choice([None, self.present, self.choice])
        replaces = self.lot.random() < (0.3 if self.last.before_stop else 0.02)
        self.words = ["ask", "--replace" if replaces else "-c", self.text()]
        self.add_choice()
        outcome = self.run_question()
        may = self.allow_follow_up(outcome)
        self.list_refusals_of_follow_up(replaces)
        stored = self.last.stored
        must = self.asked if self.choice else self.reachable & (stored.heard if stored else set())
        history = [stored] if stored and not replaces else []
        self.judge(outcome, self.if_asked(must), self.if_asked(history))
        self.remember(outcome, may, follows=self.own.known)

    def allow_follow_up(self, outcome):
        """Returns the members for the new texts."""
        shown_talks, shown_members = self.shown(outcome)
        widened = shown_members | (self.asked if self.choice else set())
        for talk in filter(None, [self.meant_by_choice(), *shown_talks]):
            self.ledger.allow(talk.tokens, widened)
        may = self.asked
        if not self.choice:
            places = [self.last, *[self.own] * bool(self.own.seat)]
            may &= frozenset().union(*(self.audience_of(one, shown_talks) for one in places))
        may |= shown_members
        self.ledger.allow(self.tokens, may)
        return may & self.ledger.common(self.sent) if self.sent else may

    def audience_of(self, last, shown_talks):
        if last.private_to is not None and not shown_talks:
            return last.private_to
        return last.stored.may if last.stored and last.is_answered else self.present

    def list_refusals_of_follow_up(self, replaces):
        last, stored = self.last, self.last.stored
        if not stored or (replaces and not last.before_stop):
            self.refusals.add(Refusal.NO_CONVERSATION)
            return
        is_repeated = last.seat == self.seat and self.choice and self.choice == last.repeats
        if not last.is_answered:
            self.questions.add(Refusal.UNANSWERED)
        if self.choice:
            is_known = self.is_known() or is_repeated
            if not self.asked <= stored.heard and not is_known:
                self.refusals.add(Refusal.GUESSED)
            return
        if last.is_unclear:
            self.refusals.add(Refusal.UNANSWERED)
        if stored.epoch != self.story.epoch:
            self.questions.add(Refusal.NEW_MEMBERS)
        self.continues([dataclasses.replace(stored, is_answered=True)])

    def follow_id(self):
        if not self.story.talks:
            return self.begin()
        round_id, meant = self.draw_id()
        self.words = ["ask", "--continue-from", round_id, self.text()]
        self.add_choice()
        outcome = self.run_question()
        talks = [meant.known] if meant.known else []
        may, must = self.continues(talks)
        if not talks or not round_id:
            self.refusals.add(Refusal.NO_CONVERSATION)
            may = may if self.choice else may & meant.private_to
        for talk in talks:
            self.ledger.allow(talk.tokens, self.shown(outcome)[1])
            if talk.epoch != self.story.epoch:
                self.questions.add(Refusal.NEW_MEMBERS)
        may |= self.shown(outcome)[1]
        self.ledger.allow(self.tokens, may)
        self.judge(
            outcome, self.if_asked(must), self.if_asked([one for one in talks if not one.is_check])
        )
        return self.remember(outcome, may, named=meant.known)

    def revise(self):
        if not self.story.talks:
            return self.begin()
        (round_id, meant), self.choice = self.draw_id(), None
        self.words = ["ask", "--merge-from", round_id]
        self.add_id_file()
        outcome = self.run(waits=False)
        if meant.known and round_id:
            self.revises(meant.known)
        else:
            self.refusals.add(Refusal.NO_CONVERSATION)
        self.judge(outcome)
        may = meant.known.may if meant.known else self.present
        return self.remember(outcome, may, named=meant.known)

    def forget(self):
        self.mishap, self.limit, stopped = Mishap.NONE, None, self.last
        if not stopped.before_stop:
            return self.follow()
        self.words = ["ask", "--forget"]
        outcome = self.run(waits=False)
        if not stopped.stored:
            self.refusals.add(Refusal.NO_CONVERSATION)
        self.judge(outcome)
        for place, last in self.seats.last.items() if outcome.succeeded else ():
            if last.before_stop is stopped.before_stop:
                self.seats.last[place] = Last(last.seat, last.before_stop.known, is_unclear=True)
        return None

    def remember(self, outcome, may, follows=None, named=None):
        """`follows`, `named`: the known conversation that the question continues."""
        is_follow_up = bool({"-c", "--replace"} & set(self.words))
        is_guess = is_follow_up and not (follows and follows.tokens <= self.sent)
        talk = self.new_talk(may)
        self.note_id_file(talk, may)
        if "--estimate" in self.words:
            self.seats.has_estimate = True
            if not outcome.succeeded:
                self.seats.note(self.seat, known=self.own.known, repeats=None, is_unclear=True)
            return
        stores = "--no-history" not in self.words and self.mishap is not Mishap.FULL_DISK
        is_person = self.seat != SCRIPT and not {"-q", "--json"} & set(self.words)
        if talk and stores and outcome.succeeded and "--detach" not in self.words:
            self.seats.replace(Last(self.seat, talk, talk, is_answered=True))
        elif talk and stores and self.stops() and is_person and "--merge-from" not in self.words:
            self.remember_stop(talk, self.last.stored if is_follow_up else named, is_follow_up)
        elif talk and stores and talk.is_answered:  # the programs can fetch the answer later
            self.seats.replace(Last(self.seat, talk, private_to=may, is_unclear=True))
        else:
            self.remember_failure(
                follows if is_guess else talk or follows or named, may, is_follow_up
            )

    def remember_stop(self, talk, before, is_follow_up):
        """A member that was new in the stopped question receives no follow-up."""
        is_certain = bool(before) or talk.tokens <= self.tokens
        if before:
            may = talk.may & before.may
            talk = dataclasses.replace(talk, may=may, heard=talk.heard & before.heard)
        earlier = (self.last.before_stop or self.own) if is_follow_up else self.own
        stopped = Last(self.seat, talk, talk if is_certain else None, private_to=talk.may)
        self.seats.replace(dataclasses.replace(stopped, before_stop=earlier))

    def remember_failure(self, known, may, is_follow_up):
        facts = {"known": known, "repeats": None}
        is_understood = self.mishap is not Mishap.MISSPELT_OPTION
        if self.choice or not is_follow_up:
            # A key's limit is no choice. It counts if the programs have stored the question.
            is_stored = self.calls and "--no-history" not in self.words
            chosen = self.choice if self.limit and not is_stored else may
            facts["private_to"] = chosen if is_understood and chosen != self.present else None
        if is_follow_up and self.calls and (self.is_known() or self.last.repeats):
            facts["repeats"] = self.choice
        if "--replace" in self.words:
            facts["stored"] = None
        is_private = may != self.present and (self.choice or not is_follow_up or self.limit)
        # The programs know the members of a named round as soon as they have sent the question.
        names_round = bool({"--continue-from", "--merge-from"} & set(self.words)) and not (
            self.heard == self.present and not self.limit
        )
        has_list = self.choice and "decent" not in self.words
        is_unread = self.mishap in (Mishap.FULL_DISK, Mishap.EMPTY_VALUE)
        is_unclear = is_private or names_round or has_list or is_unread
        self.seats.note(self.seat, **facts, is_unclear=is_unclear)
