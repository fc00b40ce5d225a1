"""Base class for tests of the pages with a real council."""

import hashlib
import os
import pathlib
from types import SimpleNamespace

from browser import PATIENCE_MS, ROOT, BrowserTest
from fake_model import ANSWER, JUDGE, FakeModel
from http_cluster import HttpCluster

# Markup, a link, reversed text and invisible characters.
HOSTILE = ("<img src=x onerror=\"window.pwned=1\"><script>window.pwned=1</script>"
           "[click](javascript:window.pwned=1) \u202egnirts desrever\u202c\u0007\u200b ")
LONG_WORD = "W" * 4000
# Records violations of the content security policy.
WATCH = """window.violations = [];
document.addEventListener('securitypolicyviolation', (e) => window.violations.push(
    `${e.violatedDirective} ${e.blockedURI}`));"""
PHONE = {"viewport": {"width": 360, "height": 740}}
# Returns all visible texts whose contrast is below the minimum of WCAG AA.
FAINT_TEXTS = """() => {
  const canvas = new OffscreenCanvas(1, 1).getContext('2d', { willReadFrequently: true });
  const rgba = (color) => {
    canvas.clearRect(0, 0, 1, 1);
    canvas.fillStyle = color;
    canvas.fillRect(0, 0, 1, 1);
    return [...canvas.getImageData(0, 0, 1, 1).data];
  };
  const light = ([r, g, b]) => [r, g, b].map((c) => c / 255)
    .map((c) => (c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4))
    .reduce((sum, c, i) => sum + c * [0.2126, 0.7152, 0.0722][i], 0);
  const behind = (element) => {
    for (let e = element; e; e = e.parentElement) {
      const color = rgba(getComputedStyle(e).backgroundColor);
      if (color[3] === 255) return color;
    }
    return rgba(getComputedStyle(document.body).backgroundColor);
  };
  const faint = [];
  for (const element of document.querySelectorAll('body *')) {
    const own = [...element.childNodes].some((n) => n.nodeType === 3 && n.data.trim() !== '');
    if (!own || !element.checkVisibility() || element.closest('.visually-hidden')) continue;
    const [a, b] = [light(rgba(getComputedStyle(element).color)), light(behind(element))];
    const contrast = (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05);
    if (contrast < 4.5) faint.push(`${contrast.toFixed(2)} ${element.textContent.slice(0, 40)}`);
  }
  return faint;
}"""


class PagesTest(BrowserTest):
    """All tests of a class share a council of four nodes. They use the dashboard of the first,
    alice. `rounds`: the ids by the names from ask_all()."""

    # Rounds wait for dave's score sheet until the soft deadline. It is long enough for the others,
    # also on a slow disk.
    deadlines = {"soft": "10s", "hard": "15m"}
    keys = False
    rule = None
    council = {}  # further arguments of Cluster

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        if cls.why_not:
            return
        cls.models = cls.enterClassContext(cls.make_models())
        cls.cluster = HttpCluster(cls.models, cls.keys, deadlines=cls.deadlines,
                                  rule=cls.rule, **cls.council)
        cls.prepare()
        cls.enterClassContext(cls.cluster)
        cls.cluster.start()
        cls.server = SimpleNamespace(origin=f"http://127.0.0.1:{cls.cluster.port}")
        cls.rounds = {}
        cls.ask_all()

    @classmethod
    def make_models(cls):
        return FakeModel(exact=True)

    @classmethod
    def prepare(cls):
        """Runs before the nodes start."""
        cls.cluster.let_clients_ask()

    @classmethod
    def ask_all(cls):
        """Carol is faulty in all rounds except the first. In the second, dave's scores are late,
        and its requested JSON does not need them."""
        cls.ask("plain", "What is 17 + 25?")
        cls.models.lie(2)
        cls.models.hold(3, JUDGE)
        cls.ask("liar", "Which is heavier, a kilogram of feathers or one of iron?",
                response_format={"type": "json_object"})
        cls.models.release()

    @classmethod
    def ask(cls, name, text, nodes=None, **parameters):
        """Asks a question over HTTP, waits until alice has the proof, and stores the round's id."""
        status, _, asked = cls.cluster.call("POST", "/v1/rounds", {
            "model": "decent", "messages": [{"role": "user", "content": text}], **parameters})
        assert status == 202, asked
        cls.rounds[name] = asked["id"]
        cls.cluster.wait_decided(asked["id"], nodes or cls.cluster.nodes[:1])

    @classmethod
    def fail_all_answers(cls, message):
        for node in range(4):
            cls.models.fail(node, ANSWER, message)

    def visit(self, path="rounds", script="", **options):
        """Opens a page of the dashboard, for example "nodes", or the page of a round by its
        name."""
        name = f"rounds/{self.rounds[path]}" if path in self.rounds else path
        page = self.open(f"/#/{name}", script=WATCH + script, **options)
        page.get_by_role("heading", level=1).wait_for()
        return page

    @staticmethod
    def screenshots():
        """The folder for screenshots."""
        directory = pathlib.Path(os.environ.get("DECENTD_SCREENSHOTS")
                                 or ROOT / "build" / "screenshots")
        directory.mkdir(parents=True, exist_ok=True)
        return directory

    def proof_of(self, name):
        """The bundle of a round as bytes."""
        return self.cluster.call("GET", f"/v1/rounds/{self.rounds[name]}/bundle")[2]

    def cluster_id(self):
        return self.cluster.call("GET", "/v1/roster")[2]["cluster_id"]

    def wait_text(self, page, text):
        page.get_by_text(text).first.wait_for(timeout=PATIENCE_MS)


def row(page, name):
    """The row of a table whose heading contains this name."""
    return page.get_by_role("row").filter(has=page.get_by_role("rowheader", name=name))


def unfold(page, title):
    """Opens a folded section, and returns it."""
    section = page.locator("details.fold", has=page.get_by_role("heading", name=title))
    if section.get_attribute("open") is None:
        section.locator("> summary").click()
    return section


def with_digest(data):
    """Corrects the digest at the end of a bundle."""
    return data[:-32] + hashlib.sha256(data[:-32]).digest()


def query_signature_changed(data):
    """Changes one bit in the signature of the question. The encoding remains valid."""
    roster = int.from_bytes(data[16:20], "big")
    signature = 16 + 4 + roster + 4 + 1 + 4  # mark, roster, count, kind and author of the first
    changed = bytearray(data)
    changed[signature + 3] ^= 1
    return with_digest(bytes(changed))
