// Draws the tactical map on a canvas. Marks with the same style share a path, so that thousands of
// them need only a few calls.

import { isolated, palette, reducedMotion } from "./dom.js";
import { age as ageText, coordinate, middle } from "./format.js";
import { digitsOf, roundStep } from "./map-camera.js";
import { ageMs, freshness, glide, OFFLINE_MS, positionAt, STALE_MS } from "./overlay.js";

const GRID_PX = 90;
const MAX_LABELS = 90;
const LABEL_LENGTH = 22;
const LONE_LABEL_LENGTH = 40;
const LABEL_HEIGHT = 13;
/** Entities are drawn smaller if more are in view. */
const CROWDED = 400;

/**
 * Draws the map.
 *
 * @returns {boolean} whether an animation is in progress and needs another frame
 */
export function paint(context, camera, scene) {
  const colors = palette();
  context.clearRect(0, 0, camera.width, camera.height);
  context.lineJoin = "round";
  context.lineCap = "round";
  grid(context, camera, colors);
  const labels = new Labels(context, camera, colors);
  waypoints(context, camera, scene, colors, labels);
  annotations(context, camera, scene, colors, labels);
  const isMoving = entities(context, camera, scene, colors, labels);
  labels.draw();
  if (scene.cursor) cursor(context, camera, scene.cursor, colors);
  return isMoving;
}

function grid(context, camera, colors) {
  const step = roundStep(camera.scale, GRID_PX);
  const digits = digitsOf(step);
  context.strokeStyle = colors.grid;
  context.lineWidth = 1;
  context.fillStyle = colors["ink-3"];
  context.font = `10px ${colors.font}`;
  context.beginPath();
  const firstX = Math.ceil(camera.toX(0) / step) * step;
  for (let i = 0; ; i++) {
    const px = Math.round(camera.toScreenX(firstX + i * step)) + 0.5;
    if (px > camera.width || i > 200) break;
    context.moveTo(px, 0);
    context.lineTo(px, camera.height);
    if (px > 60) context.fillText(coordinate(firstX + i * step, digits), px + 4, camera.height - 6);
  }
  const firstY = Math.ceil(camera.toY(camera.height) / step) * step;
  for (let i = 0; ; i++) {
    const py = Math.round(camera.toScreenY(firstY + i * step)) + 0.5;
    if (py < 0 || i > 200) break;
    context.moveTo(0, py);
    context.lineTo(camera.width, py);
    if (py < camera.height - 24) context.fillText(coordinate(firstY + i * step, digits), 6, py - 4);
  }
  context.stroke();
}

function waypoints(context, camera, { overlay, isSelected }, colors, labels) {
  context.lineWidth = 1.8;
  for (const mark of overlay.waypoints.values()) {
    if (!mark.placed) continue;
    const [px, py] = [camera.toScreenX(mark.x), camera.toScreenY(mark.y)];
    if (isOutside(camera, px, py)) continue;
    const isChosen = isSelected("waypoint", mark.id);
    if (isChosen) halo(context, px, py - 8, 16, colors);
    context.strokeStyle = colors.way;
    context.fillStyle = colors.way;
    // A flag. The foot of the pole marks the position.
    context.beginPath();
    context.moveTo(px, py);
    context.lineTo(px, py - 18);
    context.stroke();
    context.beginPath();
    context.moveTo(px, py - 18);
    context.lineTo(px + 12, py - 14);
    context.lineTo(px, py - 10);
    context.closePath();
    context.fill();
    context.beginPath();
    context.arc(px, py, 2.4, 0, 7);
    context.fill();
    labels.add(px, py - 8, 13, [mark.label], colors.way, isChosen ? 3 : 1);
  }
}

function annotations(context, camera, { overlay, isSelected }, colors, labels) {
  for (const mark of overlay.annotations.values()) {
    if (!mark.placed) continue;
    const [px, py] = [camera.toScreenX(mark.x), camera.toScreenY(mark.y)];
    if (isOutside(camera, px, py)) continue;
    const isChosen = isSelected("annotation", mark.id);
    if (isChosen) halo(context, px, py, 15, colors);
    context.fillStyle = colors.surface;
    context.strokeStyle = colors.note;
    context.lineWidth = 1.6;
    context.beginPath();
    context.roundRect(px - 7, py - 7, 14, 14, 3);
    context.fill();
    context.moveTo(px - 4, py - 2.5);
    context.lineTo(px + 4, py - 2.5);
    context.moveTo(px - 4, py + 2);
    context.lineTo(px + 1.5, py + 2);
    context.stroke();
    labels.add(px, py, 9, [mark.label], colors.note, isChosen ? 3 : 1);
  }
}

/** Returns the opacity of an entity, which decreases with its age until it is offline. */
function clarity(age) {
  if (age <= STALE_MS) return 1;
  return Math.max(0.4, 1 - (0.6 * (age - STALE_MS)) / (OFFLINE_MS - STALE_MS));
}

/** Number of opacity levels. Each level is one path. */
const STEPS = 4;

function entities(context, camera, scene, colors, labels) {
  const { overlay, isSelected, now } = scene;
  const clock = reducedMotion.matches ? Infinity : performance.now();
  const looks = new Map();
  const inView = [];
  let isMoving = false;
  for (const mark of overlay.entities.values()) {
    if (!mark.placed) continue;
    if (clock !== Infinity && glide(mark, clock) < 1) isMoving = true;
    const [x, y] = clock === Infinity ? [mark.x, mark.y] : positionAt(mark, clock);
    const px = camera.toScreenX(x);
    const py = camera.toScreenY(y);
    if (isOutside(camera, px, py)) continue;
    inView.push({ mark, px, py });
  }
  const size = inView.length > CROWDED * 3 ? 4 : inView.length > CROWDED ? 5.5 : 8;
  for (const seen of inView) {
    const age = ageMs(seen.mark, now);
    const fresh = freshness(age);
    const look = fresh === "offline" ? "offline" : Math.ceil(clarity(age) * STEPS) / STEPS;
    if (!looks.has(look)) looks.set(look, new Path2D());
    outline(looks.get(look), seen.px, seen.py, seen.mark.heading, size);
    const isChosen = isSelected("entity", seen.mark.id);
    if (isChosen) halo(context, seen.px, seen.py, size + 9, colors);
    if (isChosen || inView.length <= MAX_LABELS) {
      const since = fresh === "fresh" ? null : `${ageText(age)} ago`;
      const words = [seen.mark.label, since, fresh === "offline" ? null : seen.mark.status].filter(Boolean);
      labels.add(seen.px, seen.py, size + 4, words, fresh === "fresh" ? colors.ink : colors["ink-3"], isChosen ? 3 : 0);
    }
  }
  for (const [look, path] of looks) fillLook(context, look, path, colors, size);
  scene.shown(inView, size);
  return isMoving;
}

function fillLook(context, look, path, colors, size) {
  context.save();
  if (look === "offline") {
    context.strokeStyle = colors["ink-3"];
    context.lineWidth = size > 5 ? 1.4 : 1;
    if (size > 5) context.setLineDash([2.5, 2.5]);
    context.stroke(path);
  } else {
    context.globalAlpha = look;
    context.fillStyle = colors.accent;
    context.fill(path);
    if (size > 5) {
      context.strokeStyle = colors.surface;
      context.lineWidth = 1;
      context.stroke(path);
    }
  }
  context.restore();
}

/** Adds an arrowhead in the direction of the heading (clockwise from north), or a dot without a heading. */
function outline(path, px, py, heading, size) {
  if (heading === null) {
    path.moveTo(px + size * 0.7, py);
    path.arc(px, py, size * 0.7, 0, 7);
    return;
  }
  const angle = (heading * Math.PI) / 180;
  const [sin, cos] = [Math.sin(angle), Math.cos(angle)];
  const to = (right, up) => [px + right * cos + up * sin, py + right * sin - up * cos];
  path.moveTo(...to(0, size * 1.25));
  path.lineTo(...to(size * 0.8, -size * 0.85));
  path.lineTo(...to(0, -size * 0.4));
  path.lineTo(...to(-size * 0.8, -size * 0.85));
  // Return to the tip explicitly: closePath is slow, since it traverses the whole path of thousands of marks.
  path.lineTo(...to(0, size * 1.25));
}

function halo(context, px, py, radius, colors) {
  context.save();
  context.fillStyle = colors["accent-soft"];
  context.strokeStyle = colors.accent;
  context.lineWidth = 1.5;
  context.beginPath();
  context.arc(px, py, radius, 0, 7);
  context.fill();
  context.stroke();
  context.restore();
}

function cursor(context, camera, at, colors) {
  const [px, py] = [camera.toScreenX(at.x), camera.toScreenY(at.y)];
  context.strokeStyle = colors.accent;
  context.lineWidth = 1.6;
  context.beginPath();
  context.arc(px, py, 9, 0, 7);
  for (const [dx, dy] of [[1, 0], [-1, 0], [0, 1], [0, -1]]) {
    context.moveTo(px + dx * 5, py + dy * 5);
    context.lineTo(px + dx * 15, py + dy * 15);
  }
  context.stroke();
}

const isOutside = (camera, px, py) =>
  px < -30 || py < -30 || px > camera.width + 30 || py > camera.height + 30;

/** Places labels below or above marks without overlaps, the most important first. */
class Labels {
  #context;
  #camera;
  #colors;
  #wanted = [];

  constructor(context, camera, colors) {
    this.#context = context;
    this.#camera = camera;
    this.#colors = colors;
  }

  /** Adds a label of one or more pieces, for a mark with a radius in pixels. */
  add(px, py, radius, pieces, color, weight) {
    if (this.#wanted.length < 4 * MAX_LABELS || weight > 1) {
      const text = pieces.map((piece) => isolated(middle(piece, pieces.length > 1 ? LABEL_LENGTH : LONE_LABEL_LENGTH))).join(" · ");
      this.#wanted.push({ px, py, radius, text, color, weight });
    }
  }

  draw() {
    const context = this.#context;
    context.font = `500 11px ${this.#colors.font}`;
    context.textAlign = "center";
    context.textBaseline = "top";
    context.lineWidth = 3;
    context.strokeStyle = this.#colors.raised;
    const wanted = this.#wanted.sort((a, b) => b.weight - a.weight);
    const taken = wanted.slice(0, MAX_LABELS * 2).map((mark) => around(mark, 6));
    let shown = 0;
    for (const mark of wanted) {
      const half = context.measureText(mark.text).width / 2 + 2;
      const x = Math.max(half, Math.min(this.#camera.width - half, mark.px));
      const tops = [mark.py + mark.radius, mark.py - mark.radius - LABEL_HEIGHT];
      const boxes = tops.map((top) => ({ left: x - half, right: x + half, top, bottom: top + LABEL_HEIGHT }));
      const free = boxes.find((box) => !taken.some((other) => overlaps(box, other)));
      const box = free ?? (mark.weight > 1 ? boxes[0] : null);
      if (!box || shown === MAX_LABELS) continue;
      shown++;
      taken.push(box);
      context.strokeText(mark.text, x, box.top);
      context.fillStyle = mark.color;
      context.fillText(mark.text, x, box.top);
    }
    context.textAlign = "left";
    context.textBaseline = "alphabetic";
  }
}

const around = ({ px, py }, far) => ({ left: px - far, right: px + far, top: py - far, bottom: py + far });

const overlaps = (a, b) =>
  a.left < b.right && a.right > b.left && a.top < b.bottom && a.bottom > b.top;
