"""What a release has delivered stays readable, what it has withheld stays withheld, and the proofs
keep their results."""

import json
import unittest

import stored_answers
import stored_home
from exit_statuses import LOW_CONFIDENCE
from fake_model import text_of
from http_client import get
from releases import WITH_ALLOWANCES, WITH_VETO
from stored_answers import QUESTION, SCENES, VETOES
from stored_checks import state
from stored_conversations import respond
from up_home import THREE, Home

NEW = "And then?"


def result_of(report):
    confidence = report["confidence"]
    return report["winner"], confidence["level"], confidence["basis"]


def too_long_in(report):
    return [[cell["too_long"] for cell in row["cells"]] for row in report["board"]["rows"]]


class DeliveredAnswers(unittest.TestCase):
    release, unread = WITH_ALLOWANCES, ("too long", "far too long")

    @classmethod
    def setUpClass(cls):
        cleanups = unittest.TestCase()
        cls.addClassCleanup(cleanups.doCleanups)
        cls.home = home = Home(cleanups)
        stored_home.extract(stored_answers.archive_of(cls.release), home, THREE)
        cls.stored = json.loads((home.path / "answers.json").read_text())
        cls.url = home.json("up", "--no-test")["nodes"][0]["url"]

    def read(self, path):
        status, _, reply = get(self.url + path)
        self.assertEqual(status, 200, reply)
        return json.loads(reply)

    def heard(self):
        return list(map(text_of, self.home.servers[0].last_question["messages"]))

    def test_each_proof_keeps_its_result(self):
        for name in SCENES:
            with self.subTest(name):
                old = self.stored[name]["verify"]
                for command in ("verify", f"{name}.bundle"), ("rounds", "show", old["round_id"]):
                    new = self.home.json(*command, expect=None)
                    self.assertTrue(new["authenticated"])
                    self.assertEqual(new["answer"], old["answer"])
                    self.assertEqual(result_of(new), result_of(old))

    def test_an_answer_that_the_judges_did_not_read_stays_marked(self):
        for name in self.unread:
            with self.subTest(name):
                marks = too_long_in(self.home.json("verify", f"{name}.bundle"))
                self.assertEqual(marks, too_long_in(self.stored[name]["verify"]))
                self.assertIn([True] * 3, marks)

    def test_each_response_opens_whole_and_continues(self):
        for name in SCENES:
            with self.subTest(name):
                old = self.stored[name]["response"]
                self.assertEqual(self.read(f"/v1/responses/{old['id']}")["output"], old["output"])
                (item,) = old["output"]
                asked, follow_up = ({"role": "user", "content": one} for one in (QUESTION, NEW))
                for body in (
                    {"previous_response_id": old["id"], "input": NEW},
                    {"input": [asked, {"id": item["id"]}, follow_up]},
                ):
                    self.home.servers[0].last_question = None
                    status, reply = respond(self.url, {"model": "decent", **body})
                    self.assertEqual(status, 200, reply)
                    self.assertEqual(self.heard(), [QUESTION, item["content"][0]["text"], NEW])

    def test_a_rejected_answer_keeps_its_receipt_and_its_conversation(self):
        receipt = json.loads((self.home.path / "receipt.json").read_text())
        verified = self.home.json("verify", "receipt.json")
        self.assertEqual(verified["answer"], receipt["choices"][0]["message"]["content"])
        old = self.stored["rejected"]["ask"]
        self.home.run("ask", NEW, "--continue-from", old["round_id"], "--wait-for-all")
        self.assertEqual(self.heard(), [QUESTION, old["answer"], NEW])


class WithVeto(DeliveredAnswers):
    release, unread = WITH_VETO, ("far too long",)

    def each_withheld(self):
        return [
            (name, front_end, report)
            for name in VETOES
            for front_end, report in self.stored[name]["withheld"].items()
        ]

    def test_a_withheld_answer_stays_withheld(self):
        for name, front_end, old in self.each_withheld():
            with self.subTest(name, front_end=front_end):
                show = "rounds", "show", old["round_id"]
                new = self.home.json(*show, expect=LOW_CONFIDENCE)
                self.assertEqual(
                    (new["answer"], new["ending"], new["veto"]),
                    (None, "low_confidence", VETOES[name]),
                )
                report = self.read(f"/v1/rounds/{old['round_id']}")["decent"]
                self.assertEqual(report["veto"], VETOES[name])
                response = f"resp_{old['round_id']}"
                self.assertEqual(get(f"{self.url}/v1/responses/{response}")[0], 404)
                follow_up = {"model": "decent", "input": NEW, "previous_response_id": response}
                self.assertEqual(respond(self.url, follow_up)[0], 400)

    def test_the_proof_of_a_withheld_answer_keeps_its_result(self):
        for name, front_end, old in self.each_withheld():
            with self.subTest(name, front_end=front_end):
                new = self.home.json("verify", f"{name}.{front_end}.bundle", expect=None)
                self.assertEqual((new["authenticated"], new["veto"]), (True, VETOES[name]))
                self.assertEqual(result_of(new), result_of(old))

    def test_a_person_continues_the_withheld_answer_that_the_terminal_has_shown(self):
        name = "against the majority"
        self.home.confirm("ask", "-c", NEW, "--wait-for-all", **state(self.home, name))
        self.assertEqual(self.heard(), [QUESTION, SCENES[name].answers[2], NEW])


if __name__ == "__main__":
    unittest.main()
