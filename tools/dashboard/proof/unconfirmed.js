// The best answer of a second pass, if it repairs the first winner, but too few judges confirm this
// (node/questions/report/unconfirmed_answer.cc). Rounds are the BundleCheckers of verify.js.
import { canonicalValue } from './canonical_arguments.js';
import { GOOD_POINTS, answersOf, answersWithFirstResult, keepsFirstWinner, scoreIn, scoresOf } from './confidence.js';
import { ranksOnly, trimmed } from './input.js';
import { minimumOf } from './nonce_marks.js';
import { preferencesOf, wasRead } from './second_pass.js';
import { authorAt } from './summary.js';
import { minSheets } from './support.js';

function isAnotherText(second, position) {
  const { text, toolCalls } = answersOf(second)[position];
  return toolCalls.length === 0 && second.input.answers[position].form !== 'invalid' &&
    !['', trimmed(second.query.parent.winner)].includes(trimmed(text));
}

// Two texts in which no judge finds a result cannot differ in it.
function changesSharedResult(second, position) {
  const { shared, winner } = second.query.parent;
  if (!shared) return false;
  // A claim names only the main part of a value, so any other value can be a change.
  if (second.input.answers[position].form === 'value')
    return canonicalValue(answersOf(second)[position].text) !== canonicalValue(winner);
  const findsResult = ({ value: { sheet } }) =>
    sheet?.parentWinner && (sheet.parentWinner.claim || sheet.entries[position].claim);
  return !answersWithFirstResult(second).includes(position) && second.sheets.some(findsResult);
}

// One element for each judge that has read both texts, and finds a fault only in the first.
function repairsSeenIn(second, position) {
  const agent = authorAt(second, position);
  return second.sheets.flatMap(({ author, value: { sheet } }) => {
    if (!sheet?.parentWinner || ranksOnly(sheet)) return [];
    const entries = [sheet.parentWinner, sheet.entries[position]];
    const [first, remark] = entries.map((entry) => scoreIn(second, author, entry));
    if (!entries.every(wasRead) || first.score >= GOOD_POINTS || remark.score < GOOD_POINTS) return [];
    return [{ agent, remark, first_score: first.score, judged_by_author: remark.agent === agent }];
  });
}

/** As `merge.unconfirmed` in the report of a node. */
export function unconfirmedOf(second) {
  if (!keepsFirstWinner(second) || minimumOf(second.query.nonce)) return null;
  const [best] = second.aggregate.ranking;
  if (preferencesOf(second, best).forFirst > 0 || !isAnotherText(second, best) || changesSharedResult(second, best))
    return null;
  // Judges favour their own member's answer, so any other judge is the better witness.
  const [repair] = repairsSeenIn(second, best)
    .sort((a, b) => a.judged_by_author - b.judged_by_author || a.first_score - b.first_score);
  if (!repair) return null;
  const all = scoresOf(second, best).filter(({ score }) => score < GOOD_POINTS).sort((a, b) => a.score - b.score);
  const objections = all.slice(0, minSheets(second.roster));
  return { ...repair, objections, more_objections: all.length - objections.length };
}
