// Derives the ranking, dissent and missing members from the report of a proof.
//
// A page adds `explanation` to this report: the unsigned report of a node or of decentctl (`decent` in API.md), with the
// confidence, the summary, the board and a check's findings. A proof from a file has none.

import { namesInProof } from './names.js';
import { ranksOnly } from './proof/input.js';
import { countModels } from './proof/models.js';
import { isTableRow } from './proof/nonce_marks.js';

/** Whether `explanation` is of this round, and names the signed winner. Only then may a page add it to the report. */
export function isExplanationOf(report, explanation) {
  const hasWinner = report.aggregate && !report.isCheck, winner = hasWinner ? rankedAnswers(report)[0].answer.name : null;
  return explanation?.round_id === report.roundId && explanation.winner === winner && Boolean(explanation.check) === report.isCheck &&
    (!explanation.board || explanation.board.rows[0].agent === winner);
}

const isWinnerFreeText = ({ aggregate, query }) =>
  !aggregate.assurance && query.sampling.responseFormat === '' && !isTableRow(query.nonce);

// Nodes stop waiting for a judge that cannot change the winner. A member without an answer can be
// offline, and a free text, a guard and the level high need each judge.
function isNotNeeded({ aggregate, answers, panels, query, decisions, explanation }, { author, name, usable, abstain }) {
  return Boolean(aggregate) && !usable && !abstain && query.candidates.length === 0 &&
    Boolean(explanation) && explanation.confidence.level !== 'high' &&
    !isWinnerFreeText({ aggregate, query }) &&
    (!panels.answers.members.includes(author) || answers.some((answer) => answer.author === author)) &&
    decisions.every(({ closedSheets }) => ['all_arrived', 'soft_deadline'].includes(closedSheets)) &&
    !aggregate.assurance?.objections.some(({ agent }) => agent === name);
}

/** The same report, with an empty slot for each member that is missing in the agreed sets. */
export function withMissing(report) {
  const complete = (slots, panel, ran) => (!ran
      ? []
      : panel.members.map((author) => slots.find((slot) => slot.author === author) ??
            { author, name: report.roster.nodes[author].name, usable: false, abstain: null }));
  if (report.verdict.outcome === 'cancelled') return report;
  const { answers, sheets } = report.panels;
  return {
    ...report,
    answers: report.query.candidates.length > 0 ? report.answers
                                                : complete(report.answers, answers, true),
    sheets: complete(report.sheets, sheets, report.judged && report.verdict.outcome !== 'too_few_answers')
      .map((sheet) => ({ ...sheet, notNeeded: isNotNeeded(report, sheet) })),
  };
}

/** The facts of levelLine(). REQUIRES: the round is decided, and has an explanation. */
export function standingIn(report) {
  const { answers, sheets } = withMissing(report), missing = (slots) => slots.filter(({ usable }) => !usable).map(({ name }) => name);
  const { confidence, summary, too_long: tooLong } = report.explanation;
  return {
    confidence, summary, answers: report.input.answers.length,
    absent: missing(answers), unscored: missing(sheets), unread: tooLong?.agents, who: namesInProof(report),
  };
}

/** Whether one asked member has answered alone, so that the round has no winner. */
export const isSoloRound = ({ aggregate, panels, query, review }) =>
  Boolean(aggregate) && panels.answers.size === 1 && query.candidates.length === 0 && !query.parent && !review;

export const answerBy = (report, author) =>
  report.answers.find((answer) => answer.author === author);

/** The usable answers, best first: [{answer, rank, score in micro-points or null}]. */
export function rankedAnswers(report) {
  return (report.aggregate?.ranking ?? []).map((author, place) => ({
    answer: answerBy(report, author),
    rank: place + 1,
    score: report.judged ? report.aggregate.shownScores[author] : null
  }));
}

/** A judge's score of an answer from 0 to 20, as levels and calls read it (node/core/points.h). */
export function pointsOfEntry({ roster }, { scores, overall }) {
  const counted = roster.readsClaims ? overall : null;
  return (counted ?? scores.reduce((sum, one) => sum + one, 0) / scores.length) / 1000;
}

export const pointsOf = (report, sheet, author) => pointsOfEntry(report, { scores: sheet.scores[author], overall: sheet.overall[author] });

/** The judges whose highest score is not for the winner's result: [{sheet, prefers: [names]}]. */
export function dissenters(report) {
  if (!report.aggregate) return [];
  const same = report.aggregate.support[report.aggregate.ranking[0]];
  const usable = report.answers.filter((answer) => answer.usable);
  const hasCalls = answerBy(report, report.aggregate.ranking[0]).toolCalls.length > 0;
  const total = (sheet, answer) => pointsOf(report, sheet, answer.author);
  return report.sheets.filter((sheet) => sheet.usable && (hasCalls || !ranksOnly(sheet)))
    .map((sheet) => {
      const best = Math.max(...usable.map((answer) => total(sheet, answer)));
      const prefers = usable.filter((answer) => total(sheet, answer) === best);
      const agrees = prefers.some(({ author }) => same.includes(author));
      return { sheet, prefers: agrees ? [] : prefers.map(({ name }) => name) };
    })
    .filter(({ prefers }) => prefers.length > 0);
}

export const namesOf = (report, authors) => authors.map((author) => answerBy(report, author).name);

/** The usable sheets with names for indices, as reasonsFor() needs them. */
export function judgesOf(report) {
  const dissenting = dissenters(report).map(({ sheet }) => sheet);
  const byName = (values, convert) => Object.fromEntries(Object.entries(values).map(
    ([author, value]) => [answerBy(report, Number(author)).name, convert(value, author)]));
  return report.sheets.filter(({ usable }) => usable).map((sheet) => ({
    name: sheet.name,
    dissents: dissenting.includes(sheet),
    scores: byName(sheet.scores, (_, author) => pointsOf(report, sheet, author)),
    reasons: byName(sheet.reasons, String),
    partial: namesOf(report, sheet.partial),
    declined: namesOf(report, sheet.declined),
  }));
}

/** The values for panelFacts, by the rule of RoundReport (node/questions/report/round_report.cc). */
export function panelsOf({ sheets, roster, query, panels }) {
  const named = sheets.filter(({ usable }) => usable)
    .map(({ scorer }) => scorer.replace(/ [^ ]*$/, ''))
    .filter(Boolean);
  const models = countModels(named);
  return {
    judge_models: models,
    members: query.members.map((name) =>
      ({ name, model: roster.nodes.find((node) => node.name === name).modelFamily })),
    tolerated: { workers: panels.answers.faulty, judges: panels.sheets.faulty },
    local: Boolean(query.local),
    independent_judges: models < named.length ? false : null,
    witnesses: roster.nodes.filter((node) => !node.worker && !node.evaluator).map(({ name }) => name),
  };
}
