"""The page of `decentctl evaluate --html`, opened as a file."""

import unittest

from browser import BrowserTest
from cluster import Cluster
from planted_members import PlantedMembers, write_questions
from programs import decentctl_json

MARKUP = "</pre></details><script>document.title='x'</script><img src=x>&amp; {{tables}} %s "


class EvaluationPage(BrowserTest):
    def test_draws_the_figures_and_keeps_texts_as_text(self):
        with PlantedMembers() as models, Cluster(models) as cluster:
            cluster.start()
            models.preface = MARKUP + "w" * 500
            file = write_questions(cluster.directory / "<img>.jsonl", range(4), MARKUP)
            html = cluster.directory / "report.html"
            report = decentctl_json("evaluate", file, "--html", html, *cluster.at())
            page = self.open(html.as_uri(), origins=["file://"])
        self.assertEqual(page.locator("script, img").count(), 0)
        self.assertIn(file.name, page.inner_text("h1"))
        answers = [answer["text"] for one in report["rounds"] for answer in one["answers"]]
        self.assertEqual(page.locator(".answer").all_text_contents(), answers)
        widths = (
            page.locator("table")
            .first.locator(".bar")
            .evaluate_all(
                "bars => bars.map(bar => bar.width.baseVal.value / bar.parentNode.clientWidth)"
            )
        )
        rows = [report["council"], *report["members"], report["plurality"], report["oracle"]]
        for width, row in zip(widths, rows, strict=True):
            self.assertAlmostEqual(width, row["accuracy"]["value"], delta=0.01)
        page.set_viewport_size({"width": 375, "height": 700})
        page.locator("summary").first.click()
        self.assertIn(MARKUP, page.locator(".answer:visible").first.inner_text())
        self.assertLessEqual(page.evaluate("document.documentElement.scrollWidth"), 375)
        hidden = page.locator("tbody td").evaluate_all(
            "cells => cells.filter(cell => cell.getBoundingClientRect().right > 375).length"
        )
        self.assertEqual(hidden, 0)
        page.get_by_role("checkbox").check()
        mistakes = sum(not one["right"] for one in report["rounds"])
        self.assertEqual(page.locator("details:visible").count(), mistakes)


if __name__ == "__main__":
    unittest.main()
