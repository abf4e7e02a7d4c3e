package dev.starling.core.monitor;

import dev.starling.core.port.Now;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The nodes that the {@link Connector} knows, and the limits on their number. */
final class Candidates {
  /** Minimum interval between two calls of {@link #sweep} that scan the candidates. */
  private static final long SWEEP_NANOS = 1_000_000_000L;

  private final Map<String, Candidate> byName = new HashMap<>();

  /** Candidates that need a connection and have none. Usually small, even in a large swarm. */
  private final Set<Candidate> unconnected = new LinkedHashSet<>();

  /** Former members that this node still dials, oldest first. */
  private final Set<Candidate> remembered = new LinkedHashSet<>();

  private final DialQueue queue;
  private final Consumer<String> dropped;

  /** When unwanted candidates were last removed. */
  private long sweptNanos;

  /**
   * Creates an empty table.
   *
   * @param dropped receives the name of each candidate that is removed
   */
  Candidates(DialQueue queue, Consumer<String> dropped) {
    this.queue = queue;
    this.dropped = dropped;
  }

  @Nullable Candidate get(String node) {
    return byName.get(node);
  }

  /** Returns the candidate with that name. The caller has to {@link #place} a new one. */
  Candidate getOrAdd(String node) {
    return byName.computeIfAbsent(node, Candidate::new);
  }

  int size() {
    return byName.size();
  }

  /** Returns a view of the candidates that lack a needed connection. */
  Set<Candidate> unconnected() {
    return Collections.unmodifiableSet(unconnected);
  }

  /** Puts a candidate into the collections that fit its state. */
  void place(Candidate candidate) {
    queue.update(candidate);
    if (candidate.state == Candidate.State.CONNECTED || candidate.unneeded) {
      unconnected.remove(candidate);
    } else {
      unconnected.add(candidate);
    }
  }

  /** Keeps dialing a former member. Evicts the oldest one if the limit is exceeded. */
  void remember(Candidate candidate) {
    candidate.remembered = true;
    remembered.add(candidate);
    if (remembered.size() > Connector.MAX_REMEMBERED) {
      stopRemembering(remembered.iterator().next());
    }
  }

  void stopRemembering(Candidate candidate) {
    candidate.remembered = false;
    remembered.remove(candidate);
    queue.update(candidate);
  }

  /**
   * Returns whether there is room for another stranger, after removing one that failed if
   * necessary.
   *
   * @param bound maximum number of strangers that match {@code which}
   */
  boolean hasRoom(Now now, int bound, Predicate<Candidate> which) {
    if (unconnected.size() < bound) {
      return true;
    }
    int strangers = 0;
    Candidate failedMost = null;
    for (Candidate candidate : unconnected) {
      boolean idle = candidate.state == Candidate.State.IDLE;
      if (candidate.isStranger()
          && which.test(candidate)
          && (!idle || candidate.isWanted(now.nanos()))) {
        strangers++;
        if (idle
            && !candidate.sightedForever
            && candidate.attempts > (failedMost == null ? 0 : failedMost.attempts)) {
          failedMost = candidate;
        }
      }
    }
    if (strangers < bound) {
      return true;
    }
    if (failedMost == null) {
      return false;
    }

    drop(failedMost);
    return true;
  }

  /** Returns whether there is room for another request of the application. */
  boolean hasRoomForRequest() {
    return unconnected.size() < Connector.MAX_CANDIDATES
        || unconnected.stream().filter(c -> c.urgent).count() < Connector.MAX_CANDIDATES;
  }

  /** Returns whether at least this many candidates wait for their first dial, or for its result. */
  boolean hasUntried(int count) {
    int untried = 0;
    for (Candidate candidate : unconnected) {
      if (candidate.attempts == 0 && ++untried == count) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether at least this many nodes are connected, or have not been tried yet. */
  boolean expectsAtLeast(int nodes) {
    int missing = nodes - (byName.size() - unconnected.size());
    return byName.size() >= nodes && (missing <= 0 || hasUntried(missing));
  }

  /** Calls {@link #dropIfUnwanted} for each unconnected candidate, at most once a second. */
  void sweep(Now now) {
    if (!unconnected.isEmpty() && Math.abs(now.nanos() - sweptNanos) >= SWEEP_NANOS) {
      sweptNanos = now.nanos();
      for (Candidate candidate : List.copyOf(unconnected)) {
        dropIfUnwanted(now, candidate);
      }
    }
  }

  /** Removes an idle stranger whose discovery report has expired. Returns whether it did. */
  boolean dropIfUnwanted(Now now, Candidate candidate) {
    boolean unwanted = candidate.state == Candidate.State.IDLE && !candidate.isWanted(now.nanos());
    if (unwanted) {
      drop(candidate);
    }
    return unwanted;
  }

  void drop(Candidate candidate) {
    unconnected.remove(candidate);
    queue.remove(candidate);
    byName.remove(candidate.node);
    dropped.accept(candidate.node);
  }

  /** Returns whether any node of a fixed list of hosts is connected. */
  boolean isAnyHostConnected() {
    return byName.values().stream()
        .anyMatch(each -> each.sightedForever && each.state == Candidate.State.CONNECTED);
  }
}
