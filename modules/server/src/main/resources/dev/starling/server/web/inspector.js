// Details of the selected node, entity, waypoint or annotation.

import * as drawer from "./drawer.js";
import { byId, h, setText } from "./dom.js";
import { filterBy } from "./events.js";
import { age, bitRate, bytes, clock, count, jsonPieces, middle, millis, oneLine, percent, rating, tagPieces, tagTexts } from "./format.js";
import { messageForm, moveForm, removeForm, roleForm } from "./forms.js";
import { ageWords, placeWords } from "./map.js";
import { activity, KINDS } from "./overlay.js";
import { pendingFor } from "./sent.js";
import { store } from "./store.js";
import { badge, sparkline } from "./symbols.js";
import { problemList } from "./trouble.js";

const MAX_TITLE = 120;

let facts = null;
let map = null;

export function start(tacticalMap) {
  map = tacticalMap;
  store.on(["selection"], open);
  store.on(["self", "nodes", "topology", "overlay", "traffic"], () => facts?.());
  document.addEventListener("open", () => requestAnimationFrame(() => requestAnimationFrame(drawer.focus)));
}

function open() {
  const { selected } = store;
  if (selected === null) {
    if (facts) drawer.close();
    return;
  }
  const [title, content, update] = selected.kind === "node" ? ofNode(selected.id) : ofMark(selected);
  byId("drawer-body").dataset.focus = "title";
  drawer.show(title, content, () => {
    facts = null;
    map.setCursor(null);
    map.pickPlace(null);
    if (store.selected === selected) store.select(null);
  });
  facts = update;
  update();
  const mark = store.overlay.get(selected.kind, selected.id);
  if (mark?.placed) map.reveal(mark);
}

/** Creates a list of labels and values. A value is text, pieces of text, or an element. */
function factList(rows) {
  const cells = rows.map(([label, key]) => [h("dt", { "data-term": key }, label), h("dd", {})]);
  const list = h("dl", { class: "facts" }, ...cells.flat());
  return {
    list,
    set(values) {
      values.forEach((value, i) => {
        const [label, cell] = cells[i];
        const isKnown = value !== null && value !== undefined;
        label.hidden = cell.hidden = !isKnown;
        if (!isKnown) return;
        if (value instanceof Element) {
          if (cell.firstChild !== value) cell.replaceChildren(value);
        } else {
          setText(cell, value);
        }
      });
    },
  };
}

const NODE_FACTS = [
  ["Name", "node"], ["Status", "status"], ["Role", "role"], ["Kind", ""], ["Tags", "tag"], ["Link", "quality"], ["Rated by", "quality"], ["Via", "via"],
  ["Sending", "sending"], ["Rate", "linkRate"], ["Queue delay", "queueDelay"],
  ["RTT", "rtt"], ["p50", "p50"], ["p99", "p99"], ["Loss", "loss"], ["Pending", "pending"], ["Queued", "queue"], ["Sent", "sent"],
  ["Dropped", "dropped"], ["Last seen", ""], ["Joined", ""], ["Version", ""], ["Running for", ""],
  ["Memory", "memory"], ["Processor", "cpu"], ["Incarnation", "incarnation"],
  ["Birth", "birth"],
];

function loadFacts(link) {
  const connection = link?.connection;
  if (!connection) return [null, null, null];
  return [
    `${bitRate(connection.sentBitsPerSecond)}${connection.overloaded ? ", overloaded" : ""}`,
    connection.rateBitsPerSecond === null ? "not full so far" : bitRate(connection.rateBitsPerSecond),
    millis(connection.queueDelayMs),
  ].map((text) => (link.via ? `${text} (to the relay)` : text));
}

function ofNode(id) {
  const { list, set } = factList(NODE_FACTS);
  const [status, role, quality] = [badge("status"), badge("role"), badge("quality")];
  const spark = sparkline();
  const isSelf = store.self?.name === id;
  const isVoter = store.topology?.nodes.some((node) => node.node === id && node.birth !== null);
  const note = h("p", { class: "hint" }, "This node is no longer listed.");
  const problems = problemList();
  const stored = section("Pending messages", pendingFor(id));
  stored.classList.add("first");
  stored.hidden = true;
  const chart = h("div", { class: "spark-large" }, spark.element);
  const update = () => {
    const node = store.fleet().find((member) => member.node === id);
    problems.set(node);
    note.hidden = Boolean(node);
    if (!node) return;
    status.set(node.status);
    if (node.pending) stored.hidden = false;
    chart.hidden = node.rttHistoryMs.length === 0;
    if (node.status === "absent") {
      set(NODE_FACTS.map(([label]) => ({ Name: id, Status: status.element, Pending: count(node.pending) })[label]));
      return;
    }
    role.set(node.role);
    quality.set(node.quality);
    if (!isSelf) spark.draw(node.rttHistoryMs);
    const birth = store.topology?.nodes.find((member) => member.node === id)?.birth;
    const { self } = store;
    const load = node.process;
    const tags = tagTexts(node).flatMap((tag) => ["\n", ...tagPieces(tag)]);
    set([
      id, status.element, role.element, node.leaf ? "leaf" : node.kind, tags.length > 0 ? tags.slice(1) : null,
      isSelf || node.status === "down" ? null : quality.element, rating(node) || null, node.via, ...loadFacts(node.link),
      isSelf ? null : h("span", { class: "num" }, `${millis(node.lastRttMs)} (${millis(node.avgRttMs)} on average)`),
      isSelf ? null : millis(node.p50RttMs), isSelf ? null : millis(node.p99RttMs),
      isSelf ? null : percent(node.loss), store.hasOutbox() && !isSelf ? count(node.pending) : null,
      node.link ? count(node.link.queued) : null,
      node.link ? count(node.link.sent) : null, node.link ? count(node.link.dropped) : null,
      isSelf ? "serves this page" : node.lastSeenMs ? `${age(store.now() - node.lastSeenMs)} ago` : "never",
      clock(isSelf ? self.startedAt : node.joinedAt),
      [load?.version, node.commit].filter(Boolean).join(" ") || null, load ? age(load.uptimeMs) : null,
      load ? `${bytes(load.heapUsed)} of ${bytes(load.heapMax)}` : null,
      load && load.cpu !== null ? percent(load.cpu) : null, isSelf ? self.incarnation : node.incarnation, birth,
    ]);
  };
  const content = [
    note,
    problems.element,
    stored,
    chart,
    list,
    h("button", { class: "button", type: "button", onclick: () => filterBy(id) }, "Show its events"),
    ...(isSelf ? [] : [section("Send a message", messageForm(id))]),
    ...(isVoter ? [section("Assign a role", roleForm(id))] : []),
  ];
  return [id, content, update];
}

const MARK_FACTS = [
  ["Id", ""], ["Status", ""], ["Position", "position"], ["Heading", "heading"], ["Changed", ""], ["Written for", "node"],
  ["Owned by", "owned entry"], ["Lease token", "owned entry"],
];

function ofMark({ kind, id }) {
  const { list, set } = factList(MARK_FACTS);
  const json = h("pre", { class: "json", tabindex: 0, "aria-label": "as JSON" });
  const note = h("p", { class: "hint" }, "This item was removed.");
  const mark = store.overlay.get(kind, id);
  if (!mark) return [id, [note], () => {}];
  const move = kind in KINDS ? moveForm(mark) : null;
  const present = h(
    "div",
    {},
    list,
    h("details", { class: "raw", open: !mark.placed }, h("summary", {}, "Full value"), json),
    move && section("Move", move.element),
    section("", removeForm(mark)),
  );
  const update = () => {
    const now = store.overlay.get(kind, id);
    if (!now && present.contains(document.activeElement)) drawer.focus();
    note.hidden = now !== null;
    present.hidden = now === null;
    if (!now) return;
    drawer.setTitle(titleOf(now));
    move?.follow(now);
    const silent = { fresh: "", stale: " (silent)", offline: " (offline)" }[activity(now, store.now())];
    const owner = kind in KINDS ? (now.value.node ?? now.value.created_by) : null;
    set([
      now.idPieces.map(oneLine),
      kind === "entity" ? [now.status ?? "none", silent] : now.status,
      now.placed ? placeWords(now) : null,
      now.heading === null ? null : `${Math.round(now.heading * 10) / 10}°`,
      kind === "entity" ? ageWords(now) : null,
      typeof owner === "string" ? owner : null,
      now.owner ? ["lock ", oneLine(now.owner.lock)] : null,
      now.owner?.token,
    ]);
    setText(json, jsonPieces(JSON.stringify(now.value, null, 1)));
  };
  return [titleOf(mark), [note, present], update];
}

function titleOf({ kind, label, idPieces }) {
  const name = kind in KINDS ? [label] : idPieces;
  return [`${kind[0].toUpperCase()}${kind.slice(1)} `, ...name.map((piece) => middle(oneLine(piece), MAX_TITLE))];
}

export function section(title, ...content) {
  return h("section", { class: "drawer-section" }, title ? h("h3", {}, title) : null, ...content);
}
