"""Reads recorded answers and scores. EVALUATION.md names the sources and the fields."""

import gzip
import itertools
import json
import pathlib
import re
from collections.abc import Iterator

import engine
from engine import Json

FULL = 240  # the best score; means over several orders remain whole numbers
MODELS = [
    "Meta-Llama-3.1-8B-Instruct",
    "Mistral-7B-Instruct-v0.3",
    "Qwen2-7B-Instruct",
    "Qwen2.5-7B-Instruct",
]
# Name: folder, folder of the first 200 questions with further judges, prompt, best score, grading.
SETS = {
    "trivia": ("trivia_qa", "trivia_qa200", "FACT", 5, "text"),
    "gsm8k": ("gsm8k400", "gsm8k200", "MATH", 3, "number"),
    "math": ("math400", "math200", "MATH", 3, "formula"),
}
END = re.compile(r"<\|\w+\|>|</s>")  # tokens that a model server would not return
SPLIT = pathlib.Path(__file__).with_name("split.txt")


def read_lines(path: pathlib.Path) -> list[Json]:
    data = gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes()
    rows = (json.loads(line) for line in data.splitlines() if line.strip())
    return [row for row in rows if list(row) != ["meta"]]


def answers_of(clone: pathlib.Path, folder: str) -> list[list[str]]:
    files = (clone / f"LLM_Response/Test/New_7B/{m}/{folder}/Seed-1/seed_1.jsonl" for m in MODELS)
    questions = zip(*map(read_lines, files), strict=True)
    return [[END.sub("", one["generation"]).strip() for one in answers] for answers in questions]


def scores_of(folder: pathlib.Path, best: int) -> dict[str, list[list[int]]]:
    """By judge, question and answer."""
    judges = {}
    for path in sorted(folder.glob("scores_matrices/judge_*.json")):
        matrix = json.loads(path.read_text())
        order = [matrix["generators"].index(model) for model in MODELS]
        judges[matrix["judge_model"]] = [
            [round((min(max(sheet[i], 1), best) - 1) * FULL / (best - 1)) for i in order]
            for sheet in matrix["scores"]
        ]
    return judges


def boxed_part(reference: str) -> str:
    """Some references of the source continue behind their box, as in '2} \\pmod{3'."""
    depths = itertools.accumulate((c == "{") - (c == "}") for c in reference)
    return next((reference[:i] for i, depth in enumerate(depths) if depth < 0), reference)


def checked(number: int, row: Json) -> Json:
    """Texts need four models. Councils for calls are drawn from at least four."""
    models = len(row["ok"])
    lists = [row[key] for key in ("text", "p", "turns") if key in row]
    if "text" in row:
        lists += [row["alone"], row["together"], *row["alone"], *row["together"], MODELS]
        lists += row.get("guests") or []
    if models < len(MODELS) or any(len(one) != models for one in lists):
        raise ValueError(f"row {number}: expected lists for 4 models; calls can have more")
    return row | {"id": str(row["id"])}


def read_set(clone: pathlib.Path, name: str) -> Iterator[Json]:
    folder, first, prompt, best, grading = SETS[name]
    questions = read_lines(clone / "Datasets" / folder / "test.jsonl")
    texts, texts_of_guests = answers_of(clone, folder), answers_of(clone, first)
    scores = clone / "LLM_Response/New_7B_Ensemble/PEERREVIEW_AVERAGE" / prompt
    alone = scores_of(scores / f"single_{best}" / folder, best)
    together = scores_of(scores / f"triple_{best}" / folder, best)
    guests = scores_of(scores / f"triple_{best}" / first, best)
    lines = SPLIT.read_text().splitlines()
    parts = "".join(line.split()[1] for line in lines if line.startswith(name))
    for i, (question, part) in enumerate(zip(questions, parts, strict=True)):
        if part == "-":
            continue
        reference, has_guests = question["reference"], texts_of_guests[i : i + 1] == [texts[i]]
        if grading == "formula":
            reference = boxed_part(reference)
        yield {
            "id": f"{name}-{i}",
            "set": name,
            "held_out": part == "H",
            "q": question["embedding_input"],
            "ans": reference if isinstance(reference, list) else [reference],
            "grading": grading,
            "text": texts[i],
            "alone": [alone[judge][i] for judge in MODELS],
            "together": [together[judge][i] for judge in MODELS],
            "guests": [guests[judge][i] for judge in guests if has_guests and judge not in MODELS],
        }


def read(path: pathlib.Path) -> list[Json]:
    """A clone of LLM-PeerReview, or a file with graded rows."""
    if not path.is_dir():
        return [checked(number, row) for number, row in enumerate(read_lines(path), 1)]
    rows = [row for name in SETS for row in read_set(path, name)]
    requests = (
        {"grading": r["grading"], "question": r["q"], "accepted": r["ans"], "texts": r["text"]}
        for r in rows
    )
    for row, grades in zip(rows, engine.call("grade", requests), strict=True):
        row["ok"], row["p"] = zip(*grades, strict=True)
    return rows
