"""Compares the verifier in the browser with decentctl, for proofs of a real cluster and damaged
ones."""

import random
import unittest

import forge
from bundle import Bundle
from programs import decentctl
from proofs import ProofTest
from reports import ranked

CHECKS = ["encoding", "roster", "query_signature", "proposals", "certificates", "decisions",
          "answer_set", "sheet_set", "sheets", "verdict", "aggregate"]
OF_SIGNATURES = {"query_signature", "proposals", "certificates", "decisions"}
DAMAGES = 200


class Proof(ProofTest):
    def test_valid_proofs_have_the_same_report(self):
        for name in set(self.rounds) - {"judged"}:
            with self.subTest(name):
                theirs, report = self.decentctl(name), self.browser_says(name).get("report")
                self.assertTrue(theirs["valid"])
                self.assertTrue(report["authenticated"] and report["signaturesChecked"])
                self.check_report(report, theirs)

    def test_the_page_that_decentctl_writes_verifies_without_a_network(self):
        file = self.directory / "verify.html"
        decentctl("verify", "--page", file)
        page = self.open(file.as_uri(), origins=["file://"], offline=True)
        page.get_by_label("Proof or receipt").set_input_files(
            {"name": "round.bundle", "mimeType": "", "buffer": self.rounds["decided"]})
        line = decentctl("roster", "line", "--roster", self.roster).stdout
        page.get_by_label("Councils that you trust, one per line").fill(line)
        page.get_by_role("button", name="Save").click()
        page.get_by_text("✓ a council that you trust").wait_for()
        page.get_by_role("button", name="Verify in this browser").click()
        page.get_by_text("✓ Verified in this browser, with a council").wait_for()
        self.assertEqual(
            page.get_by_role("list", name="Checks").get_by_role("listitem").count(), len(CHECKS))

    def test_a_round_that_scored_given_answers(self):
        self.assertIsNone(self.assert_agree("judged"))
        report, theirs = self.browser_says("judged")["report"], self.decentctl("judged")
        self.assertEqual([answer["name"] for answer in report["answers"]], ["answer 1", "answer 2"])
        self.assertEqual(theirs["winner"], "answer 2")
        names = {answer["author"]: answer["name"] for answer in report["answers"]}
        self.assertEqual([names[author] for author in report["aggregate"]["ranking"]],
                         ["answer 2", "answer 1"])
        self.assertEqual([candidate["robust_score"] for candidate in theirs["candidates"]],
                         [report["aggregate"]["shownScores"][str(author)] / 1e6 for author in names])
        self.check_changed_bytes("judged")

    def test_a_round_with_tool_calls(self):
        winner = ranked(self.decentctl("tools"))[0]
        self.assertEqual([call["name"] for call in winner["tool_calls"]], ["read_file"])
        report = self.browser_says("tools")["report"]
        answers = {answer["author"]: answer for answer in report["answers"]}
        self.assertEqual([{key: call[key] for key in ("name", "arguments")}
                          for call in answers[winner["index"]]["toolCalls"]], winner["tool_calls"])
        self.check_changed_bytes("tools")

    def check_changed_bytes(self, name):
        original = self.rounds[name]
        generator = random.Random(5)
        for position in generator.sample(range(16, len(original) - 32), 40):
            changed = bytearray(original[:-32])
            changed[position] ^= 1
            self.assert_agree(forge.sealed(bytes(changed)))

    def check_report(self, report, theirs):
        self.assertEqual([check["name"] for check in report["checks"]], CHECKS)
        self.assertEqual(report["checks"], theirs["checks"])
        names = [node["name"] for node in report["roster"]["nodes"]]
        verdict = report["verdict"]
        self.assertEqual(
            (report["roundId"], report["clusterId"], verdict["outcome"], verdict["rule"],
             report["query"]["messages"], report["roster"]["epoch"]),
            tuple(theirs[key] for key in ("round_id", "cluster_id", "status", "rule", "messages",
                                          "roster_epoch")))
        scored = verdict["outcome"] != "too_few_answers"
        self.assertEqual([{"agent": d["name"], "answers_closed": d["closedAnswers"],
                           "sheets_closed": d["closedSheets"] if scored else None}
                          for d in report["decisions"]], theirs["signed_by"])
        for part, parts in ("answer", "answers"), ("sheet", "sheets"):
            self.assertEqual(report["panels"][parts]["size"], theirs[parts]["expected"])
            self.assertEqual(
                [(one["name"], one["abstain"]["detail"]) for one in report[parts]
                 if not one["usable"]],
                [(agent["agent"], agent[part]["detail"] or "") for agent in theirs["agents"]
                 if agent[part] and agent[part]["status"] == "abstained"])
        if theirs["winner"] is None:
            self.assertIsNone(report["aggregate"])
            return
        aggregate = report["aggregate"]
        answers = {answer["author"]: answer for answer in report["answers"]}
        best_first = ranked(theirs)
        self.assertEqual(aggregate["ranking"], [answer["index"] for answer in best_first])
        self.assertEqual(names[verdict["winnerAuthor"]], theirs["winner"])
        for answer in best_first:
            ours = answers[answer["index"]]
            self.assertEqual(aggregate["shownScores"][str(answer["index"])] / 1e6,
                             answer["robust_score"])
            self.assertEqual((ours["text"], ours["model"], ours["finishReason"], ours["name"]),
                             tuple(answer[key] for key in ("content", "model", "finish_reason",
                                                           "agent")))
            self.assertEqual(ours["usage"].get("completionTokens"), answer["completion_tokens"])
        for key in ("tie", "contested"):
            self.assertEqual(aggregate[key], theirs[key], key)
        distances = {agent["index"]: agent["sheet"]["distance"] for agent in theirs["agents"]
                     if agent["sheet"]["distance"] is not None}
        self.assertEqual({int(author): distance / 1e6 for author, distance
                          in aggregate["sheetDistance"].items()}, distances)
        self.assertEqual({sheet["author"]: sheet["distance"] / 1e6 for sheet in report["sheets"]
                          if sheet["usable"]}, distances)

    def test_a_bundle_can_be_decoded_without_its_signatures(self):
        read = self.browser_says("decided", "readBundle")["report"]
        self.assertFalse(read["authenticated"] or read["signaturesChecked"])
        self.assertEqual([check["name"] for check in read["checks"]],
                         [name for name in CHECKS if name not in OF_SIGNATURES])
        verified = self.browser_says("decided")["report"]
        for part in ("answers", "sheets", "decisions", "verdict", "aggregate", "query", "panels"):
            self.assertEqual(read[part], verified[part])
        # readBundle runs all checks except the signatures.
        forged = self.forgery()
        forged.signatures[forge.QUERY, forge.CLIENT, forged.query] = bytes(64)
        self.assertIn("report", self.browser_says(forged.encode(), "readBundle"))
        self.assert_agree(forged.encode(), "query_signature")
        forged = self.forgery()
        forged.verdict.winner = forge.sha256(forged.slots[1].proposal)
        self.assertEqual(self.browser_says(forged.encode(), "readBundle")["check"], "aggregate")

    def test_the_trusted_cluster(self):
        alone = self.browser_says("decided", trusted=False)["report"]
        self.assertFalse(alone["authenticated"])
        self.assertTrue(alone["signaturesChecked"])
        self.cluster_id = "ab" * 32
        refused = self.browser_says("decided")
        self.assertEqual(refused["check"], "roster")
        self.assertIn(self.cluster_id, refused["detail"])
        self.assertIn(alone["clusterId"], refused["detail"])

    def test_progress_counts_all_envelopes(self):
        counted = self.page.evaluate("""async (data) => {
          const { verifyBundle } = await import('/proof/verify.js');
          const told = [];
          await verifyBundle(Uint8Array.from(data), { onProgress: (one) => told.push(one) });
          return told;
        }""", list(self.rounds["decided"]))
        self.assertEqual(counted[-1]["done"], counted[-1]["total"])
        self.assertEqual(counted, sorted(counted, key=lambda one: one["done"]))

    def test_changed_bytes_fail_the_same_check(self):
        original = self.rounds["decided"]
        generator = random.Random(2024)
        # Random positions in equal sections of the file, and all bytes near its ends.
        positions = {*range(24), *range(len(original) - 80, len(original) - 32)}
        stretch = len(original) / (DAMAGES - len(positions))
        positions |= {min(int((i + generator.random()) * stretch), len(original) - 33)
                      for i in range(DAMAGES - len(positions))}
        seen = set()
        for position in sorted(positions):
            with self.subTest(position=position):
                changed = bytearray(original[:-32])
                changed[position] ^= 1 << generator.randrange(8)
                # Without a trusted roster, a changed roster fails the check of the signatures.
                trusted = generator.random() < 0.5
                bundle = forge.sealed(bytes(changed))
                if self.assert_agree(bundle, trusted=trusted) is None:
                    # The certificate has votes of another valid quorum.
                    self.assertIn(position, Bundle(original).certificate_places)
                else:
                    seen.add(self.browser_says(bundle, trusted=trusted)["check"])
                self.assert_agree(bytes(changed) + original[-32:], "encoding")
        self.assertEqual(seen & {*CHECKS[:6]}, {*CHECKS[:6]})

    def test_other_files_are_rejected(self):
        original = self.rounds["decided"]
        generator = random.Random(7)
        for size in 0, 1, 16:  # decentctl has its own advice for an empty file, or for text
            with self.subTest(size=size):
                self.assertEqual(self.decentctl(original[:size])["failed_check"], "encoding")
                self.assertEqual(self.browser_says(original[:size])["check"], "encoding")
        for bundle in (original[:40], original[:-1], original + b"\0", generator.randbytes(1 << 20),
                       original[:16] + generator.randbytes(1 << 20)):
            with self.subTest(size=len(bundle)):
                self.assert_agree(bundle, "encoding")
        for size in sorted(generator.sample(range(17, len(original)), 30)):
            with self.subTest(cut=size):
                self.assert_agree(original[:size], "encoding")
                self.assert_agree(forge.sealed(original[:size]))

    def test_a_browser_without_the_required_cryptography(self):
        for lacks, needs in (("Object.defineProperty(crypto, 'subtle', { value: undefined });",
                              "https"),
                             ("SubtleCrypto.prototype.importKey = () => Promise.reject("
                              "new DOMException('', 'NotSupportedError'));", "Firefox 129")):
            with self.subTest(needs):
                self.page = self.open("/blank.html")
                self.page.evaluate(f"() => {{ {lacks} }}")
                refused = self.browser_says("decided")
                self.assertEqual(refused["check"], "browser")
                self.assertIn(needs, refused["detail"])
                self.assertFalse(self.page.evaluate(
                    "async () => (await import('/proof/verify.js')).ed25519Supported()"))
        self.page = self.open("/blank.html")
        self.assertTrue(self.page.evaluate(
            "async () => (await import('/proof/verify.js')).ed25519Supported()"))


if __name__ == "__main__":
    unittest.main()
