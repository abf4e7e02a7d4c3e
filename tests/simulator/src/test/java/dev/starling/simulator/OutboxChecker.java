package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.swarm.Comms;
import dev.starling.swarm.Outbox;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Holds what handlers were given against what the outboxes have told their users. */
final class OutboxChecker {
  /** One call of {@code send}. Its number is the body's first element. */
  static final class Order {
    final int number;
    final String from;
    final String to;

    /**
     * In true time, the bounds of the end of its lifetime. Wide if clocks break the assumptions.
     */
    final long earliestEndMillis;

    long latestEndMillis = Long.MAX_VALUE;
    @Nullable String id;
    boolean canceled;
    boolean cancelFailed;
    boolean refused;
    private @Nullable OutboxMessage told;
    private int handled;
    private final Set<String> receivers = new HashSet<>();

    Order(int number, String from, String to, long earliestEndMillis) {
      this.number = number;
      this.from = from;
      this.to = to;
      this.earliestEndMillis = earliestEndMillis;
    }

    @Override
    public String toString() {
      return "order " + number + " from " + from + ", handled " + handled + " times, " + told;
    }
  }

  final List<Order> orders = new ArrayList<>();

  /** How often each interesting thing has happened. */
  final Map<String, Integer> seen = new TreeMap<>();

  private final Map<List<String>, Integer> lastFirstHandled = new HashMap<>();
  private final Set<String> ids = new HashSet<>();

  /** Collected, because handlers and stages swallow exceptions. */
  private final List<String> violations = new ArrayList<>();

  void count(String what) {
    seen.merge(what, 1, Integer::sum);
  }

  private void require(boolean holds, String otherwise, Order order) {
    if (!holds) {
      violations.add(otherwise + ": " + order);
    }
  }

  void accepted(Order order, String id) {
    require(ids.add(id), "an id was used twice", order);
    order.id = id;
  }

  void handled(String node, SwarmEvent.MessageReceived message, long trueMillis) {
    Order order = orders.get(((Value.Tuple) message.body()).elements().get(0).as(Integer.class));
    boolean forPattern = order.to.startsWith("*");
    boolean matches = forPattern && node.contains(order.to.replace("*", ""));
    require(!forPattern || message.redelivered(), "a possible repeat is not marked", order);
    require(order.id == null || order.id.equals(Comms.storedId(message)), "another id", order);
    if (order.receivers.add(node) && order.receivers.size() == 2) {
      count("handled on two nodes");
    }
    require(
        (matches || order.to.equals(node)) && order.from.equals(message.from()), "astray", order);
    require(trueMillis <= order.latestEndMillis, "handled after its lifetime", order);
    require(!isSaidNeverToArrive(order), "handled although it was said never to arrive", order);
    require(!order.refused, "handled although it was refused", order);
    if (order.handled++ > 0) {
      count("repeats");
      require(message.redelivered(), "a repeat is not marked", order);
    } else if (order.cancelFailed && message.redelivered()) {
      count("sent again after a failed cancel");
    } else if (order.id != null) {
      Integer last = lastFirstHandled.put(List.of(order.from, order.to, node), order.number);
      require(last == null || last < order.number, "handled after order " + last, order);
    }
  }

  private static boolean isSaidNeverToArrive(Order order) {
    return order.told != null
        && order.told.state() != State.PENDING
        && !order.told.mayHaveArrived();
  }

  /** Reads all outcomes of a running node. */
  void inspect(String node, Outbox outbox, long trueMillis) {
    for (Order order : orders) {
      if (order.id != null && order.from.equals(node)) {
        Optional<OutboxMessage> now = outbox.outcome(order.id);
        require(now.isPresent(), "an accepted message is gone", order);
        now.ifPresent(message -> compare(order, message, trueMillis));
      }
    }
    assertEquals(List.of(), violations);
  }

  private void compare(Order order, OutboxMessage now, long trueMillis) {
    State before = order.told == null ? State.PENDING : order.told.state();
    boolean wasFinal = before == State.DELIVERED || isSaidNeverToArrive(order);
    require(!wasFinal || now.equals(order.told), "a final outcome has become " + now, order);
    require(before == State.PENDING || now.state() != State.PENDING, "pending again", order);
    order.told = now;
    require(now.mayHaveArrived() || order.handled == 0, "said not to have arrived", order);
    boolean hasCause =
        switch (now.state()) {
          case PENDING -> true;
          case DELIVERED -> order.handled > 0;
          case EXPIRED -> order.canceled || trueMillis >= order.earliestEndMillis;
          case CANCELED -> order.canceled;
          case DAMAGED -> false;
        };
    require(hasCause, "an outcome without a cause", order);
  }

  void countOutcomes() {
    for (Order order : orders) {
      if (order.told != null) {
        count(order.told.state() + (order.told.mayHaveArrived() ? "" : " for certain"));
      }
    }
  }
}
