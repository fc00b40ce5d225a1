// A running round: the progress of each member, and the drafts side by side.

import { followEvents, get, getOnce, poll } from '../api.js';
import { announce, fill, h } from '../dom.js';
import { duration } from '../format.js';
import { namesInRoster } from '../names.js';
import { delay } from '../retries.js';
import { DraftCard } from './draft_card.js';
import { isCheck } from './request.js';

const STATUS_MS = 2000;
const SCORING = 'The members are scoring the answers';

class RoundView {
  /** `parts`: {members, judges, setStage, choose, keep, isCheck, earlierErrors}. `status`: the reply of /v1/nodes. */
  constructor(round, status, parts, isLater) {
    Object.assign(this, { round, parts, closed: false, hasDraft: false });
    this.reasons = new Map();  // of abstentions
    this.states = new Map(round.workers.map((index) => [index, 'answering']));
    this.readStatus(status);
    const asked = this.nodes.filter(({ index }) => [...round.workers, ...round.evaluators].includes(index));
    this.cards = new Map(asked.map(({ index, name }) => [index, new DraftCard(name, parts.choose)]));
    // The node's own model writes first.
    const workers = asked.filter(({ index }) => this.states.has(index)).sort((a, b) => b.self - a.self);
    fill(parts.members, workers.map(({ index }) => this.cards.get(index).element));
    parts.members.parentNode.style.setProperty('--answers', workers.length);
    const subject = workers.length === 1 ? 'One member' : 'The council';
    this.setStage(parts.isCheck ? 'The members are answering without seeing the text' : `${subject} is answering${isLater ? ' again' : ''}`);
    this.draw();
  }

  // Indices mean other members in another roster.
  readStatus({ data, node }) {
    if (node?.cluster_id === this.round.cluster_id) Object.assign(this, { nodes: data, reports: node.members, paths: node.paths });
    else Object.assign(this, { nodes: this.nodes ?? [], reports: [] });
  }

  // Other nodes can forward the messages of a member that has no link to this one.
  isOffline({ name, up }) { return !up && !this.paths?.some((path) => path.name === name && path.through.length > 0); }

  canBeDisputed() { return !this.closed && [...this.states.values()].includes('scored'); }

  readDispute({ disputed }) {
    const who = namesInRoster(this.nodes), missing = this.round.evaluators.filter((index) => this.states.get(index) === 'scoring');
    if (!this.canBeDisputed() || missing.length === 0 || disputed === undefined) return;
    const names = missing.map((index) => who.text(this.nodes[index].name)).join(', ');
    this.setStage(disputed ? `The judges disagree, so the council waits for the scores of ${names}` : SCORING);
  }

  setStage(stage) {
    this.stage = stage;
    this.parts.setStage(stage);
  }

  draw() {
    const who = namesInRoster(this.nodes);
    for (const [index, card] of this.cards) {
      const state = this.states.get(index);
      if (!state) continue;
      if (!card.element.parentNode) this.parts.judges.append(card.element);
      const { name, not_voting_because: absent, answer_error: answer, judge_error: judge } = this.reports[index] ?? {};
      const cause = absent || this.reasons.get(index);
      // A member reports an error until its next success. An unchanged one can be of this question or of an earlier one.
      const reported = { answering: answer, late: answer, scoring: judge }[state];
      const node = this.nodes[index], isOffline = this.isOffline(node) && ['answering', 'late', 'scoring'].includes(state);
      const present = isOffline ? 'offline' : state;
      card.showStatus({
        state: absent ? 'absent' : present,
        model: node.model_family,
        label: node.model_family && who(node.name),
        error: cause || reported,
        canBeEarlier: !cause && this.parts.earlierErrors.includes(`${name} ${reported}`),
      });
    }
  }

  onDraft(event) {
    const card = this.cards.get(event.node);
    if (!card) return;
    card.receive(event);
    this.parts.keep(card.stored());
    if (!event.complete) return;
    if (!this.hasDraft) announce('A first answer has arrived. It is not yet judged.');
    this.hasDraft = true;
    this.draw();
  }

  onEvent({ type, phase, node, abstained, detail }) {
    const { states, reasons } = this;
    if (abstained && detail && !this.closed && !reasons.has(node)) reasons.set(node, detail);
    if (type === 'answer.received' && states.get(node) !== 'scoring')
      states.set(node, abstained ? 'abstained' : 'answered');
    if (type === 'phase.closed' && phase === 'sheet') this.closed = true;
    if (this.closed) return;  // the round does not need the remaining judges
    if (type === 'sheet.received') states.set(node, abstained ? 'abstained' : 'scored');
    if (type === 'phase.started' && phase === 'sheet') {
      for (const [index, state] of states) if (state === 'answering') states.set(index, 'late');
      for (const index of this.round.evaluators) if (states.get(index) !== 'scored') states.set(index, 'scoring');
      this.setStage(SCORING);
      announce(`${this.stage}.`);
    }
    this.draw();
  }
}

async function follow(id, parts, isLater, signal) {
  const [round, status] = await Promise.all([get(`/v1/rounds/${id}`, signal), get('/v1/nodes', signal)]);
  const view = new RoundView(round, status, parts, isLater);
  // A member that retries its model has no event yet.
  const readStatus = async () => {
    view.readStatus(await getOnce('/v1/nodes', signal).catch(() => ({})));
    if (view.canBeDisputed()) view.readDispute(await getOnce(`/v1/rounds/${id}`, signal).catch(() => ({})));
    view.draw();
  };
  delay(STATUS_MS, signal).then(() => poll(readStatus, STATUS_MS, signal)).catch(() => {});
  await followEvents(id, (event) => (event.type === 'draft' ? view.onDraft(event) : view.onEvent(event)), {
    signal,
    drafts: true,
    onState: (state) => parts.setStage(state === 'broken' ? 'The connection is lost. Reconnecting' : view.stage),
  });
}

/** An element that counts the seconds since this time, until `signal`. */
export function elapsedTime(since, signal) {
  const element = h('span', { class: 'faint' });
  const tick = async () => {
    for (;;) {
      const seconds = Math.floor((Date.now() - since) / 1000);
      if (seconds > 0) element.textContent = seconds < 60 ? `${seconds} s` : duration(1000 * seconds);
      await delay(1000, signal);
    }
  };
  tick().catch(() => {});
  return element;
}

/** Shows the last round of a running turn until `signal`. choose(): see DraftCard. keep() gets each state of a draft. */
export function progress(turn, { choose, keep }, signal) {
  const { rounds, asked, earlierErrors = [] } = turn;
  const stage = h('span', {}, 'Asking the council');
  const members = h('ul', { class: 'side-by-side', 'aria-label': 'Members' });
  const judges = h('ul', { class: 'judges', 'aria-label': 'Further judges' });
  if (rounds.length > 0) {
    const setStage = (text) => fill(stage, text);
    const parts = { members, judges, setStage, choose, keep, isCheck: isCheck(turn), earlierErrors };
    // The turn shows the errors of its request.
    follow(rounds.at(-1), parts, rounds.length > 1, signal).catch(() => {});
  }
  return h('div', { class: 'progress' }, h('p', { class: 'stage' }, stage, elapsedTime(asked, signal)), members, judges);
}
