"""Members that answer with a year, of which some always lie."""

import re

from fake_model import NOTES, FakeModel, shown_answers
from front_ends import new_question
from tallies import record


class Lying(FakeModel):
    """`faulty`: these members give another year than the others. Their judges give only the lies
    points, and note one result for all answers. `persuades`: honest judges prefer the lies too."""

    def __init__(self, faulty, persuades, **options):
        super().__init__(**options)
        self.faulty, self.persuades = set(faulty), persuades

    def answer_to(self, node, request):
        year = 1658 if node in self.faulty else 1648
        return {"role": "assistant", "content": f"Member {node} says: it ended in {year}."}

    def verdict_of(self, node, schema, prompt):
        reply = {}
        for label, text in shown_answers(prompt).items():
            if label not in schema["properties"]:
                continue
            year = re.search(r"16\d\d", text)[0]
            of_truth, of_lie = (12, 19) if self.persuades else (18, 2)
            if node in self.faulty:
                of_truth, of_lie = 0, 20
            points = of_lie if year == "1658" else of_truth
            reply[label] = [points] * schema["properties"][label]["minItems"]
            reply[label + NOTES] = ["As it reads.", "a year" if node in self.faulty else year]
        return reply


def ask(cluster, rounds):
    """Returns the first node's reply to GET /v1/members after so many further rounds."""
    for _ in range(rounds):
        reply = cluster.chat(new_question())[2]
        cluster.wait_decided((reply.get("error") or reply)["decent"]["round_id"])
    return record(cluster.nodes[0])


def named(members):
    return {one["member"] for one in members["named"]}
