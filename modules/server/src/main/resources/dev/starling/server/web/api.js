// Requests to the node that serves this page.

// Relative, because a reverse proxy may serve the page under a path of its own.
const PREFIX = "api/v1";
const TOKEN = "starling-token";
const PATIENCE_MS = 5000;
const WRITE_PATIENCE_MS = 12000;

/** A failed request. `detail` says what to do. Status 0 means that there was no response. */
export class ApiError extends Error {
  constructor(status, detail) {
    super(detail);
    this.status = status;
    this.detail = detail;
  }
}

let token = readToken();
let askForToken = null;

takeTokenFromLink();
// After a restart of the node, its new link may be opened in the same tab, which loads nothing.
addEventListener("hashchange", () => {
  if (takeTokenFromLink()) location.reload();
});

/** Keeps the token that the link of a starting node carries, and removes it from the address. */
function takeTokenFromLink() {
  const given = /^#token=([\w-]+)$/.exec(location.hash)?.[1];
  if (given === undefined) return false;
  keepToken(given);
  history.replaceState(null, "", location.pathname + location.search);
  return true;
}

function keepToken(given) {
  token = given;
  try {
    sessionStorage.setItem(TOKEN, given);
  } catch {
    // The token is kept until the page is closed.
  }
}

function readToken() {
  try {
    return sessionStorage.getItem(TOKEN);
  } catch {
    return null; // storage is disabled
  }
}

/**
 * Sets the function that asks the user for the token. Its argument is whether a token was refused;
 * it returns a promise of the token.
 */
export function onTokenNeeded(ask) {
  askForToken = ask;
}

let asking = null;

/** Asks the user once, even if several requests were refused. */
function newToken(refused) {
  if (token !== refused) return Promise.resolve();
  asking ??= askForToken(refused !== null).then((given) => {
    keepToken(given);
    asking = null;
  });
  return asking;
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
 * Sends a request and returns the response if its status is OK. Asks for a token until one is accepted.
 *
 * @param {string} path
 * @param {{method?: string, body?: string, headers?: Record<string, string>, signal?: AbortSignal}} options
 */
export async function request(path, { method = "GET", body, headers = {}, signal } = {}) {
  for (;;) {
    const used = token;
    // Pages of other origins cannot add a header, so it passes where a proxy has replaced Host.
    const all = { ...headers, "Starling-Page": "1" };
    if (used !== null) all.Authorization = `Bearer ${used}`;
    if (body !== undefined) all["Content-Type"] = "application/json";
    let response;
    try {
      response = await fetch(safe(path), { method, body, headers: all, signal, cache: "no-store" });
    } catch (error) {
      throw new ApiError(0, signal?.aborted ? "no answer in time" : "the node does not answer");
    }
    if (response.status === 401) {
      await newToken(used);
      continue;
    }
    if (!response.ok) throw new ApiError(response.status, await detailOf(response));
    return response;
  }
}

async function detailOf(response) {
  try {
    return (await response.json()).detail ?? response.statusText;
  } catch {
    return `a proxy answers ${response.status} ${response.statusText}`.trim();
  }
}

export async function getJson(path) {
  const response = await request(PREFIX + path, { signal: AbortSignal.timeout(PATIENCE_MS) });
  return response.json();
}

export async function getText(path) {
  const response = await request(path, { signal: AbortSignal.timeout(PATIENCE_MS) });
  return response.text();
}

/** Sends a request that changes something. `body` is JSON text. */
export async function write(method, path, body) {
  const signal = AbortSignal.timeout(WRITE_PATIENCE_MS);
  const response = await request(PREFIX + path, { method, body, signal });
  const text = await response.text();
  return text === "" ? null : JSON.parse(text);
}

export const eventsPath = PREFIX + "/events";
