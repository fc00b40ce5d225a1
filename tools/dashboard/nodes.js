// The state of this node, its links, its roster, and statistics of the members.

import { agentRates } from './agent_rates.js';
import { agentTable } from './agent_table.js';
import { getOnce, listRounds, poll } from './api.js';
import { announce, errorNotice, field, fill, h, notice, section, select, words } from './dom.js';
import { plural } from './format.js';
import { linkTable } from './link_table.js';
import { rosterSection, selfSection } from './node_sections.js';

const PAUSE_MS = 5000;
const COUNTING = 'Counting…';
let chosen = '50';

export async function render(main, { signal }) {
  const parts =
    Object.fromEntries(['problem', 'self', 'hubs', 'roster'].map((name) => [name, h('div', {})]));
  const nodes = linkTable();
  const agents = agentTable();
  const covered = h('p', { class: 'hint', role: 'status' }, COUNTING);
  const chooser = select([['20', '20'], ['50', '50'], ['100', '100']], chosen, (value) => {
    chosen = value;
    covered.textContent = COUNTING;
    countAgents().catch(fail);
  });
  fill(main, h('h1', {}, 'Nodes'), parts.problem, parts.self,
    section('Links',
      h('p', { class: 'hint' },
        'The links of this node. Other nodes can have links that this node does not have.'),
      parts.hubs, nodes.element),
    section('Members', h('div', { class: 'filters' }, field('Number of latest rounds', chooser)),
      covered, agents.element),
    parts.roster);

  let failing = false;
  // Screen readers would read a repeated alert every five seconds.
  const fail = (error) => {
    if (signal.aborted) return;
    if (!failing) fill(parts.problem, errorNotice(error, null));
    failing = true;
  };

  // The number and size of the stored rounds, now and at the last count. If they differ, a round
  // has ended.
  let stored = null, counted = null;
  let counting = new AbortController();
  signal.addEventListener('abort', () => counting.abort(), { once: true });

  async function countAgents() {
    counting.abort();
    const mine = counting = new AbortController();
    const seen = stored;
    try {
      const page = await listRounds({ limit: Number(chosen), ask: getOnce, signal: mine.signal });
      if (mine !== counting) return;
      showAgents(page);
      counted = seen;
    } catch (error) {
      if (mine !== counting) return;
      counted = null;
      throw error;
    }
  }

  function showAgents(page) {
    const certified = page.data.filter(({ decent }) => decent);
    agents.update(agentRates(certified));
    agents.element.hidden = certified.length === 0;
    covered.textContent = certified.length === 0
      ? 'No certified rounds yet.'
      : `${plural(certified.length, 'certified round')} of the latest ${page.data.length}. ` +
        '“Abstained” and “Missing” include answers and score sheets.';
  }

  let before = null;
  await poll(async () => {
    try {
      const [list, roster] =
        await Promise.all([getOnce('/v1/nodes', signal), getOnce('/v1/roster', signal)]);
      const rows = list.data.map((node, i) => {
        const through = list.node.paths?.find(({ name }) => name === node.name)?.through ?? [];
        return { ...node, up: node.up || through.length > 0, through, pace: list.node.members?.[i] };
      });
      nodes.update(rows);
      const hubs = list.node.hubs ?? [];
      replace(parts.hubs, hubs, () => hubs.map(hubWarning));
      const up = rows.filter((node) => node.up).map(({ name }) => name).join(', ');
      if (before !== null && before !== up) announce(`Nodes that are up: ${up}.`);
      before = up;
      replace(parts.self, list.node, () => selfSection(list.node));
      replace(parts.roster, roster, () => rosterSection(roster));
      stored = `${list.node.rounds_stored} ${list.node.store_bytes}`;
      if (counted !== stored) await countAgents();
      if (failing) fill(parts.problem);
      failing = false;
    } catch (error) {
      fail(error);
    }
  }, PAUSE_MS, signal);
}

function hubWarning(name) {
  return notice('warn', h('p', {}, words(name),
    ' is the only connection between some members, so it can stop them or make their answers ' +
    'late. Give another member an address that all members can reach.'));
}

/** Draws again only if the data changed, to keep selected text and open details. */
function replace(box, data, draw) {
  const text = JSON.stringify(data);
  if (box.dataset.shown === text) return;
  box.dataset.shown = text;
  fill(box, draw());
}
