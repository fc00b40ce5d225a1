// The rule members_first (SPEC.md, section 8; node/core/aggregate/members_first.h). It counts
// the members behind each result. Judges overrule the count only if they find a clear fault, and
// never if the result is final. Duels of their scores rank the answers that remain.
import { compare } from './bytes.js';
import { MAX_NODES, MAX_SCORE } from './limits.js';
import { lotsOfAuthors } from './ranking.js';
import { doubledMedian } from './rules.js';
import { countIf, minShared } from './support.js';

const FAULTLESS = 15_000, NOISE = 3_000;  // milli-points
const CONTENDER = 0, OUTVOTED = -1, INVALID = -2;

// The input as the rule with this name reads it. Under members_first, `overall` replaces the
// criteria, and two calls match only as parts of the same list.
export function asReadBy(rule, input) {
  if (rule !== 'members_first') return input;
  const wholeList = (answer) => {
    const key = answer.calls.map((call) => call.key).join('+');
    return { ...answer, calls: answer.calls.map((call) => ({ ...call, key })) };
  };
  const overall = (entry) => ({ ...entry, scores: entry.scores.map((one) => entry.overall ?? one) });
  return {
    ...input,
    answers: input.answers.map(wholeList),
    sheets: input.sheets.map((sheet) => ({ ...sheet, entries: sheet.entries.map(overall) })),
  };
}

const hasCalls = ({ calls }) => calls.length > 0;

// Has `scores` by position in the input, and `ranking` with positions, best first.
export class MembersFirst {
  #input;
  #table;
  #all;
  #minShared;
  #minJudges;
  #minFinal;  // the support from which a result without calls is final
  #equal;   // the number of answers with an equal result
  #chosen;  // the copy whose entries count for all copies
  #lots;    // equal for copies

  // `input` comes from asReadBy.
  static async of(roster, input, table) {
    return new MembersFirst(roster, input, table, await lotsOfAuthors(input));
  }

  constructor(roster, input, table, lots) {
    const { answers } = input, all = [...answers.keys()];
    this.#input = input;
    this.#table = table;
    this.#all = all;
    this.#minShared = minShared(roster);
    this.#minJudges = Math.min(this.#minShared, input.minSheets);
    this.#minFinal = roster.version7
      ? Math.max(Math.floor(2 * input.asked / 3) + 1, this.#minShared) : Infinity;
    this.#equal = answers.map(({ result }) => countIf(answers, (one) => one.result === result));
    const copies = all.map((i) => all.filter((j) => this.#isCopy(i, j)));
    this.#lots = copies.map(([first]) => lots[first]);
    const chosen = copies.map((own) => own.reduce((a, b) => (compare(lots[a], lots[b]) > 0 ? a : b)));
    this.#chosen = chosen;
    const groups = this.#outvoted(0).map((outvoted, i) => {
      if (answers[i].form === 'invalid') return INVALID;
      return outvoted ? OUTVOTED : CONTENDER;
    });
    this.scores = all.map((i) => [groups[i], countIf(all, (j) =>
      j === chosen[j] && j !== chosen[i] && groups[j] === groups[i] && this.#beats(chosen[i], j, 0))]);
    this.ranking = [...all].sort((a, b) => compare(this.scores[b], this.scores[a]) ||
        compare(this.#lots[b], this.#lots[a]) || compare(lots[b], lots[a]));
  }

  // With the answer and its copies.
  supportOf(answer) {
    const { answers } = this.#input;
    return this.#all.filter(
        (j) => answers[j].result === answers[answer].result || this.#haveSameResult(answer, j, 0));
  }

  // Why the answer ranks behind the winner, as `lost_by` in a round's report. Null for the winner.
  lossOf(answer) {
    const [winner] = this.ranking;
    if (answer === winner) return null;
    if (this.scores[answer][0] === INVALID) return 'invalid';
    if (this.scores[answer][0] === OUTVOTED) return 'outvoted';
    const tied = compare(this.scores[answer], this.scores[winner]) === 0 ||
        this.#worstDuel(winner, this.#chosen[answer], 0) === 0;
    return tied ? 'lot' : 'scores';
  }

  // True is proven: an answer of the winner's support wins without any `removed` sheets.
  isSettled(removed) {
    const [winner] = this.ranking, support = this.supportOf(winner);
    const supports = (answer) => support.includes(answer);
    const isInvalid = (answer) => this.scores[answer][0] === INVALID;
    const surelyOutvoted = this.#outvoted(0, -removed);
    const rest = new Set(this.#all.filter((i) => i !== winner && i === this.#chosen[i] &&
        !surelyOutvoted[i] && (!isInvalid(i) || isInvalid(winner))));
    if ([...rest].every(supports)) return true;
    if (this.#outvoted(-removed)[winner]) return false;
    const leaders = new Set([winner]);
    for (const leader of leaders) {
      for (const rival of rest) {
        if (!this.#beats(leader, rival, removed)) leaders.add(rival);
      }
      for (const collected of leaders) rest.delete(collected);
    }
    return [...leaders].every(supports);
  }

  #isCopy(a, b) {
    const one = this.#input.answers[a], other = this.#input.answers[b];
    return one.text === other.text ||
        (one.result === other.result && !hasCalls(one) && one.form === 'text');
  }

  #haveSameResult(a, b, moreSheets) {
    const { answers, sheets } = this.#input, one = answers[a], other = answers[b];
    if (hasCalls(one) || hasCalls(other)) return one.calls[0]?.key === other.calls[0]?.key;
    if (one.form === 'invalid' || other.form === 'invalid') return a === b;
    const isSharedValue = (i) => answers[i].form === 'value' && this.#equal[i] >= this.#minShared;
    if (isSharedValue(a) || isSharedValue(b)) return one.result === other.result;
    if (a === b || (one.result === other.result && this.#equal[a] > this.#minShared)) return true;
    const confirms = ({ entries }) => {
      const { claim } = entries[this.#chosen[a]];
      return Boolean(claim) && claim === entries[this.#chosen[b]].claim;
    };
    return countIf(sheets, confirms) + moreSheets >= this.#minJudges;
  }

  #findsFault(sheet, answer, rival) {
    const table = this.#table, total = table.total(sheet, this.#chosen[answer]);
    return total < FAULTLESS * table.criteria &&
        table.total(sheet, this.#chosen[rival]) > total + NOISE * table.criteria;
  }

  // Which answers are outvoted if `own` more sheets confirm their claims and the faults of their
  // rivals, and `others` more sheets confirm the claims of their rivals.
  #outvoted(own, others = 0) {
    const { answers, sheets } = this.#input, all = this.#all;
    if (answers[0].author >= MAX_NODES || this.#input.secondPass) return all.map(() => false);
    const [ofOwn, ofOthers] = [own, others].map(
        (more) => all.map((i) => countIf(all, (j) => this.#haveSameResult(i, j, more))));
    const texts = countIf(answers, (answer) => !hasCalls(answer) && answer.form !== 'invalid');
    const weight = (a, rival, supports) => {
      const members = !hasCalls(answers[a]) && hasCalls(answers[rival]) ? texts : supports[a];
      return members < this.#minShared ? 1 : members;
    };
    return all.map((i) => all.some((j) => {
      if (this.#isCopy(i, j) || answers[j].form === 'invalid') return false;
      if (weight(j, i, ofOthers) <= weight(i, j, ofOwn)) return false;
      if (!hasCalls(answers[j]) && ofOthers[j] >= this.#minFinal) return true;
      return (hasCalls(answers[i]) && ofOwn[i] < this.#minShared) ||
          own + countIf(sheets, (_, e) => this.#findsFault(e, j, i)) < this.#minJudges;
    }));
  }

  // Twice the median of a's lead, without its `removed` best sheets.
  #worstDuel(a, b, removed) {
    const table = this.#table;
    return Math.min(...[0, removed].map((missing) => {
      const leads = table.countedForPair(a, b, missing)
          .map((e) => table.total(e, a) - table.total(e, b)).sort((x, y) => y - x).slice(removed);
      return leads.length > 0 ? doubledMedian(leads) : -2 * MAX_SCORE * table.criteria;
    }));
  }

  #beats(a, b, removed) {
    return (this.#worstDuel(a, b, removed) || compare(this.#lots[a], this.#lots[b])) > 0;
  }
}
