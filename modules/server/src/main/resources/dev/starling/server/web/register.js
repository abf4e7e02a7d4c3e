// The panel of the registered leaves that are not connected.

import { getJson } from "./api.js";
import { age, count, plural, tagTexts } from "./format.js";
import { ListPanel, MAX_ROWS } from "./list-panel.js";
import { store } from "./store.js";

/**
 * @typedef {object} Leaf
 * @property {string} node
 * @property {boolean} [suspended]
 * @property {number} lastContactAt
 * @property {string} base
 * @property {string} version
 * @property {string} [commit]
 * @property {Record<string, string>} tags
 * @property {number} moreTags
 * @property {string[]} problems
 * @property {{issuer: string, expiresAt: number, chainExpiresAt?: number}} [certificate]
 */
/** @typedef {{count: number, matches: number, rows: Leaf[]}} Register */

const DATE = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "short" });

export function start() {
  const columns = ["Leaf", "Last contact", "Certificate ends", "Build", "Last problems", "Tags"];
  new ListPanel("register", "Absent leaves", "register", columns.map((heading) => [heading])).poll(read, false, describe);
}

/** @returns {Promise<Register | undefined>} */
async function read() {
  if (!Object.hasOwn(store.self ?? {}, "register")) return undefined;
  return (await getJson(`/node?registered=${MAX_ROWS}&silentForMs=0`)).register;
}

/**
 * @param {Register | undefined} register
 * @returns {import("./list-panel.js").Content}
 */
function describe(register) {
  if (!register) return { rows: [], summary: "", note: "This node keeps no register." };
  return {
    rows: register.rows.map(rowOf),
    total: register.matches,
    summary: `${count(register.matches)} of ${plural(register.count, "leaf", "leaves")} in the register`,
    note: "No registered leaf is absent.",
  };
}

/** @param {Leaf} leaf */
function rowOf(leaf) {
  const { node, lastContactAt, certificate } = leaf;
  const endsAt = certificate?.chainExpiresAt ?? certificate?.expiresAt ?? Infinity;
  const leftMs = endsAt - store.now();
  const ends = leftMs < 0 ? `expired ${age(-leftMs)} ago` : `in ${age(leftMs)}`;
  return {
    key: node,
    cells: [
      leaf.suspended ? `${node} (suspended)` : node,
      { text: `${age(store.now() - lastContactAt)} ago`, title: `${date(lastContactAt)}, at ${leaf.base}` },
      certificate ? { text: ends, title: `${date(endsAt)}, issued by ${certificate.issuer}` } : "–",
      { text: leaf.commit ?? leaf.version, title: leaf.version },
      leaf.problems.join(", ") || "–",
      [...tagTexts(leaf), ...(leaf.moreTags > 0 ? [`${leaf.moreTags} more`] : [])].join(", ") || "–",
    ],
    isAlarming: leftMs < 0,
  };
}

/**
 * Any program can write into the map, and a number that is no date must not hide the other rows.
 *
 * @param {number} epochMs
 */
const date = (epochMs) => (Number.isNaN(new Date(epochMs).getTime()) ? "unknown" : DATE.format(epochMs));
