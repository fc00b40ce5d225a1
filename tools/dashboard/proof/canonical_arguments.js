// One form for all spellings of a tool call's arguments (docs/SPEC.md, section 8). Two texts have
// the same form exactly if they have the same form in node/core/canonical_arguments.cc.
import { MAX_ARGUMENTS_DEPTH } from './limits.js';

const MAX_EXPONENT_DIGITS = 9;
const EXACT_DIGITS = 15;  // of a double

// The brackets, strings, numbers and words of valid JSON.
function* tokensOf(json) {
  const token = /["[\]{}]|[\w.+-]+/g;
  for (let found = token.exec(json); found !== null; found = token.exec(json)) {
    if (found[0] === '"') {
      // A pattern for whole strings can exhaust the stack of the browser's matcher.
      let end = token.lastIndex;
      while (json[end] !== '"') end += json[end] === '\\' ? 2 : 1;
      token.lastIndex = end + 1;
    }
    yield json.slice(found.index, token.lastIndex);
  }
}

// The first token of each item up to the closing bracket. The caller reads the item's other tokens.
function* itemsOf(tokens, depth) {
  if (depth > MAX_ARGUMENTS_DEPTH) throw new SyntaxError('too many levels');
  for (let token = tokens.next().value; !']}'.includes(token); token = tokens.next().value) {
    yield token;
  }
}

function stringOf(token) {
  const text = JSON.parse(token);
  if (/\p{Surrogate}/u.test(text)) throw new SyntaxError('half a surrogate pair');
  return text;
}

// The value is 0.DIGITS times ten to the power of `point`.
function numberOf(token) {
  const [, sign, integer, fraction = '', exponentSign = '', exponent = ''] =
    token.match(/^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?)(\d+))?$/i);
  if (exponent.length > MAX_EXPONENT_DIGITS) throw new SyntaxError('the exponent is too long');
  const digits = integer + fraction;
  const first = digits.search(/[^0]/);
  if (first < 0) return '0';
  const last = [...digits].findLastIndex((digit) => digit !== '0');
  const point = integer.length + Number(exponentSign + exponent) - first;
  // Many parsers keep 9007199254740993, but round 9007199254740993.0.
  const rounded = point > EXACT_DIGITS && fraction + exponent !== '';
  return `${sign}${digits.slice(first, last + 1)}${rounded ? '~' : 'e'}${point}`;
}

function objectOf(tokens, depth, prose) {
  const names = new Set();
  const members = [];
  for (const token of itemsOf(tokens, depth)) {
    const name = stringOf(token);
    if (names.has(name)) throw new SyntaxError('a name is repeated');
    names.add(name);
    const value = valueOf(tokens.next().value, tokens, depth);
    if (value[0] !== '"' || !prose.includes(name)) members.push(JSON.stringify(name) + value);
  }
  return `{${members.sort()}}`;
}

function valueOf(token, tokens, depth) {
  if (token === '{') return objectOf(tokens, depth + 1, []);
  if (token === '[') {
    const items = itemsOf(tokens, depth + 1);
    return `[${Array.from(items, (first) => valueOf(first, tokens, depth + 1))}]`;
  }
  if (token[0] === '"') return JSON.stringify(stringOf(token));
  return ['true', 'false', 'null'].includes(token) ? token : numberOf(token);
}

// Leaves out the members of the outermost object that `prose` names, if their value is a string.
// Returns null if the text is not a JSON object, or if parsers can read it differently.
export function canonicalArguments(json, prose) {
  try {
    JSON.parse(json);  // only for the grammar: it rounds numbers and hides repeated names
    const tokens = tokensOf(json);
    return tokens.next().value === '{' ? objectOf(tokens, 1, prose) : null;
  } catch (error) {
    // Some browsers throw a RangeError for very deep values.
    if (error instanceof SyntaxError || error instanceof RangeError) return null;
    throw error;
  }
}
