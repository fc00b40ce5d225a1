"""Each use of `decentctl check`, `decentctl judge` and `decentctl review`."""

from command import Command
from oracle import Refusal, Talk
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
        """`known`: the conversation of the command's id."""
        shown_talks, shown_members = self.shown(outcome)
        chosen = shown_members | (self.asked if self.choice and known else set())
        for talk in filter(None, [known, *shown_talks]):
            self.ledger.allow_check(talk.tokens, chosen, lasts)
        for talk in self.story.talks + self.story.unnamed_talks:
            lasting = self.ledger.lasting_checkers(talk.tokens)
            self.ledger.allow_check(talk.tokens, talk.may | talk.checkers | lasting)

    def list_refusals(self, talk):
        is_repeated = talk.tokens in self.story.checked and not self.choice
        if talk.is_check or talk.is_review or not talk.is_answered or is_repeated:
            self.refusals.add(Refusal.CANNOT_CHECK)
        if not self.choice and not self.asked <= talk.heard:
            self.refusals.add(Refusal.CHECK_NEEDS_CONSENT)

    def of_last(self):
        self.words = ["check"]
        outcome = self.run_check()
        self.judge_last()
        self.allow_checks(outcome, None, lasts=True)
        if self.certain:
            self.list_refusals(self.certain)
        if self.certain and not self.asked <= self.certain.heard:
            self.expect_question(Refusal.CHOICE_ADDS)
        self.judge(outcome, self.asked, [self.certain] if self.certain else [])
        talks = [one for one in self.story.talks if one.tokens == self.sent and not one.is_check]
        checked = self.certain or (talks[-1] if talks else None)
        self.note_id_file(checked and self.keep_check(checked, self.heard), self.asked)
        self.seats.note_opened(self.seat, may_be_latest=False)

    def of_id(self):
        if not self.story.talks:
            return self.of_text()
        round_id, meant = self.draw_id()
        if not round_id:  # the shell drops an empty $(cat id)
            return self.of_last()
        self.words = ["check", round_id]
        outcome = self.run_check()
        self.allow_checks(outcome, meant.talk, lasts=False)
        if meant.talk:
            self.list_refusals(meant.talk)
        else:
            self.refusals.add(Refusal.NO_CONVERSATION)
        self.judge(outcome, self.asked, [meant.talk] if meant.talk else [])
        self.seats.note_opened(self.seat, may_be_latest=False)
        return self.note_id_file(
            meant.talk and self.keep_check(meant.talk, self.heard), self.asked
        )

    def of_text(self):
        self.words = ["check", self.text(), "--answer-file", self.file()]
        outcome = self.run_check()
        self.ledger.allow(self.tokens, self.asked)
        self.judge(outcome, self.asked)
        tokens = frozenset(self.tokens)  # only judges read the text
        talk = self.new_talk(self.asked, is_check=True, checkers=self.asked, tokens=tokens)
        self.note_id_file(talk, self.asked)
        self.note_question(talk, is_answered=False)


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


class Review(Command):
    def add_extra(self):
        """Most options of a review need a repository."""

    def add_file(self):
        token = self.text()
        (self.story.folder / token).write_text(token)  # the review's title has the file's name
        self.words = ["review", "--file", token]
        self.add_choice(allows_policy=False)

    def of_file(self):
        self.add_file()
        outcome = self.run(waits=False)
        self.ledger.allow(self.tokens, self.asked | self.shown(outcome)[1])
        self.judge(outcome)
        may, facts = self.asked | self.shown(outcome)[1], {"is_answered": True, "is_review": True}
        talk = Talk(frozenset(self.tokens), may, self.heard, epoch=self.story.epoch, **facts)
        self.story.unnamed_talks.append(talk)
        self.note_question(talk, outcome.succeeded)
