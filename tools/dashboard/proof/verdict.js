// The verdict: the outcome of a round as canonical bytes, which Decisions sign (SPEC.md,
// section 9).
import { ByteReader, equal } from './bytes.js';
import { DIGEST_BYTES, ZERO_DIGEST } from './digest.js';
import { RULES } from './roster.js';

const VERSION = 1;
const VERDICT_BYTES = 139;
export const OUTCOMES = ['', 'decided', 'too_few_answers', 'too_few_sheets', 'cancelled'];
export const DECIDED = 1;
export const TOO_FEW_ANSWERS = 2;
export const TOO_FEW_SHEETS = 3;
export const CANCELLED = 4;

export const isZero = (digest) => equal(digest, ZERO_DIGEST);

// Digests are bytes, outcome and rule are numbers. Returns null for an invalid verdict.
export function decodeVerdict(bytes) {
  if (bytes.length !== VERDICT_BYTES) return null;
  const in_ = new ByteReader(bytes, () => { throw new RangeError('the length was checked'); });
  const version = in_.u8();
  const outcome = in_.u8();
  const [winner, answers, sheets] = [0, 1, 2].map(() => in_.raw(DIGEST_BYTES));
  const [answerCount, sheetCount, workers, evaluators] = [0, 1, 2, 3].map(() => in_.u16());
  const rule = in_.u8();
  const result = in_.raw(DIGEST_BYTES);
  if (version !== VERSION || outcome < DECIDED || outcome > CANCELLED) return null;
  if (rule < 1 || rule >= RULES.length) return null;
  // A failed round has neither winner nor result, so that each outcome has only one encoding.
  if (outcome !== DECIDED && !(isZero(winner) && isZero(result))) return null;
  return {
    outcome, winner, answers, sheets, answerCount, sheetCount, workers, evaluators, rule, result,
  };
}

// The correct verdict for these numbers of usable answers and sheets, without winner and result.
export function expectedOutcome(panels, answerCount, sheetCount) {
  if (answerCount < panels[0].minimum) return TOO_FEW_ANSWERS;
  return sheetCount < panels[1].minimum ? TOO_FEW_SHEETS : DECIDED;
}

// Example: "decided, 4 answers of 4 workers, ...".
export function describeVerdict(v) {
  return `${OUTCOMES[v.outcome]}, ${v.answerCount} answers of ${v.workers} workers, ` +
      `${v.sheetCount} sheets of ${v.evaluators} evaluators, ${RULES[v.rule]}` +
      (v.outcome === DECIDED && v.sheetCount === 0 ? ', not judged' : '') +
      (isZero(v.winner) ? ', no winner' : '') + (isZero(v.result) ? ', no result' : '');
}
