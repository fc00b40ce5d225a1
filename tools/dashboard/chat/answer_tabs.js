// The tabs above a council's answer: each model with its score, and the winner first. The texts and
// the scores come from the verified proof.

import { boxedText } from '../answers.js';
import { remarkView } from '../confidence_view.js';
import { fill, freshId, h, words } from '../dom.js';
import { lossInWords } from '../explanation.js';
import { microPoints } from '../format.js';
import { copyButton } from '../icons.js';
import { markdown } from '../markdown/view.js';
import { namesInProof } from '../names.js';
import { rankedAnswers } from '../report.js';
import { coloured, notesOn, unitOf } from '../scoreboard_view.js';
import { continueFrom } from './summary.js';

const quoted = (result) => [': ', h('q', {}, words(result.replaceAll(/\s+/g, ' ')))];

function standingOf({ explanation: { board: { rows } } }, name) {
  const [winner] = rows, row = rows.find(({ agent }) => agent === name);
  if (row === winner) {
    // The line above already quotes a result that several answers share.
    return { kind: 'winner', label: [row.rejected ? 'ranked first' : 'winner', row.shared === 1 && Boolean(row.result) && quoted(row.result)] };
  }
  if (row.group && row.group === winner.group) return { kind: 'same', label: 'same result' };
  if (!row.result) return { kind: 'other', label: row.rejected ? 'rejected' : 'not chosen' };
  return { kind: 'other', label: [row.rejected ? 'rejected' : 'differs', quoted(row.result)] };
}

function tabOf(report, { answer: { name }, score }) {
  const { kind, label } = standingOf(report, name);
  const mark = score !== null && h('span', { class: 'mark' }, microPoints(score, 1), h('small', {}, '/20'));
  return h('button', { type: 'button', role: 'tab', id: freshId('tab'), 'data-agent': name, 'data-standing': kind },
    namesInProof(report)(name), ' ', h('span', { class: 'result' }, mark && coloured(mark, Number(score) / 1e6), ' ', label));
}

function rivalView(report, answer, choose) {
  const { board, summary, only_texts_compared: isUnread } = report.explanation;
  const remark = summary.other_results.find(({ agents }) => agents[0] === answer.name)?.remark;
  const hasCalls = answer.toolCalls.length > 0;
  return [
    h('div', { class: 'actions not-chosen' }, h('strong', {}, 'Not chosen'),
      continueFrom(answer, choose), !hasCalls && copyButton('Copy this answer', answer.text)),
    h('div', { class: 'said' }, hasCalls ? boxedText(answer) : markdown(answer.text)),
    h('div', { class: 'judged' }, lossInWords(report.aggregate.losses[answer.author], isUnread), notesOn(report, answer.name),
      remark && h('p', { class: 'remark' }, remarkView(remark, namesInProof(report), answer.name, unitOf(board)))),
  ];
}

/**
 * Returns [the tabs, the panel of the other answers]. `ownPanel`: the element with the winner's text. choose(): as for DraftCard.
 * REQUIRES: the report's explanation has a board, and its proof is valid.
 */
export function answerTabs(report, ownPanel, choose) {
  const ranked = rankedAnswers(report), tabs = ranked.map((one) => tabOf(report, one));
  const rivalPanel = h('div', { class: 'rival' });
  for (const panel of [ownPanel, rivalPanel]) {
    panel.id ||= freshId('panel');
    panel.role = 'tabpanel';
  }
  const panelAt = (place) => (place === 0 ? ownPanel : rivalPanel);
  const select = (place) => {
    tabs.forEach((tab, i) => Object.assign(tab, { ariaSelected: String(i === place), tabIndex: i === place ? 0 : -1 }));
    for (const panel of [ownPanel, rivalPanel]) panel.hidden = panel !== panelAt(place);
    panelAt(place).setAttribute('aria-labelledby', tabs[place].id);
    fill(rivalPanel, place > 0 && rivalView(report, ranked[place].answer, choose));
  };
  tabs.forEach((tab, place) => {
    const targets = { ArrowLeft: place - 1, ArrowRight: place + 1, Home: 0, End: -1 };
    tab.setAttribute('aria-controls', panelAt(place).id);
    tab.onclick = () => select(place);
    tab.onkeydown = (event) => {
      if (!Object.hasOwn(targets, event.key) || event.altKey || event.metaKey) return;
      event.preventDefault();
      const target = (targets[event.key] + tabs.length) % tabs.length;
      select(target);
      tabs[target].focus();
    };
  });
  select(0);
  return [h('div', { class: 'answer-tabs', role: 'tablist', 'aria-label': 'Answers' }, tabs), rivalPanel];
}
