"""The doubtful answers that programs have received since ef6f9f7a.

Each is a stored response with its proof. Judges have read only the ends of some answers, and have
rejected or objected to some winners. One rejected answer also has a receipt and a conversation.
Since f75fa185, the programs have asked for every winner, and the folder also has the rounds whose
answers the default settings have withheld.
"""

import dataclasses
import json
import re

from exit_statuses import LOW_CONFIDENCE
from fake_model import JUDGE, NOTES, shown_answers
from http_client import get
from http_cluster import question
from releases import PREVIOUS
from stored_checks import state
from stored_conversations import respond
from stored_work import chat
from up_home import THREE

QUESTION = "When did the war end?"
TRUTH = ["A: it ended in 1648.", "B: the year was 1648."]
LIED = [*TRUTH, "C: it ended in 1658."]


@dataclasses.dataclass
class Scene:
    """Member i gives answer i. `points`: by judge and answer. A judge with None fails."""

    answers: list
    points: list


SCENES = {
    "too long": Scene([*TRUTH, f"C:{' step' * 2_200} 1648."], [[16, 16, 20]] * 3),
    "far too long": Scene([*TRUTH, f"C:{' filler' * 34_000} 1648."], [[16, 16, 20]] * 3),
    "one objection": Scene(LIED, [[18, 18, 4], [18, 18, 4], [2, 2, 20]]),
    "objection without two backers": Scene(LIED, [[18, 18, 18], [2, 2, 2], None]),
    "against the majority": Scene(LIED, [[4, 4, 20]] * 3),
    "rejected": Scene(LIED, [[2, 2, 2]] * 3),
}
EVERY_WINNER = {"min_confidence": "rejected"}
VETOES = {"against the majority": "outnumbered", "rejected": "objection"}  # by scene


def archive_of(release):
    return PREVIOUS / f"{release.name}.answers.tar.xz"


def _cast(home, scene):
    def verdict_of(node, schema, prompt):
        reply = {}
        for label, text in shown_answers(prompt).items():
            if label in schema["properties"]:
                points = scene.points[node]["ABC".index(re.search(r"([A-C]):", text)[1])]
                reply[label + NOTES] = ["As it reads.", re.search(r"16\d\d", text)[0]]
                reply[label] = [points] * schema["properties"][label]["minItems"]
        return reply

    for node, server in enumerate(home.servers):
        server.reset()
        server.verdict_of = verdict_of
        server.answer_with(node, scene.answers[node])
        if scene.points[node] is None:
            server.fail(node, JUDGE)


def _leave_withheld(home, url, name):
    """Returns the report of each front end's round."""
    _cast(home, SCENES[name])
    asking = "ask", QUESTION, "--wait-for-all"
    reports = {"ask": home.json(*asking, expect=LOW_CONFIDENCE, **state(home, name))}
    for route, body in (
        ("chat/completions", question(QUESTION)),
        ("responses", {"model": "decent", "input": QUESTION}),
    ):
        status, reply = respond(url, body, route)
        assert status == 422, reply
        reports[route.partition("/")[0]] = reply["error"]["decent"]
    for front_end, report in reports.items():
        assert report["veto"] == VETOES[name], report
        home.run("rounds", "export", report["round_id"], "--out", f"{name}.{front_end}.bundle")
    return reports


def leave(home):
    """Starts the council, and returns what clients have received, by scene."""
    node, stored = home.up(*THREE)["nodes"][0], {}
    for name, scene in SCENES.items():
        _cast(home, scene)
        body = {"model": "decent", "input": QUESTION, **EVERY_WINNER}
        status, response = respond(node["url"], body)
        assert status == 200, response
        round_id = response["decent"]["round_id"]
        home.run("rounds", "export", round_id, "--out", f"{name}.bundle")
        stored[name] = {
            "response": response,
            "round": json.loads(get(f"{node['url']}/v1/rounds/{round_id}")[2]),
            "verify": home.json("verify", f"{name}.bundle", expect=None),
        }
    receipt = chat(node, question(QUESTION, receipt=True, wait_for_all=True, **EVERY_WINNER))
    (home.path / "receipt.json").write_text(json.dumps(receipt))
    asking = "ask", QUESTION, "--wait-for-all", "--min-confidence", "rejected"
    stored["rejected"]["ask"] = home.json(*asking)
    for name in VETOES:
        stored[name]["withheld"] = _leave_withheld(home, node["url"], name)
    return stored
