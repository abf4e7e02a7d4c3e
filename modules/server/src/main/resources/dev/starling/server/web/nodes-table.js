// Sortable and filterable table of all nodes. In a large fleet, FleetRow.java selects the leaves by the same rules.

import { byId, h, keyed, setAttribute, setText } from "./dom.js";
import { SHOWN_ROWS, want } from "./fleet.js";
import { age, alias, bitRate, byName, bytes, count, middle, millis, percent, rating, tagPieces, tagTexts } from "./format.js";
import { store } from "./store.js";
import { badge, nodeName, sparkline } from "./symbols.js";
import { causes, troubleWords, urgency } from "./trouble.js";

const QUALITY_ORDER = { disconnected: 0, poor: 1, degraded: 2, good: 3, excellent: 4 };

const SHOWN_TAGS = 6;

const COLUMNS = {
  node: () => 0, // The name decides all ties.
  status: urgency,
  quality: (node) => QUALITY_ORDER[node.quality] ?? -1,
  p50: (node) => -(node.p50RttMs ?? -1),
  p99: (node) => -(node.p99RttMs ?? -1),
  loss: (node) => -node.loss,
  memory: (node) => -(node.process?.heapUsed ?? -1),
  sending: (node) => -(node.link?.connection?.sentBitsPerSecond ?? -1),
  queue: (node) => -(node.link?.queued ?? -1),
  sent: (node) => -(node.link?.sent ?? -1),
  dropped: (node) => -(node.link?.dropped ?? -1),
};

let sortedBy = "status";
let isReversed = false;

export function start() {
  for (const button of document.querySelectorAll("#nodes-table [data-sort]")) {
    button.addEventListener("click", () => {
      isReversed = sortedBy === button.dataset.sort && !isReversed;
      sortedBy = button.dataset.sort;
      draw();
    });
  }
  for (const link of document.querySelectorAll("[data-filter]")) {
    link.addEventListener("click", () => {
      byId("nodes-filter").value = link.dataset.filter;
      draw();
    });
  }
  byId("nodes-filter").addEventListener("input", draw);
  store.on(["nodes", "topology", "self", "selection"], draw);
}

function draw() {
  for (const button of document.querySelectorAll("#nodes-table [data-sort]")) {
    const isChosen = button.dataset.sort === sortedBy;
    setAttribute(button.closest("th"), "aria-sort", isChosen ? (isReversed ? "descending" : "ascending") : null);
  }
  const wanted = byId("nodes-filter").value.toLowerCase().trim();
  want(wanted, sortedBy, isReversed);
  const figure = COLUMNS[sortedBy];
  const all = store.fleet();
  const nodes = all
    .filter((node) => [node.node, node.status, node.role, node.quality, kindOf(node), node.process?.version, node.commit, ...tagTexts(node), ...troubleWords(node)].filter(Boolean).join(" ").toLowerCase().includes(wanted))
    .sort((a, b) => compare(figure(a), figure(b)) || byName(a.node, b.node));
  if (isReversed) nodes.reverse();
  keyed(byId("nodes-rows"), nodes.slice(0, SHOWN_ROWS), (node) => node.node, create, update);
  const shown = Math.min(nodes.length, SHOWN_ROWS);
  const { totals } = store;
  const isSearching = totals !== null && totals.search !== wanted;
  const size = totals ? all.filter(isAlwaysListed).length + totals.leaves + totals.absent : all.length;
  const matches = totals ? nodes.filter(isAlwaysListed).length + totals.matches : nodes.length;
  setText(byId("nodes-count"), shown < size ? `${shown} of ${count(size)}` : "");
  byId("nodes-note").hidden = !all.some((node) => !node.isSelf && !node.leaf && node.kind === "starling");
  byId("nodes-empty").hidden = store.isLoaded.nodes && !isSearching && shown > 0 && shown >= matches;
  setText(
    byId("nodes-empty"),
    !store.isLoaded.nodes ? "Loading…"
    : isSearching ? "Searching…"
    : shown === 0 ? "No node matches the filter." : `${count(matches - shown)} more are not shown. Use the filter to find them.`,
  );
}

const isAlwaysListed = (node) => node.isSelf || !(node.leaf || node.status === "absent");

const compare = (a, b) => (a < b ? -1 : a > b ? 1 : 0);

function create(node) {
  const parts = {
    status: badge("status"),
    role: badge("role"),
    quality: badge("quality"),
    rating: h("span", { class: "second rating", "data-term": "quality" }),
    spark: sparkline(),
    last: h("span", { class: "spark-last" }),
    via: h("span", { class: "via", "data-term": "via" }),
    kind: h("span", { class: "kind-tag" }),
    version: h("span", { class: "dim" }),
    tags: h("span", { class: "tags" }),
    causes: h("span", { class: "causes" }),
    pending: h("span", { class: "flag", "data-term": "pending" }),
    uptime: h("span", { class: "second", "data-term": "uptime" }),
    heap: h("span", {}),
    cpu: h("span", { class: "second" }),
    sentRate: h("span", {}),
    delay: h("span", { class: "second", "data-term": "queueDelay" }),
    overloaded: h("span", { class: "second overloaded", "data-term": "overloaded" }),
  };
  const figure = (name, label) => {
    parts[name] = h("td", { role: "cell", class: "num", "data-label": label });
    return parts[name];
  };
  const look = () => {
    store.select({ kind: "node", id: node.node });
    row.dispatchEvent(new CustomEvent("open", { bubbles: true }));
  };
  const name = h(
    "button",
    { class: "node-link", type: "button", onclick: look },
    nodeName(node.node),
  );
  const row = h(
    "tr",
    { role: "row", "data-node": node.node },
    h(
      "th",
      { role: "rowheader", scope: "row", class: "cell-name" },
      name,
      h("div", { class: "under-name" }, parts.role.element, parts.kind, parts.causes, parts.pending, parts.version, parts.tags),
    ),
    h("td", { role: "cell", class: "cell-status" }, parts.status.element, parts.uptime),
    h("td", { role: "cell", class: "cell-quality" }, parts.quality.element, parts.rating, parts.via, parts.overloaded),
    h("td", { role: "cell", class: "cell-spark" }, h("div", { class: "spark-box" }, parts.spark.element, parts.last)),
    figure("p50", "p50"),
    figure("p99", "p99"),
    figure("loss", "loss"),
    figure("memory", "memory"),
    figure("queue", "queued"),
    figure("sent", "sent"),
    figure("dropped", "dropped"),
    figure("sending", "sending"),
  );
  parts.memory.append(parts.heap, parts.cpu);
  parts.sending.append(parts.sentRate, parts.delay);
  row.parts = parts;
  return row;
}

function update(row, node) {
  const { parts } = row;
  const isSelected = store.isSelected("node", node.node);
  setAttribute(row, "class", `is-${node.status}${isSelected ? " is-selected" : ""}`);
  parts.status.set(node.status);
  setText(parts.causes, causes(node));
  setAttribute(parts.causes, "title", node.problems?.map(({ text }) => text).join("\n"));
  setText(parts.pending, node.pending ? `${count(node.pending)} pending` : "");
  parts.role.set(node.role);
  parts.role.element.hidden = node.role === null;
  if (node.isSelf) parts.quality.set(null, "this node");
  else parts.quality.set(node.status === "down" ? null : node.quality);
  setText(parts.rating, rating(node));
  const history = node.rttHistoryMs;
  parts.spark.draw(history);
  parts.spark.label(
    history.length === 0
      ? "no round trips yet"
      : `last ${history.length} round trips, ${millis(Math.min(...history))} to ${millis(Math.max(...history))}`,
  );
  setText(parts.last, millis(node.lastRttMs));
  setText(parts.via, node.via ? `via ${middle(alias(node.via), 14)}` : "");
  setText(parts.kind, kindOf(node) === "starling" ? "" : kindOf(node).toUpperCase());
  setAttribute(parts.kind, "data-term", kindOf(node));
  const tags = tagTexts(node);
  if (tags.length > SHOWN_TAGS) tags.push(`${tags.splice(SHOWN_TAGS - 1).length} more`);
  keyed(parts.tags, tags, (tag) => tag, (tag) => h("span", { class: "tag", title: tag }, ...tagPieces(tag)), () => {});
  const load = node.process;
  setText(parts.version, node.commit ?? load?.version ?? "");
  setText(parts.heap, bytes(load?.heapUsed));
  setAttribute(parts.memory, "title", load ? `${bytes(load.heapUsed)} of ${bytes(load.heapMax)} heap memory` : null);
  setAttribute(parts.memory, "data-alarm", load && load.heapUsed > 0.9 * load.heapMax);
  setText(parts.cpu, load ? percent(load.cpu) : "");
  setText(parts.uptime, load ? `up ${age(load.uptimeMs)}` : "");
  setText(parts.p50, millis(node.p50RttMs));
  setText(parts.p99, millis(node.p99RttMs));
  setText(parts.loss, percent(node.loss));
  setText(parts.queue, count(node.link?.queued));
  setText(parts.sent, count(node.link?.sent));
  setText(parts.dropped, count(node.link?.dropped));
  setAttribute(parts.loss, "data-alarm", node.loss >= 0.05);
  setAttribute(parts.dropped, "data-alarm", (node.link?.dropped ?? 0) > 0);
  setAttribute(parts.queue, "data-alarm", (node.link?.queued ?? 0) > 0);
  updateLoad(parts, node.link);
}

/** The figures of a relayed node are those of the connection to its relay, and stand in parentheses. */
function updateLoad(parts, link) {
  const connection = link?.connection;
  const marked = (text) => (link.via ? `(${text})` : text);
  const rate = connection?.rateBitsPerSecond ? `of ${bitRate(connection.rateBitsPerSecond)}, ` : "";
  setText(parts.sentRate, connection ? marked(bitRate(connection.sentBitsPerSecond)) : "–");
  setText(parts.delay, connection ? marked(`${rate}+${millis(connection.queueDelayMs)}`) : "");
  setText(parts.overloaded, connection?.overloaded && !link.via ? "overloaded" : "");
  setAttribute(parts.sending, "title", connection && link.via ? `connection to the relay ${link.via}` : null);
}

function kindOf(node) {
  return node.leaf ? "leaf" : node.kind;
}
