#!/usr/bin/env python3
"""Replays recorded answers and scores through the daemon's aggregation, and prints percentages.

EVALUATION.md describes the sources and the method. DECENTD_BIN names the build directory.
"""

import argparse
import pathlib
import subprocess
import sys

import calls
import faulty_worker
import figures
import levels
import lies
import recordings
import texts


def replay(path: pathlib.Path, options: argparse.Namespace) -> None:
    pyplot = figures.load_pyplot() if options.figures else None
    rows, part = recordings.read(path), options.part if path.is_dir() else "all"
    if part != "all":
        rows = [row for row in rows if row["held_out"] == (part == "held-out")]
    if not rows:
        raise ValueError("no questions")
    print(f"\n# {path.name}: {len(rows)} questions ({part})")
    if "alone" not in rows[0]:
        calls.report(rows)
        return
    levels.report(rows)
    if options.only_levels:
        return
    accuracy, curves = texts.accuracy(rows), texts.faulty_judges(rows)
    attacks = lies.report(rows)
    texts.judging(rows)
    texts.equal_answers(rows)
    if pyplot:
        options.figures.mkdir(parents=True, exist_ok=True)
        figures.draw_accuracy(pyplot, accuracy, attacks, options.figures / "accuracy.svg")
        if curves:
            figures.draw_judges(pyplot, curves, options.figures / "faulty-judges.svg")
    faulty_worker.report(rows, options.daemon_questions)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "sources",
        nargs="+",
        type=pathlib.Path,
        help="a clone of LLM-PeerReview, or JSON Lines, also as .gz",
    )
    parser.add_argument(
        "--part",
        choices=["held-out", "development", "all"],
        default="held-out",
        help="of a clone (default: %(default)s)",
    )
    parser.add_argument("--only-levels", action="store_true", help="omit the other tables")
    parser.add_argument("--figures", type=pathlib.Path, help="folder for two SVG files")
    parser.add_argument(
        "--daemon-questions",
        type=int,
        default=20,
        help="for the faulty worker (default: %(default)s)",
    )
    options = parser.parse_args()
    for path in options.sources:
        try:
            replay(path, options)
        except ImportError as error:
            sys.exit(f"replay.py: {error}; run tests/python_packages")
        except (OSError, ValueError, LookupError, subprocess.CalledProcessError) as error:
            sys.exit(f"replay.py: {path}: {type(error).__name__}: {error}")


if __name__ == "__main__":
    main()
