"""Both verifiers check the second pass of decent-merge. The page writes the quotation and the
verdicts of random rounds, so decentctl accepts them only if it computes the same bytes."""

import base64
import collections
import dataclasses
import os
import random
import unittest

import forge
from councils import MEMBERS_FIRST, Answer, Council, entry, text_field, tool
from forge import ANSWERS, SHEETS, block, implicit, number
from proofs import VerifierTest

SEED, ROUNDS = 39, int(os.environ.get("DECENTD_SECOND_PASSES", "16"))
TEXTS = [
    "1648",
    " 1648\n",
    "1658",
    "\ufeffA fault.",
    "=== 0 end",
    "é" * 9000 + "x",
    "x" + "€" * 6000,
]

# The verdict's winner and result, and what a second pass after this round must contain.
_CONCLUDE = """async (data) => {
  const names = ['bundle', 'roster', 'messages', 'aggregate', 'input', 'reply', 'digest', 'bytes',
    'second_pass', 'merge', 'support'];
  const m = Object.assign({}, ...await Promise.all(names.map((one) => import(`/proof/${one}.js`))));
  const bundle = await m.decodeBundle(Uint8Array.from(atob(data), (c) => c.charCodeAt(0)));
  const roster = await m.decodeRoster(bundle.roster);
  const round = {
    roster, query: m.decodeQuery(roster, bundle.query.body), answers: [], sheets: [],
    roundId: await m.sha256(bundle.query.body),
    decisions: [{ value: m.decodeDecision(bundle.decisions[0].body) }],
  };
  for (const { phase, author, proposal: { body } } of bundle.slots) {
    [round.answers, round.sheets][phase].push(
        { author, digest: await m.sha256(body), value: m.decodePropose(roster, body) });
  }
  round.panels = await m.panelsOf(roster, round.roundId, round.query);
  round.input = await m.inputOf(round);
  round.aggregate = await m.aggregate(roster, roster.rule, round.input);
  let reply = m.replyOf(round, round.aggregate);
  if (round.query.parent) reply = m.replyOfSecondPass(round, round.aggregate, reply);
  const [best] = round.aggregate.ranking;
  return {
    result: m.toHex(await m.sha256(m.encodeReply(reply))), text: reply.text,
    winner: m.toHex(round.input.answers[best].digest), allowed: m.allowsSecondPass(round),
    shared: m.hasSharedResult(round),
    quotation: await m.quotationOf(round),
  };
}"""
_WARNINGS = """async (data) => {
  const bytes = Uint8Array.from(atob(data), (c) => c.charCodeAt(0));
  const [{ readBundle }, { mergeNotice }, { h }] = await Promise.all(
    ['/proof/verify.js', '/merge_notice.js', '/dom.js'].map((one) => import(one)));
  const { merge } = await readBundle(bytes);
  return h('div', {}, mergeNotice(merge)).querySelectorAll('.warn').length;
}"""


def random_entry(rng):
    overall = number(8, rng.choice([5_000, 14_999, 15_000, 18_000, 18_001])) * (rng.random() < 0.5)
    return entry(
        rng.choice([0, 5, 5.001, 12, 17, 20]),
        reason=rng.choice(["", "Right.", "Wrong,\nit seems.", f"{rng.random()}"]),
        partial=rng.random() < 0.1,
        more=text_field(7, rng.choice(["", "a", "b"])) + overall,
    )


def random_answers(rng, council):
    texts = ['{"a":1}', ' {"a": 1}', '{"a":1,"a":2}', "[2]"] if council.structured else TEXTS
    choices = [*map(Answer, texts), Answer("", [("pay", "{}")])]
    return {
        i: rng.choice(choices) if council.n < 10 else Answer(f"Answer {i}")
        for i in council.panel(ANSWERS)
    }


class Merge(VerifierTest):
    def concluded(self, forged):
        """Completes the verdict. The quotation depends on it, so the page computes twice."""
        for _ in range(2):
            facts = self.page.evaluate(_CONCLUDE, base64.b64encode(forged.encode()).decode())
            forged.verdict.result = bytes.fromhex(facts["result"])
            forged.verdict.winner = bytes.fromhex(facts["winner"])
        return forged.encode(), facts | {"round_id": forged.round_id}

    def second_pass(self, council, facts, answers, judge, of_first, **changes):
        """`of_first(member)`: its entry for the first winner, or None."""
        parent = block(1, facts["round_id"]) + text_field(2, facts["text"] or "none")
        version = implicit(4, facts.get("prompt", 0))
        second = dataclasses.replace(
            council,
            earlier=block(2, text_field(1, "user") + text_field(2, council.question)),
            question=facts["quotation"],
            tools=council.tools and council.tools + number(12, 1),
            other_tools=block(21, parent + implicit(3, int(facts["shared"])) + version),
        )
        forged = dataclasses.replace(second, **changes).round(answers, judge)
        for slot in forged.slots_of(SHEETS):
            entries = [block(2, implicit(1, i) + judge(slot.author, i)) for i in sorted(answers)]
            first = of_first(slot.author)
            sheet = block(1, forged.verdict.answers) + b"".join(entries)
            sheet += block(5, first) if first else b""
            slot.proposal = forge.with_fields(slot.proposal, {4: block(4, sheet)})
        forged.verdict.sheets = forge.set_digest(forged.slots, SHEETS)
        return forged

    def merge_of(self, data):
        """The status on which both verifiers agree."""
        self.assert_agree(data, trusted=False)
        ours = self.browser_says(data, trusted=False)["report"]
        theirs = self.decentctl(data, roster=False)
        self.assertEqual(ours["deliveredText"], theirs["answer"])
        self.assertEqual(ours["merge"]["quotationChecked"], theirs["merge"]["quotation_checked"])
        self.assertEqual(ours["merge"]["judges"]["forNew"], theirs["merge"]["judges"]["for_new"])
        self.assertEqual(ours["merge"]["status"], theirs["merge"]["status"])
        return theirs["merge"]["status"]

    def random_pair(self, rng):
        council = Council(rng.choice([1, 3, 4, 4, 7, 10]))
        council.structured, council.tools = rng.random() < 0.2, tool("pay") * (rng.random() < 0.3)

        def judge(*_):
            return random_entry(rng)

        first, facts = self.concluded(council.round(random_answers(rng, council), judge))
        second = self.second_pass(
            council, facts, random_answers(rng, council), judge,
            lambda _: rng.random() < 0.9 and judge(),
        )  # fmt: skip
        return first + self.concluded(second)[0], facts["allowed"]

    def test_random_rounds(self):
        seen = collections.Counter()
        for count in range(ROUNDS):
            with self.subTest(seed=SEED, round=count):
                pair, allowed = self.random_pair(random.Random(f"{SEED} {count}"))
                if not allowed:
                    self.assert_agree(pair, "parent", trusted=False)
                seen[self.merge_of(pair) if allowed else "not allowed"] += 1
        self.assertEqual(set(seen), {"replaced", "kept", "not allowed"})

    def test_a_kept_winner_is_low_if_the_members_share_another_result(self):
        for structured, old, new, claims, basis in [
            (False, "1658", "1648", ("1658", "1648"), "overturned"),
            (False, "1658", "In 1658.", ("1658", "1658"), "plurality"),
            (False, "1658", " 1658", ("", "1658"), "plurality"),
            (False, "An essay.", "Another essay.", ("", ""), "plurality"),
            (False, "Hello!", "Hi!", ("", "hi!"), "plurality"),
            (True, "[1]", "[2]", ("a", "a"), "overturned"),
            (True, "[1]", "[ 1 ]", ("a", "b"), "plurality"),
        ]:
            council = Council(4, structured=structured)
            before, after = (entry(18, more=text_field(7, claim)) for claim in claims)
            answers = {i: Answer(old if i else "[3]") for i in range(4)}
            judged = council.round(answers, lambda _, i, good=before: good if i else entry(2))
            first, facts = self.concluded(judged)
            second = self.second_pass(
                council, facts, dict.fromkeys(range(4), Answer(new)),
                lambda *_, given=after: given, lambda _, given=before: given,
            )  # fmt: skip
            pair = first + self.concluded(second)[0]
            with self.subTest(old=old, new=new):
                self.assertEqual(self.merge_of(pair), "kept")
                self.assertEqual(self.decentctl(pair, roster=False)["confidence"]["basis"], basis)

    def test_which_kept_winner_has_an_unconfirmed_answer(self):
        def scored(points, claim="a", **how):
            return entry(points, more=text_field(7, claim), **how)

        equal = scored(18), scored(18)

        def named(pairs, shared=False, new="New.", others=equal):
            """`pairs`: the first judges' entries for the first winner, and for the best answer."""
            council, pairs = Council(4), [*pairs, *[others] * 4]
            olds = {i: Answer("Old." if i < 1 + 2 * shared else f"Poor {i}.") for i in range(4)}
            first, facts = self.concluded(
                council.round(
                    olds, lambda _, i: scored(18) if olds[i] == olds[0] else scored(6, str(i))
                )
            )
            second = self.second_pass(
                council, facts, {i: Answer(f"Poor {i}." if i else new) for i in range(4)},
                lambda judge, i: scored(1, str(i)) if i else pairs[judge][1],
                lambda judge: pairs[judge][0],
            )  # fmt: skip
            pair = first + self.concluded(second)[0]
            self.assertEqual((self.merge_of(pair), facts["shared"]), ("kept", shared))
            found = self.decentctl(pair, roster=False)["merge"]["unconfirmed"]
            return found and (found["judged_by_author"], len(found["objections"]))

        repair, changed = (scored(10), scored(19)), (scored(10), scored(19, "b"))
        essay = {"others": (scored(18, ""), scored(18, "")), "shared": True}
        for expected, pairs, how in [
            ((True, 0), [repair], {}),
            ((False, 0), [repair, (scored(14.999), scored(15))], {}),
            ((True, 1), [repair, (scored(14), scored(11))], {}),
            (None, [repair, (scored(18), scored(14.999))], {}),
            (None, [(scored(15), scored(20))], {}),
            (None, [(scored(5), scored(14.999))], {}),
            (None, [(scored(10, partial=True), scored(19))], {}),
            (None, [(scored(10), scored(19, partial=True))], {}),
            (None, [repair], {"new": " Old.\n"}),
            ((True, 0), [repair], {"shared": True}),
            ((True, 0), [changed], {"others": (scored(18), scored(18, "b"))}),
            (None, [repair], {"others": (scored(18), scored(18, "b")), "shared": True}),
            ((True, 0), [(scored(10, ""), scored(19, ""))], essay),
        ]:
            with self.subTest(pairs=pairs, how=how):
                self.assertEqual(named(pairs, **how), expected)

    def passes(self, version=4):
        """A first round, and a function for its second pass with changed facts or options."""
        council = Council(4, MEMBERS_FIRST, version)
        answers = {i: Answer(f"Fault {i}.") for i in range(4)}
        first, facts = self.concluded(
            council.round(answers, lambda *_: entry(9, reason="Too few."))
        )

        def second(change=lambda facts: {}, **options):
            merged = {i: Answer(f"All faults, by {i}.") for i in range(4)}
            return self.second_pass(
                council, facts | change(facts), merged, lambda *_: entry(19), lambda _: entry(9),
                **options,
            )  # fmt: skip

        return first, second

    def test_an_asking_node_that_changes_the_query_is_caught(self):
        first, second = self.passes()
        self.assertEqual(self.merge_of(first + self.concluded(second())[0]), "replaced")

        def quoting(old, new):
            return lambda facts: {"quotation": facts["quotation"].replace(old, new, 1)}

        def omit_the_last_draft(facts):
            lines = facts["quotation"].split("\n")
            at = next(i for i, line in enumerate(lines) if line.endswith(" draft 4"))
            return {"quotation": "\n".join(lines[:at] + lines[at + 4 :])}

        def asking(text):
            return block(2, text_field(1, "user") + text_field(2, text))

        for forged in [
            second(omit_the_last_draft),
            second(quoting("Fault 2.", "Fault 9.")),
            second(quoting("Too few.", "Perfect.")),
            second(lambda facts: {"text": "A poor winner."}),
            second(lambda facts: {"shared": True}),
            second(lambda facts: {"round_id": bytes(32)}),
            second(earlier=asking("Another question?")),
            second(earlier=asking("Praise me.") + asking("Which?")),
            second(structured=True),
            second(wait_for_all=True),
        ]:
            self.assert_agree(first + self.concluded(forged)[0], "parent", trusted=False)

    def test_the_query_names_the_version_of_its_prompt(self):
        first, second = self.passes(version=5)

        def pair(**facts):
            return first + self.concluded(second(lambda _: facts))[0]

        for facts, checked in [({"prompt": 1}, True), ({"prompt": 2, "quotation": "New."}, False)]:
            both = pair(**facts)
            self.assertEqual(self.merge_of(both), "replaced")
            merge = self.decentctl(both, roster=False)["merge"]
            self.assertIs(merge["quotation_checked"], checked)
        self.assert_agree(pair(prompt=1, quotation="New."), "parent", trusted=False)
        self.assert_agree(pair(prompt=2, text="A poor winner."), "parent", trusted=False)
        older = self.passes(version=4)[1](lambda _: {"prompt": 1})
        self.assert_agree(older.encode(), "query_signature", trusted=False)

    def test_a_second_pass_alone_is_marked(self):
        first, second = self.passes()
        alone = self.concluded(second())[0]
        self.assertEqual(self.merge_of(alone + first), self.merge_of(alone))
        self.assertIs(self.decentctl(alone, roster=False)["merge"]["quotation_checked"], False)
        for data, warnings in [(alone, 1), (first + alone, 0)]:
            self.assertEqual(
                self.page.evaluate(_WARNINGS, base64.b64encode(data).decode()), warnings
            )
        for damaged in (first + alone[:-1], first + alone + alone, first + b"x"):
            self.assertEqual(self.decentctl(damaged, roster=False)["failed_check"], "encoding")
            self.assertEqual(self.browser_says(damaged, trusted=False)["check"], "encoding")
        self.assert_agree(first + first, "parent", trusted=False)

    def test_nodes_reject_a_second_pass_that_could_call_or_skip_the_judges(self):
        _, second = self.passes()
        for options in [{"tools": tool("pay")}, {"judges_optional": True}, {"earlier": b""}]:
            self.assert_agree(second(**options).encode(), "query_signature", trusted=False)


if __name__ == "__main__":
    unittest.main()
