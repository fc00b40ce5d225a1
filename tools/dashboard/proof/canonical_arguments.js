// One form for all spellings of a tool call's arguments, or of a structured answer (SPEC.md,
// section 8). Two texts have the same form exactly if they do in node/core/canonical_arguments.cc.
import { MAX_ARGUMENTS_DEPTH } from './limits.js';

const MAX_EXPONENT_DIGITS = 9;
const EXACT_DIGITS = 15;  // of a double
const MAX_LEADING_ZEROS = 20;

// The brackets, strings, numbers and words of valid JSON.
function* tokensOf(json, token = /["[\]{}]|[\w.+-]+/g) {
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

// The normal spelling. The value is 0.DIGITS times ten to the power of `point`.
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
  const kept = digits.slice(first, last + 1);
  const split = (at) => sign + kept.slice(0, at) + (at < kept.length ? `.${kept.slice(at)}` : '');
  if (rounded || point < -MAX_LEADING_ZEROS) return `${split(1)}e${point - 1}`;
  if (point <= 0) return `${sign}0.${'0'.repeat(-point)}${kept}`;
  return split(point) + '0'.repeat(Math.max(point - kept.length, 0));
}

function scalarOf(token) {
  if (token[0] === '"') return JSON.stringify(stringOf(token));
  return /^[-\d]/.test(token) ? numberOf(token) : token;
}

// {value, repeated}: whether an object repeats a name. Null if the text is not JSON, or if parsers
// can read it differently for another reason.
function read(json, prose = []) {
  const tokens = tokensOf(json);
  let repeated = false;
  const objectOf = (depth) => {
    const names = new Set();
    const members = [];
    for (const token of itemsOf(tokens, depth)) {
      const name = stringOf(token);
      repeated ||= names.has(name);
      names.add(name);
      const value = valueOf(tokens.next().value, depth);
      const isProse = depth === 1 && value[0] === '"' && prose.includes(name);
      if (!isProse) members.push(JSON.stringify(name) + value);
    }
    return `{${members.sort()}}`;
  };
  const valueOf = (token, depth) => {
    if (token === '{') return objectOf(depth + 1);
    if (token !== '[') return scalarOf(token);
    return `[${Array.from(itemsOf(tokens, depth + 1), (first) => valueOf(first, depth + 1))}]`;
  };
  try {
    JSON.parse(json);  // only for the grammar: it rounds numbers and hides repeated names
    return { value: valueOf(tokens.next().value, 0), repeated };
  } catch (error) {
    // Some browsers throw a RangeError for very deep values.
    if (error instanceof SyntaxError || error instanceof RangeError) return null;
    throw error;
  }
}

// Returns null if the text is not JSON, or if parsers can read it differently.
export function canonicalValue(json, prose = []) {
  const found = read(json, prose);
  return found && !found.repeated ? found.value : null;
}

// The same for an object. Leaves out the members of the outermost object that `prose` names, if
// their value is a string.
export function canonicalArguments(json, prose) {
  const value = canonicalValue(json, prose);
  return value?.[0] === '{' ? value : null;
}

export const hasRepeatedName = (json) => Boolean(read(json)?.repeated);

// Without white space and needless escapes, and with plain numbers. The text has a canonical value.
export const normalSpelling = (json) =>
  Array.from(tokensOf(json, /["[\]{},:]|[\w.+-]+/g), scalarOf).join('');
