// Decides whether a proof is from the user's council, also after its roster has changed.
//
// A new roster has a new cluster id. Anyone can write a roster that lists the trusted keys, so only
// signatures count: they cover the cluster id, and a node signs only for a roster that its operator
// has accepted. Another roster needs those of a quorum of a trusted one, as a forged proof does.

import { trust, trustedClusters } from './trusted.js';

const NAME = 'decentd.trusted-rosters';
const CHANGED = 'decentd-trust';
let unstored = null;  // the rosters if storage failed

// {clusterId: {epoch, quorum, keys}}. A trusted id is missing until this browser sees one of its proofs.
function knownRosters() {
  try {
    return unstored ?? JSON.parse(localStorage.getItem(NAME)) ?? {};
  } catch {
    return {};
  }
}

const trustedRosters = () => trustedClusters().map((id) => knownRosters()[id]).filter(Boolean);

/** Calls `listener` if relationTo() can have another result. */
export function onTrustChange(listener, signal) {
  for (const type of [CHANGED, 'storage']) addEventListener(type, listener, { signal });
}

/** REQUIRES, here and below: `report` is of a proof whose signatures were checked. */
export function trustCouncil({ clusterId, roster: { epoch, quorum, nodes } }) {
  const rosters = { ...knownRosters(), [clusterId]: { epoch, quorum, keys: nodes.map(({ key }) => key) } };
  try {
    localStorage.setItem(NAME, JSON.stringify(rosters));
  } catch {
    unstored = rosters;
  }
  trust([...trustedClusters(), clusterId]);
  dispatchEvent(new Event(CHANGED));
}

// The trusted rosters of which a quorum has signed a part of this proof. A local proof has one signer.
function vouchers({ roster, query, answers, sheets, decisions }) {
  if (query.local) return [];
  const signers = new Set([...answers, ...sheets, ...decisions].map(({ author }) => roster.nodes[author]?.key));
  return trustedRosters().filter(({ keys, quorum }) => keys.filter((key) => signers.has(key)).length >= quorum);
}

/**
 * Remembers the keys of a trusted roster, and trusts its successor. An earlier roster is not added,
 * because it can contain a key that was removed for a reason.
 */
export function learnFrom(report) {
  if (report.query.local) return;
  const isNew = trustedClusters().includes(report.clusterId) ? !knownRosters()[report.clusterId]
    : vouchers(report).some(({ epoch }) => epoch < report.roster.epoch);
  if (isNew) trustCouncil(report);
}

/** own, part (too few of the trusted nodes, and no others), foreign, or unknown if no council is trusted. */
export function relationTo(report) {
  const trusted = trustedClusters();
  if (trusted.length === 0) return 'unknown';
  if (report.query.local) return 'part';
  if (trusted.includes(report.clusterId) || vouchers(report).length > 0) return 'own';
  const isPart = trustedRosters().some(({ keys }) => report.roster.nodes.every(({ key }) => keys.includes(key)));
  return isPart ? 'part' : 'foreign';
}
