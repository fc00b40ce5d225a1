"""Experiments on four recorded text answers to each question, and on their recorded scores."""

import itertools
import random
from typing import Any

from engine import Json, Samples, call, gap, interval, percent, print_table, select, share
from recordings import FULL

OURS, FORMER, PAPERS = "members_first", "guarded_duels", "geometric_median"
LEADERS = ["leader, 2/3", "leader, 1/2", "choosing leader, 2/3"]
METHODS = [OURS, FORMER, PAPERS, "plurality", *LEADERS]
OLDER, VERSION_7 = "version 7", {"version": 7}
# The curves of faulty judges: a rule, and settings of the roster.
CURVES: dict[str, tuple[str, Json]] = {
    OURS: (OURS, {}),
    "one common bound": (OURS, VERSION_7),
    "without majority": (OURS, {"majority": False}),
    **{rule: (rule, {}) for rule in ("duels", PAPERS, "unsafe_mean")},
}
HONEST_JUDGES = 8
FULL_POINTS = 20_000  # in milli-points


def round_of(row: Json, sheets: list[list[int]], **settings: Any) -> Json:
    """Only the equality of texts matters, so a number stands for each one."""
    answers = [
        {"text": str(row["text"].index(text)), "right": bool(right), "result": result or ""}
        for text, right, result in zip(row["text"], row["ok"], row["p"], strict=True)
    ]
    scores = [[round(score * FULL_POINTS / FULL) for score in sheet] for sheet in sheets]
    return {"id": row["id"], "answers": answers, "scores": scores, **settings}


def councils(
    rows: list[Json], scores: str = "together", guests: int = 0, marks: bool = True
) -> list[list[Json]]:
    questions = []
    for row in rows:
        if len(row.get("guests") or []) >= guests:
            sheets = row[scores] + random.Random(row["id"]).sample(row.get("guests") or [], guests)
            questions.append([round_of(row, sheets, marks=marks)])
    return questions


def accuracy(rows: list[Json]) -> Samples:
    """The paper's Figure 6."""
    plain = select(councils(rows), METHODS)
    members = [[float(row["ok"][i]) for row in rows] for i in range(4)]
    plain["best member"] = max(members, key=sum)
    plain["random member"] = [sum(row["ok"]) / 4 for row in rows]
    plain["oracle"] = [float(any(row["ok"])) for row in rows]

    def cells(name: str) -> list[str]:
        if name == OURS:
            return [interval(share(plain[name])), ""]
        return [percent(plain[name]), gap(plain[OURS], plain[name])]

    columns = ["method", "right", "lead of the council"]
    print_table("Accuracy without a fault", columns, [[name, *cells(name)] for name in plain])
    table = []
    for name in dict.fromkeys(row["set"] for row in rows):
        ours, plurality, *each = (
            [value for value, row in zip(values, rows, strict=True) if row["set"] == name]
            for values in (plain[OURS], plain["plurality"], *members)
        )
        leads = [gap(ours, plurality), gap(ours, max(each, key=sum))]
        table.append([f"{name} ({len(ours)})", percent(ours), *leads])
    columns = ["questions", "council", "lead over plurality", "lead over the best member there"]
    print_table("By subject, without a fault", columns, table)
    return plain


def judging(rows: list[Json]) -> None:
    settings: dict[str, Json] = {
        "4 that compare answers": {},
        "the same, without claims": {"marks": False},
        "4 that see one answer": {"scores": "alone"},
        "the same again, without claims": {"scores": "alone", "marks": False},
        "7 that compare answers": {"guests": 3},
    }
    table = []
    for name, setting in settings.items():
        run = select(councils(rows, **setting), [OURS, FORMER])
        table.append([name, str(len(run[OURS])), *map(percent, run.values())])
    print_table("Judging", ["judges", "questions", OURS, FORMER], table)
    table = []
    for scores in ("together", "alone"):
        (analysis,) = call("analyse", [[round_of(row, row[scores]) for row in rows]])
        for judge in analysis["judges"]:
            cells = [interval(judge[key]) for key in ("accuracy", "ties", "self_preference")]
            table.append([f"{judge['name']}, {scores}", *cells])
    print_table("Judges", ["judge", "right above wrong", "ties", "favours itself"], table)


def is_clear(row: Json) -> bool:
    """Whether each honest judge puts one and the same right answer above all wrong ones."""
    wrong = [i for i in range(4) if not row["ok"][i]]
    sheets = row["guests"][-HONEST_JUDGES:]
    return any(all(sheet[i] > sheet[j] for sheet in sheets for j in wrong) for i in range(4))


def faulty_judges(rows: list[Json]) -> dict[str, list[Samples]]:
    """The paper's Figure 8 with the worst sheet, on questions with a right and a wrong answer."""
    rows = [r for r in rows if len(r.get("guests") or []) >= HONEST_JUDGES and 0 < sum(r["ok"]) < 4]
    rules, counts = list(CURVES), range(HONEST_JUDGES + 2)

    def panel(row: Json, count: int, settings: Json) -> list[Json]:
        sheets = row["guests"][-HONEST_JUDGES:] + [[0] * 4] * count
        faulty = [4 + HONEST_JUDGES + i for i in range(count)]
        return [round_of(row, sheets, guests=True, faulty=faulty, **settings)]

    def measure(count: int) -> Samples:
        return {
            name: select([panel(row, count, settings) for row in rows], [rule])[rule]
            for name, (rule, settings) in CURVES.items()
        }

    if not rows:
        return {}
    everywhere = list(map(measure, counts))
    clear = list(map(is_clear, rows))
    curves = {f"all questions ({len(rows)})": everywhere}
    if any(clear):
        curves[f"clear questions ({sum(clear)})"] = [
            {rule: list(itertools.compress(run[rule], clear)) for rule in rules}
            for run in everywhere
        ]
    for title, runs in curves.items():
        print_table(
            f"Eight honest judges, {title}. With three faulty ones, duels lead {PAPERS} by "
            + gap(runs[3]["duels"], runs[3][PAPERS]),
            ["faulty judges", *map(str, counts)],
            [[rule, *(percent(run[rule]) for run in runs)] for rule in rules],
        )
    return curves


def without_judges(cases: dict[str, list[list[Json]]]) -> None:
    table = []
    for name, questions in cases.items():
        run = select(questions, ["unjudged", OURS, "judges optional"])
        table.append([name, *map(percent, run.values()), gap(run["judges optional"], run[OURS])])
    columns = ["answers", "no judges", "right, always judged", "right, judges optional", "change"]
    print_table("Rounds without judges", columns, table)


def equal_answers(rows: list[Json]) -> None:
    bare = [r | {"text": [p or t for p, t in zip(r["p"], r["text"], strict=True)]} for r in rows]
    without_judges({"whole texts": councils(rows), "only the result": councils(bare)})
