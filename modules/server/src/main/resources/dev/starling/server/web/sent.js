// Lists of sent messages, stored or not, as the node knows them: the panel with all, and those in the side panel.

import { write } from "./api.js";
import { byId, h, keyed, setAttribute, setText } from "./dom.js";
import { confirmFirst, failure, show } from "./form.js";
import { age, clock, jsonPieces, outcomeWords, plural } from "./format.js";
import { pageBar } from "./page-bar.js";
import { bodyOf, list, LISTED_BODY_BYTES } from "./sent-api.js";
import { store } from "./store.js";

/** @typedef {import("./sent-api.js").Sent} Sent */
/** @typedef {import("./sent-api.js").Page} Page */

const POLL_MS = 2000;
/** Each request makes the node pass over its whole outbox. */
const POLL_OUT_OF_VIEW_MS = 10000;
const TYPING_MS = 250;
const PAGE_ROWS = 25;
const ROWS_BELOW_A_FORM = 5;
const DAY_MS = 86400e3;

/** A list pauses for so many times as long as the node has worked for it, up to a limit. */
const REST = 5;
const MAX_REST_MS = 10000;

const NO_BODY = "A body needs the token for writing. The node keeps those of pending messages, and of the latest others.";

/** @type {Set<MessageList>} */
const lists = new Set();
let listCount = 0;

export function start() {
  const panel = /** @type {HTMLElement} */ (byId("sent"));
  const search = /** @type {HTMLInputElement} */ (byId("sent-search"));
  const outcome = /** @type {HTMLSelectElement} */ (byId("sent-outcome"));
  const query = () => ({ search: search.value.trim(), ...(outcome.value ? { outcome: outcome.value } : {}) });
  const all = new MessageList("sent", query, PAGE_ROWS, "No message matches.", () => (panel.hidden = false));
  panel.append(...all.parts);
  all.restart(0);
  search.addEventListener("input", () => all.restart(TYPING_MS));
  outcome.addEventListener("change", () => all.restart(0));
  store.on(["self"], () => (panel.hidden &&= !store.hasOutbox()));
  store.on(["sent"], () => lists.forEach((each) => each.hurry()));
}

/** Shows the effect of what the user has just done, without a rest. */
export const refresh = () => lists.forEach((each) => each.schedule(0));

/**
 * Creates the list of the messages that wait for a node.
 *
 * @param {string} node
 */
export const pendingFor = (node) => inDrawer({ to: node, outcome: "pending" }, PAGE_ROWS, "None is pending.");

/** Creates the list of the latest messages, for a form. */
export const latest = () => inDrawer({}, ROWS_BELOW_A_FORM, "");

/**
 * @param {Record<string, string>} query
 * @param {number} rows
 * @param {string} ifEmpty
 */
function inDrawer(query, rows, ifEmpty) {
  const messages = new MessageList(`sent-${++listCount}`, () => query, rows, ifEmpty, () => {});
  messages.restart(0);
  return h("div", { class: query.to ? "to-one" : null }, ...messages.parts);
}

/** Keeps itself up to date until it is no longer on the page. */
class MessageList {
  #items = h("ul", { class: "sent" });
  #note = h("p", { class: "hint sent-note" });
  #result = h("p", { class: "outcome sent-note", role: "status" });
  #bar;
  #query;
  #size;
  #ifEmpty;
  #onRows;
  /** @type {string[]} Where each page after the first begins, up to the current one. */
  #starts = [];
  /** @type {string | undefined} */
  #next;
  #timer = 0;
  #restUntil = 0;
  #isInView = false;
  /** @type {"resting" | "reading" | "outdated"} The last means that a change was announced during the reading. */
  #phase = "resting";

  /**
   * @param {string} id
   * @param {() => Record<string, string>} query
   * @param {number} size rows of a page
   * @param {string} ifEmpty
   * @param {() => void} onRows
   */
  constructor(id, query, size, ifEmpty, onRows) {
    this.#query = query;
    this.#size = size;
    this.#ifEmpty = ifEmpty;
    this.#onRows = onRows;
    const scroller = h("div", { class: "scroller", tabindex: 0, role: "region", "aria-label": "Sent messages" }, this.#result, this.#items, this.#note);
    this.#bar = pageBar(id, "sent messages", scroller, (step) => this.#turn(step));
    this.parts = [scroller, this.#bar.element];
    lists.add(this);
    new IntersectionObserver((changes) => {
      this.#isInView = changes[changes.length - 1].isIntersecting;
      this.hurry();
    }).observe(scroller);
  }

  /**
   * Shows the first page.
   *
   * @param {number} delayMs
   */
  restart(delayMs) {
    this.#starts = [];
    this.#next = undefined;
    this.schedule(delayMs);
  }

  /** Reads the page again as soon as the node has rested, if the user can see it. */
  hurry() {
    if (!this.#isInView) return;
    if (this.#phase === "resting") this.schedule(this.#restUntil - performance.now());
    else this.#phase = "outdated";
  }

  /** @param {1 | -1} step */
  #turn(step) {
    if (step < 0) this.#starts.pop();
    else if (this.#next) this.#starts.push(this.#next);
    this.#next = undefined;
    this.schedule(0);
  }

  /**
   * Reads the page again after a delay, and ignores a reading in progress.
   *
   * @param {number} delayMs
   */
  schedule(delayMs) {
    clearTimeout(this.#timer);
    this.#phase = "resting";
    this.#timer = setTimeout(() => this.#load(), delayMs);
  }

  async #load() {
    if (!this.#items.isConnected || this.#items.closest("#drawer[hidden]")) {
      lists.delete(this);
      return;
    }
    const [timer, began] = [this.#timer, performance.now()];
    this.#phase = "reading";
    if (!document.hidden) {
      const page = await this.#read().catch((/** @type {Error} */ error) => error);
      if (timer !== this.#timer) return;
      this.#show(page);
    }
    const restMs = Math.min(REST * (performance.now() - began), MAX_REST_MS);
    this.#restUntil = performance.now() + restMs;
    const pollMs = this.#isInView ? POLL_MS : POLL_OUT_OF_VIEW_MS;
    this.schedule(this.#phase === "reading" ? Math.max(pollMs, restMs) : restMs);
  }

  /** A message that blocks later ones is the oldest of its receiver, and would be on the last page. */
  async #read() {
    const [query, after] = [this.#query(), this.#starts.at(-1)];
    if (after !== undefined) return list({ ...query, after }, this.#size);
    const blocking = store.blocked().size > 0 ? (await list({ ...query, blocked: "true" }, this.#size)).messages : [];
    const { messages, next } = await list(query, this.#size);
    return { messages: [...blocking, ...messages.filter(({ id }) => !blocking.some((other) => other.id === id))], next };
  }

  /** @param {Page | Error} page */
  #show(page) {
    if (page instanceof Error) {
      setText(this.#note, `This list is out of date: ${page.message}`);
      return;
    }
    this.#next = page.next;
    this.#bar.set(this.#starts.length + 1, page.next !== undefined);
    keyed(this.#items, page.messages, (/** @type {Sent} */ each) => each.id, this.#create.bind(this), update);
    setText(this.#note, page.messages.length > 0 ? "" : page.next ? "None so far. The next page searches older messages." : this.#ifEmpty);
    if (page.messages.length > 0) this.#onRows();
  }

  /** @param {Sent} message */
  #create({ id, to, bytes }) {
    const body = h("code", { class: "sent-body" });
    const showBody = async () => {
      const text = await bodyOf(id);
      if (text === undefined) throw new Error(NO_BODY);
      setText(body, jsonPieces(text));
    };
    const onclick = () => showBody().catch(({ message }) => this.#say({ text: message, tone: "bad" }));
    return h(
      "li",
      { "data-id": id },
      h("div", { class: "sent-to" }, h("b", {}, to), h("span", { class: "second" }, id)),
      h("div", { class: "sent-content" }, body,
        h("button", { class: "button", type: "button", onclick }, `Show ${plural(bytes, "byte")}`), h("span", { class: "second sent-key" })),
      h("div", {}, h("span", { class: "sent-state" }), h("span", { class: "second sent-time" })),
      this.#cancelButton(id),
      h("p", { class: "sent-blocked" }),
    );
  }

  /** @param {string} id */
  #cancelButton(id) {
    const cancel = async () => {
      /** @type {Sent} */
      const ended = await write("DELETE", `/outbox/${id}`);
      this.#say({ text: `${id}: ${stateWords(ended)}.`, tone: ended.mayHaveArrived ? "warn" : "ok" });
      refresh();
    };
    const button = h("button", { class: "button danger sent-cancel", type: "button" }, "Cancel…");
    confirmFirst(button, "Cancel it");
    button.addEventListener("click", () => cancel().catch((/** @type {Error} */ error) => this.#say(failure(error))));
    return button;
  }

  /** @param {import("./form.js").Outcome} outcome */
  #say(outcome) {
    show(this.#result, outcome);
    this.#result.scrollIntoView({ block: "nearest" });
  }
}

/** @param {Sent} message */
function stateWords(message) {
  const { outcome, reason, priority, mayHaveArrived } = message;
  if (outcome === "sent") return "sent; nothing confirms this priority";
  if (reason === "handler_failed") return "failed: a handler has thrown an exception, and may have done a part of its work";
  const isDoubtful = mayHaveArrived ?? (outcome === "dropped" && priority === "critical");
  return outcomeWords({ outcome, reason }) + (isDoubtful && outcome !== "delivered" ? ", may have arrived" : "");
}

/**
 * @param {HTMLElement} item
 * @param {Sent} message
 */
function update(item, message) {
  const part = (/** @type {string} */ name) => /** @type {HTMLElement} */ (item.querySelector(`.sent-${name}`));
  const { stored, priority, outcome, acceptedAt, lifetimeMs = 0, key, blocked } = message;
  const waited = store.now() - acceptedAt;
  const isCancelable = stored && outcome === "pending";
  setAttribute(item, "data-outcome", outcome);
  // A larger body is not listed, and stays once it was asked for.
  if (message.bytes <= LISTED_BODY_BYTES) setText(part("body"), jsonPieces(JSON.stringify(message.body) ?? ""));
  setText(part("key"), key === undefined ? "" : `key ${key}`);
  setText(part("state"), stateWords(message));
  const when = waited < DAY_MS ? `at ${clock(acceptedAt)}` : `${age(waited)} ago`;
  setText(part("time"), `${stored ? "stored" : priority}, ${when}${isCancelable ? `, ${age(lifetimeMs - waited)} left` : ""}`);
  setText(part("blocked"), blocked ? `Blocks the later messages: ${blocked}` : "");
  part("cancel").hidden = !isCancelable;
}
