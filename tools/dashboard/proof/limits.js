// The limits of node/core/limits.h that apply to bundles. That file has the reasons.

export const MAX_NODES = 128;
export const MAX_CRITERIA = 32;
export const MAX_SCORE = 20000;
export const MAX_NODE_NAME_BYTES = 64;
export const MAX_LABEL_BYTES = 128;
export const MAX_LIFETIME_MS = 365n * 24n * 60n * 60n * 1000n;
export const MAX_MODEL_NAME_BYTES = 256;
export const MAX_ABSTAIN_DETAIL_BYTES = 512;
export const MAX_REASON_BYTES = 400;
export const MAX_CLAIM_BYTES = 128;
export const maxQueryMessages = ({ version3 }) => (version3 ? 16384 : 1024);
export const MAX_FIELDS = 256 * 1024;
export const MAX_STOP_STRINGS = 16;
export const MAX_TOOLS = 512;
export const MAX_TOOL_CALLS = 128;
export const MAX_TOOL_CALL_ID_BYTES = 256;
export const MAX_PROSE_ARGUMENTS = 32;
export const MAX_ARGUMENTS_DEPTH = 64;
export const MAX_CANDIDATES = 32;
export const MAX_DEADLINE_MS = 24 * 60 * 60 * 1000;
export const MAX_BINARY_ROUND = 32;
export const NONCE_BYTES = 16;
export const SIGNATURE_BYTES = 64;
export const KEY_BYTES = 32;

// The maximum size of the body for each kind of message.
export const MAX_BODY_BYTES = {
  query: 16 * 1024 * 1024, sponsor: 256, propose: 256 * 1024, votes: 4 * 1024, decision: 1024,
  heartbeat: 256,
};
export const maxBodyBytes = ({ version3 }, kind) =>
  (kind === 'query' && !version3 ? 512 * 1024 : MAX_BODY_BYTES[kind]);

export const faulty = (n) => Math.floor((n - 1) / 3);
export const quorum = (n) => Math.floor((n + faulty(n) + 2) / 2);  // ceil((n + f + 1) / 2)
export const maxVotesBodies = (n) => 256n * BigInt(n);

// B(n) of SPEC.md, section 9.
const ENVELOPE_BYTES = 80;
function maxBundleBytes(n) {
  const certificate = quorum(n) * (MAX_BODY_BYTES.votes + ENVELOPE_BYTES) + 256;
  const slot = MAX_BODY_BYTES.propose + ENVELOPE_BYTES + certificate;
  return 8 * 1024 + 512 * n + MAX_BODY_BYTES.query + ENVELOPE_BYTES + 256 +
      n * (2 * slot + MAX_BODY_BYTES.decision + ENVELOPE_BYTES);
}
export const MAX_BUNDLE_BYTES = maxBundleBytes(MAX_NODES);
