"""The best attack of a faulty member on 3, 4 and 7 members. best_attack.h defines its skills."""

import itertools
import random
import statistics

from engine import Json, Samples, call, percent, print_table, select
from texts import OURS, round_of

SKILLS = ["crude", "unnoticed", "style", "persuasion", "changed detail"]
NO_FAULT = "no fault"
OLDER, OLDER_VERSION = "without final results", 6


def panels(row: Json, members: int) -> list[Json]:
    """Each choice of three authors, or all four. Of seven members, three guests only judge."""
    if len(row.get("guests") or []) < members - 4:
        return []
    guests = random.Random(row["id"]).sample(row.get("guests") or [], max(members - 4, 0))
    rounds = []
    for chosen in itertools.combinations(range(4), min(members, 4)):
        part = {key: [row[key][i] for i in chosen] for key in ("text", "ok", "p")}
        sheets = [[row["together"][judge][i] for i in chosen] for judge in chosen]
        rounds.append(round_of(row | part, sheets + guests))
    return rounds


def with_faulty_authors(rounds: list[Json]) -> list[Json]:
    """Each author is faulty in turn. Of seven members, the last guest colludes."""
    return [
        plain | {"faulty": [author] + [6] * (len(plain["scores"]) == 7)}
        for plain in rounds
        for author in range(len(plain["answers"]))
    ]


def best_attacks(questions: list[list[Json]]) -> dict[str, Samples]:
    """By field of Harm and by skill. The mean of one question's rounds is one sample."""
    attacked = list(map(with_faulty_authors, questions))
    replies = iter(call("attack", itertools.chain(*attacked)))
    groups = [[next(replies) for _ in rounds] for rounds in attacked]
    return {
        field: {
            skill: [statistics.fmean(harms[i][field] for harms in group) for group in groups]
            for i, skill in enumerate(SKILLS)
        }
        for field in ("right", "plurality", "wrong_and_high")
    }


def measure(questions: list[list[Json]]) -> dict[str, Samples]:
    """By row and column of the table."""
    plain = select(questions, [OURS, "plurality", "wrong_and_high"])
    harms = best_attacks(questions)
    rows = {OURS: {NO_FAULT: plain[OURS]} | harms["right"]}
    if len(questions[0][0]["answers"]) > 3:  # three members have no final result against a lie
        older = [[one | {"version": OLDER_VERSION} for one in rounds] for rounds in questions]
        rows[OLDER] = {NO_FAULT: select(older, [OURS])[OURS]} | best_attacks(older)["right"]
    rows["plurality"] = {NO_FAULT: plain["plurality"]} | harms["plurality"]
    rows["wrong with `high`"] = {NO_FAULT: plain["wrong_and_high"]} | harms["wrong_and_high"]
    return rows


def report(rows: list[Json]) -> dict[str, Samples]:
    """Returns the rows for four members."""
    table, results = [], {}
    for members in (3, 4, 7):
        questions = list(filter(None, (panels(row, members) for row in rows)))
        if not questions:
            continue
        results[members] = measure(questions)
        for name, samples in results[members].items():
            table.append([f"{members}, {name}", *map(percent, samples.values())])
            table[-1].append(str(len(questions)))
    print_table("The best attack", ["members, measure", NO_FAULT, *SKILLS, "questions"], table)
    return results[4]
