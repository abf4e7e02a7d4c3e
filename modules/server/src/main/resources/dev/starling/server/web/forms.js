// Forms that change the swarm: waypoints, positions, messages, roles.

import { getText, write } from "./api.js";
import { announce, h, setAttribute, setText } from "./dom.js";
import { alias, byName } from "./format.js";
import { float, parse, write as toJson } from "./lossless.js";
import { send } from "./outbox-api.js";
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

/**
 * Creates a form that shows the outcome of its action.
 *
 * @param act performs the action and returns the text to show; error messages are shown unchanged
 */
function form(name, button, act, ...children) {
  const outcome = h("p", { class: "outcome", role: "status" });
  const submit = h("button", { class: "button primary", type: "submit" }, button);
  return h(
    "form",
    {
      class: "form", "data-form": name,
      onsubmit: async (event) => {
        event.preventDefault();
        setAttribute(submit, "disabled", true);
        setAttribute(outcome, "data-tone", null);
        setText(outcome, "…");
        try {
          const said = await act();
          setAttribute(outcome, "data-tone", said.tone ?? "ok");
          setText(outcome, said.text ?? said);
        } catch (error) {
          setAttribute(outcome, "data-tone", "bad");
          setText(outcome, error.detail ?? error.message);
        }
        setAttribute(submit, "disabled", false);
      },
    },
    ...children,
    h("div", { class: "form-end" }, submit, outcome),
  );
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
  return form(
    "waypoint",
    "Add waypoint",
    async () => {
      const { x, y } = where.value();
      const waypoint = new Map();
      if (label.value.trim() !== "") waypoint.set("label", label.value.trim());
      waypoint.set("position", [float(x), float(y)]);
      const { id } = await write("POST", "/overlay/waypoints", toJson(waypoint));
      map.setCursor(null);
      announce("Waypoint added");
      label.value = "";
      return `Added as ${id}. It is being sent to all nodes.`;
    },
    field("Label", label),
    where.element,
  );
}

/**
 * Changes only the position of an entity. A write replaces the whole value, so the current one is
 * read first.
 */
export function moveForm(mark) {
  const where = placeFields({ x: mark.x, y: mark.y });
  return form(
    "move",
    "Move",
    async () => {
      const { x, y } = where.value();
      // An id is the first of all that begin with it.
      const found = await getText(`api/v1/overlay?limit=1&prefix=${encodeURIComponent(mark.id)}`);
      const entity = parse(found).get("entities").get(mark.id);
      if (!entity) throw new Error("The entity no longer exists.");
      const before = entity.get("position");
      entity.set("position", [float(x), float(y), ...(Array.isArray(before) ? before.slice(2) : [])]);
      await write("PUT", `/overlay/entities/${encodeURIComponent(mark.id)}`, toJson(entity));
      map.setCursor(null);
      return "Moved. If another client also writes the position, the last write wins.";
    },
    where.element,
  );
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
  return form(
    "message",
    "Send",
    async () => {
      const receiver = node.value || other.value.trim();
      const fields = `"to":${JSON.stringify(receiver)},"body":${jsonOf(body.value)}`;
      if (priority.value === "stored") return storing.send(fields, receiver);
      return outcomeWords(await write("POST", "/messages", `{${fields},"priority":"${priority.value}"}`), alias(receiver));
    },
    field("To", node),
    otherField,
    field(term("priority", "Priority"), priority),
    warning,
    field("Body", body, "JSON. Anything else is sent as a string."),
    storing.element,
  );
}

/** Creates the fields that only a stored message has. A second try after a failure has the same key, so it stores no copy. */
function storingFields() {
  const lifetime = options(h("select", {}), LIFETIMES, 86400e3);
  const key = h("input", { type: "text", maxlength: 255, autocomplete: "off", placeholder: "optional" });
  let attempt = null;
  return {
    element: h("div", { class: "field-row" }, field("Lifetime", lifetime), field("Key", key)),
    async send(fields, receiver) {
      if (/[^ -~]/.test(key.value)) throw new Error("A key has only printable ASCII characters.");
      if (attempt?.fields !== fields) attempt = { fields, key: crypto.getRandomValues(new Uint32Array(4)).join("-") };
      const { id, warning } = await send(`{${fields},"lifetimeMs":${lifetime.value}}`, key.value.trim() || attempt.key);
      attempt = null;
      return warning ? { text: `${id}: ${warning}`, tone: "warn" } : `Stored for ${receiver} as ${id}.`;
    },
  };
}

/** Returns the input if it is valid JSON, otherwise the input as a JSON string. */
function jsonOf(text) {
  try {
    parse(text);
    return text;
  } catch {
    return JSON.stringify(text);
  }
}

const REASONS = {
  link_poor: "the link is too poor for this priority",
  not_connected: "the node is not connected",
  queue_full: "too many messages are queued for that node",
  not_allowed: "this node has no right to send",
  expired: "its deadline has passed",
};

function outcomeWords({ outcome, reason }, to) {
  const why = reason ? `: ${REASONS[reason] ?? reason}` : "";
  switch (outcome) {
    case "sent":
      return `Sent to ${to}.`;
    case "delivered":
      return `Delivered to ${to}.`;
    case "queued":
      return { text: `Queued for ${to}${why}.`, tone: "warn" };
    default:
      return { text: `${outcome[0].toUpperCase()}${outcome.slice(1)}${why}.`, tone: "bad" };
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
  return form(
    "promote",
    "Assign role",
    async () => {
      await write("POST", "/topology/promote", JSON.stringify({ node: node.value, role: role.value }));
      return `Assigned: ${alias(node.value)}, ${role.value}.`;
    },
    field("Node", node),
    field(term("role", "Role"), role),
  );
}

const COLLECTIONS = { entity: "entities", waypoint: "waypoints", annotation: "annotations" };

/**
 * Creates a form that removes shared data after a confirmation.
 *
 * @param path in the API; only for an entry of a map or set, or a counter
 */
export function removeForm(kind, id, path) {
  let isSure = false;
  const made = form("remove", `Remove ${path ? "entry" : kind}`, async () => {
    const button = made.querySelector("button");
    if (!isSure) {
      isSure = true;
      setText(button, "Remove it on all nodes");
      return { text: "Click again to confirm.", tone: "warn" };
    }
    await write("DELETE", path ?? `/overlay/${COLLECTIONS[kind]}/${encodeURIComponent(id)}`);
    return "Removed.";
  });
  made.querySelector("button").classList.replace("primary", "danger");
  return made;
}
