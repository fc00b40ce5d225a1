// The top of the page “Nodes”: one sentence, the nodes by role, and their problems. `nodes`: the rows of nodes.js.

import { h, notice, onRequest, words } from './dom.js';
import { code, count, duration, moment, plural } from './format.js';
import { member } from './names.js';
import { latestOutvoted, outvotedInWords } from './recent.js';
import { byCause } from './trouble.js';

const MAX_CLOCK_OFFSET_MS = 60_000;
const SIGNS = { decided: '✓', undecided: '!', failed: '✕' };

/** As in `decentctl status`. `tone` is that of a round's status. */
export function stateOf({ up, health }) {
  if (!up) return { word: 'offline', tone: 'failed' };
  if (health.not_voting_because) return { word: 'not voting', tone: 'failed' };
  if (health.answer_error || health.judge_error) return { word: 'failing', tone: 'undecided' };
  return health.over_budget ? { word: 'no budget', tone: 'undecided' } : { word: 'running', tone: 'decided' };
}

export const stateBadge = ({ word, tone }) =>
  h('span', { class: `badge status-${tone}` }, h('span', { 'aria-hidden': 'true' }, SIGNS[tone]), ' ', word);

const runs = ({ condition }) => condition.tone !== 'failed';

// The steps of a round. `spare`: the nodes that can still stop. `lacksModels`: enough nodes run, but their models fail.
function stepsOf(nodes, self, { panels }) {
  const step = (title, noun, members, needed, error) => {
    const running = members.filter(runs), working = running.filter(({ health }) => !error || !(health[error] || health.over_budget));
    const lacksModels = running.length >= needed && working.length < needed;
    return { title, noun, nodes: members, needed, lacksModels, spare: (running.length < needed ? running : working).length - needed };
  };
  return [
    step('Answer', 'answering node', nodes.filter(({ worker }) => worker), panels.answer.minimum, 'answer_error'),
    step('Judge', 'judge', nodes.filter(({ evaluator }) => evaluator), panels.sheet.minimum, 'judge_error'),
    step('Sign the decision', 'node', nodes, self.needed, null),
  ];
}

// A solo needs the signatures, but not the whole of the other steps.
function outlook(steps) {
  const spare = Math.min(...steps.map((step) => step.spare));
  const signing = steps.at(-1), tightest = signing.spare < 0 ? signing : steps.findLast((step) => step.spare === spare);
  const loss = tightest === signing ? 'no question is answered' : 'the council cannot decide';
  if (tightest.lacksModels) return { kind: 'error', text: 'While that lasts, the council cannot decide.' };
  if (spare < 0) return { kind: 'error', text: `Without ${plural(-tightest.spare, `more ${tightest.noun}`)}, ${loss}.` };
  if (spare === 0) return { kind: 'warn', text: `If one more ${tightest.noun} stops, ${loss}.` };
  return { kind: 'ok', text: `Questions are still answered if ${spare === 1 ? 'one stops' : `${spare} stop`}.` };
}

function stepView({ title, nodes, needed }) {
  const chip = ({ name, condition: { word, tone } }) => h('li', { class: `badge status-${tone}` },
    h('span', { role: 'img', 'aria-label': word }, SIGNS[tone]), ' ', words(name));
  return h('li', {}, h('strong', {}, title), ' ', h('span', { class: 'hint' }, `needs ${needed} of ${nodes.length}`),
    h('ul', {}, nodes.map(chip)));
}

export function overview(nodes, self, roster) {
  const steps = stepsOf(nodes, self, roster), { kind, text } = outlook(steps);
  const running = nodes.filter(runs).length, troubled = nodes.filter(({ condition }) => condition.tone === 'undecided').length;
  return h('div', { class: 'panel' },
    h('p', { class: 'outlook', 'data-outlook': kind }, h('strong', {}, `${running} of ${plural(nodes.length, 'node')} ${running === 1 ? 'runs' : 'run'}`,
      troubled > 0 && `, but ${troubled} cannot use ${troubled === 1 ? 'its model' : 'their models'}`, '. '), text),
    h('ol', { class: 'steps', 'aria-label': 'Nodes by role' }, steps.map(stepView)));
}

// [part, cause] for each problem of a node.
function problemsOf({ up, detail, last_seen_unix_ms: seen, health, state, faults, clock_offset_ms: offset, isHub }) {
  const counted = Object.entries(faults ?? {}).filter(([, times]) => times > 0);
  return [
    !up && [seen ? `Offline, last seen ${moment(seen).textContent}` : 'Offline', detail],
    health.not_voting_because && ['Not voting', health.not_voting_because],
    up && health.answer_error && ['Failing answers', health.answer_error],
    up && health.judge_error && ['Failing scores', health.judge_error],
    up && health.over_budget && ['No budget', health.over_budget],
    up && health.budget_notice && ['Slowed', health.budget_notice],
    up && state === 'unstable' && ['Unstable link', detail],
    counted.length > 0 && ['Faulty messages', counted.map(([kind, times]) => `${kind.replaceAll('_', ' ')} ${count(times)}`).join(', ')],
    Math.abs(offset) > MAX_CLOCK_OFFSET_MS && ['Wrong clock', `it differs from this node's by ${duration(Math.abs(offset))}`],
    isHub && ['The only connection between some members',
      'it can stop them or make their answers late. Give another member an address that all members can reach'],
  ].filter(Boolean);
}

/** Null without a problem. `self`: the status of the node that serves the page. */
export function nodeProblems(nodes, self) {
  const problems = byCause(nodes.flatMap((node) => problemsOf(node).map(([part, cause]) => ({ agents: [node], part, cause }))));
  const lines = problems.map(({ agents, part, cause, original }) => h('li', { 'data-problem': agents.map(({ name }) => name).join(' ') },
    h('div', {}, agents.map(({ model, name }, i) => [i > 0 && ', ', member(model, name)])),
    part, cause && [': ', words(cause)], onRequest(original)));
  for (const { model, name, health: { recent } } of nodes.filter(({ health }) => health.recent?.named)) {
    lines.push(h('li', { 'data-named': name }, h('div', {}, member(model, name)),
      `Outvoted ${outvotedInWords(recent)}. `, latestOutvoted(recent)));
  }
  if (self.recent?.mostly_withheld) {
    lines.push(h('li', { 'data-problem': 'withheld' }, `${self.recent.withheld} of the last ${self.recent.answers} answers were withheld. `,
      h('a', { href: '#/members' }, 'Compare the members')));
  }
  if (self.evidence > 0) {
    lines.push(h('li', { 'data-problem': 'evidence' }, `This node has ${plural(self.evidence, 'proof')} that a member signed contradictory statements. Run `,
      code('decentctl evidence ls'), '.'));
  }
  return lines.length === 0 ? null : notice('warn problems', h('ul', { class: 'plain', 'aria-label': 'Problems' }, lines));
}
