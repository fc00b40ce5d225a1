// The signed reply of a review (SPEC.md, "The signed text of a review"). Its bytes are frozen.

const NON_JOINER = '\u200c';

const inert = (text) => text.replace(/`[^`]+`|[`\\*_[\]<>&~|$@#]|:(?=\/)|[wW]{2}\./g, (found) => {
  if (found[0] === '`') return found.length > 1 ? found : '\'';
  if (found.endsWith('.')) return `${found.slice(0, 2)}${NON_JOINER}.`;
  return '@#:'.includes(found) ? found + NON_JOINER : `\\${found}`;
});

const codeSpan = (text) => `\`${text.replaceAll('`', '\'')}\``;
const byJudges = (verb, { length }) => (length > 0 ? `, ${verb} by ${length} judge${length > 1 ? 's' : ''}` : '');

const placesOf = ({ texts }) => [...new Set(
    texts.filter(({ line }) => line).map(({ file, line }) => (file ? `${file}:${line}` : `line ${line}`)))];

const countsOf = ({ asked, found_by: found, confirmed_by: confirmed, refuted_by: refuted }) =>
  `found by ${found.length} of ${asked}${found.length < asked ? ` (${found.join(', ')})` : ''}${
    byJudges('confirmed', confirmed)}${byJudges('refuted', refuted)}`;

function item(one) {
  const head = [`- **${one.severity}**`, ...placesOf(one).map(codeSpan)].join(' ');
  const quote = one.quote ? `  > ${codeSpan(one.quote)}\n` : '';
  return `${head}, ${inert(countsOf(one))}: ${inert(one.text)}\n${quote}`.replace(/[\u2028\u2029]/g, ' ');
}

/** [title, findings] of each part of the list that has any. */
const partsOf = (findings) => [
  ['Findings', findings.filter(({ unfolded }) => unfolded)],
  ['Unconfirmed findings of one member', findings.filter(({ unfolded, level }) => !unfolded && level === 'low')],
  ['Refuted by the judges', findings.filter(({ level }) => level === 'rejected')],
].filter(([, part]) => part.length > 0);

function whoReviewed(reviewers) {
  const list = (field, words = ({ name }) => name) => reviewers.filter((one) => one[field]).map(words).join(', ');
  const missing = list('missing'), cut = list('cut_findings', (one) => `${one.cut_findings} of ${one.name}`);
  return `Reviewed by ${list('answered')}.${
    missing && ` Incomplete: the findings or scores of ${missing} are missing.`}${
    cut && ` Findings beyond a member's share were cut: ${cut}.`}`;
}

export function reviewMarkdown({ findings, reviewers }) {
  const parts = partsOf(findings).map(([title, part]) => `### ${title}\n\n${part.map(item).join('')}\n`);
  const clean = findings.length === 0 && !reviewers.some(({ missing }) => missing);
  return (clean ? 'No findings.\n\n' : parts.join('')) + inert(whoReviewed(reviewers));
}
