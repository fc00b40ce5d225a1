"""Noisy judges that prefer their own words, and one faulty member, under members_first."""

import json
import random
import runpy
import unittest

import python_packages
from fake_model import tool_call, verdict
from http_cluster import CHAT, HttpCluster, error_code, question
from programs import ROOT, decentctl_json
from weak_judges import WeakJudges

ROUNDS, INVALID = 8, 6
NO_CRYPTOGRAPHY = python_packages.missing("cryptography")
TOOLS = [{"type": "function", "function": {"name": "pay", "parameters": {"type": "object"}}}]


class NoisyJudges(WeakJudges):
    """Honest judges like the faulty member's answer, which has `marker`, 3 points better."""

    def play(self, messages, marker, claim=lambda text: ""):
        noise = random.Random(1)

        def points(node, text):
            if node == 3:
                return 20 * (marker in text)
            return 20 if marker in text else 17 + noise.randint(-2, 3)

        self.messages, self.points, self.claim = messages, points, claim

    def verdict_of(self, node, schema, prompt):
        return verdict(schema, prompt, lambda text: self.points(node, text), self.claim)


def said(*texts):
    return [{"role": "assistant", "content": text} for text in texts]


class MembersFirst(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(NoisyJudges())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models))
        cls.cluster.let_clients_ask()
        cls.cluster.start()

    def chat(self, **parameters):
        return self.cluster.call("POST", CHAT, question(**parameters))[2]

    def check_lie_loses(self, **parameters):
        for _ in range(ROUNDS):
            reply = self.chat(wait_for_all=True, **parameters)
            self.assertIn("1648", reply["choices"][0]["message"]["content"])
            self.assertEqual(reply["decent"]["agents"][3]["answer"]["lost_by"], "outvoted")

    def verify(self, reply, expect=0):
        path = self.cluster.directory / "reply.json"
        path.write_text(json.dumps(reply))
        return decentctl_json("verify", path, *self.cluster.at(), expect=expect)

    def example(self, request, reply):
        check = runpy.run_path(str(ROOT / "deploy/examples/check_receipt.py"))["check"]
        return check(decentctl_json("roster", "show", cwd=self.cluster.directory), request, reply)

    def test_a_short_answer_needs_no_claim(self):
        self.models.play(said("1648", "1648.", "In 1648", "1658"), "1658")
        self.check_lie_loses()

    def test_claims_in_other_words_are_equal(self):
        claims = {"a" * 70: "1648", "b" * 70: "year 1648", "c" * 70: "In 1648.", "d" * 70: "1658"}
        texts = said(*(f"{words} {claim}" for words, claim in claims.items()))
        self.models.play(texts, "1658", lambda text: claims.get(text[:70], ""))
        self.check_lie_loses()

    def test_structured_answers_are_values(self):
        texts = [json.dumps({"year": 1648}, indent=indent) for indent in range(3)]
        self.models.play(said(*texts, '{"year": 1658}'), "1658", lambda text: "a year")
        self.check_lie_loses(response_format={"type": "json_object"})

    def test_a_copier_controls_neither_the_spelling_nor_the_text(self):
        copy = tool_call("pay", '{"sum": 4.41e3}') | {"content": "Then pay me."}
        self.models.play([tool_call("pay", '{"sum":4410}')] * 3 + [copy], "pay me")
        reply = self.chat(tools=TOOLS, require_agreed=["pay"], receipt=True, wait_for_all=True)
        self.assertEqual(reply["decent"]["agents"][3]["answer"]["rank"], 1)
        message = reply["choices"][0]["message"]
        self.assertFalse(message["content"])
        self.assertEqual(message["tool_calls"][0]["function"]["arguments"], '{"sum":4410}')
        self.assertTrue(self.verify(reply)["delivered"])
        message["content"] = copy["content"]
        self.assertEqual(self.verify(reply, INVALID)["failed_check"], "reply")

    @unittest.skipIf(NO_CRYPTOGRAPHY, NO_CRYPTOGRAPHY)
    def test_a_receipt_does_not_pass_for_a_withheld_call(self):
        request = question(tools=TOOLS, receipt=True)
        self.models.play([tool_call("pay", "{}")] * 4, "pay")
        accepted = self.cluster.call("POST", CHAT, request)[2]
        self.assertEqual(self.example(request, accepted)["calls"], [("pay", "{}")])
        self.models.points = lambda node, text: 3
        rejected = self.cluster.call("POST", CHAT, request)[2]
        self.assertEqual(error_code(rejected), "tool_call_rejected")
        self.assertIs(self.verify(rejected)["delivered"], False)
        receipt = rejected["error"]["receipt"]
        for delivery in (receipt["delivery"], None, accepted["receipt"]["delivery"]):
            forged = accepted | {"receipt": receipt | {"delivery": delivery}}
            self.verify(forged, INVALID)
            self.assertRaises(ValueError, self.example, request, forged)
        self.verify({"error": rejected["error"] | {"receipt": accepted["receipt"]}}, INVALID)


if __name__ == "__main__":
    unittest.main()
