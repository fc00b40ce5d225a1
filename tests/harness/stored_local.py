"""A shared council since f75fa185, in which alice has asked her own model, and then all members."""

import json

from http_cluster import HttpClient
from releases import StoredCouncil

SECRET, REPLY, PUBLIC = "diagnosis-Xq7", "therapy-Zk4", "capital-Wm2"
SOLO = "decent-solo:alice"


class StoredLocal(StoredCouncil):
    kind = "local"

    def outputs(self):
        return json.loads((self.directory / "local.json").read_text())


def leave(council, models):
    """REQUIRES: the council runs, and its nodes have several operators."""
    models.answer_with(0, REPLY)
    solo = "ask", SECRET, "-m", "alice", "--save", council.directory / "local.bundle"
    asked = council.release.json(*solo, *council.at())
    body = {"model": SOLO, "input": SECRET}
    status, _, response = HttpClient(council.nodes[0]).call("POST", "/v1/responses", body)
    assert status == 200, response
    assert asked["local"], asked
    assert response["decent"]["local"], response
    models.reset()
    public = council.release.json("ask", PUBLIC, *council.at())
    council.agreed([public["round_id"]])
    outputs = {"ask": asked, "response": response, "public": public}
    (council.directory / "local.json").write_text(json.dumps(outputs))
