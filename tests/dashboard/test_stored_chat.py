"""A conversation that the chat of a release has stored in a browser."""

import json
import unittest

import stored_chat
import stored_conversations
import stored_turns
from browser import BrowserTest
from chats import answer, delete, mark, outcome, press, send, wait_until_loaded
from fake_model import ANSWER, text_of
from releases import (
    WITH_ALLOWANCES,
    WITH_BUDGETS,
    WITH_CHECKS,
    WITH_GUARD,
    WITH_HISTORY,
    WITH_LIMITED_KEYS,
    WITH_NOTES,
    WITH_RECEIVERS,
    WITH_REVIEWS,
    WITH_ROLES,
    WITH_VETO,
)
from stored_home import extract, restore
from up_home import THREE

ROUNDS = "async () => (await (await fetch('/v1/rounds?limit=100')).json()).data"


def forget_rounds(page):
    """Loads the page again, as if the node had deleted all rounds."""
    gone = {"error": {"message": "no such round", "code": "round_not_found"}}
    page.route("**/v1/rounds/**", lambda route: route.fulfill(status=404, json=gone))
    page.reload()


def line_of(turn):
    return turn.locator(".verdict-line :is([data-level], [data-part=cause])").all_inner_texts()


class StoredChat(BrowserTest):
    def test_4cf70f6(self):
        self.open_and_continue(WITH_GUARD)

    def test_00e89cf9(self):
        self.open_and_continue(WITH_HISTORY)

    def test_9af5613d(self):
        self.open_and_continue(WITH_REVIEWS)

    def test_1c24edd3(self):
        self.open_and_continue(WITH_BUDGETS)

    def test_b97075aa(self):
        self.open_and_continue(WITH_RECEIVERS)

    def test_5bc09267(self):
        self.open_and_continue(WITH_NOTES)

    def test_20fc8d66(self):
        self.open_and_continue(WITH_CHECKS)

    def test_023533c3(self):
        self.open_and_continue(WITH_ROLES)

    def test_89f4e6fe(self):
        self.open_and_continue(WITH_LIMITED_KEYS)

    def test_ef6f9f7a(self):
        self.open_and_continue(WITH_ALLOWANCES)

    def test_f75fa185(self):
        self.open_and_continue(WITH_VETO)

    def test_each_kind_of_turn_of_f75fa185_keeps_its_result(self):
        home = stored_turns.new_home(self)
        extract(stored_turns.archive_of(WITH_VETO), home, THREE)
        page, stored = self.open_in(home, "turns.json")

        def turn_of(kind):
            return page.locator(".turn").nth(stored[kind]["turn"])

        for kind in stored_turns.ANSWERS:
            with self.subTest(kind):
                self.assertEqual(answer(turn_of(kind)), stored[kind]["answer"])
                self.assertEqual(stored_chat.level_of(turn_of(kind)), stored[kind]["level"])
        self.assertEqual(mark(turn_of("revision")), "valid")
        turn_of("revision").locator("[data-choice=proposal]").wait_for()
        self.assertIn(stored_turns.REVISION, turn_of("revision").inner_text())

        answer(send(page, "And then?"))
        heard = list(map(text_of, home.servers[0].last_question["messages"]))
        *kept, _ = (stored[kind]["answer"] for kind in stored_turns.ANSWERS)
        self.assertEqual(heard[::2], [*stored_turns.QUESTION_BY_KIND.values(), "And then?"])
        self.assertEqual(heard[1::2], [*kept, stored_turns.REVISION])

    def test_a_stopped_question_of_023533c3_stays_with_its_member(self):
        self.check_stopped(WITH_ROLES)

    def test_a_stopped_question_of_89f4e6fe_stays_with_its_member(self):
        self.check_stopped(WITH_LIMITED_KEYS)

    def test_a_stopped_question_of_ef6f9f7a_stays_with_its_member(self):
        self.check_stopped(WITH_ALLOWANCES)

    def test_a_stopped_question_of_f75fa185_stays_with_its_member(self):
        self.check_stopped(WITH_VETO)

    def check_stopped(self, release):
        home = stored_conversations.restore(self, release)
        page, _ = self.open_in(home, "clients.json")
        page.get_by_role("button", name="Remove").wait_for()
        for server in home.servers:
            server.requests.clear()
        answer(send(page, "And then?"))
        self.assertEqual([one.requests for one in home.servers], [[], [(1, ANSWER)], []])
        self.assertIn(stored_chat.QUESTIONS[0], json.dumps(home.servers[1].last_question))

    def test_a_solo_of_20fc8d66_keeps_its_check_its_versions_and_its_consent(self):
        self.check_solo(WITH_CHECKS)

    def test_a_solo_of_023533c3_keeps_its_check_its_versions_and_its_consent(self):
        self.check_solo(WITH_ROLES)

    def test_a_solo_of_89f4e6fe_keeps_its_check_its_versions_and_its_consent(self):
        self.check_solo(WITH_LIMITED_KEYS)

    def test_a_solo_of_ef6f9f7a_keeps_its_check_its_versions_and_its_consent(self):
        self.check_solo(WITH_ALLOWANCES)

    def test_a_solo_of_f75fa185_keeps_its_check_its_versions_and_its_consent(self):
        self.check_solo(WITH_VETO)

    def check_solo(self, release):
        home, page, stored = self.open_record(release, "checks.json")
        solo, check, edited = (page.locator(".turn").nth(i) for i in range(3))
        self.assertEqual((answer(solo), outcome(check)), (stored["solo"], stored["outcome"]))
        self.assertEqual(check.locator(".opinions li").count(), 3)
        verdict = solo.locator(".verdict [data-outcome]").get_attribute("data-outcome")
        self.assertEqual(verdict, stored["outcome"])
        for text, said in zip(stored_chat.VERSIONS, stored["answers"], strict=True):
            press(edited, "Next version")
            edited.locator(".asked", has_text=text).wait_for()
            self.assertEqual(answer(edited), said)

        for server in home.servers:
            server.requests.clear()
        answer(turn := send(page, "And then?"))
        self.assertEqual([one.requests for one in home.servers], [[], [(1, ANSWER)], []])
        asked, given, _, findings, *rest = map(text_of, home.servers[1].last_question["messages"])
        self.assertEqual((asked, given), (stored_chat.QUESTIONS[0], stored["solo"]))
        self.assertEqual(rest, [stored_chat.VERSIONS[-1], stored["answers"][-1], "And then?"])
        self.assertIn("It deserves", findings)

        press(turn, "Check with the council")
        outcome(page.locator(".turn").nth(4))
        self.assertNotIn("It deserves", json.dumps(home.servers[1].last_question))

        forget_rounds(page)
        self.assertEqual(mark(check), "unchecked")
        self.assertEqual(check.locator(".check").get_attribute("data-outcome"), stored["outcome"])
        self.assertEqual(check.locator(".opinions li").count(), 3)

        page.unroute_all()
        before = {one["id"] for one in page.evaluate(ROUNDS)}
        deleted = delete(page)
        page.wait_for_url("**/#/chat")
        # The stored solo, its check and the versions, and then the new solo and its check.
        self.assertEqual(len(before.intersection(deleted)), 4 + len(stored_chat.VERSIONS))
        self.assertEqual({one["id"] for one in page.evaluate(ROUNDS)}, before.difference(deleted))

    def test_a_conversation_of_1c24edd3_stays_with_its_receivers(self):
        home, page, stored = self.open_stored(WITH_BUDGETS)
        server = home.servers[0]
        home.up("--add", f"later@{server.url_of(7)}", "--no-test")
        turn = send(page, "And then?")
        self.assertIn("later", turn.locator("[data-consent]").inner_text())
        turn.get_by_role("button", name="Only the earlier").click()
        self.check_continued(turn, server, stored)
        self.assertEqual({node for node, _ in server.requests}, {0})

    def open_and_continue(self, release):
        home, page, stored = self.open_stored(release)
        self.check_continued(send(page, "And then?"), home.servers[0], stored)
        turns = page.locator(".turn").all()[:2]
        lines = list(map(line_of, turns))
        forget_rounds(page)
        self.assertEqual(list(map(mark, turns)), ["unchecked"] * 2)
        self.assertEqual([one.locator(".said").inner_text() for one in turns], stored["answers"])
        has_confidence = release is not WITH_GUARD
        self.assertEqual(list(map(line_of, turns)), lines if has_confidence else [[], []])

    def open_record(self, release, file):
        home = restore(self, release)
        return home, *self.open_in(home, file)

    def open_in(self, home, file):
        url = home.json("up")["nodes"][0]["url"]
        stored = json.loads((home.path / file).read_text())["browser"]
        page = self.open(f"{url}/#/chat", origins=[url], failing_requests=True)
        wait_until_loaded(page)
        stored_chat.restore(page, stored["stores"])
        page.goto(f"{url}/#/chat/{stored['stores']['titles'][0]['id']}")
        page.reload()
        return page, stored

    def open_stored(self, release):
        home, page, stored = self.open_record(release, "work.json")
        turns = page.locator(".turn")
        self.assertEqual([answer(turns.nth(i)) for i in (0, 1)], stored["answers"])
        self.assertEqual(page.locator(".verdict-line [data-level]").count(), 2)
        return home, page, stored

    def check_continued(self, turn, server, stored):
        answer(turn)
        heard = list(map(text_of, server.last_question["messages"]))
        self.assertEqual(heard[::2], [*stored_chat.QUESTIONS, "And then?"])
        self.assertEqual(heard[1::2], stored["answers"])


if __name__ == "__main__":
    unittest.main()
