"""Writes what the newest release stores, a small council and home folders, to tests/previous:

tests/previous/build && setsid --wait python3 tests/harness/record_release.py

decentctl keeps a conversation for each session, so no test may run in the recording's session.
"""

import functools
import json
import subprocess
import sys
import tarfile
import unittest

import stored_answers
import stored_conversations
import stored_home
import stored_local
import stored_paper
import stored_roles
import stored_team
import stored_turns
import stored_volumes
from fake_model import FakeModel
from interface import interface
from programs import ROOT
from releases import NEWEST, PREVIOUS, OldCouncil, StoredCouncil
from up_home import Home


def without_logs(member):
    """Also without links, because they contain paths of this machine."""
    name = member.name.rpartition("/")[2]
    member.uid = member.gid = 0
    member.uname = member.gname = ""
    is_log = name in ("daemon.log", "logs") or name.startswith("LOG")
    return None if is_log or member.issym() else member


def save(folder, path):
    with tarfile.open(path, "w:xz") as archive:
        archive.add(folder, ".", filter=without_logs)


def save_council(council, models, kind):
    council.nodes[0].kill()
    for node in council.nodes[1:]:
        node.stop()
    (council.directory / "places.json").write_text(json.dumps(council.places(models)))
    save(council.directory, PREVIOUS / f"{council.release.name}.{kind}.tar.xz")


def record_council(release):
    with FakeModel() as models, OldCouncil(release, models) as council:
        council.start()
        interface(release, council, models)  # for rounds of each kind
        for one in council.rounds(council.nodes[0]):
            for node in council.nodes:
                council.export(one["id"], node)
        save_council(council, models, StoredCouncil.kind)


def record_local(release):
    with FakeModel() as models, OldCouncil(release, models, shared=True) as council:
        council.start()
        stored_local.leave(council, models)
        save_council(council, models, stored_local.StoredLocal.kind)


def use_chat(url, scene):
    script = ROOT / "tests" / "dashboard" / "stored_chat.py"
    return json.loads(subprocess.check_output([sys.executable, script, url, scene]))


def record_home(release):
    cleanups = unittest.TestCase()
    try:
        home = stored_home.new_home(cleanups, release, release.program("decentctl"))
        stored_home.use(home, use_chat)
        save(home.path, stored_home.archive_of(release))
    finally:
        cleanups.doCleanups()


def record_outputs(release, new_home, leave, file, archive):
    """`leave(home)` starts a council. Its result goes to the JSON file with this name."""
    cleanups = unittest.TestCase()
    try:
        home = new_home(cleanups, release.program("decentctl"))
        (home.path / file).write_text(json.dumps(leave(home)))
        (home.path / "places.json").write_text(json.dumps(stored_home.places(home)))
        home.run("down")
        save(home.path, archive)
    finally:
        cleanups.doCleanups()


def record_team(release):
    archive = stored_team.archive_of(release)
    record_outputs(release, stored_team.new_home, stored_team.leave, "team.json", archive)


def record_conversations(release):
    leave = functools.partial(stored_conversations.leave, use_chat=use_chat)
    record_outputs(release, Home, leave, "clients.json", stored_conversations.archive_of(release))


def record_turns(release):
    leave = functools.partial(stored_turns.leave, use_chat=use_chat)
    archive = stored_turns.archive_of(release)
    record_outputs(release, stored_turns.new_home, leave, "turns.json", archive)


def record_roles(release):
    archive = stored_roles.archive_of(release)
    record_outputs(release, Home, stored_roles.leave, "roles.json", archive)


def record_answers(release):
    archive = stored_answers.archive_of(release)
    record_outputs(release, Home, stored_answers.leave, "answers.json", archive)


def record_folder(release, stored):
    """`stored`: a module whose `leave` fills a home folder, and leaves no running council."""
    cleanups = unittest.TestCase()
    try:
        home = Home(cleanups, release.program("decentctl"))
        stored.leave(home, release)
        save(home.path, stored.archive_of(release))
    finally:
        cleanups.doCleanups()


if __name__ == "__main__":
    record_council(NEWEST)
    record_local(NEWEST)
    record_home(NEWEST)
    record_team(NEWEST)
    record_conversations(NEWEST)
    record_turns(NEWEST)
    record_roles(NEWEST)
    record_answers(NEWEST)
    record_folder(NEWEST, stored_paper)
    record_folder(NEWEST, stored_volumes)
