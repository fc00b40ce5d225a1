// Deletes a conversation from the nodes, and then from this browser. Only the stored conversation has
// the ids of its rounds, so it goes last. After a failure or a reload, the user can repeat the deletion.

import { cancelRound, deleteRound } from '../api.js';
import { withRetries } from '../retries.js';
import { ask, cancel, waitForRound } from './asking.js';
import { keepDraft } from './composer.js';
import { change, read } from './store.js';

const MAX_WAIT_FOR_ROUND_MS = 10_000;

const isRunning = ({ state }) => state === 'running';

// A reload can have interrupted the request before it returned the round's id. Its repetition returns the same id.
async function stop(id, { key, sender }) {
  if (sender) ask(id, key);
  if (sender && !await waitForRound(id, key, MAX_WAIT_FOR_ROUND_MS)) throw new Error('the node has not yet confirmed the last question');
  await cancel(id, key);
}

async function deleteOrCancel(round) {
  try {
    await deleteRound(round);
  } catch (error) {
    if (error.code === 'round_open') await cancelRound(round).catch(() => {});
    // A proxy's 404 has no code, and leaves the round on the node.
    if (error.code !== 'round_not_found') throw error;
  }
}

const passesSoon = ({ code, status }) => code === 'round_open' || status === 429;

/** Resolves to false if `isReady` has kept the conversation. */
export async function deleteFromBrowser(id, isReady = () => true) {
  if (await change(id, (conversation) => (!conversation || isReady(conversation) ? null : undefined)) !== null) return false;
  keepDraft(id, null);
  return true;
}

/** Throws an Error if a round stays. The conversation then stays too. */
export async function deleteEverywhere(id) {
  const deleted = new Set();
  const isReady = ({ turns, rounds }) => !turns.some(isRunning) && rounds.every((round) => deleted.has(round));
  // Another tab can ask a further question meanwhile.
  while (!await deleteFromBrowser(id, isReady)) {
    for (const turn of (await read(id))?.turns.filter(isRunning) ?? []) await stop(id, turn);
    for (const round of (await read(id))?.rounds ?? []) {
      if (!deleted.has(round)) await withRetries(() => deleteOrCancel(round), passesSoon);
      deleted.add(round);
    }
  }
}
