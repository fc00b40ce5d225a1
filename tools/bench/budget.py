#!/usr/bin/env python3
"""Compares the rate of `decentctl batch` with and without a budget, on one council of `up`.

The stand-in models cost $3 and $15 for a million tokens. Exits with 1 below the minimum ratio.
DECENTD_BIN is the folder of the programs.
"""

import argparse
import re
import sys

from batch import new_council

MIN_RATIO = 0.9


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=240)
    parser.add_argument("--concurrency", type=int, default=8)
    parser.add_argument("--call-seconds", type=float, default=0.5)
    arguments = parser.parse_args()
    seconds = {}
    with new_council(call_seconds=arguments.call_seconds) as council:
        council.run("down")
        for config in council.home.rglob("node.yaml"):
            settings = (
                rf"\1concurrency: {arguments.concurrency}\n\1prices: {{prompt: 3, completion: 15}}"
            )
            config.write_text(re.sub(r"( +)concurrency: .*", settings, config.read_text()))
        for budget in "none", "5":
            council.run("up", "--no-test", "--budget", budget)
            texts = [f" with the budget {budget}"] * arguments.rows
            seconds[budget], _ = council.batch(texts, "--concurrency", arguments.concurrency)
    for budget, taken in seconds.items():
        print(f"budget {budget}: {arguments.rows / taken:.2f} rows in a second")
    ratio = seconds["none"] / seconds["5"]
    print(f"ratio: {ratio:.2f} (minimum {MIN_RATIO})")
    return int(ratio < MIN_RATIO)


if __name__ == "__main__":
    sys.exit(main())
