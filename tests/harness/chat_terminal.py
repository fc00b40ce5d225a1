"""Drives `decentctl chat` on a pseudo-terminal."""

import re

from terminal import Terminal

CODES = re.compile(r"\x1b\[[\d;?]*\w|\r")
PROMPT = re.compile(r"\n(\S+)> ([^\n]*)$")


def pasted(text):
    return "\x1b[200~" + text.replace("\n", "\r") + "\x1b[201~"


class ChatTerminal(Terminal):
    """`prompt`: the readers that the last prompt has named."""

    prompt = None

    @property
    def pid(self):
        return self._process.pid

    def await_text(self, pattern):
        """Returns the output since the last call, when it has the pattern."""
        while not re.search(pattern, text := CODES.sub("", self._output.decode(errors="replace"))):
            assert self._read(), text
        self._output = b""
        return text

    def await_prompt(self):
        text = self.await_text(PROMPT)
        self.prompt = PROMPT.search(text)[1]
        return text

    def enter(self, keys):
        self.type(keys + "\r")
        return self.await_prompt()
