"""Compares the verifier in the browser with decentctl, for rounds of simulated councils. The
verdicts have the page's result digest, so decentctl accepts them only if it computes the same.

The environment variable DECENTD_E2E_SEED selects other random rounds."""

import collections
import os
import random
import unittest

from councils import (
    DUELS,
    GUARDED_DUELS,
    Answer,
    Council,
    any_version,
    entry,
    image,
    text_field,
    tool,
)
from forge import ANSWERS, SHEETS, block
from proofs import VerifierTest, concluded
from spellings import FRAMES, VALUES

ROUNDS = 280  # test_version_4 has the rounds of the two main rules
SEED = int(os.environ.get("DECENTD_E2E_SEED", "1"))
TEXTS = ["1648", "1648", " 1648\r\n", "1648\u00a0", "\f1648", "1658", "In 1648.", " ", "\n"]


def random_council(rng):
    n = rng.randint(3, 7)
    rule, version = rng.choice([GUARDED_DUELS] * 3 + [DUELS]), any_version(rng, oldest=3)
    if rule == DUELS and rng.random() < 0.3:
        version = 1
    council = Council(n, rule, version, rng.choice([1, 1, 3]), question=f"{rng.random()}?")
    council.committee = rng.choice([0, 0, 0, rng.randint(1, n)])
    council.roles = {rng.randrange(n): rng.choice([1, 2, 3, 3, 3])}
    council.owners = {i: rng.choice(["", "a", "b"]) for i in range(n)}
    council.roster = {"drops": rng.randrange(2), "min_call_score": rng.choice([10, 10, 1, 15])}
    policy = (rng.random() < 0.3, rng.choice([[], ["memo"]])) if version >= 3 else ()
    council.tools = tool("pay", *policy) + tool("read")
    if version >= 3 and rng.random() < 0.3:
        council.roster["options"] = 1  # majority
        council.roles[rng.randrange(n)] = rng.choice([0, 3])
    return council


def answer_maker(rng):
    """A function that returns random answers, which often resemble each other."""
    values = rng.choice(VALUES)
    names = rng.choices(["pay", "read", "not_offered"], [6, 2, 1], k=rng.choice([1, 2, 3, 12]))
    calls = [(name, rng.choice(values)) for name in names]
    frames = FRAMES[: rng.choice([1, 4, 6, None])]
    texts = rng.sample(TEXTS, rng.randint(2, len(TEXTS)))
    calling, most = rng.choice([0, 0, 0.3, 0.8, 1, 1]), rng.choice([1, 1, 3])

    def make():
        if rng.random() >= calling:
            return Answer(rng.choice(texts))
        chosen = rng.choices(calls, k=rng.randint(1, most))
        spelt = [(name, rng.choice(frames) % value) for name, value in chosen]
        return Answer(rng.choice(["", "", "Done."]), spelt)

    return make


def random_judge(rng, council):
    points = rng.choice([[20], [18, 20], [18, 20], [3, 15, 20], [9.999, 10], range(21)])
    usual = collections.defaultdict(lambda: rng.choice(points))
    noise = [rng.choice([0, 0, 0.3, 1]) for _ in range(council.n)]
    partial, same = rng.choice([0, 0, 0.2, 0.7]), rng.choice([0, 0.5, 0.9])

    def judge(member, author):
        scores = [usual[author]] * council.criteria
        if rng.random() < noise[member]:
            scores = rng.choices([0, *points, *points], k=council.criteria)
        if council.version < 3:
            return entry(*scores)
        return entry(
            *scores,
            reason=rng.choice(["", f"{member} über {author}"]),
            partial=rng.random() < partial,
            same_result=rng.random() < same,
        )

    return judge


def random_round(rng):
    council, make = random_council(rng), answer_maker(rng)
    if rng.random() < 0.08:
        council.candidates = [make() for _ in range(rng.randint(1, 5))]

    def absent(phase):
        panel = council.panel(phase)
        share = 2 if council.roster.get("options") else 3
        return rng.sample(panel, rng.randint(0, max(len(panel) - 1, 0) // share))

    silent = absent(ANSWERS)
    answers = {i: make() for i in council.panel(ANSWERS) if i not in silent}
    return council.round(answers, random_judge(rng, council), absent(SHEETS))


def narrow_leads():
    """Rounds that are contested for one reason only. Random rounds rarely are."""

    def scored(council, answers, sheets):
        absent = range(len(sheets), council.n)
        return council.round(dict(enumerate(answers)), lambda e, i: entry(sheets[e][i]), absent)

    call, texts = Answer(calls=[("pay", "{}")]), [Answer(text) for text in "abc"]
    # Without one sheet, half of the judges reject the call.
    yield scored(Council(4, GUARDED_DUELS), [call, call, texts[0]], [(20, 20, 0)] * 2 + [(5, 5, 0)])
    # Without one sheet, the scores of the authors count.
    yield scored(Council(5, GUARDED_DUELS), texts[:2], [(0, 20)] * 2 + [(20, 0)] * 3)
    # Without one sheet, only f judges see a difference.
    seven = Council(7, GUARDED_DUELS, roles={6: 1})
    yield scored(seven, texts, [(20, 20, 0)] * 3 + [(20, 10, 0)] * 3)


def result_of_page(report):
    result = report["aggregate"]
    names = {str(answer["author"]): answer["name"] for answer in report["answers"]}
    ranking = [str(author) for author in result["ranking"]]
    return {
        **{key: result[key] for key in ("tie", "contested", "assurance")},
        "support": [names[str(author)] for author in result["support"][ranking[0]]],
        "ranking": [
            (names[i], result["shownScores"][i] / 1e6, len(result["support"][i])) for i in ranking
        ],
        "losses": [result["losses"][i] for i in ranking],
        "sheets": [
            (
                sheet["distance"] / 1e6,
                {names[author]: text for author, text in sheet["reasons"].items()},
                [names[str(author)] for author in sheet["partial"]],
            )
            for sheet in report["sheets"]
        ],
    }


def result_of_decentctl(report):
    def usable(part):
        parts = [{**one[part], "name": one["agent"]} for one in report["agents"] if one[part]]
        return [one for one in parts if one["status"] == "usable"]

    ranking = sorted(report.get("candidates") or usable("answer"), key=lambda one: one["rank"])
    return {
        **{key: report[key] for key in ("tie", "contested", "assurance")},
        "support": report["support"]["agents"],
        "ranking": [(one["name"], one["robust_score"], one["support"]) for one in ranking],
        "losses": [one["lost_by"] for one in ranking],
        "sheets": [(one["distance"], one["reasons"], one["partial"]) for one in usable("sheet")],
    }


class RandomRounds(VerifierTest):
    maxDiff = None

    def same_result(self, forged):
        bundle = concluded(self.page, forged).encode()
        theirs = self.decentctl(bundle, roster=False)
        self.assertTrue(theirs["valid"], theirs)
        ours = result_of_page(self.browser_says(bundle, "readBundle", trusted=False)["report"])
        self.assertEqual(ours, result_of_decentctl(theirs))
        return ours

    def test_random_rounds(self):
        seen = collections.defaultdict(set)
        for number in range(ROUNDS):
            with self.subTest(seed=SEED, round=number):
                result = self.same_result(random_round(random.Random(f"{SEED} {number}")))
                seen["losses"].update(result["losses"])
                seen["contested"].add(result["contested"])
                for key in ("level", "withheld") if result["assurance"] else ():
                    seen[key].add(result["assurance"][key])
        every_case = {
            "losses": {None, "outvoted", "unapproved", "scores", "support", "lot"},
            "contested": {None, False, True},
            "level": {"none", "reviewed", "agreed"},
            "withheld": {None, "rejected", "outvoted", "not_agreed", "not_reviewed"},
        }
        self.assertEqual(seen, every_case)

    def test_narrow_leads(self):
        for forged in narrow_leads():
            self.assertTrue(self.same_result(forged)["contested"])

    def test_spellings_of_arguments(self):
        """The support of a candidate shows which calls are equal. A call with one more space is
        equal only if the arguments are compared as values."""
        rng = random.Random(SEED)

        def damaged():
            text = rng.choice(FRAMES) % rng.choice(rng.choice(VALUES))
            at = rng.randrange(len(text))
            return text[:at] + rng.choice('"\\,:{}[]0e.- u') + text[at + rng.randrange(2) :]

        groups = [[FRAMES[0] % value for value in values] for values in VALUES]
        groups += [[frame % "1" for frame in FRAMES], [FRAMES[0] % ('"' + r"\n" * 100_000 + '"')]]
        groups += [[damaged() for _ in range(16)] for _ in range(20)]
        for texts in groups:
            with self.subTest(seed=SEED, texts=[text[:50] for text in texts]):
                calls = [Answer(calls=[("pay", text + end)]) for text in texts for end in ("", " ")]
                council = Council(1, tools=tool("pay", prose=["memo"]), candidates=calls)
                self.same_result(council.round({}, lambda *_: entry(20)))

    def check(self, failing, notes=None, **options):
        """Both verifiers reject the round with the check `failing`, or accept it without one."""
        with self.subTest(notes=notes, options=str(options)[:200]):
            council = Council(1, **{"rule": DUELS, **options})
            forged = council.round({0: Answer("a")}, lambda *_: entry(20, **notes or {}))
            bundle = (forged if failing else concluded(self.page, forged)).encode()
            refused = self.assert_agree(bundle, failing, trusted=False)
            self.assertEqual(refused is None, failing is None, refused)

    def test_fields_that_need_version_3(self):
        for failing, options in [
            ("roster", {"rule": GUARDED_DUELS}),
            ("roster", {"owners": {0: "Zoë"}}),
            ("query_signature", {"wait_for_all": True}),
            ("query_signature", {"tools": tool("pay", require_agreed=True)}),
            ("query_signature", {"tools": tool("pay", prose=[""])}),
            ("query_signature", {"tools": tool("pay", always_judged=True)}),
            ("query_signature", {"tools": tool("pay"), "other_tools": tool("look", place=17)}),
            ("query_signature", {"judges_optional": True}),
            ("query_signature", {"question": "", "images": image()}),
            ("query_signature", {"question": "?" * 512 * 1024}),
            ("query_signature", {"earlier": block(2, text_field(1, "user")) * 1024}),
            ("proposals", {"notes": {"reason": "Right."}}),
            ("proposals", {"notes": {"partial": True}}),
            ("proposals", {"notes": {"same_result": True}}),
            (None, {"tools": tool("pay")}),
        ]:
            self.check(failing, version=1, **options)
            self.check(failing, version=2, roster={"patience": (5000, 2)}, **options)
            self.check(None, version=3, **options)

    def test_other_tools_are_plain_and_stand_beside_offered_ones(self):
        many = b"".join(tool(f"t{i}", place=17) for i in range(511))
        self.check(None, version=3, tools=tool("pay"), other_tools=many)
        for tools, others in [
            (b"", tool("look", place=17)),
            (tool("pay"), tool("pay", place=17)),
            (tool("pay"), tool("", place=17)),
            (tool("pay"), tool("look", always_judged=True, place=17)),
            (tool("pay"), many + tool("look", place=17)),
        ]:
            self.check("query_signature", version=3, tools=tools, other_tools=others)

    def test_limits_of_version_3(self):
        self.check(None, {"reason": "é" * 200})
        self.check("proposals", {"reason": "é" * 200 + "."})
        self.check("proposals", {"reason": "\udcc3"})
        self.check(None, tools=tool("pay", prose=["a"] * 32))
        self.check("query_signature", tools=tool("pay", prose=["a"] * 33))
        for score, failing in (0, "roster"), (1, None), (20, None), (21, "roster"):
            self.check(failing, roster={"min_call_score": score})
        self.check("roster", roster={"options": 2})
        self.check("roster", roster={"patience": (0, 3)})
        for version in (0, 2, 9):  # version 2 with the default patience
            self.check("roster", version=version)

    def test_pictures(self):
        self.check(None, question="é", images=image() + image(2) + image(2, "image/webp"))
        wrong = image(1), image(3), image(2) + image(), image(0, "image/svg+xml"), image(data=b"")
        for images in wrong:
            self.check("query_signature", question="é", images=images)
        self.check("query_signature", earlier=block(2, text_field(1, "assistant") + image()))

    def test_one_field_too_many(self):
        """The Query has 6 fields and 3 for each picture, and a position is one more."""
        self.check("query_signature", images=image() * 87_377 + image(1) * 2)

    def test_rounds_without_judges(self):
        same, spaced, other = (Answer(calls=[("pay", text)]) for text in ("{}", "{ }", '{"a":1}'))
        three = [other, spaced, same, same]
        for unjudged, answers, options in [
            (True, three, {}),
            (True, [Answer(text) for text in ("4", "4 ", " 4")], {"rule": DUELS}),
            (False, [other, other, same, same], {}),
            (False, three, {"judges_optional": False}),
            (False, three, {"tools": tool("pay", always_judged=True)}),
            (False, three, {"tools": tool("read")}),
            (False, [same, other] * 3, {"n": 6}),
            (True, three, {"n": 5}),
            (False, three, {"n": 5, "roster": {"options": 1}}),
        ]:
            council = Council(**{"judges_optional": True, "tools": tool("pay"), **options})
            for absent in (range(council.n), ()):
                with self.subTest(answers=answers, options=options, absent=absent):
                    forged = council.round(dict(enumerate(answers)), lambda *_: entry(20), absent)
                    failing = None if unjudged == bool(absent) else "verdict"
                    bundle = concluded(self.page, forged).encode()
                    refused = self.assert_agree(bundle, failing, trusted=False)
                    self.assertEqual(refused is None, failing is None, refused)

    def test_text_beside_unjudged_calls(self):
        for texts, delivered in (("abc", ""), ("abb", "b")):
            answers = {i: Answer(text, [("pay", "{}")]) for i, text in enumerate(texts)}
            forged = Council(judges_optional=True, tools=tool("pay")).round(answers, None, range(4))
            said = self.browser_says(concluded(self.page, forged).encode(), trusted=False)
            self.assertEqual(said["report"]["deliveredText"], delivered)

    def test_labels(self):
        for label in ("é" * 64, "\ufeff東京😀", "\xa0\u2027\u202f\u2065\u206a\ufffd\U0010ffff"):
            self.check(None, owners={0: label})
        broken = (b"\xc3", b"\x80", b"\xc1\x81", b"\xed\xa0\x80", b"\xf4\x90\x80\x80")
        for label in (
            "é" * 64 + ".",
            *"\0\x1f\x7f\x9f\u061c\u200e\u200f\u2028\u202e\u2066\u2069",
            *(data.decode(errors="surrogateescape") for data in broken),
        ):
            self.check("roster", owners={0: label})
        self.check("roster", version=1, owners={0: "\ufeffa"})


if __name__ == "__main__":
    unittest.main()
