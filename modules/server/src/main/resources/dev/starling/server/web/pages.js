// Reads shared data from the node in pages, so that this page holds a bounded part of any store.

import { getData } from "./api.js";

/**
 * @typedef {{kind: string, id?: string, name?: string, key?: string, value: unknown, owner?: {lock: string, token: string}}} Entry
 * @typedef {{entities: number, waypoints: number, annotations: number, all: number}} Counts
 * @typedef {{entries: Entry[], next: string | null, counts: Counts}} Page
 */

/** Entities, waypoints or annotations that the page keeps for the map; of each kind. */
export const MAX_MARKS = 10000;

/** Entries of maps, elements of sets and counters that the page keeps; together. */
export const MAX_ENTRIES = 2000;

/** One answer has about 4 MiB at most. */
const MAX_REQUESTS_OF_A_KIND = 4;

/** One request searches up to 20,000 entries or 16 MiB. */
const MAX_REQUESTS_OF_A_SEARCH = 1000;

/** A search may read the whole store, so it pauses for so many times its duration. */
const REST = 10;

/**
 * Follows the pages of a list until it has `limit` entries.
 *
 * @param {Record<string, string>} parameters
 * @param {number} limit
 * @param {(requests: number) => boolean} goOn whether to send another request
 * @returns {Promise<Page>}
 */
async function read(parameters, limit, goOn) {
  /** @type {Entry[]} */
  let entries = [];
  const query = new URLSearchParams(parameters);
  for (let requests = 1; ; requests++) {
    query.set("limit", String(limit - entries.length));
    /** @type {Page} */
    const page = await getData(`/entries?${query}`);
    entries = entries.concat(page.entries);
    if (page.next === null || entries.length >= limit || !goOn(requests)) return { ...page, entries };
    query.set("after", page.next);
  }
}

/**
 * Reads all shared data, or as much of it as the page keeps.
 *
 * @returns {Promise<{entries: Entry[], counts: Counts, isPartial: boolean}>}
 */
export async function readFirst() {
  const pages = await Promise.all(
    ["entity", "waypoint", "annotation", "counter", "map", "set"].map((kind, i) =>
      read({ kind }, i < 3 ? MAX_MARKS : MAX_ENTRIES, (requests) => requests < MAX_REQUESTS_OF_A_KIND),
    ),
  );
  return {
    entries: pages.flatMap((page) => page.entries),
    counts: pages[0].counts,
    isPartial: pages.some((page) => page.next !== null),
  };
}

/** Reads the entities that the page keeps. */
export async function readEntities() {
  return (await read({ kind: "entity" }, MAX_MARKS, (requests) => requests < MAX_REQUESTS_OF_A_KIND)).entries;
}

/** The position of the table in a store that is too large to be kept. */
export class Pager {
  /** The filter, which the node applies. */
  search = "";
  /** Whether the page that was asked for has not arrived yet. A refresh does not count. */
  isLoading = false;
  /** @type {string | null} Why the last request has failed. */
  problem = null;
  /** @type {string | null} */
  #next = null;
  /** @type {string[]} Where each page after the first begins, up to the current one. */
  #starts = [];
  #generation = 0;
  /** When the page was asked for, and the count of changes then. */
  #read = { at: 0, changes: 0 };
  #restUntil = 0;
  #size;
  #show;
  #changes;

  /**
   * @param {number} size entries of a page
   * @param {(page: Page | null) => void} show called after each change, with the page if it is new
   * @param {() => number} changes counts the changes of the data
   */
  constructor(size, show, changes) {
    this.#size = size;
    this.#show = show;
    this.#changes = changes;
  }

  get number() {
    return this.#starts.length + 1;
  }

  get hasNext() {
    return this.#next !== null;
  }

  /** @param {string} search */
  find(search) {
    this.search = search;
    this.#starts = [];
    this.reload();
  }

  forward() {
    if (this.#next === null) return;
    this.#starts.push(this.#next);
    this.reload();
  }

  back() {
    this.#starts.pop();
    this.reload();
  }

  /** Returns how old the page is; 0 if the data has not changed since. */
  get ageMs() {
    return this.isLoading || this.#changes() === this.#read.changes ? 0 : performance.now() - this.#read.at;
  }

  /** Reads the page again. Repeats a search only if the data has changed, and after a rest. */
  refresh() {
    const isCurrent = this.search !== "" && this.problem === null && this.#changes() === this.#read.changes;
    if (!isCurrent && performance.now() >= this.#restUntil) this.#load();
  }

  /** Reads the page again, also if that needs a search. */
  reload() {
    this.#next = null;
    this.isLoading = true;
    this.#load();
    this.#show(null);
  }

  async #load() {
    const [began, changes] = [performance.now(), this.#changes()];
    this.#restUntil = Infinity;
    const generation = ++this.#generation;
    const after = this.#starts.at(-1);
    const parameters = { search: this.search, ...(after === undefined ? {} : { after }) };
    const isWanted = () => generation === this.#generation;
    let page = null;
    let problem = null;
    try {
      page = await read(parameters, this.#size, (requests) => isWanted() && requests < MAX_REQUESTS_OF_A_SEARCH);
    } catch (error) {
      problem = error instanceof Error ? error.message : String(error);
    }
    if (!isWanted()) return;
    this.isLoading = false;
    this.problem = problem;
    this.#restUntil = performance.now() + (this.search === "" ? 0 : REST * (performance.now() - began));
    if (page) {
      this.#next = page.next;
      this.#read = { at: began, changes };
    }
    this.#show(page);
  }
}
