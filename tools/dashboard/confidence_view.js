// The confidence of an answer for people. `confidence`: as in a report of the node or of a proof.
// Results and reasons come from members, so they are untrusted text.

import { h, longText, notice, words } from './dom.js';
import { plural } from './format.js';

const MAX_RESULTS = 6, MAX_RESULT_LENGTH = 32;

export const levelBadge = (level, label = level) =>
  level && h('span', { class: 'badge', 'data-level': level }, label);

export const levelInWords = ({ level, basis }) =>
  ({ judges_reject: 'rejected by the judges', good_scores: 'not cross-checked' })[basis] ?? `${level} confidence`;

/** '2 of 3 agree on "yes"'. Null if the level does not depend on the number of members. */
export function agreementInWords({ basis, agreeing, asked, result }, answers) {
  const letters = [...result ?? ''];
  const short = letters.length > MAX_RESULT_LENGTH ? `${letters.slice(0, MAX_RESULT_LENGTH).join('')}…` : result;
  const agree = agreeing === 1 ? `1 of ${asked} agrees`
    : [`${agreeing} of ${asked} agree on `, short ? words(JSON.stringify(short)) : 'the result'];
  return {
    agreement: agree, objection: agree, plurality: agree, disagreement: agree, few_models: [agree, ', but few models'],
    good_scores: `the judges' favourite of ${answers}`, unchecked: 'not checked', merged: 'merged answer',
    one_member: 'the only answer',
  }[basis] ?? null;
}

/** Conversations that release 0.4 has stored have at most one. */
export const objectionsOf = (confidence) => confidence?.objections ?? [confidence?.objection].filter(Boolean);

export const objectionInWords = ({ agent, score, reason }) =>
  `${agent} gave it ${Math.floor(score)} of 20${reason ? `: "${reason}"` : '.'}`;

/** `results`: from disputedResults(). */
export const positionList = (results, who) => h('ul', { class: 'positions' },
  results.slice(0, MAX_RESULTS).map(({ members, claim, excerpt }) =>
    h('li', {}, who.all(members), ': ', claim || excerpt ? h('q', {}, words(claim || excerpt)) : 'another answer')),
  results.length > MAX_RESULTS && h('li', {}, `and ${results.length - MAX_RESULTS} more`));

function details({ basis, asked, after_merge: change }, results, who) {
  if (change)
    return h('p', {}, `After reading each other, ${change.agents.length} of ${asked} say `, h('q', {}, words(change.result)), '.');
  return basis === 'disagreement' && results.length > 0 && positionList(results, who);
}

/** The notice above an answer that has an objection, or whose level is low or rejected. Otherwise null. */
export function confidenceWarning(confidence, results, who) {
  const objections = objectionsOf(confidence), isLow = ['low', 'rejected'].includes(confidence?.level);
  if (!isLow && objections.length === 0) return null;
  const { level, text, after_merge: change } = confidence;
  if (confidence.basis === 'unchecked' && objections.length === 0)
    return h('p', { class: 'hint confidence', role: 'status' }, words(text));
  const heading = isLow ? words(text) : `Objection of ${plural(objections.length, 'judge')}:`;
  return notice(`confidence ${level === 'rejected' ? 'error' : 'warn'}`,
    h('p', { role: 'status' }, h('strong', {}, change ? 'Unsure: the members have changed their result.' : heading)),
    details(confidence, results, who),
    objections.map(({ agent, score, reason }) => [
      h('p', {}, who.judge(agent), ` gave it ${Math.floor(score)} of 20`, reason ? ':' : '.'),
      reason && longText(reason, `Reason of ${agent}`)]));
}
