"""Stand-ins that keep a cache of prompts and a bill by their providers' published rules, and a
council of them whose clock can skip pauses. A token is four bytes.

OpenAI, from the type PromptCacheOptions of openai 3.77.0 and
https://developers.openai.com/api/docs/guides/prompt-caching: a request reads a stored beginning
only at one of its latest 80 breakpoints, and writes the latest four. Unless its mode is `explicit`,
messages end with breakpoints too. A beginning needs 1,024 tokens, and stays for 30 minutes.

Anthropic, from https://platform.claude.com/docs/en/build-with-claude/prompt-caching: a request has
at most four marks, and writes each. It reads a stored beginning up to 20 blocks before a mark. A
beginning stays for five minutes, or for an hour at twice the prompt's price. It exists only when
the reply begins. The minimum of 512 tokens is from the list of models of litellm 1.115.1.

OpenRouter, from the type ChatRequest of openrouter 1.3.277 and
https://openrouter.ai/docs/guides/best-practices/prompt-caching: each endpoint has its own cache.
`session_id` keeps the endpoint. Without it, the first messages choose one.

xAI, from https://docs.x.ai/developers/advanced-api-usage/prompt-caching/maximizing-cache-hits: each
server caches equal beginnings without marks, and the header x-grok-conv-id chooses the server.

Assumed: three endpoints or servers, a lifetime of five minutes at xAI, and a schema of the reply
that precedes the prompt everywhere.
"""

import collections
import contextlib
import dataclasses
import hashlib
import json
import os
import random
import threading
import time
from unittest import mock

import faked_clock
from cluster import set_models
from fake_formats import blocks
from fake_model import ANSWER, JUDGE, schema_in_prompt, text_of
from finders import usual_findings
from hook_events import WaryJudges
from http_cluster import HttpCluster
from programs import decentctl, decentctl_json

GPT, CLAUDE = "openai/gpt-6.1-sol", "anthropic/claude-sonnet-5-5"
ROUTED_GPT, GROK = "openrouter/openai/gpt-6.1-sol", "xai/grok-4.7"
# USD for a million tokens: prompt, completion, read, written.
PRICES = {
    GPT: (2, 10, 0.1, 2.5),
    CLAUDE: (2, 10, 0.1, 2.5),
    ROUTED_GPT: (2, 10, 0.1, 2.5),
    GROK: (2, 6, 0.5, 2),
}
TIERS = {"default": 1, "flex": 0.5, "priority": 2}
MINUTE, HOUR, SERVERS, PIECE_BYTES = 60, 3_600, 3, 512


def words(tokens, seed=0):
    """Lines of random words with about so many tokens."""
    numbers = random.Random(seed)
    known = ["river", "town", "bridge", "old", "market", "north", "water", "stone", "road", "mill"]
    lines = (" ".join(numbers.choices(known, k=14)) for _ in range(tokens // 15 + 1))
    return ".\n".join(lines)[: 4 * tokens]


@dataclasses.dataclass
class Beginning:
    """A prompt up to the end of one block."""

    digest: str
    tokens: int
    mark: dict | None
    ends_message: bool


@dataclasses.dataclass
class Charge:
    node: int
    kind: str
    prompt: int
    body: dict
    read: int = 0
    written: int = 0
    written_long: int = 0  # a part of `written`
    usd: float = 0  # of the prompt, as the two below
    uncached_usd: float = 0
    reply_usd: float = 0


def beginnings_of(body, piece_bytes=None):
    """With `piece_bytes`, each such piece of a text counts as a block."""
    form = body.get("text") or body.get("response_format") or body.get("output_config")
    tools = json.dumps(body.get("tools", ""))
    digest, size, found = hashlib.sha256(f"{tools}{form}".encode()), len(tools), []
    messages = [{"role": "system", "content": body["system"]}] if "system" in body else []
    for message in messages + (body.get("input") or body["messages"]):
        digest.update(message.get("role", "").encode())
        for block in blocks(message.get("content") or message.get("output")) or [message]:
            block = dict(block)
            mark = block.pop("cache_control", None) or block.pop("prompt_cache_breakpoint", None)
            data = (block.get("text") or json.dumps(block)).encode()
            step = piece_bytes or len(data)
            for at in range(0, len(data), step):
                digest.update(data[at : at + step] + b"\0")
                size += len(data[at : at + step])
                found.append(Beginning(digest.hexdigest(), size // 4, mark, False))
        found[-1].ends_message = True
    return found


def openai_places(body):
    """The beginnings that a request can read, and those that it writes, with their lifetimes."""
    found = beginnings_of(body)
    marked = [one for one in found if one.mark]
    read, written = marked[-80:], marked[-4:]
    if body.get("prompt_cache_options", {}).get("mode") != "explicit":
        read = [one for one in found if one.mark or one.ends_message][-80:]
        written = [*marked[-3:], found[-1]]
    return read, [(one, 30 * MINUTE) for one in written if one.tokens >= 1_024]


def anthropic_places(body):
    found = beginnings_of(body)
    marked = [i for i, one in enumerate(found) if one.mark]
    lifetimes = [HOUR if found[i].mark.get("ttl") == "1h" else 5 * MINUTE for i in marked]
    assert len(marked) <= 4 and lifetimes == sorted(lifetimes, reverse=True), lifetimes
    read = [one for i in marked for one in found[max(0, i - 19) : i + 1]]
    written = [(found[i], lifetime) for i, lifetime in zip(marked, lifetimes, strict=True)]
    return read, [(one, lifetime) for one, lifetime in written if one.tokens >= 512]


def xai_places(body):
    found = beginnings_of(body, PIECE_BYTES)
    return found, [(one, 5 * MINUTE) for one in found]


class CachingProviders(WaryJudges):
    """`names`: a key of PRICES for each node. A test can set `seconds` before a reply begins, the
    `tier` that OpenAI reports, and `objection(body, headers)`, which returns an error or None."""

    def __init__(self, names):
        super().__init__()
        self.names, self.charges, self.rejected = names, [], []
        self.seconds, self.skipped_seconds, self.tier = 0, 0, "default"
        self.objection = lambda body, headers: None
        self._stored = {}  # by node, server and digest: the end of the lifetime, and its length
        self._lock, self._servers = threading.Lock(), random.Random(1)

    def answer_to(self, node, request):
        if '"findings"' in text_of(request["messages"][0]) + text_of(request["messages"][-1]):
            text = json.dumps({"findings": usual_findings(node % 3, "")})
        elif "LABEL is one of" in text_of(request["messages"][-1]):
            text = '{"answer": "yes"}'
        else:
            is_row = "The text: Row " in text_of(request["messages"][-1])
            text = words(20 if is_row else 300, f"{node} {len(self.charges)}")
        return {"role": "assistant", "content": text}

    def _server_of(self, handler):
        name, body = self.names[handler.node], handler.body
        if name == GROK:
            key = handler.headers["x-grok-conv-id"] or self._servers.random()
        elif name == ROUTED_GPT:
            key = body.get("session_id") or [text_of(one) for one in body["messages"][:2]]
        else:
            return 0
        return hashlib.sha256(str(key).encode()).digest()[0] % SERVERS

    def _answer(self, handler, request, match):
        node, body = handler.node, handler.body
        if error := self.objection(body, handler.headers):
            self.rejected.append(node)
            self._reply(handler, 400, {"error": error})
            return
        places = {CLAUDE: anthropic_places, GROK: xai_places}.get(self.names[node], openai_places)
        readable, written = places(body)
        kind = JUDGE if schema_in_prompt(request) else ANSWER
        handler.charge = charge = Charge(node, kind, beginnings_of(body)[-1].tokens, body)
        with self._lock:
            server, now = self._server_of(handler), time.time() + self.skipped_seconds
            for one in readable:
                end, lifetime = self._stored.get((node, server, one.digest), (0, 0))
                if end >= now:
                    charge.read = max(charge.read, one.tokens)
                    self._stored[node, server, one.digest] = now + lifetime, lifetime
        time.sleep(self.seconds)
        with self._lock:
            for one, lifetime in written:
                key, new = (node, server, one.digest), max(0, one.tokens - charge.read)
                if self._stored.get(key, (0, 0))[0] < now:
                    self._stored[key] = now + lifetime, lifetime
                charge.written = new * (self.names[node] != GROK)
                charge.written_long = new if lifetime == HOUR else charge.written_long
        super()._answer(handler, request, match)

    def _reply(self, handler, status, body):
        if status == 200:
            self._bill(handler.charge, body)
        super()._reply(handler, status, body)

    def _bill(self, charge, reply):
        name, completion = self.names[charge.node], reply["usage"]["completion_tokens"]
        factor = TIERS[self.tier] if name == GPT else 1
        prompt, written_reply, read, write = (factor * one / 1e6 for one in PRICES[name])
        charge.uncached_usd, charge.reply_usd = prompt * charge.prompt, written_reply * completion
        charge.usd = (
            prompt * (charge.prompt - charge.read - charge.written + 2 * charge.written_long)
            + read * charge.read
            + write * (charge.written - charge.written_long)
        )
        reply["service_tier"] = self.tier if name == GPT else None
        reply["usage"] |= {
            "prompt_tokens": charge.prompt,
            "total_tokens": charge.prompt + completion,
            "prompt_tokens_details": {
                "cached_tokens": charge.read,
                "cache_write_tokens": charge.written,
            },
            "cost": charge.usd + charge.reply_usd,
        }
        self.charges.append(charge)


def ratio(charges):
    """The price of the prompts, against their price without a cache."""
    return sum(one.usd for one in charges) / sum(one.uncached_usd for one in charges)


class CachingCouncil:
    """Members at these providers, with list prices. `settings`: further lines for each model.
    `spending`: that section of each node. With `skips_pauses`, all programs have a faked clock."""

    def __init__(self, stack, names, settings=(), spending=None, skips_pauses=False):
        self.models = stack.enter_context(CachingProviders(names))
        self.cluster = stack.enter_context(HttpCluster(self.models, n=len(names)))
        self.folder = self.cluster.directory
        self.clock_variables = {}
        if skips_pauses:
            self.skip(0)
            self.clock_variables = faked_clock.environment(
                self.folder / "clock", faked_clock.LIBRARIES
            )
            stack.enter_context(mock.patch.dict(os.environ, self.clock_variables))
        for node, name in zip(self.cluster.nodes, names, strict=True):
            url, provider = self.models.url_of(node.index), name.partition("/")[0].upper()
            lines = [f"model: {name}", "concurrency: 8", *settings]  # as `up` sets it
            set_models(node.directory / "node.yaml", lines)
            node.configure(**({"spending": spending} if spending else {}))
            node.daemon_environment = {
                f"{provider}_BASE_URL": url.removesuffix("/v1") if name == CLAUDE else url,
                f"{provider}_API_KEY": "key-of-the-provider",
            }
        self.cluster.let_clients_ask()
        self.cluster.start()

    def skip(self, seconds):
        self.models.skipped_seconds += int(seconds)
        following = self.folder / "clock.next"
        following.write_text(f"+{self.models.skipped_seconds}\n")
        following.replace(self.folder / "clock")

    @contextlib.contextmanager
    def charged(self):
        """Yields a dictionary, which then gets the block's charges by model and kind."""
        first, charges = len(self.models.charges), collections.defaultdict(list)
        yield charges
        for one in self.models.charges[first:]:
            charges[self.models.names[one.node], one.kind].append(one)

    def counted_and_billed(self, node):
        """In USD, since the start: the node's `usage`, and its provider's bill."""
        usage = decentctl_json("usage", "--since", "30d", *self.cluster.at(node))
        own = [one for one in self.models.charges if one.node == node.index]
        counted = sum(member["cost_usd"] for member in usage["members"])
        return counted, sum(one.usd + one.reply_usd for one in own)

    def ask(self, *arguments):
        options = "--wait-for-all", "--id-file", self.folder / "answer.id"
        return decentctl_json("ask", *arguments, *options, *self.cluster.at())

    def check(self):
        """Lets all members check the last answer, with any outcome."""
        answer = (self.folder / "answer.id").read_text().strip()
        report = decentctl_json("check", answer, "-m", "decent", *self.cluster.at(), expect=None)
        assert "error" not in report, report

    def converse(self, tokens, turns, pause=0, options=()):
        """Asks about a new document of so many tokens, and continues after each pause."""
        document = self.folder / "document.txt"
        document.write_text(words(tokens, len(self.models.charges)))
        self.ask("Summarise this.", "--file", document, *options)
        for turn in range(1, turns):
            self.skip(pause)
            self.ask("--continue", f"And part {turn}?", *options)

    def label(self, rows, tokens, *options, flag="--prompt"):
        """Asks about each row of a table. `flag` has new instructions of so many tokens."""
        table, instructions = self.folder / "rows.csv", words(tokens, len(self.models.charges))
        cells = (f"Row {i}: " + words(40, i).replace("\n", " ") for i in range(rows))
        table.write_text("\n".join(["text", *cells, ""]))
        texts = {"--prompt": "The text: {text}", "--system": ""}
        texts[flag] = f"{instructions}\n{texts[flag]}"
        flags = [word for name, text in texts.items() if text for word in (name, text)]
        decentctl("batch", table, *flags, *options, *self.cluster.at(), timeout=1_800)

    def chat(self, *messages, **body):
        status, _, reply = self.cluster.chat(*messages, wait_for_all=True, **body)
        assert status == 200, reply
        return reply
