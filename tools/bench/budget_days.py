#!/usr/bin/env python3
"""Counts the questions that `up --budget 5` answers in a day, and that $5 buy without a budget.

Three stand-in models cost $2, and $10 to $12, for a million tokens. Each seeded day has a new
council, and ends with its first failed question. The kinds of days:

  long     all models think equally long, log-uniformly from 2,000 to 20,000 tokens
  mixed    half of the questions are short; in the others, each model thinks for its own time
  short    answers of 200 to 1,200 words, without thoughts
  stops    as long, and three questions are cancelled, which the provider bills in full
  streams  as stops, and the models stream their drafts

Exits with 1 if a bill exceeds the budget, if days without cancellations answer less than 0.88 of
the questions, or if `usage` exceeds 1.2 times the bill on a day with cancellations.
DECENTD_BIN is the folder of the programs.
"""

import argparse
import contextlib
import dataclasses
import importlib
import pathlib
import random
import sys
import unittest
from collections.abc import Iterator
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "harness"))
thinkers = importlib.import_module("thinkers")
BUDGET, MIN_ANSWERED, MAX_COUNTED = 5, 0.88, 1.2
KINDS = "long", "mixed", "short", "stops", "streams"
STOPPED = 1, 4, 7  # the numbers of these questions


@dataclasses.dataclass
class Day:
    answered: int = 0
    billed: float = 0
    counted: float = 0


def questions(kind: str, seed: int) -> Iterator[str]:
    chance = random.Random(seed)
    while True:
        if kind == "short" or (kind == "mixed" and chance.random() < 0.5):
            yield f"Why? words-{chance.randint(200, 1200)}"
            continue
        models = 3 if kind == "mixed" else 1
        thoughts = [str(round(2000 * 10 ** chance.random())) for _ in range(models)]
        yield f"Why? think-{'-'.join(thoughts)} judge-think-2000"


@contextlib.contextmanager
def new_council(limited: bool) -> Iterator[Any]:
    owner = unittest.TestCase()
    try:
        yield thinkers.ThinkingCouncil(owner, BUDGET if limited else "none")
    finally:
        owner.doCleanups()


def run_day(kind: str, seed: int, limited: bool) -> Day:
    answered = 0
    with new_council(limited) as council:
        for number, text in enumerate(questions(kind, seed)):
            if kind in ("stops", "streams") and number in STOPPED:
                council.stop(text, drafts=kind == "streams")
                continue
            error = council.chat(text).get("error")
            if error and "spending.max_cost_usd_per_day" not in error["message"]:
                raise RuntimeError(f"a question has failed for another cause: {error}")
            if error or council.models.usd() > BUDGET:
                break
            answered += 1
        return Day(answered, council.models.usd(), council.usage())


def measure(kind: str, seeds: range) -> bool:
    days = [run_day(kind, seed, limited=True) for seed in seeds]
    answered = sum(day.answered for day in days)
    bought = sum(run_day(kind, seed, limited=False).answered for seed in seeds)
    counted = max(day.counted / day.billed for day in days)
    bill = max(day.billed for day in days)
    print(
        f"{kind}: {answered} of {bought} questions ({answered / bought:.2f}); highest bill "
        f"${bill:.2f}; usage at most {counted:.2f} times the bill",
        flush=True,
    )
    if bill > BUDGET:
        return False
    if kind in ("stops", "streams"):
        return counted <= MAX_COUNTED
    return answered >= MIN_ANSWERED * bought


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--kinds", nargs="+", choices=KINDS, default=KINDS)
    parser.add_argument("--days", type=int, default=3, help="of each kind")
    arguments = parser.parse_args()
    results = [measure(kind, range(arguments.days)) for kind in arguments.kinds]
    return int(not all(results))


if __name__ == "__main__":
    sys.exit(main())
