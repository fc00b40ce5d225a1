"""One conversation of the chat since f75fa185, with doubtful answers and a revision."""

from fake_model import text_of
from releases import PREVIOUS
from reviewers import Reviewers, drafts_in
from up_home import THREE, Home

# The members' answers to each question, in the order of the conversation.
ANSWERS = {
    "ordinary": ["Peace came in 1648.", "Peace was made in 1648.", "Peace dates from 1648."],
    "rejected": ["Nonsense of 1601.", "Nonsense of 1602.", "Nonsense of 1603."],
    "vetoed": ["Plainly 1618.", "Plainly in 1618.", "Persuasively 1628."],
    "revised": ["A draft of 1635.", "A short draft of 1635.", "A long draft of 1635."],
}
QUESTION_BY_KIND = {kind: f"Is this question {kind}?" for kind in ANSWERS}
REVISION = "A repaired text of 1635."
POINTS = {"Nonsense": 2, "Plainly": 12, "Persuasively": 19}  # each other answer has 18
OBJECTOR = 1  # the only judge that sees the fault of the drafts


class Members(Reviewers):
    def reset(self):
        super().reset()
        self.noise = 0
        self.merit = lambda text: next((POINTS[word] for word in POINTS if word in text), 18)
        self.claim = lambda text: text[text.find("16") :][:4]

    def answer_to(self, node, request):
        asked = text_of(request["messages"][-1])
        kind = next((one for one in ANSWERS if QUESTION_BY_KIND[one] in asked), "ordinary")
        text = REVISION if drafts_in(request) else ANSWERS[kind][node]
        return {"role": "assistant", "content": text}


def archive_of(release):
    return PREVIOUS / f"{release.name}.turns.tar.xz"


def new_home(test, decentctl=None):
    return Home(test, decentctl, Members)


def leave(home, use_chat):
    """Starts the council, and returns what the browser has stored."""
    merit = home.servers[OBJECTOR].merit
    home.servers[OBJECTOR].merit = lambda text: 10 if "draft" in text else merit(text)
    browser = use_chat(home.up(*THREE)["nodes"][0]["url"], "turns")
    (conversation,) = browser["stores"]["conversations"]
    for kind, veto in ("rejected", "objection"), ("vetoed", "outnumbered"):
        (round_id,) = conversation["turns"][browser[kind]["turn"]]["rounds"]
        assert home.json("rounds", "show", round_id)["veto"] == veto, kind
    return {"browser": browser}
