// The list of conversations. On a phone, a button opens it.

import { fill, h, visible } from '../dom.js';
import { icon, iconButton } from '../icons.js';
import { askAndDelete, deletions } from './deletion_view.js';
import { download } from './export.js';
import { searcher } from './search.js';
import { MAX_TITLE_LENGTH, change, isPersistent, list, onChange, read } from './store.js';

export class ConversationList {
  /** current() returns the id of the shown conversation. */
  constructor(current, signal) {
    Object.assign(this, { current, find: searcher(signal), shown: null, drawing: Promise.resolve() });
    this.items = h('ul', {});
    this.nothing = h('p', { class: 'hint', role: 'status' });
    this.note = h('p', { class: 'hint' });
    this.start = h('a', { class: 'button new-chat', href: '#/chat', 'aria-keyshortcuts': 'Control+Shift+O Meta+Shift+O' },
      icon('plus'), 'New chat', h('kbd', { 'aria-hidden': 'true' }, 'Ctrl+Shift+O'));
    addEventListener('keydown', (event) => {
      if (!(event.ctrlKey || event.metaKey) || !event.shiftKey || event.key.toLowerCase() !== 'o') return;
      event.preventDefault();
      this.start.click();
    }, { signal });
    this.search = h('input', {
      type: 'search', placeholder: 'Search', 'aria-label': 'Search the conversations', oninput: () => this.redraw(),
    });
    const toggle = h('button', { type: 'button', class: 'list-toggle', 'aria-expanded': 'false' },
      icon('list'), 'Conversations');
    toggle.addEventListener('click', () =>
      toggle.setAttribute('aria-expanded', String(toggle.getAttribute('aria-expanded') === 'false')));
    this.element = h('nav', { class: 'conversations', 'aria-label': 'Conversations' }, toggle, this.start, deletions,
      h('div', { class: 'stored' }, h('div', { class: 'search' }, icon('search'), this.search),
        this.items, this.nothing, this.note));
    onChange(() => this.redraw(), signal);
    this.redraw();
  }

  redraw() {
    this.drawing = this.drawing.then(() => this.draw()).catch(console.error);
    return this.drawing;
  }

  async draw() {
    const all = await list(), found = await this.find(all, this.search.value);
    const isKept = await isPersistent();
    this.note.dataset.persistent = isKept;
    this.note.textContent = `Conversations are stored in this browser.${isKept || all.length === 0 ? ''
      : ' It can delete them to free space, so export those that you need.'}`;
    this.nothing.textContent = found.length === 0 && this.search.value.trim() ? 'No conversation has these words.' : '';
    // Drawing the same list again would lose the focus, or a title that is being typed.
    const state = JSON.stringify([this.current(), found.map(({ id, title, excerpt }) => [id, title, excerpt])]);
    if (state === this.shown || this.items.querySelector('input')) return;
    this.shown = state;
    fill(this.items, found.map((one) => this.row(one)));
  }

  row({ id, title, excerpt }) {
    const row = h('li', { 'data-id': id },
      h('a', { href: `#/chat/${id}`, dir: 'auto', 'aria-current': id === this.current() && 'page' },
        visible(title), excerpt && h('small', {}, visible(excerpt))),
      h('span', { class: 'row-tools' },
        iconButton('edit', `Rename “${title}”`, () => this.rename(row, id, title)),
        iconButton('download', `Export “${title}” as Markdown`, () => read(id).then((one) => one && download(one))),
        iconButton('delete', `Delete “${title}”`, () => askAndDelete(id))));
    return row;
  }

  rename(row, id, title) {
    const parts = [...row.children];
    const field = h('input', { 'aria-label': 'Title', dir: 'auto', maxlength: MAX_TITLE_LENGTH, value: title });
    const end = async (typed, keepFocus) => {
      field.onblur = null;
      if (typed !== '' && typed !== title) await change(id, (one) => one && { ...one, title: typed, renamed: true });
      fill(row, parts);
      await this.redraw();
      if (keepFocus) this.items.querySelector(`[data-id="${id}"] a`)?.focus();
    };
    field.onblur = () => end(field.value.trim(), false);
    field.onkeydown = ({ key, isComposing }) => {
      if (!isComposing && ['Enter', 'Escape'].includes(key)) end(key === 'Enter' ? field.value.trim() : title, true);
    };
    fill(row, field);
    field.focus();
    field.select();
  }
}
