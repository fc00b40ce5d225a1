// The list of conversations. On a phone, a button opens it.

import { announce, fill, h, visible } from '../dom.js';
import { icon, iconButton } from '../icons.js';
import { keepDraft } from './composer.js';
import { change, list, onChange } from './store.js';

/** current() returns the id of the shown conversation. */
export function conversationList(current, signal) {
  const items = h('ul', {});
  const start = h('a', { class: 'button new-chat', href: '#/chat' }, icon('plus'), 'New chat');
  const toggle = h('button', { type: 'button', class: 'list-toggle', 'aria-expanded': 'false' },
    icon('list'), 'Conversations');
  toggle.addEventListener('click', () =>
    toggle.setAttribute('aria-expanded', String(toggle.getAttribute('aria-expanded') === 'false')));

  async function remove({ id, title }) {
    if (!confirm(`Delete “${title}” from this browser? The nodes keep its rounds.`)) return;
    const wasShown = id === current();
    await change(id, () => null);
    keepDraft(id, null);
    announce('The conversation is deleted.');
    if (wasShown) location.replace('#/chat');
    else start.focus();
  }

  let shown = null;
  async function draw() {
    const all = await list();
    // Drawing the same list again would lose the focus.
    const state = [current(), ...all.map(({ id, title }) => id + title)].join();
    if (state === shown) return;
    shown = state;
    fill(items, all.map((one) => h('li', {},
      h('a', { href: `#/chat/${one.id}`, dir: 'auto', 'aria-current': one.id === current() && 'page' },
        visible(one.title)),
      iconButton('delete', `Delete “${one.title}”`, () => remove(one)))));
  }
  onChange(draw, signal);
  draw();
  return h('nav', { class: 'conversations', 'aria-label': 'Conversations' }, toggle, start,
    h('div', { class: 'stored' }, items, h('p', { class: 'hint' }, 'Conversations are stored in this browser.')));
}
