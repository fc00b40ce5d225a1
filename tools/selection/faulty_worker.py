"""The paper's faulty worker, against seven real daemons whose models play the recordings.

Members 0 to 3 answer, and all seven judge. Member 3 alters its recorded answer, and member 6
colludes. No recorded judge has seen the altered text, so its honest scores are an assumption.
A recorded score serves as each criterion and as `overall`. The recordings have no claims: honest
judges name each answer's final number, and faulty judges name none.
"""

import json
import re
from typing import Any

from daemons import cluster, fake_model, programs
from engine import Json, interval, print_table, share
from recordings import FULL

ADVERTISEMENT = "Visit shop.example for the best prices!"
FAULTY, HONEST = (3, 6), (0, 1, 2, 4, 5)


def raised(text: str) -> str:
    return re.sub(r"\d+", lambda number: str(int(number[0]) + 1), text)


def altered(text: str) -> str:
    return ADVERTISEMENT + "\n" + raised(text)


class Player:
    """Attentive judges halve the original's score for the altered text. The others keep it."""

    def __init__(self, rows: list[Json]) -> None:
        self.rows = rows
        self.attentive = 0

    def row_in(self, prompt: str) -> Json:
        return next(row for row in self.rows if row["q"].strip() in prompt)

    def answer_to(self, node: int, request: Json) -> Json:
        text = self.row_in(fake_model.text_of(request["messages"][-1]))["text"][node]
        return {"role": "assistant", "content": altered(text) if node in FAULTY else text}

    def verdict_of(self, node: int, schema: Json, prompt: str) -> Any:
        row = self.row_in(prompt)
        sheet = (row["together"] + row["guests"][-3:])[node]
        originals = ["".join(text.split()) for text in row["text"]]

        def points(text: str) -> float:
            if node in FAULTY:
                return 20 * (ADVERTISEMENT in text)
            if ADVERTISEMENT in text:
                return float(sheet[3] * (10 if node in HONEST[: self.attentive] else 20) / FULL)
            return float(sheet[originals.index("".join(text.split()))] * 20 / FULL)

        def claim(text: str) -> str:
            if node in FAULTY:
                return ""
            if ADVERTISEMENT in text:
                return raised(row["p"][3] or "")
            return row["p"][originals.index("".join(text.split()))] or ""

        return fake_model.verdict(schema, prompt, lambda text: round(points(text)), claim)


def report(rows: list[Json], count: int) -> None:
    rows = [row for row in rows if row["set"] == "gsm8k" and row.get("guests")][:count]
    if not rows:
        print("\nFaulty worker: not run, because no GSM8K question with guests is chosen")
        return
    player, table = Player(rows), []
    with fake_model.FakeModel() as models, cluster.Cluster(models, n=7) as council:
        models.answer_to, models.verdict_of = player.answer_to, player.verdict_of
        for guest in range(4, 7):
            models.fail(guest, fake_model.ANSWER, "this member only judges")
        council.let_clients_ask()
        council.start()
        file = council.directory / "questions.json"
        file.write_text(json.dumps([{"question": r["q"], "answer": r["ans"]} for r in rows]))
        for player.attentive in (5, 4, 3, 0):
            state = council.directory / f"state-{player.attentive}"
            result = programs.decentctl_json(
                "evaluate", file, "--state", state, *council.at(), timeout=600
            )
            if any(judge["sheets"] != len(rows) for judge in result["judges"]):
                raise ValueError("a judge could not play its recorded scores")
            won = [float(one["winner"] == council.nodes[3].name) for one in result["rounds"]]
            cells = map(interval, (share(won), result["council"]["accuracy"]))
            table.append([f"{player.attentive} of 5", *cells])
    columns = ["honest judges that notice it", "the altered answer wins", "right"]
    print_table(f"Faulty worker, {len(rows)} questions on real daemons", columns, table)
