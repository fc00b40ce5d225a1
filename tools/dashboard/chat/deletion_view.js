// Asks before a conversation is deleted, and shows the progress and the failure.

import { announce, fill, h, notice, words } from '../dom.js';
import { deleteEverywhere, deleteFromBrowser } from './deletion.js';
import { read } from './store.js';
import { allTurns } from './versions.js';

/** One element for all lists, so that a failure also appears after the user has opened another conversation. */
export const deletions = h('div', { class: 'deletions' });

const isCopy = ({ state, chosen }) => state === 'copied' && !chosen;
const isUnconfirmed = ({ state, sender, rounds }) => state === 'stopped' && Boolean(sender) && rounds.length === 0;

const questionOn = ({ title, turns }) => [
  `Delete “${title}” from this browser and from your nodes?`,
  'The models\' providers keep their own copies, and so do the nodes of other operators.',
  allTurns(turns).some(isCopy) && 'The round from which you have copied its beginning stays too.',
  allTurns(turns).some(isUnconfirmed) && 'The node has not confirmed a stopped question, so its round can stay on the page “Rounds”.',
].filter(Boolean).join(' ');

// The user can be typing elsewhere by now.
function close(status) {
  status.remove();
  if (document.activeElement === document.body) document.querySelector('.new-chat')?.focus();
}

function showFailure(conversation, error, status) {
  const button = (label, name, onclick) => h('button', { type: 'button', name, onclick }, label);
  fill(status, notice('error',
    h('p', { role: 'alert' }, h('strong', {}, '“', words(conversation.title), '” is not deleted: '), words(error.message)),
    h('div', { class: 'actions' },
      button('Try again', 'again', () => run(deleteEverywhere, conversation, status)),
      button('Keep it', 'keep', () => close(status)),
      button('Delete only from this browser', 'browser', () => run(deleteFromBrowser, conversation, status)))));
  if (!document.activeElement.matches('input, textarea')) status.querySelector('button').focus();
}

async function run(action, conversation, status) {
  const { id, title } = conversation;
  fill(status, h('p', { class: 'hint', role: 'status' }, 'Deleting “', words(title), '”…'));
  try {
    await action(id);
  } catch (error) {
    showFailure(conversation, error, status);
    return;
  }
  close(status);
  announce('The conversation is deleted.');
  if (location.hash === `#/chat/${id}`) location.replace('#/chat');
}

export async function askAndDelete(id) {
  const conversation = await read(id);
  if (!conversation || !confirm(questionOn(conversation))) return;
  deletions.querySelector(`[data-id="${id}"]`)?.remove();
  await run(deleteEverywhere, conversation, deletions.appendChild(h('div', { 'data-id': id })));
}
