// How current the page's data are. No code sets the state: it follows from their age and from what fails.

import { announce } from "./dom.js";
import { store } from "./store.js";

/** Longer than the pause between two polls, also in a hidden tab. */
const LIVE_MS = 8000;

/** @typedef {"poll" | "stream" | "data"} Source the polls, the stream of events, or the reading of the shared data */
/** @typedef {{text: string, status: number}} Failure `status` is 0 if there was no answer */

class Connection {
  /** When the node was asked for the last complete poll. */
  polledAt = -Infinity;
  /** When the node was asked for an event that the page has applied since, with all before it. */
  followedAt = -Infinity;
  /** Whether events may be missing that the page has yet to catch up with. */
  hasGap = true;
  needsToken = false;
  /** @type {number | null} When the stream is opened again. */
  retryAt = null;
  /** @type {Map<Source, Failure>} */
  #failures = new Map();

  /** The age of the oldest part of the data; infinite before the first. */
  get ageMs() {
    return Date.now() - Math.min(this.polledAt, this.followedAt);
  }

  get failure() {
    return [...this.#failures.values()].at(0) ?? null;
  }

  get state() {
    if (this.ageMs === Infinity) return "connecting";
    return this.ageMs > LIVE_MS || this.hasGap || this.needsToken || this.failure ? "lost" : "live";
  }

  /** Whether the last poll has got no answer from the node itself. */
  get isSilent() {
    return [0, 502, 504].includes(this.#failures.get("poll")?.status ?? 200);
  }

  /**
   * @param {Source} source
   * @param {Failure} failure
   */
  fail(source, failure) {
    if (!this.failure) this.#tell(`Connection lost: ${failure.text}`);
    this.#failures.set(source, failure);
    store.touch("connection");
  }

  /** @param {Source} source */
  succeed(source) {
    if (this.#failures.delete(source) && !this.failure) this.#tell("Connected again");
    store.touch("connection");
  }

  /** @param {string} text */
  #tell(text) {
    if (this.state === "connecting") return;
    announce(text);
    store.remark(text);
  }
}

export const connection = new Connection();
