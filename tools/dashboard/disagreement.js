// The different results of a round, by the rule of ResultsOf (node/report/disagreement.cc). Claims
// and reasons come from judges, so they are untrusted text.

import { h, longText, words } from './dom.js';
import { LOSSES } from './explanation.js';
import { points } from './format.js';
import { namesInProof } from './names.js';
import { disputed } from './proof/summary_words.js';
import { answerBy, judgesOf, namesOf } from './report.js';

const MAX_REMARKS = 3;
const MAX_OWN_CLAIM_BYTES = 64;

function confirmedClaim(report, author) {
  // As ClaimsOfAnswer: rivals have the winner in their support, but do not agree with its group.
  const { ranking, support } = report.aggregate;
  const rivals = ranking.filter((one) => support[one].includes(author) && !support[author].includes(one) && author === ranking[0]);
  const claims = report.sheets.filter((sheet) => rivals.every((one) => sheet.claims?.[one] !== sheet.claims?.[author]))
    .map((sheet) => sheet.claims?.[author]).filter(Boolean).sort();
  const judgesWith = (claim) => claims.filter((other) => other === claim).length;
  const [most] = [...claims].sort((a, b) => judgesWith(b) - judgesWith(a));
  return judgesWith(most) > report.panels.sheets.faulty ? most : '';
}

// Each judge chooses its own words. Without confirmed ones, a short answer speaks for itself.
function shownClaim(report, author) {
  const { text } = answerBy(report, author);
  const isOwn = new TextEncoder().encode(text).length <= MAX_OWN_CLAIM_BYTES;
  return confirmedClaim(report, author) || (isOwn ? text.trim() : '');
}

/** The winner's result is first. `judges`: as for reasonsSection. */
function resultsOf(report, judges) {
  const { ranking, support, losses } = report.aggregate;
  const results = [];
  for (let rest = ranking; rest.length > 0;) {
    const [best] = rest;
    const { name, toolCalls } = answerBy(report, best);
    const holds = (author) => support[best].includes(author);
    const result = {
      members: namesOf(report, rest.filter(holds)),
      claim: toolCalls.length > 0 ? '' : shownClaim(report, best),
      stated: report.withResult.includes(best),
      loss: losses[best],
      remarks: judges.filter((judge) => judge.name !== name && Object.hasOwn(judge.reasons, name))
        .map((judge) =>
          ({ judge: judge.name, score: judge.scores[name], reason: judge.reasons[name] }))
        .sort((a, b) => a.score - b.score).slice(0, MAX_REMARKS),
    };
    if (!report.uncompared.includes(best)) results.push(result);
    rest = rest.filter((author) => author !== best && !holds(author));
  }
  return results;
}

const disputedResults = (report) =>
  (report.aggregate ? disputed(resultsOf(report, judgesOf(report)), report.confidence.basis) : []);

function resultItem({ members, claim, loss, remarks }, place, who) {
  return h('li', { 'data-result': members.join(' ') },
    h('p', {}, claim ? [h('q', {}, words(claim)), ' from '] : 'The answer of ',
      who.all(members), place === 0 ? ' (first place)' : null),
    loss ? h('p', { class: 'hint' }, LOSSES[loss]) : null,
    h('dl', { class: 'facts' }, remarks.map(({ judge, score, reason }) => [
      h('dt', {}, who.judge(judge), `: ${points(score, 1)} of 20`),
      h('dd', {}, longText(reason, `Remark of ${judge} on the result of ${members[0]}`)),
    ])));
}

export const resultList = (results, who) =>
  h('ol', { class: 'results' }, results.map((result, place) => resultItem(result, place, who)));

/** Returns null without a dispute. */
export function disagreementList(report) {
  const results = disputedResults(report);
  return results.length === 0 ? null : resultList(results, namesInProof(report));
}
