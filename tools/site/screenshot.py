#!/usr/bin/env python3
"""Writes the README's picture of the chat: one round of four real nodes, with its scoreboard.

    tools/site/screenshot.py ROWS EVAL-20260315-055905 docs/images/council.png

A mock server replays one row's answers and scores. DECENTD_BIN is the folder of the programs.
ROWS is JSON Lines, optionally with gzip. A row has `id`, `question`, four `answers` and four
`sheets`. A sheet's `entries` have each answer's `reason`, `claim` and `scores` (five criteria,
then the overall score). docs/internals/EVALUATION.md names the source of the README's row.
"""

import argparse
import gzip
import importlib
import json
import pathlib
import sys
import unittest
from typing import Any

TESTS = pathlib.Path(__file__).resolve().parents[2] / "tests"
sys.path[:0] = [str(TESTS / "harness"), str(TESTS / "dashboard")]
browser, chats, fake_model, up_home = map(
    importlib.import_module, ["browser", "chats", "fake_model", "up_home"]
)

# Not the authors' names, because another model may have written the scores.
MODELS = ["model-a", "model-b", "model-c", "model-d"]
VIEWPORT = {"width": 1400, "height": 1400}
MARGIN = 16
# A whole answer would push the scoreboard out of the picture.
KEEP_LAST_PARAGRAPHS = """(answer) => {
  const paragraphs = [...answer.querySelector("p").parentElement.children];
  paragraphs.slice(1, -4).forEach((paragraph) => paragraph.remove());
  const gap = document.createElement("p");
  gap.textContent = "[…]";
  paragraphs[0].replaceWith(gap);
}"""
# A wider picture is lower, which leaves room for the README's commands on the first screen.
USE_WHOLE_WIDTH = """(turn) => {
  for (let box = turn; box; box = box.parentElement) box.style.maxWidth = "none";
}"""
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


def photograph(chat_url: str, question: str, picture: pathlib.Path) -> None:
    playwright = importlib.import_module("playwright.sync_api")
    with playwright.sync_playwright() as driver:
        chromium = driver.chromium.launch(executable_path=browser.chromium(), args=["--no-sandbox"])
        page = chromium.new_page(viewport=VIEWPORT, device_scale_factor=1.5)
        page.goto(chat_url)
        chats.wait_until_loaded(page)
        turn = chats.send(page, question)
        chats.answer(turn)
        turn.locator("[data-level]").first.click()
        turn.locator(".said").first.evaluate(KEEP_LAST_PARAGRAPHS)
        page.mouse.move(0, 0)
        turn.evaluate(USE_WHOLE_WIDTH)
        whole, board = turn.bounding_box(), turn.locator(".board").bounding_box()
        area = {
            "x": whole["x"] - MARGIN,
            "y": whole["y"] + MARGIN / 2,
            "width": whole["width"] + 2 * MARGIN,
            "height": board["y"] + board["height"] - whole["y"],
        }
        page.screenshot(path=picture, clip=area)


def ask(row: Row, picture: pathlib.Path) -> None:
    owner = unittest.TestCase()
    try:
        home = up_home.Home(owner)
        server = home.servers[0]
        replay(server, row)
        models = [f"{name}@{server.url_of(i)}" for i, name in enumerate(MODELS)]
        base_url = home.up("--no-test", *models)["base_url"]
        photograph(base_url.removesuffix("v1"), row["question"], picture)
    finally:
        owner.doCleanups()


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("rows", type=pathlib.Path)
    parser.add_argument("id")
    parser.add_argument("picture", type=pathlib.Path)
    arguments = parser.parse_args()
    if why_not := browser.missing():
        sys.exit(why_not)
    try:
        ask(read_row(arguments.rows, arguments.id), arguments.picture)
    except (OSError, ValueError) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
