// Finds places for the labels of the graph, so that none covers a node or another label.

/** @typedef {{x: number, y: number, width: number, height: number}} Box by its center */

const GAP = 2;

export class Room {
  #width;
  #height;
  /** @type {Box[]} */
  #taken = [];

  /**
   * @param {number} width
   * @param {number} height
   */
  constructor(width, height) {
    this.#width = width;
    this.#height = height;
  }

  /**
   * @template {Box} T
   * @param {T} box
   */
  reserve(box) {
    this.#taken.push(box);
    return box;
  }

  /**
   * Reserves and returns the first box that is free and within the graph; undefined if none is.
   *
   * @template {Box} T
   * @param {T[]} boxes
   */
  take(boxes) {
    const free = boxes.find((box) => this.#contains(box) && !this.#taken.some((other) => touch(box, other)));
    return free && this.reserve(free);
  }

  /** @param {Box} box */
  #contains({ x, y, width, height }) {
    return Math.min(x, this.#width - x) >= width / 2 && Math.min(y, this.#height - y) >= height / 2;
  }
}

/**
 * @param {Box} a
 * @param {Box} b
 */
function touch(a, b) {
  return Math.abs(a.x - b.x) < (a.width + b.width) / 2 + GAP && Math.abs(a.y - b.y) < (a.height + b.height) / 2 + GAP;
}
