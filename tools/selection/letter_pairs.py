#!/usr/bin/env python3
"""Prints the table kFollowers of tools/decentctl/secrets/name_model.cc.

    letter_pairs.py FOLDER    lib/python3.11 of CPython 3.11.7; other builds change a few letters
"""

import collections
import itertools
import re
import string
import sys
from pathlib import Path

SHARE = 0.9


def usual_followers(counts: collections.Counter[str]) -> str:
    """The most frequent letters that together have the share. The alphabet decides a tie."""
    chosen: list[str] = []
    for letter in sorted(sorted(counts), key=lambda one: -counts[one]):
        if sum(counts[one] for one in chosen) < SHARE * counts.total():
            chosen.append(letter)
    return "".join(sorted(chosen))


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    text = "\n".join(path.read_text("utf-8") for path in Path(sys.argv[1]).glob("*.py"))
    words = {word.lower() for word in re.findall("[A-Z]?[a-z]{2,}", text)}
    pairs = [pair for word in words for pair in itertools.pairwise(word)]
    for letter in string.ascii_lowercase:
        counts = collections.Counter(second for first, second in pairs if first == letter)
        print(f'"{usual_followers(counts)}",')


if __name__ == "__main__":
    main()
