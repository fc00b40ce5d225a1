"""In each API, a member's model means only this member."""

import json
import types
import unittest
from typing import Any

from fake_model import ANSWER
from http_cluster import CHAT, CLAUDE_CODE, HttpClient, error_code
from up_home import Home

CLAUDE, MESSAGES = "claude-sonnet-5-5", "/v1/messages"
TURNS = [{"role": "user", "content": "Why?"}]
BODIES = {
    CHAT: {"messages": TURNS},
    "/v1/responses": {"input": TURNS},
    MESSAGES: {"messages": TURNS, "max_tokens": 999},
}


class MemberModels(unittest.TestCase):
    def post(self, path: str, model: str, stream: bool = False, **headers: str) -> Any:
        """The status, the reply, and the calls of models."""
        for server in self.home.servers:
            server.requests.clear()
        body = {**BODIES[path], "model": model, "stream": stream}
        status, _, reply = self.http.call("POST", path, body, **headers)
        return status, reply, [one for server in self.home.servers for one in server.requests]

    def test_a_model_means_its_member_and_only_claude_code_gets_the_council(self) -> None:
        self.home = Home(self)
        models = "openai/gpt-6.1-sol", f"anthropic/{CLAUDE}", "ollama/qwen3:8b"
        url = self.home.up(*models, "--no-test")["nodes"][0]["url"]
        self.http = HttpClient(types.SimpleNamespace(http=url))
        for path in BODIES:
            for model, member in (CLAUDE, 1), (models[1], 1), ("qwen3:8b", 2), ("alice", 0):
                status, reply, calls = self.post(path, model)
                self.assertEqual((status, calls), (200, [(member, ANSWER)]), (path, reply))
                self.assertEqual((reply["model"], reply["decent"]["judged"]), (model, False))
            self.assertEqual(self.post(path, CLAUDE, stream=True)[::2], (200, [(1, ANSWER)]))
            for model in "claude-haiku-4-5", "gpt-4o", f"{CLAUDE}:alice", "":
                status, reply, calls = self.post(path, model)
                self.assertEqual((status, calls), (404, []), (path, model))
                self.assertIn("'decent'", json.dumps(reply))
        self.assertEqual(self.http.call("GET", f"/v1/models/{CLAUDE}")[0], 200)
        self.assertEqual(error_code(self.http.call("GET", "/v1/models/o3")[2]), "model_not_found")

        calls = self.post(MESSAGES, "gpt-6.1-sol", **CLAUDE_CODE)[2]
        self.assertEqual(calls, [(0, ANSWER)])
        for model in CLAUDE, "claude-haiku-4-5":
            calls = self.post(MESSAGES, model, **CLAUDE_CODE)[2]
            self.assertEqual({member for member, _ in calls}, {0, 1, 2})


if __name__ == "__main__":
    unittest.main()
