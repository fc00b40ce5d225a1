// Client of the node's HTTP API: sends the API key, describes errors, and resumes event streams.

import { delay, withRetries } from './retries.js';
import { askForKey, key } from './session.js';

class ApiError extends Error {
  constructor(message, { status = 0, code = null, advice = null, retryAfterMs = 0,
    roundId = null, decent = null } = {}) {
    super(message);
    this.status = status;  // 0 = no valid response
    this.code = code;
    this.advice = advice;
    this.roundId = roundId;
    this.decent = decent;  // the report of a round that has ended
    this.retryAfterMs = retryAfterMs;
  }
}

const isTemporary = (error) => error instanceof ApiError && [0, 429, 503].includes(error.status);

const ADVICE = {
  0: 'Check that the node runs and that this browser can reach it.',
  403: 'Ask the node\'s operator for access.',
  404: 'The node may have deleted it (retention), or it belongs to another council.',
  410: 'The round has ended on this node. Another node may have its proof.',
  413: 'Shorten the text.',
  429: 'The node limits the requests of each client. Wait, then try again.',
  503: 'The node is busy or does not vote. The page “Nodes” shows the reason.',
};

async function errorOf(response) {
  let error = null;
  try {
    error = (await response.json()).error;
  } catch {
    // A proxy replied, not the node.
  }
  const wait = Number(response.headers.get('Retry-After'));
  return new ApiError(error?.message ?? `HTTP ${response.status} without a reason`, {
    status: response.status,
    code: error?.code ?? null,
    roundId: error?.round_id ?? null,
    retryAfterMs: 1000 * (wait || 0),
    advice: response.status === 429 && wait > 0 ? `Try again in ${wait} s.`
                                                : ADVICE[response.status] ?? null,
  });
}

async function send(path, { method = 'GET', body, headers = {}, signal } = {}) {
  for (;;) {
    const used = key();
    const all = {...headers };
    if (used !== null) all.Authorization = `Bearer ${used}`;
    const isBytes = body instanceof Uint8Array;
    if (body !== undefined) all['Content-Type'] = isBytes ? 'application/octet-stream' : 'application/json';
    let response;
    try {
      response = await fetch(path, {
        method,
        signal,
        headers: all,
        cache: 'no-store',
        body: body === undefined || isBytes ? body : JSON.stringify(body),
      });
    } catch (error) {
      if (signal?.aborted) throw error;
      throw new ApiError('the node does not respond', { advice: ADVICE[0] });
    }
    if (response.status !== 401) {
      if (!response.ok) throw await errorOf(response);
      return response;
    }
    await askForKey(used, signal);
  }
}

async function bodyOf(response, read, signal) {
  try {
    return await read(response);
  } catch (error) {
    if (signal?.aborted) throw error;
    if (error instanceof SyntaxError)
      throw new ApiError('the response is not from the node', {
        status: response.status,
        advice: 'Check for a proxy or a login page between this browser and the node.',
      });
    throw new ApiError('the connection to the node was lost', { advice: ADVICE[0] });
  }
}

const json = (response) => response.json();

/** Without retries, for polling and for optional data. */
export async function getOnce(path, signal) {
  return bodyOf(await send(path, { signal }), json, signal);
}

export const get = (path, signal) => withRetries(() => getOnce(path, signal), isTemporary, signal);

/** For requests that change nothing on the node, and can therefore be repeated. */
export const postBytes = (path, body, signal) => withRetries(
  async () => bodyOf(await send(path, { method: 'POST', body, signal }), json, signal), isTemporary, signal);

/**
 * Sends a request once, and yields {comment, data} for each event of its reply. The node joins
 * requests with an equal body and `key`.
 */
export async function* postForEvents(path, body, key, signal) {
  const response =
    await send(path, { method: 'POST', body, headers: { 'Idempotency-Key': key }, signal });
  try {
    for await (const { comment, data: text } of eventsOf(response.body)) {
      const data = text.startsWith('{') ? JSON.parse(text) : null;
      if (data?.error) {
        const { message, code, round_id: roundId, decent } = data.error;
        throw new ApiError(message, { status: response.status, code, roundId, decent });
      }
      yield { comment, data };
    }
  } catch (error) {
    if (signal.aborted || error instanceof ApiError) throw error;
    throw new ApiError('the connection to the node was lost', { advice: ADVICE[0] });
  }
}

export const cancelRound = (id) => postBytes(`/v1/rounds/${id}/cancel`, undefined, AbortSignal.timeout(5000));

/** The reply is read, because a proxy's login page can have the status 200. */
export const deleteRound = async (id) => bodyOf(await send(`/v1/rounds/${id}`, { method: 'DELETE' }), json);

export async function getBundle(roundId, signal) {
  const path = `/v1/rounds/${roundId}/bundle`;
  const response = await withRetries(() => send(path, { signal }), isTemporary, signal);
  // The body is not requested again after an error, because it can be large.
  const read = async () => new Uint8Array(await response.arrayBuffer());
  return bodyOf(response, read, signal);
}

/** The node's report with all that a page shows beside the proof, or null. `secondPass`: the round that has kept this answer. */
export async function getExplanation(roundId, signal, secondPass = null) {
  const parameter = secondPass ? `second_pass=${secondPass}` : 'explain=true';
  return (await get(`/v1/rounds/${roundId}?${parameter}`, signal)).decent ?? null;
}

/** `expand` and `filter`: see API.md. `ask`: get or getOnce. */
export function listRounds({ limit = 50, after = null, expand = 'decent', ask = get, signal, ...filter }) {
  const given = Object.entries({ limit, after, expand, ...filter }).filter(([, value]) => value);
  return ask(`/v1/rounds?${new URLSearchParams(given)}`, signal);
}

const LAST = new Set(['round.certified', 'round.given_up']);
const MIN_PAUSE_MS = 500, MAX_PAUSE_MS = 15_000;

/**
 * Calls onEvent once for each event of a round, in order. Resumes the stream after the last event
 * if the connection is lost. isOver() returns true if no more events will follow.
 * `drafts` adds the members' answers before they are judged.
 * EventSource cannot send an API key, so fetch() reads the stream.
 */
export async function followEvents(
  roundId, onEvent, {signal, isOver = () => false, onState = () => {}, drafts = false} = {}) {
  let lastId = null;
  let pause = MIN_PAUSE_MS;
  for (;;) {
    try {
      const headers = lastId === null ? {} : { 'Last-Event-ID': lastId };
      const path = `/v1/rounds/${roundId}/events${drafts ? '?drafts=true' : ''}`;
      const response = await send(path, { headers, signal });
      if (response.status === 204) {  // no events after lastId
        onState('ended');
        return;
      }
      onState('live');
      for await (const event of eventsOf(response.body)) {
        if (event.data === '') continue;
        pause = MIN_PAUSE_MS;
        if (event.id !== null) lastId = event.id;
        onEvent(JSON.parse(event.data));
        if (LAST.has(event.type)) {
          onState('ended');
          return;
        }
      }
      if (isOver()) return;
    } catch (error) {
      if (signal?.aborted) throw error;
      if (error instanceof ApiError && error.status >= 400 && error.status < 500 &&
        error.status !== 429) {
        throw error;
      }
    }
    onState('broken');
    await delay(pause, signal);
    pause = Math.min(2 * pause, MAX_PAUSE_MS);
  }
}

// A comment is an event without data. No empty line follows it.
async function* eventsOf(stream) {
  const reader = stream.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '', lines = [];
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      const complete = (rest + value).split('\n');
      rest = complete.pop();
      for (const line of complete) {
        if (line.startsWith(':')) yield parseEvent([line]);
        else if (line !== '') lines.push(line);
        else {
          yield parseEvent(lines);
          lines = [];
        }
      }
    }
  } finally {
    reader.cancel().catch(() => {});
  }
}

function parseEvent(lines) {
  const event = { id: null, type: 'message', data: '', comment: '' };
  for (const line of lines) {
    const colon = line.indexOf(':');
    if (colon < 0) continue;
    const name = line.slice(0, colon);
    const value = line.slice(colon + 1).replace(/^ /, '');
    if (name === '')
      event.comment = value;
    else if (name === 'id')
      event.id = value;
    else if (name === 'event')
      event.type = value;
    else if (name === 'data')
      event.data += (event.data === '' ? '' : '\n') + value;
  }
  return event;
}

const shown = (signal) => new Promise((resolve, reject) => {
  if (document.visibilityState === 'visible') return resolve();
  document.addEventListener('visibilitychange', resolve, { once: true });
  signal.addEventListener('abort', () => reject(signal.reason), { once: true });
});

/** Calls `action` periodically while the page is visible, until it returns false or `signal`. */
export async function poll(action, pauseMs, signal) {
  for (;;) {
    await shown(signal);
    if ((await action()) === false) return;
    await delay(pauseMs, signal);
  }
}
