"""Compares the verifier in the browser with decentctl, for rosters from version 4 on. Verdicts sign
the page's reply, so decentctl accepts them only if it computes the same bytes."""

import base64
import collections
import dataclasses
import json
import random
import struct
import unittest

import test_random_rounds as rounds
from brief import sample
from councils import (
    GUARDED_DUELS,
    MEMBERS_FIRST,
    Answer,
    Council,
    any_council,
    any_version,
    entry,
    text_field,
    tool,
)
from forge import ANSWERS, DECISION, SHEETS, block, number, sha256
from proofs import VerifierTest, concluded
from spellings import FRAMES, VALUES
from test_guarded_rounds import guarded
from test_receipt_files import as_json, parts_of

ROUNDS = sample(400, brief=160)
_RECEIPT = """async (text) => {
  const { readReceiptFile, verifyReceiptFile } = await import('/proof/receipt_file.js');
  const file = readReceiptFile(new TextEncoder().encode(text));
  return verifyReceiptFile(file, null).then(() => null, (error) => error.check);
}"""


def random_round(rng):
    council = rounds.random_council(rng)
    council.version = any_version(rng, oldest=4)
    council.rule = rng.choice([MEMBERS_FIRST] * 7 + [GUARDED_DUELS])
    if rng.random() < 0.6:
        council = dataclasses.replace(council, **any_council(rng))
        council.rule = rng.choice([council.rule] * 3 + [rng.randint(1, 10)])
    council.structured = rng.random() < 0.4
    plain, old_judge = rounds.answer_maker(rng), rounds.random_judge(rng, council)
    values, claims = rng.choice(VALUES), rng.choices(["", "a", "a", "b"], k=council.n)

    def make():
        answer = plain()
        if council.structured and not answer.calls:
            frame = rng.choice(["%s", " %s", '{"a":1,"a":%s}', *FRAMES[:3]])
            answer.text = frame % rng.choice(values)
        counts = [number(i, rng.choice([1, 7, 90, 2**60])) for i in (1, 2, 5, 6, 7)]
        answer.more = text_field(3, rng.choice(["", "stop", "length", "content_filter"]))
        answer.more += block(4, b"".join(count for count in counts if rng.random() < 0.8))
        return answer

    def judge(member, author):
        claim = claims[author % council.n] if rng.random() < 0.85 else "a"
        overall = number(8, rng.choice([0, 14_000, 18_000])) if rng.random() < 0.2 else b""
        return old_judge(member, author) + text_field(7, claim) + overall

    if rng.random() < 0.05:
        council.candidates = [plain() for _ in range(rng.randint(1, 5))]
    judges = council.panel(SHEETS)
    absent = rng.sample(judges, rng.randint(0, max(len(judges) - 1, 0) // 3))
    return council.round({i: make() for i in council.panel(ANSWERS)}, judge, absent)


class Version4(VerifierTest):
    maxDiff = None
    same_result, check = rounds.RandomRounds.same_result, rounds.RandomRounds.check

    def test_random_rounds(self):
        seen = collections.defaultdict(set)
        for count in range(ROUNDS):
            with self.subTest(seed=rounds.SEED, round=count):
                result = self.same_result(random_round(random.Random(f"{rounds.SEED} {count}")))
                seen["losses"].update(result["losses"])
                seen["contested"].add(result["contested"])
        self.assertLessEqual({"outvoted", "invalid", "scores", "lot"}, seen["losses"])
        self.assertEqual(seen["contested"], {None, False, True})

    def test_normal_spellings(self):
        council = Council(2, structured=True)
        for values in VALUES:
            text = f"[{','.join(values)}]"
            with self.subTest(text=text[:80]):
                answers = {0: Answer(text), 1: Answer(f" {text}")}
                self.same_result(council.round(answers, lambda *_: entry(20)))

    def test_fields_that_need_version_4(self):
        for failing, options in [
            ("roster", {"rule": MEMBERS_FIRST}),
            ("query_signature", {"tools": block(11, text_field(1, "pay") + number(7, 1))}),
            ("query_signature", {"other_tools": text_field(18, "decent-auto")}),
            ("query_signature", {"other_tools": number(19, 1)}),
            ("query_signature", {"earlier": self.message("assistant", "commentary")}),
            ("proposals", {"notes": {"more": text_field(7, "é" * 64)}}),
            ("proposals", {"notes": {"more": number(8, 0)}}),
        ]:
            self.check(failing, version=3, **options)
            self.check(None, version=4, **options)
        self.check("proposals", {"more": text_field(7, "é" * 64 + ".")}, version=4)
        self.check("proposals", {"more": number(8, 20_001)}, version=4)
        self.check("query_signature", version=4, earlier=self.message("user", "commentary"))
        self.check("query_signature", version=4, earlier=self.message("assistant", "other"))

    @staticmethod
    def message(role, phase):
        return block(2, text_field(1, role) + text_field(7, phase))

    def receipt(self, forged, withheld):
        """Of one member that calls pay, by SPEC.md."""
        report = self.browser_says(forged.encode(), trusted=False)["report"]
        texts = [b"tool_calls"] + [b"", b"pay", b"{}"] * (not withheld)
        delivery = b"decentd/reply" + bytes.fromhex(report["aggregate"]["digest"])
        delivery += struct.pack(">Biii", withheld, -1, -1, 0)
        delivery += b"".join(struct.pack(">I", len(text)) + text for text in texts)
        signed = b"decentd receipt\1" + sha256(forged.roster) + forged.round_id
        signed += forged.verdict.encode() + b"\1\0\0\0\0"
        signed += forged.sign(DECISION, 0, forged.decision(forged.verdict))
        parts = {"bytes": signed, "roster": forged.roster, "query": forged.query}
        parts |= {"winner": forged.slots[0].proposal, "delivery": delivery}
        return {name: base64.b64encode(data).decode() for name, data in parts.items()}

    def test_a_receipt_does_not_pass_for_a_withheld_call(self):
        council = Council(1, tools=tool("pay"))
        call = Answer(calls=[("pay", "{}")])
        calls = [{"type": "function", "function": {"name": "pay", "arguments": "{}"}}]
        message = {"role": "assistant", "tool_calls": calls}
        delivers = {"choices": [{"message": message, "finish_reason": "tool_calls"}]}
        error = {"error": {"code": "tool_call_rejected"}}
        for points, right, wrong in (20, delivers, error), (0, error, delivers):
            forged = concluded(self.page, council.round({0: call}, lambda *_, p=points: entry(p)))
            receipt = self.receipt(forged, withheld=points == 0)
            changed = receipt | {"delivery": base64.b64encode(b"other").decode()}
            for reply, parts, failing in [
                (right, receipt, None),
                (wrong, receipt, "reply"),
                (delivers, receipt | {"delivery": None}, "reply"),
                (right, changed, "delivery"),
            ]:
                text = json.dumps(reply | {"receipt": parts})
                self.assertEqual(self.page.evaluate(_RECEIPT, text), failing)
                theirs = self.decentctl(text.encode(), roster=False)
                self.assertEqual(theirs.get("failed_check"), failing)

    def test_a_receipt_does_not_show_whether_a_missing_judge_holds_a_call(self):
        answers = dict.fromkeys(range(4), Answer(calls=[("pay", "{}")]))
        for guard, absent, may_be_held in (2, [3], True), (2, [], False), (0, [3], False):
            council = Council(4, tools=guarded("pay", guard))
            forged = concluded(self.page, council.round(answers, lambda *_: entry(20), absent))
            without = as_json(parts_of(forged))
            del without["delivery"]
            whole = without | {"delivery": self.receipt(forged, withheld=False)["delivery"]}
            report = self.decentctl(json.dumps(whole).encode(), roster=False)
            self.assertEqual((report["delivered"], report["may_be_held"]), (True, may_be_held))
            for receipt in without, whole:
                text = json.dumps({"error": {"code": "tool_call_held"}, "receipt": receipt})
                failing = None if may_be_held else "reply"
                self.assertEqual(self.page.evaluate(_RECEIPT, text), failing)
                theirs = self.decentctl(text.encode(), roster=False)
                self.assertEqual(theirs.get("failed_check"), failing)


if __name__ == "__main__":
    unittest.main()
