// The scoreboard of a round: what the rule has read, and the step that has decided (node/questions/report/scoreboard.cc).
// Rounds are the BundleCheckers of verify.js, and answers are named by their position in the input.
import { compare } from './bytes.js';
import { keepsFirstWinner, scoresOf, uncomparedAnswers } from './confidence.js';
import { geometricMedian } from './geometric_median.js';
import { findsFault } from './members_first.js';
import { PHASE_ANSWER, PHASE_SHEET, RULES } from './roster.js';
import { MICRO_PER_MILLI, doubledMedian } from './rules.js';
import { SameResults, hasCalls, withOverallScores } from './same_result.js';
import { ScoreTable } from './score_table.js';
import { authorAt, heldResults, otherResultOf, standingOf } from './summary.js';
import { countIf, enoughJudges, minShared } from './support.js';
import { isMostlySkipped, judgesSkipping, skipsForLength } from './too_long.js';

// The name of each rule's score. A rule with duels has none.
const COLUMNS = {
  geometric_median: 'geometric median', centred_geometric_median: 'centred median', coordinate_median: 'median by criterion',
  trimmed_mean: 'trimmed mean', median_of_totals: 'median', krum: 'chosen score', unsafe_mean: 'mean',
  duels: null, guarded_duels: null, members_first: null,
};
const CRITERIA = new Map([
  ['factual_contradiction', 'no false facts'], ['factual_fabrication', 'no invented facts'],
  ['instruction_inconsistency', 'follows the task'], ['context_inconsistency', 'fits the context'],
  ['logical_inconsistency', 'sound logic'],
]);
const ONE_POINT = 1_000_000, FAR_TIMES = 3;

const inTenths = (milli) => Math.floor(milli / 100) / 10;
const isTieBreak = (kind) => kind === 'lot' || kind === 'support';
const isSetAside = (kind) => ['invalid', 'outvoted', 'unapproved'].includes(kind);
const letterOf = (place) => String.fromCharCode(65 + place % 26) + (place < 26 ? '' : Math.floor(place / 26));

// How the rule has compared the winner with the other answers.
class Contest {
  constructor(round) {
    const { roster, aggregate: { ranking } } = round;
    this.round = round;
    this.rule = RULES[round.verdict.rule];
    this.isMembersFirst = this.rule === 'members_first';
    this.hasDuels = COLUMNS[this.rule] === null;
    this.winner = ranking[0];
    this.input = this.isMembersFirst ? withOverallScores(round.input) : round.input;
    this.table = new ScoreTable(roster, this.input, []);
    this.results = heldResults(round);
    // Copies are ranked by their lots.
    const { chosen, all } = new SameResults(roster, this.input, this.input.answers.map((_, i) => [-ranking.indexOf(i)]));
    this.chosen = this.isMembersFirst ? chosen : all;
  }

  membersWith(answer) {
    return this.results.find(({ holders }) => holders.includes(answer)).holders;
  }

  #leadsOver(rival) {
    const { table, winner } = this, chosen = this.chosen[rival];
    return table.countedForPair(winner, chosen).map((e) => table.total(e, winner) - table.total(e, chosen));
  }

  #winsEachDuel() {
    const { scores } = this.round.aggregate, [first, second] = scores[this.winner];
    if (!this.isMembersFirst) return first > 0;
    return second + 1 === countIf(scores, ([own], i) => own === first && this.chosen[i] === i);
  }

  kindAgainst(rival) {
    const { scores, losses } = this.round.aggregate, loss = losses[rival];
    const areBothInvalid = loss === 'invalid' && this.input.answers[this.winner].form === 'invalid';
    if ((isSetAside(loss) && !areBothInvalid) || loss === 'support') return loss;
    if (compare(scores[rival], scores[this.winner]) === 0 || (loss === 'lot' && !this.isMembersFirst)) return 'lot';
    if (isMostlySkipped(this.round, rival)) return 'unread';
    if (!this.hasDuels) return 'score';
    if (!this.#winsEachDuel()) return this.isMembersFirst ? 'most_duels' : 'worst_duel';
    return doubledMedian(this.#leadsOver(rival)) === 0 ? 'lot' : 'duel';
  }

  // Against the closest of these rivals, which are in the order of their ranks.
  #stepAgainst(rivals) {
    const { input: { answers, asked }, winner } = this, own = this.membersWith(winner);
    const position = rivals.find((one) => isTieBreak(this.kindAgainst(one))) ?? rivals[0], kind = this.kindAgainst(position);
    const step = { kind, position, same: own.includes(position), count: 0, of: 0 };
    if (kind === 'score') return { ...step, count: countIf(rivals, (one) => this.kindAgainst(one) === 'invalid') };
    if (kind === 'duel') {
      const { round, table } = this, chosen = this.chosen[position];
      const readers = table.countedForPair(winner, chosen).filter((e) => !skipsForLength(round, e, winner) && !skipsForLength(round, e, position));
      return { ...step, count: countIf(readers, (e) => table.total(e, winner) > table.total(e, chosen)), of: readers.length };
    }
    if (kind === 'unread') return this.#againstUnread(position);
    if (kind !== 'outvoted' || step.same) return step;
    if (rivals.every((one) => this.membersWith(one).length < own.length)) return { ...step, kind: 'members', count: own.length, of: asked };
    if (hasCalls(answers[winner]) || !hasCalls(answers[position])) return step;
    return { ...step, kind: 'no_call', count: countIf(answers, (one) => !hasCalls(one)), of: asked };
  }

  // Against the other results, and then within the winner's.
  steps() {
    const rivals = this.round.aggregate.ranking.slice(1), own = this.membersWith(this.winner);
    const sides = this.hasDuels ? [false, true].map((same) => rivals.filter((one) => own.includes(one) === same)) : [rivals];
    const steps = sides.filter((side) => side.length > 0).map((side) => this.#stepAgainst(side));
    if (steps.length < 2 || isSetAside(this.kindAgainst(steps[0].position))) return steps;
    return isTieBreak(steps[1].kind) && !isTieBreak(steps[0].kind) ? steps : [steps[0]];
  }

  #againstUnread(position) {
    const { round, winner } = this, same = this.membersWith(winner).includes(position);
    return { kind: 'unread', position, same, count: judgesSkipping(round, position).length, of: round.input.sheets.length };
  }

  // The notes on the rivals that the judges have not read.
  unreadRivals() {
    return this.round.aggregate.ranking.slice(1).filter((one) => isMostlySkipped(this.round, one)).map((one) => this.#againstUnread(one));
  }

  // The note on a result that more members give.
  largerResult() {
    const { round: { roster }, input, table, winner } = this, own = this.membersWith(winner).length;
    const larger = this.results.find(({ holders }) => holders.length > own);
    if (!larger) return null;
    const faults = countIf(input.sheets, (_, e) => findsFault(table, e, this.chosen[larger.best], winner));
    const isOverruled = this.isMembersFirst && !input.secondPass && larger.holders.length >= minShared(roster) &&
      faults >= enoughJudges(roster, input);
    return { kind: isOverruled ? 'fault' : 'number', position: larger.best, same: false, count: isOverruled ? faults : 0, of: 0 };
  }

  // `duel`: the winner's rival in the deciding duel, if there is one.
  leftOut(judge, answer, duel) {
    const { table, winner } = this;
    if (this.chosen[answer] !== answer) return 'copy';
    if (this.rule === 'krum')
      return this.round.aggregate.scores.every(([first], i) => first === table.total(judge, i) * MICRO_PER_MILLI) ? null : 'other_judge';
    if (!this.hasDuels) return table.counted(answer).includes(judge) ? null : 'related';
    const isInDuel = duel !== undefined && [winner, duel].includes(answer);
    return isInDuel && !table.countedForPair(winner, duel).includes(judge) ? 'related' : null;
  }
}

function mediansOf({ table, rule }, answer) {
  if (rule !== 'geometric_median') return null;
  const marks = table.counted(answer).flatMap((e) => Array.from({ length: table.criteria }, (_, c) => table.mark(e, answer, c)));
  return [...geometricMedian(Float64Array.from(marks), table.criteria)].map((milli) => inTenths(Math.round(milli * 1000) / 1000));
}

// A judge that objects must not name the winner's result. Equal labels would hide how their results differ.
function labelsOf({ round, winner }, results, objecting) {
  const labels = results.map(({ best, holders }) => otherResultOf(round, best, holders, best === winner ? objecting : []));
  return labels.map((own) => (countIf(labels, ({ result }) => result === own.result) === 1 ? own : null));
}

// `sheets`: for each judge of the board, the position of its sheet, or -1.
function rowsOf(contest, sheets, duel, objecting) {
  const { round, table, results, hasDuels, winner } = contest, uncompared = uncomparedAnswers(round);
  const compared = results.filter(({ best, holders, stated }) => holders.length > 1 || (stated && !uncompared.includes(best)));
  const labels = labelsOf(contest, compared, objecting);
  return (hasDuels ? results.flatMap(({ holders }) => holders) : round.aggregate.ranking).map((answer) => {
    const group = compared.findIndex(({ holders }) => holders.includes(answer)), held = compared[group];
    const cellOf = (e) => {
      const { author, entries: { [answer]: entry } } = round.input.sheets[e];
      return {
        score: inTenths(table.total(e, answer) / table.criteria), criteria: [...entry.scores].map(inTenths),
        objects: answer === winner && objecting.includes(round.roster.nodes[author].name),
        left_out: contest.leftOut(e, answer, duel), unread: Boolean(entry.declined || entry.partial),
        too_long: skipsForLength(round, e, answer),
      };
    };
    return {
      agent: authorAt(round, answer), score: hasDuels ? null : inTenths(round.aggregate.shownScores[answer] / 1000),
      group: held ? letterOf(group) : null, shared: held?.holders.length ?? null,
      result: labels[group]?.result ?? null, noted_by: labels[group]?.noted_by ?? null,
      rejected: standingOf(round, answer) === 'rejected', medians: mediansOf(contest, answer),
      cells: sheets.map((e) => (e < 0 ? null : cellOf(e))),
    };
  });
}

// The note on a row whose cells look better than the winner's.
function higherRow(contest, rows) {
  const counted = ({ cells }) => cells.filter((cell) => cell && !cell.left_out).map(({ score }) => Math.round(score * 10));
  const row = rows.find((one) => counted(one).length > 0 && doubledMedian(counted(one)) > doubledMedian(counted(rows[0])));
  if (!row) return null;
  const position = contest.round.aggregate.ranking.find((one) => authorAt(contest.round, one) === row.agent);
  const kind = contest.kindAgainst(position);
  return kind === 'unread' ? null : { kind, position, same: false, count: 0, of: 0 };
}

/** Null unless judges have ranked the answers of several members, and the client receives the winner. */
export function boardOf(round, { summary, confidence }) {
  const { roster, panels, input, aggregate } = round;
  if (!summary || keepsFirstWinner(round) || input.sheets.length === 0 || input.asked === 1) return null;
  const contest = new Contest(round), steps = contest.steps(), nameOf = (member) => roster.nodes[member].name;
  const named = ({ position, ...step }) => ({ ...step, rival: authorAt(round, position) });
  const duel = steps.find(({ kind, position }) => ['duel', 'lot'].includes(kind) && contest.chosen[position] !== contest.winner);
  const sheets = panels[PHASE_SHEET].members.map((member) => input.sheets.findIndex(({ author }) => author === member));
  const objecting = confidence.objections.map(({ agent }) => agent), rows = rowsOf(contest, sheets, duel?.position, objecting);
  const distances = aggregate.sheetDistance, higher = higherRow(contest, rows);
  const usual = Math.max(ONE_POINT, FAR_TIMES * [...distances].sort((a, b) => a - b)[distances.length >> 1]);
  return {
    rule: contest.rule, reads: contest.isMembersFirst ? 'overall' : 'criteria', column: COLUMNS[contest.rule],
    criteria: roster.criteria.map((name) => CRITERIA.get(name) ?? name), asked: input.asked,
    judges: sheets.map((e, i) => ({
      agent: nameOf(panels[PHASE_SHEET].members[i]), scored: e >= 0, far: distances[e] > usual, ranks_only: Boolean(input.sheets[e]?.ranksOnly),
    })),
    rows,
    absent: panels[PHASE_ANSWER].members.filter((member) => input.answers.every(({ author }) => author !== member)).map(nameOf),
    steps: steps.map(named), doubts: [higher, contest.largerResult(), ...contest.unreadRivals()].filter(Boolean).map(named),
    open_criteria: higher?.kind === 'score' && contest.rule === 'geometric_median',
    other_judges: scoresOf(round, contest.winner).filter(({ agent }) => objecting.length > 0 && !objecting.includes(agent))
      .map(({ agent, score }) => ({ agent, score: Math.floor(score) })),
  };
}
