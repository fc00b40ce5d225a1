// Decides which answers have the same result (SPEC.md, section 8; node/core/aggregate/same_result.h).
// Answers are named by their position in the input.
import { compare } from './bytes.js';
import { lotsOfAuthors } from './ranking.js';
import { readsClaims } from './roster.js';
import { countIf, enoughJudges, minShared } from './support.js';

/** The input in which `overall` replaces the criteria, and two calls match only as parts of the same list. */
export function withOverallScores(input) {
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

/** The input as levels and calls read it. */
export const asReadBy = (roster, input) => (readsClaims(roster) ? withOverallScores(input) : input);

export const hasCalls = ({ calls }) => calls.length > 0;
const listOf = ({ calls }) => calls.map(({ key }) => key).join();

export class SameResults {
  #input;
  #minShared;
  #minJudges;
  #equal;  // the number of members with an equal result

  static async of(roster, input) {
    return new SameResults(roster, input, await lotsOfAuthors(input));
  }

  /** `lots`: of the answers. */
  constructor(roster, input, lots) {
    const { answers } = input;
    this.#input = input;
    this.#minShared = minShared(roster);
    this.#minJudges = enoughJudges(roster, input);
    this.#equal = answers.map(({ result }) => countIf(answers, (one) => one.result === result));
    this.all = [...answers.keys()];
    this.copies = this.all.map((i) => this.all.filter((j) => this.isCopy(i, j)));
    // The copy whose entries count for all copies.
    this.chosen = this.copies.map((own) => own.reduce((a, b) => (compare(lots[a], lots[b]) > 0 ? a : b)));
  }

  isCopy(a, b) {
    const one = this.#input.answers[a], other = this.#input.answers[b];
    return one.text === other.text || (one.result === other.result && !hasCalls(one) && one.form === 'text');
  }

  /** {equal, different}: the sheets that note a result for both answers. */
  claimsOf(a, b) {
    const noted = this.#input.sheets.filter(({ entries }) => entries[a].claim && entries[b].claim);
    const equal = countIf(noted, ({ entries }) => entries[a].claim === entries[b].claim);
    return { equal, different: noted.length - equal };
  }

  /** Whether each answer adds to the weight of the other's result, if `moreSheets` further sheets confirm this. */
  areConfirmed(a, b, moreSheets = 0) {
    const { answers } = this.#input, one = answers[a], other = answers[b];
    if (hasCalls(one) || hasCalls(other)) return listOf(one) === listOf(other);
    if (one.form === 'invalid' || other.form === 'invalid') return a === b;
    const isSharedValue = (i) => answers[i].form === 'value' && this.#equal[i] >= this.#minShared;
    if (isSharedValue(a) || isSharedValue(b)) return one.result === other.result;
    if (a === b || (one.result === other.result && this.#equal[a] > this.#minShared)) return true;
    return this.claimsOf(this.chosen[a], this.chosen[b]).equal + moreSheets >= this.#minJudges;
  }

  areSame(a, b, moreSheets = 0) {
    const { answers } = this.#input;
    return answers[a].result === answers[b].result || this.areConfirmed(a, b, moreSheets);
  }

  /** Ascending, with the answer itself. */
  supportOf(answer) {
    return this.all.filter((other) => this.areSame(answer, other));
  }

  supports() {
    return this.all.map((answer) => this.supportOf(answer));
  }
}
