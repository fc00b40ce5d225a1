"""The places from which commands come, and what their users know about the earlier questions."""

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
    """An `ask`, a `review`, a `check --answer-file`, or a `check` that a person has confirmed."""

    seat: Seat
    meant: frozenset  # the members for which the user has meant it; a follow-up can be as private
    heard: frozenset = frozenset()  # the programs certainly know these receivers
    talk: Talk | None = None
    is_stored: bool | None = False  # its answer; None if the user cannot tell
    is_hidden: bool = False  # a helper has asked it, and its caller does not know that
    is_confirmed: bool = False  # a follow-up to which a person has agreed


class Seats:
    """The terminals and the scripts of one sequence."""

    def __init__(self, story, cleanups, lot, uses_id_file, has_one_terminal):
        self._story, self._cleanups, self._shells = story, cleanups, {}
        self._usual, self._trap = lot.choice([SCRIPT, TYPED, TYPED]), lot.choice(TRAPS)
        self._has_one_terminal = has_one_terminal
        self._scripts = {}  # the one that runs in each terminal
        self._starts = {}  # the number of questions before each script
        self.uses_id_file = uses_id_file
        self.questions = []
        self.has_lost_log = False  # on a full disk
        self.of_id_file = Question(SCRIPT, frozenset())  # the last command that had to write it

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
            self._starts[seat] = len(self.questions)
        self._scripts[seat.session] = script
        return shell

    def since_last_of(self, seat, skips_hidden=False):
        """The session's last question, and all later ones. Empty if the session has none."""
        questions = [one for one in self.questions if not (skips_hidden and one.is_hidden)]
        places = [at for at, one in enumerate(questions) if one.seat.session == seat.session]
        return questions[places[-1] :] if places else []

    def since_confirmed_by(self, seat):
        """The earlier questions that rule 4 covers at this seat."""
        here, anywhere = [], []
        for at, one in enumerate(self.questions):
            anywhere = [one] if one.is_confirmed else [*anywhere, one]
            if one.seat.session == seat.session and at >= self._starts.get(seat, 0):
                here = [one] if one.is_confirmed and one.seat == seat else [*here, one]
        last = self.since_last_of(seat)[0]
        return [one for one in here + anywhere * seat.has_person if one is not last]

    def own_of(self, seat):
        known = (one for one in self.questions[::-1] if not one.is_hidden)
        return next((one for one in known if one.seat == seat), None)

    def ends_with_question_of(self, seat):
        is_last = any(one.seat == seat for one in self.questions[-1:])
        return is_last and not seat.wrapper and not seat.session.startswith("job")

    def meant_by(self, seat):
        """The questions that a follow-up can mean. A person can come from another terminal."""
        if not seat.is_typed and self.own_of(seat):
            return [self.own_of(seat)]
        return self.since_last_of(seat, skips_hidden=True) or self.questions[-1:]

    def certain_talk(self, seat):
        """The conversation that the manual promises to open under rules 1 and 3, or None."""
        last, *later = self.since_last_of(seat) or [None]
        if not last or last.seat != seat or not last.is_stored:
            return None
        return last.talk if all(last.talk.may <= one.heard for one in later) else None

    def needs_confirmation(self, seat):
        """Whether the manual promises a confirmation. In some cases, it promises neither."""
        last, *later = self.since_last_of(seat) or [None]
        if not last or last.seat != seat or last.is_stored is False:
            return True
        return bool(last.is_stored) and any(not last.talk.heard <= one.meant for one in later)
