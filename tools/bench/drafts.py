#!/usr/bin/env python3
"""Measures how much later drafts appear than a model writes them, with three streaming stand-ins.

The asked node has the slowest model. Exits with 1 if a draft is more than 0.3 s late, or if the
decision needs 1 % longer than without drafts. DECENTD_BIN is the folder of the programs.
"""

import argparse
import importlib
import json
import pathlib
import statistics
import sys
import time
import urllib.request
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "harness"))
draft_client, fake_model, http_cluster = map(
    importlib.import_module, ["draft_client", "fake_model", "http_cluster"]
)
MAX_DELAY, MAX_RATIO, WORDS_PER_SECOND = 0.3, 1.01, 40


class Writers(fake_model.FakeModel):  # type: ignore[name-defined, misc]
    """Each model needs its time for an answer, with and without a stream."""

    def __init__(self, seconds: list[float]) -> None:
        super().__init__(exact=True)
        self.ended: dict[int, float] = {}
        self._times, self._began = seconds, [0.0] * len(seconds)
        for node, duration in enumerate(seconds):
            more = " word" * int(duration * WORDS_PER_SECOND - 5)
            self.answer_with(node, self.answer_of(node) + more)

    def answer_to(self, node: int, request: dict[str, Any]) -> Any:
        self._began[node] = time.perf_counter()
        if not request["stream"]:
            self.before_word(node, int(self._times[node] * WORDS_PER_SECOND) - 1)
        return super().answer_to(node, request)

    def before_word(self, node: int, number: int) -> None:
        due = self._began[node] + (number + 1) / WORDS_PER_SECOND
        time.sleep(max(0, due - time.perf_counter()))
        self.ended[node] = time.perf_counter()


def first_word_alone(models: Writers) -> float:
    body = json.dumps(http_cluster.question(stream=True)).encode()
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    start = time.perf_counter()
    with opener.open(f"{models.url_of(0)}/chat/completions", body) as reply:
        next(line for line in reply if b'"content"' in line)
        seconds = time.perf_counter() - start
        reply.read()
    return seconds


def run_round(cluster: Any, models: Writers, watched: bool) -> dict[str, float]:
    start = time.perf_counter()
    body = {"question": "Why?", "wait_for_all": True}
    round_id = cluster.call("POST", "/v1/rounds" + "?drafts=true" * watched, body)[2]["id"]
    if not watched:
        cluster.events_of(round_id)
        return {"decision": time.perf_counter() - start}
    first_words, delays = [], []
    with draft_client.DraftClient(cluster, round_id) as events:
        for event in (one for one in events if one["type"] == "draft"):
            if event["node"] == 0:
                first_words.append(time.perf_counter() - start)
            elif event["complete"]:
                delays.append(time.perf_counter() - models.ended[event["node"]])
    if len(delays) != 2:
        raise ValueError(f"expected the drafts of two other members, found {len(delays)}")
    return {"decision": time.perf_counter() - start, "first": first_words[0], "other": max(delays)}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, nargs=3, default=[30, 10, 5], help="of each model")
    parser.add_argument("--questions", type=int, default=3, help="with drafts, and without")
    arguments = parser.parse_args()
    if arguments.questions < 1 or min(arguments.seconds) < 0.5:
        parser.error("expected at least one question, and at least 0.5 s for each model")
    watched, plain = [], []
    with (
        Writers(arguments.seconds) as models,
        http_cluster.HttpCluster(models, n=3, majority=True) as cluster,
    ):
        cluster.start()
        alone = first_word_alone(models)
        for _ in range(arguments.questions):
            plain.append(run_round(cluster, models, watched=False))
            watched.append(run_round(cluster, models, watched=True))
    first, other = (max(one[name] for one in watched) for name in ("first", "other"))
    without, with_drafts = (
        statistics.median(one["decision"] for one in rounds) for rounds in (plain, watched)
    )
    print(f"first words: at most {1000 * (first - alone):.0f} ms later than with the model alone")
    print(f"other answers: at most {1000 * other:.0f} ms after they are complete")
    print(f"median of the decision: {with_drafts:.3f} s with drafts, {without:.3f} s without")
    return int(max(first - alone, other) > MAX_DELAY or with_drafts > MAX_RATIO * without)


if __name__ == "__main__":
    sys.exit(main())
