// The list of rounds, which the node searches and folds.

import { getOnce, listRounds, poll } from './api.js';
import { latestChecks, outcomeBadge } from './check_view.js';
import { levelBadge } from './confidence_view.js';
import {
  announce, errorNotice, field, fill, h, notice, select, visible, words,
} from './dom.js';
import { withheldBadge } from './explanation.js';
import { code, costInWords, duration, moment, plural, statusBadge } from './format.js';
import { member } from './names.js';
import { RoundList, rowKey } from './round_list.js';
import { Table } from './table.js';

const PAGE = 50, PAUSE_MS = 2000, TYPING_MS = 250, DAY_MS = 86_400_000;
const PERIODS = [['', 'any time'], ['1', 'last 24 hours'], ['7', 'last 7 days'], ['30', 'last 30 days']];
const STATUSES = [
  ['', 'all'], ['running', 'running'], ['decided', 'decided'], ['failed', 'failed'],
  ['undecided', 'undecided']
];

const LEVELS = ['rejected', 'low', 'medium', 'high'];

// Keeps the search while other pages are open.
const typed = { search: '', status: '', days: '', run: '' };

const COLUMNS = [
  { key: 'question', label: 'Question', rowHeader: true, cell: questionCell },
  { key: 'confidence', label: 'Confidence', value: (r) => LEVELS.indexOf(r.confidence?.level), cell: confidenceCell },
  { key: 'winner', label: 'Answer of', value: (r) => r.result?.winner, cell: winnerCell },
  {
    key: 'took',
    label: 'Took',
    numeric: true,
    value: took,
    cell: (r) => (took(r) === null ? dash('running') : duration(took(r)).replace(' ', '\u00a0'))
  },
  {
    key: 'started',
    label: 'Started',
    numeric: true,
    value: (r) => r.started_unix_ms,
    cell: (r) => moment(r.started_unix_ms)
  },
];

function took(round) {
  // The times are equal if the node has missed the round's end.
  const milliseconds = round.finished_unix_ms - round.started_unix_ms;
  return milliseconds > 0 ? milliseconds : null;
}

const dash = (why) => [h('span', { 'aria-hidden': 'true', class: 'faint' }, '–'),
  h('span', { class: 'visually-hidden' }, why)];

const questionOf = ({ question }) => (question.trim() === '' ? '(an empty question)' : visible(question));

function questionCell(round) {
  return [
    h('a', { class: 'question', href: `#/rounds/${round.id}`, dir: 'auto' }, questionOf(round)),
    round.status === 'running' && round.waiting_for
      ? h('p', { class: 'hint' }, 'waiting for ', words(round.waiting_for))
      : null,
  ];
}

function winnerCell(round) {
  if (round.result?.findings) return 'review';
  if (round.result?.check) return 'check';
  if (round.ending === 'first_answer_stays') return 'the first answer stays';
  const { winner, winner_model: model, assurance } = round.result ?? {};
  return winner ? h('span', { class: 'one-line' }, member(model, winner), withheldBadge(assurance)) : dash('none');
}

// Most rounds are decided, so only the other states have a word.
function confidenceCell(round) {
  const { status, result, confidence, checked } = round;
  if (status !== 'decided') return statusBadge(round);
  if (result?.check) return outcomeBadge(result.check);
  const level = levelBadge(confidence?.level);
  if (round.ending === 'low_confidence') return [level, ' ', h('span', { class: 'badge status-undecided' }, 'withheld')];
  return checked ? [level, ' ', outcomeBadge(checked)] : level || dash('none');
}

const sizeOf = (round) => round.run?.rounds ?? 1;
const total = (rounds) => rounds.reduce((sum, round) => sum + sizeOf(round), 0);

const runCell = ({ run, question }, unfold) => [
  h('button', { type: 'button', onclick: () => unfold(run.id) },
    `${plural(run.rounds, 'round')} of ${run.kind === 'hook' ? 'the hook' : 'a table'}`),
  h('p', { class: 'hint', dir: 'auto' }, visible(question.replace(/^(.{80}).+/su, '$1…')))];

// The link leads to the latest answer, from which the chat can continue.
function conversationCell(round, unfold) {
  const { id, question, turns, rounds, cost_usd: usd, cost_known: isKnown } = round.run;
  return [
    questionCell({ ...round, question }),
    h('p', { class: 'hint conversation', 'data-turns': turns },
      h('button', { type: 'button', title: `Show its ${plural(rounds, 'round')}`, onclick: () => unfold(id) }, plural(turns, 'turn')), ' ',
      h('span', { class: 'cost' }, costInWords(usd, isKnown))),
  ];
}

// A conversation's row describes its latest answer. The result of a table's newest round does not describe the table.
function withFolds(column, unfold) {
  const cell = (round) => {
    if (sizeOf(round) === 1 || column.key === 'started') return column.cell(round);
    if (round.run.kind === 'conversation') return column.rowHeader ? conversationCell(round, unfold) : column.cell(round);
    return column.rowHeader ? runCell(round, unfold) : dash('several');
  };
  return { ...column, cell };
}

export async function render(main, { signal }) {
  let list, filter, typing, failed = false;
  const table = new Table({
    caption: 'Rounds',
    hideCaption: true,
    columns: COLUMNS.map((column) => withFolds(column, unfold)),
    rowKey,
    sort: { key: 'started', descending: true },
  });
  const search = h('input', {
    type: 'search',
    value: typed.search,
    placeholder: 'question, answer or id',
    autocomplete: 'off'
  });
  search.addEventListener('input', () => {
    typed.search = search.value;
    clearTimeout(typing);
    typing = setTimeout(change, TYPING_MS);
  });
  const period = select(PERIODS, typed.days, (days) => change({ days }));
  const back = h('button', { type: 'button', hidden: true, onclick: () => unfold('') },
    'Back to all rounds');
  const status = select(STATUSES, typed.status, (value) => change({ status: value }));
  const covered = h('p', { class: 'hint', role: 'status' }, 'Loading the rounds…');
  const problem = h('div', {});
  const older = h(
    'button', { type: 'button', hidden: true, onclick: () => loadOlder() }, 'Load older rounds');
  const empty = h('div', { hidden: true });

  fill(main,
    h('div', { class: 'title-row' }, h('h1', {}, 'Rounds'),
      h('a', { class: 'button primary', href: '#/chat' }, 'Ask a question')),
    h('form', { class: 'filters', role: 'search', onsubmit: (event) => event.preventDefault() },
      field('Search', search), field('Period', period), field('State', status), back,
      h('p', { class: 'hint shortcut' }, 'Press ', h('kbd', {}, '/'), ' to search')),
    problem, covered, table.element, empty, older,
    h('p', { class: 'hint' },
      'This list comes from the node. The page of a round can verify its proof.'));

  function reset() {
    list = new RoundList(PAGE);
    filter = {
      limit: PAGE, expand: 'result', signal, search: typed.search.trim(), run: typed.run,
      fold: !typed.run && !typed.status, since_unix_ms: typed.days && Date.now() - typed.days * DAY_MS,
    };
  }

  function change(values) {
    clearTimeout(typing);
    Object.assign(typed, values);
    reset();
    draw();
    refresh();
  }

  function unfold(run) {
    change({ run });
    (run ? back : search).focus();
  }

  const isFiltered = () => filter.search || filter.run || filter.since_unix_ms;

  function draw() {
    const found = list.rounds.filter((round) => !typed.status || round.status === typed.status);
    const loaded = plural(total(list.rounds), isFiltered() ? 'matching round' : 'round');
    back.hidden = !typed.run;
    const checks = latestChecks(list.rounds);
    table.update(found.map((round) => ({ ...round, checked: checks.get(round.result?.answer_id)?.result.check })));
    table.element.hidden = found.length === 0;
    older.hidden = !list.hasMore;
    const reach = list.hasMore ? 'the latest ' : 'all ';
    covered.textContent = !list.loaded ? 'Loading the rounds…'
      : isFiltered() && !list.hasMore && !typed.status ? `${loaded}.`
      : found.length === list.rounds.length
      ? `${reach === 'all ' ? 'All' : 'The latest'} ${loaded}.`
      : `${found.length} of ${reach}${loaded} found.`;
    if (!list.complete) covered.append(' The node is still indexing, so rounds can be missing.');
    drawEmpty(found.length);
  }

  function drawEmpty(found) {
    const kind = !list.loaded || found > 0 ? '' : list.rounds.length > 0 || isFiltered() ? 'no match' : 'none';
    if (empty.dataset.kind === kind) return;
    empty.dataset.kind = kind;
    empty.hidden = kind === '';
    fill(empty, kind === 'none' ? nothingYet() : kind === 'no match' ? noMatch() : null);
  }

  function merge(page) {
    const { fresh, changed } = list.merge(page);
    if (fresh > 0) announce(`${plural(fresh, 'new round')}.`);
    for (const round of changed)
      announce(`A round is ${round.status}: ${round.question.slice(0, 80)}`);
  }

  async function loadOlder() {
    older.disabled = true;
    older.textContent = 'Loading…';
    try {
      const count = await list.addOlder((after) => listRounds({ ...filter, after }));
      announce(`${plural(count, 'older round')} loaded.`);
      fill(problem);
    } catch (error) {
      if (!signal.aborted) fill(problem, errorNotice(error, loadOlder));
    }
    older.disabled = false;
    older.textContent = 'Load older rounds';
    draw();
  }

  async function refresh() {
    const asked = list;
    try {
      const page = await listRounds({ ...filter, ask: getOnce });
      if (asked !== list) return;  // the filter has changed meanwhile
      merge(page);
      if (failed) fill(problem);
      failed = false;
    } catch (error) {
      if (signal.aborted || asked !== list) return;
      // Screen readers would read a repeated alert every two seconds.
      if (!failed) fill(problem, errorNotice(error, null));
      failed = true;
    }
    draw();
  }

  // A search can read all stored rounds, so the page repeats it only while its result is unfinished.
  const isFinal = () => (filter.search || filter.run) && list.loaded && list.complete &&
    list.rounds.every((round) => round.status !== 'running');
  reset();
  await poll(() => isFinal() || refresh(), PAUSE_MS, signal);
}

function nothingYet() {
  return notice('', h('p', {}, h('strong', {}, 'This node has no rounds yet.')),
    h('p', {}, h('a', { href: '#/chat' }, 'Ask a question'), ', run ',
      code('decentctl ask "…"'), ', or use an OpenAI client with the URL ',
      code(`${location.origin}/v1`), '.'));
}

function noMatch() {
  return notice('', h('p', {}, 'No round matches. Change the search, the period or the state.'));
}
