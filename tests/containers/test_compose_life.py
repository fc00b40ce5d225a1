"""A council of compose.yaml lives through changes and losses, in a seeded order."""

import itertools
import json
import os
import random
import re
import time
import unittest

from compose_user import APPLY, KEY, NODES, ComposeUser, block_with
from container_cluster import build_image, docker, why_no_containers
from exit_statuses import CONFIGURATION
from fake_model import ANSWER
from http_cluster import CHAT, question
from releases import NEWEST, PRESENT

SEED = int(os.environ.get("DECENTD_E2E_SEED", "1"))


@unittest.skipIf(why_no_containers(), why_no_containers())
class Life(unittest.TestCase):
    def setUp(self):
        build_image()
        self.user = ComposeUser(self, NEWEST)
        self.random, self.numbers = random.Random(SEED), itertools.count(3)
        self.voters, self.rule = NODES, "patience_min: 30s"

    def found(self):
        self.user.follow("up -d")

    def upgrade(self):
        self.user.check_out(PRESENT)
        self.user.follow("compose build")

    def change_a_model(self):
        number = next(self.numbers)
        self.user.models[self.random.randrange(3)] = self.user.model(number)
        self.user.follow(APPLY)
        self.assertIn(f"fake-{number}", self.user.roster())

    def change_the_rule(self):
        self.user.settings["DECENTD_RULE"] = "median"
        self.assertIn("DECENTD_RULE", self.user.follow(APPLY, CONFIGURATION).stderr)
        for value in "geometric_median", "":  # without a value, the rule stays
            self.user.settings["DECENTD_RULE"] = value
            self.user.follow(APPLY)
            self.assertIn(" rule: geometric_median\n", self.user.roster())

    def mistype_a_model(self):
        user, right = self.user, self.user.models
        user.server.fail(99, ANSWER, "model not found", 404)
        before = [user.container(node) for node in NODES], user.roster()
        for wrong in user.model(99), "opnai/gpt-4o":
            user.models = [wrong, *right[1:]]
            user.follow(APPLY, expect=CONFIGURATION)
        self.assertEqual(([user.container(node) for node in NODES], user.roster()), before)
        user.models = right

    def propose(self, nodes):
        seconds = f"{30 + next(self.numbers)}s"
        proposed = self.user.sh(block_with("roster propose").replace("1m", f"{seconds} --json"))
        self.user.approve(json.loads(proposed.stdout)["id"], nodes)
        return f"patience_min: {seconds}"

    def approve_a_proposal(self):
        self.rule = self.propose(NODES)
        self.user.wait(lambda: all(self.rule in self.user.roster(one) for one in NODES), "switched")

    def change_a_model_during_a_proposal(self):
        self.propose(self.random.sample(NODES, 2))
        self.change_a_model()

    def lose_common(self):
        before = self.user.roster()
        self.user.lose("common")
        self.user.follow(APPLY)
        self.assertEqual(self.user.roster(), before)

    def lose_the_database_of_alice(self):
        user = self.user
        key = docker("exec", user.container("alice"), "decentctl", "access", "add", "dana")
        self.key_of_alice = key
        user.lose("node1-data")
        self.assertIn("COMPOSE.md", user.follow(APPLY).stderr)
        began, self.voters = time.monotonic(), NODES[1:]
        user.add_lines("SPARE_PORT")
        user.follow("--accept-lost-database")
        user.wait_ready(self.voters)
        self.assertEqual(user.get(CHAT, question(), key)[0], 200)
        self.assertLess(time.monotonic() - began, 300)
        self.assertEqual(user.get(CHAT, question(), key=None)[0], 401)
        user.follow("rounds recover")
        self.check_rounds(user.other_port)

    def swap_models_and_lose_a_database(self):
        """A member's name follows its model into the service carol."""
        user, returning = self.user, self.user.models[1]
        member = user.json("status")["nodes"][0]["name"]
        user.models[1] = user.model(next(self.numbers))
        user.follow(APPLY)
        user.models[2] = returning
        service = re.search(rf"(?m)^  {member} .* (\w+)$", user.follow(APPLY).stderr)[1]
        self.assertEqual(service, "carol")
        user.check_service()

        user.lose("node3-data")
        self.assertIn(f"service {service}", user.follow(APPLY).stderr)
        others = [node for node in NODES if node != service]
        user.wait_ready(others)
        for node in others:
            self.assertEqual(user.json("status", node=node)["containers"][member], service)
        self.assertRegex(
            user.sh("docker compose exec dave decentctl status").stdout, f"{member} .* {service}"
        )
        user.sh(block_with("--accept-lost-database").replace("alice", service))
        user.check_service(others)
        user.sh(block_with("rounds recover").replace("alice", service))
        for one in user.rounds[:-1]:
            self.assertTrue(user.json("rounds", "show", one, node=service)["authenticated"])

    def check_rounds(self, port):
        for one in self.user.rounds:
            status, shown = self.user.get(f"/v1/rounds/{one}", port=port)
            self.assertEqual((status, shown.get("status")), (200, "decided"), shown)

    def test_each_step_keeps_the_service_and_the_rounds(self):
        user = self.user
        steps = [
            self.change_a_model,
            self.change_the_rule,
            self.mistype_a_model,
            self.approve_a_proposal,
            self.change_a_model_during_a_proposal,
            self.lose_common,
            self.lose_the_database_of_alice,
        ]
        self.random.shuffle(steps)
        for step in self.found, self.approve_a_proposal, self.upgrade, *steps:
            print(f"DECENTD_E2E_SEED={SEED}: {step.__name__}", flush=True)
            step()
            user.check_service(self.voters)
            self.check_rounds(user.port)
            self.assertIn(self.rule, user.roster())
        self.assertEqual(user.get(CHAT, question(), port=user.other_port)[0], 503, "still absent")
        self.assertTrue(user.json("ask", "Who serves the clients?", node="dave")["authenticated"])

        user.settings |= {"DECENTD_PORT": user.port, "DECENTD_SPARE_PORT": ""}
        user.follow("volume rm")
        user.check_service()
        self.assertIn("The answer of model", user.follow("decentctl ask").stdout)
        for key, status in (self.key_of_alice, 401), (KEY, 200):
            self.assertEqual(user.get("/v1/models", key=key, port=user.port_of("dave"))[0], status)
        self.swap_models_and_lose_a_database()
        self.assertEqual(user.json("evidence", "ls")["evidence"], [])
