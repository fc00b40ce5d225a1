"""Runs a program on a pseudo-terminal, and returns what a user would see."""

import dataclasses
import errno
import fcntl
import functools
import os
import pty
import re
import select
import struct
import subprocess
import termios
import time

from programs import PATIENCE_SECONDS

COLUMNS = 80
CONTROLLING = ["env", "--default-signal=INT", "setsid", "--ctty"]
CONTROL = re.compile(r"\x1b\[(\d*)([AJKm])|(.)", re.DOTALL)
BEFORE_LAST_ERASER = re.compile(rb".*(?=\x1b\[\d+A)|", re.DOTALL)
WHOLE_LINES = re.compile(rb".*\n|", re.DOTALL)
WHOLE_WORDS = re.compile(rb".*\s|", re.DOTALL)


@dataclasses.dataclass
class Shown:
    status: int
    raw: str  # all output, also what was erased
    columns: int = COLUMNS

    @functools.cached_property
    def lines(self):
        """The rows of the screen at the end. Fails for controls that decentctl does not use."""
        rows, row, column = [[]], 0, 0
        for count, command, character in CONTROL.findall(self.raw):
            if command == "A":
                row -= int(count)
                assert row >= 0, "the program erased earlier output"
            elif command == "J":
                assert row or column, "in this corner, tmux copies the screen into its scrollback"
                del rows[row + 1 :], rows[row][column:]
            elif command == "K":
                del rows[row][column:]
            elif character == "\r":
                column = 0
            elif character:  # a tab stays one, as in a copy
                assert character >= " " or character in "\n\t", repr(self.raw)
                if character == "\n" or column == self.columns:
                    row, column = row + 1, 0
                    rows += [[]] * (row == len(rows))
                if character != "\n":
                    rows[row][column : column + 1] = character
                    column += 1
        return "\n".join(map("".join, rows)).splitlines()

    @property
    def width(self):
        """Of the longest line that the program wrote, also of one that was erased."""
        return max(map(len, re.sub(r"\x1b\[\d*\w", "", self.raw).splitlines()))

    @property
    def text(self):
        return "\n".join(self.lines)


class Terminal:
    """A running program. Use as a context manager."""

    def __init__(self, command, environment, cwd, columns=COLUMNS, rows=50, typed=True):
        """`typed`: the terminal is also the standard input, and Ctrl-C works."""
        self._ours, theirs = pty.openpty()
        fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("4H", rows, columns, 0, 0))
        self._process = subprocess.Popen(
            [*CONTROLLING * typed, *map(str, command)],
            env={"TERM": "xterm", **environment},
            cwd=cwd,
            stdin=theirs if typed else subprocess.DEVNULL,
            stdout=theirs,
            stderr=theirs,
        )
        os.close(theirs)
        self._output, self._columns = b"", columns

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._process.kill()
        self._process.wait()
        os.close(self._ours)

    @property
    def shown(self):
        return Shown(self._process.poll(), self._output.decode(), self._columns)

    @property
    def echoes(self):
        return bool(termios.tcgetattr(self._ours)[3] & termios.ECHO)

    def type(self, keys):
        os.write(self._ours, keys.encode())

    def reply(self, question, keys):
        while question.encode() not in self._output:
            assert self._read(), self.shown.text
        self.type(keys)

    def finish_with(self, reply):
        """As `finish`, with this reply to each question of the form [y/N]."""
        replies = 0
        while self._read():
            if self._output.count(b"[y/N]") > replies:
                replies += 1
                self.type(reply + "\n")
        return self.finish()

    def until(self, condition, complete=WHOLE_LINES):
        """Returns a screen that meets the condition. Its later lines can still be missing."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while True:
            raw = complete.match(self._output)[0].decode()
            shown = Shown(self._process.poll(), raw, self._columns)
            if condition(shown):
                return shown
            assert self._read() and time.monotonic() < deadline, shown.text
            # Replaying the output is slow, so a busy machine would fall behind the program.
            while self._has_output(0) and self._read():
                pass

    def picture(self, condition):
        """As `until`, for the progress of a round. A terminal delivers one write in several parts,
        so a picture is known to be whole only when the program erases it to draw the next one."""
        return self.until(condition, BEFORE_LAST_ERASER)

    def words(self, text):
        """Returns the screen when a growing line has this text, and a further word."""
        return self.until(lambda shown: text in shown.text, WHOLE_WORDS)

    def finish(self):
        while self._read():
            pass
        self._process.wait(PATIENCE_SECONDS)
        return self.shown

    def _has_output(self, seconds):
        """A long module has more descriptors than `select` accepts."""
        waiting = select.poll()
        waiting.register(self._ours, select.POLLIN)
        return bool(waiting.poll(1000 * seconds))

    def _read(self):
        """False if the program is silent, or has closed the terminal."""
        try:
            if not self._has_output(PATIENCE_SECONDS):
                return False
            self._output += os.read(self._ours, 1 << 16)
        except OSError as error:
            if error.errno != errno.EIO:
                raise
            return False
        return True


def on_terminal(command, environment, cwd, columns=COLUMNS):
    with Terminal(command, environment, cwd, columns, typed=False) as terminal:
        return dataclasses.replace(terminal.finish(), columns=COLUMNS)
