package dev.starling.erldist.connection.peer;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Callers that wait for their turn. Their hosts take turns, so a flood from one host delays the
 * others no more than a single caller does.
 */
final class CallerLine {
  /** What begins the handshake of each caller, oldest first. */
  private final Map<InboundHandshake, Runnable> callers = new LinkedHashMap<>();

  /** The same callers. The first host has the next turn. */
  private final Map<Object, Set<InboundHandshake>> byHost = new LinkedHashMap<>();

  int size() {
    return callers.size();
  }

  boolean contains(InboundHandshake caller) {
    return callers.containsKey(caller);
  }

  void add(InboundHandshake caller, Runnable begin) {
    callers.put(caller, begin);
    byHost.computeIfAbsent(caller.host(), first -> new LinkedHashSet<>(2)).add(caller);
  }

  void remove(InboundHandshake caller) {
    if (callers.remove(caller) != null) {
      byHost.computeIfPresent(
          caller.host(), (host, same) -> same.remove(caller) && same.isEmpty() ? null : same);
    }
  }

  void moveTo(CallerLine other, Object host) {
    Set<InboundHandshake> same = byHost.remove(host);
    if (same != null) {
      same.forEach(caller -> other.add(caller, Objects.requireNonNull(callers.remove(caller))));
    }
  }

  InboundHandshake oldest() {
    return callers.keySet().iterator().next();
  }

  /** Returns the oldest caller from the host of a new one, or else the oldest of all. */
  InboundHandshake oldestLike(InboundHandshake newcomer) {
    return byHost.getOrDefault(newcomer.host(), callers.keySet()).iterator().next();
  }

  /** Removes the caller whose turn it is, and returns what begins its handshake. */
  Runnable takeNext() {
    Object host = byHost.keySet().iterator().next();
    Set<InboundHandshake> same = Objects.requireNonNull(byHost.remove(host));
    InboundHandshake next = same.iterator().next();
    same.remove(next);
    if (!same.isEmpty()) {
      byHost.put(host, same);
    }
    return Objects.requireNonNull(callers.remove(next));
  }
}
