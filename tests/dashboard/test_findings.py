"""Both verifiers derive the same list from a review, and the chat shows it."""

import base64
import collections
import random

from chats import ChatTest, mark, send
from councils import MEMBERS_FIRST, Answer, Council, entry, text_field, tool
from finders import DIFF, HOSTILE, Finders, finding, usual_findings
from forge import NEWEST, block, implicit, number
from programs import ROOT
from proofs import VerifierTest

REVIEW = number(23, 1)
PIECES = [*"`` a\\*_[]<>&~|$@#.:é\u2028\ufeff😀", "://", "wWw.", "`x`"]

# The page completes the verdict, so decentctl accepts it only if it computes the same bytes.
_CONCLUDE = """async (data) => {
  const names = ['bundle', 'roster', 'messages', 'aggregate', 'input', 'reply', 'digest', 'bytes',
    'review', 'review_markdown'];
  const m = Object.assign({}, ...await Promise.all(names.map((one) => import(`/proof/${one}.js`))));
  const bundle = await m.decodeBundle(Uint8Array.from(atob(data), (c) => c.charCodeAt(0)));
  const roster = await m.decodeRoster(bundle.roster), roundId = await m.sha256(bundle.query.body);
  const query = m.decodeQuery(roster, bundle.query.body);
  const round = { roster, roundId, query, answers: [], sheets: [] };
  for (const { phase, author, proposal: { body } } of bundle.slots) {
    [round.answers, round.sheets][phase].push(
        { author, digest: await m.sha256(body), value: m.decodePropose(roster, body) });
  }
  round.panels = await m.panelsOf(roster, roundId, round.query);
  round.input = await m.inputOf(round);
  const result = await m.aggregate(roster, roster.rule, round.input);
  const reply = { ...m.replyOf(round, result), text: m.reviewMarkdown(m.reviewOf(round)) };
  const winner = round.input.answers[result.ranking[0]];
  return [await m.sha256(m.encodeReply(reply)), winner.digest].map(m.toHex);
}"""


def signed_finding(severity=0, text="fault", file="", line=0, quote=""):
    place = text_field(3, file) + implicit(4, line) + text_field(5, quote)
    return block(6, implicit(1, severity) + text_field(2, text) + place)


def score(points=0, claim=0, reason="", misplaced=False):
    notes = text_field(3, reason) + implicit(4, int(misplaced))
    return block(9, implicit(1, points) + implicit(2, claim) + notes)


def random_review(rng):
    """Honest judges err in a tenth of the findings. Member 0 floods, and judges at will."""
    council = Council(rng.choice([1, 3, 3, 4, 4, 7]), other_tools=REVIEW)
    faults = [rng.choices(range(5), k=rng.choice([0, 3, 6, 8 if i else 20]))
              for i in range(council.n)]

    def words():
        return "".join(rng.choices(PIECES, k=rng.randint(1, 12)))

    def answer(own):
        places = [(), ("", 3), (words(), rng.randint(1, 2), words())]
        found = b"".join(
            signed_finding(rng.randrange(3), words(), *rng.choice(places)) for _ in own
        )
        return Answer("list", more=text_field(2, words()) + found + implicit(7, len(own) // 20))

    def judge(member, author):
        scores = [
            score(rng.randrange(21), rng.randrange(4), words(), rng.random() < 0.7)
            if member == 0 or rng.random() < 0.1
            else score([14, 5, 6, 15, 20][fault], fault)
            for fault in faults[author][rng.random() < 0.02 :]
        ]
        return entry(20, partial=rng.random() < 0.02, more=b"".join(scores))

    return council.round(dict(enumerate(map(answer, faults))), judge)


class Verifiers(VerifierTest):
    def test_the_golden_proofs_keep_their_signed_text(self):
        for name in "review_clean", "review_incomplete", "review_findings":
            path = ROOT / "tests/proof/golden" / f"{name}.bundle"
            report = self.browser_says(path.read_bytes(), trusted=False)["report"]
            self.assertEqual(report["deliveredText"], path.with_suffix(".txt").read_text())

    def test_random_reviews(self):
        levels = collections.Counter()
        for seed in range(30):
            with self.subTest(seed=seed):
                forged = random_review(random.Random(seed))
                digests = self.page.evaluate(_CONCLUDE, base64.b64encode(forged.encode()).decode())
                forged.verdict.result, forged.verdict.winner = map(bytes.fromhex, digests)
                ours = self.browser_says(forged.encode(), trusted=False)["report"]
                theirs = self.decentctl(forged.encode(), roster=False)
                self.assertEqual(ours["deliveredText"], theirs.get("answer"), theirs)
                self.assertEqual(ours["review"], {key: theirs[key] for key in ours["review"]})
                levels.update(one["level"] for one in theirs["findings"])
        self.assertEqual(set(levels), {"high", "medium", "low", "rejected"})

    def test_an_incomplete_empty_review_is_no_all_clear(self):
        council = Council(4, other_tools=REVIEW)
        forged = council.round({i: Answer("list") for i in range(3)}, lambda *_: entry(20))
        digests = self.page.evaluate(_CONCLUDE, base64.b64encode(forged.encode()).decode())
        forged.verdict.result, forged.verdict.winner = map(bytes.fromhex, digests)
        answer = self.decentctl(forged.encode(), roster=False)["answer"]
        self.assertRegex(answer, "^Reviewed by .* Incomplete")

    def test_both_reject_what_exceeds_the_limits(self):
        def check(fails, found=b"", scores=b"", n=1, version=NEWEST, other_tools=REVIEW, **more):
            council = Council(n, MEMBERS_FIRST, version, other_tools=other_tools, **more)
            forged = council.round(
                {0: Answer("list", more=found)}, lambda *_: entry(20, more=scores)
            )
            self.assert_agree(forged.encode(), fails, trusted=False)

        check("aggregate", signed_finding(2, "x" * 1200, "f" * 1024, 1, "q" * 300) * 20, score(20))
        for wrong in [
            (3,),
            (0, ""),
            (0, "a\nb"),
            (0, "x" * 1201),
            (0, "a", "file"),
            (0, "a", "f" * 1025, 1),
            (0, "a", "", 1, "q" * 301),
        ]:
            check("proposals", signed_finding(*wrong))
        check("proposals", signed_finding() * 21)
        for wrong in (score(21), score() * 21, score(reason="r" * 401)):
            check("proposals", scores=wrong)
        check("proposals", signed_finding(), version=5, other_tools=b"")
        check("proposals", scores=score(), version=5, other_tools=b"")
        for wrong in ({"version": 5}, {"n": 25}, {"structured": True}, {"tools": tool("pay")}):
            check("query_signature", **wrong)


class Chat(ChatTest):
    @classmethod
    def make_models(cls):
        return Finders()

    def test_the_chat_lists_the_findings_and_unfolds_their_reasons(self):
        self.models.findings = lambda node, _: [*usual_findings(node, _), finding(HOSTILE)]
        page = self.chat()
        turn = send(page, DIFF, "decent-review")
        self.assertEqual(mark(turn), "valid")
        shown = turn.locator(".finding:visible")
        self.assertEqual((shown.count(), turn.locator(".finding").count()), (3, 5))
        self.assertEqual(turn.locator(".findings :is(img, a)").count(), 0)
        self.assertIn("<img src=x", shown.nth(1).inner_text())
        self.assertNotIn("Judge 1 has checked it.", turn.inner_text())
        shown.first.get_by_text("found by 3 of 3").click()
        for text in ("in the words of 0", "in the words of 2", "Judge 1 has checked it."):
            self.assertIn(text, shown.first.inner_text())
        page.screenshot(path=self.screenshots() / "chat-review.png", full_page=True)
        turn.locator(".summary > summary").click()
        turn.get_by_role("link", name="Open the round").click()
        page.get_by_role("heading", name="Findings").wait_for()
        self.assertEqual(page.locator(".finding").count(), 5)
