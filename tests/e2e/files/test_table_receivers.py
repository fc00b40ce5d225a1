"""A table that is repeated after a change of models stays with its receivers."""

import itertools
import json
import shutil
import unittest

from exit_statuses import USAGE
from fake_model import ANSWER
from labellers import Labellers
from terminal import Terminal
from up_home import Home

QUESTION = "rows.csv", "--prompt", "{text}", "--labels", "bug,other"
BATCH = "batch", *QUESTION, "--out", "out.csv"
NO_DATABASES = shutil.ignore_patterns("node?")


class TableReceivers(unittest.TestCase):
    def setUp(self):
        self.home = Home(self, models=Labellers)
        self.models = self.home.servers[0]
        self.write(2)

    def write(self, count, name="rows.csv"):
        rows = "".join(f"Row {row},bug\n" for row in range(count))
        (self.home.path / name).write_text("text,answer\n" + rows)

    def up(self, *providers):
        entries = [f"fake-{one}@{self.models.url_of(one)}" for one in providers]
        nodes = self.home.up(*entries, "--no-test")["nodes"]
        self.everybody = ",".join(node["name"] for node in nodes if node["model"])

    def check_asked(self, providers=(), rows=()):
        """Since the last check."""
        self.assertEqual(self.models.asked, {(one, row): 1 for one in providers for row in rows})
        self.models.asked.clear()

    def on_terminal(self, reply=None):
        command = [self.home.decentctl, *BATCH]
        with Terminal(command, self.home.variables, self.home.path) as terminal:
            if reply:
                terminal.reply("[y/N]", reply + "\n")
            shown = terminal.finish()
        self.assertEqual((shown.status, "[y/N]" in shown.raw), (0, bool(reply)), shown.text)
        return shown.text

    def test_a_person_is_asked_once_and_only_about_a_new_receiver(self):
        self.up(0)
        self.on_terminal()
        self.check_asked([0], [0, 1])
        self.up(0, 1)
        self.on_terminal("y")
        self.check_asked([0, 1], [0, 1])
        self.up(0, 1, 2)
        self.on_terminal("n")
        self.check_asked()
        self.write(3)
        self.assertNotIn("fake-2", self.on_terminal())
        self.assertNotIn("fake-2", self.home.run(*BATCH).stderr)
        self.check_asked([0, 1], [2])
        self.home.run(*BATCH, "--members", self.everybody)
        self.check_asked([0, 1, 2], [0, 1, 2])
        self.assertEqual(self.home.run(*BATCH).stderr.count("fake-2"), 0)
        self.check_asked()

    def test_a_script_continues_with_the_known_models_while_one_is_left(self):
        self.up(0, 1)
        self.home.run(*BATCH)
        self.check_asked([0, 1], [0, 1])
        table = (self.home.path / "out.csv").read_text()
        self.up(0, 2)
        self.write(3)
        # The state's questions also show its receivers.
        (self.home.path / "rows.csv.evaluation/receivers.json").write_text("{")
        self.assertIn("fake-2", self.home.run(*BATCH).stderr)
        self.check_asked([0], [2])
        self.assertTrue((self.home.path / "out.csv").read_text().startswith(table))
        self.up(2)
        self.assertIn(f"--members {self.everybody}", self.home.run(*BATCH, expect=USAGE).stderr)
        self.assertEqual(self.home.json(*BATCH, "--offline")["counts"]["not_asked"], 0)
        self.home.run(*BATCH, "-m", "decent", expect=USAGE)
        self.check_asked()
        self.home.run(*BATCH, "--members", self.everybody)
        self.check_asked([2], [0, 1, 2])

    def export(self, name, count, *options):
        self.write(count, name)
        return self.home.json("batch", name, *BATCH[2:], *options)

    def test_an_export_with_a_new_name_keeps_the_receivers_and_the_answers(self):
        self.up(0)
        self.export("monday.csv", 3)
        self.check_asked([0], [0, 1, 2])
        self.up(0, 1)
        shutil.rmtree(next(self.home.path.glob("**/decentd/tables")))  # as on another machine
        self.export("tuesday.csv", 3, "--limit", 1)
        self.assertEqual(self.export("tuesday.csv", 4, "--estimate")["remaining"], 1)
        self.export("tuesday.csv", 4)
        self.check_asked([0], [3])
        self.export("rows.csv", 4, "--offline")
        for day in "monday", "tuesday":
            shutil.rmtree(self.home.path / f"{day}.csv.evaluation")
        self.home.run("evaluate", *QUESTION)
        self.check_asked()
        self.export("rows.csv", 2, "--state", "again")
        self.check_asked([0], [0, 1])

    def test_an_output_keeps_its_receivers_after_the_states_are_archived(self):
        self.up(0)
        self.export("monday.csv", 1)
        self.up(0, 1)
        (archive := self.home.path / "archive").mkdir()
        for old, new in ("monday", "tuesday"), ("tuesday", "rows"):
            shutil.move(self.home.path / f"{old}.csv.evaluation", archive)
            self.models.asked.clear()
            self.export(f"{new}.csv", 2)
            self.check_asked([0], [0, 1])

    def test_a_trial_with_a_new_model_is_no_consent_for_the_table(self):
        self.up(0)
        self.home.run(*BATCH)
        self.up(0, 1)
        for command, members in ("batch", "bob"), ("evaluate", self.everybody):
            self.models.asked.clear()
            self.home.run(command, *QUESTION, "--members", members, "--limit", 1)
            self.assertIn(1, {one for one, _ in self.models.asked})
            self.models.asked.clear()
            self.assertIn("fake-1", self.home.run(*BATCH).stderr)
            self.check_asked()

    def test_a_table_names_the_models_that_its_first_trial_has_omitted(self):
        self.up(0, 1)
        self.home.run(*BATCH, "--limit", 1, "--members", "alice")
        omitted = self.home.json(*BATCH)["omitted_members"]
        self.assertEqual([one["name"] for one in omitted], ["bob"])
        self.assertIn("fake-1", self.home.run(*BATCH).stdout)
        self.assertIn("fake-1", self.home.run("evaluate", *QUESTION).stdout)
        self.on_terminal("n")
        self.assertEqual(self.home.json(*BATCH)["omitted_members"], [])
        self.check_asked([0], [0, 1])

    def test_the_folder_of_a_second_council_is_a_choice_for_one_run(self):
        self.up(0)
        self.home.run("evaluate", *QUESTION)
        self.check_asked([0], [0, 1])
        self.home.run("down")
        second = "--dir", "second"
        self.addCleanup(self.home.run, "down", *second)
        self.home.up(f"fake-1@{self.models.url_of(1)}", "--no-test", "--make-default", *second)
        self.home.run("evaluate", *QUESTION, *second)
        self.check_asked([1], [0, 1])
        self.home.run("evaluate", *QUESTION, expect=USAGE)
        self.home.up("--add", f"fake-2@{self.models.url_of(2)}", "--no-test", *second)
        self.write(3)
        self.home.run("evaluate", *QUESTION, *second)
        self.check_asked([1], [2])
        # Release 0.7 has stored no folders.
        record = self.home.path / "rows.csv.evaluation/receivers.json"
        stored = json.loads(record.read_text())
        record.write_text(json.dumps({name: stored[name] for name in ("members", "chosen")}))
        self.home.run("evaluate", *QUESTION, *second, expect=USAGE)

    def test_a_council_in_another_folder_is_no_choice_of_its_new_models(self):
        home = self.home
        self.up(0)
        home.run(*BATCH)
        self.check_asked([0], [0, 1])
        record = home.path / "rows.csv.evaluation/receivers.json"
        present = json.loads(record.read_text())
        of_08 = {name: present[name] for name in present.keys() - {"keys", "has_all_keys"}}
        added = home.up("--add", f"fake-1@{self.models.url_of(1)}", "--no-test")
        nodes = "--node", added["nodes"][0]["url"], "--roster", home.council / "nodes/roster.yaml"
        home.run("client", "init", "--dir", "client", *nodes)
        shutil.copytree(home.council / "nodes", home.path / "copy/nodes", ignore=NO_DATABASES)
        (home.path / "link").symlink_to(home.council)
        places = [("--config", "client/client.yaml"), ("--dir", "copy"), ("--dir", "link")]
        for row, (state, place) in enumerate(itertools.product((present, of_08), places), 2):
            record.write_text(json.dumps(state))
            self.write(row + 1)
            self.assertIn("fake-1", home.run(*BATCH, *place).stderr)
            self.assertEqual({one for one, _ in self.models.asked}, {0}, place)
            self.models.asked.clear()

    def test_a_further_client_pays_for_no_row_of_an_earlier_roster(self):
        """One node has signed the first proofs, so a client needs their roster to trust them."""
        home = self.home
        url = home.up(f"fake-0@{self.models.url_of(0)}", "--no-test")["nodes"][0]["url"]
        council = "--node", url, "--roster", home.council / "nodes/roster.yaml"
        home.run("client", "init", "--dir", "early", *council)
        home.run(*BATCH, "--dir", "early")
        self.check_asked([0], [0, 1])
        # With an open round, the node does not retire this roster during the change.
        self.models.hold(0, ANSWER)
        home.run("ask", "Row 9", "--detach")
        self.up(0, 1, 2)
        self.models.release()
        home.run("client", "init", "--dir", "late", *council)
        for row, client in enumerate(("early", "late"), 2):
            self.write(row + 1)
            self.assertEqual(home.json(*BATCH, "--dir", client, "--estimate")["remaining"], 1)
            home.run(*BATCH, "--dir", client)

    def test_no_row_is_paid_again_after_filtered_exports(self):
        self.up(0)
        for day, count in ("monday", 4), ("tuesday", 2), ("wednesday", 1):
            self.export(f"{day}.csv", count)
        self.write(4)
        self.assertIn("Cost: $0\n", self.home.run(*BATCH).stdout)
        self.check_asked([0], range(4))

    def test_a_trial_in_another_state_displaces_no_answer_of_more_models(self):
        self.up(0, 1, 2)
        self.home.run(*BATCH)
        table = (self.home.path / "out.csv").read_text()
        self.up(0, 1)
        self.home.run(*BATCH, "--state", "trial", "--limit", 1)
        self.home.run(*BATCH)
        self.assertEqual((self.home.path / "out.csv").read_text(), table)

    def test_rows_of_several_lines_are_named_once_for_each_version_of_a_file(self):
        self.up(0)
        for command, text in (
            (BATCH, 'text,note\n"Row 0\nRow 1"\nRow 2,a\n'),
            (BATCH, 'text,note\n"Row 0\nRow 1",a\nRow 2\n'),
            (("evaluate", *QUESTION), 'text,answer,note\n"Row 3,bug\nRow 4",bug\n'),
        ):
            (self.home.path / "rows.csv").write_text(text)
            self.assertRegex(self.home.run(*command).stderr, "lines 2 to 3")
            self.assertNotIn("lines 2 to 3", self.home.run(*command).stderr)

    def test_a_script_learns_of_the_copy_of_an_unknown_output(self):
        self.up(0)
        edited = self.home.run("batch", *QUESTION).stdout.replace("bug", "other")
        (self.home.path / "out.csv").write_text(edited)
        done = self.home.run(*BATCH, "--json")
        copy = json.loads(done.stdout)["backup"]
        self.assertIn(copy, done.stderr)
        self.assertEqual((self.home.path / copy).read_text(), edited)

    def test_a_table_keeps_its_own_receivers_if_another_one_shares_its_output(self):
        self.up(0, 1)
        self.export("private.csv", 1, "--members", "alice")
        self.export("public.csv", 1, "--members", self.everybody)
        self.models.asked.clear()
        self.export("private.csv", 2)
        self.export("next.csv", 3)
        self.check_asked([0], [1, 2])

    def test_evaluate_reports_only_the_members_and_durations_that_it_has_measured(self):
        self.up(0, 1)
        self.home.run(*BATCH)
        self.up(0, 1, 2)
        self.write(3)
        report = self.home.json("evaluate", *QUESTION)
        for table in "members", "judges", "without", "faulty", "faulty_plurality":
            with self.subTest(table):
                self.assertEqual([one["name"] for one in report[table]], ["alice", "bob"])
        self.assertIn("untimed_rounds", [one["code"] for one in report["findings"]])

    def test_evaluate_names_the_models_that_it_leaves_out(self):
        self.up(0, 1)
        before = self.home.json("evaluate", *QUESTION)
        self.home.run("evaluate", "--sample", "--limit", 1)
        self.check_asked([0, 1], [0, 1])
        self.up(0, 1, 2)
        after = self.home.json("evaluate", *QUESTION)
        self.check_asked()
        self.assertEqual(after["members"], before["members"])
        left_out = [one["subject"] for one in after["findings"] if one["code"] == "left_out"]
        self.assertEqual(left_out, self.everybody.split(",")[2:])
        sample = self.home.json("evaluate", "--sample", "--limit", 1)
        self.assertEqual(len(sample["members"]), 3, "the built-in questions are public")
        self.assertNotIn("left_out", json.dumps(sample["findings"]))


if __name__ == "__main__":
    unittest.main()
