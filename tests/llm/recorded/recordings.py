"""Finds responses in the cassettes of VCR, vcrpy and httpmock, and in JSON fixtures."""

import base64
import contextlib
import dataclasses
import gzip
import json
import re

import yaml

ROUTES = {
    "/chat/completions": "openai",
    "/responses": "responses",
    "/v1/messages": "anthropic",
    "/api/chat": "ollama",
}
# The providers of closed models, by their address or by the folder of their recordings.
PROVIDERS = {
    "openai": r"//api\.openai\.com|/(cassettes|packages)/openai/",
    "anthropic": r"//api\.anthropic\.com|/(cassettes|packages)/anthropic/",
    "gemini": r"//generativelanguage\.|/cassettes/gemini/",
    "openrouter": r"//openrouter\.ai|/cassettes/openrouter/",
}
# A fixture has no address, so its first event shows its format.
KINDS = {
    "chat.completion": "openai",
    "chat.completion.chunk": "openai",
    "response": "responses",
    "response.created": "responses",
    "message": "anthropic",
    "message_start": "anthropic",
}


@dataclasses.dataclass
class Recording:
    format: str
    status: int
    body: str
    provider: str
    model: str
    tools: list  # the names that the request allows


class Loader(yaml.CSafeLoader):
    pass


Loader.add_constructor("!binary", Loader.construct_yaml_binary)
Loader.add_constructor(None, lambda *_: None)


def events_of(body):
    with contextlib.suppress(ValueError):
        return [one for one in [json.loads(body)] if isinstance(one, dict)]
    events = []
    for line in body.split("\n"):
        with contextlib.suppress(ValueError):
            events.append(json.loads(line.removeprefix("data:").removeprefix("error:")))
    return [event for event in events if isinstance(event, dict)]


def _body(response):
    if "parsed_body" in response:
        return json.dumps(response["parsed_body"], default=str)
    body = response.get("body") or response.get("content") or ""
    if isinstance(body, dict):
        body = body.get("string") or base64.b64decode(body.get("base64_string", ""))
    if isinstance(body, bytes):
        body = (gzip.decompress(body) if body[:2] == b"\x1f\x8b" else body).decode(errors="replace")
    return body


def _provider(place):
    return next((name for name, pattern in PROVIDERS.items() if re.search(pattern, place)), "")


def _model_and_tools(request):
    asked = (events_of(_body(request)) or [{}])[0]
    tools = [] if asked.get("tool_choice") == "none" else asked.get("tools") or []
    names = [(tool.get("function") or tool).get("name") for tool in tools]
    return asked.get("model") or "", list(filter(None, names))


def _in_cassette(path, text):
    for part in yaml.load_all(text, Loader):
        if not isinstance(part, dict):
            continue
        for one in part.get("interactions") or part.get("http_interactions") or [part]:
            request = one.get("request") or one.get("when") or {}
            response = one.get("response") or one.get("then")
            address = (request.get("uri") or request.get("path") or "").partition("?")[0]
            for route, form in ROUTES.items():
                if address.endswith(route) and request["method"].upper() == "POST":
                    status = response.get("status") or response["status_code"]
                    yield Recording(
                        form,
                        status["code"] if isinstance(status, dict) else status,
                        _body(response),
                        _provider(f"{address} {path}"),
                        *_model_and_tools(request),
                    )


def _in_fixture(path, text):
    replies = []  # one file can have the streams of several requests
    for event in events_of(text):
        if not replies or event.get("type") in KINDS:
            replies.append([])
        replies[-1].append(event)
    for events in replies:
        if form := KINDS.get(str(events[0].get("object") or events[0].get("type"))):
            first = events[0].get("message") or events[0].get("response") or events[0]
            body = "\n".join(map(json.dumps, events))
            yield Recording(form, 200, body, _provider(str(path)), first.get("model") or "", [])


def responses_in(path):
    """Yields a Recording of each one."""
    if path.suffix in (".yaml", ".yml"):
        text = path.read_text()
        if any(route in text for route in ROUTES):
            yield from _in_cassette(path, text)
    elif path.name.endswith((".json", ".chunks.txt")):
        yield from _in_fixture(path, path.read_text())
