// The second pass of decent-merge inside its round (SPEC.md, section 8;
// node/core/second_pass.cc). The first winner stays unless the judges clearly prefer the new one.
import { countIf, enoughJudges } from './support.js';

const CLEAR_MARGIN = 3000, WITHOUT_FAULT = 15000;  // in milli-points

// The finish reason of a reply without text: the client receives the reply of the first round.
const FIRST_WINNER_STAYS = 'first_winner_stays';

export const overallOf = ({ overall, scores }) =>
  overall ?? Math.floor(scores.reduce((sum, score) => sum + score, 0) / scores.length);

const wasRead = (entry) => !entry.declined && !entry.partial;
const clearlyPrefers = (one, other) =>
  wasRead(one) && overallOf(one) > overallOf(other) + CLEAR_MARGIN;

// {forNew, forFirst, needed, replaces}: the judges that clearly prefer the answer at `position`, or
// the first winner.
export function preferencesOf({ roster, query, input, sheets }, position) {
  const { calls, form } = input.answers[position];
  const pairs = calls.length > 0 || form === 'invalid' ? [] : sheets
      .map(({ value }) => value.sheet)
      .filter((sheet) => sheet?.parentWinner && wasRead(sheet.parentWinner))
      .map((sheet) => [sheet.parentWinner, sheet.entries[position]]);
  const mayReplace = (first, fresh) => !query.parent.shared || overallOf(first) < WITHOUT_FAULT ||
      (first.claim !== '' && first.claim === fresh.claim && query.sampling.responseFormat === '');
  const forNew =
    countIf(pairs, ([first, fresh]) => mayReplace(first, fresh) && clearlyPrefers(fresh, first));
  const forFirst = countIf(pairs, ([first, fresh]) => clearlyPrefers(first, fresh));
  const needed = enoughJudges(roster, input);
  return { forNew, forFirst, needed, replaces: forNew >= needed && forNew > forFirst };
}

// The reply that the verdict of a second pass signs. `reply` is that of the round's own winner.
export function replyOfSecondPass(checked, result, reply) {
  if (preferencesOf(checked, result.ranking[0]).replaces) return reply;
  return {
    result: reply.result, withheld: null, text: '', toolCalls: [], finishReason: FIRST_WINNER_STAYS,
    usage: { promptTokens: null, completionTokens: null, cachedTokens: 0 },
  };
}
