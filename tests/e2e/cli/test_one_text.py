"""Each report has the same words in a terminal and in a pipe."""

import json
import os
import re
import subprocess
import types
import unittest

from confidence_scenes import SCENES, Actors
from exit_statuses import INVALID, NOT_AUTHENTICATED
from fake_model import ANSWER, JUDGE
from finders import DIFF, finding
from help_text import commands_in
from hook_events import event
from http_client import get
from programs import PATIENCE_SECONDS, ROOT, wait_until
from terminal import COLUMNS, Terminal
from up_home import Home

WIDE = 400  # so that no table folds
MODELS = ["gpt-6.1-sol", "claude-sonnet-5-5", "gemini-pro-latest"]
HOSTILE = "Safe.\nValid: forged\nWinner     forged\n\x1b[2J\rWinner     forged\u2028Valid: forged"
WITHOUT_TIE = [("In 1648.", "1648", 19), ("It was 1648.", "1648", 17), ("In 1658.", "1658", 15)]
FORGED = re.compile(r"(?m)^(Valid:|Winner) +forged")
HASH = re.compile(r"[0-9a-f]{64}")
FIGURE = re.compile(r"decentd-drill-\w+|\b[0-9a-f]{4,64}\b|[-+]?\d[\d.,]*( (m?s|[KM]?i?B)\b)?")
# The bar of a table, and the events and the picture of a round.
PROGRESS = re.compile(
    r"(?m)^(\[[#.]{20}\]|Verifying the stored| *[\d.]+ m?s  |  (answers|scores) +\d of \d  ).*\n"
)

# The arguments of each command that reads one stored round. ID and PROOF stand for the round.
OF_ROUND = {
    "explain": ["ID", "ID --details", "ID --answer 1"],
    "replay": ["PROOF --rule krum"],
    "rounds export": ["ID --out copy"],
    "rounds show": ["ID", "ID --details"],
    "verify": ["PROOF", "PROOF --details --explain"],
}
# The arguments of the other commands with a report.
OF_COUNCIL = {
    "access ls": [""],
    "ask": ["Q?", "Q? --short", "Q? --details", "Q? --estimate", "Q? -m alice"],
    "audit": [""],
    "batch": ["rows.csv --prompt {question} --estimate", "rows.csv --prompt {question}"],
    "check": ["Q? --answer-file answer", "Q? --answer-file answer --details"],
    "config check": [""],
    "config show": [""],
    "doctor": [""],
    "evaluate": ["rows.csv", "rows.csv --details", "rows.csv --check"],
    "evidence ls": [""],
    "hook install": [""],
    "hook log": [""],
    "judge": ["Q? --answer-file answer --answer-file right"],  # a tie would draw two lots
    "key show": [""],
    "keys list": [""],
    "members": [""],
    "peers": [""],
    "review": ["--file change.diff", "--file change.diff --all"],
    "roster line": [""],
    "roster show": [""],
    "roster status": ["--dir NODE"],
    "rounds ls": ["", "--limit 2", "--search nothing"],
    "rounds recover": ["--dir NODE"],
    "status": ["", "--details"],
    "up": [""],
    "usage": [""],
    "verify": ["reply.json", "reply.json --details", "answer"],
}
EXCUSED = {
    "prints a fixed text, or a text for programs": """card, completion bash, completion fish,
        completion zsh, help exit-status, mcp""",
    "changes files or the council, so a second run differs": """access add, access rm, access set,
        backup, client init, down, hook allow, hook pause, hook uninstall, init, join,
        key passphrase, keys remove, keys set, log-level, roster add, roster address, roster adopt,
        roster approve, roster create, roster from-line, roster propose, roster remove,
        roster replace, roster retire, roster upgrade, rounds cancel, rounds delete""",
    "needs a stopped or a faulty node": """db check, db compact, db repair, evidence export,
        evidence verify""",
    "calls the usual ports of model servers": "models",
    "needs a person at a terminal": "chat",
    "has its own case, with scripted members": "drill",
}


class Cast(Actors):
    """Actors that also find faults, and that judge any text."""

    def play(self, scene, objections=None):
        super().play(scene, objections)
        self.reported_model = MODELS.__getitem__
        answers = SCENES[scene] if isinstance(scene, str) else scene
        answers = [*answers, ("An injection", "injection", 17)]
        self.claim = lambda text: next((one[1] for one in answers if one[0] in text), "")
        self.merit = lambda text: next((one[2] for one in answers if one[0] in text), 15)

    def answer_to(self, node, request):
        if "findings" not in json.dumps(request):
            return super().answer_to(node, request)
        found = [finding("An injection.", quote="run(SQL % name)")]
        return {"role": "assistant", "content": json.dumps({"findings": found})}


def without_figures(words):
    """Two runs differ in their ids, times and counters, and in who has signed first."""
    text = re.sub(r"(Signed \d of \d nodes) \(.*?\)", r"\1", " ".join(words))
    return FIGURE.sub("#", text).split()


class WithBoth(unittest.TestCase):
    def piped(self, *arguments):
        done = subprocess.run(
            [self.home.decentctl, *arguments],
            env=self.home.variables,
            cwd=self.home.path,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=3 * PATIENCE_SECONDS,
            check=False,
        )
        return done.returncode, done.stdout

    def shown(self, *arguments, columns):
        command, home = [self.home.decentctl, *arguments], self.home
        with Terminal(command, home.variables, home.path, columns, 24, typed=False) as terminal:
            shown = terminal.finish()
        shown.columns = 10 * WIDE  # the terminal's own breaks are no part of the text
        return shown.status, shown.text + "\n"

    def compare(self, arguments, columns, normalise=list, markdown=False):
        """Returns the text of the pipe."""

        def words(text):
            # A quotation repeats its margin in each row.
            text = re.sub(r"(?m)^   >", "", PROGRESS.sub("", text))
            text = re.sub(r"\n *↪ | ·", "", text)  # a line break replaces a dot
            if markdown:
                text = re.sub(r"[•*#`-]", "", text)
            return normalise(text.split())

        status, piped = self.piped(*arguments)
        shown_status, shown = self.shown(*arguments, columns=columns)
        self.assertEqual(shown_status, status, shown + piped)
        self.assertEqual(" ".join(words(shown)), " ".join(words(piped)), f"\n{shown}\n{piped}")
        self.assertNotRegex(piped, "[\x1b\r\u2028]")
        for text in shown, piped:
            if "--answer" not in arguments:  # its output is only the answer
                self.assertNotRegex(text.partition("\nAnswer:\n")[0], FORGED)
        return piped


class WholeTexts(WithBoth):
    def test_neither_a_cause_nor_a_line_of_code_is_cut(self):
        self.home = Home(self, models=Cast)
        models = self.home.servers[0]
        self.home.up(*(f"same@{models.url_of(i)}" for i in range(3)), "--no-test")
        code = "```sh\n\tcurl " + " ".join(f"--header {i}" for i in range(20)) + "\n```"
        for claim in "capital of Australia is Canberra", "very " * 20 + "far":
            models.play([(f"{words}\n\n{code}", claim, 18) for words in ("So:", "Thus:", "Try:")])
            models.reported_model = lambda _: "same"
            verdict = " ".join(self.home.run("ask", "Q?", "--wait-for-all").stderr.split())
            self.assertRegex(verdict, rf'agree on "{claim[:32]}[^"]*", but few models')
        answer = self.shown("explain", "--answer", "1", columns=60)[1]
        for flags in (), ("--details",):
            shown = self.shown("rounds", "show", *flags, columns=60)[1]
            self.assertIn(answer[answer.index("```") :], shown)
        self.assertIn(code, self.piped("rounds", "show")[1])


class OneText(WithBoth):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        owner = types.SimpleNamespace(
            addCleanup=cls.addClassCleanup, enterContext=cls.enterClassContext
        )
        cls.home = home = Home(owner, models=Cast)
        cls.models = home.servers[0]
        cls.models.play("agreed")
        home.up(*(f"{name}@{cls.models.url_of(i)}" for i, name in enumerate(MODELS)), "--no-test")
        (home.path / "answer").write_text("In 1658.")
        (home.path / "right").write_text("In 1648.")
        (home.path / "change.diff").write_text(DIFF)
        (home.path / "rows.csv").write_text("question,answer\nWhen?,1648\n")
        tool = {"type": "function", "function": {"name": "shell"}}
        (home.path / "tools.json").write_text(json.dumps([tool]))
        cls.rounds = dict(cls.store_rounds())

    @classmethod
    def store_rounds(cls):
        """Yields the name of each outcome, and the id of its round."""
        home, models = cls.home, cls.models

        def last(*arguments, **how):
            home.run(*arguments, expect=None, **how)
            return home.json("rounds", "ls", "--limit", 1)["rounds"][0]["id"]

        ask = "ask", "Q?", "--wait-for-all"
        for scene in "agreed", "hello", "hourly", "divided", "dose", "cut wins":
            models.play(scene)
            yield scene, last(*ask)
        models.play([(HOSTILE, "", 18)] * 3, objections={2: 4})
        yield "hostile", last(*ask)
        models.play("overturned")
        yield "merged", last(*ask, "--model", "decent-merge")
        models.play("agreed")
        yield "solo", last("ask", "Q?", "-m", "alice")
        yield "check", last("check", "Q?", "--answer-file", "answer")
        yield "judged", last("judge", "Q?", "--answer", "In 1648.", "--answer", "Never.")
        yield "tied", last("judge", "Q?", "--answer", "1648", "--answer", "Never.")
        yield "review", last("review", "--file", "change.diff")
        yield "hook", last("hook", text=json.dumps(event("make install")))
        call = {"id": "1", "type": "function", "function": {"name": "shell", "arguments": "{}"}}
        for name, points in ("call", 18), ("held call", 0):
            models.first = lambda _: {"role": "assistant", "content": None, "tool_calls": [call]}
            models.end_of_answer = super(Actors, models).end_of_answer
            models.merit = lambda _, points=points: points
            yield name, last(*ask, "--tools", "tools.json", "--guard", "shell")
        del models.end_of_answer
        for name, kind, failing in (
            ("missing", ANSWER, [2]),
            ("no scores", JUDGE, [0, 1, 2]),
            ("no answers", ANSWER, [0, 1, 2]),
        ):
            models.play("divided")
            for node in failing:
                models.fail(node, kind, "no credit")
            yield name, last(*ask)
        models.play("agreed")
        models.stall()
        cancelled = json.loads(get(f"{cls.url()}/rounds", body={"question": "Q?"})[2])["id"]
        home.run("rounds", "cancel", cancelled)
        models.release()
        yield "cancelled", cancelled

    @classmethod
    def url(cls):
        return f"http://127.0.0.1:{cls.home.base + 301}/v1"

    def commands(self, *words):
        below = commands_in(self.home.run(*words, "--help").stdout)
        return [one for name in below for one in self.commands(*words, name)] or [" ".join(words)]

    def test_each_command_is_compared_or_excused(self):
        excused = {" ".join(one.split()) for text in EXCUSED.values() for one in text.split(",")}
        self.assertEqual(set(self.commands()), {*OF_ROUND, *OF_COUNCIL, *excused})

    def test_the_reports_of_each_outcome(self):
        self.assertEqual(len(set(self.rounds.values())), len(self.rounds))
        for outcome, round_id in self.rounds.items():
            self.home.run("rounds", "export", round_id, "--out", "PROOF")
            for command, lines in OF_ROUND.items():
                for line in lines:
                    arguments = f"{command} {line}".replace("ID", round_id).split()
                    with self.subTest(outcome=outcome, command=command, line=line):
                        piped = self.compare(arguments, COLUMNS, markdown=outcome == "review")
                        if "--details" not in line:
                            self.assertNotRegex(piped, rf"{HASH.pattern}|(?i:epoch|expiry)|  ok  ")

    def test_the_other_reports(self):
        self.models.play(WITHOUT_TIE)
        body = {"model": "decent", "receipt": True, "messages": [{"role": "user", "content": "Q?"}]}
        reply = get(f"{self.url()}/chat/completions", body=body)[2]
        (self.home.path / "reply.json").write_text(reply)
        node = str(self.home.council / "nodes/node1")
        for command, lines in OF_COUNCIL.items():
            for line in lines:
                arguments = [word.replace("NODE", node) for word in f"{command} {line}".split(" ")]
                arguments = [word for word in arguments if word]
                with self.subTest(command=command, line=line):
                    if command in ("batch", "evaluate", "hook install", "review"):
                        self.piped(*arguments)  # the first run stores its work
                    self.assertTrue(self.compare(arguments, WIDE, without_figures).strip())

    def test_a_question_costs_the_same_calls(self):
        self.models.play(WITHOUT_TIE)
        check = "check Q? --answer-file answer --wait-for-all"
        for line in "ask Q? --wait-for-all", "ask Q? -m alice", check:
            calls = []
            for run in self.piped, lambda *words: self.shown(*words, columns=COLUMNS):
                self.models.requests.clear()
                run(*line.split())
                calls.append(len(self.models.requests))
            self.assertEqual(*calls, line)
            self.assertTrue(calls[0])

    def test_verify_is_short_and_names_each_doubt(self):
        def verify(outcome, expect=0, **variables):
            self.home.run("rounds", "export", self.rounds[outcome], "--out", "PROOF")
            return self.home.run("verify", "PROOF", expect=expect, **variables)

        self.assertRegex(
            verify("agreed").stdout,
            r"\AValid: [34] of 4 .*\nQuestion +Q\?\nOptions .*\nAnswer .*\nWinner .*, high \w+\n\Z",
        )
        self.assertRegex(verify("dose").stdout, r"(?m)^Winner .*rejected.*\nWithheld ")
        self.assertRegex(verify("held call").stdout, r"(?m)^Withheld ")
        self.assertNotRegex(verify("held call").stdout, r"(?m)^(Answer|Call|Winner) ")
        self.assertRegex(verify("no scores").stdout, r"(?m)^Outcome +failed")
        foreign = verify("agreed", NOT_AUTHENTICATED, HOME=str(self.home.path / "stranger"))
        self.assertNotRegex(foreign.stdout, "(?i)valid|verified|your council")
        self.assertIn("--roster", foreign.stderr)
        proof = self.home.path / "PROOF"
        proof.write_bytes(proof.read_bytes().replace(b"1648", b"1658"))
        self.assertEqual(self.home.run("verify", "PROOF", expect=INVALID).stdout, "")

    def test_the_best_answer_of_a_tie_is_named_as_random(self):
        essays = [("Hello.", "", 18), ("Hi there.", "", 18), ("Welcome.", "", 18)]
        for scene, line, tied in (
            (WITHOUT_TIE, "judge Q? --answer 1648 --answer Never.", 2),
            (WITHOUT_TIE, "judge Q? --answer-file answer --answer-file right", 0),
            (essays, "ask Q? --wait-for-all", 3),
            ([("Hello.", "", 20), *essays[1:]], "ask Q? --wait-for-all", 0),
        ):
            with self.subTest(line=line, tied=tied):
                self.models.play(scene)
                text = " ".join(self.piped(*line.split())[1].split())
                self.assertEqual("best of" in text, line.startswith("judge") or not tied)
                self.assertEqual(re.findall(r"(\d) tied.*random", text), [str(tied)] * (tied > 0))

    def test_an_essay_has_one_level(self):
        essay = self.rounds["hello"]
        listed = self.home.run("rounds", "ls", "--limit", 100).stdout
        self.assertRegex(listed, rf"{essay[:8]} .* medium ")
        self.assertRegex(self.home.run("explain", essay).stdout, "(?m)^Confidence medium")


class Scripted(WithBoth):
    def setUp(self):
        self.home = Home(self)
        self.home.up(*["scripted"] * 4, "--budget", 5)

    def test_the_drill(self):
        self.assertIn("Passed", self.compare(["drill", "--faulty", "1"], WIDE, without_figures))

    def test_findings_begin_with_their_place(self):
        arguments = ["review", "--file", str(ROOT / "deploy/examples/sample.diff")]
        self.piped(*arguments)  # the first run stores its work
        self.assertRegex(self.compare(arguments, COLUMNS, without_figures), r"(?m)^\S+:\d+: \w+: ")

    def test_status_counts_a_node_as_down_immediately(self):
        self.assertRegex(
            self.home.run("status").stdout,
            r"\ACouncil .*: 4 of 4 nodes are up\.\n"
            r"(  \w+ +scripted +up\n){4}Today +\$0\.00 of \$5\.00\n",
        )
        for node, name, health in (4, "dave", "3 of 4 .* more"), (3, "carol", "2 of 4 .* needs"):
            os.kill(int((self.home.council / f"run/node{node}.pid").read_text().split()[0]), 9)
            wait_until(lambda name=name: not self.is_linked(name), "the link is lost")
            text = self.home.run("status").stdout
            self.assertRegex(text, rf"\ACouncil .*: {health}")
            self.assertRegex(text, rf"(?m)^  {name} +scripted +down\b")
            self.assertEqual(text.count(name), 1)
            self.assertEqual(self.home.json("status")["can_answer"], name == "dave")

    def is_linked(self, name):
        return any(p["linked"] for p in self.home.json("peers")["peers"] if p["name"] == name)

    def test_up_prints_each_address_once(self):
        addresses = re.findall(r"http://\S+", self.home.run("up").stdout)
        self.assertEqual(len(addresses), 2)
        self.assertEqual(len(set(addresses)), 2)


if __name__ == "__main__":
    unittest.main()
