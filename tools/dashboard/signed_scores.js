// The scores of a proof that has no explanation, so that the page shows only signed data.

import { h, notice } from './dom.js';
import { code, score } from './format.js';
import { namesInProof } from './names.js';
import { pointsOf, pointsOfEntry, rankedAnswers } from './report.js';
import { plainTable } from './table.js';

/** The warning above the answer or the checked text. */
export const notComputed = ({ isCheck }) => notice('warn', h('p', { role: 'status', 'data-not-computed': true },
  h('strong', {}, `This page has not computed the ${isCheck ? 'outcome of the check' : 'confidence'}. `),
  isCheck ? 'The members can contradict this text. ' : 'The judges can reject even the winner. ',
  'To check this, run ', code('decentctl verify'), ' with the proof.'));

/** A row for each answer, best first, and a column for each judge. REQUIRES: judges have scored the round. */
export function scoreTable(report) {
  const who = namesInProof(report), sheets = report.sheets.filter(({ usable }) => usable);
  const rows = rankedAnswers(report).map(({ answer: { name, author } }) =>
    [who(name), ...sheets.map((sheet) => score(pointsOf(report, sheet, author)))]);
  if (report.query.parent) {
    rows.unshift([report.isCheck ? 'the checked text' : 'the first winner',
      ...sheets.map(({ parent }) => (parent ? score(pointsOfEntry(report, parent)) : '-'))]);
  }
  return h('div', { class: 'signed-scores' }, h('p', { class: 'hint' }, 'Each judge\'s overall score, from 0 to 20'),
    plainTable('The judges\' scores', ['Answer of', ...sheets.map(({ name }) => `Judge ${who.text(name)}`)], rows.map((cells) => ({ cells }))));
}
