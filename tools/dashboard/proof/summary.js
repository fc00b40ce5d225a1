// The judges' findings below an answer: the object `summary` of a node's report
// (node/questions/report/summary.cc). Rounds are the BundleCheckers of verify.js.
import {
  agreeingWithWinner, answersOf, confidenceOf, decisiveJudges, keepsFirstWinner, leadsOtherResults, reluctantJudges, scoresOfReaders,
  sharedClaim, splitOfJudges, statesResult, uncomparedAnswers,
} from './confidence.js';
import { literalExcerpt, plainExcerpt } from './excerpt.js';
import { allowsSecondPass, draftsOf } from './merge.js';
import { minimumOf } from './nonce_marks.js';
import { PHASE_SHEET } from './roster.js';
import { countIf, minSheets } from './support.js';
import { disputed, summaryOfConfidence } from './summary_words.js';

const LONG_ANSWER_LENGTH = 400, BRIEF_RESULT_LENGTH = 64;

// LengthInAnyScript of node/base/text/unicode.h.
const lengthOf = (text) => [...text].reduce((sum, one) => sum + (one.codePointAt(0) >= 0x2E80 ? 2 : 1), 0);
export const authorAt = ({ roster, input }, position) => roster.nodes[input.answers[position].author].name;
const claimOfEnoughJudges = (round, position) => sharedClaim(round, position,
  round.roster.faultyInRole[PHASE_SHEET] === 0 ? decisiveJudges(round) : minSheets(round.roster));

export function differingFieldsInWords(fields) {
  const names = fields.map((name) => (name ? JSON.stringify(literalExcerpt(name)) : 'the whole answer'));
  return names.length === 0 ? null : `Other members share another value of ${names.join(', ')}.`;
}

function detailOf({ after_merge: change, asked, fields }) {
  if (change)
    return `After reading each other, ${change.agents.length} of ${asked} say ${JSON.stringify(plainExcerpt(change.result))}.`;
  return differingFieldsInWords(fields);
}

function typicalRemark(round, position) {
  const remarks = scoresOfReaders(round, position).filter(({ agent, reason }) => reason && agent !== authorAt(round, position));
  return remarks.sort((a, b) => a.score - b.score)[(remarks.length - 1) >> 1] ?? null;
}

export function standingOf(round, position) {
  const scores = scoresOfReaders(round, position), refused = countIf(scores, ({ score }) => score < round.roster.minCallScore);
  if (refused >= decisiveJudges(round)) return 'rejected';
  return scores.length - refused >= decisiveJudges(round) ? 'accepted' : null;
}

// Prefers the judge of the remark, so that the claim and the reason belong together.
function quoteOfOneJudge({ roster, input }, position, remark, unquoted) {
  const quotes = input.sheets.map(({ author, entries }) => ({ result: entries[position].claim, noted_by: roster.nodes[author].name }))
    .filter(({ result, noted_by: judge }) => result && !unquoted.includes(judge));
  return quotes.find(({ noted_by: judge }) => judge === remark?.agent) ?? quotes[0];
}

function briefResult(round, position, remark, unquoted) {
  const { text, toolCalls } = answersOf(round)[position], claim = claimOfEnoughJudges(round, position);
  const unnamed = (words) => ({ result: words || null, noted_by: null });
  if (toolCalls.length > 0) return unnamed(literalExcerpt(toolCalls.map((call) => `calls ${call.name} ${call.arguments} `).join('')));
  if (claim) return unnamed(claim);
  const isBrief = lengthOf(text) <= BRIEF_RESULT_LENGTH, quote = !isBrief && quoteOfOneJudge(round, position, remark, unquoted);
  if (quote || (!isBrief && remark)) return quote || unnamed(null);
  return unnamed(round.input.answers[position].form === 'text' ? plainExcerpt(text) : literalExcerpt(text));
}

/** For each answer, the answers with its result. */
export const shownSupport = (aggregate) =>
  aggregate.support.map((own, i) => (i === aggregate.ranking[0] ? agreeingWithWinner(aggregate) : own));

/** The different results, best first. `best` and `holders` are positions of answers. */
export function heldResults(round) {
  const { ranking } = round.aggregate, support = shownSupport(round.aggregate), results = [];
  for (let rest = ranking; rest.length > 0;) {
    const [best] = rest, holds = (one) => one === best || support[best].includes(one);
    results.push({ best, holders: rest.filter(holds), stated: statesResult(round, best) });
    rest = rest.filter((one) => !holds(one));
  }
  return results;
}

/** `unquoted`: the judges whose words alone must not name the result. */
export function otherResultOf(round, best, holders, unquoted = []) {
  const remark = typicalRemark(round, best), agents = holders.map((one) => authorAt(round, one));
  const score = round.input.sheets.length > 0 ? Math.floor(Number(round.aggregate.shownScores[best]) / 1e6) : null;
  return { agents, standing: standingOf(round, best), score, ...briefResult(round, best, remark, unquoted), remark };
}

function otherResultsOf(round) {
  const uncompared = uncomparedAnswers(round), compared = heldResults(round).filter(({ best }) => !uncompared.includes(best));
  return disputed(compared, confidenceOf(round).basis).slice(1).map(({ best, holders }) => otherResultOf(round, best, holders));
}

function isWorthRevising(round) {
  const { committee, nonce } = round.query;
  const needsHigh = minimumOf(nonce) === 'high';
  const isUseful = (draft) => draft === round.aggregate.ranking[0] || standingOf(round, draft) === 'accepted';
  return !committee && !needsHigh && allowsSecondPass(round) && draftsOf(round).some(isUseful);
}

/** Null if the client receives no member's answer. `second`: the second pass after the round, or null. */
export function summaryOf(round, second, { confidence, aggregate, check }) {
  const { query, roster } = round;
  if (!aggregate || aggregate.assurance?.withheld || query.review || check || query.candidates.length > 0) return null;
  const [winner] = round.aggregate.ranking, { text, toolCalls } = answersOf(round)[winner];
  const result = toolCalls.length === 0 ? claimOfEnoughJudges(round, winner) : null;
  const objections = confidence.objections.slice(0, minSheets(roster));
  const summary = {
    ...summaryOfConfidence({ ...confidence, result }, round.input.answers.length),
    detail: detailOf(confidence), objections, more_objections: confidence.objections.length - objections.length,
  };
  if (keepsFirstWinner(round)) return summary;
  if (confidence.basis === 'disagreement' && uncomparedAnswers(round).length > 0) summary.headline = 'low confidence: agreement not measured';
  if (confidence.basis === 'disagreement' && leadsOtherResults(round.aggregate))
    summary.headline = `low confidence: only ${confidence.agreeing} of ${confidence.asked} agree`;
  if (confidence.basis === 'judges_reject' && splitOfJudges(round)) summary.headline = `rejected: the judges are split, ${splitOfJudges(round)}`;
  if (confidence.basis === 'few_approvals' && reluctantJudges(round, winner) > 0)
    summary.headline = 'low confidence: a judge prefers another answer';
  return {
    ...summary,
    remark: objections.length === 0 && lengthOf(text) > LONG_ANSWER_LENGTH ? typicalRemark(round, winner) : null,
    other_results: otherResultsOf(round),
    revisable: objections.length > 0 && !keepsFirstWinner(second) && isWorthRevising(round),
  };
}
