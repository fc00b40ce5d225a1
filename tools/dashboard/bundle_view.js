// Shows all data of a proof, for the page of a round and for a bundle from a file.

import { append, causeList, fill, h, notice, section, words } from './dom.js';
import { firstAnswer, otherAnswers, wholeText } from './answers.js';
import { causesOf } from './causes.js';
import {
  explainingFacts, firstPlace, notNeededInWords, panelFacts, withheldBadge, withheldNotice,
  withoutJudges,
} from './explanation.js';
import { bytes as size, contestedInWords, plural, tieInWords } from './format.js';
import { certificate } from './certificate.js';
import { findingsOf } from './check_findings.js';
import { checkView } from './check_view.js';
import { confidenceWarning, levelBadge, objectionCount, summaryView } from './confidence_view.js';
import { disagreementList } from './disagreement.js';
import { findingsView } from './findings.js';
import { heatMap } from './heat_map.js';
import { mergeNotice } from './merge_notice.js';
import { namesInProof } from './names.js';
import { ranksOnly } from './proof/input.js';
import { questionSection } from './question.js';
import { reasonsSection } from './reasons.js';
import { dissenters, judgesOf, namesOf, panelsOf, rankedAnswers, withMissing } from './report.js';
import { rulesTable } from './rules_table.js';
import { bundleProof, verifyPanel } from './verify_panel.js';

/** `after`: titles of the sections that follow on the page. `markdown`: as for firstAnswer. */
export function bundleView(bytes, read, { after = [], markdown = null } = {}) {
  const report = withMissing(read);
  const state = h('div', {});
  unverified(state);
  const judges = judgesOf(report);
  const scored = report.aggregate && report.judged && !report.review;
  const results = !report.review && !report.check && disagreementList(report);
  const others = !report.review && otherAnswers(report);
  const findings = report.review && report.verdict.answerCount > 0 &&
    section('Findings', findingsView(report.review, namesInProof(report)));
  const check = report.check && section('Check', checkView(findingsOf(report), namesInProof(report)),
    h('article', { class: 'answer given' }, h('header', {}, h('h3', {}, 'The checked text')),
      wholeText({ text: report.query.parent.winner }, markdown),
      h('p', { class: 'hint' }, 'The asker has given this text. The proof does not show who wrote it.')));
  // The next section has the other results, with more reasons.
  const judged = summaryView(report.summary && { ...report.summary, other_results: [] }, namesInProof(report));
  const first = check || findings || report.aggregate && section('Answer', mergeNotice(report.merge),
    withheldNotice(report.aggregate.assurance) ?? confidenceWarning(report), objectionCount(report.summary, judged),
    firstAnswer(report, markdown), judged);
  const parts = [
    results && section('Disagreement', results),
    questionSection(report.query),
    section('Result', !first && mergeNotice(report.merge), state, summary(report, judges),
      unrecordedPolicy(report)),
    others && section(first && !check ? 'Other answers' : 'Answers', others),
    scored ? section('Scores', heatMap(report)) : null,
    scored ? reasonsSection(judges, namesOf(report, report.aggregate.ranking), namesInProof(report)) : null,
    scored && !check ? section('Other aggregation rules', otherRules(report)) : null,
    section('Certificate', certificate(report)),
    section('Verify',
      verifyPanel(bundleProof(bytes, report), {
        start: () => unverified(state),
        passed: (done) => verified(state, done),
        failed: () => notVerified(state)
      }),
      download(bytes, report)),
  ].filter(Boolean);
  return [first, partsList(parts, after), parts];
}

// Buttons instead of links, because the fragment of the address selects the page.
function partsList(parts, after) {
  const titles = [...parts.map((part) => part.querySelector('h2').textContent), ...after];
  const go = (title) => {
    const heading = [...document.querySelectorAll('main h2')]
      .find(({ textContent }) => textContent === title);
    if (!heading) return;
    heading.tabIndex = -1;
    heading.focus();
    heading.scrollIntoView();
  };
  return h('nav', { class: 'parts', 'aria-label': 'Sections of this page' }, titles.map((title) =>
    h('button', { type: 'button', class: 'quiet', onclick: () => go(title) }, title)));
}

function unverified(state) {
  fill(state,
    h('p', { class: 'hint' }, 'These data come from the proof. To verify its signatures, use the ',
      'button in the section “Verify”.'));
}

function verified(state, report) {
  fill(state,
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
    'own requirements and prose arguments, and nodes of release 0.1 deliver all calls.');
}

function summary(report, judges) {
  const { answers, sheets } = report;
  const who = namesInProof(report);
  const sheetCount = sheets.length - missing(sheets).length;
  const parts = [];
  if (report.aggregate && report.review) {
    parts.push(['Outcome', `A review with ${plural(report.review.findings.length, 'finding')}`]);
  } else if (report.aggregate && report.check) {
    parts.push(['Outcome', report.check.headline]);
  } else if (report.aggregate) {
    const best = rankedAnswers(report)[0];
    const { assurance, support } = report.aggregate;
    const { level, text } = report.confidence;
    if (level) parts.push(['Confidence', [levelBadge(level), ' ', text]]);
    parts.push(
      [
        report.query.parent ? 'Ranked first' : firstPlace(assurance),
        [
          who(best.answer.name),
          !report.judged ? withoutJudges() : [
            ` with ${(best.score / 1e6).toFixed(2)} of 20 (rule ${
              report.aggregate.rule.replaceAll('_', ' ')})`,
            report.aggregate.tie > 0 ? `: ${tieInWords(report.aggregate.tie)}` : null],
          withheldBadge(assurance)
        ]
      ],
      ...explainingFacts({
        support: namesOf(report, support[best.answer.author]),
        answers: report.verdict.answerCount, assurance, judges,
        unread: report.unread, isMinimum: !report.unread && report.uncompared.length > 0,
      }, who));
    if (report.judged) parts.push(
      [
        'Could faulty judges have decided this?',
        contestedInWords(report.aggregate.contested, sheetCount, report.panels.sheets.faulty)
      ],
      ['Dissent', dissent(report, sheetCount, who)]);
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
  const objectors = report.confidence.objections.map(({ agent }) => [who.judge(agent), ' objects. ']);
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

// With more judges, the computation takes seconds and needs a click.
const MAX_JUDGES_WITHOUT_CLICK = 16;

function otherRules(report) {
  const box = h('div', {});
  if (report.panels.sheets.size <= MAX_JUDGES_WITHOUT_CLICK) {
    computeRules(box, report);
    return box;
  }
  const compute = () => {
    box.tabIndex = -1;
    box.focus();  // because the button disappears
    computeRules(box, report);
  };
  return append(box, [
    h('p', { class: 'hint' }, 'The comparison with other rules takes a few seconds, because ',
      `the council has ${plural(report.panels.sheets.size, 'judge')}.`),
    h('p', {}, h('button', { type: 'button', onclick: compute }, 'Compare the rules'))
  ]);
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
