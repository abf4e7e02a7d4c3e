// The token with which the page asks the node, and the dialog in which the user enters it.

import { connection } from "./connection.js";
import { byId, setText } from "./dom.js";
import { store } from "./store.js";

const KEY = "starling-token";

/** @typedef {{Authorization?: string}} Credentials */

const dialog = /** @type {HTMLDialogElement} */ (byId("token-dialog"));
const input = /** @type {HTMLInputElement} */ (byId("token"));
const button = /** @type {HTMLElement} */ (byId("token-change"));

let token = stored();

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
    connection.needsToken = false;
    document.dispatchEvent(new Event("token"));
  });
}

/** Opens the dialog. */
export function ask() {
  setText(byId("token-title"), connection.needsToken ? "This node requires a token" : "Change the token");
  setText(byId("token-problem"), connection.needsToken && token !== null ? "That token was refused." : "");
  input.value = "";
  if (!dialog.open) dialog.showModal();
  input.focus();
}

/**
 * Returns the header with the token; null if the node has refused it, or if no header can carry it.
 *
 * @returns {Credentials | null}
 */
export function authorization() {
  if (/[^\t -~\u0080-\u00ff]/.test(token ?? "")) refuse(credentials());
  return connection.needsToken ? null : credentials();
}

const credentials = () => (token === null ? {} : { Authorization: `Bearer ${token}` });

/**
 * Asks for another token: once, and only if the user has not changed it since the request.
 *
 * @param {Credentials} refused
 */
export function refuse(refused) {
  if (connection.needsToken || refused.Authorization !== credentials().Authorization) return;
  connection.needsToken = true;
  store.touch("connection");
  button.hidden = false;
  // The user may be typing the next token already.
  if (!dialog.open) ask();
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
