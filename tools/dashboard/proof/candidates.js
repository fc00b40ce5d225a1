// Answers that the query contains, so that the members only score them (SPEC.md, section 7).
import { ByteWriter } from './bytes.js';
import { sha256 } from './digest.js';
import { MAX_NODES } from './limits.js';

// The slot of an answer that the query contains.
export async function candidateSlot(answer, i) {
  const author = MAX_NODES + i;
  const digest = await sha256(new ByteWriter().u16(author).raw(await textDigest(answer)).bytes());
  return { author, digest, value: { answer } };
}

// The digest of an answer without its metadata.
export async function textDigest({ text, toolCalls }) {
  const digestOf = (part) => sha256(new TextEncoder().encode(part));
  const digest = await digestOf(text);
  if (toolCalls.length === 0) return digest;
  const parts = new ByteWriter().raw(digest);
  for (const call of toolCalls) {
    parts.raw(await digestOf(call.name)).raw(await digestOf(call.arguments));
  }
  return sha256(parts.bytes());
}
