"""A council of `up` with three paid models that think, and their provider's own bill.

Words in a question steer all models: think-N or think-N-N-N (hidden tokens, for each model),
judge-think-N, and words-N (the answer's length). A question with "Row N" gets a label.
"""

import collections
import csv
import json
import re
import threading
import time
import types
from concurrent.futures import ThreadPoolExecutor

from fake_formats import from_chat
from fake_model import ANSWER, JUDGE, FakeModel, schema_in_prompt, text_of
from http_cluster import HttpClient
from programs import PATIENCE_SECONDS, wait_until
from unkind_provider import mark_as_cut, token_limit
from up_home import Home

MODELS = "openai/gpt-6-sol", "anthropic/claude-sonnet-5-5", "gemini/gemini-3.1-pro-preview"
PROMPT_PRICE, WRITTEN_PRICES = 2, (10, 10, 12)  # USD for a million tokens
PROBE_TOKENS = 16
Bill = collections.namedtuple("Bill", "node kind limit usd cut prompt")


class Thinkers(FakeModel):
    """It obeys token limits, and bills each request in full when it arrives."""

    def __init__(self):
        super().__init__()
        self._server.socket.listen(512)
        self.closing = threading.Event()

    def reset(self):
        super().reset()
        self.bills = []
        self.seconds = [0, 0, 0]  # of each model's calls
        self.label = lambda node, row: "A"
        self.before_reply = lambda bill: None
        self.replies = threading.Event()  # while it is clear, the models think
        self.replies.set()
        self.dropped_below = 0  # the requests before this one end without a reply
        self.drops_probe = set()  # so does the first later probe of each of these nodes
        self.silent = set()  # these nodes' new requests never get a reply, and are not billed
        self.unanswered = []  # their token limits

    def usd(self):
        return sum(bill.usd for bill in list(self.bills))

    def _text(self, node, schema, prompt):
        if schema:
            return json.dumps(self.verdict_of(node, schema, prompt))
        if row := re.search(r"Row (\d+)", prompt):
            return json.dumps({"answer": self.label(node, int(row[1]))})
        words = re.search(r" words-(\d+)", prompt)
        return self.answer_of(node) + " word" * int(words[1] if words else 0)

    def _answer(self, handler, request, match):
        node, schema = handler.node, schema_in_prompt(request)
        if node in self.silent:
            self.unanswered.append(token_limit(handler.body))
            self.closing.wait()
            return
        prompt = "\n".join(map(text_of, request["messages"]))
        found = re.search(rf" {'judge-' * bool(schema)}think-([-\d]+)", prompt)
        thoughts = int((found[1].split("-") * 3)[node]) if found else 0
        text, limit = self._text(node, schema, prompt), token_limit(handler.body)
        needed = thoughts + len(text) // 4
        read, written = 1 + len(prompt) // 4, min(needed, limit or needed)
        usd = (read * PROMPT_PRICE + written * WRITTEN_PRICES[node]) / 1e6
        bill = Bill(node, JUDGE if schema else ANSWER, limit, usd, written < needed, prompt)
        with self._changed:
            is_dropped = len(self.bills) < self.dropped_below
            if not is_dropped and limit == PROBE_TOKENS and node in self.drops_probe:
                self.drops_probe.remove(node)
                is_dropped = True
            self.bills.append(bill)
        time.sleep(self.seconds[node])
        self.replies.wait(PATIENCE_SECONDS)
        self.before_reply(bill)
        if is_dropped:
            return
        message = {"role": "assistant", "content": "" if bill.cut else text}
        usage = {"prompt_tokens": read, "completion_tokens": written}
        chat = {
            "id": "chatcmpl-test",
            "created": 0,
            "model": f"fake-{node}",
            "choices": [{"index": 0, "message": message, "finish_reason": "stop"}],
            "usage": {**usage, "total_tokens": read + written},
        }
        reply = from_chat(handler.route, chat)
        if bill.cut:
            mark_as_cut(handler.route, reply)
        self._send(handler, reply)

    def _send(self, handler, reply):
        try:
            if handler.body.get("stream"):
                self.stream(handler, reply)
                return
            handler.send_response(200)
            handler.end_headers()
            handler.wfile.write(json.dumps(reply).encode())
        except OSError:
            pass  # the node has hung up


class ThinkingCouncil(Home):
    """Its nodes share one ledger, and have the concurrency of hosted models."""

    def __init__(self, test, budget):
        super().__init__(test)
        self.models = test.enterContext(Thinkers())
        test.addCleanup(self.models.replies.set)
        test.addCleanup(self.models.closing.set)
        self.variables["GEMINI_API_KEY"] = "secret-of-gemini"
        for node, name in enumerate(["OPENAI", "ANTHROPIC", "GEMINI"]):
            self.variables[f"{name}_BASE_URL"] = self.models.url_of(node)
        self.up(*MODELS, "--no-test")
        self.run("down")
        for number, price in enumerate(WRITTEN_PRICES, 1):
            config = self.council / f"nodes/node{number}/node.yaml"
            prices = f"prompt: {PROMPT_PRICE}, completion: {price}, cache_write: 2.5"
            text = re.sub(r" +concurrency: .*\n", "", config.read_text())
            hosted = rf"\g<0>    concurrency: 8\n    prices: {{{prices}}}\n"
            config.write_text(re.sub(r"(?m)^    model: .*\n", hosted, text))
        url = self.up("--budget", budget, "--no-test")["nodes"][0]["url"]
        self.client = HttpClient(types.SimpleNamespace(http=url))

    def leave(self, usd):
        """Sets the budget so that this sum remains, and begins a new bill."""
        self.up("--budget", f"{self.usage() + usd:.6f}", "--no-test")
        self.models.bills.clear()

    def usage(self):
        return self.client.call("GET", "/v1/usage")[2]["today"]["cost_usd"]

    def chat(self, text, wait_for_all=True):
        """Returns the reply, with `decent` or with `error`."""
        client = self.client
        return (client.chat(text, wait_for_all=True) if wait_for_all else client.chat(text))[2]

    def burst(self, thoughts, clients):
        """Asks one question for each number of tokens. Returns the number of answers, and the bill
        of the questions that have failed."""
        texts = [f"Why {number}? think-{tokens}" for number, tokens in enumerate(thoughts)]
        with ThreadPoolExecutor(clients) as pool:
            replies = list(pool.map(lambda text: self.chat(text, wait_for_all=False), texts))
        failed = [text for text, reply in zip(texts, replies, strict=True) if "error" in reply]
        bills = [bill for bill in self.models.bills if any(text in bill.prompt for text in failed)]
        return len(texts) - len(failed), sum(bill.usd for bill in bills)

    def stop(self, text, drafts=False, members=None):
        """Cancels a question while the asked models think. With `drafts`, they stream."""
        def requests():
            return len(self.models.bills) + len(self.models.unanswered)

        before, path = requests(), "/v1/rounds" + "?drafts=true" * drafts
        self.models.replies.clear()
        body = {"question": text, "members": members}
        round_id = self.client.call("POST", path, body)[2]["id"]
        wait_until(lambda: requests() >= before + len(members or MODELS), "all requests")
        self.client.call("POST", f"/v1/rounds/{round_id}/cancel")
        self.client.events_of(round_id)
        self.models.replies.set()

    def batch(self, name, texts, *options):
        """Returns the labelled rows, and the ended process."""
        table, out = self.path / f"{name}.csv", self.path / f"{name}-out.csv"
        rows = [f"{i},Row {i} of {name} {text}\n" for i, text in enumerate(texts)]
        table.write_text("".join(["id,text\n", *rows]))
        question = "--prompt", "Label this: {text}", "--labels", "A,B"
        done = self.run("batch", table, *question, "--out", out, *options, expect=None)
        return list(csv.DictReader(out.read_text().splitlines())) if out.exists() else [], done
