// One question of a conversation, with its progress, answer or error.

import { checkView, checkWarning, outcomeBadge } from '../check_view.js';
import { confidenceWarning } from '../confidence_view.js';
import { errorNotice, fill, h, longText, notice, onRequest, words } from '../dom.js';
import { copyButton, icon, iconButton } from '../icons.js';
import { objectionsInWords, withheldNotice } from '../explanation.js';
import { findingsView } from '../findings.js';
import { dollars, plural } from '../format.js';
import { markdown } from '../markdown/view.js';
import { member, namesInRoster } from '../names.js';
import { onTrustChange } from '../own_council.js';
import { byCause } from '../trouble.js';
import { answerTabs } from './answer_tabs.js';
import { AskedView } from './asked.js';
import { DraftCard } from './draft_card.js';
import { headline } from './headline.js';
import { findingsAround } from './objections.js';
import { progress } from './progress.js';
import { consentButtons, consentNotice } from './receivers.js';
import { answerText, canBeChecked, isAwaited, isCheck, isRemembered, isSolo, isUnrevised } from './request.js';
import { isAccepted, proposalFindings, proposalIn, revisionView } from './revision.js';
import { SoloView } from './solo.js';
import { bestAnswer, factsOf, hasHeadline, summaryLine } from './summary.js';
import { verifyTurn } from './verification.js';

const INCOMPLETE = new Map([
  ['max_output_tokens', 'The answer ends here, because the model reached its limit of tokens.'],
  ['content_filter', 'The answer ends here, because the provider\'s content filter stopped it.'],
]);

const button = (label, onclick) => h('button', { type: 'button', class: 'quiet', onclick }, label);

const roundLink = (rounds) => h('a', { href: `#/rounds/${rounds.at(-1)}` }, 'Open the round');

const callList = (calls) => calls.map((call) =>
  h('div', { class: 'call' }, h('code', {}, words(call.name)),
    call.arguments && longText(call.arguments, `Arguments of ${call.name}`)));

const distrust = (what, { reason }) =>
  notice('error', h('p', { role: 'alert' }, h('strong', {}, `Do not trust this ${what}. `), words(reason)));

const warning = (facts, checked) => (checked?.state === 'invalid' ? distrust('answer', checked) : confidenceWarning(facts));

function calls({ answer }, { assurance, proposed, who }) {
  if (!assurance?.withheld) {
    return answer.calls.length > 0 && notice('',
      h('p', {}, h('strong', {}, 'The council proposes these calls. '), 'The chat does not run them.'),
      callList(answer.calls));
  }
  return h('div', { class: 'held' }, withheldNotice(assurance), callList(proposed ?? assurance.calls),
    objectionsInWords(assurance.objections ?? [], who));
}

// A draft is the node's word until a proof has it.
function choiceInWords({ state, answer, chosen }, checked) {
  if (!answer) return ['unjudged', state === 'running' ? 'not yet judged' : 'not judged'];
  if (!checked?.report) return ['unchecked', 'not verified'];
  if (isAccepted(chosen, checked)) return ['proposal', 'a proposal that too few judges confirm'];
  const isSigned = [checked.first, checked.report, checked.second].filter(Boolean).some(({ answers }) =>
    answers.some(({ name, text }) => name === chosen.member && text === chosen.text));
  if (!isSigned) return ['unproven', 'not a part of the proof'];
  return chosen.text === answer.text ? ['won', 'also the council\'s answer'] : ['lost', 'the council chose another answer'];
}

const namesOfTurn = ({ members, receivers }) => namesInRoster(members ?? receivers ?? []);

function keptDrafts(turn, choose) {
  const { drafts = [] } = turn, who = namesOfTurn(turn);
  if (drafts.length === 0) return null;
  const labelOf = ({ member: name }) => (who.parts(name)[0] ? who(name) : null);
  const list = h('ul', { class: 'side-by-side', 'aria-label': 'Drafts' },
    drafts.map((draft) => DraftCard.restored(draft, choose, labelOf(draft)).element));
  const element = h('div', { class: 'progress' }, list,
    h('p', { class: 'hint', 'data-hint': 'unjudged' }, 'The judges have not scored these drafts, and follow-ups leave them out.'));
  element.style.setProperty('--answers', drafts.length);
  return element;
}

// A headline has the members that are missing without a known cause.
function absenceHints(turn, hasLine) {
  const { absences = [] } = turn.answer, who = namesOfTurn(turn);
  const shown = absences.filter((one) => one.cause || !hasLine).map((one) => ({ ...one, agents: [one.agent], cause: one.cause ?? '' }));
  return byCause(shown).map(({ agents, part, cause, original }) => h('div', { class: 'hint absence', 'data-absent': agents.join(' ') },
    `No ${part} from `, who.all(agents), cause && [': ', words(cause)], onRequest(original)));
}

const nodeWarnings = ({ warnings = [] }) =>
  warnings.map(({ code, message }) => h('p', { class: 'hint', 'data-warning': code }, words(message)));

// The text of a solo that has ended without an answer.
const unsignedText = (turn) => (isSolo(turn) && !turn.chosen ? turn.kept ?? turn.drafts?.[0]?.text ?? '' : '');

function stopInWords(turn) {
  if (!turn.cancelled) return 'A round that has started continues. “Keep waiting” gets its answer without a new question.';
  if (turn.continues) return 'The call continues in the background, so that the budget counts its real cost. You pay for the whole answer.';
  if (turn.unreported) {
    return 'A provider reports no cost for a stopped answer, and can bill it in full. So the budget counts the most that it can cost. ' +
      `Today, this adds up to ${dollars(turn.unreported)}.`;
  }
  return isSolo(turn) ? '' : 'Providers can still finish and bill the calls that have begun.';
}

// As fill(), but the child `kept` never leaves the page. This keeps the reader's position and selection.
function fillAround(parent, kept, children) {
  const all = [children].flat(Infinity).filter(Boolean), place = all.indexOf(kept);
  if (place < 0 || kept.parentNode !== parent) {
    fill(parent, all);
    return;
  }
  for (const child of [...parent.children]) if (child !== kept) child.remove();
  kept.before(...all.slice(0, place));
  kept.after(...all.slice(place + 1));
}

export class TurnView {
  /** on.retry(), on.revise() and on.resume() apply to the last turn. on.choose() sets `chosen`.
   *  on.check() starts a check of the answer, and on.showTurn(key) scrolls to it. on.fix() and on.use() follow a check.
   *  on.remove() removes a stopped turn. asked.js and progress.js describe the others. */
  constructor(turn, on, leaving) {
    Object.assign(this, { on, leaving, shown: null, ready: Promise.resolve() });
    this.asked = new AskedView(turn, on);
    this.banner = h('div', { class: 'check-warning' });
    this.reply = h('div', { class: 'reply' });
    this.actions = h('div', { class: 'actions' });
    this.verdict = h('div', { class: 'verdict' });  // of a check, or the offer of one
    this.prompt = h('div', { class: 'check-prompt' });  // for the consent to a check
    this.element = h('article', { class: 'turn' },
      h('h2', { class: 'visually-hidden' }, 'Question'), this.asked.element,
      h('h2', { class: 'visually-hidden' }, 'Answer'), this.banner, this.reply, this.prompt);
  }

  /** `turns`: the conversation up to this turn. `next`: the turn after it. `check`: from checksIn(). Both can be missing. */
  update(turns, next, check) {
    const turn = turns.at(-1), isLast = !next;
    this.showVerdict(turn, next, check);
    this.asked.update(turn);
    const state = JSON.stringify([turn.state, turn.asked, turn.cancelled, turn.unreported, turn.lacksTurn, turn.rounds.length, turn.chosen]);
    if (state !== this.shown) {
      this.shown = state;
      this.close();
      this.closing = new AbortController();
      this.leaving.addEventListener('abort', () => this.close(), { signal: this.closing.signal });
      this.element.dataset.state = turn.state;
      this.element.classList.toggle('awaited', isAwaited(turn));
      this.element.classList.toggle('solo', isSolo(turn));
      const body = this.body(turns, this.closing.signal);
      fillAround(this.reply, this.solo?.element, body);
    }
    const continues = isRemembered(turn) || (isUnrevised(next) && !next.chosen && isRemembered(next));
    const actionsOf = `${state} ${isLast} ${continues}`;
    if (actionsOf === this.actionsOf) return;
    this.actionsOf = actionsOf;
    const showsText = answerText(turn) !== '' && (Boolean(turn.chosen) || !isUnrevised(turn));
    fill(this.actions, showsText && copyButton('Copy the answer', answerText(turn)),
      isLast ? this.buttons(turn)
        : !continues && h('span', { class: 'hint' }, 'Left out of follow-ups'),
      turn.state === 'stopped' && h('button', { type: 'button', class: 'quiet remove', onclick: this.on.remove }, 'Remove'),
      turn.state === 'stopped' && isLast && turn.rounds.length > 0 && roundLink(turn.rounds));
  }

  showVerdict(turn, next, check) {
    // A copied check has only the text of its findings.
    const isOffered = canBeChecked(turn) && !(isCheck(next) && next.copied);
    const verdictOf = `${isOffered} ${check?.key} ${check?.isShown}`;
    if (verdictOf === this.verdictOf) return;
    this.verdictOf = verdictOf;
    if (check) {
      const badge = outcomeBadge(check.answer.facts.check), show = () => this.on.showTurn(check.key);
      fill(this.verdict, badge, check.isShown ? button('Show the findings', show) : 'in another version');
      fill(this.banner, checkWarning(check.answer.facts.check, check.isShown && button('Read the findings', show)));
    } else {
      fill(this.banner);
      fill(this.verdict, isOffered && ['unchecked', button([icon('members'), 'Check with the council'], this.on.check)]);
    }
  }

  // A solo that this view has followed already has an element for its text.
  said(text) {
    const content = !this.solo && markdown(text);
    this.ready = this.solo ? this.solo.finish(text) : content.ready;
    return this.solo?.element ?? (text !== '' && h('div', { class: 'said' }, content));
  }

  close() { this.closing?.abort(); }

  buttons(turn) {
    const { state, cancelled, consent } = turn;
    if (consent) return consentButtons(consent, this.on.decide);
    if (state === 'running') return button('Show all drafts', () => this.on.choose(null));
    if (state === 'copied' && turn.chosen) return null;
    if (state === 'answered' || state === 'copied') return iconButton('again', 'Ask again', this.on.retry);
    return [
      state === 'stopped' && !cancelled && button('Keep waiting', this.on.resume),
      button(state === 'stopped' ? 'Ask again' : 'Try again', this.on.retry),
      !isCheck(turn) && button('Edit', () => this.asked.openEditor()),
    ];
  }

  body(turns, signal) {
    const turn = turns.at(-1);
    if (isAwaited(turn) && isSolo(turn)) {
      this.solo ??= new SoloView();
      return [this.solo.element, this.solo.follow(turn, this.on.keep, signal)];
    }
    if (isAwaited(turn)) return progress(turn, this.on, signal);
    if (isUnrevised(turn) && !turn.chosen) return this.revision(turns, signal);
    if (turn.state === 'answered') return isCheck(turn) ? this.findings(turns, signal) : this.answer(turns, signal);
    if (turn.consent) return [consentNotice(turn.consent), this.actions];
    if (turn.state === 'copied') {
      const source = turn.chosen ? ['From the check, by ', member(turn.chosen.model, turn.chosen.member), '. ']
        : 'A copy, without its confidence and proof. ';
      return [this.said(turn.copied), h('div', { class: 'under' },
        h('p', { class: 'hint' }, source, roundLink(turn.rounds)), !turn.chosen && this.verdict, this.actions)];
    }
    const text = unsignedText(turn);
    const unsigned = text !== '' && `This text is unfinished, so it has no proof. Follow-ups ${turn.kept ? 'include it' : 'leave it out'}. `;
    return [
      turn.chosen && this.choice(turn).element,
      !turn.chosen && (isSolo(turn) ? this.said(text) : keptDrafts(turn, this.on.choose)),
      turn.error && errorNotice(turn.error, null),
      turn.state !== 'stopped' && turn.rounds.length > 0 && h('p', { class: 'hint', 'data-hint': 'drafts' }, unsigned,
        roundLink(turn.rounds), isSolo(turn) ? '.' : ' to see the answers that have arrived, if any.'),
      turn.state === 'stopped' && h('p', { class: 'hint', 'data-continues': String(!turn.cancelled || Boolean(turn.continues)) },
        turn.error ? '' : 'Stopped. ', unsigned, stopInWords(turn)),
      this.actions,
    ];
  }

  /** The user's choice. Returns {element, show(checked)}. */
  choice(turn) {
    const { member: name, model, text } = turn.chosen;
    const note = h('span', { class: 'faint' }), content = markdown(text);
    this.ready = content.ready;
    const show = (checked) => ([note.dataset.choice, note.textContent] = choiceInWords(turn, checked));
    show(null);
    const head = h('p', { class: 'choice' }, h('span', { class: 'badge' }, 'Your choice'), member(model, name), note);
    return { element: [head, h('div', { class: 'said chosen' }, content)], show };
  }

  /** The line below the last of the turns. show(checked) runs before and after the verification. */
  verifiedLine(turns, show, signal) {
    const verify = async () => {
      line.show(null);
      const checked = await verifyTurn(turns, signal);
      line.show(checked);
      show(checked);
    };
    const line = summaryLine(turns.at(-1), { verify, choose: this.on.choose }, signal);
    show(null);
    // Each proof contains the conversation, so only visible turns load theirs.
    const observer = new IntersectionObserver((entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      observer.disconnect();
      verify();
    }, { rootMargin: '400px' });
    observer.observe(this.element);
    signal.addEventListener('abort', () => observer.disconnect());
    return h('div', { class: 'under' }, line.element, this.verdict, this.actions);
  }

  findings(turns, signal) {
    const element = h('div', {});
    const show = (checked) => {
      const { check, who } = factsOf(turns.at(-1).answer, checked);
      const use = (chosen, label) => this.on.use({ chosen, label, round: turns.at(-1).answer.round });
      const fix = ['contradicted', 'doubted'].includes(check.outcome) && h('p', { class: 'next-step' },
        h('button', { type: 'button', class: 'primary', onclick: this.on.fix }, 'Let this model fix it'),
        ' It reads the findings, and answers again.');
      fill(element, checked?.state === 'invalid' ? distrust('check', checked)
        : [checkView(check, who, bestAnswer(checked?.report, use)), fix]);
    };
    return [element, this.verifiedLine(turns, show, signal)];
  }

  revision(turns, signal) {
    const turn = turns.at(-1), element = h('div', {});
    const show = (checked) => {
      const known = factsOf(turn.answer, checked);
      fill(element, checked && !proposalIn(checked) && warning(known, checked), revisionView(turn, checked, known, this.on.choose));
    };
    return [element, nodeWarnings(turn.answer), this.verifiedLine(turns, show, signal)];
  }

  answer(turns, signal) {
    const turn = turns.at(-1), { text, incomplete, interrupted, facts } = turn.answer;
    const above = h('div', { class: 'above' }), objection = h('div', { class: 'objection' }), tabs = h('div', { class: 'tabs' });
    const below = h('div', {}), findings = h('div', {}), absences = h('div', {}), own = h('div', { class: 'own-answer' });
    const choice = turn.chosen && this.choice(turn), said = !choice && this.said(text);
    let showAbove;
    onTrustChange(() => showAbove(), signal);
    const show = (checked) => {
      const known = factsOf(turn.answer, checked), hasLine = hasHeadline(turn, known);
      choice?.show(checked);
      // The confidence and the other results describe the council's answer.
      showAbove = () => fill(above, hasLine ? headline(known, checked, this.reply) : (!choice || checked?.state === 'invalid') && warning(known, checked));
      showAbove();
      const { strongest, rest } = choice ? {} : findingsAround(known, checked?.report, this.on.revise);
      fill(objection, strongest);
      own.hidden = false;
      fill(tabs, !choice && known.hasBoard && known.answers > 1 && answerTabs(checked.report, own, this.on.choose));
      fill(below, !choice && calls(turn, known));
      fill(absences, absenceHints(turn, hasLine));
      fill(findings, rest, isAccepted(turn.chosen, checked) && proposalFindings(checked));
      if (said && checked?.report?.review) fill(said, findingsView(checked.report.review, known.who));
    };
    const line = this.verifiedLine(turns, show, signal);
    const ofText = [
      choice?.element, said, below,
      answerText(turn) === '' && !facts.assurance && h('p', { class: 'hint' }, 'The answer is empty.'),
      !choice && INCOMPLETE.has(incomplete) && h('p', { class: 'hint' }, INCOMPLETE.get(incomplete)),
      findings,
    ];
    return [
      // A solo has no tabs, and its text must stay in its place.
      above, objection, tabs, this.solo ? ofText : fill(own, ofText),
      interrupted && h('p', { class: 'hint' }, 'The request was interrupted, so this is the answer of its first round.'),
      turn.omitted > 0 && h('p', { class: 'hint', 'data-warning': 'pictures_omitted' },
        `This conversation has too many pictures, so the models did not see the first ${plural(turn.omitted, 'picture')}.`),
      absences,
      nodeWarnings(turn.answer),
      line,
    ];
  }
}
