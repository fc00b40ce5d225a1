// The findings of a check for people. `check`: as in a node's report. Reasons, results and causes
// come from members, so they are untrusted text.

import { otherResultView, remarkOn } from './confidence_view.js';
import { h, notice, words } from './dom.js';

const KINDS = { confirmed: 'ok', contradicted: 'error', doubted: 'warn' };

export const outcomeBadge = ({ outcome, headline }) =>
  h('span', { class: 'badge', 'data-outcome': outcome, title: headline }, outcome.replace('_', ' '));

/** The banner above a checked answer, if the check speaks against it. `findings`: a button or link that leads to them. */
export const checkWarning = ({ outcome, headline }, findings) => ['contradicted', 'doubted'].includes(outcome) &&
  notice(KINDS[outcome], h('p', {}, h('strong', { class: 'headline' }, headline), 'The council has checked this answer. ', findings));

/** The latest finished check of each answer, by `answer_id`. `rounds`: from listRounds() with their results, newest first. */
export const latestChecks = (rounds) => new Map(rounds
  .filter(({ status, result }) => status === 'decided' && result?.check && result.answer_id)
  .map((round) => [round.result.answer_id, round]).reverse());

/** `offered`: an element with a member's answer, or nothing. */
export function checkView({ outcome, headline, detail, opinions, other_results: others, missing }, who, offered) {
  const list = (title, name, items) => items.length > 0 && h('div', { class: name }, h('strong', {}, title), h('ul', {}, items));
  return h('div', { class: 'check', 'data-outcome': outcome },
    notice(KINDS[outcome] ?? '', h('p', { role: 'status' }, h('strong', { class: 'headline' }, headline)), detail && h('p', {}, words(detail))),
    h('div', { class: 'judged' },
      list('Other results of the members', 'other-results', others.map((one) => otherResultView(one, who))), offered,
      list('The judges', 'opinions', opinions.map((one) =>
        h('li', {}, h('div', { class: 'remark' }, one.objects && h('strong', {}, 'Objection: '), remarkOn('the checked answer', one, who))))),
      list('Missing', 'missing', missing.map((line) => h('li', {}, words(line))))));
}
