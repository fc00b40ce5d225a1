#!/usr/bin/env python3
"""Rewrites the tables of commands and exit statuses in CLI.md from `decentctl --help`."""

import argparse
import re
import subprocess
from pathlib import Path

PAGE = Path(__file__).resolve().parents[2] / "docs/reference/CLI.md"


def section(decentctl: Path, title: str, *command: str) -> list[tuple[str, str]]:
    """The names and descriptions below a title of the help. CLI11 can wrap a description."""
    text = subprocess.check_output([decentctl, *command, "--help"], text=True)
    found = re.search(rf"(?im)^{title}:\n((?: .*\n)+)", text)
    entries = re.findall(r"(?m)^ {1,4}([\w-]+)(.*(?:\n {5,}.*)*)", found[1]) if found else []
    return [(name, " ".join(description.split())) for name, description in entries]


def command_rows(decentctl: Path) -> str:
    rows = ""
    for name, description in section(decentctl, "Subcommands"):
        inner = ", ".join(f"`{one}`" for one, _ in section(decentctl, "Subcommands", name))
        rows += f"| `{name}` | {description}{inner and ': '}{inner} |\n"
    return rows


def with_rows(page: str, header: str, rows: str) -> str:
    table = re.search(rf"(?m)^{re.escape(header)}\n.*\n((?:\|.*\n)*)", page)
    if table is None or not rows:
        raise ValueError(f"the page or the help lacks the table {header}")
    return page[: table.start(1)] + rows + page[table.end(1) :]


def current_page(decentctl: Path) -> str:
    statuses = "".join(f"| {code} | {text} |\n" for code, text in section(decentctl, "Exit status"))
    page = with_rows(PAGE.read_text(), "| command | purpose |", command_rows(decentctl))
    return with_rows(page, "| status | meaning |", statuses)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("decentctl", type=Path, help="the built program")
    parser.add_argument("--print", action="store_true", help="print the page, and change no file")
    arguments = parser.parse_args()
    if arguments.print:
        print(current_page(arguments.decentctl), end="")
    else:
        PAGE.write_text(current_page(arguments.decentctl))
