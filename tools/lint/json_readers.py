#!/usr/bin/env python3
"""Rejects calls of nlohmann's parser outside node/base/json, because they have no limits.

Tests may call the parser. The check reads text, not types: it finds operator>> only if the same
file or its header declares the variable as JSON.
"""

import argparse
import re
import sys
from collections.abc import Iterator
from pathlib import Path

PRODUCT = ("crypto", "node", "storage", "tools")
COMMENT_OR_LITERAL = re.compile(
    r"""//[^\n]*|/\*.*?\*/|R"([^\s(]*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])'""", re.S)
FUNCTIONS = r"(?:parse|accept|sax_parse|from_(?:cbor|msgpack|ubjson|bjdata|bson))\b"
ALIAS = re.compile(r"\busing\s+(\w+)\s*=\s*[\w:]*(?:json|Json)\s*;")


def code_of(file: Path) -> str:
    """The text without comments and the content of literals. Lines keep their numbers."""
    def blank(match: re.Match[str]) -> str:
        return "\n" * match[0].count("\n") + (" " if match[0].startswith("/") else '""')

    return COMMENT_OR_LITERAL.sub(blank, file.read_text(encoding="utf-8"))


def forbidden(declarations: str, types: str) -> re.Pattern[str]:
    # Any class counts, because a template can give the type any name. ::accept is the system call.
    patterns = [rf"[\w>)]::\s*(?:template\s+)?{FUNCTIONS}", r'""\s*_json\b',
                rf"\b(?:{types})(?:\(\)|\{{\}})\.{FUNCTIONS}"]
    variables = re.findall(rf"\b(?:{types})[\s&*]+(\w+)", declarations)
    variables += re.findall(rf"\bauto[\s&]+(\w+)\s*=\s*[\w:]*\b(?:{types})\b", declarations)
    if names := "|".join(variables):
        # A space before >> distinguishes the operator from the end of two templates.
        patterns += [rf"\s>>\s*\*?(?:\w+(?:\.|->))*(?:{names})\b", rf">>(?:{names})\b",
                     rf"\b(?:{names})(?:\.|->){FUNCTIONS}"]
    return re.compile("|".join(patterns))


def check(root: Path) -> Iterator[str]:
    """Yields 'file:line' of each call."""
    code = {file.relative_to(root): code_of(file) for folder in PRODUCT
            for file in sorted((root / folder).rglob("*")) if file.suffix in (".h", ".cc")}
    types = "|".join({"json", "ordered_json", "Json", *ALIAS.findall("".join(code.values()))})
    for file, text in code.items():
        if not file.is_relative_to("node/base/json"):
            header = code.get(file.with_suffix(".h"), "")
            for call in forbidden(text + header, types).finditer(text):
                line = text.count("\n", 0, call.end()) + 1
                yield f"{file}:{line}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("root", nargs="?", type=Path, default=Path(__file__).parents[2])
    root = parser.parse_args().root
    if not (root / "node").is_dir():
        parser.error(f"{root} is not the root of the project")
    places = list(check(root))
    for place in places:
        print(f"{place}: reads JSON without limits; use node/base/json/reader.h")
    return 1 if places else 0


if __name__ == "__main__":
    sys.exit(main())
