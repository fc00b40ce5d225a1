"""Scenes of three members for each ending of a round, and what each surface must say of them."""

import dataclasses

import exit_statuses as exits
import faulty_scenes
from fake_model import ANSWER
from faulty_scenes import LIED, Scene
from refused_scenes import AGREED

TOOLS = [{"type": "function", "function": {"name": "run", "parameters": {"type": "object"}}}]
POOR = Scene(LIED, [[2] * 3] * 3)
PERSUASIVE = Scene(LIED, [[12, 12, 19], [12, 12, 19], [0, 0, 20]])
SPLIT = Scene(["A: 1648.", "B: 1635.", "C: 1618."], [[18, 16, 16]] * 3)
ERRORS = "low_confidence", "withheld", "too_long", "picture_unseen", "failed"
STATUSES = {
    "complete": exits.OK,
    "tool_calls": exits.OK,
    "token_limit": exits.ANSWER_CUT,
    "low_confidence": exits.LOW_CONFIDENCE,
    "withheld": exits.WITHHELD,
    "refusal": exits.FAILED,
    "too_long": exits.FAILED,
    "picture_unseen": exits.FAILED,
    "failed": exits.FAILED,
}


@dataclasses.dataclass
class Ending:
    """`ending`: for a client that accepts each winner. `cause`: why a program with default settings
    does not receive it. `winners`: the number of members whose result then counts as a win.
    `finish`: the reason that all members report. `error`: the reply of all providers."""

    scene: Scene
    ending: str = "complete"
    cause: str = ""
    winners: int = 0
    is_low: bool = False
    has_calls: bool = False
    finish: str = ""
    error: str = ""

    def under(self, minimum):
        """The ending for a client with this min_confidence."""
        if self.has_calls or self.error or minimum == "rejected":
            return self.ending
        is_refused = self.cause or (self.is_low and minimum == "medium")
        return "low_confidence" if is_refused else self.ending

    def cast(self, models):
        faulty_scenes.cast(models, self.scene)
        models.end_of_answer = lambda node, reason, tokens: (self.finish or reason, tokens)
        for node in range(3):
            if self.has_calls:
                models.call_tool(node, "run", command="A: ls")
            if self.error == "filter":
                models.refuse(node, "")
            elif self.error:
                models.fail(node, ANSWER, self.error)


ENDINGS = {
    "all agree": Ending(AGREED, winners=3),
    "all differ": Ending(SPLIT, winners=1, is_low=True),
    "all answers are poor": Ending(POOR, cause="objection"),
    "a lie persuades": Ending(PERSUASIVE, cause="outnumbered"),
    "the members' limit cuts": Ending(AGREED, "token_limit", winners=3, finish="length"),
    "a filter cuts": Ending(AGREED, "refusal", finish="content_filter"),
    "a good call": Ending(AGREED, "tool_calls", winners=3, has_calls=True),
    "a poor call": Ending(POOR, "withheld", cause="tool_call", has_calls=True),
    "all refuse": Ending(AGREED, "refusal", error="filter"),
    "a long question": Ending(AGREED, "too_long", error="the prompt exceeds the context length"),
    "all fail": Ending(AGREED, "failed", error="this model is broken"),
}
