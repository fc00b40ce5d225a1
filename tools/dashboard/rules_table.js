// The winner that each aggregation rule computes from the same score sheets.

import { h } from './dom.js';
import { withheldBadge } from './explanation.js';
import { microPoints, tieInWords } from './format.js';
import { namesInProof } from './names.js';
import { compareRules } from './proof/verify.js';
import { answerBy } from './report.js';
import { plainTable } from './table.js';

const DESCRIPTIONS = {
  geometric_median: 'the point with the minimum sum of distances to all judges\' scores',
  centred_geometric_median: 'the same, after each judge\'s mean score is subtracted',
  duels: 'compares each pair of answers by the median judge',
  coordinate_median: 'the median judge for each criterion',
  trimmed_mean: 'the mean without the highest and lowest scores',
  median_of_totals: 'the median of the judges\' total scores',
  krum: 'the score sheet that is closest to the others',
  unsafe_mean: 'the mean; a single faulty judge can choose the winner',
  guarded_duels: 'duels in which shared tool calls come first, and support breaks ties',
  members_first: 'the result of the most members, unless judges find fault with it; then duels',
};

/** Calls onProgress({done, total}) before each rule. */
export async function rulesTable(report, onProgress) {
  const all = await compareRules(report, onProgress);
  // The rules have different lots, so they often choose different authors of one result.
  const same = report.aggregate.support[report.aggregate.ranking[0]];
  const others = all.filter(({ ranking }) => !same.includes(ranking[0])).length;
  const comparesAll = report.explanation?.uncompared.length === 0;
  return h('div', {},
    h('p', {}, others === 0
      ? 'All rules choose the same result.'
      : `${others} of ${all.length - 1} other rules choose another ${comparesAll ? 'result' : 'answer'}.`),
    plainTable('The winner of each rule',
      ['Rule', 'Winner', 'Score', 'Ranking'],
      all.map((one) => ruleRow(report, one, same))));
}

function ruleRow(report, { rule, ranking, shownScores, tie, assurance }, same) {
  const who = namesInProof(report);
  const nameOf = (author) => who(answerBy(report, author).name);
  const current = rule === report.aggregate.rule;
  const best = ranking[0];
  return {
    current,
    cells: [
      [rule.replaceAll('_', ' '),
        current ? h('span', { class: 'badge after' }, 'rule of this round') : null,
        h('p', { class: 'hint' }, DESCRIPTIONS[rule] ?? null)],
      [nameOf(best), withheldBadge(assurance),
        same.includes(best) ? null : h('span', { class: 'badge status-failed after' }, 'different'),
        tie > 0 ? h('p', { class: 'hint' }, tieInWords(tie)) : null],
      microPoints(shownScores[best]),
      ranking.map((author, i) => [i > 0 ? ' › ' : '', nameOf(author)]),
    ],
  };
}
