// The marks at the beginning of a query's nonce (node/core/nonce_marks.h). A nonce is bytes, or hexadecimal in a report.

import { asciiBytes, toHex } from './bytes.js';

export const SAME_MEMBERS = 'chk-same';

const begins = (nonce, mark) => (typeof nonce === 'string' ? nonce : toHex(nonce)).startsWith(toHex(asciiBytes(mark)));

export const isTableRow = (nonce) => begins(nonce, 'rows');

/** SAME_MEMBERS, the mark of a check with other members than its conversation, or ''. */
export const markOfCheck = (nonce) => [SAME_MEMBERS, 'chk-else'].find((mark) => begins(nonce, mark)) ?? '';
