// The buttons that turn the pages of a list.

import { h, setText } from "./dom.js";

/**
 * Creates the bar below a list. It is hidden while there is only one page.
 *
 * @param {string} id is the beginning of the ids of its parts
 * @param {string} label names the list
 * @param {Element} scroller contains the rows
 * @param {(step: 1 | -1) => void} turn
 */
export function pageBar(id, label, scroller, turn) {
  const button = (/** @type {string} */ name, /** @type {1 | -1} */ step) => {
    const onclick = () => {
      turn(step);
      scroller.scrollTop = 0;
      scroller.scrollIntoView({ block: "nearest" });
    };
    return h("button", { id: `${id}-${name.toLowerCase()}`, class: "button", type: "button", onclick }, name);
  };
  const [words, previous, next] = [h("span", { id: `${id}-page` }), button("Previous", -1), button("Next", 1)];
  const element = h("nav", { id: `${id}-pages`, class: "panel-foot pages", "aria-label": `Pages of ${label}`, hidden: true }, words, previous, next);
  return {
    element,
    /**
     * @param {number} number of the page, from 1
     * @param {boolean} hasNext
     * @param {string} [more] follows the number, and shows the bar also for a single page
     */
    set(number, hasNext, more = "") {
      element.hidden = number === 1 && !hasNext && more === "";
      setText(words, `Page ${number}${more}`);
      previous.disabled = number === 1;
      next.disabled = !hasNext;
    },
  };
}
