"""`access add --members` and `mcp --members`: no request reaches another member."""

import json
import unittest

from exit_statuses import REFUSED, USAGE
from fake_model import FakeModel
from http_cluster import CHAT, HttpCluster, question
from programs import decentctl, decentctl_json
from shared_cluster import SharedCluster
from team_keys import KeyClient, access, signed_query
from up_home import THREE, Home

ALICE, BOB, CAROL, DAVE = range(4)
OUTSIDE = 403, "member_not_permitted"
RESPONSES = "/v1/responses"
TOOLS = [{"type": "function", "function": {"name": "shell"}}]
BODIES = {
    CHAT: question(),
    RESPONSES: {"model": "decent", "input": "Why?"},
    f"{RESPONSES}/compact": {"model": "decent", "input": "Why?"},
    "/v1/messages": question(max_tokens=99) | {"model": "claude-decent"},
    "/v1/judgements": {"question": "Why?", "answers": ["So."]},
    "/v1/rounds": {"question": "Why?"},
}
SURE = {"sure of one": "members=bob:", "sure of three": "members=bob:;carol:;dave:"}
PATCH = "diff --git a/a.py b/a.py\n--- a/a.py\n+++ b/a.py\n@@ -1 +1 @@\n-x = 1\n+x = 2\n"


def mcp_line(tool, **arguments):
    params = {"name": tool, "arguments": arguments}
    return json.dumps({"id": 1, "method": "tools/call", "params": params}) + "\n"


class CleanReviews(FakeModel):
    def answer_to(self, node, request):
        if "findings" in json.dumps(request.get("response_format")):
            return {"role": "assistant", "content": '{"findings": []}'}
        return super().answer_to(node, request)


class MemberLimit(SharedCluster):
    """The keys have the scope `all`, so that they can read the wider rounds of `owner`."""

    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(CleanReviews())
        cls.cluster = cls.enterClassContext(cls.make_cluster(cls.models))
        cls.cluster.start()

    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models)
        cluster.let_clients_ask()
        node, cls.keys = cluster.nodes[ALICE], {}
        lines = {key: f"{members} min_confidence=medium" for key, members in SURE.items()}
        cluster.require_keys(node, lines)
        for name, limit in ("owner", ""), ("lone", "bob"), ("pair", "bob,carol"):
            file = cluster.directory / f"{name}.key"
            options = ("--scope", "all", "--max-requests-per-minute", "none", "--out", file)
            access(node, "add", name, *options, *(("--members", limit) if limit else ()))
            setattr(cls, name, KeyClient(node, file.read_text().strip()))
            cls.keys[name] = *cluster.at(), "--node", node.http, "--api-key-file", file
        node.api_key_file = cluster.directory / "owner.key"
        return cluster

    def setUp(self):
        super().setUp()
        self.asked()

    def asked(self):
        """The members whose providers have received a request since the last call."""
        members = {node for node, _ in self.models.requests}
        self.models.requests.clear()
        return members

    def post(self, client, path, body, expected):
        status, _, reply = client.call("POST", path, body)
        self.assertIn(status, (200, 202), reply)
        if status == 202:
            client.events_of(reply["id"])
        self.assertEqual(self.asked(), expected, (path, body))
        return reply

    def assert_outside(self, client, path, body, **headers):
        status, code = client.outcome("POST", path, body, **headers)
        self.assertEqual((status, self.asked()), (403, set()), (path, body, code))
        self.assertIn(code, (None, OUTSIDE[1]))  # errors of Messages have no code

    def test_each_route_asks_only_the_members_of_the_key(self):
        for path, body in BODIES.items():
            self.post(self.lone, path, body, {BOB})
            self.post(self.pair, path, body, {BOB, CAROL})
            self.assert_outside(self.pair, path, body | {"members": ["bob", "dave"]})
        self.post(self.pair, CHAT, question(model="decent:carol"), {CAROL})
        self.assert_outside(self.pair, CHAT, question(members="alice,bob,carol,dave"))
        self.assert_outside(self.lone, CHAT, question(model="decent-solo:alice"))

    def test_a_lone_member_answers_as_a_solo(self):
        for model in "decent", "decent-solo", "decent-auto", "decent-3":
            status, _, reply = self.lone.chat(model=model)
            self.assertEqual((status, len(self.models.requests)), (200, 1), reply)  # no judge
            self.assertEqual(self.asked(), {BOB})

    def test_each_listed_model_works_within_the_limit(self):
        talk = [{"role": role, "content": "Why?"} for role in ("user", "assistant", "user")]
        for client, members in (self.lone, {BOB}), (self.pair, {BOB, CAROL}):
            names = [one["id"] for one in client.call("GET", "/v1/models")[2]["data"]]
            self.assertLessEqual({"decent", "decent-merge", "decent-solo:bob"}, set(names))
            for name in names:
                status, _, reply = client.call("POST", CHAT, {"model": name, "messages": talk})
                self.assertEqual(status, 200, (name, reply))
                self.assertLessEqual(self.asked(), members, name)
            for name in "decent:alice", "decent-guarded":
                self.assertNotIn(name, names)
                self.assertEqual(client.outcome("GET", f"/v1/models/{name}")[0], 404)
        estimates = "/v1/estimates?question_bytes=9"
        solos = self.lone.call("GET", estimates)[2]["solos"]
        self.assertEqual([one["agent"] for one in solos], ["bob"])
        self.assertEqual(self.lone.outcome("GET", f"{estimates}&members=alice"), OUTSIDE)

    def test_a_guard_or_a_minimum_is_never_dropped(self):
        for client in self.lone, self.pair:
            for guard in {"guard": ["shell"]}, {"model": "decent-guarded"}:
                self.assert_outside(client, CHAT, question(tools=TOOLS) | guard)
        self.assert_outside(self.lone, CHAT, question(min_confidence="medium"))
        one, three = (KeyClient(self.cluster.nodes[ALICE], key) for key in SURE)
        self.assert_outside(one, CHAT, question())
        self.assert_outside(three, CHAT, question(members="bob,carol"))
        for node in BOB, CAROL, DAVE:
            self.models.answer_with(node, self.models.answer_of(ALICE))
        self.post(three, CHAT, question(wait_for_all=True), {BOB, CAROL, DAVE})

    def test_stored_text_does_not_widen_the_limit_or_the_other_way_round(self):
        def continued(expected, **choice):
            first = self.post(self.owner, RESPONSES, BODIES[RESPONSES] | choice, expected)
            return BODIES[RESPONSES] | {"previous_response_id": first["id"]}

        everybody = {ALICE, BOB, CAROL, DAVE}
        self.post(self.pair, RESPONSES, continued(everybody, wait_for_all=True), {BOB, CAROL})
        self.post(self.pair, RESPONSES, continued({ALICE, BOB}, members="alice,bob"), {BOB})
        outcome = self.lone.outcome("POST", RESPONSES, continued({ALICE}, members="alice"))
        self.assertEqual((outcome, self.asked()), ((400, "member_changed"), set()))
        wide = self.post(self.owner, CHAT, question(wait_for_all=True), everybody)
        self.assert_outside(self.pair, CHAT, question(merge_from=wide["decent"]["round_id"]))
        own = self.post(self.pair, CHAT, question(), {BOB, CAROL})
        self.post(self.pair, CHAT, question(merge_from=own["decent"]["round_id"]), {BOB, CAROL})

    def test_a_wider_signed_query_is_rejected(self):
        for words in ("--wait-for-all",), ("--members", "bob,dave"):
            asked = decentctl_json("ask", "Why?", *words, *self.keys["owner"])
            self.asked()
            proof = self.owner.call("GET", f"/v1/rounds/{asked['round_id']}/bundle")[2]
            binary = {"Content_Type": "application/octet-stream"}
            self.assert_outside(self.pair, "/v1/queries", signed_query(proof), **binary)

    def test_decentctl_narrows_before_it_signs(self):
        folder, pair = self.cluster.directory, self.keys["pair"]
        (folder / "rows.jsonl").write_text(json.dumps({"question": "Why?", "answer": "So."}) + "\n")
        for words, given in [
            (("ask", "Why?"), None),
            (("ask", "--continue", "And?"), None),
            (("check",), None),
            (("ask", "Why?", "--model", "decent-merge"), None),
            (("judge", "Why?", "--answer", "So."), None),
            (("review", "-"), PATCH),
            (("evaluate", "rows.jsonl"), None),
        ]:
            decentctl(*words, *pair, cwd=folder, input=given or "")
            self.assertEqual(self.asked(), {BOB, CAROL}, words)
        decentctl("ask", "Why?", *self.keys["lone"])
        self.assertEqual((len(self.models.requests), self.asked()), (1, {BOB}))
        for words in ("-m", "alice"), ("--members", "alice,bob,carol,dave"):
            decentctl("ask", "Why?", *words, *pair, expect=REFUSED)
        self.assertEqual(self.asked(), set())

    def call_tool(self, limit, key, tool, **arguments):
        line = mcp_line(tool, **arguments)
        done = decentctl("mcp", "--members", limit, *self.keys[key], input=line)
        return json.loads(done.stdout)["result"]["isError"], self.asked()

    def test_mcp_has_a_limit_of_its_own(self):
        for tool, arguments in [
            ("ask_council", {"question": "Why?"}),
            ("judge", {"question": "Why?", "answers": ["So."]}),
            ("review", {"diff": PATCH.replace("2", "3")}),
        ]:
            limited = "alice,dave", "owner", tool
            self.assertEqual(self.call_tool(*limited, **arguments), (False, {ALICE, DAVE}), tool)
            self.assertEqual(self.call_tool(*limited, **arguments, members=["bob"]), (True, set()))
        why = {"question": "Why?"}
        self.assertEqual(self.call_tool("alice,bob", "pair", "ask_council", **why), (False, {BOB}))
        self.assertEqual(self.call_tool("alice", "pair", "ask_council", **why), (True, set()))
        guarded = why | {"tools": TOOLS, "guard": ["shell"]}
        self.assertEqual(self.call_tool("bob", "owner", "ask_council", **guarded), (True, set()))

    def test_a_wrong_list_is_an_error(self):
        for members in "", "alice,", "nobody":
            access(self.cluster.nodes[ALICE], "add", "new", "--members", members, expect=USAGE)
            decentctl("mcp", "--members", members, *self.keys["owner"], input="", expect=USAGE)


class ChangedCouncil(unittest.TestCase):
    def test_the_list_only_shrinks(self):
        home, key = Home(self), ("--api-key-file", "agent.key")

        def reached(*more, **how):
            for server in home.servers:
                server.requests.clear()
            home.run("ask", "Why?", "--wait-for-all", *key, *more, **how)
            return [bool(server.requests) for server in home.servers]

        home.up(*THREE[:2], "--no-test")
        home.run("access", "add", "agent", "--members", "fake-0,fake-1", "--out", "agent.key")
        (listed,) = home.json("access", "ls")["keys"]
        self.assertEqual(len(listed["members"]), 2)
        home.up("--add", THREE[2], "--no-test")
        self.assertEqual(reached(), [True, True, False])
        home.up(THREE[0], "anthropic/other", THREE[2], "--no-test")
        self.assertEqual(reached(), [True, False, False])
        home.up("openai/other", "anthropic/other", THREE[2], "--no-test")
        self.assertEqual(reached(expect=REFUSED), [False, False, False])
        home.run("access", "set", "agent", "--members", "fake-2")
        self.assertEqual(reached(), [False, False, True])
        home.run("access", "set", "agent", "--all-members")
        self.assertEqual(reached(), [True, True, True])
