"""Both verifiers check a choice of members, and the pages show it."""

import dataclasses
import json
import random
import unittest

import test_random_rounds as rounds
from councils import Answer, Council, entry
from forge import ANSWERS, SHEETS
from pages import PagesTest
from programs import decentctl
from proofs import VerifierTest, concluded
from test_pages_panels import NO_CRYPTO


def names(*nodes):
    return [f"node-{node}" for node in nodes]


def played(council):
    answers = {i: Answer(f"Text {i}") for i in council.panel(ANSWERS)}
    return council.round(answers, lambda judge, author: entry(10 + (judge * author) % 7))


class Verifiers(VerifierTest):
    maxDiff = None
    same_result = rounds.RandomRounds.same_result

    def test_random_choices_have_the_same_panels_and_results(self):
        tolerated = set()
        for seed in range(20):
            rng = random.Random(seed)
            n = rng.choice([4, 7, 11])
            council = Council(n, roles={1: 1, 2: 2})
            council.roster = {"options": rng.randrange(2)}
            council.members = sorted(names(0, *rng.sample(range(1, n), rng.randrange(n))))
            council.committee = rng.choice([0, 0, 1, 3])
            with self.subTest(seed=seed):
                forged = played(council)
                self.same_result(forged)
                ours = self.browser_says(forged.encode(), trusted=False)["report"]["panels"]
                theirs = self.decentctl(forged.encode(), roster=False)
                self.assertEqual([one["name"] for one in theirs["members"]], council.members)
                self.assertEqual(ours["sheets"]["members"], council.panel(SHEETS))
                faults = ours["answers"]["faulty"], ours["sheets"]["faulty"]
                self.assertEqual(faults, tuple(theirs["tolerated"].values())[1:])
                tolerated.add(faults)
        self.assertLessEqual({(0, 0), (1, 0), (1, 1)}, tolerated)

    def test_an_invalid_choice_is_rejected(self):
        valid = Council(4, roles={1: 1, 2: 2, 3: 0}, members=names(1, 2))
        for change in [
            {"version": 4},
            {"members": names(2, 1)},
            {"members": names(1, 2, 2)},
            {"members": names(1, 2, 9)},
            {"members": ["", *names(0)]},
            {"members": names(0, 3)},  # a witness
            {"members": names(1)},  # no judge
            {"members": names(2)},  # no worker
        ]:
            with self.subTest(change=change):
                bundle = played(dataclasses.replace(valid, **change)).encode()
                self.assert_agree(bundle, "query_signature", trusted=False)
        only_judge = dataclasses.replace(valid, members=names(2), candidates=[Answer("a")])
        for council in valid, only_judge:
            bundle = concluded(self.page, played(council)).encode()
            self.assertIsNone(self.assert_agree(bundle, trusted=False))

    def test_an_answer_of_another_member_is_rejected(self):
        council = Council(4, members=names(0, 1))
        forged = council.round({0: Answer("a"), 3: Answer("b")}, lambda *_: entry(9))
        self.assert_agree(forged.encode(), "proposals", trusted=False)


class Pages(PagesTest):
    @classmethod
    def ask_all(cls):
        cls.reply = cls.cluster.chat(members=["dave", "bob", "carol"], receipt=True)[2]
        cls.rounds["chosen"] = cls.reply["decent"]["round_id"]

    def assert_shown(self, page):
        shown = page.locator("[data-chosen='bob,carol,dave']")
        self.assertEqual(shown.get_attribute("data-tolerated"), "1,0")

    def test_the_round_with_and_without_its_proof(self):
        page = self.visit("chosen")
        self.assert_shown(page)
        page.add_init_script(NO_CRYPTO)
        page.reload()
        self.wait_text(page, "This browser cannot decode the proof")
        self.assert_shown(page)

    def test_the_receipt(self):
        file, reply = (self.cluster.directory / name for name in ("verify.html", "reply.json"))
        decentctl("verify", "--page", file)
        reply.write_text(json.dumps(self.reply))
        page = self.open(file.as_uri(), origins=["file://"])
        page.get_by_label("Proof or receipt").set_input_files(reply)
        page.get_by_role("button", name="Verify in this browser").click()
        self.assert_shown(page)


if __name__ == "__main__":
    unittest.main()
