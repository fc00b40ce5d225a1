"""The chat and a round's page, with judges that only rank."""

import unittest

from chats import ChatTest, answer, send
from ranking_models import RIGHT, RankingModels, rank_only

ACCUSATIONS = r"(?i)reject|(?<!no )object|another result|disagreement|prefers another"


class Ranking(ChatTest):
    @classmethod
    def make_models(cls):
        return RankingModels()

    @classmethod
    def prepare(cls):
        super().prepare()
        rank_only(cls.cluster.nodes)

    def test_right_answers_in_other_words_are_no_dispute(self):
        page = self.chat()
        for texts, level in ([RIGHT[0], RIGHT[0], RIGHT[3]], "medium"), (RIGHT, "low"):
            self.models.texts = texts
            turn = send(page, "What is the capital of France?")
            answer(turn)
            self.assertEqual(turn.locator("[data-level]").get_attribute("data-level"), level)
            line = turn.locator(".verdict-line[data-tone=plain]")
            self.assertNotRegex(line.inner_text(), ACCUSATIONS)
            line.click()
            self.assertEqual(turn.locator(".notice, .other-results, .disagreement").count(), 0)
        page.screenshot(path=self.screenshots() / "chat-unchecked.png", full_page=True)
        turn.get_by_role("link", name="Open the round").click()
        page.locator(".outcome .board").wait_for()
        self.assertNotRegex(page.locator("main").inner_text(), ACCUSATIONS)


if __name__ == "__main__":
    unittest.main()
