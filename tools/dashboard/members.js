// Each model's record over all stored rounds, and the costs by day. The node counts; this page only
// shows its reply.

import { get, poll } from './api.js';
import { fill, fold, h, notice, section } from './dom.js';
import { costInWords, count, duration, plural, UNKNOWN } from './format.js';
import { byDay, daysAsCsv, hasCost, utcDay } from './members_days.js';
import { member } from './names.js';
import { latestOutvoted, outvotedInWords } from './recent.js';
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

const MODEL = { key: 'model', label: 'Model', rowHeader: true, value: (row) => row.model, cell: modelCell };

const answerTime = (row) => (row.mean_answer_ms === null ? none() : duration(row.mean_answer_ms));

const SHORT_COLUMNS = [
  MODEL,
  { key: 'score', label: 'Score', numeric: true, value: (row) => row.score, cell: (row) => row.score?.toFixed(1) ?? none() },
  rateColumn('won', 'Best', 'answers'),
  rateColumn('outvoted', 'Outvoted', 'compared'),
  rateColumn('missing', 'Missing', 'rounds'),
  { key: 'time', label: 'Time', numeric: true, value: (row) => row.mean_answer_ms, cell: answerTime },
  COST,
];

const COLUMNS = [
  MODEL,
  ROUNDS,
  rateColumn('won', 'Its result won', 'answers'),
  rateColumn('alone', 'No other agreed', 'answers',
    (row) => (row.won_alone > 0 ? hint(`won ${short(row.won_alone)}`) : null)),
  rateColumn('overruled', 'Did not win', 'answers'),
  rateColumn('objected', 'Objected', 'sheets'),
  rateColumn('missing', 'Missing', 'rounds'),
  rateColumn('changed', 'Decided the result', 'decided'),
  {
    key: 'time', label: 'Time', numeric: true, value: (row) => row.mean_answer_ms,
    cell: (row) => [
      answerTime(row),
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
export const COST_COLUMNS = [MODEL, ROUNDS, COST];

function definitions(texts, columns) {
  return h('dl', { class: 'facts' }, columns.filter(({ key }) => texts[key])
    .map(({ key, label }) => [h('dt', {}, label), h('dd', {}, texts[key])]));
}

const HOW_TO_READ = '“Decided the result” leaves out one member at a time: if members agree, none of them ' +
  'decides alone, but you cannot remove them all.';

function saveCsv(days) {
  const url = URL.createObjectURL(new Blob([daysAsCsv(days)], { type: 'text/csv' }));
  h('a', { href: url, download: 'decentd-cost-last-30-days.csv' }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}

const rowKey = (row) => JSON.stringify([row.member, row.model, row.other_models]);

function checksSection({ data }) {
  const rows = data.filter((row) => row.check_answers > 0);
  if (rows.length === 0) return null;
  const table = membersTable('Models in checks', [MODEL, ...CHECK_RATES]);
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

function findings({ named, withheld, answers, data }) {
  const lines = named.map(({ member: name, recent }) => {
    const model = data.find((row) => row.member === name && row.current && row.compared > 0)?.model;
    return notice('warn', h('p', { 'data-named': name },
      member(model, name), ` was outvoted ${outvotedInWords(recent)}. `, latestOutvoted(recent)));
  });
  const sum = Object.values(withheld).reduce((a, b) => a + b, 0);
  return [lines, sum === 0 ? null
    : h('p', { 'data-withheld': sum }, `${count(sum)} of ${plural(answers, 'answer')} ${sum === 1 ? 'was' : 'were'} withheld.`)];
}

function membersTable(caption, columns) {
  const table = new Table({ caption, hideCaption: true, columns, rowKey });
  table.element.classList.add('members-table');
  return table;
}

export async function render(main, { signal }) {
  const state = h('div', { role: 'status' }, h('p', { class: 'hint' }, 'Loading…'));
  const [found, details, days] = [h('div', {}), h('div', {}), h('div', {})];
  const brief = membersTable('Models in all stored rounds', SHORT_COLUMNS), table = membersTable('All counts of the models', COLUMNS);
  const content = h('div', { hidden: true }, brief.element, found, fold('Details', table.element, details), days);
  fill(main, h('h1', {}, 'Members'), state, content);

  await poll(async () => {
    const reply = await get('/v1/members', signal);
    const empty = reply.data.length === 0;
    const failed = reply.failed > 0 ? `, of which ${count(reply.failed)} failed` : '';
    fill(state, empty && reply.complete
      ? h('p', {}, 'No stored rounds yet. ', h('a', { href: '#/chat' }, 'Ask a question'), '.')
      : h('p', {}, `${plural(reply.rounds, 'stored round')}${failed}. ${reply.caution}`),
      omissions(reply));
    for (const one of [brief, table]) one.update(reply.data);
    content.hidden = empty;
    fill(found, findings(reply), definitions(reply.definitions, SHORT_COLUMNS));
    fill(details, checksSection(reply), section('The columns',
      definitions(reply.definitions, [...COLUMNS, ...CHECK_RATES]), h('p', { class: 'hint' }, HOW_TO_READ)));
    fill(days, daysSection(reply));
    return !reply.complete;
  }, PAUSE_MS, signal);
}
