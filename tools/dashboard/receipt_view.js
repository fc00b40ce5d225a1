// Shows a receipt. Its texts appear only after the verification.

import { toHex } from './proof/bytes.js';
import { isCheckQuery } from './proof/check_words.js';
import { decodeReceipt } from './proof/receipt.js';
import { readReceiptFile, verifyReceiptFile } from './proof/receipt_file.js';
import { field, fill, h, longText, notice, section, words } from './dom.js';
import { choiceFact } from './explanation.js';
import { code, fullMoment, plural, withCalls } from './format.js';
import { uncheckedQuotation } from './merge_notice.js';
import { questionSection } from './question.js';
import { rosterOfLine } from './trusted.js';
import { verifyPanel } from './verify_panel.js';

const CHECKS = {
  encoding: 'the receipt is complete and correctly encoded',
  roster: 'the roster is valid, and belongs to a trusted council if you have named one',
  decisions: 'more nodes than can be faulty signed the same verdict',
  query: 'the verdict is for the question, if it is attached',
  winner: 'the verdict names the answer, if it is attached',
  delivery: 'the verdict names what the council delivers, if it is attached',
  reply: 'the node delivered no other text, call or winner',
};

/** Returns {roundId, view}, or null if the file has no receipt. */
export function receiptView(bytes) {
  const file = readReceiptFile(bytes);
  if (file === null) return null;
  const { clusterId, roundId } = decodeReceipt(file.bytes);
  const line = h('textarea', { rows: '2', spellcheck: 'false', class: 'id' });
  const result = h('div', { class: 'proof' });
  const verify = async ({ trustedClusterId }) => verifyReceiptFile(
    { ...file, roster: file.roster ?? await rosterOfLine(line.value.trim()) }, trustedClusterId);
  const panel = verifyPanel({ clusterId: toHex(clusterId), checks: CHECKS, verify }, {
    start: () => fill(result),
    passed: (signed) => fill(result, signedSections(signed)),
    failed: () => {},
  });
  const view = section('Verify the receipt',
    file.roster ? null : field('Roster', line,
      ['This receipt has no roster. Paste the output of ', code('decentctl roster line'), '.']),
    panel);
  return { roundId: toHex(roundId), view: [view, result] };
}

function signedSections(signed) {
  const { query, winner, candidate, outcome, answerCount, sheetCount, signers, delivery } = signed;
  const decided = outcome === 'decided';
  const uncertain = signed.mayBeHeld || (!delivery && winner?.toolCalls.length > 0);
  const facts = [
    ['Outcome', outcome.replaceAll('_', ' ')],
    candidate !== null && ['Winner', `answer ${candidate + 1} of the client`],
    delivery?.withheld && ['Calls', `withheld: ${delivery.withheld.replaceAll('_', ' ')}`],
    ['Answers', answerCount],
    ['Score sheets', decided && sheetCount === 0 ? 'none: decided without judges' : sheetCount],
    query?.members.length > 0 && choiceFact(query.members, signed.tolerated),
    query?.committee > 0 && ['Committee', plural(query.committee, 'member')],
    query && ['Expiry of the question', fullMoment(query.expiryUnixMs)],
    ['Signed by', words(signers.join(', '))],
    ['Unchecked', `veto, score, passed, judges, tie, contested, ${delivery ? '' : 'usage, finish_reason, '}` +
      'decent and the order of the losers: only the full proof covers them'],
  ].filter(Boolean);
  const shown = (answer, label) => longText(withCalls(answer.text, answer.toolCalls), label);
  if (query && isCheckQuery(query)) {
    return [questionSection(query), section('Check', longText(query.parent.winner, 'The checked text'),
      h('p', {}, 'This round has checked the text above. Only its full proof shows the outcome.'))];
  }
  return [
    query ? questionSection(query) : section('Question', h('p', {}, 'Not attached.')),
    query?.candidates.length > 0 && section('Answers of the client',
      h('ol', {}, query.candidates.map((one, i) => h('li', {}, shown(one, `Answer ${i + 1}`))))),
    section('Result', query?.parent && uncheckedQuotation(query.parent.round),
      winner ? shown(winner, 'Winner') : decided && h('p', {}, 'The winner is not attached.'),
      uncertain && notice('warn', h('p', { 'data-assurance': 'unknown' },
        'These calls ranked first. Only the full proof shows whether they may be delivered.')),
      h('dl', { class: 'facts' },
        facts.map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]))),
  ];
}
