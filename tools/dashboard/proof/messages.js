// Decodes the signed bodies (proto/decentd/types/v1/types.proto) and checks their values
// (SPEC.md, section 2, "What is refused", item 4). All functions return null for an invalid
// body.
import { toHex } from './bytes.js';
import { DIGEST_BYTES } from './digest.js';
import {
  KEY_BYTES, MAX_ABSTAIN_DETAIL_BYTES, MAX_BINARY_ROUND, MAX_CANDIDATES, MAX_CLAIM_BYTES,
  MAX_DEADLINE_MS, MAX_MODEL_NAME_BYTES, MAX_NODES, MAX_REASON_BYTES, MAX_SCORE,
  MAX_STOP_STRINGS, NONCE_BYTES, maxQueryMessages, maxVotesBodies,
} from './limits.js';
import * as pb from './protobuf.js';
import { FINDINGS, FINDING_SCORES, canBeReview, readFindingScores, readFindings } from './review_fields.js';
import { PHASE_ANSWER, PHASE_SHEET, hasRole, onlyMember } from './roster.js';
import {
  IMAGES, TOOLS, TOOL_CALLS, hasPolicy, readMessage, readOffer, readToolCalls,
} from './tools.js';
import { decodeVerdict } from './verdict.js';

const USAGE = pb.schema({
  promptTokens: [1, pb.optional(pb.uint64)], completionTokens: [2, pb.optional(pb.uint64)],
  costMicroUsd: [3, pb.optional(pb.uint64)], elapsedMs: [4, pb.optional(pb.uint64)],
  cachedTokens: [5, pb.uint64], discardedPromptTokens: [6, pb.uint64],
  discardedCompletionTokens: [7, pb.uint64],
});
const REASONING_EFFORTS = ['none', 'minimal', 'low', 'medium', 'high', 'xhigh', 'max'];
export const TOOL_USE_NONE = 1;
const ANSWER = pb.message(pb.schema({
  text: [1, pb.string], model: [2, pb.string], finishReason: [3, pb.string],
  usage: [4, pb.message(USAGE)], toolCalls: [5, TOOL_CALLS], findings: [6, FINDINGS], cutFindings: [7, pb.uint32],
}));
const QUERY = pb.schema({
  clientKey: [1, pb.bytes],
  messages: [2, pb.repeated(pb.message(pb.schema({
    role: [1, pb.string], content: [2, pb.string], toolCalls: [3, TOOL_CALLS],
    toolCallId: [4, pb.string], cacheMark: [5, pb.bool], images: [6, IMAGES],
    phase: [7, pb.string],
  })))],
  sampling: [3, pb.message(pb.schema({
    maxTokens: [1, pb.optional(pb.uint32)], temperature: [2, pb.optional(pb.double)],
    topP: [3, pb.optional(pb.double)], seed: [4, pb.optional(pb.int64)],
    stop: [5, pb.repeated(pb.string)], responseFormat: [6, pb.string],
    reasoningEffort: [7, pb.string], cacheKey: [8, pb.string],
  }))],
  answerSoftMs: [4, pb.uint32], answerHardMs: [5, pb.uint32],
  sheetSoftMs: [6, pb.uint32], sheetHardMs: [7, pb.uint32],
  nonce: [8, pb.bytes], expiryUnixMs: [9, pb.int64], committee: [10, pb.uint32],
  tools: [11, TOOLS], toolUse: [12, pb.enumeration], oneToolCall: [13, pb.bool],
  candidates: [14, pb.repeated(ANSWER)], waitForAll: [15, pb.bool], judgesOptional: [16, pb.bool],
  otherTools: [17, TOOLS], policy: [18, pb.string], instructionBytes: [19, pb.uint32],
  judgeHarm: [20, pb.bool],
  parent: [21, pb.message(pb.schema({
    roundId: [1, pb.bytes], winner: [2, pb.string], shared: [3, pb.bool], promptVersion: [4, pb.uint32],
  }))],
  members: [22, pb.repeated(pb.string)], review: [23, pb.bool], local: [24, pb.bool],
});
const ENTRY = pb.message(pb.schema({
  author: [1, pb.uint32], scores: [2, pb.packed(pb.uint32)], declined: [3, pb.bool],
  reason: [4, pb.string], partial: [5, pb.bool], sameResult: [6, pb.bool],
  claim: [7, pb.string], overall: [8, pb.optional(pb.uint32)], findings: [9, FINDING_SCORES],
}));
const PROPOSE = pb.schema({
  roundId: [1, pb.bytes], phase: [2, pb.enumeration],
  answer: [3, ANSWER],
  sheet: [4, pb.message(pb.schema({
    answers: [1, pb.bytes], entries: [2, pb.repeated(ENTRY)],
    scorer: [3, pb.string], usage: [4, pb.message(USAGE)], parentWinner: [5, ENTRY],
  }))],
  abstain: [5, pb.message(pb.schema({
    reason: [1, pb.enumeration], detail: [2, pb.string], usage: [3, pb.message(USAGE)],
    cause: [4, pb.enumeration],
    cancellation: [5, pb.message(pb.schema({ clientKey: [1, pb.bytes], signature: [2, pb.bytes] }))],
  }))],
});
const VOTES = pb.schema({
  roundId: [1, pb.bytes], seq: [2, pb.uint64],
  votes: [3, pb.repeated(pb.message(pb.schema({
    type: [1, pb.enumeration], phase: [2, pb.enumeration], slot: [3, pb.uint32],
    binaryRound: [4, pb.uint32], value: [5, pb.uint32], digest: [6, pb.bytes],
  })))],
});
const DECISION = pb.schema({
  roundId: [1, pb.bytes], verdict: [2, pb.bytes],
  closedAnswers: [3, pb.enumeration], closedSheets: [4, pb.enumeration],
});

export const ABSTAIN_REASONS = [
  '', 'model failed', 'model timed out', 'reply unusable', 'over its budget',
  'no model configured', 'shutting down', 'queue timed out', 'content declined', 'cancelled',
];
const ABSTAIN_CAUSES = ['', 'unseen_picture', 'token_limit', 'context_length'];
export const CLOSED = ['all_arrived', 'soft_deadline', 'absence', 'hard_deadline'];

const utf8Bytes = (text) => new TextEncoder().encode(text).length;
const isName = (text = '') => utf8Bytes(text) <= MAX_MODEL_NAME_BYTES;
const isDigest = (bytes) => bytes?.length === DIGEST_BYTES;

// A 64-bit number as a Number if it is exact, else as decimal text, because JSON has no BigInt.
function plain(value) {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : String(value);
}

function readUsage(usage = {}) {
  return Object.fromEntries(Object.entries(usage).map(([name, value]) => [name, plain(value)]));
}

// --- Query ---

function readSampling(sampling = {}) {
  const { maxTokens, temperature, topP, seed, stop = [], responseFormat = '' } = sampling;
  const { reasoningEffort, cacheKey } = sampling;
  if (reasoningEffort && !REASONING_EFFORTS.includes(reasoningEffort)) return null;
  if (maxTokens === 0 || !isName(cacheKey)) return null;
  // Also rejects NaN.
  if (temperature !== undefined && !(temperature >= 0 && temperature <= 2)) return null;
  if (topP !== undefined && !(topP > 0 && topP <= 1)) return null;
  if (stop.length > MAX_STOP_STRINGS || stop.includes('')) return null;
  return {
    ...(maxTokens !== undefined && { maxTokens }),
    ...(temperature !== undefined && { temperature }),
    ...(topP !== undefined && { topP }), ...(seed !== undefined && { seed: plain(seed) }),
    stop, responseFormat,
    ...(reasoningEffort && { reasoningEffort }), ...(cacheKey && { cacheKey }),
  };
}

function areDeadlines(soft, hard) {
  return soft <= MAX_DEADLINE_MS && hard <= MAX_DEADLINE_MS &&
      (soft === 0 || hard === 0 || hard > soft);
}

// The answers that the members only score. They have no fields besides text and calls.
function readCandidates(candidates = []) {
  const isValid = ({ model, finishReason, usage, findings, cutFindings, ...answer }) =>
    readAnswer(answer) !== null && [model, finishReason, usage, findings, cutFindings].every((field) => !field);
  if (candidates.length > MAX_CANDIDATES || !candidates.every(isValid)) return null;
  return candidates.map(readAnswer);
}

// A second pass appends one user message to a question, is judged, and can call no tool.
function isSecondPass({ parent, messages, candidates, judgesOptional, tools, toolUse }) {
  return isDigest(parent.roundId) && Boolean(parent.winner) && !candidates && !judgesOptional &&
      (!tools || toolUse === TOOL_USE_NONE) && messages.at(-1).role === 'user' &&
      ['user', 'tool'].includes(messages.at(-2)?.role);
}

// Strictly ascending names of members, with a judge, and with a worker unless the query has answers.
// One worker whose text needs no judge can be alone.
function isChoice(roster, { members, candidates, judgesOptional, judgeHarm }) {
  const isLoneWorker = roster.version8 && members.length === 1 && judgesOptional && !candidates && !judgeHarm;
  const nodes = members.map((name) => roster.nodes.find((node) => node.name === name));
  return roster.version5 && members.every((name, i) => i === 0 || members[i - 1] < name) &&
      nodes.every((node) => node?.worker || node?.evaluator) &&
      (Boolean(isLoneWorker) || nodes.some((node) => node.evaluator)) && (Boolean(candidates) || nodes.some((node) => node.worker));
}

// All fields of a valid Query, as they were signed.
export const queryFields = (body) => pb.parse(QUERY, body);

export function decodeQuery(roster, body) {
  const query = pb.parse(QUERY, body);
  if (query === null || query.clientKey?.length !== KEY_BYTES) return null;
  const messages = (query.messages ?? []).map(readMessage);
  if (messages.length < 1 || messages.length > maxQueryMessages(roster)) return null;
  if (messages.includes(null)) return null;
  const last = messages.at(-1);
  if (last.role !== 'tool' && (last.role !== 'user' || !(last.content || last.images))) return null;
  const offer = readOffer(query);
  if (offer === null) return null;
  const { waitForAll = false, judgesOptional = false } = query;
  const hasNewTools = offer.tools.some(hasPolicy) || offer.otherTools;
  if (!roster.version3 && (waitForAll || judgesOptional || hasNewTools)) return null;
  const candidates = readCandidates(query.candidates);
  if (candidates === null) return null;
  const sampling = readSampling(query.sampling);
  if (sampling === null) return null;
  const hasHints = sampling.reasoningEffort || sampling.cacheKey ||
      query.messages.some((message) => message.cacheMark || message.images);
  if (!roster.version3 && hasHints) return null;
  const { policy, instructionBytes, judgeHarm, parent } = query;
  if (parent && !isSecondPass(query)) return null;
  const needsVersion4 = policy || instructionBytes || judgeHarm || parent ||
      query.messages.some(({ phase }) => phase) ||
      [...query.tools ?? [], ...query.otherTools ?? []].some(({ strict, guard }) => strict || guard);
  if ((needsVersion4 && !roster.version4) || !isName(policy)) return null;
  if (parent?.promptVersion && !roster.version5) return null;
  if (query.members && !isChoice(roster, query)) return null;
  if (query.local && onlyMember(roster, query) === null) return null;
  if (query.review && !canBeReview(roster, query)) return null;
  const { answerSoftMs = 0, answerHardMs = 0, sheetSoftMs = 0, sheetHardMs = 0 } = query;
  if (!areDeadlines(answerSoftMs, answerHardMs) || !areDeadlines(sheetSoftMs, sheetHardMs)) {
    return null;
  }
  if (query.nonce?.length !== NONCE_BYTES) return null;
  const { expiryUnixMs = 0n, committee = 0 } = query;
  if (expiryUnixMs <= 0n || committee > MAX_NODES) return null;
  return {
    clientKey: query.clientKey, messages, sampling, answerSoftMs, answerHardMs, sheetSoftMs,
    sheetHardMs, nonce: query.nonce, expiryUnixMs: plain(expiryUnixMs), committee,
    offer, candidates, waitForAll, judgesOptional, members: query.members ?? [],
    ...(policy && { policy }), ...(instructionBytes && { instructionBytes }),
    ...(judgeHarm && { judgeHarm }), ...(query.review && { review: true }), ...(query.local && { local: true }),
    ...(parent && {
      parent: {
        round: toHex(parent.roundId), winner: parent.winner, shared: Boolean(parent.shared),
        promptVersion: parent.promptVersion ?? 0,
      },
    }),
  };
}

// --- Propose ---

function readAnswer({ text = '', model = '', finishReason = '', usage, toolCalls, findings, cutFindings }) {
  const calls = readToolCalls(toolCalls, false), found = readFindings(findings);
  if (calls === null || (text === '' && calls.length === 0)) return null;
  if (!isName(model) || !isName(finishReason) || found === null) return null;
  return {
    text, model, finishReason, usage: readUsage(usage), toolCalls: calls, ...found, ...(cutFindings && { cutFindings }),
  };
}

function isAuthor(roster, phase, node) {
  return node < roster.n && hasRole(roster, phase, node);
}

function readEntry(roster, { author = 0, scores = [], declined = false, ...notes }) {
  const { reason = '', partial = false, sameResult = false, claim = '', overall = null } = notes;
  if (scores.length !== roster.criteria.length) return null;
  if ([overall, ...scores].some((score) => score > (declined ? 0 : MAX_SCORE))) return null;
  if (utf8Bytes(reason) > MAX_REASON_BYTES || utf8Bytes(claim) > MAX_CLAIM_BYTES) return null;
  if (!roster.version3 && (reason !== '' || partial || sameResult)) return null;
  if (!roster.version4 && (claim !== '' || overall !== null)) return null;
  const scored = readFindingScores(notes.findings);
  if (scored === null || (scored.findings && !roster.version6)) return null;
  return { author, scores, declined, reason, partial, sameResult, claim, overall, ...scored };
}

function readSheet(roster, { answers, entries = [], scorer = '', usage, parentWinner }) {
  if (!isDigest(answers) || entries.length === 0 || !isName(scorer)) return null;
  const read = entries.map((entry) => readEntry(roster, entry));
  if (read.includes(null)) return null;
  const isScored = ({ author }, i) => (i === 0 || author > read[i - 1].author) &&
      (author < MAX_NODES ? isAuthor(roster, PHASE_ANSWER, author)
        : author < MAX_NODES + MAX_CANDIDATES);
  if (!read.every(isScored)) return null;
  const sheet = { answers, entries: read, scorer, usage: readUsage(usage) };
  if (!parentWinner) return sheet;
  const entry = readEntry(roster, parentWinner);
  return roster.version4 && entry?.author === 0 && !entry.findings ? { ...sheet, parentWinner: entry } : null;
}

function readAbstain({ reason = 0, detail = '', usage, cause = 0 }) {
  if (reason < 1 || reason >= ABSTAIN_REASONS.length) return null;
  if (utf8Bytes(detail) > MAX_ABSTAIN_DETAIL_BYTES || cause >= ABSTAIN_CAUSES.length) return null;
  return {
    reason: ABSTAIN_REASONS[reason], detail, ...(usage && { usage: readUsage(usage) }),
    ...(cause && { cause: ABSTAIN_CAUSES[cause] }),
  };
}

// {roundId, phase}, and one of answer, sheet and abstain.
export function decodePropose(roster, body) {
  const propose = pb.parse(PROPOSE, body);
  if (propose === null || !isDigest(propose.roundId)) return null;
  const { roundId, phase = PHASE_ANSWER, answer, sheet, abstain } = propose;
  if (phase > PHASE_SHEET || [answer, sheet, abstain].filter(Boolean).length !== 1) return null;
  const { usage = {} } = answer ?? sheet ?? {};
  const needsVersion3 = abstain?.usage || usage.cachedTokens || usage.discardedPromptTokens ||
      usage.discardedCompletionTokens;
  if ((needsVersion3 && !roster.version3) || (abstain?.cause && !roster.version4)) return null;
  if ((answer?.findings || answer?.cutFindings) && !roster.version6) return null;
  const made = (name, payload) => payload && { roundId, phase, [name]: payload };
  if (answer) return phase === PHASE_ANSWER ? made('answer', readAnswer(answer)) : null;
  if (sheet) return phase === PHASE_SHEET ? made('sheet', readSheet(roster, sheet)) : null;
  const { reason, cancellation } = abstain;
  if ((ABSTAIN_REASONS[reason] === 'cancelled') !== Boolean(cancellation)) return null;
  if (cancellation && (!roster.version6 || cancellation.clientKey?.length !== KEY_BYTES)) return null;
  const value = made('abstain', readAbstain(abstain));
  return value && cancellation ? { ...value, cancellation } : value;
}

// --- Votes ---

const ENTER = 1, ECHO = 2, EST = 3, AUX = 4, HINT = 5, DECIDED = 6;
const isBit = (value) => value <= 1;
const isBinaryRound = (round) => round >= 1 && round <= MAX_BINARY_ROUND;

// Fields that the type does not use must be absent.
function isVote(roster, { type, phase, slot, binaryRound, value, digest }) {
  if (phase > PHASE_SHEET) return false;
  if (type === ENTER) {
    return slot === 0 && binaryRound === 0 && value === 0 && digest.length === 0;
  }
  if (!isAuthor(roster, phase, slot)) return false;
  if (type === ECHO) return isDigest(digest) && binaryRound === 0 && value === 0;
  if (digest.length !== 0) return false;
  switch (type) {
    case EST: case HINT: return isBinaryRound(binaryRound) && isBit(value);
    case AUX: return isBinaryRound(binaryRound) && value >= 1 && value <= 3;
    case DECIDED: return binaryRound === 0 && isBit(value);
    default: return false;
  }
}

// {roundId, echoes: [{phase, author, digest}]}. Other votes are not part of a proof.
export function decodeVotes(roster, body) {
  const message = pb.parse(VOTES, body);
  if (message === null || !isDigest(message.roundId)) return null;
  const { seq = 0n, votes = [] } = message;
  if (seq >= maxVotesBodies(roster.n) || votes.length === 0) return null;
  const echoes = [];
  const echoed = new Set();
  for (const sparse of votes) {
    const vote = {
      type: 0, phase: 0, slot: 0, binaryRound: 0, value: 0, digest: new Uint8Array(), ...sparse,
    };
    if (!isVote(roster, vote)) return null;
    if (vote.type !== ECHO) continue;
    // Two echoes for one slot in the same body are invalid.
    const slot = `${vote.phase}/${vote.slot}`;
    if (echoed.has(slot)) return null;
    echoed.add(slot);
    echoes.push({ phase: vote.phase, author: vote.slot, digest: vote.digest });
  }
  return { roundId: message.roundId, echoes };
}

// --- Decision ---

// {roundId, verdict (bytes), closedAnswers, closedSheets}.
export function decodeDecision(body) {
  const decision = pb.parse(DECISION, body);
  if (decision === null || !isDigest(decision.roundId)) return null;
  const { roundId, verdict = new Uint8Array(), closedAnswers = 0, closedSheets = 0 } = decision;
  if (closedAnswers >= CLOSED.length || closedSheets >= CLOSED.length) return null;
  if (decodeVerdict(verdict) === null) return null;
  return {
    roundId, verdict, closedAnswers: CLOSED[closedAnswers], closedSheets: CLOSED[closedSheets],
  };
}
