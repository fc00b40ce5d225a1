// The answers of a round.

import { h, longText, visible, words } from './dom.js';
import { lossInWords, withheldBadge } from './explanation.js';
import { costInWords, count, duration, microPoints, withCalls } from './format.js';
import { namesInProof } from './names.js';
import { reasonsFor } from './reasons.js';
import { isSoloRound, namesOf, rankedAnswers } from './report.js';

/** markdown(text): optional, returns an element. `attributes`: of the box around that element. */
export function wholeText({ text, toolCalls = [] }, markdown, attributes = {}) {
  const exact = h('div', { class: 'untrusted', dir: 'auto' }, visible(withCalls(text, toolCalls)));
  return !markdown || toolCalls.length > 0 ? exact
    : [h('div', { class: 'said', ...attributes }, markdown(text)),
      h('details', { class: 'exact' }, h('summary', {}, 'Exact text'), exact)];
}

/** A text of any length in a box of limited height. */
export const boxedText = (answer, markdown) => (markdown && answer.toolCalls.length === 0
  ? wholeText(answer, markdown, { class: 'scrolling', tabindex: '0', role: 'group', 'aria-label': `Answer of ${answer.name}` })
  : longText(withCalls(answer.text, answer.toolCalls), `Answer of ${answer.name}`));

/** The whole answer that ranks first. `judges`: as for reasonsFor(). */
export function firstAnswer(report, judges, markdown) {
  const [{ answer, score }] = rankedAnswers(report);
  return card(report, { answer, rank: isSoloRound(report) ? null : 1, score }, wholeText(answer, markdown), judges);
}

/** The remaining answers, best first. A check has no winner, so all of them remain. Null if there are none. */
export function otherAnswers(report, judges, markdown) {
  const others = report.aggregate ? rankedAnswers(report).slice(report.isCheck ? 0 : 1)
    : report.answers.filter(({ usable }) => usable).map((answer) => ({ answer, rank: null, score: null }));
  if (report.aggregate && others.length === 0) return null;
  return h('div', { class: 'answers' },
    report.aggregate ? null : h('p', { class: 'hint' },
      others.length === 0 ? 'No answer arrived.'
                          : 'These answers were not scored, so the council chose none of them.'),
    others.map((one) => card(report, one, boxedText(one.answer, markdown), judges)));
}

// Higher values are not plausible. The limits are those of node/questions/report/decent_json.cc.
const MAX_TOKENS = 1e9, MAX_MICRO_USD = 1e12, MAX_MS = 1e12;
const upTo = (max, claim) => (claim === undefined || Number(claim) > max ? null : claim);

function used({ promptTokens, completionTokens, costMicroUsd, elapsedMs }, model) {
  const cost = upTo(MAX_MICRO_USD, costMicroUsd);
  const time = upTo(MAX_MS, elapsedMs);
  return [
    count(upTo(MAX_TOKENS, promptTokens)), ' + ', count(upTo(MAX_TOKENS, completionTokens)),
    ' tokens · ', costInWords(cost === null ? null : cost / 1e6, true, [model]) ?? 'cost unknown', ' · ',
    time === null ? 'time unknown' : duration(time),
  ];
}

function standing(report, { author }) {
  const others = report.aggregate.support[author].filter((other) => other !== author);
  return [
    report.judged && !report.isCheck && lossInWords(report.aggregate.losses[author], report.explanation?.only_texts_compared),
    others.length === 0 ? null
      : h('p', { class: 'hint' }, 'Same result: ', namesInProof(report).all(namesOf(report, others))),
  ];
}

// The first answer of a second pass is delivered only if it replaces the first winner.
function badgeOfFirst({ aggregate, query, merge }) {
  if (!query.parent) return withheldBadge(aggregate.assurance);
  return h('span', { class: 'badge after' }, merge.status === 'replaced' ? 'merged answer' : 'not delivered');
}

function card(report, { answer, rank, score }, text, judges) {
  const leads = rank === 1 && !report.isCheck;
  const badge = leads ? badgeOfFirst(report) : isSoloRound(report) && withheldBadge(report.aggregate.assurance);
  const wins = leads && !badge;
  return h('article', { class: wins ? 'answer winner' : 'answer' },
    h('header', {},
      h('h3', {}, rank === null ? null : h('span', { class: 'rank' }, `${rank}.`), ' ',
        namesInProof(report)(answer.name),
        wins ? h('span', { class: 'badge wins after' }, 'winner') : badge),
      score === null || report.explanation?.board ? null
                    : h('p', { class: 'score' }, microPoints(score),
                        h('span', { class: 'faint' }, ' of 20'))),
    text,
    (wins || isSoloRound(report)) && !badge && report.deliveredText !== answer.text && h('p', { class: 'loss', 'data-unread': true },
      'The text beside the calls is not delivered, because no judge has read it.'),
    isSoloRound(report) && !report.judged && h('p', { class: 'loss', 'data-judged': 'false' }, 'No judge has read this answer in this round.'),
    rank === null ? null : standing(report, answer),
    !report.review && reasonsFor(answer.name, judges, namesInProof(report), leads),
    h('p', { class: 'hint' }, used(answer.usage ?? {}, answer.model),
      answer.finishReason && answer.finishReason !== 'stop'
        ? [' · ended with ', words(answer.finishReason)]
        : null));
}
