// Forms that change the swarm: waypoints, positions, messages, roles.

import { getData, write } from "./api.js";
import { announce, h, setText } from "./dom.js";
import { confirmFirst, form } from "./form.js";
import { alias, byName } from "./format.js";
import { float } from "./lossless.js";
import { transmit } from "./messages.js";
import { send } from "./outbox-api.js";
import { KINDS } from "./overlay.js";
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

/** Rounds to 7 decimals: about a centimeter if the unit is degrees. */
const rounded = (value) => Number(value.toFixed(7));

/** Creates fields for a position, with a button to pick it on the map. */
function placeFields(place) {
  const x = number(rounded(place.x));
  const y = number(rounded(place.y));
  const show = () => {
    const at = { x: x.valueAsNumber, y: y.valueAsNumber };
    map.setCursor(Number.isFinite(at.x) && Number.isFinite(at.y) ? at : null);
  };
  x.addEventListener("input", show);
  y.addEventListener("input", show);
  const hint = h("p", { class: "hint", role: "status" });
  const pick = h(
    "button",
    {
      class: "button", type: "button",
      onclick: () => {
        setText(hint, "Click the map. By keyboard: move the map with the arrow keys, and press Enter to use its center.");
        const canvas = document.querySelector(".map-canvas");
        canvas.scrollIntoView({ block: "nearest" });
        canvas.focus({ preventScroll: true });
        map.pickPlace((picked) => {
          setText(hint, "");
          if (!picked) return;
          x.value = picked.x;
          y.value = picked.y;
          show();
          pick.focus({ preventScroll: true });
        });
      },
    },
    "Point at the map",
  );
  return {
    element: h("div", { class: "fields" }, h("div", { class: "field-row" }, field("x (east)", x), field("y (north)", y)), pick, hint),
    value: () => ({ x: x.valueAsNumber, y: y.valueAsNumber }),
  };
}

export function waypointForm(place) {
  const label = h("input", { type: "text", maxlength: 120, autocomplete: "off", placeholder: "Rally point" });
  const at = place ?? map.middle();
  const where = placeFields(at);
  map.setCursor(at);
  const act = async (key) => {
    const { x, y } = where.value();
    const id = `wp-${key}`;
    await put("waypoint", id, { label: label.value.trim() || undefined, position: [float(x), float(y)] });
    map.setCursor(null);
    announce("Waypoint added");
    return { text: `Added as ${id}. It is being sent to all nodes.` };
  };
  return form({ name: "waypoint", button: "Add waypoint", act, isOnce: true }, field("Label", label), where.element);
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
export function moveForm({ kind, id, x, y }) {
  const where = placeFields({ x, y });
  const act = async () => {
    const to = where.value();
    // An id is the first of all that begin with it.
    const [found] = (await getData(`/entries?${new URLSearchParams({ kind, limit: 1, prefix: id })}`)).entries;
    if (found?.id !== id) throw new Error(`The ${kind} no longer exists.`);
    const before = found.value.position;
    await put(kind, id, { ...found.value, position: [float(to.x), float(to.y), ...(Array.isArray(before) ? before.slice(2) : [])] });
    map.setCursor(null);
    return { text: "Moved. If another client also writes the position, the last write wins." };
  };
  return form({ name: "move", button: "Move", act }, where.element);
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
    // Only Starling nodes take stored messages.
    if (priority.value === "stored" && store.nodes.get(node.value)?.kind === "beam") priority.value = "critical";
    other.required = node.value === "" && takesAnyName;
    otherField.hidden = !other.required;
    warning.hidden = priority.value === "stored";
    storing.element.hidden = !warning.hidden;
  };
  adapt();
  node.addEventListener("change", adapt);
  priority.addEventListener("change", adapt);
  const act = (key, say) => {
    const receiver = node.value || other.value.trim();
    const fields = `"to":${JSON.stringify(receiver)},"body":${jsonOf(body.value)}`;
    return priority.value === "stored" ? storing.send(fields, receiver, key) : transmit(fields, alias(receiver), priority.value, say);
  };
  return form(
    { name: "message", button: "Send", act, isOnce: true },
    field("To", node),
    otherField,
    field(term("priority", "Priority"), priority),
    warning,
    field("Body", body, "JSON. Anything else is sent as a string."),
    storing.element,
  );
}

/** Creates the fields that only a stored message has. */
function storingFields() {
  const lifetime = options(h("select", {}), LIFETIMES, 86400e3);
  const key = h("input", { type: "text", maxlength: 255, autocomplete: "off", placeholder: "optional" });
  return {
    element: h("div", { class: "field-row" }, field("Lifetime", lifetime), field("Key", key)),
    async send(fields, receiver, keyOfForm) {
      if (/[^ -~]/.test(key.value)) throw new Error("A key has only printable ASCII characters.");
      const { id, warning } = await send(`{${fields},"lifetimeMs":${lifetime.value}}`, key.value.trim() || keyOfForm);
      return warning ? { text: `${id}: ${warning}`, tone: "warn" } : { text: `Stored for ${receiver} as ${id}.` };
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
