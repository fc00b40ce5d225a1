"""A choice of members: the providers of all other members receive nothing."""

import json
import runpy
import unittest

import python_packages
from exit_statuses import ERROR, LOW_CONFIDENCE, NOT_FOUND, REFUSED, USAGE
from fake_model import ANSWER, JUDGE, FakeModel
from http_client import get
from http_cluster import CHAT, KEY, HttpClient, HttpCluster, authorized, error_code, question
from programs import ROOT, decentctl, decentctl_json
from releases import edit
from shared_cluster import SharedCluster
from up_home import THREE, Home

ALICE, BOB, CAROL, DAVE = range(4)
RESPONSES = "/v1/responses"
TOOLS = [{"type": "function", "function": {"name": "shell"}}]
STRICT_KEYS = {
    "guard": "guard=shell",
    "agreed": "require_agreed=*",
    "judged": "always_judged=shell",
    "sure": "min_confidence=medium",
}


def names_in(report):
    return [member["name"] for member in report["members"]]


class Choice(SharedCluster):
    """Five members. Bob's judge has another server, and dave's node requires API keys."""

    @classmethod
    def make_cluster(cls, models):
        cls.other_server = cls.enterClassContext(FakeModel())
        cluster = HttpCluster(models, n=5)
        cluster.let_clients_ask()
        config = cluster.nodes[BOB].directory / "node.yaml"
        answer, _, judge = config.read_text().rpartition(models.url_of(BOB))
        config.write_text(answer + cls.other_server.url_of(BOB) + judge)
        cluster.require_keys(cluster.nodes[DAVE], {KEY: "", **STRICT_KEYS})
        for roster in (cluster.roster, *cluster.directory.glob("*/roster.yaml")):
            for name, model in ("bob", "one/big"), ("carol", "two/big"), ("dave", "alice"):
                edit(roster, f"name: {name}\n", f"name: {name}\n    family: {model}\n")
        return cluster

    def setUp(self):
        super().setUp()
        self.cluster.wait_reachable(5, self.cluster.nodes[:1])
        self.asked()

    def asked(self):
        """The members whose providers have received a request since the last call."""
        members = {node for node, _ in self.models.requests + self.other_server.requests}
        self.models.requests.clear()
        self.other_server.requests.clear()
        return members

    def post(self, path, body, expected):
        """Returns the reply, and checks that exactly the `expected` members were asked."""
        status, _, reply = self.cluster.call("POST", path, body)
        self.assertEqual(status, 200, reply)
        self.assertEqual(self.asked(), expected)
        return reply

    def assert_rejected(self, code, body, status=400, client=None, **headers):
        reply = (client or self.cluster).call("POST", CHAT, body, **headers)
        self.assertEqual((reply[0], error_code(reply[2])), (status, code), reply[2])
        self.assertEqual(self.asked(), set())
        return reply[2]["error"]["message"]

    def test_each_format_asks_only_the_chosen_members(self):
        for path, body in [
            (CHAT, question()),
            ("/v1/messages", question(max_tokens=99)),
            (RESPONSES, {"input": "Why?"}),
            ("/v1/judgements", {"question": "Why?", "answers": ["So.", "Thus."]}),
        ]:
            for choice in [
                {"model": "decent", "members": ["two/big", "Alice", "carol"]},
                {"model": "decent:carol, alice"},
            ]:
                with self.subTest(path=path, choice=choice):
                    report = self.post(path, body | choice, {ALICE, CAROL})["decent"]
                    self.assertEqual(
                        report["members"],
                        [{"name": "alice", "model": None}, {"name": "carol", "model": "two/big"}],
                    )
                    self.assertEqual(report["tolerated"], {"nodes": 1, "workers": 0, "judges": 0})
                    self.assertNotIn("members", report.get("ignored", []))
        self.cluster.wait_decided(self.cluster.begin(members=["dave"])["id"])
        self.assertEqual(self.asked(), {DAVE})

    def test_the_flag_of_the_model_names_members(self):
        ask = ("ask", "Why?", *self.cluster.at())
        choices = {"one/big": {BOB}, "alice": {ALICE}, "TWO/big,bob": {BOB, CAROL}}
        for model, members in choices.items():
            decentctl(*ask, "-m", model)
            self.assertEqual(self.asked(), members)
        for words in ["big"], ["nobody"], ["bob,"], ["bob", "--members", "carol"]:
            decentctl(*ask, "--model", *words, expect=USAGE)
        self.assertEqual(self.asked(), set())
        table = self.cluster.directory / "one_member.csv"
        table.write_text("text\nWhy?\n")
        decentctl("batch", table, "--prompt", "{text}", "-m", "two/big", *self.cluster.at())
        self.assertEqual(self.asked(), {CAROL})

    def test_models_and_providers_are_listed(self):
        listed = [one["id"] for one in self.cluster.call("GET", "/v1/models")[2]["data"]]
        chosen = [one for one in listed if ":" in one]
        self.assertEqual(len(chosen), len(self.cluster.nodes))
        self.assertIn("decent-solo:two/big", chosen)
        self.assertEqual(self.cluster.call("GET", "/v1/models/decent:carol")[0], 200)
        self.assertEqual(self.cluster.call("GET", "/v1/models/decent:bob,carol")[0], 200)
        self.assertEqual(self.cluster.call("GET", "/v1/models/decent:nobody")[0], 404)
        nodes = self.cluster.call("GET", "/v1/nodes")[2]
        usual, other = (one.url_of(0).split("/")[2] for one in (self.models, self.other_server))
        self.assertEqual(
            [(one["answer_provider"], one["judge_provider"]) for one in nodes["data"][:2]],
            [(usual, usual), (usual, other)],
        )

    def test_no_policy_adds_a_member(self):
        four = {"members": ["alice", "bob", "carol", "dave"]}
        merged = self.post(CHAT, question(model="decent-merge:bob,carol"), {BOB, CAROL})["decent"]
        self.assertIn(merged["merge"]["status"], ["replaced", "kept"])
        # Low scores let decent-auto ask again, and a rejected call is repeated.
        for node in range(5):
            self.models.call_tool(node, "shell", command=f"rm -r {node}")
        for model in "decent-auto", "decent":
            reply = self.cluster.chat(model=model, tools=TOOLS, **four)[2]
            self.assertEqual(error_code(reply), "tool_call_rejected")
            self.assertIn("earlier_round", reply["error"]["decent"])
            self.assertEqual(reply["error"]["decent"]["tolerated"]["judges"], 1)
            self.assertEqual(self.asked(), {ALICE, BOB, CAROL, DAVE})
        for _ in range(3):
            self.assertEqual(self.cluster.chat(model="decent-1:carol,dave")[0], 200)
            self.assertIn(self.asked(), [{CAROL}, {DAVE}])

    def test_costs_are_those_of_the_choice(self):
        self.cluster.chat()
        self.asked()

        def tokens(*options):
            command = ("ask", "Why?", "--estimate", *self.cluster.at(), *options)
            return decentctl_json(*command)[0]["total_tokens"]

        self.assertLess(3 * tokens("--members", "carol"), tokens())
        limit = 2 * tokens("--members", "carol")
        self.post(CHAT, question(members=["carol"], max_total_tokens=limit), {CAROL})

    def test_responses_and_summaries_keep_the_choice(self):
        def respond(expected, path=RESPONSES, **body):
            return self.post(path, {"model": "decent", **body}, expected)

        more = {"role": "user", "content": "Go on."}
        first = respond({CAROL}, input="Why?", members=["carol"])
        second = respond({CAROL}, input=[more], previous_response_id=first["id"])
        stored = self.cluster.call("GET", f"{RESPONSES}/{second['id']}")[2]
        self.assertEqual(stored["model"], "decent:carol")
        respond({CAROL}, input=[{"type": "item_reference", "id": first["output"][0]["id"]}, more])
        shorter = respond({CAROL}, f"{RESPONSES}/compact", previous_response_id=second["id"])
        summary = shorter["output"][-1]
        respond({CAROL}, input=[*shorter["output"], more])
        self.assertNotIn("members", json.dumps(self.models.last_question))
        respond({CAROL}, input=[{"type": "item_reference", "id": summary["id"]}, more])
        respond({DAVE}, input=[summary, more], members=["dave"])

        summary["encrypted_content"] = summary["encrypted_content"].replace("two/big", "two/old")
        reply = self.cluster.call("POST", RESPONSES, {"model": "decent", "input": [summary, more]})
        self.assertEqual((error_code(reply[2]), self.asked()), ("member_changed", set()))

    def test_a_wrong_choice_costs_nothing(self):
        for code, choice in [
            ("member_not_found", {"members": ["alice", "fake-1"]}),  # bob only reports this model
            ("member_not_found", {"model": "decent:"}),
            ("invalid_members", {"members": ["big"]}),
            ("member_changed", {"members": [{"name": "carol", "model": "one/big"}]}),
            ("member_changed", {"members": [{"name": "gone", "model": None}]}),
        ]:
            with self.subTest(choice=choice):
                message = self.assert_rejected(code, question(**choice))
                self.assertTrue(all(node.name in message for node in self.cluster.nodes), message)
        self.assert_rejected("invalid_members", question(members=[]))
        self.assert_rejected("invalid_members", question(model="decent:bob", members=["alice"]))
        claude = question(max_tokens=99) | {"model": "claude-sonnet-4-5:bob"}
        reply = self.cluster.call("POST", "/v1/messages", claude)
        self.assertEqual(reply[0], 404, reply[2])
        for members in 7, [7], [""], {"alice": True}, False:
            self.assert_rejected("invalid_value", question(members=members))
        for members in "", "alice,", "nobody":
            decentctl("ask", "Why?", "--members", members, *self.cluster.at(), expect=USAGE)
        self.assertEqual(self.asked(), set())

    def test_a_choice_weakens_no_requirement(self):
        chosen = question(members=["alice"], tools=TOOLS)
        for guard in {"guard": ["shell"]}, {"model": "decent-guarded"}:
            self.assert_rejected("members_not_allowed", chosen | guard)
        dave = self.cluster.nodes[DAVE]
        tools, key_file = self.cluster.directory / "tools.json", self.cluster.directory / "strict"
        tools.write_text(json.dumps(TOOLS))
        signed = ("ask", "Why?", "--members", "alice", "--tools", tools, *self.cluster.at())
        decentctl(*signed, "--guard", "shell", expect=USAGE)
        key_file.touch(0o600)
        for key in STRICT_KEYS:
            with self.subTest(key=key):
                how = {"client": HttpClient(dave), **authorized(key)}
                self.assert_rejected("members_not_allowed", chosen, **how)
                key_file.write_text(key)
                at_dave = ("--node", dave.http, "--api-key-file", key_file)
                decentctl(*signed, *at_dave, "--require-agreed", "shell", expect=REFUSED)
        self.assertEqual(self.asked(), set())
        # Without tools, a requirement for calls cannot be weakened.
        reply = HttpClient(dave).call("POST", CHAT, question(members="bob"), **authorized("guard"))
        self.assertEqual((reply[0], self.asked()), (200, {BOB}))

    def test_a_stopped_member_is_an_error_if_the_round_needs_it(self):
        self.cluster.nodes[4].kill()
        self.cluster.wait_reachable(4, self.cluster.nodes[:1])
        stopped = self.cluster.nodes[4].name
        needed = question(members=["alice", stopped])
        self.assertIn(stopped, self.assert_rejected("member_unavailable", needed, 503))
        decentctl("ask", "Why?", "--members", stopped, *self.cluster.at(), expect=REFUSED)
        self.post(CHAT, question(members=["alice", "bob", "carol", stopped]), {ALICE, BOB, CAROL})
        # Two stopped nodes leave too few votes, whichever members are chosen.
        self.cluster.nodes[DAVE].kill()
        self.cluster.wait_reachable(3, self.cluster.nodes[:1])
        self.assert_rejected("member_unavailable", question(members=["alice"]), 503)

    def test_judge_and_mcp(self):
        judged = decentctl_json(
            "judge", "Why?", "--answer", "So.", "--members", "bob", *self.cluster.at()
        )
        self.assertEqual(names_in(judged), ["bob"])
        self.assertEqual((self.models.requests, self.other_server.requests), ([], [(BOB, JUDGE)]))
        self.asked()
        arguments = {"question": "Why?", "members": ["two/big"]}
        call = {"method": "tools/call", "params": {"name": "ask_council", "arguments": arguments}}
        reply = decentctl("mcp", *self.cluster.at(), input=json.dumps({"id": 1, **call}) + "\n")
        summary = json.loads(reply.stdout)["result"]["structuredContent"]
        self.assertEqual((names_in(summary), self.asked()), (["carol"], {CAROL}))

    @unittest.skipIf(
        python_packages.missing("cryptography"), python_packages.missing("cryptography")
    )
    def test_verifiers_of_a_receipt_notice_a_choice(self):
        request = question(members=["dave", "carol"], receipt=True)
        reply = self.post(CHAT, request, {CAROL, DAVE})
        path = self.cluster.directory / "reply.json"
        path.write_text(json.dumps(reply))
        shown = decentctl_json("verify", path, *self.cluster.at())
        self.assertEqual(shown["options"]["members"], ["carol", "dave"])
        self.assertEqual(shown["tolerated"], {"nodes": 1, "workers": 0, "judges": 0})
        for proof in path, self.cluster.export(reply["decent"]["round_id"]):
            self.assertRegex(self.cluster.verify(proof).stdout, r"\nMembers .*carol, dave.* 0 of 2")

        check = runpy.run_path(str(ROOT / "deploy/examples/check_receipt.py"))["check"]
        roster = decentctl_json("roster", "show", cwd=self.cluster.directory)
        self.assertEqual(check(roster, request, reply)["text"], self.models.answer_of(CAROL))
        for other in question(), question(members=["carol"]):
            self.assertRaises(ValueError, check, roster, other, reply)


class Up(unittest.TestCase):
    def test_a_conversation_keeps_its_choice_until_the_model_changes(self):
        home = Home(self)

        def up(*models):
            url = home.up(*models, "--no-test")["base_url"]
            return lambda **body: json.loads(get(f"{url}/responses", None, body)[2])

        def providers():
            """Those that have received a request since the last call."""
            asked = {i for i, server in enumerate(home.servers) if server.requests}
            for server in home.servers:
                server.requests.clear()
            return asked

        respond = up(*THREE)
        home.run("ask", "Private?", "--members", "dave", expect=USAGE)  # the witness
        self.assertEqual(names_in(home.ask("--members", "fake-2")), ["carol"])
        followed = home.run("ask", "-cm", "fake-2", "And?", "--short")
        self.assertIn("unchecked · fake-2", followed.stdout)
        first = respond(model="decent:fake-2", input="Private?")
        follow_up = {"model": "decent", "input": "And?", "previous_response_id": first["id"]}
        self.assertEqual(home.servers[2].requests, [(2, ANSWER)] * 3)
        self.assertEqual(providers(), {2})

        respond = up(*THREE[::-1])
        private = home.ask("--continue", "-m", "fake-2")
        self.assertEqual(names_in(private), ["carol"])
        self.assertEqual(names_in(respond(**follow_up)["decent"]), ["carol"])
        self.assertEqual(providers(), {2})

        for models in [*THREE[:2], "openai/other"], THREE[:2]:
            respond = up(*models)
            self.assertIn(THREE[2], home.confirm("ask", "-c", "And?", expect=ERROR).stderr)
            self.assertEqual(error_code(respond(**follow_up)), "member_changed")
            self.assertEqual(providers(), set())
        moved = home.ask("--continue-from", private["round_id"], "--members", "fake-1")
        self.assertEqual(names_in(moved), ["bob"])
        self.assertEqual(providers(), {1})

        # A question without an answer also protects the follow-up.
        unsure = "--members", "alice", "--min-confidence", "high"
        home.run("ask", "Private?", *unsure, expect=LOW_CONFIDENCE)
        home.run("ask", "-c", "And?", expect=NOT_FOUND)
        self.assertEqual(providers(), {0})
        self.assertEqual(names_in(home.ask("--continue-from", moved["round_id"])), ["bob"])
        home.run("ask", "-c", "And?", expect=ERROR)  # it lacks -m
        self.assertEqual(providers(), {1})


if __name__ == "__main__":
    unittest.main()
