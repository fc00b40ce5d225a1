#!/usr/bin/env python3
"""Rewrites the last section of CLI.md from the definitions of decentctl's commands."""

import argparse
import subprocess
from pathlib import Path

PAGE = Path(__file__).resolve().parents[2] / "docs/reference/CLI.md"
MARK = "<!-- tools/lint/cli_page.py writes the rest of this page. -->\n"


def current_page(decentctl: Path) -> str:
    page = PAGE.read_text()
    commands = subprocess.check_output([decentctl, "--manual", "markdown"], text=True)
    return page[: page.index(MARK)] + MARK + commands.rstrip() + "\n"


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("decentctl", type=Path, help="the built program")
    parser.add_argument("--print", action="store_true", help="print the page, and change no file")
    arguments = parser.parse_args()
    if arguments.print:
        print(current_page(arguments.decentctl), end="")
    else:
        PAGE.write_text(current_page(arguments.decentctl))
