// Reads and shows the files of a question. Pictures stay in the browser until the question is sent.
// The node converts all other files to text, once, so that later turns repeat the same text.

import { postBytes } from '../api.js';
import { h, longText, words } from '../dom.js';
import { icon } from '../icons.js';
import { plural, bytes as size } from '../format.js';
import { picture } from '../pictures.js';
import { MAX_PICTURES, preparedPicture } from './photos.js';

const MAX_BYTES = 16 * 2 ** 20;  // of a question
const MAX_FILE_BYTES = 64 * 2 ** 20;

const sizeOf = ({ data, text }) => data?.length ?? new Blob([text]).size;

function refuse(reason) {
  throw new Error(reason);
}

async function documentOf(name, data, signal) {
  const path = `/v1/documents?${new URLSearchParams({ name })}`;
  const { type, text, pages, warnings } = await postBytes(path, data, signal);
  if (type.startsWith('image/')) refuse('the picture is damaged, or too large for this browser');
  return { text, pages, warnings };
}

/**
 * Resolves to {name, type, data} or {name, text, pages, warnings}, or throws an Error with the reason.
 * `others`: the files that are attached.
 */
export async function readFile(file, others, signal) {
  if (file.size > MAX_FILE_BYTES) refuse(`a file can have at most ${size(MAX_FILE_BYTES)}`);
  const data = new Uint8Array(await file.arrayBuffer().catch(() => refuse('it cannot be read')));
  const read = await preparedPicture(data) ?? await documentOf(file.name, data, signal);
  const all = [...others, read];
  if (all.filter((one) => one.data).length > MAX_PICTURES) refuse(`a question can have ${MAX_PICTURES} pictures`);
  if (all.reduce((sum, one) => sum + sizeOf(one), 0) > MAX_BYTES)
    refuse(`all files together can have at most ${size(MAX_BYTES)}`);
  return { name: file.name, ...read };
}

export const warningsOf = ({ name, warnings = [] }) => warnings.map(({ message }) => `${name} ${message}.`);

export function fileView(file) {
  if (file.data) return picture(new Blob([file.data], { type: file.type }), file.name);
  const view = h('details', {}, h('summary', {}, icon('file'), words(file.name),
    h('span', { class: 'faint' }, file.pages ? plural(file.pages, 'page') : size(sizeOf(file)))));
  view.addEventListener('toggle', () => view.append(longText(file.text, file.name)), { once: true });
  return h('div', { class: 'text-file' }, view,
    warningsOf(file).map((text, i) => h('p', { 'data-warning': file.warnings[i].code }, words(text))));
}
