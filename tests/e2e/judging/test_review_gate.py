"""The hook blocks only for a cause, pays only if it can pass, and stays whole after a trial."""

import json
import random
import re
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer

from exit_statuses import FINDINGS, INCOMPLETE, USAGE
from fake_github import FAULT
from generated_secrets import issued_token
from pushing import Pusher

# Like OpenSSH, it sends a password after a failed prompt. Its jump host (-J) ignores BatchMode.
SSH = """#!/bin/sh
case "$0 $*" in
  *"/simple -G"*) exit 1 ;;
  *" -G "*) echo batchmode yes; exit ;;
esac
echo "${0##*/} $*" >>~/ssh.log
case "$*" in *-J*) ;; *BatchMode=yes*) exit 255 ;; esac
"$SSH_ASKPASS" "me@host's password: "
echo "a wrong password" >>~/ssh.log
exit 255
"""


class Gate(unittest.TestCase):
    def setUp(self):
        self.user, self.lot = Pusher(self), random.Random(1)
        self.user.commit({"a.py": "1\n"})
        self.user.push()
        self.user.install_hook()

    def token(self):
        return f'TOKEN = "{issued_token(self.lot)}"\n'

    def review(self, words, expect=0):
        return json.loads(self.user.sh(f"decentctl review --json {words} 2>/dev/null", expect))

    def test_a_trial_with_one_member_leaves_the_gate_incomplete_until_the_user_decides(self):
        user = self.user
        user.add_hosted_model()
        user.local.findings = lambda *_: []
        user.commit({"db.py": FAULT + "\n"})
        for _ in range(2):
            self.assertTrue(self.review("--members alice --fail-on major")["complete"])
        shown = user.push(passes=False)
        self.assertNotIn("--members alice", shown)
        accept, decline = re.findall(r"run: (decentctl review .*)", shown)
        result = self.review("--fail-on major", expect=INCOMPLETE)
        self.assertEqual([one["name"] for one in result["omitted_members"]], ["bob"])
        for wrong in "''", "nobody":
            user.sh(f"decentctl review --set-members {wrong}", expect=USAGE)
        user.sh(decline)
        user.sh("git push --dry-run origin HEAD")
        self.assertEqual(user.hosted.requests, [])
        user.sh(accept)
        self.assertIn("db.py:1", user.push(passes=False))

    def test_the_folder_of_a_second_council_is_no_choice_for_a_hook(self):
        user = self.user
        user.sh("decentctl review HEAD && decentctl down")
        self.addCleanup(user.home.run, "down", "--dir", "second")
        user.home.up(user.model_of(user.hosted), "--no-test", "--dir", "second", "--make-default")
        user.hook().write_text(user.hook().read_text().replace("review", "review --dir ../second"))
        user.commit({"a.py": "pushed_code()\n"})
        for _ in range(2):
            user.push(passes=False)
            user.sh("decentctl review", expect=USAGE)
            self.assertTrue(self.review("HEAD^ --dir ../second --fail-on major")["complete"])
        self.assertNotIn("pushed_code", "".join(user.hosted.prompts))

    def fork_with_an_old_key(self):
        self.user.commit({"old.py": self.token()})
        self.user.sh("git push --no-verify origin main && git clone --bare ../remote ../fork")
        self.user.sh("git remote add fork ../fork && git checkout -b topic")
        self.user.commit({"a.py": "2\n"})

    def test_the_real_branches_of_a_fork_count_also_if_it_is_ahead(self):
        user = self.user
        self.fork_with_an_old_key()
        user.sh("git push --dry-run fork topic && git push --dry-run ../fork topic")
        user.sh("cd ../fork && git branch -f main $(git commit-tree -m new -p main main^{tree})")
        files = user.sh("find .git -type f | sort")
        user.sh("git push --dry-run fork topic")
        self.assertEqual(user.sh("find .git -type f | sort"), files)
        user.sh("git fetch fork && git -C ../fork branch -f main main~2")
        self.assertIn("old.py", user.sh("git push fork topic", expect=1))

    def test_the_advice_names_a_remote_that_cannot_be_read(self):
        user = self.user
        self.fork_with_an_old_key()
        user.hook().write_text(user.hook().read_text().replace('"$@"', '"$1" ../missing'))
        user.sh(re.search(r"git fetch \w*", user.sh("git push fork topic", expect=1))[0])
        user.sh("git push fork topic")

    def test_the_hook_asks_for_no_password(self):
        user, requests = self.user, []

        class Login(BaseHTTPRequestHandler):
            def do_GET(self):
                requests.append(self.path)
                self.send_response_only(401)
                self.send_header("WWW-Authenticate", 'Basic realm="git"')
                self.end_headers()

        server = HTTPServer(("127.0.0.1", 0), Login)
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        url = f"http://127.0.0.1:{server.server_port}/"
        user.hook().write_text(user.hook().read_text().replace('"$@"', f'"$1" {url}'))
        user.commit({"a.py": "2\n"})
        (user.clone / "dialog").write_text("#!/bin/sh\ntouch asked\n")
        user.sh("chmod +x dialog && no_proxy=127.0.0.1 GIT_ASKPASS=./dialog git push origin HEAD")
        self.assertTrue(requests)
        self.assertFalse((user.clone / "asked").exists())

    def test_the_hook_sends_no_password_through_ssh(self):
        user, folder = self.user, self.user.link.parent
        for name in "ssh", "wrapper", "simple":
            (folder / name).write_text(SSH)
            (folder / name).chmod(0o755)
        user.hook().write_text(user.hook().read_text().replace('"$@"', '"$1" host:repository'))
        user.commit({"a.py": "2\n"})
        for setting, expected in (
            ("", "ssh -o BatchMode=yes"),
            ("GIT_SSH=wrapper", "wrapper -o BatchMode=yes"),
            ("GIT_SSH_COMMAND='ssh -i key'", "ssh -i key -o BatchMode=yes"),
            ("git config core.sshCommand 'wrapper -J a';", "wrapper -J a -o BatchMode=yes"),
            ("GIT_SSH_COMMAND=simple", "simple host"),
        ):
            log = user.home.path / "ssh.log"
            log.write_text("")
            user.sh(f"{setting} git push --dry-run origin HEAD")
            (call,) = set(log.read_text().splitlines())
            self.assertTrue(call.startswith(expected), call)

    def test_a_program_that_git_starts_gets_the_findings_beside_a_key(self):
        self.user.commit({"db.py": FAULT + "\n", "k.key": self.token()})
        self.user.sh("git -c 'alias.check=!decentctl review --fail-on major' check", FINDINGS)

    def test_a_replaced_password_warns_in_code_and_blocks_in_settings(self):
        user = self.user
        for name, passes in ("test_a.py", True), ("a.yaml", False), ("settings.py", False):
            user.commit({name: '\npassword = "x7#Kq2%Lm9"\n'})
            user.commit({name: "1\n"})
            self.assertRegex(user.push(passes), rf"{name}\D+2\b")
            user.sh("git reset --hard origin/main")

    def test_a_secret_file_with_a_name_of_two_parts_blocks_only_with_a_key(self):
        user = self.user
        user.sh("mkdir -p .bundle .aws a/.m2")
        user.commit({".bundle/config": "BUNDLE_PATH: vendor\n", "a/.m2/settings.xml": "<a/>\n"})
        user.push()
        self.assertEqual(user.local.requests, [])
        for files in {".bundle/config": self.token()}, {".aws/config": "region = x\n"}:
            user.commit(files)
            user.push(passes=False)
            user.sh("git reset --hard origin/main")

    def test_one_command_accepts_exactly_the_found_keys(self):
        user = self.user
        files = {f"k{number}.{'key' if number % 2 else 'py'}": self.token() for number in range(27)}
        user.commit(files)
        shown = user.push(passes=False)
        self.assertEqual(user.local.requests, [])
        for word in " 27 ", *files:
            self.assertIn(word, shown)
        user.sh(re.findall(r"decentctl review --dismiss \S+", shown)[-1])
        user.sh("git push --dry-run origin HEAD")
        user.commit({"k1.key": self.token()})
        user.push(passes=False)

    def test_the_hook_refuses_or_estimates_before_it_pays(self):
        user = self.user
        user.commit({f"{number}.py": f"{'1 + ' * 200}{number}\n" * 100 for number in range(58)})
        user.push(passes=False)
        self.assertEqual(user.local.requests, [])
        user.sh("git rm -q ??.py [3-9].py && git commit --amend --no-edit")
        self.assertRegex(user.push(), r"^\D* 3 rounds")

    def test_tags_and_stacked_branches_share_the_review_of_their_lines(self):
        user = self.user
        for number in range(10):
            user.commit({"b.py": "".join(f"line_{line}()\n" for line in range(number + 1))})
            user.sh(f"git tag -m tag v{number}")
        user.sh("git branch part v4 && git push --tags origin part")
        added = re.findall(r"\+\| line_(\d)", "".join(user.local.prompts))
        self.assertEqual((sorted(added), len(user.local.prompts)), (list("0123456789"), 2))
        commit = user.commit({"b.py": self.token()})
        user.commit({"b.py": None})
        shown = user.sh("git tag key HEAD^ && git tag last && git push --tags origin", expect=1)
        self.assertIn(commit[:12], shown)

    def test_a_late_zero_shows_a_binary_file_but_hides_no_code(self):
        start = b'%PDF-1.5\npassword = "x7#Kq2%Lm9"\n' + b"# text\n" * 2000
        binary = dict.fromkeys(["a.pdf", "b.AI"], start + b"\0" + self.lot.randbytes(999))
        binary |= {"plain.eps": b"%!PS-Adobe-3.0\n", "film.ts": b"G\0" + self.lot.randbytes(999)}
        code = {"late.py": start + b"#\0\nrun()\n", "latin.js": b"// K\xf6ln\0\nrun()\n"}
        code["padded.js"] = b"run()\n//" + bytes(999)
        for name, content in (binary | code).items():
            (self.user.clone / name).write_bytes(content)
        uncommitted = self.review("--fail-on major --encoding cp1252")
        self.user.commit({})
        for result in uncommitted, self.review("--fail-on major --encoding cp1252"):
            self.assertCountEqual(result["files"], code)
            reasons = {one["file"]: one["reason"] for one in result["skipped_files"]}
            self.assertEqual(reasons, dict.fromkeys(binary, "binary"))
