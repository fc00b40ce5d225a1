// The reasons that the judges signed, with the dissenters first. A faulty judge can write anything,
// so each reason stands in its own block of untrusted text.

import { append, h, longText, section } from './dom.js';
import { points } from './format.js';

// The reasons of further judges need a click, because a large council has thousands of reasons.
const MAX_OPEN_JUDGES = 4;

function reasonList(judge, authors, who) {
  // Members can have names such as "constructor".
  const explained = authors.filter((author) => Object.hasOwn(judge.reasons, author));
  if (explained.length === 0) return h('p', { class: 'hint' }, 'This judge gave no reasons.');
  return h('dl', { class: 'facts' }, explained.map((author) => [
    h('dt', {}, who(author), `: ${points(judge.scores[author], 1)} of 20 `,
      judge.partial.includes(author) ? h('span', { class: 'flag' }, 'read in part') : null),
    h('dd', {}, longText(judge.reasons[author], `Reason of ${judge.name} for ${author}`)),
  ]));
}

function judgeBox(judge, authors, who, open) {
  const box = h('details', { class: 'reasons', open }, h('summary', {}, who.judge(judge.name), ' ',
    judge.dissents ? h('span', { class: 'badge status-undecided after' }, 'dissents') : null));
  const show = () => append(box, reasonList(judge, authors, who));
  if (open) show();
  else box.addEventListener('toggle', show, { once: true });
  return box;
}

/**
 * `judges`: [{name, dissents, scores, reasons, partial, declined}], as `sheet` in a round's report.
 * `authors`: the names of the answers, best first. `who`: from names.js. Returns null if the
 * sheets have no reasons.
 */
export function reasonsSection(judges, authors, who) {
  if (judges.every(({ reasons }) => Object.keys(reasons).length === 0)) return null;
  return section('Reasons',
    h('p', { class: 'hint' }, 'The judges\' models wrote these texts, which can be wrong or ',
      'misleading. A judge dissents if it gave another result a higher score than the first one.'),
    [...judges].sort((a, b) => b.dissents - a.dissents)
      .map((judge, i) => judgeBox(judge, authors, who, i < MAX_OPEN_JUDGES)));
}
