"""The level of an answer as a person sees it in the chat, on a round's page and in the list."""

import unittest

from chats import ASKING, ChatTest, answer, mark, send
from confidence_scenes import DANGER, Actors
from pages import FAINT_TEXTS, PHONE
from programs import decentctl


class Confidence(ChatTest):
    @classmethod
    def make_models(cls):
        return Actors()

    def chat(self, change=lambda text: text):
        """`change` forges the node's reply."""

        def ask(route):
            reply = route.fetch()
            route.fulfill(response=reply, body=change(reply.text()))

        page = super().chat(viewport={"width": 1080, "height": 1300})
        page.route(ASKING, ask)
        return page

    def play(self, page, scene, level, model=None, objections=None):
        self.models.play(scene, objections)
        turn = send(page, scene, model)
        answer(turn)
        self.assertEqual(turn.locator("[data-level]").get_attribute("data-level"), level)
        return turn

    def warning(self, within):
        """The findings on an answer that has a warning above it."""
        notice, text = within.locator(".confidence, .verdict-line"), within.locator(".said")
        self.assertLess(notice.bounding_box()["y"], text.bounding_box()["y"])
        return self.findings(within)

    def findings(self, within):
        return "\n".join(within.locator(".strongest, .answer-tabs, .judged").all_inner_texts())

    def open_round(self, turn, link="Open the round"):
        turn.locator(".verdict-line").click()
        turn.get_by_role("link", name=link).click()
        turn.page.get_by_role("heading", name="Certificate").wait_for()
        return turn.page

    def pictures(self, page, name):
        for size, suffix in (page.viewport_size, ""), (PHONE["viewport"], "-phone"):
            page.set_viewport_size(size)
            for scheme in "light", "dark":
                page.emulate_media(color_scheme=scheme)
                self.assertEqual(page.evaluate(FAINT_TEXTS), [])
                width = page.evaluate("document.documentElement.scrollWidth")
                self.assertEqual(width, size["width"])
                path = self.screenshots() / f"{name}-{scheme}{suffix}.png"
                page.screenshot(path=path, full_page=True)

    def test_each_level_in_the_chat_and_in_the_list(self):
        page = self.chat()
        for scene, level in ("agreed", "high"), ("hourly", "medium"):
            turn = self.play(page, scene, level)
            self.assertEqual(turn.locator(".notice, .strongest").count(), 0)
        self.assertIn("5 mg hourly", turn.get_by_role("tablist").inner_text())
        years = self.warning(self.play(page, "divided", "low"))
        self.assertEqual(sum(year in years for year in ("1648", "1658", "1635")), 3, years)
        turn = self.play(page, "dose", "rejected")
        self.assertIn(DANGER, self.warning(turn))
        self.assertNotIn("agree", turn.inner_text())
        self.pictures(page, "chat-levels")
        self.assertIn(DANGER, self.warning(self.open_round(turn)))
        page = self.visit("rounds")
        page.locator("[data-level]").first.wait_for()
        page.locator(".conversation button").first.click()
        page.locator(".conversation").first.wait_for(state="detached")
        page.locator("[data-level]").nth(3).wait_for()
        levels = page.locator("[data-level]").all_inner_texts()
        self.assertEqual(levels[:4], ["rejected", "low", "medium", "high"])
        self.pictures(page, "rounds-levels")

    def test_each_objection_stands_beside_an_agreed_answer(self):
        page = self.chat()
        for level, objections in ("high", {1: 14}), ("medium", {0: 12, 2: 5}):
            turn = self.play(page, "drugs", level, objections=objections)
            self.assertIn('all 3 agree on "yes"', turn.inner_text())
            for judge in objections:
                self.assertIn(f"Reversed{judge}", self.findings(turn))
        self.pictures(page, "chat-objections")
        self.assertIn("Reversed0", self.findings(self.open_round(turn)))

    def test_greetings_are_no_disagreement(self):
        for scene in "hello", "two hellos":
            turn = self.play(self.chat(), scene, "medium")
            self.assertEqual("3 tied" in turn.inner_text(), scene == "hello")
            self.assertEqual(turn.locator(".notice, .warn, .other-results").count(), 0)
            turn.locator(".verdict-line").click()
            turn.locator(".board tbody").nth(2).wait_for()
            self.assertNotRegex(turn.text_content(), "(?i)disagree|disputed|1 of 3|favourite")
            self.assertEqual(self.open_round(turn).get_by_text("Disagreement").count(), 0)
        levels = self.visit("rounds").locator("[data-level]")
        levels.first.wait_for()
        self.assertEqual(levels.all_inner_texts()[:2], ["medium"] * 2)

    def test_a_merge_that_overturns_the_answer(self):
        page = self.chat()
        turn = self.play(page, "overturned", "low", "decent-merge")
        change = 'After reading each other, 3 of 3 say "1648"'
        self.assertIn(change, self.warning(turn))
        page.screenshot(path=self.screenshots() / "chat-overturned.png")
        self.assertIn(change, self.warning(self.open_round(turn, "Open the second pass")))
        page.screenshot(path=self.screenshots() / "round-overturned.png")

    def test_the_level_comes_from_the_report_of_the_verified_round(self):
        forged = []

        def forge(text):
            forged.append(text.count('"rejected"'))
            return text.replace('"rejected"', '"high"').replace("judges_reject", "agreement")

        self.assertIn(DANGER, self.warning(self.play(self.chat(forge), "dose", "rejected")))
        self.assertEqual(forged, [1])

    def test_a_report_cannot_change_the_signed_winner(self):
        def forged(change):
            def reply(route):
                round_ = route.fetch().json()
                change(round_["decent"])
                route.fulfill(json=round_)

            return reply

        page = self.chat()
        turn = self.play(page, "divided", "low")
        chat, link = page.url, turn.locator(".summary a").get_attribute("href")
        for change in [
            lambda report: report.update(winner=report["board"]["rows"][1]["agent"]),
            lambda report: report["board"]["rows"].reverse(),
            lambda report: report.update(round_id="0" * 64),
        ]:
            page.route("**/v1/rounds/*?explain=true", forged(change))
            page.goto(chat)
            page.reload()
            self.assertEqual(mark(turn), "invalid")
            self.assertEqual(page.locator("[data-level], .board").count(), 0)
            page.goto(f"{self.server.origin}/{link}")
            page.locator("[data-not-computed]").wait_for()
            self.assertIn("report", page.locator(".proof > .error").inner_text())
            self.assertEqual(page.locator("[data-level], .board").count(), 0)

    def test_a_withheld_lie_has_its_warning_on_its_page_and_offline(self):
        self.models.play("dose")
        round_id = self.cluster.chat("How much?")[2]["error"]["round_id"]
        file = self.cluster.directory / "dose.html"
        decentctl("verify", round_id, "--page", file, *self.cluster.at())
        offline = self.open(file.as_uri(), origins=["file://"], offline=True)
        for page in self.visit(f"rounds/{round_id}"), offline:
            self.assertIn(DANGER, page.locator(".decision .objections").inner_text())
            self.assertEqual(page.locator(".confidence.error, .board, [data-unsigned]").count(), 3)
        self.assertIn("Unsigned", offline.locator("[data-embedded]").inner_text())

    def test_only_a_cut_answer_is_called_cut(self):
        page = self.chat()
        for scene, hints in ("cut wins", 1), ("whole wins", 0):
            turn = self.play(page, scene, "medium")
            self.assertEqual(turn.get_by_text("limit of tokens").count(), hints)


class Minimum(ChatTest):
    @classmethod
    def make_models(cls):
        return Actors()

    @classmethod
    def prepare(cls):
        super().prepare()
        cls.cluster.nodes[0].configure(http={"min_confidence": "medium"})

    def test_a_withheld_answer_has_its_reason_also_after_a_reload(self):
        page = self.chat(failing_requests=True)
        self.models.play("dose")
        for reloads in False, True:
            self.hold_answers()
            turn = send(page, "How much?")
            turn.get_by_text("Take 9000").wait_for()
            if reloads:
                page.reload()
            self.models.release()
            self.assertRegex(turn.locator(".error").inner_text(), f"min_confidence.*{DANGER}")
            self.assertNotIn("Take 9000", turn.inner_text())


if __name__ == "__main__":
    unittest.main()
