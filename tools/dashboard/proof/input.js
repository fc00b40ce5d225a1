// Makes the input of the aggregation, and decides which tool calls and answers are equal
// (SPEC.md, section 8; node/core/equal_answers.cc).
import { strictestGuard } from './assurance.js';
import { toHex } from './bytes.js';
import { textDigest } from './candidates.js';
import { canonicalArguments, canonicalValue, hasRepeatedName } from './canonical_arguments.js';
import { digestOfSet, sha256 } from './digest.js';
import { PHASE_ANSWER, PHASE_SHEET, RULES, readsClaims } from './roster.js';

const keyOf = async (text) => toHex(await sha256(new TextEncoder().encode(text)));

function callKey(call, prose = []) {
  const value = canonicalArguments(call.arguments, prose);
  return keyOf(call.name + (value === null ? ` bytes ${call.arguments}` : ` value ${value}`));
}

// String.trim removes more kinds of white space than the nodes do.
function trimmed(text) {
  const isSpace = (at) => ' \t\r\n'.includes(text[at]);
  let start = 0, end = text.length;
  while (start < end && isSpace(start)) ++start;
  while (start < end && isSpace(end - 1)) --end;
  return text.slice(start, end);
}

async function resultKey({ text, toolCalls }) {
  const calls = await Promise.all(toolCalls.map((call) => callKey(call)));
  return keyOf(calls.length === 0 ? `text ${trimmed(text)}` : `calls ${calls}`);
}

async function resultOf(answer, structured) {
  const isJson = structured && answer.toolCalls.length === 0;
  const value = isJson ? canonicalValue(answer.text) : null;
  if (value !== null) return { result: await keyOf(`value ${value}`), form: 'value' };
  const form = isJson && hasRepeatedName(answer.text) ? 'invalid' : 'text';
  return { result: await resultKey(answer), form };
}

async function answerOf({ author, digest, value: { answer } }, { tools }, structured) {
  const toolOf = (call) => tools.find(({ name }) => name === call.name);
  return {
    author,
    digest,
    text: toHex(await textDigest(answer)),
    ...await resultOf(answer, structured),
    alwaysJudged: answer.toolCalls.some((call) => !toolOf(call) || toolOf(call).alwaysJudged),
    calls: await Promise.all(answer.toolCalls.map(async (call) => ({
      name: call.name,
      key: await callKey(call, toolOf(call)?.proseArguments),
      // The client can have tools that it did not offer. No honest member calls them.
      requireAgreed: !toolOf(call) || Boolean(toolOf(call).requireAgreed),
      guard: strictestGuard(toolOf(call) ? [toolOf(call)] : tools),
    }))),
  };
}

/** The method `likelihood` orders the answers. A low score is no objection, and a high one no praise. */
export const ranksOnly = ({ scorer }) => (scorer ?? '').split(' ').at(-1).startsWith('likelihood.');

// `answers` and `sheets` are the agreed sets as [{author, digest, value}]. Resolves to:
//
//   answers  [{author, digest, text, result, form, alwaysJudged,
//              calls: [{name, key, requireAgreed, guard}]}]
//   sheets   [{author, entries: [{scores, partial, sameResult, claim, overall}], ranksOnly}],
//            with an entry for each answer
//   panel    the judges of the round, of which at most `faulty` (f_E) are faulty
//   asked    the number of the round's workers
//   minSheets, roundId, sheetsDigest, and `rule`: the name of the roster's rule
//
// Both lists are ascending by author, without abstentions. `text` is equal for equal bytes,
// `result` for equal results, and `key` for calls that differ at most in prose arguments.
export async function inputOf({ roster, roundId, query, panels, answers, sheets }) {
  const rule = RULES[roster.rule], structured = readsClaims(roster) && query.sampling.responseFormat !== '';
  return {
    answers: await Promise.all(answers.filter(({ value }) => value.answer)
        .map((slot) => answerOf(slot, query.offer, structured))),
    sheets: sheets.filter(({ value }) => value.sheet)
        .map(({ author, value }) => ({ author, entries: value.sheet.entries, ...(ranksOnly(value.sheet) && { ranksOnly: true }) })),
    panel: panels[PHASE_SHEET].members,
    faulty: panels[PHASE_SHEET].faulty,
    asked: panels[PHASE_ANSWER].members.length,
    minSheets: panels[PHASE_SHEET].minimum,
    rule,
    roundId,
    ...(query.parent && { secondPass: true }),
    sheetsDigest: await digestOfSet(sheets),
  };
}
