"""The manual's hook, with real git, Git LFS and a council of `up`."""

import json
import random
import re
import unittest

from exit_statuses import INCOMPLETE, USAGE
from fake_github import FAULT
from fake_model import ANSWER
from finders import finding
from generated_secrets import issued_token
from pushing import Pusher, recipe
from terminal import Terminal

KEY = "9fceb02d0ae598e95dc970b74767f193"


class Pushes(unittest.TestCase):
    def setUp(self):
        self.user = Pusher(self)
        self.user.commit({"a.py": "1\n"})

    def terminal(self, *command):
        return self.enterContext(Terminal(command, self.user.home.variables, self.user.clone))

    def test_the_hook_shares_its_input_with_lfs_at_gits_real_path(self):
        user = self.user
        user.sh("git config core.hooksPath ../hooks && git lfs install && git lfs track '*.bin'")
        of_lfs = user.hook().read_text()
        user.install_hook()
        user.commit({"large.bin": "large\n", "db.py": FAULT + "\n"})
        user.push(passes=False)
        self.assertEqual(list(user.remote.glob("lfs/objects/*/*/*")), [])
        user.commit({"db.py": "pass\n"})
        self.assertNotIn("warning", user.push())
        [uploaded] = user.remote.glob("lfs/objects/*/*/*")
        self.assertEqual(uploaded.read_text(), "large\n")
        self.assertNotIn("warning", user.push())
        user.hook().write_text(of_lfs + recipe())
        user.commit({"db.py": FAULT + "\n"})
        self.assertRegex(user.push(), "warning: --pre-push")

    def test_a_removed_key_blocks_until_its_commit_is_rewritten(self):
        user = self.user
        user.install_hook()
        user.push()
        commit = user.commit({".env": f"API_KEY={KEY}\n", "b.py": "2\n"})
        user.push(passes=False)
        user.sh("git rm --cached .env && echo .env > .gitignore")
        user.commit({})
        shown = user.push(passes=False)
        self.assertRegex(shown, rf"(?s){commit[:12]}.*\.env.*--no-verify")
        user.sh("decentctl review --fail-on major", expect=INCOMPLETE)
        user.sh("decentctl review --fail-on major --exclude .env")
        rebase = re.search(r"git rebase .*\^", shown)[0]
        user.sh(f"rm .env && GIT_SEQUENCE_EDITOR='sed -i /^pick/s/pick/edit/' {rebase}")
        user.sh("git rm -q .env && git commit --amend --no-edit && git rebase --continue")
        user.sh("git rebase --continue")
        user.push()
        self.assertNotIn(KEY, user.sh("git -C ../remote log --all --patch"))

    def test_only_a_key_that_no_member_and_no_remote_has_seen_blocks(self):
        user = self.user
        user.install_hook()
        line = f'API_KEY = "{KEY}"\n'
        user.commit({"b.py": line})
        user.push()
        user.commit({"b.py": "2\n", "c.py": "moved = 1\n" + line})
        user.commit({"c.py": None})
        user.push()
        user.sh("git checkout -b side HEAD^ && git commit --allow-empty -m side")
        user.sh("git checkout main && git merge --no-commit --no-ff side")
        merge = user.commit({"d.yaml": line.replace("9f", "e1")})
        user.commit({"d.yaml": None})
        self.assertIn(merge[:12], user.push(passes=False))

    def test_a_removed_key_blocks_in_utf16_too(self):
        user = self.user
        user.install_hook()
        user.push()
        (user.clone / "deploy.ps1").write_text(issued_token(random.Random(1)), encoding="utf-16")
        commit = user.commit({})
        user.commit({"deploy.ps1": None, "b.py": "2\n"})
        self.assertIn(commit[:12], user.push(passes=False))

    def commit_and_remove_token(self):
        commit = self.user.commit({"k.txt": issued_token(random.Random(1))})
        self.user.commit({"k.txt": None, "b.py": "2\n"})
        return commit[:12]

    def test_a_shared_key_blocks_for_each_remote_that_lacks_it(self):
        user = self.user
        user.commit({"test.py": f'API_KEY = "{KEY}"\n'})
        user.push()
        user.install_hook()
        user.sh("git init --bare ../public && git remote add public ../public")
        user.sh("git push public main")
        commit = self.commit_and_remove_token()
        user.sh("git push --no-verify origin main && git push origin main:copy")
        user.sh("git init --bare ../new")
        for push in "public main", "../public main", "public main:other":
            self.assertIn(commit, user.sh(f"git push {push}", expect=1), push)
        user.sh("git remote set-url origin ../new")
        self.assertIn(commit, user.push(passes=False))
        self.assertEqual(user.local.requests, [])

    def test_the_key_of_a_shared_commit_can_be_dismissed_in_any_file(self):
        user = self.user
        user.commit({".env.test": f"API_KEY={KEY}\n"})
        user.push()
        user.install_hook()
        user.sh("git init --bare ../fork && git remote add fork ../fork")
        shown = user.sh("git push fork main", expect=1)
        self.assertNotIn("git rebase", shown)
        user.sh("decentctl review " + re.search(r"--dismiss\s+\w+", shown)[0])
        user.sh("git push fork main")

    def test_a_branch_that_was_deleted_for_its_key_does_not_return(self):
        user = self.user
        user.push()
        user.sh("git checkout -b topic")
        commit = self.commit_and_remove_token()
        user.sh("git push origin topic && git pull --ff-only origin topic")
        user.sh("git -C ../remote branch -D topic")
        user.install_hook()
        self.assertIn(commit, user.push(passes=False))

    def test_a_replaced_commit_hides_no_key(self):
        user = self.user
        user.push()
        user.install_hook()
        commit = self.commit_and_remove_token()
        user.sh("git replace --graft HEAD origin/main")
        self.assertIn(commit, user.push(passes=False))

    def test_a_gap_names_its_remedies(self):
        user = self.user
        user.add_hosted_model()
        user.install_hook()
        user.hosted.fail(0, ANSWER, status=402)
        user.commit({"fixture.py": "x" * 200_000})
        shown = user.push(passes=False)
        for remedy in "--exclude", "--part-bytes", "--no-verify":
            self.assertIn(remedy, shown)
        user.commit({"fixture.py": None})
        self.assertIn("--members alice", user.push(passes=False))

    def test_a_new_model_gets_the_code_only_by_consent(self):
        user = self.user
        user.install_hook()
        user.push()
        user.add_hosted_model()
        user.commit({"a.py": "2\n"})
        shown = self.terminal("git", "push", "origin", "HEAD").finish()
        self.assertEqual(shown.status, 0, shown.text)
        self.assertRegex(shown.text, "warning: .*hosted")
        user.sh("git worktree add ../tree && cd ../tree && echo 3 > a.py && decentctl review")
        user.sh("echo 4 > a.py && git diff | decentctl review -")
        self.assertEqual(user.hosted.requests, [])
        asking = self.terminal("decentctl", "review")
        asking.reply("[y/N]", "y\n")
        self.assertEqual(asking.finish().status, 0)
        user.hosted.requests.clear()
        user.commit({"a.py": "5\n"})
        self.assertNotIn("warning", user.push())
        self.assertNotEqual(user.hosted.requests, [])

    def test_a_file_follows_the_receivers_of_its_clone(self):
        user = self.user
        user.sh("decentctl review HEAD && git init ../other && echo 2 > ../other/b.py")
        user.add_hosted_model()
        user.sh("decentctl review --file ../other/b.py")
        self.assertNotEqual(user.hosted.requests, [])
        user.sh("cd ../other && decentctl review")
        user.hosted.requests.clear()
        self.assertRegex(user.sh("decentctl review --file a.py"), "warning: .*hosted")
        user.sh("cd .. && ln -s shop/a.py link.py && decentctl review --file link.py")
        user.sh("cd ../other && decentctl review --file b.py --file ../shop/a.py")
        self.assertEqual(user.hosted.requests, [])
        user.sh("decentctl review --again --file ../other/b.py")
        self.assertNotEqual(user.hosted.requests, [])

    def test_the_review_of_a_file_begins_the_receivers_of_its_clone(self):
        user = self.user
        user.sh("decentctl review --file a.py")
        user.add_hosted_model()
        user.install_hook()
        self.assertRegex(user.push(), "warning: .*hosted")
        self.assertEqual(user.hosted.requests, [])

    def test_the_unchanged_line_of_an_earlier_finding_causes_a_warning(self):
        user = self.user
        user.install_hook()
        user.local.findings = lambda *_: [finding(f"injection: {n}: a", line=n) for n in (1, 2)]
        user.commit({"db.py": "one()\ntwo()\n"})
        self.assertNotIn("warning", user.push(passes=False))
        user.local.findings = lambda *_: []
        user.commit({"db.py": "\n\none()\nrepaired()\n"})
        [warning] = re.findall("warning: .*", user.push())
        self.assertEqual(re.findall(r"db\.py:\d", warning), ["db.py:3"])
        user.commit({"db.py": "\n\none()\nmore()\n"})
        self.assertNotIn("warning", user.push())

    def test_a_moved_clone_keeps_its_receivers_and_findings(self):
        user = self.user
        user.install_hook()
        user.commit({"db.py": FAULT + "\n"})
        finding_id = re.search(r"id (\w{8})", user.push(passes=False))[1]
        user.add_hosted_model()
        user.local.findings = user.hosted.findings = lambda *_: []
        user.clone = user.clone.rename(user.clone.with_name("moved"))
        user.commit({"a.py": "2\n"})
        user.push(passes=False)
        user.sh(f"decentctl review --dismiss {finding_id}")
        user.clone = user.clone.rename(user.clone.with_name("again"))
        user.push()
        self.assertEqual(user.hosted.requests, [])

    def test_the_hooks_advice_also_works_after_the_push(self):
        user = self.user
        user.install_hook()
        user.push()
        user.add_hosted_model()
        user.commit({"a.py": "2\n"})
        user.sh("decentctl review " + re.search(r"--members [\w,]+", user.push())[0])
        self.assertEqual(user.hosted.requests, [])
        user.commit({"a.py": "3\n"})
        user.push()
        self.assertNotEqual(user.hosted.requests, [])

    def test_again_ends_a_finding_for_the_hook_too(self):
        user = self.user
        user.install_hook()
        user.push()
        user.sh("git checkout -b topic")
        user.commit({"b.py": "1\n"})
        user.push()
        user.commit({"db.py": FAULT + "\n", "b.py": "2\n"})
        user.push(passes=False)
        user.local.findings = lambda *_: []
        user.sh("decentctl review --again")
        user.push()

    def test_without_a_known_model_only_a_choice_continues(self):
        user = self.user
        user.sh("decentctl review HEAD")
        user.home.up(user.model_of(user.hosted), "--no-test")
        choice = re.search(r"--members [\w,]+", user.sh("decentctl review HEAD", expect=USAGE))[0]
        user.sh(f"decentctl review HEAD --estimate {choice} || true")
        user.sh("decentctl review HEAD", expect=USAGE)
        self.assertEqual(user.hosted.requests, [])
        user.sh(f"decentctl review HEAD {choice}")
        self.assertEqual(json.loads(user.sh("decentctl review HEAD --json"))["reused_parts"], 1)

    def test_the_review_of_an_alias_is_the_conversation_of_its_terminal(self):
        user = self.user
        user.commit({"a.py": "aliased_code()\n"})
        user.sh("git config alias.rv '!decentctl review' && git config alias.up '!git push'")
        user.sh("git config alias.rv2 '!f() { decentctl review \"$@\"; true; }; f'")
        (hook := user.hook()).write_text("#!/bin/sh\ngit rv HEAD\n")
        hook.chmod(0o755)
        for command, continued in (
            ("git rv HEAD", "aliased_code"),
            ("git -C . --no-pager rv2 HEAD", "aliased_code"),
            ("git -C . up --dry-run origin HEAD", "^Private"),
        ):
            lines = f"decentctl ask Private && {command} && decentctl ask -c Why; true"
            self.terminal("sh", "-c", lines).finish_with("y")
            self.assertRegex(user.local.prompts[-1], rf"(?s){continued}.*Why$", command)

    def test_a_push_leaves_the_conversation_of_its_terminal(self):
        user = self.user
        user.add_hosted_model()
        user.install_hook()
        user.commit({"a.py": "pushed_code()\n"})
        lines = "decentctl ask -m local Private && git push origin HEAD"
        lines += " && decentctl ask -cm local Dose"
        shown = self.terminal("sh", "-c", lines + "; true").finish().text
        self.assertRegex(user.local.prompts[-1], r"(?s)^Private.*Dose$")
        self.assertNotIn("Dose", "".join(user.hosted.prompts))
        user.sh(re.search(r"decentctl ask --continue-from \w+", shown)[0] + " Why")
        self.assertRegex(user.hosted.prompts[-1], r"(?s)pushed_code.*Why$")
