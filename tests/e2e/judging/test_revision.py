"""A finished round is revised with only its second pass."""

import os
import re
import shlex

from chat_terminal import ChatTerminal
from exit_statuses import LOW_CONFIDENCE, REFUSED, USAGE
from fake_model import ANSWER
from http_cluster import CHAT, KEY, authorized, error_code, question
from page_writers import FORGED, REVISED, PagesCouncil, content, page
from programs import decentctl, decentctl_json, program
from terminal import on_terminal


class Revision(PagesCouncil):
    def first(self, **parameters):
        round_id = self.chat(**parameters)["decent"]["round_id"]
        self.cluster.wait_decided(round_id)
        self.models.first_passes = 0
        self.models.requests.clear()
        return round_id

    def revise(self, round_id, *options, **how):
        return decentctl("ask", "--merge-from", round_id, *options, *self.cluster.at(), **how)

    def continued(self, *options):
        self.cluster.ask("And?", options=["--continue", *options])
        return [one["content"] for one in self.models.last_question["messages"]]

    def test_the_offered_command_verifies_offline_and_is_continued(self):
        self.first()
        offered = decentctl_json("verify", *self.cluster.at())["round_id"][:8]
        saved = self.cluster.directory / "revised"
        paid = decentctl_json("ask", "--merge-from", offered, "--save", saved, *self.cluster.at())
        self.assertEqual((self.models.first_passes, len(self.models.requests)), (0, 8))
        proof = decentctl_json("verify", saved, "--roster", self.cluster.roster)
        self.assertEqual(
            (proof["merge"]["status"], proof["merge"]["quotation_checked"]), ("replaced", True)
        )
        self.assertLess(paid["usage"]["total_tokens"], proof["usage"]["total_tokens"])
        self.assertIn(page(REVISED), proof["answer"])
        self.assertEqual(self.continued(), ["What is 17 + 25?", proof["answer"], "And?"])

    def test_a_worse_revision_keeps_the_answer_and_is_not_offered_again(self):
        first = self.first()
        self.models.points[REVISED] = 11
        reply = self.chat(merge_from=first)
        self.assertEqual((content(reply), reply["decent"]["merge"]["status"]), (page(0), "kept"))
        self.assertIs(reply["decent"]["summary"]["revisable"], False)
        self.assertIn("messages", reply["decent"]["ignored"])
        for node in range(4):
            self.models.fail(node, ANSWER)
        self.revise(first)
        self.models.recover()
        self.assertEqual(self.continued()[1], page(0))

    def test_the_report_of_a_round_can_include_its_second_pass(self):
        self.models.find_bug(1)
        first, other = self.first(), self.first(model="decent-3")
        revised = self.chat(merge_from=first)["decent"]
        second = revised["merge"]["second_round"]

        def get(query):
            return self.cluster.call("GET", f"/v1/rounds/{first}?{query}")

        plain, alone, both = (
            get(query)[2]["decent"] for query in ("", "explain=true", f"second_pass={second}")
        )
        added = {"board", "accepted", "uncompared", "only_texts_compared", "too_long"}
        self.assertEqual((set(alone) - set(plain), added & set(revised)), (added, set()))
        self.assertEqual(alone["board"]["rows"][0]["agent"], alone["winner"])
        self.assertIn(alone["winner"], alone["accepted"])
        self.assertEqual([one["summary"]["revisable"] for one in (alone, both)], [True, False])
        for part in "round_id", "confidence", "summary", "merge":
            self.assertEqual(both[part], revised[part])
        self.assertIsNotNone(both["merge"]["unconfirmed"])
        for wrong, expected in [
            (other, (400, "invalid_value")),
            ("abc", (400, "invalid_value")),
            ("0" * 64, (404, "bundle_not_found")),
        ]:
            status, _, reply = get(f"second_pass={wrong}")
            self.assertEqual((status, error_code(reply)), expected)

    def test_only_the_round_s_members_are_asked(self):
        self.revise(self.first(members=["alice", "bob", "dave"]))
        self.continued("-m", "alice,bob,dave")
        self.assertEqual({node for node, _ in self.models.requests}, {0, 1, 3})

    def test_a_rejected_winner_gets_no_offer(self):
        self.models.points = [4, 2, 1, 1]
        report = self.chat(min_confidence="rejected")["decent"]
        self.assertIs(report["summary"]["revisable"], False)

    def test_the_first_round_s_minimum_holds(self):
        self.models.points, self.models.results = [15, 15, 15, 15, 19], "aaaaa"
        first = self.first(min_confidence="high")
        self.assertEqual(error_code(self.chat(expect=422, merge_from=first)), "low_confidence")
        self.assertEqual(self.revise(first, expect=LOW_CONFIDENCE).stdout, "")

    def test_a_rejected_revision_asks_no_model(self):
        good = self.first()
        others = [self.first(merge_from=good), self.first(model="decent-3")]
        self.models.texts = [page(0)] * 4
        for round_id in *others, self.first():
            self.assertEqual(
                error_code(self.chat(expect=400, merge_from=round_id)), "cannot_revise"
            )
            self.revise(round_id, expect=USAGE)
        for parameters, code in (
            ({"merge_from": "0" * 64}, "cannot_revise"),
            ({"merge_from": 1}, "invalid_value"),
            ({"merge_from": good, "members": ["alice"]}, "cannot_revise"),
            ({"merge_from": good, "max_total_tokens": 1}, "cost_limit_exceeded"),
        ):
            self.assertEqual(error_code(self.chat(expect=400, **parameters)), code)
        for arguments in [""], ["last"], [good, "Why?"], [good, "-c"], [good, "-m", "bob"]:
            self.revise(*arguments, expect=USAGE)
        self.revise(good, "--max-total-tokens", "1", expect=REFUSED)
        self.revise(good, "--estimate")
        self.assertEqual(self.models.requests, [])

    def test_a_changed_model_receives_only_later_rounds(self):
        dave = self.cluster.nodes[3]

        def restart():
            dave.stop()
            dave.start()
            dave.wait_status()
            self.cluster.wait_linked(self.cluster.nodes)

        def reaches_dave(round_id):
            self.models.requests.clear()
            self.chat(merge_from=round_id)
            return any(node == 3 for node, _ in self.models.requests)

        before, config = self.first(), dave.directory / "node.yaml"
        config.write_text(config.read_text().replace("fake-3", "hosted"))
        restart()
        after = self.first()
        self.assertEqual([reaches_dave(before), reaches_dave(after)], [False, True])
        restart()
        self.assertEqual([reaches_dave(before), reaches_dave(after)], [False, True])


class Proposals(PagesCouncil):
    """The user runs only the commands that the terminal prints."""

    def shown(self, *arguments):
        state = {"XDG_STATE_HOME": str(self.cluster.directory / self._testMethodName)}
        command = [program("decentctl"), *arguments]
        shown = on_terminal(command, os.environ | state, self.cluster.directory)
        self.assertEqual(shown.status, 0, shown.text)
        return shown

    def ask(self, *arguments):
        return self.shown("ask", *arguments, *self.cluster.at())

    def advised(self, shown, flag):
        found = re.search(rf"decentctl ([^·\r\x1b]*{flag} [^·\r\x1b]*)", shown.raw)
        return found and shlex.split(found[1])

    def revised(self, *options):
        return self.shown(*self.advised(self.ask("Q?", *options), "--merge-from"))

    def pages(self, shown):
        return set(map(int, re.findall(r"Page\W* p(\d)", shown.text)))

    def continued(self):
        """The answer that the models receive with a follow-up."""
        self.ask("-c", "And?")
        question, answer, _ = self.models.last_question["messages"]
        self.assertEqual(question["content"], "Q?")
        return answer["content"]

    def test_one_objector_leads_to_a_proposal_that_one_command_accepts(self):
        self.models.find_bug(1)
        shown = self.revised()
        self.assertEqual(self.pages(shown), {0, REVISED})
        explained = self.shown(*self.advised(shown, "explain"))
        self.assertNotIn("confidence", shown.text + explained.text)
        self.assertRegex(" ".join(shown.lines[-20:]), r"fake-1.* 10/20 to 19/20: The <b>.*1 of 4")
        self.assertEqual(self.continued(), page(0))
        self.models.requests.clear()
        accept = self.advised(shown, "--accept")
        self.assertIn("--continue-from", self.shown(*accept).text, "it leaves out the follow-up")
        self.assertNotIn("--continue-from", self.shown(*accept).text)
        self.assertEqual(self.models.requests, [])
        self.shown("check", *self.cluster.at())
        self.ask("-c", "And?")
        self.assertIn(page(REVISED), self.models.last_question["messages"][1]["content"])

    def test_two_objectors_replace_the_answer(self):
        self.models.find_bug(1, 2)
        shown = self.revised()
        self.assertEqual((self.pages(shown), self.advised(shown, "--accept")), ({REVISED}, None))
        self.assertIn(page(REVISED), self.continued())

    def test_a_chat_takes_back_a_revision_and_then_has_its_check_again(self):
        self.models.find_bug(1, 2)
        state = {"XDG_STATE_HOME": str(self.cluster.directory / self._testMethodName)}
        command = [program("decentctl"), "chat", *self.cluster.at()]
        chat = self.enterContext(ChatTerminal(command, os.environ | state, self.cluster.directory))
        chat.await_prompt()
        for line in "Q?", "/check", "/revise":
            self.assertNotIn("--continue", chat.enter(line))
        self.assertIn("revision", chat.enter("/undo"))
        chat.enter("And?")
        messages = self.models.last_question["messages"]
        self.assertEqual((len(messages), messages[1]["content"]), (5, page(0)))

    def test_a_faulty_member_is_named_and_replaces_nothing(self):
        self.models.forge_repair()
        shown = self.revised()
        self.assertEqual(self.pages(shown), {0, FORGED})
        self.assertRegex(shown.text, r"(?m)^-  fake-3.*author")
        self.assertNotRegex(shown.text, "(?m)^- +All judges")
        self.assertEqual(self.continued(), page(0))
        self.ask("--continue-from", self.advised(shown, "--accept")[2], "And?")
        self.assertEqual(self.models.last_question["messages"][1]["content"], page(0))

    def test_without_a_proposal_a_command_shows_the_best_new_answer(self):
        for doubt, options in ((12, "Worse.", "way a"), ()), (None, ("--min-confidence", "low")):
            self.models.reset()
            self.models.find_bug(1)
            if doubt:
                self.models.entries |= {(2, 0): (18, "Good.", "way a"), (2, REVISED): doubt}
            shown = self.revised(*options)
            self.assertEqual((self.pages(shown), self.advised(shown, "--accept")), ({0}, None))
            explain = self.advised(shown, "--answer")
            self.assertEqual(self.pages(self.shown(*explain)), {REVISED})
            decentctl("ask", "--accept", explain[1], *self.cluster.at(), expect=USAGE)
        self.assertEqual(self.continued(), page(0))

    def test_a_failed_revision_names_its_cause(self):
        self.models.find_bug(1)
        revise = self.advised(self.ask("Q?"), "--merge-from")
        for node in range(4):
            self.models.fail(node, ANSWER, "the model is away")
        shown = self.shown(*revise)
        self.assertEqual((self.pages(shown), self.advised(shown, "--accept")), ({0}, None))
        self.assertIn("the model is away", " ".join(shown.text.split()))
        self.models.recover()
        self.assertEqual(self.continued(), page(0))

    def test_programs_and_decent_merge_keep_the_signed_reply(self):
        self.models.find_bug(1)
        first = self.chat()["decent"]["round_id"]
        reply = self.chat(merge_from=first)
        merge = reply["decent"]["merge"]
        self.assertEqual((content(reply), merge["status"]), (page(0), "kept"))
        named = merge["unconfirmed"]
        self.assertEqual((named["remark"]["agent"], named["first_score"]), ("bob", 10))
        at = self.cluster.at()
        piped = decentctl("ask", "--merge-from", first, *at).stdout
        self.assertEqual(re.findall(r"\bp\d", piped), ["p0"])
        self.assertEqual(self.pages(self.ask("Q?", "-m", "decent-merge")), {0})
        second = merge["second_round"]
        for wrong in [first], [""], ["last"], [second, "And?"], [second, "--no-history"]:
            decentctl("ask", "--accept", *wrong, *at, expect=USAGE)
        self.assertEqual(decentctl_json("ask", "--accept", second, *at)["agent"], named["agent"])


class WithKeys(PagesCouncil):
    @classmethod
    def prepare(cls):
        keys = {KEY: "", "own": "scope=ask", "other": "scope=ask", "poor": "max_tokens_per_day=1"}
        cls.cluster.require_keys(cls.cluster.nodes[0], keys)

    def test_scopes_and_budgets_apply(self):
        def ask(key, **parameters):
            return self.cluster.call("POST", CHAT, question(**parameters), **authorized(key))[2]

        first = ask("own")["decent"]["round_id"]
        codes = [error_code(ask(key, merge_from=first)) for key in ("other", "poor", "own")]
        self.assertEqual(codes, ["cannot_revise", "cost_limit_exceeded", None])
