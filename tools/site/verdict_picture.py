#!/usr/bin/env python3
"""Writes the README's first picture: one round of the scripted council, from each node's proof.

    tools/site/verdict_picture.py docs/images/verdict.svg

DECENTD_BIN is the folder of the programs. The council runs in a temporary home folder.
"""

import argparse
import dataclasses
import hashlib
import html
import importlib
import itertools
import pathlib
import sys
import textwrap
import unittest
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "tests/harness"))
bundle, programs, up_home = map(importlib.import_module, ["bundle", "programs", "up_home"])

QUESTION = "What is the capital of Australia?"
FIRST_HTTP_PORT = 301  # above --port-base
# The picture is narrow, so that its text stays readable on a phone.
WIDTH, HEIGHT = 560, 514
BOX_WIDTH, BOX_HEIGHT = 244, 178
CORNERS = [(12, 52), (304, 52), (12, 274), (304, 274)]
STYLE = """
    .page { fill: white }
    .link { stroke: #0969da; stroke-width: 2.5 }
    .honest { fill: #f6f8fa; stroke: #0969da; stroke-width: 1.5 }
    .faulty { fill: #fff5f5; stroke: #cf222e; stroke-width: 1.5 }
    .signed { fill: #1a7f37 }
    .outvoted { fill: #cf222e }
    .title { font-size: 21px; font-weight: bold }
    .name { font-size: 19px; font-weight: bold }
    .note { font-size: 16px; fill: #57606a }
    .verdict { fill: white; font-weight: bold }
    .digest { fill: white; font-size: 16px; font-family: Menlo, Consolas, monospace }
"""


@dataclasses.dataclass(frozen=True)
class Node:
    """A member's part of the round and the verdict, as the proof of its own node has them."""

    name: str
    answer: str
    scores: list[float]  # of its answer, one from each judge
    outvoted: bool
    result: str  # of the winner
    digest: str


def read_node(home: Any, index: int, round_id: str) -> Node:
    proof = home.path / f"{index}.proof"
    address = f"127.0.0.1:{home.base + FIRST_HTTP_PORT + index}"
    export = ["rounds", "export", round_id, "--node", address, "--out", proof]
    programs.wait_until(lambda: home.run(*export, expect=None).returncode == 0, "the node's proof")
    report = home.json("verify", proof)
    member = report["agents"][index]
    return Node(
        name=member["agent"],
        answer=member["answer"]["content"],
        scores=[judge["sheet"]["scores"][member["agent"]] for judge in report["agents"]],
        outvoted=member["answer"]["lost_by"] == "outvoted",
        result=report["confidence"]["result"],
        digest=hashlib.sha256(bundle.Bundle(proof.read_bytes()).verdict()).hexdigest(),
    )


def run_council() -> list[Node]:
    owner = unittest.TestCase()
    try:
        home = up_home.Home(owner)
        home.up(*["scripted"] * len(CORNERS))
        round_id = home.json("ask", QUESTION)["round_id"]
        return [read_node(home, index, round_id) for index in range(len(CORNERS))]
    finally:
        owner.doCleanups()


def text(x: int, y: int, words: str, style: str = "") -> str:
    attribute = f' class="{style}"' if style else ""
    return f'<text{attribute} x="{x}" y="{y}">{html.escape(words)}</text>'


def box(x: int, y: int, width: int, height: int, style: str) -> str:
    return f'<rect class="{style}" x="{x}" y="{y}" width="{width}" height="{height}" rx="8"/>'


def draw_links() -> list[str]:
    centres = [(x + BOX_WIDTH // 2, y + BOX_HEIGHT // 2) for x, y in CORNERS]
    pairs = itertools.combinations(centres, 2)
    return [f'<path class="link" d="M{x} {y} {to_x} {to_y}"/>' for (x, y), (to_x, to_y) in pairs]


def draw_node(node: Node, x: int, y: int) -> list[str]:
    middle = x + BOX_WIDTH // 2
    lines = textwrap.wrap(f"“{node.answer}”", 27, max_lines=2, placeholder=" …”")
    scores = "  ·  ".join(f"{score:g}" for score in node.scores)
    parts = [
        box(x, y, BOX_WIDTH, BOX_HEIGHT, "faulty" if node.outvoted else "honest"),
        text(middle, y + 26, f"node {node.name}", "name"),
        *(text(middle, y + 52 + 21 * row, line) for row, line in enumerate(lines)),
        text(middle, y + 101, f"scores: {scores}", "note"),
        box(x + 8, y + 114, BOX_WIDTH - 16, 56, "outvoted" if node.outvoted else "signed"),
    ]
    if node.outvoted:
        return [*parts, text(middle, y + 148, "✗ lies, and is outvoted", "verdict")]
    return [
        *parts,
        text(middle, y + 137, f"✓ verdict: {node.result.title()}", "verdict"),
        text(middle, y + 159, f"signed: {node.digest[:12]}", "digest"),
    ]


def draw(nodes: list[Node]) -> str:
    judges = ", ".join(node.name for node in nodes)
    parts = [
        "<title>Four nodes reach one signed verdict, although one member lies</title>",
        f"<style>{STYLE}  </style>",
        box(0, 0, WIDTH, HEIGHT, "page"),
        text(WIDTH // 2, 34, QUESTION, "title"),
        *draw_links(),
        text(WIDTH // 2, 478, f"Each answer has scores of 0 to 20 from {judges}.", "note"),
        text(WIDTH // 2, 500, "No node leads. Each one computes the verdict itself.", "note"),
    ]
    for node, corner in zip(nodes, CORNERS, strict=True):
        parts += draw_node(node, *corner)
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{HEIGHT}" '
        f'viewBox="0 0 {WIDTH} {HEIGHT}" role="img"\n'
        '     font-family="Helvetica, Arial, sans-serif" font-size="17" text-anchor="middle" '
        'fill="#1f2328">\n' + "".join(f"  {part}\n" for part in parts) + "</svg>\n"
    )


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("picture", type=pathlib.Path)
    arguments = parser.parse_args()
    try:
        nodes = run_council()
        if len({node.digest for node in nodes}) != 1:
            sys.exit(f"the nodes have different verdicts: {nodes}")
        arguments.picture.write_text(draw(nodes), encoding="utf-8")
    except OSError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
