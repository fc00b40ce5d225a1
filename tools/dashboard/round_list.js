// The loaded rounds in the order of the API: first the running ones by their start, then the others
// by their end, each from new to old. merge() updates the beginning, addOlder() adds to the end.

const isOver = (round) => round.status !== 'running';

/** A folded run stays one row, although its newest round changes. */
export const rowKey = (round) => round.run?.id ?? round.id;

export class RoundList {
  constructor(pageSize) {
    this.pageSize = pageSize;
    this.pages = 1;  // the maximum length, which addOlder() increases
    this.rounds = [];
    this.hasMore = false;
    this.loaded = false;
    this.complete = true;  // false while the node is indexing
  }

  get last() { return this.rounds.at(-1)?.id; }

  /** Returns {fresh, changed}: the number of new rounds, and the rounds with a new state. */
  merge(page) {
    const before = new Map(this.rounds.map((round) => [round.id, round]));
    const fresh = page.data.filter(({ id }) => !before.has(id)).length;
    const changed = page.data.filter(({ id, status }) => (before.get(id)?.status ?? status) !==
      status);
    const old = !this.complete || this.hasGap(page, before) ? null : this.stillThere(page);
    this.complete = page.complete !== false;
    if (old === null || !this.loaded) {
      this.pages = 1;
      this.hasMore = page.has_more;
    }
    const all = [...page.data, ...old ?? []];
    const most = this.pages * this.pageSize;
    if (all.length > most) this.hasMore = true;
    this.rounds = all.slice(0, most);
    const isFirst = !this.loaded;
    this.loaded = true;
    return isFirst ? { fresh: 0, changed: [] } : { fresh, changed };
  }

  // Returns true if rounds can be missing between `page` and the older ones. None are missing if
  // the page contains a round that had ended before.
  hasGap(page, before) {
    const over = page.data.filter(isOver);
    const reaches = over.some(({ id }) => before.has(id) && isOver(before.get(id)));
    return page.has_more && over.length > 0 && !reaches;
  }

  // The older rounds that are not on `page`. Abandoned rounds leave the list: they were running,
  // and a page with an ended round contains all running ones.
  stillThere(page) {
    const now = new Set(page.data.map(rowKey));
    const hasAllOpen = page.data.some(isOver);
    if (!page.has_more) return null;
    return this.rounds.filter((round) => !now.has(rowKey(round)) && (isOver(round) || !hasAllOpen));
  }

  /** Adds the page that load(id of the last round) returns, and returns its length. */
  async addOlder(load) {
    const { last } = this;
    this.pages += 1;  // before load(), because merge() can run while it waits
    try {
      const page = await load(last);
      if (this.last !== last) return 0;  // merge() has replaced the list
      const known = new Set(this.rounds.map(rowKey));
      this.rounds.push(...page.data.filter((round) => !known.has(rowKey(round))));
      this.hasMore = page.has_more;
      return page.data.length;
    } catch (error) {
      this.pages = Math.max(1, this.pages - 1);
      throw error;
    }
  }
}
