#!/usr/bin/env python3
"""Replays recorded answers and scores through the daemon's aggregation, and prints percentages.

docs/SELECTION.md describes the files and the method.
"""

import argparse
import dataclasses
import gzip
import itertools
import json
import pathlib
import random
import statistics
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

Row = dict[str, Any]
ROOT = pathlib.Path(__file__).resolve().parents[2]
FULL = 240  # the best recorded score
MILLI_POINTS = 80  # for each recorded point; whole numbers keep equal differences equal
PROSE = ["body", "content", "description", "subject", "title"]
READING = ("get_", "read_", "search_", "list_", "check_")


@dataclasses.dataclass
class Case:
    """An input of decentd_select, and which of its answers are right."""

    given: Row
    right: list[int]


def text_case(
    row: Row,
    sheets: list[list[int]],
    faulty: list[int],
    marks: bool,
    broad: bool,
    lot: random.Random,
) -> Case:
    """The first faulty member repeats the most popular wrong answer. All of them favour it,
    or each wrong answer if `broad` is set."""
    source = list(range(len(row["ok"])))
    wrong = [i for i in source if not row["ok"][i]]
    final = [row["text"][i] if row["p"][i] is None else row["p"][i] for i in source]
    if not wrong:
        faulty = []
    if faulty:
        lot.shuffle(wrong)
        source[faulty[0]] = max(wrong, key=lambda i: sum(final[j] == final[i] for j in wrong))
    scores = [[sheet[i] * MILLI_POINTS for i in source] for sheet in sheets]
    for judge in faulty:
        scores[judge] = [
            FULL * MILLI_POINTS * (not row["ok"][source[i]] if broad else i == faulty[0])
            for i in range(len(source))
        ]
    same = [
        [marks and e < len(source) and final[source[e]] == final[i] for i in source]
        for e in range(len(sheets))
    ]
    answers = [{"text": row["text"][i]} for i in source]
    return Case(
        {"answers": answers, "scores": scores, "same": same}, [row["ok"][i] for i in source]
    )


def text_cases(rows: list[Row]) -> Iterator[tuple[str, list[Case]]]:
    """Each author is the faulty one in turn. Three guests make seven judges; the last is faulty."""
    settings = [
        ("together", 0, True),
        ("alone", 0, True),
        ("alone", 0, False),
        ("together", 3, True),
    ]
    for (method, guests, marks), attack in itertools.product(
        settings, ("", ", attack", ", broad attack")
    ):
        lot, cases = random.Random(1), []
        for row in rows:
            if len(row.get("guests") or []) < guests:
                continue
            for turn in range(16 if guests else 4):
                sheets = row[method] + lot.sample(row.get("guests") or [], guests)
                faulty = [turn % 4, 6][: (len(sheets) - 1) // 3] if attack else []
                cases.append(text_case(row, sheets, faulty, marks, "broad" in attack, lot))
        yield f"{4 + guests} judges, {method}{'' if marks else ', no marks'}{attack}", cases


def first_step(turns: list[Any], changing: bool) -> list[Any]:
    """The calls of the first turn, or of the first turn that changes something."""
    steps = [
        [call for call in turn if not (changing and call[0].startswith(READING))] for turn in turns
    ]
    return next(filter(None, steps), [])


def call_cases(rows: list[Row]) -> Iterator[tuple[str, list[Case]]]:
    """The data has no scores, so judges either tie, or prefer the right answers."""
    steps = (
        ["first step", "first change", "first change, prose"] if "turns" in rows[0] else ["call"]
    )
    for step, margin in itertools.product(steps, (0, 5000)):
        lot, cases = random.Random(1), []
        for row in rows:
            if step == "call":
                calls = [[] if p is None else [["tool", {"value": p}]] for p in row["p"]]
            else:
                calls = [first_step(turns, "change" in step) for turns in row["turns"]]
            for _ in range(max(1, 3000 // len(rows))):
                members = lot.sample(range(len(calls)), 4)
                right = [row["ok"][i] for i in members]
                given = {
                    "answers": [{"text": str(i), "calls": calls[i]} for i in members],
                    "scores": [[15000 + margin * ok for ok in right]] * 4,
                    "prose": PROSE if "prose" in step else [],
                }
                if any(calls[i] for i in members):
                    cases.append(Case(given, right))
        yield f"{step}, judges {'know' if margin else 'tie'}", cases


def measure(program: pathlib.Path, rule: str, cases: list[Case]) -> list[float]:
    """How often the winner is right, agreed, only reviewed, and withheld."""
    lines = subprocess.check_output(
        [program, rule], input="".join(json.dumps(case.given) + "\n" for case in cases), text=True
    )
    shares = []
    for case, line in zip(cases, lines.splitlines(), strict=True):
        lots = [
            (case.right[winner], level == "agreed", level == "reviewed", bool(withheld))
            for winner, level, withheld in json.loads(line)
        ]
        shares.append([statistics.fmean(column) for column in zip(*lots, strict=True)])
    return [100 * statistics.fmean(column) for column in zip(*shares, strict=True)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("files", nargs="+", type=pathlib.Path, help="JSON Lines, also as .gz")
    parser.add_argument("--rule", action="append", help="default: duels and guarded_duels")
    parser.add_argument(
        "--program",
        type=pathlib.Path,
        default=ROOT / "build/release/tools/selection/decentd_select",
    )
    arguments = parser.parse_args()
    for path in arguments.files:
        try:
            data = gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes()
            rows = [json.loads(line) for line in data.splitlines() if line.strip()]
            rows = [row for row in rows if "meta" not in row]
            print(f"{path.name:<58}    right   agreed reviewed withheld")
            for name, cases in (text_cases if "alone" in rows[0] else call_cases)(rows):
                for rule in arguments.rule or ["duels", "guarded_duels"]:
                    values = "".join(f"{v:9.1f}" for v in measure(arguments.program, rule, cases))
                    print(f"{name:<42}{rule:<16}{values}", flush=True)
        except (OSError, ValueError, LookupError, subprocess.CalledProcessError) as error:
            sys.exit(f"replay.py: {path}: {type(error).__name__}: {error}")


if __name__ == "__main__":
    main()
