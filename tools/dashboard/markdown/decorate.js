// Replaces the formulas of a tree by MathML from KaTeX, and colours its code with highlight.js.

import { countHidden } from '../dom.js';

const MAX_FORMULA_LENGTH = 10_000;
// Macros can expand without a limit, and messages go to the browser's console.
const PROGRAMS = /\\(?:[gex]?def|(?:future)?let|(?:new|renew|provide)command|(?:err)?message|show)(?![a-zA-Z])/;
// The typeset formula would mean something else: 2^10, 10^-3, X ~ N, S = {1, 2}, and a negated long arrow.
const MISREAD =
  /[\^_]\d\.?\d|\^-\w|\^\(|\\sqrt *\d\d|(?:^|[\s(])~|(?:^|[=(])\s*\{[^\\=]*,|\\not\s*\\(?:[!,;]|implie|iff|[lL]ong)/;
// The parts of a formula that only arrange it. A phantom of zeros and signs aligns a sum.
const LAYOUT = new RegExp(String.raw`\\begin\{(?:array|alignedat)\}\{[^}]*\}|\\phantom\{[0\s.,+=-]*\}|` +
  String.raw`\\(?:begin|end|color|textcolor|[hv]space)\{[^}]*\}|\\\\(?:\[[\d.]+[a-z]{2}\])?|\\[a-zA-Z]+\*?`, 'g');

const ENTITIES = { amp: '&', lt: '<', gt: '>', quot: '"', '#x27': '\'' };
const decoded = (text) => text.replaceAll(/&(amp|lt|gt|quot|#x27);/g, (_, name) => ENTITIES[name]);

/** The tree of the markup that these libraries write: tags, quoted attributes and texts. */
function treeOfMarkup(markup) {
  const open = [['', {}, []]];
  for (const [, closes, tag, rest, text] of markup.matchAll(/<(\/?)(\w+)([^>]*)>|([^<]+)/g)) {
    if (text !== undefined) {
      open.at(-1)[2].push(decoded(text));
    } else if (closes) {
      open.pop();
    } else {
      const attributes = [...rest.matchAll(/(\w+)="([^"]*)"/g)].map((match) => match.slice(1));
      const node = [tag, Object.fromEntries(attributes), []];
      open.at(-1)[2].push(node);
      if (!rest.endsWith('/')) open.push(node);
    }
  }
  return open[0][2];
}

// Chromium ignores mathvariant, so Unicode's mathematical letters replace it: the code point of
// "A", and the letters that have older code points.
const ALPHABETS = new Map([
  ['double-struck', [0x1D538, 'CℂHℍNℕPℙQℚRℝZℤ']],
  ['script', [0x1D49C, 'BℬEℰFℱHℋIℐLℒMℳRℛeℯgℊoℴ']],
  ['fraktur', [0x1D504, 'CℭHℌIℑRℜZℨ']],
]);

const inAlphabet = (text, [first, older]) => text.replaceAll(/[A-Za-z]/g, (letter) =>
  (older.includes(letter) ? older[older.indexOf(letter) + 1]
    : String.fromCodePoint(first + letter.charCodeAt(0) - (letter < 'a' ? 65 : 71))));

// Chromium ignores line breaks in a formula, so each line becomes the row of a table.
function inLines(children) {
  const lines = [[]];
  for (const child of children) {
    if (child[1]?.linebreak) lines.push([]);
    else lines.at(-1).push(child);
  }
  return lines.length === 1 ? children
    : [['mtable', { displaystyle: 'true' }, lines.map((line) => ['mtr', {}, [['mtd', {}, line]]])]];
}

const textOf = (node) => (typeof node === 'string' ? node : node[0] === 'mphantom' ? '' : node[2].map(textOf).join(''));

function mathOf(node, alphabet) {
  if (typeof node === 'string') return alphabet ? inAlphabet(node, alphabet) : node;
  const [tag, attributes, children] = node;
  // Chromium does not stretch this bar, which marks the period of 0.142857…
  if (tag === 'mover' && textOf(children[1]) === '‾') return mathOf(['menclose', { notation: 'top' }, [children[0]]]);
  // The page ignores wider spaces, which would join the numbers beside them.
  if (tag === 'mspace' && parseFloat(attributes.width) > 2) attributes.width = '2em';
  return [tag, attributes, inLines(children.filter(([name]) => name !== 'annotation')
    .map((child) => mathOf(child, ALPHABETS.get(attributes.mathvariant))))];
}

const symbolsOf = (text) =>
  text.normalize('NFKD').replaceAll('−', '-').replaceAll('∗', '*').match(/[\p{L}\p{N}+*/=<>%-]/gu) ?? [];

function showsAll(math, tex) {
  const shown = new Map();
  for (const symbol of symbolsOf(textOf(math))) shown.set(symbol, (shown.get(symbol) ?? 0) + 1);
  return symbolsOf(tex.replaceAll(LAYOUT, '')).every((symbol) => shown.set(symbol, shown.get(symbol) - 1).get(symbol) >= 0);
}

// TeX would join equations that stand below each other: "x = 5y = 6".
function withBreaks(tex) {
  if (/\\begin|\\\\/.test(tex)) return tex;
  const isEquation = (line = '') => /^\s*[^=\s][^=]*=.*[^\s=+*/,-]\s*$/.test(line.replaceAll(/\{[^{}]*\}/g, 'x'));
  return tex.split('\n').map((line, i, lines) => (isEquation(line) && isEquation(lines[i + 1]) ? `${line} \\\\` : line))
    .join('\n');
}

/** Null if the formula would lose a letter, a digit, an operator or an invisible character. */
function formula(katex, { tex, display, source }) {
  if (tex.length > MAX_FORMULA_LENGTH || countHidden(tex) > 0 || PROGRAMS.test(tex) || MISREAD.test(tex)) return null;
  // In TeX, "%" would hide the rest of the line, and "2 3" would become "23".
  const literal = (display ? withBreaks(tex) : tex).replaceAll(/\\.|%/g, (match) => (match === '%' ? '\\%' : match))
    .replaceAll(/(?<=\d)(?<!\\[dt]?(?:frac|binom)\s*\d)\s+(?=\d)/g, '\\ ');
  const [[, , [markup]]] = treeOfMarkup(katex.renderToString(literal,
    { output: 'mathml', displayMode: display, strict: 'ignore', trust: false }));
  const math = mathOf(markup);
  return showsAll(math, tex) ? ['drawn', { source }, [display ? ['formula', {}, [math]] : math]] : null;
}

function coloured(hljs, attributes) {
  const [language] = attributes.language.split(/\s/);
  if (!hljs.getLanguage(language)) return null;
  const node = ['pre', attributes, treeOfMarkup(hljs.highlight(language, attributes.text, true).value)];
  return textOf(node) === attributes.text ? node : null;
}

const LIBRARIES = {
  katex: { applies: ([tag]) => tag === 'tex', convert: formula },
  hljs: { applies: ([tag, { language }]) => tag === 'pre' && language !== '', convert: coloured },
};

const has = (tree, test) =>
  tree.some((node) => typeof node !== 'string' && (test(node) || has(node[2], test)));

/** The names of the libraries that can improve this tree. */
export const needs = (tree) =>
  Object.keys(LIBRARIES).filter((name) => has(tree, LIBRARIES[name].applies));

export const decorate = (tree, name, library) => tree.map((node) => {
  if (typeof node === 'string') return node;
  const { applies, convert } = LIBRARIES[name];
  if (!applies(node)) return [node[0], node[1], decorate(node[2], name, library)];
  try {
    return convert(library, node[1]) ?? node;
  } catch {
    return node;  // an invalid formula keeps its source
  }
});
