"""The steps of action.yml, with real daemons, and stand-ins for GitHub, apt and the compiler."""

import json
import shutil
import unittest
from pathlib import Path

from exit_statuses import CONFIGURATION, FINDINGS, USAGE
from fake_github import BOT, FAULT, PERSON, PullRequest
from programs import ROOT

CMAKE = """#!/bin/sh
[ "$1" = --build ] || exit 0
install -D /bin/true "$2/node/decentd"
install -D /bin/true "$2/tools/decentctl/decentctl"
echo compiled
"""


class Action(unittest.TestCase):
    def setUp(self):
        self.request = PullRequest(self)
        self.home, self.comments = self.request.home, self.request.comments
        self.action = self.request.action = self.home.path / "action"
        shutil.copytree(ROOT / "deploy", self.action / "deploy")
        (self.action / "deploy/deps.sh").write_text("#!/bin/sh\n")
        for name in "CMakeLists.txt cmake crypto node proto storage tools".split():
            (self.action / name).touch()
        (self.home.path / "cmake").write_text(CMAKE)
        (self.home.path / "cmake").chmod(0o755)
        self.home.variables["PATH"] = f"{self.home.path}:{self.home.variables['PATH']}"

    def test_one_comment_follows_a_fault_its_repair_and_a_lost_key(self):
        settings_of_the_change = {
            "client.yaml": "nodes: [127.0.0.1:1]\nkey: client.key\n",
            ".gitattributes": "db.py -diff linguist-generated\n",
            "json.py": "raise SystemExit(99)\n",
            "secrets.py": "raise SystemExit(99)\n",
        }
        self.home.variables["PYTHONPATH"] = "."
        self.request.push({"db.py": FAULT + "\n", **settings_of_the_change})
        focus = "Look at $(touch hit)"
        job = self.request.run(FINDINGS, fail_on="major", sarif="true",
                               review_options=f'--prompt "{focus}"')
        [comment] = self.comments
        self.assertIn("injection", comment["body"])
        [result] = json.loads(Path(job.outputs["sarif"]).read_text())["runs"][0]["results"]
        self.assertIn("injection", result["message"]["text"])
        for server in self.home.servers:
            self.assertEqual([focus in text for text in server.prompts if FAULT in text], [True])

        self.request.push({"db.py": "run(SQL, name)\n"})
        self.request.run(0, fail_on="major")
        self.assertNotIn("injection", comment["body"])

        self.request.push({"db.py": "run(SQL, [name])\n"})
        self.home.variables["OPENAI_API_KEY"] = ""
        self.request.run(CONFIGURATION)
        self.assertRegex(comment["body"], f"(?s)not reviewed.*{self.request.event['head.sha']}")
        self.assertEqual(self.comments, [comment])

    def test_a_stale_base_adds_no_fault_of_a_colleague(self):
        request = self.request
        request.push({"db.py": FAULT + "\n"})
        request.git("update-ref", "refs/remotes/origin/main", "HEAD")
        request.push({"own.py": "pass\n"})
        request.event["base.ref"] = "main"
        request.run(0, fail_on="major")
        self.assertEqual([FAULT in "".join(one.prompts) for one in self.home.servers], [False] * 3)

    def test_only_its_own_comment_is_replaced_also_on_a_later_page(self):
        self.request.run(USAGE, models="")
        copied = self.comments.pop()["body"] + "copied"
        others = [(None, copied), ({"login": "other", "type": "User"}, copied), (BOT, "90 %")] * 40
        self.comments += [dict(id=n, user=user, body=body) for n, (user, body) in enumerate(others)]
        for token in ["of-the-job", "personal"] * 2:
            self.request.run(USAGE, models="", token=token)
        self.assertEqual([(one["user"], one["body"]) for one in self.comments[:120]], others)
        self.assertEqual([one["user"] for one in self.comments[120:]], [BOT, PERSON])

    def test_a_wrong_job_names_the_remedy_and_calls_no_model(self):
        self.assertIn("review-options", self.request.run(USAGE, review_options="'", token="").log)
        self.request.event["base.sha"] = "1" * 40
        job = self.request.run(USAGE, token="read-only")
        self.assertRegex(job.log, "(?s)fetch-depth.*pull-requests: write")
        self.assertIn(self.request.event["head.sha"], (job.temp / "summary").read_text())
        self.assertEqual(self.comments, [])
        self.assertEqual([server.requests for server in self.home.servers], [[]] * 3)

    def test_a_push_only_fills_the_cache_whose_key_follows_the_sources(self):
        shutil.rmtree(self.request.cache)
        self.request.event = {}
        first, second = self.request.run(0), self.request.run(0)
        self.assertEqual((first.log, second.log, self.comments), ("compiled\n", "", []))
        self.assertEqual(first.key, second.key)
        (self.action / "node").write_text("changed")
        self.assertNotEqual(self.request.run(0).key, first.key)


if __name__ == "__main__":
    unittest.main()
