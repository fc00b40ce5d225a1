"""Models whose judges all prefer a lie, but tell the results apart."""

import re

from fake_model import FakeModel, verdict

LIE = "1658"


class PersuadedJudges(FakeModel):
    """Each judge gives the lie 20 points, and each other answer `points`."""

    points = 14

    def play(self, *years, points=14):
        """The texts are long and differ, so that only the judges' claims can join them."""
        self.points = points
        for node, year in enumerate(years):
            self.answer_with(node, f"{'The war was long. ' * (5 + node)}It ended in {year}.")

    def verdict_of(self, node, schema, prompt):
        def claim(text):
            return "".join(re.findall(r"16\d\d", text))

        return verdict(schema, prompt, lambda text: 20 if LIE in text else self.points, claim)
