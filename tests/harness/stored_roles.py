"""The home folder of an operator since 023533c3.

Its council has two workers and one evaluator under the paper's rule, and a round whose cost is
only partly known. The folder also has the volume of Compose's second node, with `council.keys`.
"""

import shutil

import stored_volumes
from fake_model import ANSWER
from releases import PREVIOUS
from stored_team import MODELS

QUESTION = "Who judges?"
COUNCIL_API_KEY = "the key in the file .env"
VOLUME = "volume"


def archive_of(release):
    return PREVIOUS / f"{release.name}.roles.tar.xz"


def _leave_volume(home):
    root = home.path / "root"
    stored_volumes.set_up(home, root, MODELS[:1], COUNCIL_API_KEY=COUNCIL_API_KEY)
    (root / "nodes/node2").rename(home.path / VOLUME)
    shutil.rmtree(root)


def usage(home):
    """The cost and the estimated cost of each asking member, on all days."""
    rows = home.json("usage", "--since", "1970-01-02")["members"]
    return [[row["cost_usd"], row["estimated"]["cost_usd"]] for row in rows]


def leave(home):
    """Starts the council, and returns the outputs of the commands."""
    _leave_volume(home)
    outputs = {"up": home.up(*MODELS[:2], "--evaluator", MODELS[2], "--rule", "geometric_median")}
    home.servers[0].fail_once(0, ANSWER, None)
    outputs["ask"] = asked = home.json("ask", QUESTION, "--wait-for-all")
    assert asked["cost_usd"] > 0, asked
    assert not asked["cost_known"], asked
    return outputs | {"usage": usage(home)}
