// The line under an answer, and what it opens: the scoreboard, the proof, and all answers if no tabs have them.

import { boardView, decisionFindings } from '../scoreboard_view.js';
import { levelLine } from '../confidence_view.js';
import { resultList } from '../disagreement.js';
import { fill, h, words } from '../dom.js';
import { icon } from '../icons.js';
import { choiceFact, withheldBadge } from '../explanation.js';
import { costInWords, count, microPoints, plural, withCalls } from '../format.js';
import { markdown } from '../markdown/view.js';
import { mergeNotice } from '../merge_notice.js';
import { member, namesInProof, namesInReports, oneWord } from '../names.js';
import { onTrustChange, relationTo, trustCouncil } from '../own_council.js';
import { panelsOf, rankedAnswers, standingIn, withMissing } from '../report.js';
import { continueButton } from './draft_card.js';
import { isCheck, isUnrevised } from './request.js';
import { foldedAnswer, proposalIn } from './revision.js';

const MARKS = {
  own: { kind: 'verified', label: 'signed by your council', sign: 'shield' },
  unknown: { kind: 'valid', label: 'signed by this council', sign: 'shield', advice: 'Anyone can create a council.' },
  part: {
    kind: 'part', label: 'signed by a part of your council',
    advice: 'You trust each of these nodes, but they are too few to speak for your council. Have you removed the others?',
  },
  local: { kind: 'local', label: 'only on this node' },
  foreign: { kind: 'foreign', label: 'not your council', advice: 'You trust other councils than this one.' },
};

const hasBoard = ({ explanation, signaturesChecked }) => Boolean(explanation.board) && signaturesChecked;

// The winner's result, and those that contradict it. Empty if none does, as with essays and greetings.
function disputed(results, basis) {
  if (['good_scores', 'weak_scores', 'judgement'].includes(basis)) return [];
  const different = results.filter(({ claim }, place) => claim || place === 0 || basis === 'disagreement');
  return different.length > 1 ? different : [];
}

/** From the proof and its explanation. Without them, from the stored account, but an invalid proof leaves no level. */
export function factsOf({ facts, absences = [] }, checked) {
  // Follow-ups contain the stored findings, so the page shows these.
  if (facts.check) return { ...facts, who: checked?.report ? namesInProof(checked.report) : namesInReports([facts]) };
  if (!checked?.report) {
    const confidence = checked?.state === 'invalid' ? null : facts.confidence;
    const summary = confidence && !facts.assurance?.withheld ? facts.summary : null;
    const absent = absences.filter(({ part }) => part === 'answer').map(({ agent }) => agent);
    return { ...facts, confidence, summary, absent, results: disputed(facts.results, confidence?.basis), who: namesInReports([facts]) };
  }
  const { report } = checked, [{ answer }] = rankedAnswers(report);
  return {
    ...standingIn(report), winner: answer.name, model: answer.model, assurance: report.aggregate.assurance,
    proposed: answer.toolCalls, hasBoard: hasBoard(report),
  };
}

/** Whether the line above the answer has its confidence and its author (headline.js). `facts`: from factsOf(). */
export const hasHeadline = (turn, { confidence, summary }) =>
  Boolean(summary?.headline) && confidence.asked > 1 && !turn.chosen && !isUnrevised(turn) && !isCheck(turn);

function standingOf(facts) {
  const { assurance } = facts;
  if (assurance?.withheld)
    return h('span', { class: 'part agreement warn' }, assurance.withheld === 'held' ? 'call held' : 'call withheld');
  return levelLine(facts);
}

export function markOf(checked) {
  if (!checked) return { kind: 'pending', label: 'verifying…' };
  if (checked.state === 'invalid') return { kind: 'invalid', label: 'verification failed', sign: 'cross' };
  if (checked.state === 'unchecked') return { kind: 'unchecked', label: 'not verified' };
  return MARKS[checked.report.query.local ? 'local' : relationTo(checked.report)];
}

function tokensInWords({ tokens, tokensKnown }) {
  if (tokensKnown) return plural(tokens, 'token');
  return tokens > 0 ? `at least ${plural(tokens, 'token')}` : 'cost unknown';
}

export function authorOf({ check, confidence, model, winner, who }) {
  if (check) return `check by ${plural(check.asked, 'member')}`;
  if (confidence?.basis === 'review') return 'review';
  const [shown, name] = who.parts(winner);
  return member(oneWord(shown ?? model), name);
}

// The text of the only member that was asked. No other member has read it, so it has no confidence.
const isUnjudged = ({ answer: { facts } }) => facts.confidence?.basis === 'one_member' && !facts.assurance;

function line(turn, checked) {
  const { answer, members, chosen } = turn;
  const facts = factsOf(answer, checked);
  const { kind, label, sign } = markOf(checked);
  const { bill } = answer;
  const cost = h('span', { class: 'part cost', title: tokensInWords(bill) },
    costInWords(bill.usd, bill.usdKnown, answer.facts?.agents?.map((one) => one.answer?.model)) ?? tokensInWords(bill));
  // Below an unjudged text, a shield would suggest that the text is true.
  const isQuiet = isUnjudged(turn) && ['pending', 'valid', 'verified'].includes(kind);
  const seal = h('span', { class: 'part seal', 'data-mark': kind, hidden: isQuiet }, sign && icon(sign), label);
  if (isUnjudged(turn)) return [h('span', { class: 'part' }, authorOf(facts)), ' ', cost, ' ', seal];
  // Below a proposal, the first answer's level would seem to belong to it.
  const canHaveProposal = isUnrevised(turn) && (!checked || proposalIn(checked));
  return [
    canHaveProposal ? h('span', { class: 'part' }, 'revision') : !hasHeadline(turn, facts) && [
      chosen && h('span', { class: 'part' }, 'The council\'s answer:'), ' ',
      standingOf(facts), ' ', h('span', { class: 'part' }, authorOf(facts)),
    ], ' ',
    members && h('span', { class: 'part members' }, plural(members.length, 'chosen member')), ' ',
    cost, ' ', seal,
  ];
}

const missingAnswers = (report) => withMissing(report).answers.filter(({ usable }) => !usable)
  .map(({ name, abstain }) => h('p', { class: 'hint', 'data-missing': name }, 'No answer from ', namesInProof(report)(name),
    abstain ? [': ', words(abstain.detail || abstain.reason)] : '.'));

/** A button, unless the answer has a call, which must not enter the conversation against the judges. choose(): as for DraftCard. */
export const continueFrom = ({ name, model, text, toolCalls }, choose) => Boolean(choose) && text !== '' && toolCalls.length === 0 &&
  continueButton(name, () => choose({ member: name, model: oneWord(model), text }));

// `isFinal`: the winner of this report is the council's answer. `choice`: {chosen, choose, isHidden}; a check
// has no `choose`, and a revision can hide the council's answer.
function answerCards(report, label, isFinal, { chosen, choose, isHidden }) {
  const who = namesInProof(report);
  const { support, ranking: [best], assurance } = report.aggregate;
  const isCouncils = ({ author }) => isFinal && author === best;
  const isShown = (answer) => (chosen ? chosen.member === answer.name && chosen.text === answer.text : isCouncils(answer));
  const badge = (text) => h('span', { class: 'badge' }, text);
  const standing = ({ author }) => (author === best
    ? withheldBadge(assurance) ?? badge(isFinal && !chosen && !isHidden ? 'shown above' : 'ranked first')
    : support[best].includes(author) && badge('same result'));
  const footer = (answer) => {
    if (isShown(answer)) return chosen && badge('your choice');
    return isCouncils(answer) ? continueButton(answer.name, () => choose(null)) : continueFrom(answer, choose);
  };
  // The judges' remarks then have the overall score, and the cards have the one that ranks.
  const unit = report.roster.readsClaims && report.roster.rule !== 'members_first' ? 'of 20 in the criteria' : 'of 20';
  const card = ({ answer, score }) => h('article', { class: 'other-answer' },
    h('header', {}, who(answer.name), standing(answer),
      score !== null && h('span', { class: 'faint' }, `${microPoints(score, 1)} ${unit}`)),
    h('div', { class: 'other-text', tabindex: '0', role: 'group', 'aria-label': `Answer of ${answer.name}` },
      answer.toolCalls.length > 0 ? h('div', { class: 'markdown raw' }, words(withCalls(answer.text, answer.toolCalls)))
        : markdown(answer.text)),
    h('footer', {}, footer(answer)));
  return [
    h('h3', {}, label), h('div', { class: 'side-by-side' }, rankedAnswers(report).map(card)),
    missingAnswers(report),
  ];
}

function comparison({ report, first }, choice) {
  if (report.review) return missingAnswers(report);
  if (report.isCheck) return answerCards(report, 'The members\' own answers', false, choice);
  // Tabs and a board's rows have the answers, but cannot mark the user's choice.
  const merged = first !== report, hasRows = report.signaturesChecked && !choice.chosen && !choice.isHidden;
  const actionOf = (answer) => continueFrom(answer, choice.choose);
  return [
    hasRows && report.explanation.board && [h('h3', {}, 'Scoreboard'), h('div', { class: 'judged' }, boardView(report, { hasTexts: false }))],
    merged && [mergeNotice(report.merge)?.[0], hasRows && first.explanation.board
      ? [h('h3', {}, 'The first pass'), h('div', { class: 'judged' }, boardView(first, { markdown, actionOf }), decisionFindings(first))]
      : answerCards(first, 'Answers of the first pass', false, choice)],
    !(hasRows && report.explanation.board) && answerCards(report, merged ? 'Merged answers' : 'All answers', true, choice),
  ];
}

/**
 * The accepted answer that a check offers beside the user's text, or null. `report`: of its proof, or missing.
 * use({member, model, text}, label) continues from an answer with another result.
 */
export function bestAnswer(report, use) {
  if (!report) return null;
  const { check: { other_results: others }, accepted } = report.explanation;
  const ranked = rankedAnswers(report).map(({ answer }) => answer);
  const offered = others.length > 0 ? others.map(({ rank }) => ranked[rank - 1]) : ranked.slice(0, 1);
  const answer = offered.find(({ name }) => accepted.includes(name));
  if (!answer) return null;
  const { name, model, text, toolCalls } = answer;
  const onclick = () => use({ member: name, model: oneWord(model), text }, namesInProof(report).text(name));
  return h('div', { class: 'offered' },
    foldedAnswer([others.length > 0 ? 'Read another result, by ' : 'Read the members\' best answer, by ',
      namesInProof(report)(name)], `Answer of ${name}`, text),
    Boolean(use) && others.length > 0 && text !== '' && toolCalls.length === 0 &&
      h('button', { type: 'button', class: 'next-step', onclick }, 'Use this answer'));
}

// Only the proof has the texts of the other answers.
const comparisonOfNode = ({ results, who }) => results?.length > 0 &&
  h('div', { class: 'disagreement' }, h('h3', {}, 'Results, as the node reports them'), resultList(results, who));

function proofInWords(checked, checkAgain) {
  if (!checked) return h('p', {}, 'This browser is verifying the proof…');
  if (checked.state !== 'valid') {
    return h('p', {}, words(checked.reason), ' ',
      checked.again && h('button', { type: 'button', class: 'quiet', onclick: checkAgain }, 'Verify again'));
  }
  const { clusterId, decisions, roster, query } = checked.report;
  const { members, tolerated } = panelsOf(checked.report);
  const { advice } = markOf(checked);
  const pin = ({ target }) => {
    target.closest('details').querySelector('summary').focus();
    trustCouncil(checked.report);
  };
  return [
    h('p', {}, query.local ? `Only the node ${decisions[0].name} has signed and stored this `
      : `This browser has verified that ${decisions.length} of ${roster.n} nodes signed this `,
      'result for this conversation. A signature does not make an answer true.'),
    query.members.length > 1 && h('p', {}, 'Chosen members: ',
      choiceFact(query.members, tolerated, members.map(({ model }) => model))[1]),
    advice && h('p', {}, advice, ' Compare the id with ', h('code', {}, 'decentctl roster show'), ': ',
      h('code', { class: 'id' }, clusterId), ' ',
      h('button', { type: 'button', class: 'quiet', onclick: pin }, 'Trust this council')),
  ];
}

/**
 * Returns {element, show(checked)}. `checked`: from verifyTurn(), or null while it runs. on.verify() checks
 * again, and on.choose() sets the turn's `chosen`.
 */
export function summaryLine(turn, on, signal) {
  const { answer, chosen } = turn;
  let checked = null, compared = null;
  // The event `toggle` comes later than a click, and the line above the answer scrolls to the drawn board.
  const head = h('summary', { onclick: () => draw(true) }), compare = h('div', {}), proof = h('div', { class: 'proof-note' });
  const element = h('details', { class: 'summary', ontoggle: toggled }, head,
    h('div', { class: 'opened' }, compare,
      !answer.firstRound && answer.mergeText && h('p', { class: 'hint' }, words(answer.mergeText),
        answer.keptBy && [' ', h('a', { href: `#/rounds/${answer.keptBy}` }, 'Open the second pass')]),
      h('h3', {}, 'Proof'), proof,
      h('p', { class: 'hint' }, h('a', { href: `#/rounds/${answer.round}` }, 'Open the round'),
        ' for all scores and the exact texts.',
        answer.bill.tokens > 0 && ` The members report ${count(answer.bill.tokens)} tokens; costs are estimates.`)));
  function toggled() {
    draw();
    if (element.open) element.scrollIntoView({ block: 'nearest' });
  }
  function draw(isOpen = element.open) {
    if (!isOpen || !checked || checked.state === 'invalid' || compared === checked || isUnjudged(turn)) return;
    compared = checked;
    fill(compare, checked.report ? comparison(checked, { chosen, choose: on.choose, isHidden: isUnrevised(turn) })
      : comparisonOfNode(factsOf(answer, checked)));
  }
  function show(now) {
    checked = now;
    fill(head, line(turn, checked), icon('down'));
    fill(proof, proofInWords(checked, on.verify));
    draw();
  }
  onTrustChange(() => show(checked), signal);
  show(null);
  return { element, show };
}
