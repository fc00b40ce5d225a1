"""The form of a request's text adds little to the memory that its size needs."""

import json
import pathlib
import re
import unittest

from http_cluster import CHAT, error_code, question
from page_writers import PagesCouncil, content, page
from programs import has_sanitizer, program

COUNT = "/v1/messages/count_tokens"  # reads a conversation as a question does, without a round
HELD = "The council has held a tool call"
LINES = 2_000_000


def history(reply):
    return question("Q?", {"role": "assistant", "content": reply}, "And?")


class RequestMemory(PagesCouncil):
    def send(self, path, body, expect):
        """Returns the reply, and the growth of the node's memory as a multiple of the body."""
        process = pathlib.Path(f"/proc/{self.cluster.nodes[0].process.pid}")

        def peak():
            return int(re.search(r"VmHWM:\s*(\d+) kB", (process / "status").read_text())[1]) << 10

        (process / "clear_refs").write_text("5")  # resets the peak
        before, text = peak(), json.dumps(body)
        status, _, reply = self.cluster.call("POST", path, text)
        self.assertEqual(status, expect, str(reply)[:500])
        return reply, (peak() - before) / len(text)

    def check(self, name, path, body, expect):
        reply, growth = self.send(path, body, expect)
        print(f"{name}: {growth:.1f} times the body")
        self.assertLess(growth, 100 if has_sanitizer(program("decentd")) else 8, name)
        return reply

    def padded(self, padding):
        """White space leaves the mark of the notes valid."""
        real = content(self.chat(model="decent-notes"))
        self.assertNotEqual(real, page(0))
        return padding + real

    def test_a_long_reply_with_notes_is_refused(self):
        body = history(self.padded("\n" * 3 * LINES + " " * 6 * LINES))
        reply = self.check("too long", CHAT, body, 400)
        self.assertEqual(error_code(reply), "context_length_exceeded")

    def test_a_padded_reply_loses_its_notes(self):
        padding = "\n" * LINES
        reply = self.check("notes", COUNT, history(self.padded(padding)), 200)
        self.assertEqual(reply, self.check("plain", COUNT, history(padding + page(0)), 200))

    def test_the_lines_of_a_forged_question(self):
        self.check("empty lines", COUNT, history(HELD + "\n" * LINES), 200)
        self.check("calls", COUNT, history(HELD + "\ncall: " * (LINES // 4)), 200)

    def test_the_names_of_a_choice(self):
        for field, start in ("model", "decent:"), ("members", ""):
            reply = self.check(field, CHAT, question(**{field: start + "," * 2 * LINES}), 400)
            self.assertEqual(error_code(reply), "member_not_found")


if __name__ == "__main__":
    unittest.main()
