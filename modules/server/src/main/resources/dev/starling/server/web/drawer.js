// The side panel for details and forms. The rest of the page remains usable.

import { byId, setText } from "./dom.js";

let opener = null;
let closed = () => {};

export function start() {
  byId("drawer-close").addEventListener("click", close);
  document.addEventListener("keydown", (event) => {
    if (event.key === "Escape" && !byId("drawer").hidden && !document.querySelector("dialog[open]")) close();
  });
}

/**
 * Opens the panel.
 *
 * @param onClose called when the content is closed or replaced
 */
export function show(title, content, onClose = () => {}) {
  const previous = closed;
  closed = () => {};
  previous();
  closed = onClose;
  setTitle(title);
  byId("drawer-body").replaceChildren(...content);
  if (byId("drawer").hidden) opener = document.activeElement;
  byId("drawer").hidden = false;
  document.body.classList.add("has-drawer");
}

export const setTitle = (title) => setText(byId("drawer-title"), title);

/** Moves the keyboard focus to the panel. */
export function focus() {
  const first = [...byId("drawer-body").querySelectorAll("input, textarea")].find((each) => !each.closest("[hidden]"));
  const isForm = byId("drawer-body").dataset.focus === "form";
  (isForm && first ? first : byId("drawer-title")).focus({ preventScroll: true });
}

export function close() {
  const drawer = byId("drawer");
  if (drawer.hidden) return;
  const hadFocus = drawer.contains(document.activeElement);
  drawer.hidden = true;
  document.body.classList.remove("has-drawer");
  const after = closed;
  closed = () => {};
  after();
  if (hadFocus && opener?.isConnected) opener.focus({ preventScroll: true });
}

/** Returns the bottom right corner of what the panel leaves free: it covers the right, or on a phone the bottom. */
export function freeCorner() {
  const { hidden, offsetLeft, offsetTop } = byId("drawer");
  return { x: hidden || offsetLeft === 0 ? Infinity : offsetLeft, y: hidden || offsetLeft > 0 ? Infinity : offsetTop };
}
