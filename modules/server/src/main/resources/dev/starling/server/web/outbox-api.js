// Finds, reads and stores the messages of the outbox.

import { ApiError, exchange } from "./api.js";
import { parse } from "./lossless.js";

/**
 * @typedef {{id: string, to: string, bytes: number, acceptedAt: number, lifetimeMs: number, outcome: string,
 *   mayHaveArrived: boolean, blocked?: string, bodyText?: string}} Stored
 * @typedef {{messages: Stored[], hasMore: boolean}} Found
 */

const PATH = "api/v1/outbox";
const PATIENCE_MS = 12000;
const SHOWN = 25;

/** Larger bodies are read on request. */
const LISTED_BODY_BYTES = "2000";
const MAX_BODY_BYTES = "1000000";

/** One request examines 20,000 messages. */
const MAX_REQUESTS = 50;

/**
 * Reads one message or a page. A body keeps its numbers as they were written.
 *
 * @param {string} path
 * @param {Record<string, string>} query
 * @returns {Promise<{messages: Stored[], after: string | undefined}>}
 */
async function read(path, query) {
  const parameters = Object.entries(query).map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
  const response = await exchange(`${path}?${parameters.join("&")}`, { patienceMs: PATIENCE_MS });
  const messages = [parse(response.text)].flat().map((fields) => ({
    ...fields,
    bodyText: JSON.stringify(fields.body),
  }));
  return { messages, after: /after=([^&>]*)>; rel="next"/.exec(response.headers.get("Link") ?? "")?.[1] };
}

/**
 * Returns the first messages that these parameters select.
 *
 * @param {Record<string, string>} query
 * @returns {Promise<Found>}
 */
export async function list(query) {
  /** @type {Stored[]} */
  const messages = [];
  /** @type {Record<string, string>} */
  const next = { ...query, bodyBytes: LISTED_BODY_BYTES };
  for (let requests = 1; ; requests++) {
    const page = await read(PATH, { ...next, limit: String(SHOWN - messages.length) });
    messages.push(...page.messages);
    if (!page.after || messages.length >= SHOWN || requests === MAX_REQUESTS) return { messages, hasMore: Boolean(page.after) };
    next.after = page.after;
  }
}

/**
 * Returns the message with exactly this key or id, whatever its outcome.
 *
 * @param {string} text
 */
export async function exact(text) {
  const { messages } = await list({ key: text });
  if (messages.length > 0 || !/^[0-9a-f]{8,}-[0-9a-f]+$/.test(text)) return messages;
  try {
    return (await read(`${PATH}/${text}`, { bodyBytes: LISTED_BODY_BYTES })).messages;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return [];
    throw error;
  }
}

/** @param {string} id */
export async function bodyOf(id) {
  return (await read(`${PATH}/${id}`, { bodyBytes: MAX_BODY_BYTES })).messages[0].bodyText;
}

/**
 * Stores a message. A repeat with the same key stores nothing.
 *
 * @param {string} body the request as JSON
 * @param {string} key
 * @returns {Promise<{id: string, warning: string | null}>}
 */
export async function send(body, key) {
  const headers = { "Idempotency-Key": key };
  const response = await exchange(PATH, { method: "POST", body, headers, patienceMs: PATIENCE_MS });
  return { id: JSON.parse(response.text).id, warning: response.headers.get("Starling-Warning") };
}
