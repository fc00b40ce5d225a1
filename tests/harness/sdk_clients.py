"""The official packages of OpenAI and Anthropic with strict validation, behind one interface."""

import base64
import dataclasses
import json

import python_packages

MISSING = python_packages.missing("openai") or python_packages.missing("anthropic")
if not MISSING:
    import anthropic
    import openai

OPTIONS = {"max_retries": 0, "timeout": 300, "_strict_response_validation": True}


@dataclasses.dataclass
class Reply:
    raw: object
    text: str
    calls: list  # (id, name, arguments)
    history: list  # what the client appends to the conversation
    progress: str
    refused: bool
    extras: dict  # the members that the package does not know


def user(content):
    return {"role": "user", "content": content}


def data_url(picture):
    return "data:image/png;base64," + base64.b64encode(picture).decode()


class Chat:
    path = "/v1/chat/completions"

    def __init__(self, port, key="none"):
        self.sdk = openai.OpenAI(base_url=f"http://127.0.0.1:{port}/v1", api_key=key, **OPTIONS)

    def ask(self, messages, stream=False, model="decent", **body):
        request = {"model": model, "messages": messages, "extra_body": body}
        if stream:
            with self.sdk.chat.completions.stream(**request) as events:
                last = [event.chunk for event in events if event.type == "chunk"][-1]
                raw = events.get_final_completion()
        else:
            raw = last = self.sdk.chat.completions.create(**request)
        message = raw.choices[0].message
        calls = [
            (call.id, call.function.name, json.loads(call.function.arguments))
            for call in message.tool_calls or []
        ]
        progress = message.model_extra.get("reasoning_content", "")
        return Reply(
            raw,
            message.content or "",
            calls,
            [message],
            progress,
            bool(message.refusal),
            last.model_extra,
        )

    def read_events(self, messages, stream, model="decent", **body):
        create = self.sdk.chat.completions.create
        return list(create(model=model, messages=messages, stream=stream, extra_body=body))

    def tool(self, name, schema):
        return {"type": "function", "function": {"name": name, "parameters": schema}}

    def result(self, call_id, content):
        return {"role": "tool", "tool_call_id": call_id, "content": content}

    def picture(self, url):
        return {"type": "image_url", "image_url": {"url": url}}


class Responses(Chat):
    path = "/v1/responses"

    def ask(self, messages, stream=False, model="decent", **body):
        request = {"model": model, "input": messages, "extra_body": body}
        if stream:
            with self.sdk.responses.stream(**request) as events:
                numbers = [event.sequence_number for event in events]
                raw = events.get_final_response()
            assert numbers == list(range(len(numbers))), numbers
        else:
            raw = self.sdk.responses.create(**request)
        calls = [
            (item.call_id, item.name, json.loads(item.arguments))
            for item in of_type("function_call", raw.output)
        ]
        progress = "".join(item.summary[0].text for item in of_type("reasoning", raw.output))
        refused = any(of_type("refusal", item.content) for item in of_type("message", raw.output))
        return Reply(raw, raw.output_text, calls, raw.output, progress, refused, raw.model_extra)

    def read_events(self, messages, stream, model="decent", **body):
        create = self.sdk.responses.create
        return list(create(model=model, input=messages, stream=stream, extra_body=body))

    def tool(self, name, schema):
        return {"type": "function", "name": name, "parameters": schema}

    def result(self, call_id, content):
        return {"type": "function_call_output", "call_id": call_id, "output": content}

    def picture(self, url):
        return {"type": "input_image", "image_url": url}


class Messages:
    path = "/v1/messages"

    def __init__(self, port, key="none"):
        self.sdk = anthropic.Anthropic(base_url=f"http://127.0.0.1:{port}", api_key=key, **OPTIONS)

    def ask(self, messages, stream=False, model="decent", **body):
        request = {"model": model, "messages": messages, "max_tokens": 2000, "extra_body": body}
        if stream:
            with self.sdk.messages.stream(**request) as events:
                (last,) = of_type("message_delta", events)
                raw = events.get_final_message()
        else:
            raw = last = self.sdk.messages.create(**request)
        text = "".join(block.text for block in of_type("text", raw.content))
        calls = [(block.id, block.name, block.input) for block in of_type("tool_use", raw.content)]
        history = [{"role": "assistant", "content": raw.content}]
        progress = "".join(block.thinking for block in of_type("thinking", raw.content))
        return Reply(
            raw, text, calls, history, progress, raw.stop_reason == "refusal", last.model_extra
        )

    def read_events(self, messages, stream, model="decent", **body):
        request = {"model": model, "messages": messages, "max_tokens": 2000, "extra_body": body}
        return list(self.sdk.messages.create(stream=stream, **request))

    def tool(self, name, schema):
        return {"name": name, "input_schema": schema}

    def result(self, call_id, content):
        return user([{"type": "tool_result", "tool_use_id": call_id, "content": content}])

    def picture(self, url):
        source = {"type": "url", "url": url}
        if url.startswith("data:"):
            source = {"type": "base64", "media_type": "image/png", "data": url.partition(",")[2]}
        return {"type": "image", "source": source}


def of_type(name, values):
    return [value for value in values if value.type == name]


def official_clients(port, key="none"):
    return [kind(port, key) for kind in (Chat, Responses, Messages)]


def part_for(client, content, name="a"):
    """A file as a part of a message. `client`: Chat, Responses or Messages."""
    data = base64.b64encode(content).decode()
    file = {"filename": name, "file_data": f"data:application/pdf;base64,{data}"}
    source = {"type": "base64", "media_type": "application/pdf", "data": data}
    return {
        Chat: {"type": "file", "file": file},
        Responses: {"type": "input_file", **file},
        Messages: {"type": "document", "title": name, "source": source},
    }[client]
