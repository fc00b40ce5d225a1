"""The evaluators' scores: the paper's totals from a file, and their split into criteria."""

import csv
import math
import random
import re
from pathlib import Path

from council import CRITERIA, MAX_POINTS, Failure, Points, Sheet

PAPER_TABLE = Path(__file__).resolve().parent / "table1.csv"
WORKERS, EVALUATORS = 10, 9  # the last one of each role is faulty
RIGHT = {1, 2, 3, 6, 7}  # the workers with a right answer
FAULTY_ROW = "byzantine"
DEVIATION, SEED = 2, 1  # of the split

Totals = list[list[float]]  # by evaluator and worker, from 0 to 100


def is_faulty(row: list[str]) -> bool:
    return FAULTY_ROW in map(str.lower, row)


def read_totals(path: Path) -> Totals:
    """Columns count by their names. The row with the name FAULTY_ROW comes last."""
    try:
        lines = path.read_text(encoding="utf-8-sig").strip("\n").splitlines() or [""]
        separator = max(",;\t", key=lines[0].count)
        cells = [[one.strip() for one in row] for row in csv.reader(lines, delimiter=separator)]
    except (OSError, UnicodeError, csv.Error) as error:
        raise Failure(f"cannot read {path}: {error}") from error
    header, rows = [name.lower() for name in cells[0]], list(filter(any, cells[1:]))
    columns = [f"w{worker}" for worker in range(WORKERS)]
    for name in columns:
        if header.count(name) != 1:
            raise Failure(f"{path}: expected one column {name}, but found {header.count(name)}")
    if [len(row) for row in rows] != [len(header)] * EVALUATORS:
        raise Failure(f"{path}: expected {EVALUATORS} rows, each with as many cells as the header")
    others = [
        name
        for at, name in enumerate(header)
        if name not in columns and (name or any(row[at] for row in rows))
    ]
    if len(others) > 1 or any(re.fullmatch(r"w\d+", name) for name in others):
        raise Failure(f"{path}: expected only w0 to w9 and the evaluators' names; found {others}")
    if sum(map(is_faulty, rows)) > 1:
        raise Failure(f"{path}: expected at most one row with the name {FAULTY_ROW}")

    def total(row: list[str], column: str) -> float:
        text = row[header.index(column)]
        try:
            number = float(text.replace(",", "."))
        except ValueError:
            number = math.nan
        if not 0 <= number <= len(CRITERIA) * MAX_POINTS:
            raise Failure(f"{path}: {column} has {text!r}; expected a score from 0 to 100")
        return number

    rows.sort(key=is_faulty)
    return [[total(row, column) for column in columns] for row in rows]


def split(totals: Totals, deviation: float = DEVIATION, seed: int = SEED) -> list[Sheet]:
    """Invents the criteria, which the paper does not print."""
    numbers = random.Random(seed)
    return [[split_total(total, deviation, numbers) for total in row] for row in totals]


def split_total(total: float, deviation: float, numbers: random.Random) -> Points:
    """Draws normal offsets, and shifts them until the clipped points add up to the total."""
    count = len(CRITERIA)
    # The fixed sum removes one degree of freedom.
    drawn = [numbers.gauss(0, deviation * math.sqrt(count / (count - 1))) for _ in CRITERIA]
    low, high = -max(drawn), MAX_POINTS - min(drawn)
    for _ in range(50):
        shift = (low + high) / 2
        points = [min(max(one + shift, 0), MAX_POINTS) for one in drawn]
        low, high = (shift, high) if sum(points) < total else (low, shift)
    # A sheet has thousandths of a point. Rounding the running sums keeps the total.
    sums = [round(1000 * sum(points[:end])) for end in range(count + 1)]
    return [(after - before) / 1000 for before, after in zip(sums, sums[1:], strict=False)]
