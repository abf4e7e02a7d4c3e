// Which nodes need the attention of an operator, and why.

import { h, keyed, setText } from "./dom.js";
import { age, plural } from "./format.js";
import { store } from "./store.js";

/** @typedef {{since: number, kind: string, subject: string, text: string, code: string}} Problem */
/** @typedef {{node: string, status: string, problems?: Problem[], moreProblems?: number, pending?: number, isBlocked?: boolean}} Member */

/** @param {Member} node */
export const hasProblems = (node) => Boolean(node.isBlocked || node.problems?.length);

/**
 * Returns a number that is lower for worse trouble.
 *
 * @param {Member} node
 */
export function urgency(node) {
  const isGone = node.status === "down" || node.status === "absent";
  // Other kinds, such as a base that cannot be reached, can affect the whole fleet at once.
  const isFaulty = node.problems?.some(({ kind }) => kind === "process" || kind === "disk");
  return [node.isBlocked, isFaulty, hasProblems(node), isGone && node.pending, isGone, node.status === "suspect", true].findIndex(Boolean);
}

/** @param {Problem} problem */
function severity({ kind, code }) {
  // That another node cannot be reached is mostly a cause of the other problems, and says less.
  const isOfReaching = ["candidate", "discovery", "peer"].includes(code);
  return [code === "quorum", kind === "disk", kind === "quorum", !isOfReaching, true].indexOf(true);
}

/**
 * Returns the problems with the most serious first.
 *
 * @param {Problem[]} problems
 */
export const bySeverity = (problems) => problems.toSorted((a, b) => severity(a) - severity(b));

/**
 * Returns the causes in a few words; empty if there are none.
 *
 * @param {Member} node
 */
export function causes(node) {
  const codes = new Set(node.problems?.map(({ code }) => code));
  return [...(node.isBlocked ? ["blocked"] : []), ...codes].join(", ");
}

/**
 * Returns the words by which a filter finds a node in trouble.
 *
 * @param {Member} node
 */
export function troubleWords(node) {
  const texts = node.problems?.map(({ subject, text }) => `${subject} ${text}`) ?? [];
  return [hasProblems(node) ? "with problems" : "", node.pending ? "pending" : "", causes(node), ...texts];
}

/** Creates the list of what a leaf has reported. */
export function problemList() {
  const list = h("ul", {});
  const note = h("p", { class: "hint" });
  const element = h("section", { class: "leaf-problems", "aria-label": "Problems of this leaf" }, list, note);
  return {
    element,
    /** @param {Member | undefined} node */
    set(node) {
      element.hidden = !node?.problems?.length;
      if (!node?.problems) return;
      drawProblemItems(list, bySeverity(node.problems));
      const more = node.moreProblems ? `Its log has ${plural(node.moreProblems, "more problem")}. ` : "";
      setText(note, more + (node.status === "healthy" ? "" : "This is its last report."));
    },
  };
}

/**
 * Shows problems in a list. Each keeps its element, so that a command in it can be selected and copied.
 *
 * @param {Element} list
 * @param {Problem[]} problems
 */
export function drawProblemItems(list, problems) {
  // A leaf shortens its subjects, so two can be equal.
  const keyOf = (/** @type {Problem} */ problem) =>
    `${problems.filter(({ subject }) => subject === problem.subject).indexOf(problem)} ${problem.subject}`;
  const create = (/** @type {Problem} */ { subject }) => h("li", {}, h("b", {}, subject), " ", h("span", {}), h("span", {}));
  keyed(list, problems, keyOf, create, updateProblem);
}

/**
 * @param {HTMLElement} item
 * @param {Problem} problem
 */
function updateProblem(item, { text, since }) {
  const selection = getSelection();
  // A text can have a count that changes.
  const isSelected = selection?.type === "Range" && selection.containsNode(item, true);
  if (isSelected) return;
  setText(item.children[1], text);
  setText(item.children[2], ` (for ${age(store.now() - since)})`);
}
