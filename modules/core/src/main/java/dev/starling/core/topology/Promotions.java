package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Role;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The callers that have promoted a node to commander, and wait until it commands. */
final class Promotions {
  private static final int LEASES = 2;

  /** With a longer lease, clients of the HTTP API would give up first. */
  private static final long LONGEST_NANOS = 10_000_000_000L;

  private record Waiting(String node, long incarnation, long endNanos, Runnable done) {}

  private final Electorate electorate;
  private final List<Waiting> waiting = new ArrayList<>();

  Promotions(Electorate electorate) {
    this.electorate = electorate;
  }

  void add(Now now, String node, long incarnation, Runnable done) {
    long patienceNanos = Math.min(LEASES * electorate.lockLeaseNanos(), LONGEST_NANOS);
    waiting.add(new Waiting(node, incarnation, now.nanos() + patienceNanos, done));
  }

  /** Ends each wait whose node commands, or cannot be expected to. Call it after each decision. */
  void advance(Now now, @Nullable Commander commander, boolean reachesQuorum) {
    waiting.removeIf(each -> {
      boolean isOver =
          (commander == null ? !reachesQuorum : commander.node().equals(each.node()))
              || electorate.roles.assigned(each.node(), each.incarnation()) != Role.COMMANDER
              || now.nanos() - each.endNanos() >= 0;
      if (isOver) {
        each.done().run();
      }
      return isOver;
    });
  }

  long untilNextNanos(Now now) {
    return waiting.isEmpty() ? Long.MAX_VALUE : waiting.getFirst().endNanos() - now.nanos();
  }
}
