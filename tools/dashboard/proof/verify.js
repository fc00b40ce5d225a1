// Verifies the proof of a round (SPEC.md, section 9). `decentctl verify` and the nodes run the
// same checks (node/proof/verify.cc).
//
//   readBundle(bytes)                  decodes a bundle quickly, without verifying signatures
//   verifyBundle(bytes, options)       runs all checks, or throws a ProofError
//   compareRules(report, onProgress)   the winner of each aggregation rule
//   ed25519Supported()                 whether this browser can verify signatures on this page
//
// The first two resolve to the report of report.js. Do not trust a report from readBundle, or one
// with `authenticated` = false, because anyone can create a cluster.
//
// The bytes can also be the bundles of both passes of decent-merge, one after the other. The report
// then describes the round whose reply the client receives. With a second pass, it has `merge`.
// The bundle of a check is complete alone, and its report has `isCheck` instead.
import { aggregate } from './aggregate.js';
import { equal, toHex } from './bytes.js';
import { decodeBundle, firstBundleSize } from './bundle.js';
import { candidateSlot } from './candidates.js';
import { isCheckQuery } from './check_words.js';
import { ZERO_DIGEST, digestOfSet, sha256 } from './digest.js';
import { requireEd25519 } from './ed25519.js';
import { ProofError } from './errors.js';
import { inputOf } from './input.js';
import { MAX_NODES } from './limits.js';
import { checkSecondPass, mergeOf } from './merge.js';
import { makeReport } from './report.js';
import { encodeReply, replyOf } from './reply.js';
import { reviewOf } from './review.js';
import { reviewMarkdown } from './review_markdown.js';
import { PHASE_ANSWER, PHASE_SHEET, authorName, decodeRoster, onlyMember, panelsOf } from './roster.js';
import { replyOfSecondPass } from './second_pass.js';
import { Statements, areEchoes } from './statements.js';
import { needsNoJudges } from './unjudged.js';
import {
  CANCELLED, DECIDED, TOO_FEW_ANSWERS, decodeVerdict, describeVerdict, expectedOutcome,
} from './verdict.js';

export { ProofError } from './errors.js';
export { ed25519Supported } from './ed25519.js';
export { compareRules } from './report.js';

export function readBundle(bytes) {
  return check(bytes, { checkSignatures: false, trusted: null, onProgress: null, acceptsLocal: true });
}

// If `trustedClusterId` (hex) is set, the bundle must belong to that cluster. Calls
// onProgress({done, total}) while it checks the envelopes. Only with `acceptsLocal`, the report can
// have `query.local`. One node has then signed the proof, so it is no decision of the council.
export async function verifyBundle(bytes, { trustedClusterId = null, onProgress = null, acceptsLocal = false } = {}) {
  if (trustedClusterId !== null && !/^[0-9a-f]{64}$/i.test(trustedClusterId)) {
    throw new TypeError(`a cluster id has 64 hexadecimal digits, found '${trustedClusterId}'`);
  }
  await requireEd25519();
  const trusted = trustedClusterId?.toLowerCase() ?? null;
  return check(bytes, { checkSignatures: true, trusted, onProgress, acceptsLocal });
}

async function check(input, options) {
  const bytes = input instanceof ArrayBuffer ? new Uint8Array(input) : input;
  const size = firstBundleSize(bytes);
  const one = await checkBundle(bytes.subarray(0, size), options);
  if (size === bytes.length) {
    const report = makeReport(one);
    return { ...report, ...(one.query.parent && !report.isCheck && { merge: mergeOf(one, false) }) };
  }
  const other = await checkBundle(bytes.subarray(size), options);
  const [first, second] = one.query.parent ? [other, one] : [one, other];
  await checkSecondPass(first, second);
  const merge = mergeOf(second, true), delivered = merge.status === 'replaced' ? second : first;
  if (merge.quotationChecked) {
    delivered.passed('parent', `round ${merge.secondRound} quotes round ${merge.firstRound} exactly`);
  }
  return { ...makeReport(delivered), merge };
}

async function checkBundle(bytes, options) {
  const bundle = await decodeBundle(bytes);
  const checker = new BundleChecker(bundle, await decodeRoster(bundle.roster), options);
  const digest = toHex(await sha256(bytes));
  checker.passed('encoding', `${bytes.length} bytes, canonical, SHA-256 ${digest}`);
  await checker.run();
  return checker;
}

const SHEET_OR_ANSWER = ['answer', 'sheet'];

// Has a method for each check after the encoding. The methods also collect the data of the report.
class BundleChecker {
  constructor(bundle, roster, { checkSignatures, trusted, onProgress, acceptsLocal }) {
    this.bundle = bundle;
    this.acceptsLocal = acceptsLocal;
    this.quorum = roster.quorum;
    this.roster = roster;
    this.clusterId = toHex(roster.clusterId);
    this.trusted = trusted;
    this.signaturesChecked = checkSignatures;
    this.authenticated = checkSignatures && trusted !== null;
    this.statements = new Statements(roster, bundle.envelopes.length,
        { checkSignatures, onProgress });
    this.checks = [];
    this.answers = [];    // the set A: {author, digest, value}, ascending by author, with Abstains
    this.sheets = [];     // the set S, in the same form
    this.decisions = [];  // {author, value}
    this.input = null;    // the input of the aggregation
    this.aggregate = null;
  }

  // Without signatures, the report must not contain the checks of signers.
  passed(name, detail) {
    const isOfSignatures =
        ['query_signature', 'proposals', 'certificates', 'decisions'].includes(name);
    if (this.signaturesChecked || !isOfSignatures) this.checks.push({ name, detail });
  }

  async run() {
    this.checkRoster();
    await this.checkQuery();
    await this.checkProposals();
    await this.checkCertificates();
    await this.checkDecisions();
    await this.checkSets();
    await this.checkSheets();
    this.checkVerdict();
    await this.checkAggregate();
  }

  slotName({ phase, author }) {
    if (author >= MAX_NODES) return authorName(this.roster, author);
    return `the ${SHEET_OR_ANSWER[phase]} of node ${author} (${this.roster.nodes[author].name})`;
  }

  checkRoster() {
    if (this.trusted !== null && this.trusted !== this.clusterId) {
      throw new ProofError('roster', `the bundle is of cluster ${this.clusterId}, ` +
          `the trusted roster is of cluster ${this.trusted}`);
    }
    this.passed('roster', `${this.roster.n} nodes, cluster ${this.clusterId}, ` +
        (this.authenticated ? 'trusted' : 'not authenticated'));
  }

  async checkQuery() {
    await this.statements.prepare([this.bundle.query]);
    const query = this.statements.get('query_signature', 'the query', 'query', this.bundle.query);
    this.query = query.value;
    if (this.query.local) {
      if (!this.acceptsLocal) throw new ProofError('query_signature', 'the query does not verify: undecodable');
      await this.statements.acceptOnly(onlyMember(this.roster, this.query));
      this.quorum = 1;
    }
    this.roundId = query.digest;
    this.panels = await panelsOf(this.roster, this.roundId, this.query);
    this.answers = await Promise.all(this.query.candidates.map(candidateSlot));
    this.passed('query_signature', `round ${toHex(this.roundId)}, signed by client ` +
        toHex(this.query.clientKey));
  }

  async checkProposals() {
    const refuse = (detail) => { throw new ProofError('proposals', detail); };
    await this.statements.prepare(this.bundle.slots.map(({ proposal }) => proposal));
    for (const slot of this.bundle.slots) {
      if (slot.author >= this.roster.n) {
        refuse(`a slot names node ${slot.author}, the roster has ${this.roster.n}`);
      }
      const what = this.slotName(slot);
      const propose = this.statements.get('proposals', what, 'propose', slot.proposal);
      if (propose.author !== slot.author) refuse(`${what} is signed by node ${propose.author}`);
      if (propose.value.phase !== slot.phase) refuse(`${what} is a payload of the other phase`);
      if (!equal(propose.value.roundId, this.roundId)) {
        refuse(`${what} belongs to round ${toHex(propose.value.roundId)}`);
      }
      if (!this.panels[slot.phase].members.includes(slot.author)) {
        refuse(`${what} is of no member of this round's committee`);
      }
      const { cancellation } = propose.value;
      if (cancellation && !equal(cancellation.clientKey, this.query.clientKey)) {
        refuse(`${what} is cancelled by another key than the query's`);
      }
      (slot.phase === PHASE_ANSWER ? this.answers : this.sheets).push(propose);
      slot.digest = propose.digest;
    }
    this.passed('proposals', `${this.answers.length} of phase A and ${this.sheets.length} of ` +
        'phase S, each signed by its author');
  }

  async checkCertificates() {
    const { quorum } = this;
    const refuse = (detail) => { throw new ProofError('certificates', detail); };
    await this.statements.prepare(this.bundle.slots.flatMap(({ certificate }) => certificate));
    for (const slot of this.bundle.slots) {
      const what = this.slotName(slot);
      if (slot.certificate.length !== quorum) {
        refuse(`${what} has ${slot.certificate.length} votes, expected ${quorum}`);
      }
      const votes = slot.certificate.map((envelope) =>
        this.statements.get('certificates', `a vote for ${what}`, 'votes', envelope));
      if (!areEchoes(votes, this.roundId, slot, slot.digest)) {
        refuse(`the votes for ${what} are not ${quorum} echoes of it by distinct nodes in this ` +
            'round');
      }
    }
    this.passed('certificates', `${this.bundle.slots.length} slot certificates of ${quorum} ` +
        'signatures each');
  }

  async checkDecisions() {
    const refuse = (detail) => { throw new ProofError('decisions', detail); };
    const needed = this.quorum;
    const authors = new Set();
    await this.statements.prepare(this.bundle.decisions);
    for (const envelope of this.bundle.decisions) {
      const what = `the decision of node ${envelope.author}`;
      const decision = this.statements.get('decisions', what, 'decision', envelope);
      if (authors.has(decision.author)) refuse(`${what} is there twice`);
      authors.add(decision.author);
      if (!equal(decision.value.roundId, this.roundId)) {
        refuse(`${what} is for round ${toHex(decision.value.roundId)}`);
      }
      const first = this.decisions[0] ?? decision;
      if (!equal(first.value.verdict, decision.value.verdict)) {
        refuse(`${what} has another verdict than the first`);
      }
      this.decisions.push(decision);
    }
    if (authors.size < needed) {
      refuse(`expected at least ${needed} decisions, found ${authors.size}`);
    }
    this.verdict = decodeVerdict(this.decisions[0].value.verdict);
    this.passed('decisions', this.query.local
      ? `a local round: only ${this.roster.nodes[this.decisions[0].author].name} signed this verdict`
      : `${authors.size} of ${this.roster.n} nodes signed this verdict, ${needed} needed`);
  }

  async checkSets() {
    if (!equal(await digestOfSet(this.answers), this.verdict.answers)) {
      throw new ProofError('answer_set', 'the answers are not the set that the verdict names');
    }
    this.passed('answer_set', `H(A) ${toHex(this.verdict.answers)}`);
    if (!equal(await digestOfSet(this.sheets), this.verdict.sheets)) {
      throw new ProofError('sheet_set', 'the sheets are not the set that the verdict names');
    }
    this.passed('sheet_set', `H(S) ${toHex(this.verdict.sheets)}`);
  }

  // Also collects the input of the aggregation, without abstentions.
  async checkSheets() {
    this.input = await inputOf(this);
    const { answers, sheets } = this.input;
    for (const { author, value: { sheet } } of this.sheets) {
      if (!sheet) continue;
      const what = this.slotName({ phase: PHASE_SHEET, author });
      if (!equal(sheet.answers, this.verdict.answers)) {
        throw new ProofError('sheets', `${what} is for another set of answers`);
      }
      const fits = sheet.entries.length === answers.length &&
          sheet.entries.every((entry, i) => entry.author === answers[i].author);
      if (!fits) {
        throw new ProofError('sheets', `${what} does not score exactly the answers of the set`);
      }
    }
    this.passed('sheets', `${sheets.length} scored sheets for ${answers.length} answers`);
  }

  checkVerdict() {
    const answerCount = this.input.answers.length, sheetCount = this.input.sheets.length;
    const unjudged = needsNoJudges(this.roster, this.query, this.input);
    const uncancelled = unjudged ? DECIDED : expectedOutcome(this.panels, answerCount, sheetCount);
    const isCancelled = (slots) => slots.some(({ value }) => value.cancellation);
    const outcome = isCancelled([...this.answers, ...this.sheets]) ? CANCELLED : uncancelled;
    const expected = {
      ...this.verdict, outcome, answerCount, sheetCount, rule: this.roster.rule,
      workers: this.panels[PHASE_ANSWER].size, evaluators: this.panels[PHASE_SHEET].size,
      ...(outcome !== DECIDED && { winner: ZERO_DIGEST, result: ZERO_DIGEST }),
    };
    const numbers = ['outcome', 'answerCount', 'sheetCount', 'workers', 'evaluators', 'rule'];
    const isExpected = numbers.every((name) => expected[name] === this.verdict[name]) &&
        equal(expected.winner, this.verdict.winner) && equal(expected.result, this.verdict.result);
    if (!isExpected) {
      throw new ProofError('verdict', `it says "${describeVerdict(this.verdict)}", the bundle ` +
          `holds "${describeVerdict(expected)}"`);
    }
    if ((uncancelled === TOO_FEW_ANSWERS || isCancelled(this.answers)) && this.sheets.length > 0) {
      throw new ProofError('verdict',
          'phase S does not run with too few answers, but there are sheets');
    }
    if (unjudged && this.sheets.length > 0) {
      throw new ProofError('verdict',
          'phase S does not run if equal answers decide, but there are sheets');
    }
    this.passed('verdict', describeVerdict(this.verdict));
  }

  async checkAggregate() {
    if (this.verdict.outcome !== DECIDED) {
      this.passed('aggregate', 'nothing to aggregate');
      return;
    }
    const result = await aggregate(this.roster, this.verdict.rule, this.input);
    const winner = this.input.answers[result.ranking[0]];
    const what = this.slotName({ phase: PHASE_ANSWER, author: winner.author });
    if (!equal(winner.digest, this.verdict.winner)) {
      throw new ProofError('aggregate', `the sheets make ${what} win, the verdict names ` +
          toHex(this.verdict.winner));
    }
    this.reply = this.roster.version4 ? replyOf(this, result) : null;
    if (this.query.parent) this.reply = replyOfSecondPass(this, result, this.reply);
    if (this.query.review) Object.assign(this.reply, { text: reviewMarkdown(reviewOf(this)), finishReason: 'stop' });
    const signed = this.reply ? await sha256(encodeReply(this.reply)) : result.digest;
    if (!equal(signed, this.verdict.result)) {
      throw new ProofError('aggregate',
          'the scores computed from the sheets are not those of the verdict');
    }
    this.aggregate = result;
    const place = isCheckQuery(this.query) ? 'is the members\' best' : 'wins';
    this.passed('aggregate', `recomputed bit for bit: ${what} ${place}`);
  }
}
