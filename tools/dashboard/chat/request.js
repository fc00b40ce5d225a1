// The request for a turn of a conversation, and its comparison with the signed query. A turn has:
//
//   key       identifies the request, so that the node recognises a repetition
//   text, files, model, options    the user's input; a file is {name, text} or {name, type, data}
//   shownText replaces `text` on the page
//   members   the choice of picker.js; null or missing for the whole council
//   state     running, stopped, failed, answered or copied
//   copied    the reply of a turn that from_round.js has copied
//   cancelled whether the round was cancelled; only a turn that the user has stopped has this field
//   kept      the stopped turn stays in the conversation, with this text of a solo, or with ''
//   continues the model finishes the call of the stopped turn in the background
//   lacksTurn the user has removed an earlier turn, so the proof has another conversation
//   asked     the time of the question
//   sender    the process of the node and the API key that have received the request
//   earlierErrors  the errors that the members had reported before the request
//   rounds    the ids of the rounds that the request has started
//   error     {message, advice, original}
//   answer    see asking.js
//   chosen    {member, model, text}: the answer from which the user continues, instead of the winner
//   replaced  the next turn asks the same question again
//   revises   the round whose answer this turn revises, with the same input
//   omitted   the number of the conversation's oldest pictures that the request leaves out
//   receivers, follows, consent    see receivers.js
//   versions  see versions.js
//
// A check is a turn too, with the model decent-check. Its answer's text has the findings. Its field `checks` has
// the key of the checked turn. Without this field, it checks the last answer before it.
//
// The proof of a stored turn is compared with messagesOf(). So a new rule for the messages needs a
// new field in the turn, as `omitted` is.

import { withCalls } from '../format.js';
import { equal } from '../proof/bytes.js';
import { canonicalValue } from '../proof/canonical_arguments.js';
import { CHECK_MODEL, withoutCheckTurns } from '../proof/check_words.js';
import { picturesToOmit } from './photos.js';

// The node rejects halves of surrogate pairs.
const wellFormed = (text) =>
  new TextDecoder('utf-8', { ignoreBOM: true }).decode(new TextEncoder().encode(text));

export function quoted({ name, text }) {
  const longest = (text.match(/`+/g) ?? []).reduce((most, run) => Math.max(most, run.length), 2);
  const fence = '`'.repeat(longest + 1);
  return `File ${JSON.stringify(name)}:\n${fence}\n${text}${text.endsWith('\n') ? '' : '\n'}${fence}`;
}

const picturesOf = ({ files }) => files.filter((file) => file.data);

const OMITTED_NOTE = '[A picture is left out here, because the conversation has too many.]';

// `omitted`: the number of this turn's first pictures that a note replaces.
function questionOf(turn, omitted = 0) {
  const notes = picturesOf(turn).slice(0, omitted).map(() => OMITTED_NOTE);
  const parts = [turn.text, ...turn.files.filter((file) => !file.data).map(quoted), ...notes];
  return {
    role: 'user',
    content: wellFormed(parts.filter((part) => part.trim() !== '').join('\n\n')),
    pictures: picturesOf(turn).slice(omitted),
  };
}

// Some models require that the roles alternate, so a stopped question without a text needs a reply too.
const STOPPED_NOTE = '[The user has stopped this answer.]';

export const answerText = ({ answer, chosen, copied, kept }) =>
  chosen?.text ?? copied ?? (answer ? withCalls(answer.text, answer.calls) : kept ?? '');

// Models count about 1,500 tokens for a picture, as for a text of this size.
const PICTURE_AS_BYTES = 5000;

/** The bytes that a turn adds to a request, for an estimate of its price. */
export const sizeOf = (turn) =>
  new Blob([turn.text, answerText(turn), ...turn.files.map(({ text = '' }) => text)]).size + PICTURE_AS_BYTES * picturesOf(turn).length;

export const hasReply = ({ answer, chosen, copied }) => Boolean(answer ?? chosen ?? copied);

/** Whether the next question must wait for this turn. `turn` can be undefined. */
export const isAwaited = (turn) => turn?.state === 'running' && !turn.chosen;

export const isReviewed = (turn) => turn?.model === 'decent-review' && hasReply(turn);

/** Whether the turn is a revision that has left the first answer in place. `turn` can be undefined. */
export const isUnrevised = (turn) => Boolean(turn?.revises) && turn.revises === turn.answer?.round;

/** Whether later questions include this turn. */
export const isRemembered = (turn) => !turn.replaced && (answerText(turn) !== '' || turn.kept === '');

export const isCheck = (turn) => turn?.model === CHECK_MODEL;

/** Whether one member answers, and its text is the result. */
export const isSolo = ({ members, receivers, model, revises }) => (members ?? receivers)?.length === 1 && model === 'decent' && !revises;

/** The last turn that is no check. Follow-ups have its members and options. */
export const lastQuestion = (turns) => turns.findLast((turn) => !isCheck(turn));

/** The turn whose answer the last of these turns checks. */
export function checkedTurn(turns) {
  const { checks } = turns.at(-1);
  return checks ? turns.find(({ key }) => key === checks) : lastQuestion(turns.filter(isRemembered));
}

/** Whether the turn has a text of the only member that was asked. */
export function canBeChecked(turn) {
  const { state, members, answer } = turn;
  return ['answered', 'copied'].includes(state) && isRemembered(turn) && !isCheck(turn) && !isReviewed(turn) &&
    !answer?.calls.length && (members?.length === 1 || answer?.facts.confidence?.basis === 'one_member');
}

/** The turns as the next question continues them. An answer stays until "Ask again" has another one. */
export function continued(turns) {
  const last = turns.findLast(hasReply);
  return turns.map((turn) => (turn === last ? { ...turn, replaced: false } : turn));
}

/** The value of `omitted` for a question that follows `turns`. */
export const omittedAfter = (turns, question) =>
  picturesToOmit(turns.filter(isRemembered).flatMap(picturesOf), picturesOf(question));

/** The messages for the last of these turns: [{role, content, pictures}]. */
export function messagesOf(turns) {
  const { options: { system = '' }, omitted = 0, checks } = turns.at(-1);
  const earlier = turns.slice(0, checks ? turns.indexOf(checkedTurn(turns)) + 1 : -1);
  const messages = system.trim() === '' ? [] : [{ role: 'system', content: wellFormed(system), pictures: [] }];
  let toOmit = omitted;
  for (const turn of earlier.filter(isRemembered)) {
    messages.push(questionOf(turn, toOmit), { role: 'assistant', content: answerText(turn) || STOPPED_NOTE, pictures: [] });
    toOmit = Math.max(0, toOmit - picturesOf(turn).length);
  }
  return [...messages, questionOf(turns.at(-1))];
}

const partOf = ({ type, data }) => new Promise((resolve, reject) => {
  const reader = new FileReader();
  reader.onload = () => resolve({ type: 'image_url', image_url: { url: reader.result } });
  reader.onerror = () => reject(reader.error);
  reader.readAsDataURL(new Blob([data], { type }));
});

const MIN_MARKED_BYTES = 8192;

/** Whether providers should cache a first question for its follow-ups. They cache later turns anyway. */
const beginsWithDocument = (messages) => messages.every(({ role }) => role !== 'assistant') &&
  new Blob(messages.map(({ content }) => content)).size >= MIN_MARKED_BYTES;

/** Equal turns give equal bytes, which the node requires of a repetition. */
export async function requestOf(turns) {
  const { model, members, revises, options } = turns.at(-1);
  const { temperature, max_tokens: maxTokens, seed, tools, reasoning_effort: effort } = options;
  // The page shows each winner with its warning.
  const form = { stream: true, progress: false, min_confidence: 'rejected' };
  if (revises) return { model: 'decent', merge_from: revises, ...form };
  const messages = await Promise.all(messagesOf(turns).map(async ({ role, content, pictures }) => ({
    role,
    content: pictures.length === 0 ? content
      : [{ type: 'text', text: content }, ...await Promise.all(pictures.map(partOf))],
  })));
  return {
    model, messages, temperature, max_tokens: maxTokens, seed, reasoning_effort: effort, ...form,
    ...(model !== 'decent-review' && beginsWithDocument(messagesOf(turns)) && { cache_control: { type: 'ephemeral' } }),
    ...(members && { members }),
    ...(tools && { tools, on_withheld: 'error' }),
  };
}

const sameLists = (a, b, same) => a.length === b.length && a.every((one, i) => same(one, b[i]));
const sameJson = (a, b) => (canonicalValue(a) ?? a) === (canonicalValue(b) ?? b);

export const sameCalls = (a, b) =>
  sameLists(a, b, (one, other) => one.name === other.name && sameJson(one.arguments, other.arguments));

// A winner can end its text with a copy of the node's notes, which the node removes (node/api/reply_notes.h).
const NOTES = /^\s*(?:[`~$<].*\n\s*)*---\s*\*\*Notes of the council\*\*[^]*, notes \w+\*\s*$/;
const sameText = ({ role, content: sent }, signed) =>
  sent === signed || (role === 'assistant' && sent.startsWith(signed) && NOTES.test(sent.slice(signed.length)));

const sameMessage = (sent, { role, content, toolCalls, images = [] }) =>
  sent.role === role && sameText(sent, content) && !toolCalls &&
  sameLists(sent.pictures, images, (one, other) => equal(one.data, other.data) &&
    other.position === new TextEncoder().encode(content).length);

const sameTool = ({ function: sent }, { name, description = '', parameters = '' }) =>
  sent.name === name && (sent.description ?? '') === description &&
  sameJson(sent.parameters ? JSON.stringify(sent.parameters) : '', parameters);

/** Whether the signed query names exactly the members of the turn, and the roster has their models. */
export function hasMembersOf({ members }, { query: { members: signed = [] }, roster }) {
  const chosen = members ?? [];
  const isSigned = ({ name, model }) => signed.includes(name) &&
    roster.nodes.some((node) => node.name === name && node.modelFamily === (model ?? ''));
  return chosen.length === signed.length && chosen.every(isSigned);
}

/** Whether the signed query has the conversation, the options and the guard of the last turn, and nothing else. */
export const isQueryOf = (turns, report) =>
  sameLists(messagesOf(turns), report.query.messages, sameMessage) && hasOptionsOf(turns.at(-1), report);

/** Whether the query of a check has exactly the conversation up to the checked answer, and asks each member. */
export async function isCheckOf(turns, report) {
  const { query } = report;
  const signed = query.messages.with(-1, { role: 'assistant', content: query.parent.winner });
  return sameLists(await withoutCheckTurns(messagesOf(turns).slice(0, -1)), signed, sameMessage) &&
    hasOptionsOf(turns.at(-1), report) && query.committee === 0;
}

function hasOptionsOf({ model, options }, { query: { sampling, offer, candidates, review = false }, roster }) {
  const { temperature, max_tokens: maxTokens, seed, tools = [] } = options;
  const effort = roster.version3 ? options.reasoning_effort : undefined;  // older rosters have no such field
  return candidates.length === 0 &&
    review === (model === 'decent-review') &&
    sameLists(review ? [] : tools, offer.tools, sameTool) && !offer.otherTools && offer.toolUse === 0 &&
    (model !== 'decent-guarded' || offer.tools.every(({ guard }) => guard)) &&
    sampling.temperature === temperature && sampling.maxTokens === maxTokens &&
    sampling.seed === seed && sampling.topP === undefined && sampling.stop.length === 0 &&
    sampling.responseFormat === '' && sampling.reasoningEffort === effort;
}
