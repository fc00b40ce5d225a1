"""A check confirms only what the members have written."""

import json
import random
import unittest

from councils import Council, shaped
from proofs import VerifierTest, concluded
from test_check_rounds import council_of
from test_verdicts import BOTH_RULES, played, stating


def payments(*pairs, note="my words"):
    rows = [{"account": account, "amount": amount, "note": note} for account, amount in pairs]
    return json.dumps({"payments": rows})


def random_value(rng, depth=0):
    if depth == 0 or (depth < 4 and rng.random() < 0.5):
        if rng.random() < 0.5:
            return [random_value(rng, depth + 1) for _ in range(rng.randint(0, 4))]
        return {name: random_value(rng, depth + 1) for name in rng.sample(["a", "", "é", "1"], 2)}
    return rng.choice([1, 1.0, 2, None, True, "", "x", "a b", "é", "y" * 70, "é" * 33])


def varied(rng, value):
    if rng.random() < 0.07:
        return random_value(rng, 3)
    if isinstance(value, dict):
        return {name: varied(rng, value[name]) for name in rng.sample(list(value), len(value))}
    if isinstance(value, list):
        return [varied(rng, one) for one in rng.choice([value, value[::-1]])]
    return value


class Fields(VerifierTest):
    maxDiff = None

    def check(self, text, members, given=("5", 18), shape=None, **more):
        council = council_of(**(shape or shaped(both=3)), text=text, version=8, **more)
        bundle = concluded(self.page, played(council, members, given)).encode()
        return self.decentctl(bundle, roster=False)["check"]

    def test_the_objects_of_a_list(self):
        right = ("DE11", 5), ("DE22", 7)
        members = [(payments(*right, note=f"note {i}"), "5", 18) for i in range(3)]
        swapped = ["payments[0].amount", "payments[1].amount"]
        for rule in BOTH_RULES:
            for pairs, outcome, fields in [
                (right, "confirmed", []),
                ([("DE99", 5), right[1]], "doubted", ["payments[0].account"]),
                ([("DE11", 7), ("DE22", 5)], "doubted", swapped),
                (right[:1], "doubted", ["payments[].account", "payments[].amount"]),
                (right[::-1], "no_objection", ["payments"]),
                ([*right, ("DE99", None)], "no_objection", ["payments[2].account"]),
            ]:
                check = self.check(payments(*pairs), members, rule=rule)
                self.assertEqual((check["outcome"], check["fields"]), (outcome, fields))

    def test_a_value_of_no_member_is_not_confirmed(self):
        members = [(json.dumps({"amount": 5, "id": f"A{i}"}), "5", 18) for i in range(3)]
        for value, cause, fields in [
            ("A9", "unconfirmed_field", ["id"]),
            (9, "unconfirmed_field", ["id"]),
            ("A1", "agreement", []),
            ("in other words", "agreement", []),
        ]:
            check = self.check(json.dumps({"amount": 5, "id": value}), members)
            self.assertEqual((check["cause"], check["fields"]), (cause, fields))
            self.assertEqual('"id"' in check["detail"], bool(fields))

    def test_plain_items_beside_own_notes(self):
        members = [(json.dumps([["A", "B", f"note {i}"]]), "5", 18) for i in range(3)]
        for row, cause in (["A", "B"], "agreement"), (["B", "A"], "unconfirmed_field"):
            self.assertEqual(self.check(json.dumps([[*row, "my note"]]), members)["cause"], cause)

    def test_shared_items_in_the_own_order_of_each_member(self):
        cities = ["Le Mans", "北京", "Oslo"]
        members = [(json.dumps(cities[i:] + cities[:i]), "5", 18) for i in range(3)]
        for own, fence, cause in [
            (cities[::-1], "```", "agreement"),
            (["Le Mans", "東京", "Oslo"], "```", "unconfirmed_field"),
            (cities[:2], "````", "unconfirmed_field"),
            ([*cities, "Le Mans"], "~~~", "unconfirmed_field"),
        ]:
            text = f"{fence}json\n{json.dumps(own)}\n{fence}"
            self.assertEqual(self.check(text, members)["cause"], cause)

    def test_the_level_of_a_winner_in_a_code_block(self):
        for accounts, level in (["DE99", "DE11", "DE11"], "medium"), (["A", "B", "C"], "high"):
            texts = [payments((one, 5), note=f"note {i}") for i, one in enumerate(accounts)]
            members = [(f"So:\n```\n{one}\n```", "5", 20 - i) for i, one in enumerate(texts)]
            for rule in BOTH_RULES:
                council = Council(**shaped(both=3), rule=rule, version=8)
                bundle = concluded(self.page, played(council, members)).encode()
                self.assertEqual(self.decentctl(bundle, roster=False)["confidence"]["level"], level)

    def test_judges_that_believe_the_text_do_not_hide_the_members(self):
        for shape in shaped(both=3), shaped(3, 3):
            for results, outcome, others in [
                ([("", 3)] * 3, "doubted", 3),
                ([("1658", 5)] * 3, "doubted", 3),
                ([("", 3), ("1648", 3), ("1658", 18)], "doubted", 2),
                ([("1658", 5), ("1658", 18), ("1658", 18)], "no_objection", 0),
                ([("1658", 6)] * 3, "confirmed", 0),
            ]:
                check = self.check("1658", stating(*results), ("1658", 18), shape)
                shown = sum(len(one["agents"]) for one in check["other_results"])
                self.assertEqual((check["outcome"], shown), (outcome, others))
        essay = self.check("Well.", stating(*[("", 3)] * 3), ("", 18))
        self.assertEqual(essay["outcome"], "no_objection")

    def test_random_lists_name_their_fields_unless_they_are_confirmed(self):
        rng, causes = random.Random(127), set()
        for _ in range(30):
            value = random_value(rng)
            text, *texts = (json.dumps({"v": varied(rng, value), "by": f"a {i}"}) for i in range(4))
            check = self.check(text, [(one, "5", 18) for one in texts])
            self.assertEqual(check["fields"] == [], check["outcome"] == "confirmed", text)
            causes.add(check["cause"])
        self.assertEqual(causes, {"agreement", "differing_field", "unconfirmed_field"})


if __name__ == "__main__":
    unittest.main()
