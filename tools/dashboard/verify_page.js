// Verifies a bundle or a receipt from a file, without requests to the node.

import { announce, errorNotice, fill, h, notice, visible } from './dom.js';
import { bytes as size, code } from './format.js';
import { isExplanationOf } from './report.js';
import { loadParts } from './retries.js';

const MAX_BYTES = 176 * 2 ** 20;  // for 128 nodes: SPEC, section 9

// `decentctl verify PROOF --page` has written the report. Anyone who has had the file can have changed it.
const unsignedReport = () => notice('', h('p', { 'data-embedded': true }, h('strong', {}, 'Unsigned report. '),
  'decentctl has written the confidence, the scoreboard and the findings into this file, and anyone can change them. ',
  'To compute them again, download the proof, and run ', code('decentctl verify'), '.'));

/** `embedded`: {proof in Base64, report}, if decentctl has written them into the page. */
export async function render(main, { signal, embedded = null }) {
  const input = h('input', { type: 'file', id: 'bundle-file' });
  const view = h('div', { class: 'proof' });
  const drop = h('div', { class: 'drop' }, h('label', { for: 'bundle-file'
  }, h('strong', {}, 'Proof or receipt'), ': choose a file, or drop it here'), input);
  fill(main, h('h1', {}, 'Verify a proof'),
    h('p', {},
      'A proof covers one round. Download it from the page of the round, or create it ',
      'with ', code('decentctl ask --save'), ' or ', code('decentctl rounds export'),
      '. A receipt is a shorter proof: save the reply to a request with ',
      code('"receipt": true'), '. The file stays in this browser.'),
    drop, view);

  let latest = 0;
  const open = async (file, explanation = null) => {
    if (!file) return;
    const turn = ++latest;
    const isPast = () => signal.aborted || turn !== latest;  // the user has chosen another file
    fill(view, h('p', { class: 'hint', role: 'status' }, 'Reading ', visible(file.name), '…'));
    try {
      if (file.size > MAX_BYTES)
        throw Object.assign(new Error('too large'), {
          check: 'encoding', detail: `${size(file.size)}; the maximum is ${size(MAX_BYTES)}`,
        });
      const [{ readBundle }, { bundleView }, { receiptView }] =
        await Promise.all([loadParts(() => import('./proof/verify.js'), signal),
          loadParts(() => import('./bundle_view.js'), signal),
          loadParts(() => import('./receipt_view.js'), signal)]);
      const bytes = new Uint8Array(await file.arrayBuffer());
      const receipt = receiptView(bytes);
      const report = receipt ?? await readBundle(bytes);
      if (isPast()) return;
      const isExplained = !receipt && isExplanationOf(report, explanation);
      fill(view,
        h('p', { class: 'hint' }, 'File ', h('bdi', {}, visible(file.name)), ', round ',
          code(report.roundId)),
        isExplained && unsignedReport(),
        receipt?.view ?? bundleView(bytes, isExplained ? { ...report, explanation } : report));
      announce('The proof is loaded. Use the button “Verify in this browser” to verify it.');
    } catch (error) {
      if (isPast()) return;
      if (error.check === undefined) console.error(error);
      if (error.again) return fill(view, errorNotice(error, error.again));
      fill(view, unreadable(error));
      announce('The file is not a valid proof.');
    }
  };

  input.addEventListener('change', () => open(input.files[0]));
  const over = (event) => {
    if (![...event.dataTransfer.types].includes('Files')) return;
    event.preventDefault();
    drop.classList.add('over');
  };
  // On the whole page, because the browser would open a file that is dropped outside the box.
  addEventListener('dragover', over, { signal });
  addEventListener('dragleave', () => drop.classList.remove('over'), { signal });
  addEventListener('drop', (event) => {
    event.preventDefault();
    drop.classList.remove('over');
    open(event.dataTransfer.files[0]);
  }, { signal });
  if (!embedded) return;
  const proof = Uint8Array.from(atob(embedded.proof), (letter) => letter.charCodeAt(0));
  await open(new File([proof], 'within this page'), embedded.report);
}

function unreadable(error) {
  if (error.check === 'browser') {
    return notice('error',
      h('p', {}, h('strong', {}, 'The proof could not be decoded: '), visible(error.detail)));
  }
  return notice('error',
    h('p', {}, h('strong', {}, 'Invalid file: '),
      visible(error.check ? `${error.check}: ${error.detail}` : error.message)),
    h('p', {}, 'Check that the file is complete, or get it again.'));
}
