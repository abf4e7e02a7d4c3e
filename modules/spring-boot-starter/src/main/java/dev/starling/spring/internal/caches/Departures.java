package dev.starling.spring.internal.caches;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Says when to clear the caches for instances that have left with unfinished work. Their process
 * can still change data, and nobody learns when it ends. Thread-safe.
 */
public final class Departures {
  /** The times after a departure. By the last one, Kubernetes has killed a pod by default. */
  private static final List<Duration> CLEARS =
      List.of(Duration.ofSeconds(2), Duration.ofSeconds(10), Duration.ofSeconds(30));

  private record Clear(String node, long atNanos) {}

  private final List<Clear> planned = new ArrayList<>();
  private final Set<String> finished = new HashSet<>();
  private Set<String> known = Set.of();

  /** An instance has said that it evicts no more. That may be handled after it has gone. */
  public synchronized void handleFinished(String node) {
    finished.add(node);
    planned.removeIf(clear -> clear.node().equals(node));
  }

  /** Notes which instances are there, and returns whether to clear now. */
  public synchronized boolean update(Set<String> present, long nowNanos) {
    for (String node : known) {
      if (!present.contains(node) && !finished.contains(node)) {
        CLEARS.forEach(delay -> planned.add(new Clear(node, nowNanos + delay.toNanos())));
      }
    }
    known = present;
    finished.retainAll(present);
    // One that is back can tell of its evictions again.
    boolean isBack = planned.removeIf(clear -> present.contains(clear.node()));
    return planned.removeIf(clear -> nowNanos - clear.atNanos() >= 0) || isBack;
  }
}
