// Verifies a proof in this browser, and lets the user choose the trusted councils.

import { verifyBundle } from './proof/verify.js';
import { announce, field, fill, h, notice, visible } from './dom.js';
import { code, count } from './format.js';
import { uncheckedQuotation } from './merge_notice.js';
import { clusterIdOf, trust, trustedClusters } from './trusted.js';

// In the order of the verifier (SPEC, section 9): if one fails, all checks before it have passed.
const CHECKS = {
  encoding: 'the proof is complete and correctly encoded',
  roster: 'the roster is valid, and belongs to a trusted council if you have named one',
  query_signature: 'the client signed the question',
  proposals: 'the members signed their answers and score sheets',
  certificates: 'enough nodes confirmed each answer and score sheet',
  decisions: 'enough nodes signed the same verdict',
  answer_set: 'the verdict is for these answers',
  sheet_set: 'the verdict is for these score sheets',
  sheets: 'each score sheet has scores for exactly these answers',
  verdict: 'outcome, counts and rule are correct',
  aggregate: 'computing the scores again gives the same winner',
  parent: 'the second pass quotes the first round exactly',
};

export const ONE_SIGNER = 'The proof is valid, but it is no decision of the council: only one node has signed and stored this round.';

/** `report`: from readBundle(). */
export const bundleProof = (bytes, { clusterId }) =>
  ({ clusterId, checks: CHECKS, verify: (options) => verifyBundle(bytes, { ...options, acceptsLocal: true }) });

/**
 * `proof`: a bundle or a receipt, in the form above. Each verification calls on.start(), then
 * on.passed(report) or on.failed().
 */
export function verifyPanel(proof, on) {
  const result = h('div', { class: 'verify-result', 'aria-live': 'polite' });
  const progress = h('progress', { 'aria-label': 'Verifying the proof', hidden: true });
  const button = h('button', { type: 'button', class: 'primary' }, 'Verify in this browser');
  const stage = h('p', { class: 'hint' });
  button.addEventListener('click', async () => {
    button.disabled = true;
    progress.hidden = false;
    progress.removeAttribute('value');
    fill(result);
    on.start();
    try {
      const done = await proof.verify({
        trustedClusterId: clusterToTrust(proof),
        onProgress: (counts) => showProgress(progress, stage, counts),
      });
      fill(result, passed(done, proof.checks));
      announce(done.query?.local ? ONE_SIGNER
        : done.authenticated ? 'The proof is valid for a council that you trust.'
        : 'The proof is valid, but not authenticated.');
      on.passed(done);
    } catch (error) {
      fill(result, failed(error, proof.checks));
      announce('The proof is invalid, or could not be verified.');
      on.failed();
    }
    progress.hidden = true;
    stage.textContent = '';
    button.disabled = false;
  });
  return h('div', { class: 'verify' },
    h('p', {},
      'This browser checks the signatures. For a full proof, it computes the scores and the winner ',
      'again. The code of this page comes from the node. If you do not trust the node, use ',
      code('decentctl verify'), '.'),
    trustForm(proof), h('p', {}, button), progress, stage, result);
}

function clusterToTrust(report) {
  const trusted = trustedClusters();
  return trusted.includes(report.clusterId) ? report.clusterId : trusted[0] ?? null;
}

function showProgress(progress, stage, { done, total }) {
  progress.max = total;
  progress.value = done;
  stage.textContent = `${count(done)} of ${count(total)} signatures`;
}

function checkLine(checks, sign, kind, name, detail) {
  return h('li', { class: kind }, h('span', { class: 'sign', 'aria-hidden': 'true' }, sign),
    h('div', {}, h('strong', {}, name.replaceAll('_', ' ')),
      h('span', { class: 'visually-hidden' }, kind === 'ok' ? ' passed' : ' failed'),
      checks[name] ? `: ${checks[name]}` : null,
      detail ? h('div', { class: 'hint id' }, visible(detail)) : null));
}

function passed(report, checks) {
  return [
    report.query?.local ? notice('warn', h('p', { 'data-local': '' }, ONE_SIGNER))
      : report.authenticated
      ? notice('ok',
          h('p', {}, h('strong', {}, '✓ Verified'),
            ': enough nodes of a council that you trust made this decision.'))
      : notice('warn',
          h('p', {}, h('strong', {}, '✓ Valid, but not authenticated.'),
            ' Enough nodes of the roster in this proof made this decision, but anyone can create a ',
            'roster. Enter the id of a council that you trust above, and verify again.')),
    report.merge?.quotationChecked === false &&
      uncheckedQuotation(report.merge.firstRound, report.merge.laterPrompt),
    h('ol', { class: 'checks', 'aria-label': 'Checks' },
      report.checks.map(({ name, detail }) => checkLine(checks, '✓', 'ok', name, detail))),
  ];
}

function failed(error, checks) {
  if (error.check === 'browser') {
    return notice(
      'error', h('p', {}, h('strong', {}, 'Not verified: '), visible(error.detail)));
  }
  if (error.check === undefined) {
    console.error(error);
    return notice('error',
      h('p', {}, h('strong', {}, 'The verification stopped: '), visible(error.message)),
      h('p', {}, 'Reload the page and try again, or verify the downloaded proof with ',
        code('decentctl verify'), '.'));
  }
  const names = Object.keys(checks);
  const before = names.slice(0, Math.max(0, names.indexOf(error.check)));
  return [
    notice('error',
      h('p', {}, h('strong', {}, `✕ Invalid proof: ${error.check.replaceAll('_', ' ')}. `),
        visible(error.detail ?? '')),
      h('p', {},
        error.check === 'roster'
          ? 'The proof may belong to another council, or to an earlier roster of yours. If a person ' +
            'that you trust confirms its id, add the id to the trusted councils above, and verify ' +
            'again. Until then, do not trust this decision.'
          : 'Do not trust this decision. Get the proof from another node. If it is invalid too, ' +
            'contact the operators.')),
    h('ol', { class: 'checks', 'aria-label': 'Checks' },
      before.map((name) => checkLine(checks, '✓', 'ok', name)),
      checkLine(checks, '✕', 'bad', error.check)),
  ];
}

function trustForm(report) {
  const input =
    h('textarea', { rows: '2', spellcheck: 'false', autocomplete: 'off', class: 'id' },
      trustedClusters().join('\n'));
  const status = h('p', { class: 'hint', role: 'status' });
  const state = h('p', {});
  const show = () => {
    const trusted = trustedClusters();
    fill(state,
      trusted.includes(report.clusterId)
        ? h('span', { class: 'badge status-decided' }, '✓ a council that you trust')
        : h('span', { class: 'badge' },
            trusted.length === 0 ? 'no trusted council' : '▲ not a council that you trust'));
  };
  const save = async () => {
    const { bad, kept } = trust(await Promise.all(input.value.split(/\s+/).map(clusterIdOf)));
    status.textContent = bad.length > 0
      ? `"${bad[0].slice(0, 70)}" is neither a council id (64 hex digits) nor a roster line.`
      : kept
      ? 'Saved in this browser.'
      : 'This browser cannot save the ids. They are valid until you close or reload the page.';
    show();
  };
  input.addEventListener('change', save);
  show();
  return h('details', { class: 'trust', open: !trustedClusters().includes(report.clusterId) },
    h('summary', {}, 'Trusted councils'),
    h('p', {}, 'Council of this proof: ', code(report.clusterId)), state,
    h('p', { class: 'hint' },
      'Anyone can create a council. Get the id of your council from a person that you trust, who ',
      'can print it with ', code('decentctl roster show'), ' or ', code('decentctl roster line'),
      '.'),
    field('Councils that you trust, one per line', input),
    h('div', { class: 'row' }, h('button', { type: 'button', onclick: save }, 'Save'),
      h('button', {
        type: 'button',
        class: 'quiet',
        onclick: () => {
          const all = new Set(input.value.split(/\s+/).filter(Boolean)).add(report.clusterId);
          input.value = [...all].join('\n');
          save();
        }
      },
        'Trust the council of this proof')),
    status);
}
