"""The home folder of a team since 1c24edd3. Its council admits only clients with an API key.

It has a budget, a ledger, a dismissal, a workbook with decisions, and a conversation that began
before the third model joined.
"""

import hashlib
import json
import subprocess

from exit_statuses import FINDINGS
from finders import finding
from labellers import Labellers
from programs import wait_until
from releases import PREVIOUS
from stored_reviews import as_finders
from up_home import Home
from workbooks import openpyxl

MODELS = ["openai/gpt-4o", "anthropic/claude-sonnet-4-5", "ollama/fake-2"]
QUESTIONS = ["Is this private?", "And this?"]
KEYS = {
    "me": ("--scope=all",),
    "dana": ("--max-cost-usd-per-day=2", "--expires=2999-01-01"),
    "erin": ("--max-tokens-per-day=1",),
    "auditor": ("--scope=read",),
    "gone": (),
}
BATCH = ("batch", "tickets.csv", "--prompt", "{text}", "--labels", "bug,other", "--out", "out.xlsx")
# By id. Row 0 has left the input, and no run has read the decision of row 2.
DECISIONS = {"a0": "other", "a1": "bug", "a2": "other", "a3": None}


def archive_of(release):
    return PREVIOUS / f"{release.name}.team.tar.xz"


def new_home(test, decentctl=None):
    return Home(test, decentctl, Labellers)


def key(name):
    return "--api-key-file", f"{name}.key"


def write_tickets(home, numbers):
    rows = "".join(f"a{number},Row {number}\n" for number in numbers)
    (home.path / "tickets.csv").write_text("id,text\n" + rows)


def decide(home, *ids):
    book = openpyxl.load_workbook(home.path / "out.xlsx")
    header, *rows = book.active.rows
    column = [cell.value for cell in header].index("decision")
    for row in rows:
        if row[0].value in ids:
            row[column].value = DECISIONS[row[0].value]
    book.save(home.path / "out.xlsx")


def review(home, *options, words="first words", expect=0):
    """Each member reports one fault in the repository."""
    with as_finders(home.servers):
        for server in home.servers:
            server.findings = lambda *_: [finding(f"bug: {words}", line=1)]
        inside = "env", "-C", home.path / "project"
        return home.run("review", *options, before=inside, expect=expect).stdout


def leave_dismissal(home):
    subprocess.run(["git", "init", "-q", "--template=", home.path / "project"], check=True)
    (home.path / "project/db.py").write_text("run(x)\n")
    (found,) = json.loads(review(home, "--fail-on=major", "--json", expect=FINDINGS))["findings"]
    review(home, "--dismiss", found["id"])
    return json.loads(review(home, "--fail-on=major", "--json"))


def leave_decisions(home):
    write_tickets(home, range(4))
    home.run(*BATCH)
    decide(home, "a0", "a1")
    write_tickets(home, range(1, 4))
    totals = home.json(*BATCH)
    decide(home, "a2")
    return totals


def leave_keys(home):
    for name, options in KEYS.items():
        home.run("access", "add", name, *options, "--out", f"{name}.key")
    home.run("access", "rm", "gone")
    with (home.council / "nodes/client/client.yaml").open("a") as settings:
        settings.write(f"api_key_file: {json.dumps(str(home.path / 'me.key'))}\n")
    return home.json("access", "ls")


def settled_usage(home):
    """The ledger of all days, when no call is running."""

    def read():
        usage = home.json("usage", "--since", "1970-01-02")
        rows = usage["members"] + usage["keys"]
        return not any(row["estimated"]["tokens"] for row in rows) and usage

    return wait_until(read, "the ledger has each bill")


def leave(home):
    """Starts the council, and returns the outputs of the commands."""
    home.up(*MODELS[:2], "--budget=5")
    reviewed = leave_dismissal(home)  # a review also begins a conversation
    home.run("ask", QUESTIONS[0], "--wait-for-all")
    home.up("--add", MODELS[2])
    outputs = {
        "ask --continue": home.json("ask", QUESTIONS[1], "--continue", "--wait-for-all"),
        "review with a dismissal": reviewed,
        "batch with decisions": leave_decisions(home),
        "access ls": leave_keys(home),
        "ask with a key": home.ask("--no-history", "--wait-for-all", *key("dana")),
    }
    return outputs | {"usage": settled_usage(home)}


def move(home, stored_path):
    """The folders of a repository's records are named after its path."""
    old, new = (
        hashlib.sha256(f"{path}/project/.git".encode()).hexdigest()[:32]
        for path in (stored_path, home.path)
    )
    for folder in list(home.path.glob(f".local/state/decentd/reviews/*/{old}")):
        folder.rename(folder.with_name(new))
