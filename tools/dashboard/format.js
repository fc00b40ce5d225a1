// Numbers and times as text. A missing value is "unknown", not 0 or empty.

import { h } from './dom.js';

export const UNKNOWN = 'unknown';
const known = (value) => value !== null && value !== undefined;

export const count = (value) => (known(value) ? Number(value).toLocaleString('en') : UNKNOWN);

export const plural = (n, one, many = `${one}s`) => `${count(n)} ${Number(n) === 1 ? one : many}`;

export const points = (value, digits = 2) =>
  (known(value) ? Number(value).toFixed(digits) : UNKNOWN);

/** Rounded down, so that 14.96 does not read as 15. */
export const microPoints = (micro, digits = 2) =>
  (known(micro) ? points(Math.floor(Number(micro) / 10 ** (6 - digits)) / 10 ** digits, digits) : UNKNOWN);

/** As microPoints(), for a score in points. */
export const score = (value, digits = 1) => (known(value) ? microPoints(Math.round(value * 1e6), digits) : UNKNOWN);

/** Cents, or two significant digits of a smaller sum. */
export function dollars(usd) {
  const decimals = usd === 0 ? 2 : Math.min(Math.max(1 - Math.floor(Math.log10(usd)), 2), 6);
  return `$${usd.toFixed(decimals)}`;
}

/** Every cost is an estimate. Null if it is unknown. decentctl uses the same words. */
export function costInWords(usd, isComplete, models = []) {
  if (!known(usd) || (usd === 0 && !isComplete)) return null;
  const inPlan = models.some((model) => /^(claude-code|codex)\//.test(model));
  if (usd === 0) return inPlan ? 'in your plan' : '$0';
  return `${isComplete ? 'about' : 'at least'} ${dollars(usd)}${inPlan ? ', and calls in your plan' : ''}`;
}

/** As costInWords(), for a cost in this reply of GET /v1/estimates. */
export function estimateInWords(usd, reply, models) {
  const cost = costInWords(usd, true, models);
  return usd > 0 && reply.includes_thinking === false ? `${cost} without thinking` : cost;
}

export function duration(ms) {
  if (!known(ms)) return UNKNOWN;
  if (ms < 1000) return `${Math.round(ms)} ms`;
  if (ms < 59_950) return `${(ms / 1000).toFixed(1)} s`;
  const parts = (big, bigName, small, smallName) =>
    (small === 0 ? `${big} ${bigName}` : `${big} ${bigName} ${small} ${smallName}`);
  const [seconds, minutes, hours] = [
    Math.round(ms / 1000), Math.floor(Math.round(ms / 1000) / 60),
    Math.floor(Math.round(ms / 1000) / 3600)
  ];
  if (minutes < 60) return parts(minutes, 'min', seconds % 60, 's');
  if (hours < 24) return parts(hours, 'h', minutes % 60, 'min');
  return parts(Math.floor(hours / 24), 'd', hours % 24, 'h');
}

export function bytes(n) {
  if (!known(n)) return UNKNOWN;
  if (n < 1024) return `${n} B`;
  for (const [unit, size] of [['GiB', 2 ** 30], ['MiB', 2 ** 20], ['KiB', 2 ** 10]]) {
    if (n >= size) return `${(n / size).toFixed(1)} ${unit}`;
  }
  return UNKNOWN;
}

export const shortId = (id) => `${id.slice(0, 10)}…`;

export const code = (text) => h('code', { class: 'id' }, text);

const DATE_TIME = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });
const SHORT_TIME =
  new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', second: '2-digit' });
const SHORT_DATE = new Intl.DateTimeFormat(
  'en-GB', { day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit' });

/** Today's times without a date. The tooltip has both. */
export function moment(unixMs) {
  if (!known(unixMs) || unixMs === 0) return h('span', { class: 'faint' }, UNKNOWN);
  const date = new Date(unixMs);
  const today = Math.abs(Date.now() - unixMs) < 20 * 3_600_000;
  return h('time', { datetime: date.toISOString(), title: DATE_TIME.format(date) },
    (today ? SHORT_TIME : SHORT_DATE).format(date));
}

export function fullMoment(unixMs) {
  if (!known(unixMs) || unixMs === 0) return h('span', { class: 'faint' }, UNKNOWN);
  const date = new Date(unixMs);
  if (Number.isNaN(date.getTime())) return fullMoment(0);
  return h('time', { datetime: date.toISOString() }, DATE_TIME.format(date));
}

const STATUS = {
  running: ['◔', 'running'],
  decided: ['✓', 'decided'],
  failed: ['✕', 'failed'],
  undecided: ['–', 'undecided'],
};

export function statusBadge({ status, outcome, ending }) {
  let [sign, word] = STATUS[status] ?? ['?', String(status)];
  if (outcome === 'cancelled') [sign, word] = ['–', 'cancelled'];
  else if (ending === 'refusal') word = 'declined';
  return h('span', { class: `badge status-${STATUS[status] ? status : 'unknown'}` },
    h('span', { 'aria-hidden': 'true' }, sign), ' ', word);
}

export const CLOSED = {
  all_arrived: 'every member had replied',
  soft_deadline: 'enough, without waiting for the others',
  absence: 'enough, and the missing nodes were offline',
  hard_deadline: 'the hard deadline passed',
};

export const yesOrNo = (value) => (known(value) ? (value ? 'Yes' : 'No') : 'Not tested');

export const tieInWords = (tie) => `${tie} answers tied; one was chosen at random`;

/** Whether faulty judges can have decided a round. */
export function contestedInWords(contested, judges, faulty) {
  if (contested === null) {
    return faulty === 0 ? 'Possibly: this council is too small to tolerate a faulty judge.'
                        : 'This rule does not test it. Only the rules with duels can exclude it.';
  }
  return contested
    ? `Yes: the winner's lead is too small to exclude it, because ${faulty} of the ` +
      `${plural(judges, 'judge')} may be faulty.`
    : `No: the same result wins if any ${faulty} of the ${plural(judges, 'judge')} ` +
      `${faulty === 1 ? 'is' : 'are'} left out.`;
}

// A text, followed by one line for each tool call.
export const withCalls = (text, toolCalls = []) => [
  ...(text ? [text] : []), ...toolCalls.map((call) => `calls ${call.name} ${call.arguments}`),
].join('\n');
