// The choice of the members that answer and judge. A choice is [{name, model}], or null for the whole
// council. It has the roster's models, so that the node rejects it after one of them has changed.

import { get, getOnce } from '../api.js';
import { errorNotice, fill, h, words } from '../dom.js';
import { estimateInWords } from '../format.js';
import { icon } from '../icons.js';
import { member, namesInRoster, oneWord } from '../names.js';

const COUNCIL = '*', OTHER = '?';  // values of the menu, which no member's name can equal
// The price follows the length in steps, so that most keystrokes need no request.
const MIN_BYTES = 200, STEP_OF_LENGTH = 1.1;

const entryOf = ({ name, model_family: model }) => ({ name, model: model ?? null });
const isSame = (a, b) => a.name === b.name && a.model === b.model;

const labelOf = ({ name, model }) => oneWord(model?.split('/').at(-1)) || name;

// The providers are the member's own report.
function rolesOf({ worker, evaluator, answer_provider: answers, judge_provider: judges }) {
  const role = (verb, provider) => h('span', {}, verb, provider && [' with ', words(provider)]);
  if (worker && evaluator && answers === judges) return role('answers and judges', answers);
  return [worker ? role('answers', answers) : 'does not answer', ' · ', evaluator ? role('judges', judges) : 'does not judge'];
}

// In a council with other operators, a question to only this node's model stays on this node. Its judge reads tool calls.
function privacyOf({ self, evaluator, answer_provider: answers, judge_provider: judges }, shared) {
  if (!self || !shared) return '';
  return evaluator && judges && judges !== answers ? ` · tool calls go to ${oneWord(judges)}` : ' · private';
}

const priceOf = (usd, prices, nodes) => estimateInWords(usd, prices, nodes.map((node) => node.model_family));
const optionOf = ({ value, label, price }) => h('option', { value }, [label, price].filter(Boolean).join(' · '));

/** Its `button` opens the `menu`, which has the whole council and each model. Its `panel` has a box for each member. */
export class MemberPicker {
  /**
   * on.changed(isSolo) runs after the user has changed `choice`. `isSolo`: the user has clicked one model of the menu.
   * on.members(nodes) receives the members that the user may ask.
   */
  constructor(choice, on, signal) {
    Object.assign(this, { on, signal, nodes: [], bytes: MIN_BYTES, prices: null, boxes: new Map() });
    // With `onchange`, the form's earlier `input` would draw the old choice again.
    this.menu = h('select', {
      'aria-label': 'Model', title: 'The model, and the estimated price of the next answer', oninput: () => this.onMenu(),
    });
    // A closed <select> cuts the end of its text, which is the price. So it lies invisibly above this copy.
    this.shown = h('span', { class: 'chosen-model', 'aria-hidden': 'true' });
    this.button = h('span', { class: 'model-menu' }, this.shown, icon('down'), this.menu);
    this.panel = h('div', { class: 'picker field', role: 'group', 'aria-label': 'Choice of members' });
    this.set(choice);
  }

  set(choice) {
    this.choice = choice;
    for (const [entry, box] of this.boxes) box.checked = Boolean(choice?.some((one) => isSame(one, entry)));
    this.drawMenu();
  }

  setPolicy(policy) {
    this.policy = policy;
    this.drawMenu();
  }

  /** `bytes`: of the conversation with the next question. */
  setLength(bytes) {
    const next = Math.max(bytes, MIN_BYTES);
    if (Math.max(next / this.bytes, this.bytes / next) < STEP_OF_LENGTH) return;
    this.bytes = next;
    if (this.nodes.length > 0) this.loadPrices();
  }

  /** Reads the members and their prices again. */
  async load() {
    try {
      const { data, node: { shared }, key_members: permitted } = await get('/v1/nodes', this.signal);
      const mayAsk = ({ name }) => !permitted || permitted.some((one) => one.name === name);
      Object.assign(this, { nodes: data.filter((node) => (node.worker || node.evaluator) && mayAsk(node)), shared });
      this.on.members(this.nodes);
      this.drawPanel();
      this.set(this.choice);
    } catch (error) {
      this.shownMembers = null;
      fill(this.panel, errorNotice(error, () => this.load()));
      return;
    }
    await this.loadPrices();
  }

  // The node assumes answers as long as its recent ones.
  async loadPrices() {
    const { bytes } = this, prices = await getOnce(`/v1/estimates?question_bytes=${bytes}`, this.signal).catch(() => null);
    if (bytes !== this.bytes) return;
    this.prices = prices;
    this.drawMenu();
  }

  onMenu() {
    const { value } = this.menu, node = this.nodes.find(({ name }) => name === value);
    if (value === OTHER) return;
    this.set(value === COUNCIL ? null : [entryOf(node)]);
    this.on.changed(value !== COUNCIL);
  }

  // An empty choice is an error. It must not mean the whole council, because the question can be private.
  onBox() {
    this.set([...this.boxes].filter(([, box]) => box.checked).map(([entry]) => entry));
    this.panel.querySelector('.notice')?.remove();
    this.on.changed(false);
  }

  drawMenu() {
    const { choice, nodes, prices } = this, solos = nodes.filter(({ worker }) => worker);
    const chosen = choice?.length === 1 && solos.find((node) => isSame(choice[0], entryOf(node)));
    // The estimates are those of the policy `decent`, which a click on another model restores.
    const plainPrices = this.policy === 'decent' ? prices : null;
    const who = namesInRoster(nodes);
    const soloOption = (node) => {
      const label = `${who.text(node.name)}${privacyOf(node, this.shared)}${node.up ? '' : ' · offline'}`;
      const estimate = (node === chosen ? plainPrices : prices)?.solos?.find(({ agent }) => agent === node.name);
      return { value: node.name, label, price: priceOf(estimate?.cost_usd, prices, [node]) };
    };
    const council = { value: COUNCIL, label: 'Whole council', price: priceOf(plainPrices?.data[0].cost_usd, prices, nodes) };
    const options = [council, ...solos.map(soloOption)];
    if (choice && !chosen) options.push({ value: OTHER, label: choice.map(labelOf).join(', ') || 'Choose a model' });
    // New options would close the open menu.
    if (JSON.stringify(options) !== this.shownOptions) fill(this.menu, options.map(optionOf));
    this.shownOptions = JSON.stringify(options);
    this.menu.value = choice === null ? COUNCIL : chosen?.name ?? OTHER;
    const { label, price } = options[this.menu.selectedIndex];
    fill(this.shown, h('span', { class: 'name' }, label), price && h('span', { class: 'faint' }, price));
  }

  drawPanel() {
    const { nodes } = this, members = JSON.stringify(nodes.map((node) => [entryOf(node), node.up]));
    if (members === this.shownMembers) return;  // a box can have the focus
    this.shownMembers = members;
    this.boxes.clear();
    const row = (node) => {
      const box = h('input', { type: 'checkbox', onchange: () => this.onBox() });
      this.boxes.set(entryOf(node), box);
      return h('label', {}, box, h('span', {}, member(node.model_family, node.name),
        !node.up && [' ', h('span', { class: 'badge' }, 'offline')], h('small', {}, rolesOf(node))));
    };
    const gone = (this.choice ?? []).filter((one) => !nodes.some((node) => isSame(one, entryOf(node))));
    fill(this.panel, h('strong', {}, 'Only these members'),
      gone.length > 0 && h('p', { class: 'notice warn' }, 'The council no longer has ',
        gone.map(({ model, name }, i) => [i > 0 && ', ', member(model, name)]), '. Choose again.'),
      h('p', { class: 'hint' },
        'Only the chosen members\' providers receive the conversation. All nodes still vote, and store it',
        this.shared && nodes.some(({ self }) => self) ? ', unless you choose only this node\'s model.' : '.'),
      h('div', { class: 'choices' }, nodes.map(row)));
  }
}
