// The state of this node, its links and its roster.

import { getOnce, poll } from './api.js';
import { announce, errorNotice, fill, h, notice, section, words } from './dom.js';
import { linkTable } from './link_table.js';
import { historyLine, rosterSection, selfSection } from './node_sections.js';
import { recentNames } from './recent_names.js';

const PAUSE_MS = 5000;

export async function render(main, { signal }) {
  const parts = Object.fromEntries(
    ['problem', 'self', 'history', 'hubs', 'roster'].map((name) => [name, h('div', {})]));
  const nodes = linkTable();
  fill(main, h('h1', {}, 'Nodes'), parts.problem, parts.self, parts.history,
    section('Links',
      h('p', { class: 'hint' },
        'The links of this node. Other nodes can have links that this node does not have.'),
      parts.hubs, nodes.element),
    parts.roster);

  let failing = false;
  // Screen readers would read a repeated alert every five seconds.
  const fail = (error) => {
    if (signal.aborted) return;
    if (!failing) fill(parts.problem, errorNotice(error, null));
    failing = true;
  };

  // Polled separately, because an audit can delay this reply.
  const showHistory = async () => {
    const history = await getOnce('/v1/history', signal).catch(() => null);
    replace(parts.history, history, () => historyLine(history));
  };

  const names = recentNames(signal);
  let before = null;
  const showNodes = async () => {
    try {
      const [list, roster, who] =
        await Promise.all([getOnce('/v1/nodes', signal), getOnce('/v1/roster', signal), names]);
      const rows = list.data.map((node, i) => {
        const through = list.node.paths?.find(({ name }) => name === node.name)?.through ?? [];
        return {
          ...node, up: node.up || through.length > 0, through, pace: list.node.members?.[i],
          model: who.modelOf(node.name),
        };
      });
      nodes.update(rows);
      const hubs = list.node.hubs ?? [];
      replace(parts.hubs, hubs, () => hubs.map(hubWarning));
      const up = rows.filter((node) => node.up).map(({ name }) => name).join(', ');
      if (before !== null && before !== up) announce(`Nodes that are up: ${up}.`);
      before = up;
      replace(parts.self, list.node, () => selfSection(list.node));
      replace(parts.roster, roster, () => rosterSection(roster));
      if (failing) fill(parts.problem);
      failing = false;
    } catch (error) {
      fail(error);
    }
  };
  await Promise.all([showNodes, showHistory].map((show) => poll(show, PAUSE_MS, signal)));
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
