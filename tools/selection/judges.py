#!/usr/bin/env python3
"""Measures how often a real model, as a judge, prefers a right recorded answer to a wrong one.

The prompt and its schema come from a real daemon. docs/EVALUATION.md describes the method.
"""

import argparse
import importlib
import json
import pathlib
import random
import re
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import engine
import recordings
from daemons import cluster, programs

sys.path.append(str(programs.ROOT / "tools" / "judge_quality"))
measure = importlib.import_module("measure")
Pair = tuple[str, str, str]  # a question, a right answer, and a wrong one
Margins = dict[str, float]  # by method: the right answer's points minus those of the wrong one


def pairs(rows: list[engine.Json]) -> Iterator[Pair]:
    for row in rows:
        order = random.Random(row["q"]).sample(range(4), 4)
        texts = {bool(row["ok"][i]): row["text"][i] for i in order if row["text"][i]}
        if row["set"] == "trivia" and len(texts) == 2:
            yield row["q"], texts[True], texts[False]


def task_of(council: Any, pair: Pair) -> engine.Json:
    """The daemon's judge is a program that saves its task and fails."""
    answers = [f"--answer={text}" for text in pair[1:]]
    programs.decentctl("judge", *answers, *council.at(), "--", pair[0], expect=2)
    return dict(json.loads((council.directory / "task.json").read_text()))


def without_reasons(prompt: str) -> str:
    reasons = (programs.ROOT / "node/llm/judge/prompts/judge_reasons.txt").read_text().strip()
    prompt = prompt.replace(reasons, "")
    prompt = prompt.replace("your own words in place of REASON and RESULT, and ", "")
    prompt = re.sub(r'"\w+": \["REASON", "RESULT"\], ', "", prompt)
    if "REASON" in prompt:
        raise ValueError("the judge's prompt has changed; adapt without_reasons")
    return prompt


def written_margin(url: str, task: engine.Json, pair: Pair, slot: int) -> float:
    """Slots 0 and 1 request reasons. Even slots show the right answer first."""
    right, wrong = (task["answers"][(slot + i) % 2]["id"] for i in (0, 1))
    messages = [dict(message) for message in task["messages"]]
    for message in messages:
        text = message["content"] if slot < 2 else without_reasons(message["content"])
        for shown in task["answers"]:
            begin = f"{shown['id']}>>>\n"
            text = text.replace(begin + shown["text"], begin + pair[1 + (shown["id"] == wrong)])
        message["content"] = text
    schema = {"schema": task["schema_with_reasons" if slot < 2 else "schema"]}
    request = {
        "messages": messages,
        "response_format": {"type": "json_schema", "json_schema": schema},
        "temperature": 0,
        "id_slot": slot,
    }
    reply = measure.post(f"{url}/v1/chat/completions", request)
    scores = json.loads(reply["choices"][0]["message"]["content"])
    print(f"right: {right}, reply: {json.dumps(scores)}", file=sys.stderr)
    return float(sum(scores[right]) - sum(scores[wrong]))


def margins_of(url: str, council: Any, pair: Pair, written: bool) -> Margins:
    if not written:
        right, wrong = (measure.score(url, pair[0], text) for text in pair[1:])
        return {"likelihood": right - wrong}
    task = task_of(council, pair)
    with ThreadPoolExecutor(4) as pool:
        values = list(pool.map(lambda slot: written_margin(url, task, pair, slot), range(4)))
    margins = {}
    for name, (first, second) in (("reasons", values[:2]), ("no reasons", values[2:])):
        margins[f"{name}, right answer first"] = first
        margins[f"{name}, right answer second"] = second
        margins[f"{name}, sum of both orders"] = first + second
    return margins


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("source", type=pathlib.Path, help="a clone of LLM-PeerReview")
    parser.add_argument("results", type=pathlib.Path, help="file that lets this run continue")
    parser.add_argument("--url", required=True, help="llama.cpp with four slots, without /v1")
    parser.add_argument("--pairs", type=int, default=100, help="default: %(default)s")
    parser.add_argument("--likelihood", action="store_true", help="in place of written scores")
    options = parser.parse_args()
    chosen = list(pairs(recordings.read(options.source)))[: options.pairs]
    with cluster.Cluster([], n=1) as council, options.results.open("a+") as results:
        results.seek(0)
        known = {tuple(pair): margins for pair, margins in map(json.loads, results)}
        command = json.dumps(["sh", "-c", 'cat > "$0"; exit 1', f"{council.directory}/task.json"])
        config = council.nodes[0].directory / "node.yaml"
        cluster.set_models(config, ["backend: exec", f"command: {command}"])
        council.let_clients_ask()
        council.start()
        for pair in chosen:
            if pair not in known:
                known[pair] = margins_of(options.url, council, pair, not options.likelihood)
                print(json.dumps([pair, known[pair]]), file=results, flush=True)
    table = []
    for name in known[chosen[0]]:
        margins = [known[pair][name] for pair in chosen]
        share = engine.share([(margin > 0) + (margin == 0) / 2 for margin in margins])
        table.append([name, engine.interval(share), str(margins.count(0))])
    engine.print_table(f"{len(chosen)} pairs", ["method", "right above wrong", "ties"], table)


if __name__ == "__main__":
    try:
        main()
    except (OSError, ValueError) as error:
        sys.exit(f"judges.py: {error}")
