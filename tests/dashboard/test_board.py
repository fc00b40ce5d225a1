"""The scoreboard of random rounds: each number follows from the score sheets, its sentence names
the step that has decided, and the chat's line has the same facts.

The environment variable DECENTD_E2E_SEED selects other random rounds."""

import base64
import collections
import json
import os
import random
import re
import statistics
import unittest
from dataclasses import dataclass

from councils import (
    GEOMETRIC_MEDIAN,
    GUARDED_DUELS,
    MEMBERS_FIRST,
    Answer,
    Council,
    entry,
    shaped,
    spare_judges,
    text_field,
    tool,
)
from forge import ANSWERS, SHEETS, block, number
from programs import environment, program
from proofs import VerifierTest, concluded
from terminal import on_terminal
from test_check_rounds import random_check
from test_random_rounds import random_round as old_round

SEED = int(os.environ.get("DECENTD_E2E_SEED", "1"))
ROUNDS = int(os.environ.get("DECENTD_BOARD_ROUNDS", "60"))
SHAPES = [(0, 0, 3)] * 3 + [(0, 0, 4)] * 3 + [(3, 3)] * 3 + [(0, 0, 5), (0, 0, 7), (10, 9)]
TIE_BREAKS = {"lot", "support"}

# The winners of the same scores under other lots, and the line.
_BOARD = """async ([data, json]) => {
  const names = ['proof/verify', 'proof/aggregate', 'proof/roster', 'level_line', 'report'];
  const { readBundle, aggregate, RULES, lineInWords, standingIn } =
    Object.assign({}, ...await Promise.all(names.map((name) => import(`/${name}.js`))));
  const report = await readBundle(Uint8Array.from(atob(data), (c) => c.charCodeAt(0)));
  const { roster, input } = report, explanation = JSON.parse(json), winners = new Set();
  for (let lot = 0; lot < 6; ++lot) {
    const digest = new Uint8Array(32).fill(lot);
    const answers = input.answers.map((one) => ({ ...one, digest: Uint8Array.of(one.author) }));
    const { ranking } = await aggregate(roster, RULES.indexOf(explanation.rule),
      { ...input, answers, roundId: digest, sheetsDigest: digest });
    winners.add(answers[ranking[0]].author);
  }
  const line = lineInWords(standingIn({ ...report, explanation }), String);
  return JSON.stringify([[...winners], line]);
}"""


@dataclass
class Round:
    """`marks`: (criteria, overall) in milli-points, by the names of the judge and the author.
    `claims`: by the same names."""

    council: Council
    forged: object
    marks: dict
    claims: dict

    def read(self, judge, author):
        """The total that the rule reads."""
        criteria, overall = self.marks[judge, author]
        if self.council.rule == MEMBERS_FIRST and overall is not None:
            return overall * len(criteria)
        return sum(criteria)


def random_answers(rng, council):
    """{author: (its result, its answer)}"""
    results = rng.choice([["x"], ["x", "y"], ["x", "x", "y"], ["x", "y", "z"], [""]])
    workers = council.panel(ANSWERS)
    silent = rng.sample(workers, int(len(workers) > 3 and rng.random() < 0.3))
    copies, answers = rng.random() < 0.15, {}
    for i in set(workers) - set(silent):
        result = rng.choice(results)
        own = f"{result} says {i}" + " so" * 30 * (i % 2)
        answer = Answer(f"{result} is it" if copies else own)
        if council.tools and result != "x":
            answer = Answer(calls=[("pay", json.dumps({"to": result}))])
        if council.structured:
            answer = Answer('{"a":1,"a":2}' if result in ("y", "") else f'{{"{result}":{i % 2}}}')
        answers[i] = result, answer
    return answers


def random_round(rng, rule, version=8, **more):
    council = Council(
        **shaped(*rng.choice(SHAPES)), rule=rule, version=version, question=f"{rng.random()}?"
    )
    council.criteria = rng.choice([1, 5, 5])
    council.owners = {i: rng.choice(["", "a", "b", "c"]) for i in range(council.n)}
    council.roster["drops"] = rng.randrange(2)
    vars(council).update(more)
    answers = random_answers(rng, council)
    worth = {result: rng.choice([4, 13, 18, 18]) for result in ("x", "y", "z", "")}
    noise = rng.choice([[0], [0, 1], [-1.04, 0, 0.96, 2], range(-4, 3)])
    liars = rng.sample(council.panel(SHEETS), rng.choice([0, 1, 1]))
    marks, claims = {}, {}
    own_words = rng.choice([0.1, 0.1, 0.9])

    def judge(member, author):
        result = answers[author][0]
        points = [worth[result] + rng.choice(noise) for _ in range(council.criteria + 1)]
        overall, *criteria = [round(1000 * (20 - x if member in liars else x)) for x in points]
        overall = overall if version >= 4 and rng.random() < 0.9 else None
        marks[f"node-{member}", f"node-{author}"] = criteria, overall
        claim = f"as {member} puts it" if rng.random() < own_words else result
        claims[f"node-{member}", f"node-{author}"] = claim
        notes = text_field(7, claim)
        notes += b"" if overall is None else number(8, overall)
        return entry(
            *(one / 1000 for one in criteria),
            reason=f"Reason {member}",
            partial=rng.random() < 0.02,
            same_result=member in answers and answers[member][0] == result != "",
            more=notes * (version >= 4),
        )

    ranking = rng.sample(council.panel(SHEETS), int(rng.random() < 0.15))
    texts = {i: answer for i, (_, answer) in answers.items()}
    forged = council.round(texts, judge, spare_judges(rng, council), ranking)
    return Round(council, forged, marks, claims)


def scripted(rule, results, *sheets):
    """Three or more workers with these results, and separate judges with these scores."""
    council = Council(**shaped(len(results), len(sheets)), rule=rule, version=8)
    council.criteria = len(sheets[0][0]) if isinstance(sheets[0][0], tuple) else 1

    def judge(member, author):
        scores = sheets[member - len(results)][author]
        scores = scores if isinstance(scores, tuple) else [scores]
        return entry(*scores, more=text_field(7, results[author]))

    return council.round({i: Answer(f"{one} {i}") for i, one in enumerate(results)}, judge)


def tenths(milli):
    return milli // 100 / 10


def counted(row):
    return [cell["score"] for cell in row["cells"] if cell and not cell["left_out"]]


class Board(VerifierTest):
    maxDiff = None

    def agreed(self, forged):
        """The board, decentctl's report, and the winners under other lots."""
        bundle = concluded(self.page, forged).encode()
        report = self.decentctl(bundle, roster=False)
        self.assertTrue(report["valid"], report)
        board = report["board"]
        if not board:
            return None, report, []
        data = [base64.b64encode(bundle).decode(), json.dumps(report)]
        winners, line = json.loads(self.page.evaluate(_BOARD, data))
        self.check_line(line, board, report)
        self.check_templates(board)
        return board, report, winners

    def check_templates(self, board):
        """They have the board's words, and each name is in braces."""
        for part, template in board["templates"].items():
            text = json.dumps(template)
            self.assertEqual(json.loads(re.sub(r"\{(node-\d+)\}", r"\1", text)), board[part])
            self.assertNotRegex(text, r"(?<!\{)node-")

    def check_line(self, line, board, report):
        """The line above an answer, against the other parts of the report."""
        confidence, summary, answers = report["confidence"], report["summary"], len(board["rows"])
        self.assertRegex(line["level"], f"^{confidence['level']}")
        cause, _, quote = (line["cause"] or "").partition(' "')
        self.assertIn(quote.rpartition('"')[0], summary["headline"])
        if re.search(r"\bagree\b", cause):
            numbers = [int(one) for one in re.findall(r"\d+", cause.replace("both", "2"))]
            self.assertEqual((numbers[0], numbers[-1]), (confidence["agreeing"], answers))
        rivals = [name for one in summary["other_results"] for name in one["agents"]]
        self.assertLessEqual(confidence["agreeing"] + len(rivals), answers)
        standings = {one["standing"] for one in summary["other_results"]}
        self.assertEqual("reject" in (line["rivals"] or ""), standings == {"rejected"})
        for part, counted_ in ("rivals", rivals), ("objections", confidence["objections"]):
            self.assertEqual(int((line[part] or "0").split()[0]), len(counted_))
        unscored = [one["agent"] for one in board["judges"] if not one["scored"]]
        unscored = [name for name in unscored if name not in board["absent"]]
        for part, names in ("absent", board["absent"]), ("unscored", unscored):
            named = re.findall(r"node-\d+|\d+", line[part] or "")
            self.assertEqual(named, names if len(names) <= 2 else [str(len(names))])

    def check_labels(self, played, board, report):
        labels = {row["group"]: row["result"] for row in board["rows"] if row["result"]}
        self.assertEqual(len(set(labels.values())), len(labels))
        objecting = [one["agent"] for one in report["confidence"]["objections"]]
        self.assertNotIn(board["rows"][0]["noted_by"], objecting)
        for row in filter(lambda one: one["noted_by"], board["rows"]):
            authors = [one["agent"] for one in board["rows"] if one["group"] == row["group"]]
            self.assertIn(row["result"], [played.claims[row["noted_by"], one] for one in authors])

    def check_cells(self, played, board, report):
        council, judges = played.council, [one["agent"] for one in board["judges"]]
        self.assertEqual(judges, [f"node-{i}" for i in council.panel(SHEETS)])
        listed = [row["agent"] for row in board["rows"]] + board["absent"]
        self.assertCountEqual(listed, [f"node-{i}" for i in council.panel(ANSWERS)])
        answers = {one["agent"]: one["answer"] for one in report["agents"]}
        self.assertEqual(answers[listed[0]]["rank"], 1)
        objecting = []
        for row in board["rows"]:
            for judge, cell in zip(judges, row["cells"], strict=True):
                self.assertEqual(cell is not None, (judge, row["agent"]) in played.marks)
                if cell:
                    total = played.read(judge, row["agent"])
                    self.assertEqual(cell["score"], tenths(total // council.criteria))
                    criteria = played.marks[judge, row["agent"]][0]
                    self.assertEqual(cell["criteria"], list(map(tenths, criteria)))
                    objecting += [judge] * cell["objects"]
            if board["column"]:
                shown = round(answers[row["agent"]]["robust_score"] * 1e6)
                self.assertEqual(row["score"], tenths(shown // 1000))
            if board["rule"] in ("median_of_totals", "krum", "unsafe_mean"):
                rule = statistics.mean if board["rule"] == "unsafe_mean" else statistics.median
                self.assertAlmostEqual(row["score"], rule(counted(row)), delta=0.101)
            if row["medians"]:
                self.assertAlmostEqual(row["score"], statistics.mean(row["medians"]), delta=0.101)
        objections = report["confidence"]["objections"]
        self.assertCountEqual(objecting, [one["agent"] for one in objections])
        self.assertFalse({one["agent"] for one in board["other_judges"]} & set(objecting))
        self.assertIn(board["rows"][0]["shared"], (None, report["confidence"]["agreeing"]))

    def check_steps(self, played, board, report, winners):
        rows, winner = {row["agent"]: row for row in board["rows"]}, board["rows"][0]
        losses = {one["agent"]: (one["answer"] or {}).get("lost_by") for one in report["agents"]}
        kinds = {step["kind"] for step in board["steps"]}
        for step in board["steps"]:
            rival = rows[step["rival"]]
            if step["kind"] in ("duel", "lot") and not board["column"] and counted(rival):
                leads = [
                    played.read(judge["agent"], winner["agent"])
                    - played.read(judge["agent"], rival["agent"])
                    for judge, cell in zip(board["judges"], rival["cells"], strict=True)
                    if cell and not cell["left_out"]
                ]
            if step["kind"] == "duel":
                self.assertGreater(statistics.median(leads), 0)
                self.assertEqual(step["count"], sum(lead > 0 for lead in leads))
                self.assertEqual(step["of"], len(leads))
            if step["kind"] == "members":
                others = [row for row in rows.values() if row["group"] != "A"]
                self.assertGreater(step["count"], max(row["shared"] or 1 for row in others))
                for row in others:
                    self.assertIn(losses[row["agent"]], ("outvoted", "invalid"))
            if step["kind"] == "score" and step["count"] == 0:
                self.assertEqual(winner["score"], max(row["score"] for row in rows.values()))
        # Copies and Krum's equal judges have lots of their own.
        has_lots = any(not counted(row) for row in rows.values()) or board["rule"] == "krum"
        if not kinds & (TIE_BREAKS | {"most_duels", "worst_duel"}) and not has_lots:
            self.assertEqual([f"node-{i}" for i in winners], [winner["agent"]])
        if report["tie"]:
            self.assertTrue(kinds & (TIE_BREAKS | {"most_duels"}) or "invalid" in losses.values())
        best = max(statistics.median(counted(row)) for row in rows.values() if counted(row))
        is_explained = any(one["kind"] not in ("fault", "number") for one in board["doubts"])
        self.assertEqual(is_explained, best > statistics.median(counted(winner)) + 1e-9)

    def kinds_in(self, name, rounds, make):
        seen = collections.Counter()
        for count in range(rounds):
            with self.subTest(seed=SEED, round=count):
                played = make(random.Random(f"{name} {SEED} {count}"))
                board, report, winners = self.agreed(played.forged)
                self.assertEqual(board is None, report["summary"] is None)
                if board:
                    self.check_cells(played, board, report)
                    self.check_steps(played, board, report, winners)
                    self.check_labels(played, board, report)
                    seen.update(["noted_by"] * bool(board["rows"][0]["noted_by"]))
                    seen.update(step["kind"] for step in board["steps"])
                    seen.update(line["mark"] for line in board["legend"])
        return set(seen)

    def test_default_rule(self):
        seen = self.kinds_in("default", ROUNDS, lambda rng: random_round(rng, MEMBERS_FIRST))
        self.assertLessEqual({"members", "duel", "lot", "!", "*", "~", "-", "( )"}, seen)
        self.assertIn("noted_by", seen)

    def test_geometric_median(self):
        seen = self.kinds_in("paper", ROUNDS // 2, lambda rng: random_round(rng, GEOMETRIC_MEDIAN))
        self.assertLessEqual({"score", "lot", "!", "*", "( )"}, seen)

    def test_older_rosters_other_rules_calls_and_json(self):
        def make(rng):
            rule = rng.choice([*range(1, 9), *[GUARDED_DUELS, MEMBERS_FIRST] * 4])
            version = rng.randint(4 if rule == MEMBERS_FIRST else 3, 8)
            more = rng.choice([{}, {"tools": tool("pay")}, {"structured": True}])
            return random_round(rng, rule, version, **more)

        self.assertLessEqual({"score", "duel", "lot"}, self.kinds_in("others", ROUNDS, make))

    def test_json_with_one_claim_and_differing_fields(self):
        seen = set()
        for count in range(ROUNDS // 4):
            rng = random.Random(f"fields {SEED} {count}")
            rule, shape = rng.choice([MEMBERS_FIRST, GEOMETRIC_MEDIAN]), rng.choice(SHAPES[:-1])
            council = Council(**shaped(*shape), rule=rule, version=8, structured=count % 2 == 0)
            values = {i: {"city": "Oslo", "year": rng.randrange(3)} for i in council.panel(ANSWERS)}
            forged = council.round(
                {i: Answer(json.dumps(value)) for i, value in values.items()},
                lambda _, i: entry(19 - i % 3, more=text_field(7, "Oslo")),
            )
            with self.subTest(seed=SEED, round=count):
                board, *_ = self.agreed(forged)
                self.assertNotIn("same result", board["sentence"])
                labels = {row["group"]: row["result"] for row in board["rows"]}
                self.assertLessEqual(list(labels.values()).count("Oslo"), 1)
                seen.add(len(labels) > 1)
        self.assertEqual(seen, {False, True})

    def test_committees_and_the_first_rosters(self):
        rounds = (old_round(random.Random(f"{SEED} {count}")) for count in range(ROUNDS // 2))
        boards = [self.agreed(forged)[0] for forged in rounds]
        self.assertEqual({one and one["rule"] for one in boards}, {None, "duels", "guarded_duels"})

    def test_a_judge_lies(self):
        sheets = (19, 17.4, 6), (14.96, 14, 7.2), (1, 2, 20)
        board, *_ = self.agreed(scripted(GEOMETRIC_MEDIAN, "xxy", *sheets))
        self.assertEqual(counted(board["rows"][0]), [19, 14.9, 1])
        cells = board["rows"][0]["cells"]
        self.assertEqual([cell["objects"] for cell in cells], [False, True, True])
        self.assertEqual([judge["far"] for judge in board["judges"]], [False, False, True])
        self.assertEqual(board["other_judges"], [{"agent": "node-3", "score": 19}])

    def test_the_cells_suggest_another_winner(self):
        def reasons(*round_):
            board, *_ = self.agreed(scripted(*round_))
            steps, doubts = ([one["kind"] for one in board[part]] for part in ("steps", "doubts"))
            return steps, doubts, board["open_criteria"]

        outvoted = reasons(MEMBERS_FIRST, "xxy", *[(17, 16, 19)] * 3)
        self.assertEqual(outvoted, (["members", "duel"], ["outvoted"], False))
        overruled = reasons(MEMBERS_FIRST, "xxy", *[(5, 4, 19)] * 3)
        self.assertEqual(overruled, (["duel"], ["fault"], False))
        by_duel = reasons(MEMBERS_FIRST, "xyz", (10, 9, 0), (20, 19, 0), (11, 18, 0))
        self.assertEqual(by_duel, (["duel"], ["duel"], False))
        cycle = reasons(MEMBERS_FIRST, "xyz", (18, 17, 16), (16, 18, 17), (17, 16, 18))
        self.assertEqual(cycle, (["lot"], [], False))
        # Each mean of the first answer is 10, but the geometric median of its criteria is higher.
        sheets = [(one, (10.5,) * 2, (0, 0)) for one in ((20, 0), (0, 20), (20, 20))]
        self.assertEqual(reasons(GEOMETRIC_MEDIAN, "xyz", *sheets), (["score"], ["score"], True))

    def test_a_terminal_folds_many_judges_and_shows_results_as_text(self):
        results = ['x\u202e" > node-1 20.0', *"yz" * 4, "y"]
        forged = scripted(GEOMETRIC_MEDIAN, results, *[(10 + e, *[4] * 9) for e in range(9)])
        proof = self.directory / "proof"
        proof.write_bytes(concluded(self.page, forged).encode())
        command = [program("decentctl"), "verify", proof, "--explain"]
        shown = on_terminal(command, environment(), self.directory, 80)
        self.assertRegex(shown.text, r"(?m)^> node-0 +! 10\.0 +18\.0 +14\.0 +A$")
        self.assertEqual(shown.text.count("\n> "), 1)
        self.assertNotIn("\u202e", shown.raw)
        self.assertLess(max(map(len, shown.text.partition("\nWinner")[2].split("\n")[:30])), 80)

    def test_second_pass(self):
        for first, doubts in (4, ["number"]), (19, None):
            parent = block(21, block(1, bytes(32)) + text_field(2, "The first answer."))
            council = Council(3, MEMBERS_FIRST, 8, other_tools=parent)
            council.earlier = block(2, text_field(1, "user") + text_field(2, "Which?"))
            forged = council.round(
                {i: Answer(f"{one} {i}") for i, one in enumerate("xxy")},
                lambda _, i: entry(16 + i, more=text_field(7, "xxy"[i])),
                given=lambda _, points=first: entry(points),
            )
            board, *_ = self.agreed(forged)
            self.assertEqual(board and [one["kind"] for one in board["doubts"]], doubts)

    def test_rounds_without_a_board(self):
        solo = Council(3, MEMBERS_FIRST, 8, members=["node-1"])
        given = Council(3, MEMBERS_FIRST, 8, candidates=[Answer("a"), Answer("b")])
        for forged in (
            solo.round({1: Answer("a")}, lambda *_: entry(20)),
            given.round({}, lambda *_: entry(20)),
            *(random_check(random.Random(seed)) for seed in range(3)),
        ):
            self.assertIsNone(self.agreed(forged)[0])


if __name__ == "__main__":
    unittest.main()
