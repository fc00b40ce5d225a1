// A conversation as a Markdown file. It has the shown version, with the texts as they were written.

import { objectionInWords } from '../confidence_view.js';
import { h, visible } from '../dom.js';
import { levelInWords } from '../level_line.js';
import { answerText, isCheck, quoted } from './request.js';

// The file can reach a terminal, so invisible characters become their code points, as on the page.
const shown = (text) => h('div', {}, visible(text)).textContent;

const literal = (line) => line.replaceAll(/\s+/g, ' ').replaceAll(/[\\`*_[\]<>#&]/g, '\\$&');

// An answer that ends within a block of code would make the rest of the file a part of it.
function closed(text) {
  let open = null;
  for (const [, fence, rest] of text.matchAll(/^ {0,3}(`{3,}|~{3,})(.*)$/gm)) {
    if (open === null) open = fence[0] === '`' && rest.includes('`') ? null : fence;
    else if (fence.startsWith(open) && rest.trim() === '') open = null;
  }
  return open === null ? text : `${text}\n${open}`;
}

const author = (model, name) => literal(model ? `${model} (${name})` : name);

function replyOf(turn) {
  const { answer, chosen } = turn;
  if (chosen) return ['## Your choice', closed(chosen.text), `*${author(chosen.model, chosen.member)}*`];
  if (turn.copied) return ['## Earlier answer', closed(turn.copied), `*copied from round ${turn.rounds[0]}*`];
  if (turn.kept) {
    const [{ model, name }] = turn.members ?? turn.receivers;
    return ['## Stopped answer', closed(turn.kept), `*${author(model, name)} · without a proof*`];
  }
  if (!answer) return ['## No answer', turn.error && literal(turn.error.message)];
  if (isCheck(turn)) return ['## Check', answer.text, `*round ${answer.round}*`];
  const { model, winner, confidence, assurance } = answer.facts;
  const facts = [author(model, winner), confidence?.level && levelInWords(confidence), `round ${answer.round}`];
  return [
    '## Council', ...(confidence?.objections ?? []).map((one) => `> ${literal(objectionInWords(one))}`),
    assurance?.withheld ? '*The council has withheld a tool call.*' : closed(answerText(turn)),
    `*${facts.filter(Boolean).join(' · ')}*`,
  ];
}

function markdownOf({ title, turns }) {
  const parts = turns.flatMap((turn, i) => [
    ...turn.options.system && turn.options.system !== turns[i - 1]?.options.system
      ? ['## System prompt', closed(turn.options.system)] : [],
    '## You', closed(turn.text),
    ...turn.files.map((file) => (file.data ? `*Picture: ${literal(file.name)}*` : quoted(file))),
    ...replyOf(turn),
  ]);
  return shown(`${[`# ${literal(title)}`, ...parts].filter(Boolean).join('\n\n')}\n`);
}

export function download(conversation) {
  const name = [...conversation.title.replaceAll(/[^\p{L}\p{M}\p{N}]+/gu, ' ')].slice(0, 50).join('').trim();
  const url = URL.createObjectURL(new Blob([markdownOf(conversation)], { type: 'text/markdown' }));
  h('a', { href: url, download: `${name || 'chat'}.md` }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}
