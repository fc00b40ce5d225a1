// Decodes a bundle (SPEC.md, section 9). Each bundle has only one valid encoding, and ends
// with the SHA-256 of all bytes before. verify.js checks the contents of the envelopes.
import { ByteReader, asciiBytes, compare, equal } from './bytes.js';
import { DIGEST_BYTES, sha256 } from './digest.js';
import { ProofError } from './errors.js';
import { MAX_BUNDLE_BYTES, MAX_NODES, SIGNATURE_BYTES } from './limits.js';

const MARK = asciiBytes('decentd bundle\x00\x01');  // the last two bytes: version 1
const KINDS = ['', 'query', 'sponsor', 'propose', 'votes', 'decision', 'heartbeat'];
// The maximum number of envelopes: the query, the decisions, and a proposal and a certificate for
// each slot.
const MAX_ENVELOPES = 1 + 2 * MAX_NODES * (1 + MAX_NODES) + MAX_NODES;

function fail(offset, message) {
  throw new ProofError('encoding', `at byte ${offset}: ${message}`);
}

function readEnvelope(reader) {
  const kind = reader.u8("an envelope's kind");
  if (kind < 1 || kind >= KINDS.length) reader.fail(`expected an envelope's kind, found ${kind}`);
  return {
    kind,
    name: KINDS[kind],
    author: reader.u32("an envelope's author"),
    signature: reader.raw(SIGNATURE_BYTES, 'a signature'),
    body: reader.block("an envelope's body"),
    used: false,
  };
}

function compareEnvelopes(a, b) {
  return a.kind - b.kind || a.author - b.author || compare(a.body, b.body) ||
      compare(a.signature, b.signature);
}

function count(reader, most, what) {
  const value = reader.u16(what);
  if (value > most) reader.fail(`expected at most ${most} ${what}, found ${value}`);
  return value;
}

// References to envelopes by their position in the table.
class EnvelopeTable {
  constructor(envelopes) {
    this.envelopes = envelopes;
    this.isCanonical = envelopes.every((envelope, i) =>
      i === 0 || compareEnvelopes(envelopes[i - 1], envelope) < 0);
  }

  readIndex(reader, what) {
    const index = reader.u32(what);
    if (index >= this.envelopes.length) {
      reader.fail(`expected ${what} below ${this.envelopes.length}, found ${index}`);
    }
    this.envelopes[index].used = true;
    return index;
  }

  read(reader, what) { return this.envelopes[this.readIndex(reader, what)]; }

  readList(reader, countWhat, what) {
    const list = [];
    let least = 0;
    for (let left = count(reader, MAX_NODES, countWhat); left > 0; --left) {
      const index = this.readIndex(reader, what);
      if (index < least) reader.fail('expected the indices in ascending order, each once');
      least = index + 1;
      list.push(this.envelopes[index]);
    }
    return list;
  }
}

function notCanonical() {
  throw new ProofError('encoding',
      'not in canonical form: expected every envelope once, in order, and used');
}

// The size of the bundle with which the bytes begin, if another one follows it. Otherwise their
// whole size. Only decodeBundle checks the bytes.
export function firstBundleSize(bytes) {
  const reader = new ByteReader(bytes, fail);
  const skipList = () => reader.raw(4 * reader.u16());
  try {
    reader.raw(MARK.length);
    reader.block();  // the roster
    for (let envelopes = reader.u32(); envelopes > 0; --envelopes) {
      reader.raw(1 + 4 + SIGNATURE_BYTES);
      reader.block();
    }
    reader.u32();  // the query
    for (let slots = reader.u16(); slots > 0; --slots) {
      reader.raw(1 + 2 + 4);
      skipList();
    }
    skipList();  // the decisions
    reader.raw(DIGEST_BYTES);
    return equal(reader.raw(MARK.length), MARK) ? reader.offset - MARK.length : bytes.length;
  } catch (error) {
    if (error instanceof ProofError) return bytes.length;
    throw error;
  }
}

// Resolves to {roster (canonical bytes), query, slots: [{phase, author, proposal, certificate}],
// decisions, envelopes}. Several references can share an envelope.
//
// The daemon compares the bytes with a new encoding. Here it is enough to check that each envelope
// is unique, used, and in the order of its first use, because all fields have a fixed width or a
// length.
export async function decodeBundle(bytes) {
  if (bytes.length > MAX_BUNDLE_BYTES) {
    throw new ProofError('encoding',
        `a bundle has at most ${MAX_BUNDLE_BYTES} bytes, found ${bytes.length}`);
  }
  if (!equal(bytes.subarray(0, MARK.length), MARK)) {
    fail(0, 'expected the mark of a decentd bundle of version 1');
  }
  if (bytes.length < MARK.length + DIGEST_BYTES) {
    fail(bytes.length, 'expected more bytes, the bundle is cut off');
  }
  const content = bytes.subarray(0, bytes.length - DIGEST_BYTES);
  if (!equal(await sha256(content), bytes.subarray(content.length))) {
    fail(content.length, 'expected the SHA-256 of all bytes before: bytes were changed or lost');
  }

  const reader = new ByteReader(content, fail);
  reader.raw(MARK.length, 'the mark');
  const roster = reader.block('the roster');
  const envelopes = [];
  const total = reader.u32('the number of envelopes');
  for (let i = 0; i < total; ++i) {
    if (i === MAX_ENVELOPES) notCanonical();
    envelopes.push(readEnvelope(reader));
  }
  const table = new EnvelopeTable(envelopes);
  const query = table.read(reader, "the query's index");
  const slots = [];
  for (let left = count(reader, 2 * MAX_NODES, 'slots'); left > 0; --left) {
    const phase = reader.u8("a slot's phase");
    if (phase > 1) reader.fail(`expected phase 0 or 1, found ${phase}`);
    const author = reader.u16("a slot's author");
    const before = slots.at(-1);
    if (before && (before.phase - phase || before.author - author) >= 0) {
      reader.fail('expected the slots in ascending order, each once');
    }
    slots.push({
      phase,
      author,
      proposal: table.read(reader, "a proposal's index"),
      certificate: table.readList(reader, 'votes of a certificate', 'the index of votes'),
    });
  }
  const decisions = table.readList(reader, 'decisions', "a decision's index");
  if (reader.left !== 0) reader.fail(`expected the end, found ${reader.left} more bytes`);
  if (!table.isCanonical || !envelopes.every((envelope) => envelope.used)) notCanonical();
  return { roster, query, slots, decisions, envelopes };
}
