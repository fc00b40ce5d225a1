"""Temporary and permanent errors of the network and the node: retries and error messages."""

import unittest
from urllib.parse import urlsplit

from browser import PATIENCE_MS
from played import Node, Played, a_council, a_member, a_round, round_id

GIVEN_UP = a_round(1, status="undecided", evidence=[])


class BrokenWay(Played):
    def setUp(self):
        super().setUp()
        self.renew()

    def renew(self):
        """Opens a new context. It cannot use open(), because browsers log failed requests as
        errors."""
        context = self.browser.new_context()
        self.addCleanup(context.close)
        context.set_default_timeout(PATIENCE_MS)
        self.page = context.new_page()
        self.asked = []
        self.page.route("**/v1/**", self.serve)

    def serve(self, route):
        path = urlsplit(route.request.url).path
        if path == f"/v1/rounds/{round_id(1)}":
            route.fulfill(json=GIVEN_UP)
        else:
            Node([a_round(1)], a_council([a_member(0, "alice")])).serve(route)

    def break_off(self, path, times, **answer):
        """The first `times` requests for the path receive `answer`, or a lost connection."""
        def handle(route):
            self.asked.append(route.request)
            if len(self.asked) > times:
                route.fallback()
            elif answer:
                route.fulfill(**answer)
            else:
                route.abort("connectionreset")
        self.page.route(f"**{path}", handle)

    def goto(self, name):
        self.page.goto(f"{self.server.origin}/#/{name}")

    def assert_round_shown(self):
        self.page.get_by_text("Abandoned without a decision.").wait_for()
        self.assertEqual(self.page.get_by_role("alert").count(), 0)

    def test_each_kind_of_file_can_fail_once(self):
        for path in ("theme.js", "style.css", "app.js", "dom.js", "round.js", "timeline.js"):
            with self.subTest(path):
                self.renew()
                self.break_off(f"/dashboard/{path}", 1)
                self.goto(f"rounds/{round_id(1)}")
                self.assert_round_shown()
                self.page.context.close()

    def test_a_failed_request_is_repeated(self):
        self.break_off(f"/v1/rounds/{round_id(1)}", 2)
        self.goto(f"rounds/{round_id(1)}")
        self.assert_round_shown()

    def be_busy(self, times, seconds):
        self.break_off(f"/v1/rounds/{round_id(1)}", times, status=503,
                       headers={"Retry-After": str(seconds)},
                       json={"error": {"message": "the node is busy"}})

    def test_retries_wait_as_long_as_the_node_requests(self):
        self.page.clock.install(time=0)
        self.page.clock.pause_at(1)
        self.page.add_init_script("""const set = window.setTimeout;
          window.waits = [];
          window.setTimeout = (task, time, ...more) => {
            window.waits.push(time);
            return set(task, time, ...more);
          };""")
        self.be_busy(1, 4)
        self.goto(f"rounds/{round_id(1)}")
        self.page.wait_for_function("window.waits.includes(4000)")
        self.page.clock.run_for(3999)
        # Earlier requests have been sent when this one is complete.
        self.page.evaluate("fetch('/dashboard/icon.svg').then(() => 0)")
        self.assertEqual(len(self.asked), 1)
        self.page.clock.run_for(1)
        self.assert_round_shown()
        self.assertEqual(len(self.asked), 2)

    def test_a_long_pause_is_an_error(self):
        self.be_busy(1, 3600)
        self.goto(f"rounds/{round_id(1)}")
        self.page.get_by_role("alert").get_by_text("the node is busy", exact=True).wait_for()

    def test_a_page_works_without_optional_data(self):
        self.break_off("/v1/roster", 1000)
        self.goto(f"rounds/{round_id(1)}")
        self.assert_round_shown()
        self.page.get_by_role("heading", name="Timeline").wait_for()
        self.assertEqual(len(self.asked), 1)

    def test_a_response_of_a_proxy_is_an_error(self):
        self.break_off(f"/v1/rounds/{round_id(1)}", 9, content_type="text/html", body="<p>Log in!")
        self.goto(f"rounds/{round_id(1)}")
        self.page.get_by_role("alert").get_by_text("not from the node").wait_for()
        self.assertEqual(len(self.asked), 1)

    def test_a_rate_limited_request_is_repeated(self):
        self.break_off(f"/v1/rounds/{round_id(1)}", 1, status=429, headers={"Retry-After": "1"},
                       json={"error": {"message": "too many concurrent requests"}})
        self.goto(f"rounds/{round_id(1)}")
        self.assert_round_shown()
        self.assertEqual(len(self.asked), 2)

    def test_a_rejected_request_is_not_repeated(self):
        self.break_off(f"/v1/rounds/{round_id(1)}", 9, status=404,
                       json={"error": {"message": "no such round"}})
        self.goto(f"rounds/{round_id(1)}")
        self.page.get_by_role("alert").get_by_text("no such round").wait_for()
        self.assertEqual(len(self.asked), 1)

    def test_an_unreachable_node_is_an_error_with_a_button(self):
        self.break_off(f"/v1/rounds/{round_id(1)}", 4)
        self.goto(f"rounds/{round_id(1)}")
        self.page.get_by_role("alert").get_by_text("the node does not respond").wait_for()
        self.page.get_by_role("button", name="Try again").click()
        self.assert_round_shown()

    def test_a_missing_file_is_an_error_with_a_button(self):
        for path in ("app.js", "dom.js", "style.css", "round.js"):
            with self.subTest(path):
                self.renew()
                pattern = f"/dashboard/{path}"
                self.break_off(pattern, 1000)
                self.goto(f"rounds/{round_id(1)}")
                self.page.get_by_role("alert").get_by_text("could not be loaded").wait_for()
                self.page.unroute(f"**{pattern}")
                self.page.get_by_role("button", name="again").click()
                self.assert_round_shown()


if __name__ == "__main__":
    unittest.main()
