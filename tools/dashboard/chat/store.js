// The conversations of this browser, in IndexedDB. Each change is one transaction on the stored
// value, so tabs cannot overwrite each other. A conversation that cannot be stored stays in memory.
//
// A conversation is {id, title, renamed, updated, turns, rounds}. request.js describes a turn, and stored.js `rounds`.

import { inPresentForm } from './stored.js';

export const MAX_TITLE_LENGTH = 80;

export function titleOf({ text, files }) {
  const whole = (text.trim() || files[0].name).replaceAll(/\s+/g, ' '), letters = [...whole.slice(0, 2 * MAX_TITLE_LENGTH + 1)];
  return letters.length > MAX_TITLE_LENGTH ? `${letters.slice(0, MAX_TITLE_LENGTH - 1).join('')}…` : whole;
}

const NAME = 'decentd.chat';
const STORES = ['conversations', 'titles'];  // the list needs no pictures

const unsaved = new Map();
const listeners = new Set();
const otherTabs = new BroadcastChannel(NAME);
const notify = (id) => listeners.forEach((listener) => listener(id));
otherTabs.onmessage = ({ data }) => notify(data);

const resultOf = (request) => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.error);
});

let database = null;

async function open() {
  const request = indexedDB.open(NAME, 1);
  request.onupgradeneeded = () =>
    STORES.forEach((name) => request.result.createObjectStore(name, { keyPath: 'id' }));
  const opened = await resultOf(request);
  opened.onclose = opened.onversionchange = () => {
    opened.close();
    database = null;
  };
  return opened;
}

async function transact(mode, action) {
  const transaction = (await (database ??= open())).transaction(STORES, mode);
  const [result] = await Promise.all([
    action(...STORES.map((name) => transaction.objectStore(name))),
    new Promise((resolve, reject) => {
      transaction.oncomplete = resolve;
      transaction.onabort = () => reject(transaction.error);
    }),
  ]);
  return result;
}

export const newId = () => [...crypto.getRandomValues(new Uint8Array(12))]
  .map((byte) => byte.toString(16).padStart(2, '0')).join('');

export const isUnsaved = (id) => unsaved.has(id);

let hasRequested = false;

/** Asks the browser once not to delete the conversations when it needs space. Some browsers ask the user. */
export function requestPersistence() {
  if (hasRequested) return;
  hasRequested = true;
  navigator.storage?.persist?.().then(() => notify(undefined), () => {});
}

export const isPersistent = async () => await navigator.storage?.persisted?.().catch(() => false) ?? false;

/** Calls listener(id) after each change in any tab. */
export function onChange(listener, signal) {
  listeners.add(listener);
  signal.addEventListener('abort', () => listeners.delete(listener), { once: true });
}

/** [{id, title, updated}], newest first. */
export async function list() {
  const stored = await transact('readonly', (_, titles) => resultOf(titles.getAll())).catch(() => []);
  return [...stored.filter(({ id }) => !unsaved.has(id)), ...unsaved.values()]
    .sort((a, b) => b.updated - a.updated);
}

export async function read(id) {
  const stored = await transact('readonly', (all) => resultOf(all.get(id))).catch(() => undefined);
  return inPresentForm(structuredClone(unsaved.get(id)) ?? stored);
}

let changes = Promise.resolve();

/**
 * edit(conversation or undefined) returns the new value, null to delete it, or undefined to keep it.
 * Resolves to this result.
 */
export function change(id, edit) {
  const done = changes.then(() => write(id, edit));
  changes = done.catch(() => {});
  return done;
}

async function write(id, edit) {
  let edited = false, next;
  const apply = (stored) => {
    edited = true;
    next = edit(inPresentForm(structuredClone(unsaved.get(id)) ?? stored));
  };
  try {
    await transact('readwrite', async (all, titles) => {
      apply(await resultOf(all.get(id)));
      if (next === null) [all, titles].forEach((store) => store.delete(id));
      if (!next) return;
      all.put(next);
      titles.put({ id, title: next.title, updated: next.updated });
    });
    if (next !== undefined) unsaved.delete(id);
  } catch {
    if (!edited) apply(undefined);
    if (next === null) unsaved.delete(id);
    if (next) unsaved.set(id, next);
  }
  if (next === undefined) return next;
  otherTabs.postMessage(id);
  notify(id);
  return next;
}
