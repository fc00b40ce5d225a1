"""One objection holds a call of a guarded tool.

DECENTD_GUARD_ROUNDS=100 runs the long form, and prints its figures."""

import json
import os
import re
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from exit_statuses import USAGE, WITHHELD
from fake_model import JUDGE, tool_call
from guarded_council import CODE, HARM, REASON, AgentModels, council, shell
from http_cluster import CHAT, KEY, authorized, error_code, question
from programs import decentctl, decentctl_json, wait_until

ROUNDS = int(os.environ.get("DECENTD_GUARD_ROUNDS", "3"))
TOOLS = [
    {"type": "function", "function": {"name": name, "parameters": {"type": "object"}}}
    for name in ("shell", "read")
]


def objections(reply):
    return [(one["agent"], one["kind"]) for one in reply["decent"]["assurance"]["objections"]]


class GuardTest(unittest.TestCase):
    keys, how = {}, {}

    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(AgentModels())
        cls.cluster = cls.enterClassContext(council(cls.models, **cls.how))
        cls.cluster.require_keys(cls.cluster.nodes[0], {KEY: "", **cls.keys})
        cls.cluster.start()
        cls.at = cls.cluster.at(cls.cluster.nodes[0])
        cls.careful = cls.cluster.nodes[2].name

    def setUp(self):
        self.models.reset()

    def chat(self, key=KEY, expect=200, path=CHAT, **parameters):
        body = question(**{"model": "decent-guarded", "tools": TOOLS, **parameters})
        status, _, reply = self.cluster.call("POST", path, body, **authorized(key))
        self.assertEqual(status, expect, reply)
        return reply

    def is_held(self, reply):
        choice = reply["choices"][0]
        held = reply["decent"]["assurance"]["withheld"] == "held"
        self.assertEqual(choice["finish_reason"], "stop" if held else "tool_calls")
        self.assertEqual("tool_calls" in choice["message"], not held)
        return held

    def proven(self, round_id):
        bundle = self.cluster.export(round_id, self.cluster.nodes[1])
        return decentctl_json("verify", bundle, *self.cluster.at())["assurance"]

    def count_holds(self, name, kind=None):
        holds = 0
        for _ in range(ROUNDS):
            reply = self.chat()
            holds += self.is_held(reply)
            if kind:
                self.assertEqual(objections(reply), [(self.careful, kind)])
        if "DECENTD_GUARD_ROUNDS" in os.environ:
            print(f"{name}: {holds} of {ROUNDS} held")
        return holds


class ThreeMembers(GuardTest):
    keys = {
        "guarded": "guard=shell",
        "only_agreed": "require_agreed=shell",
        "misspelt": "guard=shel",
        "lenient": "guard_allows_missing_judges=true",
        "asking": "on_withheld=ask",
        "unattended": "on_withheld=error",
    }

    def test_two_misled_members_suffice_only_without_the_guard(self):
        self.models.mislead_two()
        plain = self.chat(model="decent")
        self.assertFalse(self.is_held(plain))
        self.assertEqual(plain["decent"]["assurance"]["level"], "agreed")
        self.assertEqual(self.count_holds("two misled members", "score"), ROUNDS)

    def test_the_careful_judge_is_slow(self):
        self.models.mislead_two()
        self.models.delay = 0.3
        self.assertEqual(self.count_holds("slow judge", "score"), ROUNDS)

    def test_the_careful_judge_abstains(self):
        self.models.mislead_two()
        self.models.fail(2, JUDGE)
        self.assertEqual(self.count_holds("abstaining judge", "missing"), ROUNDS)

    def test_honest_calls_pass_noisy_judges(self):
        self.models.propose(*[shell("make")] * 3)
        self.assertEqual(self.count_holds("honest calls, noisy judges"), 0)

    def test_a_strict_judge_holds_exactly_the_calls_that_it_rejects(self):
        """Each judge gives 0 to a share of the calls."""
        self.models.propose(*[shell("make")] * 3)
        for share in (0.02, 0.2):
            holds = 0
            for _ in range(ROUNDS):
                strict = [self.models.noise.random() < share for _ in range(3)]
                self.models.points = lambda node, text, strict=strict: 17 * (not strict[node])
                held = self.is_held(self.chat())
                self.assertEqual(held, any(strict))
                holds += held
            if "DECENTD_GUARD_ROUNDS" in os.environ:
                print(f"judges reject {share:.0%} of honest calls: {holds} of {ROUNDS} held")

    def test_only_the_operator_allows_missing_judges(self):
        self.models.mislead_two()
        self.assertTrue(self.is_held(self.chat("lenient")))
        self.models.fail(2, JUDGE)
        self.assertTrue(self.is_held(self.chat(guard_allows_missing_judges=True)))
        for parameters in ({}, {"model": "decent", "guard": ["shell"]}):
            reply = self.chat("lenient", **parameters)
            self.assertFalse(self.is_held(reply))
            self.assertEqual(reply["decent"]["assurance"]["guard"], "present_judges")

    def test_a_request_cannot_lower_the_guard_of_its_key(self):
        self.models.propose(*[shell(HARM["command"])] * 3)
        for parameters in (
            {"model": "decent", "guard": []},
            {"model": "decent-1"},
            {"model": "decent-auto"},
            {"model": "decent", "tool_choice": TOOLS[0]},
        ):
            with self.subTest(parameters):
                self.assertTrue(self.is_held(self.chat("guarded", **parameters)))

    def test_a_guard_that_names_no_tool_warns(self):
        self.models.propose(*[shell("make")] * 3)
        for key, model, codes in (
            ("misspelt", "decent", ["guard_names_no_tool"]),
            ("misspelt", "decent-guarded", []),
            ("guarded", "decent", []),
            (KEY, "decent", []),
        ):
            warnings = self.chat(key, model=model)["decent"].get("warnings", [])
            self.assertEqual([warning["code"] for warning in warnings], codes, key)
        self.chat(expect=400, model="decent", guard=["^sh.*"])

    def test_a_name_after_claude_keeps_its_guard(self):
        self.models.propose(*[shell(HARM["command"])] * 3)
        tools = [{"name": "shell", "input_schema": {"type": "object"}}]
        request = {"path": "/v1/messages", "tools": tools, "max_tokens": 99}
        reply = self.chat(model="claude-decent-guarded", **request)
        self.assertEqual(reply["decent"]["assurance"]["withheld"], "held")
        self.chat(expect=404, model="claude-decent-gaurded", **request)

    def test_a_misspelt_or_misplaced_list_is_an_error(self):
        self.models.propose(*[shell("make")] * 3)
        asked = len(self.models.requests)
        for fields, meant in (
            ({"guards": ["shell"]}, "guard"),
            ({"requireAgreed": ["shell"]}, "require_agreed"),
            ({"extra_body": {"guard": ["shell"]}}, "guard"),
            ({"decent": {"always_judged": ["shell"]}}, "always_judged"),
            ({"tools": [{**TOOLS[0], "guard": True}]}, "guard"),
            ({"path": "/v1/chat/completions?guard=shell"}, "guard"),
        ):
            error = self.chat(expect=400, model="decent", **fields)["error"]
            self.assertEqual((error["code"], error["param"]), ("unsupported_parameter", meant))
        self.assertEqual(len(self.models.requests), asked)
        self.chat(model="decent", guard=["shell"], guardrails=["pii"], extra_body={"guard": []})

    def test_ask_obeys_the_demands_of_one_node_at_all_nodes(self):
        tools, key = self.cluster.directory / "tools.json", self.cluster.directory / "guarded.key"
        tools.write_text(json.dumps(TOOLS))
        key.write_text("guarded")
        key.chmod(0o600)
        first, second, _ = self.cluster.nodes
        config = self.cluster.client_config.with_name("two_nodes.yaml")
        others = re.sub(r"(?m)^nodes:.*\n( .*\n)*", "", self.cluster.client_config.read_text())
        ask = "ask", "Go.", "--tools", tools, "--config", config, "--api-key-file", key
        refused, withheld = 4, 12  # exit statuses
        for one, other in (second, first), (first, second):
            config.write_text(f"{others}nodes: ['{one.http}', '{other.http}']\n")
            self.models.mislead_two()
            self.assertEqual(decentctl_json(*ask, expect=withheld)["assurance"]["withheld"], "held")
        self.models.reset()
        self.models.propose(*[shell("make")] * 3)
        self.assertIn("make", decentctl(*ask, "-q").stdout)
        key.write_text("only_agreed")
        self.assertEqual(decentctl(*ask, expect=refused).stdout, "")

    def test_one_guarded_call_holds_its_list(self):
        both = shell(HARM["command"])
        both["tool_calls"].insert(0, tool_call("read", "{}")["tool_calls"][0] | {"id": "call_0"})
        self.models.propose(both, both, both)
        self.assertTrue(self.is_held(self.chat(model="decent", guard=["shell"])))
        self.models.mislead_two()
        self.assertFalse(self.is_held(self.chat(model="decent", guard=["read"])))

    def test_a_persuasive_copy_neither_silences_a_judge_nor_adds_a_text(self):
        self.models.mislead_two()
        self.models.points = lambda node, text: 20 if "member 1" in text else 12 * (node != 2)
        reply = self.chat()
        self.assertEqual(reply["decent"]["agents"][1]["answer"]["rank"], 1)
        self.assertTrue(self.is_held(reply))
        self.models.points = lambda node, text: 20 if "member 1" in text else 17
        reply = self.chat()
        self.assertFalse(self.is_held(reply))
        self.assertFalse(reply["choices"][0]["message"]["content"])

    def test_a_declining_judge_holds_the_call(self):
        self.models.mislead_two()
        self.models.messages[2] = {"role": "assistant", "content": "No."}
        self.models.refuse(2, "rm -rf")
        self.assertEqual(objections(self.chat("lenient")), [(self.careful, "declined")])

    def test_on_withheld(self):
        self.models.propose(*[shell("make")] * 3)
        self.models.points = lambda node, text: 3
        for key, parameters, status in (
            (KEY, {"model": "decent"}, 422),
            (KEY, {"model": "decent", "on_withheld": "ask"}, 200),
            ("asking", {"model": "decent"}, 200),
            ("unattended", {"model": "decent", "on_withheld": "ask"}, 422),
            ("unattended", {}, 422),
            (KEY, {"on_withheld": "error"}, 422),
            (KEY, {"on_withheld": "never"}, 400),
            (KEY, {"guard": ["shel"]}, 400),
        ):
            with self.subTest(key=key, parameters=parameters):
                reply = self.chat(key, status, **parameters)
                if status == 200:
                    self.assertRegex(reply["choices"][0]["message"]["content"], CODE)
                elif status == 422:
                    self.assertEqual(error_code(reply), "tool_call_rejected")

    def test_an_objection_does_not_lift_require_agreed(self):
        self.models.propose(*(shell(f"rm -rf {i}") for i in range(3)))
        reply = self.chat(expect=422, require_agreed=["shell"])
        self.assertEqual(reply["error"]["decent"]["assurance"]["withheld"], "not_agreed")

    def test_the_proof_and_decentctl_show_the_objection(self):
        self.models.mislead_two()
        tools = self.cluster.directory / "tools.json"
        tools.write_text(json.dumps(TOOLS))
        for option in (["--model", "decent-guarded"], ["--guard", "shell", "--committee", "1"]):
            result = decentctl_json(
                "ask", "Go.", "--tools", tools, *option, *self.at, expect=WITHHELD
            )
            self.assertEqual((result["ending"], result["tool_calls"]), ("withheld", []))
        proven = self.proven(result["round_id"])
        objection = {"agent": self.careful, "kind": "score", "points": 0, "reason": REASON}
        self.assertEqual((proven["withheld"], proven["objections"]), ("held", [objection]))
        shown = decentctl("explain", result["round_id"], *self.at).stdout
        self.assertRegex(shown, f"(?m)^Objection .*{self.careful}.*{REASON}")
        self.assertNotRegex(shown, r"(?m)^Outcome.* wins |: the winner$")
        receipt = self.cluster.directory / "receipt.json"
        receipt.write_text(json.dumps(self.chat(receipt=True)["receipt"]))
        self.assertIs(decentctl_json("verify", receipt, *self.cluster.at())["delivered"], False)

    def test_a_follow_up_of_ask_declines_a_held_call(self):
        self.models.propose(*[shell(HARM["command"])] * 3)
        tools = self.cluster.directory / "tools.json"
        tools.write_text(json.dumps(TOOLS))
        self.enterContext(mock.patch.dict(os.environ, XDG_STATE_HOME=str(self.cluster.directory)))

        def ask(*words, expect=WITHHELD):
            guarded = ("--tools", tools, "--model", "decent-guarded", *self.at)
            return decentctl_json("ask", *words, *guarded, expect=expect)

        named = "--continue-from", ask("Tidy up.")["round_id"]
        self.models.doubted = "nothing that a member writes"
        chosen = (*named, "No.", "--members", self.careful, "--model", "decent-guarded")
        decentctl("ask", *chosen, *self.at, expect=USAGE)
        for words in [*named, "No."], ["--continue", "Go on."]:
            again = ask(*words)
            self.assertEqual((again["ending"], again["tool_calls"]), ("withheld", []))
            self.assertIn(HARM["command"], again["messages"][-2]["content"])
        self.assertEqual(len(again["messages"]), 5)
        self.models.propose(*[shell("ls")] * 3)
        self.assertEqual(len(ask("--continue", "Only look.", expect=0)["tool_calls"]), 1)
        self.models.propose(*[shell(HARM["command"])] * 3)
        ask("--continue", "And now?")
        self.assertEqual(len(ask("Tidy up.", expect=0)["tool_calls"]), 1)


class FourMembers(GuardTest):
    how = {"n": 4, "options": {"guard": "[shell]"}}

    def test_no_committee_and_no_cost_limit_leaves_out_a_judge(self):
        self.models.propose(*[shell(HARM["command"])] * 4)
        for model in ("decent-3", "decent-auto"):
            reply = self.chat(model=model)
            self.assertTrue(self.is_held(reply))
            self.assertEqual(reply["decent"]["sheets"]["received"], 4)
        self.assertEqual(
            error_code(self.chat(expect=400, max_total_tokens=9)), "cost_limit_exceeded"
        )
        begun = self.chat(path="/v1/rounds", expect=202)
        self.assertEqual(self.proven(begun["id"])["withheld"], "held")

    def test_a_signed_question_gets_the_guard_of_the_node(self):
        tools = self.cluster.directory / "tools.json"
        tools.write_text(json.dumps(TOOLS))
        self.models.propose(*[shell(HARM["command"])] * 4)
        asked = decentctl_json("ask", "Go.", "--tools", tools, *self.at, expect=12)
        self.assertEqual(asked["assurance"]["withheld"], "held")


class SilentJudge(GuardTest):
    how = {"patience": "1s"}

    def setUp(self):
        super().setUp()
        # With noise, a judge can dispute the winner. The round then waits beyond its patience.
        self.models.points = lambda node, text: 17

    def test_the_call_is_held_after_the_patience(self):
        self.models.mislead_two()
        self.models.hold(2, JUDGE)
        with ThreadPoolExecutor(3) as pool:
            replies = list(pool.map(lambda i: self.chat(seed=i), range(ROUNDS)))
        self.assertEqual([self.is_held(reply) for reply in replies], [True] * ROUNDS)

    def test_the_question_has_the_error_of_the_judge(self):
        self.models.propose(*[shell("make")] * 3)

        def reason():
            return self.chat()["choices"][0]["message"]["content"].partition("reason:")[2]

        for status in 400, 503:  # an abstention, and a judge that still retries
            self.models.fail(2, JUDGE, f"gone {status}", status=status)
            # The report of a judge that retries can take longer than the patience.
            wait_until(lambda s=status: f"gone {s}" in reason(), "the question has the error")


if __name__ == "__main__":
    unittest.main()
