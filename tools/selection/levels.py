"""How often each level of confidence occurs, and how often its answers are right."""

import itertools
import random
import statistics

from engine import Json, call, interval, print_table, share
from lies import panels

LEVELS = ["high", "medium", "low", "rejected"]
RESAMPLES = 400

Tally = tuple[float, float]  # of one question's rounds: with this level, and right with it


def tallies(rows: list[Json], members: int) -> dict[str, list[Tally]]:
    """The rounds of one question depend on each other, so only their mean is a sample."""
    questions = [panels(row, members) for row in rows]
    replies = iter(call("level", itertools.chain(*questions)))
    outcomes = [[next(replies) for _ in rounds] for rounds in questions]
    return {
        level: [
            (
                statistics.fmean(found == level for found, _ in rounds),
                statistics.fmean(found == level and right for found, right in rounds),
            )
            for rounds in outcomes
        ]
        for level in LEVELS
    }


def accuracy(questions: list[Tally]) -> float | None:
    cases = sum(case for case, _ in questions)
    return sum(right for _, right in questions) / cases if cases else None


def estimate(questions: list[Tally]) -> Json | None:
    """With the 95 % interval of a bootstrap over the questions."""
    numbers = random.Random(0)
    drawn = (accuracy(numbers.choices(questions, k=len(questions))) for _ in range(RESAMPLES))
    values = [value for value in drawn if value is not None]
    if len(values) < 2:
        return None
    low, *_, high = statistics.quantiles(values, n=40, method="inclusive")
    return {"value": accuracy(questions), "low": low, "high": high}


def report(rows: list[Json]) -> None:
    table = []
    for members in (3, 4):
        for level, questions in tallies(rows, members).items():
            cases = share([case for case, _ in questions])
            table.append([f"{members}, {level}", interval(estimate(questions)), interval(cases)])
    print_table("Levels without a fault", ["members, level", "right", "questions"], table)
