// The tactical map, with its mouse, touch and keyboard controls.

import { announce, byId, h, onColors, setAttribute, setText, sizeCanvas } from "./dom.js";
import { freeCorner } from "./drawer.js";
import { age, count, plural } from "./format.js";
import { digits, numberOf } from "./lossless.js";
import { bounds, Camera, digitsOf, roundStep } from "./map-camera.js";
import { paint } from "./map-draw.js";
import { activity, ageMs, STALE_MS } from "./overlay.js";
import { store } from "./store.js";

const KEY_PAN_PX = 60;
const ZOOM_STEP = 1.5;
const CLICK_PX = 5;
const HIT_PX = 16;
const MARGIN = 60;
const EDGE_PX = 20;
const DOUBLE_CLICK_MS = 500;

export class TacticalMap {
  #canvas;
  #context;
  #camera = new Camera();
  #pointers = new Map();
  #dragged = 0;
  #seen = [];
  #size = 8;
  #cursor = null;
  #pick = null;
  #pickEnd = 0;
  /** Magnification, see dom.js. */
  #unit = 1;
  #isFitted = false;
  /** Whether the view keeps everything visible. Ends when the user moves or zooms the map. */
  #isFollowing = true;
  #due = false;

  constructor(container) {
    this.#canvas = h("canvas", {
      class: "map-canvas",
      tabindex: 0,
      role: "application",
      "aria-label": "Tactical map",
      "aria-describedby": "map-keys",
    });
    this.#context = this.#canvas.getContext("2d");
    container.prepend(this.#canvas);
    new ResizeObserver(() => this.#resize(container)).observe(container);
    this.#listen();
    store.on(["overlay"], () => {
      if (this.#isFollowing) this.#followAll();
      this.repaint();
    });
    store.on(["selection"], () => this.repaint());
    onColors(() => this.repaint());
    // Entities fade with time, without any event.
    setInterval(() => this.repaint(), 1000);
  }

  /** Schedules a repaint for the next frame. */
  repaint() {
    if (this.#due) return;
    this.#due = true;
    requestAnimationFrame(() => {
      this.#due = false;
      this.#paint();
    });
  }

  #paint() {
    if (this.#camera.width === 0) return;
    const isMoving = paint(this.#context, this.#camera, {
      overlay: store.overlay,
      isSelected: (kind, id) => store.isSelected(kind, id),
      now: store.now(),
      cursor: this.#cursor,
      shown: (seen, size) => {
        this.#seen = seen;
        this.#size = size;
      },
    });
    if (isMoving) this.repaint();
  }

  #resize(container) {
    const { clientWidth: width, clientHeight: height } = container;
    const size = sizeCanvas(this.#canvas, this.#context, width, height);
    this.#unit = size.unit;
    this.#camera.resize(size.width, size.height);
    if (this.#isFollowing) this.fit();
    this.#paint();
  }

  #everything() {
    const { entities, waypoints, annotations } = store.overlay;
    return [...entities.values(), ...waypoints.values(), ...annotations.values()];
  }

  /** Fits everything into the view. */
  fit() {
    const box = bounds(this.#everything());
    if (box) this.#camera.fit(box, Math.min(MARGIN, this.#camera.width / 8));
    this.#isFitted = box !== null;
    this.#isFollowing = true;
    this.repaint();
  }

  /** Fits the view again only if something has left it, to keep the map still. */
  #followAll() {
    const box = bounds(this.#everything());
    if (!box || this.#camera.width === 0) return;
    const { toScreenX, toScreenY, width, height } = this.#camera;
    const isInside =
      toScreenX(box.minX) > EDGE_PX && toScreenX(box.maxX) < width - EDGE_PX &&
      toScreenY(box.maxY) > EDGE_PX && toScreenY(box.minY) < height - EDGE_PX;
    if (!this.#isFitted || !isInside) this.fit();
  }

  zoom(factor, px, py) {
    this.#isFollowing = false;
    this.#camera.zoomBy(factor, px, py);
    this.repaint();
  }

  zoomIn = () => this.zoom(ZOOM_STEP);
  zoomOut = () => this.zoom(1 / ZOOM_STEP);

  /** Brings a mark to the center of what the user sees of the map. */
  show(mark) {
    if (this.#canvas.getBoundingClientRect().bottom > freeCorner().y) this.#canvas.scrollIntoView({ block: "start" });
    this.#center(mark);
  }

  /** Moves the map if a mark is outside of it, or under the side panel. */
  reveal(mark) {
    const isVisible = this.#visiblePart().contains(this.#camera.toScreenX(mark.x), this.#camera.toScreenY(mark.y));
    if (!isVisible) this.#center(mark);
  }

  #center(mark) {
    if (!mark.isOnMap) return;
    const { width, height } = this.#visiblePart();
    this.#isFollowing = false;
    this.#camera.center(mark.x, mark.y);
    this.#camera.panBy((width - this.#camera.width) / 2, (height - this.#camera.height) / 2);
    this.repaint();
  }

  /** Returns the part of the map, from its top left corner, that the side panel leaves free; all if it leaves nothing. */
  #visiblePart() {
    const [box, free] = [this.#canvas.getBoundingClientRect(), freeCorner()];
    const part = (room, whole) => (room > 2 * EDGE_PX ? Math.min(room, whole) : whole) / this.#unit;
    const [width, height] = [part(free.x - box.left, box.width), part(free.y - box.top, box.height)];
    return { width, height, contains: (px, py) => px > EDGE_PX && py > EDGE_PX && px < width - EDGE_PX && py < height - EDGE_PX };
  }

  /**
   * Makes the next click, or Enter, pick a position instead of selecting a mark.
   *
   * @param pick {take(place), end()}; null ends the picking
   */
  pickPlace(pick) {
    const before = this.#pick;
    clearTimeout(this.#pickEnd);
    this.#pick = pick;
    document.body.classList.toggle("is-picking", pick !== null);
    before?.end();
    if (!pick) return;
    this.#canvas.scrollIntoView({ block: freeCorner().y === Infinity ? "nearest" : "start" });
    this.#canvas.focus({ preventScroll: true });
  }

  /** Shows the position that a form will use; null for none. */
  setCursor(place) {
    this.#cursor = place;
    this.repaint();
  }

  /** Returns the center of the view. */
  middle() {
    return this.#rounded(this.#camera.width / 2, this.#camera.height / 2);
  }

  /** Converts a screen position to map coordinates, rounded to the precision of a pixel. */
  #rounded(px, py) {
    const digits = digitsOf(roundStep(this.#camera.scale, 2));
    return {
      x: Number(this.#camera.toX(px).toFixed(digits)),
      y: Number(this.#camera.toY(py).toFixed(digits)),
    };
  }

  #listen() {
    const canvas = this.#canvas;
    canvas.addEventListener("pointerdown", (event) => {
      canvas.setPointerCapture(event.pointerId);
      if (this.#pointers.size === 0) this.#dragged = 0;
      this.#pointers.set(event.pointerId, this.#point(event));
    });
    canvas.addEventListener("pointermove", (event) => this.#onMove(event));
    canvas.addEventListener("pointerup", (event) => {
      const wasOne = this.#pointers.size === 1;
      this.#pointers.delete(event.pointerId);
      if (wasOne && this.#dragged < CLICK_PX) this.#onClick(this.#point(event));
    });
    canvas.addEventListener("pointercancel", (event) => this.#pointers.delete(event.pointerId));
    canvas.addEventListener("dblclick", (event) => {
      if (this.#pick) return;
      const { x, y } = this.#point(event);
      canvas.dispatchEvent(new CustomEvent("place", { bubbles: true, detail: this.#rounded(x, y) }));
    });
    canvas.addEventListener(
      "wheel",
      (event) => {
        event.preventDefault();
        const lines = event.deltaMode === 1 ? 30 : 1;
        const { x, y } = this.#point(event);
        this.zoom(Math.exp(-event.deltaY * lines * 0.0016), x, y);
      },
      { passive: false },
    );
    canvas.addEventListener("keydown", (event) => this.#onKey(event));
  }

  #point(event) {
    return { x: event.offsetX / this.#unit, y: event.offsetY / this.#unit };
  }

  #onMove(event) {
    const before = this.#pointers.get(event.pointerId);
    const after = this.#point(event);
    if (!before) {
      this.#canvas.classList.toggle("is-over", this.#hit(after.x, after.y) !== null);
      return;
    }
    this.#dragged += Math.hypot(after.x - before.x, after.y - before.y);
    this.#pointers.set(event.pointerId, after);
    const [other] = [...this.#pointers].filter(([id]) => id !== event.pointerId).map(([, at]) => at);
    if (other) {
      const factor = distance(after, other) / Math.max(1, distance(before, other));
      this.zoom(factor, (after.x + other.x) / 2, (after.y + other.y) / 2);
      this.#camera.panBy((after.x - before.x) / 2, (after.y - before.y) / 2);
    } else if (this.#dragged >= CLICK_PX) {
      this.#isFollowing = false;
      this.#camera.panBy(after.x - before.x, after.y - before.y);
    }
    this.repaint();
  }

  #onClick({ x, y }) {
    if (this.#pick) {
      this.#pick.take(this.#rounded(x, y));
      // On a phone the form returns over the map, where a second click would press one of its buttons.
      clearTimeout(this.#pickEnd);
      this.#pickEnd = setTimeout(() => this.pickPlace(null), DOUBLE_CLICK_MS);
      return;
    }
    const mark = this.#hit(x, y);
    store.select(mark ? { kind: mark.kind, id: mark.id } : null);
  }

  /** Returns the mark closest to a screen position, null if none is near. */
  #hit(px, py) {
    let best = null;
    let bestDistance = HIT_PX;
    const look = (mark, x, y) => {
      const far = Math.hypot(x - px, y - py);
      if (far < bestDistance) [best, bestDistance] = [mark, far];
    };
    for (const { mark, px: x, py: y } of this.#seen) look(mark, x, y);
    const { toScreenX, toScreenY } = this.#camera;
    for (const mark of store.overlay.waypoints.values()) {
      if (mark.placed) look(mark, toScreenX(mark.x) + 3, toScreenY(mark.y) - 9);
    }
    for (const mark of store.overlay.annotations.values()) {
      if (mark.placed) look(mark, toScreenX(mark.x), toScreenY(mark.y));
    }
    return best;
  }

  #onKey(event) {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const far = event.shiftKey ? 4 : 1;
    const pan = { ArrowLeft: [1, 0], ArrowRight: [-1, 0], ArrowUp: [0, 1], ArrowDown: [0, -1] }[event.key];
    const act = {
      "+": this.zoomIn, "=": this.zoomIn, "-": this.zoomOut, _: this.zoomOut,
      0: () => this.fit(), f: () => this.fit(),
      n: () => this.#step(1), p: () => this.#step(-1),
      w: () => this.#place(), Enter: () => this.#enter(),
      Escape: this.#pick && (() => this.pickPlace(null)),
    }[event.key];
    if (pan) {
      this.#isFollowing = false;
      this.#camera.panBy(pan[0] * KEY_PAN_PX * far, pan[1] * KEY_PAN_PX * far);
      this.repaint();
    } else if (act) {
      act();
    } else {
      return;
    }
    event.preventDefault();
    event.stopPropagation();
  }

  #place() {
    this.#canvas.dispatchEvent(new CustomEvent("place", { bubbles: true, detail: this.middle() }));
  }

  #enter() {
    if (this.#pick) {
      this.#pick.take(this.middle());
      this.pickPlace(null);
    } else if (store.selected) {
      this.#canvas.dispatchEvent(new CustomEvent("open", { bubbles: true }));
    }
  }

  /** Selects the next mark, ordered by name. */
  #step(direction) {
    const marks = this.#everything()
      .filter((mark) => mark.placed)
      .sort((a, b) => (a.label + a.id < b.label + b.id ? -1 : 1));
    if (marks.length === 0) return;
    const now = marks.findIndex((mark) => store.isSelected(mark.kind, mark.id));
    const next = marks[now < 0 ? 0 : (now + direction + marks.length) % marks.length];
    store.select({ kind: next.kind, id: next.id });
    announce(`${next.kind} ${next.label}${next.status ? ", " + next.status : ""}`);
  }
}

const distance = (a, b) => Math.hypot(a.x - b.x, a.y - b.y);

/** Updates the counts below the map. */
export function summarize() {
  const { entities, waypoints, annotations } = store.overlay;
  const counts = { fresh: 0, stale: 0, offline: 0 };
  let unplaced = 0;
  const now = store.now();
  for (const mark of entities.values()) {
    counts[activity(mark, now)]++;
    if (!mark.placed) unplaced++;
  }
  const isUsed = store.overlay.isPlaced || byId("tactical").dataset.wanted === "true";
  setAttribute(document.documentElement, "data-map", isUsed ? "on" : "off");
  if (!store.isLoaded.overlay) return;
  const all = store.overlay.isPartial ? store.overlay.counts : {};
  const ofAll = (kept, total, ...words) =>
    total > kept.size && kept.size > 0
      ? `${count(kept.size)} of ${plural(total, ...words)}`
      : plural(kept.size, ...words);
  setText(byId("map-entities"), ofAll(entities, all.entities, "entity", "entities"));
  setText(byId("map-waypoints"), ofAll(waypoints, all.waypoints, "waypoint"));
  setText(byId("map-annotations"), ofAll(annotations, all.annotations, "annotation"));
  setText(byId("map-stale"), counts.stale > 0 ? `${counts.stale} without updates for ${STALE_MS / 1000} s` : "");
  setText(byId("map-offline"), counts.offline > 0 ? `${counts.offline} offline` : "");
  setText(byId("map-unplaced"), unplaced > 0 ? `${unplaced} without a position` : "");
  const beyond = [entities, waypoints, annotations].flatMap((each) => [...each.values().filter((mark) => mark.placed && !mark.isOnMap)]);
  setText(byId("map-beyond"), beyond.length > 0 ? `${beyond.length} too far away to show` : "");
}

/** Formats the position of a mark that has one. */
export function placeWords(mark) {
  const coordinates = mark.value.position.slice(0, 3).filter((value) => Number.isFinite(numberOf(value)));
  return coordinates.map((value) => digits(value).replace(/^-/, "−")).join(", ");
}

export const ageWords = (mark) => `${age(ageMs(mark, store.now()))} ago`;
