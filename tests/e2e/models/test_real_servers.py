"""Real llama.cpp and real Ollama with the small model, whose words the tests do not check.

DECENTD_E2E_WORDS sets the length of the conversation that llama.cpp's cache holds."""

import contextlib
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest
import urllib.request

import small_model
from fake_model import FakeModel, schema_in_prompt, tool_call
from http_client import get
from http_cluster import CHAT, HttpCluster, error_code, events, question
from picture_files import png
from ports import free_ports
from programs import wait_until
from sdk_clients import data_url

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
SERVERS = pathlib.Path(
    os.environ.get("DECENTD_MODEL_SERVERS") or CACHE / "decentd" / "model-servers"
)
MISSING = small_model.MISSING or (
    None
    if (SERVERS / "installed.txt").exists()
    else "tests/model_servers installs llama.cpp and Ollama"
)
MODEL = small_model.MODEL_DIR / "model.gguf"
WORDS = int(os.environ.get("DECENTD_E2E_WORDS", "200"))
TOOLS = [{"type": "function", "function": {"name": "now"}}]
STEP = [
    tool_call("now", "{}"),
    {"role": "tool", "tool_call_id": "call_1", "content": "It is noon."},
]
PICTURE = {
    "role": "user",
    "content": [{"type": "image_url", "image_url": {"url": data_url(png())}}],
}
REPLY = {"role": "assistant", "content": "Fine."}
# With this form, the small model cannot reply with an empty text.
SEVEN = {"type": "json_schema", "json_schema": {"name": "n", "schema": {"enum": [{"n": 7}]}}}
QUESTION = "What is the capital of France?"
# The small model needs about 40 tokens for each turn, with the template and the reply.
CHAT_TURNS = [
    "The river runs through the old town, past the mill and under a bridge of stone. Describe it.",
    "请描述流经古城的这条河。",
]
CHAT_CONTEXT = 1536


@contextlib.contextmanager
def serving(command, health, environment=None):
    def ready():
        assert server.poll() is None, f"{command[0]} ended while it started"
        with contextlib.suppress(OSError):
            return get(health)[0] == 200

    with subprocess.Popen(
        command, env=environment, stdout=sys.stderr, start_new_session=True
    ) as server:
        try:
            wait_until(ready, f"{command[0]} is ready")
            yield
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(server.pid, signal.SIGKILL)


class CountedJudge(FakeModel):
    """Lets llama.cpp read each prompt of a judge. The small model is too weak for the verdict."""

    def __init__(self, host):
        super().__init__()
        self._url = f"http://{host}/v1/chat/completions"
        self.timings = []

    def _answer(self, handler, request, match):
        if schema_in_prompt(request):
            body = json.dumps({**request, "max_tokens": 1}).encode()
            post = urllib.request.Request(self._url, body, {"Content-Type": "application/json"})
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(post) as reply:
                self.timings.append(json.load(reply)["timings"])
        super()._answer(handler, request, match)


@unittest.skipIf(MISSING, MISSING)
class RealServer(unittest.TestCase):
    @classmethod
    def start_llama_cpp(cls, *model, context=8192):
        port = str(free_ports(1)[0])
        cls.variables = {"LLAMACPP_BASE_URL": f"127.0.0.1:{port}"}
        command = [SERVERS / "llama.cpp/bin/llama-server", *model, "--host", "127.0.0.1"]
        command += ["--port", port, "--threads", "1", "--parallel", "1", "--ctx-size", str(context)]
        cls.enterClassContext(serving(command, f"http://127.0.0.1:{port}/health"))

    @classmethod
    def pruned_model(cls):
        """Three of the model's 30 layers. It writes nonsense, but reads a long chat ten times
        faster, with the same tokens."""
        path = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "pruned.gguf"
        layers = ",".join(map(str, range(2, 29)))
        command = [SERVERS / "llama.cpp/bin/llama-quantize", "--prune-layers", layers]
        subprocess.run([*command, MODEL, path, "COPY", "1"], check=True, capture_output=True)
        return path

    def council(self, models=None, **real):
        """One member. `real`: the settings of `answer` or `judge`. The other model is fake."""
        models = self.enterContext(models or FakeModel())
        cluster = self.enterContext(HttpCluster(models, n=1))
        fake = {"backend": "openai", "url": models.url_of(0), "model": "fake"}
        config = cluster.nodes[0].directory / "node.yaml"
        settings = json.dumps({"answer": fake, "judge": fake, **real})
        config.write_text(config.read_text().split("\nmodels:\n")[0] + f"\nmodels: {settings}\n")
        cluster.nodes[0].daemon_environment = self.variables
        cluster.start()
        return cluster

    def reply(self, cluster, *messages, **body):
        status, _, reply = cluster.chat(*messages, temperature=0, max_tokens=16, **body)
        self.assertEqual(status, 200, reply)
        return reply

    def check_answers(self, model):
        cluster = self.council(answer={"model": model})
        self.reply(
            cluster,
            "What time is it?",
            *STEP,
            tools=TOOLS,
            tool_choice="none",
            reasoning_effort="low",
        )
        reply = self.reply(cluster, QUESTION, response_format=SEVEN)
        self.assertEqual(json.loads(reply["choices"][0]["message"]["content"]), {"n": 7})
        self.assertIn("cannot see", cluster.chat(PICTURE)[2]["error"]["message"])
        self.reply(cluster, PICTURE, REPLY, QUESTION)
        self.assertEqual(error_code(cluster.chat("word " * 9_000)[2]), "context_length_exceeded")

    def solo_turn(self, cluster, messages):
        """Returns the streamed pieces and the proof, or the error's code."""
        solo = {"model": "decent-solo:alice", "stream": True, "temperature": 0}
        body = question(*messages, max_tokens=24 if len(messages) == 1 else 4, **solo)
        status, _, stream = cluster.call("POST", CHAT, body)
        if status != 200:
            return error_code(stream)
        data = [one["data"] for one in events(stream.decode()) if "data" in one]
        chunks = [json.loads(one) for one in data if one != "[DONE]"]
        if "error" in chunks[-1]:
            return error_code(chunks[-1])
        texts = [one["choices"][0]["delta"].get("content") for one in chunks]
        signed = cluster.proofs(chunks[0]["id"].removeprefix("chatcmpl-"))[0]
        return list(filter(None, texts)), signed

    def check_solo(self, **answer):
        """The chat passes the size from which a node looks for cuts, and then CHAT_CONTEXT."""
        for turn in CHAT_TURNS:
            cluster = self.council(answer=answer)
            messages, read, pieces = [], [0], []
            while True:
                messages.append(f"{len(read)}. {turn}")
                result = self.solo_turn(cluster, messages)
                if isinstance(result, str):
                    break
                texts, signed = result
                self.assertEqual("".join(texts), signed["answer"])
                self.assertEqual(signed["discarded_tokens"], 0)
                read.append(signed["usage"]["prompt_tokens"])
                self.assertGreater(read[-1], read[-2] + 10, "a turn was dropped")
                messages.append({"role": "assistant", "content": signed["answer"]})
                pieces.append(len(texts))
            print(f"\n{len(pieces)} turns and {read[-1]} tokens, then {result}", file=sys.stderr)
            self.assertEqual(result, "context_length_exceeded")
            self.assertGreaterEqual(len(pieces), 30)
            self.assertGreater(read[-1], CHAT_CONTEXT - 100, "the next turn would have fitted")
            self.assertGreater(max(pieces), 1)


class LlamaCpp(RealServer):
    @classmethod
    def setUpClass(cls):
        cls.start_llama_cpp("--model", MODEL)

    def test_answers(self):
        self.check_answers("llamacpp/default")

    def test_the_judge_reads_the_previous_step_from_the_cache(self):
        judge = CountedJudge(self.variables["LLAMACPP_BASE_URL"])
        cluster = self.council(judge)
        for steps in 1, 2:
            first = len(judge.timings)
            self.reply(cluster, "the " * WORDS, *STEP * steps, tools=TOOLS)
        cached, new = (judge.timings[first][name] for name in ("cache_n", "prompt_n"))
        print(f"\nllama.cpp reused {cached} of the judge's {cached + new} tokens", file=sys.stderr)
        self.assertLess(new, 600)
        self.assertGreater(cached, WORDS)


class LlamaCppWithSmallContext(RealServer):
    @classmethod
    def setUpClass(cls):
        cls.start_llama_cpp("--model", cls.pruned_model(), context=CHAT_CONTEXT)

    def test_a_solo_chat_lasts_until_the_context_is_full(self):
        self.check_solo(model="llamacpp/default")


class Ollama(RealServer):
    @classmethod
    def setUpClass(cls):
        home = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.host = f"127.0.0.1:{free_ports(1)[0]}"
        cls.variables = {"OLLAMA_HOST": cls.host}
        environment = {
            **cls.variables,
            "HOME": str(home),
            "OLLAMA_CONTEXT_LENGTH": "512",
            "OLLAMA_NO_CLOUD": "1",
        }
        ollama = SERVERS / "ollama/bin/ollama"
        cls.enterClassContext(
            serving([ollama, "serve"], f"http://{cls.host}/api/version", environment)
        )
        chat = f"{cls.pruned_model()}\nPARAMETER num_ctx {CHAT_CONTEXT}"
        for name, source in ("small", MODEL), ("chat", chat):
            (home / "Modelfile").write_text(f"FROM {source}\nPARAMETER num_thread 1\n")
            subprocess.run(
                [ollama, "create", name], cwd=home, env=environment, check=True, capture_output=True
            )

    def test_answers(self):
        self.check_answers("ollama/small")

    def test_a_solo_chat_lasts_until_the_context_is_full(self):
        self.check_solo(model="ollama/chat", max_context_tokens=CHAT_CONTEXT)

    def test_the_same_where_the_server_silently_drops_old_turns(self):
        self.check_solo(backend="openai", url=f"http://{self.host}/v1", model="chat")

    def test_no_message_is_dropped_unnoticed(self):
        messages = "word " * 600, REPLY, QUESTION
        cluster = self.council(answer={"model": "ollama/small"})
        for _ in "read", "cached":
            reply = self.reply(cluster, *messages, response_format=SEVEN)
            self.assertGreater(reply["usage"]["prompt_tokens"], 600)
        for limited in (
            {"model": "ollama/small", "max_context_tokens": 512},
            {"backend": "openai", "url": f"http://{self.host}/v1", "model": "small"},
        ):
            reply = self.council(answer=limited).chat(*messages, max_tokens=4)[2]
            self.assertEqual(error_code(reply), "context_length_exceeded", reply)


if __name__ == "__main__":
    unittest.main()
