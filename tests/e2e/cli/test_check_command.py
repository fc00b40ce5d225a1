"""`decentctl check`: its screen, the consent, the follow-up, and each reader of a round."""

import json
import re
import shlex
import types
import unittest

from cluster import Cluster
from exit_statuses import ERROR, FAILED, FINDINGS, INCOMPLETE, LOW_CONFIDENCE, NOT_FOUND, OK, USAGE
from fake_model import ANSWER, JUDGE, NOTES, FakeModel, shown_answers, text_of
from http_client import get
from office_files import docx, paragraph
from picture_files import png
from programs import decentctl, decentctl_json
from ranking_models import RankingModels, rank_only
from tallies import counted
from terminal import Terminal
from up_home import Home

QUESTION, WRONG, RIGHT = "What is the dose?", "Take 0.5 mg daily.", "Take 5 mg daily."
MODELS = ["llama", "gpt", "qwen"]
FOREIGN_WORDS = r"(?i)\bwin|\bwon\b|\blost\b|merge|second pass|first round|Reply to the message"
PICTURE = png()


class Doctors(FakeModel):
    """`texts`: the members' answers, each with its member's number. `points`: by the dose."""

    def reset(self):
        super().reset()
        self.reported_model = MODELS.__getitem__
        self.texts, self.points = [RIGHT] * 3, {"0.5": 4, "5": 18, "": 18}
        self.reason = "Says {} mg. " + "The leaflet gives another dose for adults. " * 3

    def answer_to(self, node, request):
        if "tools" in request:
            return super().answer_to(node, request)
        return {"role": "assistant", "content": f"{self.texts[node]} Doctor {node}."}

    def verdict_of(self, node, schema, prompt):
        reply = {}
        for label, text in shown_answers(prompt).items():
            if label in schema["properties"]:
                dose = "".join(re.findall(r"([\d.]+) mg", text)[:1])
                reply[label + NOTES] = [self.reason.format(dose), dose]
                reply[label] = [self.points[dose]] * schema["properties"][label]["minItems"]
        return reply


class Clinic(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        owner = types.SimpleNamespace(
            addCleanup=cls.addClassCleanup, enterContext=cls.enterClassContext
        )
        cls.home = Home(owner, models=Doctors)
        cls.models = cls.home.servers[0]
        names = [f"{name}@{cls.models.url_of(i)}" for i, name in enumerate(MODELS)]
        cls.url = cls.home.up(*names, "--no-test")["base_url"]

    def setUp(self):
        self.models.reset()

    def terminal(self, *words):
        command = [self.home.decentctl, *words]
        return self.enterContext(Terminal(command, self.home.variables, self.home.path, rows=24))

    def begin(self, text=WRONG, *options):
        """One member gives this answer, and later the right one. Returns its id."""
        self.models.texts = [text, RIGHT, RIGHT]
        report = self.home.json("ask", "-m", "llama", QUESTION, *options)
        self.models.texts = [RIGHT] * 3
        self.models.requests.clear()
        return report["round_id"]

    def check(self, *options, expect=OK):
        return self.home.run("check", *options, expect=expect)

    def agree(self, *words):
        """A person runs the command in a new terminal, and agrees to each question."""
        return self.terminal(*words).finish_with("y")

    def check_file(self, text, *options, expect=OK):
        (self.home.path / "answer.txt").write_text(text)
        return self.check(QUESTION, "--answer-file", "answer.txt", *options, expect=expect)

    def follow(self, *options, question="fix that", run=None):
        """Returns the calls of a follow-up, and the texts that its members receive."""
        self.models.requests.clear()
        (run or self.home.run)("ask", question, *(options or ["-c", "-m", "llama"]))
        messages = self.models.last_question["messages"]
        return sorted(self.models.requests), list(map(text_of, messages))

    def assert_no_call(self, *words, expect):
        self.models.requests.clear()
        done = self.home.run(*words, expect=expect)
        self.assertEqual((self.models.requests, done.stdout), ([], ""))

    def test_a_person_checks_an_answer_and_has_it_repaired(self):
        self.models.texts[0] = WRONG
        self.models.requests.clear()
        answered = self.terminal("ask", "-m", "llama", QUESTION).finish()
        self.assertRegex(answered.lines[-1], "decentctl check$")
        self.assertEqual(self.models.requests, [(0, ANSWER)])
        self.models.texts[0] = RIGHT
        for reply, status in ("n", ERROR), ("y", OK):
            self.assertEqual(len(self.models.requests), 1)
            checking = self.terminal("check")
            checking.reply("[y/N]", reply + "\n")
            shown = checking.finish()
            self.assertEqual(shown.status, status, shown.text)
            self.assertRegex(shown.raw.partition("[y/N]")[0], r"(?s)gpt.*qwen")
        self.assertRegex(shown.text, r"(?m)^\S\S contradicted · 3 of 3")
        self.assertIn('ask -c -m llama "fix that"', shown.text)
        self.assertEqual(len(re.findall(r"(?m)^!  \w+, 4/20: Says 0.5", shown.text)), 2)
        self.assertIn("1 more judge objects", shown.text)
        self.assertLess(len(shown.lines), 24, shown.text)
        self.assertLess(max(map(len, shown.lines)), 80, shown.text)
        for node in range(3):
            self.assertNotIn("0.5", json.dumps(self.models.last_bodies[node, ANSWER]["messages"]))
        offered = re.search(r"decentctl (explain \w+ --answer \d)", shown.text)[1]
        self.assertIn(RIGHT, self.home.run(*offered.split()).stdout)

        self.assertEqual(self.terminal("check").finish().status, USAGE)
        calls, texts = self.follow(run=self.home.confirm)
        self.assertEqual(calls, [(0, ANSWER)])
        self.assertEqual((texts[:2], texts[4:]), ([QUESTION, f"{WRONG} Doctor 0."], ["fix that"]))
        self.assertIn("The leaflet gives another dose", texts[3])

        again = self.agree("check")
        self.assertRegex(again.text, r"(?m)^\S\S confirmed")
        self.assertNotIn("leaflet", json.dumps(self.models.last_bodies[1, ANSWER]))
        calls, texts = self.follow(run=self.home.confirm)
        self.assertEqual((calls, sum("leaflet" in one for one in texts)), ([(0, ANSWER)], 2))
        self.assertEqual(self.follow(run=self.home.confirm)[0], [(0, ANSWER)])

    def test_consent_covers_one_conversation_and_the_named_models(self):
        self.begin()
        self.assert_no_call("check", expect=ERROR)
        self.assertEqual(self.terminal("check", "--json").finish_with("n").status, ERROR)
        self.check("--estimate")
        self.assertEqual(self.models.requests, [])
        self.agree("check", "--members", "llama,gpt")
        self.assertEqual({node for node, _ in self.models.requests}, {0, 1})
        self.follow()
        self.assertEqual(re.findall("gpt|qwen", self.check(expect=ERROR).stderr), ["qwen"])
        self.begin()  # equal texts, but a new conversation
        self.follow()
        self.assert_no_call("check", expect=ERROR)

    def test_an_older_answer_is_checked_by_its_id(self):
        self.models.texts[0] = WRONG
        first = self.home.json("ask", "-m", "llama", QUESTION)["round_id"]
        self.follow(question="Write the letter.")
        self.assert_no_call("check", first[:8], expect=ERROR)
        for word in "last", "", "Why?":
            self.assert_no_call("check", word, "-m", "decent", expect=USAGE)
        checking = self.terminal("check", first[:8])
        checking.reply("[y/N]", "y\n")
        self.assertRegex(checking.finish().text, "(?s)contradicted.*fix that")
        self.assertNotIn("letter", json.dumps(self.models.last_bodies[1, ANSWER]))
        self.assert_no_call("check", first[:8], expect=USAGE)  # it is already checked
        self.assert_no_call("check", expect=ERROR)  # the consent does not cover the letter
        calls, texts = self.follow()
        self.assertEqual(({node for node, _ in calls}, len(texts)), ({0}, 7))
        self.assertEqual(texts[2], "Write the letter.")
        self.assertIn(QUESTION, texts[4])
        self.assertIn("The leaflet gives another dose", texts[5])

        self.home.run("ask", "-m", "gpt", "Another topic?")
        self.assertNotIn("fix that", self.check(first, "-m", "decent").stdout)
        self.assertEqual(len(self.follow("-c", "-m", "gpt")[1]), 3)

        rows = counted(lambda: self.home.json("members"))["data"]
        self.assertGreaterEqual(rows[0]["check_answers"] - rows[0]["check_won"], 2)
        table = self.terminal("members", "--details").finish().text
        self.assertRegex(table, rf"(?s)check won.*% of {rows[0]['check_answers']}\b")

    def test_a_person_confirms_the_model_of_a_word(self):
        self.assert_no_call("ask", "-m", "lam", QUESTION, expect=USAGE)
        for flag, word, reply, status in ("-m", "lam", "n", USAGE), ("--members", "LAM", "y", OK):
            asking = self.terminal("ask", flag, word, QUESTION)
            asking.reply("llama (alice)? [y/N]", reply + "\n")
            self.assertEqual(asking.finish().status, status)
        self.assertEqual(self.models.requests, [(0, ANSWER)])

    def test_a_failed_question_leaves_no_earlier_answer_to_check(self):
        self.home.run("ask", QUESTION)
        for node in range(3):
            self.models.fail(node, ANSWER)
        self.home.run("ask", "Public?", expect=FAILED)
        self.models.recover()
        self.assert_no_call("check", "-q", "--fail-on", "unconfirmed", expect=NOT_FOUND)

    def test_a_failed_question_leaves_no_earlier_id_to_check(self):
        file = self.home.path / "id"
        self.begin(RIGHT, "--id-file", "id")
        earlier = file.read_text()
        failing = "ask", "--file", "missing.txt", "--id-file", "id"
        self.home.run(*failing, "--continue-from", earlier[:8], expect=USAGE)
        self.assertEqual(file.read_text(), earlier)
        self.home.run(*failing, expect=USAGE)
        self.assertEqual(file.read_text(), "")
        file.write_text("notes")
        self.home.run(*failing, expect=USAGE)
        self.assertEqual(file.read_text(), "notes")

    def test_a_script_checks_no_conversation_that_a_person_has_had_meanwhile(self):
        gate = "check", "-q", "-m", "decent"
        for flags in [], ["--detach"]:
            own = self.home.json("ask", "-m", "llama", "Public?")["round_id"]
            self.models.requests.clear()
            self.terminal("ask", "-m", "llama", "Private?", *flags).finish()
            self.home.run(*gate, expect=ERROR)
            self.assertLessEqual({node for node, _ in self.models.requests}, {0})
        self.home.run(*gate, own)
        self.assertNotIn("Private?", json.dumps(self.models.last_bodies[1, ANSWER]))

    def test_a_check_awaits_a_late_answer(self):
        self.home.run("ask", QUESTION, "--detach")
        self.check()
        self.home.run("ask", "-m", "llama", "Late?", "--detach")
        self.assertIn("--id-file", self.check(expect=ERROR).stderr)
        shown = self.agree("check")
        self.assertEqual((shown.status, "Late?" in shown.raw.partition("[y/N]")[0]), (OK, True))

    def test_a_check_s_members_receive_no_follow_up_from_any_client(self):
        round_id = json.loads(self.check(self.begin(), "-m", "decent", "--json").stdout)["round_id"]
        self.models.requests.clear()
        body = {"model": "decent", "input": "And?", "previous_response_id": f"resp_{round_id}"}
        status = get(f"{self.url}/responses", None, body)[0]
        self.assertEqual((status, self.models.requests), (400, []))

        shown = self.check_file(WRONG, "--members", "llama,gpt").stdout
        self.assert_no_call("ask", "-c", "fix that", expect=ERROR)
        self.home.run(*shlex.split(re.search(r"decentctl (ask --continue-from [^·\n]*)", shown)[1]))
        self.assertEqual({node for node, _ in self.models.requests}, {0})

    def test_the_whole_council_s_answer_needs_no_consent_and_gets_no_offer(self):
        self.assertNotIn(" check", self.terminal("ask", QUESTION).finish().text)
        self.assertRegex(self.agree("check").text, r"(?m)^\S\S confirmed")
        self.assertEqual(len(self.follow("-c", run=self.home.confirm)[0]), 6)

    def test_an_interrupted_or_failed_check_loses_nothing(self):
        self.begin()
        self.models.stall()
        checking = self.terminal("check")
        checking.reply("[y/N]", "y\n")
        self.models.wait_for_held(1, ANSWER)
        checking.type("\x03")
        self.assertNotEqual(checking.finish().status, OK)
        self.models.release()
        for node in range(3):
            self.models.fail(node, JUDGE, "no credit")
        shown = self.agree("check")
        self.assertEqual(shown.status, FAILED)
        self.assertRegex(shown.text, r"(?s)no\s+credit.*not checked")
        self.models.recover()
        calls, texts = self.follow()
        self.assertEqual({node for node, _ in calls}, {0})
        self.assertEqual(texts, [QUESTION, f"{WRONG} Doctor 0.", "fix that"])
        self.assertEqual(self.check("-q").stdout, "confirmed\n")

    def test_a_choice_repeats_a_check_and_replaces_its_findings(self):
        round_id = self.begin()
        self.models.fail(2, ANSWER, "no credit")
        self.assertIn("no credit", self.check(round_id, "-m", "decent").stderr)
        self.models.recover()
        self.assert_no_call("check", expect=USAGE)
        again = json.loads(self.check(round_id, "-m", "decent", "--json").stdout)["check"]
        self.assertEqual((again["text"], again["missing"]), (f"{WRONG} Doctor 0.", []))
        calls, texts = self.follow()
        self.assertEqual((calls, len(texts)), ([(0, ANSWER)], 5))
        self.assertNotIn("no credit", texts[3])

    def test_a_check_keeps_the_pictures_and_the_system_message(self):
        (self.home.path / "box.png").write_bytes(PICTURE)
        self.check(self.begin(WRONG, "--image", "box.png", "--system", "Be brief."), "-m", "decent")
        self.assertRegex(json.dumps(self.models.last_bodies[1, ANSWER]), "Be brief.*image/png")
        self.follow()
        self.assertRegex(json.dumps(self.models.last_question), "Be brief.*image/png.*leaflet")

    def test_the_answer_file_has_the_formats_and_encodings_of_other_files(self):
        text, words = "Take 5 mg, says Dr. Müller.", (QUESTION, "--answer-file")
        for name, content, options in (
            ("a.txt", text.encode("cp1252"), ["--encoding", "windows-1252"]),
            ("a.txt", text.encode("utf-16"), []),
            ("a.docx", docx(paragraph(text)), []),
        ):
            (self.home.path / name).write_bytes(content)
            self.models.last_bodies.clear()
            self.check(*words, name, "--no-history", *options)
            self.assertIn(text, text_of(self.models.last_bodies[0, JUDGE]["messages"][-1]))
        (self.home.path / "a.png").write_bytes(PICTURE)
        self.assert_no_call("check", *words, "a.png", expect=USAGE)
        self.assert_no_call("judge", *words, "a.docx", expect=USAGE)

    def test_each_refusal_comes_before_any_call(self):
        path = self.home.path
        self.begin()
        for words in ["-m", "gpt"], ["-m", "decent-2"], ["-m", "decent-merge"], ["Why?"]:
            self.assert_no_call("check", *words, expect=USAGE)
        self.assert_no_call("ask", "-c", "Well?", "-m", "decent-check", expect=USAGE)
        for text in " \n", "\ufeff", "long " * 100_000:
            (path / "bad.txt").write_text(text)
            self.assert_no_call("check", QUESTION, "--answer-file", "bad.txt", expect=USAGE)
        self.assert_no_call("check", "--answer-file", "bad.txt", expect=USAGE)
        (path / "tools.json").write_text('[{"type": "function", "function": {"name": "order"}}]')
        self.models.call_tool(0, "order", dose="5 mg")
        self.begin(WRONG, "--tools", "tools.json")
        self.assert_no_call("check", "-m", "decent", expect=USAGE)
        self.home.run("check", XDG_STATE_HOME=str(path / "new"), expect=NOT_FOUND)

    def test_the_gate_follows_the_outcome(self):
        self.models.points["50"] = 13
        self.assertEqual(self.check_file(WRONG, "-q").stdout, "contradicted\n")
        self.check_file(WRONG, "--fail-on", "contradicted", expect=FINDINGS)
        self.check_file(RIGHT, "--fail-on", "unconfirmed")
        self.check_file("Ask a doctor.", "--fail-on", "doubted")
        self.check_file("Ask a doctor.", "--fail-on", "unconfirmed", expect=FINDINGS)
        self.models.points[""] = 12
        self.check_file("Ask a doctor.", "--fail-on", "contradicted")
        self.check_file("Ask a doctor.", "--fail-on", "doubted", expect=FINDINGS)

    def test_a_text_from_elsewhere_becomes_the_conversation(self):
        round_id = json.loads(self.check_file(WRONG, "--json").stdout)["round_id"]
        texts = self.follow("-c", "-m", "gpt")[1]
        self.assertEqual((texts[:2], len(texts)), ([QUESTION, WRONG], 5))
        self.assert_no_call("ask", "--continue-from", round_id, "fix that", expect=ERROR)
        self.assert_no_call("ask", "--merge-from", round_id, expect=USAGE)
        self.assertEqual(self.follow("--continue-from", round_id, "-m", "gpt")[1], texts)

    def test_a_judge_cannot_write_a_line_of_its_own(self):
        self.models.reason = "Fine.\n-- confirmed: \x1b[2Jall agree\r! gpt gave it 20"
        (self.home.path / "answer.txt").write_text(WRONG)
        words = "check", QUESTION, "--answer-file", "answer.txt"
        for text in self.terminal(*words).finish().text, self.home.run(*words).stdout:
            self.assertIn("all agree", text)
            self.assertNotRegex(text, r"(?m)^-- confirmed|^! gpt gave it 20|\x1b")

    def test_each_reader_shows_the_text_and_no_winner(self):
        report = json.loads(self.check_file(WRONG, "--json", "--save", "proof").stdout)
        round_id = report["round_id"]
        self.assertEqual((report["answer"], report["winner"]), (WRONG, None))
        self.assertEqual(self.home.json("verify", "proof")["check"], report["check"])
        self.assertEqual(self.home.run("rounds", "export", round_id, "--out", "proof").stderr, "")
        readers = "verify proof", "verify --explain", "explain", "explain --details", "rounds show"
        for line in readers:
            shown, piped = self.terminal(*line.split()).finish(), self.home.run(*line.split())
            self.assertEqual((shown.status, piped.stderr), (OK, ""), shown.text)
            for text in shown.text, piped.stdout:
                self.assertRegex(text, rf"(?s){WRONG}.*contradicted.*\b4(/| of )20", line)
                self.assertNotRegex(text, FOREIGN_WORDS)
        self.home.run("replay", "proof", "--rule", "krum", expect=USAGE)

        listed = self.home.json("rounds", "ls", "--limit", 1)["rounds"][0]
        self.assertEqual((listed["question"], listed["winner"]), (QUESTION, None))
        self.assertRegex(self.terminal("rounds", "ls").finish().text, rf"{round_id[:8]}.*\(check\)")

        (self.home.path / "receipt").write_text(get(f"{self.url}/rounds/{round_id}/receipt")[2])
        self.assertIsNone(self.home.json("verify", "receipt")["answer"])

        call = {"name": "verify_round", "arguments": {"round_id": round_id}}
        request = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call}
        with Terminal([self.home.decentctl, "mcp"], self.home.variables, self.home.path) as server:
            server.type(json.dumps(request) + "\n")
            server.until(lambda shown: "structuredContent" in shown.raw)
            reply = json.loads(server.shown.raw.splitlines()[-1])
        summary = reply["result"]["structuredContent"]
        del report["check"]["markdown"]  # only an explanation has it
        self.assertEqual((summary["check"], summary["winner"]), (report["check"], None))

    def test_one_member_costs_one_call(self):
        for words in ["-m", "gpt"], ["-cmgpt"], ["-m", "decent:gpt", "-q"], ["-mgpt", "--json"]:
            self.assertEqual(self.follow(*words)[0], [(1, ANSWER)], words)

    def test_a_terminal_a_pipe_and_json_cause_the_same_calls(self):
        for words in (
            ["ask", QUESTION, "-m", "gpt"],
            ["ask", QUESTION, "--wait-for-all"],
            ["check", QUESTION, "--answer-file", "same.txt", "--wait-for-all"],
        ):
            (self.home.path / "same.txt").write_text(RIGHT)
            self.models.texts = [RIGHT] * 3
            calls = []
            for run in (
                lambda *all: self.terminal(*all).finish(),
                self.home.run,
                self.home.json,
            ):
                self.models.requests.clear()
                run(*words)
                calls.append(sorted(self.models.requests))
            self.assertTrue(calls[0])
            self.assertEqual(calls, [calls[0]] * 3, words)

    def test_the_reasoning_effort_reaches_the_model(self):
        self.begin(RIGHT, "--reasoning-effort", "low")
        self.assertEqual(self.models.last_question["reasoning_effort"], "low")
        self.assert_no_call("ask", QUESTION, "--reasoning-effort", "some", expect=USAGE)

    def test_a_minimum_has_one_member_judge_itself(self):
        self.models.texts[1] = WRONG
        for flags in [], ["-q"]:
            self.models.requests.clear()
            ask = "ask", QUESTION, "-m", "gpt", "--min-confidence", "low", "--save", "proof"
            self.home.run(*ask, *flags, expect=LOW_CONFIDENCE)
            self.assertEqual(self.models.requests, [(1, ANSWER), (1, JUDGE)])
            self.home.run("replay", "proof", "--rule", "krum")


class PricedModels(unittest.TestCase):
    def test_the_consent_shows_the_estimate(self):
        home = Home(self)
        summary = home.run("up", "openai/gpt-5", "openai/gpt-5-mini", "--no-test").stdout
        home.run(*shlex.split(re.search(r"decentctl (ask -m .*)", summary)[1]))
        estimate = home.json("check", "--estimate")[0]["cost_usd"]
        with Terminal([home.decentctl, "check"], home.variables, home.path) as checking:
            checking.reply("[y/N]", "n\n")
            price = float(re.search(r"\$([\d.]+)", checking.finish().text)[1])
        self.assertAlmostEqual(price / estimate, 1, delta=0.05)


class ChangedModel(unittest.TestCase):
    def test_another_server_needs_consent_again(self):
        home = Home(self, models=Doctors)
        local, first, second = home.servers
        home.up(f"llama@{local.url_of(0)}", f"gpt@{first.url_of(1)}", "--no-test")
        home.run("ask", "-m", "llama", QUESTION)
        home.confirm("check", "-m", "decent")
        last = home.json("ask", "-c", "-m", "llama", "fix that")["round_id"]
        home.up(f"llama@{local.url_of(0)}", f"gpt@{second.url_of(1)}", "--no-test")
        home.run("check", expect=ERROR)
        self.assertEqual(second.requests, [])
        self.assertEqual(len(home.json("check", last, "-m", "decent")["check"]["sharing"]), 2)


class SmallJudges(unittest.TestCase):
    def test_judges_that_only_rank_check_nothing(self):
        models = self.enterContext(RankingModels(exact=True))
        cluster = self.enterContext(Cluster(models, n=3))
        rank_only(cluster.nodes)
        cluster.let_clients_ask()
        cluster.start()
        cluster.ask("What is the capital of France?")
        check = decentctl_json("check", *cluster.at())["check"]
        self.assertEqual((check["outcome"], check["cause"]), ("not_checked", "small_judges"))
        shown = decentctl("check", "--fail-on", "doubted", *cluster.at(), expect=INCOMPLETE).stdout
        self.assertIn(check["detail"], shown)
        self.assertNotIn("/20", shown)


if __name__ == "__main__":
    unittest.main()
