// Initializes the page.

import * as charts from "./charts.js";
import * as data from "./data-table.js";
import * as drawer from "./drawer.js";
import { byId } from "./dom.js";
import * as events from "./events.js";
import * as forms from "./forms.js";
import * as glossary from "./glossary.js";
import { Graph, legend } from "./graph.js";
import * as header from "./header.js";
import * as inspector from "./inspector.js";
import * as lists from "./lists.js";
import * as live from "./live.js";
import { summarize, TacticalMap } from "./map.js";
import * as nodes from "./nodes-table.js";
import * as sent from "./sent.js";
import { store } from "./store.js";
import * as token from "./token.js";
import { findMark } from "./find.js";

token.start();
glossary.start();
drawer.start();
header.start();
const map = new TacticalMap(byId("map"));
forms.start(map);
new Graph(byId("graph"));
byId("graph-panel").append(legend());
nodes.start();
sent.start();
data.start();
events.start();
charts.start();
inspector.start(map);
findMark(map);

byId("map-in").addEventListener("click", map.zoomIn);
byId("map-out").addEventListener("click", map.zoomOut);
byId("map-fit").addEventListener("click", () => map.fit());

/** Opens a form and clears the selection. */
function openForm(title, form) {
  store.select(null);
  requestAnimationFrame(() => {
    byId("drawer-body").dataset.focus = "form";
    drawer.show(title, [form], () => {
      map.setCursor(null);
      map.pickPlace(null);
    });
    drawer.focus();
  });
}

/** Also shows the map, so that a place can be selected. */
const addWaypoint = (place) => {
  byId("tactical").dataset.wanted = "true";
  summarize();
  openForm("Add a waypoint", forms.waypointForm(place));
};
byId("add-waypoint").addEventListener("click", () => addWaypoint(null));
byId("map").addEventListener("place", ({ detail: place }) => {
  // An open form keeps its label.
  const open = document.querySelector("#drawer:not([hidden]) [data-form=waypoint]");
  if (open) open.dispatchEvent(new CustomEvent("place", { detail: place }));
  else addWaypoint(place);
});
byId("send-message").addEventListener("click", () => openForm("Send a message", forms.messageForm()));
byId("promote").addEventListener("click", () => openForm("Assign a role", forms.roleForm()));

let summing = 0;
store.on(["overlay"], () => {
  summing ||= setTimeout(() => {
    summing = 0;
    summarize();
  }, 250);
});
setInterval(summarize, 1000);

live.start();
lists.start();
