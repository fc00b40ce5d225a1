// The rule members_first (SPEC.md, section 8; node/core/aggregate/members_first.h). It counts
// the members behind each result. Judges overrule the count only if they find a clear fault, and
// never if the result is final. Duels of their scores rank the answers that remain.
import { compare } from './bytes.js';
import { MAX_NODES, MAX_SCORE } from './limits.js';
import { lotsOfAuthors } from './ranking.js';
import { doubledMedian } from './rules.js';
import { SameResults, hasCalls } from './same_result.js';
import { countIf, enoughJudges, minShared } from './support.js';

const FAULTLESS = 15_000, NOISE = 3_000;  // milli-points
const CONTENDER = 0, OUTVOTED = -1, INVALID = -2;

/** Whether the judge of this sheet finds fault with `answer` in comparison with `rival`. */
function findsFault(table, sheet, answer, rival) {
  const total = table.total(sheet, answer);
  return total < FAULTLESS * table.criteria && table.total(sheet, rival) > total + NOISE * table.criteria;
}

// Has `scores` by position in the input, and `ranking` with positions, best first.
export class MembersFirst {
  #input;
  #table;
  #all;
  #minShared;
  #minJudges;
  #minFinal;  // the support from which a result without calls is final
  #sameResultStays;
  #results;
  #chosen;  // the copy whose entries count for all copies
  #lots;    // equal for copies

  // `input` comes from withOverallScores.
  static async of(roster, input, table) {
    return new MembersFirst(roster, input, table, await lotsOfAuthors(input));
  }

  constructor(roster, input, table, lots) {
    const { answers } = input, results = new SameResults(roster, input, lots), { all, chosen } = results;
    this.#input = input;
    this.#table = table;
    this.#all = all;
    this.#minShared = minShared(roster);
    this.#minJudges = enoughJudges(roster, input);
    this.#minFinal = roster.version7
      ? Math.max(Math.floor(2 * input.asked / 3) + 1, this.#minShared) : Infinity;
    this.#sameResultStays = roster.version8;
    this.#results = results;
    this.#lots = results.copies.map(([first]) => lots[first]);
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
    const [winner] = this.ranking, support = this.#results.supportOf(winner);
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

  // Which answers are outvoted if `own` more sheets confirm their claims and the faults of their
  // rivals, and `others` more sheets confirm the claims of their rivals.
  #outvoted(own, others = 0) {
    const { answers, sheets } = this.#input, all = this.#all;
    if (answers[0].author >= MAX_NODES || this.#input.secondPass) return all.map(() => false);
    const [ofOwn, ofOthers] = [own, others].map(
        (more) => all.map((i) => countIf(all, (j) => this.#results.areConfirmed(i, j, more))));
    const texts = countIf(answers, (answer) => !hasCalls(answer) && answer.form !== 'invalid');
    const weight = (a, rival, supports) => {
      const members = !hasCalls(answers[a]) && hasCalls(answers[rival]) ? texts : supports[a];
      return members < this.#minShared ? 1 : members;
    };
    return all.map((i) => all.some((j) => {
      if (this.#results.isCopy(i, j) || answers[j].form === 'invalid') return false;
      if (weight(j, i, ofOthers) <= weight(i, j, ofOwn)) return false;
      if (this.#sameResultStays && this.#results.areSame(i, j, own)) return false;
      if (!hasCalls(answers[j]) && ofOthers[j] >= this.#minFinal) return true;
      return (hasCalls(answers[i]) && ofOwn[i] < this.#minShared) ||
          own + countIf(sheets, (_, e) => findsFault(this.#table, e, this.#chosen[j], this.#chosen[i])) < this.#minJudges;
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
