"""What all steps share: the user's choice, a mishap, and the verdict on the result."""

import dataclasses
import enum
import itertools
import random

from definitions import is_named_in, misspelt
from oracle import Finding, Refusal, Talk

POLICIES = "decent-auto", "decent-merge", "decent-guarded", "decent-notes"


class Mishap(enum.Enum):
    NONE = enum.auto()
    INVALID = enum.auto()  # an option or a field has a wrong value
    MISSPELT_NAME = enum.auto()  # of a member
    MISSPELT_OPTION = enum.auto()  # that has the choice
    EMPTY_VALUE = enum.auto()  # of the option before the choice, as from an unset variable
    MODELS_FAIL = enum.auto()
    INTERRUPTED = enum.auto()  # Ctrl-C in a terminal, or a killed script
    FULL_DISK = enum.auto()


class Story:
    """The state of one sequence, which its steps share."""

    def __init__(self, stage, ledger, seed):
        self.stage, self.ledger, self.seed = stage, ledger, seed
        self.folder = stage.home.path / f"sequence{seed}"
        self.folder.mkdir()
        self.variables = stage.home.variables | {"XDG_STATE_HOME": str(self.folder / "state")}
        self.talks, self.summaries, self.log = [], [], []
        self.unnamed_talks = []  # of reviews and background commands; no step names their ids
        self.faults = []  # the findings after which the sequence goes on, to look for a leak
        self.checked = set()  # the tokens of each checked conversation
        self.has_stop = False  # a person has stopped a question
        self.bad_luck = 0  # the chance of a mishap in each step
        self.epoch, self._numbers = 0, itertools.count()

    def token(self):
        return f"text-{self.seed}-{next(self._numbers)}"


class Step:
    """One command or request. `choice` is None if the user makes none."""

    def __init__(self, story, number, mishaps):
        self.story, self.stage, self.ledger = story, story.stage, story.ledger
        self.lot = lot = random.Random(f"{story.seed} {number}")
        self.number, self.present = number, self.stage.present
        self.mishap = lot.choice(mishaps) if lot.random() < story.bad_luck else Mishap.NONE
        self.choice = self.draw_choice()
        limits = [one for one in self.stage.keys if one]
        wants_limit, place = lot.random() < 0.2, lot.random()
        self.limit = limits[int(place * len(limits))] if wants_limit and limits else None
        self.tokens, self.extras = set(), []  # the new texts, and the drawn options
        self.policy = ""
        self.refusals = set()  # those that the situation justifies
        self.questions = set()  # those that justify only a question to a person
        self.calls, self.rounds = [], []

    def draw_choice(self):
        size = self.lot.choice([0, 0, 0, 1, 1, 1, 1, 2, 2, len(self.present)])
        if self.mishap in (Mishap.MISSPELT_NAME, Mishap.MISSPELT_OPTION, Mishap.EMPTY_VALUE):
            size = 1
        order = [one for one in self.lot.sample(range(4), 4) if one in self.present]
        return frozenset(order[:size]) or None

    @property
    def reachable(self):
        return self.present & (self.limit or self.present)

    @property
    def asked(self):
        """The members for a text without a history."""
        return (self.choice or self.present) & self.reachable

    @property
    def is_plain(self):
        return not self.extras and not self.policy

    def text(self):
        self.tokens.add(token := self.story.token())
        return token

    def file(self):
        name = f"file{self.number}-{len(self.tokens)}.txt"
        (self.story.folder / name).write_text(self.text())
        return name

    def names(self):
        """The chosen members, each by its name or by its model."""
        names = [
            self.lot.choice([self.stage.names[one], f"fake-{one}"]) for one in sorted(self.choice)
        ]
        if self.limit and not self.choice <= self.limit:
            self.refusals.add(Refusal.LIMIT)
        if self.mishap is Mishap.MISSPELT_NAME:
            self.refusals.add(Refusal.MISSPELT)
            names[0] = misspelt(names[0], self.lot)
        return names

    def draw_policy(self):
        """Returns the model's name without members."""
        if self.lot.random() < 0.12:
            self.policy = self.lot.choice(POLICIES)
            self.extras.append(self.policy.removeprefix("decent-").removesuffix("ed"))
        return self.policy or "decent"

    def model_with_members(self):
        is_solo = len(self.choice) == 1 and self.lot.random() < 0.6
        return f"{'decent-solo' if is_solo else self.draw_policy()}:{','.join(self.names())}"

    def continues(self, talks):
        """Applies the rule for stored texts that the user names. Returns the most and the fewest
        members for the new texts."""
        if not all(talk.is_answered for talk in talks):
            self.refusals.add(Refusal.NO_CONVERSATION)
        if self.choice:
            for talk in talks:
                self.ledger.allow(talk.tokens, self.asked)
            return self.asked, self.asked
        may = self.reachable.intersection(*(talk.may for talk in talks))
        must = may.intersection(*(talk.heard for talk in talks))
        if not must:
            self.refusals.add(Refusal.NO_RECEIVER)
        if any(talk.is_check for talk in talks):
            self.refusals.add(Refusal.AFTER_CHECK)
        return may, must

    def revises(self, talk):
        is_simple = talk.is_answered and talk.is_plain and not talk.is_check and len(talk.heard) > 1
        if not is_simple or talk.epoch != self.story.epoch:
            self.refusals.add(Refusal.CANNOT_REVISE)
        if not talk.may <= self.reachable:
            self.refusals.add(Refusal.LIMIT)
        self.policy = "revision"

    def perform(self, description, action):
        """Returns the Outcome of `action()`, when its rounds have ended."""
        models, self._first_call = self.stage.models, len(self.stage.models.calls)
        if self.mishap is Mishap.INTERRUPTED:
            models.open.clear()
        models.fails = self.mishap is Mishap.MODELS_FAIL
        note = "" if self.mishap is Mishap.NONE else f"  # {self.mishap.name.lower()}"
        self.story.log.append(f"{self.number}. {description}{note}")
        try:
            outcome = action()
        finally:
            self.rounds = self.stage.settle()
        self.calls = models.calls[self._first_call :]
        result = "ok" if outcome.succeeded else " ".join(outcome.text.split())[-300:]
        asked = f", {outcome.questions} questions, yes to {outcome.agreed_to!r}" * bool(
            outcome.questions
        )
        self.story.log.append(f"     reached {sorted(self.heard)}{asked}: {result}")
        return outcome

    def stops(self):
        return self.mishap is Mishap.INTERRUPTED and len(self.stage.models.calls) > self._first_call

    @property
    def heard(self):
        return frozenset(call.member for call in self.calls)

    @property
    def sent(self):
        return frozenset().union(*(call.tokens for call in self.calls))

    def judge(self, outcome, must=frozenset(), history=()):
        """`must`: these members get the step, and with it the conversations of `history`."""
        self.ledger.verify(self.calls)
        if not self.heard <= self.reachable:
            raise Finding(f"LEAK: the limit {sorted(self.limit)} let it reach {sorted(self.heard)}")
        refusals = self.refusals | self._refusals_of_mishap(outcome)
        evaluator, members = self.stage.council.evaluator, must or self.asked
        if evaluator is not None and (evaluator not in members or len(members) == 1):
            refusals.add(Refusal.NO_ROLE)
        if outcome.questions and not refusals | self.questions:
            self.fault("UNLISTED QUESTION")
        is_declined = outcome.questions and not self.calls
        if not outcome.succeeded and not refusals and not is_declined:
            self.fault("UNLISTED REFUSAL")
        if not outcome.succeeded or refusals or not self.is_plain:
            return
        if evaluator is None and not must <= self.heard:  # a round can need only one role
            self.fault(f"LOST: the members {sorted(must - self.heard)} were not asked")
        if lost := sorted(frozenset().union(*(talk.tokens for talk in history)) - self.sent):
            self.fault(f"LOST: the models did not receive {', '.join(lost)}")

    def fault(self, finding):
        self.story.faults.append(f"{finding} in step {self.number}")

    def _refusals_of_mishap(self, outcome):
        found = set()
        if self.mishap in (Mishap.MODELS_FAIL, Mishap.INTERRUPTED) and self.calls:
            found.add(Refusal.ROUND_FAILED)
        if not outcome.succeeded and any(is_named_in(one, outcome.text) for one in self.extras):
            found.add(Refusal.INVALID)
        needs_all_judges = {"--judge-harm", "judge_harm"} & set(self.extras)
        if not self.reachable or (self.limit and needs_all_judges):
            found.add(Refusal.LIMIT)
        return found

    def new_talk(self, may, **facts):
        """The conversation that the models have received, or None. Later steps can name it."""
        if not self.sent or not self.rounds:
            return None
        newest = self.rounds[0]
        talk = Talk(
            self.sent,
            may,
            self.heard & may,
            newest["id"],
            is_answered=newest["status"] == "decided",
            is_response=newest["ending"] != "first_answer_stays",
            is_plain=self.is_plain,
            epoch=self.story.epoch,
        )
        self.story.talks.append(talk := dataclasses.replace(talk, **facts))
        return talk

    def keep_check(self, checked, members):
        """A follow-up of a check's round belongs to the checked conversation."""
        facts = {"heard": checked.heard, "checkers": members | checked.checkers}
        if self.calls:
            self.story.checked.add(checked.tokens)
        return self.new_talk(checked.may, is_check=True, **facts)

    def earlier_talk(self):
        """One of the latest conversations. REQUIRES: there is one."""
        return self.lot.choice(self.story.talks[-3:])
