// The words of a scoreboard (node/questions/report/scoreboard_words.cc). They need no proof. `board`: see scoreboard.js.

const MAX_NAMED_JUDGES = 3;
const LEFT_OUT = {
  related: 'the judge is the author of a compared answer, or is related to it',
  copy: 'the scores of an equal answer stand for this one',
  other_judge: 'the rule takes the scores of one judge',
};

function causeOf({ rule, column, criteria }, { kind, count, of }, rival) {
  const prefer = `${count} of ${of} ${of === 1 ? 'judge' : 'judges'} ${count === 1 ? 'prefers' : 'prefer'} it to ${rival}`;
  const basis = rule === 'geometric_median' && criteria.length > 1 ? ` of the ${criteria.length} criteria` : '';
  return {
    score: `it has the best ${column}${basis}${count > 0 ? ' among the valid answers' : ''}`,
    members: `${count} of ${of} members give this result`,
    no_call: `${count} of ${of} members call no tool`,
    outvoted: `the answer of ${rival} is outvoted`,
    invalid: `the JSON of ${rival} has a repeated name`,
    unapproved: `too few judges approve the calls of ${rival}`,
    duel: 2 * count > of ? prefer : `${prefer}, and the median difference is in its favour`,
    most_duels: 'it wins the most duels between two answers, with draws decided at random',
    worst_duel: `its worst duel is better than that of ${rival}`,
    unread: `the answer of ${rival} is too long`,
    support: `a tie-break by the number of members puts it ahead of ${rival}`,
    lot: `a random tie-break puts it ahead of ${rival}`,
  }[kind];
}

function sentenceOf(board, label) {
  const winner = label(board.rows[0].agent), [first, second] = board.steps;
  if (!first) return `${winner} wins, because it gave the only answer.`;
  const cause = (step) => causeOf(board, step, label(step.rival));
  return `${winner} wins, because ${cause(first)}.${second ? ` Among the answers with this result, ${cause(second)}.` : ''}`;
}

function noteOf({ rule }, { kind, count, of }, rival) {
  if (kind === 'unread')
    return `${count === of ? 'The' : `${count} of ${of}`} judges did not read the answer of ${rival}, so its place shows no preference.`;
  if (kind === 'fault')
    return `More members give the result of ${rival}, but ${count} ${count === 1 ? 'judge finds' : 'judges find'} a clear fault in it.`;
  if (kind === 'number') return `More members give the result of ${rival}, but their number does not decide this round.`;
  const cause = {
    score: rule === 'geometric_median' ? 'the rule takes the geometric median of the single criteria, and not of these means' :
      'the rule does not rank by this median',
    outvoted: 'the rule first counts the members behind each result',
    invalid: 'its JSON has a repeated name',
    unapproved: 'too few judges approve its calls',
    support: 'the rule counts this as a tie',
    lot: 'the rule counts this as a tie',
  }[kind] ?? 'duels decide, in which each judge compares two answers';
  return `The scores of ${rival} have a higher median, but ${cause}.`;
}

function legendOf({ judges, rows }, label) {
  const cells = rows.flatMap((row) => row.cells).filter(Boolean);
  const ofJudges = (mark, text, has) =>
    (judges.some(has) ? [{ mark, text: `${text}: ${judges.filter(has).map(({ agent }) => label(agent)).join(', ')}` }] : []);
  return [
    ...ofJudges('!', 'objects to the winner', (_, i) => rows[0].cells[i]?.objects),
    ...ofJudges('*', 'far from the other judges', ({ far }) => far),
    ...ofJudges('~', 'only ranks the answers, so a low score means no fault', (judge) => judge.ranks_only),
    ...ofJudges('?', 'declined the answer, or read only a part', (_, i) => rows.some((row) => row.cells[i]?.unread && !row.cells[i].too_long)),
    ...ofJudges('-', 'no scores from', ({ scored }) => !scored),
    ...Object.entries(LEFT_OUT).filter(([cause]) => cells.some((cell) => cell.left_out === cause))
      .map(([, text]) => ({ mark: '( )', text: `not counted: ${text}` })),
  ];
}

/** Of a judge's single score. A cell can be the mean of the criteria, which is another number. */
export const unitOf = ({ reads }) => (reads === 'overall' ? 'of 20' : 'of 20 overall');

function othersOf({ other_judges: others }, label, unit) {
  if (others.length === 0) return null;
  if (others.length <= MAX_NAMED_JUDGES)
    return `No objection from ${others.map(({ agent, score }) => `${label(agent)} (${score} ${unit})`).join(', ')}.`;
  const scores = others.map(({ score }) => score), [lowest, highest] = [Math.min(...scores), Math.max(...scores)];
  return `No objection from the other ${others.length} judges (${lowest === highest ? '' : `${lowest} to `}${highest} ${unit}).`;
}

/** `label(agent)` names a member. All results are plain text. */
export const boardInWords = (board, label) => ({
  caption: `Each judge's ${board.reads === 'overall' ? 'overall score' : 'mean of the criteria'}, from 0 to 20`,
  sentence: sentenceOf(board, label),
  notes: board.doubts.map((doubt) => noteOf(board, doubt, label(doubt.rival))),
  legend: legendOf(board, label),
  others: othersOf(board, label, unitOf(board)),
});
