#!/usr/bin/env python3
"""Prints the price of the prompts against their price without a cache, for several kinds of work.

The stand-ins keep a cache and a bill by their providers' published rules. The sources are in
tests/harness/caching_providers.py. Exits with 1 if GPT or Claude misses a target, or if a node's
`usage` differs from its bill by more than 5 %. DECENTD_BIN is the folder of the programs. Pauses
need libfaketime, and libfaked_clock_futex.so of the tests.
"""

import argparse
import contextlib
import dataclasses
import functools
import importlib
import pathlib
import sys
import time
from collections.abc import Callable
from typing import Any

import hook_cost

caching, faked_clock, hook_events, programs = map(
    importlib.import_module, ["caching_providers", "faked_clock", "hook_events", "programs"]
)
MODELS = {
    "gpt": caching.GPT,
    "claude": caching.CLAUDE,
    "openrouter": caching.ROUTED_GPT,
    "grok": caching.GROK,
}
DOCUMENT_TOKENS, INSTRUCTION_TOKENS, MAX_USAGE_ERROR = 20_000, 2_000, 0.05
SECONDS_BEFORE_REPLY = 0.3  # of a row; until then, concurrent rows cannot read its cache
MAX_SKIPPED_SECONDS = 2 * caching.HOUR  # longer than any cache lasts


@dataclasses.dataclass
class Work:
    name: str
    title: str
    target: float | None
    run: Callable[[Any], object]


def label_rows(council: Any, rows: int, options: tuple[str, ...] = (), **how: str) -> None:
    council.models.seconds = SECONDS_BEFORE_REPLY
    council.label(rows, INSTRUCTION_TOKENS, *options, **how)
    council.models.seconds = 0


def review(council: Any) -> None:
    lines = caching.words(5_000).splitlines()
    head = f"--- a/db.py\n+++ b/db.py\n@@ -0,0 +1,{len(lines)} @@\n"
    change = head + "".join(f"+{line}\n" for line in lines)
    programs.decentctl("review", "-", *council.cluster.at(), input=change, expect=None)


def check_twice(council: Any) -> None:
    council.converse(DOCUMENT_TOKENS, 1, options=["-m", "decent-solo:alice"])
    council.check()
    council.ask("--continue", "And the rest?", "-m", "decent-solo:alice")
    council.check()


def replay_sessions(repository: pathlib.Path, council: Any) -> None:
    hook = hook_events.InstalledHook(council.folder / "home", *council.cluster.at())
    hook.variables |= council.clock_variables
    latest = [0.0, 0.0]  # the recorded and the real time of the latest call

    def skip_pause(recorded: float) -> None:
        pause = min(recorded - latest[0], MAX_SKIPPED_SECONDS) - (time.time() - latest[1])
        council.skip(max(0, pause))
        latest[:] = recorded, time.time()

    for name in hook_cost.SESSIONS:
        latest[:] = 0, time.time()
        text = hook_cost.read_session(repository, name)
        hook_cost.replay(text, hook, council.models, hook_cost.Totals(), skip_pause)


def works(options: argparse.Namespace) -> list[Work]:
    def talk(turns: int, **how: object) -> Callable[[Any], object]:
        return lambda council: council.converse(DOCUMENT_TOKENS, turns, **how)

    rows, labels = functools.partial(label_rows, rows=options.rows), ("--labels", "yes,no")
    table = f"{options.rows} rows with 2,000 common tokens"
    hook = functools.partial(replay_sessions, options.sessions)
    pause, document = 6 * caching.MINUTE, caching.words(DOCUMENT_TOKENS, "once")
    return [
        Work("turns", "five turns about 20,000 tokens", 0.40, talk(5)),
        Work("solo", "the same as a solo", 0.40, talk(5, options=["-m", "decent-solo:bob"])),
        Work("pauses", "five turns, six minutes apart", 1, talk(5, pause=pause)),
        Work("checks", "two solos, each with a check", None, check_twice),
        Work("document", "a marked document without a follow-up", None, talk(1)),
        Work("pause", "two turns, six minutes apart", None, talk(2, pause=pause)),
        Work("api", "a document in one question of the API", 1.02, lambda one: one.chat(document)),
        Work("short", "a short question", 1.02, lambda one: one.ask("Why is the sky blue?")),
        Work("review", "a review", 1.02, review),
        Work("labels", f"{table}, labels", 0.35, functools.partial(rows, options=labels)),
        Work("texts", f"{table}, free text", 0.35, rows),
        Work("system", f"{table} in --system", 0.35, functools.partial(rows, flag="--system")),
        *[Work("hook", "the hook's five sessions", 0.65, hook)] * bool(options.sessions),
    ]


def report(work: Work, charges: dict[tuple[str, str], list[Any]], names: list[str]) -> bool:
    """Prints the row, and returns whether the work meets its target."""
    if not charges:
        sys.exit(f"{work.title}: no model was asked")
    ratios = {key: caching.ratio(own) for key, own in charges.items()}
    cells = [
        " / ".join(
            f"{ratios[name, kind]:.2f}" if (name, kind) in ratios else "-"
            for kind in (caching.ANSWER, caching.JUDGE)
        )
        for name in names
    ]
    print(f"| {work.title} | {work.target or ''} | {' | '.join(cells)} |", flush=True)
    return all(
        work.target is None or name not in (caching.GPT, caching.CLAUDE) or ratio <= work.target
        for (name, _), ratio in ratios.items()
    )


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sessions", type=pathlib.Path, help="a clone of iansherr/claude-code-log")
    parser.add_argument("--models", nargs="+", choices=MODELS, default=list(MODELS))
    parser.add_argument("--rows", type=int, default=100)
    parser.add_argument("--only", nargs="+", metavar="WORK", help="such as turns, labels or hook")
    options = parser.parse_args()
    chosen = {work.name: work for work in works(options)}
    if unknown := set(options.only or ()) - set(chosen):
        parser.error(f"--only: unknown work {min(unknown)}; expected {', '.join(chosen)}")
    if why := faked_clock.why_no_clock():
        parser.error(why)
    names, passed = [MODELS[name] for name in options.models], True
    with contextlib.ExitStack() as stack:
        council = caching.CachingCouncil(stack, names, skips_pauses=True)
        print(f"| answers / judges | at most | {' | '.join(names)} |")
        print("|---" * (len(names) + 2) + "|")
        for name in options.only or chosen:
            with council.charged() as charges:
                chosen[name].run(council)
            passed &= report(chosen[name], charges, names)
        print()
        for node, name in zip(council.cluster.nodes, names, strict=True):
            counted, billed = council.counted_and_billed(node)
            print(f"{name}: `usage` counts ${counted:.4f}, and the bill is ${billed:.4f}")
            passed &= abs(counted - billed) <= MAX_USAGE_ERROR * billed
    return int(not passed)


if __name__ == "__main__":
    sys.exit(main())
