"""Steps around the gate that the compiler cannot confine (node/questions/asking/new_query.h)."""

import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
ASKING = "tools/decentctl/asking/"

# An expression, and the only files of the product that may contain it.
CONFINED = {
    # Each other way to sign a query passes the gate.
    r"\bSignQuery\(": {
        "node/codec/peer_codec.h",
        "node/codec/encode.cc",
        "node/questions/asking/signed_query.cc",
    },
    # These describe queries that are already signed.
    r"(?i)(query|request)_?(\.|->)members(\s*=[^=]|\.(clear|push_|emplace|insert|assign|erase))": {
        "node/codec/decode_query.cc",
        "tools/decentctl/tables/earlier_rosters.cc",
    },
    # The readers of a proof, a conversation or a summary, and the jobs that store their receivers.
    r"Transcript::Stored\(": {
        "node/questions/asking/new_query.cc",
        "node/api/openai/responses_stored.cc",
        ASKING + "earlier_conversation.cc",
        "tools/decentctl/hook/review.cc",
        "tools/decentctl/review/session.cc",
        "tools/decentctl/tables/run.cc",
    },
    # Their text comes with the request itself.
    r"Transcript::OfRequest\(": {
        "node/api/message_builder.h",
        "node/api/routes/own_requests.cc",
        ASKING + "question_input.cc",
        "tools/decentctl/operate/drill/ask_round.cc",
        "tools/decentctl/review/session.cc",
        # These ask the gate about a query without text.
        "node/api/routes/formats.cc",
        "node/api/routes/round_replies.cc",
        "tools/decentctl/tables/session.cc",
    },
    # A person's reply, or a choice together with an id.
    r"(\.|->)Consent\(": {
        "node/api/client_format.cc",
        ASKING + "checking.cc",
        ASKING + "follow_up.cc",
    },
    # A local proof shows no quorum, so code that reads a peer's proof must never accept one.
    r"\bVerifyBundleOrLocal\(": {
        "node/proof/verify.h",
        "node/proof/verify.cc",
        # These read the node's own database.
        "node/api/ask/proofs.cc",
        "node/daemon/folder_recovery.cc",
        "node/daemon/round_cache.cc",
        "node/daemon/round_selection.cc",
        "node/runtime/database/database_check.cc",
        # Their reports say that the round is local.
        "node/questions/asking/proof_file.cc",
        "node/questions/client/round_fetch.cc",
        # These read the client's own stored rounds, or only the costs of rounds.
        ASKING + "earlier_conversation.cc",
        "tools/decentctl/tables/ledger.cc",
        "tools/decentctl/tables/session.cc",
    },
}


def product_sources():
    for folder in "node", "tools":
        for path in (ROOT / folder).rglob("*"):
            name = path.relative_to(ROOT).as_posix()
            if path.suffix in (".cc", ".h") and not name.startswith("tools/bench/"):
                yield name, path.read_text()


class Receivers(unittest.TestCase):
    def test_only_the_listed_files_take_these_steps(self):
        sources = dict(product_sources())
        for expression, allowed in CONFINED.items():
            with self.subTest(expression):
                found = {name for name, text in sources.items() if re.search(expression, text)}
                self.assertEqual(found, allowed)


if __name__ == "__main__":
    unittest.main()
