"""The home folder of a user of a release, after `up`, `ask`, a receipt and a killed `evaluate`."""

import base64
import hashlib
import json
import re
import subprocess
import tarfile

import stored_checks
import stored_records
import stored_reviews
import stored_work
from cluster import version_in
from fake_model import ANSWER, FakeModel
from http_client import get
from http_cluster import CHAT, question
from picture_files import png
from planted_members import write_questions
from programs import wait_until
from releases import BEFORE_GUARD, PREVIOUS, edit, move_places
from reviewers import Reviewers
from up_home import PORTS, THREE, Home

PICTURE = png()
# Nodes store it in about ten parts.
LARGE_QUESTION = "".join(f"Line {number} of a long report.\n" for number in range(1_200))
QUESTIONS, ASKED = 5, 3  # of `evaluate` and `batch`; they have no proof of the last asked question


def archive_of(release):
    return PREVIOUS / f"{release.name}.home.tar.xz"


def new_home(test, release, decentctl=None):
    return Home(test, decentctl, FakeModel if release in BEFORE_GUARD else Reviewers)


def places(home):
    """The addresses in the YAML files. They differ in each run."""
    servers = [server.url_of(0).partition("/node")[0] for server in home.servers]
    return [str(home.path), *servers, *(f"127.0.0.1:{home.base + port}" for port in PORTS)]


def proof_digests(home, node):
    """The SHA-256 of each proof of a node from `up --json`, by round."""
    digests, file = {}, home.path / "exported"
    for one in home.json("rounds", "ls", "--limit", 99, "--node", node["url"])["rounds"]:
        home.run("rounds", "export", one["id"], "--node", node["url"], "--out", file)
        digests[one["id"]] = hashlib.sha256(file.read_bytes()).hexdigest()
        file.unlink()
    return digests


def _interrupt(home, write, name, file, *options):
    write(home.path / file, range(ASKED - 1))
    home.run(name, file, *options)
    write(home.path / file, range(QUESTIONS))
    for index, server in enumerate(home.servers):
        server.hold(index, ANSWER)
    command = [home.decentctl, name, file, *options, "--concurrency", "1", "--quiet"]
    with subprocess.Popen(command, env=home.variables, cwd=home.path) as evaluation:
        try:
            home.servers[0].wait_for_held(0, ANSWER)
        finally:
            evaluation.kill()
    for server in home.servers:
        server.release()


def use(home, use_chat):
    """Leaves a stopped council, and files for comparisons. `use_chat(url, scene)` returns what a
    browser has stored."""
    council = home.up(*THREE)
    url = f"data:image/png;base64,{base64.b64encode(PICTURE).decode()}"
    content = [
        {"type": "text", "text": LARGE_QUESTION},
        {"type": "image_url", "image_url": {"url": url}},
    ]
    request = question({"role": "user", "content": content}, receipt=True)
    status, _, reply = get(council["nodes"][0]["url"] + CHAT, body=request)
    assert status == 200, reply
    (home.path / "reply.json").write_text(reply)
    in_browser = use_chat(council["nodes"][0]["url"], "merge")
    work = stored_work.leave(home, council["nodes"][0]) | {"browser": in_browser}
    (home.path / "work.json").write_text(json.dumps(work))
    in_browser = use_chat(council["nodes"][0]["url"], "check")
    checks = stored_checks.leave(home, council["nodes"][0]) | {"browser": in_browser}
    (home.path / "checks.json").write_text(json.dumps(checks))
    # First, because a review also begins a conversation.
    (home.path / "reviews.json").write_text(json.dumps(stored_reviews.leave(home)))
    (home.path / "records.json").write_text(json.dumps(stored_records.leave(home)))
    runs = [
        (write_questions, "evaluate", "questions.jsonl"),
        (stored_reviews.write_workbook, *stored_reviews.BATCH),
        (stored_records.write_rows, *stored_records.BATCH),
    ]
    count = len(home.json("rounds", "ls", "--limit", 99)["rounds"])

    def is_complete(node):
        rounds = home.json("rounds", "ls", "--limit", 99, "--node", node["url"])["rounds"]
        return sum(one["status"] != "running" for one in rounds) == count

    for run in runs:
        _interrupt(home, *run)
        count += ASKED
        wait_until(lambda: all(map(is_complete, council["nodes"])), "each node has each proof")
    wait_until(lambda: stored_reviews.is_indexed(home), "each node has stored the words")
    proofs = {node["name"]: proof_digests(home, node) for node in council["nodes"]}
    (home.path / "proofs.json").write_text(json.dumps(proofs))
    (home.path / "places.json").write_text(json.dumps(places(home)))
    home.run("down")


def digest_of_models(folder, label):
    """The entry of 9af5613d in models.applied, and of later releases in the council's names."""
    url = re.search(r'(?m)^ +url: "?([^"\s]+)', (folder / "node.yaml").read_text())[1]
    server = f"{label.partition('/')[2]}@{url}"
    return hashlib.sha256(f"{label}\n{server}\n{server}".encode()).hexdigest()


def move_servers(home, models):
    """Changes the addresses as if the servers had always had the new ones."""
    labels = {home.council / f"nodes/node{i + 1}": label for i, label in enumerate(models)}
    stored = {folder: digest_of_models(folder, label) for folder, label in labels.items()}
    move_places(home.path, places(home))
    for folder, label in labels.items():
        for record in folder / "models.applied", folder.with_name("names"):
            if record.exists():
                edit(record, stored[folder], digest_of_models(folder, label))


def extract(path, home, models):
    """Returns the folder's path at the time of the recording."""
    with tarfile.open(path) as archive:
        archive.extractall(home.path)
    move_servers(home, models)
    return json.loads((home.path / "places.json").read_text())[0]


def settings_without_own_nodes(home):
    """`up` adds `peers.own` to each stored council."""
    own = re.compile(rb"  own:\n(    - .*\n)+")
    return {path: own.sub(b"", text) for path, text in home.settings().items()}


def start(home, *options, **variables):
    """Runs `up`, and returns its report. Only an upgrade of the roster may change any settings."""
    file = home.council / "nodes/roster.yaml"
    before, version = settings_without_own_nodes(home), version_in(file)
    council = home.json("up", *options, **variables)
    after = settings_without_own_nodes(home)
    changed = {path.name for path in before if before[path] != after[path]}
    assert version_in(file) == 8
    assert after == before if version == 8 else changed == {"roster.yaml", "client.yaml"}, changed
    return council


def restore(test, release):
    """The stored folder with new addresses, for the programs under test."""
    home = new_home(test, release)
    stored_path = extract(archive_of(release), home, THREE)
    if release not in BEFORE_GUARD:
        stored_work.move(home, stored_path)
    return home
