"""Experiments on recorded tool calls. The data has no scores, so judges tie or know the truth."""

import random
from typing import Any

from engine import Json, percent, print_table, select
from texts import FORMER, OURS, without_judges

PROSE = ["body", "content", "description", "subject", "title"]
READING = ("get_", "read_", "search_", "list_", "check_")
ROUNDS, MAX_ROUNDS_OF_ONE_TASK = 3000, 70


def first_step(turns: list[Any], changing: bool) -> list[Any]:
    """The calls of the first turn, or of the first turn that changes something."""
    steps = [
        [call for call in turn if not (changing and call[0].startswith(READING))] for turn in turns
    ]
    return next(filter(None, steps), [])


def councils(row: Json, step: str, margin: int, count: int) -> list[Json]:
    """Random councils of four in which a member calls a tool. Right answers lead by `margin`."""
    if step == "call":
        calls = [[] if p is None else [["tool", {"value": p}]] for p in row["p"]]
    else:
        calls = [first_step(turns, "change" in step) for turns in row["turns"]]
    answers = [
        {"text": str(i), "calls": c, "right": bool(row["ok"][i])} for i, c in enumerate(calls)
    ]
    lot = random.Random(row["id"])
    return [
        {
            "id": str(lot.random()),
            "answers": [answers[i] for i in members],
            "scores": [[15000 + margin * row["ok"][i] for i in members]] * 4,
            "prose": PROSE if "prose" in step else [],
        }
        for members in (lot.sample(range(len(calls)), 4) for _ in range(count))
        if any(calls[i] for i in members)
    ]


def report(rows: list[Json]) -> None:
    steps = (
        ["first step", "first change", "first change, prose"] if "turns" in rows[0] else ["call"]
    )
    levels = [f"{OURS}:agreed", f"{OURS}:reviewed", f"{OURS}:withheld", f"{FORMER}:agreed"]
    count = min(max(1, ROUNDS // len(rows)), MAX_ROUNDS_OF_ONE_TASK)
    table, cases = [], {}
    for step in steps:
        tie, know = ([councils(row, step, margin, count) for row in rows] for margin in (0, 5000))
        runs = [select(tie, [OURS, FORMER, *levels]), select(know, [OURS, FORMER])]
        right = [f"{percent(run[OURS])} ({percent(run[FORMER])})" for run in runs]
        table.append([step, *right, *(percent(runs[0][level]) for level in levels)])
        if "prose" not in step:
            cases[f"{step}, judges know"] = know
    columns = ["step", "right, judges tie", "right, judges know", *levels]
    print_table(f"Tool calls: {OURS} ({FORMER})", columns, table)
    without_judges(cases)
