// The beginning of an answer on one line (node/questions/report/excerpt.cc).
import { prefixOf } from './merge.js';

const EXCERPT_BYTES = 128, SOURCE_BYTES = 2000;

const CODE = /(```[^]*?(?:```|(?![^]))|~~~[^]*?(?:~~~|(?![^]))|`[^`\n]+`)/;
// Each match is replaced by its two groups, but code stays as it is.
const MARKS = [
  /^ *[-|:*_= ]{3,}$()()/,
  /^ *(?:#{1,6} +|[>*+-] +(\D))()/,
  /^\|(.*)\|$()/,
  /!?\[([^\]\n]*)\]\(https?:[^)\n]*\)()/,
  /(^|[ \n("])\*{2,3}([^ \n*](?:[^*\n]*[^ \n*])?)\*{2,3}/,
  /(^|[ \n("])\*([^ \n*](?:[^*\n]*[^ \n*])?)\*\B/,
].map((mark) => new RegExp(`${CODE.source}|${mark.source}`, 'gm'));
const MARKS_OF_CODE = /(?:`{3,}|~{3,})[^`\n]*\n([^]*?)(?:`{3,}|~{3,}|$)|`+/g;

function excerptOf(text, clean) {
  const whole = new TextEncoder().encode(text), start = clean(prefixOf(whole, SOURCE_BYTES));
  const line = new TextEncoder().encode(start.replaceAll(/[ \t\r\n]+/g, ' ').replaceAll(/^[ \v\f]+|[ \v\f]+$/g, ''));
  return prefixOf(line, EXCERPT_BYTES) + (line.length > EXCERPT_BYTES || whole.length > SOURCE_BYTES ? '…' : '');
}

export const literalExcerpt = (text) => excerptOf(text, String);

/** Without the marks of Markdown. */
export const plainExcerpt = (markdown) => excerptOf(markdown,
  (start) => MARKS.reduce((text, mark) => text.replaceAll(mark, '$1$2$3'), start.replaceAll('\r', ''))
    .replaceAll(MARKS_OF_CODE, '$1'));
