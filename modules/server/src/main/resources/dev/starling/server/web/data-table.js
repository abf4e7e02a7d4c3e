// Searchable table of the shared data, most recently changed first. For a large store, the node
// searches, and the table shows one page in the order of the ids.

import { byId, contains, h, keyed, setAttribute, setText } from "./dom.js";
import { age, jsonPieces, oneLine, plural, short } from "./format.js";
import { isObject } from "./lossless.js";
import { pageBar } from "./page-bar.js";
import { Pager } from "./pages.js";
import { store } from "./store.js";

const SHOWN = 200;
const VALUE_LENGTH = 240;
const DRAW_MS = 1000;
const REFRESH_MS = 3000;
const TYPING_MS = 250;

/** Changes within this time count as equally recent, so that rows that change often keep their place. */
const RECENT_MS = 10000;
const HIGHLIGHT_MS = 2500;

const ORDERS = {
  id: () => 0,
  kind: (mark) => ["entity", "waypoint", "annotation", "map", "set", "counter"].indexOf(mark.kind),
  changed: (mark, now) => (mark.isTimeKnown ? Math.max(RECENT_MS, now - mark.seenAt) : Infinity),
};

let sortedBy = "changed";
let isReversed = false;
let drawnAt = 0;
let scheduled = 0;
let typing = 0;
/** The counts that came with the page that is shown; others mean that the state was read again. */
let pagedCounts = null;

const pager = new Pager(SHOWN, (page) => {
  if (page) store.overlay.replacePage(page, store.selected, store.now());
  pagedCounts = store.overlay.counts;
  draw();
}, () => store.overlay.changes);

const bar = pageBar("data", "shared data", document.querySelector("#data .scroller"), (step) => (step > 0 ? pager.forward() : pager.back()));

export function start() {
  byId("data").append(bar.element);
  for (const button of document.querySelectorAll("#data-table [data-sort]")) {
    button.addEventListener("click", () => {
      isReversed = sortedBy === button.dataset.sort && !isReversed;
      sortedBy = button.dataset.sort;
      draw();
    });
  }
  byId("data-filter").addEventListener("input", () => {
    clearTimeout(typing);
    typing = setTimeout(draw, store.overlay.isPartial ? TYPING_MS : 0);
  });
  setInterval(() => store.overlay.isPartial && !document.hidden && pager.refresh(), REFRESH_MS);
  store.on(["overlay"], drawSoon);
  store.on(["selection"], draw);
  setInterval(drawSoon, DRAW_MS);
}

/** Draws at most once per second, since thousands of entities may change each second. */
function drawSoon() {
  scheduled ||= setTimeout(draw, Math.max(0, drawnAt + DRAW_MS - performance.now()));
}

function draw() {
  clearTimeout(scheduled);
  scheduled = 0;
  drawnAt = performance.now();
  const { isPartial } = store.overlay;
  for (const button of document.querySelectorAll("#data-table [data-sort]")) {
    const isChosen = !isPartial && button.dataset.sort === sortedBy;
    setAttribute(button.closest("th"), "aria-sort", isChosen ? (isReversed ? "descending" : "ascending") : null);
    button.disabled = isPartial;
  }
  const wanted = byId("data-filter").value.toLowerCase().trim();
  if (isPartial) drawPage(wanted);
  else drawAll(wanted);
}

function drawPage(wanted) {
  const { page, counts } = store.overlay;
  if (wanted !== pager.search || counts !== pagedCounts) {
    pagedCounts = counts;
    if (wanted === pager.search) pager.reload();
    else pager.find(wanted);
    return;
  }
  const isSearching = pager.isLoading && wanted !== "";
  const { ageMs } = pager;
  drawRows(isSearching ? [] : [...page.values()], store.now());
  setText(byId("data-count"), `about ${plural(counts.all, "entry", "entries")}`);
  bar.set(pager.number, pager.hasNext, `, by kind and id${ageMs > 2 * REFRESH_MS ? `, as of ${age(ageMs)} ago` : ""}`);
  drawNote(
    isSearching ? "Searching…"
    : pager.problem !== null ? `This page could not be read: ${pager.problem}`
    : page.size === 0 && !pager.isLoading ? "No entry matches." : "",
  );
}

function drawAll(wanted) {
  bar.set(1, false);
  const all = store.overlay.all();
  const total = all.length;
  const found = wanted === "" ? all : all.filter((mark) => contains(textOf(mark), wanted));
  const now = store.now();
  const order = ORDERS[sortedBy];
  const ranked = found.map((mark) => ({ mark, rank: order(mark, now) }));
  ranked.sort((a, b) => (a.rank === b.rank ? compare(a.mark.id, b.mark.id) : a.rank - b.rank));
  if (isReversed) ranked.reverse();
  drawRows(ranked.slice(0, SHOWN).map(({ mark }) => mark), now);
  setText(byId("data-count"), total === 0 ? "" : found.length === total ? plural(total, "entry", "entries") : `${found.length} of ${total}`);
  const more = found.length - SHOWN;
  const note =
    !store.isLoaded.overlay ? "Loading…"
    : total === 0 ? "No shared data yet. Entries appear here when any node writes them."
    : found.length === 0 ? "No entry matches."
    : more > 0 ? `${plural(more, "further entry", "further entries")}: use the filter.` : "";
  drawNote(note);
}

function drawRows(marks, now) {
  keyed(byId("data-rows"), marks, (mark) => `${mark.kind} ${mark.id}`, create, (row, mark) => update(row, mark, now));
}

function drawNote(note) {
  byId("data-note").hidden = note === "";
  setText(byId("data-note"), note);
}

const compare = (a, b) => (a < b ? -1 : a > b ? 1 : 0);

/** Returns the text that the filter searches. Kept with the mark, which is replaced at each change. */
const textOf = (mark) => (mark.text ??= `${mark.kind} ${mark.id} ${words(mark).join("")} ${JSON.stringify(mark.value)}`);

function create(mark) {
  const parts = {
    value: h("span", { class: "clamp" }),
    owner: h("span", { class: "clamp data-owner", "data-term": "owned entry" }),
    changed: h("td", { role: "cell", class: "num" }),
  };
  const open = () => {
    store.select({ kind: mark.kind, id: mark.id });
    row.dispatchEvent(new CustomEvent("open", { bubbles: true }));
  };
  const row = h(
    "tr",
    { role: "row", "data-id": mark.id },
    h(
      "th",
      { role: "rowheader", scope: "row", class: "data-id" },
      h("button", { class: "node-link", type: "button", onclick: open }, ...mark.idPieces.map(oneLine)),
    ),
    h("td", { role: "cell", class: "data-kind", "data-term": mark.kind }, mark.kind),
    h("td", { role: "cell", class: "data-value" }, parts.value, parts.owner),
    parts.changed,
  );
  row.parts = parts;
  return row;
}

function update(row, mark, now) {
  const ago = now - mark.seenAt;
  const isNew = mark.isNews && mark.isTimeKnown && ago < HIGHLIGHT_MS;
  const isSelected = store.isSelected(mark.kind, mark.id);
  setAttribute(row, "class", `${isNew ? "is-new" : ""}${isSelected ? " is-selected" : ""}`);
  if (row.shown !== mark) {
    row.shown = mark;
    setText(row.parts.value, beginning(words(mark)));
    setText(row.parts.owner, mark.owner ? ["owned by ", oneLine(mark.owner.lock)] : "");
  }
  setText(row.parts.changed, mark.isTimeKnown ? `${age(ago)} ago` : "earlier");
}

/** Formats a value for people, in pieces: "speed 80, driver Ann". The node searches the same text (Wording.java). */
function words({ kind, id, value }) {
  const plain = (field) => (typeof field === "string" ? [field] : jsonPieces(JSON.stringify(field)));
  if (!isObject(value)) return typeof value === "string" ? ['"', value, '"'] : plain(value);
  const fields = Object.entries(value).filter(([key, field]) => !(kind === "waypoint" && key === "id" && field === id));
  return fields.length === 0 ? plain(value) : fields.flatMap(([key, field]) => [", ", key, " ", ...plain(field)]).slice(1);
}

/** Returns the first pieces, which are more than a row has room for. */
function beginning(pieces) {
  let length = 0;
  return pieces.filter((piece) => (length += piece.length) - piece.length < VALUE_LENGTH).map((piece) => short(piece, VALUE_LENGTH));
}
