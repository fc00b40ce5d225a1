"""A change of the members keeps the tolerance that its proposal has promised."""

import time
import unittest

from exit_statuses import REFUSED
from shared_council import QUESTION, SharedCouncil, advised, follow

FOUNDERS = "alice bob carol dave"
EVERYONE = (*FOUNDERS.split(), "erin", "frank")
LONGER_THAN_A_SWITCH = 3  # seconds


def epochs(members):
    return {member.roster()["epoch"] for member in members}


def wait_linked(members):
    """Each of them reaches each other one, in each roster that both serve."""
    served = {one.name: {roster["epoch"] for roster in live_rosters(one)} for one in members}

    def is_linked(member):
        return all(
            name in roster["reached"] or name not in roster["missing"]
            for roster in live_rosters(member)
            for name in served
            if roster["state"] == "active" and roster["epoch"] == max(served[name])
        )

    for member in members:
        member.wait(lambda m=member: is_linked(m), "reaches the others")


def live_rosters(member):
    return [one for one in member.status()["rosters"] if one["state"] != "retired"]


def wait_switched(members, proposal):
    for member in members:
        member.wait(lambda m=member: m.roster()["epoch"] == proposal["epoch"], "has switched")


class Addition(unittest.TestCase):
    """All founders have approved erin, who has not joined."""

    def setUp(self):
        self.council = SharedCouncil(self, FOUNDERS, public=EVERYONE)
        self.members = self.alice, *_, self.dave = self.council.found()
        self.erin = self.council.create("erin")
        self.proposal = self.alice.json("roster", "propose", "--add", self.erin.card)
        for member in self.members:
            member.run("roster", "approve", self.proposal["id"])
        wait_linked(self.members)
        time.sleep(LONGER_THAN_A_SWITCH)

    def test_the_council_withstands_a_stop_until_the_newcomer_joins(self):
        self.assertEqual(self.proposal["warnings"], [])
        self.assertEqual(epochs(self.members), {1})
        waiting = self.alice.proposals()[self.proposal["id"]]
        self.assertEqual((waiting["awaited_members"], waiting["missing_members"]), (["erin"], []))
        self.assertRegex(self.alice.run("status").stdout, "waits for erin")
        self.dave.kill()
        self.assertEqual(self.alice.json("ask", QUESTION)["roster_epoch"], 1)
        self.erin.run("join", self.proposal["line"], "--wait", 0)
        wait_switched(self.members[:3], self.proposal)
        self.assertEqual(self.alice.json("ask", QUESTION)["roster_epoch"], 2)

    def test_retire_ends_the_wait(self):
        for member in self.members[:2]:
            follow(member, member.run("status").stdout, "roster retire")
        wait_switched(self.members, self.proposal)
        self.assertEqual(self.dave.json("ask", QUESTION)["roster_epoch"], 2)

    def test_a_later_epoch_ends_the_wait(self):
        later = self.alice.json(*advised(self.alice.run("status").stdout, "roster propose")[1:])
        for member in self.members:
            member.run("roster", "approve", later["id"])
        wait_switched(self.members, later)
        self.assertEqual(self.alice.status()["n"], 4)
        self.assertEqual(self.alice.json("ask", QUESTION)["roster_epoch"], 3)


class Replacement(unittest.TestCase):
    def test_it_warns_and_never_waits_and_the_former_member_learns_of_it(self):
        council = SharedCouncil(self, FOUNDERS, public=EVERYONE)
        *staying, dave = council.found()
        change = "--remove", "dave", "--add", council.create("erin").card
        proposal = staying[0].json("roster", "propose", *change)
        (warning,) = proposal["warnings"]
        self.assertIn("erin", warning)
        for member in staying:
            self.assertIn(warning, member.run("roster", "approve", proposal["id"]).stdout)
        wait_switched(staying, proposal)

        refusal = dave.wait(lambda: dave.proposals()[proposal["id"]]["refusal"], "is left behind")
        for choice in [], ["-m", "alice"], ["-m", "alice,bob,carol"]:
            self.assertIn(refusal, dave.run("ask", QUESTION, *choice, expect=REFUSED).stderr)
        for command in ["status"], ["status", "--details"], ["roster", "status"]:
            shown = dave.run(*command, expect=None).stdout
            self.assertIn(refusal, shown)
            self.assertNotRegex(shown, "roster approve|whether")


if __name__ == "__main__":
    unittest.main()
