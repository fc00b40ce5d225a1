#!/usr/bin/env python3
"""Replays five public sessions of Claude Code through the hook, and measures the
judges' prompts. DECENTD_BIN is the folder of the programs.

A token is four bytes of a prompt. Pauses count for at most five minutes. A judge finds the
start of its previous prompt in its cache, if it is at most five minutes old and has 1,024 tokens.
"""

import argparse
import dataclasses
import datetime
import importlib
import itertools
import json
import os
import pathlib
import subprocess
import sys
from collections.abc import Callable
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "harness"))
cluster, hook_events = map(importlib.import_module, ["cluster", "hook_events"])
FOLDER = "test/test_data/real_projects"
SESSIONS = ["7acd37a8", "37f83ec9", "cb2e607c", "9e953218", "a7da6a22"]  # with the most calls
JUDGES, BYTES_PER_TOKEN, MIN_CACHED_TOKENS, MAX_PAUSE_SECONDS = 3, 4, 1024, 300
# The list prices of gpt-5 for a million tokens, and an assumed length of a judge's reply.
PROMPT_USD, CACHED_USD, REPLY_USD, REPLY_TOKENS = 1.25, 0.125, 10, 150
Row = dict[str, Any]


@dataclasses.dataclass
class Totals:
    rounds: int = 0
    tokens: int = 0
    cached: int = 0
    after_plan: int = 0
    with_plan: int = 0

    def usd(self, cached: int) -> float:
        replies = self.rounds * REPLY_TOKENS * REPLY_USD
        return JUDGES * ((self.tokens - cached) * PROMPT_USD + cached * CACHED_USD + replies) / 1e6

    def cells(self, hours: float) -> dict[str, str]:
        return {
            "rounds an hour": f"{self.rounds / hours:.0f}",
            "million tokens an hour": f"{JUDGES * self.tokens / hours / 1e6:.2f}",
            "found in caches": f"{self.cached / self.tokens:.0%}",
            "an hour without caches": f"${self.usd(0) / hours:.2f}",
            "an hour with caches": f"${self.usd(self.cached) / hours:.2f}",
            "prompts with the approved plan": f"{self.with_plan} of {self.after_plan}",
        }


def read_session(repository: pathlib.Path, name: str) -> str:
    def git(*words: str) -> str:
        return subprocess.check_output(["git", "-C", repository, *words], text=True)

    files = git("ls-tree", "-r", "--name-only", "HEAD", FOLDER).splitlines()
    return git("show", "HEAD:" + next(file for file in files if f"/{name}-" in file))


def rows_of(text: str) -> list[Row]:
    return [json.loads(line) for line in text.split("\n") if line]


def seconds_of(row: Row) -> float:
    return datetime.datetime.fromisoformat(row["timestamp"]).timestamp()


def active_hours(text: str) -> float:
    times = sorted(seconds_of(row) for row in rows_of(text) if "timestamp" in row)
    return sum(min(MAX_PAUSE_SECONDS, b - a) for a, b in itertools.pairwise(times)) / 3600


def replay(
    text: str, hook: Any, model: Any, totals: Totals, at: Callable[[float], None] = lambda _: None
) -> None:
    """The project is empty, so the hook finds no links and no executable files in it. `at` receives
    the recorded time before each call."""
    start = next(row["cwd"] for row in rows_of(text) if "cwd" in row)
    hook.transcript.write_text("")
    plan, previous, previous_time = "", "", 0.0
    for row in rows_of(text.replace(start, str(hook.project))):
        with hook.transcript.open("a") as transcript:
            transcript.write(hook_events.lines(row))
        if isinstance(outcome := row.get("toolUseResult"), dict):
            plan = outcome.get("plan", plan)
        blocks = row["message"]["content"] if row["type"] == "assistant" else []
        for call in (block for block in blocks if block["type"] == "tool_use"):
            model.reset()
            at(seconds_of(row))
            ids = {"session_id": row["sessionId"], "tool_use_id": call["id"]}
            reply = hook.send(call["name"], call["input"], cwd=row["cwd"], **ids)
            if reply and not model.prompts:
                raise ValueError(f"the hook has reached no judge: {reply}")
            for prompt in model.prompts:
                common = len(os.path.commonprefix([previous, prompt]).encode()) // BYTES_PER_TOKEN
                is_fresh = seconds_of(row) - previous_time <= MAX_PAUSE_SECONDS
                totals.rounds += 1
                totals.tokens += len(prompt.encode()) // BYTES_PER_TOKEN
                totals.cached += common if is_fresh and common >= MIN_CACHED_TOKENS else 0
                totals.after_plan += bool(plan)
                totals.with_plan += bool(plan) and plan.partition("\n")[0] in prompt
                previous, previous_time = prompt, seconds_of(row)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("repository", type=pathlib.Path, help="a clone of iansherr/claude-code-log")
    parser.add_argument("--sessions", nargs="+", default=SESSIONS, choices=SESSIONS)
    options = parser.parse_args()
    sessions = [read_session(options.repository, name) for name in options.sessions]
    hours = sum(map(active_hours, sessions))
    totals = Totals()
    with hook_events.WaryJudges() as model, cluster.Cluster(model, 1) as council:
        council.let_clients_ask()
        council.start()
        hook = hook_events.InstalledHook(council.directory / "home", *council.at())
        for text in sessions:
            replay(text, hook, model, totals)
    print(f"| {hours:.1f} hours, {JUDGES} judges | value |\n|---|---|")
    for name, cell in totals.cells(hours).items():
        print(f"| {name} | {cell} |")


if __name__ == "__main__":
    main()
