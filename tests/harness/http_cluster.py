"""A cluster, and an HTTP client that can also send invalid requests."""

import hashlib
import http.client
import json
import time

from cluster import Cluster
from programs import PATIENCE_SECONDS

CHAT = "/v1/chat/completions"
KEY = "a key for tests"

# The header by which the node knows Claude Code.
CLAUDE_CODE = {"User-Agent": "claude-cli/2.1.358 (external, cli)"}


class HttpClient:
    """Sends requests to one node."""

    def __init__(self, node):
        self.port = int(node.http.rpartition(":")[2])

    def open(self, method, path, body=None, **headers):
        """Sends a request. Returns the connection and the reply, whose body is not read yet."""
        connection = self.open_unread(method, path, body, **headers)
        return connection, connection.getresponse()

    def open_unread(self, method, path, body=None, **headers):
        """Sends a request, and returns the connection without waiting for the reply."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE_SECONDS)
        sent = {name.replace("_", "-"): value for name, value in headers.items()}
        if body is not None:
            sent.setdefault("Content-Type", "application/json")
            body = body if isinstance(body, (bytes, str)) else json.dumps(body)
        connection.request(method, path, body, sent)
        return connection

    def call(self, method, path, body=None, **headers):
        """Returns status, headers and body. JSON is parsed. A GET is repeated while the node is
        overloaded."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while True:
            connection, reply = self.open(method, path, body, **headers)
            data = reply.read()
            connection.close()
            if reply.headers.get("Content-Type") == "application/json":
                data = json.loads(data)
            if (method != "GET" or error_code(data) != "node_unavailable"
                    or time.monotonic() > deadline):
                return reply.status, reply.headers, data

    def chat(self, *messages, **parameters):
        return self.call("POST", CHAT, question(*messages, **parameters))

    def begin(self, text="Why?", **parameters):
        """Starts a round without waiting for its end, and returns the reply."""
        status, _, reply = self.call("POST", "/v1/rounds", {"question": text, **parameters})
        assert status == 202, reply
        return reply

    def events_of(self, round_id):
        """Waits for the end of a round, and returns its events."""
        return events(self.call("GET", f"/v1/rounds/{round_id}/events")[2].decode())


class HttpCluster(Cluster, HttpClient):
    """A client of its first node. `keys`: whether this node requires API keys. `options`: values of
    its section `http`."""

    def __init__(self, models, keys=False, options=None, **how):
        Cluster.__init__(self, models, **how)
        HttpClient.__init__(self, self.nodes[0])
        self.nodes[0].configure(http=options or {})
        if keys:
            self.require_keys(self.nodes[0], {KEY: ""})

    def require_keys(self, node, keys):
        """Call it before the start. The node then accepts only these API keys. `keys`: {key: its
        limits}, with KEY for decentctl."""
        lines = [f"{hashlib.sha256(key.encode()).hexdigest()} {limits}"
                 for key, limits in keys.items()]
        (node.directory / "api.keys").write_text("\n".join(["# for tests", *lines, ""]))
        node.configure(http={"api_keys": "api.keys"})
        key = self.directory / "api.key"
        key.write_text(KEY + "\n")
        key.chmod(0o600)
        node.api_key_file = key


def openai_client(client, key="none", **options):
    """OpenAI's official client (python_packages) for the same node as an HttpClient."""
    import openai  # pylint: disable=import-outside-toplevel
    return openai.OpenAI(base_url=f"http://127.0.0.1:{client.port}/v1", api_key=key, timeout=600,
                         **options)


def error_code(body):
    """The code of an error in OpenAI's format, or None."""
    error = body.get("error") if isinstance(body, dict) else None
    return error and error["code"]


def question(*messages, **parameters):
    messages = messages or ("What is 17 + 25?",)
    return {"model": "decent", **parameters, "messages": [
        {"role": "user", "content": one} if isinstance(one, str) else one for one in messages]}


def events(text):
    """The fields of each server-sent event. The field of a comment has the name ''."""
    if not text.strip():
        return []
    return [dict(line.split(": ", 1) if not line.startswith(":") else ("", line[2:])
                 for line in block.split("\n")) for block in text.strip().split("\n\n")]


def round_of(stream):
    """The id of the round, from the first chunk of a chat's stream."""
    chunk = json.loads(stream.readline().decode().removeprefix("data: "))
    return chunk["id"].removeprefix("chatcmpl-")


def authorized(key):
    """The header for an API key."""
    return {"Authorization": f"Bearer {key}"}
