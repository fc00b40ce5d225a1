"""Texts with a unique token, and a search for these tokens in all files of a folder."""

import itertools
import re
import secrets
import subprocess

from fake_model import FakeModel, text_of

TOKEN = re.compile(r"tk[0-9a-f]{16}")


def new_token():
    return "tk" + secrets.token_hex(8)


def unpacked(path):
    """Compression can hide a text in the bytes of a database's table."""
    data = path.read_bytes()
    if path.suffix != ".sst":
        return data
    scan = ["sst_dump", f"--file={path}", "--command=scan", "--output_hex"]
    printed = subprocess.run(scan, capture_output=True, text=True, check=False).stdout
    return data + b"".join(map(bytes.fromhex, re.findall(r"(?m)=> ((?:[0-9A-F]{2})+)$", printed)))


def tokens_in(*folders):
    """A running node can replace a file meanwhile, so the search repeats until none has gone."""
    while True:
        files = [path for folder in folders for path in folder.rglob("*") if path.is_file()]
        try:
            found = {
                one for path in files for one in TOKEN.findall(unpacked(path).decode("latin-1"))
            }
        except FileNotFoundError:
            continue
        if all(path.exists() for path in files):
            return found


class TokenModels(FakeModel):
    """Each answer has a new token. `written`: these tokens, by the first one of the question."""

    def reset(self):
        super().reset()
        self.written = {}

    def answer_to(self, node, request):
        asked = itertools.chain(*(TOKEN.findall(text_of(one)) for one in request["messages"]))
        token = new_token()
        self.written.setdefault(next(asked, None), set()).add(token)
        return {"role": "assistant", "content": f"{self.answer_of(node)} It has {token} in it."}
