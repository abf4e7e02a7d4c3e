package dev.starling.server.internal;

import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.restricted.base.HistoryWait;
import dev.starling.erldist.support.Delays;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.host.FirstData;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.host.RestoredStore;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Tells when a node must refuse a backup. After the loss of a disk, a nightly job would otherwise
 * replace the only copy of the data with an empty one.
 */
public final class BackupGuard {
  /**
   * Waits are counted in steps, not by a clock, because a node of the test kit has its own time.
   */
  private static final Duration STEP = Duration.ofMillis(500);

  /** Each node lacks the data of a new member for a moment, which must not fail its backup. */
  private static final int LOADING_STEPS = 4;

  private static final long ANSWER_SECONDS = 5;

  private static final Duration LEADER_PATIENCE = Duration.ofSeconds(2);

  /** The state of a node that {@link #isLoading}, as the rest of a sentence about it. */
  public static final String LOADING = "has begun empty, and still waits for the data of its swarm";

  private BackupGuard() {}

  /**
   * Returns what a node lacks, as the rest of a sentence about it; null if its backup is complete,
   * or if the caller cannot wait to find that out.
   *
   * @param patience how long to wait for the end of its search. Until then, the first node of a new
   *     swarm looks like one that has lost its disk
   */
  public static @Nullable String lack(Swarm swarm, Duration patience) {
    RestoredStore store = HostedNode.of(swarm).store();
    if (!store.canWait()) {
      return null;
    } else if (!getsFirstData(swarm, store, patience)) {
      return LOADING;
    } else if (lacksAtomicCalls(swarm)) {
      return "reaches no leader that could settle its last atomic calls";
    }
    return awaitsHistory(swarm, store)
        ? "has begun empty, and waits for a restore or a partner with the history of its restricted"
            + " leaves"
        : null;
  }

  /**
   * A confirmed call can still be a proposal here, which no restore applies. After a sync, this
   * node has all earlier calls. One that may not make calls waits for its proposals.
   */
  private static boolean lacksAtomicCalls(Swarm swarm) {
    var before = swarm.overlay().snapshot().store();
    if (before.get(AtomicEntries.HEAD) == null || syncs(swarm)) {
      return false;
    }
    var proposals = AtomicEntries.proposalsIn(before);
    for (int steps = LOADING_STEPS; ; steps--) {
      var store = swarm.overlay().snapshot().store();
      proposals.removeIf(it -> !store.writes(it.key()).contains(it));
      if (proposals.isEmpty() || steps == 0) {
        return !proposals.isEmpty();
      }
      LockSupport.parkNanos(STEP.toNanos());
    }
  }

  private static boolean syncs(Swarm swarm) {
    return Delays.limit(swarm.syncAsync(LEADER_PATIENCE).toCompletableFuture(), LEADER_PATIENCE)
        .handle((_, failure) -> failure == null)
        .join();
  }

  /** Returns whether a node lacks the data of its swarm. Waits like {@link #lack}. */
  public static boolean isLoading(Swarm swarm, Duration patience) {
    RestoredStore store = HostedNode.of(swarm).store();
    return store.canWait() && !getsFirstData(swarm, store, patience);
  }

  private static boolean getsFirstData(Swarm swarm, RestoredStore store, Duration patience) {
    long stepsLeft = patience.dividedBy(STEP);
    for (; stepsLeft > 0 && store.firstData() != FirstData.PRESENT; stepsLeft--) {
      if (store.firstData() == FirstData.AWAITED) {
        stepsLeft = Math.min(stepsLeft, LOADING_STEPS);
      }
      try {
        swarm.awaitData(STEP);
      } catch (SwarmException e) {
        // That call also waits for tags, which a backup does not need, so the store decides.
      }
    }
    return store.firstData() == FirstData.PRESENT;
  }

  /**
   * The problem outlasts a restore by a second, in which a script may already make its backup.
   * After a restart, it returns only with the first leaf.
   */
  private static boolean awaitsHistory(Swarm swarm, RestoredStore store) {
    boolean isReported =
        swarm.problems().stream()
            .anyMatch(each -> each.code().equals(ProblemCause.HISTORY_AWAITED.code()));
    if (!isReported
        && !HistoryWait.hasNotedHistory(swarm.overlay().snapshot().store(), swarm.self().name())) {
      return false;
    }
    try {
      return (isReported ? store.mayAwaitHistory() : store.awaitsNotedHistory())
          .toCompletableFuture()
          .get(ANSWER_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return true;
    }
  }
}
