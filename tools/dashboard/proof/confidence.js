// How far an answer can be trusted (SPEC.md, section 8; node/core/confidence.cc and
// node/proof/reported_confidence.cc). Rounds are the BundleCheckers of verify.js.
import { canonicalValue } from './canonical_arguments.js';
import { isCheckQuery } from './check_words.js';
import { ranksOnly } from './input.js';
import { prefixOf } from './merge.js';
import { PHASE_ANSWER, PHASE_SHEET, readsClaims } from './roster.js';
import { FIRST_WINNER_STAYS } from './second_pass.js';
import { compareFields, jsonWithin } from './shared_fields.js';
import { countIf, enoughJudges, minRivals, minShared, minSheets } from './support.js';
import { judgesSkipping, skippedAnswers } from './too_long.js';

export const GOOD_POINTS = 15;
const MIN_DIFFERENT_MODELS = 3, BARE_RESULT_BYTES = 64, MAX_RESULT_BYTES = 128, CLEAR_MILLI_POINTS = 3000;

const QUANTISATION = /[-_.@](?:(?:i?q|b?f|fp|int)\d+|\d+bit|gguf|awq|gptq|mlx)(?:[-_.@][^]*)?$/;
const SIZE = /[-:_]([\d.]+[mbt]|(?:e|[\d.]+x)[\d.]+b)(?:[-_]|$)/;

/** Names that can stand for the same weights count once. */
export function countModels(names) {
  const sizes = new Map();
  for (const written of names) {
    const lower = written.split('/').at(-1).replace(/[A-Z]/g, (letter) => letter.toLowerCase());
    const [, untagged, tag = ''] = /^([^]*?)(:[^:]*)?$/.exec(lower), name = untagged.replace(QUANTISATION, '');
    sizes.set(name, [...sizes.get(name) ?? [], ...SIZE.exec(tag)?.slice(1) ?? []]);
  }
  return [...sizes.values()].reduce((sum, named) => sum + Math.max(1, new Set(named).size), 0);
}

const agree = ({ agreeing, asked }) => `${agreeing} of ${asked} members agree`;

// For each basis, its level and its sentence.
const BASES = {
  judges_reject: ['rejected', () => 'The judges reject this answer.'],
  few_approvals: ['low', () => 'Unsure: too few judges approve this answer.'],
  disagreement: ['low', (counts) => (counts.agreeing === 1 ?
    'Unsure: no other member gives this result.' :
    `Unsure: ${agree(counts)}, and at least as many give another result.`)],
  weak_scores: ['low', () => 'Unsure: too few judges find this answer good.'],
  overturned: ['low', ({ asked }, answers) =>
    `Unsure: after reading each other, ${answers} of ${asked} members give another result.`],
  unchecked: ['low', () => 'Not checked: too few judges can read. See \'decentctl models\' for better ones.'],
  plurality: ['medium', (counts) => `${agree(counts)} on the result.`],
  few_models: ['medium', (counts) => `${agree(counts)}, but they have too few different models.`],
  objection: ['medium', (counts) => `${agree(counts)}, but a judge objects.`],
  differing_field: ['medium', (counts) => `${agree(counts)}, but several of them share another value in a field.`],
  good_scores: ['medium', (_, answers) => `The ${
    answers === 1 ? 'only answer' : `judges' favourite of ${answers}`}. There is no result to compare.`],
  merged: ['medium', () => 'The members read each other\'s answers, and merged them.'],
  agreement: ['high', (counts) => `${agree(counts)} on the result.`],
  one_member: [null, () => 'Only one member was asked.'],
  judgement: [null, () => 'The council only scored the given answers.'],
  review: [null, () => 'Each finding of a review has its own level.'],
  check: [null, () => 'A check has an outcome instead of a level.'],
  no_answer: [null, () => 'The round has no answer.'],
  first_round: [null, () => 'The first round\'s answer stays, and its proof has the level.'],
};

const NO_FACTS = { objection: null, after_merge: null, objections: [], result: null, judged: 0, judges: 0, fields: [] };

function reported(basis, facts, answers = 0) {
  const [level, sentence] = BASES[basis];
  return { ...NO_FACTS, ...facts, level, basis, text: sentence(facts, answers) };
}

const withoutWinner = ({ panels }, basis) =>
  reported(basis, { agreeing: 0, asked: panels[PHASE_ANSWER].size });

export const answersOf = (round) => round.answers.map(({ value }) => value.answer).filter(Boolean);
const bytesOf = (text) => new TextEncoder().encode(text);

// The score of an entry, in units of so many milli-points.
function meanOf(roster, { overall, scores }, unit) {
  const counted = readsClaims(roster) && overall !== null ? [overall] : scores;
  return counted.reduce((sum, one) => sum + one, 0) / (unit * counted.length);
}

export const scoreIn = ({ roster }, judge, entry) =>
  ({ agent: roster.nodes[judge].name, score: meanOf(roster, entry, 1000), reason: entry.reason || null });

const readersOf = ({ input }) => input.sheets.filter((sheet) => !sheet.ranksOnly);
export const decisiveJudges = ({ roster, panels }) => Math.min(minSheets(roster), Math.max(panels[PHASE_SHEET].size, 1));

/** Judges that only rank leave too few that read. Different texts can then have one result. */
export const lacksReaders = (round) =>
  readersOf(round).length < Math.min(round.input.sheets.length, decisiveJudges(round));

// Each score of a call counts.
const assessorsOf = (round, position) => (round.input.answers[position].calls.length > 0 ? round.input.sheets : readersOf(round));
export const scoresOf = (round, position) =>
  assessorsOf(round, position).map(({ author, entries }) => scoreIn(round, author, entries[position]));

/** The same without the judges that skip the answer because of its length. */
export function scoresOfReaders(round, position) {
  const skipping = judgesSkipping(round, position);
  return scoresOf(round, position).filter(({ agent }) => !skipping.includes(agent));
}

/** The number of judges that accept the answer, but clearly prefer another one. They do not back it. */
export const reluctantJudges = (round, position) => countIf(assessorsOf(round, position), ({ entries }) => {
  const milli = entries.map((entry) => Math.floor(meanOf(round.roster, entry, 1)));
  return milli[position] >= 1000 * round.roster.minCallScore && Math.max(...milli) > milli[position] + CLEAR_MILLI_POINTS;
});

export function comparedFields(round, position) {
  const hasFormat = Boolean(round.query.sampling.responseFormat);
  const jsonOf = (text) => (hasFormat && canonicalValue(text) !== null ? text : jsonWithin(text) ?? '');
  const texts = answersOf(round).map(({ text, toolCalls }) => (toolCalls.length === 0 ? jsonOf(text) : ''));
  return compareFields(texts.filter((text, i) => text && i !== position), texts[position], minRivals(round), hasFormat);
}

const fieldsOf = (round, position) => comparedFields(round, position).differing;

const below = (scores, points) => scores.filter(({ score }) => score < points);

/** "2 against 2". Null unless the judges that have read the winner reject it, although at least as many accept it. */
export function splitOfJudges(round) {
  const scores = scoresOfReaders(round, round.aggregate.ranking[0]), refusing = below(scores, round.roster.minCallScore).length;
  return refusing >= decisiveJudges(round) && scores.length >= 2 * refusing ? `${refusing} against ${scores.length - refusing}` : null;
}

// Each of the `missing` judges counts as one that finds a fault.
function scoresObject(roster, scores, missing = 0) {
  const doubting = below(scores, GOOD_POINTS).length;
  return below(scores, roster.minCallScore).length > 0 || (doubting > 0 && 2 * (doubting + missing) > scores.length + missing);
}

function objectionsAmong(scores, roster) {
  const objections = below(scores, Math.max(GOOD_POINTS, roster.minCallScore))
      .sort((a, b) => Number(!a.reason) - Number(!b.reason) || a.score - b.score)
      .filter(({ agent }, i, all) => all.findIndex((one) => one.agent === agent) === i);
  return { objection: objections[0] ?? null, objections };
}

export function statesResult(round, position) {
  const { roster, input: { answers } } = round, { calls, form } = answers[position], sheets = readersOf(round);
  if (calls.length > 0 || form !== 'text') return true;
  if (lacksReaders(round)) return false;
  const { text } = answersOf(round)[position];
  if (!roster.version4 && bytesOf(text).length <= BARE_RESULT_BYTES) return true;
  const findsResult = ({ entries }) =>
    (roster.version4 ? entries[position].claim : entries.some(({ sameResult }) => sameResult));
  return 2 * countIf(sheets, findsResult) >= sheets.length;
}

export function hasDifferentModels(answers) {
  const names = answers.map(({ model }) => model).filter((name) => name !== 'scripted');
  return answers.length - names.length + countModels(names) >= MIN_DIFFERENT_MODELS;
}

/** The winner and those answers of its support of which each pair has the same result, ascending. */
export function agreeingWithWinner({ ranking: [winner, ...others], support }) {
  const areSame = (a, b) => support[a].includes(b) || support[b].includes(a), agreeing = [winner];
  const order = others.filter((one) => support[winner].includes(one)).sort((a, b) => support[b].length - support[a].length);
  for (const next of order) if (agreeing.every((one) => areSame(one, next))) agreeing.push(next);
  return agreeing.sort((a, b) => a - b);
}

/** Whether these answers are at least two, and more than those of any other result. */
export function leadsOtherResults(aggregate) {
  const support = agreeingWithWinner(aggregate);
  return support.length >= 2 && aggregate.support.every((other) => countIf(other, (one) => !support.includes(one)) < support.length);
}

/** 'agreement', or the condition of the level high that the answer lacks. `support`: of nearly all members. */
export function basisOfSharedResult(round, position, support) {
  const { roster } = round, answers = answersOf(round);
  if (support.length < minShared(roster) || !hasDifferentModels(support.map((one) => answers[one]))) return 'few_models';
  const missing = round.panels[PHASE_SHEET].size - round.input.sheets.length;
  if (scoresObject(roster, scoresOf(round, position), missing)) return 'objection';
  return fieldsOf(round, position).length > 0 ? 'differing_field' : 'agreement';
}

// The judge of the answer's author decides. Without its sheet, the judges without an answer do. Null without any such sheet.
function judgesSeeResult(input, position) {
  const readers = readersOf({ input }), isMarked = ({ entries }) => entries[position].sameResult;
  const own = readers.find(({ author }) => author === input.answers[position].author);
  const others = readers.filter(({ author }) => input.answers.every((answer) => answer.author !== author));
  if (own) return Boolean(isMarked(own));
  return others.length === 0 ? null : 2 * countIf(others, isMarked) >= others.length;
}

/** Whether `support` consists of copies of one text in which the judges see no result. */
export const areEqualGreetings = (input, support) => support.every((position) => {
  const { calls, form, result } = input.answers[position];
  return calls.length === 0 && form === 'text' && result === input.answers[support[0]].result &&
    !judgesSeeResult(input, position);
}) && support.some((position) => judgesSeeResult(input, position) !== null);

// For each sheet that compares two answers, whether it notes one result.
function sheetsOnPair({ roster, input: { answers, sheets } }, a, b) {
  return sheets.flatMap(({ author, entries }) => {
    if ([a, b].some((one) => entries[one].partial && !entries[one].claim)) return [];
    if (roster.version4) return entries[a].claim || entries[b].claim ? [entries[a].claim === entries[b].claim] : [];
    if (!roster.version3) return [];
    return [[a, b], [b, a]].filter(([own]) => answers[own].author === author).map(([, other]) => entries[other].sameResult);
  });
}

/** The positions of the texts outside the winner's support that can still have its result (node/proof/uncompared.h). */
export function uncomparedAnswers(round) {
  const { query, input: { answers, sheets }, aggregate: { ranking: [winner], support } } = round;
  const isText = (position) => answers[position].calls.length === 0 && answers[position].form === 'text';
  if (sheets.length === 0 || lacksReaders(round) || !isText(winner)) return [];
  const needsSheets = !query.sampling.responseFormat && statesResult(round, winner);
  return [...answers.keys()].filter((one) => {
    if (!isText(one) || support[winner].includes(one)) return false;
    const notes = sheetsOnPair(round, winner, one), separating = countIf(notes, (isSame) => !isSame);
    return notes.length > 2 * separating || (separating === 0 && needsSheets);
  });
}

/** Whether the round cannot tell for any other text if it has the winner's result. */
export function comparesNoTexts(round) {
  const { answers } = round.input;
  if (lacksReaders(round)) return answers.every(({ calls, form }) => calls.length === 0 && form === 'text');
  return answers.length > 1 && uncomparedAnswers(round).length === answers.length - 1;
}

function lacksSharedResult(round) {
  const { roster, input, aggregate: { ranking: [winner], support } } = round;
  return support.some((own, other) => own.length >= minRivals(round) && !own.includes(winner) &&
    statesResult(round, other) && (!areEqualGreetings(input, own) || scoresObject(roster, scoresOf(round, other))));
}

function basisOf(round, support) {
  const { roster, panels, input: { answers, sheets }, aggregate } = round, scores = scoresOf(round, aggregate.ranking[0]);
  const [winner] = aggregate.ranking, asked = panels[PHASE_ANSWER].size;
  const refused = below(scores, roster.minCallScore).length, decisive = decisiveJudges(round);
  if (refused >= decisive) return 'judges_reject';
  const unread = answers[winner].calls.length === 0 && lacksReaders(round);
  const isShared = support.length >= minRivals(round), isMajority = isShared && 2 * support.length > answers.length;
  if (unread && asked > 1 && answers[winner].form === 'text' && !isMajority) return 'unchecked';
  const backing = scores.length - refused - reluctantJudges(round, winner);
  const needsApprovals = sheets.length > 0 && !(unread && sheets.length >= decisive && backing === scores.length);
  if (needsApprovals && backing < decisive) return 'few_approvals';
  if (asked === 1) return 'one_member';
  if (4 * support.length > 3 * asked && support.length === aggregate.support[winner].length)
    return basisOfSharedResult(round, winner, support);
  if (isShared && leadsOtherResults(aggregate)) return 'plurality';
  if (statesResult(round, winner) || lacksSharedResult(round)) return 'disagreement';
  return 2 * below(scores, GOOD_POINTS).length < scores.length ? 'good_scores' : 'weak_scores';
}

function ofOwnWinner(round) {
  const { roster, query, panels, input, aggregate } = round, [winner] = aggregate.ranking;
  if (query.candidates.length > 0) return withoutWinner(round, 'judgement');
  const support = agreeingWithWinner(aggregate);
  let basis = basisOf(round, support);
  if (query.parent && ['medium', 'high'].includes(BASES[basis][0])) basis = 'merged';
  const judged = input.sheets.length;
  const confidence = reported(basis, {
    agreeing: support.length, asked: panels[PHASE_ANSWER].size,
    judged, judges: judged && panels[PHASE_SHEET].size,
    result: input.answers[winner].calls.length > 0 ? null : sharedClaim(round, winner),
    fields: basis === 'differing_field' ? fieldsOf(round, winner) : [],
    ...objectionsAmong(scoresOf(round, winner), roster),
  }, input.answers.length);
  if (basis === 'good_scores' && skippedAnswers(round).length > 0)
    return { ...confidence, text: 'An answer was too long, and at least one judge did not read it.' };
  if (basis === 'judges_reject' && below(scoresOfReaders(round, winner), roster.minCallScore).length < decisiveJudges(round))
    return { ...confidence, text: 'Too few judges have read this answer, because it is too long.' };
  if (basis === 'judges_reject' && splitOfJudges(round)) return { ...confidence, text: `The judges are split, ${splitOfJudges(round)}.` };
  if (basis === 'few_approvals' && reluctantJudges(round, winner) > 0)
    return { ...confidence, text: 'Unsure: too few judges back this answer, and at least one prefers another.' };
  if (basis === 'disagreement' && leadsOtherResults(aggregate)) return { ...confidence, text: `Unsure: only ${agree(confidence)}.` };
  if (basis === 'disagreement' && uncomparedAnswers(round).length > 0) {
    const cause = readsClaims(roster) ? ', because too few judges compare the results.' :
      ' under this roster\'s version. See \'decentctl roster upgrade\'.';
    return { ...confidence, text: `Unsure: agreement is not measured${cause}` };
  }
  if (basis !== 'few_models' || support.length >= minShared(roster)) return confidence;
  return { ...confidence, text: `${agree(confidence)}, but the level high needs ${minShared(roster)} in this council.` };
}

/** The positions of the new answers that have the first winner's result. */
export function answersWithFirstResult({ withFirstWinner: round }) {
  const { answers } = round.input, first = answers.length - 1;
  // A claim names only the main part of a value.
  const lacksSharedField = fieldsOf(round, first).length > 0;
  return round.results.supportOf(first)
    .filter((one) => one !== first && (!lacksSharedField || answers[one].result === answers[first].result));
}

// Equal greetings are their own claims, but contradict no other greeting.
function canContradict(second, position, support) {
  const { answers } = second.input, hasOtherWords = (one) => answers[one].result !== answers[position].result;
  const findsResult = ({ value: { sheet } }) => sheet?.entries[position].sameResult || sheet?.parentWinner?.claim;
  return statesResult(second, position) &&
      (answers[position].form !== 'text' || support.some(hasOtherWords) || second.sheets.some(findsResult));
}

export function sharedClaim(round, position, minJudges = enoughJudges(round.roster, round.input)) {
  // A judge that reads a rival's result into a vague winner does not speak for the members that agree with it.
  const { aggregate } = round, agreeing = agreeingWithWinner(aggregate);
  const rivals = position === aggregate.ranking[0] ? aggregate.support[position].filter((one) => !agreeing.includes(one)) : [];
  const claims = round.input.sheets.filter(({ entries }) => rivals.every((one) => entries[one].claim !== entries[position].claim))
      .map(({ entries }) => entries[position].claim);
  const isConfirmed = (claim) => claim && countIf(claims, (one) => one === claim) >= minJudges;
  return claims.find(isConfirmed) ?? null;
}

function ofKeptWinner(first, second) {
  const { roster, input, aggregate: { ranking } } = second, support = second.results.supports();
  const unchanged = answersWithFirstResult(second);
  const changed = ranking.find((position) => support[position].length >= minRivals(second) &&
      canContradict(second, position, support[position]) && !unchanged.includes(position));
  const again = second.sheets.filter(({ value }) => value.sheet?.parentWinner && !ranksOnly(value.sheet))
      .map(({ author, value }) => scoreIn(second, author, value.sheet.parentWinner));
  const kept = { ...first, ...objectionsAmong([...first.objections, ...again], roster) };
  if (first.level === 'rejected' || changed === undefined)
    return first.level === 'high' && scoresObject(roster, again) ? reported('objection', kept) : kept;
  const agents = support[changed].map((one) => roster.nodes[input.answers[one].author].name);
  const result = sharedClaim(second, changed) ?? prefixOf(bytesOf(answersOf(second)[changed].text), MAX_RESULT_BYTES);
  return reported('overturned', { ...kept, after_merge: { agents, result } }, agents.length);
}

export const keepsFirstWinner = (round) => round?.reply?.finishReason === FIRST_WINNER_STAYS;

// The object `confidence` of a node's report. `second`: the second pass after the round, or null.
export function confidenceOf(round, second = null) {
  if (!round.aggregate) return withoutWinner(round, 'no_answer');
  if (round.query.review) return withoutWinner(round, 'review');
  if (isCheckQuery(round.query)) return withoutWinner(round, 'check');
  if (keepsFirstWinner(round)) return ofKeptWinner(withoutWinner(round, 'first_round'), round);
  return keepsFirstWinner(second) ? ofKeptWinner(ofOwnWinner(round), second) : ofOwnWinner(round);
}
