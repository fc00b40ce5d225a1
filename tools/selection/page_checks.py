#!/usr/bin/env python3
"""Checks recorded answers of a page through real daemons, and then asks one member to "fix that".

Each line of the output is the JSON of one answer: its outcome, the findings, and the repair of a
text that was contradicted or doubted. The models may need many minutes for each reply.
"""

import argparse
import concurrent.futures
import json
import pathlib
import time
from typing import Any

import recordings
from daemons import cluster, http_cluster
from engine import Json

DEADLINES = {"soft": "30m", "hard": "40m"}


def decide(council: Any, **request: object) -> tuple[Json, str]:
    """The report and the reply of one round."""
    status, _, started = council.call("POST", "/v1/rounds", {"wait_for_all": True, **request})
    assert status == 202, started
    while not (found := council.call("GET", f"/v1/rounds/{started['id']}")[2])["decent"]:
        time.sleep(1)
    stored = council.call("GET", f"/v1/responses/resp_{started['id']}")[2]
    return found["decent"], stored["output"][0]["content"][0]["text"]


def check_and_fix(council: Any, question: str, answer: str) -> Json:
    turns = [{"role": "user", "content": question}, {"role": "assistant", "content": answer}]
    report, findings = decide(council, model="decent-check", messages=turns)
    result = {"outcome": report["check"]["outcome"], "findings": findings}
    if result["outcome"] in ("contradicted", "doubted"):
        turns += [
            {"role": "user", "content": "Let the council check this answer."},
            {"role": "assistant", "content": findings},
            {"role": "user", "content": "fix that"},
        ]
        result["repair"] = decide(council, model="decent-solo:alice", messages=turns)[1]
    return result


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rows", type=pathlib.Path, help="JSON lines with n, question and answers")
    parser.add_argument("--member", action="append", required=True, metavar="URL", help="with /v1")
    parser.add_argument("answers", nargs="+", metavar="N:POSITION", help="the answers to check")
    options = parser.parse_args()
    rows = {str(row["n"]): row for row in recordings.read_lines(options.rows)}
    with http_cluster.HttpCluster([], n=len(options.member), deadlines=DEADLINES) as council:
        for node, url in zip(council.nodes, options.member, strict=True):
            model = ["backend: openai", f"url: {url}", f"model: {node.name}"]
            config = node.directory / "node.yaml"
            cluster.set_models(config, [*model, "timeout: 30m", "concurrency: 32"])
        council.let_clients_ask()
        council.start()

        def run(name: str) -> None:
            number, _, position = name.partition(":")
            row = rows[number]
            result = check_and_fix(council, row["question"], row["answers"][int(position)])
            print(json.dumps({"answer": name, **result}), flush=True)

        with concurrent.futures.ThreadPoolExecutor(len(options.answers)) as pool:
            list(pool.map(run, options.answers))


if __name__ == "__main__":
    main()
