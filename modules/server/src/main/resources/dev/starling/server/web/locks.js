// The panel of the locks that are taken. It appears with the first lock, and then stays.

import { ApiError, getJson } from "./api.js";
import { byId, h, keyed, setAttribute, setText } from "./dom.js";
import { age, alias, plural } from "./format.js";
import { store } from "./store.js";

const POLL_MS = 2000;

/** @typedef {{name: string, node: string, owner: string, token: string, released: boolean, remainingMs: number}} Lock */

/** Polls the list. Only a commander can answer, so failures are shown here and not as a lost connection. */
export async function start() {
  for (;;) {
    if (store.topology && !document.hidden) await read();
    await new Promise((resolve) => setTimeout(resolve, store.topology ? POLL_MS : 100));
  }
}

async function read() {
  if (!store.commander()) {
    show([], "Unknown, because there is no commander.");
    return;
  }
  try {
    show(await getJson("/locks"), "No lock is taken.");
  } catch (error) {
    show([], `Unknown: ${error instanceof ApiError ? error.detail : error}`);
  }
}

/**
 * @param {Lock[]} locks
 * @param {string} note what to show instead of an empty list
 */
function show(locks, note) {
  const panel = byId("locks");
  if (panel && locks.length > 0) panel.hidden = false;
  setText(byId("locks-count"), locks.length > 0 ? plural(locks.length, "lock") : "");
  setText(byId("locks-note"), note);
  setAttribute(byId("locks-note"), "hidden", locks.length > 0);
  keyed(byId("locks-rows"), locks, (/** @type {Lock} */ lock) => lock.name, createRow, updateRow);
}

/** @param {Lock} lock */
function createRow(lock) {
  return h("tr", {}, h("th", { scope: "row", title: lock.name }, lock.name), h("td"), h("td"), h("td"), h("td", { class: "num" }));
}

/**
 * @param {HTMLTableRowElement} row
 * @param {Lock} lock
 */
function updateRow(row, lock) {
  const [, node, owner, state, remaining] = row.cells;
  setText(node, alias(lock.node));
  setAttribute(node, "title", `token ${lock.token}`);
  setText(owner, lock.owner);
  setAttribute(owner, "title", lock.owner);
  setText(state, lock.released ? "at minimum" : "held");
  setText(remaining, age(lock.remainingMs));
}
