"""The conversations of a user of a release since 023533c3, each in a state folder of its own.

The council had one model at first, and has three now. The folder has each kind of mark file, and
the responses and summaries that an HTTP client has received. Since 89f4e6fe, the last question's
record takes the place of the marks, and a summary names its receivers. Since f75fa185, one log
has the questions of all councils, and two files have the ids of answers.
"""

import json

import stored_home
from fake_model import ANSWER
from http_client import get
from programs import wait_until
from releases import PREVIOUS
from stored_checks import state
from terminal import Terminal
from up_home import THREE, Home

FIRST, PRIVATE = 0, 1  # the council's first model, and the one for private questions
NAME = "fake-1"  # of the model PRIVATE
SECRET, LATER, PUBLIC = "What is my secret?", "And my other secret?", "What is public?"
UNFINISHED = "An unfinished answer of several words."
RECORDS = {"stopped"}


def archive_of(release):
    return PREVIOUS / f"{release.name}.conversations.tar.xz"


def restore(test, release):
    home = Home(test)
    stored_home.extract(archive_of(release), home, THREE)
    return home


def respond(url, body, route="responses"):
    """Returns the status and the reply. `url`: of a node."""
    status, _, reply = get(f"{url}/v1/{route}", body={"wait_for_all": True, **body})
    return status, json.loads(reply)


def _response(url, model, text, route="responses", **more):
    status, reply = respond(url, {"model": model, "input": text, **more}, route)
    assert status == 200, reply
    return reply


def _summary(url, model):
    turns = [{"role": "user", "content": PUBLIC}, {"role": "assistant", "content": SECRET}]
    return _response(url, model, turns, "responses/compact")["output"]


def _ask(home, conversation, *words, expect=0):
    return home.run("ask", *words, "--wait-for-all", expect=expect, **state(home, conversation))


def _fail(home, conversation, *words):
    for index, server in enumerate(home.servers):
        server.fail(index, ANSWER)
    assert _ask(home, conversation, *words, expect=None).returncode != 0
    for server in home.servers:
        server.recover()


def _stop(home, conversation, *words):
    server, variables = home.servers[PRIVATE], home.variables | state(home, conversation)
    server.answer_with(PRIVATE, UNFINISHED)
    server.pause_stream(PRIVATE, 4)
    with Terminal([home.decentctl, "ask", *words], variables, home.path) as terminal:
        terminal.reply("[y/N]", "y\n")
        terminal.words("An unfinished")
        terminal.type("\x03")
        terminal.finish()
    server.reset()


def _leave_marks(home):
    for conversation in "stopped", "unsent", "failed for all", "consent":
        _ask(home, conversation, SECRET, "-m", NAME)
    for conversation in "failed for one", "detached":
        _ask(home, conversation, PUBLIC)
    _stop(home, "stopped", "-c", LATER)
    _ask(home, "unsent", PUBLIC, "--file", "missing", expect=None)
    _fail(home, "failed for all", PUBLIC)
    home.confirm("check", "-m", "decent", "--wait-for-all", **state(home, "consent"))
    _ask(home, "consent", "-c", LATER)
    _fail(home, "failed for one", SECRET, "-m", NAME)
    detached = _ask(home, "detached", SECRET, "-m", NAME, "--detach").stdout.split()[0]
    wait_until(lambda: home.run("rounds", "show", detached, expect=None).returncode == 0, "a proof")
    command = [home.decentctl, "ask", SECRET, "-m", NAME]
    with Terminal(command, home.variables | state(home, "terminal"), home.path) as terminal:
        assert terminal.finish().status == 0


def _leave_records(home):
    _ask(home, "known", SECRET, "-m", NAME)
    _ask(home, "not stored", PUBLIC)
    _ask(home, "not stored", SECRET, "-m", NAME, "--no-history")
    _ask(home, "failed follow-up", SECRET, "-m", NAME)
    _fail(home, "failed follow-up", "-c", LATER)


def _leave_ids(home):
    """Two conversations in one state folder. The private one has two turns."""
    _ask(home, "by id", SECRET, "-m", NAME)
    _ask(home, "by id", "-c", LATER, "--id-file", "private.id")
    _ask(home, "by id", PUBLIC, "--id-file", "public.id")


def leave(home, use_chat):
    """Starts the council, and returns what clients have stored."""
    url = home.up(THREE[FIRST])["nodes"][0]["url"]
    _ask(home, "early", SECRET)
    stored = {
        "early response": _response(url, "decent", SECRET),
        "early summary": _summary(url, "decent"),
    }
    home.up("--add", THREE[1], "--add", THREE[2])
    _leave_marks(home)
    _leave_records(home)
    _leave_ids(home)
    endings = {file.suffix[1:] for file in home.path.glob("*/decentd/conversations/*/*")}
    assert endings > RECORDS, endings
    home.servers[PRIVATE].hold(PRIVATE, ANSWER)
    stored["browser"] = use_chat(url, "stop")
    home.servers[PRIVATE].release()
    solo = _response(url, f"decent-solo:{NAME}", SECRET)
    everybody = "decent-check:fake-0,fake-1,fake-2"
    return stored | {
        "solo": solo,
        "check": _response(url, everybody, "Check it.", previous_response_id=solo["id"]),
        "public response": _response(url, "decent", PUBLIC),
        "private summary": _summary(url, f"decent-solo:{NAME}"),
        "public summary": _summary(url, "decent"),
    }
