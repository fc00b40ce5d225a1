// The page of one round: its events while it runs, and its proof when it is certified.

import { followEvents, get, getOnce, listRounds, poll } from './api.js';
import { checkWarning, latestChecks, outcomeBadge } from './check_view.js';
import {
  announce, causeList, errorNotice, fill, fold, h, longText, notice, section, visible, words,
} from './dom.js';
import { withheldBadge } from './explanation.js';
import {
  bytes as size, code, duration, fullMoment, plural, shortId, statusBadge,
} from './format.js';
import { namesInReports } from './names.js';
import { loadProof } from './proof_box.js';
import { recentNames } from './recent_names.js';
import { Timeline } from './timeline.js';

const PAUSE_MS = 2000;
const SEARCHED_LETTERS = 50, SEARCHED_ROUNDS = 100;
// A larger proof needs a click, to save mobile data.
const MAX_BYTES_WITHOUT_CLICK = 16 * 2 ** 20;

export async function render(main, { signal, parts: [id] }) {
  const head = h('div', { class: 'round-head' }, h('p', { class: 'hint' }, 'Loading the round…'));
  const facts = h('div', {});
  const checkBox = h('div', { class: 'check-warning' });
  const timelineBox = h('div', {});
  const proofBox = h('div', { class: 'proof' });
  const evidenceBox = h('div', {});
  const events = fold('Timeline', timelineBox);
  fill(main, h('div', { class: 'round' }, h('h1', {}, `Round ${shortId(id)}`), head, facts, checkBox, evidenceBox, proofBox, events));

  let round = await get(`/v1/rounds/${id}`, signal);
  const show = () => {
    fill(head, roundHead(round));
    fill(facts, runningFacts(round));
  };
  show();
  showCheck(checkBox, round, signal);
  let nameOf = await namesOf(round, signal);
  const showEvidence = () => fill(evidenceBox, evidence(round.evidence ?? [], nameOf));
  showEvidence();

  const timeline = new Timeline(nameOf.members, nameOf);
  fill(timelineBox, timeline.element);
  events.open = !round.bundle_bytes;  // without a proof, it is all that the page has
  let ended = round.status !== 'running';
  let proofShown = false;

  const loadOnClick = () => {
    proofShown = false;
    showProof(true);
  };
  const showProof = async (clicked = false) => {
    if (proofShown || !round.bundle_bytes) return;
    proofShown = true;
    if (!clicked && round.bundle_bytes > MAX_BYTES_WITHOUT_CLICK) {
      fill(proofBox,
        h('button', { type: 'button', onclick: loadOnClick },
          `Load the proof (${size(round.bundle_bytes)})`));
      return;
    }
    await loadProof(proofBox, id, round, signal);
  };

  const refresh = async () => {
    const before = round.status;
    const now = await getOnce(`/v1/rounds/${id}`, signal);
    if (JSON.stringify(now) !== JSON.stringify(round)) {
      round = now;
      show();
      if (round.decent) {
        nameOf = await namesOf(round, signal);
        timeline.setMembers(nameOf.members, nameOf);
      }
      showEvidence();
    }
    if (round.status !== before) announce(`The round is ${round.status}.`);
    await showProof();
  };

  const following = followEvents(id, (event) => {
    timeline.add(event);
    if (event.type === 'phase.started' && round.status === 'running') {
      announce(event.phase === 'sheet' ? 'Collecting scores.' : 'Collecting answers.');
    }
    if (event.type === 'round.certified' || event.type === 'round.given_up') ended = true;
  }, { signal, isOver: () => ended, onState: (state) => timeline.state(state) });
  following.catch((error) => {
    if (!signal.aborted) fill(timelineBox, eventsProblem(error));
  });

  await showProof();
  await poll(async () => {
    if (ended && round.bundle_bytes) return false;
    if (ended && round.status === 'undecided') return false;
    try {
      await refresh();
    } catch (error) {
      if (signal.aborted) throw error;
      timeline.state('broken');
    }
    if (!ended) timeline.draw();
    return true;
  }, PAUSE_MS, signal);
}

// A check names no round, so the page searches the later rounds with this question.
async function showCheck(box, { decent, question, started_unix_ms: since }, signal) {
  if (!decent?.answer_id || decent.check) return;
  const search = question === '(picture)' ? '' : [...question].slice(0, SEARCHED_LETTERS).join('');
  try {
    const { data } = await listRounds({ search, since_unix_ms: since, limit: SEARCHED_ROUNDS, expand: 'result', signal });
    const round = latestChecks(data).get(decent.answer_id);
    if (!round) return;
    const findings = h('a', { href: `#/rounds/${round.id}` }, 'Read the findings');
    fill(box, checkWarning(round.result.check, findings) || h('p', {}, outcomeBadge(round.result.check), ' ', findings));
  } catch (error) {
    if (!signal.aborted) fill(box, h('p', { class: 'hint' }, 'The checks of this answer are not available: ', words(error.message)));
  }
}

function eventsProblem(error) {
  return error.status === 404 || error.status === 410
    ? h('p', { class: 'hint' }, 'This node has no events of the round: ', words(error.message))
    : errorNotice(error, null);
}

const membersOf = (decent) =>
  decent.agents.map(({ agent, index, answer, sheet }) => (
                      { index, name: agent, answers: answer !== null, scores: sheet !== null }));

/**
 * A function from the index of a node to its label, with the field `members`. The names come from
 * the round, or from the current roster if the round does not have them yet.
 */
async function namesOf(round, signal) {
  let members = round.decent ? membersOf(round.decent) : [];
  if (members.length === 0) {
    try {
      const roster = await getOnce('/v1/roster', signal);
      if (roster.cluster_id === round.cluster_id) {
        members = roster.nodes.map(({ index, name, worker, evaluator }) => ({
          index,
          name,
          answers: round.workers.length ? round.workers.includes(index) : worker,
          scores: round.evaluators.length ? round.evaluators.includes(index) : evaluator
        }));
      }
    } catch (error) {
      if (signal.aborted) throw error;
      // Without names, the page shows the indices.
    }
  }
  const names = new Map(members.map(({ index, name }) => [index, name]));
  const who = round.decent ? namesInReports([round.decent]) : await recentNames(signal);
  const nameOf = (index) => who(names.get(index) ?? `node ${index}`);
  nameOf.members = members.filter(({ answers, scores }) => answers || scores);
  return nameOf;
}

function roundHead(round) {
  return [
    h('div', { class: 'row' }, statusBadge(round), withheldBadge(round.decent?.assurance),
      h('span', { class: 'hint' }, 'asked ', fullMoment(round.started_unix_ms),
        round.sponsor ? ` through ${visible(round.sponsor)}` : null,
        round.finished_unix_ms > round.started_unix_ms
          ? `, took ${duration(round.finished_unix_ms - round.started_unix_ms)}`
          : null)),
    // The proof's question replaces it.
    h('div', { class: 'listed-question' }, longText(round.question, 'Question'), h('p', { class: 'hint' }, 'id ', code(round.id))),
  ];
}

function runningFacts(round) {
  if (round.status === 'running') {
    return notice('live',
      h('p', {}, h('strong', {}, 'Running. '),
        round.waiting_for ? ['Waiting for ', words(round.waiting_for), '. '] : null,
        `Received: ${plural(round.answers, 'answer')}, ${plural(round.sheets, 'score sheet')}.`));
  }
  if (round.status === 'undecided') {
    return notice('warn',
      h('p', {}, h('strong', {}, 'Abandoned without a decision. '),
        'The round expired before enough nodes decided it.',
        round.waiting_for ? [' Missing: ', words(round.waiting_for), '.'] : null),
      h('p', {}, 'Ask the question again. The page “Nodes” shows which nodes are offline.'));
  }
  return round.status === 'failed' ? failure(round) : null;
}

const FAILED = {
  too_few_answers: ['too few answers', 'answers'],
  too_few_sheets: ['too few score sheets', 'sheets'],
};

function failure(round) {
  if (round.outcome === 'cancelled') return h('p', {}, h('strong', {}, 'The asker has cancelled this round.'));
  const [what, kind] = FAILED[round.outcome] ?? [String(round.outcome ?? 'a failure'), 'answers'];
  const got = round.decent?.[kind];
  return notice('error',
    h('p', {}, h('strong', {}, `The council agreed that this round failed: ${what}. `),
      got ? `Received: ${got.received} of ${got.expected}.` : null),
    causeList((round.decent?.causes ?? []).map(({ text }) => text)),
    h('p', {},
      'Check the models of these nodes, then ask the question again.'));
}

function evidence(all, nameOf) {
  if (all.length === 0) return null;
  return section('Evidence',
    h('p', {}, 'A faulty node signed two contradictory statements. To verify them, use ',
      code('decentctl evidence export'), ' and ', code('decentctl evidence verify'), '.'),
    h('ul', {},
      all.map((one) => h('li', {},
        // The API has names only for the current roster.
        'against ', h('strong', {}, one.author ? words(one.author) : nameOf(one.author_index)), ': ',
        visible(String(one.kind).replaceAll('_', ' ')), ', ', fullMoment(one.unix_ms), ' ',
        code(one.id)))));
}
