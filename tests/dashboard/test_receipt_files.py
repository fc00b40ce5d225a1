"""The page verifies receipts as decentctl does, and shows only signed texts."""

import base64
import json
import random
import struct

import forge
from councils import GUARDED_DUELS, Answer, Council, entry, tool
from pages import HOSTILE, PagesTest
from programs import decentctl
from proofs import VerifierTest, concluded

VERIFY = """async (data) => {
  const { readReceiptFile, verifyReceiptFile } = await import('/proof/receipt_file.js');
  try {
    return (await verifyReceiptFile(readReceiptFile(new TextEncoder().encode(data)), null)).checks;
  } catch (error) {
    return error.check ?? String(error);
  }
}"""
FINISH = {"stop_reason": "tool_use", "status": "completed"}  # of Messages, and of Responses
ROLE = {"role": "assistant"}
CALL = {"name": "pay", "arguments": '{"to": "ada", "sum": 1.50, "id": 1234567890123456789}'}


def parts_of(forged, signers=(0, 2)):
    """A receipt with its attachments, built from SPEC.md, section 9."""
    data = b"decentd receipt\1" + forge.sha256(forged.roster) + forged.round_id
    data += forged.verdict.encode() + bytes([len(signers)])
    for node in signers:
        body = (
            forged.decision(forged.verdict) + forge.implicit(3, node) + forge.implicit(4, node // 2)
        )
        data += struct.pack(">HBB", node, node, node // 2) + forged.sign(forge.DECISION, node, body)
    bodies = {forge.sha256(slot.proposal): slot.proposal for slot in forged.slots}
    winner = bodies.get(forged.verdict.winner)
    parts = {"bytes": data, "roster": forged.roster, "query": forged.query, "winner": winner}
    return {**parts, "delivery": forged.reply} if forged.reply else parts


def as_json(parts):
    return {name: data and base64.b64encode(data).decode() for name, data in parts.items()}


def chat(text, /, *calls, **more):
    calls = [{"type": "function", "function": call} for call in calls]
    message = {**ROLE, "content": text, "tool_calls": calls, **more}
    return {"choices": [{"message": message, "finish_reason": "tool_calls"}]}


class Receipts(VerifierTest):
    def setUp(self):
        super().setUp()
        self.round = self.played()
        self.parts = parts_of(self.round)

    def played(self, **roster):
        answers = dict.fromkeys(range(4), Answer(HOSTILE, [tuple(CALL.values())]))
        council = Council(tools=tool("pay"), **roster)
        return concluded(self.page, council.round(answers, lambda *_: entry(20)))

    def failure(self, parts, reply=None):
        """The check that fails in both verifiers, or None."""
        receipt = as_json(parts)
        text = json.dumps({**FINISH, **reply, "receipt": receipt} if reply else receipt)
        theirs = self.decentctl(text.encode(), roster=False)
        self.assertEqual(
            self.page.evaluate(VERIFY, text), theirs.get("failed_check") or theirs["checks"]
        )
        return theirs.get("failed_check")

    def test_changed_bytes_and_signers(self):
        self.assertIsNone(self.failure(self.parts))
        lot = random.Random(1)
        for name in [*self.parts] + ["bytes"] * 25:
            data = bytearray(self.parts[name])
            data[lot.randrange(len(data))] ^= 1 << lot.randrange(8)
            self.assertIsNotNone(self.failure({**self.parts, name: data}))
        for signers, check in ([1], "decisions"), ([1, 1], "encoding"), ([1, 2, 3], None):
            self.assertEqual(self.failure(parts_of(self.round, signers)), check)

    def test_replies(self):
        text = {"type": "text", "text": HOSTILE}
        given = {"id": 1234567890123456789, "sum": 1.5, "to": "ada"}
        use = {"type": "tool_use", "name": "pay", "input": given}
        part = {**text, "type": "output_text"}
        output = [{**ROLE, "type": "message", "content": [part]}, {"type": "function_call", **CALL}]
        right = chat(HOSTILE, CALL)
        for reply in right, {**ROLE, "content": [text, use]}, {"output": output, "error": None}:
            self.assertIsNone(self.failure(self.parts, reply))
        for reply in [
            chat(None, CALL),
            chat(HOSTILE),
            chat(HOSTILE, CALL, role="system"),
            {"role": "user", "content": [text, use]},
            {"output": [{**output[0], "role": "developer"}, output[1]]},
            chat(HOSTILE, CALL, CALL),
            {**ROLE, "content": [text, {**use, "input": {**given, "id": given["id"] - 1}}]},
            {**ROLE, "content": [text, {**use, "input": {**given, "id": float(given["id"])}}]},
            {**ROLE, "content": [text, {**use, "type": "other"}]},
            chat(HOSTILE[:9], CALL, refusal=HOSTILE[9:]),
            chat(HOSTILE, CALL, function_call=CALL),
            {"output": [*output, {"type": "local_shell_call"}]},
            {"choices": right["choices"] + chat("other")["choices"]},
            {**right, "content": "other"},
            {**right, "winner": None},
            {"choices": 1},
            {"id": 1},
        ]:
            self.assertEqual(self.failure(self.parts, reply), "reply", reply)
        self.assertEqual(self.failure({**self.parts, "query": None}, right), "reply")
        # Before version 4, the verdict signs no reply, so the verifiers derive it from the winner.
        self.round = self.played(rule=GUARDED_DUELS, version=3)
        self.assertIsNone(self.failure(parts_of(self.round), right))
        self.round.verdict.counts = 4, 0, 4, 4  # without judges
        self.assertIsNone(self.failure(parts_of(self.round), chat(None, CALL)))
        disguised = chat("other", type="x", **CALL)
        self.assertEqual(self.failure(parts_of(self.round), disguised), "reply")
        twice = '{"choices": [], ' + json.dumps({**right, "receipt": as_json(self.parts)})[1:]
        self.assertEqual(self.page.evaluate(VERIFY, twice), "encoding")
        verdict = self.round.verdict
        verdict.outcome, verdict.winner, verdict.result = 2, bytes(32), bytes(32)
        refusal = "The council's models declined to answer this request."
        self.assertIsNone(self.failure(parts_of(self.round), chat(refusal)))
        self.assertEqual(self.failure(parts_of(self.round), chat(refusal, CALL)), "reply")
        judged = Council(candidates=[Answer("a"), Answer("b")]).round({}, lambda _, i: entry(i % 2))
        parts = parts_of(concluded(self.page, judged))
        self.assertEqual([self.failure(parts, {"winner": i}) for i in (0, 1)], ["reply", None])
        honest = {0: 2, 1: 1}
        for ranks in honest, {0: 1, 1: 1}, {0: 0, 1: 1}, {0: 2, 1: 2}, {1: 2, 0: 1}, {0: 2}:
            reply = {"winner": 1, "answers": [{"index": i, "rank": r} for i, r in ranks.items()]}
            self.assertEqual(self.failure(parts, reply), None if ranks is honest else "reply")

    def test_all_signed_options_are_shown(self):
        fields = [forge.block(1, b"pay"), forge.block(2, b"Pays."), forge.block(3, b'{"a":1}')]
        fields += [forge.implicit(4, 1), forge.block(5, b"memo"), forge.implicit(6, 1)]
        numbers = {4: 4000, 5: 5000, 6: 6000, 7: 7000, 9: 1, 12: 2, 13: 1, 15: 1, 16: 1}
        message = forge.block(1, b"user") + forge.block(2, b"Which?")
        blocks = {1: bytes(32), 2: message, 3: b"", 8: bytes(16), 11: b"".join(fields)}
        blocks[17] = forge.block(1, b"look") + forge.block(2, b"Looks.")
        self.round.query = b"".join(
            forge.block(n, blocks[n]) if n in blocks else forge.implicit(n, numbers[n])
            for n in sorted(blocks | numbers)
        )
        data = json.dumps(as_json({**parts_of(self.round), "winner": None})).encode()
        options = self.decentctl(data, roster=False)["options"]
        (offered,) = options.pop("tools")
        self.assertEqual([one["description"] for one in options.pop("other_tools")], ["Looks."])
        policy = [
            offered.get(name) for name in ("require_agreed", "always_judged", "prose_arguments")
        ]
        self.assertEqual(policy, [True, True, ["memo"]])
        expected = {"answer_soft_ms": 4000, "answer_hard_ms": 5000, "sheet_soft_ms": 6000}
        expected |= {"sheet_hard_ms": 7000, "tool_choice": "required", "parallel_tool_calls": False}
        expected |= {"wait_for_all": True, "judges_optional": True}
        self.assertEqual(options, expected)
        file = self.directory / "options.html"
        decentctl("verify", "--page", file)
        page = self.open(file.as_uri(), origins=["file://"], offline=True)
        page.get_by_label("Proof or receipt").set_input_files(
            {"name": "receipt", "mimeType": "", "buffer": data}
        )
        page.get_by_role("button", name="Verify in this browser").click()
        shown = page.get_by_role("region", name="Question").text_content()
        pairs = [f"{name} {value}".replace("_", " ").lower() for name, value in expected.items()]
        for text in "Pays.", "Looks.", '{"a":1}', "pay.memo", *pairs:
            self.assertIn(text, shown)

    def test_the_offline_page(self):
        file = self.directory / "verify.html"
        decentctl("verify", "--page", file)
        page = self.open(file.as_uri(), origins=["file://"], offline=True)

        def choose(name, data):
            page.get_by_label("Proof or receipt").set_input_files(
                {"name": name, "mimeType": "", "buffer": data}
            )
            page.get_by_text(f"File {name}").wait_for()

        def verify(result):
            page.get_by_role("button", name="Verify in this browser").click()
            page.locator(f".verify-result .notice.{result}").wait_for()
            return page.locator(".untrusted").all_inner_texts()

        reply = {**chat(HOSTILE, CALL), "receipt": as_json(self.parts)}
        choose("reply", json.dumps(reply).encode("utf-16"))
        verify("warn")
        page.get_by_label("Councils that you trust").fill("0" * 64)
        page.get_by_role("button", name="Save").click()
        page.get_by_text("not a council that you trust").wait_for()
        self.assertEqual(verify("error"), [])
        page.get_by_role("button", name="Trust the council of this proof").click()
        page.get_by_text("✓ a council that you trust").wait_for()
        asked, answered = verify("ok")
        self.assertEqual(asked, "Which?")
        self.assertIn("<script>", answered)
        self.assertEqual(page.locator("[data-assurance=unknown]").count(), 0)
        page.screenshot(path=PagesTest.screenshots() / "receipt.png", full_page=True)
        choose("altered", json.dumps({**reply, **chat("other")}).encode())
        self.assertEqual(verify("error"), [])
        choose("bare", self.parts["bytes"])
        verify("error")
        line = b"decentd-roster/1/%s//" % base64.urlsafe_b64encode(self.round.roster).rstrip(b"=")
        page.get_by_label("Roster", exact=True).fill(line.decode() + forge.sha256(line).hex()[:8])
        self.assertEqual(verify("ok"), [])
