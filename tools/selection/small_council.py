#!/usr/bin/env python3
"""Runs `decentctl evaluate` with real daemons and real models, kills it halfway, and resumes it.

Fails if a question had two rounds. The questions are the shortest ones of TriviaQA in the source.
"""

import argparse
import json
import pathlib
import shutil
import subprocess
import sys
from typing import Any

import recordings
from daemons import cluster, programs

# Small models answer briefly only after examples. The servers keep them in their prompt caches.
EXAMPLES = [
    {"role": "system", "content": "Answer in one or two words."},
    {"role": "user", "content": "What is the capital of Peru?"},
    {"role": "assistant", "content": "Lima"},
    {"role": "user", "content": "Who wrote Oliver Twist?"},
    {"role": "assistant", "content": "Charles Dickens"},
]


def write_questions(source: pathlib.Path, count: int, file: pathlib.Path) -> None:
    rows = sorted(recordings.read_set(source, "trivia"), key=lambda row: len(row["q"]))
    with file.open("w") as out:
        for row in rows[:count]:
            messages = [*EXAMPLES, {"role": "user", "content": row["q"]}]
            print(json.dumps({"messages": messages, "answer": row["ans"]}), file=out)


def set_member(node: Any, member: str) -> None:
    url = member.removesuffix(",judge")
    model = {"backend": "openai", "url": url, "model": "smollm2", "concurrency": 1}
    models = {"answer": model}
    if url != member:
        models["judge"] = model | {"method": "likelihood"}
    config = node.directory / "node.yaml"
    before = config.read_text().split("\nmodels:\n")[0]
    config.write_text(f"{before}\nmodels: {json.dumps(models)}\n")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("source", type=pathlib.Path, help="a clone of LLM-PeerReview")
    parser.add_argument("out", type=pathlib.Path, help="a new folder for the proofs and the page")
    parser.add_argument("members", nargs="+", metavar="URL[,judge]", help="llama.cpp, with /v1")
    parser.add_argument("--questions", type=int, default=200, help="default: %(default)s")
    options = parser.parse_args()
    options.out.mkdir()
    file, count = options.out / "trivia.jsonl", options.questions
    write_questions(options.source, count, file)

    def stored(kind: str) -> int:
        return len(list(options.out.glob(f"*.evaluation/*.{kind}")))

    with cluster.Cluster([], n=len(options.members)) as council:
        for node, member in zip(council.nodes, options.members, strict=True):
            set_member(node, member)
        shutil.copy(council.roster, options.out)
        council.let_clients_ask()
        council.start()
        command = [programs.program("decentctl"), "evaluate", file, *council.at()]
        command += ["--grade=text", "--max-tokens=6", "--temperature=0", "--concurrency=2"]
        with subprocess.Popen(command) as first:
            programs.wait_until(
                lambda: first.poll() is not None or stored("query") > count // 2,
                "half of the questions",
                timeout=86400,
            )
            programs.wait_until(
                lambda: len(council.rounds(council.nodes[0])) > count // 2, "the next round"
            )
            first.kill()
        print(
            f"killed with {stored('query')} questions sent, {stored('bundle')} proofs stored",
            flush=True,
        )
        subprocess.run([*command, "--html", options.out / "report.html"], check=True)
        rounds = [len(council.rounds(node)) for node in council.nodes]
    print(f"{count} questions; rounds of each node: {rounds}")
    sys.exit(set(rounds) != {count})


if __name__ == "__main__":
    main()
