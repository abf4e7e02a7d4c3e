// Keeps the store up to date: follows the events, and polls everything else each second.

import { getJson } from "./api.js";
import { announce } from "./dom.js";
import { readFleet } from "./fleet.js";
import { alias } from "./format.js";
import { parse } from "./lossless.js";
import { readEntities, readFirst } from "./pages.js";
import { store, WINDOW } from "./store.js";
import { follow } from "./stream.js";

const POLL_MS = 1000;
const TOPOLOGY_EVERY = 3;
/** For each thousand entities. */
const WRITES_EVERY = 10;
const BACK_OFF_MS = [300, 600, 1200, 2500, 5000, 8000];

/** Event id that means the start of the node. */
const START = "0";

let lastId = START;
let incarnation = null;
/** Earlier events are already included in the overlay that was read. */
let liveFrom = 0;
/** Overlay events that arrive while the overlay is being read; null otherwise. */
let waiting = null;
let streamOpen = false;
let wake = () => {};

export function start() {
  followForever();
  pollForever();
  addEventListener("online", () => wake());
  document.addEventListener("visibilitychange", () => {
    if (!document.hidden) wake();
  });
}

/** Tries to reconnect immediately. */
export function retryNow() {
  wake();
}

const pause = (ms) =>
  new Promise((resolve) => {
    const timer = setTimeout(resolve, ms);
    wake = () => {
      clearTimeout(timer);
      resolve();
    };
  });

async function followForever() {
  for (let attempt = 0; ; attempt++) {
    let opened = false;
    try {
      await meet();
      await follow(
        lastId,
        () => {
          opened = true;
          streamOpen = true;
          if (lastId === START) readAll();
        },
        take,
        new AbortController().signal,
      );
      problem("the node ended the stream");
    } catch (error) {
      problem(error.detail ?? "the connection broke", error.status);
    }
    streamOpen = false;
    if (opened) attempt = 0;
    const wait = BACK_OFF_MS[Math.min(attempt, BACK_OFF_MS.length - 1)] * (0.8 + 0.4 * Math.random());
    store.connection.attempt = attempt + 1;
    store.connection.retryAt = Date.now() + wait;
    store.touch("connection");
    await pause(wait);
    store.connection.retryAt = null;
  }
}

function problem(text, status = 0) {
  const { connection } = store;
  if (connection.state !== "lost") {
    connection.state = connection.asOf === null ? "connecting" : "lost";
    if (connection.state === "lost") {
      announce("Connection lost. The page shows old data and is reconnecting.");
      store.log.remark(store.now(), `Connection lost: ${text}`);
      store.touch("log");
    }
  }
  connection.problem = text;
  connection.status = status;
  store.touch("connection");
}

function fine() {
  const { connection } = store;
  connection.asOf = Date.now();
  if (connection.state !== "live" && streamOpen) {
    if (connection.state === "lost") {
      announce("Connected again.");
      store.log.remark(store.now(), "Connected again");
      store.touch("log");
    }
    connection.state = "live";
    connection.attempt = 0;
    connection.problem = null;
  }
  store.touch("connection");
}

/** Reads the node's incarnation. After a restart of the node, the event ids start again. */
async function meet() {
  const node = await getJson("/node?rows=1");
  store.setSelf(node);
  if (incarnation !== node.incarnation) {
    if (incarnation !== null) store.log.remark(store.now(), `${alias(node.name)} was restarted`);
    incarnation = node.incarnation;
    lastId = START;
    liveFrom = store.now();
  }
}

function take(frames) {
  for (const frame of frames) {
    if (frame.id !== null) lastId = frame.id;
    if (frame.event === "reset") {
      store.log.remark(store.now(), "The node no longer keeps earlier events");
      liveFrom = 0;
      readAll();
      store.touch("log");
    } else if (frame.data !== "") {
      hear(parse(frame.data));
    }
  }
}

function hear(event) {
  const isOld = event.at < liveFrom;
  store.log.add(event);
  store.touch("log");
  const isOverlay = /^(entity|waypoint|annotation|map|set|counter)_/.test(event.type);
  if (isOverlay) {
    if (isOld) store.overlay.noteTime(event);
    else if (waiting) waiting.push(event);
    else store.overlay.apply(event);
    if (!isOld) store.touch("overlay");
    // Only the node knows whether the counter has other shares.
    if (!isOld && event.type.startsWith("counter_") && event.value === null) readAllSoon();
  } else if (!isOld) {
    // In a large fleet, something happens to some leaf all the time.
    soon ||= !store.totals || event.type.startsWith("commander_");
    say(event);
  }
}

function say(event) {
  if (event.type === "commander_changed") {
    announce(event.to ? `${alias(event.to)} is commander` : "There is no commander");
  } else if (event.type === "node_down" || event.type === "node_up") {
    announce(`${alias(event.peer)} is ${event.type === "node_up" ? "up" : "down"}`);
  }
}

let readings = 0;
let rereading = 0;

function readAllSoon() {
  rereading ||= setTimeout(() => {
    rereading = 0;
    readAll();
  }, POLL_MS);
}

/** Reads the state, then applies the events that arrived meanwhile. */
async function readAll() {
  const reading = ++readings;
  waiting ??= [];
  try {
    const seenAt = store.now();
    const [data] = await Promise.all([readFirst(), readNodes(), readTopology()]);
    if (reading !== readings) return;
    store.overlay.replace(data, seenAt);
    store.overlay.applyTimes();
    waiting.forEach((event) => store.overlay.apply(event));
    waiting = null;
    store.isLoaded.overlay = true;
    fine();
    store.touch("overlay", "log");
  } catch (error) {
    if (reading !== readings) return;
    problem(error.detail ?? String(error), error.status);
    setTimeout(() => reading === readings && readAll(), POLL_MS);
  }
}

async function readNodes() {
  await readFleet();
  countTraffic(store.totals ? [{ ...store.totals, node: "all" }] : [...store.nodes.values()].flatMap((node) => node.link ?? []));
}

async function readTopology() {
  const [topology, voters] = await Promise.all([getJson("/topology?leaves=false"), getJson("/voters")]);
  store.voters = voters;
  store.topology = topology;
  store.touch("topology");
}

/** True if an event requires reading /nodes and /topology soon. */
let soon = false;

async function pollForever() {
  for (let round = 0; ; round++) {
    const began = performance.now();
    if (store.self && (!document.hidden || round % 5 === 0)) {
      try {
        await readNodes();
        if (soon || round % TOPOLOGY_EVERY === 0) {
          soon = false;
          await readTopology();
        }
        if (round % (WRITES_EVERY * Math.ceil(store.overlay.entities.size / 1000)) === 1) await readWrites();
        if (streamOpen) fine();
        sample();
      } catch (error) {
        problem(error.detail ?? String(error), error.status);
      }
    }
    const took = performance.now() - began;
    // Poll a slow node less often.
    const wait = Math.max(POLL_MS - took, took, soon ? 100 : 200);
    await new Promise((resolve) => setTimeout(resolve, soon ? Math.min(wait, 150) : wait));
  }
}

/** Corrects the age of positions that have arrived late. */
async function readWrites() {
  if (!store.overlay.isPlaced || document.hidden) return;
  const readAt = store.now();
  store.overlay.noteWrites(await readEntities(), readAt);
}

let counted = null;
let changesBefore = 0;
let sampledAt = 0;

/** Adds the messages sent and dropped since the last call, for nodes that are in both lists. */
function countTraffic(links) {
  const now = new Map(links.map((link) => [link.node, link]));
  if (counted) {
    for (const [node, link] of now) {
      const before = counted.get(node);
      if (before) {
        passed.sent += Math.max(0, link.sent - before.sent);
        passed.dropped += Math.max(0, link.dropped - before.dropped);
      }
    }
  }
  counted = now;
}

const passed = { sent: 0, dropped: 0 };

function sample() {
  const now = performance.now();
  const seconds = (now - sampledAt) / 1000;
  if (sampledAt > 0 && seconds < 0.9) return;
  const rtts = [];
  for (const node of store.nodes.values()) {
    if (node.status === "healthy" && node.lastRttMs !== null) rtts.push(node.lastRttMs);
  }
  rtts.sort((a, b) => a - b);
  const { traffic, overlay } = store;
  if (sampledAt > 0) {
    push(traffic.sent, passed.sent / seconds);
    push(traffic.dropped, passed.dropped / seconds);
    push(traffic.changes, (overlay.changes - changesBefore) / seconds);
    push(traffic.unsettled, store.unsettled ?? null);
    push(traffic.rtt, store.totals ? store.totals.rttMs : (rtts[Math.floor(rtts.length / 2)] ?? null));
    push(traffic.at, Date.now());
  }
  passed.sent = 0;
  passed.dropped = 0;
  changesBefore = overlay.changes;
  sampledAt = now;
  store.touch("traffic");
}

function push(list, value) {
  list.push(value);
  if (list.length > WINDOW) list.shift();
}

