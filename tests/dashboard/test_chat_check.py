"""A chat with one member, whose answers the council checks on demand."""

import random
import unittest

from chats import (
    ASKING,
    ChatTest,
    answer,
    choose,
    edit,
    in_options,
    mark,
    menu,
    outcome,
    posted,
    press,
    price_in,
    send,
)
from fake_model import ANSWER, text_of
from http_cluster import CHAT, question
from pages import FAINT_TEXTS, HOSTILE
from stored_chat import stored_in

WRONG = "## The dose\n\nTake **0.5 mg** a day.\n\n" + "- The table has more on this point.\n" * 20
RIGHT = "## The dose\n\nThe leaflet gives **5 mg** a day."
FINDINGS = """async (id) => {
  const [{ isCheckFindings }, { getExplanation }] = await Promise.all(
    ['proof/check_words', 'api'].map((one) => import(`/dashboard/${one}.js`)));
  const { markdown } = (await getExplanation(id)).check;
  return [markdown, await isCheckFindings(markdown)];
}"""

LONG = "".join(f"Paragraph {i} says **0.5 mg** a day.\n\n" for i in range(40)).strip()
TOP = "(element) => element.getBoundingClientRect().top"
IS_WHOLE = """(element) => element.scrollWidth <= element.clientWidth &&
  element.getBoundingClientRect().right <= element.parentElement.getBoundingClientRect().right"""
# emit(event) takes the place of the node's events.
SCRIPTED_EVENTS = """const { fetch } = window;
window.fetch = async (path, options) => (!path.includes('/events') ? fetch(path, options)
  : new Response(new ReadableStream({ start(stream) {
    window.emit = (event) => stream.enqueue(new TextEncoder().encode(
      `data: ${JSON.stringify({ type: 'draft', text: '', ...event })}\\n\\n`));
  } })));"""
WITHOUT_POPOVERS = "delete HTMLElement.prototype.togglePopover;"  # as in Safari 16
# Random questions, Stops, checks and removals. Returns the first fault, or null.
RANDOM_CONVERSATIONS = """async () => {
  const [{ choiceAfter, followsAfter }, { checkOf }, { messagesOf }, versions] = await Promise.all(
    ['receivers', 'checks', 'request', 'versions']
      .map((one) => import(`/dashboard/chat/${one}.js`)));
  let seed = 119;
  const random = (n) => (seed = seed * 48271 % 2147483647) % n;
  const all = [...'abcd'].map((name) => ({ name, model: null }));
  const keysOf = (turns) => versions.allTurns(turns).map(({ key }) => key).sort().join();
  for (let run = 0; run < 300; ++run) {
    let turns = [], present = all.slice(0, 2);
    const next = () => choiceAfter(turns) ?? followsAfter(turns)?.receivers ?? present;
    for (let step = 0; step < 12; ++step) {
      if (random(5) === 0) present = all.slice(0, present.length + 1);
      const key = `<${step}>`, before = next(), index = random(turns.length || 1);
      const base = { key, text: key, files: [], options: {}, rounds: [], model: 'decent' };
      const answered = { state: 'answered', answer: { text: key, calls: [] } };
      const action = turns.length === 0 ? 0 : random(5), old = turns[index];
      if (action === 1) {
        const members = random(2) ? null : present.slice(random(present.length));
        const receivers = members ? undefined : present, isChosen = choiceAfter(turns) !== null;
        const kept = random(3) ? '' : undefined;  // "Ask again" keeps nothing
        const stop = { state: 'stopped', cancelled: true, kept, follows: followsAfter(turns) };
        if (before.length === 0) continue;  // the user chooses others
        turns.push({ ...base, ...stop, members, receivers });
        if (next().some((one) => !before.includes(one))) return `a Stop widens: ${run} ${step}`;
        if (isChosen && kept === undefined && next().length !== before.length)
          return `a Stop that is left out narrows: ${run} ${step}`;
      } else if (action === 2 && old.answer && !old.checks) {
        turns.push({ ...base, ...checkOf(old, turns, all), ...answered, receivers: all });
        if (next().some((one) => !before.includes(one))) return `a check widens: ${run} ${step}`;
        const sent = messagesOf(turns).slice(0, -1).map(({ content }) => content).join();
        if (!sent.endsWith(old.key) || turns.slice(index + 1).some((one) => sent.includes(one.key)))
          return `a check has other turns: ${run} ${step}`;
      } else if (action === 3 && old.state === 'stopped') {
        const others = keysOf(turns).split(',').filter((one) => one !== old.key).join();
        const earlier = turns.slice(0, index).map((one) => one.key);
        const isWholeCheck = (one) => earlier.includes(one.checks) && !one.lacksTurn;
        const { length } = turns.filter(isWholeCheck);
        turns = versions.withoutTurn(turns, index);
        if (turns.filter(isWholeCheck).length < length) return `a check is marked: ${run} ${step}`;
        if (keysOf(turns) !== others) return `a removal loses turns: ${run} ${step}`;
      } else {
        const members = random(2) ? null : [present[random(present.length)]];
        const turn = { ...base, ...answered, members, receivers: members ? undefined : present };
        turns = action === 4 ? versions.withVersion(turns, index, turn) : [...turns, turn];
      }
    }
  }
  return null;
}"""


class Check(ChatTest):
    def with_bob(self, **options):
        """A new chat with the second member, whose answer is wrong."""
        self.models.say((RIGHT, "5 mg", 19), (WRONG, "0.5 mg", 4), (RIGHT, "5 mg", 19))
        self.models.claim = lambda text: "0.5 mg" if "0.5" in text else "5 mg"
        self.models.merit = lambda text: 4 if "0.5" in text else 19
        self.models.remarks = {4: "Says 0.5 mg, which is a tenth of the dose in the leaflet."}
        page = self.chat(**options)
        choose(page, "bob")
        return page

    def asked(self):
        """The member of each call since the last use."""
        nodes = [node for node, _ in self.models.requests]
        self.models.requests.clear()
        return nodes

    def check(self, turn, consent=False):
        check = turn.page.locator(".turn").nth(turn.page.locator(".turn").count())
        press(turn, "Check with the council")
        if consent:
            press(turn, "Send and check")
        check.wait_for()
        return check

    def test_two_turns_a_check_and_a_repair(self):
        page = self.with_bob(viewport={"width": 1440, "height": 900})
        self.asked()
        for number in range(2):
            answer(turn := send(page, f"Question {number}"))
        self.assertEqual(self.asked(), [1] * 2)
        press(turn, "Check with the council")
        self.assertRegex(turn.locator("[data-consent]").inner_text(), r"alice, carol too")
        self.assertRegex(turn.locator(".price").inner_text(), r"\$0\.\d")
        self.photograph(page, "consent")
        press(turn, "Cancel")
        self.assertEqual(
            (self.asked(), self.new_rounds(), page.locator(".turn").count()), ([], 2, 2)
        )

        check = self.check(turn, consent=True)
        self.assertEqual(outcome(check), "contradicted")
        self.assertEqual(set(self.asked()), {0, 1, 2})
        self.assertIn("0.5 mg", answer(turn))
        self.assertEqual(check.locator(".opinions li", has_text="a tenth").count(), 3)
        self.assertEqual(check.locator(".other-results q").inner_text(), "5 mg")
        self.assertRegex(check.locator(".cost").inner_text(), r"\$0\.\d")
        check.locator(".best-answer > summary").click()
        check.locator(".best-answer strong", has_text="5 mg").wait_for()
        self.photograph(page, "findings")

        page.evaluate("sessionStorage.clear()")
        page.reload()
        self.assertEqual(outcome(check), "contradicted")
        self.models.first = lambda _: RIGHT
        answer(turn := send(page, "Fix that"))
        self.assertEqual(self.asked(), [1])
        *_, given, _, findings, _ = (text for _, text in self.models.heard())
        self.assertEqual(given, WRONG)
        self.assertIn("a tenth", findings)
        self.assertEqual(outcome(self.check(turn)), "confirmed")
        self.assertNotIn("a tenth", str(self.models.heard()))
        self.photograph(page, "repaired")

        with page.expect_download() as download:
            page.locator(".stored li").get_by_role("button", name="Export").click()
        self.assertIn(findings, download.value.path().read_text())
        page = page.context.new_page()
        page.goto(f"{self.server.origin}/#/chat")
        self.asked()
        answer(turn := send(page, "A new conversation"))
        press(turn, "Check with the council")
        turn.locator("[data-consent]").wait_for()
        self.assertEqual(self.asked(), [1])

    def texts_heard(self):
        return [text for _, text in self.models.heard()]

    def stop(self, page, turn):
        with page.expect_response("**/cancel"):
            press(page, "Stop")
        turn.locator("[data-continues]").wait_for()
        self.models.release()

    def test_a_new_user_stops_corrects_checks_the_first_answer_and_has_it_fixed(self):
        page = self.with_bob(viewport={"width": 1440, "height": 900}, failing_requests=True)
        choose(page, "carol")
        choose(page, "bob")
        self.models.pause_stream(1, 12)
        stopped = send(page, "Tell me all about the dose.")
        stopped.locator(".said li").wait_for()
        self.stop(page, stopped)
        shown = stopped.locator(".said").inner_text()
        self.photograph(page, "stopped")
        self.assertEqual(stopped.get_by_role("button", name="Check").count(), 0)

        self.models.first = lambda node: "Take **0.5 mg** a day." if node == 1 else RIGHT
        self.asked()
        answer(first := send(page, "No, make it shorter."))
        asked, kept, _ = self.texts_heard()
        self.assertEqual(asked, "Tell me all about the dose.")
        self.assertTrue(WRONG.startswith(kept) and "0.5 mg" in kept and len(kept) < 99, kept)
        self.assertEqual(first.locator(".seal:visible, .agreement, .members").count(), 0)
        self.assertRegex(first.locator(".under").inner_text(), r"(?s)model-b.*\$0\.\d.*unchecked")
        for text, reply in ("With food?", "Yes, with a meal."), ("For how long?", "For a week."):
            self.models.answer_to = lambda *_, text=reply: {"role": "assistant", "content": text}
            answer(send(page, text))
            del self.models.answer_to
        self.assertEqual(self.asked(), [1] * 3)

        check = self.check(first, consent=True)
        self.assertEqual(outcome(check), "contradicted")
        self.assertNotIn("With food?", str(self.models.last_bodies[0, ANSWER]))
        self.assertIn("make it shorter", check.locator(".asked").inner_text())
        self.assertEqual(first.get_by_role("button", name="Check with").count(), 0)
        places = [check.locator(one).evaluate(TOP) for one in (".offered", ".opinions")]
        self.assertLess(*places)
        page.set_viewport_size({"width": 1080, "height": 1300})
        first.evaluate("(element) => element.scrollIntoView()")
        page.screenshot(path=self.screenshots() / "chat-check.png")  # for docs/images
        self.asked()
        self.models.first = lambda _: RIGHT
        press(check, "Let this model fix it")
        answer(page.locator(".turn").nth(5))
        self.assertEqual((self.asked(), len(self.texts_heard())), ([1], 11))
        self.assertIn("make it shorter", self.texts_heard()[-1])
        prices = menu(page).locator("option").all_inner_texts()
        council, *solos = map(price_in, prices)
        self.assertTrue(len(solos) == 3 and 0 < sum(solos) < council, prices)

        press(check, "Use this answer")
        page.locator(".turn").nth(6).locator(".said strong", has_text="5 mg").wait_for()
        self.assertIn("model-", page.locator(".turn").nth(6).locator(".asked").inner_text())
        page.reload()
        self.assertEqual((answer(first), self.asked()), ("Take 0.5 mg a day.", []))
        self.assertEqual(first.locator(".verdict .badge").inner_text(), "contradicted")
        self.assertEqual(stopped.locator(".said").inner_text(), shown)
        banner = first.locator(".check-warning .notice")
        self.assertLess(banner.evaluate(TOP), first.locator(".said").evaluate(TOP))
        self.assertEqual(page.locator(".check-warning .notice").count(), 1)
        self.photograph(page, "verdict", first)
        answer(send(page, "Thanks"))
        self.assertEqual((self.asked(), self.texts_heard()[-2]), ([1], RIGHT))

    def test_the_end_of_a_solo_moves_neither_the_reader_nor_the_text(self):
        page = self.with_bob(viewport={"width": 390, "height": 844})
        self.models.agree(LONG)
        self.models.pause_stream(1, 7 * 38)
        in_options(page, page.get_by_label("Reasoning effort")).select_option("low")
        bodies, turn = posted(page), send(page, "Which dose?")
        turn.locator("p", has_text="Paragraph 36 ").wait_for()
        self.assertGreater(turn.locator(".said").bounding_box()["height"], 1000)
        paragraph = turn.locator("p", has_text="Paragraph 20 ").element_handle()
        page.evaluate("scrollTo(0, 1e6)")
        top = paragraph.evaluate(TOP)
        paragraph.evaluate("(element) => getSelection().selectAllChildren(element)")
        self.models.release()
        turn.locator("[data-mark=valid]").wait_for(state="attached")
        turn.get_by_text("Paragraph 39 ").wait_for()
        page.evaluate("new Promise(requestAnimationFrame)")
        self.assertEqual(paragraph.evaluate(TOP), top)
        self.assertIn("Paragraph 20", page.evaluate("String(getSelection())"))
        self.assertEqual(turn.locator("[data-hint=repeated]:visible").count(), 0)
        self.assertEqual(bodies[0]["reasoning_effort"], "low")

    def test_thoughts_errors_and_a_repeated_reply(self):
        page = self.with_bob(script=WITHOUT_POPOVERS + SCRIPTED_EVENTS, failing_requests=True)
        self.models.hold(1, ANSWER)
        turn = send(page, "Which dose?")
        page.wait_for_function("() => window.emit")
        note, said = turn.locator("[data-hint=repeated]"), turn.locator(".said")

        def emit(stage, **event):
            page.evaluate("(event) => emit(event)", event)
            turn.locator(f"[data-stage={stage}]").wait_for()

        emit("thinking", thoughts=f"Hmm {HOSTILE}")
        turn.locator(".stage .faint:not(:empty)").wait_for()
        self.assertFalse(turn.get_by_text("Hmm").is_visible())
        turn.get_by_text("Thoughts").click()
        self.assertIn("<script>", turn.get_by_text("Hmm").inner_text())
        emit("writing", append=True, text="Cut")
        emit("writing", text="Cut here")  # a new connection
        said.get_by_text("Cut here").wait_for()
        self.assertFalse(note.is_visible())
        emit("retrying", error="HTTP <b>529</b>")
        emit("thinking", append=True, thoughts="Hmm")
        self.assertEqual((said.inner_text(), note.is_visible()), ("Cut here", False))
        emit("writing", append=True, text="Anew", continues_if_stopped=True)
        said.get_by_text("Anew", exact=True).wait_for()
        self.assertIn("<b>529</b>", note.inner_text())
        self.assertEqual(turn.locator(".member-error").text_content(), "")
        self.stop(page, turn)
        turn.locator("[data-continues=true]").wait_for()
        answer(send(page, "Go on"))
        self.assertEqual(self.texts_heard(), ["Which dose?", "Anew", "Go on"])
        self.assertNotIn("Hmm", str(stored_in(page)))
        self.models.fail(1, ANSWER, "no such model")
        error = send(page, "And?").get_by_role("alert").inner_text()
        self.assertRegex(error, "^Error: bob .*no such model")

    def test_a_stopped_secret_reaches_no_further_member_and_can_be_removed(self):
        page = self.with_bob(failing_requests=True)
        page.on("dialog", lambda dialog: dialog.accept())
        prices = {"data": [{"cost_usd": 1}], "solos": [{"agent": "bob", "cost_usd": 0.1}]}
        page.route("**/v1/estimates?*", lambda route: route.fulfill(json=prices))
        self.models.hold(1, ANSWER)
        self.stop(page, turn := send(page, "First secret"))
        edit(turn, "Which dose?")
        answer(turn)
        choose(page, None)
        self.hold_answers()
        priced = menu(page).locator("option", has_text="$")
        priced.nth(1).wait_for(state="attached")
        stopped = send(page, "Second secret", "decent-merge")
        stopped.locator(".other-answer footer .badge").wait_for()
        self.assertEqual([one.get_attribute("value") for one in priced.all()], ["bob"])
        self.stop(page, stopped)
        self.asked()
        bodies = posted(page)
        answer(later := send(page, "Forget it"))
        self.assertEqual((bodies[0]["model"], priced.count()), ("decent", 2))
        self.assertEqual((self.asked(), self.texts_heard()[2]), ([1], "Second secret"))
        self.assertNotIn("5 mg", self.texts_heard()[3])
        outcome(self.check(later, consent=True))
        press(stopped, "Remove")
        page.locator(".turn").nth(3).wait_for(state="detached")
        check = page.locator(".turn").last
        self.assertEqual((mark(check), check.locator(".offered").count()), ("unchecked", 1))
        self.assertNotIn("secret", str(stored_in(page)))
        answer(send(page, "Thanks"))
        self.assertEqual(self.texts_heard()[:4:2], ["Which dose?", "Forget it"])
        self.assertNotIn("secret", str(self.texts_heard()))
        self.assertIsNone(page.evaluate(RANDOM_CONVERSATIONS))

    def photograph(self, page, name, turn=None):
        for width in 390, 1440:
            page.set_viewport_size({"width": width, "height": 900})
            page.evaluate("scrollTo(0, 1e6)")
            if turn:
                turn.evaluate("(element) => element.scrollIntoView()")
            self.assertEqual(page.evaluate("document.documentElement.scrollWidth"), width)
            page.screenshot(path=self.screenshots() / f"check-{name}-{width}.png")
        self.assertEqual(page.evaluate(FAINT_TEXTS), [])

    def test_a_check_that_stops_fails_or_is_reloaded(self):
        page = self.with_bob(failing_requests=True)
        answer(first := send(page, "Which dose?"))
        answer(send(page, "Thanks"))
        self.hold_answers()
        check = self.check(first, consent=True)
        check.locator(".other-answer footer .badge").wait_for()
        self.assertEqual(check.get_by_role("button", name="Continue from").count(), 0)
        press(page, "Stop")
        check.get_by_role("button", name="Ask again").wait_for()
        self.models.release()

        for node in range(3):
            self.models.fail(node, ANSWER)
        press(check, "Ask again")
        check.get_by_role("button", name="Try again").wait_for()
        self.models.recover()
        self.hold_answers()
        press(check, "Try again")
        check.locator(".other-answer footer .badge").wait_for()
        page.reload()
        self.models.release()
        self.assertEqual(outcome(check), "contradicted")
        self.assertEqual(self.new_rounds(), 5)
        self.assertEqual(page.locator(".turn").count(), 3)
        self.assertEqual(first.locator(".verdict .badge").inner_text(), "contradicted")

    def test_the_proof_must_be_a_check_of_this_text(self):
        page = self.with_bob()
        answer(turn := send(page, "Which dose?"))
        bodies, check = posted(page), None
        for place in 0, 1, None:

            def alter(route, _, place=place):
                body = route.request.post_data_json
                if place is None:
                    body["members"] = ["alice", "bob"]
                else:
                    body["messages"][place]["content"] += "!"
                route.continue_(post_data=body)

            page.route(ASKING, alter, times=1)
            with page.expect_request(ASKING):
                if check:
                    press(check, "Try again")
                else:
                    check = self.check(turn, consent=True)
            check.locator(".error", has_text="The council").wait_for()
            self.assertEqual(check.locator(".check").count(), 0)
        answer(send(page, "And?"))
        self.assertEqual(
            [text_of(one) for one in bodies[-1]["messages"]], ["Which dose?", WRONG, "And?"]
        )

    def test_the_round_of_a_check_and_its_conversation(self):
        page = self.with_bob()
        answer(turn := send(page, "Which dose, once more?"))
        outcome(self.check(turn, consent=True))
        page.goto(f"{self.server.origin}/#/rounds")
        row = page.get_by_role("row").filter(has=page.locator("[data-outcome=contradicted]")).first
        self.assertNotRegex(row.inner_text(), "alice|bob|carol")
        row.get_by_role("link", name="Which dose, once more?").click()
        self.assertEqual(page.locator(".given .exact .untrusted").text_content(), WRONG)
        self.assertEqual(page.locator(".winner, .merge").count(), 0)
        page.screenshot(path=self.screenshots() / "check-round.png", full_page=True)
        press(page, "Continue in the chat")
        page.locator(".turn .said").first.wait_for()
        self.asked()
        answer(send(page, "Fix that"))
        self.assertEqual(set(self.asked()), {1})
        _, given, _, findings, _ = (text for _, text in self.models.heard())
        self.assertEqual(given, WRONG)
        self.assertIn("a tenth", findings)

    def test_the_row_and_the_page_of_a_solo_have_its_check(self):
        page = self.with_bob()
        asked = "Is this dose right? " * 30
        answer(turn := send(page, asked))
        outcome(self.check(turn, consent=True))
        self.cluster.call("POST", CHAT, question(asked, model="decent:alice"))  # another text
        page.goto(f"{self.server.origin}/#/rounds")
        rows = page.get_by_role("row").filter(has_text="Is this dose right?")
        rows.nth(1).wait_for()
        marks = [one.locator("[data-outcome=contradicted]").count() for one in rows.all()]
        self.assertEqual(marks, [0, 1])
        page.screenshot(path=self.screenshots() / "check-rows.png")
        other = rows.first.get_by_role("link").get_attribute("href")
        rows.locator("[data-turns='1'] button").click()
        rows.locator("[data-outcome=contradicted]").nth(1).wait_for()
        check, solo = (one.get_by_role("link").get_attribute("href") for one in rows.all())
        page.goto(f"{self.server.origin}/{solo}")
        self.assertEqual(page.locator(".check-warning .error a").get_attribute("href"), check)
        page.screenshot(path=self.screenshots() / "check-of-solo.png")
        with page.expect_response("**/v1/rounds?*search=*"):
            page.goto(f"{self.server.origin}/{other}")
        page.locator(".exact").first.wait_for(state="attached")
        self.assertEqual(page.locator(".check-warning > *").count(), 0)

    def test_a_phone_shows_the_whole_price(self):
        page = self.with_bob(viewport={"width": 320, "height": 700})
        for name in None, "bob":
            choose(page, name)
            price = page.locator(".chosen-model > .faint")
            self.assertTrue(menu(page).locator(":checked").inner_text().endswith(price.inner_text()))
            self.assertTrue(price.evaluate(IS_WHOLE))
        self.assertEqual(page.evaluate("document.documentElement.scrollWidth"), 320)
        page.screenshot(path=self.screenshots() / "chat-phone-price.png")

    def test_the_members_of_a_check_are_no_choice_for_its_follow_up(self):
        page = self.with_bob()
        given = {"role": "assistant", "content": WRONG}
        body = question("Which dose?", given, model="decent-check:alice,bob")
        report = page.request.post(self.server.origin + CHAT, data=body).json()["decent"]
        page.goto(f"{self.server.origin}/#/rounds/{report['round_id']}")
        press(page, "Continue in the chat")
        page.locator(".turn .said").first.wait_for()
        self.asked()
        page.get_by_role("textbox", name="Question").fill("Fix that")
        press(page, "Send")
        page.locator(".composer .error").wait_for()
        choose(page, "bob")
        self.assertEqual(self.asked(), [])
        answer(send(page, "Fix that"))
        self.assertEqual(set(self.asked()), {1})

    def test_the_page_recognises_the_findings_of_the_node(self):
        page, rng = self.chat(), random.Random(106)
        pieces = [
            *HOSTILE.split(),
            *'` `a` \\ " @a #1 [0] www.a http://b | \n \u2028 \u200d 数'.split(" "),
            " ",
        ]

        def words():
            return "".join(rng.choices(pieces, k=rng.randrange(4)))

        for count in range(10):
            with self.subTest(round=count):
                self.models.reset()
                claims = [f"a{words()}", f"b{words()}", ""]
                texts = ["Text 0", "Text 1", "Text 2", "The given text"]
                self.models.say(
                    *((one, rng.choice(claims), rng.choice([3, 12, 18])) for one in texts)
                )
                self.models.remarks = {points: words() for points in (3, 12, 18)}
                if count % 4 == 0:
                    self.models.fail(2, ANSWER, f"Failed: {words()}")
                messages = [
                    {"role": "user", "content": f"{count}?"},
                    {"role": "assistant", "content": texts[3]},
                ]
                reply = self.cluster.call(
                    "POST", CHAT, {"model": "decent-check", "messages": messages}
                )[2]
                ours = page.evaluate(FINDINGS, reply["decent"]["round_id"])
                self.assertEqual(ours, [reply["choices"][0]["message"]["content"], True])


class OneModel(ChatTest):
    council = {"n": 1}

    def test_the_whole_council_answers_as_a_solo_does(self):
        self.models.agree(LONG)
        self.models.pause_stream(0, 7 * 38)
        turn = send(self.chat(), "Which dose?")
        turn.get_by_text("Paragraph 36 ").wait_for()
        self.assertEqual(turn.locator(".other-answer").count(), 0)
        self.models.release()
        self.assertEqual(answer(turn).count("Paragraph"), 40)

        def alter(route):
            route.continue_(post_data={**route.request.post_data_json, "seed": 1})

        turn.page.route(ASKING, alter, times=1)
        self.assertEqual(mark(forged := send(turn.page, "And?")), "invalid")
        self.assertTrue(forged.locator(".notice.error").is_visible())

    def test_a_stopped_text_is_exported(self):
        self.models.agree(LONG)
        self.models.pause_stream(0, 7 * 38)
        self.addCleanup(self.models.release)
        page = self.chat(failing_requests=True)
        turn = send(page, "Which dose?")
        turn.get_by_text("Paragraph 36 ").wait_for()
        press(page, "Stop")
        turn.locator("[data-continues]").wait_for()
        with page.expect_download() as download:
            page.locator(".stored li").get_by_role("button", name="Export").click()
        self.assertIn("Paragraph 36 ", download.value.path().read_text())


if __name__ == "__main__":
    unittest.main()
