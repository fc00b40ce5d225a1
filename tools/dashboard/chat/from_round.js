// Copies the conversation of a round's proof into this browser's chat, with its choice of members.

import { withCalls } from '../format.js';
import { ASK_FOR_CHECK, CHECK_MODEL, isCheckFindings } from '../proof/check_words.js';
import { markOfCheck } from '../proof/nonce_marks.js';
import { answerBy } from '../report.js';
import { choiceOfCheck, membersOf } from './receivers.js';
import { checkedTurn } from './request.js';
import { change, list, newId, read, titleOf } from './store.js';
import { allPaths } from './versions.js';

function replyOf(report) {
  const { query, aggregate, deliveredText } = report;
  // A second pass delivers a text only if it replaces the first winner. A check keeps the given one.
  if (query.parent) return deliveredText || query.parent.winner;
  if (!aggregate) return '';
  return aggregate.assurance?.withheld ? '[The council has withheld a tool call. It has not run.]'
    : withCalls(deliveredText, answerBy(report, aggregate.ranking[0])?.toolCalls);
}

const joined = (...texts) => texts.filter(Boolean).join('\n\n');

// The turn that this round has checked, in any version of a conversation.
function checkedBy(round, turns) {
  const path = allPaths(turns).find((one) => one.at(-1).state !== 'copied' && one.at(-1).rounds.includes(round));
  return path && checkedTurn(path);
}

// {members, receivers} for follow-ups. This browser can still have the conversation of a check without a mark.
async function audienceOf({ query: { members: names = [], nonce }, roster, roundId, isCheck }) {
  const receivers = membersOf(roster.nodes);
  const members = names.length === 0 ? null : roster.nodes.filter(({ name }) => names.includes(name))
    .map(({ name, modelFamily }) => ({ name, model: modelFamily || null }));
  if (!isCheck) return { members, receivers };
  const mark = markOfCheck(nonce);
  if (members || mark) return { members: choiceOfCheck(members, mark), receivers };
  for (const { id } of await list()) {
    const checked = checkedBy(roundId, (await read(id))?.turns ?? []);
    if (checked) return { members: checked.members ?? null, receivers: checked.receivers ?? receivers };
  }
  return { members, receivers };
}

async function turnsOf(report) {
  const { query: { messages, parent, local = false }, roundId } = report;
  const { members, receivers } = await audienceOf(report);
  const turns = [], options = {};
  // The last message of a second pass quotes the first answers.
  const all = [...parent ? messages.slice(0, -1) : messages, { role: 'assistant', content: replyOf(report) }];
  if (report.isCheck && report.aggregate)
    all.push({ role: 'user', content: ASK_FOR_CHECK }, { role: 'assistant', content: report.explanation.check.markdown });
  for (const { role, content, toolCalls, images = [] } of all) {
    if (role === 'system') {
      options.system = joined(options.system, content);
      continue;
    }
    if (turns.length === 0 || (role !== 'assistant' && turns.at(-1).copied))
      turns.push({ key: newId(), text: '', files: [], model: 'decent', members, options, state: 'copied', rounds: [roundId] });
    const turn = turns.at(-1);
    if (role === 'assistant') turn.copied = joined(turn.copied, withCalls(content, toolCalls));
    else if (role === 'tool') turn.files.push({ name: 'Result of the tool', text: content });  // not the user's words
    else turn.text = joined(turn.text, content);
    // A view would store the whole proof.
    turn.files.push(...images.map(({ mediaType, data }) => ({ name: 'Picture', type: mediaType, data: data.slice() })));
  }
  for (const turn of turns.slice(1)) if (await isCheckFindings(turn.copied ?? '')) turn.model = CHECK_MODEL;
  // A turn needs both parts to reach the models again.
  return turns.map((turn) => ({
    receivers, local,
    ...turn, text: turn.text.trim() || turn.files.length > 0 ? turn.text : '[No question.]', copied: turn.copied || '[No answer.]',
  }));
}

/** Resolves to the id of the new conversation. REQUIRES: the report has an explanation. */
export async function copyToChat(report) {
  const id = newId(), turns = await turnsOf(report);
  await change(id, () => ({ id, title: titleOf(turns[0]), updated: Date.now(), turns }));
  return id;
}
