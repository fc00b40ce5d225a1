// The state of this node, and the roster that it serves.

import { h, notice, section, words } from './dom.js';
import { bytes, code, count, duration, fullMoment, plural } from './format.js';

const tiles = (pairs) => h('dl', { class: 'tiles' },
  pairs.map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value))));
const facts = (pairs) => h('dl', { class: 'facts' },
  pairs.map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]));

export function selfSection(node) {
  const enough = node.reachable >= node.needed;
  return section('This node',
    node.voting ? null : notice('error',
      h('p', {}, h('strong', {}, 'This node does not vote'),
        node.not_voting_because ? [': ', words(node.not_voting_because)] : null, '.'),
      h('p', {},
        'Stored rounds remain available. docs/operate/OPERATIONS.md describes how to solve this.')),
    enough ? null : notice('warn', h('p', {}, h('strong', {}, 'Too few nodes. '),
      `${node.reachable} of ${node.n} are reachable, ${node.needed} are needed. `,
      'Rounds continue when more nodes are reachable.')),
    tiles([
      ['Name', [words(node.name), h('span', { class: 'faint' }, ' ', words(node.version))]],
      ['Votes', node.voting ? 'yes' : 'no'],
      ['Reachable nodes', [`${node.reachable} of ${node.n}`,
        h('span', { class: 'faint' },
          `, ${node.needed} needed, quorum ${node.quorum}, tolerates ${node.f} faulty`)]],
      ['Open rounds', count(node.rounds_open)],
      ['Stored rounds', [count(node.rounds_stored),
        h('span', { class: 'faint' }, `, ${bytes(node.store_bytes)}`)]],
      ['Stored evidence', count(node.evidence)],
      ['Started', fullMoment(node.started_unix_ms)],
    ]));
}

/** `history`: the reply of GET /v1/history, or null after an error. */
export function historyLine(history) {
  const line = (...parts) => h('p', { id: 'history' }, h('strong', {}, 'History: '), parts);
  if (history === null) return line('not available.');
  const { size, witnessed_size: witnessed, rewritten, reset } = history;
  const own = `This node's log has ${plural(size, 'entry', 'entries')}, and a quorum has ` +
    `witnessed ${witnessed < size ? count(witnessed) : 'the whole log'}. `;
  const resets = reset.length === 0 ? null
    : [' ', listed(reset), ' began a new log, as a node does after a lost database.'];
  if (rewritten.length === 0) return line(own, 'It knows of no rewritten log.', resets);
  return notice('warn', line(
    h('strong', {}, listed(rewritten), ` rewrote ${rewritten.length > 1 ? 'their logs' : 'its log'}.`),
    ' Run ', h('code', {}, 'decentctl audit'), '. ', own.trim(), resets));
}

const panel = ({ size, faulty, gate, minimum }) =>
  `from ${size} members; tolerates ${faulty} faulty; waits for ${gate}, needs ${minimum}`;

const deadlines = ({ soft_ms: soft, hard_ms: hard }) =>
  `${duration(soft)} soft, ${duration(hard)} hard`;

export function rosterSection(roster) {
  return section('Roster',
    facts([
      ['Council id', code(roster.cluster_id)],
      ['Epoch', count(roster.epoch)],
      ['Rule', roster.rule.replaceAll('_', ' ')],
      ['Criteria', roster.criteria.map((c) => c.replaceAll('_', ' ')).join(', ')],
      ['Nodes', `${roster.n}; tolerates ${roster.f} faulty; quorum ${roster.quorum}`],
      ['Answers', panel(roster.panels.answer)],
      ['Score sheets', panel(roster.panels.sheet)],
      ['Deadlines', `answers ${deadlines(roster.answer)}; scores ${deadlines(roster.sheet)}`],
    ]),
    h('details', {}, h('summary', {}, 'Keys and addresses'),
      facts(roster.nodes.map((node) => [words(node.name), [
        code(node.public_key), h('div', { class: 'hint' }, listed(node.addresses)),
      ]]))),
    roster.rosters.length < 2 ? null : [
      h('h3', {}, 'Rosters of this node'),
      h('ul', { class: 'plain' }, roster.rosters.map((one) => h('li', {}, adopted(one)))),
    ]);
}

const listed = (names) => names.map((name, i) => [i > 0 ? ', ' : '', words(name)]);

function adopted(one) {
  return [
    h('strong', {}, `epoch ${one.epoch}, ${one.state}`), ' since ', fullMoment(one.since_unix_ms),
    `: ${one.reached.length} of ${one.n} reachable, quorum ${one.quorum}, `,
    plural(one.rounds_open, 'open round'),
    one.missing.length > 0 ? [', missing ', listed(one.missing)] : null, ' ', code(one.cluster_id),
  ];
}
