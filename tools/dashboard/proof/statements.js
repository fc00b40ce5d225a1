// The signed statements of one bundle. Checks each envelope once, although several certificates can
// share it, in the order of SPEC.md, section 2 (size, author, signature, body, role).
import { ByteWriter, equal } from './bytes.js';
import { sha256 } from './digest.js';
import { verifySignature } from './ed25519.js';
import { ProofError } from './errors.js';
import { maxBodyBytes } from './limits.js';
import { decodeDecision, decodePropose, decodeQuery, decodeVotes } from './messages.js';
import { hasRole } from './roster.js';

const CLIENT = 0xFFFFFFFF;
// Limits the number of signatures that the browser verifies concurrently.
const AT_A_TIME = 64;

const DECODERS = {
  query: decodeQuery,
  propose: decodePropose,
  votes: decodeVotes,
  decision: (_, body) => decodeDecision(body),
};

export class Statements {
  #roster;
  #checkSignatures;
  #onProgress;
  #total;
  #known = new Map();  // envelope -> {value, digest} or {fault}
  #twin = null;        // of a local round: {voter, id}

  // onProgress({done, total}) counts envelopes. checkSignatures = false skips only the signatures.
  constructor(roster, total, { checkSignatures, onProgress }) {
    this.#roster = roster;
    this.#total = total;
    this.#checkSignatures = checkSignatures;
    this.#onProgress = onProgress;
  }

  // From now on, only this node can sign, and its signatures cover the id of its twin.
  async acceptOnly(voter) {
    const id = await sha256(new ByteWriter().ascii('decentd/local').raw(this.#roster.clusterId).bytes());
    this.#twin = { voter, id };
  }

  // Checks these envelopes concurrently. get() reports the errors in the order of the bundle, so
  // that the first error is the same as in other verifiers.
  async prepare(envelopes) {
    const fresh = [...new Set(envelopes)].filter((envelope) => !this.#known.has(envelope));
    for (let i = 0; i < fresh.length; i += AT_A_TIME) {
      await Promise.all(fresh.slice(i, i + AT_A_TIME).map(async (envelope) => {
        this.#known.set(envelope, await this.#verify(envelope));
      }));
      this.#onProgress?.({ done: this.#known.size, total: this.#total });
    }
  }

  // The statement {author, digest (of its body), value} of a prepared envelope.
  get(check, what, kind, envelope) {
    const known = this.#known.get(envelope);
    if (known.fault) throw new ProofError(check, `${what} does not verify: ${known.fault}`);
    if (envelope.name !== kind) throw new ProofError(check, `${what} is a message of another kind`);
    return known;
  }

  async #verify(envelope) {
    const { name, author, body } = envelope;
    const roster = this.#roster;
    if (body.length > maxBodyBytes(roster, name)) return { fault: 'too_large' };
    const isVoter = this.#twin ? author === this.#twin.voter : author < roster.n;
    const isKnown = name === 'query' ? author === CLIENT : isVoter;
    if (!isKnown) return { fault: 'unknown_author' };
    // Decodes the body of a query first, because it contains the key.
    if (name !== 'query' && !await this.#isSigned(roster.nodes[author].key, envelope, this.#twin?.id)) {
      return { fault: 'bad_signature' };
    }
    const decode = DECODERS[name];
    if (!decode) return { author, value: null };  // a kind that is not part of a proof
    const value = decode(roster, body);
    if (value === null) return { fault: 'undecodable' };
    if (name === 'query' && !await this.#isSigned(value.clientKey, envelope)) {
      return { fault: 'bad_signature' };
    }
    if (name === 'propose' && !hasRole(roster, value.phase, author)) return { fault: 'wrong_role' };
    if (value.cancellation) {
      const { clientKey, signature = [] } = value.cancellation;
      const cancel = { name: 'cancel', body: value.roundId, signature };
      if (signature.length !== envelope.signature.length || !await this.#isSigned(clientKey, cancel)) {
        return { fault: 'bad_signature' };
      }
    }
    return { author, value, digest: await sha256(body) };
  }

  async #isSigned(key, { name, body, signature }, id = this.#roster.clusterId) {
    return !this.#checkSignatures || verifySignature(key, name, id, body, signature);
  }
}

// Whether `votes`, [{author, value}], are echoes of this digest by distinct nodes, for this slot
// and round.
export function areEchoes(votes, roundId, slot, digest) {
  const authors = new Set(votes.map(({ author }) => author));
  return authors.size === votes.length && votes.every(({ value }) =>
    equal(value.roundId, roundId) && value.echoes.some((echo) =>
      echo.phase === slot.phase && echo.author === slot.author && equal(echo.digest, digest)));
}
