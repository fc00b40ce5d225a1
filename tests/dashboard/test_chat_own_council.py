"""The mark "signed by your council" after a change of the roster."""

import unittest

from browser import BrowserTest
from chats import mark, send
from up_home import THREE, Home

# Each proof is [id, epoch, keys, signers]. The user trusts the first, and then sees the others.
RELATIONS = """async (proofs) => {
  const { learnFrom, relationTo, trustCouncil } = await import('/own_council.js');
  localStorage.clear();
  const [trusted, ...seen] = proofs.map(([id, epoch, keys, signers]) => ({
    clusterId: id.repeat(64), query: {}, answers: [], sheets: [],
    roster: { epoch, quorum: keys.length > 3 ? 3 : 2, nodes: [...keys].map((key) => ({ key })) },
    decisions: [...signers].map((key) => ({ author: keys.indexOf(key) })),
  }));
  trustCouncil(trusted);
  return seen.map((report) => learnFrom(report) ?? relationTo(report));
}"""


class OwnCouncil(BrowserTest):
    def test_other_models_and_more_members(self):
        home = Home(self)
        url = home.up(*THREE)["nodes"][0]["url"]
        page = self.open(f"{url}/#/chat", origins=[url], failing_requests=True)
        first = send(page, "One")
        self.assertEqual(mark(first), "valid")
        first.locator(".summary > summary").click()
        first.get_by_role("button", name="Trust this council").click()
        # Release 4cf70f6 stored only the id.
        page.evaluate("localStorage.removeItem('decentd.trusted-rosters')")
        page.reload()
        self.assertEqual(mark(first), "verified")
        home.up("openai/fake-3", *THREE[1:], *THREE[:2])
        second = send(page, "Two")
        second.get_by_role("button", name="Send to all").click()
        self.assertEqual(mark(second), "verified")
        page.reload()
        self.assertEqual([mark(page.locator(".turn").nth(i)) for i in (0, 1)], ["verified"] * 2)

    def test_only_signatures_of_a_trusted_quorum_count(self):
        page = self.open("/icon.svg")
        trusted = ["0", 5, "abcd", "abc"]
        for seen, expected in [
            ([["1", 6, "abcde", "abce"]], ["own"]),
            ([["1", 6, "abcdwxyz", "wxyz"]], ["foreign"]),  # it only lists the trusted keys
            ([["1", 6, "abcdxy", "abxy"]], ["foreign"]),
            ([["1", 6, "a", "a"]], ["part"]),
            ([["1", 6, "abce", "abc"], ["2", 7, "abef", "abe"]], ["own", "own"]),
            # The removed key x does not count again.
            ([["1", 4, "abcx", "abc"], ["2", 7, "abxy", "abx"]], ["own", "foreign"]),
        ]:
            with self.subTest(seen=seen):
                self.assertEqual(page.evaluate(RELATIONS, [trusted, *seen]), expected)


if __name__ == "__main__":
    unittest.main()
