// The words of the line above an answer. `confidence` and `summary`: as in a node's report.

const MAX_NAMED_MEMBERS = 2;

export const levelInWords = ({ level, basis }) => (basis === 'judges_reject' ? 'rejected by the judges' : `${level} confidence`);

/** `judges`: their number, if it is known. */
export function objectorsInWords({ objections, more_objections: more }, judges) {
  const count = objections.length + more, hasTotal = judges > 1 && judges >= count;
  if (count === 0) return null;
  return `${count}${hasTotal ? ` of ${judges}` : ''} ${count === 1 && !hasTotal ? 'judge' : 'judges'} ${count === 1 ? 'objects' : 'object'}`;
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
 * the cause can quote members. `answers`: their number. `absent`, `unscored` and `unread`: the known names of the
 * members without an answer, of the judges without scores, and of the authors of too long answers.
 */
export function lineInWords({ confidence, summary, answers = confidence.asked, absent = [], unscored = [], unread = [] }, label) {
  const { level, asked, judged = 0, judges = 0 } = confidence, objections = objectorsInWords(summary, judged);
  const onlyUnscored = unscored.filter((name) => !absent.includes(name)), namedOnce = unscored.length - onlyUnscored.length;
  return {
    level: levelInWords(confidence) + (level === 'high' && objections ? ' in the result' : ''),
    cause: summary.cause,
    rivals: rivalsInWords(summary),
    objections,
    absent: missingInWords('no answer from', asked - answers, absent.map(label), 'member'),
    unscored: missingInWords('no scores from', judges - judged - namedOnce, onlyUnscored.map(label), 'judge'),
    unread: missingInWords('not read because of its length: the answer of', unread.length, unread.map(label), 'member'),
  };
}
