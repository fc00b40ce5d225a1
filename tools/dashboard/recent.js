// The words about the council's last rounds, as in `decentctl status`. The node decides whom it names.

import { h } from './dom.js';

export const outvotedInWords = ({ outvoted, compared }) => `in ${outvoted} of its last ${compared} compared rounds`;

/** Null if the node does not name the round to this API key. */
export const latestOutvoted = ({ latest_round: round }) =>
  (round ? h('a', { href: `#/rounds/${round}` }, 'Read the latest') : null);
