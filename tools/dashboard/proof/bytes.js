// The fixed encodings of SPEC.md, section 2: big-endian integers, strings with a length
// prefix, and unsigned comparison of byte strings.

export class ByteReader {
  // `fail(offset, message)` must throw.
  constructor(bytes, fail) {
    this.bytes = bytes;
    this.offset = 0;
    this.fail = (message) => fail(this.offset, message);
  }

  get left() { return this.bytes.length - this.offset; }

  // A view without a copy, because bundles can be large.
  raw(size, what) {
    if (size > this.left) this.fail(`expected ${size} bytes of ${what}, found ${this.left}`);
    this.offset += size;
    return this.bytes.subarray(this.offset - size, this.offset);
  }

  u8(what) { return this.raw(1, what)[0]; }
  u16(what) {
    const b = this.raw(2, what);
    return b[0] * 0x100 + b[1];
  }
  u32(what) {
    const b = this.raw(4, what);
    return b[0] * 0x1000000 + b[1] * 0x10000 + b[2] * 0x100 + b[3];
  }
  // A BigInt, because doubles are exact only up to 2^53.
  u64(what) { return BigInt(this.u32(what)) << 32n | BigInt(this.u32(what)); }
  block(what) { return this.raw(this.u32(what), what); }  // u32 length and that many bytes
  // u16 length and UTF-8.
  text(what) {
    const bytes = this.raw(this.u16(what), what);
    const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
    if (!equal(new TextEncoder().encode(text), bytes)) this.fail(`expected ${what} in UTF-8`);
    return text;
  }
}

export class ByteWriter {
  #parts = [];

  u8(value) { return this.#integer(BigInt(value), 1); }
  u16(value) { return this.#integer(BigInt(value), 2); }
  u32(value) { return this.#integer(BigInt(value), 4); }
  u64(value) { return this.#integer(BigInt(value), 8); }
  i64(value) { return this.#integer(BigInt.asUintN(64, BigInt(value)), 8); }  // two's complement
  ascii(text) { return this.raw(asciiBytes(text)); }
  text(text) { return this.u16(text.length).ascii(text); }
  raw(bytes) {
    this.#parts.push(bytes);
    return this;
  }
  bytes() { return concat(...this.#parts); }

  #integer(value, width) {
    const bytes = new Uint8Array(width);
    for (let i = width - 1; i >= 0; --i) {
      bytes[i] = Number(value & 0xFFn);
      value >>= 8n;
    }
    return this.raw(bytes);
  }
}

export function asciiBytes(text) {
  return Uint8Array.from(text, (c) => c.charCodeAt(0));
}

export function concat(...parts) {
  const all = new Uint8Array(parts.reduce((size, part) => size + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

// Negative, 0 or positive. Compares lists of bytes or numbers; a prefix comes before the longer list.
export function compare(a, b) {
  const common = Math.min(a.length, b.length);
  for (let i = 0; i < common; ++i) {
    if (a[i] !== b[i]) return a[i] - b[i];
  }
  return a.length - b.length;
}

export function equal(a, b) {
  return a.length === b.length && compare(a, b) === 0;
}

export function fromHex(hex) {  // REQUIRES: valid hex
  return Uint8Array.from(hex.match(/../g), (pair) => parseInt(pair, 16));
}

export function toHex(bytes) {
  let hex = '';
  for (const byte of bytes) hex += byte.toString(16).padStart(2, '0');
  return hex;
}
