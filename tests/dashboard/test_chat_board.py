"""The board, the trouble and the keys of the chat, in a council whose roster names its models."""

import http.client
import pathlib
import tempfile
import unittest

from board_scenes import MODELS, Stage, name_models
from chats import ChatTest, answer, choose, menu, press, price_in, question, send, wait_until_loaded
from fake_model import ANSWER, JUDGE
from pages import FAINT_TEXTS
from programs import program
from releases import edit

TOP = "(element) => element.getBoundingClientRect().top"
TRIPS = [
    ("92 / 80 = 1.15 hours, which is **69 minutes**.", "69 minutes"),
    ("Sixty-nine minutes.", "69 minutes"),
    ("One hour and nine.", "69 minutes"),
    ("Only 43 minutes.", "43 minutes"),
]
# The page's files, and the bytes of each body that the network has delivered.
TRANSFERS = """() => [...performance.getEntriesByType('navigation'),
  ...performance.getEntriesByType('resource')].filter(({ name }) => !name.includes('/v1/'))
  .map(({ name, transferSize }) => [name, Math.max(0, transferSize - 300)])"""
STALLED_PARSER = "window.Worker = class { postMessage() {} };"


class RateLimited(Stage):
    """With `wait`, each reply asks to wait so many seconds."""

    wait = None

    def _reply(self, handler, status, body):
        if self.wait:
            end_headers = handler.end_headers
            handler.end_headers = lambda: (handler.send_header("Retry-After", "20"), end_headers())
        super()._reply(handler, status, body)


class Board(ChatTest):
    rule = "geometric_median"
    council = {"n": 4}
    deadlines = {"soft": "1m", "hard": "15m", "absent_after": "1s"}

    @classmethod
    def make_models(cls):
        return Stage()

    @classmethod
    def prepare(cls):
        super().prepare()
        name_models(cls.cluster)

    def test_the_board_and_the_objection_follow_the_line_and_the_answer(self):
        scores = [[19, 18, 18, 1], [17, 17, 17, 2], [16, 15, 17, 2], [6, 7, 6, 20]]
        self.models.play(TRIPS, scores, {(0, 3): "It is 43.", 3: "Divides wrongly."})
        page = self.chat(viewport={"width": 390, "height": 844})
        answer(turn := send(page, "A train covers 92 km at 80 km/h. How long does it take?"))
        parts = "[data-level]", ".said", ".board", ".objections", ".cost"
        tops = [turn.locator(one).evaluate(TOP) for one in parts]
        self.assertEqual(tops, sorted(tops))
        self.assertEqual(turn.locator("[data-wins] .member").inner_text(), MODELS[0])
        self.assertNotRegex(turn.inner_text(), "alice|bob|carol|dave")
        objections = turn.locator(".objections").inner_text()
        self.assertRegex(objections, rf"(?s){MODELS[0]}'s .*It is 43.*19 of 20 overall.*18.*18")
        self.assertIn("overall): Divides wrongly.", turn.locator(".board .reason").inner_text())
        self.assertEqual(page.evaluate("document.documentElement.scrollWidth"), 390)
        box = turn.locator(".board .table-box")
        self.assertEqual(box.evaluate("(box) => box.scrollWidth - box.clientWidth"), 0)
        self.assertEqual(page.evaluate(FAINT_TEXTS), [])
        page.set_viewport_size({"width": 1120, "height": 990})
        page.evaluate("scrollTo(0, 0)")
        page.screenshot(path=self.screenshots() / "chat-light.png")  # for docs/images

        page.route("**/bundle", lambda route: route.fulfill(body=b"no proof"))
        page.reload()
        turn.locator("[data-mark=invalid]").wait_for()
        self.assertEqual(turn.locator(".board").count(), 0)

    def test_a_rejected_answer_has_one_banner_and_all_objections_on_request(self):
        self.models.play([(f"It is {i}.", f"{i}") for i in range(4)], [[3, 4, 5, 6], [1], [1], [1]])
        page = self.chat(viewport={"width": 390, "height": 844})
        answer(turn := send(page, "Why " * 30))
        self.assertEqual(turn.locator(".verdict-line, .confidence, .objection-count").count(), 1)
        turn.locator(".objections summary").press("Enter")
        self.assertEqual(turn.locator(".objections .remark:visible").count(), 4)
        self.assertEqual(page.evaluate(FAINT_TEXTS), [])
        # Requests for a check or a repair quote a question as its title does.
        self.assertEqual(page.locator("li a", has_text="Why Why").text_content().count("…"), 1)

    def test_plain_text_stopping_and_a_new_chat_by_keyboard(self):
        page = self.chat(script=STALLED_PARSER, failing_requests=True)
        choose(page, "bob")
        self.models.play([("One **two** three four", "")], [[18]])
        self.models.pause_stream(1, 3)
        for stop in lambda: press(page, "Stop"), lambda: question(page).press("Escape"):
            turn = send(page, "Count.")
            turn.get_by_text("One **two**").wait_for()
            stop()
            turn.locator("[data-continues]").wait_for()
            self.assertEqual(page.locator("textarea:focus").count(), 1)
        page.keyboard.press("Control+Shift+O")
        page.locator(".thread.empty textarea:focus").wait_for()

    def test_the_rest_of_the_budget_appears_from_four_fifths_on(self):
        page = self.chat(failing_requests=True)
        usage = self.cluster.call("GET", "/v1/usage")[2]
        usage["limits"]["max_cost_usd_per_day"] = 5
        page.route("**/v1/usage", lambda route: route.fulfill(json=usage))
        usage["today"]["cost_usd"] = 4
        page.reload()
        self.assertIn("$1.00", page.locator(".budget p").inner_text())
        usage["today"]["cost_usd"] = 3.9
        choose(page, "alice")
        answer(send(page, "Why?"))
        page.locator(".budget p").wait_for(state="detached")

    def test_the_menu_prices_answers_of_one_length(self):
        page = self.chat()
        for name, text in ("alice", "Yes."), ("bob", "Well, yes. " * 200):
            self.models.play([(text, "yes")], [[18]])
            for _ in range(3):
                self.cluster.chat(model=f"decent:{name}")
        page.reload()
        solos = menu(page).locator("option:is([value=alice], [value=bob])", has_text="$")
        solos.nth(1).wait_for(state="attached")
        cheap, dear = sorted(map(price_in, solos.all_inner_texts()))
        self.assertLess(dear, 1.5 * cheap)
        estimates = self.cluster.call("GET", "/v1/estimates?question_bytes=200")[2]
        estimates["includes_thinking"] = False
        page.route("**/v1/estimates*", lambda route: route.fulfill(json=estimates))
        page.reload()
        solos.filter(has_text="without thinking").nth(1).wait_for(state="attached")

    def test_the_browser_keeps_the_page_s_files_and_no_reply_of_the_api(self):
        page = self.chat()
        self.assertGreater(sum(size for _, size in page.evaluate(TRANSFERS)), 100_000)
        page.goto("about:blank")
        page.goto(f"{self.server.origin}/#/chat")
        wait_until_loaded(page)
        transfers = page.evaluate(TRANSFERS)
        self.assertGreater(len(transfers), 20)
        self.assertEqual([name for name, size in transfers if size > 0], [])

        def get(path, tag):
            return self.cluster.call("GET", path, If_None_Match=tag)

        _, headers, _ = get("/dashboard/app.js", '"of an earlier release"')
        self.assertEqual(headers["Cache-Control"], "no-cache")
        for path, tag, status in [
            ("/dashboard/app.js", f'"a", W/{headers["ETag"]}', http.client.NOT_MODIFIED),
            ("/dashboard/dom.js", headers["ETag"], http.client.OK),
            ("/v1/nodes", "*", http.client.OK),
        ]:
            self.assertEqual(get(path, tag)[0], status, path)
        self.assertEqual(get("/v1/nodes", "*")[1]["Cache-Control"], "no-store")

    def test_a_dead_judge_is_offline_and_then_named(self):
        self.cluster.nodes[3].kill()
        self.addCleanup(self.cluster.start, self.cluster.nodes[3:])
        self.models.hold(1, JUDGE)
        turn = send(self.chat(), "Why?")
        turn.locator("[data-state=scoring]").first.wait_for()
        self.assertIn(MODELS[3], turn.locator("[data-state=offline]").inner_text())
        self.models.release()
        answer(turn)
        self.assertEqual(turn.locator(".verdict-line").inner_text().count(MODELS[3]), 1)
        self.assertEqual(turn.locator(".absence").count(), 0)
        self.assertEqual(turn.locator(".board .absent .member").inner_text(), MODELS[3])


class Trouble(ChatTest):
    """Each test asks another member, whose model can stay unusable."""

    council = {"n": 4}
    deadlines = Board.deadlines

    @classmethod
    def make_models(cls):
        return RateLimited()

    @classmethod
    def prepare(cls):
        super().prepare()
        for node in cls.cluster.nodes:
            node.configure(spending={"max_cost_usd_per_day": "5"})

    def status(self):
        return self.cluster.call("GET", "/v1/nodes")[2]

    def solo(self, name):
        page = self.chat(failing_requests=True)
        choose(page, name)
        return page

    def test_a_rate_limit_has_its_wait_and_the_provider_s_words_on_request(self):
        self.models.fail(3, ANSWER, "Limit of <b>tokens</b> per minute.", status=429)
        self.models.wait = 20
        self.addCleanup(setattr, self.models, "wait", None)
        page = self.solo("dave")
        # The second question begins during the pause.
        for stage in "retrying", "waiting":
            turn = send(page, "Why?")
            error = turn.locator(".member-error", has_text="20s")
            self.assertNotIn("per minute", error.inner_text())
            error.locator("summary").click()
            self.assertIn("<b>tokens</b> per minute", error.inner_text())
            turn.locator(f"[data-stage={stage}]").wait_for()
            while not self.status()["node"]["members"][3]["answer_error"]:
                page.wait_for_timeout(100)
            press(page, "Stop")
            turn.locator("[data-continues]").wait_for()

    def test_a_stopped_solo_has_the_sum_that_the_budget_counts(self):
        self.models.pause_stream(0, 1)
        self.models.play([("One two three", "")], [[18]])
        turn = send(self.solo("alice"), "Count.")
        turn.locator(".said", has_text="One").wait_for()
        press(turn.page, "Stop")
        hint = turn.locator("[data-continues=false]", has_text="budget").inner_text()
        (row,) = self.cluster.call("GET", "/v1/usage")[2]["members"]
        shown = price_in(hint)
        self.assertAlmostEqual(shown, row["estimated"]["cost_usd"], delta=0.005)
        self.assertGreater(shown, 0.05)

    def test_a_hosted_provider_is_no_server_that_the_user_can_start(self):
        self.models.fail(1, ANSWER)
        page, status = self.solo("bob"), self.status()
        status["node"]["members"][1]["answer_cause"] = "unreachable"
        page.route("**/v1/nodes", lambda route: route.fulfill(json=status))
        self.assertIn("start the model", send(page, "Why?").get_by_role("alert").inner_text())
        status["data"][1]["answer_provider"] = "anthropic"
        advice = send(page, "Why?").get_by_role("alert").inner_text()
        self.assertEqual(("Anthropic" in advice, "start the" in advice), (True, False))

    def test_without_enough_nodes_the_advice_is_to_start_them(self):
        page, stopped = self.solo("alice"), self.cluster.nodes[1:3]
        self.addCleanup(self.cluster.start, stopped)
        for node in stopped:
            node.kill()
        while sum(one["up"] for one in self.status()["data"]) > 2:
            page.wait_for_timeout(100)
        self.assertIn("decentctl up", send(page, "Why?").get_by_role("alert").inner_text())

    def test_a_solo_has_no_winner_on_its_page(self):
        answer(turn := send(page := self.solo("carol"), "Why?"))
        page.goto(self.server.origin + "/" + turn.locator(".summary a").get_attribute("href"))
        page.locator(".answer [data-judged=false]").wait_for()
        shown = " ".join(page.locator(".answer, .facts").all_inner_texts())
        self.assertNotRegex(shown, "(?i)winner|same result")
        page.screenshot(path=self.screenshots() / "round-solo.png")


class WithoutBudget(ChatTest):
    @classmethod
    def prepare(cls):
        super().prepare()
        for node in cls.cluster.nodes:
            node.configure(spending={"max_cost_usd_per_day": "0.0001"})
            # Each refusal then names another sum.
            edit(node.directory / "node.yaml", "completion: 8", f"completion: {8 + 4 * node.index}")

    def test_a_spent_budget_is_named_once(self):
        turn = send(self.chat(failing_requests=True), "Why?")
        error = turn.get_by_role("alert").inner_text()
        self.assertRegex(error, "alice, bob.*raise")
        self.assertEqual(turn.inner_text().count("max_cost_usd_per_day"), 1, error)

    def test_the_first_load_after_an_upgrade_fetches_only_the_changed_file(self):
        page, alice = self.chat(), self.cluster.nodes[0]
        page.goto("about:blank")
        newer = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "decentd"
        present = pathlib.Path(program("decentd")).read_bytes()
        newer.write_bytes(present.replace(b"'Ctrl+Shift+O'", b"'New release!'"))
        newer.chmod(0o700)
        alice.stop()
        alice.daemon = str(newer)
        self.cluster.start([alice])
        page.goto(f"{self.server.origin}/#/chat")
        wait_until_loaded(page)
        self.assertEqual(page.locator(".new-chat kbd").text_content(), "New release!")
        fetched = [name for name, size in page.evaluate(TRANSFERS) if size > 0]
        self.assertEqual(fetched, [f"{self.server.origin}/dashboard/chat/list.js"])


if __name__ == "__main__":
    unittest.main()
