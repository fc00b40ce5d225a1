"""The chat and the browser's verifier in a shared council, whose node keeps its own solos."""

import base64
import json
import unittest

from chats import ChatTest, choose, mark, menu, press, send
from fake_model import ANSWER
from programs import decentctl

SECRET = "diagnosis-Xq7"

_VERIFY = """async ([data, options]) => {
  const { verifyBundle } = await import('/dashboard/proof/verify.js');
  const { learnFrom, relationTo } = await import('/dashboard/own_council.js');
  const { trust, trustedClusters } = await import('/dashboard/trusted.js');
  try {
    const report = await verifyBundle(Uint8Array.from(atob(data), (c) => c.charCodeAt(0)), options);
    // An earlier roster of which the member alone is a quorum.
    const earlier = '0'.repeat(64), keys = [report.roster.nodes[0].key];
    const rosters = { [earlier]: { epoch: 0, quorum: 1, keys } };
    localStorage.setItem('decentd.trusted-rosters', JSON.stringify(rosters));
    trust([earlier]);
    learnFrom(report);
    const trusted = trustedClusters().length;
    return { checks: report.checks, relation: relationTo(report), trusted };
  } catch (error) {
    return { failed: error.check };
  }
}"""


class LocalChat(ChatTest):
    council = {"n": 3, "majority": True, "shared": True}

    def at_bob(self):
        return self.cluster.rounds(self.cluster.nodes[1])

    def test_the_conversation_leaves_the_node_only_after_a_consent(self):
        self.models.agree("Rest for a week.")
        page = self.chat()
        labels = menu(page).locator("option").all_inner_texts()
        self.assertEqual(["private" in one for one in labels], [False, True, False, False])
        choose(page, "alice")
        for text in SECRET, "And then?":
            turn = send(page, text)
            self.assertEqual(mark(turn), "local")
        turn.get_by_role("button", name="Check").click()
        turn.locator("[data-consent]", has_text="operators of all nodes").wait_for()
        press(turn, "Cancel")

        for member in None, "bob":
            choose(page, member)
            turn = send(page, "What do the others say?")
            turn.locator("[data-consent]", has_text="operators of all nodes").wait_for()
            if member is None:
                press(turn, "Only the earlier members")
                self.assertEqual(mark(turn), "local")
        self.assertEqual(set(self.models.requests), {(0, ANSWER)})
        self.assertEqual(self.at_bob(), [])
        press(turn, "Send it")
        self.assertEqual(mark(turn), "valid")
        self.assertIn(SECRET, str(self.models.last_bodies[1, ANSWER]))

    def test_the_verifier_accepts_a_local_proof_only_on_request(self):
        self.ask("local", "Why?", model="decent-solo:alice")
        proof = self.cluster.export(self.rounds["local"])
        page = self.chat()

        def verify(data, **options):
            return page.evaluate(_VERIFY, [base64.b64encode(data).decode(), options])

        data = proof.read_bytes()
        self.assertEqual(verify(data), {"failed": "query_signature"})
        theirs = json.loads(decentctl("verify", proof, "--json", expect=None).stdout)
        self.assertEqual(
            verify(data, acceptsLocal=True),
            {"checks": theirs["checks"], "relation": "part", "trusted": 1},
        )

        page = self.visit("local")
        press(page, "Verify in this browser")
        page.locator("[data-local]").wait_for()


if __name__ == "__main__":
    unittest.main()
