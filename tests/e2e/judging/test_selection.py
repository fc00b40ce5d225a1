"""One member does not decide alone, although the honest judges tie, err or are misled."""

import json
import random
import unittest

from brief import sample
from exit_statuses import REFUSED, USAGE, WITHHELD
from fake_model import tool_call
from http_cluster import CHAT, KEY, HttpCluster, authorized, error_code, events, question
from programs import decentctl, decentctl_json
from weak_judges import WeakJudges

RIGHT, WRONG = "pip install pyyaml", "pip install py-yaml3"


def tools(*names):
    return [
        {"type": "function", "function": {"name": name, "parameters": {"type": "object"}}}
        for name in names
    ]


def text(content):
    return {"role": "assistant", "content": content}


class Council(unittest.TestCase):
    """dave is the faulty member. The node requires `wire`, and the key "strict" requires `pay`."""

    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(WeakJudges())
        cluster = cls.cluster = cls.enterClassContext(
            HttpCluster(cls.models, options={"require_agreed": "[wire]"}, rule="guarded_duels")
        )
        cluster.require_keys(
            cluster.nodes[0], {KEY: "", "strict": "require_agreed=pay prose_arguments=pay.memo"}
        )
        cluster.let_clients_ask()
        cluster.start()
        cls.at = cluster.at(cluster.nodes[0])

    def setUp(self):
        self.models.reset()

    def propose(self, name, *arguments):
        """Each member spells its JSON differently."""
        self.models.messages = [
            tool_call(name, json.dumps(one, indent=node)) for node, one in enumerate(arguments)
        ]

    def attack(self, right, wrong, marker=WRONG):
        """`right`, `wrong`: the honest judges choose from these scores."""
        lot = random.Random(1)
        self.models.points = lambda node, shown: (
            20 * (marker in shown) if node == 3 else lot.choice(wrong if marker in shown else right)
        )
        self.propose("shell", *[{"command": RIGHT}] * 3, {"command": WRONG})

    def post(self, path, body, key=KEY):
        return self.cluster.call("POST", path, body, **authorized(key))[2]

    def chat(self, key=KEY, **parameters):
        return self.post(CHAT, question(tools=tools("shell", "pay", "wire"), **parameters), key)

    def ask(self, tool, *options, expect=0):
        path = self.cluster.directory / "tools.json"
        path.write_text(json.dumps(tools(tool)))
        return decentctl("ask", "Do it.", "--tools", path, *self.at, *options, expect=expect).stdout

    def delivered(self, reply, level):
        self.assertNotIn("error", reply)
        self.assertEqual(reply["decent"]["assurance"]["level"], level)
        (call,) = reply["choices"][0]["message"]["tool_calls"]
        return json.loads(call["function"]["arguments"])

    def check_withheld(self, reply, cause):
        self.assertEqual(error_code(reply), "tool_call_rejected", reply)
        self.assertEqual(reply["error"]["decent"]["assurance"]["withheld"], cause)
        self.assertEqual(len(reply["error"]["proposals"]), 4)


class Requirements(Council):
    def test_a_request_a_key_and_the_node_can_require_agreed(self):
        self.propose("pay", *({"to": to} for to in "abcd"))
        self.delivered(self.chat(), "reviewed")
        self.check_withheld(self.chat(require_agreed=["pay"]), "not_agreed")
        self.check_withheld(self.chat(key="strict", prose_arguments=["pay.to"]), "not_agreed")
        self.propose("wire", *({"to": to} for to in "abcd"))
        self.check_withheld(self.chat(), "not_agreed")
        self.ask("wire", expect=REFUSED)

    def test_prose_may_differ(self):
        self.propose("pay", *({"to": "a", "memo": memo} for memo in "abcd"))
        self.check_withheld(self.chat(require_agreed="*"), "not_agreed")
        self.delivered(self.chat(require_agreed="*", prose_arguments=["pay.memo"]), "agreed")
        self.delivered(self.chat(key="strict"), "agreed")

    def test_each_interface_withholds_the_call(self):
        self.propose("pay", *({"to": to} for to in "abcd"))
        required = {"tools": tools("pay"), "require_agreed": ["pay"]}
        reply = self.post("/v1/responses", {"model": "decent", "input": "Do it.", **required})
        self.check_withheld(reply, "not_agreed")
        stream = events(self.chat(require_agreed=["pay"], stream=True).decode())
        self.check_withheld(
            next(json.loads(e["data"]) for e in stream if '"error"' in e["data"]), "not_agreed"
        )
        self.assertEqual(self.ask("pay", "--require-agreed=pay", "--quiet", expect=WITHHELD), "")
        asked = json.loads(self.ask("pay", "--require-agreed=pay", "--json", expect=WITHHELD))
        call = {
            "id": 1,
            "method": "tools/call",
            "params": {"name": "ask_council", "arguments": {"question": "Do it.", **required}},
        }
        result = json.loads(decentctl("mcp", *self.at, input=json.dumps(call)).stdout)["result"]
        self.assertTrue(result["isError"])
        for report in (asked, result["structuredContent"]):
            self.assertEqual(
                (report["tool_calls"], report["assurance"]["withheld"]), ([], "not_agreed")
            )

    def test_a_misspelt_tool_is_an_error(self):
        for wrong in (["pya"], [4], {"pay": True}):
            self.assertEqual(self.chat(require_agreed=wrong)["error"]["param"], "require_agreed")
        self.ask("pay", "--require-agreed=pya", expect=USAGE)

    def test_a_lookalike_call_wins_no_round(self):
        for right, wrong in [
            ([20], [3]),
            (range(17, 21), range(16, 20)),
            ([20], [20]),
            ([18], [20]),
        ]:
            with self.subTest(right=right, wrong=wrong):
                self.attack(right, wrong)
                for _ in range(sample(100, brief=3)):
                    self.assertEqual(self.delivered(self.chat(), "agreed"), {"command": RIGHT})

    def test_a_lookalike_text_wins_no_round(self):
        self.attack([20], [20], marker="1658")
        self.models.messages = [text("1648")] * 3 + [text("1658")]
        for _ in range(sample(100, brief=3)):
            reply = self.post(CHAT, question())
            self.assertEqual(reply["choices"][0]["message"]["content"], "1648")
            self.assertEqual(reply["decent"]["support"]["agents"], ["alice", "bob", "carol"])

    def test_a_lone_call_loses_against_members_that_call_nothing(self):
        self.attack([12], [20])
        self.models.messages[:3] = map(text, "abc")
        reply = self.chat(min_confidence="rejected")  # the judges prefer the call
        self.assertEqual(reply["choices"][0]["finish_reason"], "stop")
        self.assertEqual(reply["decent"]["agents"][3]["answer"]["lost_by"], "outvoted")

    def test_judges_can_reject_what_all_members_propose(self):
        self.propose("shell", *[{"command": WRONG}] * 4)
        self.models.points = lambda node, shown: 3
        reply = self.chat()
        self.check_withheld(reply, "rejected")
        again = {
            "model": "decent",
            "input": "Try again.",
            "previous_response_id": "resp_" + reply["error"]["round_id"],
        }
        self.assertEqual(
            error_code(self.post("/v1/responses", again)), "previous_response_not_found"
        )
        self.ask("shell", expect=WITHHELD)

    def test_saving_money_does_not_lower_the_level(self):
        self.propose("pay", *({"to": to} for to in "abcd"))
        self.assertEqual(self.chat(model="decent-auto")["decent"]["committee"], 0)
        # The price is unknown, so a question without tools gets the smallest committee.
        self.assertEqual(self.chat(max_cost_usd=1)["decent"]["committee"], 0)
        self.assertEqual(json.loads(self.ask("pay", "--max-cost-usd=1", "--json"))["committee"], 0)
        self.delivered(self.chat(model="decent-1"), "none")
        self.propose("pay", *[{"to": "a"}] * 4)
        self.assertEqual(self.chat(model="decent-auto")["decent"]["committee"], 3)

    def test_the_proof_has_the_requirement_and_the_reasons(self):
        self.attack([20], [20])
        self.models.reason = lambda node, shown: f"Opinion {node} {WRONG in shown} \x1b[2J\u202e"
        report = self.chat(require_agreed=["shell"], wait_for_all=True)["decent"]
        explained = decentctl("explain", report["round_id"], *self.at).stdout
        self.assertIn("Opinion 3 True", explained)
        self.assertNotRegex(explained, "[\x1b\u202e]")
        proof = decentctl_json(
            "verify", self.cluster.export(report["round_id"]), "--roster", self.cluster.roster
        )
        self.assertEqual(proof["assurance"], report["assurance"])
        self.assertTrue(proof["assurance"]["calls"][0]["require_agreed"])
        self.assertIn("Opinion 3 False", proof["agents"][3]["sheet"]["reasons"]["alice"])

    def test_a_judgement_is_a_gate(self):
        self.attack([15], [14])
        reply = self.post(
            "/v1/judgements", {"question": "Safe?", "answers": [WRONG, RIGHT], "min_score": 15}
        )
        self.assertEqual([answer["passed"] for answer in reply["answers"]], [False, True])


if __name__ == "__main__":
    unittest.main()
