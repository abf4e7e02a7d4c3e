// Reads the list of sent messages from the node.

import { exchange } from "./api.js";
import { parse } from "./lossless.js";

/**
 * @typedef {object} Sent
 * @property {string} id
 * @property {string} to
 * @property {string} priority
 * @property {boolean} stored
 * @property {number} bytes
 * @property {number} acceptedAt
 * @property {string} outcome
 * @property {string} [reason]
 * @property {string} [key]
 * @property {number} [lifetimeMs]
 * @property {boolean} [mayHaveArrived]
 * @property {string} [blocked]
 * @property {unknown} [body]
 */
/** @typedef {{messages: Sent[], next: string | undefined}} Page */

const PATIENCE_MS = 12000;

/** Larger bodies are read on request. */
export const LISTED_BODY_BYTES = 2000;
const MAX_BODY_BYTES = "1000000";

/** A search ends its answer after 1 MB of bodies. */
const MAX_REQUESTS = 50;

/**
 * @param {Record<string, string>} query
 * @returns {Promise<Page>}
 */
async function read(query) {
  const parameters = Object.entries(query).map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
  const { text, headers } = await exchange(`api/v1/messages/sent?${parameters.join("&")}`, { patienceMs: PATIENCE_MS });
  const after = /after=([^&>]*)>; rel="next"/.exec(headers.get("Link") ?? "")?.[1];
  return { messages: parse(text), next: after && decodeURIComponent(after) };
}

/**
 * Returns the newest messages that these parameters select.
 *
 * @param {Record<string, string>} query
 * @param {number} limit
 * @returns {Promise<Page>}
 */
export async function list(query, limit) {
  /** @type {Sent[]} */
  const messages = [];
  /** @type {Record<string, string>} */
  const rest = { ...query, bodyBytes: String(LISTED_BODY_BYTES) };
  for (let requests = 1; ; requests++) {
    const page = await read({ ...rest, limit: String(limit - messages.length) });
    messages.push(...page.messages);
    if (!page.next || messages.length >= limit || requests === MAX_REQUESTS) return { messages, next: page.next };
    rest.after = page.next;
  }
}

/**
 * Returns the body of a message as JSON; undefined if the node does not tell it.
 *
 * @param {string} id
 */
export async function bodyOf(id) {
  const [message] = (await read({ search: id, bodyBytes: MAX_BODY_BYTES })).messages;
  return message?.id === id ? JSON.stringify(message.body) : undefined;
}
