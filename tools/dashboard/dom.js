// Creates elements without parsing HTML, so that text from models, nodes and clients cannot become
// markup.

export function h(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (value === undefined || value === null || value === false) continue;
    if (name.startsWith('on'))
      element.addEventListener(name.slice(2), value);
    else if (name === 'class')
      element.className = value;
    else if (name === 'value' || name === 'checked' || name === 'selected')
      element[name] = value;
    else if (name === 'href')
      element.setAttribute('href', localLink(value));
    else
      element.setAttribute(name, value === true ? '' : String(value));
  }
  append(element, children);
  return element;
}

// Rejects other schemes, for example "javascript:".
function localLink(target) {
  if (!/^(#|\/[^/\\]|blob:)/.test(target)) throw new Error(`not a local link: ${target}`);
  return target;
}

export function append(element, children) {
  for (const child of [children].flat(Infinity)) {
    if (child === undefined || child === null || child === false) continue;
    element.append(child instanceof Node ? child : String(child));
  }
  return element;
}

export function fill(element, ...children) {
  element.replaceChildren();
  return append(element, children);
}

// Control characters, and those that Unicode calls ignorable. They can change the direction of
// text, and hide whole prompts. Tab, line end, joiners and the selectors of shapes stay.
const KEPT = /[\t\n\u200c-\u200d]|[\u180b-\u180d]|[\ufe00-\ufe0f]/u;
const HIDDEN = new RegExp(`(?!${KEPT.source})[\\p{Cc}\\p{Zl}\\p{Zp}\\p{DI}\\ufff9-\\ufffb]`, 'gu');

export const countHidden = (text) => text.match(HIDDEN)?.length ?? 0;

// Further ones become plain text, to limit the number of elements.
const MAX_CONTROLS = 1000;

/** The text as nodes. Invisible characters are replaced by their code points, such as U+200B. */
export function visible(text) {
  const nodes = [];
  let from = 0;
  const source = String(text ?? '').replaceAll('\r\n', '\n');
  for (const match of source.matchAll(HIDDEN)) {
    if (nodes.length === 2 * MAX_CONTROLS) break;
    nodes.push(source.slice(from, match.index), control(match[0]));
    from = match.index + match[0].length;
  }
  nodes.push(source.slice(from).replaceAll(HIDDEN, (character) => `[${codePoint(character)}]`));
  return nodes.filter((node) => node !== '');
}

const codePoint = (character) =>
  `U+${character.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}`;

function control(character) {
  const code = codePoint(character);
  return h('span', { class: 'control', title: `invisible character ${code}` }, code);
}

/** Untrusted text inside a line. Its direction does not affect the rest of the line. */
export function words(text) {
  return h('bdi', { class: 'words' }, visible(text));
}

/** The reasons why members sent no answer or no score sheet. */
export const causeList = (causes) => (causes.length === 0 ? null
  : h('ul', { class: 'causes' }, causes.map((cause) => h('li', {}, words(cause)))));

const LONG_TEXT = 900, LONG_LINES = 12;

/** Untrusted text as a block. If it is long, the block is collapsed at first. */
export function longText(text, label) {
  const block = h('div', { class: 'untrusted', dir: 'auto' }, visible(text));
  if (text.length <= LONG_TEXT && text.split('\n').length <= LONG_LINES) return block;
  block.classList.add('folded');
  // The keyboard can scroll only a block with a tab index.
  block.tabIndex = 0;
  block.setAttribute('role', 'region');
  block.setAttribute('aria-label', label);
  const button = h('button', { type: 'button', class: 'quiet', 'aria-expanded': 'false' },
    `Show all of ${text.length.toLocaleString('en')} characters`);
  button.addEventListener('click', () => {
    const open = block.classList.toggle('folded') === false;
    button.setAttribute('aria-expanded', String(open));
    button.textContent =
      open ? 'Show less' : `Show all of ${text.length.toLocaleString('en')} characters`;
  });
  return h('div', {}, block, button);
}

let pending = [];

/** Announces a change to screen readers. */
export function announce(text) {
  const announcer = document.getElementById('announcer');
  // Screen readers repeat the same text only if it was removed before.
  announcer.textContent = '';
  pending.push(text);
  if (pending.length > 1) return;
  setTimeout(() => {
    announcer.textContent = pending.join(' ');
    pending = [];
  });
}

let ids = 0;
export const freshId = (prefix) => `${prefix}-${++ids}`;

export function section(title, ...children) {
  const id = freshId('section');
  return h(
    'section', { class: 'panel', 'aria-labelledby': id }, h('h2', { id }, title), children);
}

/** A section that opens on a click. It must contain no warning. */
export const fold = (title, ...children) =>
  h('details', { class: 'panel fold' }, h('summary', {}, h('h2', {}, title)), children);

/** The words of a provider, behind a shorter sentence of the page. Null without such words. */
export const onRequest = (original) => (original
  ? h('details', { class: 'exact' }, h('summary', {}, 'Exact message'), words(original)) : null);

export function field(label, control, hint) {
  control.id ||= freshId('field');
  const hintId = hint ? `${control.id}-hint` : null;
  if (hintId) control.setAttribute('aria-describedby', hintId);
  return h('div', { class: 'field' }, h('label', { for: control.id
  }, label), control, hint && h('p', { class: 'hint', id: hintId }, hint));
}

export function select(options, chosen, onchange) {
  return h('select', { onchange: (event) => onchange(event.target.value) },
    options.map(([value, label]) => h('option', { value, selected: value === chosen }, label)));
}

/** `again`: the action of the button, or null for no button. */
export function errorNotice(error, again) {
  return h('div', { class: 'notice error', role: 'alert' },
    h('p', {}, h('strong', {}, 'Error: '), words(error.message)),
    error.advice && h('p', {}, error.advice), onRequest(error.original),
    again && h('button', { type: 'button', onclick: again }, 'Try again'));
}

export function notice(kind, ...children) {
  return h('div', { class: `notice ${kind}` }, children);
}
