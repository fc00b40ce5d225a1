"""Finds responses in the cassettes of VCR, vcrpy and httpmock, and in JSON fixtures."""

import base64
import contextlib
import gzip
import json

import yaml

ROUTES = {"/chat/completions": "openai", "/responses": "responses", "/v1/messages": "anthropic"}
# A fixture has no address, so its first event shows its format.
KINDS = {
    "chat.completion": "openai",
    "chat.completion.chunk": "openai",
    "response": "responses",
    "response.created": "responses",
    "message": "anthropic",
    "message_start": "anthropic",
}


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


def _in_cassette(text):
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
                    yield (
                        form,
                        status["code"] if isinstance(status, dict) else status,
                        _body(response),
                    )


def _in_fixture(text):
    replies = []  # one file can have the streams of several requests
    for event in events_of(text):
        if not replies or event.get("type") in KINDS:
            replies.append([])
        replies[-1].append(event)
    for events in replies:
        if form := KINDS.get(str(events[0].get("object") or events[0].get("type"))):
            yield form, 200, "\n".join(map(json.dumps, events))


def responses_in(path):
    """Yields the format, the status and the body of each one."""
    if path.suffix in (".yaml", ".yml"):
        text = path.read_text()
        if any(route in text for route in ROUTES):
            yield from _in_cassette(text)
    elif path.name.endswith((".json", ".chunks.txt")):
        yield from _in_fixture(path.read_text())
