"""Compares the verifier in the browser with decentctl, for unusual signatures and encodings."""

import struct
import unittest

from curve import (ORDER, P, challenge, encoded, little, little_endian, order_8, plus, point_of,
                   root, secret_of)
from forge import CLIENT, QUERY, block, implicit, number, scores_of, with_fields
from proofs import ProofTest


class Encodings(ProofTest):
    def test_signatures_that_libraries_disagree_on(self):
        """libsodium rejects these signatures, although the equation can be true."""
        true = self.forgery()
        body = true.query
        signature = true.sign(QUERY, CLIENT, body)
        forged = self.forgery()
        scalar = little_endian(signature[32:])
        self.assert_not_strict(forged, signature[:32] + little(scalar + ORDER))
        # R of order 1, with the S that solves the equation.
        secret = secret_of(self.seeds[CLIENT])
        key, r = true.keys[CLIENT].public_key().public_bytes_raw(), little(1)
        hashed = challenge(r, key, true.signed_bytes(QUERY, body))
        self.assert_not_strict(forged, r + little(hashed * secret % ORDER))
        # With S = 0, keys of small order and keys that are not canonical verify any message.
        self.assertEqual(len(order_8()), 2)
        # P + 3 is another encoding of 3, and not of small order.
        for y in (0, 1, P - 1, P, P + 1, 1 | 1 << 255, *order_8(), order_8()[0] | 1 << 255, P + 3):
            with self.subTest(y=hex(y)):
                forged = self.forgery()
                forged.replace_query(body.replace(key, little(y)))
                for r in (1, y):
                    self.assert_not_strict(forged, little(r) + bytes(32))
                # R is an ordinary point, so the verifiers must reject the key.
                self.assert_not_strict(forged, signature[:32] + bytes(32))

    def assert_not_strict(self, forged, signature):
        """Both verifiers reject the signature, and isStrict() rejects it without WebCrypto."""
        key = forged.query[2:34]
        forged.signatures[QUERY, CLIENT, forged.query] = signature
        self.assert_agree(forged.encode(), "query_signature")
        self.assertFalse(self.page.evaluate("""async ([key, signature]) => {
          const { isStrict } = await import('/proof/ed25519.js');
          return isStrict(Uint8Array.from(key), Uint8Array.from(signature));
        }""", [list(key), list(signature)]))

    def test_a_key_with_a_part_of_small_order(self):
        """Its signatures are valid with the cofactor. Without it, only some are valid."""
        true = self.forgery()
        body = true.query
        key = true.keys[CLIENT].public_key().public_bytes_raw()
        secret = secret_of(self.seeds[CLIENT])
        y = order_8()[0]
        mixed = encoded(plus(point_of(key), (root(-y * y), y)))
        self.assertNotEqual(mixed, key)
        # R = r B. The public key of node 0 gives the point for r.
        r = secret_of(self.seeds[0])
        point = true.keys[0].public_key().public_bytes_raw()
        seen = set()
        for attempt in range(40):
            forged = self.forgery()
            forged.replace_query(with_fields(body.replace(key, mixed),
                                             {9: number(9, 2**41 + attempt)}))
            hashed = challenge(point, mixed, forged.signed_bytes(QUERY, forged.query))
            forged.signatures[QUERY, CLIENT, forged.query] = point + little(
                (r + hashed * secret) % ORDER)
            cancels = hashed % 8 == 0
            if cancels in seen:
                continue
            seen.add(cancels)
            self.assertEqual(cancels, self.assert_agree(forged.encode()) is None)
        self.assertIn(False, seen)

    def test_queries(self):
        """A query has only one valid encoding. The cases are (name, changed fields, valid)."""
        def user(text):
            return block(2, block(1, b"user") + block(2, text))

        def sampling(fields):
            return {3: block(3, fields)}

        for what, changed, good in [
                ("no sampling", {3: b""}, True), ("empty sampling", sampling(b""), True),
                ("an unknown field", {99: number(99, 1)}, False),
                ("wait for all", {15: number(15, 1)}, True),
                ("wait for all as 2", {15: number(15, 2)}, False),
                ("an unknown field of a part", sampling(number(15, 1)), False),
                ("a group", {15: b"\x7b\x08\x01\x7c"}, False),
                ("an end of a group", {15: b"\x7c"}, False), ("field 0", {0: b"\0\1"}, False),
                ("a wrong type of field", {4: block(4, b"x")}, False),
                ("type 7", {4: b"\x27\x01"}, False),
                ("a part twice", {3: block(3, number(1, 7)) + block(3, number(4, 9))}, False),
                ("a number twice", {4: number(4, 5) + number(4, 5)}, False),
                ("out of order", {5: number(5, 11) + number(4, 10)}, False),
                ("a default value", {4: number(4, 0)}, False),
                ("an empty text", sampling(block(6, b"")), False),
                ("max_tokens 0", sampling(number(1, 0)), False),
                ("max_tokens 5", sampling(number(1, 5)), True),
                ("temperature 2", sampling(b"\x11" + struct.pack("<d", 2)), True),
                ("temperature 0", sampling(b"\x11" + struct.pack("<d", 0)), True),
                ("temperature NaN", sampling(b"\x11" + struct.pack("<d", float("nan"))), False),
                ("temperature -0", sampling(b"\x11" + struct.pack("<d", -0.0)), True),
                ("top_p 0", sampling(b"\x19" + struct.pack("<d", 0)), False),
                ("top_p 1", sampling(b"\x19" + struct.pack("<d", 1)), True),
                ("an empty stop string", sampling(block(5, b"")), False),
                ("17 stop strings", sampling(block(5, b"x") * 17), False),
                ("seed 0", sampling(number(4, 0)), True),
                ("seed -7", sampling(number(4, 2**64 - 7)), True),
                ("seed past 2^53", sampling(number(4, 2**60 + 1)), True),
                ("a seed of 65 bits", sampling(number(4, 2**64)), False),
                ("a long number", {4: b"\x20\x85\x00"}, False),
                ("a number of 32 bits", {4: number(4, 2**32 - 1)}, False),  # of more than 24 h
                ("a number of 33 bits", {4: number(4, 2**32 + 5)}, False),
                ("a long tag", {4: b"\xa0\x00\x05"}, False),
                ("a cut number", {10: b"\x50\x80"}, False),
                ("a cut field", {10: b"\x52\x05x"}, False),
                ("a long length", {3: b"\x1a\x80\x00"}, False),
                ("hard not above soft", {4: number(4, 10), 5: number(5, 10)}, False),
                ("hard above soft", {4: number(4, 10), 5: number(5, 11)}, True),
                ("a deadline of 25 h", {4: number(4, 25 * 3_600_000)}, False),
                ("a message of no role", {2: block(2, block(2, b"hi")) + user(b"what?")}, False),
                ("an empty question", {2: block(2, block(1, b"user"))}, False),
                ("the last is not a user's",
                 {2: user(b"x") + block(2, block(1, b"system") + block(2, b"x"))}, False),
                ("a question that is no UTF-8", {2: user(b"\xed\xa0\x80")}, False),
                ("a question with a BOM", {2: user("\ufeffwhat?".encode())}, True),
                ("a question with a NUL", {2: user(b"a\0b")}, True),
                ("a short nonce", {8: block(8, b"x")}, False), ("no expiry", {9: b""}, False),
                ("an expiry before 1970", {9: number(9, 2**64 - 1)}, False),
                ("an expiry past 2^53", {9: number(9, 2**60 + 1)}, True)]:
            with self.subTest(what):
                forged = self.forgery()
                forged.replace_query(with_fields(forged.query, changed))
                refused = self.assert_agree(forged.encode(), None if good else "query_signature")
                self.assertEqual(good, refused is None, refused)

    def test_payloads(self):
        true = self.forgery()
        head = block(1, true.round_id)
        answer, text = true.slots[1].proposal[len(head):], block(1, b"42")
        abstain = block(5, number(1, 1) + block(2, b"why"))
        marks = [[20000 - 1000 * i] * 5 for i in range(4)]
        entries = scores_of(0, marks)
        declined = scores_of(0, [[0] * 5, *marks[1:]], declined=[0])

        def sheet(content):
            return head + number(2, 1) + block(4, block(1, true.verdict.answers) + content)

        for what, slot, body, good in [
                ("two payloads", 1, head + answer + abstain, False),
                ("an answer twice", 1, head + answer + answer, False),
                ("an answer in two parts", 1,
                 head + block(3, text) + block(3, block(2, b"m")), False),
                ("no payload", 1, head, False),
                ("no text", 1, head + block(3, block(2, b"m")), False),
                ("a model name of 256 bytes", 1,
                 head + block(3, text + block(2, b"m" * 256)), True),
                ("a long model name", 1, head + block(3, text + block(2, b"m" * 257)), False),
                ("a model name of 129 umlauts", 1,
                 head + block(3, text + block(2, b"\xc3\xa4" * 129)), False),
                ("empty usage", 1, head + block(3, text + block(4, b"")), True),
                ("usage of 0", 1, head + block(3, text + block(4, number(1, 0))), True),
                ("an answer in phase S", 1, head + number(2, 1) + answer, False),
                ("phase 0, written out", 1, head + number(2, 0) + answer, False),
                ("phase 2", 1, head + number(2, 2) + answer, False),
                ("phase 2^32", 1, head + number(2, 2**32) + answer, False),
                ("a sheet", 7, sheet(entries), True),
                ("a long scorer", 7, sheet(entries + block(3, b"s" * 257)), False),
                ("usage of 64 bits", 7, sheet(entries + block(4, number(1, 2**64 - 1))), True),
                ("scores that are not packed", 7, sheet(b"".join(
                    block(2, implicit(1, i) + b"".join(number(2, mark) for mark in row))
                    for i, row in enumerate(marks))), False),
                ("declined twice", 7, sheet(declined.replace(number(3, 1), number(3, 2))), False),
                ("declined with a score", 7,
                 sheet(declined.replace(bytes(5), b"\0\0\1\0\0", 1)), False)]:
            with self.subTest(what):
                forged = self.forgery()
                forged.slots[slot].proposal = body
                refused = self.assert_agree(forged.follow().encode(), None if good else "proposals")
                self.assertEqual(good, refused is None, refused)
        for what, body, good in [("reason 0", b"", False), ("reason 8", number(1, 8), True),
                                 ("reason 9", number(1, 9), False),
                                 ("detail", number(1, 1) + block(2, b"d" * 512), True),
                                 ("a long detail", number(1, 1) + block(2, b"d" * 513), False)]:
            with self.subTest(what):
                forged = self.forgery("too_few_answers")
                forged.slots[0].proposal = block(1, forged.round_id) + block(5, body)
                self.assertEqual(good, self.assert_agree(forged.follow().encode()) is None)

    def test_rosters(self):
        """Rosters with changed bytes. The cases are (name, old bytes, new bytes, valid)."""
        true = self.forgery()
        keys = [true.keys[node].public_key().public_bytes_raw() for node in range(4)]
        stated, times = b"\xff\xff\xff\xff\0", struct.pack(">4I", 600_000, 900_000, 1000, 2000)
        rest = struct.pack(">IIQI", 2000, 100, 3_600_000, 64)
        year = 365 * 24 * 3_600_000
        for what, old, new, good in [
                ("epoch 7", b"roster\0\10\0\0\0\1", b"roster\0\10\0\0\0\7", True),
                ("version", b"roster\0\10", b"roster\0\11", False),
                ("rule 11", b"\x0a\0\5", b"\x0b\0\5", False),
                ("no criteria", b"\x0a\0\5", b"\x0a\0\0", False),
                ("a criterion twice", b"factual_contradiction", b"logical_inconsistency", False),
                ("another criterion", b"factual_contradiction", b"factual contradiction", True),
                ("a line break", b"factual_contradiction", b"factual\ncontradiction", False),
                ("not ASCII", b"factual_contradiction", b"factual\xe4contradiction", False),
                ("a name with capitals", b"alice", b"Alice", False),
                ("another name", b"alice", b"a.1_-", True),
                ("a name twice", b"alice", b"carol", False),
                ("a bit too many", keys[0] + b"\3", keys[0] + b"\7", False),
                ("a key twice", keys[0], keys[1], False),
                ("both drops", stated, b"\xff\xff\xff\xff\3", True),
                ("a third drop", stated, b"\xff\xff\xff\xff\4", False),
                ("f stated", stated, b"\0\1\0\1\0", True),
                ("f_W too large", stated, b"\0\2\xff\xff\0", False),
                ("f_E too large", stated, b"\xff\xff\0\2\0", False),
                ("no nodes", b"\0\4\0\5alice", b"\0\0\0\5alice", False),
                ("129 nodes", b"\0\4\0\5alice", b"\0\x81\0\5alice", False),
                ("soft too short", times, struct.pack(">4I", 999, 900_000, 1000, 2000), False),
                ("hard not above soft", times, struct.pack(">4I", 9000, 9000, 1000, 2000), False),
                ("a bound of 0", times, struct.pack(">4I", 600_000, 900_000, 0, 2000), False),
                ("absent_after 0", rest, struct.pack(">IIQI", 0, 100, 3_600_000, 64), False),
                ("hint_base 0", rest, struct.pack(">IIQI", 2000, 0, 3_600_000, 64), False),
                ("a year", rest, struct.pack(">IIQI", 2000, 100, year, 64), True),
                ("more than a year", rest, struct.pack(">IIQI", 2000, 100, year + 1, 64), False),
                ("no rounds", rest, struct.pack(">IIQI", 2000, 100, 3_600_000, 0), False)]:
            with self.subTest(what):
                forged = self.forgery()
                self.assertIn(old, forged.roster)
                forged.roster = forged.roster.replace(old, new, 1)
                refused = self.assert_agree(forged.encode(), None if good else "roster",
                                            trusted=False)
                self.assertEqual(refused is None, good, refused)
        witness = self.forgery()  # a valid roster, in which the node must not answer
        witness.roster = witness.roster.replace(keys[0] + b"\3", keys[0] + b"\0", 1)
        self.assert_agree(witness.encode(), "proposals", trusted=False)
        for roster in (true.roster + b"\0", true.roster[:-1], b""):
            forged = self.forgery()
            forged.roster = roster
            self.assert_agree(forged.encode(), "roster", trusted=False)


if __name__ == "__main__":
    unittest.main()
