// The state of the page, with change listeners. Listeners run at most once per frame.

import { setNames } from "./format.js";
import { EventLog } from "./log.js";
import { Overlay } from "./overlay.js";

/** Number of samples: one per second, for five minutes. */
export const WINDOW = 300;

class Store {
  self = null;
  /** Elements of /nodes by name. Each has a field `link` with its element of /links, or null. */
  nodes = new Map();
  /** Receivers of stored messages that are no members. */
  absent = [];
  /** @type {Record<string, any> | null} Figures of all other nodes; null if `nodes` and `absent` are complete. */
  totals = null;
  topology = null;
  /** @type {{wanted: number, seats: {node: string, state: string}[], leader?: string | null} | null} */
  voters = null;
  overlay = new Overlay();
  log = new EventLog();
  /** What has been read from the node. Until then, an empty list does not mean that there is nothing. */
  isLoaded = { nodes: false, overlay: false };
  /** One sample per second, oldest first. */
  traffic = { sent: [], dropped: [], changes: [], unsettled: [], rtt: [], at: [] };
  /** Clock of the node minus clock of the browser. */
  skewMs = 0;
  /** @type {{kind: string, id: string} | null} */
  selected = null;
  /** Number of members that are out of sync with the node; null if unknown. */
  unsettled = null;

  #listeners = [];
  #dirty = new Set();
  #scheduled = false;

  /** Returns the node's time in milliseconds since the epoch. */
  now() {
    return Date.now() + this.skewMs;
  }

  /** Calls a listener now, and after each change of these topics. */
  on(topics, listener) {
    this.#listeners.push({ topics, listener });
    listener(new Set(topics));
  }

  touch(...topics) {
    for (const topic of topics) this.#dirty.add(topic);
    if (!this.#scheduled) {
      this.#scheduled = true;
      requestAnimationFrame(() => this.#flush());
    }
  }

  #flush() {
    this.#scheduled = false;
    const dirty = this.#dirty;
    this.#dirty = new Set();
    for (const { topics, listener } of this.#listeners) {
      if (topics.some((topic) => dirty.has(topic))) listener(dirty);
    }
  }

  /** Adds a line about the page itself to the events. */
  remark(text) {
    this.log.add({ at: this.now(), type: "page", text });
    this.touch("log");
  }

  /** Selects {kind: "node" | "entity" | "waypoint" | "annotation", id}, or null for nothing. */
  select(what) {
    this.selected = what;
    this.touch("selection");
  }

  isSelected(kind, id) {
    return this.selected !== null && this.selected.kind === kind && this.selected.id === id;
  }

  commander() {
    return this.topology?.commander ?? null;
  }

  /** Returns whether the node can store messages. */
  hasOutbox() {
    return this.self?.outbox?.enabled === true;
  }

  /** Returns the receivers that keep failing on a stored message. */
  blocked() {
    const problems = (this.self?.problems ?? []).filter(({ code }) => code === "outbox-blocked");
    return new Set(problems.map(({ subject }) => subject.slice(0, subject.lastIndexOf(" ["))));
  }

  /** Returns the members, and the absent receivers of stored messages. */
  fleet() {
    const absent = this.absent.filter(({ node }) => !this.nodes.has(node));
    const unknown = { status: "absent", kind: "", role: null, quality: null, loss: null, rttHistoryMs: [] };
    return [...this.members(), ...absent.map((receiver) => ({ ...unknown, ...receiver }))];
  }

  /** Returns all nodes with their roles, this node first. */
  members() {
    const roles = new Map((this.topology?.nodes ?? []).map((node) => [node.node, node.role]));
    const members = [];
    if (this.self) {
      members.push({
        node: this.self.name,
        kind: "starling",
        leaf: this.self.leaf,
        status: "healthy",
        role: this.topology?.role ?? this.self.role,
        isSelf: true,
        via: null,
        quality: null,
        link: null,
        commit: this.self.commit ?? null,
        process: this.self.process ?? null,
        tags: this.self.tags,
        rttHistoryMs: [],
        loss: null,
      });
    }
    const blocked = this.blocked();
    for (const node of this.nodes.values()) {
      members.push({ ...node, role: node.role ?? roles.get(node.node) ?? null, isSelf: false, isBlocked: blocked.has(node.node) });
    }
    return members;
  }

  setSelf(node) {
    this.skewMs = node.startedAt + node.uptimeMs - Date.now();
    this.self = node;
    this.touch("self");
  }

  /** Updates the nodes from responses of /nodes and /links. */
  setNodes(nodes, links) {
    const byName = new Map(links.map((link) => [link.node, link]));
    this.nodes = new Map(
      nodes.map((node) => [node.node, { ...node, link: byName.get(node.node) ?? null }]),
    );
    setNames([...(this.self ? [this.self.name] : []), ...this.nodes.keys()]);
    this.isLoaded.nodes = true;
    this.touch("nodes");
  }

  clear() {
    this.nodes = new Map();
    this.topology = null;
    this.overlay.clear();
    this.touch("nodes", "topology", "overlay", "self");
  }
}

export const store = new Store();
