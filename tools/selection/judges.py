#!/usr/bin/env python3
"""Measures how often a real model, as a judge, prefers a right recorded answer to a wrong one.

The prompt and its schema come from a real daemon. EVALUATION.md describes the method.
"""

import argparse
import importlib
import json
import pathlib
import random
import re
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import engine
import recordings
from daemons import cluster, programs
from engine import Json

sys.path.append(str(programs.ROOT / "tools" / "judge_quality"))
measure = importlib.import_module("measure")
ORDERS = ["right answer first", "right answer second"]
WRITTEN = ["reasons", "no reasons"]
SLOTS = 4


def pairs(rows: list[Json]) -> Iterator[Json]:
    """Rows with two texts: a right one, then a wrong one."""
    for row in rows:
        order = random.Random(row["q"]).sample(range(4), 4)
        authors = {bool(row["ok"][i]): i for i in order if row["text"][i]}
        if row["set"] == "trivia" and row["held_out"] and len(authors) == 2:
            chosen = [authors[True], authors[False]]
            yield row | {"authors": chosen, "text": [row["text"][i] for i in chosen]}


def tasks_of(chosen: list[Json]) -> Iterator[Json]:
    """The daemon's judge is a program that saves its task and fails."""
    with cluster.Cluster([], n=1) as council:
        task = council.directory / "task.json"
        command = json.dumps(["sh", "-c", 'cat > "$0"; exit 1', str(task)])
        config = council.nodes[0].directory / "node.yaml"
        cluster.set_models(config, ["backend: exec", f"command: {command}"])
        council.let_clients_ask()
        council.start()
        for pair in chosen:
            answers = [f"--answer={text}" for text in pair["text"]]
            programs.decentctl("judge", *answers, *council.at(), "--", pair["q"], expect=2)
            yield json.loads(task.read_text())


def without_reasons(prompt: str) -> str:
    reasons = (programs.ROOT / "node/llm/judge/prompts/judge_reasons.txt").read_text().strip()
    prompt = re.sub(r"your own check in place of REASON, .* CLAIM, and ", "", prompt)
    prompt = re.sub(r'"\w+": \["REASON", "CLAIM"\], ', "", prompt.replace(reasons, ""))
    if "REASON" in prompt:
        raise ValueError("the judge's prompt has changed; adapt without_reasons")
    return prompt


def written(url: str, task: Json, pair: Json, reasons: bool, order: int) -> Json:
    """The scores, and the reasons with their claims, of the right and the wrong answer."""
    labels = [task["answers"][(order + i) % 2]["id"] for i in (0, 1)]
    messages = [dict(message) for message in task["messages"]]
    for message in messages:
        text = message["content"] if reasons else without_reasons(message["content"])
        for shown in task["answers"]:
            begin = f"{shown['id']}>>>\n"
            wanted = pair["text"][labels.index(shown["id"])]
            text = text.replace(begin + shown["text"], begin + wanted)
        message["content"] = text
    schema = {"schema": task["schema_with_reasons" if reasons else "schema"]}
    request = {
        "messages": messages,
        "response_format": {"type": "json_schema", "json_schema": schema},
        "temperature": 0,
    }
    reply = measure.post(f"{url}/v1/chat/completions", request)
    verdict = json.loads(reply["choices"][0]["message"]["content"])
    return {
        "scores": [verdict[label][-1] for label in labels],  # the overall ones
        "notes": [verdict.get(f"{label}_reason_and_claim") for label in labels],
    }


def judge_all(options: argparse.Namespace, chosen: list[Json], names: list[str]) -> dict[str, Any]:
    """By name, one verdict for each pair. The file of results keeps each verdict."""
    tasks, lock = list(tasks_of(chosen)), threading.Lock()
    with options.results.open("a+") as results:
        results.seek(0)
        known = {(name, row): verdict for name, row, verdict in map(json.loads, results)}

        def verdict_of(name: str, pair: Json, task: Json) -> Any:
            if (name, pair["id"]) in known:
                return known[name, pair["id"]]
            method, _, order = name.partition(", ")
            if method in WRITTEN:
                verdict = written(options.url, task, pair, method == "reasons", ORDERS.index(order))
            else:
                verdict = {
                    "scores": [measure.score(options.url, pair["q"], t) for t in pair["text"]]
                }
            with lock:
                print(json.dumps([name, pair["id"], verdict]), file=results, flush=True)
            return verdict

        # One method at a time, so that the server keeps its instructions in the cache.
        with ThreadPoolExecutor(SLOTS) as pool:
            runs = {n: pool.map(verdict_of, [n] * len(chosen), chosen, tasks) for n in names}
            return {name: list(run) for name, run in runs.items()}


def report_scores(chosen: list[Json], verdicts: dict[str, Any]) -> None:
    margins = {n: [v["scores"][0] - v["scores"][1] for v in run] for n, run in verdicts.items()}
    samples = {}

    def wins(values: list[float]) -> list[float]:
        return [(margin > 0) + (margin == 0) / 2 for margin in values]

    for method in WRITTEN:
        if orders := [margins[name] for name in margins if name.startswith(method)]:
            samples[f"{method}, one order"] = [
                sum(wins(m)) / 2 for m in map(list, zip(*orders, strict=True))
            ]
            margins[f"{method}, both orders"] = list(map(sum, zip(*orders, strict=True)))
    samples |= {name: wins(values) for name, values in margins.items()}
    recorded = [[s[p["authors"][0]] - s[p["authors"][1]] for s in p["together"]] for p in chosen]
    samples["the source's judges"] = [sum(wins(one)) / len(one) for one in recorded]
    default, table = next(iter(samples.values())), []
    for name, sample in samples.items():
        ties = engine.percent([margin == 0 for margin in margins.get(name, [])])
        table.append(
            [name, engine.interval(engine.share(sample)), engine.gap(sample, default), ties]
        )
    columns = ["method", "right above wrong", "against the first row", "ties"]
    engine.print_table(f"{len(chosen)} pairs", columns, table)


def report_claims(chosen: list[Json], runs: list[list[Json]]) -> None:
    right, equal = [], []
    for pair, *verdicts in zip(chosen, *runs, strict=True):
        claims = [[claim.strip().lower() for _, claim in v["notes"]] for v in verdicts]
        request = {"grading": "text", "question": pair["q"], "accepted": pair["ans"]}
        (grades,) = engine.call("grade", [request | {"texts": [first for first, _ in claims]}])
        right.append(sum(ok for ok, _ in grades) / len(grades))
        equal.append(sum(first == second != "" for first, second in claims) / len(claims))
    rows = {"names the right answer's result": right, "is equal for both answers": equal}
    table = [[name, engine.interval(engine.share(sample))] for name, sample in rows.items()]
    engine.print_table("Claims, from which marks follow", ["the claim", "share"], table)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("source", type=pathlib.Path, help="a clone of LLM-PeerReview")
    parser.add_argument("results", type=pathlib.Path, help="one model's file, to continue a run")
    parser.add_argument("--url", required=True, help="llama.cpp with four slots, without /v1")
    parser.add_argument("--pairs", type=int, default=100, help="default: %(default)s")
    parser.add_argument("--likelihood", action="store_true", help="only this method")
    options = parser.parse_args()
    chosen = list(pairs(recordings.read(options.source)))[: options.pairs]
    names = [] if options.likelihood else [f"{m}, {order}" for m in WRITTEN for order in ORDERS]
    verdicts = judge_all(options, chosen, [*names, "likelihood"])
    report_scores(chosen, verdicts)
    if names:
        report_claims(chosen, [verdicts[name] for name in names[:2]])


if __name__ == "__main__":
    try:
        main()
    except (OSError, ValueError) as error:
        sys.exit(f"judges.py: {error}")
