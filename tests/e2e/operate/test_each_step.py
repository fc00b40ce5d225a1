"""Members come and go under load, and each node is killed in turn after each step."""

import contextlib
import itertools
import threading
import unittest

from releases import NEWEST
from shared_council import QUESTION, SharedCouncil
from test_member_changes import EVERYONE, FOUNDERS, wait_linked, wait_switched


class Load:
    """Asks one question after another at each member."""

    def __init__(self, members):
        self.answers, self.errors = 0, []
        self._locks = {member: threading.Lock() for member in members}
        self._stop = threading.Event()
        self._threads = [threading.Thread(target=self._ask, args=[one]) for one in members]

    def __enter__(self):
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self._stop.set()
        for thread in self._threads:
            thread.join()

    @contextlib.contextmanager
    def without(self, member):
        with self._locks.get(member, contextlib.nullcontext()):
            yield

    def _ask(self, member):
        while not self._stop.wait(0.3):
            with self._locks[member]:
                done = member.run("ask", QUESTION, "--timeout", "60s", expect=None)
            self.answers += done.returncode == 0
            if done.returncode != 0:
                self.errors.append(done)


class EachStep(unittest.TestCase):
    """The operators follow SETUP.md."""

    def stop_each(self, running, load):
        wait_linked(running)
        for stopped, asker in itertools.pairwise([*running, running[0]]):
            with load.without(stopped):
                stopped.kill()
                asker.run("ask", QUESTION, "--timeout", "60s")
                stopped.run("join", "--wait", 0)
                wait_linked(running)

    def follow_the_manual(self, council, joins_first=False):
        founders = alice, bob, carol, dave = council.found()
        erin, frank = council.create("erin"), council.create("frank")
        with Load([alice, bob, carol]) as load:
            proposal = alice.json("roster", "propose", "--add", erin.card)
            if joins_first:
                erin.run("join", proposal["line"], "--wait", 0)
            for member in founders:
                # After the switch, a member that has not approved counts as stopped.
                if not (joins_first and member is dave):
                    self.stop_each(founders, load)
                member.run("roster", "approve", proposal["id"])
            if not joins_first:
                self.stop_each(founders, load)
                erin.run("join", proposal["line"], "--wait", 0)
            wait_switched(founders, proposal)
            self.stop_each([*founders, erin], load)

            proposal = bob.json("roster", "propose", "--remove", "erin")
            for member in founders:
                self.stop_each([*founders, erin], load)
                member.run("roster", "approve", proposal["id"])
            wait_switched(founders, proposal)
            erin.kill()
            self.stop_each(founders, load)

            proposal = carol.json("roster", "propose", "--remove", "dave", "--add", frank.card)
            for member in alice, bob, carol:
                self.stop_each(founders, load)
                member.run("roster", "approve", proposal["id"])
            wait_switched([alice, bob, carol], proposal)
            alice.run("ask", QUESTION)  # the proposal has warned that no node may stop now
            frank.run("join", proposal["line"], "--wait", 0)
            dave.kill()
            self.stop_each([alice, bob, carol, frank], load)
        self.assertEqual(load.errors, [])
        self.assertGreater(load.answers, 30)
        print(f"{load.answers} questions were answered")

    def test_add_remove_and_replace(self):
        self.follow_the_manual(SharedCouncil(self, FOUNDERS, public=EVERYONE))

    def test_beside_the_last_release_the_newcomer_joins_first(self):
        council = SharedCouncil(self, FOUNDERS, EVERYONE, NEWEST, old=("bob", "carol", "frank"))
        self.follow_the_manual(council, joins_first=True)


if __name__ == "__main__":
    unittest.main()
