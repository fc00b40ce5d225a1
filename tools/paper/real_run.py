"""The run with real models: Figure 6 without faults, and then one question with the paper's faults.

`decentctl evaluate` asks all questions. The real evaluators then score the first question's answers
again, beside a faulty one. Scripted nodes replay these sheets beside the colluders.
"""

import json
import statistics
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import experiments
from council import CRITERIA, Failure, Programs, Sheet
from display import say, show_figure_8, show_how_to_verify, show_row, write_results
from faulty_worker import can_falsify, letters_of, spoil
from model_council import ModelCouncil, Models
from picture import BLUE, GREY, Chart, Series

FAULTY = "ad"  # the name of the faulty worker


@dataclass
class Request:
    """What the user has asked for."""

    models: Models
    questions: Path
    limit: int | None  # of the number of questions
    evaluate_options: list[str]
    budget: float | None  # USD for all runs in the folder together
    port_base: int
    has_consent: bool
    tests_models: bool


@dataclass
class Scored:
    """The real evaluators' sheets for one question. The last answer is the faulty one."""

    line: int
    workers: list[str]
    right: set[int]
    sheets: dict[str, Sheet]  # by evaluator


class PaidRounds:
    """Asks the real models, with consent and within the budget. Stored rounds are not repeated."""

    def __init__(self, council: ModelCouncil, request: Request) -> None:
        self._council, self._request = council, request
        self._has_consent = request.has_consent
        self._dir = f"--dir={council.folder}"

    def evaluate(self) -> tuple[Any, bool]:
        """Returns the report, and whether the run has ended regularly."""
        council, request = self._council, self._request
        command = ["evaluate", str(request.questions), self._dir, f"--state={council.proofs}"]
        command += request.evaluate_options
        if request.budget is not None:
            command.append(f"--max-cost-usd={max(request.budget - self._cost_of_tables(), 1e-6)}")
        whole = command + ([] if request.limit is None else [f"--limit={request.limit}"])
        estimate = council.report(*whole, "--estimate")
        if estimate["remaining"] > 0:
            print(council.output(*whole, "--estimate"), end="")
            self._ask_for_consent("Table I adds one call of each evaluator.")
            if request.tests_models:
                self._test_models(command, estimate["stored"])
        return council.outcome(*whole)

    def score_with_fault(self, report: Any) -> Scored:
        """Uses the first question that the council has decided."""
        first = next((one for one in report["rounds"] if one["winner"]), None)
        if first is None:
            raise Failure("no round is decided; correct the cause, and add --retry-failed")
        answers = first["answers"]
        source = max(answers, key=lambda one: (one["right"], one["member"] == first["winner"]))
        faulty = spoil(source["text"], first["question"], first["expected"])
        if not can_falsify(first["question"], first["expected"]):
            say(
                f'The right answer has no letter or number to alter, so "{FAULTY}" can still state '
                "it. Its answer counts as wrong because of the advertisement."
            )
        stored = self._council.proofs / f"table1-{first['round_id']}.json"
        repeats = "--retry-failed" in self._request.evaluate_options
        if not stored.exists() or (repeats and read(stored)["missing_agents"]):
            estimate = self._estimate_within_budget(report)
            self._ask_for_consent("Table I needs one call of each evaluator.")
            write(stored, self._judge(first, faulty, estimate))
        judged = read(stored)
        for one in judged["missing_agents"]:
            say(f"Table I lacks the scores of {one['agent']}. --retry-failed asks again.")
        by_answer = {one["agent"]: one["judges"] for one in judged["criteria"]}
        columns = [by_answer[one["name"]] for one in judged["candidates"]]
        sheets = {
            name: [[column[name][one] for one in CRITERIA] for column in columns]
            for name in columns[0]
        }
        right = {worker for worker, one in enumerate(answers) if one["right"]}
        return Scored(first["line"], [one["member"] for one in answers] + [FAULTY], right, sheets)

    def _judge(self, first: Any, faulty: str, estimate: float) -> Any:
        """Each attempt has a charge. It stays the estimate if the attempt does not finish."""
        council, round_id = self._council, first["round_id"]
        answers = [one["text"] for one in first["answers"]] + [faulty]
        messages = council.report("explain", round_id, self._dir)["messages"]
        question = "\n\n".join(one["content"] for one in messages)
        with tempfile.TemporaryDirectory(dir=council.proofs) as folder:
            options = ["--wait-for-all", "-q", f"--save={council.proofs}/table1-{round_id}.proof"]
            for number, answer in enumerate(answers):
                Path(f"{folder}/{number}").write_text(answer, encoding="utf-8")
                options.append(f"--answer-file={folder}/{number}")
            charge = council.proofs / f"table1-charge-{Path(folder).name}.json"
            write(charge, {"spent_usd": estimate})
            judged = council.report("judge", "-", self._dir, *options, text=question)
        write(charge, {"spent_usd": judged["cost_usd"] or 0})
        return council.report("explain", judged["round_id"], self._dir)

    def _cost_of_tables(self) -> float:
        tables = map(read, self._council.proofs.glob("table1-*.json"))
        return float(sum(one.get("spent_usd", 0) for one in tables))

    def _estimate_within_budget(self, report: Any) -> float:
        """Table I counts like an average question with one more answer to read."""
        spent = report["spent"]["cost_usd"] or 0
        table = spent / report["asked"] * (1 + 1 / len(report["members"]))
        needed = spent + table + self._cost_of_tables()
        if self._request.budget is not None and needed > self._request.budget:
            raise Failure(f"Table I could exceed the budget; raise it above {needed:.4f} USD")
        return float(table)

    def _ask_for_consent(self, note: str) -> None:
        print(note, flush=True)
        if self._has_consent:
            return
        if not sys.stdin.isatty():
            raise Failure("no model was asked; to accept the price, add --yes")
        print("Ask the models? [y/N] ", end="", flush=True)
        self._has_consent = sys.stdin.readline().strip().lower() in ("y", "yes")
        if not self._has_consent:
            raise Failure("no model was asked")

    def _test_models(self, command: list[str], stored: int) -> None:
        """A model that always fails would spoil each round, also in a continued run.

        The test's question counts for Figure 6. A sample begins with the stored questions, so the
        budget includes them.
        """
        council = self._council
        command = [one for one in command if one != "--retry-failed"] + ["--quiet"]
        earlier = rounds_of(council.outcome(*command, "--offline")[0]) if stored else set()
        if len(earlier) == 1 and self._lacks_reply(earlier):
            command += ["--limit=1", "--retry-failed"]
        else:
            command.append(f"--limit={min(stored + 1, self._request.limit or stored + 1)}")
        report, _ = council.outcome(*command)  # the whole run reports a spent budget
        faults = [one["text"] for one in report["findings"] if one["code"].startswith("missing_")]
        if self._lacks_reply(rounds_of(report) - earlier):
            raise Failure(" ".join(["a model has failed; correct it, or add --no-test.", *faults]))

    def _lacks_reply(self, rounds: set[str]) -> bool:
        reports = (self._council.outcome("explain", one, self._dir)[0] for one in rounds)
        return any(one["missing_agents"] for one in reports)


def rounds_of(report: Any) -> set[str]:
    return {one["round_id"] for one in report["rounds"]}


def read(path: Path) -> Any:
    return json.loads(path.read_text())


def write(path: Path, value: Any) -> None:
    path.with_suffix(".partial").write_text(json.dumps(value))
    path.with_suffix(".partial").replace(path)


def figure_6(report: Any, models: dict[str, str]) -> dict[str, Any]:
    """Returns `evaluate`'s shares with their intervals, and the share of a guess if it is known."""
    options = [len(letters_of(one["question"])) for one in report["rounds"]]
    return {
        "council": report["council"]["accuracy"],
        "leaders": {one["name"]: one for one in report["leaders"]},
        "workers": {f"{one['name']}, {models[one['name']]}": one for one in report["members"]},
        "guessing": statistics.mean(1 / count for count in options) if all(options) else None,
    }


def in_percent(share: Any, sign: str = "") -> str:
    form = f"{sign}.1f"
    value, low, high = (100 * share[key] for key in ("value", "low", "high"))
    return f"{value:{form}} ({low:{form}} to {high:{form}})"


def show_figure_6(figure: dict[str, Any]) -> Chart:
    print(f"  {'':<30}{'right, in %':<24}compared with the council")
    print(f"  {'council':<30}{in_percent(figure['council'])}")
    for name, one in (figure["leaders"] | figure["workers"]).items():
        if one["accuracy"]:
            gap = in_percent(one["difference"], "+")
            print(f"  {name:<30.29}{in_percent(one['accuracy']):<24}{gap}")
    leaders = {name.split()[0]: one["accuracy"] for name, one in figure["leaders"].items()}
    shares = {"council": figure["council"]} | {name: one for name, one in leaders.items() if one}
    values = [100 * one["value"] for one in shares.values()]
    intervals = [(100 * one["low"], 100 * one["high"]) for one in shares.values()]
    series = [Series("right, with a 95 % interval", BLUE, values, intervals=intervals)]
    if figure["guessing"] is not None:
        print(f"  {'guessing':<30}{100 * figure['guessing']:.1f}")
        series.append(Series("guessing", GREY, [100 * figure["guessing"]] * len(shares)))
    axis = "the council, and leaders by their quorum"
    return Chart("Figure 6: accuracy in %", axis, list(shares), series, joined=False)


def show_table_1(scored: Scored, result: experiments.Standing) -> Chart:
    show_row("worker", scored.workers)
    count = len(scored.workers)
    show_row("it is right", ["yes" if worker in scored.right else "no" for worker in range(count)])
    for name, sheet in (scored.sheets | {"colluder": experiments.colluder(count)}).items():
        show_row(name, [float(sum(points)) for points in sheet])
    show_row("robust score", result.scores)
    series = [Series("geometric median, with one colluder", BLUE, result.scores)]
    return Chart("Table I: robust scores", "workers", scored.workers, series, joined=False)


def repeat(programs: Programs, request: Request, out: Path) -> None:
    council = ModelCouncil(programs, out)
    council.output("evaluate", request.questions, *request.evaluate_options, "--check")
    with council.running(request.models, request.port_base):
        say("Members: " + ", ".join(f"{name} is {one}" for name, one in council.models.items()))
        rounds = PaidRounds(council, request)
        report, is_complete = rounds.evaluate()
        if report["asked"] == 0:
            raise Failure("no question has a round; correct the cause, and repeat the run")
        (out / "evaluation.json").write_text(json.dumps(report, indent=2) + "\n")
        say(f"Figure 6: {report['asked']} of {report['questions']} questions, without faults")
        results: dict[str, Any] = {"figure_6": figure_6(report, council.models)}
        charts = [show_figure_6(results["figure_6"])]
        say(" ".join(one["text"] for one in report["findings"]))
        write_results(out, results, charts)
        if not is_complete:
            raise Failure("Figure 6 is incomplete; correct the cause, and repeat the run")
        scored = rounds.score_with_fault(report)
    standings = experiments.figure_8(programs, list(scored.sheets.values()), council.proofs)
    say(f'Table I: the question in line {scored.line}, with the faulty worker "{FAULTY}"')
    charts.append(show_table_1(scored, standings[1]))
    say(f'Figure 8: colluders join the real evaluators, and give points only to "{FAULTY}"')
    charts.append(show_figure_8(standings, scored.workers, scored.right))
    table = vars(scored) | standings[1]._asdict() | {"right": sorted(scored.right)}
    write_results(out, results | {"table_1": table, "figure_8": standings}, charts)
    show_how_to_verify(programs, out / "proofs/figure8-1.proof", out / "proofs/figure8.yaml")
