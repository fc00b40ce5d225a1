"""Signs rounds of simulated councils with any answers and score sheets."""

import functools
import struct
from dataclasses import dataclass, field

import forge
from forge import ANSWERS, CLIENT, NEWEST, SHEETS, Slot, block, implicit, number, sha256, varint

GEOMETRIC_MEDIAN, DUELS, GUARDED_DUELS, MEMBERS_FIRST = 1, 3, 9, 10
# The numbers of workers, of evaluators, and of members with both roles.
SHAPES = [(0, 0, 3), (0, 0, 4), (0, 0, 5), (0, 0, 7), (3, 3), (3, 7), (5, 1), (5, 3), (10, 9)]
FIRST_CANDIDATE = 128


def text_field(tag, text):
    """Nothing for an empty text. Escaped surrogates stand for bytes that are not UTF-8."""
    return block(tag, text.encode(errors="surrogateescape")) if text else b""


@dataclass
class Answer:
    text: str = ""
    calls: list = field(default_factory=list)  # (name, arguments)
    more: bytes = b""  # the fields 2 to 4

    def encode(self):
        calls = [text_field(2, name) + text_field(3, arguments) for name, arguments in self.calls]
        return text_field(1, self.text) + self.more + b"".join(block(5, call) for call in calls)

    def digest(self):
        text = sha256(self.text.encode())
        calls = b"".join(sha256(part.encode()) for call in self.calls for part in call)
        return sha256(text + calls) if calls else text


def entry(*scores, reason="", partial=False, same_result=False, more=b""):
    """An entry of a sheet without its author. `scores`: points for each criterion."""
    packed = b"".join(varint(round(1000 * score)) for score in scores)
    marks = implicit(5, int(partial)) + implicit(6, int(same_result))
    return block(2, packed) + text_field(4, reason) + marks + more


def tool(name, require_agreed=False, prose=(), always_judged=False, place=11):
    names = b"".join(block(5, one.encode()) for one in prose) + implicit(6, int(always_judged))
    return block(place, text_field(1, name) + implicit(4, int(require_agreed)) + names)


def image(position=0, media_type="image/png", data=b"PNG"):
    return block(6, text_field(1, media_type) + (data and block(2, data)) + implicit(3, position))


@functools.cache
def _key(author):
    return forge._key(sha256(b"%d" % author))


def _public(author):
    return _key(author).public_key().public_bytes_raw()


def shaped(workers=0, evaluators=0, both=0, witnesses=0, majority=True):
    """Arguments of a Council with these numbers of nodes."""
    roles = [1] * workers + [2] * evaluators + [3] * both + [0] * witnesses
    return {"n": len(roles), "roles": dict(enumerate(roles)), "roster": {"options": int(majority)}}


def any_version(rng, oldest):
    """Usually the newest roster version. Stored proofs have the older ones."""
    return NEWEST if rng.random() < 0.8 else rng.randrange(oldest, NEWEST)


def any_council(rng):
    """Arguments of a Council of any shape, under either rule. Most have the newest version."""
    shape, witnesses = rng.choice(SHAPES), rng.choice([0, 0, 1, 3])
    return {
        **shaped(*shape, witnesses=witnesses, majority=rng.random() < 0.7),
        "rule": rng.choice([MEMBERS_FIRST, GEOMETRIC_MEDIAN]),
        "version": any_version(rng, oldest=5),
    }


def spare_judges(rng, council):
    """No judge, or one without which the round has enough sheets."""
    judges = council.panel(SHEETS)
    return rng.sample(judges, int(len(judges) > 3 and not council.committee and rng.random() < 0.3))


@dataclass
class Council:
    """A roster and a query. `roster`: further arguments of forge.roster_bytes."""

    n: int = 4
    rule: int = MEMBERS_FIRST
    version: int = NEWEST
    criteria: int = 1
    roster: dict = field(default_factory=dict)
    roles: dict = field(default_factory=dict)  # by member; 1 = only worker, 2 = only judge
    owners: dict = field(default_factory=dict)
    question: str = "Which?"
    committee: int = 0
    members: list = field(default_factory=list)  # names
    tools: bytes = b""
    other_tools: bytes = b""
    candidates: list = field(default_factory=list)
    wait_for_all: bool = False
    judges_optional: bool = False
    structured: bool = False
    images: bytes = b""
    earlier: bytes = b""  # messages

    def query(self):
        return b"".join(
            [
                block(1, _public(CLIENT)) + self.earlier,
                block(2, text_field(1, "user") + text_field(2, self.question) + self.images),
                block(3, text_field(6, '{"type":"json_object"}')) * self.structured,
                block(8, bytes(16)) + number(9, 2**41),
                implicit(10, self.committee) + self.tools,
                *(block(14, one.encode()) for one in self.candidates),
                implicit(15, int(self.wait_for_all)),
                implicit(16, int(self.judges_optional)) + self.other_tools,
                *(block(22, name.encode()) for name in self.members),
            ]
        )

    def panel(self, phase):
        if phase == ANSWERS and self.candidates:
            return []
        members = [i for i in range(self.n) if self.roles.get(i, 3) & 1 << phase]
        members = [i for i in members if not self.members or f"node-{i}" in self.members]
        seed = b"decentd/committee" + sha256(self.query())
        members.sort(key=lambda i: sha256(seed + struct.pack(">H", i)))
        return sorted(members[: self.committee or None])

    def round(self, answers, judge, absent=(), ranking=(), given=None):
        """A Forgery whose verdict has no winner. `answers`: by author. judge(member, author)
        returns an entry. `absent`: judges without a sheet. `ranking`: those that only rank.
        given(member) returns its entry for the parent's text, or None."""
        query = self.query()
        head = block(1, sha256(query))
        slots = [Slot(ANSWERS, i, head + block(3, answers[i].encode())) for i in sorted(answers)]
        digests = {slot.author: sha256(slot.proposal) for slot in slots}
        for i, candidate in enumerate(self.candidates, FIRST_CANDIDATE):
            digests[i] = sha256(struct.pack(">H", i) + candidate.digest())
        agreed = sha256(b"".join(struct.pack(">H", i) + one for i, one in digests.items()))
        judges = [member for member in self.panel(SHEETS) if member not in absent]
        for member in judges:
            entries = b"".join(block(2, implicit(1, i) + judge(member, i)) for i in digests)
            scorer = block(3, b"tiny likelihood.1") * (member in ranking)
            parent = given and given(member)
            parent = block(5, parent) if parent else b""
            sheet = block(4, block(1, agreed) + entries + scorer + parent)
            slots.append(Slot(SHEETS, member, head + number(2, SHEETS) + sheet))
        counts = len(digests), len(judges), len(self.panel(ANSWERS)), len(self.panel(SHEETS))
        sheets = forge.set_digest(slots, SHEETS)
        verdict = forge.Verdict(1, bytes(32), agreed, sheets, counts, self.rule, bytes(32))
        nodes = [
            (f"node-{i}", _public(i), self.roles.get(i, 3), self.owners.get(i, ""), "")
            for i in range(self.n)
        ]
        roster = forge.roster_bytes(
            nodes, self.criteria, rule=self.rule, version=self.version, **self.roster
        )
        keys = {author: _key(author) for author in [*range(self.n), CLIENT]}
        return forge.Forgery(roster, query, slots, verdict, range(forge._quorum(self.n)), keys)
