"""`decentctl review`, the model decent-review and MCP's tool, on three real daemons."""

import functools
import json
import os
import re
import signal
import subprocess
import threading

from exit_statuses import FAILED, FINDINGS, INCOMPLETE, REFUSED, USAGE
from fake_model import ANSWER, JUDGE
from finders import DIFF, HOSTILE, finding, noisy_opinion, usual_findings
from http_cluster import CHAT, HttpClient, HttpCluster, events, question
from pdf_files import PICTURE, pdf
from programs import PATIENCE_SECONDS, capped, decentctl_json, environment, wait_until
from review_case import ReviewCase, forget_reviews
from terminal import on_terminal

ALL = ["alice", "bob", "carol"]


def claims(findings):
    return [one["text"].split(":")[0] for one in findings]


class Review(ReviewCase):
    @classmethod
    def configure(cls):
        cls.cluster.nodes[2].configure(http={"min_confidence": "medium"})

    def ctl(self, *words, **how):
        forget_reviews()
        return super().ctl(*words, **how)

    def test_the_list_has_each_finding_with_its_counts_and_comes_from_the_proof(self):
        result = self.review("-")
        found = result["findings"]
        self.assertEqual(claims(found), ["injection", "index", "doubtful", "false"])
        fields = "level", "severity", "unfolded", "found_by", "confirmed_by", "refuted_by"
        self.assertEqual(
            [[one[field] for field in fields] for one in found],
            [
                ["high", "critical", True, ALL, [], []],
                ["medium", "major", True, ["alice"], ["bob", "carol"], []],
                ["low", "major", False, ["bob"], [], []],
                ["rejected", "critical", False, ["carol"], [], ALL],
            ],
        )
        self.assertCountEqual(
            self.models.requests, [(n, k) for n in range(3) for k in (ANSWER, JUDGE)]
        )
        [round_id] = result["rounds"]
        for one in found:
            del one["id"], one["dismissed"], one["places"]
        for proof in self.cluster.proofs(round_id):
            self.assertEqual(proof["findings"], found)
        self.assertEqual(self.ctl("explain", round_id).count("Judge 2 has checked it."), 6)

    def test_a_gate_counts_unfolded_findings(self):
        shown = self.ctl("review", "-", "--fail-on", "major", expect=FINDINGS)
        self.assertEqual(re.findall(r"(?m)^db.py:(\d+): ", shown), ["41", "42"])
        self.assertEqual(self.ctl("review", "-", "--all").count("in the words of"), 3)
        self.models.findings = lambda *asked: usual_findings(*asked)[1:]
        shown = self.ctl("review", "-", "--fail-on", "critical", "--all")
        self.assertEqual(re.findall(r"(?m)^db.py:(\d+): ", shown), ["42", "40", "42"])

    def test_clean_work_passes_without_judges(self):
        self.models.findings = lambda *_: []
        self.assertRegex(self.ctl("review", "-", "--fail-on", "minor"), ".*".join(ALL))
        self.assertEqual([kind for _, kind in self.models.requests], [ANSWER] * 3)

    def test_an_unusable_list_costs_only_its_own_findings(self):
        self.models.findings = lambda node, _: usual_findings(node, _) if node else "Looks good!"
        result = self.review("-", "--fail-on", "critical", expect=INCOMPLETE)
        self.assertEqual([one["missing"] for one in result["members"]], [True, False, False])
        unfolded = [one for one in result["findings"] if one["unfolded"]]
        self.assertEqual(claims(unfolded), ["injection", "doubtful"])

    def test_a_failed_round_keeps_its_findings(self):
        for node in range(3):
            self.models.fail(node, JUDGE, status=404)
        result = self.review("-", expect=FAILED)
        self.assertFalse(result["complete"])
        self.assertEqual([one["unfolded"] for one in result["findings"]], [True] * 6)

    def test_ctrl_c_a_timeout_or_a_failure_keeps_the_finished_parts(self):
        self.write({"db.py": "first = 1\n" * 110, "later.py": "later = 2\n" * 110})
        at = map(str, self.cluster.at(self.cluster.nodes[0]))
        words = [*capped("decentctl"), "review", *at, "--json", "--part-bytes=2000"]

        def findings(_node, prompt):
            if "later.py" not in prompt:
                return [finding("bug: a")]
            if end == "failure":
                return "Sorry."
            later.set()
            ended.wait(PATIENCE_SECONDS)
            return []

        self.models.findings = findings
        how = dict(cwd=self.folder, env=environment())
        how |= dict(stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        for end in ("failure", "timeout", "ctrl-c"):
            forget_reviews()
            later, ended = threading.Event(), threading.Event()
            more = ["--fail-on=critical"] + ["--timeout=10s"] * (end == "timeout")
            with self.subTest(end), subprocess.Popen(words + more, **how) as process:
                if end == "ctrl-c":
                    self.assertTrue(later.wait(PATIENCE_SECONDS))
                    process.send_signal(signal.SIGINT)
                output, errors = process.communicate()
                self.assertNotIn(b"error: cancelled", errors)
                result = json.loads(output)
                self.assertEqual(process.wait(), -signal.SIGINT if end == "ctrl-c" else INCOMPLETE)
                self.assertEqual((claims(result["findings"]), result["complete"]), (["bug"], False))
            ended.set()
            last = self.cluster.call("GET", "/v1/rounds")[2]["data"][0]
            self.cluster.proofs(last["id"])

    def test_a_cancelled_round_lists_no_findings(self):
        alice = self.cluster.nodes[0]

        def findings(node, _prompt):
            if node == 2:
                wait_until(lambda: self.cluster.rounds(alice)[0]["answers"] == 2, "two answers")
                self.ctl("rounds", "cancel", self.cluster.rounds(alice)[0]["id"])
            return [finding("bug: a")]

        self.models.findings = findings
        result = self.review("-", "--fail-on=minor", expect=INCOMPLETE)
        self.assertEqual((result["findings"], result["complete"]), ([], False))
        self.assertIn("cancelled", self.ctl("review", "-", expect=FAILED))

    def test_the_id_of_a_finished_part_cancels_the_further_parts(self):
        self.write(dict.fromkeys(["a.py", "b.py", "c.py"], "first = 1\n" * 110))

        def rounds():
            return self.cluster.rounds(self.cluster.nodes[0])

        def findings(node, prompt):
            if node == 0 and "b.py" in prompt:
                self.ctl("rounds", "cancel", rounds()[1]["id"])
            return []

        self.models.findings = findings
        self.assertIn("a.py", self.review("--part-bytes=2000", expect=FAILED)["files"])
        self.assertNotIn("c.py", "".join(self.models.prompts))

    def test_an_estimate_from_ordinary_rounds_fits_a_review(self):
        with HttpCluster(self.models, n=3, majority=True) as self.cluster:
            self.cluster.let_clients_ask()
            self.cluster.start()
            self.models.findings, self.models.opinion = lambda *_: "Yes.", lambda *_: ("yes", 15)
            self.ctl("ask", "Is it so?", input="")
            self.models.reset()
            for _ in range(2):
                expected = self.review("-", "--estimate")[0]["total_tokens"]
                used = self.review("-")["total_tokens"]
                # The instructions of an ordinary judge are longer than those of a review's.
                self.assertAlmostEqual(expected / used, 1.1, delta=0.3)

    def test_sloppy_judges_give_the_same_list(self):
        for pattern, sloppy in [
            (r"(.+)", r"I checked `rows[1]`.\n```json\n\1\n```\nAnything else?"),
            (r"(.+)", r'<think>{"a": 1}</think>{"findings": \1}'),
            (r"\[(\d+)\]", r"\1.0"),
            (r"\[(\d+)\]", r'["\1/20"]'),
            (r"(\d\]),?", r"\1, // sure\n"),
            (r'\[("Judge.*?"), (".*?")\]', r'{"reason": \1, "claim": \2}'),
            (r'"([A-Z]{4})', r'"Finding \1'),
            ("checked it", r'checked "name"\nin it'),
            ('"', "'"),
        ]:
            with self.subTest(sloppy):
                self.models.spell = functools.partial(re.sub, pattern, sloppy)
                levels = [one["level"] for one in self.review("-")["findings"]]
                self.assertEqual(levels, ["high", "medium", "low", "rejected"])

    def test_a_refusal_beside_an_empty_list_is_no_all_clear_in_a_stream(self):
        empty = '{"findings": []}'
        replies = [f"I cannot review this.\n{empty}", f"```json\n{empty}\n```", empty]
        self.models.findings = lambda node, _: replies[node]
        body = question(DIFF, model="decent-review", stream=True)
        stream = events(self.cluster.call("POST", CHAT, body)[2].decode())
        chunks = [json.loads(one["data"]) for one in stream[:-1] if "data" in one]
        text = "".join(one["choices"][0]["delta"].get("content") or "" for one in chunks)
        self.assertRegex(text, "^Reviewed by bob, carol. Incomplete")
        self.assertEqual(chunks[-1]["decent"]["findings"], [])

    def test_no_encoding_folder_index_or_reversed_range_hides_code(self):
        self.models.findings = lambda *_: []
        self.write({"a.py": "1\n"}, "first")
        for code in ("created()", "edited()"):
            (self.folder / "b.ps1").write_text("#\n" * 30 + code, encoding="utf-16")
            self.assertEqual(self.review()["files"], ["b.ps1"])
            self.write({}, "next")
            self.review("HEAD")
            self.assertIn(f"31 +| {code}", self.models.prompts[0])
        self.ctl("review", "HEAD..HEAD~1", expect=USAGE)
        self.write({"a.py": "staged()\n"})
        self.git("add", "a.py")
        self.write({"a.py": "1\n", "secrets/x.yml": "PRIVATE", ".docker/config.json": "PRIVATE"})
        result = self.review("--fail-on", "minor", expect=INCOMPLETE)
        self.assertEqual([one["reason"] for one in result["skipped_files"]], ["maybe_secret"] * 2)
        self.assertIn("staged()", self.models.prompts[0])

    def test_unmarked_utf16_is_read_and_a_moved_secret_is_not(self):
        self.models.findings = lambda *_: []
        self.write({".env": "K=PRIVATE\r\n\nA=1\n", "id_rsa": "PRIVATE\n", "b": "1\n"}, "first")
        (self.folder / ".env").rename(self.folder / "a")
        (self.folder / "id_rsa").rename(self.folder / "b")
        self.write({".gitignore": ".env\n\n", "c": "n\0a\0m\0e\0\0\0\1\0"})
        for order in "le", "be":
            (self.folder / order).write_text(f"größe_{order}()\r\n", encoding=f"utf-16-{order}")
        reasons = {one["file"]: one["reason"] for one in self.review()["skipped_files"]}
        self.assertEqual(list(map(reasons.get, "abc")), ["maybe_secret", "maybe_secret", "binary"])
        self.assertNotIn("PRIVATE", self.models.prompts[0])
        self.assertRegex(self.models.prompts[0], "(?s)größe_be.*größe_le")

    def test_copies_and_committed_moves_of_secrets_stay_here(self):
        self.write({".env": "K=PRIVATE\n"}, "first")
        (self.folder / ".env").unlink()
        self.write({"conf.txt": "K=PRIVATE\n" + "more\n" * 30, "db.py": "1\n"}, "second")
        self.assertEqual(self.review("HEAD")["files"], ["db.py"])
        copies = "creds (1).json", "id_rsa copy 2", "#.env#", "secrets - Kopie.yml", "a.key.txt"
        self.write(dict.fromkeys([*copies, "password policy.txt"], "text\n"))
        self.assertEqual(self.review()["files"], ["password policy.txt"])

    def test_a_flood_is_cut_and_a_hostile_judge_hides_nothing(self):
        flood = [finding(f"doubtful: {i}", "minor") for i in range(50)] + [finding("last: bad")]
        self.models.findings = lambda node, _: flood if node == 2 else usual_findings(node, _)
        self.models.opinion = lambda node, text: (
            ("same", 2) if node == 2 else noisy_opinion(node, text)
        )
        result = self.review("-")
        self.assertEqual([one["cut_findings"] for one in result["members"]], [0, 0, 31])
        self.assertCountEqual(
            claims(result["findings"]), ["injection", "index", "doubtful", "last"]
        )

    def test_hostile_text_stays_text(self):
        self.models.findings = lambda *_: [finding(HOSTILE)]
        markdown = self.ctl("review", "-", "--format", "markdown")
        self.assertNotRegex(
            re.sub("`.+?`|<U.202E>", "", markdown), r"@\w|#\d|://|www\.|(?<!\\)[<\[]"
        )
        self.assertEqual(len(self.ctl("review", "-").splitlines()), 4)
        self.write({"db.py": "pass\n" * 50})
        at = map(str, self.cluster.at(self.cluster.nodes[0]))
        shown = on_terminal([*capped("decentctl"), "review", *at], environment(), self.folder)
        self.assertIn("[2J", shown.text)
        self.assertEqual(sum(line.startswith("--") for line in shown.lines), 2)

    def test_a_fingerprint_follows_the_code(self):
        prints = []
        for line in (41, 71):
            self.models.findings = lambda *_, at=line: [
                finding(f"bug: {at}", file="ü b.py", line=at)
            ]
            diff = DIFF.replace("40,", f"{line - 1},").replace("db.py", "ü b.py")
            [run] = json.loads(self.ctl("review", "-", "--format", "sarif", input=diff))["runs"]
            [result] = run["results"]
            region = {"startLine": line, "endLine": line, "startColumn": 5, "endColumn": 20}
            self.assertEqual(
                result["locations"][0]["physicalLocation"],
                {"artifactLocation": {"uri": "%C3%BC%20b.py"}, "region": region},
            )
            prints.append(result["partialFingerprints"])
        self.assertEqual(*prints)

    def test_the_uncommitted_work_has_new_files_and_no_secrets(self):
        old = {"old name.py": "kept\n" * 9, "gone.py": "gone\n", "src/доступ 1.py": "a\r\nb\r\n"}
        old |= {".gitignore": "*.log\n", "AGENTS.md": "Use cents.\n", "id_rsa": "PRIVATE\n" * 9}
        self.write(old | {".gitattributes": "api.js linguist-generated\n", "a.png": "\0"}, "first")
        self.git("mv", "old name.py", "new näme.py")
        self.git("mv", "id_rsa", "moved")
        self.git("rm", "gone.py")
        for setting in ("diff.external=false", "color.ui=always", "diff.noprefix=true"):
            self.git("config", *setting.split("="))
        new = {"src/доступ 1.py": "a\r\nc\udce9\r\n", 'n"ew.py': "# @generated\n", "a.png": "\0\0"}
        private = dict.fromkeys([".env", "x.log", "package-lock.json", "api.js"], "PRIVATE")
        self.write(new | private | {"moved": "PRIVATE\n" * 10, "AGENTS.md": old["AGENTS.md"]})
        os.symlink(".env", self.folder / "link")
        self.models.findings = lambda *_: [finding("bug: a", file="доступ 1.py", line=2)]
        result = self.review(cwd="src")
        self.assertCountEqual(
            result["files"], ["new näme.py", "gone.py", 'n"ew.py', "link"]
        )
        self.assertEqual(
            {one["file"]: one["reason"] for one in result["skipped_files"]},
            {".env": "secret", "moved": "maybe_secret", "a.png": "binary"}
            | {"package-lock.json": "generated", "api.js": "generated"}
            | {"src/доступ 1.py": "partly_read"},
        )
        [one] = result["findings"]
        self.assertEqual((one["file"], one["line"]), ("src/доступ 1.py", 2))
        self.assertEqual(one["quote"], "c\ufffd")
        self.assertIn("Use cents.", self.models.prompts[0])
        self.assertNotIn("PRIVATE", self.models.prompts[0])

    def test_commits_branches_worktrees_and_shallow_clones(self):
        self.models.findings = lambda *_: []
        self.write({"first.py": "1\n"})
        self.assertEqual(self.review()["files"], ["first.py"])
        self.write({}, "begin")
        self.assertEqual(self.review("HEAD")["files"], ["first.py"])
        self.git("checkout", "-b", "topic")
        self.write({"topic.py": "2\n"}, "The purpose of the topic")
        self.git("checkout", "main")
        self.write({"later.py": "3\n"}, "later")
        self.git("worktree", "add", "tree", "topic")
        self.assertEqual(self.review(cwd="tree")["files"], ["topic.py"])
        self.assertIn("The purpose of the topic", self.models.prompts[0])
        self.git("clone", "--depth=1", "--no-single-branch", f"file://{self.folder}", "shallow")
        self.ctl("review", "HEAD", cwd="shallow", expect=USAGE)
        self.assertIn("topic.py", self.review("main..origin/topic", cwd="shallow")["files"])

    def test_a_stray_file_an_attribute_or_a_mention_hides_no_code(self):
        self.write({"a.py": "1\n", "c.py": 'mark = "@generated"\n'}, "first")
        self.git("checkout", "-b", "topic")
        new = {"a.py": "2\n", "b.js": "run() // \0\n", "c.py": 'mark = "@generated"\nrun()\n'}
        new[".gitattributes"] = "a.py -diff\n"
        self.write(new, "second")
        self.write({".env": "A=1", ".DS_Store": "\0"})
        result = self.review()
        self.assertCountEqual(result["files"], new)
        self.assertEqual(len(result["skipped_files"]), 2)

    def test_an_edited_submodule_fails_a_gate(self):
        self.write({"a.py": "1\n"}, "first")
        self.git("clone", ".", "inner")
        self.write({}, "second")
        self.write({"inner/a.py": "2\n"})
        self.review("--fail-on", "minor", expect=INCOMPLETE)

    def test_ignored_encrypted_and_linked_secrets_stay_here(self):
        old = {"a.local": "", "b.local": "PRIVATE", ".gitattributes": "*.yml filter=git-crypt\n"}
        self.write(old, "first")
        self.git("rm", "--cached", "b.local")
        private = dict.fromkeys(["a.local", "live.yml", ".kube/config"], "PRIVATE")
        self.write(private | {".gitignore": "*.local\n"})
        self.assertEqual(self.review()["files"], [".gitignore"])
        os.symlink(".kube/config", self.folder / "notes.txt")
        self.ctl("review", "--file", "notes.txt", expect=USAGE)
        self.ctl("review", "--file", "config", cwd=".kube", expect=USAGE)

    def test_a_sloppy_list_counts_and_a_broken_one_is_no_empty_one(self):
        sloppy = json.dumps([finding("bug: a", "High", line="41-42", quote=None) | {"id": 1}])
        full, empty = f'{{"findings": {sloppy}}}', '{"findings": []}'
        replies = [sloppy, f"{full}\n{empty}", f"Form: {empty}\n{full}"]
        self.models.findings = lambda node, _: replies[node]
        [one] = self.review("-")["findings"]
        self.assertEqual((one["found_by"], one["line"], one["severity"]), (ALL, 41, "major"))
        replies = [f"{empty}\n{full[:-9]}", "No access. []", '{"error":1,' + empty[1:]]
        result = self.review("-", "--fail-on", "minor", expect=INCOMPLETE)
        self.assertEqual([one["answered"] for one in result["members"]], [False] * 3)

    def test_bad_or_empty_input_costs_nothing(self):
        self.ctl("review", expect=USAGE)
        for diff in ("", "some text", DIFF[:-22], DIFF + "+more\n", DIFF + "Only in b: new.py\n"):
            self.ctl("review", "-", input=diff, expect=USAGE)
        self.write({"a.py": "1\n", ".env": "A=1"}, "first")
        for words in (["nowhere..HEAD"], ["HEAD..--output=x"], ["--file", "b"], ["--file", ".env"]):
            self.ctl("review", *words, expect=USAGE)
        for unset_variable in "", "..HEAD":
            self.ctl("review", unset_variable, expect=USAGE)
        self.ctl("review", "-", input=DIFF + "Submodule a contains modified content", expect=USAGE)
        self.assertEqual(self.review("--fail-on", "minor")["rounds"], [])
        self.assertEqual(self.models.requests, [])

    def test_a_large_change_is_read_whole_or_named(self):
        self.models.findings = lambda *_: []
        huge = "--- a\n+++ a\n@@ -0,0 +1,100 @@\n" + f"+{'x' * 50_000}\n" * 100
        self.write({"big.py": "".join(f"v{i}\n" for i in range(1, 20_001)), "wide": "x" * 200_000})
        self.assertEqual(self.review("-", input=huge)["skipped_files"][0]["reason"], "too_large")
        tokens = self.review("--estimate")[0]["total_tokens"]
        self.assertGreater(tokens, 3 * 0.3 * 140_000)
        self.ctl("review", "--max-total-tokens", int(tokens * 0.9), expect=REFUSED)
        self.assertEqual(self.models.requests, [])
        result = self.review("--fail-on", "minor", expect=INCOMPLETE)
        self.assertEqual(result["skipped_files"], [{"file": "wide", "reason": "too_large"}])
        self.assertGreater(len(result["rounds"]), 1)
        lines = re.findall(r"(?m)^(\d+) \+\| v\1$", "".join(self.models.prompts))
        self.assertEqual(sorted(map(int, lines)), sorted([*range(1, 20_001)] * 3))

    def test_a_scanned_page_fails_a_gate_and_a_named_encoding_does_not(self):
        self.models.findings = lambda *_: []
        (self.folder / "a.pdf").write_bytes(pdf(["The tenant pays.", PICTURE]))
        result = self.review("--file", "a.pdf", "--fail-on", "major", expect=INCOMPLETE)
        self.assertEqual(result["skipped_files"], [{"file": "a.pdf", "reason": "partly_read"}])
        (self.folder / "b.txt").write_text("дом", encoding="koi8-r")
        self.review("--file", "b.txt", "--encoding", "koi8-r", "--fail-on", "major")
        self.assertIn("дом", self.models.prompts[0])

    def test_a_review_has_no_winner_and_no_minimum(self):
        strict = HttpClient(self.cluster.nodes[2])
        reply = strict.call("POST", "/v1/responses", {"model": "decent-review", "input": DIFF})[2]
        self.assertEqual(strict.call("GET", f"/v1/responses/{reply['id']}")[0], 200)
        body = question(DIFF, model="decent-review", stream=True, progress=True)
        self.assertNotIn(b"has won", strict.call("POST", CHAT, body)[2])

    def test_a_document_with_a_focus_and_chosen_members(self):
        (self.folder / "lease.pdf").write_bytes(pdf(["Lease\nThe tenant pays\nall repairs."]))
        self.models.findings = lambda node, _: [
            finding(
                f"risk{node}: a", file="lease.pdf", line=1, quote=["pays all", "invented"][node]
            )
        ]
        result = self.review("--file", "lease.pdf", "--prompt", "Risks!", "--members", "alice,bob")
        self.assertEqual([one["line"] for one in result["findings"]], [3, None])
        self.assertEqual(["Risks!" in one for one in self.models.prompts], [True, True])

    def test_the_model_replies_with_signed_markdown(self):
        tools = [{"type": "function", "function": {"name": "search"}}]
        body = question(f"Check this:\n{DIFF}", model="decent-review", receipt=True, tools=tools)
        status, _, reply = self.cluster.call("POST", CHAT, body)
        self.assertEqual(status, 200, reply)
        found = reply["decent"]["findings"]
        self.assertEqual([one["line"] for one in found], [41, 42, 40, 42])
        for one in found:
            self.assertIn(one["text"], reply["choices"][0]["message"]["content"])
        saved = self.folder / "reply.json"
        saved.write_text(json.dumps(reply))
        self.assertTrue(decentctl_json("verify", saved, "--roster", self.cluster.roster)["valid"])
        started = self.cluster.call("POST", "/v1/rounds", question(DIFF, model="decent-review"))[2]
        self.assertEqual(len(self.cluster.proofs(started["id"])[0]["findings"]), 4)
        for wrong in (
            {"response_format": {"type": "json_object"}},
            question("x" * 2**20 + "x", model="decent-review"),
        ):
            self.assertEqual(self.cluster.call("POST", CHAT, body | wrong)[0], 400)

    def test_an_agent_gets_a_review_of_its_folder(self):
        self.write({"project/db.py": "pass\n" * 50, "outside.py": "1\n"})

        call = functools.partial(self.mcp, "review", cwd="project")
        result = call()["structuredContent"]
        self.assertEqual((result["files"], len(result["findings"])), (["project/db.py"], 4))
        self.assertEqual(
            result["skipped_files"], [{"file": "outside.py", "reason": "outside_folder"}]
        )
        self.assertEqual(call(diff=DIFF)["structuredContent"]["files"], ["db.py"])
        self.models.requests.clear()
        for wrong in {"files": ["../outside.py"]}, {"file": "db.py"}, {"model": "decent:bob"}:
            self.assertTrue(call(**wrong)["isError"])
        self.assertEqual(self.models.requests, [])
