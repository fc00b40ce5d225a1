#!/usr/bin/env python3
"""Prints the README's picture as SVG: the last screen of `decentctl ask`, with four real nodes.

    tools/site/screenshot.py ROWS EVAL-20260315-055905 > docs/images/terminal.svg

A mock server replays one row's answers and scores. DECENTD_BIN is the folder of the programs.
ROWS is JSON Lines, optionally with gzip. A row has `id`, `question`, four `answers` and four
`sheets`. A sheet's `entries` have each answer's `reason`, `claim` and `scores` (five criteria,
then the overall score). docs/internals/EVALUATION.md names the source of the README's row.
"""

import argparse
import gzip
import html
import importlib
import json
import pathlib
import re
import sys
import textwrap
import unittest
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "harness"))
fake_model, terminal, up_home = map(importlib.import_module, ["fake_model", "terminal", "up_home"])

# Not the authors' names, because another model may have written the scores.
MODELS = ["model-a", "model-b", "model-c", "model-d"]
COLUMNS, ROWS = 100, 19
CELL_WIDTH, CELL_HEIGHT, MARGIN = 8.4, 19, 18
FAINT, BOLD = "\x1b[2m", "\x1b[1m"
STYLES = {
    BOLD: 'font-weight="bold"',
    FAINT: 'opacity="0.65"',
    "\x1b[3m": 'font-style="italic"',
    "\x1b[33m": 'fill="#e3b341"',
}
STYLE = re.compile(r"(\x1b\[\d+m)")
RESET, ERASE = "\x1b[0m", "\x1b[K"
Row = dict[str, Any]


def read_row(path: pathlib.Path, row_id: str) -> Row:
    data = path.read_bytes()
    for line in (gzip.decompress(data) if path.suffix == ".gz" else data).splitlines():
        row: Row = json.loads(line)
        if row.get("id") == row_id:
            return row
    raise ValueError(f"{path} has no row with the id {row_id}")


def replay(server: Any, row: Row) -> None:
    """Lets each of the server's models give its answer and its sheet of this row."""
    words = [answer.split() for answer in row["answers"]]

    def verdict_of(node: int, schema: dict[str, Any], prompt: str) -> dict[str, Any]:
        verdict = {}
        for label, text in fake_model.shown_answers(prompt).items():
            if label not in schema["properties"]:
                continue  # the question
            entry = row["sheets"][node]["entries"][words.index(text.split())]
            verdict[label + fake_model.NOTES] = [entry["reason"], entry["claim"]]
            verdict[label] = entry["scores"]
        return verdict

    server.verdict_of = verdict_of
    server.reported_model = lambda node: MODELS[node]
    for node, answer in enumerate(row["answers"]):
        server.answer_with(node, answer)


def ask(row: Row) -> list[str]:
    """The lines that remain on the terminal after the drafts, with their styles."""
    owner = unittest.TestCase()
    try:
        home = up_home.Home(owner)
        server = home.servers[0]
        replay(server, row)
        home.up("--no-test", *(f"{name}@{server.url_of(i)}" for i, name in enumerate(MODELS)))
        command = [home.decentctl, "ask", row["question"]]
        with terminal.Terminal(command, home.variables, home.path, COLUMNS, ROWS) as running:
            shown = running.finish()
    finally:
        owner.doCleanups()
    if shown.status != 0:
        raise ValueError(f"decentctl ask exited with {shown.status}:\n{shown.text}")
    return str(shown.raw).rpartition(ERASE)[2].splitlines()


def as_svg(lines: list[str]) -> str:
    width, height = round(COLUMNS * CELL_WIDTH) + 2 * MARGIN, len(lines) * CELL_HEIGHT + 2 * MARGIN
    svg = (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}"'
        f' viewBox="0 0 {width} {height}" font-size="14" fill="#e6edf3"'
        ' font-family="Menlo, Consolas, DejaVu Sans Mono, monospace">\n'
        f'<rect width="{width}" height="{height}" rx="8" fill="#161b22"/>\n'
    )
    styles: set[str] = set()
    for number, line in enumerate(lines, 1):
        svg += f'<text x="{MARGIN}" y="{MARGIN + number * CELL_HEIGHT - 5}" xml:space="preserve">'
        for part in filter(None, STYLE.split(line)):
            if part == RESET:
                styles.clear()
            elif STYLE.match(part):
                styles.add(STYLES[part])
            else:
                svg += f"<{' '.join(['tspan', *sorted(styles)])}>{html.escape(part)}</tspan>"
        svg += "</text>\n"
    return svg + "</svg>"


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("rows", type=pathlib.Path)
    parser.add_argument("id")
    arguments = parser.parse_args()
    try:
        row = read_row(arguments.rows, arguments.id)
        output = ask(row)
    except (OSError, ValueError) as error:
        sys.exit(str(error))
    command = textwrap.wrap(f'$ decentctl ask "{row["question"]}"', COLUMNS)
    lines = [*(BOLD + line + RESET for line in command), ""]
    if len(output) > ROWS:
        lines.append(f"{FAINT}  [the first {len(output) - ROWS} lines are omitted]{RESET}")
    print(as_svg(lines + output[-ROWS:]))


if __name__ == "__main__":
    main()
