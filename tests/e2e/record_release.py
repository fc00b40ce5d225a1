"""Writes a release's interface and a small council to tests/previous:

tests/previous/build && python3 tests/e2e/record_release.py COMMIT
"""

import json
import sys
import tarfile

from fake_model import FakeModel
from interface import interface
from releases import PREVIOUS, RELEASES, OldCouncil


def without_logs(member):
    name = member.name.rpartition("/")[2]
    member.uid = member.gid = 0
    member.uname = member.gname = ""
    return None if name == "daemon.log" or name.startswith("LOG") else member


def record(release):
    with FakeModel() as models, OldCouncil(release, models) as council:
        council.start()
        lines = interface(release, council, models)
        lines -= {line.partition(" = ")[0] for line in lines if " = " in line}
        (PREVIOUS / f"{release.name}.interface.txt").write_text("\n".join(sorted(lines)) + "\n")
        for one in council.rounds(council.nodes[0]):
            for node in council.nodes:
                council.export(one["id"], node)
        council.nodes[0].kill()
        for node in council.nodes[1:]:
            node.stop()
        (council.directory / "places.json").write_text(json.dumps(council.places(models)))
        with tarfile.open(PREVIOUS / f"{release.name}.council.tar.xz", "w:xz") as archive:
            archive.add(council.directory, ".", filter=without_logs)


if __name__ == "__main__":
    record({release.name: release for release in RELEASES}[sys.argv[1]])
