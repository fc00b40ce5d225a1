// Compares JSON answers field by field (SPEC.md, section 8; node/core/shared_fields.cc).
import { toHex } from './bytes.js';
import { canonicalValue, membersOfObject } from './canonical_arguments.js';
import { countIf } from './support.js';

const MAX_NAMED_FIELDS = 5, MAX_COMPARED_TEXT_BYTES = 64;

const bytesOf = (text) => new TextEncoder().encode(text);
const inOrderOfBytes = (a, b) => (toHex(bytesOf(a)) < toHex(bytesOf(b)) ? -1 : 1);
const isProse = (value) => value[0] === '"' && bytesOf(JSON.parse(value)).length > MAX_COMPARED_TEXT_BYTES;

/** The first paths at which `minShared` of the JSON texts have a value that `winner` lacks. It can be ''. */
export function differingFields(texts, winner, minShared) {
  const differing = [];
  function compare(values, ofWinner, path) {
    if (values.length < minShared || differing.length === MAX_NAMED_FIELDS) return;
    const read = values.map(membersOfObject), objects = read.filter(Boolean);
    const leaves = values.filter((_, i) => !read[i]).map((value) => canonicalValue(value));
    const outvotes = (leaf) => countIf(leaves, (one) => one === leaf) >= minShared && !isProse(leaf) &&
      leaf !== canonicalValue(ofWinner);
    if (leaves.some(outvotes)) differing.push(path.join('.'));
    const winners = membersOfObject(ofWinner), valuesOf = (name) => objects.flatMap((one) => one.get(name) ?? []);
    const names = [...new Set(objects.flatMap((one) => [...one.keys()]))];
    for (const name of names.filter((one) => valuesOf(one).length >= minShared).sort(inOrderOfBytes))
      compare(valuesOf(name), winners?.get(name) ?? '', [...path, name]);
  }
  compare(texts, winner, []);
  return differing;
}
