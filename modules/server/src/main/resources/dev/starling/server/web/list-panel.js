// A panel with a table of text. It appears with its first row, and then stays.

import { ApiError } from "./api.js";
import { h, keyed, setAttribute, setText } from "./dom.js";
import { count } from "./format.js";
import { store } from "./store.js";

const POLL_MS = 2000;
export const MAX_ROWS = 500;

/** A longer list is asked for less often, so that it costs the node no more than one of this length. */
const ROWS_PER_POLL = 2000;

/** @typedef {string | {text: string, title: string}} Cell */
/** @typedef {{key: string, cells: Cell[], isAlarming?: boolean}} Row */
/** @typedef {{rows: Row[], summary: string, note: string, total?: number}} Content `note` stands in place of no rows */

export class ListPanel {
  #panel;
  #headings;
  #rows;
  #summary;
  #note;
  #isOnScreen = false;

  /**
   * @param {string} id
   * @param {string} title
   * @param {string} term explains the title
   * @param {([string] | [string, string])[]} columns each with its heading, and a term that explains it
   */
  constructor(id, title, term, columns) {
    const explained = (/** @type {string} */ text, /** @type {string | undefined} */ name) =>
      name ? h("span", { class: "term", tabindex: 0, "data-term": name }, text) : text;
    const labeled = { "aria-labelledby": `${id}-title` };
    this.#headings = columns.map(([heading]) => heading);
    this.#rows = h("tbody", { id: `${id}-rows` });
    this.#summary = h("span", { id: `${id}-count`, class: "dim" });
    this.#note = h("p", { id: `${id}-note`, class: "empty" });
    const head = h("tr", {}, ...columns.map(([heading, name]) => h("th", { scope: "col" }, explained(heading, name))));
    this.#panel = h(
      "section",
      { id, class: "panel", hidden: true, ...labeled },
      h("div", { class: "panel-head" }, h("h2", { id: `${id}-title` }, explained(title, term)), this.#summary),
      h("div", { class: "scroller", tabindex: 0, role: "region", ...labeled },
        h("table", labeled, h("thead", {}, head), this.#rows), this.#note),
    );
    document.getElementById("lists")?.append(this.#panel);
    new IntersectionObserver((changes) => (this.#isOnScreen = changes[changes.length - 1].isIntersecting)).observe(this.#panel);
  }

  /** @param {Content} content */
  show({ rows, summary, note, total = rows.length }) {
    const isCut = total > MAX_ROWS;
    if (rows.length > 0) this.#panel.hidden = false;
    setText(this.#summary, rows.length > 0 ? summary : "");
    setText(this.#note, isCut ? `${count(total - MAX_ROWS)} more rows are not shown.` : note);
    this.#note.hidden = rows.length > 0 && !isCut;
    const create = () =>
      h("tr", {}, h("th", { scope: "row" }), ...this.#headings.slice(1).map((heading) => h("td", { "data-label": heading })));
    keyed(this.#rows, rows.slice(0, MAX_ROWS), (/** @type {Row} */ row) => row.key, create, update);
  }

  /**
   * Polls the node, except while the tab is hidden or the panel is scrolled out of view. A failure is
   * shown here, and not as a lost connection.
   *
   * @template T
   * @param {() => Promise<T>} read
   * @param {boolean} needsCommander
   * @param {(answer: T) => Content} describe
   */
  async poll(read, needsCommander, describe) {
    const unknown = (/** @type {string} */ note) => this.show({ rows: [], summary: "", note });
    for (;;) {
      // Only a restricted leaf has unsent writes, and it may not ask the commander.
      const mayAsk = !needsCommander || !Object.hasOwn(store.self ?? {}, "unsentWrites");
      const isWanted = mayAsk && store.connection.asOf && store.topology && !document.hidden && (this.#panel.hidden || this.#isOnScreen);
      let rows = 0;
      if (isWanted && needsCommander && !store.commander()) {
        unknown("Unknown, because there is no commander.");
      } else if (isWanted) {
        try {
          const content = describe(await read());
          rows = content.rows.length;
          this.show(content);
        } catch (error) {
          unknown(`Unknown: ${error instanceof ApiError ? error.detail : error}`);
        }
      }
      await new Promise((resolve) => setTimeout(resolve, isWanted ? POLL_MS * Math.max(1, rows / ROWS_PER_POLL) : 200));
    }
  }
}

/**
 * @param {HTMLTableRowElement} element
 * @param {Row} row
 */
function update(element, row) {
  setAttribute(element, "data-alarm", row.isAlarming);
  row.cells.forEach((cell, i) => {
    setText(element.cells[i], typeof cell === "string" ? cell : cell.text);
    setAttribute(element.cells[i], "title", typeof cell === "string" ? null : cell.title);
  });
}
