"""The list of rounds after a batch and a conversation."""

import unittest

from batch_runs import around_noon, run_batch
from chats import ChatTest, answer, price_in, send


class Folded(ChatTest):
    @classmethod
    def prepare(cls):
        cls.enterClassContext(around_noon())
        super().prepare()

    @classmethod
    def ask_all(cls):
        cls.ask("old", "Где Москва?")
        run_batch(cls.cluster, "apples", 3)

    def test_a_conversation_is_one_row_that_unfolds(self):
        page, questions = self.chat(), ["Why <b>does</b> it leak?", "And then?", "And later?"]
        for text in questions:
            answer(send(page, text))
        costs = [price_in(text) for text in page.locator(".cost").all_inner_texts()]
        for round_id in self.round_ids() - self.known:
            self.addCleanup(self.cluster.call, "DELETE", f"/v1/rounds/{round_id}")
        page.get_by_role("link", name="Rounds").click()
        rows = page.get_by_role("rowheader")
        folded = rows.filter(has=page.locator("[data-turns='3']"))
        self.assertEqual(folded.get_by_role("link").inner_text(), questions[0])
        self.assertEqual(rows.count(), 3)
        cost = price_in(folded.locator(".cost").inner_text())
        self.assertAlmostEqual(cost, sum(costs), delta=cost / 10)
        folded.get_by_role("button").click()
        page.get_by_role("link", name=questions[1]).wait_for()
        self.assertEqual(rows.all_inner_texts(), questions[::-1])

    def test_a_run_is_one_row_that_unfolds(self):
        page = self.visit()
        rows, run = page.get_by_role("rowheader"), page.get_by_role("button", name="3 rounds")
        run.wait_for()
        self.assertEqual(rows.count(), 2)
        run.click()
        page.get_by_role("link", name="apples 0").wait_for()
        self.assertEqual(rows.count(), 3)
        page.get_by_role("button", name="Back").click()
        page.get_by_label("Period").select_option("7")
        page.get_by_label("Search").fill("МОСКВА где")
        self.wait_text(page, "1 matching round.")
        self.assertEqual(rows.all_inner_texts(), ["Где Москва?"])


if __name__ == "__main__":
    unittest.main()
