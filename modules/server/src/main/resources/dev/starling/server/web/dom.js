// Creates DOM elements. Strings always become text, never markup. Each string keeps its own
// direction, so pass a user's text as a piece of its own, and do not join it with other words.

const SVG = "http://www.w3.org/2000/svg";

/** Creates an HTML element. Children are nodes or text; attributes named `on…` are event listeners. */
export function h(tag, attributes = {}, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

/** Creates an SVG element. */
export function svg(tag, attributes = {}, ...children) {
  return fill(document.createElementNS(SVG, tag), attributes, children);
}

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) {
      element.addEventListener(name.slice(2), value);
    } else {
      setAttribute(element, name, value);
    }
  }
  append(element, children.filter((child) => child !== null && child !== undefined && child !== ""));
  return element;
}

const RIGHT_TO_LEFT = /[\u0590-\u08ff\u200f\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

/** The only piece of an element gives it its direction, so that an ellipsis cuts its end. */
function append(element, pieces) {
  for (const piece of pieces) {
    const isReversed = typeof piece === "string" && RIGHT_TO_LEFT.test(piece);
    if (isReversed && pieces.length === 1) element.setAttribute("dir", "auto");
    element.append(isReversed && pieces.length > 1 ? h("bdi", {}, piece) : typeof piece === "string" ? visible(piece) : piece);
  }
}

/** Gives a piece of text its own direction where there are no elements, as on a canvas. */
export const isolated = (text) => (RIGHT_TO_LEFT.test(text) ? `\u2068${visible(text)}\u2069` : visible(text));

/**
 * Escapes C1 controls, and the controls that would reverse the text around a name.
 *
 * @param {string} text
 */
export function visible(text) {
  const escape = (/** @type {string} */ c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return text.replace(/[\u0080-\u009f\u202a-\u202e\u2066-\u2069]/g, escape);
}

/** Returns whether a text contains these lowercase words, as it is or as the page shows it. */
export function contains(text, words) {
  const lower = text.toLowerCase();
  return lower.includes(words) || visible(lower).replace(/\s+/g, " ").includes(words);
}

/** Sets an attribute if it differs. Removes it for null, undefined and false. */
export function setAttribute(element, name, value) {
  if (value === null || value === undefined || value === false) {
    if (element.hasAttribute(name)) element.removeAttribute(name);
    return;
  }
  const text = value === true ? "" : String(value);
  if (element.getAttribute(name) !== text) element.setAttribute(name, text);
}

/** Sets the text, or its pieces in an array, if it differs. */
export function setText(element, text) {
  const whole = Array.isArray(text) ? text.join("") : String(text);
  if (element.textContent === visible(whole)) return;
  element.replaceChildren();
  element.removeAttribute("dir");
  append(element, Array.isArray(text) && RIGHT_TO_LEFT.test(whole) ? text.filter(Boolean) : [whole]);
}

export const byId = (id) => document.getElementById(id);

/**
 * Updates the children of an element to one per item, identified by key. Reuses existing children,
 * so that focus and scroll position are kept.
 */
export function keyed(parent, items, keyOf, create, update) {
  const known = (parent.keyed ??= new Map());
  const wanted = new Set(items.map(keyOf));
  for (const [key, child] of known) {
    if (!wanted.has(key)) {
      known.delete(key);
      child.remove();
    }
  }
  let place = parent.firstElementChild;
  for (const item of items) {
    const key = keyOf(item);
    let child = known.get(key);
    if (!child) {
      child = create(item);
      known.set(key, child);
    }
    update(child, item);
    if (child === place) {
      place = place.nextElementSibling;
    } else {
      parent.insertBefore(child, place);
    }
  }
}

let announcement = 0;

/** Announces text to screen readers. */
export function announce(text) {
  const region = byId("announcer");
  clearTimeout(announcement);
  announcement = setTimeout(() => setText(region, text), 150);
}

export const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");

const NORMAL_FONT_PX = 14;

/** Returns the factor by which the font is larger than usual. Drawings are scaled by it. */
export function magnification() {
  return parseFloat(getComputedStyle(document.documentElement).fontSize) / NORMAL_FONT_PX;
}

/** Sets the resolution of a canvas to that of the screen. Returns its size in magnified pixels. */
export function sizeCanvas(canvas, context, width, height) {
  const unit = magnification();
  const ratio = Math.min(devicePixelRatio || 1, 2);
  canvas.width = Math.round(width * ratio);
  canvas.height = Math.round(height * ratio);
  context.setTransform(ratio * unit, 0, 0, ratio * unit, 0, 0);
  return { width: width / unit, height: height / unit, unit };
}

let colors = null;
const NAMES = [
  "surface", "raised", "grid", "ink", "ink-3", "accent", "accent-soft", "way", "note", "series-1",
  "series-2",
];

/** Returns the current colors and font of the style sheet, for canvases. */
export function palette() {
  if (!colors) {
    const probe = document.body.appendChild(h("i", { hidden: true }));
    const style = getComputedStyle(probe);
    colors = { font: style.fontFamily };
    for (const name of NAMES) {
      probe.style.color = `var(--${name})`;
      colors[name] = style.color;
    }
    probe.remove();
  }
  return colors;
}

/** Calls `listener` when the colors may have changed. */
export function onColors(listener) {
  const changed = () => {
    colors = null;
    listener();
  };
  document.addEventListener("theme", changed);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", changed);
}
