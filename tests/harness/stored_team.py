"""The home folder of a team since 1c24edd3. Its council admits only clients with an API key.

It has a budget, a ledger, a dismissal, a workbook with decisions, and a conversation that began
before the third model joined. Since b97075aa, it also has a limit for one member, and a table and a
clone with an open finding from before the third model. Since 5bc09267, it also has a reply with
notes, a table and a clone with omitted members, and a node's backup with its files. Since
89f4e6fe, it also has keys that are limited to some members.
"""

import contextlib
import hashlib
import json
import subprocess
from unittest import mock

from exit_statuses import FINDINGS
from finders import finding
from http_cluster import question
from labellers import Labellers
from programs import wait_until
from releases import PREVIOUS, edit
from stored_reviews import as_finders
from stored_work import chat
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
    "agent": ("--members=carol",),
    "pair": ("--members=alice,bob",),
}
BATCH = ("batch", "tickets.csv", "--prompt", "{text}", "--labels", "bug,other", "--out", "out.xlsx")
EARLY_BATCH = ("batch", "early.csv", *BATCH[2:-1], "early-out.csv")
TRIAL_BATCH = ("batch", "trial.csv", *BATCH[2:-1], "trial-out.csv")
BACKED_UP = "nodes/node4"
GATE = ("--fail-on=major", "--json")
# By id. Row 0 has left the input, and no run has read the decision of row 2.
DECISIONS = {"a0": "other", "a1": "bug", "a2": "other", "a3": None}


def archive_of(release):
    return PREVIOUS / f"{release.name}.team.tar.xz"


def new_home(test, decentctl=None):
    return Home(test, decentctl, Labellers)


def key(name):
    return "--api-key-file", f"{name}.key"


def write_tickets(home, numbers, file="tickets.csv"):
    rows = "".join(f"a{number},Row {number}\n" for number in numbers)
    (home.path / file).write_text("id,text\n" + rows)


def decide(home, *ids):
    book = openpyxl.load_workbook(home.path / "out.xlsx")
    header, *rows = book.active.rows
    column = [cell.value for cell in header].index("decision")
    for row in rows:
        if row[0].value in ids:
            row[column].value = DECISIONS[row[0].value]
    book.save(home.path / "out.xlsx")


def review(home, *options, words="first words", clone="project", expect=0):
    """Each member reports one fault in the repository, or none without `words`."""
    with as_finders(home.servers):
        for server in home.servers:
            server.findings = lambda *_: [finding(f"bug: {words}", line=1)] if words else []
        inside = "env", "-C", home.path / clone
        return home.run("review", *options, before=inside, expect=expect).stdout


def leave_finding(home, clone):
    subprocess.run(["git", "init", "-q", "--template=", home.path / clone], check=True)
    (home.path / clone / "db.py").write_text("run(x)\n")
    return json.loads(review(home, *GATE, clone=clone, expect=FINDINGS))


def leave_dismissal(home):
    (found,) = leave_finding(home, "project")["findings"]
    review(home, "--dismiss", found["id"])
    return json.loads(review(home, *GATE))


def leave_decisions(home):
    write_tickets(home, range(4))
    home.run(*BATCH)
    decide(home, "a0", "a1")
    write_tickets(home, range(1, 4))
    totals = home.json(*BATCH)
    decide(home, "a2")
    return totals


def leave_receivers(home):
    write_tickets(home, range(10, 12), "early.csv")
    return {"early batch": home.json(*EARLY_BATCH), "open finding": leave_finding(home, "gated")}


def leave_limit_of_member(home):
    """The first node's model does not work for the questions of the last node."""
    limit = "spending:\n  members:\n    dave: {max_tokens_per_day: 0}\n"
    edit(home.council / "nodes/node1/node.yaml", "spending:\n", limit)
    home.run("down")
    last = home.json("up", "--no-test")["nodes"][-1]
    return {"ask beyond a limit": home.ask("--no-history", "--wait-for-all", "--node", last["url"])}


def leave_omitted_members(home):
    """A table and a clone have begun with a choice of the first member."""
    write_tickets(home, range(20, 22), "trial.csv")
    home.run(*TRIAL_BATCH, "--limit", 1, "--members", "alice")
    subprocess.run(["git", "init", "-q", "--template=", home.path / "tried"], check=True)
    (home.path / "tried/db.py").write_text("try_out(x)\n")
    review(home, "--members", "alice", words="", clone="tried")
    return {
        "batch with omitted members": home.json(*TRIAL_BATCH),
        "review with omitted members": json.loads(review(home, "--json", words="", clone="tried")),
    }


def leave_notes(home):
    """The answer ends inside a block of code, so the node closes it before the notes."""
    answer = {"role": "assistant", "content": "Run this:\n\n```sh\nmake"}
    node = home.json("up", "--no-test")["nodes"][0]
    with contextlib.ExitStack() as patches:
        for server in home.servers:
            patches.enter_context(mock.patch.object(server, "answer_to", lambda *_: answer))
        reply = chat(node, question("How?", model="decent-notes", wait_for_all=True))
    return {"answer": answer["content"], "reply": reply["choices"][0]["message"]["content"]}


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
    outputs = leave_receivers(home)
    outputs |= leave_omitted_members(home) | {"notes": leave_notes(home)}
    reviewed = leave_dismissal(home)  # a review also begins a conversation
    first = home.json("ask", QUESTIONS[0], "--wait-for-all")["round_id"]
    home.up("--add", MODELS[2])
    outputs |= leave_limit_of_member(home)
    outputs |= {
        "follow-up": home.json("ask", QUESTIONS[1], "--continue-from", first, "--wait-for-all"),
        "review with a dismissal": reviewed,
        "batch with decisions": leave_decisions(home),
        "access ls": leave_keys(home),
        "ask with a key": home.ask("--no-history", "--wait-for-all", *key("dana")),
    }
    outputs["usage"] = settled_usage(home)
    node = "--dir", home.council / BACKED_UP
    outputs["backup"] = home.json("backup", *node, "--out", home.path / "backup")
    return outputs


def move(home, stored_path, clones=("project", "gated", "tried")):
    """The folders of a repository's records are named after its path."""
    for clone in clones:
        old, new = (
            hashlib.sha256(f"{path}/{clone}/.git".encode()).hexdigest()[:32]
            for path in (stored_path, home.path)
        )
        for folder in list(home.path.glob(f".local/state/decentd/reviews/*/{old}")):
            folder.rename(folder.with_name(new))
