"""Proofs from files, browsers without storage, and invisible characters."""

import unittest

import forge
from pages import unfold
from played import Played
from proofs import concluded


class Reading(Played):
    def read(self, page, bundle):
        page.get_by_label("Proof or receipt").set_input_files({
            "name": "a.bundle", "mimeType": "application/octet-stream", "buffer": bundle})
        page.get_by_role("heading", name="Other aggregation rules").wait_for()

    def bundle(self, page, judges):
        marks = [[[(i * e * 7919) % 20001] * 5 for i in range(judges)] for e in range(judges)]
        return concluded(page, forge.council_of(marks)).encode()

    def test_a_failed_verification_replaces_an_earlier_result(self):
        page = self.visit("verify")
        self.read(page, self.bundle(page, 4))
        page.get_by_role("button", name="Trust the council of this proof").click()
        verify = page.get_by_role("button", name="Verify in this browser")
        verify.click()
        result = page.locator("section", has=page.get_by_role("heading", name="Result"))
        result.get_by_text("✓ Verified in this browser").wait_for()
        page.get_by_label("Councils that you trust, one per line").fill("f" * 64)
        page.get_by_role("button", name="Save").click()
        verify.click()
        self.wait_text(page, "Invalid proof: roster.")
        result.get_by_text("Not verified").wait_for()
        self.assertNotIn("✓", result.inner_text())

    def test_a_tie(self):
        page = self.visit("verify")
        self.read(page, concluded(page, forge.council_of([[[5000]] * 4] * 4)).encode())
        result = page.locator("section", has=page.get_by_role("heading", name="Result"))
        self.assertIn("tie", result.inner_text())
        result.get_by_text("Could faulty judges have decided this?").wait_for()

    def test_a_browser_without_ed25519(self):
        page = self.visit("verify", script="""
            const { importKey } = SubtleCrypto.prototype;
            SubtleCrypto.prototype.importKey = function (format, key, algorithm, ...more) {
              return algorithm.name === 'Ed25519'
                ? Promise.reject(new DOMException('Unrecognized name.', 'NotSupportedError'))
                : importKey.call(this, format, key, algorithm, ...more);
            };""")
        self.read(page, self.bundle(page, 4))
        page.get_by_role("button", name="Verify in this browser").click()
        self.wait_text(page, "Not verified: this browser cannot check Ed25519 signatures")
        result = page.locator("section", has=page.get_by_role("heading", name="Result"))
        result.get_by_text("Not verified").wait_for()
        self.assertEqual(page.get_by_role("list", name="Checks").count(), 0)
        self.assertEqual(page.get_by_text("Do not trust this decision").count(), 0)
        self.assertEqual([page.locator(one).count() for one in (".answer", ".board")], [4, 0])

    def test_implausible_usage_is_unknown(self):
        most = (10**9, 10**9, 10**12, 10**12)  # tokens, micro-dollars, milliseconds
        claims = [[2**64 - 1] * 4, [bound + 1 for bound in most], most, [7, 5, 250, 1500]]
        page = self.visit("verify")
        forged = forge.council_of([[[e * i] for i in range(4)] for e in range(4)])
        forged.winner_author = None
        for slot, claim in zip(forged.slots_of(forge.ANSWERS), claims):
            usage = b"".join(forge.number(1 + tag, value) for tag, value in enumerate(claim))
            slot.proposal = forge.block(1, forged.round_id) + forge.block(
                3, forge.block(1, b"an answer") + forge.block(4, usage))
        self.read(page, concluded(page, forged.follow()).encode())
        shown = {f"node-{i}": page.locator(".answer").filter(
            has=page.get_by_role("heading", name=f"node-{i}")).inner_text() for i in range(4)}
        unknown = "unknown + unknown tokens · cost unknown · time unknown"
        for name, text in (("node-0", unknown), ("node-1", unknown), (
                "node-2", "1,000,000,000 + 1,000,000,000 tokens · about $1000000.00 · 11574 d"), (
                "node-3", "7 + 5 tokens · about $0.00025 · 1.5 s")):
            self.assertIn(text, shown[name])

    def test_the_comparison_of_rules_needs_a_click(self):
        page = self.visit("verify")
        self.read(page, self.bundle(page, 17))
        self.assertEqual(page.get_by_text("Computing").count() + page.locator(".current").count(), 0)
        rules = unfold(page, "Other aggregation rules")
        rules.get_by_role("table", name="The winner of each rule").wait_for()
        self.assertEqual(rules.get_by_role("rowheader").count(), 10)

    def test_the_last_selected_file_has_priority(self):
        for late in (b"no bundle", self.bundle(self.visit("verify"), 5)):
            page = self.visit("verify", script="""
                const read = Blob.prototype.arrayBuffer;
                const late = new Promise((done) => { window.arrive = done; });
                Blob.prototype.arrayBuffer = function () {
                  return this.name === 'late.bundle' ? late : read.call(this);
                };""")
            page.get_by_label("Proof or receipt").set_input_files({
                "name": "late.bundle", "mimeType": "application/octet-stream", "buffer": late})
            self.wait_text(page, "Reading late.bundle")
            self.read(page, self.bundle(page, 4))
            # The page has decoded the late file when these calls are complete.
            page.evaluate("""async (data) => {
              const { readBundle } = await import('/dashboard/proof/verify.js');
              const bytes = Uint8Array.from(data);
              window.arrive(bytes.buffer);
              await readBundle(bytes).catch(() => {});
              await readBundle(bytes).catch(() => {});
            }""", list(late))
            self.wait_text(page, "File a.bundle")
            self.assertEqual(page.get_by_text("late.bundle").count(), 0)
            self.assertEqual(page.get_by_text("Invalid file").count(), 0)

    def test_the_page_processes_events_between_rules(self):
        page = self.visit("verify")
        # Each timer runs before the next rule.
        self.assertEqual(page.evaluate("""async (data) => {
          const { compareRules, readBundle } = await import('/dashboard/proof/verify.js');
          const report = await readBundle(Uint8Array.from(data));
          const ran = [];
          let planned = 0;
          await compareRules(report, ({ done, total }) => {
            ran.push(`${done} of ${total}, ${planned} planned`);
            setTimeout(() => { planned += 1; });
          });
          return ran;
        }""", list(self.bundle(page, 4))), [f"{i} of 10, {i} planned" for i in range(10)])


class Kept(Played):
    NO_STORAGE = """Storage.prototype.setItem = () => {
      throw new DOMException('full', 'QuotaExceededError');
    };"""

    def test_trusted_ids_without_storage(self):
        before = f"localStorage['decentd.trusted-clusters'] = JSON.stringify(['{'a' * 64}']);"
        page = self.visit("verify", script=before + self.NO_STORAGE)
        self.assertEqual(page.evaluate("""async (id) => {
          const { trust, trustedClusters } = await import('/dashboard/trusted.js');
          const first = trustedClusters();
          const { kept } = trust([id]);
          return [first, kept, trustedClusters()];
        }""", "b" * 64), [["a" * 64], False, ["b" * 64]])

    def test_the_form_rejects_a_key_that_is_not_ascii(self):
        page = self.visit("verify")
        page.evaluate("""() => {
          window.given = import('/dashboard/session.js').then(({ askForKey, key }) =>
              askForKey(null).then(() => key()));
        }""")
        key = page.get_by_role("textbox", name="API key")
        for bad in ("schlüssel", "ключ", "key\u200bkey", "\U0001f511"):
            key.fill(bad)
            page.keyboard.press("Enter")
            page.get_by_role("alert").get_by_text("Invalid key").wait_for()
            self.assertIsNone(page.evaluate("sessionStorage.getItem('decentd.api-key')"))
            self.assertEqual(key.input_value(), bad)
        key.fill(" a good key~ ")
        page.keyboard.press("Enter")
        self.assertEqual(page.evaluate("window.given"), "a good key~")

    def test_invisible_characters_become_visible(self):
        page = self.visit("verify")
        shown = page.evaluate("""async (text) => {
          const { visible } = await import('/dashboard/dom.js');
          const box = document.createElement('p');
          box.append(...visible(text));
          return box.textContent;
        }""", "a\U000e0100\U000e01efb\u115f\u1160\u3164\uffa0c ❤\ufe0f 한글")
        self.assertEqual(shown, "aU+E0100U+E01EFbU+115FU+1160U+3164U+FFA0c ❤\ufe0f 한글")


if __name__ == "__main__":
    unittest.main()
