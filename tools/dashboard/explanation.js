// Explains a result: why answers lost, who gave the same result, and what the round proves about
// tool calls. The data have the form of a round's report (API.md), so they can come from a
// proof or from the node.

import { h, notice, words } from './dom.js';
import { plural } from './format.js';
import { member } from './names.js';

export const LOSSES = {
  outvoted: 'Outvoted: more members share another result.',
  invalid: 'Invalid: its JSON has a repeated name, which programs read differently.',
  unapproved: 'Not approved: the judges approved other tool calls, but not these.',
  scores: 'Lost by scores: the winner did better when the scores were compared in pairs.',
  support: 'Lost by support: it tied with an answer that more members share.',
  lot: 'Lost a random tie-break: it tied with an answer that has equal support.',
};

const WITHHELD = {
  rejected: 'At least half of the judges gave them less than the minimum score.',
  outvoted: 'More members share other tool calls, or call no tool.',
  not_agreed: 'A call requires the level “agreed”, and too few members proposed it.',
  not_reviewed: 'Too few members proposed them, and too few judges read and approved all of them.',
  held: 'The guard holds them, because a judge objects or has not judged all of them.',
};

const OBJECTIONS = {
  declined: 'declined to judge them',
  partial: 'has not read everything',
  missing: 'has sent no scores',
  not_asked: 'was not asked',
};

// Without judges that read, only equal texts are known to share a result.
const LOSSES_OF_UNREAD = { ...LOSSES, outvoted: 'Outvoted: more members wrote one text.' };

export const lossInWords = (loss, unread = false) => (loss
  ? h('p', { class: 'loss', 'data-loss': loss }, (unread ? LOSSES_OF_UNREAD : LOSSES)[loss] ?? words(loss)) : null);

export const withheldBadge = (assurance) => (assurance?.withheld
  ? h('span', { class: 'badge status-undecided after' },
    assurance.withheld === 'held' ? 'held' : 'withheld') : null);

/** The title of the first answer. An answer whose calls are withheld has not won. */
export const firstPlace = (assurance) => (assurance?.withheld ? 'Ranked first' : 'Winner');

export function withheldNotice(assurance) {
  if (!assurance?.withheld) return null;
  return notice('error', h('p', { 'data-withheld': assurance.withheld },
    h('strong', {}, 'The tool calls are withheld. '),
    WITHHELD[assurance.withheld] ?? words(assurance.withheld),
    ' The calls are proposals, and not the answer of the council. Do not run them.'));
}

function levelInWords({ level, approvals, min_approvals: judges, min_proposers: members }) {
  if (level === 'agreed') return `at least ${members} members proposed each call.`;
  return `${plural(approvals, 'judge')} other than the author read everything and approved it. ` +
    `“Reviewed” needs ${plural(judges, 'judge')}, and “agreed” needs ${members} members that ` +
    'propose each call.';
}

function assuranceInWords(assurance) {
  return [
    assurance.withheld ? 'Withheld. ' : 'Not withheld. ',
    'Level ', h('strong', {}, words(assurance.level)), ': ', levelInWords(assurance),
    h('ul', { class: 'plain', 'aria-label': 'Tool calls' }, assurance.calls.map((call) =>
      h('li', {}, h('code', {}, words(call.name)), ': level ', words(call.level),
        `, proposed by ${plural(call.proposers, 'member')}`,
        call.require_agreed ? '; requires “agreed”' : null))),
  ];
}

export const objectionsInWords = (objections, who) =>
  h('ul', { class: 'plain', 'aria-label': 'Objections' }, objections.map((one) =>
    h('li', { 'data-objection': one.kind }, who.judge(one.agent), ' ',
      OBJECTIONS[one.kind] ?? `gave them ${Math.floor(one.points * 10) / 10} of 20 points`,
      one.reason ? [': ', words(one.reason)] : null)));

function partialInWords(judges, who) {
  return [
    'These judges have not read all of an answer or of the conversation:',
    h('ul', { class: 'plain', 'aria-label': 'Read in part' }, judges.map(({ name, unread }) =>
      h('li', {}, who.judge(name), ', when it scored ', who.all(unread)))),
  ];
}

/**
 * Facts about a decided round as [title, content]. `support`: the authors of the first answer's
 * result, unless a board shows them. `answers`: the number of answers. `judges`: as for reasonsFor().
 */
export function explainingFacts({ support, answers, assurance, judges, unread: byText, isMinimum }, who) {
  const incomplete = judges
    .map((one) => ({ name: one.name, unread: [...new Set([...one.partial, ...one.declined])] }))
    .filter(({ unread }) => unread.length > 0);
  return [
    support && [byText ? 'Same text' : 'Same result',
      [`${isMinimum ? 'At least ' : ''}${support.length} of ${plural(answers, 'answer')}: `, who.all(support)]],
    assurance && ['Tool calls', assuranceInWords(assurance)],
    assurance?.objections?.length > 0 && ['Objections', objectionsInWords(assurance.objections, who)],
    incomplete.length > 0 && ['Read in part', partialInWords(incomplete, who)],
  ].filter(Boolean);
}

/** `judges`: their labels. */
export const notNeededInWords = (judges) => judges.length > 0 && h('p', { class: 'hint', 'data-not-needed': true },
  'Not needed for the decision: ', judges.map((judge, i) => [i > 0 ? ', ' : '', judge]));

export const withoutJudges = () => h('span', { 'data-judged': 'false' },
  ', without judges: enough members gave the same result.');

/** Facts about judges that share a model, and about witnesses. */
export const panelFacts = ({ independent_judges: independent, judge_models: models, witnesses, members, tolerated, local }) => [
  members?.length > 0 && choiceFact(members.map(({ name }) => name), tolerated, members.map(({ model }) => model), local),
  independent === false && ['Judges', h('span', { 'data-judge-models': models },
    `Not independent: they name only ${plural(models, 'model')}, so they can make the same mistake.`)],
  witnesses?.length > 0 && ['Witnesses', [words(witnesses.join(', ')), ' (voting without a model)']],
].filter(Boolean);

/** The members that the client chose, and the numbers of faulty workers and judges that they tolerate. */
export const choiceFact = (names, { workers, judges }, models = [], local = false) => ['Chosen members',
  h('span', { 'data-chosen': names.join(','), 'data-tolerated': `${workers},${judges}` },
    names.map((name, i) => [i > 0 && ', ', member(models[i], name)]),
    `. This choice tolerates ${plural(workers, 'faulty answering member')} and `,
    `${plural(judges, 'faulty judge')}. `,
    local ? 'Only its node has signed and stored the round.' : 'Only their providers received the question, but all nodes store it.')];
