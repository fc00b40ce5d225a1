// Verifies a receipt (SPEC.md, section 9) with the same checks as node/proof/receipt.cc.
import { PRESENT_JUDGES, strictestGuard } from './assurance.js';
import { ByteReader, asciiBytes, concat, equal, toHex } from './bytes.js';
import { candidateSlot } from './candidates.js';
import { DIGEST_BYTES, sha256 } from './digest.js';
import { requireEd25519, verifySignature } from './ed25519.js';
import { ProofError } from './errors.js';
import { MAX_BODY_BYTES, SIGNATURE_BYTES } from './limits.js';
import { CLOSED, decodePropose, decodeQuery } from './messages.js';
import { decodeReply } from './reply.js';
import { decodeRoster, panelsOf } from './roster.js';
import { DECIDED, OUTCOMES, decodeVerdict } from './verdict.js';

export const RECEIPT_MARK = asciiBytes('decentd receipt');
const VERSION = 1, VERDICT_BYTES = 139;

export function ensure(condition, check, detail) {
  if (!condition) throw new ProofError(check, detail);
}

export function decodeReceipt(bytes) {
  const wrongSize = () => ensure(false, 'encoding', 'the size does not match the signers');
  const in_ = new ByteReader(bytes, wrongSize);
  ensure(equal(in_.raw(RECEIPT_MARK.length), RECEIPT_MARK) && in_.u8() === VERSION,
    'encoding', 'not a receipt of version 1');
  const clusterId = in_.raw(DIGEST_BYTES), roundId = in_.raw(DIGEST_BYTES);
  const signed = in_.raw(VERDICT_BYTES), verdict = decodeVerdict(signed);
  ensure(verdict, 'encoding', 'the verdict does not decode');
  const decisions = [];
  for (let left = in_.u8(); left > 0; --left) {
    const author = in_.u16(), answers = in_.u8(), sheets = in_.u8();
    ensure(author > (decisions.at(-1)?.author ?? -1),
      'encoding', 'the signers are not strictly ascending');
    ensure(Math.max(answers, sheets) < CLOSED.length,
      'encoding', `node ${author} names an unknown end of a phase`);
    const body = concat([0x0A, 0x20], roundId, [0x12, 0x8B, 0x01], signed,
      answers ? [0x18, answers] : [], sheets ? [0x20, sheets] : []);
    decisions.push({ author, body, signature: in_.raw(SIGNATURE_BYTES) });
  }
  if (in_.left !== 0) wrongSize();
  return { clusterId, roundId, verdict, decisions };
}

async function checkedRoster(bytes, cluster, trusted) {
  ensure(bytes, 'roster', `the receipt needs the roster of cluster ${cluster}`);
  const roster = await decodeRoster(bytes);
  ensure(toHex(roster.clusterId) === cluster, 'roster', `the roster is not of cluster ${cluster}`);
  ensure(trusted === null || trusted === cluster,
    'roster', `the receipt is of cluster ${cluster}, the trusted roster is of cluster ${trusted}`);
  return roster;
}

async function checkSigners({ n, f, nodes, clusterId }, decisions) {
  for (const { author, body, signature } of decisions) {
    ensure(
      author < n && await verifySignature(nodes[author].key, 'decision', clusterId, body, signature),
      'decisions', `the signature of node ${author} does not verify`);
  }
  const detail = `${decisions.length} of ${n} nodes signed this verdict, ${f + 1} needed`;
  ensure(decisions.length > f, 'decisions', detail);
  return detail;
}

const isNamed = async (kind, body, digest) =>
  body.length <= MAX_BODY_BYTES[kind] && equal(await sha256(body), digest);

async function checkedWinner(body, { roster, query, roundId, verdict }) {
  let winner = null, candidate = null;
  if (body) {
    const propose = await isNamed('propose', body, verdict.winner) && decodePropose(roster, body);
    if (propose && equal(propose.roundId, roundId)) winner = propose.answer;
  } else if (query?.candidates.length > 0 && verdict.outcome === DECIDED) {
    const slots = await Promise.all(query.candidates.map(candidateSlot));
    candidate = slots.findIndex(({ digest }) => equal(digest, verdict.winner));
    winner = query.candidates[candidate];
  } else {
    return { winner, candidate };
  }
  ensure(winner, 'winner', 'the verdict does not name the attached answer');
  return { winner, candidate };
}

// Only the bundle shows whether a missing judge was over its budget, which holds a guarded call.
function allowsMissingJudge(roster, query, { sheetCount }, calls) {
  const judges = roster.nodes.filter(({ evaluator }) => evaluator).length;
  if (calls.length === 0 || sheetCount === 0 || sheetCount === judges) return false;
  if (!query) return true;
  const { tools } = query.offer;
  const called = calls.flatMap((call) => tools.find(({ name }) => name === call.name) ?? tools);
  return strictestGuard(called) === PRESENT_JUDGES;
}

/**
 * `parts`: {bytes, roster, query, winner, delivery} as bytes; attachments can be null. `trusted`: a
 * cluster id in lower-case hex, or null. Resolves to the signed values, or throws a ProofError.
 * `delivery` of the result is the signed reply, or null.
 */
export async function verifyReceipt(parts, trusted) {
  await requireEd25519();
  const { clusterId, roundId, verdict, decisions } = decodeReceipt(parts.bytes);
  const cluster = toHex(clusterId), round = toHex(roundId), authenticated = trusted !== null;
  const roster = await checkedRoster(parts.roster, cluster, trusted);
  const checks = {
    encoding: `a receipt of ${parts.bytes.length} bytes`,
    roster: `${roster.n} nodes, cluster ${cluster}, ` +
      (authenticated ? 'trusted' : 'not authenticated'),
    decisions: await checkSigners(roster, decisions),
  };
  let query = null;
  if (parts.query) {
    query = await isNamed('query', parts.query, roundId) && decodeQuery(roster, parts.query);
    ensure(query && !query.local, 'query', `the attachment is not the question of round ${round}`);
    checks.query = `round ${round}`;
  }
  const best = await checkedWinner(parts.winner, { roster, query, roundId, verdict });
  if (best.winner) checks.winner = `slot digest ${toHex(verdict.winner)}`;
  let delivery = null;
  if (parts.delivery) {
    delivery = roster.version4 && equal(await sha256(parts.delivery), verdict.result) &&
      decodeReply(parts.delivery);
    ensure(delivery, 'delivery', 'the verdict does not name the attached reply');
    checks.delivery = `reply digest ${toHex(verdict.result)}`;
  }
  const calls = (delivery ?? best.winner)?.toolCalls ?? [];
  const mayBeHeld = best.candidate === null && allowsMissingJudge(roster, query, verdict, calls);
  // The winner's own answer can have a withheld call, or a text that the council left out.
  if (roster.version4 && best.candidate === null) best.winner = delivery;
  const [workers, judges] = query ? await panelsOf(roster, roundId, query) : [];
  return {
    tolerated: query && { workers: workers.faulty, judges: judges.faulty },
    authenticated, query, ...best, delivery, mayBeHeld, roundId: round, outcome: OUTCOMES[verdict.outcome],
    answerCount: verdict.answerCount, sheetCount: verdict.sheetCount,
    signers: decisions.map(({ author }) => roster.nodes[author].name),
    checks: Object.entries(checks).map(([name, detail]) => ({ name, detail })),
  };
}
