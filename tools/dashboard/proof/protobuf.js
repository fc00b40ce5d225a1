// Decodes Protobuf messages (protobuf.dev/programming-guides/encoding). Rejects all encodings
// except the one that SPEC.md, section 2, allows for signed bodies.
import { MAX_FIELDS } from './limits.js';

class MalformedError extends Error {}

const malformed = (what) => { throw new MalformedError(what); };

const VARINT = 0, FIXED64 = 1, LENGTH = 2;

class WireReader {
  constructor(bytes) {
    this.bytes = bytes;
    this.at = 0;
  }

  get done() { return this.at === this.bytes.length; }

  // A varint in its shortest form as a BigInt of at most `bits` bits.
  varint(bits) {
    let value = 0n;
    for (let shift = 0; shift < bits; shift += 7) {
      if (this.done) malformed('a number is cut off');
      const byte = this.bytes[this.at++];
      value |= BigInt(byte & 0x7F) << BigInt(shift);
      if (byte >= 0x80) continue;
      if (byte === 0 && shift > 0) malformed('a number is not in its shortest form');
      if (value >> BigInt(bits) !== 0n) break;
      return value;
    }
    return malformed('a number is too large for its field');
  }
  take(size) {
    if (size > this.bytes.length - this.at) malformed('a field is cut off');
    this.at += size;
    return this.bytes.subarray(this.at - size, this.at);
  }
  block() { return this.take(Number(this.varint(32))); }
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function readText(reader) {
  try {
    return utf8.decode(reader.block());
  } catch (error) {
    if (error instanceof TypeError) malformed('text is not UTF-8');
    throw error;
  }
}

function readDouble(reader) {
  const bytes = reader.take(8);
  return new DataView(bytes.buffer, bytes.byteOffset, 8).getFloat64(0, true);
}

// A field's type: its wire type, a function that reads the value, and a function that returns true
// for the default value. Enums are read as unsigned, because none has negative values.
const scalar = (wire, read, isDefault) => ({ wire, read, isDefault });
const isFalsy = (value) => !value;
export const uint32 = scalar(VARINT, (reader) => Number(reader.varint(32)), isFalsy);
export const enumeration = uint32;
export const bool = scalar(VARINT, (reader) => reader.varint(1) === 1n, isFalsy);
export const uint64 = scalar(VARINT, (reader) => reader.varint(64), isFalsy);
export const int64 = scalar(VARINT, (reader) => BigInt.asIntN(64, reader.varint(64)), isFalsy);
export const double = scalar(FIXED64, readDouble, isFalsy);
export const bytes = scalar(LENGTH, (reader) => reader.block(), (value) => value.length === 0);
export const string = scalar(LENGTH, readText, isFalsy);

// Fields that can have the default value: `optional` fields and messages.
export const optional = (type) => ({ ...type, isDefault: () => false });
export const message = (schema) =>
  optional(scalar(LENGTH, (reader, budget) => readMessage(schema, reader.block(), budget)));

// Repeated text and messages: one field for each element.
export const repeated = (type) => ({ ...optional(type), isRepeated: true });
// Repeated numbers: one field for all of them.
export const packed = (type) => scalar(LENGTH, (reader) => {
  const numbers = new WireReader(reader.block());
  const list = [];
  while (!numbers.done) list.push(type.read(numbers));
  return list;
}, (list) => list.length === 0);

// {field: value}, with a list for a repeated field, and without absent fields.
function readMessage(schema, input, budget) {
  const reader = new WireReader(input);
  const target = {};
  let last = 0;
  while (!reader.done) {
    const tag = Number(reader.varint(32));
    const number = tag >>> 3;
    const field = schema[number];
    if (!field || (tag & 7) !== field.wire) malformed('no such field');
    if (number < last) malformed('a field is out of order');
    if (number === last && !field.isRepeated) malformed('a field is there twice');
    last = number;
    if (budget.fields-- === 0) malformed('too many fields');
    const value = field.read(reader, budget);
    if (field.isDefault(value)) malformed('a default value is written out');
    if (field.isRepeated) {
      (target[field.name] ??= []).push(value);
    } else {
      target[field.name] = value;
    }
  }
  return target;
}

// A schema from {name: [number, type]}.
export function schema(fields) {
  const byNumber = Object.create(null);
  for (const [name, [number, type]] of Object.entries(fields)) byNumber[number] = { ...type, name };
  return byNumber;
}

// The message, or null if the encoding is invalid.
export function parse(type, input) {
  try {
    return readMessage(type, input, { fields: MAX_FIELDS });
  } catch (error) {
    if (error instanceof MalformedError) return null;
    throw error;
  }
}
