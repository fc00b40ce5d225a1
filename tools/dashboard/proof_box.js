// Loads, decodes and shows the proof of a round.

import { accountView } from './account_view.js';
import { getBundle, getExplanation } from './api.js';
import { errorNotice, fill, h, notice } from './dom.js';
import { bytes as size, code } from './format.js';
import { isExplanationOf } from './report.js';
import { loadParts } from './retries.js';

export async function loadProof(box, id, round, signal) {
  fill(box, h('p', { class: 'hint', role: 'status' },
    `Loading the proof (${size(round.bundle_bytes)})…`));
  try {
    const [own, { readBundle }, { bundleView }, { markdown }] = await Promise.all([
      getBundle(id, signal), loadParts(() => import('./proof/verify.js'), signal),
      loadParts(() => import('./bundle_view.js'), signal),
      loadParts(() => import('./markdown/view.js'), signal),
    ]);
    const alone = await readBundle(own);
    const bytes = await withFirstPass(own, alone, signal);
    const signed = bytes === own ? alone : await readBundle(bytes);
    if (signed.roundId !== id) {
      fill(box, distrust('The node sent the proof of another round, ', code(signed.roundId)));
      return;
    }
    const explanation = await getExplanation(id, signal), report = { ...signed, explanation };
    fill(box, isExplanationOf(signed, explanation)
      ? bundleView(bytes, report, { markdown, actions: continueButton(report, signal) })
      : [distrust('The node\'s report does not match the proof'), bundleView(bytes, signed, { markdown })]);
  } catch (error) {
    if (signal.aborted) throw error;
    if (error.check === 'browser' && round.decent) {
      fill(box, accountView(round.decent, error.detail));
      return;
    }
    if (error.check === undefined) console.error(error);
    const again = error.again ?? (() => loadProof(box, id, round, signal));
    fill(box, errorNotice(withAdvice(error), again));
  }
}

function continueButton(report, signal) {
  const problem = h('div', {});
  const onclick = async ({ currentTarget: button }) => {
    button.disabled = true;
    try {
      const { copyToChat } = await loadParts(() => import('./chat/from_round.js'), signal);
      location.hash = `#/chat/${await copyToChat(report)}`;
    } catch (error) {
      button.disabled = false;
      fill(problem, errorNotice(error, error.again ?? null));
    }
  };
  return [h('p', {}, h('button', { type: 'button', onclick }, 'Continue in the chat')), problem];
}

// If the node has deleted the first round, the page warns that the quotation is not checked.
async function withFirstPass(bytes, { merge }, signal) {
  const first = merge?.status === 'replaced' &&
    await getBundle(merge.firstRound, signal).catch(() => null);
  return first ? new Uint8Array(await new Blob([first, bytes]).arrayBuffer()) : bytes;
}

function distrust(problem, detail = null) {
  return notice('error',
    h('p', {}, h('strong', {}, problem), detail, '.'),
    h('p', {}, 'Do not trust it. Open this round on another node.'));
}

function withAdvice(error) {
  return error.check === undefined ? error : {
    message: `the proof from the node is invalid: ${error.check}: ${error.detail}`,
    advice: 'Do not trust this decision until you have verified the proof of another node.',
  };
}
