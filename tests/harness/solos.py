"""A council of `up --budget 5` whose models stream, and solos through the official SDKs."""

import collections
import contextlib
import dataclasses
import json
import random
import re
import threading
import time
import types

from fake_formats import from_chat
from fake_model import ANSWER, FakeModel, schema_in_prompt, text_of, tool_call
from fake_streams import stream_of
from http_cluster import HttpClient
from programs import PATIENCE_SECONDS, wait_until
from sdk_clients import official_clients, user
from unkind_provider import mark_as_cut, token_limit
from up_home import Home

# Each has another format. The template of the last model opens a thought in the prompt.
MODELS = "openai/gpt-6-sol", "anthropic/claude-sonnet-5-5", "vllm/open-thinker"
SOLOS = [f"decent-solo:{model.partition('/')[2]}" for model in MODELS]
CLAUDE, SELF_HOSTED = 1, 2
PROMPT_PRICE, WRITTEN_PRICE = 2, 10  # USD for a million tokens
THOUGHT, WAIT = "SECRET", "\x01"
STOPS = ["END", "\n\nQ:"]
Call = collections.namedtuple("Call", "node body received_at first_text_at")


@dataclasses.dataclass
class Script:
    """A model's reply to one question. At each WAIT in the text, a stream calls `wait`."""

    text: str
    wait: object = lambda: None
    piece: int = 4  # the characters of a chunk
    seconds_of_piece: float = 0
    command: str = ""  # the model calls the tool `run` with it
    call: tuple = ()  # or any tool: its name and its arguments
    rejections: list = dataclasses.field(default_factory=list)  # status and message, in turn
    obeys_stop: bool = True
    hidden_tokens: int = 0  # count against the limit before the text
    crashes: bool = False  # instead of the stream's end
    calls: list = dataclasses.field(default_factory=list)
    usd: float = 0  # the provider's bill, which ends when its client leaves
    ended: threading.Event = dataclasses.field(default_factory=threading.Event)


class Streamers(FakeModel):
    """`scripts` has the reply to each question. The models obey stop sequences and token limits."""

    def __init__(self):
        super().__init__(exact=True)
        self._server.socket.listen(64)
        self.scripts = {}
        self.probes = 0  # that a budget has sent, because it took a model for silent

    def question_for(self, script):
        question = f"Question {id(script)}-{time.monotonic_ns()}"
        self.scripts[question] = script
        return question

    def _answer(self, handler, request, match):
        if schema_in_prompt(request):
            super()._answer(handler, request, match)
            return
        prompt = "\n".join(map(text_of, request["messages"]))
        if questions := re.findall(r"Question \d+-\d+", prompt):
            self.requests.append((handler.node, ANSWER))
            script = self.scripts[questions[-1]]
        else:
            self.probes += 1
            script = Script("Hello.")
        if script.rejections:
            status, words = script.rejections.pop(0)
            self._reply(handler, status, {"error": {"message": words}})
            return
        if script.call and any(message["role"] == "tool" for message in request["messages"]):
            script = Script("Done.")
        text, call = script.text, script.call
        if script.command:
            call = "run", {"command": script.command}
        arguments = json.dumps(call[1]) if call else ""
        for stop in handler.body.get("stop") or handler.body.get("stop_sequences") or []:
            if script.obeys_stop:
                text = re.split(f"{WAIT}*".join(map(re.escape, stop)), text)[0]
        limit, read = token_limit(handler.body), 1 + len(prompt) // 4
        needed = script.hidden_tokens + 1 + len(text + arguments) // 4
        written = min(needed, limit or needed)
        if written < needed:
            text = text[: 4 * max(0, written - script.hidden_tokens)]
        if not handler.body.get("stream"):
            text = text.replace(WAIT, "")
        message = {"role": "assistant"}
        if call and written == needed:
            message = tool_call(call[0], arguments)
        ending = "tool_calls" if "tool_calls" in message else "stop"
        usage = {"prompt_tokens": read, "completion_tokens": written}
        chat = {
            "id": "chatcmpl-test",
            "created": 0,
            "model": f"fake-{handler.node}",
            "choices": [
                {"index": 0, "message": {**message, "content": text}, "finish_reason": ending}
            ],
            "usage": {**usage, "total_tokens": read + written},
        }
        reply = from_chat(handler.route, chat)
        if written < needed:
            mark_as_cut(handler.route, reply)
        script.usd += read * PROMPT_PRICE / 1e6
        script.calls.append(Call(handler.node, handler.body, time.perf_counter(), []))
        with contextlib.suppress(OSError):  # the node has hung up
            self._send(handler, reply, script)
        script.ended.set()

    @staticmethod
    def _send(handler, reply, script):
        handler.send_response(200)
        handler.end_headers()
        if not handler.body.get("stream"):
            handler.wfile.write(json.dumps(reply).encode())
            return
        wait, call = json.dumps(WAIT)[1:-1].encode(), script.calls[-1]
        pattern = re.compile(f"(?s){WAIT}|[^{WAIT}]{{1,{script.piece}}}")
        for data, is_text in stream_of(handler.route, reply, lambda t: pattern.findall(t or "")):
            if is_text and wait in data:
                script.wait()
                continue
            if script.crashes and call.first_text_at and not is_text:
                handler.wfile.write(b'data: {"error": {"message": "The model crashed."}}\n\n')
                return
            if is_text:
                time.sleep(script.seconds_of_piece)
                script.usd += script.piece / 4 * WRITTEN_PRICE / 1e6
                call.first_text_at[:] = call.first_text_at or [time.perf_counter()]
            handler.wfile.write(data.replace(wait, b""))


class SlowWriter(FakeModel):
    """Each word of a stream has the time to become a draft."""

    def before_word(self, node, number):
        time.sleep(0.1)
        super().before_word(node, number)


class Solo:
    """One streamed request of an SDK. Iteration yields the pieces of text."""

    def __init__(self, client, model, question, stop=None, tools=False, **body):
        self.text, self.thoughts, self.round, self.final = "", "", None, None
        self.ending, self.calls, self.warnings = None, [], set()
        self._client = client
        self._request = {"model": model, "extra_body": body}
        self._messages, self._stop = [user(question)], stop
        if tools:
            schema = {"type": "object", "properties": {"command": {"type": "string"}}}
            self._request["tools"] = [client.tool("run", schema)]
        read = {"/v1/responses": self._responses, "/v1/messages": self._anthropic}
        self._pieces = read.get(client.path, self._chat)()

    def __iter__(self):
        return self

    def __next__(self):
        piece = next(self._pieces)
        self.text += piece
        return piece

    def until(self, text):
        while not self.text.startswith(text):
            next(self)

    def finish(self):
        collections.deque(self, maxlen=0)
        return self

    def close(self):
        self._pieces.close()

    def _end(self, ending, text, calls, extras):
        assert text == self.text, (text, self.text)
        self.ending, self.calls, self.final = ending, calls, extras["decent"]
        self.warnings = {one["code"] for one in self.final.get("warnings", [])}

    def _chat(self):
        stop = {"stop": self._stop} if self._stop else {}
        create, calls = self._client.sdk.chat.completions.create, []
        with create(messages=self._messages, stream=True, **stop, **self._request) as chunks:
            for chunk in chunks:
                self.round, (choice,) = chunk.id.removeprefix("chatcmpl-"), chunk.choices
                calls += [json.loads(c.function.arguments) for c in choice.delta.tool_calls or []]
                self.thoughts += choice.delta.model_extra.get("reasoning_content", "")
                if choice.delta.content:
                    yield choice.delta.content
                if choice.finish_reason:
                    self._end(choice.finish_reason, self.text, calls, chunk.model_extra)

    def _responses(self):
        with self._client.sdk.responses.stream(input=self._messages, **self._request) as events:
            for number, event in enumerate(events):
                assert event.sequence_number == number, event
                if event.type == "response.created":
                    self.round = event.response.id.removeprefix("resp_")
                elif event.type == "response.reasoning_summary_text.delta":
                    self.thoughts += event.delta
                elif event.type == "response.output_text.delta":
                    yield event.delta
                elif event.type in ("response.completed", "response.incomplete"):
                    raw = event.response
                    calls = [json.loads(i.arguments) for i in raw.output if hasattr(i, "arguments")]
                    ending = "length" if raw.incomplete_details else "stop"
                    ending = "tool_calls" if calls else ending
                    self._end(ending, raw.output_text, calls, raw.model_extra)

    def _anthropic(self):
        more = {"max_tokens": 32_000, **({"stop_sequences": self._stop} if self._stop else {})}
        stream = self._client.sdk.messages.stream
        with stream(messages=self._messages, **more, **self._request) as events:
            for event in events:
                if event.type == "message_start":
                    self.round = event.message.id.removeprefix("msg_")
                elif event.type == "thinking":
                    self.thoughts += event.thinking
                elif event.type == "text":
                    yield event.text
                elif event.type == "message_delta":
                    extras = event.model_extra
            raw = events.get_final_message()
        endings = {"end_turn": "stop", "max_tokens": "length", "tool_use": "tool_calls"}
        (text,) = [block.text for block in raw.content if block.type == "text"] or [""]
        calls = [block.input for block in raw.content if block.type == "tool_use"]
        self._end(endings[raw.stop_reason], text, calls, extras)


class SoloCouncil(Home):
    """Everything ends with `stack`. The clients ask the first node."""

    def __init__(self, stack):
        owner = types.SimpleNamespace(addCleanup=stack.callback, enterContext=stack.enter_context)
        super().__init__(owner)
        self.models = stack.enter_context(Streamers())
        for node, name in enumerate(["OPENAI", "ANTHROPIC", "VLLM"]):
            self.variables[f"{name}_BASE_URL"] = self.models.url_of(node)
        self.up(*MODELS, "--no-test")
        self.run("down")
        for number in 1, 2, 3:
            config = self.council / f"nodes/node{number}/node.yaml"
            text = re.sub(r" +concurrency: .*\n", "", config.read_text())
            prices = f"prompt: {PROMPT_PRICE}, completion: {WRITTEN_PRICE}, cache_write: 2.5"
            settings = rf"\g<0>    concurrency: 8\n    prices: {{{prices}}}\n"
            config.write_text(re.sub(r"(?m)^    model: .*\n", settings, text))
        url = self.up("--budget", "5", "--no-test")["nodes"][0]["url"]
        self.http = HttpClient(types.SimpleNamespace(http=url))
        # `up` accepts a relay, but a draft needs the direct link.
        wait_until(
            lambda: all(peer["linked"] for peer in self.http.call("GET", "/v1/peers")[2]["data"]),
            "the first node has its links",
        )
        self.clients = official_clients(self.http.port)

    def solo(self, client, member, script, **options):
        if member == SELF_HOSTED:
            script.text = f"{THOUGHT} plans for the END.\n</think>\n\n{script.text}"
        return Solo(client, SOLOS[member], self.models.question_for(script), **options)

    def usage(self):
        return self.http.call("GET", "/v1/usage")[2]["today"]["cost_usd"]

    def ended_round(self, round_id):
        self.http.events_of(round_id)
        return self.http.call("GET", f"/v1/rounds/{round_id}")[2]

    def signed_text(self, round_id):
        """The node reads a stored response from the round's verified proof."""
        stored = self.http.call("GET", f"/v1/responses/resp_{round_id}")[2]
        return stored["output"][0]["content"][0]["text"]

    def seeded_solo(self, seed):
        """Reads a random answer with thoughts and stop sequences. Returns the Solo, and whether
        text arrived before the model's last pause had ended."""
        numbers = random.Random(seed)
        last_pause = []
        script = Script(
            random_reply(numbers, thinks=seed % 3 == CLAUDE),
            wait=lambda: (time.sleep(0.06), last_pause.append(time.perf_counter())),
            piece=numbers.randint(1, 9),
            obeys_stop=numbers.random() < 0.7,
            hidden_tokens=numbers.choice([0] * 15 + [9_000]),
        )
        stop = STOPS if numbers.random() < 0.6 else None
        options = {"stop": stop, "tools": numbers.random() < 0.4}
        solo = self.solo(numbers.choice(self.clients), seed % 3, script, **options)
        next(solo)
        first = time.perf_counter()
        return solo.finish(), first < max(last_pause, default=0)


def random_reply(numbers, thinks):
    thoughts = [
        "",
        "\n\n",
        f"<think>\n{THOUGHT}\n</think>\n\n",
        f"<think>{THOUGHT} before the END of `</think>` thoughts.</think>",
        f"<think>{THOUGHT}\n\nQ: why?</think> ",
    ]
    words = ["Grüße", "3 < 4", "[km]", "中文。", "🙂", "\n\n", "EN", "Q", "```", "{}", "It is."] * 4
    words += ["END", "\n\nQ:", "`<think>`"]
    text = "So " + " ".join(numbers.choices(words, k=numbers.randint(3, 40)))
    if numbers.random() < 0.1:
        text = f"Sure.{WAIT} [Thoughtworks](https://example.org) agrees.\n{text}"
    text = numbers.choice(thoughts) * thinks + text + numbers.choice(["", "\n", "<|im_end|>"])
    for _ in range(3):
        at = numbers.randrange(len(text))
        text = f"{text[:at]}{WAIT}{text[at:]}"
    return text


def held(text, **more):
    """A script that pauses at each WAIT until the returned event is set."""
    resumed = threading.Event()
    return Script(text, wait=lambda: resumed.wait(PATIENCE_SECONDS), **more), resumed
