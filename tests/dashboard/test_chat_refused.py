"""The chat shows an answer that a program would not receive, under its warning."""

import unittest

import faulty_scenes
import refused_scenes
from chats import ChatTest, answer, send
from fake_model import FakeModel


class Refused(ChatTest):
    council = faulty_scenes.THREE

    @classmethod
    def make_models(cls):
        return FakeModel()

    @classmethod
    def prepare(cls):
        cls.cluster.let_clients_ask()

    def test_each_refused_answer_has_its_warning(self):
        page = self.chat()
        for name, refused in refused_scenes.SCENES.items():
            with self.subTest(name):
                refused_scenes.cast(self.models, refused)
                turn = send(page, "When?")
                self.assertRegex(answer(turn), r"16\d8")
                self.assertIn(
                    turn.locator("[data-level]").first.get_attribute("data-level"),
                    ("low", "rejected"),
                )


if __name__ == "__main__":
    unittest.main()
