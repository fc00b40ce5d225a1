// Asks the council for a running turn, and stores the result. It continues while other pages are
// shown. After a reload or a lost connection, it never starts a round that is already paid.

import { cancelRound, followEvents, get, getOnce, postForEvents } from '../api.js';
import { objectionInWords } from '../confidence_view.js';
import { ranksOnly } from '../proof/input.js';
import { delay } from '../retries.js';
import { key as apiKey } from '../session.js';
import { adviceOnSetup, failureInWords } from './failures.js';
import { addressed } from './receivers.js';
import { isCheck, isSolo, requestOf } from './request.js';
import { change, onChange, read } from './store.js';
import { verifyTurn } from './verification.js';

// As lacksReaders, for the node's report. Its `results` then only list the different texts.
function isUnread({ agents, assurance, confidence, tolerated }) {
  const sheets = agents.map(({ sheet }) => sheet).filter((sheet) => sheet?.status === 'usable');
  const readers = sheets.filter((sheet) => !ranksOnly(sheet)).length;
  const lacksReaders = readers < sheets.length && readers <= Math.max(tolerated.judges, 1);
  return confidence.basis === 'unchecked' || (lacksReaders && !assurance && confidence.basis !== 'disagreement');
}

// The node recognises a repeated request for 30 minutes.
const MAX_REPEAT_MS = 25 * 60_000;
const PAUSES_MS = [500, 2000, 5000], MAX_USAGE_WAIT_MS = 3000;
const POLL_MS = 100, MAX_WAIT_BEFORE_STOP_MS = 2000;
const ONE_ROUND = /^decent(-\d+|-guarded|-review|-check)?$/;
// These errors end the wait, although their round can stay open.
const IS_FINAL = /^(cancelled|no_quorum|node_unavailable|too_few_answers|too_few_sheets|context_length_exceeded)$/;

const active = new Set();
const shownDrafts = new Map();  // by the key of a running turn

// The beginning of a second pass must not replace a member's whole first answer.
function withDraft(drafts, draft) {
  const others = drafts.filter(({ member, unfinished }) => member !== draft.member || (draft.unfinished && !unfinished));
  return draft.unfinished ? [draft, ...others] : [...others, draft];
}

/** A turn that stops or fails keeps its drafts, because they are paid, and the user is reading them. */
export function keepShown(key, draft) {
  shownDrafts.set(key, withDraft(shownDrafts.get(key) ?? [], draft));
}

const draftsOf = ({ key, drafts = [] }) =>
  (shownDrafts.get(key) ?? []).reduce(withDraft, drafts).filter(({ text, unfinished }) => text !== '' || !unfinished);

/** Changes a turn if it has this state. */
export const changeTurn = (id, key, state, edit) => change(id, (conversation) => {
  const turn = conversation?.turns.find((one) => one.key === key);
  if (turn?.state !== state) return undefined;
  Object.assign(turn, edit(turn));
  return conversation;
});

// The turns up to this one, or null if it does not run.
async function runningTurns(id, key) {
  const turns = (await read(id))?.turns ?? [];
  const index = turns.findIndex((turn) => turn.key === key);
  return turns[index]?.state === 'running' ? turns.slice(0, index + 1) : null;
}

/** Does nothing if this tab is already asking. */
export async function ask(id, key) {
  if (active.has(key)) return;
  active.add(key);
  const stop = new AbortController();
  const { signal } = stop;
  onChange(async (changed) => {
    if (changed === id && !await runningTurns(id, key)) stop.abort();
  }, signal);
  const run = () => new Asking(id, key, signal).run();
  try {
    // Without locks, the node joins the requests of two tabs.
    await (navigator.locks?.request(key, { signal }, run) ?? run());
  } catch (error) {
    if (!signal.aborted) await run();  // browsers that block storage also refuse locks
  }
  const wasStopped = signal.aborted;
  stop.abort();
  active.delete(key);
  shownDrafts.delete(key);
  if (wasStopped && await runningTurns(id, key)) ask(id, key);
}

// The question stays in the conversation, unless it repeats or checks an answer. A council's drafts stay out.
function stoppedFields(turns) {
  const turn = turns.at(-1), drafts = draftsOf(turn);
  const continues = Boolean(shownDrafts.get(turn.key)?.some((draft) => draft.continues));
  if (isCheck(turn) || turns.at(-2)?.replaced) return { continues, drafts };
  return isSolo(turn) ? { continues, drafts: [], kept: drafts[0]?.text.trim() ?? '' } : { continues, drafts, kept: '' };
}

// The money that today's budget has counted for calls without a report, or 0. A key can lack the right to read it.
async function unreportedCost() {
  const usage = await getOnce('/v1/usage', AbortSignal.timeout(MAX_USAGE_WAIT_MS)).catch(() => null);
  return usage?.limits.max_cost_usd_per_day ? usage.members.reduce((sum, { estimated }) => sum + estimated.cost_usd, 0) : 0;
}

/** Resolves to false if the turn still runs without the id of a round. The request that is on its way returns this id. */
export async function waitForRound(id, key, maxMs) {
  const lacksRound = async () => (await runningTurns(id, key))?.at(-1).rounds.length === 0;
  for (let waited = 0; waited < maxMs && await lacksRound(); waited += POLL_MS) await delay(POLL_MS);
  return !await lacksRound();
}

/** Stops a running turn, and cancels its question. If that fails, the user can still keep waiting. */
export async function cancel(id, key) {
  await waitForRound(id, key, MAX_WAIT_BEFORE_STOP_MS);
  const turns = await runningTurns(id, key);
  if (turns === null) return;
  const turn = turns.at(-1), round = turn.rounds.at(-1);
  await changeTurn(id, key, 'running', () => ({ state: 'stopped', cancelled: Boolean(round), ...stoppedFields(turns) }));
  if (!round) return;
  const result = await cancelRound(round).then(
    ({ cancelled }) => ({ cancelled: cancelled || !ONE_ROUND.test(turn.model) }),
    ({ message }) => ({ cancelled: false, error: { message, advice: null } }));
  await changeTurn(id, key, 'stopped', () => result);
  const unreported = isSolo(turn) && await unreportedCost();
  if (unreported) await changeTurn(id, key, 'stopped', () => ({ unreported }));
}

// A proxy's error leaves open whether the node has the question.
const isLost = ({ status, code }) => status === 0 || (code === null && (status === 200 || status > 500));

const failure = (message, advice) => Object.assign(new Error(message), { advice });

const TOO_LONG = 'Start a new chat, or ask with less text and fewer files.';
const CHOOSE_AGAIN = 'Choose the members again in the field below. No model has received the question.';
const ADVICE = new Map([
  ['context_length_exceeded', TOO_LONG], ['request_too_large', TOO_LONG],
  ['cannot_revise', '“Try again” asks it as a new question.'],
  ['member_unavailable', 'To start a local council again, run “decentctl up”. The page “Nodes” shows which nodes are offline.'],
  ...['member_changed', 'member_not_found', 'invalid_members', 'members_not_allowed', 'member_not_permitted']
    .map((code) => [code, CHOOSE_AGAIN]),
]);

// A checksum of 16 bits tells API keys apart, and reveals none.
const checksum = (text) => [...text].reduce((sum, one) => (31 * sum + one.codePointAt(0)) % 65521, 0);

// The first part that a member has not delivered. A round often ends without its slowest judge, so
// only a judge's abstention counts.
function absenceOf({ agent, answer, sheet }) {
  if (answer?.status === 'missing') return [{ agent, part: 'answer', cause: null }];
  if (answer?.status === 'abstained') return [{ agent, part: 'answer', cause: answer.detail ?? answer.reason }];
  if (sheet?.status === 'abstained') return [{ agent, part: 'scores', cause: sheet.detail ?? sheet.reason }];
  return [];
}

const modelsOf = ({ agents }) => agents.map(({ agent, answer }) => ({ agent, answer: { model: answer?.model } }));

const billOf = (decent) => ({
  usd: decent.cost_usd, usdKnown: decent.cost_known, tokens: decent.usage.total_tokens, tokensKnown: decent.usage_known,
});

class Asking {
  constructor(id, key, signal) {
    Object.assign(this, { id, key, signal });
  }

  async update(edit) {
    await changeTurn(this.id, this.key, 'running', edit);
    this.turns = await runningTurns(this.id, this.key) ?? this.turns;
  }

  get turn() { return this.turns.at(-1); }

  async run() {
    this.turns = await runningTurns(this.id, this.key);
    if (this.turns === null) return;
    try {
      const decent = await this.decision();
      await this.note(decent.round_id);
      const answer = await (isCheck(this.turn) ? this.findingsOf(decent) : this.answerOf(decent));
      await this.update(() => ({ state: 'answered', answer, drafts: [] }));
    } catch (error) {
      if (this.signal.aborted) return;
      const staysOpen = ['no_quorum', 'node_unavailable'].includes(error.code) && this.turn.rounds.length > 0;
      const canResume = this.turn.sender &&
          (staysOpen || isLost(error) || (this.accepted && error.status >= 429));
      const words = failureInWords(error, this.turn.members ?? this.turn.receivers ?? []);
      const advice = canResume ? null : ADVICE.get(error.code) ?? await adviceOnSetup(error) ?? error.advice;
      await this.update((turn) => ({
        drafts: error.code === 'low_confidence' ? [] : draftsOf(turn),  // a minimum withholds them too
        consent: error.consent,
        revises: error.code === 'cannot_revise' ? null : turn.revises,
        state: canResume ? 'stopped' : 'failed',
        error: { ...words, advice },
      }));
    }
  }

  /** The node's report of the round that has the result. */
  async decision() {
    for (const pause of [...PAUSES_MS, null]) {
      this.accepted = this.turn.rounds.length > 0;
      if (!await this.maySend()) break;
      try {
        return await this.send();
      } catch (error) {
        if (error.roundId) await this.note(error.roundId);
        if (IS_FINAL.test(error.code)) {
          this.accepted = false;
          throw error;
        }
        if (error.decent?.assurance?.withheld) return error.decent;
        if (error.roundId && !error.decent) break;  // the round can continue without the request
        this.accepted = false;
        if (!isLost(error) || pause === null) throw error;
        await delay(pause, this.signal);
      }
    }
    return this.follow();
  }

  // Only a waiting request starts the later rounds of a policy. It is free while the node remembers it.
  async maySend() {
    const { rounds, model, asked } = this.turn;
    if (Math.abs(Date.now() - asked) > MAX_REPEAT_MS) return false;
    if (rounds.length > 0 && (ONE_ROUND.test(model) ||
      !['running', 'decided'].includes((await this.round(rounds.at(-1))).status))) return false;
    const council = await get('/v1/nodes', this.signal), { node } = council;
    // The node sends a revision only to the members of its round.
    const fields = !this.turn.sender && !this.turn.revises && await addressed(this.turn, council, this.signal);
    const sender = `${node.name} ${node.started_unix_ms} ${checksum(apiKey() ?? '')}`;
    const earlierErrors = (node.members ?? []).flatMap(({ name, answer_error: answer, judge_error: judge }) =>
      [answer, judge].filter(Boolean).map((error) => `${name} ${error}`));
    await this.update((turn) => (turn.sender ? {} : { ...fields, sender, earlierErrors }));
    return this.turn.sender === sender;
  }

  round(id) { return get(`/v1/rounds/${id}`, this.signal); }

  async note(round) {
    if (!/^[0-9a-f]{64}$/.test(round) || [...this.turn.rounds, this.turn.revises].includes(round)) return;
    await this.update(({ rounds }) => ({ rounds: [...new Set([...rounds, round])] }));
  }

  async send() {
    const body = await requestOf(this.turns);
    // The page has removed the pictures' metadata, and compares their bytes with the proof.
    const path = '/v1/chat/completions?drafts=true&exact_pictures=true' +
      `&utc_offset_minutes=${-new Date().getTimezoneOffset()}`;
    const events = postForEvents(path, body, this.key, this.signal);
    for await (const { comment, data } of events) {
      await this.note(data?.id?.replace('chatcmpl-', '') ?? comment.replace('round ', ''));
      if (data?.decent) return data.decent;
    }
    throw Object.assign(new Error('the connection to the node was lost'), { status: 0 });
  }

  async follow() {
    const { rounds, model, revises } = this.turn;
    if (rounds.length === 0) {
      throw failure('it is unknown whether the council has received the question',
        'Check the page “Rounds” before you try again.');
    }
    this.accepted = true;
    await followEvents(rounds.at(-1), () => {}, { signal: this.signal }).catch((error) => {
      if (![404, 410].includes(error.status)) throw error;
    });
    const all = await Promise.all(rounds.map((id) => this.round(id)));
    if (all.at(-1).cancelled) throw failure('the question was cancelled');
    const reports = all.map(({ decent }) => decent).filter(Boolean);
    if (reports.length === 0) {
      throw failure('the round has ended without a decision', 'The page “Nodes” shows which nodes are offline.');
    }
    const hasReply = ({ winner, merge }) =>
      winner !== null && (!merge?.second_round || merge.status === 'replaced');
    const last = reports.at(-1), sum = (part) => reports.reduce((total, one) => total + part(one), 0);
    return {
      ...reports.findLast(hasReply) ?? (revises ? (await this.round(revises)).decent : last),
      merge: last.merge,
      cost_usd: reports.some((one) => one.cost_usd !== null) ? sum((one) => one.cost_usd) : null,
      cost_known: reports.every((one) => one.cost_known),
      usage: { total_tokens: sum((one) => one.usage.total_tokens) },
      usage_known: reports.every((one) => one.usage_known),
      interrupted: !revises && !ONE_ROUND.test(model) && rounds.length === 1,
    };
  }

  // If the request was interrupted, only a missing response shows that the node withholds the answer.
  async response({ round_id: round, confidence }) {
    try {
      return await get(`/v1/responses/resp_${round}`, this.signal);
    } catch (error) {
      if (error.code !== 'response_not_found' || confidence.level === 'high') throw error;
      const why = [confidence.text, ...confidence.objections.map(objectionInWords)].join(' ');
      const message = `the answer is withheld: it is below the min_confidence of this node or API key. ${why}`;
      throw Object.assign(failure(message), { code: 'low_confidence' });
    }
  }

  // Later questions contain the findings, so the proof must show a check of this conversation.
  async findingsOf(decent) {
    const { round_id: round, check } = decent;
    if (check?.cause === 'failed') throw Object.assign(failure('the check has failed'), { decent });
    const { report, reason, again } = await verifyTurn(this.turns.with(-1, { ...this.turn, answer: { round } }), this.signal);
    // A proof that is not available counts as a lost connection, so that the user can keep waiting.
    if (!report) throw Object.assign(failure(reason), again && { status: 0 });
    const { markdown, ...findings } = report.explanation.check;
    delete findings.text;  // the checked turn has it
    return { round, text: markdown, calls: [], bill: billOf(decent), facts: { check: findings, agents: modelsOf(decent) } };
  }

  async answerOf(decent) {
    const { round_id: round, winner, assurance, merge } = decent;
    if (winner === null) throw Object.assign(failure('the council has no answer'), { decent });
    this.accepted = true;
    const response = assurance?.withheld ? { output: [] } : await this.response(decent);
    return {
      round,
      firstRound: merge?.status === 'replaced' ? merge.first_round : null,
      keptBy: merge?.status === 'kept' ? merge.second_round : null,
      text: response.output.flatMap(({ content }) => content ?? [])
        .map(({ text, refusal }) => text ?? refusal).join(''),
      calls: response.output.filter(({ type }) => type === 'function_call')
        .map((call) => ({ name: call.name, arguments: call.arguments })),
      incomplete: response.incomplete_details?.reason ?? null,
      interrupted: Boolean(decent.interrupted),
      mergeText: merge ? [merge.text, merge.cause].filter(Boolean).join(' Cause: ') : null,
      warnings: decent.warnings ?? [],
      absences: decent.agents.flatMap(absenceOf),
      // The node's account, for the time without a proof.
      facts: {
        winner, assurance, answers: decent.answers.received, confidence: decent.confidence, summary: decent.summary,
        model: decent.agents.find(({ agent }) => agent === winner)?.answer?.model,
        agents: modelsOf(decent),
        results: (isUnread(decent) ? [] : decent.results ?? []).map(({ agents, claim, lost_by: loss, remarks }) =>
          ({ members: agents, claim, loss, remarks: remarks.map((one) => ({ ...one, judge: one.agent })) })),
      },
      bill: billOf(decent),
    };
  }
}
