// A panel with a table of text, a filter and pages. It appears with its first row, and then stays.

import { ApiError } from "./api.js";
import { contains, h, keyed, setAttribute, setText } from "./dom.js";
import { age, count, oneLine } from "./format.js";
import { pageBar } from "./page-bar.js";
import { store } from "./store.js";

const POLL_MS = 2000;
const PAGE_ROWS = 100;
const ROWS_WITHOUT_FILTER = 10;

/** The most that a panel asks for, where the node can shorten a list. */
export const MAX_ROWS = 500;

/** A longer list is asked for less often, so that it costs the node no more than one of this length. */
const ROWS_PER_POLL = 2000;

/** @typedef {string | {text: string | string[], title?: string}} Cell */
/** @typedef {{key: string, cells: Cell[], isAlarming?: boolean}} Row */
/** @typedef {{rows: Row[], summary: string, note: string, total?: number}} Content `note` stands in place of no rows */

export class ListPanel {
  #panel;
  #headings;
  #rows;
  #summary;
  #filter;
  #doubt;
  #note;
  #bar;
  #isOnScreen = false;
  /** @type {Content} */
  #content = { rows: [], summary: "", note: "" };
  #shownAt = 0;
  #page = 1;
  #hasHadRows = false;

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
    this.#doubt = h("p", { id: `${id}-doubt`, class: "doubt", hidden: true });
    const turn = (/** @type {number} */ page) => {
      this.#page = page;
      this.#draw();
    };
    this.#filter = h("input", {
      id: `${id}-filter`, type: "search", "aria-label": `Filter ${title}`, placeholder: "Filter…", autocomplete: "off", oninput: () => turn(1),
    });
    const head = h("tr", {}, ...columns.map(([heading, name]) => h("th", { scope: "col" }, explained(heading, name))));
    const scroller = h("div", { class: "scroller", tabindex: 0, role: "region", ...labeled },
      h("table", labeled, h("thead", {}, head), this.#rows), this.#note);
    this.#bar = pageBar(id, title, scroller, (step) => turn(this.#page + step));
    this.#panel = h(
      "section",
      { id, class: "panel", hidden: true, ...labeled },
      h("div", { class: "panel-head" },
        h("h2", { id: `${id}-title` }, explained(title, term)), this.#summary, h("span", { class: "panel-tools" }, this.#filter)),
      this.#doubt,
      scroller,
      this.#bar.element,
    );
    document.getElementById("lists")?.append(this.#panel);
    new IntersectionObserver((changes) => (this.#isOnScreen = changes[changes.length - 1].isIntersecting)).observe(this.#panel);
  }

  /** @param {Content} content */
  show(content) {
    this.#content = content;
    this.#shownAt = Date.now();
    this.#hasHadRows ||= content.rows.length > 0;
    this.#panel.hidden = !this.#hasHadRows;
    this.#doubt.hidden = true;
    this.#draw();
  }

  /**
   * Keeps the last rows, which matter most during a failure, and says how old they are.
   *
   * @param {string} cause
   */
  #showDoubt(cause) {
    const isEmpty = this.#content.rows.length === 0;
    setText(this.#doubt, `${isEmpty ? "Unknown" : `As of ${age(Date.now() - this.#shownAt)} ago`}: ${cause.replace(/\.$/, "")}.`);
    this.#doubt.hidden = false;
    this.#draw();
  }

  #draw() {
    const { rows, summary, note, total = rows.length } = this.#content;
    const wanted = this.#filter.value.toLowerCase().trim();
    const found = wanted === "" ? rows : rows.filter(({ cells }) => cells.some((cell) => contains(searchedText(cell), wanted)));
    const pages = Math.max(1, Math.ceil(found.length / PAGE_ROWS));
    this.#page = Math.min(this.#page, pages);
    this.#bar.set(this.#page, this.#page < pages, pages > 1 ? ` of ${count(pages)}` : "");
    this.#filter.parentElement.hidden = rows.length <= ROWS_WITHOUT_FILTER && wanted === "";
    setText(this.#summary, rows.length > 0 ? summary : "");
    const words =
      total > rows.length ? `${count(total - rows.length)} more rows are neither shown nor searched.`
      : rows.length === 0 ? (this.#doubt.hidden ? note : "")
      : found.length === 0 ? "No row matches." : "";
    setText(this.#note, words);
    this.#note.hidden = words === "";
    const create = () =>
      h("tr", {}, h("th", { scope: "row" }), ...this.#headings.slice(1).map((heading) => h("td", { "data-label": heading })));
    keyed(this.#rows, found.slice((this.#page - 1) * PAGE_ROWS, this.#page * PAGE_ROWS), (/** @type {Row} */ row) => row.key, create, update);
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
    for (;;) {
      // Only a restricted leaf has unsent writes, and it may not ask the commander.
      const mayAsk = !needsCommander || !Object.hasOwn(store.self ?? {}, "unsentWrites");
      const isWanted = mayAsk && store.topology && !document.hidden && (!this.#hasHadRows || this.#isOnScreen);
      let rows = 0;
      if (isWanted && needsCommander && !store.commander() && !store.voters?.leader) {
        this.#panel.hidden = false;
        this.#showDoubt("there is no commander");
      } else if (isWanted) {
        try {
          const content = describe(await read());
          rows = content.rows.length;
          this.show(content);
        } catch (error) {
          this.#showDoubt(error instanceof ApiError ? error.detail : String(error));
        }
      }
      await new Promise((resolve) => setTimeout(resolve, isWanted ? POLL_MS * Math.max(1, rows / ROWS_PER_POLL) : 200));
    }
  }
}

/** @param {Cell} cell */
const piecesOf = (cell) => [typeof cell === "string" ? cell : cell.text].flat();

/** @param {Cell} cell */
const searchedText = (cell) => `${piecesOf(cell).join("")} ${typeof cell === "string" ? "" : (cell.title ?? "")}`;

/**
 * @param {HTMLTableRowElement} element
 * @param {Row} row
 */
function update(element, row) {
  setAttribute(element, "data-alarm", row.isAlarming);
  row.cells.forEach((cell, i) => {
    setText(element.cells[i], piecesOf(cell).map(oneLine));
    setAttribute(element.cells[i], "title", typeof cell === "string" ? null : cell.title);
  });
}
