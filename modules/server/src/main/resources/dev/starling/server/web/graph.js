// Graph of the swarm as this node sees it: this node in the center, with lines to the nodes that it
// is connected to, and from relays to the nodes behind them.

import { byId, h, keyed, magnification, setAttribute, setText, svg } from "./dom.js";
import { alias, byName as compareNames, count, middle, millis } from "./format.js";
import { place, relayOf } from "./graph-layout.js";
import { Room } from "./graph-room.js";
import { store } from "./store.js";
import { rolePaths } from "./symbols.js";
import { hasProblems, urgency } from "./trouble.js";

/** With more nodes, only the selected link is labeled. */
const LABELED_LINKS = 12;
const LABELED_NODES = 40;
/** Of more leaves, those in the worst trouble are drawn. */
const DRAWN_LEAVES = 16;
/** Relative positions of a label on its link, the best first. */
const LABEL_AT = [0.56, 0.64, 0.48, 0.72, 0.4, 0.8];
const LINE_HEIGHT = 15;

const SHAPES = {
  commander: (r) => `M0 ${-r}A${r} ${r} 0 1 1 0 ${r}A${r} ${r} 0 1 1 0 ${-r}z`,
  wingmate: (r) => `M0 ${-r}A${r} ${r} 0 1 1 0 ${r}A${r} ${r} 0 1 1 0 ${-r}z`,
  observer: (r) => {
    const a = r * 0.9;
    return `M${-a} ${-a}H${a}V${a}H${-a}z`;
  },
  relay: (r) => {
    const a = r * 1.2;
    return `M0 ${-a}L${a} 0 0 ${a} ${-a} 0z`;
  },
  none: (r) => {
    const [a, b] = [r * 0.87, r * 0.5];
    return `M0 ${-r}L${a} ${-b}V${b}L0 ${r} ${-a} ${b}V${-b}z`;
  },
};

export class Graph {
  #root;
  #links;
  #nodes;
  #current = null;
  #size = { width: 0, height: 0 };

  constructor(container) {
    this.#links = svg("g", { class: "g-links", "aria-hidden": "true" });
    this.#nodes = svg("g", { class: "g-nodes" });
    this.#root = svg(
      "svg",
      { class: "graph", role: "group", "aria-label": "Nodes and links. Use the arrow keys to move between nodes." },
      this.#links,
      this.#nodes,
    );
    container.append(this.#root);
    this.#root.addEventListener("keydown", (event) => this.#onKey(event));
    new ResizeObserver(([entry]) => {
      const unit = magnification();
      this.#size = { width: entry.contentRect.width / unit, height: entry.contentRect.height / unit };
      this.#draw();
    }).observe(container);
    store.on(["nodes", "topology", "self", "selection"], () => this.#draw());
  }

  #draw() {
    const { width, height } = this.#size;
    const members = drawnMembers();
    if (width === 0 || members.length === 0) return;
    setAttribute(this.#root, "viewBox", `0 0 ${width} ${height}`);
    const layout = place(members, width, height);
    const isDense = members.length > LABELED_NODES;
    setAttribute(this.#root, "data-dense", isDense);
    const labelLinks = members.length <= LABELED_LINKS + 1 && width > 420;
    const room = new Room(width, height);
    this.#drawNodes(members, layout, isDense);
    this.#placeWords(members, layout, room);
    this.#drawLinks(members, layout, labelLinks, room);
  }

  #drawLinks(members, layout, labelLinks, room) {
    const byName = new Map(members.map((member) => [member.node, member]));
    keyed(
      this.#links,
      members.filter((member) => !member.isSelf),
      (member) => member.node,
      () =>
        svg("g", {}, svg("path", { class: "g-line" }),
          svg("g", { class: "g-line-label" }, svg("rect", { rx: 7, height: 16, y: -8 }), svg("text", { dy: "0.35em" }))),
      (group, member) => {
        const relay = relayOf(member, byName);
        const from = layout.get(relay?.node ?? store.self.name);
        const to = layout.get(member.node);
        const quality = member.status === "down" ? "none" : relay ? "via" : member.quality ?? "disconnected";
        setAttribute(group, "class", `g-link q-${quality}`);
        setAttribute(group, "data-peer", member.node);
        const [line, label] = group.children;
        setAttribute(line, "d", `M${from.x} ${from.y}L${to.x} ${to.y}`);
        this.#labelLink(label, member, relay, from, to, labelLinks, room);
      },
    );
  }

  #labelLink(label, member, relay, from, to, isShown, room) {
    const text = linkText(member);
    const half = text.length * 3 + 8;
    const isWanted = member.status !== "down" && !relay && (isShown || store.isSelected("node", member.node));
    const along = (part) => ({ x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part, width: 2 * half, height: 16 });
    const spot = isWanted && room.take(LABEL_AT.map(along));
    label.style.display = spot ? "" : "none";
    if (!spot) return;
    const [box, words] = label.children;
    if (words.textContent !== text) {
      setText(words, text);
      setAttribute(box, "x", -half);
      setAttribute(box, "width", half * 2);
    }
    setAttribute(label, "transform", `translate(${spot.x} ${spot.y})`);
  }

  #drawNodes(members, layout, isDense) {
    if (!members.some((member) => member.node === this.#current)) this.#current = members[0].node;
    keyed(
      this.#nodes,
      members,
      (member) => member.node,
      (member) => this.#createNode(member.node),
      (group, member) => this.#updateNode(group, member, layout.get(member.node), isDense),
    );
  }

  #createNode(node) {
    const group = svg(
      "g",
      { role: "button", "data-node": node },
      svg("circle", { class: "g-focus" }),
      svg("path", { class: "g-shape" }),
      svg("g", { class: "g-role" }),
      svg("g", { class: "g-crown" }, ...rolePaths("commander").map((d) => svg("path", { d }))),
      svg("g", { class: "g-badge" }, svg("circle", { r: 7 }), svg("text", { dy: "0.36em" })),
      svg("text", { class: "g-name" }),
      svg("text", { class: "g-what" }),
      svg("title", {}, node),
    );
    const look = () => {
      store.select({ kind: "node", id: node });
      group.dispatchEvent(new CustomEvent("open", { bubbles: true }));
    };
    group.addEventListener("click", look);
    group.addEventListener("focus", () => (this.#current = node));
    group.addEventListener("keydown", (event) => {
      if (event.key === "Enter" || event.key === " ") {
        event.preventDefault();
        look();
      }
    });
    return group;
  }

  #updateNode(group, member, at, isDense) {
    const isCommander = store.commander() === member.node;
    const role = member.role ?? "none";
    const isSelected = store.isSelected("node", member.node);
    setAttribute(
      group,
      "class",
      `g-node is-${member.status} role-${role}${isCommander ? " is-commander" : ""}` +
        `${member.isSelf ? " is-self" : ""}${isSelected ? " is-selected" : ""} kind-${member.kind}` +
        (hasProblems(member) ? " has-problems" : ""),
    );
    setAttribute(group, "transform", `translate(${at.x} ${at.y})`);
    setAttribute(group, "tabindex", member.node === this.#current ? 0 : -1);
    setAttribute(group, "aria-label", words(member, isCommander));
    const [focus, shape, icon, crown, badge, name, what] = group.children;
    setAttribute(focus, "r", at.r + 6);
    setAttribute(shape, "d", (SHAPES[role] ?? SHAPES.none)(at.r));
    if (group.shownRole !== role) {
      group.shownRole = role;
      icon.replaceChildren(...rolePaths(role).map((d) => svg("path", { d })));
    }
    const scale = at.r / 13;
    setAttribute(icon, "transform", `scale(${scale}) translate(-8 -8)`);
    icon.style.display = at.r < 9 || role === "commander" ? "none" : "";
    const crownScale = scaleOfCrown(at);
    setAttribute(
      crown,
      "transform",
      role === "commander" || isCommander
        ? `translate(${-8 * crownScale} ${-at.r - 15 * crownScale}) scale(${crownScale})`
        : null,
    );
    crown.style.display = isCommander ? "" : "none";
    const sign = member.status === "suspect" ? "?" : member.status === "down" ? "×" : hasProblems(member) ? "!" : "";
    badge.style.display = sign ? "" : "none";
    setText(badge.children[1], sign);
    setAttribute(badge, "transform", `translate(${at.r * 0.85} ${at.r * 0.75})`);
    const isNamed = !isDense || isCommander || isSelected || member.isSelf || member.status !== "healthy";
    name.style.display = isNamed ? "" : "none";
    what.style.display = isNamed && !isDense ? "" : "none";
    setText(name, middle(alias(member.node), this.#size.width < 420 ? 16 : 24));
    setText(what, facts(member, this.#size.width < 420));
  }

  /** Places the words of all nodes, the important ones first. Leaves out what finds no room. */
  #placeWords(members, layout, room) {
    const rank = ({ node, isSelf, status }) =>
      [node === store.commander(), store.isSelected("node", node), isSelf, status !== "healthy", true].indexOf(true);
    const labels = members.map((member, i) => {
      const at = layout.get(member.node);
      const crown = member.node === store.commander() ? 16 * scaleOfCrown(at) : 0;
      const side = 2 * at.r * (member.role === "relay" ? 1.2 : 1);
      const shape = { x: at.x, y: at.y - crown / 2, width: side, height: side + crown };
      room.reserve(shape);
      const lines = [...this.#nodes.children[i].querySelectorAll(".g-name, .g-what")].filter((line) => line.style.display === "");
      return { member, at, shape, lines, widths: lines.map((line) => line.getComputedTextLength()) };
    });
    for (const { member, at, shape, lines, widths } of labels.sort((a, b) => rank(a.member) - rank(b.member))) {
      const boxes = lines.flatMap((_, left) => this.#spots(member, at, shape, widths.slice(0, lines.length - left)));
      // The commander is named even between other nodes.
      const box = room.take(boxes) ?? (rank(member) === 0 ? room.reserve(boxes[0]) : null);
      lines.forEach((line, i) => {
        if (!box || i * LINE_HEIGHT >= box.height) {
          line.style.display = "none";
          return;
        }
        setAttribute(line, "x", box.x - at.x);
        setAttribute(line, "y", box.y - at.y - box.height / 2 + (i + 0.78) * LINE_HEIGHT);
      });
    }
  }

  /** Returns the places around a node for lines of these widths, first where no link passes. */
  #spots(member, at, shape, widths) {
    const [width, height] = [Math.max(...widths) + 4, widths.length * LINE_HEIGHT];
    const x = Math.max(width / 2 + 4, Math.min(at.x, this.#size.width - width / 2 - 4));
    const vertical = (sign) => ({ x, y: shape.y + sign * ((shape.height + height) / 2 + 4), width, height });
    const beside = (sign) => ({ x: at.x + sign * ((shape.width + width) / 2 + 5), y: at.y, width, height });
    const outward = at.y < this.#size.height * 0.48 && !member.isSelf ? -1 : 1;
    return [...(at.side ? [beside(at.side)] : []), vertical(outward), vertical(-outward), beside(1), beside(-1)];
  }

  #onKey(event) {
    const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
    const all = [...this.#nodes.children];
    const now = all.findIndex((group) => group.dataset.node === this.#current);
    let next = null;
    if (step) next = all[(now + step + all.length) % all.length];
    if (event.key === "Home") next = all[0];
    if (event.key === "End") next = all.at(-1);
    if (!next) return;
    event.preventDefault();
    for (const group of all) setAttribute(group, "tabindex", group === next ? 0 : -1);
    next.focus();
  }
}

function drawnMembers() {
  const members = store.members();
  const leaves = members.filter((member) => member.leaf && !member.isSelf);
  const omitted = new Set(leaves.sort((a, b) => urgency(a) - urgency(b) || compareNames(a.node, b.node)).slice(DRAWN_LEAVES));
  const total = store.totals?.leaves ?? leaves.length;
  setText(byId("graph-count"), total > DRAWN_LEAVES ? `${DRAWN_LEAVES} of ${count(total)} leaves` : "");
  return members.filter((member) => !omitted.has(member));
}

function linkText(member) {
  const rtt = member.lastRttMs === null ? "" : ` · ${millis(member.link?.rttMs ?? member.lastRttMs)}`;
  return `${member.quality ?? "unknown"}${rtt}`;
}

const scaleOfCrown = (at) => Math.max(0.9, at.r / 15);

/** Returns the text below a name. */
function facts(member, isNarrow) {
  const parts = [];
  if (member.status !== "healthy") parts.push(member.status);
  else if (hasProblems(member)) parts.push("problems");
  const isSaid = isNarrow && (member.isSelf || parts.length > 0 || member.via);
  if (member.role && member.status !== "down" && !isSaid) parts.push(member.leaf ? "leaf" : member.role);
  if (member.kind !== "starling") parts.push(member.kind.toUpperCase());
  if (member.isSelf) parts.push("this node");
  if (member.via && member.status !== "down") parts.push(`via ${middle(alias(member.via), 16)}`);
  return parts.join(" · ");
}

function words(member, isCommander) {
  const parts = [member.node, member.status];
  if (member.role) parts.push(member.role);
  if (member.leaf) parts.push("leaf");
  if (hasProblems(member)) parts.push("with problems");
  if (isCommander) parts.push("current commander");
  if (member.isSelf) parts.push("serves this page");
  else if (member.via) parts.push(`reached via ${member.via}`);
  else if (member.status !== "down") parts.push(`link ${linkText(member)}`);
  return parts.join(", ");
}

/** Creates the legend of the graph. */
export function legend() {
  const sample = (quality, word) =>
    h("span", { class: "legend-item", "data-term": word },
      svg("svg", { class: `legend-line q-${quality}`, viewBox: "0 0 28 8", "aria-hidden": "true" },
        svg("path", { class: "g-line", d: "M1 4H27" })),
      word);
  return h(
    "div",
    { class: "legend" },
    ...["excellent", "good", "degraded", "poor"].map((quality) => sample(quality, quality)),
    sample("via", "via"),
  );
}
