"""The evaluators' scores: the paper's totals from a file, and their split into criteria."""

import codecs
import csv
import itertools
import math
import random
import re
from pathlib import Path
from typing import NoReturn

from council import CRITERIA, MAX_POINTS, Failure, Points, Sheet

PAPER_TABLE = Path(__file__).resolve().parent / "table1.csv"
WORKERS, EVALUATORS = 10, 9  # the last one of each role is faulty
RIGHT = {1, 2, 3, 6, 7}  # the workers with a right answer
NAMES = [f"w{worker}" for worker in range(WORKERS)]
FAULTY_ROW = "byzantine"
DEVIATION, SEED = 2, 1  # of the split

Totals = list[list[float]]  # by evaluator and worker, from 0 to 100


def is_faulty(row: list[str]) -> bool:
    return FAULTY_ROW in map(str.lower, row)


def read_rows(path: Path) -> dict[int, list[str]]:
    """Returns the filled rows by their numbers. The first one is the header, which is the line
    with the most workers' names. A title or a line `sep=;` can precede it."""
    data = path.read_bytes()
    is_utf16 = data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    try:
        lines = re.split(r"\r\n?|\n", data.decode("utf-16" if is_utf16 else "utf-8-sig"))
    except UnicodeDecodeError as error:
        before = error.object[: error.start].decode(error.encoding)
        line = len(re.split(r"\r\n?|\n", before))
        raise Failure(
            f'{path}:{line} is not UTF-8. Save it as UTF-8 (in Excel: "CSV UTF-8")'
        ) from error

    def names_in(place: tuple[int, str]) -> int:
        start, separator = place
        return len({one.strip('" ').lower() for one in lines[start].split(separator)} & {*NAMES})

    start, separator = max(itertools.product(range(len(lines)), ",;\t"), key=names_in)
    cells = ([one.strip() for one in row] for row in csv.reader(lines[start:], delimiter=separator))
    return {number: row for number, row in enumerate(cells, start + 1) if any(row)}


def read_totals(path: Path) -> Totals:
    """Columns count by their names. The row with the name FAULTY_ROW comes last."""
    try:
        rows = read_rows(path) or {1: []}
    except (OSError, csv.Error) as error:
        raise Failure(f"cannot read {path}: {error}") from error

    def fail(number: int, problem: str) -> NoReturn:
        raise Failure(f"{path}, row {number}: {problem}")

    first = min(rows)
    header = [name.lower() for name in rows.pop(first)]
    for name in NAMES:
        if header.count(name) != 1:
            fail(first, f"expected one column {name}, but found {header.count(name)}")
    for number, row in rows.items():
        if len(row) != len(header):
            fail(number, f"expected {len(header)} cells as in the header, but found {len(row)}")
    others = [
        name
        for at, name in enumerate(header)
        if name not in NAMES and (name or any(row[at] for row in rows.values()))
    ]
    if len(others) > 1 or any(re.fullmatch(r"w\d+", name) for name in others):
        fail(first, f"expected only w0 to w9 and the evaluators' names; found {others}")
    faulty = [number for number, row in rows.items() if is_faulty(row)]
    if len(faulty) > 1:
        fail(faulty[1], f"row {faulty[0]} already has the name {FAULTY_ROW}")

    def total(number: int, column: str) -> float:
        text = rows[number][header.index(column)]
        try:
            score = float(text.replace(",", "."))
        except ValueError:
            score = math.nan
        if not 0 <= score <= len(CRITERIA) * MAX_POINTS:
            fail(number, f"{column} has {text!r}; expected a score from 0 to 100")
        return score

    order = sorted(rows, key=faulty.__contains__)
    totals = [[total(number, column) for column in NAMES] for number in order]
    if len(totals) != EVALUATORS:
        fail(max([first, *rows]), f"expected {EVALUATORS} rows of scores, but found {len(totals)}")
    return totals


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
