"""What a user of a release has left in the home folder since 9af5613d.

It has a review, a cancelled round, and the words that a search reads.
"""

import contextlib
import functools
import json
import re
import subprocess
from unittest import mock

from fake_model import ANSWER
from finders import DIFF, Finders, noisy_opinion, usual_findings
from office_files import xlsx
from programs import wait_until

BATCH = ("batch", "rows.xlsx", "--prompt", "Check {text} for {amount}.", "--out", "labelled.xlsx")
SEARCH = ("rounds", "ls", "--search", "zeppelin")


def write_workbook(path, numbers):
    rows = [[f"order {number}", (1234.56 + number, "#,##0")] for number in numbers]
    path.write_bytes(xlsx({"Orders": [["text", "amount"], *rows]}))


@contextlib.contextmanager
def as_finders(servers):
    with contextlib.ExitStack() as patches:
        for server in servers:
            behaviour = {
                "answer_to": functools.partial(Finders.answer_to, server),
                "verdict_of": functools.partial(Finders.verdict_of, server),
                "findings": usual_findings,
                "opinion": noisy_opinion,
                "prompts": [],
            }
            patches.enter_context(mock.patch.multiple(server, create=True, **behaviour))
        yield


def running_rounds(home):
    return [one for one in home.json("rounds", "ls")["rounds"] if one["status"] == "running"]


def cancel_a_question(home):
    for index, server in enumerate(home.servers):
        server.hold(index, ANSWER)
    command = [home.decentctl, "ask", "Where is the zeppelin?", "--no-history", "--quiet"]
    with subprocess.Popen(command, env=home.variables, stdin=subprocess.DEVNULL):
        for index, server in enumerate(home.servers):
            server.wait_for_held(index, ANSWER)
        # The calls begin before the round is durable, and a node lists only durable rounds.
        (running,) = wait_until(lambda: running_rounds(home), "the node lists the round")
        cancelled = home.json("rounds", "cancel", running["id"])
    for server in home.servers:
        server.release()
    return cancelled


def is_indexed(home):
    """Whether each database's log has the words of the cancelled round (keys::kWords)."""
    (found,) = home.json(*SEARCH)["rounds"]
    key = re.compile(b"f/.{8}" + re.escape(bytes.fromhex(found["id"])), re.DOTALL)
    return all(
        any(key.search(log.read_bytes()) for log in node.rglob("*.log"))
        for node in home.council.glob("nodes/node?")
    )


def leave(home):
    """Returns the outputs of the commands."""
    with as_finders(home.servers):
        review = home.json("review", "-", text=DIFF)
        sarif = json.loads(home.run("review", "-", "--format", "sarif", text=DIFF).stdout)
    cancelled = cancel_a_question(home)
    return {
        "review": review,
        "review --format sarif": sarif,
        "rounds show REVIEW": home.json("rounds", "show", review["rounds"][0]),
        "rounds cancel": cancelled,
        "rounds ls --search": wait_until(
            lambda: (found := home.json(*SEARCH))["rounds"] and found, "the search finds the round"
        ),
    }
