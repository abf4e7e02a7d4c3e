package dev.starling.core.dial;

import dev.starling.core.dial.Candidate.Standing;
import dev.starling.core.port.Now;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The nodes that the {@link Connector} knows, and the limits on their number. */
final class Candidates {
  /** Minimum interval between two calls of {@link #sweep} that scan the candidates. */
  private static final long SWEEP_NANOS = 1_000_000_000L;

  private final Map<String, Candidate> byName = new HashMap<>();

  /** Candidates that need a connection and have none. Usually small, even in a large swarm. */
  private final Set<Candidate> unconnected = new LinkedHashSet<>();

  private final Set<Candidate> connected = new LinkedHashSet<>();

  /** Former members that this node still dials, oldest first. */
  private final Set<Candidate> remembered = new LinkedHashSet<>();

  /** Configured hosts that have turned out to be leaves. They do not count as candidates. */
  private final Map<String, Candidate> setAside = new HashMap<>();

  private final DialQueue queue;
  private final Consumer<String> dropped;

  /** When unwanted candidates were last removed. */
  private long sweptNanos;

  private long changesOfUntried;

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

  /** Returns the candidate with that name. A new one needs a change of its phase or standing. */
  Candidate getOrAdd(Now now, String node) {
    return byName.computeIfAbsent(node, name -> new Candidate(now, name, queue, this::place));
  }

  int size() {
    return byName.size();
  }

  Collection<Candidate> all() {
    return Collections.unmodifiableCollection(byName.values());
  }

  /** Returns a view of the candidates that lack a needed connection. */
  Set<Candidate> unconnected() {
    return Collections.unmodifiableSet(unconnected);
  }

  Stream<Candidate> connected() {
    return connected.stream();
  }

  long changesOfUntried() {
    return changesOfUntried;
  }

  /** Puts a candidate into the collections that fit its state. */
  private void place(Candidate candidate) {
    if (candidate.isUntriedStranger() && !candidate.isDialing()) {
      changesOfUntried++;
    }
    keepIf(candidate.isConnected(), connected, candidate);
    keepIf(!candidate.isConnected() && !candidate.is(Standing.UNNEEDED), unconnected, candidate);
    keepIf(candidate.is(Standing.REMEMBERED), remembered, candidate);
    if (remembered.size() > Connector.MAX_REMEMBERED) {
      remembered.iterator().next().become(Standing.STRANGER);
    }
  }

  private static void keepIf(boolean belongs, Set<Candidate> set, Candidate candidate) {
    if (belongs) {
      set.add(candidate);
    } else {
      set.remove(candidate);
    }
  }

  /**
   * Lets a dropped host wait for {@link Reason#LEAF}. The more there are, the longer each waits.
   */
  void setAside(Now now, Candidate host) {
    takeBack(host.node);
    if (setAside.size() < Connector.MAX_CANDIDATES) {
      long rounds = 1L + setAside.size() / Reason.LEAF.maxDials;
      setAside.put(host.node, host);
      queue.put(host.ticket, Reason.LEAF, now.nanos() + rounds * Reason.LEAF.firstPauseNanos);
    }
  }

  /** Returns a host that was set aside, which ends that; null if there is none. */
  @Nullable Candidate takeBack(String node) {
    Candidate host = setAside.remove(node);
    if (host != null) {
      queue.remove(host.ticket);
    }
    return host;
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
      boolean idle = candidate.isIdle();
      if (candidate.isStranger() && which.test(candidate) && (!idle || candidate.isWanted(now))) {
        strangers++;
        if (idle
            && !candidate.sighting.isConfigured()
            && candidate.attempts.count()
                > (failedMost == null ? 0 : failedMost.attempts.count())) {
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
        || unconnected.stream().filter(c -> c.isUrgent()).count() < Connector.MAX_CANDIDATES;
  }

  /** Returns whether at least this many candidates wait for their first dial, or for its result. */
  boolean hasUntried(int count) {
    int untried = 0;
    for (Candidate candidate : unconnected) {
      if (candidate.attempts.count() == 0 && !candidate.isOnlyRecalled() && ++untried == count) {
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
    boolean unwanted = candidate.isIdle() && !candidate.isWanted(now);
    if (unwanted) {
      drop(candidate);
    }
    return unwanted;
  }

  void drop(Candidate candidate) {
    unconnected.remove(candidate);
    remembered.remove(candidate);
    queue.remove(candidate.ticket);
    byName.remove(candidate.node);
    dropped.accept(candidate.node);
  }
}
