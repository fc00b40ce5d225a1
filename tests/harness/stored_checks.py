"""What a user of a release has left in the home folder since 20fc8d66.

It has a checked solo, a checked text, an accepted proposal, the findings that an HTTP client has
received, and the folder of a node whose model has a name of the operator's choice.
"""

import json

from http_cluster import question
from reviewers import FAULTS
from stored_work import chat
from terminal import Terminal

QUESTION, TEXT = "Where is the fault?", "It has no fault."
WRITER = 1  # the member of the solo, and the only judge that sees the proposal's repair
SOLO = f"decent-solo:fake-{WRITER}"
NAMED, MODEL = "named", "fake-0"  # the node's folder, and the model behind its name


def state(home, conversation):
    """A state folder keeps only the last conversation, so each one has its own."""
    return {"XDG_STATE_HOME": str(home.path / conversation)}


def leave_checked_solo(home):
    """One shell runs both commands, and a person agrees to the check if the release asks."""
    script = '"$0" ask "$1" -m "$2" --json >solo.json && '
    script += '"$0" check -m decent --wait-for-all --save check.bundle --json >check.json'
    command = ["sh", "-c", script + "; exit", home.decentctl, QUESTION, SOLO]
    with Terminal(command, home.variables | state(home, "solo"), home.path) as terminal:
        shown = terminal.finish_with("y")
    assert shown.status == 0, shown.raw
    files = {"ask solo": "solo.json", "check": "check.json"}
    return {name: json.loads((home.path / file).read_text()) for name, file in files.items()}


def leave_checks(home, node):
    for server in home.servers:
        server.noise = 0
        server.claim = lambda text: next((one for one in FAULTS if one in text), "no fault")
    (home.path / "text.txt").write_text(TEXT)
    text = "check", "--wait-for-all", QUESTION, "--answer-file", "text.txt"
    given = {"role": "assistant", "content": TEXT}
    return {
        **leave_checked_solo(home),
        "check --estimate": home.json(*text, "--estimate"),
        "check --answer-file": home.json(*text, **state(home, "text")),
        "findings": chat(node, question(QUESTION, given, model="decent-check", wait_for_all=True)),
    }


def leave_proposal(home):
    for server in home.servers:
        server.reset()
        server.noise, server.merit = 0, lambda _: 18
    home.servers[WRITER].merit = lambda text: 18 if all(one in text for one in FAULTS) else 10
    own = state(home, "proposal")
    first = home.json("ask", QUESTION, "--wait-for-all", **own)
    second = home.json("ask", "--merge-from", first["round_id"], **own)
    return {
        "ask --merge-from": second,
        "ask --accept": home.json("ask", "--accept", second["merge"]["second_round"], **own),
    }


def leave_named_model(home):
    model = "--model", f"openai/{MODEL}", "--no-test", "--family", "the fast one"
    model += ("--budget", "none")
    card = home.run("init", "--dir", NAMED, "--name", "erin", "--address", "127.0.0.1:7", *model)
    home.run("roster", "create", "--out", f"{NAMED}/roster.yaml", card.stdout.strip())
    assert (home.path / NAMED / "model.names").exists()


def read_with_mcp(home, round_id):
    params = {"name": "verify_round", "arguments": {"round_id": round_id}}
    call = json.dumps({"id": 1, "method": "tools/call", "params": params}) + "\n"
    return json.loads(home.run("mcp", text=call).stdout)


def leave(home, node):
    """Returns the outputs of the commands. REQUIRES: the models are Reviewers."""
    outputs = leave_checks(home, node) | leave_proposal(home)
    for server in home.servers:
        server.reset()
    leave_named_model(home)
    check = outputs["check"]["round_id"]
    return outputs | {
        "verify CHECK": home.json("verify", "check.bundle"),
        "rounds show CHECK": home.json("rounds", "show", check),
        "explain CHECK": home.json("explain", check),
        "mcp CHECK": read_with_mcp(home, check),
    }
