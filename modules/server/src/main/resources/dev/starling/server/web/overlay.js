// The shared state as displayed on the map.

import { numberOf } from "./lossless.js";
import { MAX_ENTRIES, MAX_MARKS } from "./pages.js";

/** Time without updates after which an entity starts to fade, and after which it counts as offline. */
export const STALE_MS = 5000;
export const OFFLINE_MS = 30000;

/** An entry that changes more often is not highlighted. */
const QUIET_MS = 10000;

/** Duration of the animation to a new position. */
const GLIDE_MS = 350;

/** Smaller numbers are not milliseconds since the epoch, but may come from a monotonic clock. */
const EARLIEST_EPOCH_MS = 1e12;
const MAX_AHEAD_MS = 60000;

/** A move is written within this time. A later write that still has its note is a report. */
const MOVE_MS = 15000;

/** The map cannot zoom out far enough to show larger coordinates together with the others. */
const MAX_COORDINATE = 1e11;

/** The kinds that can have a position, with their collections. */
export const KINDS = { entity: "entities", waypoint: "waypoints", annotation: "annotations" };

export class Overlay {
  entities = new Map();
  waypoints = new Map();
  annotations = new Map();
  /** Entries of named maps, elements of sets, and counters. */
  collections = new Map();
  /** Whether anything had a position since the state was read. */
  isPlaced = false;
  /** Number of changes since the page was opened. */
  changes = 0;
  /** Whether the node has more entries than these. */
  isPartial = false;
  /** The numbers of entries on the node, as of its last answer. */
  counts = null;
  /** If the state is partial, the entries that the table shows, by kind and id. */
  page = new Map();
  /** The selected entry, if it is on an earlier page. */
  #pinned = new Map();

  clear() {
    this.entities.clear();
    this.waypoints.clear();
    this.annotations.clear();
    this.collections.clear();
    this.page.clear();
    this.#pinned.clear();
  }

  /**
   * Replaces the whole overlay.
   *
   * @param data the result of `readFirst`
   * @param seenAt time of the response, for values without their own timestamp
   */
  replace({ entries, counts, isPartial }, seenAt) {
    const marks = entries.map((each) => this.#read(each, seenAt));
    this.clear();
    this.isPlaced = false;
    this.isPartial = isPartial;
    this.counts = counts;
    marks.forEach((made) => this.#keep(made));
  }

  /** Replaces the entries that the table shows. Keeps the selected one. */
  replacePage({ entries, counts }, selected, seenAt) {
    const marks = entries.map((each) => this.#read(each, seenAt));
    const pinned = selected && this.get(selected.kind, selected.id);
    this.#pinned = new Map(pinned ? [[placeOf(pinned), pinned]] : []);
    this.page = new Map(marks.map((made) => [placeOf(made), made]));
    this.counts = counts;
  }

  /** Converts an element of /entries. Keeps the time of a value that has not changed. */
  #read({ kind, id, name, key = "", value, owner = null, writtenAt }, seenAt) {
    const known = this.get(kind, id ?? idOf(name, key));
    if (known && JSON.stringify(known.value) === JSON.stringify(value) && ownerText(known.owner) === ownerText(owner)) return dated(known, writtenAt);
    const made = KINDS[kind] ? mark(kind, id, value, seenAt, known) : { ...entry(kind, name, key, value, seenAt, known), owner };
    made.isTimeKnown = false;
    return dated(made, writtenAt);
  }

  /** Takes the times of writes from elements of /entries, except where an event has come since `readAt`. */
  noteWrites(entries, readAt) {
    for (const { id, writtenAt } of entries) {
      const known = this.entities.get(id);
      if (known && (known.isDated || known.seenAt < readAt)) dated(known, writtenAt);
    }
  }

  /** Stores an entry, unless it is new and there is no room for it. */
  #keep(made) {
    const isMark = made.kind in KINDS;
    const all = isMark ? this[KINDS[made.kind]] : this.collections;
    const key = isMark ? made.id : placeOf(made);
    if (all.size < (isMark ? MAX_MARKS : MAX_ENTRIES) || all.has(key)) {
      all.set(key, made);
      this.isPlaced ||= made.placed;
    } else {
      this.isPartial = true;
    }
  }

  /** Records the time of the last write from an event that is older than the overlay. */
  noteTime(event) {
    const kind = kindOf(event);
    if (!KINDS[kind]) return;
    const found = this[KINDS[kind]].get(event.id);
    if (found) found.changedAt(event.at);
    else this.#times.set(`${kind} ${event.id}`, { kind, id: event.id, at: event.at });
  }

  #times = new Map();

  /** Applies the recorded times. */
  applyTimes() {
    for (const { kind, id, at } of this.#times.values()) this.get(kind, id)?.changedAt(at);
    this.#times.clear();
  }

  /** Applies an overlay event. */
  apply(event) {
    const kind = kindOf(event);
    const key = kind === "counter" ? "" : event.key;
    const id = event.id ?? idOf(event.name, key);
    const place = `${kind} ${id}`;
    const known = this.get(kind, id);
    this.changes++;
    const value = kind === "counter" ? event.total : event.value;
    if (kind === "counter" ? value === null : event.type.endsWith("_removed")) {
      this[KINDS[kind]]?.delete(id);
      [this.collections, this.page, this.#pinned].forEach((each) => each.delete(place));
      return;
    }
    const made = KINDS[kind] ? mark(kind, id, value, event.at, known) : { ...entry(kind, event.name, key, value, event.at, known), owner: event.owner };
    this.#keep(made);
    if (this.page.has(place)) this.page.set(place, made);
    if (this.#pinned.has(place)) this.#pinned.set(place, made);
  }

  get(kind, id) {
    const place = `${kind} ${id}`;
    const kept = KINDS[kind] ? this[KINDS[kind]].get(id) : this.collections.get(place);
    return kept ?? this.page.get(place) ?? this.#pinned.get(place) ?? null;
  }

  /** Returns all entries of all kinds. */
  all() {
    return [this.entities, this.waypoints, this.annotations, this.collections].flatMap((each) => [...each.values()]);
  }
}

/** Gives an entity the time of its write. An event only tells when it has arrived, which can be hours later. */
function dated(made, writtenAt) {
  return writtenAt === undefined ? made : Object.assign(made, { seenAt: writtenAt, isTimeKnown: true, isDated: true });
}

/** Returns the pieces of the id of an entry. */
function idPieces(name, key) {
  // Without quotes, the key "b: c" of "a" would be the key "c" of "a: b".
  const first = /^"|: /.test(name) ? JSON.stringify(name) : name;
  return key === "" ? [first] : [first, ": ", key];
}

const idOf = (name, key) => idPieces(name, key).join("");
const placeOf = ({ kind, id }) => `${kind} ${id}`;

const ownerText = (owner) => (owner ? `${owner.lock} ${owner.token}` : "");

/** Creates an entry of a named map or set, or a counter. */
function entry(kind, name, key, value, seenAt, before) {
  return {
    kind,
    id: idOf(name, key),
    value,
    seenAt,
    isTimeKnown: true,
    isNews: !before || seenAt - before.seenAt > QUIET_MS,
    placed: false,
    heading: null,
    status: null,
    idPieces: idPieces(name, key),
    /** Path of the entry in the API. */
    path: `/${kind}s/${encodeURIComponent(name)}${kind === "counter" ? "" : `/${encodeURIComponent(key)}`}`,
  };
}

const kindOf = (event) => event.type.slice(0, event.type.indexOf("_"));

function mark(kind, id, value, seenAt, before) {
  const position = Array.isArray(value.position) ? value.position.slice(0, 3).map(numberOf) : [];
  const placed = Number.isFinite(position[0]) && Number.isFinite(position[1]);
  const heading = numberOf(value.heading);
  const made = {
    kind,
    id,
    idPieces: [id],
    value,
    seenAt,
    /** Whether `seenAt` is the time of a change, and not that of the first reading. */
    isTimeKnown: true,
    /** Whether this is the first change after a quiet time. */
    isNews: !before || seenAt - before.seenAt > QUIET_MS,
    /** Whether `seenAt` is the time of the write. */
    isDated: false,
    changedAt(at) {
      if (!this.isDated) this.seenAt = at;
      this.isTimeKnown = true;
    },
    placed,
    isOnMap: placed && Math.max(Math.abs(position[0]), Math.abs(position[1])) <= MAX_COORDINATE,
    x: placed ? position[0] : 0,
    y: placed ? position[1] : 0,
    z: placed && Number.isFinite(position[2]) ? position[2] : null,
    heading: Number.isFinite(heading) ? heading : null,
    status: text(value.status),
    label: text(value.label) ?? text(value.text) ?? id,
    // Start position and start time of the animation; see positionAt.
    fromX: 0,
    fromY: 0,
    movedAt: -Infinity,
  };
  if (before?.placed && placed && (before.x !== made.x || before.y !== made.y)) {
    const now = performance.now();
    [made.fromX, made.fromY] = positionAt(before, now);
    made.movedAt = now;
  }
  return made;
}

/** Returns a string unchanged, and other values as JSON. */
function text(value) {
  if (value === null || value === undefined) return null;
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** Returns the position of a mark during its animation. `now` is from performance.now(). */
export function positionAt(mark, now) {
  const part = glide(mark, now);
  return [mark.fromX + (mark.x - mark.fromX) * part, mark.fromY + (mark.y - mark.fromY) * part];
}

export function glide(mark, now) {
  const part = (now - mark.movedAt) / GLIDE_MS;
  return part >= 1 ? 1 : part * (2 - part);
}

/** Returns the field `last_updated`; null unless it is a time. */
function statedTime(value, now) {
  const stated = numberOf(value.last_updated);
  return stated > EARLIEST_EPOCH_MS && stated < now + MAX_AHEAD_MS ? stated : null;
}

/** Returns when an entity has last reported: its `last_updated` field, or else its last write that was no move. */
function reportedAt(value, writtenAt, now) {
  const [movedAt, reported] = [numberOf(value.dashboard_move?.at), numberOf(value.dashboard_move?.last_report)];
  return statedTime(value, now) ?? (writtenAt - movedAt < MOVE_MS && reported > 0 ? reported : writtenAt);
}

export const ageMs = (mark, now) => Math.max(0, now - reportedAt(mark.value, mark.seenAt, now));

/**
 * Returns the value of an element of /entries at another position. A silent entity gets a note of its
 * last report, so that no page on any node takes the move for one.
 */
export function moved({ kind, value, writtenAt }, position, now) {
  if (kind !== "entity") return { ...value, position };
  const reported = reportedAt(value, writtenAt, now);
  const needsNote = now - reported > STALE_MS && statedTime(value, now) === null;
  return { ...value, position, dashboard_move: needsNote ? { at: Math.round(now), last_report: reported } : undefined };
}

/** Returns whether a mark is silent. Only entities on the map are expected to report regularly. */
export function activity(mark, now) {
  return mark.kind === "entity" && mark.placed ? freshness(ageMs(mark, now)) : "fresh";
}

export function freshness(ageMs) {
  return ageMs > OFFLINE_MS ? "offline" : ageMs > STALE_MS ? "stale" : "fresh";
}
