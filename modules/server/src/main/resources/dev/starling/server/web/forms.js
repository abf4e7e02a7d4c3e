// Forms that change the swarm: waypoints, positions, messages, roles.

import { getData, write } from "./api.js";
import { announce, h, setText } from "./dom.js";
import { confirmFirst, form } from "./form.js";
import { alias, byName } from "./format.js";
import { digits, numberOf, typed } from "./lossless.js";
import { deposit, transmit } from "./messages.js";
import { KINDS, moved } from "./overlay.js";
import { latest, refresh } from "./sent.js";
import { store } from "./store.js";
import { term } from "./glossary.js";

let map = null;
let ids = 0;

export function start(tacticalMap) {
  map = tacticalMap;
}

/** Creates a labeled field. */
function field(label, control, hint) {
  control.id = `field-${++ids}`;
  return h("div", { class: "field" }, h("label", { for: control.id }, label), control, hint ? h("p", { class: "hint" }, hint) : null);
}

function number(value) {
  return h("input", { type: "number", step: "any", required: true, value, inputmode: "decimal" });
}

function options(select, entries, chosen) {
  select.append(...entries.map(([value, text]) => h("option", { value, selected: value === chosen }, text)));
  return select;
}

const POINT = "Point at the map";

/** Creates fields for a position, with a button to pick it on the map. */
function placeFields() {
  const inputs = [number(0), number(0)];
  /** The fields whose value is the user's, and the one that the user is about to change. */
  const [edited, held] = [new Set(), new Set()];
  const show = () => {
    const [x, y] = inputs.map((input) => input.valueAsNumber);
    map.setCursor(Number.isFinite(x) && Number.isFinite(y) ? { x, y } : null);
  };
  for (const input of inputs) {
    input.addEventListener("focus", () => held.add(input));
    input.addEventListener("blur", () => held.delete(input));
    input.addEventListener("input", () => {
      edited.add(input);
      show();
    });
  }
  const take = ({ x, y }) => {
    [inputs[0].value, inputs[1].value] = [x, y];
    inputs.forEach((input) => input.dispatchEvent(new Event("input", { bubbles: true })));
  };
  const hint = h("p", { class: "hint picking", role: "status" });
  const end = () => {
    setText(hint, "");
    setText(pick, POINT);
    if (document.activeElement.matches(".map-canvas")) pick.focus({ preventScroll: true });
  };
  const onclick = () => {
    if (pick.textContent !== POINT) return map.pickPlace(null);
    setText(pick, "Stop pointing");
    setText(hint, "Click the map, or move it with the arrow keys and press Enter for its center.");
    map.pickPlace({ take, end });
  };
  const pick = h("button", { class: "button picking", type: "button", onclick }, POINT);
  return {
    element: h("div", { class: "fields" }, h("div", { class: "field-row" }, field("x (east)", inputs[0]), field("y (north)", inputs[1])), pick, hint),
    take,
    /** Shows a stored position in the fields that the user has left alone. */
    follow(position) {
      inputs.forEach((input, i) => edited.has(input) || held.has(input) || (input.value = digits(position[i])));
    },
    /** Returns a position in which the user's coordinates replace those of a stored one. */
    over(position) {
      const own = inputs.map((input, i) => (edited.has(input) || Number.isNaN(numberOf(position[i])) ? typed(input.value) : position[i]));
      return [...own, ...position.slice(2)];
    },
    /** Lets the fields follow again. */
    release: () => [edited, held].forEach((each) => each.clear()),
  };
}

export function waypointForm(place) {
  const label = h("input", { type: "text", maxlength: 120, autocomplete: "off", placeholder: "Rally point" });
  const where = placeFields();
  where.take(place ?? map.middle());
  const act = async (key) => {
    const id = `wp-${key}`;
    await put("waypoint", id, { label: label.value.trim() || undefined, position: where.over([]) });
    map.setCursor(null);
    announce("Waypoint added");
    return { text: `Added as ${id}. It is being sent to all nodes.` };
  };
  const made = form({ name: "waypoint", button: "Add waypoint", act, isOnce: true }, field("Label", label), where.element);
  made.addEventListener("place", (event) => where.take(event.detail));
  return made;
}

const pathOf = (kind, id) => `/overlay/${KINDS[kind]}/${encodeURIComponent(id)}`;

/** Adds or replaces an entity, a waypoint or an annotation. */
function put(kind, id, value) {
  return kind === "waypoint"
    ? write("POST", "/overlay/waypoints", JSON.stringify({ ...value, id }))
    : write("PUT", pathOf(kind, id), JSON.stringify(value));
}

/**
 * Changes only the position of a mark. A write replaces the whole value, so the current one is
 * read first.
 */
export function moveForm({ kind, id }) {
  const where = placeFields();
  const act = async () => {
    // An id is the first of all that begin with it.
    const [found] = await getData(`/entries?${new URLSearchParams({ kind, limit: 1, prefix: id })}`).then(
      ({ entries }) => entries,
      (error) => Promise.reject(new Error(`Nothing was changed: ${error.message}`)),
    );
    if (found?.id !== id) throw new Error(`The ${kind} no longer exists.`);
    const before = found.value.position;
    await put(kind, id, moved(found, where.over(Array.isArray(before) ? before : []), store.now()));
    where.release();
    map.setCursor(null);
    return { text: "Moved. If another client also writes the position, the last write wins." };
  };
  return {
    element: form({ name: "move", button: "Move", act }, where.element),
    follow: (mark) => mark.placed && where.follow(mark.value.position),
  };
}

const PRIORITIES = ["critical", "high", "normal", "low"];

const STORED = ["stored", "critical, stored in the outbox"];
const LIFETIMES = [[600e3, "10 minutes"], [3600e3, "1 hour"], [86400e3, "1 day"], [7 * 86400e3, "7 days"], [90 * 86400e3, "90 days"]];

export function messageForm(to) {
  const canStore = store.hasOutbox();
  const takesAnyName = canStore || store.totals !== null;
  const names = store.fleet().filter((each) => !each.isSelf).map((each) => each.node).sort(byName).map((name) => [name, name]);
  const node = options(h("select", { required: !takesAnyName }), [...names, ...(takesAnyName ? [["", "another node…"]] : [])], to);
  const other = h("input", { type: "text", autocomplete: "off", placeholder: "truck7@fleet" });
  const priority = options(h("select", {}), [...(canStore ? [STORED] : []), ...PRIORITIES.map((word) => [word, word])]);
  const body = h("textarea", { rows: 3, required: true, spellcheck: false, placeholder: '{"order":"return"}' });
  const storing = storingFields();
  const otherField = field("Name", other);
  const warning = h("p", { class: "hint" }, `It is lost if the receiver stays away.${canStore ? "" : " To store messages, give this node a data directory."}`);
  const adapt = () => {
    other.required = node.value === "" && takesAnyName;
    otherField.hidden = !other.required;
    warning.hidden = priority.value === "stored";
    storing.element.hidden = !warning.hidden;
  };
  adapt();
  node.addEventListener("change", adapt);
  priority.addEventListener("change", adapt);
  const fates = h("div", { class: "latest" });
  const act = async (key) => {
    const draft = { to: node.value || other.value.trim(), json: jsonOf(body.value) };
    const outcome = await (priority.value === "stored" ? storing.send(draft, key) : transmit(draft, priority.value));
    if (!fates.firstChild) fates.append(h("h3", {}, "Sent messages"), latest());
    refresh();
    return outcome;
  };
  const made = form(
    { name: "message", button: "Send", act, isOnce: true },
    field("To", node),
    otherField,
    field(term("priority", "Priority"), priority),
    warning,
    field("Body", body, "JSON. Anything else is sent as a string."),
    storing.element,
  );
  return h("div", {}, made, fates);
}

/** Creates the fields that only a stored message has. */
function storingFields() {
  const lifetime = options(h("select", {}), LIFETIMES, 86400e3);
  const key = h("input", { type: "text", maxlength: 255, autocomplete: "off", placeholder: "optional" });
  return {
    element: h("div", { class: "field-row" }, field("Lifetime", lifetime), field("Key", key)),
    async send(draft, keyOfForm) {
      if (/[^ -~]/.test(key.value)) throw new Error("A key has only printable ASCII characters.");
      return deposit(draft, Number(lifetime.value), key.value.trim() || keyOfForm);
    },
  };
}

/** Returns the input if it is valid JSON, otherwise the input as a JSON string. */
function jsonOf(text) {
  try {
    JSON.parse(text);
    return text;
  } catch {
    return JSON.stringify(text);
  }
}

const ROLES = {
  commander: "commander – preferred as commander",
  wingmate: "wingmate – commander only if no other node can be",
  observer: "observer – neither votes nor becomes commander",
  relay: "relay – preferred to forward messages",
  auto: "auto – remove the assigned role",
};

export function roleForm(of) {
  const names = (store.topology?.nodes ?? []).filter((node) => node.birth !== null).map((node) => node.node);
  const node = options(h("select", { required: true }), names.map((name) => [name, name]), of ?? names[0]);
  const role = options(h("select", {}), Object.entries(ROLES), "commander");
  const act = async () => {
    await write("POST", "/topology/promote", JSON.stringify({ node: node.value, role: role.value }));
    return { text: `Assigned: ${alias(node.value)}, ${role.value}.` };
  };
  return form({ name: "promote", button: "Assign role", act }, field("Node", node), field(term("role", "Role"), role));
}

/** Creates a form that removes shared data after a confirmation. */
export function removeForm({ kind, id, path }) {
  const act = async () => {
    await write("DELETE", path ?? pathOf(kind, id));
    return { text: "Removed." };
  };
  const made = form({ name: "remove", button: `Remove ${path ? "entry" : kind}`, act });
  const button = made.querySelector("button");
  button.classList.replace("primary", "danger");
  confirmFirst(button, "Remove it on all nodes");
  return made;
}
