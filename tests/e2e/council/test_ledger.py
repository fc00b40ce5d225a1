"""The ledger has all calls: those at other nodes, cancelled ones, tests, and those of a backup."""

import contextlib
import json
import os
import shutil
import unittest
from types import SimpleNamespace

import test_spending
from exit_statuses import ERROR
from http_cluster import CHAT, KEY, HttpClient, authorized, error_code, question
from own_queries import sign_query, submit
from programs import decentctl, wait_until
from test_spending import LARGE, Providers
from up_home import Home

TESTS = "(tests)"
NOBODY = 65534


def setUpModule() -> None:
    test_spending.setUpModule()


class OneNode(test_spending.Council):
    def test_cancelled_rounds_of_a_key_without_a_budget(self) -> None:
        self.cluster.require_keys(self.alice, {KEY: "name=dana"})
        self.cluster.start()
        self.models.stall_if(lambda call: True)
        begun = self.cluster.call("POST", "/v1/rounds", {"question": LARGE}, **authorized(KEY))[2]
        self.models.wait_open(4)
        self.cluster.call("POST", f"/v1/rounds/{begun['id']}/cancel", **authorized(KEY))
        self.cluster.wait_decided(begun["id"])
        (row,) = self.alice.read("/v1/usage")["keys"]
        self.assertEqual(row["calls"], 4)
        self.assertGreaterEqual(row["tokens"], sum(map(self.models.tokens, range(4))))
        self.assertGreater(row["cost_usd"], 0)

    def test_a_free_model_does_not_hide_the_price_of_cancelled_ones(self) -> None:
        config = self.alice.directory / "node.yaml"
        config.write_text(config.read_text().replace("10, completion: 10", "0, completion: 0"))
        self.cluster.require_keys(self.alice, {KEY: "max_cost_usd_per_day=0.01"})
        self.cluster.start()
        self.cluster.call("POST", CHAT, question(members=["alice"]), **authorized(KEY))
        self.models.stall_if(lambda call: True)
        request = "POST", "/v1/rounds", {"question": LARGE}
        round_id = self.cluster.call(*request, **authorized(KEY))[2]["id"]
        self.cluster.call("POST", f"/v1/rounds/{round_id}/cancel", **authorized(KEY))
        reply = self.cluster.call(*request, **authorized(KEY))[2]
        self.assertEqual(error_code(reply), "insufficient_quota")

    def test_doctor_and_drill_spend_from_the_total(self) -> None:
        alice = self.alice
        doctor = "doctor", "--dir", alice.directory, "--deep", "--json"
        drill = "drill", "--dir", alice.directory, "--nodes", "1", "--json"
        alice.configure(spending={"max_cost_usd_per_day": 50})
        decentctl(*doctor, expect=None)
        self.cluster.start([alice])
        decentctl(*drill)
        calls, tokens = len(self.models.calls), self.models.tokens(0)
        counted = {name: (row["calls"], row["tokens"]) for name, row in self.usage().items()}
        self.assertEqual(counted, {TESTS: (calls, tokens)})

        alice.configure(spending={"max_tokens_per_day": tokens})
        findings = json.loads(decentctl(*doctor, expect=None).stdout)["findings"]
        states = {one["subject"]: one["state"] for one in findings}
        self.assertEqual((states["answering model"], states["judging model"]), ("warning",) * 2)
        self.assertEqual(list(json.loads(decentctl(*drill, expect=ERROR).stdout)), ["error"])
        self.assertEqual(len(self.models.calls), calls)

    def test_the_files_of_a_test_belong_to_the_nodes_user(self) -> None:
        data = self.alice.data
        data.mkdir()
        with contextlib.suppress(OSError):  # only root can test another user's node
            os.chown(data, NOBODY, NOBODY)
        decentctl("doctor", "--dir", self.alice.directory, "--deep", expect=None)
        self.assertEqual([one.stat().st_uid for one in data.rglob("*")], [data.stat().st_uid] * 2)

    def test_a_backup_restores_spending_and_owners(self) -> None:
        alice, shared = self.alice, self.cluster.directory / "shared"
        self.cluster.require_keys(alice, {KEY: "", "dana": "scope=ask", "erin": "scope=ask"})
        self.cluster.start()
        reply = self.cluster.call("POST", CHAT, question(wait_for_all=True), **authorized("dana"))
        path = f"/v1/rounds/{reply[2]['decent']['round_id']}"
        before = alice.read("/v1/usage")
        for number in range(3):
            copy = self.cluster.directory / f"backup-{number}"
            decentctl("backup", "--dir", alice.directory, "--out", copy)
            alice.kill()
            shutil.rmtree(alice.data)
            shutil.rmtree(shared, ignore_errors=True)
            copy.rename(alice.data)
            if number > 0:
                alice.configure(spending={"ledger": shared})
            alice.start("--accept-lost-database")
            alice.wait_status()
            after = alice.read("/v1/usage")
            self.assertEqual((after["members"], after["keys"]), (before["members"], before["keys"]))
        codes = [self.cluster.call("GET", path, **authorized(key))[0] for key in ("dana", "erin")]
        self.assertEqual(codes, [200, 404])


class NodesOfUp(unittest.TestCase):
    def setUp(self) -> None:
        self.home = Home(self, models=Providers)

    def billed_tokens(self) -> int:
        return sum(server.tokens(i) for i, server in enumerate(self.home.servers))

    def test_a_key_has_one_budget_at_all_nodes_and_pays_each_round_once(self) -> None:
        home = self.home
        nodes = home.up("openai/gpt-4o", "ollama/fake-2", "--no-test")["nodes"]
        first, second = (HttpClient(SimpleNamespace(http=node["url"])) for node in nodes[:2])
        cluster_id = first.call("GET", "/v1/nodes")[2]["node"]["cluster_id"]
        query = sign_query(cluster_id)
        added = home.run("access", "add", "dana", "--scope=all", "--max-tokens-per-day=10000")
        dana = authorized(added.stdout.strip())
        home.servers[0].stall_if(lambda call: True)
        for node in first, second:
            submit(node, query, **dana)
        headers = {**dana, "Content_Type": "application/octet-stream"}
        reply = second.call("POST", "/v1/queries", sign_query(cluster_id), **headers)[2]
        self.assertEqual(error_code(reply), "budget_reserved")

        home.servers[0].stall_if(lambda call: False)

        def has_the_bill() -> bool:
            (row,) = second.call("GET", "/v1/usage", **dana)[2]["keys"]
            return (row["tokens"], row["estimated"]["tokens"]) == (self.billed_tokens(), 0)

        wait_until(has_the_bill, "the other node has the bill")

    def test_the_tests_of_up_count_and_a_spent_budget_allows_a_start(self) -> None:
        home = self.home
        for arguments in ["openai/gpt-4o", "--budget=1"], ["--add", "ollama/fake-2"]:
            home.up(*arguments)
            (row,) = home.json("usage")["members"]
            self.assertEqual((row["name"], row["tokens"]), (TESTS, self.billed_tokens()))
        paid = home.servers[0].tokens(0)
        home.run("down")
        home.up("--budget=0")
        self.assertEqual(home.servers[0].tokens(0), paid)
