// The field for the next question. It keeps a draft for each conversation, also after a reload.

import { getOnce } from '../api.js';
import { budgetsOf, leftInWords, NEARLY_SPENT } from '../budget.js';
import { fill, h, words } from '../dom.js';
import { icon, iconButton } from '../icons.js';
import { Attachments } from './attachments.js';
import { OPTION_NAMES, optionFields, optionsOf, valuesOf } from './options.js';
import { MemberPicker } from './picker.js';
import { choiceAfter } from './receivers.js';
import { isAwaited, isRemembered, isReviewed, lastQuestion, sizeOf } from './request.js';

let mayReadUsage = true;
const drafts = new Map();  // also the files, which a reload removes
const nameOfDraft = (id) => (id ? `decentd.draft.${id}` : 'decentd.draft');

function loadDraft(id) {
  try {
    return drafts.get(id) ?? JSON.parse(sessionStorage.getItem(nameOfDraft(id)));
  } catch {
    return null;
  }
}

/** Null deletes the draft. */
export function keepDraft(id, draft) {
  drafts.set(id, draft);
  try {
    sessionStorage.removeItem(nameOfDraft(id));
    if (draft) sessionStorage.setItem(nameOfDraft(id), JSON.stringify({ ...draft, files: undefined }));
  } catch {
    // Without storage, the draft lasts until the page is closed.
  }
}

const MEMBER = 'decentd.member';

/** New conversations start with this choice: in this tab, and for one member also in later ones. */
export function rememberMembers(members) {
  keepDraft(null, { ...loadDraft(null), members });
  try {
    if (members?.length === 1) localStorage.setItem(MEMBER, JSON.stringify(members));
    else localStorage.removeItem(MEMBER);
  } catch {
    // The draft keeps the choice until the page is closed.
  }
}

function rememberedMembers() {
  try {
    return JSON.parse(localStorage.getItem(MEMBER));
  } catch {
    return null;
  }
}

export const hasKeyboard = () => !matchMedia('(pointer: coarse)').matches;

// Enter also confirms a word of an input method. Touch keyboards have no Shift+Enter.
export const isSendKey = (event) =>
  event.key === 'Enter' && !event.isComposing && event.keyCode !== 229 && !event.shiftKey &&
  (hasKeyboard() || event.ctrlKey || event.metaKey);

export class Composer {
  /**
   * `id`: of the conversation, or null. `turns`: its turns. on.send(input) resolves when the
   * question is in the conversation, or throws an Error, which has `isEarly` if a turn is running. on.stop() stops the running turn.
   * on.members(): see MemberPicker.
   */
  constructor(id, turns, on, signal) {
    Object.assign(this, { id, on, signal, running: false });
    const last = lastQuestion(turns);
    const draft = loadDraft(id) ?? (last ? valuesOf(last) : { members: rememberedMembers() });
    this.follows = draft.follows;  // the turn and the choice of members that the picker has seen
    this.reviewed = draft.reviewed;  // the key of the review after which the model was reset
    this.picker = new MemberPicker(draft.members ?? null, { changed: (isSolo) => this.onChoice(isSolo), members: on.members }, signal);
    this.attached = new Attachments(draft.files ?? [], {
      changed: () => this.changed(), removed: () => this.question.focus(), problem: (text) => this.report(text),
    });
    this.question = h('textarea', {
      name: 'question', rows: '1', dir: 'auto', 'aria-label': 'Question', value: draft.question ?? '',
      onkeydown: (event) => this.onKey(event), onpaste: (event) => this.onPaste(event),
    });
    this.problem = h('div', { role: 'alert' });
    this.budget = h('div', { class: 'budget', 'aria-live': 'polite' });
    this.options = h('div', { class: 'options', id: 'chat-options', hidden: true },
      optionFields(draft, this.picker.panel, signal));
    this.toggle = iconButton('options', 'Options', () => this.showOptions(this.options.hidden),
      { 'aria-expanded': 'false', 'aria-controls': 'chat-options' });
    this.button = h('button', { class: 'primary send', type: 'button', onclick: (event) => this.onButton(event) });
    const chooser = h('input', { type: 'file', multiple: true, hidden: true });
    chooser.addEventListener('change', () => {
      this.attach([...chooser.files]);
      chooser.value = '';
    });
    this.element = h('form', {
      class: 'composer',
      oninput: () => this.changed(),
      onsubmit: (event) => event.preventDefault(),
    }, this.problem, this.budget, h('div', { class: 'box' }, this.attached.element, this.question,
      h('div', { class: 'tools' }, iconButton('attach', 'Attach pictures or documents', () => chooser.click()),
        chooser, this.toggle, this.picker.button, this.button),
      this.options));
    this.acceptDrops(signal);
    this.setState(turns);
    this.load();
  }

  /** Reads the members, their prices and the budget again. A key can lack the right to read the budget. */
  async load() {
    await this.picker.load();
    if (!mayReadUsage) return;
    try {
      const [budget] = budgetsOf(await getOnce('/v1/usage', this.signal));
      fill(this.budget, budget?.share >= NEARLY_SPENT && h('p', {}, leftInWords(budget), ' ', h('a', { href: '#/usage' }, 'Show the usage')));
    } catch (error) {
      mayReadUsage = error.status !== 403;
    }
  }

  get values() {
    return Object.fromEntries(['question', 'model', ...OPTION_NAMES]
      .map((name) => [name, this.element.elements[name].value]));
  }

  /** {model, members, options}, or null after showing the problem. */
  settings() {
    const members = this.picker.choice;
    if (members?.length === 0) {
      this.report('Choose a model, or the whole council.');
      this.picker.menu.focus();
      return null;
    }
    try {
      if (this.element.checkValidity()) return { model: this.values.model, members, options: optionsOf(this.values) };
    } catch (error) {
      this.report(error.message);
    }
    this.showOptions(true);
    this.element.reportValidity();
    return null;
  }

  setState(turns) {
    const last = lastQuestion(turns);
    this.earlierBytes = turns.filter(isRemembered).reduce((sum, turn) => sum + sizeOf(turn), 0);
    // Another tab or version can have a choice. Only the user returns to the whole council.
    const choice = choiceAfter(turns), follows = JSON.stringify([last?.key, choice]);
    const { model } = this.element.elements;
    if (choice && follows !== this.follows) {
      this.picker.set(choice);
      if (choice.length !== last.members?.length) model.value = 'decent';  // the stopped question's policy was for more members
    }
    this.follows = follows;
    if (isReviewed(last) && last.key !== this.reviewed) {
      if (model.value === last.model) model.value = 'decent';
      this.reviewed = last.key;
    }
    this.showSettings();
    const running = isAwaited(turns.at(-1));
    if (this.running && !running) this.load();  // the answer can show new prices or members
    if (!running) this.earlyNotice?.remove();
    this.running = running;
    this.question.placeholder = last ? 'Ask a follow-up' : 'Ask anything';
    this.button.title = this.running ? 'Stop (Esc)' : 'Send';
    this.button.setAttribute('aria-label', this.running ? 'Stop' : 'Send');
    fill(this.button, icon(this.running ? 'stop' : 'send'));
  }

  // Most policies need several members.
  onChoice(isSolo) {
    if (isSolo) this.element.elements.model.value = 'decent';
    this.changed();
  }

  changed() {
    const { values, question } = this;
    keepDraft(this.id, {
      ...values, members: this.picker.choice, follows: this.follows, reviewed: this.reviewed, files: this.attached.files,
    });
    this.showSettings();
    question.style.height = 'auto';
    if (question.isConnected) question.style.height = `${question.scrollHeight}px`;
  }

  showSettings() {
    const { values } = this;
    this.toggle.classList.toggle('set', values.model !== 'decent' || OPTION_NAMES.some((name) => values[name] !== ''));
    this.picker.setPolicy(values.model);
    this.picker.setLength(this.earlierBytes + sizeOf({ text: values.system + values.question, files: this.attached.files }));
  }

  report(message) {
    this.problem.append(h('p', { class: 'notice error' }, words(message)));
  }

  showOptions(open) {
    if (open) this.picker.load();
    this.options.hidden = !open;
    this.toggle.setAttribute('aria-expanded', String(open));
  }

  onKey(event) {
    if (event.key === 'Escape' && !event.isComposing && this.running) this.on.stop();
    if (!isSendKey(event)) return;
    event.preventDefault();
    this.send();
  }

  // The second click of a double click would undo the first.
  onButton({ detail: clicks }) {
    if (clicks > 1) return;
    if (!this.running) {
      this.send();
      return;
    }
    this.on.stop();
    if (hasKeyboard()) this.question.focus({ preventScroll: true });
  }

  // Office programs add a picture to copied text.
  onPaste(event) {
    const { files, types } = event.clipboardData;
    if (files.length === 0 || (types.includes('text/plain') && types.includes('text/html'))) return;
    event.preventDefault();
    this.attach([...files]);
  }

  acceptDrops(signal) {
    for (const type of ['dragover', 'dragleave', 'drop']) {
      addEventListener(type, (event) => {
        if (!event.dataTransfer?.types.includes('Files')) return;
        event.preventDefault();
        this.element.classList.toggle('over', type === 'dragover');
        if (type === 'drop') this.attach([...event.dataTransfer.files]);
      }, { signal });
    }
  }

  attach(files) {
    fill(this.problem);
    this.attached.add(files);
  }

  async send() {
    if (this.sending) return;
    this.sending = true;
    try {
      // The question would be paid without the file that it is about.
      if (!await this.attached.complete()) return;
      const text = this.question.value, files = [...this.attached.files];
      if (text.trim() === '' && files.length === 0) return;
      fill(this.problem);
      const settings = this.settings();
      if (settings === null) return;
      await this.on.send({ text, files, ...settings });
      if (this.question.value.startsWith(text)) this.question.value = this.question.value.slice(text.length);
      this.attached.remove(files);
      this.showOptions(false);
    } catch (error) {
      this.report(error.message);
      if (error.isEarly) this.earlyNotice = this.problem.lastChild;
    } finally {
      this.sending = false;
    }
  }
}
