// A revision that has left the first answer in place. The user has already read that answer, so a
// proposal or one line replaces it. New texts come only from the proof.

import { objectionCount, reasonView, summaryView } from '../confidence_view.js';
import { h, notice, words } from '../dom.js';
import { copyButton } from '../icons.js';
import { markdown } from '../markdown/view.js';
import { namesInProof, oneWord } from '../names.js';
import { rankedAnswers } from '../report.js';

const CUT = new Map([['length', 'the model\'s limit of tokens'], ['content_filter', 'the provider\'s content filter']]);

/** `checked`: from verifyTurn(), or null. */
export const proposalIn = (checked) => checked?.report?.explanation.merge?.unconfirmed ?? null;

const bestOf = (report) => rankedAnswers(report)[0].answer;

/** Whether the user's choice is the proposal. */
export const isAccepted = (chosen, checked) => Boolean(proposalIn(checked)) && chosen?.text === bestOf(checked.second).text;

/** A text that is drawn when the user opens it. */
export function foldedAnswer(title, label, text) {
  const element = h('details', { class: 'best-answer' }, h('summary', {}, title));
  element.addEventListener('toggle', () => element.append(h('div', { class: 'other-answer' },
    h('div', { class: 'other-text', tabindex: '0', role: 'group', 'aria-label': label }, markdown(text)))),
  { once: true });
  return element;
}

/** The judges' findings on the proposal. */
export function proposalFindings(checked) {
  const { remark, first_score: before, judged_by_author: isAuthor, ...objections } = proposalIn(checked);
  const who = namesInProof(checked.second);
  return [
    h('div', { class: 'judged' }, h('p', { class: 'remark repair', 'data-author': String(isAuthor) },
      who.judge(remark.agent), isAuthor && [', ', h('strong', {}, 'the proposal\'s author'), ','],
      ` gave the first answer ${Math.floor(before)} of 20, and this one ${Math.floor(remark.score)}`, reasonView(remark))),
    summaryView({ ...objections, other_results: [] }, who),
  ];
}

function proposalView(checked, choose) {
  const { name, model, text, finishReason } = bestOf(checked.second);
  const { forNew, needed } = checked.report.merge.judges, judges = checked.second.input.sheets.length;
  const findings = h('div', {}, proposalFindings(checked));
  const accept = () => choose({ member: name, model: oneWord(model), text });
  return h('div', { class: 'proposal' },
    notice('warn', h('p', { role: 'status' }, h('strong', {}, 'A proposal of ', namesInProof(checked.second)(name), '. '),
      `Too few judges confirm it: ${forNew} of ${judges} (${needed} needed).`)),
    objectionCount(proposalIn(checked), findings),
    h('div', { class: 'said' }, markdown(text)),
    CUT.has(finishReason) && h('p', { class: 'hint' }, `The proposal ends here, because of ${CUT.get(finishReason)}.`),
    findings,
    h('div', { class: 'actions accept' },
      h('button', { type: 'button', class: 'primary', onclick: accept }, 'Accept the proposal'),
      copyButton('Copy the proposal', text),
      h('span', { class: 'faint' }, 'Until then, follow-ups continue the first answer.')));
}

function staysView({ keptBy, mergeText }, checked, { summary, who }) {
  const best = checked.second && bestOf(checked.second);
  return [
    h('p', { class: 'stays', 'data-hint': 'unrevised' },
      keptBy ? 'The first answer stays. The judges do not confirm a new one.' : words(mergeText)),
    summaryView(summary && { ...summary, other_results: [] }, who),
    best && foldedAnswer(['Read the best new answer, by ', namesInProof(checked.second)(best.name)],
      `Answer of ${best.name}`, best.text),
  ];
}

/** Stands in place of the answer's text. `facts`: of the first answer. choose(): as for DraftCard. */
export function revisionView({ answer }, checked, facts, choose) {
  if (!checked) return h('p', { class: 'hint' }, 'Loading the revision…');
  return [
    proposalIn(checked) ? proposalView(checked, choose) : staysView(answer, checked, facts),
    foldedAnswer('Read the first answer again', 'The first answer', answer.text),
  ];
}
