// The parts of a summary that need no proof, so that a page can show them before it loads the
// verifier. `confidence`: as in a report of the node or of a proof.

const MAX_NAMED_MEMBERS = 2;

export const levelInWords = ({ level, basis }) => (basis === 'judges_reject' ? 'rejected by the judges' : `${level} confidence`);

function causeInWords({ basis, agreeing, asked, result, objections = [] }, answers) {
  const objectors = [', no objection', ', but a judge objects'][objections.length] ?? ', but judges object';
  const agree = `${agreeing} of ${asked} agree on ${result ? JSON.stringify(result) : 'the result'}`;
  return {
    judges_reject: '',
    few_approvals: 'too few judges approve it',
    weak_scores: 'too few judges find it good',
    overturned: 'the members share another result',
    unchecked: 'not checked',
    differing_field: 'the members differ in a field',
    merged: 'merged answer',
    few_models: `${agree}, but few models`,
    objection: agree + objectors,
    good_scores: (answers === 1 ? 'the only answer' : `best of ${answers}`) + objectors,
    disagreement: agreeing === 1 ? 'no other model agrees' : `${agree}, at least as many on another`,
  }[basis] ?? agree;
}

function warningOf({ level, basis, text }) {
  if (basis === 'unchecked') return 'Not checked: too few of these models are large enough to judge answers.';
  return ['low', 'rejected'].includes(level) ? text : null;
}

/** A summary without the judges' scores of other answers. */
export const summaryOfConfidence = (confidence, answers = confidence.asked) => ({
  headline: confidence.level && [levelInWords(confidence), causeInWords(confidence, answers)].filter(Boolean).join(': '),
  warning: warningOf(confidence), detail: null, objections: confidence.objections ?? [], more_objections: 0,
  remark: null, other_results: [], revisable: false,
});

/** `judges`: their number, if it is known. */
export function objectorsInWords({ objections, more_objections: more }, judges) {
  const count = objections.length + more, hasTotal = judges > 1 && judges >= count;
  if (count === 0) return null;
  return `${count}${hasTotal ? ` of ${judges}` : ''} ${count === 1 && !hasTotal ? 'judge' : 'judges'} ${count === 1 ? 'objects' : 'object'}`;
}

// The headline's cause. It counts the answers instead of the asked members, so that an absence does not read as a disagreement.
function causeInLine({ basis, agreeing, asked }, { headline, objections }, answers) {
  // The line counts the objections itself.
  if (basis === 'good_scores') return causeInWords({ basis, objections }, answers).replace(/, but .*/, '');
  if (basis === 'unchecked') return 'not checked, because too few of these models are large enough to judge';
  const [, cause] = headline.match(/: (.*)/s) ?? [], [counts, only = '', quote] = cause?.match(/^(only )?\d+ of \d+ agree(?: on (".*"))?/s) ?? [];
  if (!counts && cause !== 'no other model agrees') return cause;
  if (agreeing === 1) return answers === 1 ? 'the only answer' : 'no other answer has this result';
  const all = answers === 2 ? 'both' : `all ${answers}`, share = agreeing < answers ? `${only}${agreeing} of ${answers}` : all;
  return `${share}${answers < asked ? ' answers' : ''} agree on ${quote ?? 'the result'}${basis === 'few_models' ? ', but few models' : ''}`;
}

function rivalsInWords({ other_results: others }) {
  const count = others.flatMap(({ agents }) => agents).length;
  if (count === 0) return null;
  const rejected = others.every(({ standing }) => standing === 'rejected') ? ', which the judges reject' : '';
  return `${count} ${count === 1 ? 'gives' : 'give'} ${others.length === 1 ? 'another result' : 'other results'}${rejected}`;
}

function missingInWords(opening, count, labels, noun) {
  if (count <= 0) return null;
  const canName = labels.length === count && count <= MAX_NAMED_MEMBERS;
  return `${opening} ${canName ? labels.join(' and ') : `${count} ${noun}${count === 1 ? '' : 's'}`}`;
}

/**
 * The confidence in one line: {level, cause, rivals, objections, absent, unscored, unread}, each a text or null. Only
 * the cause can quote members, and only as the headline does. `answers`: their number. `absent`, `unscored` and `unread`:
 * the known names of the members without an answer, of the judges without scores, and of the authors of too long answers.
 */
export function lineInWords({ confidence, summary, answers = confidence.asked, absent = [], unscored = [], unread = [] }, label) {
  const { level, asked, judged = 0, judges = 0 } = confidence, objections = objectorsInWords(summary, judged);
  const onlyUnscored = unscored.filter((name) => !absent.includes(name)), namedOnce = unscored.length - onlyUnscored.length;
  return {
    level: levelInWords(confidence) + (level === 'high' && objections ? ' in the result' : ''),
    cause: causeInLine(confidence, summary, answers) ?? null,
    rivals: rivalsInWords(summary),
    objections,
    absent: missingInWords('no answer from', asked - answers, absent.map(label), 'member'),
    unscored: missingInWords('no scores from', judges - judged - namedOnce, onlyUnscored.map(label), 'judge'),
    unread: missingInWords('not read because of its length: the answer of', unread.length, unread.map(label), 'member'),
  };
}

/** The winner's result, and those that contradict it. Empty if none does, as with essays and greetings. */
export function disputed(results, basis) {
  if (['good_scores', 'weak_scores', 'judgement'].includes(basis)) return [];
  const different = results.filter(({ stated }, place) => stated || place === 0 || basis === 'disagreement');
  return different.length > 1 ? different : [];
}
