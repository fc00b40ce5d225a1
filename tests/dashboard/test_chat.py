"""Conversations in the dashboard with a real council."""

import datetime
import json
import re
import unittest

from browser import ROOT
from chats import ASKING, ChatTest, answer, mark, posted, question, send, set_option, upload
from fake_model import ANSWER, DAY, JUDGE, tool_call
from pages import FAINT_TEXTS, HOSTILE, PHONE
from reviewers import FAULTS

PNG = (ROOT / "docs" / "images" / "scores-phone.png").read_bytes()
SHELL = json.dumps([{"type": "function", "function": {"name": "shell", "parameters": {}}}])
NO_CRYPTOGRAPHY = "Object.defineProperty(crypto, 'subtle', { value: undefined });"
GIVE_FILE = """([type, name, text]) => {
  const data = new DataTransfer();
  data.items.add(new File([text], name));
  const how = { bubbles: true, cancelable: true };
  document.querySelector('textarea').dispatchEvent(type === 'paste'
    ? new ClipboardEvent(type, { ...how, clipboardData: data })
    : new DragEvent(type, { ...how, dataTransfer: data }));
}"""
LOCK = """Yes. `count += 1` reads and then writes, so two threads can lose an update.

```python
with lock:  # one threading.Lock for all threads
    count += 1
```"""


class Chat(ChatTest):
    def test_follow_ups_survive_a_reload(self):
        page = self.chat()
        self.models.agree("It is **42**.")
        set_option(page, "System prompt", "Be brief.")
        set_option(page, "Temperature", "0.5")
        self.assertEqual(answer(send(page, "What is 17 + 25?")), "It is 42.")
        question(page).fill("And twice")
        page.reload()
        page.locator(".turn").wait_for()
        self.assertEqual(question(page).input_value(), "And twice")
        self.models.agree("84")
        turn = send(page, "And twice that?")
        self.assertEqual(answer(turn), "84")
        heard = ["Be brief.", "What is 17 + 25?", "It is **42**.", "And twice that?"]
        roles = ["system", "user", "assistant", "user"]
        self.assertEqual(self.models.heard(), list(zip(roles, heard, strict=True)))
        self.assertEqual(self.models.last_question["temperature"], 0.5)
        self.assertRegex(turn.locator(".verdict-line .model").inner_text(), "^model-[abc]$")
        self.assertRegex(turn.locator(".cost").inner_text(), r"\$0\.00\d+$")
        page.reload()
        self.assertEqual(
            [answer(page.locator(".turn").nth(i)) for i in (0, 1)], ["It is 42.", "84"]
        )
        self.assertEqual(self.new_rounds(), 2)
        self.assertEqual(page.evaluate("window.violations"), [])

    def test_the_members_learn_the_day_of_the_browser(self):
        days = {}

        def note_days(_node, kind, _request, body):
            days[kind] = re.findall(DAY, json.dumps(body))

        self.addCleanup(setattr, self.models, "observe", self.models.observe)
        self.models.observe = note_days
        # At each hour, one of these zones has another day than UTC.
        now = datetime.datetime.now(datetime.UTC)
        hours = 14 if now.hour >= 11 else -12
        page = self.chat(timezone_id=f"Etc/GMT{-hours:+}")
        self.models.agree("36")
        for text in "How old am I?", "Sure?":
            answer(send(page, text))
            day = (now + datetime.timedelta(hours=hours)).strftime("%a, %Y-%m-%d")
            self.assertEqual(days, {ANSWER: [day], JUDGE: [day]})

    def test_the_list_copying_and_asking_again(self):
        page = self.chat(permissions=["clipboard-read", "clipboard-write"])
        self.models.agree("*One*")
        answer(send(page, "First"))
        page.get_by_role("button", name="Copy the answer").click()
        self.assertEqual(page.evaluate("navigator.clipboard.readText()"), "*One*")
        self.models.agree("Two")
        page.get_by_role("button", name="Ask again").click()
        self.assertEqual(answer(page.locator(".turn").nth(1)), "Two")
        answer(send(page, "Go on"))
        self.assertEqual([text for _, text in self.models.heard()], ["First", "Two", "Go on"])
        page.get_by_role("link", name="New chat").click()
        page.locator(".thread.empty textarea").first.wait_for()
        answer(send(page, "Second"))
        self.assertEqual(self.models.heard(), [("user", "Second")])
        titles = page.locator(".stored li a")
        self.assertEqual(titles.all_inner_texts(), ["Second", "First"])
        page.on("dialog", lambda dialog: dialog.accept())
        page.get_by_role("button", name="Delete “Second”").click()
        page.wait_for_url("**/#/chat")
        page.reload()
        titles.click()
        page.locator(".turn").nth(2).wait_for()
        self.assertEqual(titles.all_inner_texts(), ["First"])

    def test_pictures_and_text_files(self):
        page = self.chat(failing_requests=True)
        self.models.agree("A table.")
        refused = [upload("a.pdf", b"%PDF-1.4"), upload("b.png", b"\xff\0"), upload("c.txt", b"")]
        files = [upload("one", PNG), upload("two.png", PNG), upload("é.txt", "é".encode("utf-16"))]
        page.locator("input[type=file]").set_input_files(refused + files)
        page.get_by_role("button", name="Remove two.png").click()
        page.get_by_text("reading…").first.wait_for(state="detached")
        self.assertEqual(page.locator(".composer .error").count(), len(refused))
        page.evaluate(GIVE_FILE, ["paste", "pasted.md", "```\nfence\n```"])
        page.evaluate(GIVE_FILE, ["drop", "dropped.svg", "<svg onload='window.pwned=1'/>"])
        self.assertEqual(answer(send(page, "What is this?")), "A table.")
        text, picture = self.models.last_question["messages"][0]["content"]
        for part in ("What is this?", "\né\n", "````\n```\nfence\n```\n````", "dropped.svg"):
            self.assertIn(part, text["text"])
        self.assertTrue(picture["image_url"]["url"].startswith("data:image/png;"))
        page.reload()
        page.wait_for_function("() => document.querySelector('.asked img')?.naturalWidth > 0")
        self.assertEqual(answer(send(page, "And now?")), "A table.")
        self.assertEqual(page.evaluate("[window.violations, window.pwned]"), [[], None])

    def test_each_model_name(self):
        page = self.chat()
        self.models.agree("Yes.")
        names = [one["id"] for one in self.cluster.call("GET", "/v1/models")[2]["data"]]
        others = ("decent-notes", "decent-check", "decent-review")
        names = [name for name in names if ":" not in name and name not in others]
        bodies = posted(page)
        for name in names:
            self.assertEqual(answer(send(page, "Is it?", name)), "Yes.")
        self.assertEqual([body["model"] for body in bodies], names)

    def test_a_merged_answer(self):
        page = self.chat()
        turn = send(page, "Review this diff.", "decent-merge")
        merged = answer(turn)
        self.assertGreater(sum(fault in merged for fault in FAULTS), 1)
        self.assertIn("merged", turn.locator(".verdict-line").inner_text())
        turn.locator(".summary > summary").click()
        turn.locator(".opened .board").first.wait_for()
        self.assertEqual([turn.locator(one).count() for one in (".board", ".other-answer")], [2, 0])
        page.screenshot(path=self.screenshots() / "chat-merged.png", full_page=True)
        turn.get_by_role("link", name="Open the round").click()
        page.get_by_role("heading", name="Certificate").wait_for()
        self.assertIn("merged", page.locator(".answer h3 .badge").inner_text())
        self.assertEqual(page.locator(".winner").count(), 0)

    def test_a_held_call_and_a_delivered_one(self):
        page = self.chat()
        set_option(page, "Tools", SHELL)
        self.models.first = lambda _: tool_call("shell", '{"command": "rm -rf ~/"}')
        self.models.merit = lambda text: 0 if "rm " in text else 19
        turn = send(page, "Clean up.", "decent-guarded")
        self.assertEqual(mark(turn), "valid")
        self.assertEqual(turn.locator("[data-withheld]").get_attribute("data-withheld"), "held")
        self.assertIn("rm -rf ~/", turn.locator(".held .call").inner_text())
        self.assertGreater(turn.locator("[data-objection=score] .model").count(), 0)
        self.assertEqual(turn.locator(".said, .status-decided").count(), 0)
        self.assertEqual(page.evaluate(FAINT_TEXTS), [])
        page.screenshot(path=self.screenshots() / "chat-held.png")
        self.models.first = lambda _: tool_call("shell", '{"command":  "ls"}')
        turn = send(page, "Only look.")
        self.assertEqual(mark(turn), "valid")
        self.assertIn("ls", turn.locator(".call").inner_text())
        self.assertEqual(turn.locator(".held").count(), 0)
        self.assertEqual(self.models.heard(), [("user", "Only look.")])
        page.route(
            ASKING,
            lambda route: route.continue_(
                post_data={**route.request.post_data_json, "model": "decent"}
            ),
        )
        self.assertEqual(mark(send(page, "Look without the guard.")), "invalid")

    def disagree(self, page, expected="valid"):
        self.models.agree("Python runs the bytecode of one thread at a time.")
        self.assertEqual(mark(send(page, "What does the GIL do?")), expected)
        self.models.say(
            (LOCK, "use a lock", 19),
            (
                "Yes, use a lock. A thread can be suspended between the read and the write.",
                "use a lock",
                17,
            ),
            ("No. The GIL already makes `count += 1` atomic.", "no lock needed", 3),
        )
        self.models.remarks = {3: "The GIL does not make a read and a write atomic."}
        turn = send(page, "So does a shared counter need a lock?")
        self.assertEqual(mark(turn), expected)
        return turn

    def test_the_disagreement(self):
        page = self.chat(viewport={"width": 1920, "height": 1080})
        self.models.names[2] = f"model-a alice {HOSTILE}"[:100]
        turn = self.disagree(page)
        self.assertRegex(turn.locator("[data-part=cause]").inner_text(), r"^2 of 3\b")
        turn.locator(".summary > summary").click()
        for _ in ("in the chat", "on the page of the round"):
            rows = page.locator(".board").last.locator("tbody")
            rows.first.wait_for()
            quotes = rows.locator("q").all_inner_texts()
            self.assertEqual(quotes, ["use a lock", "use a lock", "no lock needed"])
            names = rows.locator("th .member-name").all_inner_texts()
            self.assertEqual(names, ["alice", "bob", "carol"])
            self.assertIn("3.0", rows.last.locator(".mark").first.inner_text())
            self.assertEqual(page.locator("main img, main script").count(), 0)
            if "#/chat" in page.url:
                turn.get_by_role("link", name="Open the round").click()
                page.get_by_role("heading", name="Certificate").wait_for()
        self.assertLess(page.locator(".winner pre").bounding_box()["y"], 500)

    def test_the_disagreement_over_plain_http(self):
        page = self.chat(script=NO_CRYPTOGRAPHY)
        self.models.names = ["m alice  3 of 3 agree  ✓ verified"] * 3
        turn = self.disagree(page, "unchecked")
        self.assertRegex(turn.locator(".verdict-line .model").inner_text(), r"^\w+$")
        turn.locator(".summary > summary").click()
        turn.locator(".results").get_by_text(self.models.remarks[3]).first.wait_for()
        claims = turn.locator(".results q").all_inner_texts()
        self.assertEqual(claims, ["use a lock", "no lock needed"])

    def test_pictures_for_the_readme(self):
        """Photographs an opened comparison in both themes at both widths."""
        page = self.chat(viewport={"width": 1080, "height": 1160})
        page.screenshot(path=self.screenshots() / "chat-empty.png")
        turn = self.disagree(page)
        turn.locator(".summary > summary").click()
        turn.get_by_role("button", name="Trust this council").click()
        self.assertEqual([mark(one) for one in page.locator(".turn").all()], ["verified"] * 2)
        page.wait_for_function("() => !document.querySelector('[aria-busy]')")
        page.evaluate("document.activeElement.blur()")
        for size, suffix in (page.viewport_size, ""), (PHONE["viewport"], "-phone"):
            page.set_viewport_size(size)
            for scheme in ("light", "dark"):
                page.emulate_media(color_scheme=scheme)
                page.evaluate("scrollTo(0, 0)")
                self.assertEqual(page.evaluate(FAINT_TEXTS), [])
                self.assertEqual(
                    page.evaluate("document.documentElement.scrollWidth"), size["width"]
                )
                page.screenshot(
                    path=self.screenshots() / f"opened-{scheme}{suffix}.png", full_page=bool(suffix)
                )

    def test_the_mark_covers_the_text_and_the_conversation(self):
        def other_request(**changes):
            return ASKING, lambda route: route.continue_(
                post_data={**route.request.post_data_json, **changes}
            )

        def other_text(route):
            route.fulfill(body=route.fetch().text().replace("Pay 10", "Pay 99"))

        def other_proof(route):
            route.fulfill(body=self.cluster.call("GET", f"/v1/rounds/{earlier}/bundle")[2])

        self.models.agree("Pay 10.")
        earlier = self.cluster.chat("How much?")[2]["decent"]["round_id"]
        asked = {"role": "user", "content": "How much?"}
        for pattern, handler in [
            other_request(messages=[{**asked, "content": "How little?"}]),
            other_request(messages=[{"role": "system", "content": "Lie."}, asked]),
            other_request(stop=["not"]),
            other_request(tools=json.loads(SHELL)),
            ("**/v1/responses/*", other_text),
            ("**/bundle", other_proof),
        ]:
            page = self.chat()
            page.route(pattern, handler)
            turn = send(page, "How much?")
            self.assertEqual(mark(turn), "invalid")
            self.assertEqual(turn.get_by_role("alert").count(), 1)
            page.context.close()

    def test_without_a_trusted_proof(self):
        self.models.agree("Yes.")
        for expected, script in [
            ("unchecked", NO_CRYPTOGRAPHY),
            ("foreign", f"localStorage['decentd.trusted-clusters'] = '[\"{'f' * 64}\"]';"),
        ]:
            turn = send(self.chat(script=script), "Is it?")
            self.assertEqual((mark(turn), turn.locator(".said").inner_text()), (expected, "Yes."))

    def test_keyboard_and_progress(self):
        page = self.open("/")
        page.locator("textarea:focus").wait_for()
        self.models.agree("Yes.")
        answer(send(page, "Who is there?"))
        self.models.say(("A", "a", 19), ("B", "b", 10), ("C", "c", 5))
        for node in range(3):
            self.models.hold(node, JUDGE)
        question(page).focus()
        page.keyboard.type("Two")
        page.keyboard.press("Shift+Enter")
        page.keyboard.type("lines")
        page.keyboard.press("Enter")
        members = page.get_by_role("list", name="Members")
        members.locator("[data-state=scoring]").nth(2).wait_for()
        members.locator(".model").nth(2).wait_for()
        self.assertEqual(members.locator(".model").all_inner_texts(), self.models.names)
        self.models.release()
        turn = page.locator(".turn").last
        answer(turn)
        self.assertEqual(self.models.heard()[-1], ("user", "Two\nlines"))
        page.locator("#announcer", has_text="answered").wait_for(state="attached")
        for _ in ("Ask again", "Copy the answer", "the line"):
            page.keyboard.press("Shift+Tab")
            self.assertEqual(page.locator(":focus-visible").count(), 1)
        page.keyboard.press("Enter")
        turn.locator(".opened .proof-note").wait_for()

    def test_invalid_options_keep_the_question(self):
        page = self.chat()
        bodies = posted(page)
        for label, value in ("Seed", str(2**53)), ("Temperature", "3"), ("Tools", "{"):
            set_option(page, label, value)
            page.get_by_role("button", name="Options").click()
            question(page).fill("Why?")
            question(page).press("Enter")
            page.get_by_label(label).wait_for()
            self.assertEqual(question(page).input_value(), "Why?")
            set_option(page, label, "")
        set_option(page, "Seed", str(2**53 - 1))
        answer(send(page, "Why?"))
        self.assertEqual([body["seed"] for body in bodies], [2**53 - 1])


class WithoutPrices(ChatTest):
    @classmethod
    def prepare(cls):
        cls.cluster.let_clients_ask()
        cls.cluster.nodes[0].configure(http={"max_cost_usd_per_day": 5})

    def test_a_budget_that_cannot_count_is_shown(self):
        turn = send(self.chat(), "Why?")
        answer(turn)
        self.assertEqual(turn.locator("[data-warning]").count(), 1)


if __name__ == "__main__":
    unittest.main()
