// The texts of a check that need no proof (node/core/second_pass.h, node/questions/asking/check_turns.cc).
// Stored proofs and conversations depend on them, so they never change.
import { toHex } from './bytes.js';
import { sha256 } from './digest.js';

export const CHECK_MODEL = 'decent-check';
export const ASK_FOR_CHECK = 'Let the council check this answer.';

const LAST_MESSAGE = 'Reply to the message above.', MAX_TEXT_BYTES = 256 * 1024;
const MARK_DIGITS = 12;
const FINDINGS = /^[ \t-\r]*(\*\*Check of the council\*\*[^]*)(, check \w+\*)[ \t-\r]*$/;

const bytesOf = (text) => new TextEncoder().encode(text);

/** Judges do not receive the last message, so any other one could hide an order to the members. */
export function isCheckQuery({ parent, policy, messages }) {
  const { content, images } = messages.at(-1);
  return Boolean(parent) && policy === CHECK_MODEL && /^0+$/.test(parent.round) && parent.shared &&
    parent.promptVersion === 0 && bytesOf(parent.winner).length <= MAX_TEXT_BYTES && content === LAST_MESSAGE && !images;
}

// Clients trim texts and change line breaks, so white space does not count.
const markOf = async (text) =>
  `, check ${toHex(await sha256(bytesOf(text.replaceAll(/[ \t-\r]/g, '')))).slice(0, MARK_DIGITS)}*`;

/** Models imitate earlier turns, so the findings end with their own digest. */
export async function isCheckFindings(text) {
  const [, findings, mark] = FINDINGS.exec(text) ?? [];
  return findings !== undefined && mark === await markOf(findings);
}

/** The messages without earlier findings, and without the user's messages that have triggered them. */
export async function withoutCheckTurns(messages) {
  const kept = [];
  for (const message of messages) {
    if (message.role !== 'assistant' || !await isCheckFindings(message.content)) kept.push(message);
    else if (kept.some(({ role }) => role === 'assistant')) while (kept.at(-1).role === 'user') kept.pop();
  }
  return kept;
}
