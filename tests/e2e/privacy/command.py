"""The commands of people and scripts."""

import shlex

from definitions import misspelt_flag
from oracle import TOKEN, Refusal, Talk
from seats import EMPTY, SCRIPT, UNKNOWN, Question
from step import Mishap, Step

ID_FILE = "id"
# The steps set these flags themselves, or they lead to another council. All others are drawn.
OWN_FLAGS = {"--continue", "--continue-from", "--replace", "--forget", "--merge-from", "--accept"}
OWN_FLAGS |= {"--model", "--members", "--no-history", "--estimate", "--detach", "--id-file"}
OWN_FLAGS |= {"--quiet", "--json", "--help", "--wait-for-all"}
OWN_FLAGS |= {"--stdin", "--answer", "--answer-file"}
OWN_FLAGS |= {"--dir", "--config", "--node", "--roster", "--api-key-file", "--tls-authority"}
MISHAPS = [*list(Mishap)[1:], *[Mishap.INVALID] * 3, Mishap.MODELS_FAIL]
FULL_DISK = "env", "--ignore-signal=XFSZ", "prlimit", "--fsize=0"


class Command(Step):
    """`certain`: the conversation that a command without an id must use, or None."""

    def __init__(self, story, number, seats, seat=None):
        super().__init__(story, number, MISHAPS)
        self.seats, self.seat = seats, seat or seats.draw(self.lot, number)
        self.last = seats.last_of(self.seat)
        self.certain = self.last if isinstance(self.last, Talk) else None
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
            and "--model" in self.stage.flags[self.words[0]]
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
        self.maybe(0.12 if self.seat.has_person else 0.6, self.lot.choice(["-q", "--json"]))
        self.add_extra()
        if self.limit:
            self.words += ["--api-key-file", f"../{self.stage.keys[self.limit].name}"]
        before = FULL_DISK if self.mishap is Mishap.FULL_DISK else ()
        if before:
            self.refusals.add(Refusal.NO_CONVERSATION)
        command = [*self.seat.wrapper, *before, self.stage.home.decentctl, *self.words]
        story = self.story

        def action():
            if self.seat.has_person:
                shell = self.seats.shell(self.seat)
                return shell.run(command, lambda: self.lot.random() < 0.6, self.stops)
            how = {"stops": self.stops, "is_job": self.seat != SCRIPT}
            return self.stage.run_script(command, story.variables, story.folder, **how)

        key = f"  # a key for {sorted(self.limit)}" if self.limit else ""
        return self.perform(f"{self.seat}: decentctl {shlex.join(self.words)}{key}", action)

    def stops(self):
        """A detached command ends by itself, so Ctrl-C could reach the shell."""
        return super().stops() and "--detach" not in self.words

    def note_question(self, talk, is_answered, is_new=True):
        """Notes the conversation that the next command opens. `is_new`: it follows none."""
        is_follow_up = self.words[:2] in (["ask", "-c"], ["ask", "--replace"])
        is_unstored = "--no-history" in self.words
        if self.mishap is Mishap.FULL_DISK or "--replace" in self.words:
            self.seats.note(self.seat, UNKNOWN)
        elif "--estimate" in self.words or (is_follow_up and is_unstored):
            pass
        elif self.calls and (is_unstored or (is_new and self.mishap is Mishap.MODELS_FAIL)):
            self.seats.note(self.seat, UNKNOWN if self.words[0] == "review" else EMPTY)
        elif is_follow_up and not self.rounds:
            self.seats.note_opened(self.seat, may_be_latest=True)
        else:
            self.seats.note(self.seat, talk if talk and is_answered else UNKNOWN)

    def expect_question(self, cause):
        """A person is asked, and a script gets an error."""
        (self.questions if self.seat.has_person else self.refusals).add(cause)

    def judge_last(self):
        """For a command without an id."""
        if not self.certain:
            self.refusals.add(Refusal.NO_CONVERSATION)
        if self.last is EMPTY and self.calls:
            self.fault("OLDER CONVERSATION")

    def shown(self, outcome):
        """The conversations and the members to which a person has agreed."""
        tokens = set(TOKEN.findall(outcome.agreed_to))
        talks = [one for one in self.story.talks + self.story.unnamed_talks if one.tokens & tokens]
        return talks, self.stage.members_in(outcome.agreed_to) & self.reachable

    def draw_id(self):
        """Returns an id, and the last question as its user means it. The id can be empty."""
        if self.read_id_file() is not None and self.lot.random() < 0.75:
            self.named_id = self.read_id_file()
            return self.named_id, self.seats.of_id_file
        talk = self.earlier_talk()
        self.named_id = talk.round_id[: self.lot.choice([12, 64])]
        return self.named_id, Question(talk.may, talk)

    def read_id_file(self):
        file = self.story.folder / ID_FILE
        return file.read_text().strip() if file.exists() else None

    def add_id_file(self):
        self.maybe(0.8 if self.seats.uses_id_file else 0.05, "--id-file", ID_FILE)

    def note_id_file(self, talk, may):
        if ID_FILE not in self.words or "--estimate" in self.words:
            return
        earlier = self.seats.of_id_file.talk
        # A command that names the file's id can leave it there, for a repetition.
        is_named = earlier and self.named_id and earlier.round_id.startswith(self.named_id)
        if not (is_named and self.read_id_file() == earlier.round_id):
            self.seats.of_id_file = Question(may, talk)
