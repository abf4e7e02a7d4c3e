// The header: the queried node, the commander, and whether the data is current.

import { retryNow } from "./live.js";
import { byId, h, setAttribute, setText } from "./dom.js";
import { age, alias, areReplicas, bytes, plural } from "./format.js";
import { store } from "./store.js";
import { nodeName, roleIcon } from "./symbols.js";
import { hasProblems } from "./trouble.js";

/** Further problems are counted, and shown on request. */
const SHOWN_PROBLEMS = 2;

export function start() {
  store.on(["self", "nodes", "topology"], draw);
  store.on(["connection"], drawConnection);
  setInterval(drawConnection, 500);
  setInterval(drawSince, 1000);
  byId("retry").addEventListener("click", retryNow);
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
  drawVoters(store.voters, self.problems ?? []);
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
  const items = problems.map(({ since, subject, text }) =>
    h("li", {}, h("b", {}, subject), ` ${text} (for ${age(store.now() - since)})`),
  );
  const others = items.splice(SHOWN_PROBLEMS);
  byId("problem-box").hidden = items.length === 0;
  byId("problems").replaceChildren(...items);
  byId("more-problems").hidden = others.length === 0;
  setText(byId("more-problems-count"), plural(others.length, "more problem"));
  byId("other-problems").replaceChildren(...others);
}

function drawQuorum(quorum) {
  if (!quorum) return;
  const box = byId("quorum");
  setText(box, quorum.met ? "met" : "not met");
  setText(byId("quorum-detail"), `${quorum.have} reachable, ${quorum.size} needed`);
  setAttribute(box, "data-tone", quorum.met ? null : "bad");
  byId("unsafe").hidden = quorum.safe || quorum.size === 1;
}

/** Shows the voters in place of the quorum, and what to do unless a problem says it already. */
function drawVoters(voters, problems) {
  const seats = voters?.seats ?? [];
  if (seats.length > 0) {
    const present = seats.filter((seat) => seat.state === "present").length;
    setText(byId("quorum-detail"), `${present} of ${seats.length} voters present`);
  }
  setAttribute(byId("quorum-detail"), "title", seats.map(({ node, state }) => `${node}: ${state}`).join("\n") || null);
  const isKnown = problems.some(({ text }) => text === voters?.whyNoCommander);
  const advice = isKnown ? "" : (voters?.advice ?? "");
  byId("voters-advice").hidden = advice === "";
  setText(byId("voters-advice-words"), advice);
}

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

const TITLES = { live: "", connecting: "… ", lost: "⚠ " };

function drawConnection() {
  const { state, asOf, attempt, retryAt, problem } = store.connection;
  setAttribute(document.documentElement, "data-connection", state);
  const box = byId("connection");
  setAttribute(box, "data-state", state);
  const old = asOf === null ? null : age(Date.now() - asOf);
  setText(
    byId("connection-words"),
    state === "live" ? "Live" : old === null ? "Connecting" : `Showing data from ${old} ago, reconnecting`,
  );
  byId("banner").hidden = state !== "lost" && !(state === "connecting" && attempt > 0);
  const wait = retryAt === null ? "trying now" : `next try in ${Math.max(0, Math.ceil((retryAt - Date.now()) / 1000))} s`;
  setText(
    byId("banner-words"),
    old === null
      ? `No data yet: ${problem ?? "connecting"}; ${wait}.`
      : `Showing data from ${old} ago, reconnecting: ${problem ?? "no answer"}; ${wait}.`,
  );
  const name = store.self ? alias(store.self.name) : "";
  const title = `${TITLES[state]}${name ? name + " – " : ""}Starling`;
  if (document.title !== title) document.title = title;
}
