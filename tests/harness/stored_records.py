"""What a user of a release has left in the home folder since 00e89cf9.

It has a stored key, a conversation with chosen members, the hook's log, and a saved audit.
"""

import json

import stored_work
from hook_events import event

KEY = "stored-secret-of-openai"
CHOSEN = "fake-0,fake-1"
STOPPED = "make stopped"
AUDIT = "audit.txt"
BATCH = ("batch", "rows.csv", "--prompt", "Review {text}.", "--out", "labelled.csv")


def write_rows(path, numbers):
    path.write_text("id,text\n" + "".join(f"{number},part {number}\n" for number in numbers))


def leave(home):
    """Returns the outputs of the commands. REQUIRES: the models are Reviewers."""
    for server in home.servers:
        server.noise = 0  # each judge then prefers its own answer, so one always dissents
    home.run("keys", "set", "openai", text=KEY)
    home.run("ask", stored_work.QUESTIONS[0], "--members", CHOSEN)
    chosen = home.json("ask", stored_work.QUESTIONS[1], "--continue", "--members", CHOSEN)
    for command, points in ("make passed", 18), (STOPPED, 0):
        for server in home.servers:
            server.merit = lambda _, points=points: points
        home.run("hook", text=json.dumps(event(command)))
    for server in home.servers:
        server.reset()
    return {
        "ask --members": chosen,
        "keys list": home.json("keys", "list"),
        "hook log": home.json("hook", "log"),
        "audit --save": home.json("audit", "--save", AUDIT),
    }
