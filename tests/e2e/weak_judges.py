"""A model server whose answers and scores a test chooses freely."""

import json

from fake_model import FakeModel, shown_answers, text_of


class WeakJudges(FakeModel):
    """`messages`: the answer of each node. `points(node, text)`: the score of a node's judge.
    `reason(node, text)`: its reason."""

    def reset(self):
        super().reset()
        self.messages = []
        self.points = lambda node, text: 20
        self.reason = None

    def answer_to(self, node, request):
        return self.messages[node]

    def _answer(self, handler, request, match):
        form = (request.get("response_format") or {}).get("json_schema", {})
        if form.get("name") != "marks":
            super()._answer(handler, request, match)
            return
        node = int(match.group(1))
        shown = shown_answers("\n".join(map(text_of, request["messages"])))
        verdict = {}
        for label in form["schema"]["properties"]:
            verdict[label] = [self.points(node, shown[label])] * 5
            if self.reason:
                verdict[label] = {"reason": self.reason(node, shown[label]), "scores": verdict[label]}
        message = {"role": "assistant", "content": json.dumps(verdict)}
        self._reply(handler, 200, {"choices": [{"message": message, "finish_reason": "stop"}],
                                   "usage": {"prompt_tokens": 1000, "completion_tokens": 10}})
