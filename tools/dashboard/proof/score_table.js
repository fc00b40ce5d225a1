// The input of the aggregation rules (SPEC.md, section 8): the scores of m judges (rows) for k
// answers and d criteria, in slot order, and the relations between judges and answers.
//
// All numbers are whole and below 2^53, where doubles are exact. They are equal to the daemon's
// int64 values. The largest sum is Krum's, at most 128 * 20000^2 * 128 * 32 = 2.1e14.
import { ByteWriter } from './bytes.js';
import { sha256 } from './digest.js';
import { MAX_NODES } from './limits.js';

// The relation of a judge to an answer's author. Rules ignore scores with a stronger relation
// first.
const NONE = 0, OWN_ANSWER = 1, SAME_OWNER = 2, SAME_FAMILY = 3;

function tieBetween(roster, judge, author) {
  if (judge === author) return OWN_ANSWER;
  if (author >= MAX_NODES) return NONE;  // an answer of the query
  const a = roster.nodes[judge], b = roster.nodes[author];
  if (roster.dropSameOwner && a.owner !== '' && a.owner === b.owner) return SAME_OWNER;
  if (roster.dropSameFamily && a.modelFamily !== '' && a.modelFamily === b.modelFamily) {
    return SAME_FAMILY;
  }
  return NONE;
}

export class ScoreTable {
  // `input`: see inputOf.
  static async of(roster, input) {
    const lots = await Promise.all(input.sheets.map(({ author }) => sha256(
        new ByteWriter().u16(author).raw(input.sheetsDigest).bytes())));
    return new ScoreTable(roster, input, lots);
  }

  constructor(roster, input, judgeLots) {
    this.judges = input.sheets.length;
    this.answers = input.answers.length;
    this.criteria = roster.criteria.length;
    this.faulty = input.faulty;
    this.judgeLots = judgeLots;  // break ties between judges
    this.marks = Float64Array.from(
        input.sheets.flatMap(({ entries }) => entries.flatMap(({ scores }) => scores)));
    this.ties = input.sheets.flatMap((sheet) => input.answers.map(
        (answer) => tieBetween(roster, sheet.author, answer.author)));
    this.totals = new Float64Array(this.judges * this.answers);
    this.marks.forEach((mark, at) => { this.totals[Math.floor(at / this.criteria)] += mark; });
    this.countedOf = input.answers.map((_, i) => this.countJudgesOf(i));
  }

  mark(judge, answer, criterion) {
    return this.marks[(judge * this.answers + answer) * this.criteria + criterion];
  }
  total(judge, answer) { return this.totals[judge * this.answers + answer]; }

  // The judges whose score for this answer counts, ascending.
  counted(answer) { return this.countedOf[answer]; }

  // The judges of a duel: those that are related to neither answer, or all judges if fewer than
  // 2 f_E + 1 would remain. `missing`: the number of judges to treat as missing.
  countedForPair(a, b, missing = 0) {
    const all = [...Array(this.judges).keys()];
    const untied = all.filter((e) => this.tie(e, a) === NONE && this.tie(e, b) === NONE);
    return untied.length >= 2 * this.faulty + 1 + missing ? untied : all;
  }

  // Ignores a judge's score for its own answer first, then scores of the same owner, then scores of
  // the same model family. Ignores each group only as a whole, and only if enough judges remain.
  countJudgesOf(answer) {
    let counted = [...Array(this.judges).keys()];
    for (const tie of [OWN_ANSWER, SAME_OWNER, SAME_FAMILY]) {
      const untied = counted.filter((e) => this.tie(e, answer) !== tie);
      if (untied.length >= 2 * this.faulty + 1) counted = untied;
    }
    return counted;
  }

  tie(judge, answer) { return this.ties[judge * this.answers + answer]; }
}
