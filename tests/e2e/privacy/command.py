"""The commands of people and scripts, and what these users know about their conversations."""

import dataclasses
import shlex

from definitions import misspelt_flag
from oracle import TOKEN, Refusal, Talk
from stage import Shell
from step import Mishap, Step

SCRIPT, TERMINALS = "script", ("terminal 1", "terminal 2")
LATEST = "latest"
ID_FILE = "id"
# The steps set these flags themselves, or they lead to another council. All others are drawn.
OWN_FLAGS = {"--continue", "--continue-from", "--replace", "--forget", "--merge-from", "--accept"}
OWN_FLAGS |= {"--model", "--members", "--no-history", "--estimate", "--detach", "--id-file"}
OWN_FLAGS |= {"--quiet", "--json", "--help", "--wait-for-all"}
OWN_FLAGS |= {"--stdin", "--answer", "--answer-file"}
OWN_FLAGS |= {"--dir", "--config", "--node", "--roster", "--api-key-file", "--tls-authority"}
MISHAPS = [*list(Mishap)[1:], *[Mishap.INVALID] * 3, Mishap.MODELS_FAIL]
FULL_DISK = "env", "--ignore-signal=XFSZ", "prlimit", "--fsize=0"


def terminal_of(seat):
    """A script can run within a terminal, and is then a seat of its own. Empty for SCRIPT."""
    return next((one for one in TERMINALS if seat.endswith(one)), "")


@dataclasses.dataclass(frozen=True)
class Last:
    """The last question of a terminal, of the scripts, or of all of them."""

    seat: str = ""
    known: Talk | None = None  # a choice from this seat is a consent for it
    stored: Talk | None = None  # the programs must have this conversation, which can be older
    is_answered: bool = False  # with the stored conversation
    private_to: frozenset | None = None  # without an answer: a follow-up may be as private
    is_unclear: bool = False  # since the stored answer, a question may have had a choice
    repeats: frozenset | None = None  # the choice of a failed follow-up
    before_stop: "Last | None" = None


class Seats:
    """The terminals and the scripts of one sequence."""

    def __init__(self, story, cleanups, usual, uses_id_file):
        self._story, self._cleanups, self._shells = story, cleanups, {}
        self.usual, self.uses_id_file = usual, uses_id_file
        self.last = {LATEST: Last()}
        # An estimate counts as a question without an answer.
        # That of a follow-up does so only for a check.
        self.has_estimate = False
        self.of_id_file = Last()  # the last command that had to write the file

    def shell(self, seat):
        if seat not in self._shells:
            shell = Shell(self._story.variables, self._story.folder)
            self._shells[seat] = self._cleanups.enter_context(shell)
        return self._shells[seat]

    def continued_by(self, seat):
        """A new terminal and a script continue the latest conversation."""
        return self.last[LATEST] if seat == SCRIPT else self.last.get(seat, self.last[LATEST])

    def note(self, seat, **facts):
        """A question without a stored answer leaves the other facts of each place as they are."""
        for place in seat, LATEST:
            earlier = self.last.get(place, Last())
            is_unclear = earlier.is_unclear or earlier.seat != seat or facts.get("is_unclear")
            changes = facts | {"seat": seat, "is_answered": False, "is_unclear": bool(is_unclear)}
            self.last[place] = dataclasses.replace(earlier, **changes)

    def replace(self, last):
        self.last[last.seat] = self.last[LATEST] = last


class Command(Step):
    """`own`: the last question of its seat. `last`: the one that --continue follows there."""

    def __init__(self, story, number, seats, seat=None):
        super().__init__(story, number, MISHAPS)
        self.seats, lot = seats, self.lot
        drawn = seats.usual if lot.random() < 0.75 else lot.choice([SCRIPT, *TERMINALS])
        if drawn != SCRIPT and lot.random() < 0.3:
            drawn = f"script {number} in {drawn}"
        self.seat = seat or drawn
        self.is_typed = self.seat in TERMINALS
        self.own, self.last = seats.last.get(self.seat, Last()), seats.continued_by(self.seat)
        if not self.is_typed and terminal_of(self.seat) and self.shares_terminal():
            self.own = self.last
        self.words, self.named_id = [], ""

    def maybe(self, chance, *words):
        if self.lot.random() < chance:
            self.words += words

    def add_choice(self, allows_policy=True):
        lot = self.lot
        if self.choice is None:
            return self.maybe(0.1 * allows_policy, "--model", "")
        if (
            self.choice == self.present
            and self.mishap is not Mishap.MISSPELT_NAME
            and lot.random() < 0.8
        ):
            flag, value = "-m", "decent"
        elif not allows_policy or lot.random() < 0.3:
            flag, value = "--members", ",".join(self.names())
        elif lot.random() < 0.5:
            flag, value = lot.choice(["-m", "--model"]), ",".join(self.names())
        else:
            flag, value = "-m", self.model_with_members()
        if self.mishap is Mishap.MISSPELT_OPTION:
            self.refusals.add(Refusal.MISSPELT)
            flag = misspelt_flag(flag, lot)
        if self.mishap is Mishap.EMPTY_VALUE:
            self.add_option_without_value()
        joined = f"{flag}={value}" if flag.startswith("--") else flag + value
        self.words += [joined] if lot.random() < 0.2 and flag.startswith("-") else [flag, value]
        return None

    def add_option_without_value(self):
        flags = [one for one in self.stage.flags[self.words[0]].values() if one.kind]
        texts = [one for one in flags if one.kind in ("TEXT", "TOOL")]  # these accept any word
        flag = self.lot.choice(self.lot.choice([flags, texts or flags]))
        self.words.append(flag.name + self.lot.choice(["", "="]))
        self.refusals.add(Refusal.INVALID)

    def add_extra(self):
        flags = self.stage.flags[self.words[0]]
        is_invalid = self.mishap is Mishap.INVALID
        if not is_invalid and self.lot.random() < 0.85:
            return
        usable = [one for one in flags.values() if one.kind or not is_invalid]
        flag = self.lot.choice([one for one in usable if one.name not in OWN_FLAGS])
        words = [flag.name]
        if flag.kind:
            words.append("no/such" if is_invalid else flag.value(self.lot, self.text, self.file))
        if "status" in flag.description:  # it turns a poor answer into an error
            self.refusals.add(Refusal.ROUND_FAILED)
        self.extras += words
        self.words += words

    def run(self, waits=True):
        self.words += ["--wait-for-all"] * waits
        self.maybe(0.6 if self.seat == SCRIPT else 0.12, self.lot.choice(["-q", "--json"]))
        self.add_extra()
        if self.limit:
            self.words += ["--api-key-file", f"../{self.stage.keys[self.limit].name}"]
        before = FULL_DISK if self.mishap is Mishap.FULL_DISK else ()
        if before:
            self.refusals.add(Refusal.NO_CONVERSATION)
        command, story = [*before, self.stage.home.decentctl, *self.words], self.story

        def action():
            if self.seat == SCRIPT:
                return self.stage.run_script(
                    command, story.variables, story.folder, stops=self.stops
                )
            typed = command
            if not self.is_typed:
                (story.folder / "script").write_text(shlex.join(map(str, command)))
                typed = ["bash", "script"]
            shell = self.seats.shell(terminal_of(self.seat))
            return shell.run(typed, lambda: self.lot.random() < 0.6, self.stops)

        key = f"  # a key for {sorted(self.limit)}" if self.limit else ""
        return self.perform(f"{self.seat}: decentctl {shlex.join(self.words)}{key}", action)

    def stops(self):
        """A detached command ends by itself, so Ctrl-C could reach the shell."""
        return super().stops() and "--detach" not in self.words

    def shares_terminal(self):
        return self.last.seat and terminal_of(self.last.seat) == terminal_of(self.seat)

    def is_known(self):
        return self.shares_terminal() and self.last.is_answered and self.last.stored

    def meant_by_choice(self):
        """The conversation that a choice shares without an id or a reply, or None."""
        if self.is_typed and self.choice:
            stored = self.last.stored
            if not stored or not self.asked <= stored.heard:
                self.questions.add(Refusal.TYPED)
        return None if self.is_typed else self.own.known

    def shown(self, outcome):
        """The conversations and the members to which a person has agreed."""
        tokens = set(TOKEN.findall(outcome.agreed_to))
        talks = [talk for talk in self.story.talks + self.story.late_talks if talk.tokens & tokens]
        return talks, self.stage.members_in(outcome.agreed_to) & self.reachable

    def draw_id(self):
        """Returns an id, and the last question as its user means it. The id can be empty."""
        if self.read_id_file() is not None and self.lot.random() < 0.75:
            self.named_id = self.read_id_file()
            return self.named_id, self.seats.of_id_file
        talk = self.earlier_talk()
        self.named_id = talk.round_id[: self.lot.choice([12, 64])]
        return self.named_id, Last(known=talk)

    def read_id_file(self):
        file = self.story.folder / ID_FILE
        return file.read_text().strip() if file.exists() else None

    def add_id_file(self):
        self.maybe(0.8 if self.seats.uses_id_file else 0.05, "--id-file", ID_FILE)

    def note_id_file(self, talk, may):
        if ID_FILE not in self.words or "--estimate" in self.words:
            return
        earlier = self.seats.of_id_file.known
        # A command that names the file's id can leave it there, for a repetition.
        is_named = earlier and self.named_id and earlier.round_id.startswith(self.named_id)
        if not (is_named and self.read_id_file() == earlier.round_id):
            self.seats.of_id_file = Last(known=talk, private_to=may)
