// Shows all data of a proof, for the page of a round and for a bundle from a file.

import { append, causeList, fill, fold, h, notice, section, words } from './dom.js';
import { firstAnswer, otherAnswers, wholeText } from './answers.js';
import { boardView, decisionFindings } from './scoreboard_view.js';
import { causesOf } from './causes.js';
import {
  explainingFacts, firstPlace, notNeededInWords, panelFacts, withheldBadge, withheldNotice,
  withoutJudges,
} from './explanation.js';
import { bytes as size, contestedInWords, microPoints, plural, tieInWords } from './format.js';
import { certificate } from './certificate.js';
import { checkView } from './check_view.js';
import { confidenceWarning, levelBadge, levelLine, objectionCount, summaryView } from './confidence_view.js';
import { findingsView } from './findings.js';
import { mergeNotice } from './merge_notice.js';
import { namesInProof } from './names.js';
import { ranksOnly } from './proof/input.js';
import { verifyBundle } from './proof/verify.js';
import { questionSection } from './question.js';
import { dissenters, isSoloRound, judgesOf, namesOf, panelsOf, rankedAnswers, standingIn, withMissing } from './report.js';
import { rulesTable } from './rules_table.js';
import { notComputed, scoreTable } from './signed_scores.js';
import { ONE_SIGNER, bundleProof, verifyPanel } from './verify_panel.js';

/** `read` can have an explanation (report.js). `markdown`: as for firstAnswer. `actions`: elements below the answer. */
export function bundleView(bytes, read, { markdown = null, actions = null } = {}) {
  const report = withMissing(read), who = namesInProof(report), judges = judgesOf(report);
  const state = h('div', {});
  unverified(state);
  const others = !report.review && otherAnswers(report, judges, markdown);
  const findings = report.review && report.verdict.answerCount > 0 && section('Findings', findingsView(report.review, who));
  const check = report.isCheck && section('Check', report.explanation ? checkView(report.explanation.check, who) : unexplainedCheck(bytes, report),
    h('article', { class: 'answer given' }, h('header', {}, h('h3', {}, 'The checked text')),
      wholeText({ text: report.query.parent.winner }, markdown),
      h('p', { class: 'hint' }, 'The asker has given this text. The proof does not show who wrote it.')));
  const first = check || findings || report.aggregate && decision(bytes, report, firstAnswer(report, judges, markdown), markdown);
  const verification = verifyPanel(bundleProof(bytes, report), {
    start: () => unverified(state),
    passed: (done) => verified(state, done),
    failed: () => notVerified(state)
  });
  return [
    questionSection(report.query), first, actions,
    others && section(first && !check ? 'Other answers' : 'Answers', others),
    h('div', { class: 'two-columns' },
      section('Result', !first && mergeNotice(report.merge), state, unsignedParts(report), summary(report, judges), unrecordedPolicy(report)),
      section('Verify', verification, download(bytes, report))),
    report.aggregate && report.judged && !report.review && !check && otherRules(report),
    fold('Certificate', certificate(report)),
  ];
}

// An element that gets content() after the signatures are checked. A browser that cannot check them gets `unchecked`.
function afterVerification(bytes, content, unchecked) {
  const element = h('div', {}, h('p', { class: 'hint' }, 'Checking the signatures…'));
  verifyBundle(bytes, { acceptsLocal: true }).then(() => fill(element, content())).catch((error) => {
    if (error.check === undefined) console.error(error);
    fill(element,
      error.check !== 'browser' && notice('error', h('p', { role: 'alert' }, h('strong', {}, 'Do not trust this answer. '), words(error.message))),
      unchecked);
  });
  return element;
}

function boardWithFindings(report, markdown) {
  // The answers have all reasons.
  const { explanation } = report, others = explanation.summary.other_results.map((one) => ({ ...one, remark: null }));
  const shown = { ...report, explanation: { ...explanation, summary: { ...explanation.summary, remark: null, other_results: others } } };
  return h('div', { class: 'judged decision' },
    h('p', { class: 'standing' }, levelLine(standingIn(report))), boardView(shown, { markdown }), decisionFindings(shown));
}

const verifiedScores = (bytes, report) => report.judged && afterVerification(bytes, () => scoreTable(report), null);

const unexplainedCheck = (bytes, report) => report.aggregate && [notComputed(report), verifiedScores(bytes, report)];

function unexplainedDecision(bytes, report, answer) {
  const scores = verifiedScores(bytes, report);
  return [
    mergeNotice(report.merge), withheldNotice(report.aggregate.assurance), notComputed(report),
    section('Answer', answer), scores && section('Scores', scores),
  ];
}

// The warnings, and then the first answer beside the board.
function decision(bytes, report, answer, markdown) {
  const { explanation } = report;
  if (!explanation) return unexplainedDecision(bytes, report, answer);
  const { board, confidence, summary: found, too_long: tooLong } = explanation, findings = summaryView(found, namesInProof(report));
  const judged = board ? afterVerification(bytes, () => boardWithFindings(report, markdown), findings) : h('div', {}, findings);
  const warnings = [mergeNotice(report.merge), withheldNotice(report.aggregate.assurance) ??
    confidenceWarning(explanation, objectionCount(found, judged, confidence.judged)),
  tooLong && notice('warn', h('p', { 'data-warning': 'answer_too_long' }, words(tooLong.message)))];
  if (!board) return section('Answer', warnings, answer, judged);
  return [warnings, h('div', { class: 'two-columns outcome' }, section('Answer', answer), section('Why it won', judged))];
}

const unsignedParts = ({ explanation, aggregate, review, isCheck }) => explanation && aggregate && !review &&
  h('p', { class: 'hint', 'data-unsigned': true },
    isCheck ? 'The outcome and the findings are not signed, and this browser does not verify them.'
      : 'The confidence and the scoreboard are not signed, and this browser does not verify them.');

function unverified(state) {
  fill(state,
    h('p', { class: 'hint' }, 'The answers and the scores come from the proof. To verify it against a council that you trust, use the ',
      'button in the section “Verify”.'));
}

function verified(state, report) {
  fill(state, report.query.local ? notice('warn', h('p', {}, ONE_SIGNER)) :
    notice(report.authenticated ? 'ok' : 'warn',
      h('p', {},
        report.authenticated
          ? '✓ Verified in this browser, with a council that you trust. Signatures do not make an answer true.'
          : '✓ The proof is valid, but not authenticated: you have not trusted its council.')));
}

function notVerified(state) {
  fill(state,
    notice('error',
      h('p', {}, 'Not verified. The section “Verify” shows the reason.')));
}

const OUTCOME = {
  too_few_answers: 'The council agreed that the round failed: too few answers.',
  too_few_sheets: 'The council agreed that the round failed: too few score sheets.',
  cancelled: 'The asker has cancelled the round.',
};

const missing = (slots) => slots.filter(({ usable }) => !usable);

function unrecordedPolicy({ roster, aggregate }) {
  if (roster.version3 || !aggregate?.assurance) return null;
  return h('p', { class: 'hint' }, 'The roster is older than version 3, so the proof does not ',
    'show whether the judges read everything, or what the client received. A node can have its ',
    'own requirements and prose arguments, or deliver all calls.');
}

function summary(report, judges) {
  const { answers, sheets, explanation } = report;
  const who = namesInProof(report);
  const sheetCount = sheets.length - missing(sheets).length;
  const parts = [];
  if (report.aggregate && report.review) {
    parts.push(['Outcome', `A review with ${plural(report.review.findings.length, 'finding')}`]);
  } else if (report.aggregate && report.isCheck) {
    parts.push(['Outcome', explanation?.check.headline ?? 'not computed']);
  } else if (report.aggregate) {
    const best = rankedAnswers(report)[0];
    const { assurance, support } = report.aggregate;
    const { level, text } = explanation?.confidence ?? {}, byText = Boolean(explanation?.only_texts_compared);
    if (level && !explanation.board) parts.push(['Confidence', [levelBadge(level), ' ', text]]);
    const isRanked = !explanation?.board && !isSoloRound(report);
    if (isRanked) parts.push(
      [
        report.query.parent ? 'Ranked first' : firstPlace(assurance),
        [
          who(best.answer.name),
          !report.judged ? withoutJudges() : [
            ` with ${microPoints(best.score)} of 20 (rule ${
              report.aggregate.rule.replaceAll('_', ' ')})`,
            report.aggregate.tie > 0 ? `: ${tieInWords(report.aggregate.tie)}` : null],
          withheldBadge(assurance)
        ]
      ]);
    parts.push(
      ...explainingFacts({
        support: isRanked && namesOf(report, support[best.answer.author]),
        answers: report.verdict.answerCount, assurance, judges,
        unread: byText, isMinimum: !byText && explanation?.uncompared.length !== 0,
      }, who));
    if (report.judged && !isSoloRound(report)) parts.push(
      [
        'Could faulty judges have decided this?',
        contestedInWords(report.aggregate.contested, sheetCount, report.panels.sheets.faulty)
      ]);
    // Without the objections, "None" would read as an approval.
    if (report.judged && !isSoloRound(report) && explanation) parts.push(['Dissent', dissent(report, sheetCount, who)]);
  } else {
    parts.push(['Outcome', OUTCOME[report.verdict.outcome] ?? String(report.verdict.outcome)]);
  }
  parts.push(['Answers', taking(report, answers, 'models', who)],
    ['Score sheets', sheets.length === 0 ? 'not requested' : taking(report, sheets, 'judges', who.judge)],
    ...panelFacts(panelsOf(report)));
  return h('dl', { class: 'facts' },
    parts.map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]));
}

function taking({ roster }, slots, noun, who) {
  const spare = slots.filter(({ notNeeded }) => notNeeded);
  const failed = slots.map((slot) => (slot.notNeeded ? { ...slot, usable: true } : slot));
  return [`${slots.length - missing(slots).length} of ${slots.length}`,
    notNeededInWords(spare.map(({ name }) => who(name))),
    causeList(causesOf(failed, noun, roster.nodes.map(({ name }) => name)))];
}

function dissent(report, sheets, who) {
  const found = dissenters(report);
  const objectors = report.explanation.confidence.objections.map(({ agent }) => [who.judge(agent), ' objects. ']);
  if (found.length === 0 && objectors.length > 0) return objectors;
  if (found.length === 0 && report.sheets.some(ranksOnly)) return 'None. A judge that only ranks does not dissent.';
  if (found.length === 0) return 'None: all judges gave the first result their highest score.';
  return [
    objectors, `${found.length} of ${plural(sheets, 'judge')} gave another answer a higher score: `,
    found.map(({ sheet, prefers }, i) =>
      [i > 0 ? '; ' : '', who.judge(sheet.name), ' prefers ', who.all(prefers)]),
    '.'
  ];
}

// With many judges, the computation takes seconds.
function otherRules(report) {
  const box = h('div', {}), element = fold('Other aggregation rules', box);
  element.addEventListener('toggle', () => computeRules(box, report), { once: true });
  return element;
}

async function computeRules(box, report) {
  const stage = h('p', { class: 'hint', role: 'status' }, 'Computing…');
  fill(box, stage);
  try {
    const table = await rulesTable(report, ({ done, total }) => {
      stage.textContent = `Computing: ${done} of ${plural(total, 'rule')}…`;
    });
    fill(box, table);
  } catch (error) {
    console.error(error);
    fill(box,
      notice('error', h('p', {}, 'The computation failed: ', words(error.message))));
  }
}

function download(bytes, report) {
  const save = () => {
    const url = URL.createObjectURL(new Blob([bytes], { type: 'application/octet-stream' }));
    const link = h('a', { href: url, download: `${report.roundId}.bundle` });
    link.click();
    setTimeout(() => URL.revokeObjectURL(url), 60_000);
  };
  return append(h('p', { class: 'row' }), [
    h('button', { type: 'button', onclick: save }, `Download the proof (${size(bytes.length)})`)
  ]);
}
