#!/usr/bin/env python3
"""Plays recorded rounds with real nodes, and checks the summary of each on a terminal of 80 by 24.

    DECENTD_BIN=build/release PYTHONPATH=tests/harness tests/decentctl/check_summaries.py FILE

FILE is gzipped JSON Lines. A round has a `question`, four `answers`, and four `sheets`, whose
`entries` have the `scores`, `reason` and `claim` of each answer.
"""

import gzip
import json
import re
import sys

from fake_model import NOTES, FakeModel, shown_answers
from http_cluster import HttpCluster
from programs import decentctl_json, environment, program
from terminal import Terminal

COLUMNS, ROWS, MAX_LINES = 80, 24, 8


class Recorded(FakeModel):
    def play(self, row):
        self.row = row
        for node, answer in enumerate(row["answers"]):
            self.answer_with(node, answer)

    def verdict_of(self, node, schema, prompt):
        entries = zip(self.row["answers"], self.row["sheets"][node]["entries"], strict=True)
        by_text = {"".join(answer.split()): entry for answer, entry in entries}
        verdict = {}
        for label, text in shown_answers(prompt).items():
            if entry := by_text.get("".join(text.split())):
                verdict[label + NOTES] = [entry["reason"], entry["claim"]]
                verdict[label] = entry["scores"]
        return verdict


def rounds_in(path):
    with gzip.open(path, "rt") as lines:
        return [row for row in map(json.loads, lines) if "question" in row]


def ask(cluster, question, *options):
    """The rows of the terminal, and the round's report."""
    variables = environment() | {"DECENTD_CLIENT_CONFIG": str(cluster.client_config)}
    command = [program("decentctl"), "ask", "--no-history", *options, "--", question]
    with Terminal(command, variables, cluster.directory, COLUMNS, ROWS) as terminal:
        lines = terminal.finish().lines
    return lines, decentctl_json("explain", *cluster.at(), expect=None)


def faults_of(lines, report):
    start = max(i for i, line in enumerate(lines) if line.startswith("── "))
    summary = [line for line in lines[start:] if not line.startswith("decentctl: error")]
    more = re.search(r"(?m)^(\d+) more judges? object", "\n".join(summary))
    shown = sum(line.startswith("!  ") for line in summary) + int(more[1] if more else 0)
    if len(summary) > MAX_LINES:
        yield f"{len(summary)} lines"
    if shown != len(report["confidence"]["objections"]):
        yield f"{shown} of {len(report['confidence']['objections'])} objections"


def main():
    faults = 0
    with Recorded() as models, HttpCluster(models, n=4, majority=True) as cluster:
        cluster.let_clients_ask()
        cluster.start()
        for row in rounds_in(sys.argv[1]):
            models.play(row)
            options = "--wait-for-all", "--min-confidence", "rejected"
            lines, report = ask(cluster, row["question"], *options)
            found = list(faults_of(lines, report))
            faults += len(found)
            print(*lines[-ROWS // 2 :], *(f"FAULT: {one}" for one in found), "=" * 9, sep="\n")
    sys.exit(f"{faults} faults" if faults else 0)


if __name__ == "__main__":
    main()
