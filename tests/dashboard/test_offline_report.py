"""The offline page with decentctl's report, and a proof without any report."""

import base64
import re
import unittest

from councils import MEMBERS_FIRST, Answer, Council, entry, shaped, text_field
from pages import FAINT_TEXTS, PagesTest, query_signature_changed
from proofs import VerifierTest, concluded
from test_pages_explained import fact

REASON = "Wrong. </script><script>window.pwned = 1</script><!--"
SCORES = [[4, 3, 2.96], [1, 0, 2], [0, 1, 1]]  # a row for each answer


class Offline(VerifierTest):
    def rejected_lie(self):
        council = Council(**shaped(both=3), rule=MEMBERS_FIRST, version=8, question="Which year?")
        forged = council.round(
            {i: Answer(f"It was 165{i}.") for i in range(3)},
            lambda judge, i: entry(SCORES[i][judge], reason=REASON, more=text_field(7, f"165{i}")),
        )
        return concluded(self.page, forged).encode()

    def photograph(self, page, name):
        for width in 390, 1280:
            page.set_viewport_size({"width": width, "height": 900})
            self.assertEqual(page.evaluate("document.documentElement.scrollWidth"), width)
            page.screenshot(path=PagesTest.screenshots() / f"{name}-{width}.png", full_page=True)
        self.assertEqual(page.evaluate(FAINT_TEXTS), [])

    def test_an_embedded_report_keeps_the_warning_and_is_called_unsigned(self):
        page = self.offline_page(self.rejected_lie(), with_report=True)
        self.assertIn(REASON, page.locator(".decision .objections").inner_text())
        self.assertIsNone(page.evaluate("window.pwned ?? null"))
        self.assertEqual(page.locator(".confidence.error, .board").count(), 2)
        self.assertRegex(page.locator("[data-embedded]").inner_text(), "Unsigned.*decentctl verify")
        self.photograph(page, "offline-report")

        # The report belongs to the embedded proof alone.
        other = Council(3).round(dict.fromkeys(range(3), Answer("a")), lambda *_: entry(20))
        page.get_by_label("Proof or receipt").set_input_files(
            {"name": "other", "mimeType": "", "buffer": concluded(self.page, other).encode()}
        )
        page.locator("[data-not-computed]").wait_for()
        self.assertEqual(page.locator("[data-embedded], [data-level], .confidence").count(), 0)

    def test_an_embedded_proof_is_still_verified(self):
        bundle = self.rejected_lie()
        page = self.offline_page(bundle, with_report=True)
        (file,) = [one for one in self.directory.glob("*/page.html") if one.as_uri() == page.url]
        sound, forged = map(base64.b64encode, (bundle, query_signature_changed(bundle)))
        file.write_bytes(file.read_bytes().replace(sound, forged))
        page.reload()
        self.assertIn("query_signature", page.get_by_role("alert").inner_text())
        self.assertEqual(page.locator(".board").count(), 0)

    def test_a_proof_alone_has_all_signed_data_and_no_confidence(self):
        page = self.offline_page(self.rejected_lie(), with_report=False)
        rows = page.locator(".signed-scores tbody tr")
        rows.first.wait_for()
        scores = {
            row.get_by_role("rowheader").inner_text(): row.get_by_role("cell").all_inner_texts()
            for row in rows.all()
        }
        self.assertEqual(
            scores,
            {
                "node-0": ["4.0", "3.0", "2.9"],
                "node-1": ["1.0", "0.0", "2.0"],
                "node-2": ["0.0", "1.0", "1.0"],
            },
        )
        shown = page.locator(".proof").inner_text()
        self.assertIn("Which year?", shown)
        self.assertCountEqual(re.findall(r"It was (\d+)", shown), ["1650", "1651", "1652"])
        self.assertIn("1650", page.locator(".answer.winner").inner_text())
        self.assertIn("node-0", fact(page, "Winner").inner_text())
        self.assertEqual(fact(page, "Dissent").count(), 0)
        warning = page.locator("[data-not-computed]")
        self.assertRegex(warning.inner_text(), "not computed the confidence.*decentctl verify")
        self.assertLess(warning.bounding_box()["y"], page.locator(".winner").bounding_box()["y"])
        self.assertEqual(page.locator("[data-level], .confidence, .board").count(), 0)
        self.photograph(page, "offline-proof")


if __name__ == "__main__":
    unittest.main()
