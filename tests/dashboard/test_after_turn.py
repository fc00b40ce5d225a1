"""The chat keeps a conversation's receivers like decentctl and the API."""

import json
import unittest

from browser import ROOT, BrowserTest

RECEIVERS = """async (sent) => {
  const { choiceAfter, followsAfter, choiceOfCheck } = await import('/chat/receivers.js');
  const member = (name) => ({ name, model: `model-${name}` });
  const list = (letters) => letters === undefined ? null : [...letters].map(member);
  const turns = sent.map(({ kind, council, members, mark }) => {
    const turn = { model: 'decent', state: 'copied', copied: 'Because.', rounds: [],
      members: list(members), receivers: list(council) };
    // A copy of a proof begins with the checked turn.
    if (mark !== undefined) return { ...turn, members: choiceOfCheck(turn.members, mark) };
    if (kind === 'check') return { ...turn, model: 'decent-check' };
    if (kind === 'revision') return { ...turn, model: 'decent-merge' };
    return kind === 'stopped' ? { ...turn, state: 'stopped', cancelled: true, kept: '' } : turn;
  });
  const choice = choiceAfter(turns);
  const receivers = choice ?? followsAfter(turns).receivers;
  return [receivers.map(({ name }) => name).join(''), choice !== null];
}"""


class AfterTurn(BrowserTest):
    def test_the_receivers_are_those_of_the_shared_cases(self):
        self.server.files["/blank.html"] = b"<!doctype html><title>receivers</title>"
        page = self.open("/blank.html")
        cases = json.loads((ROOT / "tests/questions/asking/after_turn.json").read_text())
        self.assertTrue(cases)
        for case in cases:
            with self.subTest(case["about"]):
                expected = [case["members"], case["chosen"]]
                self.assertEqual(page.evaluate(RECEIVERS, case["turns"]), expected)


if __name__ == "__main__":
    unittest.main()
