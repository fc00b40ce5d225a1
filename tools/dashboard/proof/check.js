// The outcome of a check (SPEC.md, section 8; node/questions/report/check_report.cc). It is not signed, and
// ignores the signed reply. Rounds are the BundleCheckers of verify.js.
import { GOOD_POINTS, answersOf, areEqualGreetings, basisOfSharedResult, comparedFields, scoreIn, scoresOf } from './confidence.js';
import { literalExcerpt } from './excerpt.js';
import { ranksOnly } from './input.js';
import { PHASE_ANSWER } from './roster.js';
import { roundWithParent, wasRead } from './second_pass.js';
import { jsonWithin } from './shared_fields.js';
import { authorAt, differingFieldsInWords, heldResults, otherResultOf } from './summary.js';
import { countIf, minRivals, minShared, minSheets } from './support.js';

const WRONG_RESULT_POINTS = 5;  // as in the judge's prompt

const ruling = (outcome, cause, words, detail = null) =>
  ({ outcome, cause, headline: `${outcome.replace('_', ' ')}: ${words}`, detail });

function withoutObjection({ asked, answered, sharing, dismissed, isOneResult, otherValues, minMembers }, share) {
  const needsOneResult = 'This is no confirmation, which needs the same result from each member.';
  if (dismissed > 0)
    return ruling('no_objection', 'dismissed', `the judges reject the other result of ${dismissed} of ${asked} members`, needsOneResult);
  if (answered < asked) {
    return ruling('no_objection', 'missing_member', `only ${answered} of ${asked} members answered`,
      'This is no confirmation, which needs the result of each member.');
  }
  if (otherValues > 0) {
    return ruling('no_objection', 'no_result', `the JSON of ${otherValues} of ${asked} members has other details`,
      'This is no confirmation: the judges note the same result, but the values differ.');
  }
  if (sharing < asked) {
    return ruling('no_objection', 'no_result', sharing === 0 ? 'the judges name no result to compare' : share,
      'This is no confirmation: the judges find no fault, but cannot compare the result with that of each member.');
  }
  if (!isOneResult) return ruling('no_objection', 'no_result', 'the judges do not find one result in all answers', needsOneResult);
  if (sharing < minMembers)
    return ruling('no_objection', 'few_models', share, `This is no confirmation, which needs ${minMembers} members in this council.`);
  return ruling('no_objection', 'few_models', share,
    'This is no confirmation, because the members have too few different models.');
}

// `counts`: as CheckCounts of the nodes. The first row that applies decides.
function rulingOf(counts, { differing: fields, unconfirmed }) {
  const { minMembers, minJudges, asked, sharing, differing, dismissed, readers, rankingOnly, rejecting, objecting } = counts;
  const members = (count, what) => `${count} of ${asked} members ${count === 1 ? 'reaches' : 'reach'} ${what}`;
  const judges = (count, verb) => `${count} of ${readers} judges ${verb}${count === 1 ? 's' : ''}`;
  const share = members(sharing, 'the same result'), differ = members(differing, 'another result');
  if (readers < minJudges && rankingOnly > 0) {
    return ruling('not_checked', 'small_judges', 'too few judges can read',
      'Very small models only rank answers, so they cannot check a text. \'decentctl models\' lists larger ones.');
  }
  if (readers < minJudges) {
    return ruling('not_checked', 'few_judges', 'too few judges have read the whole text',
      `A check needs ${minJudges} such judges, and has ${readers}.`);
  }
  const isOutnumbered = differing >= minMembers && sharing < minMembers;
  if (isOutnumbered && (objecting > 0 || counts.hasSharedRival)) return ruling('contradicted', 'other_result', differ);
  if (rejecting >= minJudges) return ruling('contradicted', 'judges_reject', `${judges(rejecting, 'reject')} it`);
  if (sharing === asked && differing + dismissed === 0 && counts.isOneResult && counts.wouldBeHigh) {
    if (unconfirmed.length === 0) return ruling('confirmed', 'agreement', share, 'This covers the result, and not each sentence.');
    const names = unconfirmed.map((name) => (name ? JSON.stringify(literalExcerpt(name)) : 'the whole answer'));
    return ruling('no_objection', 'unconfirmed_field', 'the members do not confirm each field',
      `This is no confirmation: the members lack the text's value, or its order, in ${names.join(', ')}.`);
  }
  const ofFields = differingFieldsInWords(fields);
  if (differing > 0) return ruling('doubted', 'other_result', differ, ofFields);
  if (objecting > 0) return ruling('doubted', 'objection', judges(objecting, 'object'), ofFields);
  if (ofFields) return ruling('doubted', 'differing_field', 'the members differ from it in a field', ofFields);
  if (counts.unnoted > 0) {
    return ruling('doubted', 'rejected_members', `the judges reject the answers of ${counts.unnoted + dismissed} of ${asked} members`,
      'A wrong text can persuade the judges, so read these answers.');
  }
  return withoutObjection(counts, share);
}

// The results of the members that differ, the one with the most members first.
const otherResultsOf = (round, differing) => heldResults(round)
  .map(({ holders }) => holders.filter((position) => differing.includes(position)))
  .filter((holders) => holders.length > 0)
  .map((holders) => ({ ...otherResultOf(round, holders[0], holders), rank: round.aggregate.ranking.indexOf(holders[0]) + 1 }))
  .sort((a, b) => b.agents.length - a.agents.length);

const hasRead = ({ parentWinner }) => parentWinner && wasRead(parentWinner);
const ableSheets = ({ sheets }) => sheets.filter(({ value }) => value.sheet && !ranksOnly(value.sheet));

const withoutCodeFence = (text) => jsonWithin(text) ?? text;

function withoutFences({ query, answers, ...round }) {
  const plain = ({ value, ...slot }) =>
    ({ ...slot, value: value.answer ? { answer: { ...value.answer, text: withoutCodeFence(value.answer.text) } } : value });
  const parent = { ...query.parent, winner: withoutCodeFence(query.parent.winner) };
  return { ...round, query: { ...query, parent }, answers: answers.map(plain) };
}

/** roundWithParent with the sheets that count. JSON is compared by its fields, also if the check names no format. */
export async function roundWithText(round) {
  const { query } = round, text = query.parent.winner;
  const structured = query.sampling.responseFormat !== '' || jsonWithin(text) !== null;
  const sheets = ableSheets(round).filter(({ value }) => hasRead(value.sheet));
  const withText = await roundWithParent(structured ? withoutFences(round) : round, sheets, structured);
  const plain = answersOf(withText).map((one) => ({ value: { answer: { ...one, text: withoutCodeFence(one.text) } } }));
  return { ...withText, answers: plain, query: { sampling: { responseFormat: structured } } };
}

// A short text that a member has also written is its own claim, even if the judges see no result.
function isGreeting({ roster, query, input }, sharing) {
  const { answers, sheets } = input, isCopy = (i) => answers[i].result === answers.at(-1).result;
  const showsResult = ({ entries }) => entries.some(({ sameResult, claim }, i) => sameResult || (!isCopy(i) && claim));
  return !query.sampling.responseFormat && !sheets.some(showsResult) && sharing.length < answers.length - 1 &&
    sharing.every(isCopy) && (sharing.length < minShared(roster) || areEqualGreetings(input, sharing));
}

// Judges that believe the text can note its result as the claim of an answer that they reject.
function mayBeCorrected(round, position) {
  const { roster, input: { answers, sheets } } = round;
  const prefersText = ({ author, entries }) => entries.at(-1).claim && wasRead(entries[position]) &&
    scoreIn(round, author, entries.at(-1)).score >= GOOD_POINTS && scoreIn(round, author, entries[position]).score <= WRONG_RESULT_POINTS;
  return answers[position].result !== answers.at(-1).result && countIf(sheets, prefersText) >= minSheets(roster);
}

// The positions of the members that share the text's result, that differ, and that are dismissed.
function compareResults(withText, objecting) {
  const { roster, results } = withText, members = results.all.slice(0, -1), text = members.length;
  const differing = members.filter((i) => results.claimsOf(text, i).different >= minSheets(roster));
  const unnoted = members.filter((i) => !differing.includes(i) && mayBeCorrected(withText, i));
  const withClaim = members.filter((i) => results.claimsOf(text, i).equal >= minSheets(roster) && !unnoted.includes(i));
  const sharing = withClaim.filter((i) => results.areSame(text, i));
  const otherValues = countIf(withClaim, (i) => !sharing.includes(i) && withText.input.answers[i].form === 'value');
  // A text can persuade the judges, so they cannot dismiss a result that enough members share.
  const holds = (i, other) => results.areSame(i, other) || results.claimsOf(i, other).equal >= minSheets(roster);
  const dismissed = differing.filter((i) => objecting === 0 &&
    countIf(members, (other) => holds(i, other)) < minRivals(withText) &&
    withText.input.sheets.every(({ entries }) => !entries[i].declined) &&
    scoresOf(withText, i).every(({ score }) => score < roster.minCallScore));
  const mayBeShared = unnoted.length + dismissed.length >= minRivals(withText);
  return { sharing: isGreeting(withText, sharing) ? [] : sharing, differing, dismissed, otherValues, unnoted: mayBeShared ? unnoted : [] };
}

/**
 * The object `check` of a node's report. Instead of `missing`, it has `unread`: the judges that have
 * not read the whole text. REQUIRES: the round is a check, and has `withText` if it is decided.
 */
export function checkOf(round) {
  const { roster, panels, aggregate, withText } = round, asked = panels[PHASE_ANSWER].size;
  if (!aggregate) {
    const failed = ruling('not_checked', 'failed', 'the round has no decision');
    return { ...failed, asked, sharing: [], differing: [], dismissed: [], fields: [], opinions: [], other_results: [], unread: [] };
  }
  const able = ableSheets(round), text = round.input.answers.length;
  const opinions = withText.input.sheets.map(({ author, entries }) => scoreIn(round, author, entries[text]))
    .map((one) => ({ ...one, objects: one.score < Math.max(GOOD_POINTS, roster.minCallScore) }))
    .sort((a, b) => a.score - b.score);
  const objecting = countIf(opinions, ({ objects }) => objects), fields = comparedFields(withText, text);
  const { sharing, differing, dismissed, otherValues, unnoted } = compareResults(withText, objecting);
  const rivals = differing.filter((one) => !dismissed.includes(one));
  const countSame = (one, among) => countIf(among, (other) => withText.results.areSame(one, other));
  const counts = {
    minMembers: minShared(roster), minJudges: minSheets(roster), asked, answered: text,
    sharing: sharing.length, differing: rivals.length, dismissed: dismissed.length, otherValues, unnoted: unnoted.length,
    readers: opinions.length, rankingOnly: round.input.sheets.length - able.length,
    rejecting: countIf(opinions, ({ score }) => score < roster.minCallScore), objecting,
    hasSharedRival: rivals.some((one) => countSame(one, rivals) >= minShared(roster)),
    isOneResult: sharing.every((one) => countSame(one, sharing) === sharing.length),
    wouldBeHigh: basisOfSharedResult(withText, text, sharing) === 'agreement',
  };
  const namesAt = (positions) => positions.map((position) => authorAt(round, position));
  const ruled = rulingOf(counts, fields), others = [...differing, ...unnoted].sort((a, b) => a - b);
  return {
    ...ruled, asked, sharing: namesAt(sharing), differing: namesAt(others), dismissed: namesAt(dismissed),
    fields: ruled.cause === 'unconfirmed_field' ? fields.unconfirmed : fields.differing, opinions, other_results: otherResultsOf(round, others),
    unread: able.filter(({ value }) => !hasRead(value.sheet)).map(({ author }) => roster.nodes[author].name),
  };
}
