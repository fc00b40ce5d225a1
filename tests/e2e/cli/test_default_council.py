"""`up` and `join` replace another default council only with the user's consent."""

import pathlib
import unittest

from fake_model import FakeModel
from http_cluster import HttpCluster
from terminal import Terminal
from up_home import Home

LOCAL = "ollama/fake-2"


class DefaultCouncil(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.team_models = cls.enterClassContext(FakeModel())
        cls.team = cls.enterClassContext(HttpCluster(cls.team_models, n=1))
        cls.team.let_clients_ask()
        cls.team.start()

    def setUp(self) -> None:
        self.home = Home(self)

    def use_team(self) -> None:
        team = "--node", self.team.nodes[0].http, "--roster", self.team.roster
        self.home.run("client", "init", *team)

    def asks_team(self) -> bool:
        self.team_models.requests.clear()
        self.home.ask()
        return bool(self.team_models.requests)

    def up_in_terminal(self, reply: str) -> int:
        """Returns the number of questions."""
        command = [self.home.decentctl, "up"]
        with Terminal(command, self.home.variables, self.home.path, columns=200) as terminal:
            shown = terminal.finish_with(reply)
        self.assertEqual(shown.status, 0, shown.text)
        return int(shown.raw.count("[y/N]"))

    def join_own_node(self, *flags: str) -> pathlib.Path:
        folder = self.home.path / "erin"
        if not folder.exists():
            card = self.home.run("init", "--dir", folder, "--name=erin", "--model", LOCAL).stdout
            flags = (card.strip(), *flags)
        self.home.run("join", "--dir", folder, "--no-start", "--yes", "--wait=0", *flags)
        return folder

    def test_up_asks_before_it_replaces_the_council_of_client_init(self) -> None:
        self.use_team()
        self.assertIn("--make-default", self.home.run("up", LOCAL, "--no-test").stderr)
        self.assertTrue(self.asks_team())
        self.assertEqual(self.up_in_terminal("n"), 1)
        self.assertTrue(self.asks_team())
        self.assertEqual(self.up_in_terminal("y"), 1)
        self.assertFalse(self.asks_team())
        self.assertEqual(self.up_in_terminal("n"), 0)
        self.assertFalse(self.asks_team())

        # The consent ends with the council that it was given for.
        self.home.run("down", "--purge", "--yes")
        self.assertTrue(self.asks_team())
        self.assertFalse(self.home.up(LOCAL, "--no-test")["default_client"])
        self.assertTrue(self.asks_team())

    def test_join_and_up_keep_each_others_council_without_a_terminal(self) -> None:
        self.assertTrue(self.home.up(LOCAL, "--no-test")["default_client"])
        link = self.home.path / ".config/decentd/local-council"
        of_up = link.resolve()
        self.join_own_node()
        self.assertEqual(link.resolve(), of_up)
        folder = self.join_own_node("--make-default")
        self.assertFalse(self.home.up()["default_client"])
        self.assertEqual(link.resolve().parent, folder)
        self.assertTrue(self.home.up("--make-default")["default_client"])
        self.use_team()
        self.assertTrue(self.asks_team())


if __name__ == "__main__":
    unittest.main()
