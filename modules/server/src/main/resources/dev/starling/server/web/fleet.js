// Reads the nodes. Of a large fleet, the page gets only the leaves that it shows, and totals of all.

import { getJson } from "./api.js";
import { store } from "./store.js";

export const SHOWN_ROWS = 200;
const TYPING_MS = 150;

/** What the table of nodes shows. */
let view = { search: "", sort: "status", reverse: "false" };
let isLarge = false;
let typing = 0;
let lastRequest = 0;
let lastShown = 0;

/**
 * Tells which rows the table wants, and fetches them if the page may lack some.
 *
 * @param {string} search
 * @param {string} sort
 * @param {boolean} isReversed
 */
export function want(search, sort, isReversed) {
  const before = query();
  view = { search, sort, reverse: String(isReversed) };
  if (query() === before) return;
  clearTimeout(typing);
  // The next poll repeats a request that has failed, and reports it.
  typing = setTimeout(() => readFleet().catch(() => {}), TYPING_MS);
}

function query() {
  const include = store.selected?.kind === "node" ? store.selected.id : "";
  return new URLSearchParams({ rows: String(SHOWN_ROWS), ...(isLarge ? { ...view, include } : {}) }).toString();
}

/** Puts this node and the others into the store. */
export async function readFleet() {
  const [request, asked, search] = [++lastRequest, query(), isLarge ? view.search : ""];
  const { fleet, ...self } = await getJson(`/node?${asked}`);
  store.setSelf(self);
  const { nodes, links, absent, totals, matches } = fleet;
  // An answer to an earlier question may lack the node that the user has just opened.
  if (request < lastShown || asked !== query()) return;
  lastShown = request;
  isLarge = totals.leaves + totals.absent > SHOWN_ROWS;
  store.totals = isLarge || search !== "" ? { ...totals, matches, search } : null;
  store.absent = absent;
  store.unsettled = totals.unsettled;
  store.setNodes(nodes, links);
}
