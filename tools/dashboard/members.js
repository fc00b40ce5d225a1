// Each model's record over all stored rounds, and the costs by day. The node counts; this page only
// shows its reply.

import { get, poll } from './api.js';
import { fill, h, notice, section } from './dom.js';
import { costInWords, count, duration, plural, UNKNOWN } from './format.js';
import { byDay, daysAsCsv, hasCost, utcDay } from './members_days.js';
import { member } from './names.js';
import { Table } from './table.js';

const PAUSE_MS = 2000;

const hint = (...children) => h('div', { class: 'hint' }, children);
const unbroken = (text) => h('span', { class: 'nowrap' }, text);
const none = () => h('span', { class: 'faint' }, '–');
const tokens = (sum) => sum.prompt_tokens + sum.completion_tokens;
const COMPACT = new Intl.NumberFormat('en', { notation: 'compact' });
const short = (number) => (number < 10_000 ? count(number) : COMPACT.format(number));

// A rare event must not look like none, and a rare exception not like all.
function share(part, whole) {
  const rounded = Math.round((100 * part) / whole);
  if (rounded === 0 && part > 0) return '<1 %';
  return rounded === 100 && part < whole ? '>99 %' : `${rounded} %`;
}

const rateColumn = (key, label, whole, note = () => null) => ({
  key, label, numeric: true,
  value: (row) => (row[whole] === 0 ? null : row[key] / row[whole]),
  cell: (row) => (row[whole] === 0 ? none() : [
    unbroken(share(row[key], row[whole])),
    hint(`${short(row[key])} `, unbroken(`of ${short(row[whole])}`)), note(row),
  ]),
});

const ROUNDS = {
  key: 'rounds', label: 'Rounds', numeric: true, value: (row) => row.rounds,
  cell: (row) => count(row.rounds),
};

const COST = {
  key: 'cost', label: 'Cost', numeric: true, value: (sum) => (hasCost(sum) ? sum.cost_usd : null),
  cell: (sum) => [
    costInWords(sum.cost_usd, sum.unpriced_calls === 0, sum.models ?? [sum.model]) ??
      h('span', { class: 'faint' }, UNKNOWN),
    tokens(sum) === 0 ? null : hint(unbroken(`for ${short(tokens(sum))} tokens`)),
  ],
};

function modelCell(row) {
  const unnamed = row.other_models ? 'Other models' : 'Unknown model';
  return [
    member(row.model ?? unnamed, row.member),
    row.current ? null : hint('until ', unbroken(utcDay(row.last_round_unix_ms))),
  ];
}

const COLUMNS = [
  { key: 'model', label: 'Model', rowHeader: true, value: (row) => row.model, cell: modelCell },
  ROUNDS,
  rateColumn('won', 'Its result won', 'answers'),
  rateColumn('alone', 'No other agreed', 'answers',
    (row) => (row.won_alone > 0 ? hint(`won ${short(row.won_alone)}`) : null)),
  rateColumn('overruled', 'Another result won', 'answers'),
  rateColumn('objected', 'Objected', 'sheets'),
  rateColumn('missing', 'Missing', 'rounds'),
  rateColumn('changed', 'Decided the result', 'decided'),
  {
    key: 'time', label: 'Time', numeric: true, value: (row) => row.mean_answer_ms,
    cell: (row) => [
      row.mean_answer_ms === null ? none() : duration(row.mean_answer_ms),
      row.mean_sheet_ms === null ? null : hint(unbroken(`scores: ${duration(row.mean_sheet_ms)}`)),
    ],
  },
  COST,
];

// In a check, the members first answer without seeing the text. These answers count only here.
const CHECK_RATES = [
  rateColumn('check_won', 'Won a check', 'check_answers'), rateColumn('check_alone', 'No other agreed in a check', 'check_answers'),
];

/** The columns of a table with only the models' costs. */
export const COST_COLUMNS = [COLUMNS[0], ROUNDS, COST];

function definitions(texts) {
  return h('dl', { class: 'facts' }, [...COLUMNS, ...CHECK_RATES].filter(({ key }) => texts[key])
    .map(({ key, label }) => [h('dt', {}, label), h('dd', {}, texts[key])]));
}

const HOW_TO_READ = '“Decided the result” leaves out one member at a time: if members agree, none of them ' +
  'decides alone, but you cannot remove them all. Essays differ, so usually no other member agrees.';

function saveCsv(days) {
  const url = URL.createObjectURL(new Blob([daysAsCsv(days)], { type: 'text/csv' }));
  h('a', { href: url, download: 'decentd-cost-last-30-days.csv' }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}

const rowKey = (row) => JSON.stringify([row.member, row.model, row.other_models]);

function checksSection({ data }) {
  const rows = data.filter((row) => row.check_answers > 0);
  if (rows.length === 0) return null;
  const table = new Table({ caption: 'Models in checks', hideCaption: true, columns: [COLUMNS[0], ...CHECK_RATES], rowKey });
  table.element.classList.add('members-table');
  table.update(rows);
  return section('In checks', table.element);
}

function daysSection({ days, data }) {
  if (days.length === 0) return null;
  const table = new Table({
    caption: 'Tokens and cost by day', hideCaption: true, rowKey: (sum) => sum.day,
    columns: [
      { key: 'day', label: 'Day', rowHeader: true, value: (sum) => sum.day, cell: (sum) => sum.day },
      COST,
    ],
    sort: { key: 'day', descending: true },
  });
  table.update(byDay(days, data));
  return section('Cost by day', h('p', { class: 'hint' }, 'All members, for the last 30 days in UTC.'),
    table.element,
    h('button', { type: 'button', onclick: () => saveCsv(days) }, 'Download as CSV'));
}

function omissions({ uncounted, unreadable }) {
  return [
    uncounted > 0 ? notice('live',
      h('p', {}, `Incomplete: the node is still counting ${plural(uncounted, 'round')}.`)) : null,
    unreadable > 0 ? notice('warn',
      h('p', {}, `Left out: ${plural(unreadable, 'round')} with a damaged proof.`)) : null,
  ];
}

export async function render(main, { signal }) {
  const state = h('div', { role: 'status' }, h('p', { class: 'hint' }, 'Loading…'));
  const details = h('div', {});
  const table = new Table({
    caption: 'Models in all stored rounds', hideCaption: true, columns: COLUMNS, rowKey,
  });
  table.element.classList.add('members-table');
  table.element.hidden = true;
  fill(main, h('h1', {}, 'Members'), state, table.element, details);

  await poll(async () => {
    const reply = await get('/v1/members', signal);
    const empty = reply.data.length === 0;
    const failed = reply.failed > 0 ? `, of which ${count(reply.failed)} failed` : '';
    fill(state, empty && reply.complete
      ? h('p', {}, 'No stored rounds yet. ', h('a', { href: '#/chat' }, 'Ask a question'), '.')
      : h('p', {}, `${plural(reply.rounds, 'stored round')}${failed}. ${reply.caution}`),
      omissions(reply));
    table.update(reply.data);
    table.element.hidden = empty;
    fill(details, empty ? null
      : [checksSection(reply),
        section('The columns', definitions(reply.definitions), h('p', { class: 'hint' }, HOW_TO_READ)),
        daysSection(reply)]);
    return !reply.complete;
  }, PAUSE_MS, signal);
}
