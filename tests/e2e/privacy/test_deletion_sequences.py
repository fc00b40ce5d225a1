"""Random days with conversations and deletions. After each deletion, no file has a deleted token,
and all other rounds remain. DECENTD_DELETION_SEEDS=7,8 runs other seeds."""

import os
import random
import secrets
import shutil
import threading
import types
import unittest
from dataclasses import dataclass, field

from brief import sample
from chat_terminal import ChatTerminal
from fake_model import ANSWER, JUDGE
from http_cluster import CHAT, HttpClient
from programs import wait_until
from stored_tokens import TokenModels, new_token, tokens_in
from up_home import Home

SEEDS = os.environ.get("DECENTD_DELETION_SEEDS", sample("1,2,3,4", brief="1")).split(",")
STEPS = sample(60, brief=24)
CTRL_C = "\x03"


@dataclass
class Conversation:
    tokens: list = field(default_factory=list)
    rounds: set = field(default_factory=set)
    # For each earlier answer: the arguments or the fields that continue from it.
    branches: list = field(default_factory=list)
    interface: str = ""

    def text(self):
        self.tokens.append(new_token())
        return f"What about {self.tokens[-1]} here?"


class Day:
    def __init__(self, test, seed):
        self.test, self.chance = test, random.Random(seed)
        self.home = Home(test, models=TokenModels)
        self.models = self.home.servers[0]
        entries = [f"fake-{i}@{self.models.url_of(i)}" for i in range(3)]
        url = self.home.up(*entries, "--no-test")["base_url"]
        self.api = HttpClient(types.SimpleNamespace(http=url.removesuffix("/v1")))
        self.kept, self.deleted, self.has_fourth = [], [], False
        self.removed_folders = set()

    def node_folders(self):
        return sorted(set(self.home.council.glob("nodes/node*/")) - self.removed_folders)

    def stored_rounds(self):
        def all_ended():
            rounds = self.home.json("rounds", "ls", "--limit", 1000)["rounds"]
            return all(one["finished_unix_ms"] for one in rounds) and [rounds]

        return {one["id"] for one in wait_until(all_ended, "all rounds end")[0]}

    def post(self, path, **body):
        status, _, reply = self.api.call("POST", path, {"wait_for_all": True, **body})
        self.test.assertEqual(status, 200, reply)
        return reply

    def ask(self, one, branch):
        text, words = one.text(), [*(branch or []), "--wait-for-all"]
        if self.chance.random() < 0.3:
            letter = self.home.path / "letter.txt"
            letter.write_text(
                f"{secrets.token_hex(30_000)} {one.text()} {secrets.token_hex(9_000)}"
            )
            words += ["--file", letter]
        reply = self.home.json("ask", text, *words, "-m", self.chance.choice(["decent", "fake-1"]))
        if self.chance.random() < 0.3:
            self.home.run("check", reply["round_id"], "-m", "decent")
        return ["--continue-from", reply["round_id"]]

    def loop(self, one, _):
        command = [self.home.decentctl, "chat", "--wait-for-all"]
        with ChatTerminal(command, self.home.variables, self.home.path) as chat:
            chat.await_prompt()
            stops_first = self.chance.random() < 0.5
            if not stops_first:
                chat.enter(one.text())
                chat.enter(one.text())
                chat.enter(self.chance.choice(["/check", "/undo"]))
            for node in range(4):
                self.models.hold(node, JUDGE)
            chat.type(one.text() + "\r")
            self.models.wait_for_held(0, JUDGE)
            chat.type(CTRL_C)
            chat.await_text(r"(?s)Stopped.*council> ")
            self.models.release()
            chat.enter(one.text())

    def completions(self, one, branch):
        messages = [*(branch or []), {"role": "user", "content": one.text()}]
        if branch and self.chance.random() < 0.3:
            self.stop_request(messages)
            messages[-1] = {"role": "user", "content": one.text()}
        model = self.chance.choice(["decent", "decent-merge", "decent-solo:fake-2"])
        reply = self.post(CHAT, model=model, messages=messages)
        return [
            *messages,
            {"role": "assistant", "content": reply["choices"][0]["message"]["content"]},
        ]

    def stop_request(self, messages):
        self.models.hold(0, ANSWER)
        body = {"messages": messages, "wait_for_all": True}
        round_id = self.api.call("POST", "/v1/rounds", body)[2]["id"]
        self.models.wait_for_held(0, ANSWER)
        self.api.call("POST", f"/v1/rounds/{round_id}/cancel")
        self.api.events_of(round_id)
        self.models.release()

    def responses(self, one, branch):
        reply = self.post("/v1/responses", model="decent", input=one.text(), **(branch or {}))
        return {"previous_response_id": reply["id"]}

    def take_turn(self, one):
        before = self.stored_rounds()
        branch = self.chance.choice(one.branches) if one.branches else None
        if continuation := getattr(self, one.interface)(one, branch):
            one.branches.append(continuation)
        one.rounds |= self.stored_rounds() - before

    def begin(self):
        interface = self.chance.choice(["ask", "loop", "completions", "responses"])
        self.kept.append(Conversation(interface=interface))
        self.take_turn(self.kept[-1])

    def follow_up(self):
        if open_ones := [one for one in self.kept if one.branches]:
            self.take_turn(self.chance.choice(open_ones))

    def change_roster(self):
        if self.has_fourth:
            self.removed_folders.add(self.node_folders()[-1])
            self.home.run("up", "--remove", "fake-3")
        elif not self.removed_folders:
            self.home.run("up", "--add", f"fake-3@{self.models.url_of(3)}", "--no-test")
        self.has_fourth = len(self.node_folders()) == 4

    def restart(self):
        self.home.run("down")
        self.home.run("up", "--no-test")

    def recover(self):
        self.home.run("rounds", "recover", "--dir", self.chance.choice(self.node_folders()))

    def audit(self):
        self.test.assertEqual(self.home.json("audit")["missing_proofs"], [])

    def tokens_of(self, one):
        return {*one.tokens}.union(*(self.models.written.get(token, ()) for token in one.tokens))

    def delete(self):
        if not self.kept:
            return
        one = self.kept.pop(self.chance.randrange(len(self.kept)))
        self.test.assertIn(one.tokens[0], tokens_in(*self.node_folders()))
        ways = [self.delete_by_id, self.delete_by_text]
        if one.interface in ("completions", "responses"):
            ways.append(self.delete_by_requests)
        with Searching(self.api, one.tokens[0]):
            self.chance.choice(ways)(one)
        self.deleted.append(one)
        self.check()

    def delete_by_id(self, one):
        named = self.chance.choice(sorted(one.rounds))
        reply = self.home.json("rounds", "delete", named[:8], "--yes")
        self.test.assertEqual(set(reply["deleted"]), one.rounds, one)

    def delete_by_text(self, one):
        reply = self.home.json("rounds", "delete", "--containing", "--yes", text=one.tokens[0])
        self.test.assertEqual(set(reply["deleted"]), one.rounds, one)

    def delete_by_requests(self, one):
        for round_id in one.rounds:
            status, _, reply = self.api.call("DELETE", f"/v1/rounds/{round_id}")
            self.test.assertEqual(status, 200, reply)
        tokens = self.tokens_of(one)
        wait_until(lambda: not tokens & tokens_in(*self.node_folders()), "the nodes compact")

    def check(self):
        found = tokens_in(*self.node_folders(), self.home.path / ".local/state")
        for one in self.deleted:
            self.test.assertEqual(found & self.tokens_of(one), set(), one)
        self.test.assertEqual(self.stored_rounds(), set().union(*(one.rounds for one in self.kept)))

    def run(self):
        steps = {
            self.begin: 5,
            self.follow_up: 8,
            self.delete: 4,
            self.change_roster: 1,
            self.restart: 1,
            self.recover: 1,
            self.audit: 1,
        }
        for step in self.chance.choices(list(steps), list(steps.values()), k=STEPS):
            step()
        for step in self.delete, self.restart, self.recover, self.audit, self.check:
            step()
        self.test.assertEqual(self.home.json("audit", "--proofs")["missing_proofs"], [])


class Searching:
    """A user who searches again and again, so that the node has open iterators."""

    def __init__(self, api, text):
        self._done = threading.Event()
        self._thread = threading.Thread(target=self._search, args=(api, text))

    def _search(self, api, text):
        while not self._done.wait(0.01):
            api.call("GET", f"/v1/rounds?search={text}")

    def __enter__(self):
        self._thread.start()

    def __exit__(self, *_):
        self._done.set()
        self._thread.join()


@unittest.skipUnless(shutil.which("sst_dump"), "sst_dump is not installed")
class Sequences(unittest.TestCase):
    def test_deleted_texts_are_gone_and_all_others_stay(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                try:
                    Day(self, seed).run()
                finally:
                    self.doCleanups()


if __name__ == "__main__":
    unittest.main()
