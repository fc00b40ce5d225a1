"""The page of the members' record, with a real council of planted members."""

import unittest
from types import SimpleNamespace

from browser import BrowserTest
from pages import HOSTILE, PagesTest

import members_planted as planted  # isort: skip


class MembersPage(BrowserTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        if cls.why_not:
            return
        models = cls.enterClassContext(planted.Planted())
        cls.cluster = cls.enterClassContext(planted.council(models))
        cls.cluster.start()
        cls.server = SimpleNamespace(origin=f"http://127.0.0.1:{cls.cluster.port}")
        planted.ask(cls.cluster, "First?")
        planted.ask(cls.cluster, "Second?")
        models.names[planted.ALSO_RIGHT] = HOSTILE[:40] + "W" * 8
        planted.ask(cls.cluster, "Third?")

    @staticmethod
    def cell(page, model, label):
        row = page.get_by_role("row").filter(has=page.get_by_role("rowheader", name=model))
        return row.locator(f"[data-label='{label}']").first.inner_text().split("\n")

    def test_the_table_shows_the_planted_members(self):
        page = self.open("/#/members")
        self.assertEqual(self.cell(page, "fake-0", "Score"), ["12.7"])
        self.assertEqual(self.cell(page, "fake-0", "Best"), ["100 %", "3 of 3"])
        self.assertEqual(self.cell(page, "fake-3", "Outvoted"), ["100 %", "3 of 3"])
        page.get_by_text("Details").click()
        self.assertEqual(self.cell(page, "fake-0", "Its result won"), ["100 %", "3 of 3"])
        self.assertEqual(self.cell(page, "fake-0", "Decided the result"), ["0 %", "0 of 3"])
        self.assertEqual(self.cell(page, "fake-1", "Rounds"), ["2"])
        self.assertEqual(self.cell(page, "fake-2", "Objected"), ["100 %", "3 of 3"])
        self.assertEqual(self.cell(page, "fake-3", "Did not win"), ["100 %", "3 of 3"])
        self.assertEqual(self.cell(page, "erin", "Missing"), ["100 %", "3 of 3"])
        reply = self.cluster.call("GET", "/v1/members")[2]
        text = page.get_by_role("main").inner_text()
        for sentence in (HOSTILE[:40], reply["caution"], *reply["definitions"].values()):
            self.assertIn(sentence, text)
        self.assertEqual(page.locator("main img, main script").count(), 0)

        with page.expect_download() as saved:
            page.get_by_role("button", name="Download as CSV").click()
        _, *lines = (line.split(",") for line in saved.value.path().read_text().splitlines())
        self.assertEqual({line[1] for line in lines}, {node.name for node in self.cluster.nodes})
        self.assertEqual(
            sum(int(line[3]) for line in lines), sum(row["prompt_tokens"] for row in reply["data"])
        )

    def test_the_answers_in_checks_have_their_own_rates(self):
        page = self.open("/#/verify")
        reply = self.cluster.call("GET", "/v1/members")[2]
        reply["data"][0] |= {"check_answers": 20, "check_won": 1, "check_alone": 19}
        page.route("**/v1/members", lambda route: route.fulfill(json=reply))
        page.get_by_role("link", name="Members").click()
        page.get_by_text("Details").click()
        checks = page.get_by_role("table", name="Models in checks").get_by_role("cell")
        won, alone = checks.first, checks.last
        self.assertEqual(won.inner_text().split("\n"), ["5 %", "1 of 20"])
        self.assertEqual(alone.inner_text().split("\n"), ["95 %", "19 of 20"])

    def test_both_pages_show_a_named_member_and_the_withheld_answers(self):
        page = self.open("/#/verify")
        recent = {"compared": 20, "outvoted": 16, "named": True, "latest_round": "ab" * 32}
        members = self.cluster.call("GET", "/v1/members")[2]
        members |= {"named": [{"member": "dave", "recent": recent}], "withheld": {"objection": 2}}
        nodes = self.cluster.call("GET", "/v1/nodes")[2]
        nodes["node"]["members"][planted.WRONG]["recent"] = recent
        nodes["node"]["recent"] = {"answers": 20, "withheld": 11, "mostly_withheld": True}
        page.route("**/v1/members", lambda route: route.fulfill(json=members))
        page.route("**/v1/nodes", lambda route: route.fulfill(json=nodes))
        marks = {"Members": "[data-withheld='2']", "Nodes": "[data-problem=withheld]"}
        for name, withheld in marks.items():
            page.get_by_role("link", name=name, exact=True).click()
            page.locator(withheld).wait_for()
            line = page.locator("[data-named='dave']")
            self.assertRegex(line.inner_text(), "(?s)fake-3.*16.*20")
            self.assertEqual(line.locator("a").get_attribute("href"), "#/rounds/" + "ab" * 32)
            page.screenshot(path=PagesTest.screenshots() / f"named-{name}.png", full_page=True)

    def test_a_phone_has_one_row_of_navigation(self):
        page = self.open("/#/members", viewport={"width": 360, "height": 800})
        self.assertLess(page.locator(".site-header").bounding_box()["height"], 60)
        self.assert_fits(page, "navigation")
        page.get_by_role("button", name="More").click()
        page.screenshot(path=PagesTest.screenshots() / "navigation-menu.png")
        page.get_by_role("link", name="Nodes").click()
        page.get_by_role("heading", name="Nodes", level=1).wait_for()
        self.assertFalse(page.get_by_role("link", name="Verify").is_visible())

    def test_an_incomplete_count_is_marked_until_it_ends(self):
        page = self.open("/#/verify")
        reply = self.cluster.call("GET", "/v1/members")[2] | {"complete": False, "uncounted": 7}
        page.route("**/v1/members", lambda route: route.fulfill(json=reply))
        page.get_by_role("link", name="Members").click()
        page.locator(".notice.live").wait_for()
        page.unroute("**/v1/members")
        page.locator(".notice.live").wait_for(state="detached")

    def assert_fits(self, page, name):
        page.get_by_role("rowheader", name="fake-0").first.wait_for()
        page.screenshot(path=PagesTest.screenshots() / f"members-{name}.png", full_page=True)
        overflows = """[...document.querySelectorAll('html, .table-box')]
            .some((box) => box.scrollWidth > box.clientWidth)"""
        self.assertFalse(page.evaluate(overflows), name)

    def test_it_fits_phones_and_desktops_in_both_themes(self):
        for width in (390, 1280):
            for theme in ("light", "dark"):
                page = self.open(
                    "/#/members", viewport={"width": width, "height": 800}, color_scheme=theme
                )
                self.assert_fits(page, f"{width}-{theme}")

    def test_the_numbers_of_a_full_store_fit(self):
        reply = self.cluster.call("GET", "/v1/members")[2]
        for row in reply["data"]:
            row |= {
                key: value * 33_333
                for key, value in row.items()
                if type(value) is int and not key.endswith("_ms")
            }
            row |= {"model": f"{row['model']}-sonnet-4-5-20250929", "cost_usd": 1234.56}
        page = self.open("/#/verify")
        page.route("**/v1/members", lambda route: route.fulfill(json=reply))
        page.get_by_role("link", name="Members").click()
        for width in (390, 1280):
            page.set_viewport_size({"width": width, "height": 800})
            self.assert_fits(page, f"{width}-full")
            page.get_by_text("Details").click()
            self.assert_fits(page, f"{width}-full-details")
            page.get_by_text("Details").click()


if __name__ == "__main__":
    unittest.main()
