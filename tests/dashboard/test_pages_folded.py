"""The list of rounds after a batch."""

import unittest

from batch_runs import around_noon, run_batch
from pages import PagesTest


class Folded(PagesTest):
    @classmethod
    def prepare(cls):
        cls.enterClassContext(around_noon())
        super().prepare()

    @classmethod
    def ask_all(cls):
        cls.ask("old", "Где Москва?")
        run_batch(cls.cluster, "apples", 3)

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
