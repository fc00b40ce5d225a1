"""The rounds of a faulty member verify in the browser, and the node explains their outcomes."""

import base64
import unittest

import faulty_scenes as scenes
from chats import ChatTest, answer, send
from fake_model import FakeModel
from programs import decentctl_json

VERIFY = """async (data) => {
  const { verifyBundle } = await import('/dashboard/proof/verify.js');
  const { getExplanation } = await import('/dashboard/api.js');
  const { isExplanationOf } = await import('/dashboard/report.js');
  const bytes = Uint8Array.from(atob(data), (c) => c.charCodeAt(0));
  const report = await verifyBundle(bytes), explanation = await getExplanation(report.roundId);
  return isExplanationOf(report, explanation) && explanation;
}"""


class Council:
    scenes = None

    @classmethod
    def make_models(cls):
        return FakeModel()

    @classmethod
    def prepare(cls):
        scenes.shorten_patience(cls.cluster)
        cls.cluster.let_clients_ask()

    def test_each_scene_has_its_outcome(self):
        page = self.chat()
        for name, scene in self.scenes.items():
            with self.subTest(name):
                theirs = scenes.play(self.cluster, self.models, scene, wait_for_all=not scene.slow)
                proof = self.cluster.export(theirs["round_id"]).read_bytes()
                ours = page.evaluate(VERIFY, base64.b64encode(proof).decode())
                self.assertEqual(scenes.outcome_of(ours), scene.expected)
                self.assertEqual(ours["confidence"], theirs["confidence"])
                explained = decentctl_json("explain", theirs["round_id"], *self.cluster.at())
                rows = [(one["board"] or {}).get("rows") for one in (ours, explained)]
                self.assertEqual(*rows)
                warnings = [
                    {"agents": one["agents"], "message": one["message"]}
                    for one in theirs.get("warnings", [])
                    if one["code"] == "answer_too_long"
                ]
                self.assertEqual(warnings, [ours["too_long"]] * bool(scene.too_long))


class PapersRule(Council, ChatTest):
    council = {name: value for name, value in scenes.PAPER.items() if name != "rule"}
    rule, scenes = scenes.PAPER["rule"], scenes.OF_PAPER


class FiveMembers(Council, ChatTest):
    council, scenes = scenes.FIVE, scenes.OF_FIVE


class ThreeMembers(Council, ChatTest):
    council, scenes = scenes.THREE, scenes.OF_THREE

    def test_the_chat_names_the_judge_of_a_dispute(self):
        scenes.cast(self.models, self.scenes["a lie loses"])
        turn = send(self.chat(), "When?")
        stage = turn.locator(".stage", has_text="disagree")
        self.assertRegex(stage.inner_text(), "bob|fake-1")
        self.models.release()
        self.assertIn("1648", answer(turn))

    def test_the_chat_and_the_page_name_a_padding_member(self):
        scenes.cast(self.models, self.scenes["padding gets no points"])
        turn = send(self.chat(), "When?")
        answer(turn)
        warning = "[data-warning=answer_too_long]"
        self.assertIn("carol", turn.locator(warning).inner_text())
        (round_id,) = self.round_ids() - self.known
        page = self.visit(f"rounds/{round_id}")
        self.assertIn("carol", page.locator(warning).inner_text())
        page.get_by_role("cell", name="too long").first.wait_for()


if __name__ == "__main__":
    unittest.main()
