// The empty page, which shows the council's models.

import { fill, h, words } from '../dom.js';
import { namesInRoster } from '../names.js';

function noteOn({ up, worker, evaluator, answer_provider: provider }) {
  if (!up) return 'offline';
  if (!worker) return 'only judges';
  if (!evaluator) return 'only answers';
  return provider && words(provider);
}

export class Welcome {
  constructor() {
    this.models = h('ul', { class: 'council', 'aria-label': 'The council\'s models' });
    this.element = h('div', { class: 'intro' }, this.models,
      h('p', {}, 'The nodes store your messages, and the providers of the chosen models read them.'));
  }

  /** `members`: the nodes of the API that the user may ask. */
  show(members) {
    const who = namesInRoster(members);
    fill(this.models, members.map((node) => h('li', { 'data-member': node.name, 'data-up': String(node.up) },
      h('span', { class: 'dot', 'aria-hidden': 'true' }), who(node.name), h('small', {}, noteOn(node)))));
  }
}
