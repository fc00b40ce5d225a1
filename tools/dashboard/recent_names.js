// The models of the members, for displays of rounds that have no report yet.

import { getOnce, listRounds } from './api.js';
import { namesInReports } from './names.js';

/** Resolves to who(name) of names.js. If the request fails, members have only their names. */
export async function recentNames(signal) {
  const page = await listRounds({ limit: 10, ask: getOnce, signal }).catch(() => ({ data: [] }));
  return namesInReports(page.data.map(({ decent }) => decent));
}
