"""Reduces the Outcome of a step to the facts that a release must keep."""

import json
import re

from day_steps import LONG_BYTES, Report
from differences import Growing
from fake_model import ANSWER, JUDGE, text_of
from node import NAMES

MARKS = r"#[a-z]+\b|answer of model \d|deserves \d+"
FACTS = rf"{MARKS}|\b(?:{'|'.join(NAMES)})\b|\b\d+(?:\.\d+)?\b"
# Ids, keys, addresses, folders, times and durations.
CHANCE = re.compile(
    r"(?<![0-9a-zA-Z])[0-9a-f]{8,}|127\.0\.0\.1:\d+|/\S*decentd-e2e-\w+"
    r"|\d{4}-\d\d-\d\d(?:[T ][\d:.]+Z?)?|\b[\d.]+ ?(?:ms|s|min)\b"
)
# A proof has the signatures that have arrived first.
LINES_OF_SIGNERS = re.compile(r"(?m)^.*(ended:|Signed|signed this|bytes,).*$")
# Only the type of these fields counts.
UNSTEADY = re.compile(
    r"(.*_)?(ms|seconds)|created(_at)?|completed_at|pid|origin|scorer|signed_by|closed|bundle_bytes"
)
MESSAGES = {"message", "detail", "advice"}
IDENTITIES = "code", "agent", "name", "id"
HEADERS = re.compile("(?i)content-type|location|retry-after|x-should-retry|decent-.*")
TEXTS_IN_REQUEST = {"messages", "input", "system", "instructions"}
PIECES = {"content", "text", "delta", "arguments", "partial_json", "reasoning_content", "thinking"}


def steady(text):
    return CHANCE.sub("*", text)


def facts_in_prose(text):
    return Growing(re.findall(FACTS, steady(LINES_OF_SIGNERS.sub("", text))))


def by_identity(items):
    """A list of named objects can gain some, and change its order."""
    for key in IDENTITIES:
        names = [item.get(key) if isinstance(item, dict) else None for item in items]
        if items and all(isinstance(name, str) for name in names) and len(set(names)) == len(names):
            return dict(zip(names, items, strict=True))
    return items


def facts_in_text(text):
    """Single words and the day's own texts must stay the same. Other sentences can be reworded."""
    is_exact = " " not in text or (re.search(MARKS, text) and len(text) < LONG_BYTES)
    return steady(text) if is_exact else facts_in_prose(text)


def facts_in_json(value, key=""):
    if UNSTEADY.fullmatch(key) or (key in MESSAGES and isinstance(value, str)):
        return type(value).__name__.replace("int", "float")
    if isinstance(value, dict):
        return {steady(name): facts_in_json(inner, name) for name, inner in value.items()}
    if isinstance(value, list):
        return by_identity([facts_in_json(inner, key) for inner in value])
    if isinstance(value, str):
        return facts_in_text(value)
    return round(value, 9) if isinstance(value, float) else value


def joined(earlier, later, key=""):
    """Two events of one type as one, because the pieces of a text depend on timing."""
    if isinstance(earlier, dict) and isinstance(later, dict):
        return earlier | {name: joined(earlier.get(name), later[name], name) for name in later}
    if isinstance(earlier, list) and isinstance(later, list) and len(earlier) == len(later):
        return [joined(*pair) for pair in zip(earlier, later, strict=True)]
    if key in PIECES and isinstance(earlier, str) and isinstance(later, str):
        return earlier + later
    return later or earlier


def facts_in_stream(text):
    events = {}
    for data in re.findall("(?m)^data: (.*)", text):
        event = {"type": "done"} if data == "[DONE]" else json.loads(data)
        event.pop("sequence_number", None)
        kind = event.get("type", "chunk")
        if kind != "ping":
            events[kind] = joined(events.get(kind), event)
    return {"order": Growing(events), **facts_in_json(events)}


def facts_in_output(step, outcome):
    if isinstance(step, Report):
        return facts_in_prose(outcome.output)
    if "event-stream" in outcome.headers.get("Content-Type", ""):
        return facts_in_stream(outcome.output)
    try:
        return facts_in_json(json.loads(outcome.output))
    except json.JSONDecodeError:
        return steady(outcome.output).split("\n")


def facts_in_call(call):
    """Judges see the answers in a random order, and under random labels."""

    def shown(text):
        return steady(text) if len(text) < LONG_BYTES else sorted(set(re.findall(MARKS, text)))

    options = {name: value for name, value in call.body.items() if name not in TEXTS_IN_REQUEST}
    if call.kind == JUDGE:
        options = {name: value for name, value in options.items() if not isinstance(value, dict)}
    return {
        "messages": [f"{one['role']}: {shown(text_of(one))}" for one in call.request["messages"]],
        "pictures": json.dumps(call.body).count("image/png"),
        "options": facts_in_json(options),
    }


def facts_of(step, outcome):
    calls = {f"{name} {kind}": [] for name in NAMES for kind in (ANSWER, JUDGE)}
    for call in outcome.calls:
        calls[f"{call.member} {call.kind}"].append(facts_in_call(call))
    headers = {name: text for name, text in outcome.headers.items() if HEADERS.fullmatch(name)}
    return {
        "status": outcome.status,
        "output": facts_in_output(step, outcome),
        "headers": facts_in_json(headers),
        "errors": dict.fromkeys(re.findall(r"\b(warning|error):", outcome.errors), True),
        "calls": {name: sorted(made, key=json.dumps) for name, made in calls.items()},
    }
