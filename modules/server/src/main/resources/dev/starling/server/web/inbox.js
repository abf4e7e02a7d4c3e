// The panel of the received messages that wait for a client of this node.

import { getData } from "./api.js";
import { age, alias, jsonBeginning, plural } from "./format.js";
import { ListPanel } from "./list-panel.js";
import { store } from "./store.js";

/** @typedef {{id: string, at: number, from: string, priority: string | null, body: unknown, storedId?: string}} Waiting */

const SHOWN = 100;

export function start() {
  new ListPanel("inbox", "Inbox", "inbox", [["From"], ["Body"], ["Priority", "priority"], ["Waiting for"]]).poll(read, false, describe);
}

/**
 * Only peeks: a message that a client has read counts as handed over.
 *
 * @returns {Promise<Waiting[]>}
 */
async function read() {
  return /** @type {{inbox: boolean} | null} */ (store.self)?.inbox ? getData(`/inbox?peek=true&limit=${SHOWN}`) : [];
}

/**
 * @param {Waiting[]} messages
 * @returns {import("./list-panel.js").Content}
 */
function describe(messages) {
  const rows = messages.map(({ id, at, from, priority, body, storedId }) => ({
    key: id,
    cells: [
      { text: alias(from), title: from },
      { text: jsonBeginning(JSON.stringify(body)) },
      storedId ? { text: "stored", title: storedId } : (priority ?? "–"),
      age(store.now() - at),
    ],
  }));
  return { rows, summary: `${rows.length === SHOWN ? "the next " : ""}${plural(rows.length, "message")}`, note: "No message waits." };
}
