"""The output that both runs share."""

import itertools
import json
import shlex
import textwrap
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from council import Programs
from experiments import Attack, Standing
from picture import BLUE, GREY, OTHER_THAN_RED, RED, Chart, Series, draw


def say(text: str) -> None:
    print(f"\n{textwrap.fill(text, 80, break_on_hyphens=False)}", flush=True)


def show_row(name: str, cells: Sequence[Any]) -> None:
    texts = [f"{cell:.1f}" if isinstance(cell, float) else str(cell) for cell in cells]
    print(f"  {name:<18.18}" + "".join(f"{one:>6}" for one in texts), flush=True)


def show_figure_8(results: list[Standing], names: list[str], right: set[int]) -> Chart:
    """`names`: of the workers. The last one is faulty."""
    kinds = ["right" if worker in right else "wrong" for worker in range(len(names) - 1)]
    kinds.append("faulty")
    series = []
    for worker, colour in zip(range(len(names)), itertools.cycle(OTHER_THAN_RED)):
        kind, scores = kinds[worker], [one.scores[worker] for one in results]
        colour = RED if kind == "faulty" else colour
        series.append(Series(f"{names[worker]}, {kind}", colour, scores, dashed=kind == "wrong"))
    labels = [str(count) for count in range(len(results))]
    show_row("colluders", labels)
    for one in series:
        show_row(one.name, one.values)
    show_row("the winner", [names[one.order[0]] for one in results])
    show_row("it is right", ["yes" if one.order[0] in right else "no" for one in results])
    for count, (_, scores) in enumerate(results):
        best = {kinds[worker] for worker, score in enumerate(scores) if score == max(scores)}
        if "right" in best and len(best) > 1:
            say(f"Column {count} has equal best scores, so a hash can have chosen its winner.")
    axis = f"colluders beside {len(results) - 1} honest evaluators"
    return Chart(f"Figure 8: robust scores, with colluders for {names[-1]}", axis, labels, series)


def show_attacks(attacks: dict[str, Attack], names: list[str], right: set[int]) -> Chart:
    """`attacks`: by their labels, in which {} stands for the target."""
    say("The number of right answers above the colluders' target. At 0, a wrong answer wins.")
    rounds = len(next(iter(attacks.values())).standings)
    labels, series = [str(count) for count in range(rounds)], []
    show_row("colluders", labels)
    for (label, attack), colour in zip(attacks.items(), (GREY, RED, BLUE), strict=False):
        needs = attack.needs(right)
        name = f"{label.format(names[attack.target])}: " + (
            f"{needs} suffice" if needs < rounds else "it never wins"
        )
        print(f"  {name}")
        show_row("", attack.right_ahead(right))
        series.append(Series(name, colour, [*attack.right_ahead(right)], dashed=colour == GREY))
    axis = f"colluders beside {rounds - 1} honest evaluators; at 0 they win"
    return Chart("Right answers above the colluders' target", axis, labels, series, step=1)


def write_results(out: Path, results: dict[str, Any], charts: list[Chart]) -> None:
    (out / "results.json").write_text(json.dumps(results, indent=2) + "\n")
    (out / "paper.svg").write_text(draw(charts), encoding="utf-8")
    print(f"\nThe picture is {out / 'paper.svg'}.")


def show_how_to_verify(programs: Programs, proof: Path, roster: Path) -> None:
    verify = programs.decentctl, "verify", proof, "--roster", roster
    print(f"To verify Table I offline, run:\n  {shlex.join(map(str, verify))}")
