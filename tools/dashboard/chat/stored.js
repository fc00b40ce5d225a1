// Reads conversations in the forms of earlier releases. store.js passes each one through this module.

import { getBundle } from '../api.js';
import { levelInWords } from '../level_line.js';
import { loadParts } from '../retries.js';
import { allTurns } from './versions.js';

// The cause in the headline of a release that has stored only the confidence.
function causeOfConfidence({ basis, agreeing, asked, result }) {
  const agree = `${agreeing} of ${asked} agree on ${result ? JSON.stringify(result) : 'the result'}`;
  return {
    judges_reject: '',
    few_approvals: 'too few judges approve it',
    weak_scores: 'too few judges find it good',
    overturned: 'the members share another result',
    differing_field: 'the members differ in a field',
    merged: 'merged answer',
  }[basis] ?? agree;
}

function summaryOfConfidence(confidence) {
  const { level, basis, text, objections } = confidence, warning = ['low', 'rejected'].includes(level) ? text : null;
  return {
    headline: level && [levelInWords(confidence), causeOfConfidence(confidence)].filter(Boolean).join(': '),
    warning: basis === 'unchecked' ? 'Not checked: too few of these models are large enough to judge answers.' : warning,
    detail: null, objections, more_objections: 0, remark: null, other_results: [], revisable: false,
  };
}

// `summary.cause` from a stored headline, whose words can no longer change.
function causeOfHeadline({ confidence: { basis, agreeing, asked }, summary: { headline, objections }, answers = asked }) {
  if (basis === 'unchecked') return 'not checked, because too few of these models are large enough to judge';
  if (basis === 'good_scores') return (answers === 1 ? 'the only answer' : `best of ${answers}`) + (objections.length === 0 ? ', no objection' : '');
  const [, cause = null] = headline?.match(/: (.*)/s) ?? [];
  const [counts, only = '', quote = 'the result'] = cause?.match(/^(only )?\d+ of \d+ agree(?: on (".*"))?/s) ?? [];
  if (!counts && cause !== 'no other model agrees') return cause;
  if (agreeing === 1) return answers === 1 ? 'the only answer' : 'no other answer has this result';
  const all = answers === 2 ? 'both' : `all ${answers}`, share = agreeing < answers ? `${only}${agreeing} of ${answers}` : all;
  return `${share}${answers < asked ? ' answers' : ''} agree on ${quote}${basis === 'few_models' ? ', but few models' : ''}`;
}

function updateFacts(facts) {
  const { confidence } = facts;
  if (!confidence) return;
  // Release 0.4 has stored at most one objection.
  confidence.objections ??= confidence.objection ? [confidence.objection] : [];
  facts.summary ??= summaryOfConfidence(confidence);
  facts.summary.cause ??= causeOfHeadline(facts);
}

function updateTurn({ answer, versions = [] }) {
  versions.flatMap((tail) => tail ?? []).forEach(updateTurn);
  if (answer?.facts) updateFacts(answer.facts);
  for (const absence of answer?.absences ?? []) {
    if (absence.cause === 'absent or late') absence.cause = null;  // these words name no cause
  }
}

// The round of a copied turn belongs to another conversation.
const roundsAskedBy = ({ state, rounds, answer }) =>
  (state === 'copied' ? [] : [...rounds, answer?.firstRound, answer?.round, answer?.keptBy].filter(Boolean));

/**
 * Changes the conversation to the present form, and returns it. It can be undefined. Its `rounds` gain the ids
 * of all turns. Each change begins here, so the ids stay when the change removes a turn.
 */
export function inPresentForm(conversation) {
  if (!conversation) return conversation;
  const { turns, rounds = [] } = conversation;
  turns.forEach(updateTurn);
  conversation.rounds = [...new Set([...rounds, ...allTurns(turns).flatMap(roundsAskedBy)])];
  return conversation;
}

/** The nodes that have received a turn which has not stored its receivers. Empty without a proof, so that the user decides. */
export async function nodesInProof(round, signal) {
  try {
    const { readBundle } = await loadParts(() => import('../proof/verify.js'), signal);
    return (await readBundle(await getBundle(round, signal))).roster.nodes;
  } catch (error) {
    if (![404, 409, 410].includes(error.status)) throw error;
    return [];
  }
}
