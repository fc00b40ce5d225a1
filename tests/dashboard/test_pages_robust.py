"""Hostile text, keyboard access, contrast, small screens, and API keys."""

import unittest

from browser import PATIENCE_MS
from fake_model import ANSWER, JUDGE
from http_cluster import KEY
from chats import delete
from pages import FAINT_TEXTS, HOSTILE, LONG_WORD, PHONE, PagesTest, unfold
from programs import find_program, wait_until
from team_keys import KeyClient

ALL = ["rounds", "liar", "hostile", "nodes", "members", "usage", "verify"]


class Robust(PagesTest):
    @classmethod
    def ask_all(cls):
        cls.ask("plain", "What is 17 + 25?")
        cls.models.lie(2)
        cls.ask("liar", "Which is heavier, a kilogram of feathers or one of iron?")
        cls.models.answer_with(0, f"{HOSTILE} answer of model 0 {LONG_WORD}\n" + "a line\n" * 200)
        cls.models.fail(1, ANSWER, f"{HOSTILE} {'x' * 300}")
        cls.models.fail(3, JUDGE, HOSTILE)
        cls.ask("hostile", f"{HOSTILE} {LONG_WORD}")

    def load(self, name, **options):
        page = self.visit(name, **options)
        if name in self.rounds:
            page.locator(".board").wait_for()
            for title in "Other aggregation rules", "Certificate", "Timeline":
                unfold(page, title)
            page.get_by_role("table", name="The winner of each rule").wait_for()
            page.get_by_text("certified; the proof is complete").wait_for()
        elif name == "rounds":
            self.wait_text(page, "All 3 rounds.")
        elif name == "nodes":
            page.locator("[data-outlook]").wait_for()
            for title in "Owners and providers", "Links", "This node", "Roster":
                unfold(page, title)
        elif name == "members":
            page.get_by_role("table", name="Models in all stored rounds").wait_for()
        elif name == "usage":
            page.get_by_role("table", name="Usage by node").wait_for()
        return page

    def assert_unharmed(self, page):
        self.assertIsNone(page.evaluate("window.pwned ?? null"))
        self.assertEqual(page.evaluate("window.violations"), [])
        self.assertLessEqual(page.evaluate("document.documentElement.scrollWidth"),
                             page.evaluate("innerWidth"), "the page scrolls sideways")

    def test_each_page_with_hostile_text_in_both_themes_and_widths(self):
        dialogs = []
        for name in ALL:
            with self.subTest(page=name):
                page = self.load(name)
                page.on("dialog", lambda dialog: (dialogs.append(dialog), dialog.dismiss()))
                self.assertEqual(page.locator("main img, main script").count(), 0)
                links = page.locator("a").evaluate_all("all => all.map((a) => a.protocol)")
                self.assertEqual(set(links), {"http:"})
                for look in ("light", "dark", "phone"):
                    page.emulate_media(color_scheme="dark" if look == "dark" else "light")
                    if look == "phone":
                        page.set_viewport_size(PHONE["viewport"])
                    self.assert_unharmed(page)
                    self.assertEqual(page.evaluate(FAINT_TEXTS), [], look)
                    page.screenshot(path=self.screenshots() / f"{name}-{look}.png", full_page=True)
                page.context.close()
        self.assertEqual(dialogs, [])

    def test_the_winner_is_whole_and_other_long_texts_are_collapsed(self):
        page = self.load("hostile")
        page.locator(".winner").get_by_text("Exact text").click()
        answer = page.locator(".winner > .exact .untrusted")
        self.assertIn("<script>window.pwned=1</script>", answer.inner_text())
        self.assertIn("U+202E", answer.inner_text())
        self.assertGreater(answer.bounding_box()["height"], 1000)
        asked = page.locator(".message .untrusted")
        self.assertLess(asked.bounding_box()["height"], 300)
        page.locator(".message").get_by_role("button", name="Show all").click()
        self.assertGreater(asked.bounding_box()["height"], 300)
        self.assert_unharmed(page)
        # The page removes characters that reverse the direction of text.
        self.assertNotIn("\u202e", page.locator("body").inner_text())
        page.get_by_role("button", name="Verify in this browser").click()
        self.wait_text(page, "Valid, but not authenticated.")

    def test_keyboard_access(self):
        page = self.load("rounds")
        press, focused = page.keyboard.press, lambda: page.evaluate(
            "document.activeElement.innerText || document.activeElement.id")

        def tab_to(text):
            for _ in range(80):
                press("Tab")
                self.assertNotEqual(page.evaluate(
                    "getComputedStyle(document.activeElement).outlineStyle"), "none",
                    f"no visible focus on {focused()!r}")
                if text in focused():
                    return
            self.fail(f"Tab does not reach {text!r}")

        press("Tab")
        self.assertEqual(focused(), "Skip to the content")
        press("Enter")
        self.assertEqual(page.evaluate("document.activeElement.id"), "main")
        press("/")
        page.keyboard.type("kilogram")
        self.wait_text(page, "1 matching round.")
        tab_to("Which is heavier")
        press("Enter")
        page.get_by_role("heading", name="Certificate").wait_for()
        self.assertIn("Round ", focused())
        tab_to("Verify in this browser")
        press("Enter")
        self.wait_text(page, "Valid, but not authenticated.")
        tab_to("Certificate")
        press("Enter")
        page.get_by_role("table", name="Signers of the decision").wait_for()
        page.go_back()
        page.get_by_role("heading", name="Rounds", level=1).wait_for()
        self.assertEqual(focused(), "Rounds")

    def test_the_theme_remains_after_a_reload(self):
        page = self.visit("rounds", color_scheme="light")
        ground = "getComputedStyle(document.body).backgroundColor"
        light = page.evaluate(ground)
        page.get_by_role("button", name="Theme: system").click()
        page.get_by_role("button", name="Theme: light").click()
        page.get_by_role("button", name="Theme: dark").wait_for()
        self.assertNotEqual(page.evaluate(ground), light)
        page.reload()
        page.get_by_role("button", name="Theme: dark").wait_for()
        self.assertNotEqual(page.evaluate(ground), light)


class WithKeys(PagesTest):
    keys = True

    @classmethod
    def ask_all(cls):
        pass

    def test_a_key_that_only_asks_can_chat_and_sees_its_own_rounds(self):
        node = self.cluster.nodes[0]
        KeyClient(node, KEY).chat("Of a colleague")
        context = self.browser.new_context()
        self.addCleanup(context.close)
        context.set_default_timeout(PATIENCE_MS)
        page = context.new_page()
        page.goto(f"{self.server.origin}/#/chat")
        key = page.get_by_role("textbox", name="API key")
        key.fill(KeyClient.add(node, "dana").key)
        key.press("Enter")
        key.wait_for(state="detached")
        page.get_by_role("textbox", name="Question").fill("Of my own")
        page.keyboard.press("Enter")
        page.locator("[data-mark=valid]").wait_for()
        delete(page)
        self.assertIn("scope", page.locator(".deletions [role=alert]").inner_text())
        page.locator(".deletions [name=browser]").click()
        page.locator(".thread.empty").wait_for()
        page.goto(f"{self.server.origin}/#/rounds")
        page.locator("td a.question, th a.question").first.wait_for()
        self.assertEqual(page.locator("a.question").all_inner_texts(), ["Of my own"])
        for name, text in ("nodes", "Sign the decision"), ("members", "scope"):
            page.goto(f"{self.server.origin}/#/{name}")
            self.wait_text(page, text)

    def test_the_form_for_an_api_key(self):
        context = self.browser.new_context()  # not open(), because browsers log 401 as an error
        self.addCleanup(context.close)
        context.set_default_timeout(PATIENCE_MS)
        page = context.new_page()
        asked_for = []
        page.route("**/v1/*", lambda route: asked_for.append(route))
        with page.expect_request("**/v1/models"):
            page.goto(f"{self.server.origin}/#/chat")
        question = page.get_by_role("textbox", name="Question")
        question.fill("Typed before the key.")
        for route in list(asked_for):
            route.continue_()  # the node rejects it
        page.unroute("**/v1/*")
        key = page.get_by_role("textbox", name="API key")
        key.wait_for()
        self.assertTrue(question.evaluate("one => one === document.activeElement"),
                        "the form has moved the focus while the user types")
        key.fill("not the key")
        page.keyboard.press("Enter")
        self.wait_text(page, "The node rejected this key.")
        key.fill(KEY)
        page.keyboard.press("Enter")
        key.wait_for(state="detached")
        self.assertEqual(question.input_value(), "Typed before the key.")
        question.press("Enter")
        page.locator("[data-mark=valid]").wait_for()
        page.reload()
        page.locator("[data-mark=valid]").wait_for()
        page.get_by_role("button", name="Forget key").click()
        key.wait_for()


@unittest.skipUnless(find_program("decentd-drill"), "decentd-drill was not built")
class Contradiction(PagesTest):
    # Alice accepts no evidence after the end of a round, so the round must wait for slow nodes.
    deadlines = {"soft": "30s", "hard": "15m"}

    @classmethod
    def prepare(cls):
        super().prepare()
        dave = cls.cluster.nodes[3]
        dave.daemon, dave.daemon_arguments = "decentd-drill", ["--attack", "fork"]

    @classmethod
    def ask_all(cls):
        cls.ask("forked", "What is 17 + 25?")
        path = f"/v1/rounds/{cls.rounds['forked']}"
        wait_until(lambda: cls.cluster.call("GET", path)[2]["evidence"],
                   "alice has evidence against dave", explain=cls.cluster.nodes[0].last_log)

    def test_evidence_is_shown_with_its_round(self):
        page = self.visit("forked")
        page.get_by_role("heading", name="Evidence").wait_for()
        self.wait_text(page, "against dave")


if __name__ == "__main__":
    unittest.main()
