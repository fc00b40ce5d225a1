"""Both verifiers on cancelled rounds, and on one chosen member without its judge."""

import unittest

from councils import MEMBERS_FIRST, Answer, Council, _public, entry
from forge import ANSWERS, CLIENT, NEWEST, SHEETS, block, number, set_digest, sha256
from proofs import VerifierTest, concluded

DECIDED, TOO_FEW_SHEETS, CANCELLED = 1, 3, 4
MODEL_FAILED, CANCELLED_REASON = 1, 9


def cancelled(phase, signer=CLIENT, key=CLIENT, other_round=b"", reason=CANCELLED_REASON, **how):
    """Of four members, the last one has a cancelled slot. The other three would suffice."""
    council = Council(4, MEMBERS_FIRST, how.get("version", NEWEST))
    absent = range(4) if phase == ANSWERS else ()
    forged = council.round({i: Answer("A") for i in range(4)}, lambda *_: entry(20), absent)
    round_id = sha256(forged.query)
    signed = b"decentd/v1/cancel\0" + sha256(forged.roster) + (other_round or round_id)
    signature = forged.keys[signer].sign(signed)[: how.get("length")]
    abstain = number(1, reason) + block(5, block(1, _public(key)) + block(2, signature))
    head = block(1, round_id) + number(2, SHEETS) * (phase == SHEETS)
    forged.slots[-1].proposal = head + block(5, how.get("abstain", abstain))
    verdict = forged.verdict
    verdict.outcome = how.get("outcome", CANCELLED)
    verdict.answers, verdict.sheets = (set_digest(forged.slots, one) for one in (ANSWERS, SHEETS))
    verdict.counts = (3, 0, 4, 4) if phase == ANSWERS else (4, 3, 4, 4)
    return forged.encode()


class CancelledProofs(VerifierTest):
    def test_a_cancelled_slot_needs_the_askers_signature_and_fails_the_round(self):
        for phase in ANSWERS, SHEETS:
            self.assertIsNone(self.assert_agree(cancelled(phase), trusted=False))
            for check, change in [
                ("proposals", {"signer": 3}),
                ("proposals", {"signer": 3, "key": 3}),
                ("proposals", {"other_round": bytes(32)}),
                ("proposals", {"length": 63}),
                ("proposals", {"version": 5}),
                ("proposals", {"reason": MODEL_FAILED}),
                ("proposals", {"abstain": number(1, CANCELLED_REASON)}),
                ("verdict", {"abstain": number(1, MODEL_FAILED)}),
                ("verdict", {"outcome": DECIDED}),
                ("verdict", {"outcome": TOO_FEW_SHEETS}),
            ]:
                with self.subTest(phase=phase, change=change):
                    self.assert_agree(cancelled(phase, **change), check, trusted=False)

    def test_the_certificate_gives_the_cancellation_as_the_end_of_each_phase(self):
        rows = self.page.evaluate(
            """async (report) => {
              const { certificate } = await import('/certificate.js');
              const rows = certificate(report)[1].querySelectorAll('tbody tr');
              return [...rows].map((row) => row.textContent);
            }""",
            self.browser_says(cancelled(SHEETS), trusted=False)["report"],
        )
        self.assertEqual({row.count("cancelled") for row in rows}, {2})

    def test_one_chosen_member_needs_no_judge_from_version_6_on(self):
        def alone(version, optional=True):
            council = Council(4, MEMBERS_FIRST, version, members=["node-1"])
            council.judges_optional = optional
            return council.round({1: Answer("A")}, None, absent=[1])

        self.assertIsNone(self.assert_agree(concluded(self.page, alone(6)).encode(), trusted=False))
        for forged in alone(5), alone(6, optional=False):
            self.assert_agree(forged.encode(), "verdict", trusted=False)


if __name__ == "__main__":
    unittest.main()
