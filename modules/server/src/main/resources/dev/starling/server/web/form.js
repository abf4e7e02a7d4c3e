// What all actions share: their outcome in words, harmless repeats, and the confirmation.

import { ApiError } from "./api.js";
import { h, setAttribute, setText } from "./dom.js";
import { store } from "./store.js";

/** Longer than the slowest double click. */
const SECOND_THOUGHT_MS = 800;

/**
 * @typedef {{text: string | string[], tone?: "ok" | "warn" | "bad" | "plain", mayRepeat?: boolean}} Outcome
 *   `mayRepeat` says that the action has failed, so the same form can be submitted again
 * @typedef {object} Action
 * @property {string} name
 * @property {string} button
 * @property {(key: string) => Promise<Outcome>} act
 *   performs the action. The key stays the same until a field changes
 * @property {boolean} [isOnce] whether a second success would add something, so the form must be changed first
 */

/**
 * Creates a form that shows the outcome of its last action.
 *
 * @param {Action} action
 * @param {...Element} children
 * @returns {HTMLFormElement}
 */
export function form({ name, button, act, isOnce = false }, ...children) {
  const words = h("p", { class: "outcome", role: "status" });
  const repeated = h("p", { class: "hint", hidden: true }, "Not repeated. To do it again, change a field.");
  const end = h("div", { class: "form-end" }, h("button", { class: "button primary", type: "submit" }, button), words);
  const element = h("form", { class: "form", "data-form": name }, ...children, end, repeated);
  /** @type {{content: string, key: string, phase: "running" | "done" | "open"} | null} */
  let last = null;
  element.addEventListener("input", () => {
    repeated.hidden = true;
    if (last?.phase !== "running") setText(words, "");
    if (last?.phase === "done") last = null;
  });
  element.addEventListener("submit", async (/** @type {Event} */ event) => {
    event.preventDefault();
    const content = JSON.stringify([...element.elements].map((field) => field.value));
    const attempt = last?.content === content ? last : { content, key: newKey(), phase: /** @type {const} */ ("open") };
    repeated.hidden = attempt.phase !== "done";
    if (attempt.phase !== "open") return;
    /** @type {NonNullable<typeof last>} */
    const running = (last = { ...attempt, phase: "running" });
    show(words, { text: "…", tone: "plain" });
    const outcome = await act(running.key).catch(failure);
    running.phase = isOnce && !outcome.mayRepeat ? "done" : "open";
    if (last === running) show(words, outcome);
    // The form may be closed by now, or busy with a later action.
    if (last !== running || !element.checkVisibility()) store.remark([`${button}: `, outcome.text].flat());
  });
  return element;
}

const newKey = () => [...crypto.getRandomValues(new Uint32Array(3))].map((part) => part.toString(16).padStart(8, "0")).join("");

/**
 * @param {Element} element
 * @param {Outcome} outcome
 */
export function show(element, { text, tone = "ok" }) {
  setAttribute(element, "data-tone", tone);
  setText(element, text);
}

/**
 * Describes why an action has failed, or that it may have succeeded.
 *
 * @param {Error} error
 * @param {string} advice for an unknown outcome
 * @returns {Outcome}
 */
export function failure(error, advice = "It is safe to try again.") {
  if (!(error instanceof ApiError && error.isUnknown)) return { text: error.message, tone: "bad", mayRepeat: true };
  const cause = error.status === 0 ? error.message : `no confirmation has come (HTTP status ${error.status})`;
  return { text: `Outcome unknown: ${cause}. ${advice}`, tone: "warn", mayRepeat: true };
}

/**
 * Lets a button act only on a second click, after a pause. Call this before adding its listeners.
 *
 * @param {HTMLElement} button
 * @param {string} question replaces its text after the first click
 */
export function confirmFirst(button, question) {
  const label = button.textContent;
  let pause = 0;
  const reset = () => {
    clearTimeout(pause);
    setAttribute(button, "aria-disabled", null);
    setText(button, label);
  };
  button.addEventListener("blur", reset);
  button.addEventListener("click", (event) => {
    if (button.textContent === question && !button.hasAttribute("aria-disabled")) return reset();
    event.preventDefault();
    event.stopImmediatePropagation();
    // Each early click prolongs the pause, so neither hasty clicks nor a held key get through.
    clearTimeout(pause);
    pause = setTimeout(() => setAttribute(button, "aria-disabled", null), SECOND_THOUGHT_MS);
    setAttribute(button, "aria-disabled", "true");
    setText(button, question);
    button.focus();
  });
}
