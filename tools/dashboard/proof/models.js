// Counts different models by their names (node/core/confidence.cc). The signed text of a review depends on it.

const MIN_DIFFERENT_MODELS = 3;

const QUANTISATION = /[-_.@](?:(?:i?q|b?f|fp|int)\d+|\d+bit|gguf|awq|gptq|mlx)(?:[-_.@][^]*)?$/;
const SIZE = /[-:_]([\d.]+[mbt]|(?:e|[\d.]+x)[\d.]+b)(?:[-_]|$)/;

/** Names that can stand for the same weights count once. */
export function countModels(names) {
  const sizes = new Map();
  for (const written of names) {
    const lower = written.split('/').at(-1).replace(/[A-Z]/g, (letter) => letter.toLowerCase());
    const [, untagged, tag = ''] = /^([^]*?)(:[^:]*)?$/.exec(lower), name = untagged.replace(QUANTISATION, '');
    sizes.set(name, [...sizes.get(name) ?? [], ...SIZE.exec(tag)?.slice(1) ?? []]);
  }
  return [...sizes.values()].reduce((sum, named) => sum + Math.max(1, new Set(named).size), 0);
}

export function hasDifferentModels(answers) {
  const names = answers.map(({ model }) => model).filter((name) => name !== 'scripted');
  return answers.length - names.length + countModels(names) >= MIN_DIFFERENT_MODELS;
}
