// The outcome of a check (SPEC.md, section 8; node/report/check_report.cc). It is not signed, and
// ignores the signed reply. Rounds are the BundleCheckers of verify.js.
import { GOOD_POINTS, answersOf, hasDifferentModels, scoreIn, scoresObject } from './confidence.js';
import { ranksOnly } from './input.js';
import { PHASE_ANSWER } from './roster.js';
import { wasRead } from './second_pass.js';
import { authorAt, heldResults, otherResultOf } from './summary.js';
import { countIf, minShared } from './support.js';

const ruling = (outcome, cause, words, detail = null) =>
  ({ outcome, cause, headline: `${outcome.replace('_', ' ')}: ${words}`, detail });

function withoutObjection({ asked, answered, sharing }, share) {
  if (answered < asked) {
    return ruling('no_objection', 'missing_member', `only ${answered} of ${asked} members answered`,
      'This is no confirmation, which needs the result of each member.');
  }
  if (sharing < asked) {
    return ruling('no_objection', 'no_result', sharing === 0 ? 'the judges name no result to compare' : share,
      'This is no confirmation: the judges find no fault, but cannot compare the result with that of each member.');
  }
  return ruling('no_objection', 'few_models', share,
    'This is no confirmation, because the members have too few different models.');
}

// `needed`: so many judges or members include an honest one. The first row that applies decides.
function rulingOf(counts) {
  const { needed, asked, sharing, differing, readers, rankingOnly, rejecting, objecting, isStrong } = counts;
  const members = (count, what) => `${count} of ${asked} members ${count === 1 ? 'reaches' : 'reach'} ${what}`;
  const judges = (count, verb) => `${count} of ${readers} judges ${verb}${count === 1 ? 's' : ''}`;
  const share = members(sharing, 'the same result'), differ = members(differing, 'another result');
  if (readers < needed && rankingOnly > 0) {
    return ruling('not_checked', 'small_judges', 'too few judges can read',
      'Very small models only rank answers, so they cannot check a text. \'decentctl models\' lists larger ones.');
  }
  if (readers < needed) {
    return ruling('not_checked', 'few_judges', 'too few judges have read the whole text',
      `A check needs ${needed} such judges, and has ${readers}.`);
  }
  if (differing >= needed && sharing < needed) return ruling('contradicted', 'other_result', differ);
  if (rejecting >= needed) return ruling('contradicted', 'judges_reject', `${judges(rejecting, 'reject')} it`);
  if (sharing === asked && differing === 0 && isStrong)
    return ruling('confirmed', 'agreement', share, 'This covers the result, and not each sentence.');
  if (differing > 0) return ruling('doubted', 'other_result', differ);
  if (objecting > 0) return ruling('doubted', 'objection', judges(objecting, 'object'));
  return withoutObjection(counts, share);
}

// The results of the members that differ, the one with the most members first.
const otherResultsOf = (round, differing) => heldResults(round)
  .map(({ holders }) => holders.filter((position) => differing.includes(position)))
  .filter((holders) => holders.length > 0)
  .map((holders) => ({ ...otherResultOf(round, holders[0], holders), rank: round.aggregate.ranking.indexOf(holders[0]) + 1 }))
  .sort((a, b) => b.agents.length - a.agents.length);

/**
 * The object `check` of a node's report. Instead of `missing`, it has `unread`: the judges that have
 * not read the whole text. REQUIRES: the round is a check.
 */
export function checkOf(round) {
  const { roster, panels, aggregate } = round, asked = panels[PHASE_ANSWER].size, needed = minShared(roster);
  if (!aggregate) {
    const failed = ruling('not_checked', 'failed', 'the round has no decision');
    return { ...failed, asked, sharing: [], differing: [], opinions: [], other_results: [], unread: [] };
  }
  const sheets = round.sheets.filter(({ value }) => value.sheet).map(({ author, value }) => ({ author, ...value.sheet }));
  const hasRead = ({ parentWinner }) => parentWinner && wasRead(parentWinner);
  const able = sheets.filter((sheet) => !ranksOnly(sheet)), readers = able.filter(hasRead);
  const opinions = readers.map(({ author, parentWinner }) => scoreIn(round, author, parentWinner))
    .map((one) => ({ ...one, objects: one.score < Math.max(GOOD_POINTS, roster.minCallScore) }))
    .sort((a, b) => a.score - b.score);
  const answers = answersOf(round);
  const [sharing, differing] = [true, false].map((areEqual) => [...answers.keys()].filter((position) =>
    needed <= countIf(readers, ({ parentWinner: { claim }, entries }) =>
      claim && entries[position].claim && (claim === entries[position].claim) === areEqual)));
  const counts = {
    needed, asked, answered: answers.length, sharing: sharing.length, differing: differing.length,
    readers: readers.length, rankingOnly: sheets.length - able.length,
    rejecting: countIf(opinions, ({ score }) => score < roster.minCallScore),
    objecting: countIf(opinions, ({ objects }) => objects),
    isStrong: hasDifferentModels(sharing.map((position) => answers[position])) && !scoresObject(roster, opinions),
  };
  const namesAt = (positions) => positions.map((position) => authorAt(round, position));
  return {
    ...rulingOf(counts), asked, sharing: namesAt(sharing), differing: namesAt(differing), opinions,
    other_results: otherResultsOf(round, differing),
    unread: able.filter((sheet) => !hasRead(sheet)).map(({ author }) => roster.nodes[author].name),
  };
}
