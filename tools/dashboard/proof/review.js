// The findings of a review (SPEC.md, "Reviews"; node/core/review.cc), in the form of the API's
// `decent.findings` and `decent.reviewers`.
import { hasDifferentModels } from './models.js';
import { PHASE_ANSWER, PHASE_SHEET } from './roster.js';
import { countIf, minSheets } from './support.js';

const SEVERITIES = ['minor', 'major', 'critical'], LEVELS = ['rejected', 'low', 'medium', 'high'];
const MIN_CONFIRMING_POINTS = 15, MAX_REFUTING_POINTS = 5, MIN_MEMBERS_TO_FOLD = 3;

// Lists of texts. Two groups join only if all their pairs qualify.
function groupsOf(texts, decisive) {
  const judges = texts.map((a) => texts.map((b) =>
    a.scores.filter(({ claim }, j) => claim !== 0 && claim === b.scores[j].claim).length));
  const pairs = texts.flatMap((_, a) => texts.flatMap((other, b) => (a < b && judges[a][b] >= decisive
    ? { a, b, count: judges[a][b], oneAuthor: Number(texts[a].member === other.member) } : [])));
  pairs.sort((x, y) => y.count - x.count || x.oneAuthor - y.oneAuthor);
  const groupOf = texts.map((_, i) => [i]);
  for (const { a, b } of pairs) {
    const first = groupOf[a], second = groupOf[b];
    if (first === second || first.some((x) => second.some((y) => judges[x][y] < decisive))) continue;
    const joined = [...first, ...second].sort((x, y) => x - y);
    for (const i of joined) groupOf[i] = joined;
  }
  return [...new Set(groupOf)].map((group) => group.map((i) => texts[i]));
}

const medianPoints = ({ scores }) =>
  scores.map(({ points }) => points).sort((a, b) => a - b)[(scores.length - 1) >> 1] ?? 0;

function shownText({ file, line, quote, severity, text, member, scores }, decisive) {
  const placed = (value) => (countIf(scores, ({ misplaced }) => misplaced) < decisive && value) || null;
  return {
    file: placed(file), line: placed(line), quote: placed(quote), severity: SEVERITIES[severity], text, member,
    scores: scores.map(({ judge, points, reason }) => ({ judge, points, reason: reason || null })),
  };
}

function findingOf(group, { decisive, asked, independent, few }) {
  const texts = group.map((one) => shownText(one, decisive)).sort((a, b) => medianPoints(b) - medianPoints(a));
  const found = [...new Set(group.map(({ member }) => member))];
  const judgesWith = (holds) => group[0].scores.map(({ judge }) => judge)
      .filter((_, j) => holds(Math.max(...group.map(({ scores }) => scores[j].points))));
  const refuted = judgesWith((points) => points <= MAX_REFUTING_POINTS);
  const confirmed = judgesWith((points) => points >= MIN_CONFIRMING_POINTS).filter((one) => !found.includes(one));
  let level = found.length >= 2 || confirmed.length >= decisive ? 'medium' : 'low';
  if (found.length === asked && independent && refuted.length === 0) level = 'high';
  if (refuted.length >= decisive) level = 'rejected';
  const severity = SEVERITIES[Math.max(...group.map((one) => one.severity))];
  const { file, line, quote } = texts.find((one) => one.line) ?? texts[0];
  return {
    file, line, quote, severity, text: texts[0].text, level,
    unfolded: level === 'low' ? few || severity === 'critical' : level !== 'rejected',
    asked, found_by: found, confirmed_by: confirmed, refuted_by: refuted, texts,
  };
}

function reviewersOf(roster, panels, answers, sheets) {
  return roster.nodes.flatMap(({ index, name }) => {
    const [works, judges] = [PHASE_ANSWER, PHASE_SHEET].map((phase) => panels[phase].members.includes(index));
    const answer = answers.find((one) => one.name === name);
    const judged = sheets.some((one) => one.name === name && !one.entries.some(({ partial }) => partial));
    return works || judges ? {
      name, model: answer?.model || null, answered: Boolean(answer), judged,
      missing: (works && !answer) || (judges && !judged),
      findings: answer?.findings.length ?? 0, cut_findings: answer?.cutFindings ?? 0,
    } : [];
  });
}

/** {findings, reviewers} of a BundleChecker (verify.js), also if its round has failed. */
export function reviewOf(round) {
  const { roster, panels } = round;
  const usable = (slots, kind) => slots.filter(({ value }) => value[kind])
      .map(({ author, value }) => ({ name: roster.nodes[author].name, findings: [], ...value[kind] }));
  const answers = usable(round.answers, 'answer');
  const sheets = usable(round.sheets, 'sheet').filter(({ entries }) =>
    entries.every(({ findings = [] }, i) => findings.length === answers[i].findings.length));
  const texts = answers.flatMap(({ name, findings }, i) => findings.map((one, k) => ({
    ...one, member: name, scores: sheets.map((sheet) => ({ judge: sheet.name, ...sheet.entries[i].findings[k] })),
  })));
  const reviewers = reviewersOf(roster, panels, answers, sheets);
  const council = {
    decisive: Math.min(minSheets(roster), panels[PHASE_SHEET].size), asked: panels[PHASE_ANSWER].size,
    independent: hasDifferentModels(answers),
    few: Math.min(answers.length, countIf(reviewers, ({ judged }) => judged)) < MIN_MEMBERS_TO_FOLD,
  };
  const findings = groupsOf(texts, council.decisive).map((group) => findingOf(group, council));
  findings.sort((a, b) => LEVELS.indexOf(b.level) - LEVELS.indexOf(a.level) ||
    SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity));
  return { findings, reviewers };
}
