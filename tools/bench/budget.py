#!/usr/bin/env python3
"""Compares the rate of `decentctl batch` with and without a budget, on one council of `up`.

The stand-in models cost $3 and $15 for a million tokens. Exits with 1 below the minimum ratio.
DECENTD_BIN is the folder of the programs.
"""

import argparse
import re
import sys

from batch import Council, new_council

MIN_RATIO = 0.9
# `up` gives a hosted model this concurrency.
HOSTED = r"\1concurrency: 8\n\1prices: {prompt: 3, completion: 15}"


def rate(council: Council, budget: str, rows: int) -> float:
    council.run("up", "--no-test", "--budget", budget)
    council.out = council.home / f"budget-{budget}.csv"
    council.models.requests.clear()
    seconds, _ = council.batch([f" with the budget {budget}"] * rows, "--quiet")
    if ("max_tokens" in council.models.last_question) != (budget != "none"):
        raise RuntimeError(f"the requests do not follow --budget {budget}")
    calls = len(council.models.requests)
    print(f"budget {budget}: {rows / seconds:.2f} rows in a second, {calls} calls", flush=True)
    return rows / seconds


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=240)
    parser.add_argument("--call-seconds", type=float, default=0.5)
    arguments = parser.parse_args()
    with new_council(call_seconds=arguments.call_seconds) as council:
        # The judges score each fifth row, because its labels differ.
        council.models.reply = lambda node, row: "B" if node == 0 and row % 5 == 0 else "A"
        council.run("down")
        for config in council.home.rglob("node.yaml"):
            config.write_text(re.sub(r"( +)concurrency: .*", HOSTED, config.read_text()))
        # The budget comes first, because the ledger also counts a run without a limit.
        limited = rate(council, "5", arguments.rows)
        ratio = limited / rate(council, "none", arguments.rows)
    print(f"ratio: {ratio:.2f} (minimum {MIN_RATIO})")
    return int(ratio < MIN_RATIO)


if __name__ == "__main__":
    sys.exit(main())
