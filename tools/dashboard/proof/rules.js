// The aggregation rules (SPEC.md, section 8; node/core/aggregate/rules.h describes their
// limits). Each is a pure function from the score table to the exact score [first, second] of each
// answer, by position. A larger score is better.
import { compare } from './bytes.js';
import { geometricMedian } from './geometric_median.js';

export const MICRO_PER_MILLI = 1000;
export const MICRO_PER_DOUBLED_MILLI = 500;  // for doubled medians

// Division of integers, rounded towards zero. Doubles are exact enough: a / b with |a| < 2^53 is at
// least 1 / b below the next whole number, and the rounding error is below a / b / 2^53. Adding 0
// converts -0 to 0.
export const quotient = (a, b) => Math.trunc(a / b) + 0;

const ascending = (values) => Float64Array.from(values).sort();

// Twice the median: the sum of the lower and the upper middle value. REQUIRES: at least one value.
export function doubledMedian(values) {
  const sorted = ascending(values);
  const upper = sorted.length >> 1;
  return sorted.length % 2 === 1 ? 2 * sorted[upper] : sorted[upper] + sorted[upper - 1];
}

const answersOf = (table) => [...Array(table.answers).keys()];

export const countedTotals = (table, answer) =>
  table.counted(answer).map((e) => table.total(e, answer));

// --- Rules 1 and 2: the only floating-point computations.

// Sums the components in order, and rounds half up to whole micro-points. `scale` is the factor by
// which the points were multiplied.
function sumInMicroPoints(median, scale) {
  let sum = 0;
  for (const component of median) sum = sum + component;
  return Math.floor(sum * 1000 / scale + 0.5) + 0;
}

function geometricMedianScores(table) {
  const d = table.criteria;
  return answersOf(table).map((i) => {
    const points = table.counted(i).flatMap(
        (e) => Array.from({ length: d }, (_, c) => table.mark(e, i, c)));
    return [sumInMicroPoints(geometricMedian(Float64Array.from(points), d), 1), 0];
  });
}

function centredGeometricMedianScores(table) {
  const k = table.answers, d = table.criteria;
  // Multiplies everything by k, so that the centred scores are whole numbers.
  const sums = new Float64Array(table.judges * d);
  for (let e = 0; e < table.judges; ++e) {
    for (let i = 0; i < k; ++i) {
      for (let c = 0; c < d; ++c) sums[e * d + c] += table.mark(e, i, c);
    }
  }
  return answersOf(table).map((i) => {
    const points = table.counted(i).flatMap((e) => Array.from(
        { length: d }, (_, c) => k * table.mark(e, i, c) - sums[e * d + c]));
    return [sumInMicroPoints(geometricMedian(Float64Array.from(points), d), k), 0];
  });
}

// --- Rule 3.

// The duel of `a` against `b`: twice the median difference, and the number of judges that prefer
// `a` minus the number that prefer `b`.
function duel(table, a, b, judges) {
  const differences = judges.map((e) => table.total(e, a) - table.total(e, b));
  return [
    doubledMedian(differences),
    differences.reduce((count, difference) => count + Math.sign(difference), 0),
  ];
}

// The minimum of each component. They can come from different duels. Only answers that `meet` duel.
export function duelScores(table, meet = () => true) {
  return answersOf(table).map((i) => {
    let worst = null;
    for (let j = 0; j < table.answers; ++j) {
      if (j === i || !meet(i, j)) continue;
      const [median, heads] = duel(table, i, j, table.countedForPair(i, j));
      worst = worst ? [Math.min(worst[0], median), Math.min(worst[1], heads)] : [median, heads];
    }
    return worst ?? [0, 0];
  });
}

// Whether f_E faulty judges can have decided that this answer wins by duels. `rivals` are all
// answers with other texts (rules.h).
export function duelsContested(table, winner, rivals) {
  const lead = (rival, missing) =>
    duel(table, winner, rival, table.countedForPair(winner, rival, missing))[1];
  // Without the faulty judges' sheets, judges that are related to one of the two can count again.
  return rivals.some(
      (rival) => Math.min(lead(rival, 0), lead(rival, table.faulty)) <= table.faulty);
}

// --- Rules 4, 5, 6 and 8: sorted integers.

function coordinateMedianScores(table) {
  return answersOf(table).map((i) => {
    let doubled = 0;
    for (let c = 0; c < table.criteria; ++c) {
      doubled += doubledMedian(table.counted(i).map((e) => table.mark(e, i, c)));
    }
    return [doubled * MICRO_PER_DOUBLED_MILLI, 0];
  });
}

function medianOfTotalsScores(table) {
  return answersOf(table).map((i) => [doubledMedian(countedTotals(table, i)) * MICRO_PER_DOUBLED_MILLI, 0]);
}

function meanInMicroPoints(totals, trim) {
  const dropped = Math.min(trim, (totals.length - 1) >> 1);
  const kept = ascending(totals).subarray(dropped, totals.length - dropped);
  return quotient(kept.reduce((sum, total) => sum + total, 0) * MICRO_PER_MILLI, kept.length);
}

function trimmedMeanScores(table) {
  return answersOf(table).map((i) => [meanInMicroPoints(countedTotals(table, i), table.faulty), 0]);
}

function unsafeMeanScores(table) {
  return answersOf(table).map((i) => [meanInMicroPoints(countedTotals(table, i), 0), 0]);
}

// --- Rule 7.

function squaredDistance(table, a, b) {
  const size = table.answers * table.criteria;
  let sum = 0;
  for (let at = 0; at < size; ++at) {
    const difference = table.marks[a * size + at] - table.marks[b * size + at];
    sum += difference * difference;
  }
  return sum;
}

function chosenJudge(table) {
  const m = table.judges;
  const distances = Array.from({ length: m }, () => []);
  for (let a = 0; a < m; ++a) {
    for (let b = a + 1; b < m; ++b) {
      const distance = squaredDistance(table, a, b);
      distances[a].push(distance);
      distances[b].push(distance);
    }
  }
  const neighbours = Math.min(m - 1, Math.max(1, m - table.faulty - 2));
  let chosen = 0, least = 0;
  for (let e = 0; e < m; ++e) {
    const cost = ascending(distances[e]).subarray(0, neighbours)
        .reduce((sum, distance) => sum + distance, 0);
    const wins = cost < least ||
        cost === least && compare(table.judgeLots[e], table.judgeLots[chosen]) > 0;
    if (e === 0 || wins) [chosen, least] = [e, cost];
  }
  return chosen;
}

function krumScores(table) {
  const judge = chosenJudge(table);
  return answersOf(table).map((i) => [table.total(judge, i) * MICRO_PER_MILLI, 0]);
}

// The key is the rule's number in rosters and verdicts.
const SCORES = [
  null, geometricMedianScores, centredGeometricMedianScores, duelScores, coordinateMedianScores,
  trimmedMeanScores, medianOfTotalsScores, krumScores, unsafeMeanScores,
];

export function scoresBy(rule, table) {
  return SCORES[rule](table);
}
