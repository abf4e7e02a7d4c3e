// Requests to the node that serves this page.

import { connection } from "./connection.js";
import { parse } from "./lossless.js";
import { authorization, refuse } from "./token.js";

// Relative, because a reverse proxy may serve the page under a path of its own.
const PREFIX = "api/v1";
/** A starting node says after 5 s what it waits for. */
const PATIENCE_MS = 6000;
const WRITE_PATIENCE_MS = 12000;
const NEEDS_TOKEN = "this node requires a token";

/** A failed request. `detail` says what to do. Status 0 means that there was no response. */
export class ApiError extends Error {
  constructor(status, detail) {
    super(detail);
    this.status = status;
    this.detail = detail;
  }

  /** Whether a change that has failed in this way may take effect nevertheless. */
  get isUnknown() {
    return [0, 502, 504].includes(this.status);
  }
}

/** Empty segments, dots, slashes, backslashes and control characters. */
const FRAGILE = /^\.{0,2}$|%(2F|5C|[01].)/;

/**
 * Moves names and keys that the browser or a proxy would change from the path to the query.
 *
 * @param {string} target
 */
function safe(target) {
  const [path, ...query] = target.split("?");
  const segments = path.split("/");
  const first = segments.findIndex((segment) => FRAGILE.test(segment));
  if (first < 0) return target;
  const moved = segments.splice(first).map((segment) => `segment=${segment}`);
  return `${segments.join("/")}?${[...moved, ...query].join("&")}`;
}

/**
 * @typedef {{method?: string, body?: string, headers?: Record<string, string>, signal?: AbortSignal, patienceMs?: number}} Options
 */

/**
 * Sends a request and returns the response if its status is OK. A request never waits for a token or
 * for the node's return, because a change would then be made when nobody expects it any more.
 *
 * @param {string} path
 * @param {Options} options
 */
export async function request(path, { method = "GET", body, headers = {}, signal, patienceMs } = {}) {
  const refusal = (status, why) => new ApiError(status, method === "GET" ? why : `Nothing was changed: ${why}.`);
  const credentials = authorization();
  if (credentials === null) throw refusal(401, NEEDS_TOKEN);
  if (method !== "GET" && connection.isSilent) throw refusal(503, "the node does not answer");
  // Pages of other origins cannot add a header, so it passes where a proxy has replaced Host.
  const all = { ...headers, ...credentials, "Starling-Page": "1" };
  if (body !== undefined) all["Content-Type"] = "application/json";
  const end = AbortSignal.any([signal, patienceMs && AbortSignal.timeout(patienceMs)].filter(Boolean));
  const response = await fetch(safe(path), { method, body, headers: all, signal: end, cache: "no-store" }).catch(unanswered);
  if (response.ok) return response;
  if (response.status !== 401) throw new ApiError(response.status, await detailOf(response));
  refuse(credentials);
  throw refusal(401, NEEDS_TOKEN);
}

function unanswered(error) {
  throw new ApiError(0, error instanceof TypeError ? "the node does not answer" : "no answer in time");
}

/**
 * Same as `request`, and reads the whole answer.
 *
 * @param {string} path
 * @param {Options} options
 */
export async function exchange(path, options) {
  const response = await request(path, options);
  return { headers: response.headers, text: await response.text().catch(unanswered) };
}

async function detailOf(response) {
  try {
    return (await response.json()).detail ?? response.statusText;
  } catch {
    return `a proxy answers ${response.status} ${response.statusText}`.trim();
  }
}

export const getText = async (path) => (await exchange(path, { patienceMs: PATIENCE_MS })).text;

export const getJson = async (path) => JSON.parse(await getText(PREFIX + path));

/** Reads an answer with values of users, whose numbers keep their digits. */
export const getData = async (path) => parse(await getText(PREFIX + path));

/**
 * Sends a request that changes something.
 *
 * @param {string} method
 * @param {string} path
 * @param {string} [body] JSON text
 */
export async function write(method, path, body) {
  const { text } = await exchange(PREFIX + path, { method, body, patienceMs: WRITE_PATIENCE_MS });
  return text === "" ? null : JSON.parse(text);
}

export const eventsPath = PREFIX + "/events";
