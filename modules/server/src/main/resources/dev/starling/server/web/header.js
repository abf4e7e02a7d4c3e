// The header: the queried node, the commander, and whether the data is current.

import { retryNow } from "./live.js";
import { connection } from "./connection.js";
import { byId, h, setAttribute, setText } from "./dom.js";
import { age, alias, areReplicas, bytes, plural } from "./format.js";
import { store } from "./store.js";
import { nodeName, roleIcon } from "./symbols.js";
import { ask } from "./token.js";
import { bySeverity, drawProblemItems, hasProblems } from "./trouble.js";

/** Further problems are counted, and shown on request. */
const SHOWN_PROBLEMS = 2;

export function start() {
  store.on(["self", "nodes", "topology"], draw);
  store.on(["connection"], drawConnection);
  setInterval(drawConnection, 500);
  setInterval(drawSince, 1000);
  byId("retry").addEventListener("click", () => (connection.needsToken ? ask() : retryNow()));
  const theme = byId("theme");
  const drawTheme = () => {
    const choice = globalThis.starlingTheme.current();
    const words = { auto: "as the system", light: "light", dark: "dark" }[choice];
    setAttribute(theme, "data-choice", choice);
    setAttribute(theme, "aria-label", `Colors: ${words}. Change`);
    setAttribute(theme, "title", `Colors: ${words}`);
  };
  theme.addEventListener("click", () => {
    globalThis.starlingTheme.next();
    drawTheme();
  });
  drawTheme();
}

function draw() {
  const { self, topology } = store;
  if (!self) return;
  if (byId("self").dataset.name !== self.name) {
    byId("self").dataset.name = self.name;
    byId("self").replaceChildren(nodeName(self.name));
  }
  const commander = store.commander();
  const crown = byId("commander");
  const shown = commander === null ? (topology ? "none" : "loading") : `${commander} ${alias(commander)}`;
  if (crown.dataset.name !== shown) {
    crown.dataset.name = shown;
    crown.replaceChildren(
      ...(commander
        ? [roleIcon("commander"), h("b", { title: commander }, alias(commander))]
        : [h("b", { class: "nobody" }, topology ? "none" : "…")]),
    );
  }
  drawSince();
  drawProblems(self.problems ?? []);
  drawQuorum(topology?.quorum);
  drawVoters(store.voters);
  drawAdvice(store.voters, topology?.quorum, self.problems ?? []);
  drawCounts();
  drawUnsent(self.unsentWrites);
  drawOutbox(self.outbox);
  setAttribute(document.documentElement, "data-names", areReplicas() ? "hosts" : null);
}

/** The term of a commander is the time of its election, unless a clock was set back. */
function drawSince() {
  const term = store.topology?.term ?? null;
  const ms = store.now() - term;
  const isTime = term > 1e12 && ms > -60000;
  setText(byId("commander-since"), term === null ? "" : isTime ? `for ${age(ms)}` : `term ${term}`);
  setAttribute(byId("commander-since"), "title", term === null ? null : `term ${term}, token ${store.topology.token}`);
}

function drawProblems(problems) {
  const first = bySeverity(problems);
  const others = first.splice(SHOWN_PROBLEMS);
  byId("problem-box").hidden = first.length === 0;
  drawProblemItems(byId("problems"), first);
  byId("more-problems").hidden = others.length === 0;
  setText(byId("more-problems-count"), plural(others.length, "more problem"));
  drawProblemItems(byId("other-problems"), others);
}

function drawQuorum(quorum) {
  if (!quorum) return;
  const [words, detail, tone] =
    quorum.chosen
      ? [quorum.met ? "met" : "not met", `${quorum.have} reachable, ${quorum.size} needed`, quorum.met ? null : "bad"]
      : ["not chosen", "locks and atomic calls are refused", "warn"];
  setText(byId("quorum"), words);
  setAttribute(byId("quorum"), "data-tone", tone);
  setText(byId("quorum-detail"), detail);
  byId("unsafe").hidden = !isUnsafe(quorum);
}

/** Shows the voters in place of the quorum. One that has lost its seat still counts as lacking. */
function drawVoters(voters) {
  const seats = voters?.seats ?? [];
  if (seats.length > 0) {
    const present = seats.filter((seat) => seat.state === "present").length;
    setText(byId("quorum-detail"), `${present} of ${Math.max(seats.length, voters.wanted)} voters present`);
  }
  setAttribute(byId("quorum-detail"), "title", seats.map(({ node, state }) => `${node}: ${state}`).join("\n") || null);
}

/** Says what to do about the election, unless a problem says it already. */
function drawAdvice(voters, quorum, problems) {
  const isKnown = problems.some(({ text }) => text === voters?.whyNoCommander);
  const isShortageKnown = problems.some(({ code }) => code === "too-few-voters");
  const advice = isKnown ? "" : voters?.advice || (isShortageKnown ? "" : shortage(voters)) || refusal(quorum);
  byId("voters-advice").hidden = advice === "";
  setText(byId("voters-advice-words"), advice);
}

/** The node reports a shortage only if it outlasts a rollout. */
function shortage(voters) {
  const seats = voters?.seats.length ?? 0;
  if (seats === 0 || seats >= voters.wanted) return "";
  const risk = seats <= 2 ? ", and if one more fails, nobody can command" : "";
  return `only ${seats} of the ${voters.wanted} wanted voters have a seat${risk}; start another node, which takes a seat`;
}

const isUnsafe = (quorum) => Boolean(quorum) && !quorum.safe && quorum.size > 1;

const refusal = (quorum) =>
  isUnsafe(quorum) ? `locks and atomic updates are refused, because a quorum of ${quorum.size} is no majority of the nodes; use --voters` : "";

function drawCounts() {
  if (!store.isLoaded.nodes) return;
  byId("stat-loading").hidden = true;
  const fleet = store.fleet();
  const counts = { healthy: 0, suspect: 0, down: 0, absent: 0, problems: fleet.filter(hasProblems).length };
  for (const member of fleet) counts[member.status]++;
  for (const [status, listed] of Object.entries(counts)) {
    // The totals lack this node.
    const number = store.totals ? store.totals[status] + Number(status === "healthy") : listed;
    setText(byId(`count-${status}`), number);
    byId(`stat-${status}`).hidden = number === 0 && status !== "healthy";
  }
}

/** @param {number | undefined} keys absent unless the node is a restricted leaf */
function drawUnsent(keys) {
  byId("stat-unsent").hidden = keys === undefined;
  if (keys === undefined) return;
  setText(byId("unsent"), keys === 0 ? "none" : plural(keys, "key"));
  setText(byId("unsent-detail"), keys === 0 ? "all confirmed" : "waiting for a base");
}

function drawOutbox(outbox) {
  byId("stat-outbox").hidden = !outbox?.oldestTo;
  if (!outbox?.oldestTo) return;
  const size = outbox.bytes < 1e6 ? `${Math.ceil(outbox.bytes / 1000)} kB` : bytes(outbox.bytes);
  setText(byId("outbox-size"), plural(outbox.messages, "message"));
  setText(byId("outbox-detail"), `${size}, oldest ${age(outbox.oldestMs)} to ${alias(outbox.oldestTo)}`);
  setAttribute(byId("outbox-detail"), "title", `${outbox.usedPercent} % full; the oldest waits for ${outbox.oldestTo}`);
}

/** What the header says before the first data, by the status of the node's answer. */
const WITHOUT_DATA = { 403: "Refused", 503: "Waiting" };

function drawConnection() {
  const { state, ageMs, failure, retryAt, needsToken } = connection;
  setAttribute(document.documentElement, "data-connection", state);
  setAttribute(byId("connection"), "data-state", state);
  const old = state === "connecting" ? null : `Showing data from ${age(ageMs)} ago`;
  const words = old && failure ? `${old}, reconnecting` : old;
  setText(
    byId("connection-words"),
    needsToken ? "Token needed" : state === "live" ? "Live" : (words ?? WITHOUT_DATA[failure?.status] ?? "Connecting"),
  );
  const isFailing = needsToken || failure !== null;
  byId("banner").hidden = !isFailing;
  const wait = retryAt === null ? "trying now" : `next try in ${Math.max(0, Math.ceil((retryAt - Date.now()) / 1000))} s`;
  setText(
    byId("banner-words"),
    needsToken ? `${old ?? "No data yet"}: this node requires a token.`
    : failure ? `${words ?? "No data yet"}: ${failure.text.replace(/\.$/, "")}; ${wait}.` : "",
  );
  setText(byId("retry"), needsToken ? "Enter token…" : "Try now");
  const name = store.self ? alias(store.self.name) : "";
  // Browsers slow down a hidden tab, so the mere age of its data is no cause for alarm.
  const title = `${state === "connecting" ? "… " : isFailing ? "⚠ " : ""}${name ? name + " – " : ""}Starling`;
  if (document.title !== title) document.title = title;
}
