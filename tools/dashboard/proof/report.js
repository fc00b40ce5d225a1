// The data of a verified bundle as numbers, texts and lists. Digests are hex. Aggregated scores are
// in micro-points of the mean criterion (20 points = 20,000,000), the judges' scores in
// milli-points.
//
// Nodes are indices in the roster. `scores`, `shownScores` and `sheetDistance` have the author's
// index as key, and `ranking` lists authors, best first. `declined` of a sheet lists the authors
// whose answers the judge's server refused (scores of 0). `partial` lists the authors whose answers
// it scored without reading everything. `reasons`, `claims`, `overall`, `losses` and `support` (the
// authors of the same result) also have the author's index as key. `aggregate` and `input` are null
// unless the round is decided. `parent` of a sheet is its entry for the checked text or the first winner.
//
// The confidence, the scoreboard and a check's outcome are not signed, so only a node's report has them.
import { aggregate } from './aggregate.js';
import { assuranceOf, heldForExhausted } from './assurance.js';
import { fromHex, toHex } from './bytes.js';
import { isCheckQuery } from './check_words.js';
import { reviewOf } from './review.js';
import { PHASE_ANSWER, PHASE_SHEET, RULES, authorName, readsClaims } from './roster.js';
import { DECIDED, OUTCOMES, isZero } from './verdict.js';

const byAuthor = (items, values) =>
  Object.fromEntries(items.map(({ author }, i) => [author, values[i]]));

function rosterOf({ roster, clusterId }) {
  return {
    clusterId, epoch: roster.epoch, n: roster.n, f: roster.f, quorum: roster.quorum,
    rule: RULES[roster.rule], criteria: roster.criteria, deadlines: roster.deadlines,
    dropSameOwner: roster.dropSameOwner, dropSameFamily: roster.dropSameFamily,
    version3: roster.version3, version4: roster.version4, version6: roster.version6,
    version7: roster.version7, version8: roster.version8,
    readsClaims: readsClaims(roster), minCallScore: roster.minCallScore,
    majority: roster.majority, faultyMembers: roster.faultyMembers, faultyInRole: roster.faultyInRole,
    nodes: roster.nodes.map(({ index, name, key, worker, evaluator, owner, modelFamily }) => (
      { index, name, key: toHex(key), worker, evaluator, owner, modelFamily })),
  };
}

function queryOf({ query }) {
  return { ...query, clientKey: toHex(query.clientKey), nonce: toHex(query.nonce) };
}

function answerOf({ roster }, { author, digest, value: { answer, abstain } }) {
  return {
    author, name: authorName(roster, author), digest: toHex(digest), usable: Boolean(answer),
    text: answer?.text ?? null, model: answer?.model ?? null,
    finishReason: answer?.finishReason ?? null, usage: answer?.usage ?? {},
    toolCalls: answer?.toolCalls ?? [],
    abstain: abstain ?? null,
  };
}

function sheetOf(checked, { author, digest, value: { sheet, abstain } }) {
  const { roster, input, aggregate: result } = checked;
  const row = input.sheets.findIndex((one) => one.author === author);
  return {
    author, name: roster.nodes[author].name, digest: toHex(digest), usable: Boolean(sheet),
    scores: sheet ? Object.fromEntries(sheet.entries.map((e) => [e.author, e.scores])) : {},
    declined: sheet ? sheet.entries.filter((e) => e.declined).map((e) => e.author) : [],
    partial: sheet ? sheet.entries.filter((e) => e.partial).map((e) => e.author) : [],
    reasons: Object.fromEntries(
        (sheet?.entries ?? []).filter((e) => e.reason !== '').map((e) => [e.author, e.reason])),
    claims: Object.fromEntries(
        (sheet?.entries ?? []).filter((e) => e.claim !== '').map((e) => [e.author, e.claim])),
    overall: Object.fromEntries(
        (sheet?.entries ?? []).filter((e) => e.overall !== null).map((e) => [e.author, e.overall])),
    parent: sheet?.parentWinner ?? null,
    scorer: sheet?.scorer ?? null, usage: sheet?.usage ?? {}, abstain: abstain ?? null,
    distance: result && row >= 0 ? result.sheetDistance[row] : null,
  };
}

function decisionOf({ roster }, { author, value: { closedAnswers, closedSheets } }) {
  return { author, name: roster.nodes[author].name, closedAnswers, closedSheets };
}

function verdictOf({ verdict, input }) {
  const winner = input.answers.find(({ digest }) => toHex(digest) === toHex(verdict.winner));
  return {
    ...verdict, outcome: OUTCOMES[verdict.outcome], rule: RULES[verdict.rule],
    answers: toHex(verdict.answers), sheets: toHex(verdict.sheets),
    winner: isZero(verdict.winner) ? null : toHex(verdict.winner),
    winnerAuthor: winner ? winner.author : null,
    result: isZero(verdict.result) ? null : toHex(verdict.result),
  };
}

// The winner and those answers of its support of which each pair has the same result, ascending.
function agreeingWithWinner({ ranking: [winner, ...others], support }) {
  const areSame = (a, b) => support[a].includes(b) || support[b].includes(a), agreeing = [winner];
  const order = others.filter((one) => support[winner].includes(one)).sort((a, b) => support[b].length - support[a].length);
  for (const next of order) if (agreeing.every((one) => areSame(one, next))) agreeing.push(next);
  return agreeing.sort((a, b) => a - b);
}

function aggregateOf(roster, rule, input, result) {
  const authorsAt = (positions) => positions.map((position) => input.answers[position].author);
  return {
    rule: RULES[rule],
    ranking: authorsAt(result.ranking),
    shownScores: byAuthor(input.answers, result.shownScores),
    tie: result.tie,
    contested: result.contested,
    losses: byAuthor(input.answers, result.losses),
    support: byAuthor(input.answers, result.support.with(result.ranking[0], agreeingWithWinner(result)).map(authorsAt)),
    assurance: assuranceOf(roster, input, result.ranking[0]),
    sheetDistance: byAuthor(input.sheets, result.sheetDistance),
    digest: toHex(result.digest),
  };
}

function deliveredAggregate({ roster, verdict, input, aggregate, sheets }) {
  const described = aggregateOf(roster, verdict.rule, input, aggregate);
  const exhausted = sheets.filter(({ value }) => value.abstain?.reason === 'over its budget')
    .map(({ author }) => roster.nodes[author].name);
  return { ...described, assurance: heldForExhausted(described.assurance, exhausted) };
}

// The text that a client receives. Without judges, a text beside calls needs an honest author.
function deliveredText({ roster, query, input, answers, reply, aggregate: { ranking: [best], support } }) {
  if (isCheckQuery(query)) return query.parent.winner;  // whatever the signed reply says
  if (reply) return reply.text;
  const usable = answers.map(({ value }) => value.answer).filter(Boolean);
  const { text, toolCalls } = usable[best];
  if (input.sheets.length > 0 || toolCalls.length === 0) return text;
  const authors = support[best].filter((other) => usable[other].text === text);
  return authors.length > roster.faultyMembers ? text : '';
}

// REQUIRES: `checker` (verify.js) has run.
export function makeReport(checked) {
  const { roster, verdict, input, panels } = checked;
  const isDecided = verdict.outcome === DECIDED;
  const panel = ({ members, size, faulty, minimum, gate }) => (
    { members, size, faulty, minimum, gate });
  return {
    clusterId: checked.clusterId,
    authenticated: checked.authenticated,
    signaturesChecked: checked.signaturesChecked,
    roundId: toHex(checked.roundId),
    roster: rosterOf(checked),
    panels: { answers: panel(panels[PHASE_ANSWER]), sheets: panel(panels[PHASE_SHEET]) },
    query: queryOf(checked),
    answers: checked.answers.map((slot) => answerOf(checked, slot)),
    sheets: checked.sheets.map((slot) => sheetOf(checked, slot)),
    decisions: checked.decisions.map((decision) => decisionOf(checked, decision)),
    verdict: verdictOf(checked),
    judged: !isDecided || verdict.sheetCount > 0,  // false: equal answers decided
    deliveredText: isDecided ? deliveredText(checked) : null,
    ...(checked.query.review && { review: reviewOf(checked) }),
    isCheck: isCheckQuery(checked.query),
    criteria: roster.criteria,
    aggregate: isDecided ? deliveredAggregate(checked) : null,
    input: isDecided ? {
      ...input, sheetsDigest: toHex(input.sheetsDigest), roundId: toHex(input.roundId),
      answers: input.answers.map((answer) => ({ ...answer, digest: toHex(answer.digest) })),
    } : null,
    checks: checked.checks,
  };
}

// The result of each rule for the same score sheets: the report's `aggregate` with `winner` (an
// author), ordered by the rule's number. Empty if the round is not decided. Calls
// onProgress({done, total}) before each rule, and lets the page process events in between.
export async function compareRules({ roster, input }, onProgress = () => {}) {
  if (input === null) return [];
  const exact = {
    ...input, sheetsDigest: fromHex(input.sheetsDigest), roundId: fromHex(input.roundId),
    answers: input.answers.map((answer) => ({ ...answer, digest: fromHex(answer.digest) })),
  };
  const compared = [];
  // Sheets of older rosters lack the claims that members_first needs.
  const total = RULES.indexOf(roster.version4 ? 'members_first' : 'guarded_duels');
  for (let rule = 1; rule <= total; ++rule) {
    onProgress({ done: rule - 1, total });
    await new Promise((resolve) => { setTimeout(resolve); });
    const made = aggregateOf(roster, rule, exact, await aggregate(roster, rule, exact));
    compared.push({ ...made, winner: made.ranking[0] });
  }
  return compared;
}
