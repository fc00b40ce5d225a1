"""The pages of the dashboard with rounds of a real council."""

import json
import re
import unittest

from pages import PHONE, PagesTest, query_signature_changed, row, unfold

from audits import leaves  # isort: skip


def cell(page, table, name, label):
    """The cell of a table in the row `name` and the column `label`."""
    found = table.get_by_role("row").filter(has=page.get_by_role("rowheader", name=name))
    return found.locator(f'td[data-label="{label}"]')


def event(seq, kind, **fields):
    data = {"seq": seq, "unix_ms": 1_700_000_000_000 + seq, "type": kind, **fields}
    return f"id: {seq}\nevent: {kind}\ndata: {json.dumps(data)}\n\n"


class Pages(PagesTest):
    # Under members_first, the lot would decide whether the round with a faulty judge is contested.
    rule = "guarded_duels"

    @classmethod
    def ask_all(cls):
        super().ask_all()
        cls.fail_all_answers("the quota of this month is used up")
        cls.ask("failed", "Will this fail?")
        cls.models.recover()

    def test_rounds_are_listed_searched_filtered_and_sorted(self):
        page = self.visit()
        self.wait_text(page, "All 3 rounds.")
        liar = row(page, "Which is heavier")
        self.assertRegex(liar.inner_text(), r"iron\?\s+low\s+fake-0 alice\s+[\d.]+\sm?s")
        self.assertIn("failed", row(page, "Will this fail?").inner_text())
        page.keyboard.press("/")
        page.keyboard.insert_text("feathers")
        self.wait_text(page, "1 matching round.")
        self.assertEqual(page.get_by_role("rowheader").count(), 1)
        page.get_by_label("Search").fill("no such words")
        self.wait_text(page, "No round matches.")
        page.get_by_label("Search").fill("")
        page.get_by_label("State").select_option("failed")
        self.wait_text(page, "1 of all 3 rounds found.")
        self.wait_text(page, "Will this fail?")
        page.get_by_label("State").select_option("")
        page.get_by_role("button", name="Took").click()
        heading = page.get_by_role("columnheader", name="Took")
        self.assertEqual(heading.get_attribute("aria-sort"), "descending")
        listed = self.cluster.call("GET", "/v1/rounds")[2]["data"]
        longest = max(listed, key=lambda one: one["finished_unix_ms"] - one["started_unix_ms"])
        self.assertIn(longest["question"], page.get_by_role("rowheader").first.inner_text())
        # The search remains after a visit of another page.
        page.get_by_label("Search").fill("iron")
        page.get_by_role("link", name="Nodes").click()
        page.get_by_role("heading", name="Nodes", level=1).wait_for()
        page.go_back()
        self.assertEqual(page.get_by_label("Search").input_value(), "iron")

    def test_a_round_with_a_faulty_and_a_silent_node(self):
        page = self.visit("liar")
        self.wait_text(page, "fake-2 carol prefers fake-3 dave")
        self.wait_text(page, "Yes: the winner's lead is too small")
        self.assertEqual(page.locator("[data-not-needed] .member").inner_text(), "fake-3 dave")
        self.assertEqual(page.locator(".causes, .bar-missing:not(.swatch)").count(), 0)
        board = page.locator(".board table")
        self.assertIn("*", board.locator("[data-judge=carol]").inner_text())
        self.assertIn("no scores", board.locator("[data-judge=dave]").inner_text())
        cells = board.locator("[data-wins] .mark").all_inner_texts()
        self.assertEqual(cells, ["20.0", "20.0", "0.0 !", "-"])
        for title in "Other aggregation rules", "Certificate", "Timeline":
            unfold(page, title)
        rules = page.get_by_role("table", name="The winner of each rule")
        rules.wait_for()
        self.assertEqual(rules.get_by_role("rowheader").count(), 10)
        row(page, "guarded duels rule of this round").wait_for()
        signed = page.get_by_role("table", name="Signers of the decision")
        self.assertGreaterEqual(signed.get_by_role("rowheader").count(), 3)
        self.assertIn("enough, without waiting for the others", signed.inner_text())
        events = page.get_by_role("list", name="Events of the round")
        events.get_by_text("certified; the proof is complete").wait_for()
        self.assertIn("carol scored", events.inner_text())
        self.assertNotIn("dave scored", events.inner_text())
        answers = page.locator(".answer")
        self.assertEqual(answers.count(), 4)
        self.assertIn("winner", answers.first.inner_text())
        self.assertIn("fake-0 alice", answers.first.inner_text())

    def test_pictures_for_the_readme(self):
        """Creates the pictures in docs/images."""
        page = self.visit("liar", viewport={"width": 980, "height": 760})
        page.get_by_role("button", name="Trust the council of this proof").click()
        page.get_by_role("button", name="Verify in this browser").click()
        self.wait_text(page, "✓ Verified in this browser")
        for title, name in ("Verify", "verified"), ("Why it won", "scores-phone"):
            if "phone" in name:
                page.set_viewport_size(PHONE["viewport"])
            path = self.screenshots() / f"{name}.png"
            page.get_by_role("region", name=title, exact=True).screenshot(path=path)
            self.assertGreater(path.stat().st_size, 1000)
        page = self.visit(color_scheme="dark", viewport={"width": 1100, "height": 450})
        self.wait_text(page, "All 3 rounds.")
        page.screenshot(path=self.screenshots() / "rounds-list.png")

    def test_verification_with_and_without_a_trusted_cluster(self):
        page = self.visit("liar")
        verify = page.get_by_role("button", name="Verify in this browser")
        verify.click()
        self.wait_text(page, "Valid, but not authenticated.")
        checks = page.get_by_role("list", name="Checks").get_by_role("listitem")
        self.assertEqual(checks.count(), 11)
        ids = page.get_by_label("Councils that you trust, one per line")
        ids.fill("f" * 64)
        page.get_by_role("button", name="Save").click()
        verify.click()
        self.wait_text(page, "Invalid proof: roster.")
        ids.fill(f"{'f' * 64}\n{self.cluster_id()}")
        page.get_by_role("button", name="Save").click()
        verify.click()
        self.wait_text(page, "enough nodes of a council that you trust made this decision")
        with page.expect_download() as saved:
            page.get_by_role("button", name="Download the proof").click()
        self.assertEqual(saved.value.path().read_bytes(), self.proof_of("liar"))
        self.assertEqual(saved.value.suggested_filename, f"{self.rounds['liar']}.bundle")

    def test_valid_and_invalid_bundles_from_files(self):
        page = self.visit("verify")
        sound = self.proof_of("liar")
        give = page.get_by_label("Proof or receipt")

        def read(data):
            give.set_input_files({"name": "a.bundle", "mimeType": "application/octet-stream",
                                  "buffer": bytes(data)})

        read(sound)
        page.get_by_role("button", name="Verify in this browser").click()
        self.wait_text(page, "Valid, but not authenticated.")
        damaged = bytearray(sound)
        damaged[len(damaged) // 2] ^= 1
        read(damaged)
        self.wait_text(page, "Invalid file: encoding")
        read(query_signature_changed(sound))
        page.get_by_role("button", name="Verify in this browser").click()
        self.wait_text(page, "Invalid proof: query signature.")
        page.get_by_role("alert").wait_for()
        self.assertEqual(page.locator(".board").count(), 0)
        read(b"nothing of the kind")
        self.wait_text(page, "Invalid file: encoding")

    def test_a_proof_of_another_round_is_rejected(self):
        page = self.open("/#/verify")
        other = self.proof_of("plain")
        page.route("**/bundle", lambda route: route.fulfill(
            body=other, content_type="application/octet-stream"))
        page.goto(f"{self.server.origin}/#/rounds/{self.rounds['liar']}")
        self.wait_text(page, "The node sent the proof of another round")

    def test_a_browser_without_cryptography_shows_the_data_of_the_node(self):
        page = self.open("/#/verify")
        # Browsers do the same over HTTP from another machine.
        page.add_init_script("Object.defineProperty(crypto, 'subtle', { value: undefined });")
        page.goto(f"{self.server.origin}/#/rounds/{self.rounds['liar']}")
        page.reload()
        self.wait_text(page, "This browser cannot decode the proof")
        table = page.get_by_role("table", name="Answers and score sheets of the members")
        self.assertIn("missing", table.get_by_role("row").filter(has_text="dave").inner_text())
        self.assertIn("outlier", table.inner_text())

    def test_a_failed_round_has_its_reasons(self):
        page = self.visit("failed")
        self.wait_text(page, "The council agreed that this round failed: too few answers.")
        causes = page.get_by_role("listitem").filter(has_text="4 of 4 models")
        causes.nth(1).wait_for()  # from the node and from the proof
        for text in causes.all_inner_texts():
            self.assertIn("the quota of this month is used up", text)
        page.get_by_role("button", name="Verify in this browser").click()
        self.wait_text(page, "Valid, but not authenticated.")

    def test_an_abandoned_round(self):
        page = self.open("/#/verify")
        # A simulated state, because a real round expires after a week.
        path = f"/v1/rounds/{self.rounds['plain']}"
        given_up = {**self.cluster.call("GET", path)[2], "status": "undecided", "decent": None,
                    "outcome": None, "bundle_bytes": 0, "waiting_for": "sheets of bob, carol"}
        page.route(f"**{path}", lambda route: route.fulfill(json=given_up))
        page.route(f"**{path}/events", lambda route: route.fulfill(
            content_type="text/event-stream", body=event(1, "round.admitted") + event(
                2, "round.given_up", detail="sheets of bob, carol")))
        page.goto(f"{self.server.origin}/#/rounds/{self.rounds['plain']}")
        self.wait_text(page, "Abandoned without a decision.")
        self.wait_text(page, "Missing: sheets of bob, carol.")
        self.wait_text(page, "abandoned without a decision; missing: sheets of bob, carol")

    def test_nodes_and_links(self):
        size = len(leaves(self.cluster.nodes[0]))
        page = self.visit("nodes")
        self.assertIn("4 of 4", page.locator("[data-outlook]").inner_text())
        self.assertIn(f"{size} entries", unfold(page, "This node").locator("#history").inner_text())
        self.assertIn(self.cluster_id(), unfold(page, "Roster").inner_text())
        self.assertNotIn("Faulty", "".join(page.locator("[data-problem]").all_inner_texts()))
        nodes = page.get_by_role("table", name="Nodes of the roster")
        self.assertEqual(cell(page, nodes, "bob", "Model").inner_text(), "fake-1")
        links = unfold(page, "Links").get_by_role("table")
        version = self.cluster.call("GET", "/v1/nodes")[2]["node"]["version"]
        for name in ("alice", "bob", "carol", "dave"):
            self.assertEqual(cell(page, links, name, "Version").inner_text(), version)
        for name in ("bob", "carol", "dave"):
            trip = cell(page, links, name, "Round trip")
            trip.filter(has_text=re.compile(r"^\d+\.\d ms$")).wait_for()


if __name__ == "__main__":
    unittest.main()
