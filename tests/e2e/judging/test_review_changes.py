"""Which lines a review reads, with real git and real hooks. REVIEW_SEEDS sets the number of random
repositories."""

import base64
import json
import os
import random
import re
import shlex
import shutil
import string
import subprocess
import textwrap
from unittest import mock

from brief import sample
from exit_statuses import FINDINGS, INCOMPLETE, USAGE
from finders import finding
from generated_secrets import issued_token
from programs import capped, environment
from review_case import ReviewCase, skipped

TOKEN_FILES = ["client.py", "dist/a.min.js", "package-lock.json"]


def planted_faults(_node, prompt):
    return [
        finding(f"{name}: planted", file="", quote=f"{name}()")
        for name in re.findall(r"(?m)^\d+ \+\| (fault_\w+)\(\)$", prompt)
    ]


def faults(result):
    return {one["text"].split(":")[0] for one in result["findings"]}


def functions(count):
    return "".join(f"def f{i}():\n    return {i}\n\n" for i in range(count))


class Team:
    """A remote, a colleague who pushes faults, and the user. The sets have the user's faults."""

    def __init__(self, test, seed):
        self.test, self.lot, self.count = test, random.Random(seed), 0
        self.committed, self.unpushed, self.staged, self.unstaged = set(), set(), set(), set()
        self.trunk = self.lot.choice(["main", "master", "release/next"])
        self.remote = self.lot.choice(["origin", "company"])
        self.theirs, self.ours = f"{seed}/theirs", f"{seed}/ours"
        self.report, url = test.folder / f"{seed}/report", f"file://{test.folder}/{seed}/remote"
        self.url, self.knows_trunk = url, True
        test.git("init", "--bare", "-b", self.trunk, f"{seed}/remote")
        test.git("clone", url, self.theirs)
        test.write({"sub/shared.py": functions(60)}, "begin", self.theirs)
        test.git("push", "origin", "HEAD:refs/heads/abandoned", cwd=self.theirs)
        self.colleague_pushes()
        test.git("clone", "-o", self.remote, *self.lot.choice([[], ["--depth=1"]]), url, self.ours)
        test.install_hook(self.ours, self.report)
        if self.lot.random() < 0.4:
            self.forget_trunk()
        self.on_trunk = seed % 3 == 2
        if seed % 3 == 0:
            self.git("worktree", "add", "-b", "topic", "../tree")
            self.ours = f"{seed}/tree"
        elif not self.on_trunk:
            self.git("checkout", "-b", "topic")

    def git(self, *words, **how):
        return self.test.git(*words, cwd=self.ours, **how)

    def forget_trunk(self):
        self.git("config", f"remote.{self.remote}.followRemoteHEAD", "never")
        self.git("remote", "set-head", self.remote, "--delete")
        self.knows_trunk = self.trunk != "release/next"

    def clone_topic(self, option):
        """Continues in a clone that lacks the trunk."""
        self.git("push", "--no-verify", "--force", self.remote, "HEAD:refs/heads/topic")
        self.ours, self.unpushed = self.ours + "-topic", set()
        self.test.git("clone", "-o", self.remote, "-btopic", option, self.url, self.ours)
        self.test.install_hook(self.ours, self.report)

    def edit(self, cwd, faulty, commit=None):
        self.count += 1
        name = f"{'fault' if faulty else 'good'}_{self.count}"
        path, text = f"new{self.count}.py", f"{name}()\n"
        if self.lot.random() < 0.5:
            path, line = "sub/shared.py", f"    return {self.count}\n"
            text = (self.test.folder / cwd / path).read_text().replace(line, line + text)
        self.test.write({path: text}, commit, cwd)
        return {name} if faulty else set()

    def colleague_pushes(self):
        self.test.git("pull", "--ff-only", cwd=self.theirs, check=False)
        self.edit(self.theirs, True, "theirs")
        self.test.git("push", "origin", "HEAD", cwd=self.theirs)

    def commit(self):
        new = self.edit(self.ours, self.lot.random() < 0.5, "ours")
        self.committed |= new
        self.unpushed |= new

    def merge(self):
        self.colleague_pushes()
        self.git("pull", "--no-rebase", "--no-edit", self.remote, self.trunk)

    def rebase(self):
        self.colleague_pushes()
        self.git("pull", "--rebase", self.remote, self.trunk)
        self.unpushed = set(self.committed)

    def push(self):
        self.report.unlink(missing_ok=True)
        pushed = self.git("push", "--force", "-u", self.remote, "HEAD", check=False)
        self.test.assertEqual(faults(json.loads(self.report.read_text())), self.unpushed)
        self.test.assertEqual(pushed.returncode != 0, bool(self.unpushed), pushed.stderr)
        self.git("push", "--no-verify", "--force", "-u", self.remote, "HEAD")
        self.unpushed = set()
        if self.on_trunk:
            self.committed = set()

    def work(self):
        steps = [self.commit, self.commit, self.merge, self.rebase, self.push]
        for step in [self.commit, *self.lot.choices(steps, k=5), self.push, self.commit]:
            step()
        self.colleague_pushes()
        self.git("fetch", self.remote)
        self.staged = self.edit(self.ours, self.lot.random() < 0.5)
        self.git("add", "-A")
        if self.lot.random() < 0.5:
            self.git("restore", "--source=HEAD", "--worktree", ".")
        self.unstaged = self.edit(self.ours, self.lot.random() < 0.5)


class CarelessTeam(Team):
    """The user repairs only some findings, and commits keys. Reviewers overlook a third."""

    def __init__(self, test, seed):
        super().__init__(test, seed)
        self.folder = test.folder / self.ours
        self.blocking = set()  # each fault with its file's path and text
        self.dismissed, self.keys = set(), []
        self.pushed = self.git("rev-parse", "HEAD").stdout.strip()
        self.earlier = 0
        test.models.findings = self.overlook

    def overlook(self, node, prompt):
        return [one for one in planted_faults(node, prompt) if self.lot.random() > 1 / 3]

    def commit(self):
        """Several files share a part, so that the repair of one has the others read again."""
        for _ in range(3):
            self.count += 1
            self.test.write({f"new{self.count}.py": f"fault_{self.count}()\n"}, cwd=self.ours)
        self.edit(self.ours, True, "ours")

    def repair(self):
        still_open = sorted(one for one in self.blocking if self.is_unchanged(*one[1:]))
        for name, path, _ in still_open[:1]:
            text = (self.folder / path).read_text().replace(name + "()", "good()")
            self.test.write({path: text + "# repaired\n"}, "repair", self.ours)

    def add_and_remove_key(self):
        path = self.lot.choice([".env", "sub/settings.py", "credentials.json"])
        self.keys.append(self.lot.randbytes(20).hex())
        self.test.write({path: f'API_KEY="{self.keys[-1]}"\n'}, "key", self.ours)
        self.git("rm", path)
        self.test.write({}, "no key", self.ours)

    def add_token(self):
        """No reviewer reports it. It stays in its file until the next squash."""
        token = issued_token(self.lot)
        self.keys.append(token)
        path = self.lot.choice([*TOKEN_FILES, None])
        if path:
            self.test.write({path: f'TOKEN = "{token}"\n'}, "token", self.ours)
        else:
            self.git("commit", "--allow-empty", "-m", f"Use {token}")

    def squash(self):
        self.git("rm", "--ignore-unmatch", *TOKEN_FILES)
        self.git("reset", "--soft", self.pushed)
        self.git("commit", "--allow-empty", "-m", "squashed")

    def dismiss(self):
        for one in self.push()[:1]:
            self.test.ctl("review", "--dismiss", one["id"], cwd=self.ours)
            self.dismissed.add(one["text"].split(":")[0])

    def again(self):
        self.test.review(f"{self.pushed}..HEAD", "--again", cwd=self.ours)
        self.blocking = {one for one in self.blocking if not self.is_unchanged(*one[1:])}

    def is_unchanged(self, path, text):
        return (self.folder / path).read_text() == text

    def push(self):
        """Returns the blocking findings."""
        status = self.git("push", self.remote, "HEAD:refs/heads/topic", check=False).returncode
        result = json.loads(self.report.read_text())
        found = [one for one in result["findings"] if one["unfolded"]]
        names = faults({"findings": found})
        still_open = {name for name, *file in self.blocking if self.is_unchanged(*file)}
        self.test.assertLessEqual(still_open - self.dismissed, names)
        self.test.assertEqual(len(names), len(found))
        history = self.git("log", "--patch", f"{self.pushed}..HEAD").stdout
        has_key = any(key in history for key in self.keys)
        self.test.assertEqual(status != 0, bool(found) or has_key)
        self.test.assertEqual(result["complete"], not has_key)
        for one in found:
            name, text = one["text"].split(":")[0], (self.folder / one["file"]).read_text()
            self.test.assertEqual(text.splitlines()[one["line"] - 1], f"{name}()")
            self.blocking.add((name, one["file"], text))
            self.earlier += "earlier_round" in one
        if status == 0:
            self.pushed, self.blocking = self.git("rev-parse", "HEAD").stdout.strip(), set()
        return found

    def work(self):
        steps = [self.commit, self.repair, self.repair, self.dismiss, self.again, self.squash]
        leaks = [self.add_token, self.add_and_remove_key]
        for step in [*leaks, self.squash, self.commit, self.repair, self.repair]:
            step()
            self.push()
        for step in self.lot.choices([*steps, *leaks], k=6):
            step()
            self.push()


class Changes(ReviewCase):
    members = 1

    def setUp(self):
        super().setUp()
        self.models.findings = planted_faults

    def command(self):
        return shlex.join([*map(str, capped("decentctl")), "review", *self.at(), "--fail-on=major"])

    def install_hook(self, clone, report, name="pre-push", words='--pre-push "$@"'):
        hook = self.folder / clone / ".git/hooks" / name
        command = f"{self.command()} --json {words} > {report}"
        hook.write_text(f"#!/bin/sh\nPATH=$HOOK_PATH$PATH\ncd sub\nexec {command}\n")
        hook.chmod(0o755)

    def assert_gate(self, expected, *words, **how):
        result = self.review("--fail-on=major", *words, expect=FINDINGS if expected else 0, **how)
        self.assertEqual(faults(result), expected, words)
        return result

    def follow_advice(self, result, cwd):
        [commands] = re.findall(r"run: (git .*)", "\n".join(result["notes"]))
        for command in commands.split(" && "):
            self.git(*shlex.split(command)[1:], cwd=cwd)

    def assert_unknown_base_and_repair(self, uncommitted, cwd):
        self.write({"stray.py": "good()\n"}, cwd=cwd)
        status = FINDINGS if uncommitted else INCOMPLETE
        result = self.review("--fail-on=major", cwd=cwd, expect=status)
        self.assertEqual((faults(result), result["complete"]), (uncommitted, False))
        self.follow_advice(result, cwd)

    def git_version(self, old):
        """The review's git lacks `merge-tree --write-tree` if it is `old`, as before 2.38."""
        script = self.folder / "old/git"
        script.parent.mkdir(exist_ok=True)
        script.write_text(
            '#!/bin/sh\ncase "$*" in *--write-tree*) exit 129;; esac\n'
            f'exec {shutil.which("git")} "$@"\n'
        )
        script.chmod(0o755)
        return mock.patch.dict(os.environ, HOOK_PATH=f"{script.parent}:" if old else "")

    def test_a_gate_sees_exactly_the_users_faults_in_random_repositories(self):
        for seed in range(int(os.environ.get("REVIEW_SEEDS", sample(3, brief=1)))):
            with self.subTest(seed=seed), self.git_version(old=seed % 2):
                team = Team(self, seed)
                team.work()
                uncommitted, cwd = team.staged | team.unstaged, team.ours + "/sub"
                if not team.knows_trunk:
                    self.assert_unknown_base_and_repair(uncommitted, team.ours)
                self.assert_gate(team.committed | uncommitted, cwd=cwd)
                base = f"--base={team.remote}/{team.trunk}"
                self.assert_gate(team.committed | uncommitted, base, cwd=cwd)
                self.assert_gate(uncommitted, "--uncommitted", cwd=cwd)
                self.assert_gate(team.staged, "--staged", cwd=cwd)
                team.clone_topic(team.lot.choice(["--single-branch", "--depth=1"]))
                self.ctl("review", "--fail-on=major", cwd=team.ours, expect=USAGE)
                self.assert_unknown_base_and_repair(set(), team.ours)
                self.assert_gate(team.committed, cwd=team.ours)

    def test_no_blocking_finding_and_no_key_passes_in_random_repositories(self):
        earlier = 0
        for seed in range(int(os.environ.get("REVIEW_SEEDS", "3"))):
            with self.subTest(seed=seed):
                team = CarelessTeam(self, seed)
                team.work()
                earlier += team.earlier
        self.assertGreater(earlier, 0)

    def test_a_push_from_a_single_branch_leaves_out_the_pulled_trunk(self):
        team = Team(self, 1)
        team.commit()
        team.clone_topic("--single-branch")
        team.merge()
        team.push()

    def test_a_trunk_with_an_unusual_name(self):
        self.write({"a.py": "1\n"}, "first")
        self.git("branch", "-m", "next")
        self.git("branch", "abandoned")
        self.git("clone", ".", ".git/fork")
        self.write({"a.py": "fault_theirs()\n"}, "second")
        self.git("clone", ".", "clone")
        self.write({"b.py": "fault_ours()\n"}, "third", "clone")
        self.git("remote", "set-head", "origin", "--delete", cwd="clone")
        self.assert_unknown_base_and_repair(set(), "clone")
        self.assert_gate({"fault_ours"}, cwd="clone")
        with self.subTest("beside an abandoned master"):
            self.git("push", "origin", "origin/abandoned:refs/heads/master", cwd="clone")
            self.git("remote", "set-head", "origin", "--delete", cwd="clone")
            self.git("checkout", "-b", "topic", cwd="clone")
            self.follow_advice(self.review(cwd="clone"), "clone")
            self.assert_gate({"fault_ours"}, cwd="clone")
        with self.subTest("in a fork"):
            self.git("remote", "add", "upstream", self.folder, cwd=".git/fork")
            self.git("pull", "upstream", "next", cwd=".git/fork")
            self.assert_gate(set(), cwd=".git/fork")

    def test_a_push_reads_a_conflicts_resolution_each_branch_and_no_deletion(self):
        self.push_a_conflict()

    def test_an_old_git_reads_the_same_push(self):
        with self.git_version(old=True):
            self.push_a_conflict()

    def push_a_conflict(self):
        team = Team(self, 1)
        team.git("mv", "sub/shared.py", "sub/moved.py")
        self.write({"sub/shared.py": "fault_moved()\n" + functions(60)}, "theirs", team.theirs)
        self.write({"both.py": "ours()\n"}, "ours", team.ours)
        team.push()
        self.write({"both.py": "fault_theirs()\n"}, "theirs", team.theirs)
        team.colleague_pushes()
        team.git("pull", "--no-rebase", team.remote, team.trunk, check=False)
        self.write({"both.py": "ours()\nfault_theirs()\nfault_merge()\n"}, "merge", team.ours)
        team.git("tag", "-m", "tag", "v1")
        team.git("checkout", "-b", "other", "HEAD^")
        self.write({"both.py": "fault_other()\n"}, "other", team.ours)
        objects = team.git("count-objects").stdout
        team.git("push", team.remote, "topic", "v1", "other", check=False)
        self.assertEqual(
            faults(json.loads(team.report.read_text())), {"fault_merge", "fault_other"}
        )
        self.assertEqual(team.git("count-objects").stdout, objects)
        team.git("push", team.remote, ":topic")
        self.ctl("review", "--pre-push", cwd=team.ours, input="other text\n", expect=USAGE)

    def test_a_hook_in_a_linked_worktree_finds_the_root(self):
        self.write({"sub/a.py": "1\n", ".gitignore": "*.log\n"}, "first")
        self.git("worktree", "add", "tree")
        self.install_hook(".", self.folder / "report", "pre-commit", "")
        self.write({"b.py": "fault_b()\n", "sub/a.log": "PRIVATE"}, cwd="tree")
        self.git("commit", "--allow-empty", "-m", "second", cwd="tree", check=False)
        self.assertEqual(json.loads((self.folder / "report").read_text())["files"], ["b.py"])

    def test_saved_reports_are_no_part_of_the_change(self):
        self.write({"a.py": "1\n"}, "first")
        self.git("checkout", "-b", "topic")
        self.write({"a.py": "fault_a()\n"}, "second")
        for form in "sarif", "markdown", "json", "text":
            line = f"{self.command()} --format {form} > review.{form} 2>> log"
            done = subprocess.run(line, shell=True, cwd=self.folder, env=environment(), check=False)
            self.assertEqual(done.returncode, FINDINGS)
            self.assertIn("since main", (self.folder / f"review.{form}").read_text())
        self.assertEqual(len(self.models.prompts), 1)

    def test_paths_select_and_all_else_is_named(self):
        self.write({"src/a.py": "1\n", ".gitignore": "*.local\n"}, "first")
        self.git("checkout", "-b", "topic")
        self.git("clone", ".", "inner")
        pointer = f"version https://git-lfs.github.com/spec/v1\noid sha256:{'0' * 64}\nsize 9\n"
        self.write(
            {
                "src/a.py": "fault_a()\n",
                "a.psd": pointer,
                "a.cjs.map": "{}",
                "c.local": "fault_c()\n",
            }
        )
        self.git("add", "--force", "c.local")
        self.write({}, "second")
        self.write({"b.py": "fault_b()\n", "c.local": "PRIVATE\n"})
        self.assert_gate({"fault_a", "fault_b", "fault_c"})
        self.assertNotIn("PRIVATE", self.models.prompts[0])
        self.assert_gate({"fault_a"}, "--", ".", cwd="src")
        self.assert_gate({"fault_a"}, "main..", "--", "b.py", "src")
        self.assertEqual(
            skipped(self.assert_gate(set(), "--exclude", "*.py", "--exclude=c.local")),
            dict.fromkeys(["src/a.py", "b.py", "c.local"], "excluded")
            | {"inner": "submodule", "a.psd": "lfs", "a.cjs.map": "generated"},
        )
        self.assertEqual(self.review("--estimate", "--", "b.py")[0]["files"], ["b.py"])
        unknown_paths = ["--", "main..HEAD"], ["--", "scr"]
        for wrong in *unknown_paths, ["main", "src"], ["--base", ""], ["HEAD", "--staged"]:
            self.ctl("review", *wrong, expect=USAGE)

    def test_a_shallow_clone_without_the_ancestor_is_incomplete(self):
        self.write({"a.py": "1\n"}, "first")
        self.git("branch", "topic")
        self.write({"a.py": "2\n"}, "second")
        self.git(
            "clone", "--depth=1", "--no-single-branch", "-btopic", f"file://{self.folder}", "c"
        )
        self.review("--fail-on=major", cwd="c", expect=INCOMPLETE)
        self.git("fetch", "--unshallow", cwd="c")
        self.assert_gate(set(), cwd="c")

    def test_the_nearest_lines_fill_a_part(self):
        rules = {"AGENTS.md": "Of all.\n" * 200, "a/AGENTS.md": "Of a.", "b/AGENTS.md": "Of b."}
        code = functions(300).replace("return 151", "plot " * 24_000)
        self.write(rules | {"a/x.py": code}, "first")
        self.write({"a/x.py": code.replace("return 150", "return -1")})
        counts = []
        for words in [], ["--context=files"], ["--context=files", "--part-bytes=6000"]:
            self.assert_gate(set(), *words)
            [prompt] = self.models.prompts
            numbers = list(map(int, re.findall(r"(?m)^(\d+) [ +]\|", prompt)))
            self.assertEqual(numbers, list(range(numbers[0], numbers[-1] + 1)))
            self.assertAlmostEqual((numbers[0] + numbers[-1]) / 2, 452, delta=4)
            self.assertEqual(set(re.findall(r"> Of (\w+)\.", prompt)), {"all", "a"})
            counts.append(len(numbers))
        self.assertTrue(counts[0] < 30 < counts[2] < counts[1] == 900, counts)
        self.assertLess(len(prompt[prompt.index("Background, ") :]), 6000)

    def test_keys_are_masked_and_code_is_not(self):
        lot = random.Random(1)
        body = textwrap.wrap(base64.b64encode(lot.randbytes(1215)).decode(), 64)
        pem = "\n".join(["-----BEGIN PRIVATE KEY-----", *body, "-----END PRIVATE KEY-----\n"])
        key, wrapped = lot.randbytes(20).hex(), base64.b64encode(pem.encode()).decode()
        forms = [
            'API_KEY: str = "%"',
            "token: %",
            'get("https://a.org/v3/%")',
            "a://b:%@c",
            "ghp_%",
            '{"Authorization": "Bearer %"}',
            "<password>%</password>",
            "ENV NPM_TOKEN %",
        ]
        files = {f"k{i}": form.replace("%", key) for i, form in enumerate(forms)}
        files |= {
            "deploy_key": pem,
            "account.json": json.dumps({"a": pem}),
            "tls.yml": "a: " + wrapped,
        }
        files |= {"K.java": " +\n".join(map(json.dumps, pem.splitlines(True)))}
        code = [
            "<ThinkingPanel>[RethinkDB]</ThinkingPanel>",
            "key = x509.ParsePKCS8PrivateKey(der)",
            'if line == "-----BEGIN PRIVATE KEY-----": decodeBase64UntilEnd()',
            f'sha1 = "{lot.randbytes(20).hex()}"',
            'password = form["password"]',
            'key_type = "ecdsa-sha2-nistp256"',
            "#define KEY_BYTES crypto_box_curve25519xsalsa20poly1305_PUBLICKEYBYTES",
            'check("MONKEYS", "xn---with-SUPER-MONKEYS-pc58ag80a8qai00g7n9n")',
            "token = oauth2RefreshToken",
            '#define LN_pbe_WithSHA1And3_Key_TripleDES_CBC "pbeWithSHA1And3-KeyTripleDES-CBC"',
            'key = "pbeWithSHA1And2-KeyTripleDES-CBC"',
            'SECRET_KEY_ALGORITHM = "PBKDF2WithHmacSHA256"',
            'wrapKey("RSA/ECB/OAEPWithSHA-256AndMGF1Padding")',
            "key_curve: brainpoolP256r1",
            'keyType: "EcdsaSecp256k1VerificationKey2019"',
            f'keyStr = "{string.ascii_letters}{string.digits}+/="',
        ]
        names = (
            "src/credentials/credentials.service.ts",
            ".docker/Dockerfile",
            ".github/workflows/secret-scan.yml",
        )
        self.write(files | dict.fromkeys(names, "\n".join(code)), f"Use ghp_{key}")
        self.models.findings = lambda *_: [finding("tag: " + code[0], "minor", quote=code[0])]
        result = self.review("HEAD")
        self.assertEqual((skipped(result), result["findings"][0]["quote"]), ({}, code[0]))
        sent = self.models.prompts[0]
        for line in code:
            self.assertEqual(sent.count(f"+| {line}\n"), 3, line)
        self.write({"deploy_key": pem.replace(body[12], body[12][::-1])})
        for words in [], ["--context=files"], ["-"], ["--file=deploy_key"]:
            self.review(*words, input=self.git("diff").stdout)
            sent += self.models.prompts[0]
        for secret in *body, key, wrapped[100:]:
            self.assertNotIn(secret[:12], sent)

    def test_random_keys_of_each_alphabet_are_masked(self):
        lot = random.Random(1)
        base32, base62 = string.ascii_uppercase + "234567", string.ascii_letters + string.digits
        base36 = string.ascii_lowercase + string.digits
        for alphabet in base32, base36, base62, base62 + "+/", "0123456789abcdef":
            keys = ["".join(lot.choices(alphabet, k=32)) for _ in range(300)]
            forms = 'API_KEY = "%s"\n', "key_of_shop: %s\n"
            self.write({"a.py": "".join(lot.choice(forms) % key for key in keys)})
            self.review()
            # A few random keys look like words.
            self.assertLessEqual(sum(key in self.models.prompts[0] for key in keys), 3, alphabet)
        self.write({"a.py": "\n".join("AKIA" + "".join(lot.choices(base32, k=16)) for _ in keys)})
        self.review()
        self.assertNotIn("AKIA", self.models.prompts[0])

    def test_a_secret_file_of_the_branch_passes_no_gate_and_stays_here(self):
        self.write({"sub/a.py": "1\n"}, "first")
        self.git("checkout", "-b", "topic")
        self.write({".env": f"API_KEY={random.Random(1).randbytes(20).hex()}\nPW=PRIVATE\n"})
        self.assert_gate(set())
        self.write({}, "second")
        self.review("--fail-on=major", expect=INCOMPLETE)
        self.assert_gate(set(), "--exclude=.env")
        (self.folder / ".env").rename(self.folder / "notes.txt")
        for commit in None, "third":
            self.write({}, commit)
            self.assertEqual(skipped(self.review(cwd="sub")), {"notes.txt": "maybe_secret"})
        self.assertEqual(self.models.requests, [])

    def test_each_side_of_a_file_has_its_encoding(self):
        comment = "# 返回所有用户\n"
        old = dict.fromkeys(["converted.py", "longer.py", "plain.py"], comment.encode("gbk"))
        self.write(old, "first")
        self.write({"converted.py": comment, "plain.py": old["plain.py"] + b"a = 1\n"})
        self.assert_gate(set())  # all added lines are UTF-8
        self.write({"longer.py": old["longer.py"] + "名 = 1\n".encode("gbk")})
        result = self.review("--fail-on=major", expect=INCOMPLETE)
        self.assertEqual(skipped(result), {"longer.py": "partly_read"})
        self.assertIn("+| \ufffd = 1", self.models.prompts[0])
        self.assert_gate(set(), "--encoding=gbk")
        for line in f"-| {comment}", f"+| {comment}", "+| 名 = 1":
            self.assertIn(line, self.models.prompts[0])
        self.write({}, "second")
        self.write({"short.py": "дом".encode("koi8-r"), "new.py": "größe"})
        self.review("--fail-on=major", expect=INCOMPLETE)
        self.assert_gate(set(), "--encoding=koi8-r")
        self.assertRegex(self.models.prompts[0], "(?s)größe.*дом")
