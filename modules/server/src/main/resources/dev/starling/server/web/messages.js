// Hands a message to the node. What becomes of it is in the node's list of sent messages.

import { exchange, write } from "./api.js";
import { failure } from "./form.js";
import { age, clock, jsonPieces, outcomeWords, short } from "./format.js";

/** @typedef {import("./form.js").Outcome} Outcome */
/** @typedef {{to: string, json: string}} Draft the receiver, and the body as JSON */

const PATIENCE_MS = 12000;
const NAMED_LENGTH = 60;

/** @param {Draft} draft */
const fieldsOf = ({ to, json }) => `"to":${JSON.stringify(to)},"body":${json}`;

/**
 * The user may be typing the next message by the time of the answer.
 *
 * @param {Draft} draft
 * @param {Outcome} outcome
 * @returns {Outcome}
 */
const naming = ({ to, json }, outcome) => ({ ...outcome, text: [...jsonPieces(short(json, NAMED_LENGTH)), " to ", to, ": ", outcome.text].flat() });

/**
 * Sends a message that is not stored.
 *
 * @param {Draft} draft
 * @param {string} priority
 */
export async function transmit(draft, priority) {
  const unanswered = (/** @type {Error} */ error) => failure(error, "Look for it among the sent messages, or it may arrive twice.");
  return naming(draft, await write("POST", "/messages", `{${fieldsOf(draft)},"priority":"${priority}"}`).then(acceptance, unanswered));
}

/**
 * @param {{outcome: string, reason: string | null}} answer
 * @returns {Outcome}
 */
function acceptance(answer) {
  const isLost = answer.outcome === "dropped" || answer.outcome === "rejected";
  return isLost ? { text: `${outcomeWords(answer)}.`, tone: "bad", mayRepeat: true } : { text: "accepted by this node.", tone: "plain" };
}

/**
 * Stores a message in the outbox. A repeat with the same key stores nothing.
 *
 * @param {Draft} draft
 * @param {number} lifetimeMs
 * @param {string} key
 */
export async function deposit(draft, lifetimeMs, key) {
  const body = `{${fieldsOf(draft)},"lifetimeMs":${lifetimeMs}}`;
  const request = exchange("api/v1/outbox", { method: "POST", body, headers: { "Idempotency-Key": key }, patienceMs: PATIENCE_MS });
  return naming(draft, await request.then(storage, failure));
}

/**
 * @param {{text: string, headers: Headers}} answer
 * @returns {Outcome}
 */
function storage({ text, headers }) {
  const { id, earlier } = JSON.parse(text);
  if (earlier) {
    const { acceptedAt, outcome, lifetimeMs } = earlier;
    const more = outcome === "pending" ? `and keeps its lifetime of ${age(lifetimeMs)}.` : "so sending it again needs a new key.";
    return { text: `nothing new. Its key was stored at ${clock(acceptedAt)} as ${id}, which is ${outcome}, ${more}`, tone: "warn" };
  }
  const warning = headers.get("Starling-Warning");
  return warning ? { text: `stored as ${id}. ${warning}`, tone: "warn" } : { text: `stored as ${id}.`, tone: "plain" };
}
