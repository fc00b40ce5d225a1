// The line above a council's answer, and the folded board that it opens.

import { decisionFindings } from '../scoreboard_view.js';
import { leadTo, levelLine } from '../confidence_view.js';
import { h } from '../dom.js';
import { plural } from '../format.js';
import { icon } from '../icons.js';
import { authorOf, boardWithAnswers, markOf } from './summary.js';

const DOUBTFUL_MARKS = ['unchecked', 'foreign', 'part'];

// Only a verified proof makes the line green. Small models are unchecked with each answer, so their line stays quiet.
function toneOf({ confidence: { level, basis }, summary }, mark) {
  if (level === 'rejected') return 'error';
  if (summary.objections.length > 0 || DOUBTFUL_MARKS.includes(mark) || (level === 'low' && basis !== 'unchecked')) return 'warn';
  return level === 'high' && mark !== 'pending' ? 'ok' : 'plain';
}

/** `facts`: from factsOf(). `reply`: the element with the answer and all that follows it. */
export function headline(facts, checked, reply) {
  const { kind, label } = markOf(checked);
  const onclick = () => {
    const board = reply.querySelector('.scores'), fold = board ?? reply.querySelector('.summary');
    fold.open = true;
    leadTo(fold.querySelector('summary'), board ? 'start' : 'center');
  };
  return h('button', { type: 'button', class: 'verdict-line', 'data-tone': toneOf(facts, kind), onclick },
    h('span', { class: 'standing' }, levelLine(facts),
      DOUBTFUL_MARKS.includes(kind) && [' ', h('span', { class: 'part', 'data-part': 'proof' }, label)]), ' ',
    h('span', { class: 'author' }, 'answer of ', authorOf(facts)), icon('right'));
}

/** The board and the findings. The board is open if it has more to show than an agreement. REQUIRES: `facts.hasBoard`. */
export function foldedBoard(report, { summary, absent, unscored, winner }, { choose, revise }) {
  const { rows } = report.explanation.board, isUnread = rows.some(({ cells }) => cells.some((cell) => cell?.unread));
  const open = isUnread || [summary.other_results, summary.objections, absent, unscored].some(({ length }) => length > 0);
  return h('div', { class: 'judged decision' },
    h('details', { class: 'scores', open }, h('summary', {}, icon('down'), `Scoreboard of ${plural(rows.length, 'answer')}`),
      boardWithAnswers(report, winner, choose)),
    decisionFindings(report, revise));
}
