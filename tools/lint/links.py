#!/usr/bin/env python3
"""Checks that relative links in Markdown files lead to existing files and headings."""

import argparse
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote, urlsplit

from new_files import project_files

FENCE = re.compile(r"^ *(`{3,}|~{3,}).*?^ *\1", re.M | re.S)
INDENTED = re.compile(r"\n\n(?: {4}.*\n+)+")
CODE = re.compile(r"(`+)(?:(?!\n\n).)+?\1", re.S)
LINK = re.compile(r"""(?:\]\(\s*|^\[[^\]^]+\]: +|\b(?:href|src)=")(?:<([^>]+)>|([^\s)"]+))""", re.M)


def without(pattern: re.Pattern[str], text: str) -> str:
    return pattern.sub(lambda match: "\n" * match[0].count("\n"), text)


def prose(page: Path) -> str:
    return without(INDENTED, without(FENCE, page.read_text(encoding="utf-8")))


def anchors(page: Path) -> set[str]:
    """The anchors that GitHub creates."""
    text = prose(page)
    found = set(re.findall(r'<a (?:id|name)="([^"]+)"', text))
    for heading in re.findall(r"(?m)^#+ +(.*\S)", text):
        anchor = name = re.sub(r"\]\([^)]*\)|[^\w\- ]", "", heading.lower()).replace(" ", "-")
        number = 0
        while anchor in found:
            number += 1
            anchor = f"{name}-{number}"
        found.add(anchor)
    return found


def resolves(page: Path, link: str) -> bool:
    url = urlsplit(link)
    if url.scheme or url.netloc:
        return True
    target = page.parent / unquote(url.path) if url.path else page
    if url.fragment and target.suffix == ".md" and target.is_file():
        return unquote(url.fragment) in anchors(target)
    return target.exists()


def check(root: Path) -> Iterator[str]:
    for page in project_files(root):
        if page.suffix == ".md":
            text = without(CODE, prose(root / page))
            for match in LINK.finditer(text):
                link = match[1] or match[2]
                if not resolves(root / page, link):
                    line = text.count("\n", 0, match.end()) + 1
                    yield f"{page}:{line}: {link} does not exist"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("root", nargs="?", type=Path, default=Path(__file__).parents[2])
    problems = list(check(parser.parse_args().root))
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
