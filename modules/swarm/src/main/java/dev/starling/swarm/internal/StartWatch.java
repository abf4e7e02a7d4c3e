package dev.starling.swarm.internal;

import dev.starling.core.SwarmCore;
import dev.starling.core.port.Now;
import dev.starling.core.topology.Participation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides when a starting node gives up waiting for the shared data. Not thread-safe. */
public final class StartWatch {
  /** How often to ask for {@link #failure}. */
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Counted, not timed, so that a pause of the whole process does not use up the minute. */
  private static final int MAX_IDLE_INTERVALS = 60;

  private static final int MAX_PROBLEMS = 3;

  private long progressNanos;
  private long partBytes;
  private int idleIntervals;

  /**
   * Returns why the start has failed; null while it is worth waiting.
   *
   * @param arrivedBytes of incomplete messages with shared data. One can take minutes on a radio
   */
  public @Nullable String failure(SwarmCore core, Now now, long arrivedBytes) {
    long latestNanos = core.overlay().catchUpProgressNanos();
    boolean advances = latestNanos != progressNanos || (partBytes > 0 && arrivedBytes > partBytes);
    progressNanos = latestNanos;
    partBytes = arrivedBytes;
    Participation own = core.topology().participation(now);
    if (advances
        || (!own.hasSearched() && own.unreadList() == null)
        || core.lifecycle().awaitsSwarm()) {
      idleIntervals = 0;
    }
    if (idleIntervals++ < MAX_IDLE_INTERVALS || core.lifecycle().knowsSwarm()) {
      return null;
    }
    List<String> reasons = new ArrayList<>(core.lifecycle().readiness(now).waitingFor());
    reasons.addAll(
        core.problems().all().stream()
            .filter(problem -> !reasons.contains(problem.text()))
            .limit(MAX_PROBLEMS)
            .map(problem -> problem.subject() + ": " + problem.text())
            .toList());
    return "it waits for the shared data, and has made no progress for a minute: "
        + String.join("; ", reasons);
  }
}
