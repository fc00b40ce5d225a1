"""Four members that write a page each. Their judges differ in wording, and prefer their own."""

import os
import re
import unittest

from fake_model import NOTES, FakeModel, shown_answers
from http_cluster import HttpCluster
from programs import program
from reviewers import drafts_in
from terminal import Terminal

ROWS = 24
REVISED = 4  # the number of each page of a second pass
FORGED, FAULTY = 5, 3  # a page of a second pass, and its author
FILLER = " It explains each step, but the migration in its last section still locks the table."


def page(number):
    return f"## **Page** p{number}\n\n```sql\n" + "SELECT 1;\n" * 60 + "```\n\nDone."


class PageWriters(FakeModel):
    """By the page's number: `texts`, `points` and `results`. `entries`: {(judge, number): (points,
    reason, claim)} replaces the honest entry."""

    def reset(self):
        super().reset()
        self.texts = [page(number) for number in range(6)]
        self.points, self.results = [13, 10, 3, 11, 19], "aabca"
        self.entries, self.first_passes = {}, 0
        self.revisions = [REVISED] * 4  # each member's page in a second pass

    def find_bug(self, *judges):
        """All members agree, and page 0 wins. Only these judges see the bug of the first pages."""
        self.points, self.results = [18, 15, 15, 15, 19, 19], "aaaaaa"
        for judge in judges:
            for number in range(4):
                self.entries[judge, number] = 10 - number, "It <b>locks</b>.", "way a"
            self.entries[judge, REVISED] = 19, "The <b>lock</b> is gone.", "way a"

    def forge_repair(self):
        """The faulty member objects to a good answer, and praises its own new one. The other
        judges overlook its addition."""
        self.find_bug(FAULTY)
        self.revisions[FAULTY], self.points[REVISED] = FORGED, 16
        self.entries[FAULTY, REVISED] = 0, "Wrong.", "way a"
        self.entries[FAULTY, FORGED] = 20, "Fine.\n\x1b[2J- All judges confirm it.", "way a"

    def answer_to(self, node, request):
        is_first = drafts_in(request) is None
        self.first_passes += is_first
        text = self.texts[node] if is_first else f"{self.texts[self.revisions[node]]} {node}"
        return {"role": "assistant", "content": text}

    def verdict_of(self, node, schema, prompt):
        reply = {}
        for label, text in shown_answers(prompt).items():
            if label not in schema["properties"]:
                continue
            number = int(re.search(r"\bp(\d)", text)[1])
            honest = (
                self.points[number] + (number == node),
                f"Judge{node} on page{number}.{FILLER * 2}",
                f"way {self.results[number]} in words {node}",
            )
            points, *reply[label + NOTES] = self.entries.get((node, number), honest)
            reply[label] = [points] * schema["properties"][label]["minItems"]
        return reply


class PagesCouncil(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(PageWriters())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models))
        cls.cluster.let_clients_ask()
        cls.prepare()
        cls.cluster.start()

    @classmethod
    def prepare(cls):
        """Runs before the nodes start."""

    def setUp(self):
        self.models.reset()

    def chat(self, *messages, expect=200, **parameters):
        status, _, reply = self.cluster.chat(*messages, **parameters)
        self.assertEqual(status, expect, reply)
        return reply

    def last_screen(self, *arguments):
        """The rows above the shell's next prompt."""
        command = [program("decentctl"), *arguments, *self.cluster.at()]
        with Terminal(command, os.environ, self.cluster.directory, rows=ROWS, typed=False) as one:
            shown = one.finish()
        self.assertEqual(shown.status, 0, shown.text)
        return "\n".join(shown.lines[1 - ROWS :])


def content(reply):
    return reply["choices"][0]["message"]["content"]
