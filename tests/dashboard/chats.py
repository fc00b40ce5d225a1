"""Base class for tests of the chat, with three members whose answers a test chooses."""

import json
import re

from cluster import TEST_DEADLINES
from fake_model import ANSWER, NOTES, text_of
from http_cluster import CHAT
from pages import PagesTest
from reviewers import Reviewers

ASKING = f"**{CHAT}?*"  # the pattern of the chat's questions


class Members(Reviewers):
    """`names`: the models that the replies name."""

    def reset(self):
        super().reset()
        self.names = ["model-a", "model-b", "model-c"]
        self.noise = 0
        self.remarks = {}  # the judges' reasons, by points

    def say(self, *answers):
        """Each answer is (text, claim, points). The last one is also that of further members."""
        self.first = lambda node: answers[min(node, len(answers) - 1)][0]
        self.claim = lambda text: next(one[1] for one in answers if one[0] in text)
        self.merit = lambda text: next(one[2] for one in answers if one[0] in text)

    def agree(self, text):
        self.first, self.merit = lambda node: text, lambda text: 18

    def verdict_of(self, node, schema, prompt):
        verdict = super().verdict_of(node, schema, prompt)
        for label in [one for one in verdict if one + NOTES in verdict]:
            notes = verdict[label + NOTES]
            notes[0] = self.remarks.get(verdict[label][0], notes[0])
        return verdict

    def _reply(self, handler, status, body):
        if status == 200:
            body = {**body, "model": self.names[int(body["model"].removeprefix("fake-"))]}
        super()._reply(handler, status, body)

    def heard(self):
        """The last conversation that a model has answered."""
        return [(one["role"], text_of(one)) for one in self.last_question["messages"]]


class ChatTest(PagesTest):
    deadlines = TEST_DEADLINES
    council = {"n": 3, "majority": True}

    @classmethod
    def make_models(cls):
        return Members()

    @classmethod
    def prepare(cls):
        super().prepare()
        for node in cls.cluster.nodes:
            config = node.directory / "node.yaml"
            more = "\n    prices: {prompt: 2, completion: 8}\n    concurrency: 2"
            config.write_text(re.sub(r"model: fake-\d", rf"\g<0>{more}", config.read_text()))

    @classmethod
    def ask_all(cls):
        pass

    def setUp(self):
        super().setUp()
        self.models.reset()
        self.addCleanup(self.models.release)
        self.known = self.round_ids()

    def round_ids(self):
        return {one["id"] for one in self.cluster.call("GET", "/v1/rounds?limit=100")[2]["data"]}

    def new_rounds(self):
        return len(self.round_ids() - self.known)

    def chat(self, **options):
        page = self.visit("chat", **options)
        wait_until_loaded(page)
        return page

    def hold_answers(self):
        self.models.hold(0, ANSWER)
        self.models.hold(1, ANSWER)


def wait_until_loaded(page):
    page.locator("option[value=decent-merge]").wait_for(state="attached")


def menu(page):
    return page.get_by_role("combobox", name="Model", exact=True)


def choose(page, name):
    """Chooses a member in the menu, or the whole council for None."""
    menu(page).select_option(name or "*")


def in_options(page, field):
    if not field.is_visible():
        page.get_by_role("button", name="Options").click()
    return field


def question(page):
    return page.get_by_role("textbox", name="Question")


def send(page, text, model=None):
    """Returns the new turn."""
    if model:
        in_options(page, page.locator("select[name=model]")).select_option(model)
    turn = page.locator(".turn").nth(page.locator(".turn").count())
    question(page).fill(text)
    page.get_by_role("button", name="Send", exact=True).click()
    turn.wait_for()
    return turn


def edit(turn, text):
    turn.get_by_role("button", name="Edit the question").click()
    turn.get_by_role("textbox").fill(text)
    turn.get_by_role("textbox").press("Enter")
    turn.locator(".asked", has_text=text).wait_for()


def press(within, name):
    within.get_by_role("button", name=name, exact=True).click()


def delete(page):
    """Deletes the first conversation of the list. Returns a list that receives the id of each round
    whose deletion the page requests."""
    ids = []
    page.on("request", lambda one: one.method == "DELETE" and ids.append(one.url[-64:]))
    page.once("dialog", lambda dialog: dialog.accept())
    page.locator(".stored li").first.get_by_role("button", name="Delete").click()
    return ids


def open_board(turn):
    turn.locator(".verdict-line").click()
    return turn.locator(".board").first


def mark(turn):
    """Waits for the end of the verification, and returns its result."""
    turn.locator(".summary").scroll_into_view_if_needed()
    result = turn.locator("[data-mark]:not([data-mark=pending])").get_attribute("data-mark")
    # The text of a proposal is drawn only after the verification.
    turn.page.wait_for_function("() => !document.querySelector('.said [aria-busy]')")
    return result


def answer(turn):
    assert mark(turn) == "valid", turn.text_content()
    return turn.locator(".said").inner_text()


def outcome(turn):
    assert mark(turn) == "valid", turn.text_content()
    return turn.locator(".check").get_attribute("data-outcome")


def price_in(text):
    return float(re.search(r"\$(\d+\.\d+)", text)[1])


def set_option(page, label, value):
    in_options(page, page.get_by_label(label)).fill(value)


def upload(name, data):
    return {"name": name, "mimeType": "", "buffer": data}


def posted(page):
    """A list that receives the body of each question."""
    bodies = []
    page.on(
        "request", lambda one: CHAT in one.url and bodies.append(json.loads(one.post_data))
    )
    return bodies
