// Sends a message that is not stored, and follows a critical one to its end.

import { write } from "./api.js";
import { failure } from "./form.js";
import { store } from "./store.js";

/** @typedef {import("./form.js").Outcome} Outcome */

/** Longer than the usual deadlines of critical messages. */
const WAIT_MS = 600000;
const PATIENCE_MS = WAIT_MS + 12000;

/** Each wait takes one of the six connections that a browser opens to a node. */
const MAX_WAITS = 2;

const REPEAT = "It may have arrived, and would then arrive twice if you send it again.";

/** @type {Record<string, string>} */
const REASONS = {
  link_poor: "the link is too poor for this priority",
  not_connected: "the node is not connected",
  queue_full: "too many messages are queued for that node",
  not_allowed: "this node has no right to send",
  expired: "its deadline has passed",
  unknown_node: "the node is not a member",
  closed: "this node is leaving its swarm",
};

/** @type {Set<AbortController>} The oldest first. */
const waits = new Set();

/**
 * @param {string} fields the receiver and the body, as fields of JSON
 * @param {string} to the short name of the receiver
 * @param {string} priority
 * @param {(outcome: Outcome) => void} say receives the state before the final one
 * @returns {Promise<Outcome>}
 */
export async function transmit(fields, to, priority, say) {
  const message = `{${fields},"priority":"${priority}"}`;
  const unanswered = (/** @type {Error} */ error) => failure(error, REPEAT);
  if (priority !== "critical") {
    return write("POST", "/messages", message).then((answer) => unconfirmed(answer, to), unanswered);
  }
  say({ text: `Pending: ${to} has not confirmed it yet. A node with an inbox confirms when its program has taken the message.`, tone: "plain" });
  const wait = new AbortController();
  [...waits.add(wait)].slice(0, -MAX_WAITS).forEach((earlier) => earlier.abort());
  const options = { signal: wait.signal, patienceMs: PATIENCE_MS };
  const outcome = await write("POST", `/messages?waitMs=${WAIT_MS}`, message, options)
    .then((answer) => confirmed(answer, to), unanswered);
  waits.delete(wait);
  // The form may be closed by now.
  store.log.remark(store.now(), `Critical message to ${to}: ${outcome.text}`);
  store.touch("log");
  return outcome;
}

/** @typedef {{outcome: string, reason: string | null}} Answer */

/** @param {string | null} reason */
const because = (reason) => (reason ? `: ${REASONS[reason] ?? reason}` : "");

/**
 * @param {Answer} answer
 * @param {string} to
 * @returns {Outcome}
 */
function unconfirmed({ outcome, reason }, to) {
  if (outcome !== "sent" && outcome !== "queued") return { text: `Not sent${because(reason)}.`, tone: "bad", mayRepeat: true };
  const text = `${outcome === "sent" ? "Sent to" : "Queued for"} ${to}${because(reason)}. Nothing confirms a message of this priority.`;
  return { text, tone: outcome === "sent" ? "plain" : "warn" };
}

/**
 * @param {Answer} answer
 * @param {string} to
 * @returns {Outcome}
 */
function confirmed({ outcome, reason }, to) {
  switch (outcome) {
    case "delivered":
      return { text: `Delivered to ${to}.` };
    case "rejected":
      return { text: `Not sent${because(reason)}.`, tone: "bad", mayRepeat: true };
    case "dropped":
      if (reason === "handler_failed") {
        return { text: `Failed at ${to}: a handler has thrown an exception, which that node's log shows. It may have had a part of its effect.`, tone: "bad", mayRepeat: true };
      }
      return { text: `Not confirmed by ${to}${because(reason)}. ${REPEAT}`, tone: "bad", mayRepeat: true };
    default:
      return { text: `Outcome unknown: ${to} has not confirmed it so far, and this node keeps trying.`, tone: "warn" };
  }
}
