"""decentctl down --purge."""

import re
import unittest

import stored_home
from exit_statuses import CONFIGURATION, ERROR, USAGE
from hook_events import decision_in, event
from operators import Member
from releases import WITH_REVIEWS
from terminal import Terminal
from up_home import Home


def files_with(home, text):
    return [one for one in home.path.rglob("*") if one.is_file() and text in one.read_bytes()]


class Purge(unittest.TestCase):
    def test_only_this_council_is_deleted_after_a_question(self):
        home = Home(self)
        self.addCleanup(home.run, "down", "--dir", "other")
        home.up("scripted", "--dir", "other")
        home.run("ask", "Another council?")
        self.assertIn("conversations/", home.run("down", "--dir", "other").stdout)
        others = files_with(home, b"Another council")
        systemctl = home.path / "systemctl"
        systemctl.write_text('#!/bin/sh\necho "$2" >> "$HOME/calls"\n')
        systemctl.chmod(0o755)
        home.variables["PATH"] = f"{home.path}:{home.variables['PATH']}"
        home.up("scripted", "--autostart", "--make-default")
        home.run("ask", "My diagnosis?")
        home.run("hook", "install")
        home.run("keys", "set", "openai", text="secret-stored")
        mine = [home.council / name for name in ("settings", "logs/a.log", "nodes/node1/notes")]
        for file in mine:
            file.write_text("mine")
        (home.council / "nodes/node9").symlink_to(home.path / "other/nodes/node1")

        home.run("down", "--purge", expect=ERROR)
        home.run("down", "--purge", "--yes", "--dir", ".", expect=CONFIGURATION)
        for reply, status in ("n", ERROR), ("y", 0):
            self.assertTrue(home.daemons() and files_with(home, b"diagnosis"))
            with Terminal([home.decentctl, "down", "--purge"], home.variables, home.path) as shell:
                shell.reply("[y/N]", reply + "\n")
                shown = shell.finish()
            self.assertEqual(shown.status, status, shown.text)
        for named in "hook uninstall", "keys remove openai", "node1/notes":
            self.assertIn(named, shown.raw)
        self.assertEqual((home.daemons(), files_with(home, b"diagnosis")), (set(), []))
        left = [one for one in home.council.rglob("*") if one.is_file()]
        self.assertCountEqual(left, [*mine, home.council / "nodes/names"])
        self.assertCountEqual(files_with(home, b"Another council"), others)
        self.assertIn("disable", (home.path / "calls").read_text())
        self.assertEqual(list(home.path.rglob("*.service")), [])
        self.assertTrue(files_with(home, b"secret-stored"))
        self.assertEqual(home.up("scripted")["roster_epoch"], 1)

    def test_old_names_do_not_reach_the_server_of_the_next_council(self):
        home = Home(self)
        local, hosted, _ = home.servers
        home.up(f"llama@{local.url_of(0)}", "--no-test")
        home.run("hook", "install")
        home.run("down", "--purge", "--yes")
        home.up(f"llama@{hosted.url_of(0)}", "--no-test")
        reply = home.run_hook(event())
        home.run("ask", "Private?", "--members", "llama", expect=USAGE)
        self.assertEqual((hosted.requests, decision_in(reply)[0]), ([], "ask"))
        home.ask()

    def test_down_names_each_folder_with_the_text_of_a_table(self):
        home = Home(self)
        home.up("scripted")
        table = home.path / "rows.csv"
        table.write_text("text\nMy diagnosis\n")
        for state in [], ["--state", "elsewhere"]:
            home.run("batch", table.name, "--prompt", "{text}", *state)
        table.unlink()
        named = re.findall(r"'(/.*)'", home.run("down").stdout)
        for file in files_with(home, b"diagnosis"):
            self.assertTrue(any(map(file.is_relative_to, named)), (file, named))

    def test_a_member_of_a_shared_council_keeps_its_key(self):
        member = Member(self, "alice").init("--witness")
        done = member.run("down", "--purge", "--yes", "--dir", ".", expect=CONFIGURATION)
        self.assertIn("--remove", done.stderr)
        self.assertTrue((member.home / "identity.key").exists())

    def test_only_the_names_of_an_earlier_release_remain(self):
        home = stored_home.restore(self, WITH_REVIEWS)
        listed = home.run("down", "--purge", "--yes").stdout
        left = [one.name for one in home.council.rglob("*")]
        self.assertCountEqual(left, ["nodes", "names", "roster.hooks"], listed)
        self.assertEqual(list(home.path.glob(".local/state/decentd/conversations/*")), [])


if __name__ == "__main__":
    unittest.main()
