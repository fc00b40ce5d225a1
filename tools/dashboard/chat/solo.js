// The text of a solo, which grows in its final place. API.md describes the events, under "Drafts".

import { followEvents, getOnce } from '../api.js';
import { append, fill, h, onRequest, visible, words } from '../dom.js';
import { GrowingMarkdown } from '../markdown/growing.js';
import { namesInRoster, oneWord } from '../names.js';
import { delay } from '../retries.js';
import { inBrief, pauseLeftMs } from '../trouble.js';
import { elapsedTime } from './progress.js';

/** Its `element` stays on the page when the turn ends, so that the reader's position stays too. */
export class SoloView {
  constructor() {
    this.content = new GrowingMarkdown();
    this.content.draw();  // starts the parser before the first words
    this.thoughts = h('div', { class: 'untrusted small', dir: 'auto', tabindex: '0', role: 'group', 'aria-label': 'Thoughts' });
    this.fold = h('details', { class: 'thoughts', hidden: true }, h('summary', {}, 'Thoughts'), this.thoughts);
    this.repeated = h('p', { class: 'hint', 'data-hint': 'repeated', hidden: true });
    this.element = h('div', { class: 'solo-text' }, this.fold, this.repeated, h('div', { class: 'said' }, this.content.element));
  }

  /** Returns the line below the text, and follows the round until `signal`. keep() gets each state of the draft. */
  follow({ members, receivers, rounds, asked }, keep, signal) {
    const [{ name, model }] = members ?? receivers;
    const stage = h('span', {}), problem = h('div', { class: 'member-error', 'data-member': name });
    let isBroken = false, isComplete = false, hasDraft = false;
    const showStage = () => {
      stage.dataset.stage = this.isWithdrawn || this.content.text === '' ? 'thinking' : 'writing';
      if (isComplete) stage.dataset.stage = 'finishing';
      if (problem.textContent !== '') stage.dataset.stage = hasDraft ? 'retrying' : 'waiting';
      if (isBroken) stage.dataset.stage = 'reconnecting';
      if (stage.textContent !== stage.dataset.stage) stage.textContent = stage.dataset.stage;
    };
    const showProblem = (error) => {
      const { cause, original } = inBrief(error ?? '');
      fill(problem, cause && words(cause), onRequest(original));
      showStage();
    };
    // The provider's pause can be from an earlier question. The call then sends no draft until the pause ends.
    const showPause = async () => {
      const error = (await getOnce('/v1/nodes', signal)).node.members.find((one) => one.name === name).answer_error;
      if (hasDraft || pauseLeftMs(error) === 0) return;
      showProblem(error);
      await delay(pauseLeftMs(error), signal);
      if (!hasDraft) showProblem(null);
    };
    const onEvent = (event) => {
      if (event.type !== 'draft') return;
      this.receive(event);
      isComplete = event.complete;
      hasDraft = true;
      showProblem(event.error);
      keep({ member: name, model: oneWord(model), text: this.content.text, unfinished: true, continues: event.continues_if_stopped });
    };
    const onState = (state) => {
      isBroken = state === 'broken';
      showStage();
    };
    showStage();
    // The turn shows the errors of its request.
    if (rounds.length > 0) Promise.allSettled([followEvents(rounds.at(-1), onEvent, { signal, drafts: true, onState }), showPause()]);
    return [h('p', { class: 'stage' }, namesInRoster([{ name, model }])(name), stage, elapsedTime(asked, signal)), problem];
  }

  receive({ append: continues, text, thoughts = '', error }) {
    if (!continues) fill(this.thoughts);
    append(this.thoughts, visible(thoughts));
    this.fold.hidden = !this.thoughts.hasChildNodes();
    if (continues && !this.isWithdrawn) {
      this.content.append(text);
      return;
    }
    // A withdrawn text is paid, and the next call can fail. So it stays until another one replaces it.
    this.cause = error ?? this.cause;
    this.isWithdrawn = text === '';
    if (this.isWithdrawn) return;
    if (!text.startsWith(this.content.text)) this.noteRepetition();
    this.cause = null;
    this.content.show(text);
  }

  noteRepetition() {
    this.repeated.hidden = false;
    fill(this.repeated, 'The model has begun its answer again', this.cause ? [': ', words(inBrief(this.cause).cause)] : '.');
  }

  /** Resolves when the turn's last text is shown. */
  finish(text) {
    const [shown, last] = [this.content.text.trim(), text.trim()];
    if (!last.startsWith(shown) && !shown.startsWith(last)) this.noteRepetition();
    return this.content.finish(text);
  }
}
