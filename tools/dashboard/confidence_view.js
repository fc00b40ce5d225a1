// The confidence and the summary of an answer for people, from a node's report.
// Results and reasons come from members, so they are untrusted text.

import { h, notice, words } from './dom.js';
import { lineInWords, objectorsInWords } from './level_line.js';

export const levelBadge = (level, label = level) =>
  level && h('span', { class: 'badge', 'data-level': level }, label);

/** The confidence and its causes. `facts`: from standingIn(). */
export function levelLine(facts) {
  if (!facts.confidence?.level || !facts.summary) return levelBadge(facts.confidence?.level);
  const { level, ...parts } = lineInWords(facts, facts.who.text);
  return [levelBadge(facts.confidence.level, level),
    Object.entries(parts).map(([kind, text]) => text && [' ', h('span', { class: 'part', 'data-part': kind }, words(text))])];
}

export const objectionInWords = ({ agent, score, reason }) =>
  `${agent} on this answer (${Math.floor(score)} of 20)${reason ? `: "${reason}"` : '.'}`;

/** One banner above an answer, or null: the warning of a low or rejected level, and `count` from objectionCount(). */
export function confidenceWarning({ confidence, summary }, count = null) {
  if (!summary?.warning) return count;
  if (confidence.basis === 'unchecked') return [h('p', { class: 'hint confidence', role: 'status' }, words(summary.warning)), count];
  return notice(`confidence ${confidence.level === 'rejected' ? 'error' : 'warn'}`,
    h('p', { role: 'status' }, h('strong', {}, words(summary.warning))), count);
}

/** Scrolls to an element, and moves the keyboard's position there. */
export function leadTo(element, block) {
  if (element.tabIndex < 0) element.tabIndex = -1;
  element.focus({ preventScroll: true });
  element.scrollIntoView({ block });
}

/** The line above an answer that has objections, or null. `below`: the element with them. `judges`: their number, if it is known. */
export function objectionCount(summary, below, judges) {
  const objectors = summary && objectorsInWords(summary, judges);
  const onclick = () => leadTo(below.querySelector('.objections') ?? below, 'center');
  return objectors && h('button', { type: 'button', class: 'objection-count', onclick },
    h('strong', {}, objectors), ' to this answer. ', h('span', { class: 'lead' }, 'Read why'));
}

// With line breaks, a reason could imitate the entry of another judge.
const oneLine = (text) => words(text.replaceAll(/\s+/g, ' '));

/** Ends a sentence about a judge's score. */
export const reasonView = ({ reason }) => (reason ? [': ', oneLine(reason)] : '.');

/** `subject`: the answer that the remark concerns, in words. */
export const remarkOn = (subject, remark, who, unit = 'of 20') =>
  [who.judge(remark.agent), ' on ', words(subject), ` (${Math.floor(remark.score)} ${unit})`, reasonView(remark)];

/** A remark on the answer of `author`. Without one, it concerns the shown text. */
export function remarkView(remark, who, author, unit) {
  if (!author) return remarkOn('this answer', remark, who, unit);
  return remarkOn(author === remark.agent ? 'its own answer' : `${who.text(author)}'s answer`, remark, who, unit);
}

export const otherResultView = ({ agents, standing, score, result, noted_by: judge, remark }, who) => h('li', {},
  who.all(agents), Number.isInteger(score) && `, ${score} of 20`,
  standing === 'rejected' && [', ', h('span', { 'data-standing': standing }, standing)],
  result && [': ', h('q', {}, oneLine(result))], judge && [' according to ', who.judge(judge)],
  remark && h('div', { class: 'remark' }, remarkView(remark, who, agents[0])));

/**
 * The objections to the answer of `winner`, or a judge's typical remark. A board adds the `unit` of their scores, the `further` objections
 * that the summary only counts, and `others`: a sentence about the judges that do not object.
 */
export function findingParts({ detail, objections, more_objections: more, remark }, who, { winner, unit, further, others }) {
  const objection = (one) => h('p', { class: 'remark' }, h('strong', {}, 'Objection: '), remarkView(one, who, winner, unit));
  const otherJudges = others && h('p', { class: 'other-judges' }, words(others));
  const hasNotice = detail || objections.length + more > 0;
  const moreInWords = more === 1 ? '1 more judge objects.' : `${more} more judges object.`;
  return [
    hasNotice && notice('warn objections',
      detail && h('p', {}, oneLine(detail)),
      objections.map(objection),
      more > 0 && (further ? h('details', {}, h('summary', {}, moreInWords), further.map(objection)) : h('p', {}, moreInWords)),
      otherJudges),
    !hasNotice && otherJudges,
    remark && h('p', { class: 'remark' }, remarkView(remark, who, winner, unit)),
  ];
}

/** The judges' findings below an answer, or null. `options`: as for findingParts(). */
export function summaryView(summary, who, options = {}) {
  if (!summary) return null;
  const parts = [
    ...findingParts(summary, who, options),
    summary.other_results.length > 0 && h('div', { class: 'other-results' }, h('strong', {}, 'Other results'),
      h('ul', {}, summary.other_results.map((one) => otherResultView(one, who)))),
  ];
  return parts.some(Boolean) ? h('div', { class: 'judged' }, parts) : null;
}
