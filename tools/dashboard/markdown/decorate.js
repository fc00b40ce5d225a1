// Replaces the formulas of a tree by MathML from KaTeX, and colours its code with highlight.js.

import { countHidden } from '../dom.js';
import { decoded } from './tree.js';

const MAX_FORMULA_LENGTH = 10_000;
// KaTeX's commands that can drop an argument. A phantom of digits and signs only aligns a sum.
const HIDES = new RegExp(String.raw`\\([hv]?phantom(?!\{[\d\s.,+=-]*\})|[gex]?def|(future)?let|` +
  '(new|renew|provide)command|mathchoice|TextOrMath|(err)?message|show|[a-z]*@[a-z@]+|' +
  'url|href|html[A-Za-z]+|includegraphics|smash)(?![a-zA-Z])');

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

function mathOf(node, alphabet) {
  if (typeof node === 'string') return alphabet ? inAlphabet(node, alphabet) : node;
  const [tag, attributes, children] = node;
  return [tag, attributes, children.filter(([name]) => name !== 'annotation')
    .map((child) => mathOf(child, ALPHABETS.get(attributes.mathvariant)))];
}

function formula(katex, { tex, display }) {
  // Only the source can show invisible characters and words.
  if (tex.length > MAX_FORMULA_LENGTH || countHidden(tex) > 0 || HIDES.test(tex)) return null;
  // In TeX, "%" would hide the rest of the line.
  const [[, , [math]]] = treeOfMarkup(katex.renderToString(tex.replaceAll(/\\.|%/g,
    (match) => (match === '%' ? '\\%' : match)),
  { output: 'mathml', displayMode: display, strict: 'ignore', trust: false }));
  return display ? ['formula', {}, [mathOf(math)]] : mathOf(math);
}

const textOf = (node) => (typeof node === 'string' ? node : node[2].map(textOf).join(''));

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
