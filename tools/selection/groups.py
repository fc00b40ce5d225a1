"""The sets of groups.txt, which show whether a judge gives equal results equal claims."""

import pathlib

import engine
from engine import Json

SETS = pathlib.Path(__file__).with_name("groups.txt")


def read(file: pathlib.Path = SETS) -> list[Json]:
    sets = []
    for line in file.read_text().splitlines():
        if not line.startswith("#"):
            kind, question, *answers = (unescaped(part.strip()) for part in line.split("¦"))
            request = {"question": question, "answers": answers}
            sets.append({"id": line, "group": kind, "request": request})
    return sets


def unescaped(text: str) -> str:
    return "\\".join(part.replace("\\n", "\n") for part in text.split("\\\\"))


def claims_of(sheet: Json) -> list[str]:
    return [sheet["claims"].get(name, "") for name in sheet["scores"]]


def round_of(one: Json, sheet: Json) -> Json:
    """Three members wrote the answers, and each of their judges returns this sheet."""
    answers = [
        {"text": text, "right": True, "result": claim}
        for text, claim in zip(one["request"]["answers"], claims_of(sheet), strict=True)
    ]
    scores = [round(1000 * score) for score in sheet["scores"].values()]
    return {"id": one["id"], "answers": answers, "scores": [scores] * len(answers)}


def report(sets: list[Json], sheets: dict[str, Json]) -> None:
    levels = engine.call("level", (round_of(one, sheets[one["id"]]) for one in sets))
    rows: dict[str, list[bool]] = {}
    for one, (level, _) in zip(sets, levels, strict=True):
        first, second, third = claims = claims_of(sheets[one["id"]])
        mistakes = {
            "detail": {
                "the differing answer is grouped": third != "" and third in (first, second),
                "the two others are split": first == "" or first != second,
            },
            "words": {"the set is split": first == "" or len(set(claims)) > 1},
            "effect": {"the set is split": first == "" or len(set(claims)) > 1},
            "open": {"the level is low or rejected": level in ("low", "rejected")},
        }
        for name, happened in mistakes[one["group"]].items():
            rows.setdefault(f"{one['group']}: {name}", []).append(happened)
    table = [[name, f"{sum(row)} of {len(row)}"] for name, row in rows.items()]
    engine.print_table("Groups", ["mistake", "sets"], table)
