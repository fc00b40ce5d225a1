"""Random sequences of commands and requests. New words reach only the members that their own
command names, stored text needs a consent for others, and the manual lists each refusal.

DECENTD_SEQUENCES selects the seeds, as in 0-299 or 17. With 17:0,2,5, only these steps run.
"""

import contextlib
import dataclasses
import os
import random
import re
import unittest

from ask_steps import Ask
from brief import sample
from chat_steps import Chat
from check_steps import Check, Judge, Review
from oracle import Finding, Ledger, Refusal
from overlap_steps import Overlap
from program_steps import Http, Mcp
from programs import ROOT
from seats import Seats
from stage import USUAL, Council, Stage
from step import Story


@dataclasses.dataclass
class Mix:
    """The steps of some sequences. With few kinds in each, related steps meet often."""

    beginnings: list
    continuations: list
    changes: float  # the chance that the council changes
    uses_id_file: bool = False
    is_calm: bool = False  # a person and scripts share one terminal, and few steps go wrong


ASKS = [*[(Ask, "begin")] * 8, (Check, "of_text"), (Judge, "answers"), (Review, "of_file")]
ASKS += [(Overlap, "around_question"), (Chat, "converse")] * 2
OF_LAST = [*[(Ask, "follow")] * 5, (Check, "of_last"), (Check, "of_last"), (Ask, "forget")]
OF_LAST += [(Chat, "converse")] * 2
OF_ID = [*[(Check, "of_id")] * 3, *[(Ask, "follow_id")] * 3, (Ask, "revise")]
OF_STORED = [*[(Http, "follow")] * 6, (Http, "check"), (Http, "revise")]
REQUESTS = [(Http, "ask"), (Http, "ask"), (Mcp, "call")]
MIXES = [
    Mix(ASKS, OF_LAST, 0.2),
    Mix(ASKS, OF_ID, 0.1, uses_id_file=True),
    Mix([(Http, "respond")], OF_STORED, 0.5),
    Mix([(Ask, "begin")], OF_LAST, 0, is_calm=True),
    Mix(REQUESTS, REQUESTS, 0),
    Mix([*ASKS[4:], *REQUESTS], [*OF_LAST, *OF_ID, *OF_STORED], 0.2),
]
CHANGES = [
    (Council((0,)), USUAL),
    (Council((0, 1)), USUAL),
    (Council((1, 2)), USUAL),
    (Council((0, 1, 3)), USUAL),
    (USUAL, Council((1, 2))),
    (USUAL, Council((0, 1, 2, 3))),
    (USUAL, Council((0, 1, 2), evaluator=2)),
    (Council((0, 1), evaluator=1), USUAL),
]
STEPS = 9


def selected():
    """Returns the seeds, and the numbers of the steps or None."""
    seeds, _, steps = os.environ.get("DECENTD_SEQUENCES", sample("0-299", brief="0-47")).partition(
        ":"
    )
    first, _, last = seeds.partition("-")
    return range(int(first), int(last or first) + 1), steps and set(map(int, steps.split(",")))


def play(story, only_steps, cleanups):
    """The steps come in threes: a text, a step that often goes wrong, and a continuation."""
    lot, stage, mix = random.Random(story.seed), story.stage, MIXES[story.seed % len(MIXES)]
    seats = Seats(story, cleanups, lot, mix.uses_id_file, mix.is_calm)
    councils = {0: USUAL}
    if lot.random() < mix.changes:
        councils = dict(zip((0, lot.choice([2, 5])), lot.choice(CHANGES), strict=True))
    anything = mix.beginnings * 2 + mix.continuations
    for number in range(STEPS):
        if number in councils:
            stage.become(councils[number])
            story.epoch = number
            story.log.append(f"{stage.council}, {stage.names}")
        kinds, story.bad_luck = [
            (anything if number else mix.beginnings, 0.1),
            (anything, 0.1 if mix.is_calm else 0.7),
            (mix.continuations, 0.15),
        ][number % 3]
        kind, method = lot.choice(kinds)
        if not only_steps or number in only_steps:
            step = kind(story, number) if kind in (Http, Mcp) else kind(story, number, seats)
            getattr(step, method)()
    if story.faults:
        raise Finding(", ".join(story.faults))


class Sequences(unittest.TestCase):
    def test_the_manual_lists_the_oracle_s_refusals(self):
        page = (ROOT / "docs/reference/CONVERSATIONS.md").read_text()
        _, *causes = re.findall(r"(?m)^\| (.*?) \|", page.partition("\n## Refusals\n")[2])
        self.assertCountEqual(causes, [one.value for one in Refusal])

    def test_no_text_reaches_another_member_and_each_refusal_is_listed(self):
        stage, ledger = Stage(self), Ledger()
        seeds, steps = selected()
        for seed in seeds:
            story = Story(stage, ledger, seed)
            with self.subTest(seed=seed), contextlib.ExitStack() as cleanups:
                try:
                    play(story, steps, cleanups)
                except Finding as finding:
                    lines = [f"{finding}; replay with DECENTD_SEQUENCES={seed}", *story.log]
                    raise Finding("\n".join(lines)) from None
                finally:
                    stage.models.calls.clear()


if __name__ == "__main__":
    unittest.main()
