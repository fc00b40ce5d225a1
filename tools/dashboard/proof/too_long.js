// The answers that are too long for the judges (SPEC.md, section 7; node/proof/too_long.cc). Rounds
// are the BundleCheckers of verify.js.
import { toHex } from './bytes.js';
import { canonicalArguments } from './canonical_arguments.js';
import { trimmed } from './input.js';
import { PHASE_ANSWER } from './roster.js';

const ALWAYS_READ_BYTES = 8192;

const bytesOf = ({ text, toolCalls }) =>
  new TextEncoder().encode([text, ...toolCalls.flatMap((call) => [call.name, call.arguments])].join('')).length;

// A judge reads only the shortest of the answers with one key.
const judgedKey = ({ text, toolCalls }) => JSON.stringify([trimmed(text),
  toolCalls.map((call) => [call.name, canonicalArguments(call.arguments, []) ?? [call.arguments]])]);

/** The names of their authors. */
export function authorsOfTooLongAnswers({ roster, query, panels, input, answers }) {
  if (!input || input.sheets.length === 0 || query.review || query.candidates.length > 0) return [];
  const given = answers.filter(({ value }) => value.answer).map(({ author, value }) => ({ author, ...value.answer }));
  const maxBytes = ALWAYS_READ_BYTES + 2 * given.map(bytesOf).sort((a, b) => b - a)[panels[PHASE_ANSWER].faulty];
  const longer = given.filter((one) => bytesOf(one) > maxBytes), read = given.filter((one) => !longer.includes(one));
  if (query.parent) read.push({ text: query.parent.winner, toolCalls: [] });
  return longer.filter((one) => !read.map(judgedKey).includes(judgedKey(one))).map(({ author }) => roster.nodes[author].name);
}

/** {agents, message}, or null if there are none. */
export function tooLongOf(round) {
  const agents = authorsOfTooLongAnswers(round);
  if (agents.length === 0) return null;
  const labels = agents.map((name) => {
    const { modelFamily } = round.roster.nodes.find((node) => node.name === name);
    return modelFamily ? `${modelFamily.split('/').at(-1)} (${name})` : name;
  });
  const command = `decentctl explain ${toHex(round.roundId).slice(0, 8)} --answer ${agents[0]}`;
  return { agents, message: `Too long for the judges: the answer of ${labels.join(', and that of ')}. To read it, run: ${command}` };
}
