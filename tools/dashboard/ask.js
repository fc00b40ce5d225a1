// The form for a question. It keeps the text until a node accepts the question, also after a
// reload.

import { get, post } from './api.js';
import { announce, errorNotice, field, fill, h, notice } from './dom.js';
import { pictureField } from './pictures.js';

const DRAFT = 'decentd.draft';

function loadDraft() {
  try {
    return JSON.parse(sessionStorage.getItem(DRAFT)) ?? {};
  } catch {
    return {};
  }
}

function keepDraft(draft) {
  try {
    if (draft === null)
      sessionStorage.removeItem(DRAFT);
    else
      sessionStorage.setItem(DRAFT, JSON.stringify(draft));
  } catch {
    // Without storage, only the form keeps the text.
  }
}

const OPTIONS = [
  // name, label, hint, attributes
  [
    'temperature', 'Temperature', '0 to 2; default: the setting of each node',
    { min: 0, max: 2, step: 'any', inputmode: 'decimal' }
  ],
  [
    'max_tokens', 'Maximum tokens per answer', 'Default: the setting of each node',
    { min: 1, step: 1, inputmode: 'numeric' }
  ],
  [
    // JavaScript rounds larger numbers.
    'seed', 'Seed', 'Some models ignore it',
    {
      min: Number.MIN_SAFE_INTEGER,
      max: Number.MAX_SAFE_INTEGER,
      step: 1,
      inputmode: 'numeric'
    }
  ],
];

export async function render(main, { signal }) {
  const draft = loadDraft();
  const question =
    h('textarea', { rows: '7', required: true, dir: 'auto', value: draft.question ?? '' });
  const system = h('textarea', { rows: '3', dir: 'auto', value: draft.system ?? '' });
  const model =
    h('select', {}, h('option', { value: draft.model ?? 'decent' }, draft.model ?? 'decent'));
  const numbers = Object.fromEntries(OPTIONS.map(([name, , , attributes]) =>
    [name, h('input', {
      type: 'number',
      ...attributes,
      value: draft[name] ?? '',
      // The browser shows the error only if the field is visible.
      oninvalid: () => { options.open = true; }
    })]));
  const pictures = pictureField();
  const problem = h('div', {});
  const submit = h('button', { type: 'submit', class: 'primary' }, 'Ask the council');
  const keep = () => keepDraft({
    question: question.value,
    system: system.value,
    model: model.value,
    ...Object.fromEntries(Object.entries(numbers).map(([name, input]) => [name, input.value]))
  });

  const options =
    h('details', { open: Boolean(draft.system) || OPTIONS.some(([name]) => draft[name]) },
      h('summary', {}, 'Options'),
      field('System prompt', system, 'Instructions for the answering models.'),
      h('div', { class: 'grid' },
        field('Council', model,
          'A committee is a random sample of the members. It costs less, and tolerates fewer ' +
          'faulty nodes.'),
        OPTIONS.map(([name, label, hint]) => field(label, numbers[name], hint))));
  const form = h('form', {
    class: 'ask',
    oninput: keep,
    onchange: keep,
    onsubmit: (event) => {
      event.preventDefault();
      send();
    }
  },
    field('Question', question,
      'All nodes of the council receive it, and send it to their model providers.'),
    pictures.element, options,
    h('div', { class: 'row' }, submit,
      h('span', { class: 'hint shortcut' }, 'or press ', h('kbd', {}, 'Ctrl'), ' + ',
        h('kbd', {}, 'Enter'))));
  question.addEventListener('keydown', (event) => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) form.requestSubmit();
  });
  fill(main, h('h1', {}, 'Ask the council'), problem, form);

  async function send() {
    if (question.value.trim() === '') {
      fill(
        problem, notice('error', h('p', { role: 'alert' }, 'The question is empty.')));
      question.focus();
      return;
    }
    submit.disabled = true;
    submit.textContent = 'Sending…';
    try {
      const parts = await pictures.parts();
      const text = question.value;
      const content = parts.length === 0 ? text : [{ type: 'text', text }, ...parts];
      const round = await ask(requestOf(content, system, model, numbers), submit, signal);
      keepDraft(null);
      announce('The council accepted the question.');
      location.hash = `#/rounds/${round}`;
    } catch (error) {
      if (signal.aborted) return;
      fill(problem, errorNotice(error, null));
      submit.disabled = false;
      submit.textContent = 'Ask the council';
    }
  }

  try {
    fillModels(model, draft.model, await get('/v1/models', signal));
  } catch (error) {
    if (signal.aborted) throw error;
    // The whole council is available without the list.
  }
}

// Returns the round to show. A policy such as decent-auto can ask again, so its last round is known
// only at the end.
async function ask(request, button, signal) {
  if (/^decent(-\d+)?$/.test(request.model)) return (await post('/v1/rounds', request, signal)).id;
  button.textContent = 'Waiting for the decision…';
  try {
    return (await post('/v1/chat/completions', request, signal)).decent.round_id;
  } catch (error) {
    if (!error.roundId) throw error;
    return error.roundId;  // its page explains the failure
  }
}

function requestOf(content, system, model, numbers) {
  const messages = [{ role: 'user', content }];
  if (system.value.trim() !== '') messages.unshift({ role: 'system', content: system.value });
  const given =
    Object.entries(numbers).filter(([, input]) => input.value !== '').map(([name,
      input]) => [name, Number(input.value)]);
  return { model: model.value, messages, ...Object.fromEntries(given) };
}

function fillModels(select, chosen, list) {
  const ids = list.data.map(({ id }) => id);
  const label = (id) => {
    const committee = id.match(/^decent-(\d+)$/);
    return committee ? `a committee of ${committee[1]} (${id})`
      : id === 'decent' ? 'the whole council (decent)'
                        : id;
  };
  const wanted = ids.includes(chosen) ? chosen : select.value;
  fill(select, ids.map((id) => h('option', { value: id, selected: id === wanted }, label(id))));
}
