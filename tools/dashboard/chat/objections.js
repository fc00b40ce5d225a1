// The judges' findings on a council's answer. The strongest objection stands above the text. A faulty
// judge can give the lowest score for a harmless reason, so the next ones need no click either.

import { remarkOn, summaryView } from '../confidence_view.js';
import { h } from '../dom.js';
import { optionsOfFindings } from '../scoreboard_view.js';

const reviseButton = (onclick) =>
  h('button', { type: 'button', class: 'revise', title: 'The members read the objections, and answer again.', onclick }, 'Revise');

/**
 * Returns {strongest, rest}, each an element or missing. `facts`: from factsOf(). `report`: of the proof, if the facts have a board.
 * revise() starts a revision.
 */
export function findingsAround({ summary, who, winner, hasBoard }, report, revise) {
  if (!summary) return {};
  const options = hasBoard ? optionsOfFindings(report) : { winner };
  const [first, ...objections] = summary.objections;  // the lowest score with a reason comes first
  return {
    // The objection also stays above the tab of another answer.
    strongest: first && h('div', { class: 'strongest' },
      h('p', { class: 'remark' }, h('strong', {}, 'Objection: '), remarkOn(hasBoard ? 'the winner' : 'this answer', first, who, options.unit)),
      summary.revisable && reviseButton(revise)),
    // The tabs have the other results.
    rest: summaryView({ ...summary, objections, other_results: hasBoard ? [] : summary.other_results }, who, options),
  };
}
