"""`decentctl members` and GET /v1/members with real nodes."""

import re
import unittest
from functools import partial
from urllib.parse import quote

import members_planted as planted
import stored_home
from fake_model import FakeModel
from http_cluster import KEY, HttpClient, authorized
from programs import decentctl, decentctl_json, wait_until
from releases import RELEASES, WITH_UP, StoredCouncil
from tallies import counted, record
from up_home import THREE

COLUMNS = ("rounds", "won", "alone", "overruled", "objected", "missing", "changed")


def table(reply):
    return {
        (row["member"], row["model"]): [row[column] for column in COLUMNS] for row in reply["data"]
    }


class Members(unittest.TestCase):
    maxDiff = None

    def test_planted_members_across_a_crash(self):
        models = self.enterContext(planted.Planted())
        cluster = self.enterContext(planted.council(models))
        alice, bob, *_, erin = cluster.nodes
        cluster.require_keys(bob, {KEY: ""})
        cluster.start()
        self.assertEqual(decentctl_json("members", *cluster.at())["data"], [])
        self.assertEqual(HttpClient(bob).call("GET", "/v1/members")[0], 401)
        self.assertEqual(HttpClient(bob).call("GET", "/v1/rounds?search=first")[0], 401)
        self.assertEqual(HttpClient(bob).call("GET", "/v1/members", **authorized(KEY))[0], 200)

        planted.ask(cluster, "First?")
        planted.ask(cluster, "Second?")
        before = record(alice)
        alice.kill()
        cluster.start([alice])
        self.assertEqual(record(alice), before)

        hostile = "new\u202e" + "W" * 200
        models.names[planted.WRONG] = hostile
        planted.ask(cluster, "Third?")
        reply = counted(lambda: decentctl_json("members", *cluster.at()))
        renamed = next(row for row in reply["data"] if row["member"] == "dave" and row["current"])
        self.assertTrue(renamed["model"].startswith("new"))
        self.assertEqual(
            table(reply),
            {
                ("alice", "fake-0"): [3, 3, 0, 0, 0, 0, 0],
                ("bob", "fake-1"): [3, 3, 0, 0, 0, 0, 0],
                ("carol", "fake-2"): [3, 3, 0, 0, 3, 0, 0],
                ("dave", "fake-3"): [2, 0, 2, 2, 0, 0, 0],
                ("dave", renamed["model"]): [1, 0, 1, 1, 0, 0, 0],
                ("erin", None): [3, 0, 0, 0, 0, 3, 0],
            },
        )
        self.assertGreater(reply["data"][0]["prompt_tokens"], 0)

        text = decentctl("members", "--details", *cluster.at()).stdout
        self.assertNotIn("\u202e", text)
        shares = re.sub(r" of \d+", "", text)
        self.assertRegex(shares, r"(?m)^fake-2 \(carol\) +100% +0% +0% +100% +0% +0 +18.0 +0$")
        self.assertIn(reply["caution"], " ".join(text.split()))

        # A node counts a round that it has fetched from its peers.
        erin.kill()
        missed = cluster.ask("Fourth?")["round_id"]
        cluster.start([erin])
        cluster.wait_decided(missed)
        self.assertEqual(record(erin)["rounds"], 4)
        self.assertEqual(table(record(erin)), table(record(alice)))

    def test_the_rounds_of_earlier_releases_count_and_are_found(self):
        for release in RELEASES:
            with (
                self.subTest(release.name),
                FakeModel() as models,
                StoredCouncil(release, models) as council,
            ):
                node = council.nodes[0]
                node.start()
                reply, rounds = record(node), council.rounds(node)
                self.assertEqual((reply["rounds"], reply["unreadable"]), (len(rounds), 0))
                self.assertEqual(reply["failed"], sum(one["status"] == "failed" for one in rounds))
                reports = [node.read(f"/v1/rounds/{one['id']}")["decent"] for one in rounds]
                agents = [agent for report in reports for agent in report["agents"]]
                self.assertEqual(
                    sum(row["prompt_tokens"] for row in reply["data"]),
                    sum(
                        (agent[part] or {}).get("prompt_tokens") or 0
                        for agent in agents
                        for part in ("answer", "sheet")
                    ),
                )
                self.assertGreater(sum(row["won"] for row in reply["data"]), 0)
                words = quote(rounds[-1]["question"][:40].upper())
                found = counted(partial(node.read, f"/v1/rounds?limit=100&search={words}"))
                self.assertIn(rounds[-1]["id"], [one["id"] for one in found["data"]])

    def test_it_needs_no_arguments_after_up_and_spans_a_change_of_the_roster(self):
        home = stored_home.restore(self, WITH_UP)
        home.json("up")
        before = counted(lambda: home.json("members"))
        self.assertGreater(before["rounds"], 0)
        home.ask()
        wait_until(
            lambda: home.json("members")["rounds"] == before["rounds"] + 1, "the round is counted"
        )
        rows = home.json("members")["data"]
        self.assertEqual(len({row["member"] for row in rows if row["current"]}), len(THREE))


if __name__ == "__main__":
    unittest.main()
