// The line above a council's answer. It opens the scores and the proof below the answer.

import { leadTo, levelLine } from '../confidence_view.js';
import { h } from '../dom.js';
import { icon } from '../icons.js';
import { authorOf, markOf } from './summary.js';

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
    const head = reply.querySelector('.summary > summary');
    if (!head.parentNode.open) head.click();
    leadTo(head, 'start');
  };
  return h('button', { type: 'button', class: 'verdict-line', 'data-tone': toneOf(facts, kind), onclick },
    h('span', { class: 'standing' }, levelLine(facts),
      DOUBTFUL_MARKS.includes(kind) && [' ', h('span', { class: 'part', 'data-part': 'proof' }, label)]), ' ',
    h('span', { class: 'author' }, 'answer of ', authorOf(facts)), icon('right'));
}
