// Keeps the store up to date: follows the events, and polls everything else each second.
// An event says what a value is, so one that a reading already includes does no harm.

import { getJson } from "./api.js";
import { connection } from "./connection.js";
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

/** Event id that means the start of the node. Any other is the run of the node, a hyphen, and a number. */
const START = "0";

const runOf = (id) => id?.split("-")[0];
const isAtMost = (id, limit) => runOf(id) === runOf(limit) && Number(id.split("-")[1]) <= Number(limit.split("-")[1]);

let lastId = START;
/** The events up to this one only fill the log, since the shared data are read after them. */
let historyEnd = null;
/** The node's last event at some time. The page is as current as that once the stream has brought it. */
let awaited = null;
/** Overlay events that arrive while the overlay is being read; null otherwise. */
let waiting = null;
let stream = new AbortController();
let isStreamOpen = false;
const sleepers = new Set();

export function start() {
  followForever();
  pollForever();
  addEventListener("online", retryNow);
  document.addEventListener("visibilitychange", () => document.hidden || retryNow());
  document.addEventListener("token", () => {
    stream.abort();
    retryNow();
  });
}

/** Ends the pauses before the next attempt and the next poll. */
export function retryNow() {
  sleepers.forEach((wake) => wake());
}

async function pause(ms) {
  const { promise, resolve } = Promise.withResolvers();
  const timer = setTimeout(resolve, ms);
  sleepers.add(resolve);
  await promise;
  clearTimeout(timer);
  sleepers.delete(resolve);
}

const fail = (source, error, text = String(error)) => connection.fail(source, { text: error.detail ?? text, status: error.status ?? 0 });

async function followForever() {
  for (let failures = 0; ; ) {
    stream = new AbortController();
    try {
      await meet();
      await follow(lastId, opened, take, stream.signal);
      fail("stream", {}, "the node ended the stream");
    } catch (error) {
      if (!stream.signal.aborted) fail("stream", error, "the connection broke");
    }
    if (isStreamOpen) failures = 0;
    isStreamOpen = false;
    connection.hasGap = true;
    if (stream.signal.aborted) continue;
    const wait = BACK_OFF_MS[Math.min(failures++, BACK_OFF_MS.length - 1)] * (0.8 + 0.4 * Math.random());
    connection.retryAt = Date.now() + wait;
    await pause(wait);
    connection.retryAt = null;
  }
}

/** Reads the id of the node's last event. After a restart of the node, the ids start again. */
async function meet() {
  const at = Date.now();
  const node = await getJson("/node?rows=1");
  store.setSelf(node);
  awaited = { id: node.lastEventId, at };
  if (runOf(lastId) === runOf(node.lastEventId)) return;
  if (lastId !== START) store.remark(`${alias(node.name)} was restarted`);
  lastId = START;
  historyEnd = node.lastEventId;
}

function opened() {
  isStreamOpen = true;
  connection.succeed("stream");
  if (lastId === START) readAll();
}

function take(frames) {
  for (const frame of frames) {
    if (frame.id !== null) lastId = frame.id;
    if (frame.event === "reset") {
      store.remark("The node no longer keeps earlier events");
      historyEnd = null;
      readAll();
    } else if (frame.data !== "") {
      hear(parse(frame.data), isAtMost(lastId, historyEnd));
    }
  }
  noteProgress();
}

/** An open stream proves nothing: a proxy can hold events back, and a dead connection is silent. */
function noteProgress() {
  if (!isStreamOpen || waiting || !awaited || !isAtMost(awaited.id, lastId)) return;
  connection.followedAt = awaited.at;
  connection.hasGap = false;
  awaited = null;
  store.touch("connection");
}

function hear(event, isHistory) {
  store.log.add(event);
  store.touch("log");
  if (/^(entity|waypoint|annotation|map|set|counter)_/.test(event.type)) {
    if (isHistory) store.overlay.noteTime(event);
    else if (waiting) waiting.push(event);
    else store.overlay.apply(event);
    if (!isHistory) store.touch("overlay");
  } else if (event.type === "message_outcome") {
    store.touch("sent");
  } else if (!isHistory) {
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

/** Reads the shared data, then applies the events that have arrived meanwhile. */
async function readAll() {
  // The new reading includes the events that an earlier one has held back.
  const held = (waiting = []);
  connection.hasGap = true;
  try {
    const seenAt = store.now();
    const data = await readFirst();
    if (held !== waiting) return;
    store.overlay.replace(data, seenAt);
    store.overlay.applyTimes();
    held.forEach((event) => store.overlay.apply(event));
    waiting = null;
    store.isLoaded.overlay = true;
    store.touch("overlay", "log");
    connection.succeed("data");
    noteProgress();
  } catch (error) {
    if (held !== waiting) return;
    fail("data", error);
    await pause(POLL_MS);
    if (held === waiting) readAll();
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
    if (!document.hidden || round % 5 === 0) await poll(round).catch((error) => fail("poll", error));
    const took = performance.now() - began;
    // Poll a slow node less often.
    const wait = Math.max(POLL_MS - took, took, 200);
    await pause(soon && !connection.failure ? Math.min(wait, 150) : wait);
  }
}

async function poll(round) {
  const at = Date.now();
  await readNodes();
  const { lastEventId } = store.self;
  if (runOf(awaited?.id) !== runOf(lastEventId)) awaited = { id: lastEventId, at };
  noteProgress();
  if (soon || round % TOPOLOGY_EVERY === 0 || connection.state !== "live") {
    soon = false;
    await readTopology();
  }
  connection.polledAt = at;
  connection.succeed("poll");
  sample();
  if (round % (WRITES_EVERY * Math.ceil(store.overlay.entities.size / 1000)) === 1) await readWrites();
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

