"""The setup of compose.yaml with a budget, other members, and a faulty node's files."""

import json
import re
import unittest
from unittest import mock

from compose_user import APPLY, KEY, NODES, ComposeUser, block_with
from container_cluster import build_image, docker, why_no_containers
from exit_statuses import CONFIGURATION
from http_cluster import CHAT, question
from programs import decentctl, decentctl_json
from releases import NEWEST, PRESENT


@unittest.skipIf(why_no_containers(), why_no_containers())
class WithCompose(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        build_image()

    def started(self, release=PRESENT):
        user = ComposeUser(self, release)
        user.follow("up -d")
        user.check_service()
        return user

    def change(self, user, *options, voters=NODES):
        before = user.roster()
        user.approve(user.json("roster", "propose", *options)["id"], voters)
        for node in voters if "--add" in options else ():  # the new member never runs
            user.sh(f"docker compose exec {node} decentctl roster retire --anyway", None)
        user.wait(lambda: all(user.roster(node) != before for node in voters), "switched")


class WithoutAlice(WithCompose):
    def test_the_host_gets_a_verified_answer_and_the_logs_agree(self):
        user = ComposeUser(self)
        example = (user.clone / ".env.example").read_text()
        user.models = re.search("(?m)enter: (scripted.*)", example)[1].split()
        user.settings["DECENTD_RULE"] = "geometric_median"
        user.follow("up -d")
        user.wait_ready()
        self.assertIn(" rule: geometric_median\n", user.roster())
        self.check_audit(user, NODES)
        self.check_keys_of_alice(user)

        *commands, restart = block_with("kill alice").splitlines()
        shown = user.sh("\n".join(commands)).stdout
        address = re.search(r"127\.0\.0\.1:\d+", shown)[0]
        (roster := user.clone / "roster.yaml").write_text(user.roster())
        (key := user.clone / "key").touch(0o600)
        key.write_text(KEY)
        place = "--node", address, "--roster", roster, "--api-key-file", key
        asked = decentctl_json("ask", "What is the capital of Australia?", *place)
        self.assertTrue(asked["authenticated"])
        self.assertIn("Canberra", asked["answer"])
        self.check_audit(user, NODES[1:])

        line = rf"{asked['round_id'][:12]}.*winner {asked['winner']}; verdict (\w+)"

        def digest_at(node):
            return re.search(line, user.sh(f"docker compose logs {node}").stdout)

        digests = {user.wait(lambda node=node: digest_at(node), node)[1] for node in NODES[1:]}
        self.assertEqual(len(digests), 1)
        user.sh(restart)
        user.wait_ready()

    def test_an_upgrade_publishes_the_nodes_without_the_keys_of_alice(self):
        user = self.started(NEWEST)
        own = docker("exec", user.container("alice"), "decentctl", "access", "add", "dana")
        for spare in user.other_port, "":  # dave serves as the spare node for a while
            user.settings["DECENTD_SPARE_PORT"] = spare
            user.sh(APPLY)
        user.check_out(PRESENT)
        user.follow("compose build")
        user.wait_ready()
        self.check_audit(user, NODES)
        for node in NODES:
            port = user.port_of(node)
            found = [user.get("/v1/models", key=key, port=port)[0] for key in (KEY, own)]
            self.assertEqual(found, [200, 200 if node == "alice" else 401], node)

    def check_audit(self, user, nodes):
        logs = user.json("audit")["logs"]
        self.assertEqual([one["name"] for one in logs if one["read"]], list(nodes))

    def check_keys_of_alice(self, user):
        """Only the spare node accepts them, and only while it serves."""
        own = docker("exec", user.container("alice"), "decentctl", "access", "add", "dana")
        for spare in user.other_port, "":
            user.settings["DECENTD_SPARE_PORT"] = spare
            user.follow(APPLY)
            user.wait_ready()
            for node in NODES:
                port = user.port_of(node)
                found = [user.get("/v1/models", key=key, port=port)[0] for key in (KEY, None, own)]
                accepts = node == "alice" or (node == "dave" and spare)
                self.assertEqual(found, [200, 401, 200 if accepts else 401], node)


class Setup(WithCompose):
    def test_one_budget_bounds_the_sum(self):
        user = ComposeUser(self)
        user.add_lines("BUDGET")
        self.assertIn("prices", user.follow("compose build", CONFIGURATION).stderr)
        user.models = ["openai/gpt-4o"] * 3
        with mock.patch.dict(user.settings, {"DECENTD_BUDGET": "5,50"}):
            self.assertIn("DECENTD_BUDGET", user.follow(APPLY, CONFIGURATION).stderr)
        user.follow(APPLY)
        user.check_service()
        usage = user.get("/v1/usage")[1]
        self.assertEqual(usage["limits"]["max_cost_usd_per_day"], 5)
        rows = user.in_volumes("cat ledger/*.members").splitlines()
        self.assertEqual({row.split("\t")[0] for row in rows}, {"(tests)", *NODES[:3]})

        # Each node has spent $2, which is within its own limit.
        user.sh("docker compose stop")
        user.in_volumes(
            'for node in alice bob carol; do printf "%-511s\\n" '
            '"$(printf "%s\\t" $node earlier earlier 1 1 2000000 0 0 0 0 0 0)" '
            ">>ledger/$(date -u +%F).members; done"
        )
        del user.settings["DECENTD_BUDGET"]
        user.follow(APPLY)
        user.wait_ready()
        user.server.requests.clear()
        refusal = json.dumps(user.get(CHAT, question()))
        self.assertIn("max_cost_usd_per_day", refusal)
        self.assertIn("DECENTD_BUDGET", refusal)
        self.assertNotIn("decentctl up", refusal)
        self.assertEqual(user.server.requests, [])
        user.settings["DECENTD_BUDGET"] = "none"
        user.follow(APPLY)
        user.check_service()

    def test_setup_reports_a_mistyped_budget(self):
        user = ComposeUser(self)
        said = user.sh(f"docker compose build && {APPLY}").stderr
        self.assertNotRegex(said, "warning: .*DECENTD_")
        user.settings["DECENTD_BUGDET"] = 5
        said = user.sh(APPLY).stderr
        self.assertRegex(said, "warning: .*DECENTD_BUGDET.*DECENTD_BUDGET")
        self.assertRegex(said, "Budget +none")

    def test_a_new_council_key_revokes_the_key_of_the_containers(self):
        user = ComposeUser(self)
        user.models = ["scripted"] * 4
        user.sh(f"docker compose build && {APPLY}")
        # The operator manages the keys of bob alone.
        user.in_volumes(
            'cd nodes/node2; sed -i "/api_keys:/d" node.yaml; echo $(printf %064d 7) >access.keys'
        )
        user.sh(APPLY)
        digest = user.in_volumes("sha256sum <nodes/node2/client.api_key").split()[0]
        listing = f"grep -rl {digest} nodes || true"
        self.assertEqual(len(user.in_volumes(listing).split()), 5)  # two files of bob
        user.settings["COUNCIL_API_KEY"] = "another-key-of-the-council"
        user.sh(APPLY)
        self.assertEqual(user.in_volumes(listing), "")
        self.assertEqual(len(user.in_volumes("cat nodes/node2/access.keys").splitlines()), 2)

    def test_a_removed_member_stays_out_until_it_is_replaced(self):
        user, voters = self.started(), ("alice", "bob", "dave")
        self.change(user, "--remove", "carol", voters=voters)
        user.models[2] = user.model(3)
        user.follow(APPLY)
        self.assertEqual(user.check_service(voters)["roster_epoch"], 3)
        self.assertNotIn("carol:7400", user.roster())
        user.models.append(user.model(4))
        user.follow(APPLY, CONFIGURATION)
        user.sh(block_with("volume rm").replace("node1", "node3"))
        user.check_service()
        self.assertIn("carol:7400", user.roster())

    def test_a_member_on_another_machine_stays(self):
        user = self.started()
        decentctl("init", "--dir", user.clone / "erin", "--name=erin", "--address=127.0.0.1:9")
        self.change(user, "--add", decentctl("card", "--dir", user.clone / "erin").stdout.strip())
        user.models[0] = user.model(3)
        self.assertIn("erin", user.follow(APPLY).stderr)
        self.assertEqual(user.check_service()["roster_epoch"], 3)
        self.assertIn("127.0.0.1:9", user.roster())

    def test_one_node_does_not_choose_the_roster_or_the_names(self):
        user = ComposeUser(self)
        user.sh(f"docker compose build && {APPLY}")
        user.models[1] = user.model(3)
        user.sh(APPLY)
        read = "cat council/roster.yaml council/names nodes/node2/roster.yaml"
        before = user.in_volumes(read)
        user.in_volumes(
            'cd nodes/node1; sed -i "s/^epoch: 2/epoch: 9/" roster.yaml; sed -i s/bob/eve/ names'
        )
        user.sh(APPLY)
        self.assertEqual(user.in_volumes(read), before)
        user.lose("common")
        user.sh(APPLY)
        self.assertEqual(user.in_volumes(read), before)
