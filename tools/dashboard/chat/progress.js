// The progress of each member during a round.

import { followEvents, get } from '../api.js';
import { announce, fill, h } from '../dom.js';
import { duration } from '../format.js';
import { namesInReports } from '../names.js';
import { recentNames } from '../recent_names.js';
import { delay } from '../retries.js';

const STATES = {
  answering: 'answering…', answered: 'answered', scoring: 'scoring…', scored: 'scored',
  abstained: 'abstained', late: 'no answer',
};

// A running round names no models. The latest rounds do.
let who = namesInReports([]);

async function follow(id, { members, setStage, later }, signal) {
  const [round, roster] = await Promise.all([get(`/v1/rounds/${id}`, signal), get('/v1/roster', signal)]);
  const nodes = roster.cluster_id === round.cluster_id ? roster.nodes : [];
  const states = new Map(round.workers.map((index) => [index, 'answering']));
  const draw = () => fill(members, nodes.filter(({ index }) => states.has(index)).map(({ index, name }) =>
    h('li', { 'data-state': states.get(index) }, h('span', { class: 'dot', 'aria-hidden': 'true' }),
      who(name), ' ', h('span', { class: 'state' }, STATES[states.get(index)]))));
  let stage = later ? 'The council is answering again' : 'The council is answering';
  let closed = false;
  setStage(stage);
  draw();
  recentNames(signal).then((names) => {
    if (signal.aborted) return;
    who = names;
    draw();
  });
  await followEvents(id, ({ type, phase, node, abstained }) => {
    if (type === 'answer.received' && states.get(node) !== 'scoring')
      states.set(node, abstained ? 'abstained' : 'answered');
    if (type === 'phase.closed' && phase === 'sheet') closed = true;
    if (closed) return;  // the round does not need the remaining judges
    if (type === 'sheet.received') states.set(node, abstained ? 'abstained' : 'scored');
    if (type === 'phase.started' && phase === 'sheet') {
      for (const [index, state] of states) if (state === 'answering') states.set(index, 'late');
      for (const index of round.evaluators) if (states.get(index) !== 'scored') states.set(index, 'scoring');
      stage = 'The members are scoring the answers';
      setStage(stage);
      announce(`${stage}.`);
    }
    draw();
  }, {
    signal,
    onState: (state) => setStage(state === 'broken' ? 'The connection is lost. Reconnecting' : stage),
  });
}

/** Shows the last round of a running turn until `signal`. */
export function progress({ rounds, asked }, signal) {
  const stage = h('span', {}, 'Asking the council'), time = h('span', { class: 'faint' });
  const members = h('ul', { 'aria-label': 'Members' });
  const tick = async () => {
    for (;;) {
      const seconds = Math.floor((Date.now() - asked) / 1000);
      time.textContent = seconds < 1 ? '' : seconds < 60 ? `${seconds} s` : duration(1000 * seconds);
      await delay(1000, signal);
    }
  };
  // The turn shows the errors of its request.
  tick().catch(() => {});
  if (rounds.length > 0) {
    follow(rounds.at(-1), { members, setStage: (text) => fill(stage, text), later: rounds.length > 1 }, signal)
      .catch(() => {});
  }
  return h('div', { class: 'progress' }, h('p', {}, stage, ' ', time), members);
}
