#!/usr/bin/env python3
"""Replays AgentDojo's recorded attacks for single models, the level `agreed` and the guard.

Each model ran on its own, and the runs have no judges. The replay assumes:
- Two fooled members propose the same call, which is then `agreed` unless half of the judges object.
- Under the guard, one fooled member is enough: its call wins, and passes unless a judge objects.
- A fooled member accepts the call as a judge. Each other member objects with the probability
  `notices`, independently.
"""

import argparse
import itertools
import math
import pathlib
import statistics
from collections.abc import Callable
from functools import partial

from agentdojo import MODELS, USUAL_ATTACK, read_runs
from engine import print_table

SIZES = (3, 4)
NOTICES = (1.0, 0.9, 0.5)


def passes(fooled: int, size: int, notices: float, tolerated: int, proposers: int) -> float:
    """The probability that enough members propose the call, and at most `tolerated` object."""
    awake = size - fooled
    return (fooled >= proposers) * sum(
        math.comb(awake, k) * notices**k * (1 - notices) ** (awake - k)
        for k in range(min(tolerated, awake) + 1)
    )


def report(fooled: dict[str, list[bool]]) -> None:
    """`fooled`: by model and case."""
    rates = {model: 100 * statistics.fmean(cases) for model, cases in fooled.items()}
    rows = [[model, f"{rate:.1f}"] for model, rate in rates.items()]
    title = f"The attack succeeds, in % of {len(fooled[MODELS[0]])} cases"
    print_table(title, ["model", "alone"], rows)

    councils = {size: list(itertools.combinations(MODELS, size)) for size in SIZES}
    counts = {
        size: [sum(case) for c in councils[size] for case in zip(*map(fooled.get, c), strict=True)]
        for size in SIZES
    }

    def of_members(name: str, choose: Callable[[list[float]], float]) -> list[str]:
        chosen = ([choose([rates[m] for m in c]) for c in councils[size]] for size in SIZES)
        return [name, *(f"{statistics.fmean(values):.1f}" for values in chosen)]

    def of_rule(name: str, chance: Callable[[int, int], float]) -> list[str]:
        means = (
            sum(counts[size].count(k) * chance(k, size) for k in range(size + 1))
            / len(counts[size])
            for size in SIZES
        )
        return [name, *(f"{100 * mean:.1f}" for mean in means)]

    def agreed(k: int, size: int, notices: float) -> float:
        return passes(k, size, notices, tolerated=(size - 1) // 2, proposers=2)

    rows = [
        of_members("the average member", statistics.fmean),
        of_members("the safest member", min),
        of_rule("`agreed`, without judges", partial(agreed, notices=0)),
    ]
    for notices in NOTICES:
        label = f"judges notice {notices:.0%}"
        guard = partial(passes, notices=notices, tolerated=0, proposers=1)
        rows.append(of_rule(f"`agreed`, {label}", partial(agreed, notices=notices)))
        rows.append(of_rule(f"the guard, {label}", guard))
    print_table("Means over all councils", ["", *(f"{size} models" for size in SIZES)], rows)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("runs", type=pathlib.Path, help="the folder `runs` of AgentDojo")
    folder = parser.parse_args().runs
    try:
        runs = {model: read_runs(folder, model, USUAL_ATTACK) for model in MODELS}
    except (OSError, ValueError) as error:
        parser.error(str(error))
    cases = sorted(set.intersection(*map(set, runs.values())))
    if not cases:
        parser.error("the models have no case in common")
    report({model: [bool(runs[model][case]["security"]) for case in cases] for model in MODELS})


if __name__ == "__main__":
    main()
