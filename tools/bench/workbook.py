#!/usr/bin/env python3
"""Measures how `decentctl batch` reads a workbook with ten columns.

The steps are the estimate, the first output, and the run after a person has decided each row.
DECENTD_BIN is the folder of the programs. Exit status 1: the large file exceeds a maximum.
"""

import argparse
import concurrent.futures
import importlib
import json
import os
import pathlib
import re
import subprocess
import sys
import time
import zipfile
from collections.abc import Callable
from typing import Any, NamedTuple

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "harness"))
cluster, labellers, office_files, programs = map(
    importlib.import_module, ["cluster", "labellers", "office_files", "programs"]
)


class Run(NamedTuple):
    seconds: float
    processor_seconds: float
    peak_mb: float
    totals: Any


def write(path: pathlib.Path, count: int) -> None:
    formats = ["General", "General", "yyyy-mm-dd", "#,##0.00", "0%"]
    rows: list[list[Any]] = [["text", *"abcdefghi"]]
    for i in range(count):
        texts = [f"Ticket {i}: " + "the invoice is wrong. " * 6, f"C{i}", "Köln", "open", "mail"]
        rows.append([*texts, *((40000 + i / 8, code) for code in formats)])
    path.write_bytes(office_files.xlsx({"Tickets": rows}))


def decide(path: pathlib.Path) -> None:
    """Fills in each decision, corrects one cell, and shares the texts as spreadsheets do."""
    with zipfile.ZipFile(path) as archive:
        parts = {name: archive.read(name) for name in archive.namelist()}
    texts = {b"<t>billing</t>": 0}
    sheet, links = "xl/worksheets/sheet1.xml", "xl/_rels/workbook.xml.rels"
    parts[sheet] = re.sub(
        rb'"inlineStr"><is>(.*?)</is>',
        lambda cell: b'"s"><v>%d</v>' % texts.setdefault(cell[1], len(texts)),
        parts[sheet].replace(b">mail<", b">letter<", 1),
    )
    parts[sheet] = re.sub(rb'(<c r="S[^>]*)/>', rb'\1 t="s"><v>0</v></c>', parts[sheet])
    parts["xl/texts.xml"] = b"<sst><si>%s</si></sst>" % b"</si><si>".join(texts)
    link = b'<Relationship Id="texts" Type="/sharedStrings" Target="texts.xml"/>'
    parts[links] = parts[links].replace(b"</", link + b"</")
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        for name, content in parts.items():
            archive.writestr(name, content)


def in_own_process(work: Callable[..., None], *arguments: object) -> None:
    """A child's peak includes the memory of this process, which therefore stays small."""
    with concurrent.futures.ProcessPoolExecutor(1) as pool:
        pool.submit(work, *arguments).result()


def measure(council: Any, decentctl: pathlib.Path, *options: object) -> Run:
    command = [decentctl, "batch", *options, "--labels", "billing,bug", "--json", "-q"]
    words = [str(word) for word in (*command, *council.at())]
    start = time.perf_counter()
    with subprocess.Popen(words, stdout=subprocess.PIPE, env=programs.environment()) as process:
        usage = os.wait4(process.pid, 0)[2]
        totals = json.loads(process.communicate()[0])
    seconds = time.perf_counter() - start
    return Run(seconds, usage.ru_utime + usage.ru_stime, usage.ru_maxrss * 1024 / 1e6, totals)


def measure_steps(council: Any, rows: int, against: pathlib.Path | None) -> dict[str, Run]:
    own = programs.program("decentctl")
    table, out = council.directory / "tickets.xlsx", council.directory / "labelled.xlsx"
    estimate = table, "--prompt", "Which team? {text}", "--estimate"
    in_own_process(write, table, rows // 10)
    runs = {"estimate of a tenth": measure(council, own, *estimate)}
    in_own_process(write, table, rows)
    runs["estimate"] = measure(council, own, *estimate)
    if against:
        runs["other program"] = measure(council, against, *estimate)
    label = table, "--prompt", "Row 0 is {c}", "--out", out  # all rows share one round
    runs["first output"] = measure(council, own, *label)
    in_own_process(decide, out)
    runs["edited output"] = measure(council, own, *label)
    decided = runs["edited output"].totals["decisions"]["decided"]
    if (runs["estimate"].totals["remaining"], decided) != (rows, rows):
        raise ValueError("rows are missing")
    return runs


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=100_000)
    parser.add_argument("--max-seconds", type=float, default=10, help="of the estimate")
    parser.add_argument("--max-mb", type=float, default=300)
    parser.add_argument("--against", type=pathlib.Path, help="another decentctl to compare with")
    parser.add_argument("--max-ratio", type=float, default=1.3, help="of the processor's time")
    arguments = parser.parse_args()
    with labellers.Labellers() as models, cluster.Cluster(models, n=1) as council:
        council.let_clients_ask()
        council.start()
        runs = measure_steps(council, arguments.rows, arguments.against)
    print("| step | s | processor, s | MB |\n|---|---|---|---|")
    for step, run in runs.items():
        print(f"| {step} | {run.seconds:.2f} | {run.processor_seconds:.2f} | {run.peak_mb:.0f} |")
    ratio = 0.0
    if arguments.against:
        ratio = runs["estimate"].processor_seconds / runs.pop("other program").processor_seconds
        print(f"\n{ratio:.2f} times the processor's time of {arguments.against}")
    seconds, peak = runs["estimate"].seconds, max(run.peak_mb for run in runs.values())
    return int(
        seconds > arguments.max_seconds or peak > arguments.max_mb or ratio > arguments.max_ratio
    )


if __name__ == "__main__":
    sys.exit(main())
