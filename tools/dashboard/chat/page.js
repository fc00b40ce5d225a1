// The chat. It shows the stored conversation, and draws again after each change in any tab.

import { announce, fill, h, notice, visible } from '../dom.js';
import { ask, changeTurn } from './asking.js';
import { Composer, hasKeyboard, keepDraft } from './composer.js';
import { conversationList } from './list.js';
import { continued } from './request.js';
import { change, isUnsaved, newId, onChange, read } from './store.js';
import { TurnView } from './turn.js';

const MAX_TITLE_LENGTH = 80, MAX_ANNOUNCED_LENGTH = 300;

const titleOf = ({ text, files }) =>
  [...(text.trim() || files[0].name).slice(0, 2 * MAX_TITLE_LENGTH).replaceAll(/\s+/g, ' ')]
    .slice(0, MAX_TITLE_LENGTH).join('');

const newTurn = ({ text, files, model, options }) =>
  ({ key: newId(), text, files, model, options, state: 'running', asked: Date.now(), rounds: [] });

export async function render(main, { signal, parts: [id = null] }) {
  await new Chat(id, signal).start(main);
}

class Chat {
  constructor(id, signal) {
    Object.assign(this, { id, signal, turns: [], views: new Map(), drawing: Promise.resolve() });
    this.heading = h('h1', { dir: 'auto' }, 'Chat');
    this.intro = h('p', { class: 'intro' }, 'Several models answer, and then score each other. ',
      'All nodes of the council receive your messages, and send them to their model providers.');
    this.warning = h('div', {});
    this.log = h('div', { class: 'turns' });
    this.thread = h('div', { class: 'thread' }, this.heading, this.intro, this.log, this.warning);
  }

  get last() { return this.turns.at(-1); }

  async start(main) {
    const { signal } = this;
    fill(main, h('div', { class: 'chat' }, conversationList(() => this.id, signal), this.thread));
    const last = this.id && (await read(this.id))?.turns.at(-1);
    if (signal.aborted) return;
    this.composer = new Composer(this.id, last, {
      send: (input) => this.send(input),
      stop: () => changeTurn(this.id, this.last.key, 'running', () => ({ state: 'stopped' })),
    }, signal);
    this.thread.append(this.composer.element);
    onChange((id) => id === this.id && this.redraw(), signal);
    await this.redraw();
    this.composer.changed();
    if (hasKeyboard() && !document.activeElement.matches('input')) this.focus();
    await Promise.all([...this.views.values()].map(({ ready }) => ready));
    if (scrollY === 0) this.showLast();
  }

  focus() { this.composer.question.focus({ preventScroll: true }); }

  showLast() {
    if (!this.signal.aborted) this.views.get(this.last?.key)?.element.scrollIntoView();
  }

  async send(input) {
    const id = this.id ?? newId();
    await this.add(id, (turns) => [...continued(turns), newTurn(input)]);
    if (this.id !== null) return;
    keepDraft(null, { model: input.model });
    this.id = this.composer.id = id;
    if (!this.signal.aborted) history.replaceState(null, '', `#/chat/${id}`);
    await change(id, (conversation) => conversation);
  }

  /** extend(turns) returns the turns with a new last one. */
  async add(id, extend) {
    const changed = await change(id, (conversation) => {
      // If the storage fails or was cleared, the shown turns are the conversation.
      const before = conversation?.turns ?? [...this.turns];
      if (before.at(-1)?.state === 'running') return undefined;
      const turns = extend(before);
      return turns && { id, title: titleOf(turns[0]), updated: Date.now(), turns };
    });
    if (!changed) throw new Error('The council is still answering. Wait for the answer, or stop it.');
    ask(id, changed.turns.at(-1).key);
  }

  // An earlier answer stays, because it is paid and can be the better one.
  retry(key) {
    const settings = this.composer.settings();
    if (settings === null) return;
    this.focus();
    this.add(this.id, (turns) => {
      const last = turns.pop();
      if (last?.key !== key) return undefined;
      return [...turns, ...last.answer ? [{ ...last, replaced: true }] : [], newTurn({ ...last, ...settings })];
    }).catch(() => {});  // a second click, or another tab
  }

  async edit(turn) {
    const changed = await change(this.id, (conversation) => {
      const last = conversation?.turns.pop();
      if (last?.key !== turn.key || last.state === 'running' || last.answer) return undefined;
      this.composer.restore(turn);
      return conversation.turns.length === 0 ? null : conversation;
    });
    if (changed !== null) return;
    keepDraft(this.id, null);
    this.id = this.composer.id = null;
    history.replaceState(null, '', '#/chat');
    this.composer.changed();
    this.redraw();
  }

  viewOf(turn) {
    const resume = () => {
      this.focus();
      changeTurn(this.id, turn.key, 'stopped', () => ({ state: 'running', error: null }));
    };
    const on = { retry: () => this.retry(turn.key), edit: () => this.edit(turn), resume };
    const view = new TurnView(turn, on, this.signal);
    this.views.set(turn.key, view);
    this.log.append(view.element);
    return view;
  }

  redraw() {
    this.drawing = this.drawing.then(async () => {
      const conversation = this.id && await read(this.id);
      if (!this.signal.aborted) this.draw(conversation);
    }).catch(console.error);
    return this.drawing;
  }

  draw(conversation) {
    const before = this.last;
    const wasAtEnd = innerHeight + scrollY > document.documentElement.scrollHeight - 200;
    this.turns = continued(conversation?.turns ?? []);
    const { turns, last } = this;
    fill(this.heading, visible(conversation?.title ?? 'Ask the council'));
    // The browser's history must not keep the questions.
    document.title = 'Chat · decentd';
    this.thread.classList.toggle('empty', !last);
    for (const [key, view] of this.views) {
      if (turns.some((turn) => turn.key === key)) continue;
      view.close();
      view.element.remove();
      this.views.delete(key);
    }
    turns.forEach((turn, i) =>
      (this.views.get(turn.key) ?? this.viewOf(turn)).update(turns.slice(0, i + 1), turn === last));
    this.warn(conversation);
    this.composer.setState(last);
    if (last?.state === 'running') ask(this.id, last.key);
    if (last?.state === 'running' && last.key !== before?.key) this.showLast();
    if (last?.answer && before?.state === 'running') this.arrived(last.answer, wasAtEnd);
  }

  warn(conversation) {
    const text = this.id && !conversation ? 'This browser does not have this conversation. It may have been deleted.'
      : isUnsaved(this.id) ? 'This conversation is not saved, because the browser\'s storage is full or blocked. ' +
        'A reload loses its latest messages. Delete other conversations, or allow storage.' : '';
    if (text !== this.warning.textContent) fill(this.warning, text && notice('warn', h('p', { role: 'alert' }, text)));
  }

  async arrived({ text, facts }, wasAtEnd) {
    announce(facts.assurance?.withheld ? 'The council has withheld a tool call.'
      : `The council has answered. ${text.length <= MAX_ANNOUNCED_LENGTH ? text : ''}`);
    await this.views.get(this.last.key).ready;
    if (wasAtEnd) this.showLast();
  }
}
