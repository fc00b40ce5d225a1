"""Members whose judges only rank, as those of `decentctl up local/360m` do."""

import json

from fake_model import FakeModel

RIGHT = [
    "The capital of France is Paris.",
    "Paris is the capital of France.",
    "It is Paris.",
    "France is governed from Paris, which has been its capital for most of the last 1,000 years.",
]


class RankingModels(FakeModel):
    """Also reports likelihoods like llama.cpp. Each byte is a token, and the likelihood falls with
    the length of the text, from below 10 points on. `texts`: the answer of each node."""

    texts = RIGHT

    def answer_of(self, node):
        return self.texts[node]

    def _serve(self, handler):
        if not handler.path.endswith("/tokenize"):
            super()._serve(handler)
            return
        request = json.loads(handler.rfile.read(int(handler.headers["Content-Length"])))
        self._reply(handler, 200, {"tokens": list(request["content"].encode())})

    def _answer(self, handler, request, match):
        if "grammar" not in request:
            super()._answer(handler, request, match)
            return
        text = [int(token.strip("<[]>")) for token in request["grammar"].split()[2:]]
        tokens = [{"bytes": [byte], "logprob": -1 - len(text) / 50} for byte in text]
        choice = {
            "message": {"role": "assistant", "content": bytes(text).decode()},
            "logprobs": {"content": [*tokens, {"bytes": [], "logprob": 0}]},
            "finish_reason": "stop",
        }
        self._reply(handler, 200, {"model": "tiny", "choices": [choice]})


def rank_only(nodes):
    for node in nodes:
        config = node.directory / "node.yaml"
        config.write_text(
            config.read_text().replace("\n  judge:\n", "\n  judge:\n    method: likelihood\n")
        )
