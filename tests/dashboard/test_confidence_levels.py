"""The level and the summary of random rounds agree with their score sheets."""

import json
import random
import unittest

from councils import (
    GUARDED_DUELS,
    Answer,
    Council,
    any_council,
    entry,
    spare_judges,
    text_field,
)
from forge import ANSWERS, number
from proofs import VerifierTest, concluded

SEED, ROUNDS = 46, 100
GOOD, ACCEPTABLE = 15, 10  # points
MODELS = ["a", "org/A", "a:latest", "b", "c", "d", "scripted", ""]
MODELS += ["a:3b", "a:3B-q8_0", "a:0.5b", "b-Q4_K_M.gguf"]


def random_round(rng, ranking_judges=lambda _: 0):
    older = [{"rule": GUARDED_DUELS, "version": version} for version in (3, 4, 8)]
    roster = any_council(rng) | rng.choice([{}] * 9 + older)
    council = Council(**roster, question=f"{rng.random()}?")
    council.committee = rng.choice([0] * 6 + [1, 2])
    choices = rng.choice([["x"], ["x", "y"], ["x", "y", "z"], [""], ["x", "x", ""]])
    results = {i: rng.choice(choices) for i in council.panel(ANSWERS)}
    padding = rng.choice(["", "é" * 40 + "\n## A **b** `c`\n- 2**3 [d](http://e)\n```py\n" * 9])
    answers = {
        i: Answer(f"{result} {i}{padding}", more=text_field(2, rng.choice(MODELS)))
        for i, result in results.items()
    }
    points = rng.choice([[15, 20], [15, 20], [10, 14.999, 15], [9.999, 10], [10, 14.999]])

    def judge(member, author):
        notes = b""
        if council.version >= 4:
            notes = text_field(7, results[author] if rng.random() < 0.9 else f"As {member} puts it")
            notes += number(8, round(1000 * rng.choice(points))) * rng.randrange(2)
        same = bool(results[author]) and results[author] == results.get(member)
        reason = rng.choice(["", f"Reason {member}"])
        return entry(rng.choice(points), reason=reason, same_result=same, more=notes)

    absent = spare_judges(rng, council)
    ranking = rng.sample(range(council.n), ranking_judges(council.n))
    return council.round(answers, judge, absent, ranking)


def random_value(rng, depth=0):
    if depth == 0 or (depth < 3 and rng.random() < 0.3):
        return {name: random_value(rng, depth + 1) for name in rng.sample(["a", '"}', "é"], 2)}
    return rng.choice([1, 1.0, 2, None, [1, {"a": 2}], "é" * 32, "é" * 33, "é" * 34, {}])


def fields_of(value, path=()):
    if not isinstance(value, dict):
        return [(path, value)]
    return [one for name in value for one in fields_of(value[name], (*path, name))]


class Levels(VerifierTest):
    def bases_of(self, rounds, **how):
        seen = set()
        for count in range(rounds):
            with self.subTest(seed=SEED, round=count):
                forged = random_round(random.Random(f"{SEED} {count}"), **how)
                bundle = concluded(self.page, forged).encode()
                report = self.decentctl(bundle, roster=False)
                self.check_level(report)
                seen.add(report["confidence"]["basis"])
        return seen

    def check_level(self, report):
        confidence, summary = report["confidence"], report["summary"]
        level, agreeing = confidence["level"], confidence["agreeing"]
        scores = {
            one["agent"]: one["sheet"]["scores"][report["winner"]]
            for one in report["agents"]
            if one["sheet"] and one["sheet"]["scores"]
            if "likelihood" not in str(one["sheet"]["scorer"])
        }
        objecting = {one["agent"]: one["score"] for one in confidence["objections"]}
        self.assertEqual(objecting, {name: one for name, one in scores.items() if one < GOOD})
        self.assertEqual(len(summary["objections"]) + summary["more_objections"], len(objecting))
        self.assertEqual(agreeing, report["support"]["members"])
        self.assertEqual(summary["warning"] is not None, level in ("low", "rejected"))
        self.assertRegex(summary["headline"] or "None", f"^{level}")
        refusing = sum(one < ACCEPTABLE for one in scores.values())
        if level == "high":
            self.assertGreater(4 * agreeing, 3 * confidence["asked"])
            self.assertEqual(refusing, 0)
        if level == "rejected":
            self.assertGreater(refusing, report["tolerated"]["judges"])

    def test_fields_of_json(self):
        rng, seen = random.Random(SEED), set()
        for _ in range(ROUNDS // 2):
            choices = [random_value(rng) for _ in range(rng.randint(1, 4))]
            values = [{**rng.choice(choices), "reason": i} for i in range(4)]
            answers = {
                i: Answer(json.dumps(one, indent=i or None), more=text_field(2, f"model{i}"))
                for i, one in enumerate(values)
            }
            forged = Council(4, structured=True).round(
                answers,
                lambda _, i: entry(16 if i else 20, same_result=True, more=text_field(7, "x")),
            )
            bundle = concluded(self.page, forged).encode()
            theirs = self.decentctl(bundle, roster=False)
            fields = [one for value in values for one in fields_of(value)]
            shared = [
                one for one in fields if fields.count(one) > 1 and "é" * 33 not in str(one[1])
            ]
            lacking = sorted({one[0] for one in shared if one not in fields_of(values[0])})
            self.assertEqual(theirs["confidence"]["fields"], [".".join(one) for one in lacking[:5]])
            seen.add((bool(lacking), theirs["confidence"]["level"]))
        self.assertEqual(seen, {(True, "medium"), (False, "high")})

    def test_judges_that_only_rank(self):
        rng = random.Random(SEED)
        seen = self.bases_of(ROUNDS // 2, ranking_judges=lambda n: rng.randint(n - 2, n))
        self.assertLessEqual({"unchecked", "few_approvals", "few_models"}, seen)

    def test_random_rounds(self):
        seen = self.bases_of(ROUNDS)
        expected = """judges_reject few_approvals one_member agreement few_models plurality
            disagreement good_scores weak_scores objection"""
        self.assertEqual(seen, set(expected.split()))


if __name__ == "__main__":
    unittest.main()
