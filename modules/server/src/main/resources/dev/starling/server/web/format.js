// Formats numbers and names for display.

/** Formats a round-trip time: "0.42 ms", "12.3 ms", "1.24 s", or a dash if unknown. */
export function millis(value) {
  if (value === null || value === undefined) return "–";
  if (value >= 1000) return `${(value / 1000).toFixed(2)} s`;
  if (value >= 100) return `${value.toFixed(0)} ms`;
  return `${value.toFixed(value >= 10 ? 1 : 2)} ms`;
}

/** Formats a share between 0 and 1 as a percentage. */
export function percent(share) {
  if (share === null || share === undefined) return "–";
  const value = share * 100;
  return `${value === 0 || value >= 10 ? value.toFixed(0) : value.toFixed(1)} %`;
}

/** Formats the figures from which a node's link has its quality; empty if it has none. */
export function rating({ status, link }) {
  return status === "down" || (link?.rttMs ?? null) === null ? "" : `${millis(link.rttMs)}, ${percent(link.loss)} loss`;
}

/** Formats an integer: "4,812", or "1.2 M" from a million. */
export function count(value) {
  if (value === null || value === undefined) return "–";
  if (value >= 1e6) return `${(value / 1e6).toFixed(1)} M`;
  return Math.round(value).toLocaleString("en");
}

/** Formats a rate, with one decimal below 100. */
export function rate(value) {
  return value >= 100 || Number.isInteger(value) ? count(value) : value.toFixed(1);
}

/** Formats a duration: "3 s", "4 min", "2 h 5 min", "3 d". */
export function age(ms) {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 90) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return minutes % 60 ? `${hours} h ${minutes % 60} min` : `${hours} h`;
  return `${Math.floor(hours / 24)} d`;
}

const CLOCK = new Intl.DateTimeFormat("en-GB", {
  hour: "2-digit",
  minute: "2-digit",
  second: "2-digit",
});

export const clock = (epochMs) => CLOCK.format(epochMs);

/** Compares names so that truck9 comes before truck10. */
export const byName = new Intl.Collator("en", { numeric: true }).compare;

const ALIAS_LENGTH = 28;

/** The known nodes by the part of their name before the host. */
let families = new Map();

/** Sets the nodes that {@link alias} has to tell apart. */
export function setNames(nodes) {
  families = new Map();
  for (const node of nodes) {
    const family = familyOf(node);
    families.set(family, (families.get(family) ?? new Set()).add(node));
  }
}

/** Returns whether the nodes differ only in their hosts, as those of one service do. */
export const areReplicas = () => families.size === 1 && [...families.values()][0].size > 1;

const familyOf = (node) => (node.indexOf("@") > 0 ? node.slice(0, node.indexOf("@")) : node);

/**
 * Returns a short name that tells a node apart from the others: "jvm1" for "jvm1@127.0.0.1",
 * "web-0" for "shop@web-0.web.svc" if all nodes are called "shop", and otherwise both parts.
 */
export function alias(node) {
  const family = familyOf(node);
  const relatives = [...(families.get(family) ?? [])].filter((other) => other !== node);
  if (relatives.length === 0) return middle(family, ALIAS_LENGTH);
  const [label] = node.slice(family.length + 1).split(".");
  const needsDomain = /^\d*$/.test(label) || relatives.some((other) => other.startsWith(`${family}@${label}.`));
  const host = needsDomain ? node.slice(family.length + 1) : label;
  return middle(areReplicas() ? host : `${family}@${host}`, ALIAS_LENGTH);
}

/** Shortens text in the middle, since names of pods and hosts often differ at their ends. */
export function middle(text, length) {
  const half = (length - 1) >> 1;
  const characters = text.length > length ? [...text] : [];
  return characters.length > length ? [...characters.slice(0, half), "…", ...characters.slice(-half)].join("") : text;
}

/** Returns the tags of a node, each as "key=value". */
export const tagTexts = (node) => Object.entries(node.tags ?? {}).map(([key, value]) => `${key}=${value}`);

/** Splits JSON, so that each of its strings keeps its direction. */
export const jsonPieces = (json) => json.split(/("(?:[^"\\]|\\.)*")/);

const LINE_LENGTH = 300;

/** Same as {@link jsonPieces}, for as much as a line of a list has room for. */
export const jsonBeginning = (json) => jsonPieces(short(json, LINE_LENGTH));

/** Escapes line breaks and tabs, which would look like spaces or stretch a row. */
export const oneLine = (text) => text.replace(/[\t\n\r]/g, (control) => JSON.stringify(control).slice(1, -1));

const REASONS = {
  link_poor: "the link is too poor for this priority",
  not_connected: "the node is not connected",
  queue_full: "too many messages are queued for that node",
  not_allowed: "this node has no right to send",
  expired: "its deadline has passed",
  unknown_node: "the node is not a member",
  closed: "this node is leaving its swarm",
  handler_failed: "a handler has thrown an exception, which the receiver's log shows",
};

/** Formats the outcome of a message with its reason. */
export const outcomeWords = ({ outcome, reason }) => (reason ? `${outcome}, because ${REASONS[reason] ?? reason}` : outcome);

/** Splits a tag into its key, "=" and its value. */
export const tagPieces = (tag) => tag.split(/(=)(.*)/s);

/** Formats a number of bytes: "212 MB", "1.5 GB". */
export function bytes(value) {
  if (value === null || value === undefined) return "–";
  const mega = value / 2 ** 20;
  return mega >= 1000 ? `${(mega / 1024).toFixed(1)} GB` : `${mega.toFixed(0)} MB`;
}

/** Formats bits per second: "2.4 kbit/s", "940 Mbit/s". */
export function bitRate(value) {
  if (value === null || value === undefined) return "–";
  const [figure, unit] = value < 999_500 ? [value / 1e3, "kbit/s"] : [value / 1e6, "Mbit/s"];
  return `${figure.toFixed(figure < 9.95 ? 1 : 0)} ${unit}`;
}

/** Formats a coordinate with a fixed number of decimals. */
export function coordinate(value, digits = 3) {
  return value.toFixed(digits).replace("-", "−");
}

/** Truncates text to `length` characters. */
export function short(text, length) {
  const characters = [...text.slice(0, 2 * length + 1)];
  return characters.length > length ? characters.slice(0, length - 1).join("") + "…" : text;
}

export function plural(n, one, many = one + "s") {
  return `${count(n)} ${n === 1 ? one : many}`;
}
