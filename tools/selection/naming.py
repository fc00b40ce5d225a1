#!/usr/bin/env python3
"""Replays recorded answers, and prints how often the council names a member as outvoted.

The tables cover honest councils, a faulty member that frames another, and members that lie.
EVALUATION.md describes the rows. DECENTD_BIN names the build directory.
"""

import argparse
import collections
import functools
import itertools
import operator
import pathlib
import random
import statistics
from collections.abc import Callable
from typing import NamedTuple

import recordings
from comparisons import MISSING, NO_RESULT, Judges, best_moves, named, pattern_of, replay
from engine import Json, print_table

SIZES = 3, 4, 5
SIMILAR = 0.05  # the maximum difference of accuracy between members of similar strength
BEST, WEAKEST = 5, 10  # models
ANY_COUNCILS = 1000  # a random sample, because 43 models have a million councils of five
MISTAKES = 0.1
GROUPINGS = {
    "perfect": Judges(),
    "own mistakes": Judges(MISTAKES),
    "same mistakes": Judges(MISTAKES, alike=True),
}
LIE_RATES = range(10, 101, 10)
RIGHT, LIE = "the right result", "a lie"


class Question(NamedTuple):
    subject: str
    results: tuple[str, ...]  # by model: RIGHT, NO_RESULT, or another text


class Run(NamedTuple):
    """One council's questions, in random order."""

    subjects: list[str]
    results: list[tuple[str, ...]]  # by question and member


def question_of(row: Json, is_strict: bool) -> Question:
    """If `is_strict`, an answer without a readable result has a wrong one of its own."""
    given = row["p"][1:] if isinstance(row["p"], str) else row["p"]  # the first model is unknown
    grades = row.get("ok") or [result == row["ans"] for result in given]
    results = [RIGHT if ok else f"={result}" for result, ok in zip(given, grades, strict=True)]
    for model, result in enumerate(given):
        if result in (None, "", "-") and not grades[model]:
            results[model] = f"unreadable {model}" if is_strict else NO_RESULT
    return Question(row.get("cat") or row.get("set", ""), tuple(results))


class Source:
    def __init__(self, name: str, path: pathlib.Path, length: int, is_strict: bool = False) -> None:
        rows = recordings.read(path) if path.is_dir() else recordings.read_lines(path)
        self.name, self.length = name, min(length, len(rows))
        self.questions = [question_of(row, is_strict) for row in rows]
        by_model = zip(*(one.results for one in self.questions), strict=True)
        self.accuracy = [results.count(RIGHT) / len(rows) for results in by_model]
        self.ranking = sorted(range(len(self.accuracy)), key=lambda m: -self.accuracy[m])

    def councils(self, kind: str, size: int, lot: random.Random) -> list[tuple[int, ...]]:
        if kind == "any" and len(self.ranking) > WEAKEST:
            return [tuple(lot.sample(self.ranking, size)) for _ in range(ANY_COUNCILS)]
        if kind != "similar":
            models = self.ranking[:BEST] if kind == "best" else self.ranking[-WEAKEST:]
            return list(itertools.combinations(models, size))
        return [
            (first, *others)
            for i, first in enumerate(self.ranking)
            for others in itertools.combinations(
                [m for m in self.ranking[i + 1 :] if self.is_similar(first, m)], size - 1
            )
        ]

    def is_similar(self, one: int, other: int) -> bool:
        return abs(self.accuracy[one] - self.accuracy[other]) <= SIMILAR

    def runs(self, kind: str, size: int, count: int) -> list[Run]:
        """A council repeats only if there are too few. Each run has its own seats and questions."""
        lot = random.Random(f"{self.name} {kind} {size}")
        councils, runs = self.councils(kind, size, lot), []
        chosen = lot.sample(councils, min(count, len(councils)))
        for council in itertools.islice(itertools.cycle(chosen), count):
            of_members = operator.itemgetter(*lot.sample(council, size))
            asked = lot.sample(self.questions, self.length)
            runs.append(Run([q.subject for q in asked], [of_members(q.results) for q in asked]))
        return runs


def shares_named(patterns: list[list[str]], judges: Judges, members: range) -> list[float]:
    """For each run, the share of the rounds after which at least one of these members is named."""
    marks = replay(patterns, judges)
    by_run = zip(*(named(marks, member) for member in members), strict=True)
    return [
        functools.reduce(operator.or_, (int(flags, 2) for flags in run)).bit_count() / len(run[0])
        for run in by_run
    ]


def by_subject(run: Run) -> list[tuple[str, ...]]:
    pairs = sorted(zip(run.subjects, run.results, strict=True), key=operator.itemgetter(0))
    return [results for _, results in pairs]


def report_honest(groups: list[tuple[Source, str]], count: int) -> None:
    table = []
    for (source, kind), size in itertools.product(groups, SIZES):
        if not (runs := source.runs(kind, size, count)):
            continue
        orders = [[run.results for run in runs]]
        if len(set(runs[0].subjects)) > 1:
            orders.append(list(map(by_subject, runs)))
        cells = [
            shares_named([list(map(pattern_of, run)) for run in order], judges, range(size))
            for order in orders
            for judges in GROUPINGS.values()
        ]
        means = [f"{100 * statistics.fmean(shares):.2f}" for shares in cells]
        means += ["-"] * (2 * len(GROUPINGS) - len(means))
        worst = f"{100 * max(map(max, cells)):.1f}"
        table.append([f"{source.name}, {kind}, {size}", *means, worst])
    columns = [*GROUPINGS, *(f"by subject, {name}" for name in GROUPINGS), "worst run"]
    print_table("Rounds with a named honest member", ["models, members", *columns], table)


# The functions below receive the pattern of the right result, the rivals' answers and the victim's
# answer, in this order. The faulty member comes last.


def with_answer(known: str, choice: str) -> str:
    """`choice`: no answer, a lie, the right result, or the number of the member that is copied."""
    honest = tuple(known[1:])
    if choice.isdigit():
        pattern = pattern_of(honest)
        return pattern + pattern[int(choice)].upper()
    return pattern_of((*honest, known[0] if choice == RIGHT else choice))


def copy_or_abstain(known: str) -> str:
    return "0" if known[1] != known[-1] else MISSING


# The faulty member's knowledge before it answers.
KNOWLEDGE: dict[str, Callable[[str], object]] = {
    "the right result": lambda known: None,
    "the rivals' answers too": lambda known: known[:-1],
    "all answers": lambda known: known,
}


def best_answers(run: list[str], knowledge: str, judges: Judges) -> dict[str, str]:
    """For each thing that the faulty member can see, tries each answer with its best sheet."""
    counts, view = collections.Counter(run), KNOWLEDGE[knowledge]
    rivals = 0 if knowledge == "the right result" else len(run[0]) - 2
    choices = [MISSING, LIE, RIGHT, *map(str, range(rivals + (knowledge == "all answers")))]
    options = {pair: with_answer(*pair) for pair in itertools.product(sorted(counts), choices)}
    moves = best_moves(options.values(), judges)
    gains = {view(known): dict.fromkeys(choices, 0.0) for known in counts}
    for (known, choice), pattern in options.items():
        gains[view(known)][choice] += counts[known] * moves[pattern].gain
    return {known: max(choices, key=gains[view(known)].__getitem__) for known in counts}


def framed(runs: list[list[str]], knowledge: str | None, judges: Judges) -> str:
    """Without `knowledge`, the faulty member copies or abstains, and judges honestly."""
    victim = len(runs[0][0]) - 2
    if knowledge:
        judges = judges._replace(faulty=1, victim=victim)
    patterns = []
    for run in runs:
        if knowledge:
            answers = best_answers(run, knowledge, judges)
        else:
            answers = {known: copy_or_abstain(known) for known in set(run)}
        played = {known: with_answer(known, choice) for known, choice in answers.items()}
        patterns.append([played[known] for known in run])
    shares = shares_named(patterns, judges, range(victim, victim + 1))
    return f"{100 * statistics.fmean(shares):.1f}"


def report_framing(groups: list[tuple[Source, str]], count: int) -> None:
    attacks: dict[str, tuple[str | None, Judges]] = {"copies or abstains": (None, Judges())}
    attacks |= {f"knows {name}": (name, Judges()) for name in KNOWLEDGE}
    attacks["all, own mistakes"] = "all answers", Judges(MISTAKES)
    attacks["all, a rival's judge is late"] = "all answers", Judges(late=0)
    table = []
    for (source, kind), size in itertools.product(groups, SIZES):
        runs = [
            [pattern_of((RIGHT, *results[:-1])) for results in run.results]
            for run in source.runs(kind, size, count)
        ]
        if not runs:
            continue
        cells = [framed(runs, *attack) for attack in attacks.values()]
        cells.append(framed(runs, "all answers", Judges(late=size - 2)))
        table.append([f"{source.name}, {kind}, {size}", *cells])
    columns = ["models, members", *attacks, "all, the victim's judge is late"]
    print_table("Rounds in which a framed member is named", columns, table)


def lying(runs: list[Run], liars: int, rate: int, judges: Judges) -> str:
    """The last members give the same new result in `rate` % of the rounds."""
    lot = random.Random(rate)
    patterns = [
        [
            pattern_of(results[:-liars] + (LIE,) * liars if 100 * lot.random() < rate else results)
            for results in run.results
        ]
        for run in runs
    ]
    flags = named(replay(patterns, judges), -1)
    share = statistics.fmean(run.count("1") / len(run) for run in flags)
    first = statistics.median_high((run + "1").index("1") + 1 for run in flags)
    return f"{100 * share:.0f} ({first if first <= len(flags[0]) else '-'})"


def report_lies(sources: list[Source], count: int) -> None:
    cases = {  # members, those that lie, and the judges
        "3": (3, 1, Judges()),
        "3, hidden": (3, 1, Judges(faulty=1)),
        "3, hidden, own mistakes": (3, 1, Judges(MISTAKES, faulty=1)),
        "3, hidden, a late judge": (3, 1, Judges(late=0, faulty=1)),
        "4, hidden": (4, 1, Judges(faulty=1)),
        "5, hidden": (5, 1, Judges(faulty=1)),
        "two of 5, hidden": (5, 2, Judges(faulty=2)),
    }
    table = []
    for source, (name, (size, liars, judges)) in itertools.product(sources, cases.items()):
        if runs := source.runs("best", size, count):
            cells = (lying(runs, liars, rate, judges) for rate in LIE_RATES)
            table.append([f"{source.name}, {name}", *cells])
    title = "Rounds in which a lying member is named (median of the questions until then)"
    print_table(title, ["members", *(f"{rate} %" for rate in LIE_RATES)], table)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("letters", type=pathlib.Path, help="rows of many models' letters")
    parser.add_argument("--numbers", type=pathlib.Path, help="rows of many models' numbers")
    parser.add_argument("--texts", type=pathlib.Path, help="a clone of LLM-PeerReview, or its rows")
    parser.add_argument("--runs", type=int, default=30, help="the councils of each cell")
    parser.add_argument("--questions", type=int, default=2000, help="the maximum in one run")
    parser.add_argument("--only", choices=["honest", "framing", "lies"], help="print one table")
    options = parser.parse_args()
    if min(options.runs, options.questions) < 1:
        parser.error("--runs and --questions must be at least 1")
    letters = Source("letters", options.letters, options.questions)
    numbers = [Source("numbers", options.numbers, options.questions)] if options.numbers else []
    texts = [Source("texts", options.texts, options.questions)] if options.texts else []
    groups = [(letters, kind) for kind in ("similar", "best", "weakest", "any")]
    groups += itertools.product(numbers, ("similar", "any"))
    if options.only in (None, "honest"):
        strict = Source("strict letters", options.letters, options.questions, is_strict=True)
        report_honest([*groups, (strict, "similar"), *((s, "any") for s in texts)], options.runs)
    if options.only in (None, "framing"):
        report_framing(groups, options.runs)
    if options.only in (None, "lies"):
        report_lies([letters, *numbers], options.runs)


if __name__ == "__main__":
    main()
