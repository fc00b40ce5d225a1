"""Who may receive which text, and which refusals are in order. It follows the manual, and knows
only what a user knows. A member is the number of its provider."""

import collections
import dataclasses
import enum
import re

TOKEN = re.compile(r"text-\d+-\d+")


class Refusal(enum.Enum):
    """Each cause of an error, or of a question to a person. The manual lists the same ones."""

    INVALID = "an option or a field is invalid"
    MISSPELT = "a choice is misspelt"
    ROUND_FAILED = "the round has failed"
    NO_CONVERSATION = "the conversation is not stored"
    OTHER_COUNCIL = "the conversation is with another council"
    NEEDS_CHOICE = "the follow-up lacks its `-m`"
    CHOICE_ADDS = "a choice adds members"
    NO_RECEIVER = "no receiver remains"
    NO_ROLE = "the members lack a worker or an evaluator"
    NEW_MEMBERS = "the council has new members"
    CHECK_NEEDS_CONSENT = "a check needs further members"
    CANNOT_CHECK = "the answer cannot be checked"
    AFTER_CHECK = "the round is a check"
    CANNOT_REVISE = "the answer cannot be revised"
    LIMIT = "the request exceeds a limit of members"


class Finding(AssertionError):
    """A leak, a lost text, a missing question, or a refusal that the manual does not list."""


@dataclasses.dataclass(frozen=True)
class Call:
    member: int
    tokens: frozenset


@dataclasses.dataclass(frozen=True)
class Talk:
    """A conversation up to one round."""

    tokens: frozenset
    may: frozenset  # the most members that a follow-up without a choice can reach
    heard: frozenset  # the fewest: the members whose models were called
    round_id: str = ""
    is_answered: bool = False
    is_check: bool = False
    is_review: bool = False
    is_response: bool = True  # a second pass that keeps the first answer stores none
    checkers: frozenset = frozenset()  # of a check: they may check the same texts again
    is_plain: bool = True  # one round of the default policy, without further options
    epoch: int = 0  # differs after a change of the council


class Ledger:
    """The members that the user has chosen for each text."""

    def __init__(self):
        self._receivers = collections.defaultdict(set)
        self._checkers = collections.defaultdict(set)
        self._lasting = collections.defaultdict(set)

    def allow(self, tokens, members):
        for token in tokens:
            self._receivers[token] |= members

    def allow_check(self, tokens, members, lasts=False):
        """`lasts`: the consent also covers later checks of this conversation."""
        for token in tokens:
            self._checkers[token] |= members
            self._lasting[token] |= members if lasts else set()

    def common(self, tokens):
        return frozenset(set.intersection(*(self._receivers[token] for token in tokens)))

    def lasting_checkers(self, tokens):
        return frozenset().union(*(self._lasting[token] for token in tokens))

    def verify(self, calls):
        """A follow-up has a text that no check has had, so it cannot pass as a check."""
        for call in calls:
            if all(call.member in self._checkers[token] for token in call.tokens):
                continue
            if leaked := sorted(
                one for one in call.tokens if call.member not in self._receivers[one]
            ):
                raise Finding(f"LEAK: {', '.join(leaked)} reached member {call.member}")
