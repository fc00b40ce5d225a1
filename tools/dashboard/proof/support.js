// Counts the members that stand behind an answer: as authors of the same result or the same tool
// calls, and as judges (SPEC.md, section 8; node/core/aggregate/support.h). Answers are named
// by their position in the input.
import { MAX_NODES } from './limits.js';
import { PHASE_ANSWER, PHASE_SHEET } from './roster.js';

// How much of an answer's calls is shared.
const NO_CALL = 0, SOME_CALLS = 1, EACH_CALL = 2, WHOLE_LIST = 3;

export const countIf = (items, predicate) => items.filter(predicate).length;

// Each of these numbers is one more than can be faulty, and at least 2. A committee lowers none.
const moreThan = (faulty) => Math.max(faulty, 1) + 1;
export const minShared = (roster) => moreThan(roster.faultyInRole[PHASE_ANSWER]);  // answers
export const minSheets = (roster) => moreThan(roster.faultyInRole[PHASE_SHEET]);   // of levels and checks
export const minMembers = (roster) => moreThan(roster.faultyMembers);              // of any role

// The proposers of an `agreed` call.
export const minProposers = (roster) =>
  Math.max(minShared(roster), Math.min(minMembers(roster), countIf(roster.nodes, ({ worker }) => worker)));

export const enoughJudges = (roster, input) => Math.min(minMembers(roster), input.minSheets);

// False for texts, and for the answers that the query contains.
export const proposesCalls = ({ author, calls }) => calls.length > 0 && author < MAX_NODES;

const keysOf = ({ calls }) => calls.map(({ key }) => key);

// Adds 1 to the key's count, and returns the new count.
const increment = (counts, key) => counts.set(key, (counts.get(key) ?? 0) + 1).get(key);

// For each answer, the answers with the same result, ascending, if the roster reads no claims.
// Texts in other words count if the sheets of both authors mark them.
export function supportByMarks({ answers, sheets }) {
  const ownSheets = answers.map(({ author }) => sheets.find((sheet) => sheet.author === author));
  const marks = (own, other) => ownSheets[own]?.entries[other].sameResult;
  const calls = answers.map((answer) => keysOf(answer).sort().join());
  const areSame = (i, j) => calls[i] === calls[j] && (calls[i] !== '' ||
      answers[i].result === answers[j].result || (marks(i, j) && marks(j, i)));
  const all = [...answers.keys()];
  return answers.map(({ result }) => {
    const equal = all.filter((i) => answers[i].result === result);
    return all.filter((j) => equal.some((i) => areSame(i, j)));
  });
}

// For each answer and each of its calls, the number of answers with this call. The second copy of a
// call in an answer needs a second copy in the others.
export function proposersOf({ answers }) {
  const numbered = answers.map((answer) => {
    const copies = new Map();
    return keysOf(answer).map((key) => `${key} ${increment(copies, key)}`);
  });
  const members = new Map();
  for (const copy of numbered.flat()) increment(members, copy);
  return numbered.map((copies) => copies.map((copy) => members.get(copy)));
}

function sharingOf(input, isShared) {
  const lists = input.answers.map((answer) => keysOf(answer).join());
  return proposersOf(input).map((proposers, i) => {
    if (!proposers.some(isShared)) return NO_CALL;
    if (isShared(countIf(lists, (list) => list === lists[i]))) return WHOLE_LIST;
    return proposers.every(isShared) ? EACH_CALL : SOME_CALLS;
  });
}

// Answers below this value are outvoted. Faulty members reach EACH_CALL by leaving out calls of the
// others, and SOME_CALLS by adding a call to a copy. Neither may exclude lists that honest members
// share in part.
function minSharing(sharing, members) {
  if (sharing.includes(WHOLE_LIST)) return WHOLE_LIST;
  const each = countIf(sharing, (value) => value === EACH_CALL);
  const some = countIf(sharing, (value) => value === SOME_CALLS);
  if (each >= members || (each > 0 && some < members)) return EACH_CALL;
  return each + some > members ? SOME_CALLS : NO_CALL;
}

export const reaches = ({ scores }, points) =>
  scores.reduce((sum, score) => sum + score, 0) >= 1000 * points * scores.length;

// For each answer, its tool calls as the other members see them: {outvoted, rejected, approved,
// hopeless, approvals}. `hopeless`: not approved, even if f more judges accepted it. With
// `removable`, an answer is only approved if it remains so without any such number of sheets.
export function standingsOf(roster, input, removable = 0) {
  const { answers, sheets, panel } = input;
  const faulty = roster.faultyMembers;
  const isShared = (members) => members >= minShared(roster);
  const sharing = sharingOf(input, isShared);
  const agreed = sharingOf(input, (members) => members >= minProposers(roster));
  const texts = countIf(answers, ({ calls }) => calls.length === 0);
  const tooFewCall = isShared(texts) && !isShared(answers.length - texts);
  return answers.map((answer, i) => {
    if (!proposesCalls(answer)) {
      return { outvoted: false, rejected: false, approved: true, hopeless: false, approvals: 0 };
    }
    const accepting = sheets.filter(({ entries }) => reaches(entries[i], roster.minCallScore));
    const approvals =
      countIf(accepting, ({ author, entries }) => !entries[i].partial && author !== answer.author);
    // A small panel needs all other judges. With `majority`, faulty judges must not have a veto.
    const others = countIf(panel, (judge) => judge !== answer.author);
    const veto = roster.majority && others - input.faulty <= faulty;
    const ofLone = Math.min(veto ? faulty : faulty + 1, others);
    const needed = agreed[i] >= EACH_CALL ? 0 : ofLone + removable;
    const rejections = sheets.length - accepting.length;
    const rejected = sheets.length > 0 && 2 * rejections + removable >= sheets.length;
    return {
      outvoted: tooFewCall || sharing[i] < minSharing(sharing, minShared(roster)),
      rejected,
      approved: !rejected && approvals >= needed,
      hopeless: 2 * (rejections - faulty) >= sheets.length || approvals + faulty < needed,
      approvals,
    };
  });
}
