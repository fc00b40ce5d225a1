"""The agent's own model in the tests of `decentctl hook`. It streams, as the agents require."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

USAGE = {"input_tokens": 1, "output_tokens": 1, "total_tokens": 2}


class ScriptedAgentModel(ThreadingHTTPServer):
    """Serves /v1/messages and /v1/responses. Use as a context manager.

    `script` maps a phrase to calls (name, arguments). A conversation that has the phrase in a
    user's message gets these calls, one in each turn. The last matching phrase applies."""

    def __init__(self, script):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.script = script
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        self.last_request = None

    def __enter__(self):
        threading.Thread(target=self.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def next_call(self, request):
        items = request.get("messages") or request["input"]
        asked = json.dumps([item for item in items if item.get("role") == "user"])
        calls = next((self.script[key] for key in reversed(self.script) if key in asked), [])
        made = json.dumps(items)
        kinds = "tool_use", "function_call", "custom_tool_call"
        done = sum(made.count(f'"type": "{kind}"') for kind in kinds)
        if not any(part.get("tools") for part in (request, *items)):  # a title or a summary
            return done, None
        self.last_request = request
        return done, next(iter(calls[done:]), None)


def _message_events(number, call):
    block, delta = {"type": "text", "text": ""}, {"type": "text_delta", "text": "Done."}
    if call:
        block = {"type": "tool_use", "id": f"toolu_{call[0]}{number}", "name": call[0], "input": {}}
        delta = {"type": "input_json_delta", "partial_json": json.dumps(call[1])}
    message = {"id": f"msg_{number}", "type": "message", "role": "assistant", "model": "fake"}
    end = {"stop_reason": "tool_use" if call else "end_turn"}
    return [
        {"type": "message_start", "message": {**message, "content": [], "usage": USAGE}},
        {"type": "content_block_start", "index": 0, "content_block": block},
        {"type": "content_block_delta", "index": 0, "delta": delta},
        {"type": "content_block_stop", "index": 0},
        {"type": "message_delta", "delta": end, "usage": USAGE},
        {"type": "message_stop"},
    ]


def _response_events(number, call):
    text = {"type": "output_text", "text": "Done."}
    item = {"type": "message", "role": "assistant", "content": [text]}
    if call:
        item = {"type": "function_call", "call_id": f"call_{number}", "name": call[0]}
        if isinstance(call[1], str):  # a program
            item |= {"type": "custom_tool_call", "input": call[1]}
        else:
            item["arguments"] = json.dumps(call[1])
    return [
        {"type": "response.created", "response": {"id": f"resp_{number}"}},
        {"type": "response.output_item.done", "item": item},
        {"type": "response.completed", "response": {"id": f"resp_{number}", "usage": USAGE}},
    ]


class _Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if not request.get("stream"):
            self.send_error(404)
            return
        write = _message_events if "messages" in request else _response_events
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.end_headers()
        for event in write(*self.server.next_call(request)):
            self.wfile.write(f"event: {event['type']}\ndata: {json.dumps(event)}\n\n".encode())

    def log_message(self, *_):
        pass
