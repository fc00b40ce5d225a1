"""The paper's Figure 8 with real daemons: eight honest members and five witnesses withstand six
members that lie, inflate scores, fork and stop."""

import json
import shutil
import unittest
from unittest import mock

from cluster import Cluster, set_deadlines, set_models
from fake_model import FakeModel, noisy, verdict
from programs import decentctl, wait_until

HONEST, FAULTY, WITNESSES = range(8), range(8, 14), range(14, 19)
NAMES = [f"node{index:02}" for index in range(WITNESSES.stop)]
RIGHT, LIE = "1648", "1658"
YEARS = [RIGHT] * 6 + ["1635", "1618"] + [LIE] * len(FAULTY)  # two honest members err


def year_in(text):
    return next(year for year in YEARS if year in text)


class Colluding(FakeModel):
    """Honest judges are noisy, and prefer their own answer. Faulty ones give points only to the
    lie, and claim that all other answers differ."""

    def answer_of(self, node):
        return f"Member {node} says {YEARS[node]}."

    def verdict_of(self, node, schema, prompt):
        if node in FAULTY:
            return verdict(
                schema, prompt, lambda text: 20 * (LIE in text), lambda t: LIE if LIE in t else t
            )

        def points(text):
            return noisy(17 if RIGHT in text else 6, text == self.answer_of(node), node, text)

        return verdict(schema, prompt, points, year_in)


class Joined(Cluster):
    """Founded from cards with `decentctl join`. `without_witnesses`: its text for the members
    alone. `missing`: the witnesses that it misses, as the council grows."""

    def _create(self, models, deadlines):
        cards = []
        for node in self.nodes:
            is_witness = node.index in WITNESSES
            init = ["init", "--dir", node.directory, "--name", node.name, "--address", node.address]
            init += ["--listen", node.listen, "--http-listen", node.http_listen]
            cards.append(decentctl(*init, *["--witness"] * is_witness).stdout.strip())
            if not is_witness:
                url = models.url_of(node.index)
                lines = ["backend: openai", f"url: {url}", f"model: fake-{node.index}"]
                set_models(node.directory / "node.yaml", lines)
        first = self.nodes[0].directory
        join = ["join", "--dir", first, "--no-start", "--yes"]
        self.without_witnesses = decentctl(*join, *cards[: WITNESSES[0]]).stdout
        self.missing = [
            json.loads(decentctl(*join, "--json", *cards[:count]).stdout)["missing_witnesses"]
            for count in (2, 3, 4, 5, 14, 18, 19)
        ]
        shutil.copy(first / "roster.yaml", self.roster)
        set_deadlines(self.roster, deadlines)
        for node in self.nodes:
            shutil.copy(self.roster, node.directory / "roster.yaml")
        client = ["--dir", self.directory / "client", "--node", self.nodes[0].http]
        decentctl("client", "init", *client, "--roster", self.roster)


@mock.patch("cluster.NAMES", NAMES)
@mock.patch("node.NAMES", NAMES)
class Figure8(unittest.TestCase):
    def test_eight_members_and_five_witnesses_withstand_six(self):
        with Colluding() as models, Joined(models, n=WITNESSES.stop) as cluster:
            self.assertRegex(cluster.without_witnesses, r"5 more witnesses\D+6 ")
            self.assertEqual(cluster.missing, [0, 1, 0, 2, 5, 1, 0])
            faulty = [cluster.nodes[index] for index in FAULTY]
            others = [node for node in cluster.nodes if node not in faulty]

            def ask(*options):
                # The paper's claim is about the winner. Six colluders and the objection of one
                # noisy judge can have it withheld.
                options += "--min-confidence", "rejected"
                asked = cluster.ask("When did the Thirty Years' War end?", options=options)
                self.assertIn(RIGHT, asked["answer"])
                cluster.agreed([asked["round_id"]], others)
                return asked

            # Forked messages get no certificate, so the scores do most harm without a fork.
            cluster.start()
            asked = ask("--wait-for-all")
            self.assertEqual(asked["sheets"]["received"], len(HONEST) + len(FAULTY))

            for node in faulty:
                node.kill()
            cluster.wait_reachable(len(others), others)
            ask()

            for node in faulty:
                node.daemon, node.daemon_arguments = "decentd-drill", ["--attack", "fork"]
            cluster.start(faulty)
            ask()

            def accused():
                return {one["author_index"] for node in others for one in cluster.evidence(node)}

            wait_until(lambda: accused() >= set(FAULTY), "evidence against each faulty member")
            self.assertEqual(accused(), set(FAULTY))


if __name__ == "__main__":
    unittest.main()
