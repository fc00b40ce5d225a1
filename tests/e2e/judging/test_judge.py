"""The council scores given answers. Its members are not asked for answers of their own."""

import json
import subprocess
import unittest

import python_packages
from fake_model import JUDGE
from http_cluster import HttpCluster
from operations_document import Shell, blocks
from programs import ROOT, decentctl, environment, program
from shared_cluster import SharedCluster
from exit_statuses import BELOW_MINIMUM

# The judges of FakeModel prefer the answer with the lowest number.
ANSWERS = ["The answer of model 5.", "The answer of model 2.", "Something else."]


class Judge(SharedCluster):
    exact_scores = True

    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models)
        cluster.let_clients_ask()
        return cluster

    def judge(self, *arguments, **options):
        return decentctl("judge", "Which one?", *arguments, "--config", self.cluster.client_config,
                         **options)

    def test_the_reply_has_the_scores_of_every_judge(self):
        before = len(self.models.requests)
        status, _, body = self.cluster.call("POST", "/v1/judgements",
                                            {"question": "Which one?", "answers": ANSWERS})
        self.assertEqual(status, 200, body)
        self.assertEqual((body["winner"], [answer["rank"] for answer in body["answers"]]),
                         (1, [2, 1, 3]))
        self.assertEqual(body["answers"][1]["judges"],
                         {name: 18.0 for name in ("alice", "bob", "carol", "dave")})
        self.assertEqual({kind for _, kind in self.models.requests[before:]}, {JUDGE})
        self.cluster.agreed([body["id"]])

    def test_a_lying_judge_does_not_choose_the_winner(self):
        self.models.lie(3)
        done = self.judge(*(f"--answer={answer}" for answer in ANSWERS), "--quiet")
        self.assertEqual(done.stdout.strip(), ANSWERS[1])

    def test_the_text_says_where_the_answers_come_from(self):
        shown = self.judge(*(f"--answer={answer}" for answer in ANSWERS), "--details").stdout
        self.assertRegex(shown, r"Answers +3 from the client")

    def test_the_exit_status_is_a_gate(self):
        self.judge("--answer", ANSWERS[1], "--min-score", "15")
        self.judge("--answer", ANSWERS[0], "--min-score", "15.5", expect=BELOW_MINIMUM)

    def test_the_examples_of_the_documentation(self):
        shell = Shell(self.cluster)
        for name, answer in zip("abc", ANSWERS):
            (self.cluster.directory / f"{name}.patch").write_text(answer)
        (self.cluster.directory / "task.txt").write_text("Fix the bug.")
        shell.variables.update(TASK="Clean up.", COMMAND=ANSWERS[1],
                               NODE=f"http://127.0.0.1:{self.cluster.port}")
        best, gate, jury = blocks("council", ROOT / "docs" / "use/AGENTS.md")
        shell.run(best)
        self.assertEqual((self.cluster.directory / "best.patch").read_text().strip(), ANSWERS[1])
        shell.run(gate)
        self.assertEqual(len(json.loads(shell.run(jury))["answers"][0]["judges"]), 4)

    def test_agents_use_the_council_over_mcp(self):
        why_not = python_packages.missing("mcp")
        if why_not:
            self.skipTest(why_not)
        reply = subprocess.run(
            [str(python_packages.program("python3")), ROOT / "tests/harness/mcp_client.py",
             str(program("decentctl")),
             "mcp", "--config", str(self.cluster.client_config)],
            capture_output=True, text=True, timeout=120, check=False, env=environment())
        self.assertEqual(reply.returncode, 0, reply.stderr)
        said = json.loads(reply.stdout)
        self.assertEqual(said["tools"], ["ask_council", "judge", "verify_round", "review"])
        self.assertEqual(said["ask_council"]["answer"], self.models.answer_of(0))
        self.assertEqual(said["judge"]["answer"], ANSWERS[1])
        self.assertEqual(said["verify_round"]["answer"], self.models.answer_of(0))
        self.assertTrue(said["verify_round"]["proof_verified"])


if __name__ == "__main__":
    unittest.main()
