"""Witnesses, rounds without judges, judges with one model, and pictures, in pages and decentctl."""

import hashlib

from browser import ROOT
from councils import Answer, Council, entry, image, tool
from pages import PagesTest
from programs import decentctl
from proofs import VerifierTest, concluded
from test_pages_explained import fact

PNG = (ROOT / "docs" / "images" / "scores-phone.png").read_bytes()
SHOWN = "() => [...document.images].some((image) => image.naturalWidth > 0)"
NO_CRYPTO = "Object.defineProperty(crypto, 'subtle', { value: undefined });"


class Offline(VerifierTest):
    def show(self, forged):
        """Returns the page that decentctl writes, and decentctl's own report."""
        file, bundle = self.directory / f"{self.id()}.html", self.directory / "round"
        decentctl("verify", "--page", file)
        bundle.write_bytes(concluded(self.page, forged).encode())
        page = self.open(file.as_uri(), origins=["file://"], viewport={"width": 360, "height": 740})
        page.get_by_label("Proof or receipt").set_input_files(bundle)
        page.get_by_role("heading", name="Certificate").wait_for()
        return page, decentctl("verify", bundle, "--explain", "--details", expect=7).stdout

    def test_a_witness_and_no_judges(self):
        council = Council(
            roles={3: 0}, roster={"options": 1}, judges_optional=True, tools=tool("pay")
        )
        answers = {i: Answer(f"Unread text {i}", [("pay", "{}")]) for i in range(3)}
        forged = council.round(answers, None, absent=range(4))
        page, printed = self.show(forged)
        self.assertEqual(fact(page, "Witnesses").locator("bdi").inner_text(), "node-3")
        self.assertEqual(page.locator("[data-judged=false], [data-unread]").count(), 2)
        self.assertEqual(page.locator(".score, .causes, [data-loss]").count(), 0)
        self.assertEqual(page.locator(".board, .outcome").count(), 0)
        self.assertRegex(printed, r"Witnesses +node-3")
        self.assertNotRegex(printed, r"0\.00|0 of 3|Margin")
        report = self.decentctl(forged.encode(), roster=False)
        self.assertEqual((report["answer"], len(report["tool_calls"])), ("", 1))
        decentctl("replay", self.directory / "round", "--rule", "krum", expect=64)

    def test_pictures_stand_at_their_place(self):
        script = b"<svg xmlns='http://www.w3.org/2000/svg' onload='throw 1'/>"
        council = Council(question="größer?", images=image(4, data=PNG) + image(9, data=script))
        page, printed = self.show(
            council.round(dict.fromkeys(range(4), Answer("a")), lambda *_: entry(9))
        )
        page.wait_for_function(SHOWN)
        page.locator(".picture .notice").wait_for()
        self.assertEqual(page.locator(".message > *").all_inner_texts()[::2], ["grö", "ßer?"])
        self.assertLessEqual(page.evaluate("document.documentElement.scrollWidth"), 360)
        self.assertEqual(page.locator("[data-judged], [data-judge-models]").count(), 0)
        self.assertIn(hashlib.sha256(PNG).hexdigest(), printed)


class Live(PagesTest):
    @classmethod
    def prepare(cls):
        """Dave uses the model of carol."""
        super().prepare()
        config = cls.cluster.nodes[3].directory / "node.yaml"
        config.write_text(
            config.read_text().replace("/node3/", "/node2/").replace("fake-3", "fake-2")
        )

    @classmethod
    def ask_all(cls):
        cls.ask("shared", "Why?")
        for node in range(4):
            cls.models.answer_with(node, "Yes.")
        cls.rounds["short"] = cls.cluster.chat(model="decent-auto")[2]["decent"]["round_id"]

    def test_with_and_without_the_proof(self):
        for name, mark in ("shared", "[data-judge-models='3']"), ("short", "[data-judged=false]"):
            page = self.visit(name)
            page.locator(mark).wait_for()
            page.add_init_script(NO_CRYPTO)
            page.reload()
            self.wait_text(page, "This browser cannot decode the proof")
            self.assertEqual(page.locator(mark).count(), 1)
        proof = self.cluster.export(self.rounds["shared"])
        printed = decentctl("verify", proof, "--roster", self.cluster.roster, "--details").stdout
        self.assertRegex(printed, r"\nJudges .*\b3 ")
