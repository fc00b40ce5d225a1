"""The reuse of rounds, dismissals, and repeated calls of a model."""

import base64
import json
import re
from concurrent.futures import ThreadPoolExecutor

from exit_statuses import FINDINGS, INCOMPLETE, NOT_FOUND, TIMED_OUT, USAGE
from fake_model import ANSWER, JUDGE
from finders import Finders, finding
from http_cluster import CHAT
from review_case import ReviewCase, reviews_folder

FOUR = {f"{name}.py": f"{name}_value = 1\n" * 70 for name in "abcd"}
SMALL = "--part-bytes=2000"
LONG = "".join(f"def f{i}():\n    return {i}\n\n" for i in range(600))


class Servers(Finders):
    """`rejects(node, request)` returns an error's text or None. `ending(node)` ends an answer."""

    def reset(self):
        super().reset()
        self.rejects, self.ending = lambda *_: None, lambda _: "stop"

    def _answer(self, handler, request, match):
        if error := self.rejects(int(match[1]), request):
            return self._reply(handler, 400, {"error": {"message": error}})
        return super()._answer(handler, request, match)

    def end_of_answer(self, node, finish_reason, tokens):
        return self.ending(node), tokens


class Repeated(ReviewCase):
    model_class = Servers

    def report(self, *findings):
        self.models.findings = lambda *_: list(findings)

    def asked_files(self, *words, **how):
        self.review(SMALL, *words, **how)
        return "".join(
            sorted(set(re.findall(r"Changed file: (\w+)\.py", "".join(self.models.prompts))))
        )

    def test_only_a_changed_question_is_asked(self):
        self.report()
        self.write({"first": "1\n"}, "first")
        self.git("checkout", "-b", "topic")
        self.write(FOUR)
        self.assertEqual(self.asked_files(), "abcd")
        self.write({}, "A commit changes only the messages")
        self.models.requests.clear()
        again = self.review(SMALL, "--max-total-tokens=1")
        self.assertEqual((again["reused_parts"], again["total_tokens"]), (4, 0))
        self.assertEqual(self.review(SMALL, "--estimate")[0]["total_tokens"], 0)
        self.assertEqual(self.mcp("review")["structuredContent"]["rounds"], again["rounds"])
        self.assertEqual(self.models.requests, [])
        part = self.mcp("verify_round", round_id=again["rounds"][0])["structuredContent"]
        self.assertEqual([one["round_id"] for one in part["other_parts"]], again["rounds"][1:])
        self.assertFalse(part["read_completely"])
        self.write({"b.py": FOUR["b.py"] + "more()\n"})
        self.assertEqual(self.asked_files(), "b")
        for other in "--prompt=Races", "--members=bob", "--again":
            self.assertEqual(self.asked_files(other, "--", "a.py"), "a", other)
        self.assertNotIn(again["rounds"][0], self.review(SMALL)["rounds"])
        for record in reviews_folder().glob("rounds/*/*.json"):
            text = record.read_text()
            record.write_text(
                text[:9]
                if again["rounds"][2] in text
                else text.replace(again["rounds"][3], again["rounds"][2])
            )
        self.assertEqual(self.asked_files(), "cd")

    def test_an_incomplete_round_is_asked_again(self):
        self.models.findings = lambda node, _: [] if node else "Sorry."
        self.review("-", "--fail-on=major", expect=INCOMPLETE)
        self.report()
        self.assertEqual(self.review("-", "--fail-on=major")["reused_parts"], 0)

    def test_repeated_calls_share_running_rounds(self):
        self.report()
        self.write(FOUR)
        self.models.hold(0, ANSWER)
        with ThreadPoolExecutor() as pool:
            calls = [pool.submit(self.review, SMALL) for _ in range(2)]
            self.models.wait_for_held(0, ANSWER)
            self.ctl("review", SMALL, "--timeout=1s", expect=TIMED_OUT)
            self.models.release()
            self.assertEqual(*(call.result()["rounds"] for call in calls))
        self.assertEqual(len(self.models.requests), 3 * 4)

    def test_a_dismissal_holds_for_its_code_and_severity(self):
        def gate(code, expect, *findings):
            self.write({"db.py": code})
            self.report(*findings)
            return self.review("--fail-on=major", expect=expect)

        first = finding("bug: first words", line=1)
        found = gate("run(x)\n", FINDINGS, first, finding("other: at the same line", line=1))
        ids = [one["id"] for one in found["findings"]]
        for one, status in zip(ids, [FINDINGS, 0], strict=True):
            self.ctl("review", "--dismiss", one)
            self.assertNotIn("first words", self.ctl("review", "--fail-on=major", expect=status))
        self.assertIn("first words", self.ctl("review", "--all"))
        moved = gate("\nrun(x)\n", 0, finding("bug: new words", line=2))
        self.assertEqual(
            [(one["id"], one["dismissed"]) for one in moved["findings"]], [(ids[0], True)]
        )
        self.assertIn("new words", self.ctl("review"))
        gate("run(X)\n", FINDINGS, first)
        gate("run(x)\nrun(x)\n", FINDINGS, first | {"line": 2})
        gate("run(x)\n\n", FINDINGS, first | {"severity": "critical"})
        self.ctl("review", "--undismiss", ids[0])
        gate("run(x)\n", FINDINGS)
        for flag in "--dismiss", "--undismiss":
            self.ctl("review", flag, "../x", expect=NOT_FOUND)
        self.assertTrue(self.mcp("review", dismiss=ids[0])["isError"])

    def gate_after(self, files, *words, expect=FINDINGS):
        """Returns the places of the earlier findings. The models now overlook everything."""
        self.report()
        self.write(files)
        found = self.review("--fail-on=major", *words, expect=expect)["findings"]
        return [(one["file"], one["line"]) for one in found if "earlier_round" in one]

    def test_a_finding_stays_open_until_the_user_ends_it(self):
        self.write({"a.py": "one()\n", "b.py": "\ntwo()\n"})
        self.report(finding("one: a", file="a.py", line=1), finding("two: a", file="b.py", line=2))
        first = self.review("--fail-on=major", expect=FINDINGS)
        self.assertEqual(self.gate_after({"a.py": "fixed()\n"}), [("b.py", 2)])
        for form in "text", "markdown", "sarif":
            shown = self.ctl("review", f"--format={form}")
            self.assertRegex(shown, f"two: a.*round {first['rounds'][0][:8]}")
        self.assertEqual(self.gate_after({}, "--exclude=b.py", expect=0), [])
        (self.folder / "b.py").rename(self.folder / "c.py")
        self.assertEqual(self.gate_after({}), [("c.py", 2)])
        [one] = self.review()["findings"]
        self.ctl("review", "--dismiss", one["id"])
        self.gate_after({}, expect=0)
        self.ctl("review", "--undismiss", one["id"])
        self.models.findings = lambda node, _: [] if node else "Sorry."
        self.review("--again", "--fail-on=major", expect=FINDINGS)
        self.assertEqual(self.gate_after({}, "--again", expect=0), [])
        self.assertEqual(self.gate_after({"a.py": "more()\n"}, expect=0), [])

    def test_a_dismissed_finding_in_other_words_closes_no_other(self):
        for dismissed in range(2):
            self.write({"a.py": "1\n", "db.py": f"run({dismissed})\n"})
            self.report(finding("one: a", line=1), finding("two: a", line=1))
            found = self.review("--fail-on=major", expect=FINDINGS)["findings"]
            self.ctl("review", "--dismiss", found[dismissed]["id"])
            self.write({"a.py": "2\n"})
            self.report(finding("three: other words", line=1))
            self.review("--fail-on=major", expect=FINDINGS)

    def test_an_open_finding_keeps_its_id_beside_a_milder_one(self):
        self.write({"a.py": "1\n", "db.py": "run(x)\n"})
        self.report(finding("bug: a", line=1))
        [first] = self.review("--fail-on=major", expect=FINDINGS)["findings"]
        for words in "bug: a", "bug: other words":
            self.write({"a.py": words})
            self.report(finding(words, "minor", line=1))
            found = self.review("--fail-on=major", expect=FINDINGS)["findings"]
            ids = {one["severity"]: one["id"] for one in found}
            self.assertEqual(ids, {"major": first["id"], "minor": first["id"] + "-2"})
        self.ctl("review", "--dismiss", first["id"])
        self.review("--fail-on=major")

    def test_an_open_finding_outlives_its_proof_and_its_record(self):
        self.write({"a.py": "one()\n", "b.py": "two()\n"})
        self.report(finding("two: private words", file="b.py", line=1))
        [round_id] = self.review()["rounds"]
        [record] = reviews_folder().glob("open/*/*.json")
        self.assertNotRegex(record.read_text(), "private|two")
        record.write_text(record.read_text().replace(round_id, "0" * 64))
        self.assertEqual(self.gate_after({"a.py": "1\n"}), [("b.py", 1)])
        record.write_text("{")
        self.assertEqual(len(self.gate_after({})), 1)
        self.gate_after({}, "--again", expect=0)

    def test_a_finding_without_a_place_or_with_two_stays_with_each_file(self):
        for lines, left in ([0], (None, None)), ([1, 1], ("b.py", 1)):
            self.write({"a.py": f"one({lines})\n", "b.py": f"one({lines})  # too\n"})
            self.report(
                *(finding("bug: a", file=f"{'ab'[i]}.py", line=n) for i, n in enumerate(lines))
            )
            self.review("--fail-on=major", expect=FINDINGS)
            self.assertEqual(self.gate_after({"a.py": "1\n"}), [left])
            self.gate_after({"b.py": "2\n"}, expect=0)

    def test_sarif_has_inert_markdown(self):
        self.report(finding("bug: @octocat uses `a[{x}]`, see [it](http://a.org)"))
        [run] = json.loads(self.ctl("review", "-", "--format=sarif"))["runs"]
        markdown = run["results"][0]["message"]["markdown"]
        self.assertNotRegex(markdown, r"[{}]|@\w|://|(?<!\\)\[")
        self.assertIn("&#123;x&#125;", markdown)

    def test_a_copy_inherits_no_dismissal(self):
        safe, other = "def safe():\n    run(x)\n", "def other(x):\n    run(x)\n"
        self.write({"db.py": safe})
        self.report(finding("bug: a", line=2))
        self.ctl("review", "--dismiss", self.review()["findings"][0]["id"])
        for code in other, other + safe, safe + "    run(x)\n":
            self.write({"db.py": code})
            self.review("--fail-on=major", expect=FINDINGS)
        self.write({"db.py": safe + other})
        self.review("--fail-on=major")

    def test_a_finding_without_a_place_is_dismissed_for_its_round(self):
        self.report(finding("bug: everywhere", line=0))
        self.ctl("review", "--dismiss", self.review("-")["findings"][0]["id"])
        self.review("-", "--fail-on=major")
        self.review("-", "--fail-on=major", "--again", expect=FINDINGS)

    def test_a_small_context_or_limit_gets_the_changed_functions(self):
        self.review("-")  # estimates need an earlier round
        self.write({"db.py": LONG}, "first")
        self.write({"db.py": LONG + "one()\n"})
        self.models.findings = lambda _, text: [finding("far: away", line=1)] * ("f0()" in text)
        gate = "--fail-on=major", "--context=files"
        limit = self.review("--estimate", "--context=functions")[0]["total_tokens"] * 1.2
        self.review(*gate, f"--max-total-tokens={limit:.0f}")
        self.models.rejects = lambda node, request: (
            node == 0
            and "f0()" in str(request)
            and "f599()" in str(request)
            and "the maximum context length is 4096 tokens"
        )
        for reused in 0, 1:
            result = self.review(*gate, expect=FINDINGS)
            self.assertEqual(
                (result["complete"], len(result["rounds"]), result["reused_parts"]),
                (True, 2, reused),
            )
        self.write({"db.py": LONG + "two()\n"})
        self.assertEqual(len(self.review(*gate)["rounds"]), 1)

    def test_an_odd_item_loses_no_list(self):
        odd = [
            finding("style: TAB PATTERN", "nit"),
            {},
            {"severity": "Blocker", "message": "bug: a"},
        ]
        text = json.dumps({"findings": odd}).replace("TAB", "\t").replace("PATTERN", r"\d")
        self.models.findings = lambda node, _: text if node else "[]"
        result = self.review("-")
        self.assertTrue(result["complete"])
        self.assertEqual([one["severity"] for one in result["findings"]], ["critical", "minor"])
        self.assertIn(r"\d", result["findings"][1]["text"])

    def test_a_judge_without_claims_is_asked_again_and_then_abstains(self):
        self.report(finding("bug: a"))
        calls = self.models.requests.count
        self.models.opinion = lambda node, _: (
            "bug" if node and calls((node, JUDGE)) > 1 else "",
            12,
        )
        result = self.review("-", "--fail-on=major", expect=FINDINGS)
        self.assertEqual([len(one["found_by"]) for one in result["findings"]], [3])
        self.assertEqual([one["judged"] for one in result["members"]], [False, True, True])
        self.assertEqual([calls((node, JUDGE)) for node in range(3)], [3, 2, 2])

    def test_a_list_gets_enough_tokens_and_a_loop_gets_no_more(self):
        def is_cut(node):
            return (
                self.models.last_bodies[node, ANSWER].get("max_tokens", 256) < [1e3, 3e4, 1e9][node]
            )

        def reply(node, _prompt):
            text = json.dumps({"findings": [finding("bug: a")] * (200 if node == 2 else 1)})
            return text[:-30] if is_cut(node) else text

        self.models.findings = reply
        self.models.ending = lambda node: "length" if is_cut(node) else "stop"
        self.assertEqual([one["findings"] for one in self.review("-")["members"]], [1, 1, 1])
        self.assertEqual([self.models.requests.count((n, ANSWER)) for n in range(3)], [1, 2, 1])

    def test_many_findings_fit_a_comment_and_cost_no_later_schema(self):
        self.models.findings = lambda node, _: [
            finding(f"bug{node}x{i}: " + "a_b " * 280) for i in range(20)
        ]
        self.models.rejects = lambda _, request: (
            len(str(request.get("response_format"))) > 5000 and "the schema is too complex"
        )
        comment = self.ctl("review", "-", "--format=markdown")
        self.assertLessEqual(len(comment), 65_536)
        self.assertIn(f" {60 - comment.count('**major**')} findings", comment)
        self.report(finding("bug: a"))
        self.review("-", "--again")
        self.assertEqual(
            self.models.last_bodies[0, JUDGE]["response_format"]["type"], "json_schema"
        )
        self.assertIn(
            "no unified diff", self.ctl("review", "-", "--format=markdown", input="?", expect=USAGE)
        )

    def test_sarif_and_mcp_have_each_place(self):
        self.write(FOUR)
        self.report(
            *(finding("bug: a", file=name, line=2) for name in FOUR), finding("all: a", line=0)
        )
        places = self.mcp("review")["structuredContent"]["findings"][0]["places"]
        self.assertCountEqual(places, [{"file": name, "line": 2} for name in FOUR])
        [run] = json.loads(self.ctl("review", "--format=sarif"))["runs"]
        self.assertLessEqual({"fullDescription", "help"}, set(run["tool"]["driver"]["rules"][0]))
        places = [one["locations"][0]["physicalLocation"] for one in run["results"]]
        self.assertCountEqual(
            [(one["artifactLocation"]["uri"], one["region"]["startLine"]) for one in places],
            [("a.py", 1), *((name, 2) for name in FOUR)],
        )
        prints = {one["partialFingerprints"]["primaryLocationLineHash"] for one in run["results"]}
        self.assertEqual(len(prints), 5)

    def test_sarif_has_columns_only_for_the_files_own_text(self):
        self.write({"db.py": "\trun('ü😀')\r\npassword = 'hunter22!'\r\n"})
        self.report(finding("one: a", "critical", line=1), finding("two: a", line=2))
        [run] = json.loads(self.ctl("review", "--format=sarif"))["runs"]
        self.assertEqual(
            [one["locations"][0]["physicalLocation"]["region"] for one in run["results"]],
            [
                {"startLine": 1, "endLine": 1, "startColumn": 2, "endColumn": 12},
                {"startLine": 2, "endLine": 2},
            ],
        )

    def test_an_attached_file_has_its_own_lines(self):
        self.report(finding("bug: a", line=2, quote="run(x)"))
        data = "data:text/plain;base64," + base64.b64encode(b"import os\nrun(x)\n").decode()
        parts = [
            {"type": "text", "text": "Check it."},
            {"type": "file", "file": {"filename": "db.py", "file_data": data}},
        ]
        body = {"model": "decent-review", "messages": [{"role": "user", "content": parts}]}
        status, _, reply = self.cluster.call("POST", CHAT, body)
        self.assertEqual(status, 200, reply)
        self.assertIn("`db.py:2`", reply["choices"][0]["message"]["content"])
        self.write({"db.py": "import os\nrun(x)\n"})
        asked = self.ctl("ask", "Check it.", "-m", "decent-review", "--file=db.py", input="")
        self.assertIn("db.py:2", asked)

    def test_a_follow_up_has_the_change_and_the_findings(self):
        self.review("-")
        self.models.findings, self.models.opinion = lambda *_: "Yes.", lambda *_: ("yes", 15)
        self.ctl("ask", "--continue", "Why?", input="")
        self.assertRegex(self.models.prompts[-1], r"(?s)SQL % name.*first row is skipped.*Why\?$")


class OperatorsLimit(ReviewCase):
    model_class = Servers

    @classmethod
    def configure(cls):
        config, section = cls.cluster.nodes[0].directory / "node.yaml", "\n  answer:\n"
        config.write_text(config.read_text().replace(section, section + "    max_tokens: 300\n"))

    def test_a_cut_list_is_paid_once_passes_no_gate_and_names_the_setting(self):
        cut = json.dumps({"findings": [finding("one: a"), finding("two: a")]})[:-30]
        self.models.findings = lambda node, _: [] if node else cut
        self.models.ending = lambda node: "stop" if node else "length"
        result = self.review("-", "--fail-on=major", expect=INCOMPLETE)
        self.assertEqual([one["answered"] for one in result["members"]], [False, True, True])
        self.assertEqual(self.models.requests.count((0, ANSWER)), 1)
        self.assertRegex("\n".join(result["notes"]), "alice.* 300 .*max_tokens.*node")


class Prices(ReviewCase):
    @classmethod
    def configure(cls):
        for node in cls.cluster.nodes:
            config = node.directory / "node.yaml"
            priced = r"\g<0>    prices: {prompt: 10, completion: 50}\n"
            config.write_text(re.sub(r"\n  (answer|judge):\n", priced, config.read_text()))

    def test_reviews_without_findings_leave_the_price_of_the_judges(self):
        def estimate():
            return json.loads(self.ctl("ask", "Why?", "--estimate", "--json", input=""))[0]

        self.review("-")
        before = estimate()["cost_usd"]
        self.models.findings = lambda node, prompt: []
        for number in range(3):
            self.review("-", "--prompt", f"Check {number}.")
        self.assertGreater(estimate()["cost_usd"], before / 2, "only the answers are shorter")
