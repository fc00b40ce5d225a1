"""The recorded councils and home folders of earlier releases. Their programs are not needed."""

import csv
import json
import subprocess
import unittest

import stored_checks
import stored_home
import stored_records
import stored_reviews
import stored_work
from audits import audit, check_clean, logged_rounds, logs_with
from cluster import version_in
from exit_statuses import REFUSED, USAGE
from fake_model import ANSWER, JUDGE, FakeModel, text_of
from hook_events import decision_in, event
from http_cluster import question
from programs import wait_until
from releases import (
    PRESENT,
    WITH_ALLOWANCES,
    WITH_BUDGETS,
    WITH_CHECKS,
    WITH_GRPC,
    WITH_GUARD,
    WITH_HISTORY,
    WITH_HTTP,
    WITH_LIMITED_KEYS,
    WITH_NOTES,
    WITH_OLDER_ROSTER,
    WITH_RECEIVERS,
    WITH_REVIEWS,
    WITH_ROLES,
    WITH_UP,
    WITH_VETO,
    StoredCouncil,
    edit,
)
from up_home import THREE


class StoredReleases(unittest.TestCase):
    maxDiff = None

    def check(self, release):
        with FakeModel() as models, StoredCouncil(release, models) as council:
            PRESENT.run("db", "check", "--dir", council.nodes[1].directory)
            council.start()
            for node in council.nodes:
                saved = {
                    path.name[:64]: path.read_bytes()
                    for path in council.directory.glob(f"*.{node.name}.bundle")
                }
                self.assertGreater(len(saved), 1)
                self.assertEqual({one["id"] for one in council.rounds(node)}, set(saved))
                for round_id, proof in saved.items():
                    self.assertEqual(node.get(f"/v1/rounds/{round_id}/bundle"), (200, proof))
                self.assertCountEqual(logged_rounds(node), saved)
            council.agreed(saved)
            check_clean(audit(council, "--proofs"), len(saved), council.nodes)
            if release in WITH_OLDER_ROSTER:
                refused = PRESENT.run("ask", "Why?", *council.at(), expect=REFUSED)
                council.upgrade_roster(refused.stderr)
                self.assertEqual(version_in(council.roster), 8)
            asked = council.ask("Why?")
            self.assertEqual(asked["answer"], models.answer_of(0))
            council.agreed([asked["round_id"]])
            council.check_unharmed()

    def test_31b3fe3(self):
        self.check(WITH_GRPC)

    def test_b12bbe7(self):
        self.check(WITH_HTTP)

    def test_37bc397(self):
        self.check(WITH_UP)

    def test_4cf70f6(self):
        self.check(WITH_GUARD)

    def test_00e89cf9(self):
        self.check(WITH_HISTORY)

    def test_9af5613d(self):
        self.check(WITH_REVIEWS)

    def test_1c24edd3(self):
        self.check(WITH_BUDGETS)

    def test_b97075aa(self):
        self.check(WITH_RECEIVERS)

    def test_5bc09267(self):
        self.check(WITH_NOTES)

    def test_20fc8d66(self):
        self.check(WITH_CHECKS)

    def test_023533c3(self):
        self.check(WITH_ROLES)

    def test_89f4e6fe(self):
        self.check(WITH_LIMITED_KEYS)

    def test_ef6f9f7a(self):
        self.check(WITH_ALLOWANCES)

    def test_f75fa185(self):
        self.check(WITH_VETO)

    def test_the_home_folder_of_37bc397(self):
        self.check_home(WITH_UP)

    def test_the_home_folder_of_4cf70f6(self):
        self.check_work(*self.check_home(WITH_GUARD))

    def test_the_home_folder_of_00e89cf9(self):
        self.check_records(*self.check_home(WITH_HISTORY, OPENAI_API_KEY=""))

    def test_the_home_folder_of_9af5613d(self):
        self.check_reviews(*self.check_home(WITH_REVIEWS, OPENAI_API_KEY=""))

    def test_the_home_folder_of_1c24edd3(self):
        self.check_reviews(*self.check_home(WITH_BUDGETS, OPENAI_API_KEY=""))

    def test_the_home_folder_of_b97075aa(self):
        self.check_reviews(*self.check_home(WITH_RECEIVERS, OPENAI_API_KEY=""))

    def test_the_home_folder_of_5bc09267(self):
        self.check_reviews(*self.check_home(WITH_NOTES, OPENAI_API_KEY=""))

    def test_the_home_folder_of_20fc8d66(self):
        self.check_checks(*self.check_home(WITH_CHECKS, OPENAI_API_KEY=""))

    def test_the_home_folder_of_023533c3(self):
        self.check_checks(*self.check_home(WITH_ROLES, OPENAI_API_KEY=""))

    def test_the_home_folder_of_89f4e6fe(self):
        self.check_checks(*self.check_home(WITH_LIMITED_KEYS, OPENAI_API_KEY=""))

    def test_the_home_folder_of_ef6f9f7a(self):
        self.check_checks(*self.check_home(WITH_ALLOWANCES, OPENAI_API_KEY=""))

    def test_the_home_folder_of_f75fa185(self):
        self.check_checks(*self.check_home(WITH_VETO, OPENAI_API_KEY=""))

    def check_checks(self, home, council):
        stored = json.loads((home.path / "checks.json").read_text())
        self.check_checked_rounds(home, council, stored)
        self.check_checked_conversations(home, council, stored)
        self.check_named_model(home)
        self.check_reviews(home, council)

    def check_checked_rounds(self, home, council, stored):
        def findings(report):
            names = "outcome", "cause", "text", "sharing", "differing"
            opinions = [(one["agent"], one["score"]) for one in report["check"]["opinions"]]
            return [report["check"][name] for name in names], opinions

        witness = "--node", council["nodes"][3]["url"]
        for old in stored["check"], stored["check --answer-file"]:
            new = home.json("rounds", "show", old["round_id"], *witness)
            self.assertEqual(findings(new), findings(old))
        self.assertEqual(findings(home.json("verify", "check.bundle")), findings(stored["check"]))
        solo = home.json("rounds", "show", stored["ask solo"]["round_id"], *witness)
        self.assertEqual(solo["answer"], stored["ask solo"]["answer"])

    def check_checked_conversations(self, home, council, stored):
        writer, asked = home.servers[stored_checks.WRITER], stored_checks.QUESTION

        def follow(conversation):
            """Returns the calls of a follow-up, and the texts before it."""
            for server in home.servers:
                server.requests.clear()
            state = stored_checks.state(home, conversation)
            home.follow("Fix that.", "--wait-for-all", **state)
            calls = [call for server in home.servers for call in server.requests]
            return calls, list(map(text_of, writer.last_question["messages"][:-1]))

        solo = stored_checks.state(home, "solo")
        home.confirm("check", expect=USAGE, **solo)  # it has its findings
        calls, heard = follow("solo")
        self.assertEqual(calls, [(stored_checks.WRITER, ANSWER)])
        self.assertEqual(heard[:2], [asked, stored["ask solo"]["answer"]])
        self.assertIn(stored["check"]["check"]["opinions"][0]["reason"], heard[3])
        again = home.confirm("check", "--wait-for-all", "--json", **solo)
        self.assertEqual(json.loads(again.stdout)["check"]["asked"], 3)
        self.assertNotIn(heard[3], map(text_of, writer.last_question["messages"]))

        heard = follow("text")[1]
        self.assertEqual(heard[:2], [asked, stored_checks.TEXT])
        self.assertIn(stored["check --answer-file"]["check"]["opinions"][0]["reason"], heard[3])

        self.assertEqual(follow("proposal")[1], [asked, stored["ask --accept"]["answer"]])
        self.assertNotEqual(stored["ask --accept"]["answer"], stored["ask --merge-from"]["answer"])

        findings = stored["findings"]["choices"][0]["message"]
        given, repaired = ({"role": "assistant", "content": one} for one in ("No.", "Here."))
        history = asked, given, "Check it.", findings, "Fix that.", repaired
        request = question(*history, model="decent-check", wait_for_all=True)
        stored_work.chat(council["nodes"][0], request)
        heard = list(map(text_of, writer.last_question["messages"]))
        self.assertEqual(heard, [asked, "No.", "Fix that."])

    def check_named_model(self, home):
        """Only model.names tells which model the operator's name means."""
        folder = home.path / stored_checks.NAMED
        before = home.json("config", "check", "--dir", folder)["warnings"]
        edit(folder / "node.yaml", stored_checks.MODEL, "another")
        after = home.json("config", "check", "--dir", folder)["warnings"]
        (warning,) = (one for one in after if one not in before)
        self.assertIn("--family openai/another", warning)

    def check_reviews(self, home, council):
        stored = json.loads((home.path / "reviews.json").read_text())
        review = home.json("rounds", "show", stored["review"]["rounds"][0])
        self.assertEqual(review["answer"], stored["rounds show REVIEW"]["answer"])
        for old, new in zip(stored["review"]["findings"], review["findings"], strict=True):
            self.assertEqual((new["text"], new["level"]), (old["text"], old["level"]))

        (cancelled,) = stored["rounds ls --search"]["rounds"]
        (found,) = home.json(*stored_reviews.SEARCH)["rounds"]
        self.assertEqual((found["id"], found["cancelled"]), (cancelled["id"], True))

        home.servers[0].requests.clear()
        home.run(*stored_reviews.BATCH)
        self.assertEqual(
            home.servers[0].requests.count((0, ANSWER)), stored_home.QUESTIONS - stored_home.ASKED
        )
        self.check_records(home, council)

    def check_records(self, home, council):
        self.assertIn(stored_records.KEY, home.servers[0].last_headers["Authorization"])
        since = home.json("audit", "--since", stored_records.AUDIT, "--proofs")
        self.assertEqual(since["saved_logs_verified"], 4)

        home.servers[0].requests.clear()
        home.run(*stored_records.BATCH)
        # The judges of some releases have rejected a stored row.
        home.run(*stored_records.BATCH, "--min-confidence", "rejected")
        self.assertEqual(
            home.servers[0].requests.count((0, ANSWER)), stored_home.QUESTIONS - stored_home.ASKED
        )
        rows = csv.DictReader((home.path / "labelled.csv").read_text().splitlines())
        answered = [row["answer"].startswith("Review by") for row in rows]
        self.assertEqual(answered, [True] * stored_home.QUESTIONS)

        logged = json.loads((home.path / "records.json").read_text())["hook log"]["calls"]
        for old, new in zip(logged, home.json("hook", "log")["calls"], strict=True):
            self.assertEqual(new | old, new)
        home.run("hook", "allow", logged[-1]["id"])
        repeated = home.run("hook", text=json.dumps(event(stored_records.STOPPED)))
        self.assertIsNone(decision_in(repeated.stdout)[0])

        self.check_work(home, council)
        self.assertNotIn("And then?", json.dumps(home.servers[2].last_question), "it is not chosen")

    def check_work(self, home, council):
        work = json.loads((home.path / "work.json").read_text())
        for file in ("merged.json", "merged.bundle"):
            self.assertIn("the file leaks", home.json("verify", file)["answer"])

        held = work["held"]
        code = {"role": "user", "content": held["decent"]["approval"]["code"]}
        approval = stored_work.guarded(held["choices"][0]["message"], code)
        reply = stored_work.chat(council["nodes"][0], approval)
        (call,) = reply["choices"][0]["message"]["tool_calls"]
        self.assertEqual(json.loads(call["function"]["arguments"]), stored_work.COMMAND)

        home.follow("And then?")
        heard = home.servers[0].last_question["messages"]
        self.assertEqual(list(map(text_of, heard[::2])), [*stored_work.QUESTIONS, "And then?"])

        self.check_hook(home)
        if council["roster_epoch"] == 2:  # the upgrade has replaced the proposal's roster
            return
        for node in range(1, 5):
            folder = home.council / f"nodes/node{node}"
            home.run("roster", "approve", work["proposal"]["id"], "--dir", folder)
        show = ("roster", "show", "--roster", home.council / "nodes/roster.yaml")
        wait_until(lambda: home.json(*show)["epoch"] == 2, "the stored proposal takes effect")

    def check_hook(self, home):
        settings = home.path / stored_work.HOOK_SETTINGS
        (group,) = json.loads(settings.read_text())["hooks"]["PreToolUse"]
        for server in home.servers:
            server.merit = lambda _: 0
        done = subprocess.run(
            ["sh", "-c", group["hooks"][0]["command"]],
            input=json.dumps(event("make stored")),
            env=home.variables,
            capture_output=True,
            text=True,
            check=True,
        )
        reply = json.loads(done.stdout)["hookSpecificOutput"]
        self.assertEqual(reply["permissionDecision"], "deny")
        self.assertIn("make stored", json.dumps(home.servers[0].last_bodies[0, JUDGE]))
        home.run("hook", "uninstall")
        self.assertNotIn("decentctl", settings.read_text())

    def check_home(self, release, **variables):
        home = stored_home.restore(self, release)
        council = stored_home.start(home, **variables)
        self.assertEqual([node["model"] for node in council["nodes"]], [*THREE, None])
        stored = json.loads((home.path / "proofs.json").read_text())
        self.assertEqual(
            {node["name"]: stored_home.proof_digests(home, node) for node in council["nodes"]},
            stored,
        )

        report = home.json("audit", "--proofs")
        self.assertEqual(report["rounds"], len(set().union(*stored.values())))
        self.assertEqual(logs_with(report, "witnessed"), sorted(stored))

        receipt = home.json("verify", "reply.json")
        witness = council["nodes"][3]["url"]
        shown = home.json("rounds", "show", receipt["round_id"], "--node", witness)
        reply = json.loads((home.path / "reply.json").read_text())
        self.assertEqual(shown["answer"], reply["choices"][0]["message"]["content"])
        self.assertIn(json.dumps(stored_home.LARGE_QUESTION), json.dumps(receipt["messages"]))
        self.assertIn("image/png", json.dumps(receipt["messages"]))

        home.servers[0].requests.clear()
        self.assertEqual(home.json("evaluate", "questions.jsonl")["asked"], stored_home.QUESTIONS)
        self.assertEqual(
            home.servers[0].requests.count((0, ANSWER)), stored_home.QUESTIONS - stored_home.ASKED
        )
        return home, council

    def test_both_programs_show_the_commit(self):
        for name in ("decentd", "decentctl"):
            self.assertRegex(
                PRESENT.run("--version", name=name).stdout,
                rf"^{name} \d+\.\d+\.\d+ \(commit ([0-9a-f]{{7,}}|unknown)\)$",
            )


if __name__ == "__main__":
    unittest.main()
