package dev.starling.simulator.fleet;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Holds the nodes to these rules. A path counts once it has worked for {@link #graceSeconds}.
 *
 * <ul>
 *   <li>A node with a path is listed, and is not reported down. Before the first fault, none is.
 *   <li>An order is confirmed once it has had a path for that long within its deadline.
 *   <li>An order is rejected only without a path, and not if its sender waits for the absent and
 *       has met the receiver.
 *   <li>A confirmed order was handled. A process handles those of one sender in order, and again
 *       only if they are marked as redelivered.
 * </ul>
 */
final class FleetChecker {
  /** For the pause between two dials, the handshake, and the reports of relays. */
  private static final int RECONNECT_SECONDS = 45;

  private record Order(
      int id, Run sender, String to, double sent, CompletableFuture<SendOutcome> outcome) {}

  /** One process of a node. */
  private static final class Run {
    final Unit unit;
    final Set<String> met = new HashSet<>();
    final Set<String> up = new HashSet<>();
    final Map<Run, Integer> lastHandled = new HashMap<>();
    final List<Order> open = new ArrayList<>();

    Run(Unit unit) {
      this.unit = unit;
    }
  }

  private final Fleet fleet;
  private final Map<String, Run> runs = new TreeMap<>();
  private final List<Order> orders = new ArrayList<>();
  private final Set<Integer> handled = new HashSet<>();
  private final Map<String, String> violations = new TreeMap<>();

  private boolean hasFaults;

  FleetChecker(Fleet fleet) {
    this.fleet = fleet;
  }

  void watch(String name) {
    Run run = new Run(fleet.unit(name));
    runs.put(name, run);
    fleet.swarm.node(name).monitor().subscribe(event -> handleEvent(run, event));
    fleet.swarm.node(name).comms().onMessage(message -> handleOrder(run, message));
  }

  void expectFaults() {
    hasFaults = true;
  }

  private void handleEvent(Run run, SwarmEvent event) {
    String name = run.unit.name();
    fleet.log(name + ": " + event);
    if (event instanceof SwarmEvent.NodeUp up) {
      run.met.add(up.node());
      run.up.add(up.node());
    } else if (event instanceof SwarmEvent.NodeDown down) {
      run.up.remove(down.node());
      if (!hasFaults || hasPath(name, down.node())) {
        violate("down", name + " reports " + down);
      }
    }
  }

  private void handleOrder(Run run, SwarmEvent.MessageReceived message) {
    Order order = orders.get(message.body().as(Integer.class));
    if (!handled.add(order.id()) && message.redelivered()) {
      return;
    }
    Integer last = run.lastHandled.put(order.sender(), order.id());
    if (last != null && last >= order.id()) {
      violate("sequence", describe(order) + " is handled after " + last);
    }
  }

  void sendOrder(String from, String to) {
    Run run = runs.get(from);
    var outcome =
        fleet
            .swarm
            .node(from)
            .comms()
            .send(to, Value.from(orders.size()), Priority.CRITICAL)
            .completion()
            .toCompletableFuture();
    Order order = new Order(orders.size(), run, to, fleet.now(), outcome);
    orders.add(order);
    if (outcome.getNow(SendOutcome.QUEUED).kind() != SendOutcome.Kind.REJECTED) {
      run.open.add(order);
    } else if (hasPath(from, to) || (run.unit.waitsForAbsent() && run.met.contains(to))) {
      violate("rejected", describe(order));
    }
  }

  void checkEachSecond() {
    runs.keySet().removeIf(name -> !fleet.runs(name));
    runs.forEach((name, run) -> {
      run.open.removeIf(this::isSettled);
      for (String other : runs.keySet()) {
        if (run.up.contains(other) && runs.get(other).up.contains(name)) {
          fleet.introduce(name, other);
        } else if (!other.equals(name) && !run.up.contains(other) && hasPath(name, other)) {
          violate("missing", name + " does not see " + other);
        }
      }
    });
  }

  private boolean isSettled(Order order) {
    Unit sender = order.sender().unit;
    double age = fleet.now() - order.sent();
    if (order.outcome().getNow(SendOutcome.QUEUED).equals(SendOutcome.DELIVERED)) {
      if (!handled.contains(order.id())) {
        violate("unhandled", describe(order));
      }
      return true;
    }
    // On a path that has long worked, a deadline shorter than the grace must be enough, too.
    boolean isOver = age >= sender.deadline().toSeconds();
    double grace = graceSeconds(sender.name(), order.to());
    if ((isOver || age >= grace) && hasPath(sender.name(), order.to())) {
      violate("lost", describe(order));
      return true;
    }
    return isOver;
  }

  private boolean hasPath(String from, String to) {
    return fleet.now() - fleet.pathSince(from, to) >= graceSeconds(from, to);
  }

  /** A connection that has died silently is replaced only after {@code suspect-after}. */
  private int graceSeconds(String a, String b) {
    int configured = Math.max(fleet.unit(a).suspectSeconds(), fleet.unit(b).suspectSeconds());
    return RECONNECT_SECONDS + configured + (int) (3 * fleet.secondsGainedByPings());
  }

  private static String describe(Order order) {
    return "order %s from %s to %s, sent at %s s: %s"
        .formatted(
            order.id(),
            order.sender().unit.name(),
            order.to(),
            order.sent(),
            order.outcome().getNow(SendOutcome.QUEUED));
  }

  private void violate(String rule, String what) {
    if (violations.putIfAbsent(rule, "at " + fleet.now() + " s " + what) == null) {
      fleet.log("!!! " + rule + ": " + what);
    }
  }

  /** Returns the first violation of each rule. */
  Map<String, String> finish() {
    if (handled.isEmpty()) {
      violate("idle", "no order was handled");
    }
    return violations;
  }
}
