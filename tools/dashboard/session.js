// The API key of this tab. The form appears when the node requires a key.

import { fill, h, field, announce } from './dom.js';

const NAME = 'decentd.api-key';
let inMemory = null;  // if storage is disabled
let waiting = [];
let refused = false;

// HTTP headers can contain only these characters.
const isKey = (text) => /^[\x20-\x7e]+$/.test(text);

export function key() {
  try {
    return sessionStorage.getItem(NAME);
  } catch {
    return inMemory;
  }
}

function store(value) {
  inMemory = value;
  try {
    if (value === null)
      sessionStorage.removeItem(NAME);
    else
      sessionStorage.setItem(NAME, value);
  } catch {
    // Without storage, the key lasts until the page is closed.
  }
  document.getElementById('forget-key').hidden = value === null;
}

/** Resolves when there is another key than `usedKey`. The caller then repeats its request. */
export function askForKey(usedKey, signal) {
  if (key() !== usedKey) return Promise.resolve();  // another call has received it
  refused = usedKey !== null;
  return new Promise((resolve, reject) => {
    waiting.push(resolve);
    signal?.addEventListener('abort', () => reject(signal.reason), { once: true });
    showForm();
  });
}

function showForm() {
  const box = document.getElementById('key-form');
  if (!box.hidden && box.dataset.refused === String(refused)) return;
  box.dataset.refused = String(refused);
  const input =
    h('input', { type: 'password', autocomplete: 'off', spellcheck: 'false', required: true });
  const problem = h('div', { role: 'alert' });
  const submit = (event) => {
    event.preventDefault();
    const typed = input.value.trim();
    if (typed === '') return;
    if (!isKey(typed)) {
      fill(problem,
        h('p', { class: 'notice error' },
          'Invalid key: it contains a character that is not ASCII, perhaps an invisible one. ',
          'Copy the key again.'));
      input.focus();
      return;
    }
    store(typed);
    box.hidden = true;
    box.replaceChildren();
    const all = waiting;
    waiting = [];
    for (const resolve of all) resolve();
    document.getElementById('main').focus();
  };
  fill(box, h('h2', { id: 'key-title' }, 'This node requires an API key'),
    h('p', {}, 'Its operator creates one with ', h('code', {}, 'decentctl access add'), '.'),
    refused &&
      h('p', { class: 'notice error', role: 'alert' },
        'The node rejected this key. Check that it is complete, or ask the node\'s operator for ',
        'a key.'),
    h('form', { onsubmit: submit },
      field('API key', input, 'Stored until you close this tab, and sent only to this node.'),
      problem,
      h('button', { type: 'submit', class: 'primary' }, 'Use this key')));
  box.hidden = false;
  announce('This node requires an API key.');
  // Do not move the focus while the user types in another field.
  if (!document.activeElement?.matches('input, textarea') || !document.activeElement.value) input.focus();
}

export function startSession() {
  const forget = document.getElementById('forget-key');
  forget.hidden = key() === null;
  forget.addEventListener('click', () => {
    store(null);
    announce('The key is deleted.');
    location.reload();
  });
}
