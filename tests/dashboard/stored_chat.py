"""Has a conversation in a node's chat, and prints what the browser stores:

stored_chat.py URL merge|check|stop|turns
"""

import json
import sys

from browser import chromium
from chats import ASKING, answer, choose, edit, outcome, press, send, wait_until_loaded
from stored_turns import QUESTION_BY_KIND

QUESTIONS = ["Is this code correct?", "What else?"]
VERSIONS = ["Fix that.", "Fix it in one line.", "Fix it with a test."]
# Calls `action` with each store of the chat's database.
EACH_STORE = """async (action) => {
  const resultOf = (request) => new Promise((resolve) => {
    request.onsuccess = () => resolve(request.result);
  });
  const database = await resultOf(indexedDB.open('decentd.chat'));
  const results = {};
  for (const name of database.objectStoreNames) {
    const store = database.transaction(name, 'readwrite').objectStore(name);
    results[name] = await Promise.all(action(store).map(resultOf));
  }
  return results;
}"""


def stored_in(page):
    """Through JSON, which omits an undefined field. Playwright would turn it into null."""
    text = page.evaluate(f"() => ({EACH_STORE})((store) => [store.getAll()]).then(JSON.stringify)")
    return {name: found for name, (found,) in json.loads(text).items()}


def restore(page, stores):
    action = "(store) => stores[store.name].map((row) => store.put(row))"
    page.evaluate(f"(stores) => ({EACH_STORE})({action})", stores)


def merge_and_follow_up(page):
    answers = [answer(send(page, QUESTIONS[0], "decent-merge"))]
    answers.append(answer(send(page, QUESTIONS[1], "decent")))
    return {"answers": answers}


def check_solo_and_edit(page):
    if page.get_by_role("button", name="Members: All").count():  # release 20fc8d66
        press(page, "Members: All")
        page.get_by_role("checkbox", name="bob").click()
    else:
        choose(page, "bob")
    solo = answer(turn := send(page, QUESTIONS[0]))
    press(turn, "Check with the council")
    press(turn, "Send and check")
    found = outcome(page.locator(".turn").nth(1))
    answers = [answer(turn := send(page, VERSIONS[0]))]
    for text in VERSIONS[1:]:
        edit(turn, text)
        answers.append(answer(turn))
    return {"solo": solo, "outcome": found, "answers": answers}


def stop_solo(page):
    """REQUIRES: the model of bob does not reply."""
    choose(page, "bob")
    with page.expect_response(ASKING):
        send(page, QUESTIONS[0])
    page.wait_for_timeout(2_000)  # the page learns the round's id
    press(page, "Stop")
    page.get_by_role("button", name="Remove").wait_for()
    page.wait_for_timeout(2_000)  # it stores the turn
    return {}


def level_of(turn):
    return turn.locator("[data-level]").first.get_attribute("data-level")


def each_kind_of_turn(page):
    """The last answer gets a revision, whose proposal is accepted."""
    turns, seen = page.locator(".turn"), {}
    for kind, text in QUESTION_BY_KIND.items():
        number = turns.count()
        turn = send(page, text)
        seen[kind] = {"turn": number, "answer": answer(turn), "level": level_of(turn)}
    turn.get_by_role("button", name="revise").click()
    revision = turns.nth(number + 1)
    revision.get_by_role("button", name="Accept").click()
    revision.locator("[data-choice=proposal]").wait_for()
    page.wait_for_timeout(2_000)  # it stores the choice
    return seen | {"revision": {"turn": number + 1}}


SCENES = {
    "merge": merge_and_follow_up,
    "check": check_solo_and_edit,
    "stop": stop_solo,
    "turns": each_kind_of_turn,
}


def record(url, scene):
    from playwright.sync_api import sync_playwright

    with sync_playwright() as driver:
        page = driver.chromium.launch(executable_path=chromium(), args=["--no-sandbox"]).new_page()
        page.set_default_timeout(120_000)
        page.goto(f"{url}/#/chat")
        wait_until_loaded(page)
        seen = SCENES[scene](page)
        return seen | {"stores": stored_in(page)}


if __name__ == "__main__":
    print(json.dumps(record(*sys.argv[1:])))
