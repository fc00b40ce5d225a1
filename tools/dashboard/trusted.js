// The ids of the trusted councils, stored in this browser. There can be several, because each
// change of a roster creates a new cluster id, and old rounds keep the previous one.

import { asciiBytes, toHex } from './proof/bytes.js';
import { sha256 } from './proof/digest.js';

const NAME = 'decentd.trusted-clusters';
let unstored = null;  // the ids if storage failed, until the page is closed

export function trustedClusters() {
  if (unstored !== null) return unstored;
  try {
    const kept = JSON.parse(localStorage.getItem(NAME) ?? '[]');
    return Array.isArray(kept) ? kept.filter(isClusterId) : [];
  } catch {
    return [];
  }
}

const isClusterId = (text) => /^[0-9a-f]{64}$/.test(text);

const ROSTER_LINE = /^(decentd-roster\/1\/([\w-]+)\/[^/]*\/)([0-9a-f]{8})$/;

/** The canonical bytes in a line from `decentctl roster line` (SPEC, section 1), or null. */
export async function rosterOfLine(text) {
  const [, signed, roster, sum] = text.match(ROSTER_LINE) ?? [];
  if (!signed || !toHex(await sha256(asciiBytes(signed))).startsWith(sum)) return null;
  return asciiBytes(atob(roster.replaceAll('-', '+').replaceAll('_', '/')));
}

/** Converts such a line to its cluster id. Returns other texts unchanged. */
export async function clusterIdOf(text) {
  const roster = await rosterOfLine(text);
  return roster ? toHex(await sha256(roster)) : text;
}

/** Stores the ids. Returns the invalid texts as `bad`. `kept`: the browser has stored the ids. */
export function trust(texts) {
  const all = texts.map((text) => text.trim().toLowerCase()).filter((text) => text !== '');
  const good = [...new Set(all.filter(isClusterId))];
  try {
    localStorage.setItem(NAME, JSON.stringify(good));
    unstored = null;
  } catch {
    unstored = good;
  }
  return { bad: all.filter((text) => !isClusterId(text)), kept: unstored === null };
}
