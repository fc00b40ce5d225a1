"""The board on the page of a round, and the operators' pages, with a simulated node."""

import unittest

from councils import GEOMETRIC_MEDIAN, MEMBERS_FIRST, Answer, Council, entry, shaped, text_field
from forge import number
from pages import FAINT_TEXTS, HOSTILE, unfold
from played import Node, Played, a_council, a_member, a_round, an_event, round_id
from proofs import VerifierTest, concluded

WIDE, PHONE = {"width": 1440, "height": 900}, {"width": 390, "height": 844}
LONG_MODEL = "accounts/fireworks/models/deepseek-r1-distill-qwen-{}2b-instruct-2026-05"
ESSAY = "Add the **driving time** to the stop, and check the sum against the timetable. " * 22
# The boxes that scroll sideways.
OVERFLOWING = """() => [...document.querySelectorAll('html, .table-box')]
  .filter((box) => box.checkVisibility() && box.scrollWidth > box.clientWidth)
  .map((box) => box.textContent.slice(0, 40))"""
# Each visible word of a model's name, and whether it is broken although it fits its place.
WORDS_OF_NAME = """(name) => {
  const wanted = new Set(name.match(/[a-z0-9]+/gi)), found = [], range = new Range();
  const texts = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    let place = texts.currentNode.parentElement;
    if (!place.checkVisibility()) continue;
    while (getComputedStyle(place).display.startsWith('inline')) place = place.parentElement;
    for (const { 0: word, index } of texts.currentNode.data.matchAll(/[a-z0-9]+/gi)) {
      if (!wanted.has(word)) continue;
      range.setStart(texts.currentNode, index);
      range.setEnd(texts.currentNode, index + word.length);
      const boxes = [...range.getClientRects()];
      const fits = boxes.reduce((sum, box) => sum + box.width, 0) <= place.clientWidth;
      found.push([word, fits && boxes.some((box) => box.top !== boxes[0].top)]);
    }
  }
  return found;
}"""
LABELS = """async ([roster, reported]) => {
  const { namesInProof } = await import('/dashboard/names.js');
  const who = namesInProof({
    roster: { nodes: Object.entries(roster).map(([name, modelFamily]) => ({ name, modelFamily })) },
    answers: Object.entries(reported).map(([name, model]) => ({ name, model })), sheets: [],
  });
  return Object.keys(roster).map(who.text);
}"""


def judged(*criteria, overall, claim="69", reason=""):
    more = text_field(7, claim) + number(8, round(1000 * overall))
    return entry(*criteria, reason=reason, more=more)


class Pages(VerifierTest, Played):
    def assert_fits(self, page):
        for size in PHONE, WIDE:
            page.set_viewport_size(size)
            self.assertEqual(page.evaluate(OVERFLOWING), [], size)
        for scheme in "dark", "light":
            page.emulate_media(color_scheme=scheme)
            self.assertEqual(page.evaluate(FAINT_TEXTS), [], scheme)

    def assert_names_break_between_words(self, page):
        page.set_viewport_size(PHONE)
        words = page.evaluate(WORDS_OF_NAME, LONG_MODEL)
        self.assertEqual([word for word, broken in words if broken], [])
        self.assertIn(["instruct", False], words)

    def round_page(self, workers, judges, judge, rule=GEOMETRIC_MEDIAN, model=LONG_MODEL):
        council = Council(**shaped(workers, judges), rule=rule, version=8, criteria=5)
        answers = {
            i: Answer(f"Answer {i}. {ESSAY}", more=text_field(2, model.replace("{}", str(i))))
            for i in range(workers)
        }
        node = Node([])
        page = self.visit("verify", node)
        page.set_viewport_size(WIDE)
        forged = concluded(page, council.round(answers, judge))
        bundle, path = forged.encode(), f"/v1/rounds/{forged.round_id.hex()}"
        listed = a_round(1, bundle_bytes=len(bundle), evidence=[], cluster_id=round_id(0))
        listed["decent"] = self.decentctl(bundle, roster=False)
        node.answers = a_council([a_member(0, "alice")])
        node.answers |= {path: listed, f"{path}/events": an_event(1, "round.certified")}
        page.route("**/bundle", lambda route: route.fulfill(body=bundle))
        page.goto(f"{self.server.origin}/#/rounds/{forged.round_id.hex()}")
        page.locator(".board table").wait_for()
        page.wait_for_function("() => !document.querySelector('[aria-busy]')")
        return page

    def test_the_board_is_a_table_on_the_first_screen(self):
        def judge(member, author):
            points = [(19, 18.96, 1), (17, 16, 2), (6, 7, 20)][author][member - 3]
            return judged(*[points] * 5, overall=points, claim=f"result {author // 2}")

        page = self.round_page(3, 3, judge)
        objection = page.locator(".decision .objections .remark").first.bounding_box()
        self.assertLess(objection["y"] + objection["height"], WIDE["height"])  # below the board
        box = page.locator(".decision").bounding_box()
        self.assertLess(page.locator(".winner .said").bounding_box()["y"], box["y"] + 100)
        self.assertEqual(page.locator(".answer:has(.markdown strong)").count(), 3)
        self.assertEqual(page.locator(".fold[open], .fold .notice").count(), 0)
        self.assert_names_break_between_words(page)
        self.assert_fits(page)
        table = page.locator(".board").get_by_role("table")
        for size in PHONE, WIDE:
            page.set_viewport_size(size)
            roles = "columnheader", "rowheader", "row", "cell"
            self.assertEqual([table.get_by_role(one).count() for one in roles], [5, 3, 4, 12])
        cells = table.locator("[data-wins] .mark").all_inner_texts()
        self.assertEqual(cells, ["19.0", "18.9", "1.0 !"])

        page.locator(".objection-count").press("Enter")
        for _ in range(3):
            page.keyboard.press("Shift+Tab")
        page.keyboard.press("Enter")
        self.assertEqual(table.locator("[data-wins] .criterion").count(), 5)
        self.assertEqual(table.locator(":focus-visible").get_attribute("aria-expanded"), "true")
        page.keyboard.press("Space")
        self.assertEqual(table.locator(".criterion").count(), 0)

    def test_a_large_council_is_folded_and_hostile_words_stay_text(self):
        def judge(member, author):
            points = 0 if member == 18 else 19 - author
            claim = f"<img src=x> {author == 9}"
            return judged(*[points] * 5, overall=points, claim=claim, reason=HOSTILE)

        page = self.round_page(10, 9, judge, MEMBERS_FIRST, HOSTILE[:60] + "W" * 40)
        board = page.locator(".board")
        self.assertEqual(board.locator("[data-wins] .mark").all_inner_texts(), ["0.0 !", "19.0"])
        self.assertEqual(board.get_by_role("rowheader").count(), 5)
        self.assertIn("<img src=x> True", board.locator("tbody").last.inner_text())
        self.assertIn("<script>", page.locator(".objections").inner_text())
        self.assertEqual(page.locator("main img, main script").count(), 0)
        self.assert_fits(page)
        board.locator("> .unfold").click()
        self.assertEqual(board.locator(".mark").count(), 90)
        page.set_viewport_size(PHONE)
        self.assertEqual(page.evaluate("document.documentElement.scrollWidth"), PHONE["width"])

    def test_a_name_stays_unless_the_roster_s_model_tells_the_member_apart(self):
        page = self.visit("verify")
        for roster, reported, labels in [
            ({"a": "openai/gpt-5", "b": "q:4b"}, {"a": "gpt-5-2026-01"}, ["gpt-5", "q:4b"]),
            ({"a": "x/llama", "b": "y/llama"}, {}, ["llama (a)", "llama (b)"]),
            ({"a": "gpt-4o", "b": "gpt-40"}, {}, ["gpt-4o (a)", "gpt-40 (b)"]),
            ({"a": "gpt-5", "b": "tiny"}, {"b": "gpt-5"}, ["gpt-5 (a)", "gpt-5 (b)"]),
            ({"a": "bob", "bob": ""}, {}, ["bob (a)", "bob"]),
            ({"a": "m wins. x"}, {}, ["m_wins._x (a)"]),
        ]:
            self.assertEqual(page.evaluate(LABELS, [roster, reported]), labels)

    def test_six_nodes_fit_and_their_problems_need_no_click(self):
        members = [
            a_member(i, f"node{i}", model_family=LONG_MODEL.format(i), owner=HOSTILE[:40])
            | {"answer_provider": "generativelanguage.googleapis.com"}
            for i in range(6)
        ]
        members[5] |= {"up": False, "detail": "connection refused"}
        spent = "over budget: at least ${} needed, $0.01 left of its daily budget "
        spent += "(spending.max_cost_usd_per_day: 2); it renews at midnight UTC"
        health = [{} for _ in members]
        answers = a_council(members, evidence=1)
        answers["/v1/nodes"]["node"]["members"] = health
        page = self.visit("nodes", Node([], answers))
        self.assertIn("5 of 6", page.locator("[data-outlook=warn]").inner_text())
        health[:2] = [{"over_budget": spent.format(usd)} for usd in (0.02, 0.03)]
        page.reload()
        page.locator("[data-outlook=error]").wait_for()
        problems = page.locator("[data-problem]:visible")
        named = [one.get_attribute("data-problem") for one in problems.all()]
        self.assertEqual(named, ["node0 node1", "node5", "evidence"])
        self.assertEqual(page.locator("th[scope=col]:visible").count(), 6)
        for title in "Owners and providers", "Links", "This node", "Roster":
            unfold(page, title)
        self.assert_fits(page)

    def test_the_budget_has_a_bar_and_the_estimate_a_sentence(self):
        spent = {"calls": 3, "tokens": 900, "cost_usd": 1.7}
        limits = {"max_cost_usd_per_day": 2, "max_tokens_per_day": None}
        row = spent | {"name": "alice", "id": "a", "refused": 0, "estimated": {"cost_usd": 0.4}}
        usage = {"today": spent, "limits": limits, "limits_per_member": limits, "keys": []}
        usage |= {"members": [row], "shared_ledger": True, "since_unix_ms": 0}
        model = {"member": "alice", "model": LONG_MODEL, "rounds": 1, "cost_usd": 1.2}
        model |= {"prompt_tokens": 1, "completion_tokens": 1, "unpriced_calls": 0, "current": True}
        page = self.visit("usage", Node([], {"/v1/usage": usage, "/v1/members": {"data": [model]}}))
        self.assertEqual(page.get_by_role("meter").get_attribute("aria-valuenow"), "85")
        self.assertIn("$0.40", page.locator("[data-estimated]").inner_text())
        self.assertIn("$0.50", page.locator("[data-rest]").inner_text())
        self.assert_fits(page)


if __name__ == "__main__":
    unittest.main()
