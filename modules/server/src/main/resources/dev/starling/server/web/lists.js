// The panels of the inbox, the register, shards, voters, topics and locks.

import { getJson } from "./api.js";
import { age, alias, count, plural } from "./format.js";
import * as inbox from "./inbox.js";
import { ListPanel, MAX_ROWS } from "./list-panel.js";
import * as register from "./register.js";
import { store } from "./store.js";

/** @typedef {import("./list-panel.js").Content} Content */
/** @typedef {{name: string, count: number, participants: Record<string, number[]>, unowned: number[]}} Group */
/** @typedef {{wanted: number, seats: {node: string, state: string}[]}} Voters */
/** @typedef {{name: string, node: string, owner: string, token: string, released: boolean, remainingMs: number}} Lock */
/** @typedef {{count: number, rows: {name: string, subscribers: number, nodes: string[]}[]}} Topics */

export function start() {
  inbox.start();
  register.start();
  new ListPanel("shards", "Shards", "shard", [["Group"], ["Owner"], ["Owns"], ["Shards"]]).poll(() => getJson("/shards"), true, ofShards);
  const voters = new ListPanel("voters", "Voters", "voter", [["Node"], ["State"]]);
  store.on(["topology"], () => voters.show(ofVoters(store.voters ?? { wanted: 0, seats: [] })));
  new ListPanel("topics", "Topics", "topic", [["Name"], ["Subscribers"]]).poll(readTopics, false, ofTopics);
  new ListPanel("locks", "Locks", "lock", [["Name"], ["Node"], ["Owner"], ["State", "at minimum"], ["Free in", "free in"]])
    .poll(() => getJson("/locks"), true, ofLocks);
}

/** @param {string[]} nodes */
const names = (...nodes) => ({ text: nodes.map(alias).join(", "), title: nodes.join("\n") });

/**
 * @param {Group[]} groups
 * @returns {Content}
 */
function ofShards(groups) {
  const rows = groups.flatMap(({ name, count, participants, unowned }) => {
    const row = (/** @type {string} */ node, /** @type {number[]} */ shards) => ({
      key: `${name}\n${node}`,
      cells: [name, node ? names(node) : "no owner", `${shards.length} of ${count}`, { text: ranges(shards), title: ranges(shards) }],
      isAlarming: !node,
    });
    const owners = Object.entries(participants).map(([node, shards]) => row(node, shards));
    return unowned.length > 0 ? [row("", unowned), ...owners] : owners;
  });
  return { rows, summary: plural(groups.length, "group"), note: "No node takes part in a group of shards." };
}

/**
 * Formats sorted numbers: "0–3, 7".
 *
 * @param {number[]} numbers
 */
function ranges(numbers) {
  const firsts = numbers.filter((number, i) => numbers[i - 1] !== number - 1);
  const lasts = numbers.filter((number, i) => numbers[i + 1] !== number + 1);
  return firsts.map((first, i) => (first === lasts[i] ? `${first}` : `${first}–${lasts[i]}`)).join(", ");
}

/**
 * @param {Voters} voters
 * @returns {Content}
 */
function ofVoters({ wanted, seats }) {
  // Two seats have one name while a restarted node has not replaced its predecessor.
  const rows = seats.map(({ node, state }, i) => ({ key: `${i}`, cells: [names(node), state], isAlarming: state !== "present" }));
  return { rows, summary: wanted > 0 ? `${wanted} wanted` : "", note: "No node has a seat." };
}

/** @returns {Promise<Topics>} */
async function readTopics() {
  const some = store.totals && (await getJson(`/node?topics=${MAX_ROWS}`)).topics;
  if (some) return some;
  const rows = Object.entries(await getJson("/topics")).map(([name, nodes]) => ({ name, subscribers: nodes.length, nodes }));
  return { count: rows.length, rows };
}

/**
 * @param {Topics} topics
 * @returns {Content}
 */
function ofTopics(topics) {
  const rows = topics.rows.map(({ name, subscribers, nodes }) => {
    const { text, title } = names(...nodes);
    const more = subscribers > nodes.length ? ` and ${count(subscribers - nodes.length)} more` : "";
    return { key: name, cells: [name, { text: text + more, title }] };
  });
  return { rows, total: topics.count, summary: plural(topics.count, "topic"), note: "No node subscribes to a topic." };
}

/**
 * @param {Lock[]} locks
 * @returns {Content}
 */
function ofLocks(locks) {
  const rows = locks.map(({ name, node, owner, token, released, remainingMs }) => ({
    key: name,
    cells: [name, { text: alias(node), title: `${node}\ntoken ${token}` }, owner, released ? "at minimum" : "held", age(remainingMs)],
  }));
  return { rows, summary: plural(rows.length, "lock"), note: "No lock is taken." };
}
