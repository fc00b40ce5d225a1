// Decodes the canonical bytes of a roster (SPEC.md, section 1), and computes the panels of a
// round.
import { ByteReader, ByteWriter, compare, equal } from './bytes.js';
import { sha256 } from './digest.js';
import { ProofError } from './errors.js';
import {
  KEY_BYTES, MAX_CRITERIA, MAX_LABEL_BYTES, MAX_LIFETIME_MS, MAX_NODES, MAX_NODE_NAME_BYTES,
  MAX_SCORE, faulty, quorum,
} from './limits.js';

export const RULES = [
  '', 'geometric_median', 'centred_geometric_median', 'duels', 'coordinate_median', 'trimmed_mean',
  'median_of_totals', 'krum', 'unsafe_mean', 'guarded_duels', 'members_first',
];
export const PHASE_ANSWER = 0;
export const PHASE_SHEET = 1;

const MAGIC = 'decentd/roster';
const VERSION = 1;
const VERSION_WITH_PATIENCE = 2;  // only if the values differ from the defaults
const VERSION_3 = 3, VERSION_4 = 4, VERSION_5 = 5, VERSION_6 = 6, VERSION_7 = 7, VERSION_8 = 8;
const DEFAULT_MIN_CALL_SCORE = 10;  // points
const DEFAULT_PATIENCE = [30_000, 3];  // minimum in milliseconds, factor
const DEFAULT_FAULTY = 0xFFFF;
const MAJORITY = 1;  // the only option

const isPrintable = (text) => /^[ -~]*$/.test(text);
// Without characters that control a terminal or the direction of text.
const isLabel = (text) => new TextEncoder().encode(text).length <= MAX_LABEL_BYTES &&
    !/[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/u.test(text);

function readDeadlines(in_) {
  return { soft: in_.u32(), hard: in_.u32(), minSoft: in_.u32(), minHard: in_.u32() };
}

function areDeadlines(d) {
  return d.minSoft > 0 && d.minHard > 0 && d.soft >= d.minSoft && d.hard >= d.minHard &&
      d.hard > d.soft;
}

function readNode(in_, index) {
  const name = in_.text();
  const key = in_.raw(KEY_BYTES);
  const roles = in_.u8();
  return {
    index, name, key, worker: (roles & 1) !== 0, evaluator: (roles & 2) !== 0, roles,
    owner: in_.text(), modelFamily: in_.text(),
  };
}

function isNode(node, version3) {
  return new RegExp(`^[a-z0-9_.-]{1,${MAX_NODE_NAME_BYTES}}$`).test(node.name) &&
      (version3 || node.roles >= 1) && node.roles <= 3 &&  // a witness has no role
      [node.owner, node.modelFamily].every(
          (label) => isLabel(label) && (version3 || isPrintable(label)));
}

const areDistinct = (items) => new Set(items).size === items.length;

function areCriteria(criteria) {
  return criteria.length >= 1 && criteria.length <= MAX_CRITERIA && areDistinct(criteria) &&
      criteria.every((c) => c.length >= 1 && c.length <= MAX_LABEL_BYTES && isPrintable(c));
}

// f_W and f_E are absent, or at most the default.
function isFaulty(stated, n, panel, majority) {
  return panel >= 1 &&
      (stated === DEFAULT_FAULTY || (2 * stated < panel && (majority || stated <= faulty(n))));
}

// Returns the roster or throws a ProofError "roster". Valid values without unknown bits and further
// bytes have only one encoding, because numbers have a fixed width and texts a length.
export async function decodeRoster(bytes) {
  const refuse = () => {
    throw new ProofError('roster', 'not the canonical bytes of a roster');
  };
  const in_ = new ByteReader(bytes, refuse);
  if (!equal(in_.raw(MAGIC.length), new ByteWriter().ascii(MAGIC).bytes())) refuse();
  const version = in_.u16();
  if (version < VERSION || version > VERSION_8) refuse();
  const version3 = version >= VERSION_3, version4 = version >= VERSION_4;  // or a later one
  const version5 = version >= VERSION_5, version6 = version >= VERSION_6;
  const version7 = version >= VERSION_7, version8 = version >= VERSION_8;
  const epoch = in_.u32();
  const rule = in_.u8();
  const criteria = [];
  for (let left = in_.u16(); left > 0; --left) criteria.push(in_.text());
  const deadlines = { answer: readDeadlines(in_), sheet: readDeadlines(in_) };
  const absentAfterMs = in_.u32();
  const hintBaseMs = in_.u32();
  const longestLifetimeMs = in_.u64();
  const roundsPerSponsor = in_.u32();
  const faultyWorkers = in_.u16();
  const faultyEvaluators = in_.u16();
  const drops = in_.u8();
  const patience = version === VERSION ? DEFAULT_PATIENCE : [in_.u32(), in_.u32()];
  const [minCallScore, options] = version3 ? [in_.u8(), in_.u32()] : [DEFAULT_MIN_CALL_SCORE, 0];
  const majority = options === MAJORITY;
  const n = in_.u16();
  if (n < 1 || n > MAX_NODES) refuse();
  const nodes = [];
  for (let i = 0; i < n; ++i) nodes.push(readNode(in_, i));
  if (in_.left !== 0) refuse();

  const workers = nodes.filter((node) => node.worker).length;
  const evaluators = nodes.filter((node) => node.evaluator).length;
  // Version 2 is only valid with other values than the defaults.
  const isValid = !(version === VERSION_WITH_PATIENCE && equal(patience, DEFAULT_PATIENCE)) &&
      patience[0] > 0 && minCallScore >= 1 && minCallScore <= MAX_SCORE / 1000 &&
      options <= MAJORITY &&
      (version3 || RULES[rule] !== 'guarded_duels') &&
      (version4 || RULES[rule] !== 'members_first') &&
      rule >= 1 && rule < RULES.length && areCriteria(criteria) &&
      areDeadlines(deadlines.answer) && areDeadlines(deadlines.sheet) && absentAfterMs > 0 &&
      hintBaseMs > 0 && longestLifetimeMs > 0n && longestLifetimeMs <= MAX_LIFETIME_MS &&
      roundsPerSponsor > 0 && drops <= 3 && nodes.every((node) => isNode(node, version3)) &&
      areDistinct(nodes.map((node) => node.name)) &&
      areDistinct(nodes.map((node) => String(node.key))) &&
      isFaulty(faultyWorkers, n, workers, majority) &&
      isFaulty(faultyEvaluators, n, evaluators, majority);
  if (!isValid) refuse();
  const roster = {
    epoch, rule, criteria, deadlines, absentAfterMs, hintBaseMs, version3, version4, version5, version6,
    version7, version8, minCallScore, majority,
    longestLifetimeMs: Number(longestLifetimeMs),  // exact, because it is at most a year
    roundsPerSponsor, faultyWorkers, faultyEvaluators,
    dropSameOwner: (drops & 1) !== 0, dropSameFamily: (drops & 2) !== 0,
    nodes, n, f: faulty(n), quorum: quorum(n), clusterId: await sha256(bytes),
  };
  // The number of faulty models that the selection withstands. A committee does not lower it.
  const ofPanels = [PHASE_ANSWER, PHASE_SHEET].map((phase) => fullPanel(roster, phase).faulty);
  roster.faultyMembers = Math.max(roster.f, ...ofPanels);
  // The same for the role of each phase.
  roster.faultyInRole = ofPanels.map((own) => (version8 && majority ? own : roster.faultyMembers));
  return roster;
}

// Whether the judges' claims and overall scores count. Older rosters have them only under members_first.
export const readsClaims = (roster) => roster.version8 || RULES[roster.rule] === 'members_first';

// Whether the node has the role of this phase.
export function hasRole(roster, phase, node) {
  return phase === PHASE_ANSWER ? roster.nodes[node].worker : roster.nodes[node].evaluator;
}

// The name of an answer's author. Answers that the query contains have indices above all nodes.
export const authorName = (roster, author) =>
  (author < MAX_NODES ? roster.nodes[author].name : `answer ${author - MAX_NODES + 1}`);

// The panel of a phase with all nodes of its role: members, maximum number of faulty members,
// minimum number of usable payloads, and gate (SPEC, section 1, Numbers).
function fullPanel(roster, phase) {
  const members = roster.nodes.filter((node) => hasRole(roster, phase, node.index))
      .map((node) => node.index);
  const stated = phase === PHASE_ANSWER ? roster.faultyWorkers : roster.faultyEvaluators;
  return makePanel(roster, phase, members, stated !== DEFAULT_FAULTY ? stated :
      Math.min(roster.majority ? roster.n : roster.f, mostFaulty(roster, phase, members.length)));
}

// One honest answer is enough. A third of the sheets is enough, so that a round tolerates as many
// missing evaluators as faulty ones.
function mostFaulty({ majority }, phase, size) {
  return Math.floor(Math.max(size - 1, 0) / (majority || phase === PHASE_ANSWER ? 2 : 3));
}

function makePanel({ majority }, phase, members, panelFaulty) {
  const minimum = phase === PHASE_ANSWER ? panelFaulty + 1 :
      Math.max(majority ? 0 : 2 * panelFaulty + 1, Math.floor(members.length / 2) + 1);
  return {
    members, size: members.length, faulty: panelFaulty, minimum,
    gate: Math.max(members.length - panelFaulty, minimum),
  };
}

// A part of a panel tolerates fewer faulty members.
function narrowed(roster, phase, panel, members) {
  if (members.length === panel.size) return panel;
  return makePanel(
      roster, phase, members, Math.min(panel.faulty, mostFaulty(roster, phase, members.length)));
}

// The index of the only member whose models the query can reach, or null.
export function onlyMember({ nodes }, { members = [] }) {
  const asked = nodes.filter(({ name, worker, evaluator }) =>
    (worker || evaluator) && (members.length === 0 || members.includes(name)));
  return asked.length === 1 ? asked[0].index : null;
}

// The panels of one round: [phase A, phase S]. They have only the members that the query names, if
// it names any. For a committee of k, each panel has at most k of them: those with the smallest lots.
// The lots depend only on the round's id, so all nodes and verifiers choose the same members.
export async function panelsOf(roster, roundId, { members, committee, candidates }) {
  const isChosen = (node) => members.length === 0 || members.includes(roster.nodes[node].name);
  const lots = committee > 0 && await Promise.all(roster.nodes.map((node) => sha256(
      new ByteWriter().ascii('decentd/committee').raw(roundId).u16(node.index).bytes())));
  const drawn = (nodes) => nodes.sort((a, b) => compare(lots[a], lots[b]) || a - b)
      .slice(0, committee).sort((a, b) => a - b);
  return [PHASE_ANSWER, PHASE_SHEET].map((phase) => {
    if (phase === PHASE_ANSWER && candidates.length > 0) return makePanel(roster, phase, [], 0);
    const full = fullPanel(roster, phase);
    const chosen = full.members.filter(isChosen);
    return narrowed(roster, phase, full, lots ? drawn(chosen) : chosen);
  });
}
