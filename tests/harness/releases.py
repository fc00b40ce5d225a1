"""The releases, the programs of the newest one, and the councils that releases create."""

import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tarfile

from cluster import Cluster, set_deadlines, set_version
from node import NAMES
from ports import free_ports
from programs import PATIENCE_SECONDS, ROOT, environment, program, wait_until

PREVIOUS = ROOT / "tests" / "previous"


class Release:
    """`name`: the first digits of the commit, or None for the programs under test."""

    def __init__(self, name):
        self.name = name

    def copy_into_image(self, folder):
        """Fills the context of an image that is based on the present one, and returns its steps."""
        for name in "decentd", "decentctl":
            shutil.copy(self.program(name), folder)
        return "COPY decentd decentctl /usr/local/bin/\n"

    def program(self, name):
        if self.name is None:
            return program(name)
        commit = re.search(rf"(?m)^{self.name}\w+", (PREVIOUS / "releases").read_text())[0]
        cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
        path = cache / "decentd" / "previous" / commit / name
        assert path.is_file(), f"{path} is missing; run tests/previous/build"
        return path

    def run(self, *arguments, expect=0, name="decentctl"):
        done = subprocess.run(
            [self.program(name), *map(str, arguments)],
            capture_output=True,
            text=True,
            timeout=PATIENCE_SECONDS,
            check=False,
            env=environment(),
        )
        assert expect in (None, done.returncode), done
        return done

    def version(self):
        """The programs under test keep the previous release's number until their own release."""
        return re.search(r"\d+\.\d+\.\d+", self.run("--version", name="decentd").stdout)[0]

    def json(self, *arguments, expect=0):
        return json.loads(self.run(*arguments, "--json", expect=expect).stdout)


WITH_GRPC, WITH_HTTP, WITH_UP = Release("31b3fe3"), Release("b12bbe7"), Release("37bc397")
WITH_GUARD, WITH_HISTORY = Release("4cf70f6"), Release("00e89cf9")
WITH_REVIEWS, WITH_BUDGETS = Release("9af5613d"), Release("1c24edd3")
WITH_RECEIVERS, WITH_NOTES = Release("b97075aa"), Release("5bc09267")
WITH_CHECKS, WITH_ROLES = Release("20fc8d66"), Release("023533c3")
WITH_LIMITED_KEYS, WITH_ALLOWANCES = Release("89f4e6fe"), Release("ef6f9f7a")
WITH_VETO = Release("f75fa185")
PRESENT = Release(None)
RELEASES = (
    WITH_GRPC,
    WITH_HTTP,
    WITH_UP,
    WITH_GUARD,
    WITH_HISTORY,
    WITH_REVIEWS,
    WITH_BUDGETS,
    WITH_RECEIVERS,
    WITH_NOTES,
    WITH_CHECKS,
    WITH_ROLES,
    WITH_LIMITED_KEYS,
    WITH_ALLOWANCES,
    WITH_VETO,
)
BEFORE_UP, BEFORE_GUARD = RELEASES[:2], RELEASES[:3]
WITH_OLDER_ROSTER = RELEASES[: RELEASES.index(WITH_ROLES)]
# Tests run only its programs. Of the others, they open the archives.
NEWEST = RELEASES[-1]


def edit(path, old, new):
    text = path.read_text()
    assert old in text, f"{path} lacks {old}"
    path.write_text(text.replace(old, new))


def commands_of_upgrade(refusal):
    """The arguments of the commands of `decentctl roster` that a text names."""
    named = re.findall(r"'decentctl (roster (?:propose|approve) [^']*)'", " ".join(refusal.split()))
    return [shlex.split(words) for words in dict.fromkeys(named)]


def move_places(folder, places):
    """Replaces the stored addresses in all YAML files. `places` can end before the stored list."""
    stored = json.loads((folder / "places.json").read_text())
    moved = dict(zip(stored[: len(places)], places, strict=True))
    pattern = re.compile(f"(?:{'|'.join(map(re.escape, moved))})(?![0-9])")
    for path in folder.rglob("*.yaml"):
        path.write_text(pattern.sub(lambda found: moved[found[0]], path.read_text()))


class OldCouncil(Cluster):
    """The files as a release writes them. Nodes run this release until upgrade(). In 31b3fe3,
    each node also has the addresses `gateway` and `metrics`, which no present node serves."""

    def __init__(self, release, models, **how):
        self.release = release
        super().__init__(models, **how)

    def _choose_addresses(self):
        for node in self.nodes:
            node.gateway = node.metrics = node.http
            if self.release is WITH_GRPC:
                node.gateway, node.metrics = (f"127.0.0.1:{port}" for port in free_ports(2))

    def _create(self, models, deadlines):
        self._choose_addresses()
        cards = [self._init(node, models) for node in self.nodes]
        self.release.run("roster", "create", "--out", self.roster, *cards)
        set_deadlines(self.roster, deadlines)
        for node in self.nodes:
            shutil.copy(self.roster, node.directory / "roster.yaml")
        if not self._shared:
            self.set_own_peers()
        self.release.run(
            "client",
            "init",
            "--dir",
            self.directory / "client",
            "--node",
            self.nodes[0].http,
            "--roster",
            self.roster,
        )

    def _init(self, node, models):
        node.daemon = self.release.program("decentd")
        card = self.release.run(
            "init",
            "--dir",
            node.directory,
            "--name",
            node.name,
            "--address",
            node.address,
            "--listen",
            node.listen,
            "--http-listen",
            node.http,
        ).stdout.strip()
        edit(node.directory / "node.yaml", "http://127.0.0.1:8080/v1", models.url_of(node.index))
        return card

    def upgrade(self, *nodes):
        for node in nodes:
            assert node.process is None or node.stop() == 0, node.last_log()
            node.daemon = "decentd"
            node.start()
            node.wait_status()

    def upgrade_roster(self, refusal, releases=None):
        """Runs the commands that a refusal names. `releases`: of each operator's decentctl."""
        propose, approve = commands_of_upgrade(refusal)
        proposal = PRESENT.json(*propose, "--dir", self.nodes[0].directory)
        for node, release in zip(self.nodes, releases or [PRESENT] * len(self.nodes), strict=True):
            release.run(*approve[:-1], proposal["id"], "--dir", node.directory)
        for node in self.nodes:
            wait_until(
                lambda node=node: node.wait_status()["roster_epoch"] == proposal["epoch"],
                f"{node.name} uses the new roster",
                explain=node.last_log,
            )
        shutil.copy(self.nodes[0].directory / "roster.yaml", self.roster)

    def places(self, models):
        """The folder and the addresses in the YAML files. They differ in each run."""
        places = [str(self.directory)]
        for node in self.nodes:
            places += [
                models.url_of(node.index),
                node.address,
                node.gateway,
                node.http,
                node.metrics,
            ]
        return places


class StoredCouncil(OldCouncil):
    """The council that record_release.py saved, for the programs under test."""

    kind = "council"  # in the archive's name

    def _create(self, models, _deadlines):
        self._choose_addresses()
        with tarfile.open(PREVIOUS / f"{self.release.name}.{self.kind}.tar.xz") as archive:
            archive.extractall(self.directory)
        move_places(self.directory, self.places(models))


class StoredSettings(StoredCouncil):
    """The first n nodes of a stored council, without their databases, and with the newest roster
    version."""

    def _create(self, models, deadlines):
        super()._create(models, deadlines)
        for name in NAMES[len(self.nodes) :]:
            entry = rf"  - name: {name}\n(    .*\n)+"
            self.roster.write_text(re.sub(entry, "", self.roster.read_text()))
        set_deadlines(self.roster, deadlines)
        set_version(self.roster, 8)
        for node in self.nodes:
            shutil.copy(self.roster, node.directory / "roster.yaml")
            shutil.rmtree(node.data)
            (node.directory / "identity.binding").unlink()
