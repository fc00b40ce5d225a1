// Computes the ranking from the exact scores, and the scores that people see (SPEC.md, section
// 8; node/core/aggregate/ranking.cc).
import { ByteWriter, compare } from './bytes.js';
import { sha256 } from './digest.js';
import { MAX_SCORE } from './limits.js';
import { RULES } from './roster.js';
import {
  MICRO_PER_DOUBLED_MILLI, MICRO_PER_MILLI, countedTotals, doubledMedian, quotient,
} from './rules.js';

const DUELS = RULES.indexOf('duels');
const CENTRED = RULES.indexOf('centred_geometric_median');
const FULL_MICRO_POINTS = MAX_SCORE * MICRO_PER_MILLI;

// Positions of the answers, best first: by score, then by lot, then by slot. Lots are equal only
// for equal payloads. Workers cannot choose their lot, because it depends on the later score
// sheets.
export async function rank(input, scores) {
  const lots = await Promise.all(input.answers.map(({ digest }) => sha256(
      new ByteWriter().raw(digest).raw(input.sheetsDigest).bytes())));
  return [...scores.keys()].sort((a, b) => scores[b][0] - scores[a][0] ||
      scores[b][1] - scores[a][1] || compare(lots[b], lots[a]) || a - b);
}

// A lot for each answer, which depends on neither answers nor sheets.
export function lotsOfAuthors({ answers, roundId }) {
  return Promise.all(answers.map(({ author }) => sha256(
      new ByteWriter().ascii('decentd/lot').raw(roundId).u16(author).bytes())));
}

// Twice the median of the judges' totals over all answers.
function doubledLevel(table) {
  return doubledMedian(Array.from({ length: table.judges }, (_, e) => {
    let sum = 0;
    for (let i = 0; i < table.answers; ++i) sum += table.total(e, i);
    return sum;
  }));
}

// Micro-points of the mean criterion for each answer, clamped to 0..20 points and rounded down.
// Duels: the winner's median total, minus the difference between the worst duels of the winner and
// the answer. If all judges agree, these are their own scores. Centred: the score plus the level of
// the median judge.
export function shownScores(rule, table, scores, winner) {
  const d = table.criteria;
  // Micro-points of an answer's total = (min(score, cap) + base) * unit.
  let base = 0, unit = 1, cap = Infinity;
  if (rule === DUELS) {
    cap = 0;
    base = doubledMedian(countedTotals(table, winner)) - Math.min(scores[winner][0], cap);
    unit = MICRO_PER_DOUBLED_MILLI;
  } else if (rule === CENTRED) {
    base = quotient(doubledLevel(table) * MICRO_PER_DOUBLED_MILLI, table.answers);
  }
  return scores.map(([first]) => {
    const total = (Math.min(first, cap) + base) * unit;
    return quotient(Math.min(Math.max(total, 0), FULL_MICRO_POINTS * d), d);
  });
}

// For each judge: the mean difference between the judge's scores and the shown scores, in
// micro-points, rounded down. Includes scores that the rule ignores.
export function sheetDistances(table, shown) {
  const d = table.criteria;
  return Array.from({ length: table.judges }, (_, e) => {
    const sum = shown.reduce(
        (all, score, i) => all + Math.abs(table.total(e, i) * MICRO_PER_MILLI - score * d), 0);
    return quotient(sum, d * table.answers);
  });
}

// The digest in the verdict: SHA-256 of rule, scores and ranking in a fixed encoding.
export function resultDigest(rule, scores, ranking) {
  const out = new ByteWriter().ascii('decentd/result').u16(1).u8(rule).u16(scores.length);
  for (const [first, second] of scores) out.i64(first).i64(second);
  for (const position of ranking) out.u16(position);
  return sha256(out.bytes());
}
