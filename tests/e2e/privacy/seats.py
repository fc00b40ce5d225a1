"""The places from which commands come, and the conversations that their users can expect there."""

import dataclasses

from oracle import Talk
from stage import Shell

TERMINALS = "terminal 1", "terminal 2"
# The last one leaves the signals as ksh has them.
TRAPS = "", "", "trap '' QUIT", "trap : QUIT", "trap : QUIT TERM"


@dataclasses.dataclass(frozen=True)
class Seat:
    """The Unix session and the parent process of a command."""

    session: str
    parent: str
    wrapper: tuple = ()  # the words before the command

    def __str__(self):
        return " ".join([f"{self.parent} in {self.session}", *self.wrapper])

    @property
    def has_person(self):
        return self.session in TERMINALS

    @property
    def is_typed(self):
        return self.has_person and not self.parent.startswith("script")


SCRIPT = Seat("no terminal", "script")  # the test's own process
TYPED = Seat(TERMINALS[0], "shell")


@dataclasses.dataclass(frozen=True)
class Question:
    """The question that an id means."""

    meant: frozenset  # the members for which the user has asked it
    talk: Talk | None = None


# A place has a Talk, or one of these.
EMPTY, UNKNOWN = "a conversation without an answer", "the user cannot tell"


class Seats:
    """The terminals and the scripts of one sequence."""

    def __init__(self, story, cleanups, lot, uses_id_file, has_one_terminal):
        self._story, self._cleanups, self._shells = story, cleanups, {}
        self._usual, self._trap = lot.choice([SCRIPT, TYPED, TYPED]), lot.choice(TRAPS)
        self._has_one_terminal = has_one_terminal
        self._scripts = {}  # the one that runs in each terminal
        self.uses_id_file = uses_id_file
        self._of_session, self._latest = {}, EMPTY
        self.of_id_file = Question(frozenset())  # the last command that had to write it

    def draw(self, lot, number):
        others = [SCRIPT.session, f"job {number}", *TERMINALS]
        session = self._usual.session if lot.random() < 0.75 else lot.choice(others)
        if self._has_one_terminal:
            session = TYPED.session
        if session not in TERMINALS:
            return Seat(session, SCRIPT.parent)
        running, chance = self._scripts.get(session), lot.random()
        if chance < 0.4:
            return Seat(session, running if running and chance < 0.25 else f"script {number}")
        if chance < 0.47:
            return Seat(session, f"wrapper {number}", ("timeout", "--foreground", "999"))
        return Seat(session, TYPED.parent)

    def shell(self, seat):
        """Its next line runs at this seat."""
        if seat.session not in self._shells:
            shell = self._cleanups.enter_context(Shell(self._story.variables, self._story.folder))
            shell.enter(self._trap or ":")
            self._story.log.append(f"{seat.session} opens: {self._trap}")
            self._shells[seat.session] = shell
        shell, script = self._shells[seat.session], None if seat.is_typed else seat.parent
        if self._scripts.get(seat.session) not in (None, script):
            shell.enter("exit")
        if script not in (None, self._scripts.get(seat.session)):
            shell.start_script()
        self._scripts[seat.session] = script
        return shell

    def last_of(self, seat):
        """The conversation that a command without an id opens."""
        return self._of_session.get(seat.session, self._latest)

    def note(self, seat, conversation):
        """A question has begun or continued it."""
        self._of_session[seat.session] = self._latest = conversation

    def note_opened(self, seat, may_be_latest):
        """A check or a failed follow-up can have brought the conversation into this session."""
        if may_be_latest and self._latest is not self.last_of(seat):
            self._latest = UNKNOWN
        self._of_session.setdefault(seat.session, UNKNOWN)
