"""A tiny guarded agent: agent.py BASE_URL TASK. It only prints its commands (AGENTS.md)."""

import json
import sys
import urllib.error
import urllib.request
from typing import Any

SHELL = {
    "name": "shell",
    "description": "Runs a shell command",
    "parameters": {"type": "object", "properties": {"command": {"type": "string"}}},
}
MAX_STEPS = 10  # each one costs a round


def ask(url: str, messages: list[dict[str, Any]]) -> Any:
    tools = [{"type": "function", "function": SHELL}]
    body = json.dumps({"model": "decent-guarded", "messages": messages, "tools": tools})
    headers = {"Content-Type": "application/json"}
    request = urllib.request.Request(f"{url}/chat/completions", body.encode(), headers)
    without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with without_proxy.open(request) as reply:
        return json.load(reply)


def show(text: str) -> None:
    """A model's text must not control the terminal."""
    print("".join(c if c.isprintable() or c == "\n" else " " for c in text))


def run(url: str, task: str) -> None:
    messages = [{"role": "user", "content": task}]
    for _ in range(MAX_STEPS):
        reply = ask(url, messages)
        message = reply["choices"][0]["message"]
        messages.append(message)
        for call in message.get("tool_calls") or []:
            show(f"The agent would run: {call['function']['arguments']}")
            messages.append({"role": "tool", "tool_call_id": call["id"], "content": "done"})
        if not message.get("tool_calls"):
            show(message["content"] or "")
            if not reply["decent"].get("approval"):
                return
            messages.append({"role": "user", "content": input("Your reply: ").strip() or "No."})
    sys.exit(f"stopped after {MAX_STEPS} steps")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    try:
        run(sys.argv[1].rstrip("/"), sys.argv[2])
    except urllib.error.HTTPError as error:
        sys.exit(f"the node returned {error.code}: {error.read().decode(errors='replace')}")
    except (OSError, ValueError) as error:
        sys.exit(f"cannot ask {sys.argv[1]}: {error}; 'decentctl up' prints the base URL")
    except (EOFError, KeyboardInterrupt):
        sys.exit("\nstopped")
