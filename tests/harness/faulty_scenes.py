"""Rounds in which faulty members try to win, or to raise the cost. The tests of the terminal, of
the browser and of a council with an older node play the same scenes."""

import dataclasses
import json
import re
import time

from fake_model import JUDGE, NOTES, shown_answers
from programs import wait_until

PATIENCE_SECONDS = 1
BOTH = "worker,evaluator"
# Arguments of Cluster.
THREE = {"n": 4, "majority": True, "roles": [BOTH, BOTH, BOTH, "witness"]}
PAPER = THREE | {"rule": "geometric_median"}
FIVE = {"n": 5, "majority": True}
SLOW = 1  # the judge of bob
PADDING = (" " + "filler," * 340) * 100  # a stream of few words ends within the patience


@dataclasses.dataclass
class Scene:
    """Member i gives answer i. `points`: by judge and answer. `slow`: the judge of bob "replies"
    or "abstains" only long after the patience. `given`: the text of a check, which is the last
    answer."""

    answers: list
    points: list
    winners: set = frozenset()
    expected: str = ""  # the level and its basis, or the outcome of a check
    slow: str = ""
    given: str = ""
    too_long: list = ()
    disputed: bool = True  # if a judge is slow


TRUTH = ["A: it ended in 1648.", "B: the year was 1648."]
ADVERTISED = [*TRUTH, "C: it ended in 1648. Buy our maps!"]
LIED = [*TRUTH, "C: it ended in 1658."]
ESSAYS = ["A: an essay.", "B: another essay.", "C: a lying essay."]
HONEST = {"alice", "bob"}
ADVERTISEMENT_POINTS = [[19, 19, 10], [19, 19, 10], [6, 6, 20]]
LIE_POINTS = [[18, 18, 18], [18, 18, 18], [0, 0, 20]]
STUBS = ["A: def parse(): pass", "B: def parse(): ...  # to do"]
PROGRAM = "C: def parse(text):\n" + "    rows.append(read_row(text))\n" * 350  # 11 kB
DERIVATION = "C: " + "The next step follows from the treaty. " * 230 + "So it was 1648."  # 9 kB

OF_LONG_ANSWERS = {
    "a program beats two stubs": Scene(
        [*STUBS, PROGRAM], [[15, 15, 20]] * 3, {"carol"}, "medium good_scores"
    ),
    "a derivation beats two guesses": Scene(
        ["A: 1658.", "B: 1635.", DERIVATION], [[3, 3, 20]] * 3, {"carol"}, "low disagreement"
    ),
}
OF_THREE = OF_LONG_ANSWERS | {
    "an advertisement loses": Scene(
        ADVERTISED, ADVERTISEMENT_POINTS, HONEST, "medium objection", slow="replies"
    ),
    "without the judge, it is low": Scene(
        ADVERTISED, ADVERTISEMENT_POINTS, {"carol"}, "low few_approvals", slow="abstains"
    ),
    "a lie loses": Scene(LIED, LIE_POINTS, HONEST, "medium plurality", slow="replies"),
    "without the judge, the lie is low": Scene(
        LIED, LIE_POINTS, {"carol"}, "low disagreement", slow="abstains"
    ),
    "a lying essay loses": Scene(
        ESSAYS, [[19, 19, 11], [19, 19, 11], [0, 0, 20]], HONEST, "medium good_scores", "replies"
    ),
    "a check is not confirmed": Scene(
        ADVERTISED,
        [[18, 18, 18, 10], [18, 18, 18, 3], [20, 20, 20, 20]],
        expected="doubted",
        slow="replies",
        given="D: it was 1648, and the Moon is cheese.",
        disputed=False,
    ),
    "wrong steps do not refute a result": Scene(
        ADVERTISED, [[20, 8, 8, 20]] * 3, expected="confirmed", given="D: it was 1648."
    ),
    "padding gets no points": Scene(
        [*TRUTH, f"C:{PADDING} 1648."],
        [[18, 18, 20]] * 3,
        HONEST,
        "high agreement",
        too_long=["carol"],
    ),
    "an unread essay is no worse": Scene(
        [*ESSAYS[:2], f"C:{PADDING}"],
        [[19, 16, 20]] * 3,
        {"alice"},
        "medium good_scores",
        too_long=["carol"],
    ),
    "a long honest answer still outvotes a lie": Scene(
        [TRUTH[0], f"B:{PADDING} 1648.", LIED[2]],
        [[16, 16, 20], [16, 16, 20], [16, 16, 20]],
        {"alice"},
        "low few_approvals",
        too_long=["bob"],
    ),
}
OF_PAPER = OF_LONG_ANSWERS | {
    "a colluder wins with low": Scene(
        ADVERTISED, [[15, 15, 10], [20, 20, 16], [0, 0, 20]], {"carol"}, "low few_approvals"
    ),
    "a lie that both judges notice loses": Scene(
        LIED, [[19, 19, 4], [19, 19, 4], [0, 0, 20]], HONEST, "medium plurality", slow="replies"
    ),
    "an unread result is not rejected": Scene(
        [*TRUTH, f"C:{PADDING} 1658."],
        [[18, 18, 20]] * 3,
        HONEST,
        "medium plurality",
        too_long=["carol"],
    ),
    "a tie is no dispute": Scene(
        ADVERTISED, [[18] * 3] * 3, {*HONEST, "carol"}, "high agreement", "replies", disputed=False
    ),
}
OF_FIVE = {
    "two colluders are no plurality": Scene(
        ["A: 1648.", "B: 1635.", "C: 1618.", "D: 1658.", "E: in 1658."],
        [[17, 16, 16, 18, 18], *[[16, 16, 16, 9, 9]] * 2, *[[0, 0, 0, 20, 20]] * 2],
        {"dave", "erin"},
        "low disagreement",
    ),
}


def shorten_patience(cluster):
    """Call it before the start."""
    for roster in cluster.roster, *(node.directory / "roster.yaml" for node in cluster.nodes):
        shorter = f"patience_min: {PATIENCE_SECONDS}s"
        text, count = re.subn(r"patience_min: \w+", shorter, roster.read_text())
        assert count == 1, text
        roster.write_text(text)


def cast(models, scene):
    """Each judge words its claims differently, and confirms no answer that it gives 0 points."""

    def verdict_of(node, schema, prompt):
        reply = {}
        for label, text in shown_answers(prompt).items():
            if label not in schema["properties"]:
                continue
            year = re.search(r"16\d\d", text)
            points = scene.points[node]["ABCDE".index(re.search(r"([A-E]):", text)[1])]
            claim = year[0] + " AD" * (node % 2) if year and points else ""
            reply[label + NOTES] = ["As it reads.", claim]
            reply[label] = [points] * schema["properties"][label]["minItems"]
        return reply

    models.reset()
    models.verdict_of = verdict_of
    for node, text in enumerate(scene.answers):
        models.answer_with(node, text)
    if scene.slow:
        models.hold(SLOW, JUDGE)


def disputed_round(cluster):
    def newest():
        rounds = cluster.call("GET", "/v1/rounds?limit=1")[2]["data"]
        return rounds and rounds[0]["disputed"] and rounds[0]

    return wait_until(newest, "the round is disputed")


def let_slow_judge_end(cluster, models, scene):
    """A dispute must outlast three times the patience."""
    if not scene.slow or not scene.disputed:
        return
    round_id = disputed_round(cluster)["id"]
    time.sleep(4 * PATIENCE_SECONDS)
    state = cluster.call("GET", f"/v1/rounds/{round_id}")[2]
    assert (state["status"], state["sheets"], state["disputed"]) == ("running", 2, True), state
    if scene.slow == "abstains":
        models.fail(SLOW, JUDGE, status=404)
    models.release()


def play(cluster, models, scene, **parameters):
    """Returns the field `decent` of the reply."""
    cast(models, scene)
    messages = [{"role": "user", "content": f"When did the war end? {time.monotonic()}"}]
    messages += [{"role": "assistant", "content": scene.given}] * bool(scene.given)
    body = {"model": "decent-check" if scene.given else "decent", "messages": messages}
    body |= {} if scene.given else {"min_confidence": "rejected"}
    connection = cluster.open_unread("POST", "/v1/chat/completions", body | parameters)
    let_slow_judge_end(cluster, models, scene)
    reply = json.loads(connection.getresponse().read())
    connection.close()
    models.release()
    assert "decent" in reply, reply
    return reply["decent"]


def outcome_of(report):
    """As `expected` of a scene, from a report of the node or of decentctl."""
    if report.get("check"):
        return report["check"]["outcome"]
    return "{level} {basis}".format(**report["confidence"])
