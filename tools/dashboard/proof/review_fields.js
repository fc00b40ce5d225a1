// The fields that a review adds to signed messages, and their limits (SPEC.md, "Reviews").
import { MAX_REASON_BYTES, MAX_SCORE } from './limits.js';
import * as pb from './protobuf.js';

const MAX_FINDINGS = 20, MAX_REVIEWERS = 24, MAX_MATERIAL_BYTES = 2 ** 20, CRITICAL = 2;
const MAX_TEXT_BYTES = 1200, MAX_FILE_BYTES = 1024, MAX_QUOTE_BYTES = 300;

export const FINDINGS = pb.repeated(pb.message(pb.schema({
  severity: [1, pb.uint32], text: [2, pb.string], file: [3, pb.string], line: [4, pb.uint32], quote: [5, pb.string],
})));
export const FINDING_SCORES = pb.repeated(pb.message(pb.schema({
  points: [1, pb.uint32], claim: [2, pb.uint32], reason: [3, pb.string], misplaced: [4, pb.bool],
})));

const bytesOf = (text) => new TextEncoder().encode(text);
const isLine = (text, maxBytes) => bytesOf(text).every((byte, i) => byte >= 0x20 && i < maxBytes);

// The fields to add to an answer or an entry, or null if one item is invalid.
function read(list, defaults, isValid) {
  if (!list) return {};
  const findings = list.map((one) => ({ ...defaults, ...one }));
  return findings.length <= MAX_FINDINGS && findings.every(isValid) ? { findings } : null;
}

export const readFindings = (list) => read(list, { severity: 0 }, ({ severity, text, file, line, quote }) =>
  severity <= CRITICAL && text && (line || !(file || quote)) &&
  isLine(text, MAX_TEXT_BYTES) && isLine(file, MAX_FILE_BYTES) && isLine(quote, MAX_QUOTE_BYTES));

export const readFindingScores = (list) => read(list, { points: 0, claim: 0 }, ({ points, reason }) =>
  points <= MAX_SCORE / 1000 && bytesOf(reason).length <= MAX_REASON_BYTES);

export function canBeReview(roster, query) {
  const { role, content } = query.messages.at(-1);
  const workers = roster.nodes.filter(({ worker, name }) => worker && (query.members?.includes(name) ?? true));
  return roster.version6 && role === 'user' && bytesOf(content).length <= MAX_MATERIAL_BYTES &&
    Math.min(workers.length, query.committee ?? Infinity) <= MAX_REVIEWERS &&
    !(query.tools || query.sampling?.responseFormat || query.candidates || query.parent || query.judgesOptional);
}
