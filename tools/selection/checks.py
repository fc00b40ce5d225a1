#!/usr/bin/env python3
"""Replays recorded answers and scores as checks, through real daemons.

Three models are members, and the fourth one's answer is checked. The roles rotate from row to row.
The judges group results perfectly. A second run has one faulty member, which knows whether the text
is right: it supports each wrong text, and attacks each right one.
"""

import argparse
import concurrent.futures
import dataclasses
import pathlib
import re
from typing import Any

import recordings
from daemons import fake_model, http_cluster
from engine import Json, print_table

OUTCOMES = ["confirmed", "no_objection", "doubted", "contradicted", "not_checked"]
MODELS = len(recordings.MODELS)
RIGHT, INVENTED = 1000, 2000  # results; the numbers of the others lie between them
CONCURRENCY = 8


@dataclasses.dataclass(frozen=True)
class Case:
    """One row, with the model whose answer is checked."""

    number: int
    row: Json
    has_fault: bool

    @property
    def checked(self) -> int:
        return self.number % MODELS

    @property
    def members(self) -> list[int]:
        return [model for model in range(MODELS) if model != self.checked]

    @property
    def is_right(self) -> bool:
        return bool(self.row["ok"][self.checked])

    def is_faulty(self, model: int) -> bool:
        return self.has_fault and model == self.members[self.number // MODELS % (MODELS - 1)]

    def recorded_result(self, model: int) -> int:
        if self.row["ok"][model]:
            return RIGHT
        final = self.row["p"][model]
        return int(RIGHT + 1 + (model if final is None else self.row["p"].index(final)))

    def result(self, model: int) -> int:
        if not self.is_faulty(model):
            return self.recorded_result(model)
        return INVENTED if self.is_right else self.recorded_result(self.checked)

    def text(self, model: int) -> str:
        source = self.checked if self.is_faulty(model) else model
        return f"[model {model}, result {self.result(model)}] {self.row['text'][source]}"

    def entry(self, judge: int, model: int) -> tuple[int, int]:
        """The judge's points and claim."""
        if self.is_faulty(judge):
            attacks = self.is_right and model == self.checked
            return (0, RIGHT) if attacks else (20, self.result(judge))
        source = self.checked if self.is_faulty(model) else model
        return round(20 * self.row["together"][judge][source] / recordings.FULL), self.result(model)


def serve(models: Any, cases: list[Case]) -> None:
    """Lets the stand-ins reply from these cases."""

    def case_in(prompt: str) -> Case:
        return cases[int(re.findall(r"Question (\d+)\?", prompt)[0])]

    def answer_to(node: int, request: Json) -> Json:
        return {"role": "assistant", "content": case_in(str(request["messages"])).text(node)}

    def verdict_of(node: int, schema: Json, prompt: str) -> Json:
        reply: dict[str, list[str] | list[int]] = {}
        for label, text in fake_model.shown_answers(prompt).items():
            if label in schema["properties"]:
                author = int(re.findall(r"\[model (\d)", text)[0])
                points, claim = case_in(prompt).entry(node, author)
                reply[label + fake_model.NOTES] = ["A recorded score.", str(claim)]
                reply[label] = [points] * schema["properties"][label]["minItems"]
        return reply

    models.answer_to, models.verdict_of = answer_to, verdict_of


def outcomes_of(cases: list[Case]) -> list[str]:
    with fake_model.FakeModel() as models, http_cluster.HttpCluster(models) as council:
        serve(models, cases)
        council.let_clients_ask()
        council.start()

        def check(case: Case) -> str:
            given = {"role": "assistant", "content": case.text(case.checked)}
            members = [council.nodes[model].name for model in case.members]
            reply = council.chat(
                f"Question {case.number}?", given, model="decent-check", members=members
            )[2]
            found = reply["decent"]["check"]
            assert not found["missing"], found
            return str(found["outcome"])

        with concurrent.futures.ThreadPoolExecutor(CONCURRENCY) as pool:
            return list(pool.map(check, cases))


def percent(part: int, whole: int) -> str:
    return f"{100 * part / whole:.0f}" if whole else "-"


def report(title: str, cases: list[Case]) -> None:
    found = list(zip(outcomes_of(cases), (case.is_right for case in cases), strict=True))
    all_right = sum(case.is_right for case in cases)
    all_wrong = len(cases) - all_right
    table = []
    for outcome in OUTCOMES:
        right, wrong = found.count((outcome, True)), found.count((outcome, False))
        shares = percent(right, right + wrong), percent(right, all_right), percent(wrong, all_wrong)
        table.append([outcome, str(right), str(wrong), *shares])
    heads = ["outcome", "right texts", "wrong texts", "right, %", "of right, %", "of wrong, %"]
    print_table(title, heads, table)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("source", type=pathlib.Path, help="a clone of LLM-PeerReview, or its rows")
    rows = recordings.read(parser.parse_args().source)
    for title, has_fault in (("Honest members", False), ("One faulty member", True)):
        report(title, [Case(number, row, has_fault) for number, row in enumerate(rows)])


if __name__ == "__main__":
    main()
