// Converts Markdown to a tree of texts and [tag, attributes, children], with the lexer of marked.
// HTML, link definitions, targets and titles remain visible text.

// Noncharacters that protect tabs and bars from the lexer.
const TAB = '\ufdd0', BAR = '\ufdd1';
const restored = (text) => text.replaceAll(TAB, '\t').replaceAll(BAR, '|');

// A single $ opens before a character, and closes behind one and before the end of the word. So
// prices and the variables of a shell are no formulas.
const DOLLARS = /\$(?![\s$])((?:\\.|[^\\$`\n])+?)(?<!\s)\$(?![A-Za-z0-9])/;
const INLINE = new RegExp(`^(?:${DOLLARS.source}|\\\\\\(([^]+?)\\\\\\))`);
// Without a sign of mathematics, \[1\] inside a line is a pair of escaped brackets.
const DISPLAY = /^(?:\$\$([^`]+?)\$\$|\\\[(?=\s|[^\]]*?(?:[\^_=+]|\\[a-z]))([^]+?)\\\])/;
const BLOCK = /^ {0,3}(?:\$\$((?:(?!\$\$|\n\n)[^])+)\$\$|\\\[((?:(?!\\\]|\n\n)[^])+)\\\]) *(?:\n|$)/;
const BLOCK_START = /\n {0,3}(?:\$\$|\\\[)/;
const CODE_OR_FORMULA = new RegExp(`\`[^\`\\n]+\`|${DOLLARS.source}|\\\\\\(.+?\\\\\\)`, 'g');

const formulaRule = (pattern, display) => (source) => {
  const match = pattern.exec(source);
  return match && { type: 'formula', raw: match[0], tex: match[1] ?? match[2], display };
};

const EXTENSIONS = {
  block: [formulaRule(BLOCK, true)],
  startBlock: [(source) => {
    const start = source.search(BLOCK_START);
    return start >= 0 && BLOCK.test(source.slice(start + 1)) ? start : -1;
  }],
  inline: [formulaRule(DISPLAY, true), formulaRule(INLINE, false)],
  startInline: [(source) => source.indexOf('$')],
};

const cellsIn = (line) => line.trim().replace(/^\|/, '').replace(/\|$/, '').split(/(?<!\\)\|/).length;

const tokenizerOf = (marked) => new class extends marked.Tokenizer {
  html() {}
  tag() {}
  def() {}

  // A line of a formula can consist of "=".
  lheading(source) {
    const raw = this.rules.block.lheading.exec(source)?.[0];
    return raw && !BLOCK_START.test(raw) && super.lheading(source);
  }

  // The lexer would split cells inside code and formulas, and drop surplus cells.
  table(source) {
    const raw = this.rules.block.table.exec(source)?.[0];
    if (!raw) return undefined;
    const [head, ...rows] = raw.split('\n');
    const fits = (row) => cellsIn(row) <= cellsIn(head);
    const joined = rows.map((row) => (fits(row) ? row
      : row.replaceAll(CODE_OR_FORMULA, (span) => span.replaceAll(/(?<!\\)\|/g, BAR))));
    return joined.every(fits) && super.table([head, ...joined].join('\n'));
  }
}();

// The lexer replaces tabs at the start of a line by spaces, which breaks a Makefile.
function withTabsInCode(text) {
  let fence = null, indent = 0;
  return text.split(/\r\n?|\n/).map((line) => {
    const [, before, mark, rest] = /^([ \t]*)(`{3,}|~{3,})(.*)/.exec(line) ?? [];
    if (fence === null) {
      if (mark && !rest.includes('`')) [fence, indent] = [mark, before.length];
      return line;
    }
    if (!mark?.startsWith(fence) || rest.trim() !== '')
      return line.slice(0, indent) + line.slice(indent).replaceAll('\t', TAB);
    fence = null;
    return line;
  }).join('\n');
}

const ENTITIES = new Map(Object.entries({
  amp: '&', lt: '<', gt: '>', quot: '"', apos: '\'', nbsp: '\u00a0', ndash: '–', mdash: '—',
  hellip: '…', times: '×', deg: '°', copy: '©', larr: '←', rarr: '→', le: '≤', ge: '≥',
}));

/** Replaces numeric and common named entities. Others stay as they are. */
export const decoded = (text) =>
  text.replaceAll(/&(?:#(\d{1,7}|x[\da-f]{1,6})|(\w+));/gi, (all, number, name) => {
    if (name) return ENTITIES.get(name) ?? all;
    const point = Number(`0${number}`);
    return point > 0 && point <= 0x10FFFF ? String.fromCodePoint(point) : all;
  });

const nodes = (tokens) => tokens.flatMap(nodesOf);
const wrap = (tag, token) => [[tag, {}, nodes(token.tokens)]];

function linkNodes(token, label) {
  const target = ['link', { target: restored(decoded(token.href)) }, []];
  const title = token.title ? [` “${decoded(token.title)}”`] : [];
  return token.text === token.href ? [target, ...title] : [...label, ' (', target, ...title, ')'];
}

function tableNode({ header, rows, align }) {
  const row = (tag, cells) =>
    ['tr', {}, cells.map((cell, i) => [tag, { align: align[i] }, nodes(cell.tokens)])];
  return ['table', {},
    [['thead', {}, [row('th', header)]], ['tbody', {}, rows.map((cells) => row('td', cells))]]];
}

const itemNode = ({ task, checked, tokens }) =>
  ['li', {}, [...task ? [checked ? '[x] ' : '[ ] '] : [], ...nodes(tokens)]];

function nodesOf(token) {
  switch (token.type) {
    case 'space': return [];
    case 'hr': case 'br': return [[token.type, {}, []]];
    case 'em': case 'strong': case 'blockquote': return wrap(token.type, token);
    // "~5 to ~10" is no deletion.
    case 'del': return token.raw.startsWith('~~') ? wrap('del', token) : ['~', ...nodes(token.tokens), '~'];
    case 'paragraph': return wrap('p', token);
    // The first two levels belong to the page.
    case 'heading': return wrap(`h${Math.min(Math.max(token.depth + 1, 3), 5)}`, token);
    case 'list': return [[token.ordered ? 'ol' : 'ul', { start: token.start }, token.items.map(itemNode)]];
    case 'table': return [tableNode(token)];
    case 'code': {
      const text = restored(token.text);
      return [['pre', { language: token.lang ?? '', text }, [text]]];
    }
    case 'codespan': return [['code', {}, [restored(decoded(token.text))]]];
    case 'formula':
      return [['tex', { tex: restored(token.tex), display: token.display },
        [['code', {}, [restored(token.raw.trim())]]]]];
    case 'link':
      return token.raw.startsWith('[') ? linkNodes(token, nodes(token.tokens))
        : token.href.startsWith('mailto:') ? [token.raw]
          : [['link', { target: restored(decoded(token.href)) }, []]];
    case 'image': return linkNodes(token, [`Picture: ${decoded(token.text)}`]);
    case 'escape': return [token.raw.slice(1)];
    default: return token.tokens ? wrap('p', token) : [restored(decoded(token.raw))];
  }
}

export const treeOf = (marked, text) => nodes(marked.Lexer.lex(withTabsInCode(text),
  { gfm: true, breaks: true, tokenizer: tokenizerOf(marked), extensions: EXTENSIONS }));
