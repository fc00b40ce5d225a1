"""Builds the rounds of naming.py, and searches for the sheets of faulty judges.

A *pattern* has one character for each member's answer. Equal letters are equal results in different
words, and a capital letter is a literal copy of the first answer with this result. naming.h defines
the texts of a round and its marks.
"""

import functools
import itertools
import random
import statistics
import string
from collections.abc import Iterable
from typing import NamedTuple

from engine import call

MISSING, NO_RESULT = "-", "."
# The gain of a member that wants another one named. The weights are those of 14 rounds in 20.
GAINS = {"x": 0.3, ".": 0.0, "+": -0.7}
DRAWS, DRAWS_IN_SEARCH = 300, 12  # of the judges' mistakes, for each pattern
RANDOM_SHEETS = 16  # three members have fewer different sheets, so their search is complete


class Judges(NamedTuple):
    mistakes: float = 0  # the share of answers that an honest judge puts into a wrong group
    alike: bool = False  # all honest judges make the same mistakes
    late: int | None = None  # the nodes wait for this judge only if a faulty one sends no sheet
    faulty: int = 0  # the number of last members that send the best sheet for their aim
    victim: int | None = None  # without one, the aim is to protect the last member


@functools.cache
def pattern_of(results: tuple[str, ...]) -> str:
    letters = {MISSING: MISSING, NO_RESULT: NO_RESULT}
    return "".join(letters.setdefault(r, string.ascii_lowercase[len(letters) - 2]) for r in results)


@functools.cache
def originals(pattern: str) -> list[int]:
    return [pattern.index(r.lower()) if r.isupper() else i for i, r in enumerate(pattern)]


def honest_sheet(pattern: str, mistakes: float, lot: random.Random) -> str:
    """A mistake splits an answer from its group, or joins it to another. Copies share a claim."""
    results = pattern.lower().replace(MISSING, NO_RESULT)
    claims = list(results)
    for i, result in enumerate(results):
        if result == NO_RESULT or lot.random() >= mistakes:
            continue
        others = sorted(set(results) - {result, NO_RESULT})
        splits = not others or (results.count(result) > 1 and lot.random() < 0.5)
        claims[i] = str(i) if splits else lot.choice(others)
    return "".join(claims[i] for i in originals(pattern))


@functools.cache
def honest_sheets(pattern: str, mistakes: float, alike: bool, draw: int) -> list[str]:
    lot = random.Random(f"{pattern} {draw}")
    if alike:
        return [honest_sheet(pattern, mistakes, lot)] * len(pattern)
    return [honest_sheet(pattern, mistakes, lot) for _ in pattern]


def round_of(pattern: str, judges: Judges, draw: int, faulty_sheet: str) -> str:
    sheets = honest_sheets(pattern, judges.mistakes, judges.alike, draw)
    sheets = sheets[: len(pattern) - judges.faulty] + [faulty_sheet] * judges.faulty
    if judges.late is not None and all(sheets):
        sheets[judges.late] = ""
    texts = "".join(MISSING if pattern[i] == MISSING else str(i) for i in originals(pattern))
    return "/".join([texts, *sheets])


MARKS: dict[str, str] = {}  # by round


def marks_of(rounds: list[str]) -> list[str]:
    """REQUIRES: the rounds have the same number of members."""
    if new := sorted({one for one in rounds if one not in MARKS}):
        request = {"members": new[0].count("/"), "rounds": new}
        MARKS.update(zip(new, call("marks", [request])[0], strict=True))
    return [MARKS[one] for one in rounds]


@functools.cache
def all_sheets(size: int) -> list[str]:
    claims = NO_RESULT + string.ascii_lowercase[:size]
    return sorted(set(map(pattern_of, itertools.product(claims, repeat=size))))


def faulty_sheets(pattern: str, target: int) -> list[str]:
    """The truth, no sheet, the obvious forgeries, and a random sample of all groupings."""
    size, truth = len(pattern), pattern.lower().replace(MISSING, NO_RESULT)
    sheets = [truth, "", NO_RESULT * size, "a" * size]
    sheets += [rest[:target] + "z" + rest[target + 1 :] for rest in (truth, "a" * size)]
    sheets += random.Random(pattern).sample(
        all_sheets(size), min(RANDOM_SHEETS, len(all_sheets(size)))
    )
    return list(dict.fromkeys(pattern_of(tuple(sheet)) for sheet in sheets))


class Move(NamedTuple):
    gain: float
    sheet: str


MOVES: dict[Judges, dict[str, Move]] = {}


def best_moves(patterns: Iterable[str], judges: Judges) -> dict[str, Move]:
    """By pattern. A faulty judge reads all answers, but cannot foresee the others' mistakes."""
    moves = MOVES.setdefault(judges, {})
    draws = range(-DRAWS_IN_SEARCH, 0) if judges.mistakes else [0]
    sign, target = (-1, -1) if judges.victim is None else (1, judges.victim)
    trials = {
        (pattern, sheet): [round_of(pattern, judges, draw, sheet) for draw in draws]
        for pattern in sorted(set(patterns) - moves.keys())
        for sheet in (faulty_sheets(pattern, target % len(pattern)) if judges.faulty else [""])
    }
    marks_of(list(itertools.chain(*trials.values())))
    for (pattern, sheet), rounds in trials.items():
        gain = sign * statistics.fmean([GAINS[marks[target]] for marks in marks_of(rounds)])
        if pattern not in moves or gain > moves[pattern].gain:
            moves[pattern] = Move(gain, sheet)
    return moves


def replay(runs: list[list[str]], judges: Judges) -> list[list[str]]:
    """For each run of patterns, the marks of each round."""
    lot = random.Random(0)
    moves = best_moves(itertools.chain(*runs), judges) if judges.faulty else {}
    draws = range(DRAWS if judges.mistakes else 1)
    drawn = [list(zip(run, lot.choices(draws, k=len(run)), strict=True)) for run in runs]
    cases = list(set(itertools.chain(*drawn)))
    rounds = [round_of(p, judges, draw, moves[p].sheet if moves else "") for p, draw in cases]
    marks = dict(zip(cases, marks_of(rounds), strict=True))
    return [[marks[case] for case in run] for run in drawn]


def named(runs: list[list[str]], member: int) -> list[str]:
    """For each run of marks, "1" or "0" for each round: whether the member is then named."""
    return call("named", ("".join([marks[member] for marks in run]) for run in runs))
