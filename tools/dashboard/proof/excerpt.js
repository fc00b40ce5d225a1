// The beginning of an answer on one line (node/report/excerpt.cc).
import { trimmed } from './input.js';
import { prefixOf } from './merge.js';

const EXCERPT_BYTES = 128, SOURCE_BYTES = 2000;

// Each match is replaced by its two groups.
const MARKS = [
  /^ *(?:(?:```|~~~)[^`\n]*|[-|:*_= ]{3,})$()()/gm,
  /^ *(?:#{1,6} +|[>*+-] +(\D))()/gm,
  /^\|(.*)\|$()/gm,
  /!?\[([^\]\n]*)\]\(https?:[^)\n]*\)()/g,
  /(^|[ \n("])\*{1,3}([^ \n*](?:[^*\n]*[^ \n*])?)\*{1,3}/g,
  /`+()()/g,
];

function excerptOf(text, clean) {
  const whole = new TextEncoder().encode(text), start = clean(prefixOf(whole, SOURCE_BYTES));
  const line = new TextEncoder().encode(trimmed(start.replaceAll(/[ \t\r\n]+/g, ' ')));
  return prefixOf(line, EXCERPT_BYTES) + (line.length > EXCERPT_BYTES || whole.length > SOURCE_BYTES ? '…' : '');
}

export const literalExcerpt = (text) => excerptOf(text, String);

/** Without the marks of Markdown. */
export const plainExcerpt = (markdown) => excerptOf(markdown,
  (start) => MARKS.reduce((text, mark) => text.replaceAll(mark, '$1$2'), start.replaceAll('\r', '')));
