// The signers of a verdict, and the ids of its round and cluster.

import { h, words } from './dom.js';
import { CLOSED, code, count, plural } from './format.js';
import { plainTable } from './table.js';

const isWitness = ({ worker, evaluator }) => !worker && !evaluator;

export function certificate(report) {
  const { decisions, roster, verdict } = report;
  const closedInWords = (closed) =>
    (verdict.outcome === 'cancelled' ? 'the round was cancelled' : CLOSED[closed] ?? String(closed));
  const rows = decisions.map((one) => ({
    cells: [
      [words(one.name), isWitness(roster.nodes[one.author]) && h('span', { class: 'badge after' }, 'witness')],
      closedInWords(one.closedAnswers),
      report.sheets.length === 0 ? 'not requested' : closedInWords(one.closedSheets),
    ],
  }));
  return [
    report.query.local ? h('p', {}, 'This round is local: only its member has signed and stored it.') :
    h('p', {}, `${plural(decisions.length, 'node')} of ${roster.n} signed this verdict; `,
      `a proof needs ${roster.quorum}. A signer confirms the count, also if it has not answered.`),
    plainTable('Signers of the decision',
      ['Signed by', 'Why it stopped waiting for answers', 'Why it stopped waiting for scores'], rows),
    h('dl', { class: 'facts' }, facts(report).map(([name, value]) =>
      [h('dt', {}, name), h('dd', {}, value)])),
  ];
}

function facts({ roundId, clusterId, roster, query, panels }) {
  const all = [
    ['Round', code(roundId)], ['Council', code(clusterId)],
    ['Roster', `${plural(roster.n, 'node')}, epoch ${count(roster.epoch)}`],
  ];
  if (query.committee > 0) {
    all.push(['Committee', `random sample of ${query.committee} members: ` +
      `${panels.answers.size} answer and ${panels.sheets.size} score`]);
  }
  return all;
}
