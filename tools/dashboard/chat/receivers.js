// A conversation goes only to the members that the user has sent it to, until the user consents.
// node/questions/asking/after_turn.h has the same rule, and tests/questions/asking/after_turn.json tests both. A member is {name, model}. A turn has:
//
//   receivers  the members that it was sent to
//   follows    {receivers}, or {round} after a turn without them (stored.js); null if it may go to everyone
//   local      whether it has stayed on this node
//   isPrivate  it continues a local turn, so other nodes need a consent
//   consent    {further, left, present, isPrivate}: the turn was not sent, and waits for the user's decision
//
// The conversation's `checkers` are the members to which the user has allowed to send it for a check.

import { get, getOnce } from '../api.js';
import { fill, h, notice } from '../dom.js';
import { estimateInWords } from '../format.js';
import { member } from '../names.js';
import { SAME_MEMBERS } from '../proof/nonce_marks.js';
import { answerText, isCheck, isRemembered, messagesOf } from './request.js';
import { change, read } from './store.js';
import { nodesInProof } from './stored.js';

const isIn = (members, { name, model }) => members.some((one) => one.name === name && one.model === model);

/** `nodes`: of the API, or of a proof's roster. */
export const membersOf = (nodes) => nodes.filter(({ worker, evaluator }) => worker || evaluator)
  .map((node) => ({ name: node.name, model: node.model_family || node.modelFamily || null }));

const wasStopped = ({ state, cancelled, chosen }) => state === 'stopped' && cancelled !== undefined && !chosen;

/** The choice of members that the menu offers after these turns. A stopped question adds no member to the earlier receivers. */
export function choiceAfter(turns) {
  const last = turns.at(-1);
  if (!last) return null;
  if (isCheck(last)) return choiceAfter(turns.slice(0, -1));
  if (!wasStopped(last)) return last.members ?? null;
  const before = turns.slice(0, -1), earlier = choiceAfter(before);
  // The stopped question can be private too. If no member is known to have received both, the user must choose.
  const alsoAsked = (members = []) => members.filter((one) => isIn(last.members, one));
  if (earlier) return last.members && isRemembered(last) ? alsoAsked(earlier) : earlier;
  const council = last.members && followsAfter(before);
  return council ? alsoAsked(council.receivers) : last.members ?? null;
}

/**
 * The choice after a check that is known only from its proof. `members`: of the check, or null for all. `mark`: of its nonce, or ''.
 * The consent to a check covers only checks. So if the conversation's members are unknown, the choice is empty, and the user must choose.
 */
export const choiceOfCheck = (members, mark) => (mark ? mark === SAME_MEMBERS : !members) ? members : [];

/** The value of `follows` for a turn that continues, repeats or edits these. */
export function followsAfter(turns) {
  if (isCheck(turns.at(-1))) return followsAfter(turns.slice(0, -1));  // its consent covers only checks
  // The picker shows this choice, so only the user can have changed it.
  if (turns.length === 0 || turns.at(-1).members) return null;
  const earlier = wasStopped(turns.at(-1)) && followsAfter(turns.slice(0, -1));
  if (earlier) return earlier;
  const { receivers, follows, rounds } = turns.at(-1);
  if (receivers) return { receivers };
  if (follows !== undefined) return follows;
  return rounds.length > 0 ? { round: rounds.at(-1) } : followsAfter(turns.slice(0, -1));
}

/** The value of `isPrivate` for a turn that continues, repeats or edits these. */
export const isPrivateAfter = (turns) => Boolean(turns.findLast((turn) => turn.local !== undefined && !isCheck(turn))?.local);

/** The fields of a turn before its first request. Throws an Error with `consent` if it needs one. */
export async function addressed(turn, council, signal) {
  const { data, node, key_members: permitted } = council, present = membersOf(data);
  const isSelf = ({ name }) => name === node.name;
  const asked = present.filter((one) => isIn(turn.members ?? present, one) && (permitted?.some(({ name }) => name === one.name) ?? true));
  const further = asked.filter((one) => !isSelf(one));
  if (turn.isPrivate && node.shared && further.length > 0) {
    const consent = { further, left: present.filter(isSelf), present, isPrivate: true };
    throw Object.assign(new Error('the conversation would leave this node'), { consent });
  }
  const fields = await receiversOf(turn, council, signal);
  return node.shared && asked.length > 0 ? { ...fields, local: further.length === 0 } : fields;
}

async function receiversOf({ members, follows }, { data }, signal) {
  const present = membersOf(data);
  if (members) {
    const left = members.filter((one) => isIn(present, one));
    return left.length > 0 ? { members: left } : {};  // the node rejects a choice that is lost
  }
  const hasChanged = data.some(({ roster_epoch: epoch }) => epoch > 1);
  let known = follows?.receivers ?? present;
  if (follows?.round && hasChanged) known = membersOf(await nodesInProof(follows.round, signal));
  const further = present.filter((one) => !isIn(known, one));
  if (further.length === 0) return { receivers: present };
  const left = present.filter((one) => isIn(known, one));
  throw Object.assign(new Error('the council has new members'), { consent: { further, left, present } });
}

const listOf = (members) => members.map(({ name, model }, i) => [i > 0 && ', ', member(model, name)]);

const ALL_OPERATORS = 'The operators of all nodes can then read it.';

export const consentNotice = ({ further, left, isPrivate }) => notice('warn',
  h('p', { role: 'alert', 'data-consent': '' }, isPrivate
    ? ['This conversation has stayed on this node. Send all of it to ', listOf(further), '? ', ALL_OPERATORS]
    : ['New in the council: ', listOf(further), '. Send this whole conversation there too?']),
  h('p', { class: 'hint' }, 'No model has received this question. ',
    left.length > 0 ? ['The earlier members are ', listOf(left), '.']
      : 'To keep the conversation from them, start a new chat.'));

// Null if the node does not know the price. The consent must not depend on it.
async function priceOfCheck(messages, signal) {
  const bytes = new Blob(messages.map(({ content }) => content)).size;
  const estimates = await getOnce(`/v1/estimates?question_bytes=${bytes}`, signal).catch(() => null);
  return estimateInWords(estimates?.data[0].cost_usd, estimates);
}

function confirmCheck(further, price, isPrivate, prompt) {
  return new Promise((resolve) => {
    const button = (label, agrees) => h('button', { type: 'button', onclick: () => resolve(agrees) }, label);
    fill(prompt, notice('warn',
      h('p', { role: 'alert', 'data-consent': '' }, 'A check sends the conversation up to this answer to ', listOf(further), ' too.',
        isPrivate && ` ${ALL_OPERATORS}`),
      h('p', { class: 'hint' }, 'The whole council answers and judges, so the check costs ',
        price ? h('strong', { class: 'price' }, price) : 'about as much as a question to the whole council',
        '. Your choice also applies to later checks of this conversation.'),
      h('div', { class: 'actions' }, button('Send and check', true), button('Cancel', false))));
    prompt.querySelector('button:last-child').focus({ preventScroll: true });
    prompt.scrollIntoView({ block: 'nearest' });
  }).finally(() => fill(prompt));
}

/** Resolves to the members that may check the last of these turns, or to null if the user declines in the element `prompt`. */
export async function consentToCheck(id, turns, prompt, signal) {
  const { members, receivers } = turns.at(-1);
  fill(prompt);
  const present = membersOf((await get('/v1/nodes', signal)).data);
  const known = [...members ?? receivers ?? [], ...(await read(id))?.checkers ?? []];
  const further = present.filter((one) => !isIn(known, one));
  if (further.length === 0) return present;
  const price = await priceOfCheck([...messagesOf(turns), { content: answerText(turns.at(-1)) }], signal);
  if (!await confirmCheck(further, price, isPrivateAfter(turns), prompt)) return null;
  await change(id, (one) => one && { ...one, checkers: [...one.checkers ?? [], ...present] });
  return present;
}

/** decide(fields) sends the turn with these fields. */
export function consentButtons({ left, present, isPrivate }, decide) {
  const button = (label, fields) => h('button', { type: 'button', onclick: () => decide(fields) }, label);
  return [
    left.length > 0 && button('Only the earlier members', { members: left }),
    button(isPrivate ? 'Send it' : 'Send to all', { follows: { receivers: present }, isPrivate: false }),
  ];
}
