// Reads conversations in the forms of earlier releases. store.js passes each one through this module.

import { getBundle } from '../api.js';
import { summaryOfConfidence } from '../proof/summary_words.js';
import { loadParts } from '../retries.js';

function updateFacts(facts) {
  const { confidence } = facts;
  if (!confidence) return;
  // Release 0.4 has stored at most one objection.
  confidence.objections ??= confidence.objection ? [confidence.objection] : [];
  facts.summary ??= summaryOfConfidence(confidence);
}

function updateTurn({ answer, versions = [] }) {
  versions.flatMap((tail) => tail ?? []).forEach(updateTurn);
  if (answer?.facts) updateFacts(answer.facts);
  for (const absence of answer?.absences ?? []) {
    if (absence.cause === 'absent or late') absence.cause = null;  // these words name no cause
  }
}

/** Changes the conversation to the present form, and returns it. It can be undefined. */
export function inPresentForm(conversation) {
  conversation?.turns.forEach(updateTurn);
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
