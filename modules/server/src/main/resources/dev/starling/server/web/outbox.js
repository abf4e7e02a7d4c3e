// Lists of stored messages: the panel with all of them, and those for one node.

import { write } from "./api.js";
import { byId, h, keyed, setAttribute, setText } from "./dom.js";
import { confirmFirst, failure, show } from "./form.js";
import { age, jsonPieces, plural } from "./format.js";
import { bodyOf, exact, list } from "./outbox-api.js";
import { store } from "./store.js";

/** @typedef {import("./outbox-api.js").Stored} Stored */
/** @typedef {import("./outbox-api.js").Found} Found */

const POLL_MS = 2000;
const TYPING_MS = 250;

/** A search in a large outbox pauses for so many times its duration. */
const REST = 10;

export function start() {
  const panel = /** @type {HTMLElement} */ (byId("outbox"));
  const search = /** @type {HTMLInputElement} */ (byId("outbox-search"));
  const outcome = /** @type {HTMLSelectElement} */ (byId("outbox-outcome"));
  const all = new MessageList(() => find(search.value.trim(), outcome.value), "No message matches.");
  byId("outbox-list")?.append(all.element);
  search.addEventListener("input", () => all.refresh(TYPING_MS));
  outcome.addEventListener("change", () => all.refresh(0));
  store.on(["self"], () => {
    if (panel.hidden === store.hasOutbox()) all.refresh(0);
    panel.hidden = !store.hasOutbox();
  });
}

/**
 * @param {string} search
 * @param {string} outcome
 * @returns {Promise<Found>}
 */
async function find(search, outcome) {
  if (search !== "") {
    const messages = await exact(search);
    if (messages.length > 0) return { messages, hasMore: false };
  }
  const blocking = outcome === "pending" && store.blocked().size > 0 ? (await list({ search, blocked: "true" })).messages : [];
  const { messages, hasMore } = await list({ search, outcome });
  return { messages: [...blocking, ...messages.filter(({ id }) => !blocking.some((other) => other.id === id))], hasMore };
}

/**
 * Creates the list of the messages that wait for a node.
 *
 * @param {string} node
 */
export function pendingFor(node) {
  const pending = new MessageList(() => list({ to: node }), "None is pending.");
  pending.refresh(0);
  return pending.element;
}

/** Keeps itself up to date until its element is removed from the page. */
class MessageList {
  #items = h("ul", { class: "stored" });
  #note = h("p", { class: "hint stored-note" });
  #result = h("p", { class: "outcome stored-note", role: "status" });
  element = h("div", {}, this.#result, this.#items, this.#note);
  #timer = 0;
  #read;
  #ifEmpty;

  /**
   * @param {() => Promise<Found>} read
   * @param {string} ifEmpty
   */
  constructor(read, ifEmpty) {
    this.#read = read;
    this.#ifEmpty = ifEmpty;
  }

  /** @param {number} delayMs */
  refresh(delayMs) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#load(), delayMs);
  }

  async #load() {
    if (!this.element.isConnected) return;
    const [timer, began] = [this.#timer, performance.now()];
    if (!document.hidden && store.hasOutbox()) {
      const found = await this.#read().catch((/** @type {Error} */ error) => error);
      if (timer !== this.#timer) return;
      this.#show(found);
    }
    this.refresh(Math.max(POLL_MS, REST * Math.min(performance.now() - began, POLL_MS / 2)));
  }

  /** @param {Found | Error} found */
  #show(found) {
    if (found instanceof Error) {
      setText(this.#note, `This list is out of date: ${found.message}`);
      return;
    }
    keyed(this.#items, found.messages, (/** @type {Stored} */ each) => each.id, this.#create.bind(this), update);
    setText(this.#note, found.hasMore ? "Later messages are not shown. Search the outbox for a key." : found.messages.length ? "" : this.#ifEmpty);
  }

  /** @param {Stored} message */
  #create({ id, to, bytes }) {
    const body = h("code", { class: "stored-body" });
    const showBody = async () => {
      try {
        const text = await bodyOf(id);
        if (text === undefined) throw new Error("A body needs the token for writing, and a disk that can read it.");
        setText(body, jsonPieces(text));
      } catch (error) {
        this.#say({ text: /** @type {Error} */ (error).message, tone: "bad" });
      }
    };
    return h(
      "li",
      { "data-id": id },
      h("div", { class: "stored-to" }, h("b", {}, to), h("span", { class: "second" }, id)),
      h("div", { class: "stored-content" }, body,
        h("button", { class: "button", type: "button", onclick: showBody }, `Show ${plural(bytes, "byte")}`)),
      h("div", {}, h("span", { class: "stored-state" }), h("span", { class: "second stored-time" })),
      this.#cancelButton(id),
      h("p", { class: "stored-blocked" }),
    );
  }

  /** @param {string} id */
  #cancelButton(id) {
    const cancel = async () => {
      /** @type {Stored} */
      const ended = await write("DELETE", `/outbox/${id}`);
      this.#say({ text: `${id}: ${stateWords(ended)}.`, tone: ended.mayHaveArrived ? "warn" : "ok" });
      this.refresh(0);
    };
    const button = h("button", { class: "button danger stored-cancel", type: "button" }, "Cancel…");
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

/** @param {Stored} message */
const stateWords = ({ outcome, mayHaveArrived }) => (mayHaveArrived && outcome !== "delivered" ? `${outcome}, may have arrived` : outcome);

/**
 * @param {HTMLElement} item
 * @param {Stored} message
 */
function update(item, message) {
  const part = (/** @type {string} */ name) => item.querySelector(`.stored-${name}`);
  const waited = store.now() - message.acceptedAt;
  const left = message.outcome === "pending" ? `, ${age(message.lifetimeMs - waited)} left` : "";
  setAttribute(item, "data-outcome", message.outcome);
  if (message.bodyText !== undefined) setText(part("body"), jsonPieces(message.bodyText));
  setText(part("state"), stateWords(message));
  setText(part("time"), `stored ${age(waited)} ago${left}`);
  setText(part("blocked"), message.blocked ? `Blocks the later messages: ${message.blocked}` : "");
}
