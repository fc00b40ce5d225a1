// Converts the text of one block to nodes. Each character stays as it is, unless a rule consumes it
// as a mark. Escapes, entities and HTML have no rule, because they also occur in paths and in code.

const { raw } = String;

// A mark stands outside of words. Scripts without spaces have no such boundary.
const UNSPACED = raw`\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Thai}\u3000-\u303f\uff00-\uff20`;
const OPENS = raw`(?<=^|[\s:([“‘«„—–${UNSPACED}]|(?:^|\s)["'])`;
const CLOSES = raw`(?=$|[\s)\]"'”’»—–${UNSPACED}]|[.,:;!?]+(?![\w*]))`;
// A single star is also an operator, so it can only enclose words.
const WORDS = raw`(?=["“(]?(?:\p{L}{2}|[a\p{Lu}] \p{L}{2}))[\p{L}\p{M}\p{N} .,:!?'’"“”()&—–-]{1,500}(?<! )`;
// Stars in a span of code close nothing, and neither do those that begin a name, as in f(**options).
const IN_STRONG = raw`\x60+[^\x60\n]{1,500}\x60+(?!\x60)|(?![\s([{]\*\*[^\s*])[^\x60\n]`;
const STRONG = raw`(?![\s*/.,)])(?:${IN_STRONG}){1,2000}?(?<![\s/\\])(?!(?<=\w)\*\*[A-Za-z_])`;

export const CODE = raw`(?<!\x60)(?<ticks>\x60+)(?<code>[^\x60\n](?:[^\n]*?[^\x60\n])??)\k<ticks>(?!\x60)`;
export const DOLLARS = raw`(?<![\\$A-Za-z\d])\$(?![\s$])(?<tex>(?:\\.|[^\\$\x60\n])+?)(?<!\s)\$(?![A-Za-z\d({$])`;
// Some models put a space inside of both signs. Next to a number, such a sign belongs to a price: "5 $", "$ 5".
const SPACED_DOLLARS = raw`${OPENS}(?<!\d\s)\$ (?![\s+*/=,.])(?<tex>(?:\\.|[^\\$\x60\n])+?) \$(?!\s\d)${CLOSES}`;

const count = (text, pattern) => text.match(pattern)?.length ?? 0;

// The argument of a function can have words, as in P(not A).
const withoutArguments = (tex) => tex.replaceAll(/(?<=\p{L})(?:\([^()]*\)|\[[^[\]]*\])/gu, '()');

// Dollar signs also belong to prices and variables. Without a command of TeX, they need a whole
// expression between them: balanced brackets, no adjacent words, and no operator at its end.
const isFormula = (tex) => /\\[a-z]{2}|\\[$%{]/i.test(tex) ||
  (count(tex, /[([{]/g) === count(tex, /[)\]}]/g) && !/[\p{L}\p{N}] +[\p{L}\p{N}]|\*\*|"|^\s*[;,:)]/u.test(withoutArguments(tex)) &&
    /[\p{L}\p{N}]/u.test(tex) && /(?:[\p{L}\p{N})\]}|!'%°]|\^.|\d\.)\s*$/u.test(tex));

// SQL has the body of a function between such signs.
const isDisplay = (tex) => /\\[a-z]{2}/i.test(tex) ||
  (!/;\s*$|\p{L}{2}\s+[\p{L}\p{N}]/mu.test(withoutArguments(tex)) && (tex.includes('\n') || isFormula(tex)));

const formula = (display, applies) => ({ tex }, source, before) =>
  applies(tex, before) && [['tex', { tex, display, source }, [source]]];

// The same brackets are escaped in regular expressions, in strings, and around the options of a command.
const standsAlone = (tex, before) => /\\[a-z]{2}|^\^|^_/i.test(tex) ||
  !(/[\w/\\"'^|]/.test(before) || /\s-[a-z]{3,} [^-+=]|[^^_][*+]$/.test(tex));

// A closing bracket belongs to the address only if the address opens it.
const ADDRESS = raw`https?://(?:[^\s<>()[\]"\x60\u3000-\u303f\uff00-\uff20]|\([^\s<>()]*\))+`;
const link = (target) => ['link', { target }, []];

const wrap = (tag) => ({ inner }) => [[tag, {}, inline(inner)]];

// The first rule that matches at a position applies. It returns nodes, or false to decline.
const RULES = [
  [CODE, ({ code }) => [['code', {}, [/^ .*`.* $/.test(code) ? code.slice(1, -1) : code]]]],
  [raw`\$\$(?<tex>[^\x60]+?)\$\$(?!\$(?!\$))`, formula(true, isDisplay)],
  [raw`\\\[(?<tex>[^]+?)\\\]`,
    formula(true, (tex, before) => /^\s|[=+^]|\\[a-z]{2}/.test(tex) && standsAlone(tex, before))],
  [raw`\\\((?<tex>[^]+?)\\\)`, formula(false, standsAlone)],
  [DOLLARS, formula(false, isFormula)],
  // A word at the beginning is prose or a command after a shell's prompt, unless it gets a value.
  [SPACED_DOLLARS, formula(false, (tex) => isFormula(tex) && !/^(?:\p{L}\p{Ll}+|\p{Lo}+)(?:$| [^=\\])/u.test(tex))],
  [raw`(?<=^|[\s(])\\\$(?=\d)`, (_, source) => [['drawn', { source }, ['$']]]],
  [raw`(?<![!\w\])])\[(?<label>[^[\]\n]+)\]\((?<target>${ADDRESS})\)`,
    ({ label, target }) => [...inline(label), ' (', link(target), ')']],
  [raw`${ADDRESS}(?<![.,:;!?'*_~])`, (_, target) => [link(target)]],
  [raw`${OPENS}\*\*\*(?<inner>${STRONG})\*\*\*${CLOSES}`, (groups) => [['em', {}, wrap('strong')(groups)]]],
  [raw`${OPENS}\*\*(?<inner>${STRONG})\*\*(?![\d(*])`, wrap('strong')],
  [raw`${OPENS}~~(?<inner>${STRONG})~~${CLOSES}`, wrap('del')],
  // Without a space, underscores belong to a name. In quotation marks or after an option, it is a pattern.
  [raw`${OPENS}(?<!["']|\s--?[a-z]+ )(?<mark>\*|_(?=[^_]* ))(?<inner>${WORDS})\k<mark>${CLOSES}`,
    (groups, source) => [['drawn', { source }, wrap('em')(groups)]]],
].map(([pattern, convert]) => [new RegExp(pattern, 'uy'), convert]);

function nodesAt(text, at) {
  for (const [pattern, convert] of RULES) {
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    const nodes = match && convert(match.groups, match[0], text[at - 1] ?? '');
    if (nodes) return { nodes, end: at + match[0].length };
  }
  return null;
}

/** Returns a list of texts and [tag, attributes, children]. */
export function inline(text) {
  const nodes = [];
  let from = 0;
  for (const { index } of text.matchAll(/[`$\\[*_~]|http/g)) {
    const found = index >= from && nodesAt(text, index);
    if (!found) continue;
    nodes.push(text.slice(from, index), ...found.nodes);
    from = found.end;
  }
  return [...nodes, text.slice(from)].filter((node) => node !== '');
}
