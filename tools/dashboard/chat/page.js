// The chat. It shows the stored conversation, and draws again after each change in any tab.

import { announce, errorNotice, fill, h, notice, visible } from '../dom.js';
import { ask, cancel, changeTurn, keepShown } from './asking.js';
import { adoptionOf, checkOf, checksIn, repairOf } from './checks.js';
import { Composer, hasKeyboard, keepDraft, rememberMembers } from './composer.js';
import { askAndDelete } from './deletion_view.js';
import { ConversationList } from './list.js';
import { consentToCheck, followsAfter, isPrivateAfter } from './receivers.js';
import {
  checkedTurn, continued, hasReply, isAwaited, isCheck, isReviewed, isSolo, isUnrevised, omittedAfter,
} from './request.js';
import { change, isUnsaved, newId, onChange, read, requestPersistence, titleOf } from './store.js';
import { TurnView } from './turn.js';
import { allTurns, switched, withoutTurn, withVersion } from './versions.js';
import { Welcome } from './welcome.js';

const MAX_ANNOUNCED_LENGTH = 300;
const MAX_SHARE_OF_QUESTION = 0.25;  // of the window's height

const newTurn = ({ text, files, model, members, options }) =>
  ({ key: newId(), text, files, model, members, options, state: 'running', asked: Date.now(), rounds: [] });

const revisionOf = (turn, round) => ({ ...newTurn(turn), revises: round, lacksTurn: turn.lacksTurn });

const withFields = (fields) => ({ ...newTurn(fields), ...fields });

const withTurns = (conversation, turns) =>
  ({ ...conversation, title: conversation?.renamed ? conversation.title : titleOf(turns[0]), turns });

export async function render(main, { signal, parts: [id = null] }) {
  await new Chat(id, signal).start(main);
}

class Chat {
  constructor(id, signal) {
    Object.assign(this, { id, signal, turns: [], views: new Map(), drawing: Promise.resolve() });
    this.heading = h('h1', { dir: 'auto' }, 'Chat');
    this.welcome = new Welcome();
    this.warning = h('div', {});
    this.log = h('div', { class: 'turns' });
    this.thread = h('div', { class: 'thread' }, this.heading, this.welcome.element, this.log, this.warning);
  }

  get last() { return this.turns.at(-1); }

  upTo(key) { return this.turns.slice(0, this.turns.findIndex((turn) => turn.key === key) + 1); }

  async start(main) {
    const { signal } = this;
    fill(main, h('div', { class: 'chat' }, new ConversationList(() => this.id, signal).element, this.thread));
    const turns = (this.id && (await read(this.id))?.turns) ?? [];
    if (signal.aborted) return;
    this.composer = new Composer(this.id, turns, {
      send: (input) => this.send(input),
      stop: () => cancel(this.id, this.last.key),
      members: (nodes) => this.welcome.show(nodes),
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

  // The question moves to the top. A long one shows only its end, so that the reply has room.
  showLast() {
    const view = this.views.get(this.last?.key);
    if (this.signal.aborted || !view) return;
    view.element.scrollIntoView();
    scrollBy(0, Math.max(0, view.reply.getBoundingClientRect().top - MAX_SHARE_OF_QUESTION * innerHeight));
  }

  // False if the user has scrolled back to an earlier turn.
  watchesLast() {
    const top = this.views.get(this.last?.key)?.element.getBoundingClientRect().top;
    return top < innerHeight / 2 || innerHeight + scrollY > document.documentElement.scrollHeight - 200;
  }

  async send(input) {
    const id = this.id ?? newId();
    requestPersistence();
    await this.add(id, (turns) => [...continued(turns), newTurn(input)]);
    if (this.id === null) keepDraft(null, { model: input.model });
    if (this.id === null || input.members?.length === 1) rememberMembers(input.members);
    if (this.id !== null) return;
    this.id = this.composer.id = id;
    if (!this.signal.aborted) history.replaceState(null, '', `#/chat/${id}`);
    await change(id, (conversation) => conversation);
  }

  /** extend(turns) returns the turns with a new last one. */
  async add(id, extend) {
    const changed = await change(id, (conversation) => {
      // If the storage fails or was cleared, the shown turns are the conversation.
      const before = conversation?.turns ?? [...this.turns];
      if (isAwaited(before.at(-1))) return undefined;
      const follows = followsAfter(before), isPrivate = isPrivateAfter(before), turns = extend(before);
      if (!turns) return undefined;
      const turn = turns.at(-1);
      if (!isCheck(turn)) Object.assign(turn, { follows, ...isPrivate && { isPrivate }, omitted: omittedAfter(turns.slice(0, -1), turn) });
      return { ...withTurns(conversation, turns), id, updated: Date.now() };
    });
    if (!changed) throw Object.assign(new Error('The last question has no answer yet. Wait for it, or stop it.'), { isEarly: true });
    ask(id, changed.turns.at(-1).key);
  }

  // After a review, the field is ready for a follow-up. A repetition is a review again.
  settingsFor(key) {
    const settings = this.composer.settings(), turn = this.upTo(key).at(-1);
    return settings?.model === 'decent' && isReviewed(turn) ? { ...settings, model: turn.model } : settings;
  }

  /** Runs action(prompt), which can use this element below the turn `key`. Its error appears there too. */
  async below(key, action) {
    const { prompt } = this.views.get(key);
    try {
      await action(fill(prompt));
      if (hasKeyboard()) this.focus();
    } catch (error) {
      fill(prompt, errorNotice(error, null));
    }
  }

  /** Adds the turn with the fields fieldsOf(turns), unless another tab has replaced `checked`. */
  addAbout(checked, fieldsOf) {
    return this.add(this.id, (stored) => {
      const turns = continued(stored);
      return turns.some(({ key }) => key === checked.key) && [...turns, withFields(fieldsOf(turns))];
    });
  }

  check(key) {
    const checked = this.upTo(key).at(-1);
    this.below(key, async (prompt) => {
      const receivers = await consentToCheck(this.id, this.upTo(key), prompt, this.signal);
      if (receivers) await this.addAbout(checked, (turns) => checkOf(checked, turns, receivers));
    });
  }

  /** Acts on the findings of the check `key`. The new turn has the members and options of the next question. */
  afterCheck(key, fieldsOf) {
    const settings = this.composer.settings(), checked = checkedTurn(this.upTo(key));
    if (settings === null) return;
    this.below(key, async () => {
      await this.addAbout(checked, (turns) => ({ ...settings, ...fieldsOf(checked, turns) }));
      await this.drawing;
      this.showLast();
    });
  }

  async remove(key) {
    // Without a turn, the conversation would lose the ids of its rounds.
    if (allTurns(this.turns).length === 1) {
      await askAndDelete(this.id);
      return;
    }
    if (!confirm('Remove this question from the conversation? The nodes keep its round until you delete the conversation.')) return;
    const changed = await change(this.id, (conversation) => {
      const index = conversation?.turns.findIndex((turn) => turn.key === key && turn.state === 'stopped') ?? -1;
      if (index < 0 || isAwaited(conversation.turns.at(-1))) return undefined;
      const turns = withoutTurn(conversation.turns, index);
      return turns.length > 0 ? withTurns(conversation, turns) : undefined;
    });
    if (changed === undefined) return;
    announce('The question is removed.');
    if (hasKeyboard()) this.focus();
  }

  retry(key) {
    if (isCheck(this.last)) {
      const checked = checkedTurn(this.turns);
      this.below(key, async (prompt) => {
        const receivers = await consentToCheck(this.id, this.upTo(checked.key), prompt, this.signal);
        if (receivers) this.repeat(key, () => withFields(checkOf(checked, this.turns, receivers)));
      });
      return;
    }
    const settings = this.settingsFor(key);
    if (settings === null) return;
    this.repeat(key, (last) =>
      (last.revises && !hasReply(last) ? revisionOf(last, last.revises) : newTurn({ ...last, ...settings })));
  }

  // An earlier answer stays, because it is paid and can be the better one.
  repeat(key, turnAfter) {
    this.focus();
    this.add(this.id, (turns) => {
      const last = turns.pop();
      if (last?.key !== key) return undefined;
      const again = turnAfter(last);
      return [...turns, ...hasReply(last) ? [{ ...last, replaced: true }, again] : [{ ...again, versions: last.versions }]];
    }).catch(() => {});  // a second click, or another tab
  }

  async edit(key, input) {
    const settings = this.settingsFor(key);
    if (settings === null) return;
    await this.add(this.id, (turns) => {
      const index = turns.findIndex((turn) => turn.key === key);
      return index >= 0 && withVersion(turns, index, newTurn({ ...input, ...settings }));
    });
    this.focus();
  }

  // `chosen`: null for the council's answer. Later turns contain the previous answer, so they become
  // another version.
  async choose(key, chosen) {
    await change(this.id, (conversation) => {
      const turns = conversation?.turns ?? [], index = turns.findIndex((turn) => turn.key === key);
      if (index < 0) return undefined;
      const turn = { ...turns[index], chosen, replaced: false };
      const isLast = index === turns.length - 1;
      return { ...conversation, turns: isLast ? turns.with(index, turn) : withVersion(turns, index, turn) };
    });
    announce(`The conversation continues from the answer of ${chosen?.member ?? 'the council'}.`);
    await this.drawing;
    this.focus();
    this.showLast();
  }

  // A question that is still running continues when its version is shown again.
  async showVersion(key, shown, button) {
    const place = this.turns.findIndex((turn) => turn.key === key);
    await change(this.id, (conversation) => (conversation?.turns[place]?.key === key
      ? { ...conversation, turns: switched(conversation.turns, place, shown) } : undefined));
    await this.drawing;
    this.log.children[place]?.querySelector(`[aria-label="${button}"]`)?.focus();
  }

  viewOf(turn) {
    const resume = () => {
      this.focus();
      changeTurn(this.id, turn.key, 'stopped', () => ({ state: 'running', error: null, cancelled: undefined, kept: undefined }));
    };
    const on = {
      resume,
      decide: (fields) => {
        this.focus();
        changeTurn(this.id, turn.key, 'failed',
          () => ({ ...fields, state: 'running', asked: Date.now(), error: null, consent: null }));
      },
      keep: (draft) => keepShown(turn.key, draft),
      retry: () => this.retry(turn.key),
      check: () => this.check(turn.key),
      showTurn: (key) => this.views.get(key)?.element.scrollIntoView(),
      fix: () => this.afterCheck(turn.key, repairOf),
      use: (offer) => this.afterCheck(turn.key, (checked, turns) => adoptionOf(checked, turns, offer)),
      remove: () => this.remove(turn.key),
      revise: () => this.repeat(turn.key, (last) => revisionOf(last, last.answer.round)),
      edit: (input) => this.edit(turn.key, input),
      choose: isCheck(turn) ? null : (chosen) => this.choose(turn.key, chosen),
      showVersion: (shown, button) => this.showVersion(turn.key, shown, button),
    };
    const view = new TurnView(turn, on, this.signal);
    this.views.set(turn.key, view);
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
    const wasWatched = this.watchesLast();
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
    const checks = checksIn(turns);
    turns.forEach((turn, i) => {
      const view = this.views.get(turn.key) ?? this.viewOf(turn);
      if (this.log.children[i] !== view.element) this.log.insertBefore(view.element, this.log.children[i] ?? null);
      view.update(turns.slice(0, i + 1), turns[i + 1], checks.get(turn.key));
    });
    this.warn(conversation);
    this.composer.setState(turns);
    for (const { state, key } of turns) if (state === 'running') ask(this.id, key);
    if (last?.state === 'running' && last.key !== before?.key) this.showLast();
    if (last?.consent && !before?.consent) this.showLast();
    if (last?.answer && last.key === before?.key && before.state === 'running')
      this.arrived(last.answer, wasWatched && !last.chosen && !isSolo(last));
  }

  warn(conversation) {
    const text = this.id && !conversation ? 'This browser does not have this conversation. It may have been deleted.'
      : isUnsaved(this.id) ? 'This conversation is not saved, because the browser\'s storage is full or blocked. ' +
        'A reload loses its latest messages. Delete other conversations, or allow storage.' : '';
    if (text !== this.warning.textContent) fill(this.warning, text && notice('warn', h('p', { role: 'alert' }, text)));
  }

  async arrived({ text, facts }, wasWatched) {
    if (facts.check) announce(`The check has ended. ${facts.check.headline}`);
    else if (isUnrevised(this.last)) announce('The revision has ended.');
    else if (facts.assurance?.withheld) announce('The council has withheld a tool call.');
    else announce(`The ${isSolo(this.last) ? 'model' : 'council'} has answered. ${text.length <= MAX_ANNOUNCED_LENGTH ? text : ''}`);
    await this.views.get(this.last.key).ready;
    if (wasWatched) this.showLast();
  }
}
