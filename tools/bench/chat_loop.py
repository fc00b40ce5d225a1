#!/usr/bin/env python3
"""Measures `decentctl chat` on a pseudo-terminal, with one streaming stand-in among three members.

Exits with 1 if the median delay of a solo's first word exceeds 20 ms, or if a turn of a long
conversation needs more CPU than the same `ask -c`. DECENTD_BIN is the folder of the programs.
"""

import argparse
import contextlib
import importlib
import pathlib
import resource
import statistics
import sys
import time
import types
from typing import Any

from drafts import fake_model

chat_terminal, up_home = map(importlib.import_module, ["chat_terminal", "up_home"])
MAX_DELAY, SECONDS_OF_THOUGHT, SECONDS_OF_WORD = 0.02, 0.3, 0.1
ANSWER = "Firstword and a few more."


class Speaker(fake_model.FakeModel):  # type: ignore[name-defined, misc]
    """`sent`: when the last stream's first word has left."""

    is_slow, sent = True, 0.0

    def before_word(self, _node: int, number: int) -> None:
        if self.is_slow:
            time.sleep(SECONDS_OF_WORD if number else SECONDS_OF_THOUGHT)
        if number == 0:
            self.sent = time.perf_counter()


def delay_of_first_word(chat: Any, models: Speaker) -> float:
    chat.type("Why?\r")
    chat.await_text(ANSWER.split(maxsplit=1)[0])
    delay = time.perf_counter() - models.sent
    chat.await_prompt()
    return delay


def cpu_of_chat(chat: Any) -> float:
    """In seconds, with the threads that have ended."""
    fields = pathlib.Path(f"/proc/{chat.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / 100


def cpu_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(home: Any, turns: int, samples: int) -> bool:
    models = home.servers[0]
    models.answer_with(0, ANSWER)
    home.up(*(f"model{i}@{models.url_of(i)}" for i in range(3)), "--no-test")
    command = [home.decentctl, "chat", "-m", "model0"]
    with chat_terminal.ChatTerminal(command, home.variables, home.path) as chat:
        chat.await_prompt()
        delays = [delay_of_first_word(chat, models) for _ in range(samples)]
        models.is_slow = False
        for _ in range(turns - samples):
            chat.enter("And then?")
        before = cpu_of_chat(chat)
        for _ in range(samples):
            chat.enter("And then?")
        of_chat = (cpu_of_chat(chat) - before) / samples
        for _ in range(samples):
            chat.enter("/undo")
    before = cpu_of_children()
    for _ in range(samples):
        command = [home.decentctl, "ask", "-c", "-m", "model0", "And then?"]
        with chat_terminal.ChatTerminal(command, home.variables, home.path) as ask:
            assert ask.finish().status == 0
    of_ask = (cpu_of_children() - before) / samples
    assert len(models.last_question["messages"]) == 2 * (turns + samples) - 1
    delay = statistics.median(delays)
    print(f"the first word: {1000 * delay:.0f} ms later, at most {1000 * max(delays):.0f} ms")
    print(f"CPU after {turns} turns: chat {1000 * of_chat:.0f} ms, ask -c {1000 * of_ask:.0f} ms")
    return delay <= MAX_DELAY and of_chat <= of_ask


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--turns", type=int, default=200, help="of the long conversation")
    parser.add_argument("--samples", type=int, default=15, choices=range(1, 21), metavar="1..20")
    arguments = parser.parse_args()
    if arguments.turns < arguments.samples:
        parser.error("expected at least as many turns as samples")
    with contextlib.ExitStack() as stack:
        owner = types.SimpleNamespace(addCleanup=stack.callback, enterContext=stack.enter_context)
        home = up_home.Home(owner, models=Speaker)
        return int(not measure(home, arguments.turns, arguments.samples))


if __name__ == "__main__":
    sys.exit(main())
