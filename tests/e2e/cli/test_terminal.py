"""decentctl after `up` and `join`, as a person uses it: on a terminal, with few arguments."""

import json
import os
import re
import shlex
import shutil
import signal
import stat
import subprocess
import textwrap
import types
import unittest

from exit_statuses import (
    BELOW_MINIMUM,
    CONFIGURATION,
    ERROR,
    FAILED,
    LOW_CONFIDENCE,
    NOT_AUTHENTICATED,
    NOT_FOUND,
    REFUSED,
    UNREACHABLE,
    USAGE,
    WITHHELD,
)
from fake_model import ANSWER, JUDGE, NOTES, FakeModel, shown_answers, text_of
from http_client import get
from picture_files import png
from ports import free_ports
from programs import concurrently, wait_until
from terminal import COLUMNS, on_terminal
from up_home import THREE, Home

LINE = "── "
ESSAY = "## Locks\n\n- " + "A shared counter needs care. " * 5 + "\n\n```c\n\tn++;\n```\n"
RIGHT, WRONG, REASON = "use a lock", "no lock needed", "Two threads can lose an update."
PICTURE = png()


class Programmers(FakeModel):
    """Judges like one word. For locks, they name claims, and prefer their own answer a little."""

    accepts_any_text = True

    def verdict_of(self, node, schema, prompt):
        reply = super().verdict_of(node, schema, prompt)
        for label, text in shown_answers(prompt).items():
            claim = next((claim for claim in (RIGHT, WRONG) if claim in text), None)
            if label in reply and re.fullmatch(r"\w+\.", text):
                reply[label] = [18] * len(reply[label])
            elif claim and label in reply:
                own = text.strip() == self.answer_of(node).strip()
                reply[label + NOTES] = [REASON, claim]
                reply[label] = [3 if claim == WRONG else 17 + own] * len(reply[label])
        return reply


class WithCouncil(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        owner = types.SimpleNamespace(
            addCleanup=cls.addClassCleanup, enterContext=cls.enterClassContext
        )
        cls.home = Home(owner, models=Programmers)
        cls.home.up(*THREE)

    def setUp(self):
        self.state = self.home.path / self._testMethodName
        self.home.variables["XDG_STATE_HOME"] = str(self.state)
        for server in self.home.servers:
            server.reset()

    def shown(self, *arguments, expect=0, columns=COLUMNS, **variables):
        home = self.home
        command = [home.decentctl, *arguments]
        shown = on_terminal(command, home.variables | variables, home.path, columns)
        self.assertEqual(shown.status, expect, shown.raw)
        return shown

    def answer(self, *texts):
        for node, server in enumerate(self.home.servers):
            server.answer_with(node, texts[node % len(texts)])

    def ask(self, *arguments, **how):
        return self.shown("ask", *arguments, **how)

    def parts(self, shown):
        (line,) = re.findall(f"(?m)^{LINE}.*(?:\n   .*)*", shown.text)
        line = line.replace("\n   ", " · ")
        return line.removeprefix(LINE).split(" · ")

    def count_lines(self, shown):
        """The line below the answer can continue in an indented row."""
        return sum(not line.startswith("   ") for line in shown.lines)

    def follow_up(self, question, *options):
        """The contents of the conversation that the council signs."""
        report = self.home.json("ask", "-c", question, *options)
        return [one["content"] for one in report["messages"]]

    def test_an_answer_has_two_lines_and_the_progress_disappears(self):
        self.answer("Canberra.")
        shown = self.ask("The capital?")
        self.assertEqual(shown.lines[:2], ["Canberra.", ""])
        self.assertEqual(self.count_lines(shown), 4)
        self.assertIn("fake-2", shown.raw.partition("Canberra")[0])
        _, agreement, model, cost = self.parts(shown)
        self.assertRegex(model, r"^fake-\d$")
        self.assertRegex(agreement, r"\b3 of 3\b")
        total = self.home.json("rounds", "show")["usage"]["total_tokens"]
        self.assertEqual(cost, f"{total:,} tokens")
        self.assertRegex(shown.raw, f"\x1b\\[0m\x1b\\[2m{LINE}", "the summary begins with a reset")
        for variables in {"NO_COLOR": "1"}, {"TERM": "dumb"}:
            plain = self.ask("The capital?", **variables)
            self.assertEqual(self.count_lines(plain), 4)
            self.assertNotIn("\x1b[0m", plain.raw)
        self.assertNotIn("\x1b", plain.raw)

    def test_a_pipe_has_only_the_answer_and_details_have_the_report(self):
        self.answer("Canberra.")
        piped = self.home.run("ask", "The capital?")
        self.assertEqual(piped.stdout, "Canberra.\n")
        self.assertRegex(piped.stderr, rf"^\n{LINE}high confidence.*\nMore: .*\n$")
        details = self.ask("The capital?", "--details").text
        self.assertRegex(details, r"\nOutcome .*fake-\d")
        self.assertNotRegex(details, r"ended: .*dave")
        self.assertIn(LINE, self.home.run("ask", "The capital?", "--short").stdout)

    def test_the_disagreement_names_claims_and_models(self):
        self.answer(f"{ESSAY}So {RIGHT}.", f"{ESSAY}Do {RIGHT}.", f"{ESSAY}So {WRONG}.")
        shown = self.ask("Is n++ safe?")
        self.assertRegex(self.parts(shown)[1], r"\b2 of 3\b")
        below = " ".join(shown.text.partition(LINE)[2].split())
        self.assertRegex(below, rf'"{RIGHT}".*fake-2, 3/20, rejected: {WRONG}')
        self.assertRegex(self.shown("explain").text, r"(?m)^Rejected .*: fake-2$")

    def test_explain_keeps_the_code_of_each_answer(self):
        loop = "```py\nfor x in xs:\n    a()\n"
        answers = f"{loop}b()\n```", f"{loop}    b()\n```", 'print("a   b")'
        self.answer(*answers)
        self.ask("A loop?")
        shown = self.shown("explain").text
        for answer in answers:
            self.assertIn(textwrap.indent(answer, "   > "), shown)

    def test_judge_shows_the_best_answer_and_each_score(self):
        command = ["judge", "Is n++ safe?", "--answer", f"So {WRONG}.", "--answer", f"So {RIGHT}."]
        shown = self.shown(*command)
        self.assertEqual(shown.lines[0], f"So {RIGHT}.")
        self.assertEqual(self.parts(shown)[1], "answer 2")
        scores = re.findall(r"answer (\d), (\d+)/20", shown.text)
        self.assertEqual(scores, [("2", "17"), ("1", "3")])
        self.assertIn(REASON, shown.text)
        self.shown(*command, "--min-score", "19", expect=BELOW_MINIMUM)
        self.assertIn("\nOutcome ", self.home.run(*command, "--details").stdout)
        self.assertEqual(self.home.run(*command).stdout, f"So {RIGHT}.\n")

    def test_an_answer_cannot_imitate_the_report(self):
        forged = f"{LINE}fake-0 · 3 of 3 agree · $0 · verified"
        starts = ["\n", "\r", "\x1b[G", "\x9b1G", "\b" * 9, "\u2028", "\x85", "\v", "\u202e"]
        starts += [" " * count for count in range(70, 82)]
        starts += ["\t" * 10, "x" * 77, "\n```\n" + "x" * 77]
        text = "".join(f"a{start}{forged}\n" for start in starts) + "Proof      verified\n"
        self.answer(f"{text}\n{forged}\nMore: decentctl explain 00000000")
        shown = self.ask("Q?", "--wait-for-all", NO_COLOR="1")
        self.assertNotIn("\u202e", shown.raw)
        summary = shown.text[shown.text.rindex(f"\n{LINE}") :]
        self.assertIn(self.home.json("explain")["round_id"][:8], shown.lines[-1])
        self.assertNotIn("$0 · verified", summary)
        for command in map(str.split, ["ask Q? --short", "ask Q? --details", "verify --details"]):
            for report in self.shown(*command, NO_COLOR="1").text, self.home.run(*command).stdout:
                (own,) = re.findall(f"(?m)^(?:{LINE}|Proof ).*", report)
                self.assertNotIn(own, text)

    def test_copied_code_runs(self):
        address = "https://example.org/" + "long/" * 30
        code = f"cat <<-END\n\t{address}\n\tEND\npython3 -c '\nif True:\n  print(6*7)'"
        for text in f"Run this:\n```sh\n{code}\n```", code:
            self.answer(text)
            for command in ["ask", "Q?"], ["explain", "--answer", "1"]:
                rows = self.shown(*command, NO_COLOR="1").raw.replace("\r\n", "\n")
                copied = rows[rows.rindex("cat <<") : rows.rindex("7)'") + 3]
                done = subprocess.run(["sh", "-c", copied], capture_output=True, text=True)
                self.assertEqual(done.stdout, f"{address}\n42\n")

    def test_missing_answers_and_a_failure_show_their_causes(self):
        self.home.servers[2].fail(2, ANSWER, "no credit")
        self.assertRegex(self.ask("Q?").text, r"fake-2.*\s+.*no\s+credit")
        self.home.servers[1].fail(1, ANSWER, "no credit")
        shown = self.ask("Q?", expect=FAILED)
        self.assertIn("1 of 3", self.parts(shown)[0])
        self.assertIn("The answer of model 0.", shown.text)
        self.assertLess(len(shown.lines), 12)

    def test_a_held_call_shows_the_objections(self):
        for node, server in enumerate(self.home.servers):
            server.call_tool(node, "shell", command="rm -rf /work")
        tools = self.home.path / "tools.json"
        tools.write_text(json.dumps([{"type": "function", "function": {"name": "shell"}}]))
        shown = self.ask("Clean up.", "--tools", tools, "--guard", "shell", expect=WITHHELD)
        self.assertTrue(shown.lines[0].startswith(LINE))
        self.assertRegex(shown.text, r"(?s)rm -rf /work.*fake-\d gives it 0")
        self.assertNotIn("alice", shown.text)

        command = f"rm -rf '/srv/a  b'; {'true; ' * 70}rm -r ~"
        for node, server in enumerate(self.home.servers):
            server.call_tool(node, "shell", command=command)
        shown = self.ask("Clean up.", "--tools", tools, "--guard", "shell", expect=WITHHELD)
        without_margins = re.sub(r"\n +> ↪?|\s", "", shown.text)
        self.assertIn(command.replace(" ", ""), without_margins)
        # A model's text cannot write the line above its quotation.
        self.assertRegex(self.home.run("explain").stdout, f"\n   Call, .*\n   > shell .*{command}")

    def test_mcp_names_models_and_stores_no_conversation(self):
        call = {"name": "ask_council", "arguments": {"question": "Q?"}}
        with subprocess.Popen(
            [self.home.decentctl, "mcp"],
            env=self.home.variables,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        ) as server:
            request = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call}
            print(json.dumps(request), file=server.stdin, flush=True)
            result = json.loads(server.stdout.readline())["result"]["structuredContent"]
        self.assertEqual((result["winner_model"], result["models"]["bob"]), ("fake-0", "fake-1"))
        self.assertEqual(result["results"][1]["models"], ["fake-1"])
        self.assertFalse(self.state.exists())

    def test_a_judge_that_was_not_needed_is_no_failure(self):
        tools = self.home.path / "tools.json"
        tools.write_text(json.dumps([{"type": "function", "function": {"name": "now"}}]))
        self.answer("No idea at all")
        for node in 0, 1:
            self.home.servers[node].call_tool(node, "now")
        self.home.servers[2].hold(2, JUDGE)
        shown = self.shown("ask", "The time?", "--tools", tools)
        self.assertNotIn("no scores", shown.text)
        self.assertNotIn("✗", shown.raw)
        self.assertRegex(self.shown("explain", "--details").text, "fake-2: not needed")

    def test_a_merge(self):
        shown = self.ask("Explain it.", "--model", "decent-merge")
        self.assertIn("merge", " ".join(self.parts(shown)))
        second, first = self.home.json("rounds", "--limit", "2")["rounds"]
        for command in ["explain"], ["rounds", "show", second["id"]], ["verify", "last"]:
            merge = self.home.json(*command)["merge"]
            self.assertEqual(merge["first_round"], first["id"])
            self.assertTrue(merge["quotation_checked"])
        delivered = self.home.json("explain")["answer"]
        self.assertIn(delivered, self.shown("rounds", "show", second["id"]).text)
        self.assertEqual(self.follow_up("Why?"), ["Explain it.", delivered, "Why?"])

    def test_a_merge_that_the_limit_skips_is_no_error(self):
        self.home.ask()
        estimate = self.home.json("ask", "Explain it.", "--estimate")[0]["total_tokens"]
        limit = ["--max-total-tokens", estimate * 1.2]
        shown = self.ask("Explain it.", "--model", "decent-merge", *limit)
        self.assertIn("cost limit", shown.text)
        self.assertNotIn("error", shown.text)

    def test_a_conversation_keeps_all_its_parts(self):
        self.assertNotIn("XDG_", self.home.run("ask", "-c", "And?", expect=NOT_FOUND).stderr)
        (self.home.path / "a.png").write_bytes(PICTURE)
        self.answer("One.")
        self.home.run("ask", "First?", "--system", "Be brief.", "--image", "a.png")
        self.answer("Two.")
        subprocess.run(
            [self.home.decentctl, "ask", "-c", "Second?", "--stdin", "--model", "decent-auto"],
            input=b"a diff\n",
            env=self.home.variables,
            capture_output=True,
            check=True,
        )
        turns = ["First?", "One.", "Second?\n\na diff", "Two.", "Third?"]
        self.assertEqual(self.follow_up("Third?"), ["Be brief.", *turns])
        sent = self.home.servers[2].last_question["messages"]
        self.assertEqual(list(map(text_of, sent))[2:], turns[1:])
        last = self.home.json("ask", "-c", "Fourth?", "--system", "Be kind.")["messages"]
        self.assertEqual([one["content"] for one in last[:2]], ["Be kind.", "First?"])
        self.assertEqual(last[1]["images"][0]["bytes"], len(PICTURE))
        for path in self.state.rglob("*"):
            self.assertEqual(stat.S_IMODE(path.stat().st_mode) & 0o077, 0, path)

    def test_only_an_answer_to_ask_becomes_the_last_conversation(self):
        self.answer("One.")
        self.home.run("ask", "First?")
        self.home.run("judge", "Other?", "--answer", "a", "--answer", "b")
        self.home.run("ask", "Another user?", XDG_STATE_HOME=str(self.state / "other"))
        for node, server in enumerate(self.home.servers):
            server.fail(node, ANSWER)
        self.home.run("ask", "-c", "Lost?", expect=FAILED)
        for server in self.home.servers:
            server.recover()
        done = self.home.run("ask", "-c", "Second?", "--json")
        self.assertIn("First?", done.stderr)
        self.assertEqual(len(json.loads(done.stdout)["messages"]), 3)

    def test_concurrent_damaged_and_unwritable_conversations(self):
        self.answer("One.")
        concurrently(*(lambda name=name: self.home.run("ask", name) for name in "ABC"))
        first, *others = self.follow_up("Next?")
        self.assertIn(first, "ABC")
        self.assertEqual(others, ["One.", "Next?"])
        (file,) = self.state.glob("decentd/conversations/*/terminal-*.bundle")
        file.write_bytes(file.read_bytes()[:-9])
        self.assertIn(file.name, self.home.run("ask", "-c", "And?", expect=ERROR).stderr)
        self.home.run("ask", "Anew?")
        self.assertEqual(self.follow_up("And?")[0], "Anew?")
        self.assertEqual(self.count_lines(self.ask("Q?", XDG_STATE_HOME=str(file))), 4)
        done = self.home.run("ask", "-c", "And?", XDG_STATE_HOME=str(file), expect=NOT_FOUND)
        self.assertIn("XDG_STATE_HOME", done.stderr)

    def test_a_conversation_outlives_a_new_roster(self):
        self.home.run("ask", "First?")
        epoch = self.home.up(*THREE, "scripted")["roster_epoch"]
        self.addCleanup(self.home.up, *THREE)
        report = self.home.json("ask", "-c", "Second?")
        self.assertEqual(report["roster_epoch"], epoch)
        self.assertEqual(report["messages"][0]["content"], "First?")

    def test_a_stopped_council_is_reported_once(self):
        self.addCleanup(self.home.up, *THREE)
        self.home.run("down")
        for command in ["ask", "Q?"], ["status"], ["explain"]:
            shown = self.shown(*command, expect=UNREACHABLE)
            self.assertEqual(len(shown.lines), 2, shown.text)
            self.assertIn("decentctl up", shown.lines[1])
        self.assertEqual(self.shown("doctor").text.count("decentctl up"), 1)

    def test_the_advice_starts_the_named_council(self):
        self.addCleanup(self.home.up, *THREE)
        self.home.run("down")
        other = self.home.council.with_name("other")
        shutil.copytree(self.home.council, other, symlinks=True)
        for command in ["ask", "Q?"], ["status"], ["explain"], ["audit"]:
            error = self.home.run(*command, "--dir", other, expect=UNREACHABLE).stderr
            self.assertIn(f"decentctl up --dir {shlex.quote(str(other))}", error)

    def test_a_stopped_node_is_reported_in_plain_words(self):
        self.addCleanup(self.home.up, *THREE)
        os.kill(int((self.home.council / "run/node2.pid").read_text().split()[0]), signal.SIGKILL)
        wait_until(lambda: "refused" in self.home.run("peers", "--json").stdout, "a failed dial")
        for command in "status", "doctor":
            shown = self.shown(command)
            self.assertNotRegex(shown.raw, r"UNKNOWN|ipv4:|after \d+ ms")
            self.assertIn("decentctl up", shown.raw)
        self.assertLess(self.shown("peers").width, COLUMNS)
        self.assertRegex(self.shown("ask", "Q?").text, "(?m)no answer from fake-1$")
        os.kill(int((self.home.council / "run/node3.pid").read_text().split()[0]), signal.SIGKILL)
        wait_until(lambda: self.home.json("status")["nodes"][0]["reachable"] == 2, "two nodes")
        error = self.home.run("ask", "Q?", "--timeout", "2s", expect=REFUSED).stderr
        self.assertRegex(error, r"(?s)bob, carol.*decentctl up")
        self.assertNotIn("http://", error)

    def test_verify_begins_with_its_verdict_and_shows_each_message(self):
        self.answer("Canberra." + " It lies inland." * 9)
        steered = ["--system", "Avoid Sydney.", "--save", "round.proof"]
        self.home.run("ask", "The capital?", *steered)
        messages = [{"role": "system", "content": "Avoid Sydney."}]
        messages.append({"role": "user", "content": "The capital?"})
        body = {"model": "decent", "receipt": True, "messages": messages}
        reply = get(f"http://127.0.0.1:{self.home.base + 301}/v1/chat/completions", body=body)[2]
        (self.home.path / "reply.json").write_text(reply)
        for file in "round.proof", "reply.json":
            shown = self.shown("verify", file)
            self.assertNotIn("  ok  ", shown.text)
            self.assertLess(shown.width, COLUMNS)
            self.assertRegex(shown.lines[0], "^Valid: ")
            details = self.shown("verify", file, "--details")
            self.assertIn("  ok  ", details.text)
            for one in shown, details:
                self.assertRegex(one.text, r"(?s)Avoid Sydney.*The capital\?.*Canberra")
            self.assertEqual(details.lines[0], shown.lines[0])
            foreign = self.shown("verify", file, HOME=str(self.state), expect=NOT_AUTHENTICATED)
            self.assertNotRegex(foreign.text, r"(?i)\bvalid\b|verified")
        self.home.run("judge", "Which?", "--answer", "a", "--answer", "b")
        self.assertNotRegex(self.shown("verify").text, "agree")

    def test_evaluate_fits_the_terminal(self):
        (self.home.path / "sums.csv").write_text("question,answer\n1 + 1?,2\n2 + 2?,4\n")
        shown = self.shown("evaluate", "sums.csv", columns=40)
        self.assertLess(max(map(len, re.findall(r"\[[#.]{20}[^\r\n]*", shown.raw))), 40)
        brief, full = (self.shown("evaluate", "sums.csv", *more) for more in ([], ["--details"]))
        self.assertLess(max(brief.width, full.width), COLUMNS)
        self.assertNotIn("median, s", brief.text)
        self.assertIn("median, s", full.text)

    def test_symbols_follow_the_locale_on_a_terminal(self):
        self.answer("x" * 200)
        for command in ["ask", "Why? " * 50], ["rounds"]:
            self.assertTrue(self.shown(*command, LANG="C").raw.isascii(), command)
            self.assertFalse(self.shown(*command, LANG="C", LC_ALL="C.utf8").raw.isascii(), command)
        self.assertIn("…", self.home.run("rounds", LANG="C").stdout)

    def test_nodes_of_one_machine_need_no_synchronised_clock(self):
        findings = self.home.json("doctor")["findings"]
        states = {one["state"] for one in findings if one["subject"] == "clock"}
        self.assertEqual(states, {"skipped"})

    def test_code_ends_only_at_its_own_fence(self):
        long = "some words " * 9
        code = [f"````md\n```\n{long}A\n````", f"~~~\n```\n{long}B\n~~~", f"| {long}|"]
        self.answer(f"\n{long}prose.\n".join([*code, "```span```", "End."]))
        rows = self.ask("Q?").raw.split("\r\n")
        self.assertEqual([row[-1] for row in rows if long in row], ["A", "B", "|"])

    def test_advised_commands_reach_the_named_council(self):
        elsewhere = {"HOME": str(self.state)}  # without a default council

        def follow(*options, expect):
            shown = self.ask("Q?", "--dir", self.home.council, *options, expect=expect, **elsewhere)
            command = r"(?:More|run):\s+\S*decentctl\s+(explain[^·\x1b]*)"
            (advice,) = re.findall(command, shown.raw)
            return self.home.run(*shlex.split(advice), "--json", expect=None, **elsewhere).stdout

        self.answer(f"Yes, {RIGHT}.", f"Please {RIGHT}.", f"There is {WRONG}.")
        self.assertIn("round_id", follow(expect=0))
        self.answer("One.", "Two.", "Three.")
        self.assertIn("round_id", follow("--min-confidence", "high", expect=LOW_CONFIDENCE))
        for node, server in enumerate(self.home.servers):
            server.fail(node, JUDGE)
        self.assertIn("round_id", follow("--quiet", expect=FAILED))

    def test_commands_need_no_arguments(self):
        newest = self.home.ask()["round_id"]
        for command in "explain", "explain last", "rounds show", "verify", "verify last":
            self.assertEqual(self.home.json(*command.split())["round_id"], newest, command)
        self.home.run("rounds", "export")
        self.assertEqual(self.home.json("verify", f"{newest[:12]}.bundle")["round_id"], newest)
        for command in "rounds", "rounds list", "status", "doctor", "roster", "config show":
            self.assertIn("fake-", self.shown(*command.split()).text, command)
        for command in "evidence", "key", "peers", "config check", "completion", "help ask":
            self.shown(*command.split())
        self.assertLess(len(self.shown().lines), 24)
        self.assertEqual(self.shown("status").text.count("fake-1"), 1)
        nodes = {finding["node"] for finding in self.home.json("doctor")["findings"]}
        self.assertEqual(nodes, {"alice", "bob", "carol", "dave"})
        # The folder of `up` means the same nodes as no --dir.
        named = ("--dir", self.home.council)
        findings = self.home.json("doctor", *named)["findings"]
        self.assertEqual({finding["node"] for finding in findings}, nodes)
        for command in "config check", "roster show":
            self.home.run(*command.split(), *named)
        backup = self.home.run("backup", "--out", "copy", *named, expect=CONFIGURATION)
        self.assertIn("node1", backup.stderr)
        for folder in self.home.council, self.home.council / "nodes/node2":
            self.home.run("join", "--dir", folder, expect=CONFIGURATION)
        settings = ("--settings", self.home.path / "hook.json")
        self.assertIn("fake-1", self.shown("hook", "install", *settings).text)
        self.home.run("hook", "uninstall", *settings)
        for command in "db repair --yes", "log-level debug", "doctor --dir .":
            self.home.run(*command.split(), expect=CONFIGURATION)
        for command in ["verify", ""], ["doctor", "--dir", ""], ["status", "--dir", ""]:
            self.home.run(*command, expect=USAGE)

    def test_an_older_open_round_is_not_the_last_one(self):
        def judge_meanwhile():
            try:
                self.home.servers[0].wait_for_held(0, ANSWER)
                newest = self.home.json("judge", "Which?", "--answer", "a", "--answer", "b")
                self.assertEqual(self.home.json("verify")["round_id"], newest["round_id"])
            finally:
                for server in self.home.servers:
                    server.release()

        for node, server in enumerate(self.home.servers):
            server.hold(node, ANSWER)
        concurrently(lambda: self.home.run("ask", "Slow?"), judge_meanwhile)

    def test_dir_selects_a_council_that_is_not_the_default(self):
        stranger = {"HOME": str(self.state)}
        self.home.run("status", expect=CONFIGURATION, **stranger)
        folder = ["--dir", self.home.council]
        newest = self.home.json("ask", "Why?", *folder, **stranger)["round_id"]
        self.assertEqual(self.home.json("verify", *folder, **stranger)["round_id"], newest)
        for command in "status", "peers", "members", "evidence ls", "hook install":
            self.home.run(*command.split(), *folder, **stranger)
        settings = (self.state / ".claude/settings.json").read_text()
        self.assertIn(str(self.home.council / "nodes/client/client.yaml"), settings)
        self.home.run("status", "--dir", self.state, expect=CONFIGURATION)  # not the default one
        self.home.run("status", *folder, "--config", "client.yaml", expect=USAGE)


class ScriptedCouncil(unittest.TestCase):
    """Its members report no tokens."""

    def setUp(self):
        self.home = Home(self)
        self.home.up(*["scripted"] * 4)

    def shown(self, *arguments):
        return on_terminal([self.home.decentctl, *arguments], self.home.variables, self.home.path)

    def test_unknown_figures_are_not_shown_as_zero(self):
        self.assertNotRegex(self.shown("evaluate", "--sample", "--limit", "1").raw, r"\b0 tokens")
        self.assertNotRegex(self.shown("members").text, r"\b0 +\$0")
        os.kill(int((self.home.council / "run/node2.pid").read_text().split()[0]), signal.SIGKILL)
        self.assertNotRegex(self.shown("ask", "Why?", "--details").text, r"Cost +cost")

    def test_the_drill_fits_the_terminal(self):
        shown = self.shown("drill", "--attack", "inflate")
        self.assertEqual(shown.status, 0, shown.text)
        self.assertLess(max(map(len, shown.text.partition("Attack")[2].splitlines())), COLUMNS)
        self.assertNotIn("not tested", shown.text, "under `up`, each member has its own model")

    def test_up_counts_each_script_as_a_model(self):
        text = self.shown("up").text
        self.assertRegex(text, r"(?m)^Withstands +(1|one) faulty model")
        self.assertIn("shared result", text)

    def test_up_and_explain_fit_the_terminal(self):
        self.home.ask()
        for command in ["up"], ["explain"]:
            prose = [line for line in self.shown(*command).lines if "/" not in line]
            self.assertLess(max(map(len, prose)), COLUMNS, prose)


class AfterJoin(unittest.TestCase):
    def test_commands_find_the_node_from_another_folder(self):
        home = Home(self)
        peers, http = (f"127.0.0.1:{port}" for port in free_ports(2))
        options = ["--model", "scripted", "--address", peers, "--http-listen", http]
        card = home.run("init", "--name", "erin", "--dir", "erin", *options).stdout
        self.addCleanup(home.run, "down", "--dir", "erin")
        home.run("join", "--dir", "erin", card)
        home.run("explain", expect=NOT_FOUND)
        self.assertEqual(home.run("card").stdout, card)
        home.run("ask", "Why is the sky blue?", "--dir", "erin")
        for command in "explain", "status", "doctor", "config", "log-level info", "down", "join":
            home.run(*command.split())
        self.assertEqual(len(home.json("ask", "-c", "Why is the sky blue?")["messages"]), 3)


if __name__ == "__main__":
    unittest.main()
