// The token with which the page asks the node, and the dialog in which the user enters it.

import { byId, setText } from "./dom.js";
import { store } from "./store.js";

const KEY = "starling-token";

/** @typedef {{Authorization?: string}} Credentials */

const dialog = /** @type {HTMLDialogElement} */ (byId("token-dialog"));
const input = /** @type {HTMLInputElement} */ (byId("token"));
const button = /** @type {HTMLElement} */ (byId("token-change"));

let token = stored();
/** @type {Promise<void> | null} Pending while the node accepts no token that the page has. */
let awaited = null;
let entered = () => {};

export function start() {
  takeFromLink();
  // After a restart of the node, its new link may be opened in the same tab, which loads nothing.
  addEventListener("hashchange", () => takeFromLink() && location.reload());
  button.hidden = token === null;
  button.addEventListener("click", ask);
  byId("token-cancel")?.addEventListener("click", () => dialog.close());
  byId("token-form")?.addEventListener("submit", (event) => {
    event.preventDefault();
    if (input.value.trim() === "") return;
    keep(input.value.trim());
    dialog.close();
    setAwaited(null);
    entered();
  });
}

/** Opens the dialog. */
export function ask() {
  setText(byId("token-title"), awaited ? "This node requires a token" : "Change the token");
  setText(byId("token-problem"), awaited && token !== null ? "That token was refused." : "");
  input.value = "";
  if (!dialog.open) dialog.showModal();
  input.focus();
}

/**
 * Returns the header with the token. Refuses a token that no header can carry, as the node would.
 *
 * @returns {Promise<Credentials>}
 */
export async function authorization() {
  while (awaited || /[^\t -~\u0080-\u00ff]/.test(token ?? "")) await replacement(credentials());
  return credentials();
}

const credentials = () => (token === null ? {} : { Authorization: `Bearer ${token}` });

/**
 * Waits until the user has entered another token. Asks once, even if several requests were refused.
 *
 * @param {Credentials} refused
 */
export async function replacement(refused) {
  if (!awaited && refused.Authorization === credentials().Authorization) {
    setAwaited(new Promise((resolve) => (entered = resolve)));
    button.hidden = false;
    ask();
  }
  await awaited;
}

/** @param {Promise<void> | null} promise */
function setAwaited(promise) {
  awaited = promise;
  store.connection.needsToken = promise !== null;
  store.touch("connection");
}

/** Keeps the token that the link of a starting node carries, and removes it from the address. */
function takeFromLink() {
  const given = /^#token=([\w-]+)$/.exec(location.hash)?.[1];
  if (given === undefined) return false;
  keep(given);
  history.replaceState(null, "", location.pathname + location.search);
  return true;
}

/** @param {string} given */
function keep(given) {
  token = given;
  try {
    sessionStorage.setItem(KEY, given);
  } catch {
    // The token is kept until the page is closed.
  }
}

function stored() {
  try {
    return sessionStorage.getItem(KEY);
  } catch {
    return null; // Storage is disabled.
  }
}
