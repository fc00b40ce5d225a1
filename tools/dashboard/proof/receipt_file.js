// Files with a receipt: its bytes, its JSON, or a whole reply (node/questions/report/receipt_json.cc).
import { asciiBytes, equal } from './bytes.js';
import { canonicalArguments } from './canonical_arguments.js';
import { ProofError } from './errors.js';
import { RECEIPT_MARK, ensure, verifyReceipt } from './receipt.js';

const PARTS = ['bytes', 'roster', 'query', 'winner', 'delivery'];
const ENCODINGS = { 0xFF: 'utf-16le', 0xFE: 'utf-16be' };  // by the first byte of the mark
// The only text that the API delivers after a failed round.
const REFUSAL = "The council's models declined to answer this request.";

const countNames = (json) => json.replaceAll(/\\./g, '').replaceAll(/"[^"]*"/g, '').split(':').length;

// A browser that cannot keep the digits gets a value that equals no signed one.
const keepLargeNumbers = (_, value, context) =>
  (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER
    ? JSON.rawJSON?.(context.source) ?? `rounded ${value}` : value);

function readJson(text) {
  try {
    const json = JSON.parse(text, keepLargeNumbers);
    if (countNames(text) !== countNames(JSON.stringify(json))) throw new Error('a name is repeated');
    const alone = Object.keys(json).every((name) => PARTS.includes(name));
    const receipt = (alone ? json : json.receipt ?? json.error?.receipt) ?? {};
    const decoded = (name) => [name, receipt[name] ? asciiBytes(atob(receipt[name])) : null];
    return { ...Object.fromEntries(PARTS.map(decoded)), reply: alone ? null : json };
  } catch (error) {
    throw new ProofError('encoding', error.message);
  }
}

/** The parts for verifyReceipt, and `reply`. Null if the file is of another kind. */
export function readReceiptFile(bytes) {
  if (equal(bytes.subarray(0, RECEIPT_MARK.length), RECEIPT_MARK)) return { bytes };
  const decoder = new TextDecoder(ENCODINGS[bytes[0]] ?? 'utf-8');
  if (!decoder.decode(bytes.subarray(0, 1024)).trimStart().startsWith('{')) return null;
  const file = readJson(decoder.decode(bytes));
  ensure(file.bytes, 'encoding', 'the JSON has no receipt; ask with "receipt": true');
  return file;
}

// The delivered parts, as [{text} or {name, value}]. The place in the reply selects the format,
// because a node could choose a `type` that clients ignore.
const UNKNOWN = {};  // equals no signed call
const each = (list, read) =>
  (Array.isArray(list ?? []) ? (list ?? []).flatMap((one) => read(one ?? {})) : [UNKNOWN]);
const textOf = (text) => ((text ?? null) === null ? [] : [{ text }]);
const callOf = (call, member) =>
  (!call || call.namespace ? UNKNOWN : { name: call.name, value: call[member] });
// Clients append the message to their conversation, where another role has more authority.
const roleOf = ({ role }) => (role === 'assistant' ? [] : [UNKNOWN]);

const readChat = (message) => [
  ...roleOf(message),
  ...textOf(message.content), ...textOf(message.refusal), ...message.function_call ? [UNKNOWN] : [],
  ...each(message.tool_calls,
    (call) => callOf(call.type === 'function' && call.function, 'arguments')),
];

const readResponse = (output) => each(output, (item) => {
  if (item.type !== 'message') return callOf(item.type === 'function_call' && item, 'arguments');
  return each(item.content, ({ type, text, refusal }) => {
    if (type === 'refusal') return textOf(refusal);
    return type === 'output_text' ? textOf(text) : UNKNOWN;
  }).concat(roleOf(item));
});

const readBlocks = (content) => each(content, (block) =>
  (block.type === 'text' ? textOf(block.text) : callOf(block.type === 'tool_use' && block, 'input')));

function isSameCall({ name, value }, call) {
  if (name !== call.name) return false;
  if (typeof value !== 'object') return value === call.arguments;
  const signed = canonicalArguments(call.arguments, []);
  return signed !== null && signed === canonicalArguments(JSON.stringify(value), []);
}

// The verdict names only the first rank.
const isSignedRanking = (answers, query, candidate) =>
  candidate !== null && Array.isArray(answers) && answers.length === query.candidates.length &&
  answers.every((one, i) => one?.index === i && typeof one.rank === 'number' &&
    (i === candidate ? one.rank === 1 : one.rank >= 2 && one.rank <= answers.length));

// For each finish reason: `incomplete_details` of Responses, and `stop_reason` of Messages.
const FINISH_NAMES = {
  stop: [null, 'end_turn'], tool_calls: [null, 'tool_use'],
  length: ['max_output_tokens', 'max_tokens'], content_filter: ['content_filter', 'refusal'],
};

function hasSignedFinish(reply, reason) {
  const [incomplete, stopReason] = FINISH_NAMES[reason];
  return each(reply.choices, (choice) => [choice.finish_reason]).every((one) => one === reason) &&
    (!('content' in reply) || reply.stop_reason === stopReason) &&
    (!('output' in reply) || (reply.status === (incomplete ? 'incomplete' : 'completed') &&
      (reply.incomplete_details?.reason ?? null) === incomplete));
}

// Each number in `usage` must be the signed one. Counts that the council does not sign must be 0.
function hasSignedCounts(reply, { promptTokens, completionTokens, cachedTokens }) {
  const prompt = promptTokens ?? 0, completion = completionTokens ?? 0;
  const counts = new Map(Object.entries({
    prompt_tokens: prompt, input_tokens: prompt - ('content' in reply ? cachedTokens : 0),
    completion_tokens: completion, output_tokens: completion, total_tokens: prompt + completion,
    cached_tokens: cachedTokens, cache_read_input_tokens: cachedTokens,
  }));
  const fits = ([name, value]) => (typeof value === 'object' && !Array.isArray(value)
    ? Object.entries(value ?? {}).every(fits) : value === (counts.get(name) ?? 0));
  return fits(['usage', reply.usage ?? null]);
}

function isSignedReply(reply, { query, winner, candidate, outcome, sheetCount, delivery, mayBeHeld }) {
  // Without a signed reply, any calls can be withheld, and the text beside them can be left out.
  const hasCalls = !delivery && winner?.toolCalls.length > 0;
  const withheld = Boolean(delivery?.withheld);
  const isSignedText = (text) => !withheld &&
    (text === (outcome === 'too_few_answers' ? REFUSAL : winner?.text) ||
      (text === '' && (outcome === 'too_few_answers' || (hasCalls && sheetCount === 0))));
  const isSigned = (pieces) => {
    const texts = pieces.filter((one) => 'text' in one);
    const calls = pieces.filter((one) => !('text' in one));
    // The text must be in one piece, because a client may read only one.
    return candidate === null && texts.length <= 1 && isSignedText(texts[0]?.text ?? '') &&
      calls.length === (winner?.toolCalls.length ?? 0) &&
      calls.every((call, i) => isSameCall(call, winner.toolCalls[i]));
  };
  const matches = each(reply.choices, ({ message }) => isSigned(readChat(message ?? {})));
  if ('output' in reply) matches.push(isSigned(readResponse(reply.output)));
  if ('content' in reply) matches.push(isSigned([...roleOf(reply), ...readBlocks(reply.content)]));
  if ('output_text' in reply) matches.push(isSignedText(reply.output_text));
  if ('winner' in reply) matches.push(candidate !== null && reply.winner === candidate);
  if ('answers' in reply) matches.push(isSignedRanking(reply.answers, query, candidate));
  if (reply.error) matches.push(outcome !== 'decided' || hasCalls || withheld || mayBeHeld);
  if (delivery && !withheld && candidate === null &&
      !(hasSignedFinish(reply, delivery.finishReason) && hasSignedCounts(reply, delivery.usage))) {
    return false;
  }
  return query && matches.length > 0 && matches.every((one) => one === true);
}

/** As verifyReceipt. A reply must also deliver exactly the signed result. */
export async function verifyReceiptFile(file, trusted) {
  const signed = await verifyReceipt(file, trusted);
  if (file.reply) {
    ensure(isSignedReply(file.reply, signed),
      'reply', 'the reply differs from the result that the receipt shows');
    signed.checks.push({ name: 'reply', detail: 'it matches the signed result' });
  }
  return signed;
}
