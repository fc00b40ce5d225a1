// Verifies in this browser that an answer is the council's reply to exactly this conversation, or
// that a check covers exactly this conversation up to the checked answer.

import { getBundle, getExplanation } from '../api.js';
import { learnFrom } from '../own_council.js';
import { answerBy, isExplanationOf } from '../report.js';
import { loadParts } from '../retries.js';
import { hasMembersOf, isCheck, isCheckOf, isQueryOf, sameCalls } from './request.js';

async function mismatchOfCheck(turns, report) {
  if (report.roundId !== turns.at(-1).answer.round || !report.aggregate) return 'The node sent the proof of another round.';
  if (!report.isCheck || !(turns.at(-1).lacksTurn || await isCheckOf(turns, report)))
    return 'The council checked another text or conversation than this page sent.';
  return hasMembersOf(turns.at(-1), report) ? null : 'The council asked other members or models than you chose.';
}

function mismatch(turns, report, first) {
  const { revises, lacksTurn, answer: { round, firstRound, text, calls, facts } } = turns.at(-1);
  if (report.roundId !== round || first.roundId !== (firstRound ?? round) || firstRound === round ||
    (revises && revises !== first.roundId) || !report.aggregate)
    return 'The node sent the proof of another round.';
  // The verifier has derived the query of a second pass from the first one.
  if (first.query.parent || !(lacksTurn || isQueryOf(turns, first)))
    return 'The council received another conversation or other options than this page sent.';
  if (![first, report].every((one) => hasMembersOf(turns.at(-1), one)))
    return 'The council asked other members or models than you chose.';
  const { ranking: [best], assurance } = report.aggregate;
  const isReply = assurance?.withheld ? text === '' && calls.length === 0
    : text === report.deliveredText && sameCalls(calls, answerBy(report, best).toolCalls);
  return isReply && Boolean(assurance?.withheld) === Boolean(facts.assurance?.withheld) ? null
    : 'The council signed another answer than the node sent.';
}

// Resolves to the report with the node's explanation, or to null if that describes another result.
async function explained(report, keptBy, signal) {
  const explanation = await getExplanation(report.roundId, signal, keptBy);
  return isExplanationOf(report, explanation) ? { ...report, explanation } : null;
}

/**
 * Verifies the last of the turns. Resolves to {state, reason, report, first, second}. States: valid,
 * invalid, or unchecked. `first` is the report of the first pass, which equals `report` without a merge.
 * `second` is the report of a second pass that has kept the answer, or null. Only the first two have an explanation.
 */
export async function verifyTurn(turns, signal) {
  // A second pass that has kept the answer can lower its confidence.
  const { round, firstRound, keptBy } = turns.at(-1).answer;
  try {
    const [{ readBundle, verifyBundle, ed25519Supported }, ...bundles] = await Promise.all([
      loadParts(() => import('../proof/verify.js'), signal),
      ...[firstRound, round, keptBy].filter(Boolean).map((id) => getBundle(id, signal))]);
    const bytes = await new Blob(bundles).arrayBuffer();
    const canVerify = !globalThis.crypto.subtle || await ed25519Supported();
    const signed = await (canVerify ? verifyBundle : readBundle)(bytes, { acceptsLocal: true });
    const signedFirst = firstRound ? await readBundle(bundles[0]) : signed;
    const second = keptBy ? await readBundle(bundles.at(-1)) : null;
    const reason = isCheck(turns.at(-1)) ? await mismatchOfCheck(turns, signed) : mismatch(turns, signed, signedFirst);
    if (reason) return { state: 'invalid', reason };
    const report = await explained(signed, keptBy, signal), first = firstRound ? await explained(signedFirst, null, signal) : report;
    if (!report || !first) return { state: 'invalid', reason: 'The node\'s report does not match the proof.' };
    if (report.signaturesChecked) learnFrom(report);
    const unchecked = (why) => ({ state: 'unchecked', reason: why, report, first, second });
    if (turns.at(-1).lacksTurn) return unchecked('You have removed an earlier question, which the proof still has.');
    return report.signaturesChecked ? { state: 'valid', report, first, second }
      : unchecked('This browser is too old to check signatures.');
  } catch (error) {
    if (error.check === undefined)
      return { state: 'unchecked', reason: `The proof is not available: ${error.message}.`, again: true };
    return error.check === 'browser' ? { state: 'unchecked', reason: `No check: ${error.detail}.` }
      : { state: 'invalid', reason: `The proof is invalid: ${error.message}.` };
  }
}
