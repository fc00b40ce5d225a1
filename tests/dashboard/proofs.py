"""Base class for tests that compare the verifier in the browser with decentctl."""

import base64
import copy
import json
import pathlib
import tempfile

import forge
from browser import BrowserTest
from cluster import Cluster
from exit_statuses import NOT_AUTHENTICATED
from fake_model import ANSWER, JUDGE, FakeModel
from programs import decentctl
from reports import ranked

# Returns the report as JSON, or the error.
_CALL = """async ([name, data, options]) => {
  const proof = await import('/proof/verify.js');
  const bytes = Uint8Array.from(atob(data), (c) => c.charCodeAt(0));
  try {
    const report = await proof[name](bytes, options);
    return JSON.stringify({ report });
  } catch (error) {
    if (!(error instanceof proof.ProofError)) throw error;
    return JSON.stringify({ check: error.check, detail: error.detail, message: error.message });
  }
}"""

# Computes the result and the winner for a bundle whose verdict does not have them.
_COMPUTE = """async (data) => {
  const module = (name) => import(`/proof/${name}.js`);
  const { decodeBundle } = await module('bundle');
  const { decodeRoster, panelsOf } = await module('roster');
  const { decodePropose, decodeQuery } = await module('messages');
  const { aggregate } = await module('aggregate');
  const { candidateSlot } = await module('candidates');
  const { inputOf } = await module('input');
  const { encodeReply, replyOf } = await module('reply');
  const { replyOfSecondPass } = await module('second_pass');
  const { sha256 } = await module('digest');
  const { toHex } = await module('bytes');
  const bundle = await decodeBundle(Uint8Array.from(atob(data), (c) => c.charCodeAt(0)));
  const roster = await decodeRoster(bundle.roster);
  const query = decodeQuery(roster, bundle.query.body);
  const roundId = await sha256(bundle.query.body);
  const [answers, sheets] = [await Promise.all(query.candidates.map(candidateSlot)), []];
  for (const { phase, author, proposal: { body } } of bundle.slots) {
    [answers, sheets][phase].push(
        { author, digest: await sha256(body), value: decodePropose(roster, body) });
  }
  const panels = await panelsOf(roster, roundId, query);
  const input = await inputOf({ roster, roundId, query, panels, answers, sheets });
  const result = await aggregate(roster, roster.rule, input);
  const round = { roster, query, answers, sheets, input };
  let reply = roster.version4 && replyOf(round, result);
  if (query.parent) reply = replyOfSecondPass(round, result, reply);
  const signed = reply ? await sha256(encodeReply(reply)) : result.digest;
  const winner = input.answers[result.ranking[0]].digest;
  return [toHex(signed), toHex(winner), reply ? toHex(encodeReply(reply)) : ''];
}"""


def concluded(page, forged):
    """Adds the winner and the result that the page computes to the verdict of council_of()."""
    digest, winner, reply = page.evaluate(_COMPUTE, base64.b64encode(forged.encode()).decode())
    forged.verdict.result = bytes.fromhex(digest)
    forged.verdict.winner = bytes.fromhex(winner)
    forged.reply = bytes.fromhex(reply) or None
    return forged


class VerifierTest(BrowserTest):
    """Gives bundles to both verifiers. `page` is an empty page."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        if cls.why_not:
            return
        directory = tempfile.TemporaryDirectory(prefix="decentd-proofs-")
        cls.addClassCleanup(directory.cleanup)
        cls.directory = pathlib.Path(directory.name)

    def setUp(self):
        super().setUp()
        self.server.files["/blank.html"] = b"<!doctype html><title>proofs</title>"
        self.page = self.open("/blank.html")

    @classmethod
    def decentctl(cls, bundle, command=("verify",), roster=True):
        """The JSON from decentctl for a bundle (bytes, or the name of a round)."""
        path = cls.directory / "bundle"
        path.write_bytes(cls.rounds.get(bundle, bundle) if isinstance(bundle, str) else bundle)
        options = ["--roster", cls.roster] if roster else []
        return json.loads(decentctl(command[0], path, *command[1:], *options, "--json",
                                    expect=None).stdout)

    def offline_page(self, bundle, with_report, **options):
        """Opens a bundle in the page of `verify --page`, with decentctl's report or without one."""
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.directory))
        proof, file = folder / "round.bundle", folder / "page.html"
        proof.write_bytes(bundle)
        if with_report:
            decentctl("verify", proof, "--page", file, expect=NOT_AUTHENTICATED)
        else:
            decentctl("verify", "--page", file)
        page = self.open(file.as_uri(), origins=["file://"], offline=True, **options)
        if not with_report:
            page.get_by_label("Proof or receipt").set_input_files(proof)
        page.get_by_role("heading", name="Certificate").wait_for()
        return page

    def browser_says(self, bundle, call="verifyBundle", trusted=True):
        """{"report"} or {"check", "detail"} from verifyBundle or readBundle in the browser."""
        data = self.rounds[bundle] if isinstance(bundle, str) else bundle
        options = {"trustedClusterId": self.cluster_id} if trusted else {}
        return json.loads(
            self.page.evaluate(_CALL, [call, base64.b64encode(data).decode(), options]))

    def assert_agree(self, bundle, check=None, trusted=True):
        """Checks that both verifiers have the same result. With `check`, both must reject the
        bundle with this check. Returns the reason, or None if the bundle is valid."""
        theirs = self.decentctl(bundle, roster=trusted)
        ours = self.browser_says(bundle, trusted=trusted)
        if theirs["valid"]:
            self.assertIn("report", ours, f"only the page rejects the bundle: {ours}")
            report = ours["report"]
            self.assertEqual(report["checks"], theirs["checks"])
            for message in report["query"]["messages"] + theirs["messages"]:
                message.pop("images", None)  # only the page has their bytes
            self.assertEqual(report["query"]["messages"], theirs["messages"])
            texts = {answer["name"]: answer["text"] for answer in report["answers"]}
            for answer in ranked(theirs):
                self.assertEqual(texts[answer["agent"]], answer["content"])
            self.assertIsNone(check)
            return None
        self.assertNotIn("report", ours, f"decentctl: {theirs['failed_check']}: {theirs['detail']}")
        self.assertEqual(ours["check"], theirs["failed_check"], f"{theirs['detail']} / {ours}")
        detail = theirs["detail"]
        if ours["check"] == "roster":  # the page has its own advice, which names no flag
            detail = detail.partition(". ")[0]
        self.assertEqual(ours["detail"], detail)
        if check is not None:
            self.assertEqual(ours["check"], check, ours["detail"])
        return theirs["detail"]


class ProofTest(VerifierTest):
    """`rounds`: the bundles of a decided round, of a round in which a node abstained twice, and of
    a failed round, of one that only scored given answers, and of one with
    tool calls. `cluster_id` and `roster` (a file) belong to their cluster."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        if cls.why_not:
            return
        cls.rounds = {}
        with FakeModel(exact=True) as models, Cluster(models) as cluster:
            cluster.start()
            cls._ask(cluster, "decided", 0)
            cls._judge(cluster, "judged")
            tools = cls.directory / "tools.json"
            tools.write_text('[{"type": "function", "function": {"name": "read_file"}}]')
            for node in range(4):
                models.call_tool(node, "read_file", path=f"{node}.txt")
            cls._ask(cluster, "tools", 0, ["--tools", tools])
            models.reset()
            models.fail(3, ANSWER)
            models.fail(3, JUDGE)
            cls._ask(cluster, "abstained", 0)
            for node in range(3):
                models.fail(node, ANSWER)
            cls._ask(cluster, "too_few_answers", 2)
            cls.roster = cls.directory / "roster.yaml"
            cls.roster.write_bytes(cluster.roster.read_bytes())
            cls.seeds = {node.index: forge.seed_of(node.directory / "identity.key")
                         for node in cluster.nodes}
            cls.seeds[forge.CLIENT] = forge.seed_of(cluster.client_config.parent / "client.key")
        cls.cluster_id = cls.decentctl("decided")["cluster_id"]

    @classmethod
    def _judge(cls, cluster, name):
        path = cls.directory / "judged"
        decentctl("judge", "Which one?", "--answer", "The answer of model 2.", "--answer",
                  "The answer of model 1.", "--config", cluster.client_config, "--save", path)
        cls.rounds[name] = path.read_bytes()

    @classmethod
    def _ask(cls, cluster, name, expect, options=()):
        asked = cluster.ask(f"A question for {name}: what is 17 + 25?", expect=expect,
                            options=options)
        cluster.wait_decided(asked["round_id"])
        cls.rounds[name] = cluster.export(asked["round_id"]).read_bytes()

    def forgery(self, name="decided"):
        return copy.deepcopy(self.taken_apart(name))

    def taken_apart(self, name):
        return forge.take_apart(self.rounds[name], self.seeds)
