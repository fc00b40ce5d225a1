// Replaces the search worker of MkDocs, which reads "--flag" and "a:b" as Lunr's operators, and
// ranks all pages alike.
/* eslint-env worker */
/* global lunr */
importScripts('lunr.js');

// The internals repeat the guides' words, and would otherwise hide them.
const WEIGHTS = { start: 2, use: 2, operate: 1.7, reference: 1.3 };
const OTHER_WEIGHT = 0.7;

async function load() {
  const { config, docs } = await (await fetch('search_index.json')).json();
  const sections = docs.filter((one) => one.location.includes('#'));
  lunr.tokenizer.separator = /\W/;
  const index = lunr((builder) => {
    builder.field('title', { boost: 2 });
    builder.field('text');
    sections.forEach((one, id) => {
      builder.add({ id, ...one }, { boost: WEIGHTS[one.location.split('/')[0]] ?? OTHER_WEIGHT });
    });
  });
  postMessage({ config });
  postMessage({ allowSearch: true });
  return { index, sections };
}

const loaded = load();

addEventListener('message', async ({ data }) => {
  if (!data.query) return;
  const { index, sections } = await loaded;
  const found = index.query((query) => query.term(lunr.tokenizer(data.query)));
  const best = found.slice(0, 30).map(({ ref }) => sections[ref]);
  postMessage({ results: best.map((one) => ({ ...one, summary: one.text.slice(0, 200) })) });
});
