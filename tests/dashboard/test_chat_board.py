"""The tabs, deletion, trouble and keys of the chat, in a council whose roster names its models."""

import http.client
import json
import pathlib
import tempfile
import unittest

from board_scenes import MODELS, Stage, name_models
from chats import (
    ChatTest,
    answer,
    choose,
    delete,
    menu,
    open_board,
    press,
    price_in,
    question,
    send,
    wait_until_loaded,
)
from chats import edit as edit_question
from fake_model import ANSWER, JUDGE
from pages import FAINT_TEXTS
from programs import program
from releases import edit
from stored_chat import stored_in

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
# The share of red in each background, compared with green.
REDNESS = """(marks) => marks.map((mark) => {
  const canvas = new OffscreenCanvas(1, 1).getContext('2d');
  canvas.fillStyle = getComputedStyle(mark).backgroundColor;
  canvas.fillRect(0, 0, 1, 1);
  const [red, green] = canvas.getImageData(0, 0, 1, 1).data;
  return [parseFloat(mark.textContent), red / green];
})"""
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

    def test_the_objection_and_the_tabs_stand_between_the_line_and_the_answer(self):
        scores = [[19, 18, 18, 1], [17, 17, 17, 2], [16, 15, 17, 2], [6, 7, 6, 20]]
        self.models.play(TRIPS, scores, {(0, 3): "It is 43.", 3: "Divides wrongly."})
        page = self.chat(viewport={"width": 390, "height": 844})
        models = page.locator(".council .member")
        models.first.wait_for()
        self.assertEqual(models.all_inner_texts(), MODELS[:4])
        answer(turn := send(page, "A train covers 92 km at 80 km/h. How long does it take?"))
        parts = "[data-level]", ".strongest", "[role=tablist]", ".said", ".cost"
        tops = [turn.locator(one).evaluate(TOP) for one in parts]
        self.assertEqual(tops, sorted(tops))
        self.assertFalse(models.first.is_visible() or turn.locator(".board").is_visible())
        tabs = turn.get_by_role("tab")
        self.assertEqual(tabs.locator(".member").all_inner_texts(), MODELS[:4])
        standings = [tab.get_attribute("data-standing") for tab in tabs.all()]
        self.assertEqual(standings, ["winner", "same", "same", "other"])
        shown = [score for score, _ in tabs.locator(".mark").evaluate_all(REDNESS)]
        self.assertEqual([round(score) for score in shown], [18, 17, 15, 6])
        self.assertRegex(turn.locator(".strongest").inner_text(), f"{MODELS[3]}.*It is 43")
        self.assertRegex(turn.locator(".other-judges").inner_text(), "19 of 20 overall.*18.*18")
        page.set_viewport_size({"width": 1120, "height": 620})
        page.evaluate("scrollTo(0, 0)")
        page.mouse.move(0, 0)
        page.screenshot(path=self.screenshots() / "chat-light.png")  # for docs/images
        page.set_viewport_size({"width": 390, "height": 844})

        board = open_board(turn)
        self.assertEqual(board.locator("[data-wins] .member").inner_text(), MODELS[0])
        self.assertNotRegex(turn.inner_text(), "alice|bob|carol|dave")
        # A lower score is never greener, also if its judge objects.
        marks = board.locator(".mark:not([data-left-out])")
        redness = [red for _, red in sorted(marks.evaluate_all(REDNESS))]
        self.assertEqual(redness, sorted(redness, reverse=True))
        self.assertTrue(redness[0] > 1 > redness[-1], redness)
        self.assertIn("overall): Divides wrongly.", turn.locator(".board .reason").inner_text())
        self.assertEqual(page.evaluate("document.documentElement.scrollWidth"), 390)
        box = turn.locator(".board .table-box")
        self.assertEqual(box.evaluate("(box) => box.scrollWidth - box.clientWidth"), 0)
        self.assertEqual(page.evaluate(FAINT_TEXTS), [])

        page.route("**/bundle", lambda route: route.fulfill(body=b"no proof"))
        page.reload()
        turn.locator("[data-mark=invalid]").wait_for()
        self.assertEqual(turn.locator(".board, .strongest, [role=tab]").count(), 0)

    def test_a_rejected_answer_has_one_banner_and_all_objections_on_request(self):
        self.models.play([(f"It is {i}.", f"{i}") for i in range(4)], [[4, 5, 3, 6], [1], [1], [1]])
        page = self.chat(viewport={"width": 390, "height": 844})
        answer(turn := send(page, "Why " * 30))
        self.assertEqual(turn.locator(".verdict-line, .confidence, .objection-count").count(), 1)
        self.assertEqual(turn.locator(".strongest .member").inner_text(), MODELS[2])
        turn.locator(".objections summary").press("Enter")
        self.assertEqual(turn.locator(".objections .remark:visible").count(), 3)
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

    def test_the_menu_prices_the_conversation_and_the_typed_question(self):
        page, long = self.chat(), "Read this. " * 4000

        def price_above(minimum):
            script = """(minimum) => document.querySelector('.chosen-model .faint')
              ?.textContent.match(/[\\d.]+/)[0] > minimum"""
            page.wait_for_function(script, arg=minimum)
            return price_in(page.locator(".chosen-model").inner_text())

        answer(send(page, "Why?"))
        short = price_above(0)
        question(page).fill(long)
        promised = price_above(3 * short)
        answer(turn := send(page, long))
        cost = price_in(turn.locator(".cost").inner_text())
        self.assertAlmostEqual(promised, cost, delta=cost / 2)
        page.reload()
        self.assertAlmostEqual(price_above(0), cost, delta=cost / 2)

    def test_each_draft_grows_in_its_column_and_a_retry_replaces_it(self):
        pieces = [(node, *piece) for piece in [(0, "One"), (1, " two")] for node in range(4)]
        pieces += [(1, 0, ""), (1, 0, "Anew"), (1, 1, " now"), (2, 0, ""), (3, 1, " three")]
        events = [
            {"type": "draft", "node": node, "append": bool(more), "text": text, "complete": False}
            for node, more, text in pieces
        ]
        stream = "".join(f"data: {json.dumps(one)}\n\n" for one in events)
        page = self.chat()
        page.route("**/events?*", lambda route: route.fulfill(status=204))
        page.route("**/events?*", lambda route: route.fulfill(body=stream), times=1)
        self.hold_answers()
        turn = send(page, "Count.")
        drafts = turn.locator(".other-text:visible")
        for text in "Anew now", "One two three":
            drafts.locator("p", has_text=text).wait_for()
        self.assertEqual(drafts.all_inner_texts(), ["One two", "Anew now", "One two three"])
        self.assertEqual(len({one.evaluate(TOP) for one in drafts.all()}), 1)
        self.assertEqual(turn.get_by_role("button", name="Continue from").count(), 0)
        self.models.release()
        answer(turn)

    def stopped(self, page, text):
        self.hold_answers()
        turn = send(page, text)
        turn.locator(".other-answer").first.wait_for()
        with page.expect_response("**/cancel"):
            press(page, "Stop")
        self.models.release()
        return turn

    def test_delete_removes_exactly_the_rounds_that_the_conversation_has_asked(self):
        self.ask("copied", "Of another program")
        self.known = self.round_ids()
        page = self.visit("copied", failing_requests=True)
        press(page, "Continue in the chat")
        page.locator(".turn .said").wait_for()
        # The edit drops the stopped turn, and the second one keeps a version.
        edit_question(turn := self.stopped(page, "A secret"), "No secret")
        answer(turn)
        edit_question(turn, "Other words")
        answer(turn)
        press(turn, "Ask again")
        answer(page.locator(".turn").nth(2))
        self.hold_answers()
        send(page, "Still running").locator(".other-answer").first.wait_for()
        asked = self.round_ids() - self.known
        self.assertEqual(len(asked), 5)

        # A reload interrupts the first attempt, so its rounds are absent in the second one.
        other_tab, last = page.context.new_page(), stored_in(page)["conversations"][0]["turns"][-1]
        other_tab.goto(f"{self.server.origin}/#/chat")
        path = f"**/v1/rounds/{last['rounds'][0]}"
        other_tab.route(path, lambda route: None)
        with other_tab.expect_request(path):
            delete(other_tab)
        page.locator(".turn[data-state=stopped]").wait_for()
        other_tab.close()
        page.reload()
        deleted = delete(page)
        page.wait_for_url("**/#/chat")
        self.assertEqual(sorted(deleted), sorted(asked))
        self.assertEqual(self.round_ids(), self.known)
        self.assertEqual(stored_in(page), {"conversations": [], "titles": []})

    def test_removing_the_only_turn_deletes_its_round(self):
        turn = self.stopped(page := self.chat(failing_requests=True), "A secret")
        page.once("dialog", lambda dialog: dialog.accept())
        # A proxy's 404 does not show that the round is absent.
        page.route(
            lambda url: url.split("/")[-2] == "rounds",
            lambda route: (
                route.fulfill(status=404) if route.request.method == "DELETE" else route.fallback()
            ),
        )
        press(turn, "Remove")
        again = page.locator(".deletions [name=again]")
        again.wait_for()
        self.assertEqual(self.new_rounds(), 1)
        page.unroute_all()
        again.click()
        page.wait_for_url("**/#/chat")
        self.assertEqual((self.new_rounds(), stored_in(page)["titles"]), (0, []))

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

    def test_a_dead_judge_is_offline_and_named_and_prevents_a_deletion(self):
        self.cluster.nodes[3].kill()
        self.addCleanup(self.cluster.start, self.cluster.nodes[3:])
        self.models.hold(1, JUDGE)
        turn = send(page := self.chat(failing_requests=True), "Why?")
        turn.locator("[data-state=scoring]").first.wait_for()
        self.assertIn(MODELS[3], turn.locator("[data-state=offline]").inner_text())
        self.models.release()
        answer(turn)
        self.assertEqual(turn.locator(".verdict-line").inner_text().count(MODELS[3]), 1)
        self.assertEqual(turn.locator(".absence").count(), 0)
        self.assertEqual(open_board(turn).locator(".absent .member").inner_text(), MODELS[3])

        delete(page)
        self.assertIn("dave", page.locator(".deletions [role=alert]").inner_text())
        self.assertEqual(len(stored_in(page)["titles"]), 1)
        page.locator(".deletions [name=browser]").click()
        page.wait_for_url("**/#/chat")
        self.assertEqual((self.new_rounds(), stored_in(page)["titles"]), (1, []))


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
