"""In a shared council, neither an auditor's key nor a newcomer's name gets a private question."""

import json
import re
import unittest

from exit_statuses import USAGE
from fake_model import ANSWER, FakeModel
from front_ends import call_mcp
from http_cluster import CHAT, KEY, HttpCluster, question
from programs import ROOT, decentctl, wait_until
from team_keys import KeyClient, access

SECRET, PUBLIC, SOLO = "zebrafinch", "capital", "decent-solo:alice"
LISTS = (
    "",
    "expand=decent",
    "expand=result&fold=true",
    f"search={SECRET}",
    "since_unix_ms=1",
    "id_prefix=last",
    "limit=1",
)


class Scopes(unittest.TestCase):
    def setUp(self):
        self.models = self.enterContext(FakeModel())
        self.cluster = self.enterContext(HttpCluster(self.models, keys=True, shared=True))
        self.cluster.start()
        self.node = self.cluster.nodes[0]
        self.operator, self.dana = KeyClient(self.node, KEY), KeyClient.add(self.node, "dana")

    def ask(self, text, model):
        reply = self.dana.call("POST", CHAT, question(text, model=model))[2]
        return (reply.get("decent") or reply["error"])["round_id"]

    def replies_to(self, client, local):
        """Yields each GET of the API with each id, and with each kind of list."""
        paths = json.loads((ROOT / "node/api/openapi.json").read_text())["paths"]
        urls = {f"/v1/rounds?{query}" for query in LISTS}
        for round_id in local:
            urls |= {f"/v1/rounds?{name}={round_id}" for name in ("after", "id_prefix", "search")}
            for path in (one for one in paths if "get" in paths[one]):
                urls.add(path.format(id="resp_" * ("responses" in path) + round_id, model="decent"))
        for url in sorted(urls):
            yield url, *client.call("GET", url)[::2]

    def test_no_other_scope_sees_a_local_round(self):
        public = self.ask(PUBLIC, "decent")
        finished = self.ask(SECRET, SOLO)
        self.models.fail(0, ANSWER, f"cannot read {SECRET}", status=401)
        failed = self.ask(SECRET, SOLO)
        self.models.recover()
        self.models.hold(0, ANSWER)
        body = {"question": SECRET, "model": SOLO}
        local = [finished, failed, self.dana.call("POST", "/v1/rounds", body)[2]["id"]]
        self.assertIn(SECRET, str(self.operator.call("GET", "/v1/nodes")[2]))
        for client in self.operator, self.dana:
            self.assertEqual(set(client.listed()), {public, *local})

        others = {
            scope: KeyClient.add(self.node, f"of-{scope}", "--scope", scope)
            for scope in ("read", "metrics", "ask")
        }
        for scope, client in others.items():
            for url, status, reply in self.replies_to(client, local):
                with self.subTest(scope=scope, url=url):
                    self.assertNotIn(SECRET, str(reply))
                    named = [one for one in local if one[:8] in str(reply)]
                    self.assertEqual([one for one in named if status < 400 or one not in url], [])
        auditor = others["read"]
        for query in "", "limit=1", "id_prefix=last", f"search={PUBLIC}":
            self.assertEqual(auditor.listed(query), [public], query)
        self.assertEqual(auditor.call("GET", f"/v1/rounds/{public}/bundle")[0], 200)
        wait_until(lambda: auditor.call("GET", "/v1/members")[2]["rounds"] == 3, "totals stay")

        access(self.node, "set", "dana", "--scope", "read")
        self.assertEqual(self.dana.call("GET", f"/v1/rounds/{finished}")[0], 404)


class Names(unittest.TestCase):
    """The model of alice has the name of the member carol, and that of dave has bob's."""

    def setUp(self):
        self.models = self.enterContext(FakeModel())
        self.cluster = self.enterContext(HttpCluster(self.models, shared=True))
        text = self.cluster.roster.read_text()
        families = {"alice": "ollama/carol:latest", "carol": "other", "dave": "openai/bob"}
        for name, family in families.items():
            text = re.sub(rf"(?m)^  - name: {name}\n", rf"\g<0>    family: '{family}'\n", text)
        self.cluster.roster.write_text(text)
        for node in self.cluster.nodes:
            (node.directory / "roster.yaml").write_text(text)
        self.cluster.start()

    def test_a_name_that_fits_the_own_model_reaches_nobody(self):
        cluster, at = self.cluster, self.cluster.at()
        table = cluster.directory / "rows.csv"
        table.write_text(f"text\n{SECRET}\n")
        for command in (
            ["ask", SECRET, "-m", "carol"],
            ["ask", SECRET, "-m", "decent-solo:Carol"],
            ["ask", SECRET, "--members", "dave, carol"],
            ["batch", table, "--prompt", "{text}", "--members", "carol"],
            ["review", "--file", table, "--members", "carol"],
            ["mcp", "--members", "carol"],
        ):
            with self.subTest(command):
                self.assertIn("your node alice", decentctl(*command, *at, expect=USAGE).stderr)
        limited = access(cluster.nodes[0], "add", "dana", "--members", "carol", expect=None)
        self.assertIn("your node alice", limited.stderr)
        result = call_mcp(cluster, "ask_council", question=SECRET, members=["carol"])
        self.assertTrue(result["isError"])
        for choice in {"model": "decent:carol"}, {"members": ["carol"]}:
            status, _, reply = cluster.chat(SECRET, **choice)
            self.assertEqual((status, reply["error"]["code"]), (400, "invalid_members"))
        self.assertEqual(self.models.requests, [])
        self.assertEqual([cluster.rounds(node) for node in cluster.nodes], [[]] * 4)

        for word, member in ("alice", "alice"), ("other", "carol"), ("bob", "bob"):
            self.assertEqual(cluster.ask(PUBLIC, options=["-m", word])["winner"], member)
            self.assertEqual(cluster.chat(PUBLIC, members=[word])[2]["decent"]["winner"], member)


if __name__ == "__main__":
    unittest.main()
