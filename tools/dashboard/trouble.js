// Shorter words for two frequent causes: a spent budget, and a provider that asks to wait.

import { dollars, plural } from './format.js';

// The words of node/spending/refusal.cc, and of node/llm/backends/http/http_backend.cc. Other causes stay as they are.
const OVER_BUDGET = /^over (?:budget: .*? left of )?its daily budget( for questions of \S+)? \((spending\.\S+): ([\d.]+)\)[^;]*(;.*)$/;
const NAMED_WAIT = /^(?:no request was sent, [^:]*: )?HTTP (429|5\d\d) .*; the server asks to wait (\w+), and the node pauses its requests until ([\d:]+ UTC)/s;
const DAY_MS = 86_400_000, MAX_PAUSE_MS = 600_000;

/** Returns {cause, original}. `original` is null if `cause` has all words that matter. */
export function inBrief(text) {
  const [isBudget, payer = '', setting, limit, advice] = text.match(OVER_BUDGET) ?? [];
  if (isBudget) {
    const sum = setting.endsWith('usd_per_day') ? dollars(Number(limit)) : plural(limit, 'token');
    return { cause: `too little is left of the daily budget of ${sum}${payer} (${setting})${advice}`, original: null };
  }
  const [isWait, status, wait, until] = text.match(NAMED_WAIT) ?? [];
  if (!isWait) return { cause: text, original: null };
  const cause = status === '429' ? 'its provider limits the requests' : 'its provider is overloaded';
  return { cause: `${cause}, and asks to wait ${wait}; paused until ${until}`, original: text };
}

/** The time for which the pause that this error names still lasts. 0 for other errors. */
export function pauseLeftMs(error) {
  const until = error?.match(NAMED_WAIT)?.[3];
  if (!until) return 0;
  const left = (Date.parse(`1970-01-01T${until.replace(' UTC', 'Z')}`) - Date.now() % DAY_MS + DAY_MS) % DAY_MS;
  return left < MAX_PAUSE_MS ? left : 0;  // the error has only the time of day
}

/** Joins the absences [{agents, part, cause}] that have the same part and the same brief cause. */
export function byCause(absences) {
  const joined = new Map();
  for (const { agents, part, cause } of absences) {
    const brief = inBrief(cause ?? ''), key = `${part} ${brief.cause}`;
    joined.set(key, { ...brief, part, agents: [...joined.get(key)?.agents ?? [], ...agents] });
  }
  return [...joined.values()];
}
