package dev.starling.swarm.internal;

import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.events.Unfinished;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets the program finish the messages, publications and calls that a stopping node has accepted.
 * All steps together wait a quarter of the leave timeout for them. Each may be repeated, also by
 * several threads at once.
 */
final class Drain {
  static final String LATE =
      "this node stops before the program has finished the messages, publications or calls that"
          + " it has received; a longer leave-timeout gives it more time";

  private static final Logger LOG = System.getLogger("dev.starling.swarm");
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** A member that is out of reach must not use up the time of the handlers. */
  private static final long UNLIST_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeParts parts;
  private final ExposedFunctions functions;
  private final Duration lastHandler;
  private final long budgetNanos;
  private final AtomicLong spentNanos = new AtomicLong();
  private @Nullable Unfinished listed;
  private @Nullable OpenLeases leases;
  private volatile boolean leavesNext;

  Drain(NodeParts parts, ExposedFunctions functions, Duration leaveTimeout) {
    this.parts = parts;
    this.functions = functions;
    this.lastHandler = leaveTimeout.dividedBy(8);
    this.budgetNanos = leaveTimeout.toNanos() / 4;
  }

  long spentNanos() {
    return spentNanos.get();
  }

  /** Returns the leases that were open at the first call. */
  synchronized OpenLeases leases() {
    if (leases == null) {
      leases = new OpenLeases(parts, functions, budgetNanos);
    }
    return leases;
  }

  /**
   * The handover follows the drain, so a lock that a handler waits for may be taken from others.
   */
  void expectLeaving() {
    leavesNext = true;
  }

  /** Attracts no further work, and waits for what has come. The node still serves afterwards. */
  void begin(Predicate<String> keptTopics) {
    parts.inbox.beginStop();
    var unused = leases();
    Unfinished isListed = unlist();
    // One that is behind would collect a second backlog, which counts as delivered. The others
    // stay, since tasks and handlers may depend on them.
    Runnable detachSlow = parts.views.topics.detachIfBehind(keptTopics);
    spend(parts.views.topics.unfinished(), budgetNanos / 16);
    detachSlow.run();
    spend(isListed, Long.MAX_VALUE);
    awaitAccepted(Long.MAX_VALUE);
  }

  /** Withdraws the tags. Returns a test of whether to wait on for the members to know that. */
  private synchronized Unfinished unlist() {
    if (listed == null) {
      CompletableFuture<Set<String>> known = new CompletableFuture<>();
      if (parts.labels.withdrawTags()) {
        parts.loop.input((core, now) -> {
          parts.labels.announceNow(core, now);
          core.topics().awaitKnown(now, known::complete);
        });
      } else {
        known.complete(Set.of());
      }
      long sinceNanos = System.nanoTime();
      listed = () -> !known.isDone() && System.nanoTime() - sinceNanos < UNLIST_NANOS;
    }
    return listed;
  }

  /** Waits for what has come until now. Returns whether the program has finished it. */
  boolean awaitAccepted(long maxNanos) {
    long startNanos = System.nanoTime();
    List<Unfinished> accepted =
        List.of(parts.inbox.unfinished(), parts.views.topics.unfinished(), functions.unfinished());
    boolean finished = spend(Unfinished.anyOf(accepted), maxNanos);
    // Listeners get a stored message only with the input that has its verdict.
    Future<?> concluded = parts.loop.when(core -> true);
    await(() -> !concluded.isDone(), Math.min(maxNanos, 20 * POLL_NANOS));
    List<Unfinished> passedOn =
        List.of(
            parts.views.events.unfinishedMessages(),
            parts.beamViews.events.unfinishedMessages(),
            parts.beamViews.topics.unfinished());
    return spend(Unfinished.anyOf(passedOn), maxNanos - (System.nanoTime() - startNanos))
        && finished;
  }

  /** Takes no further publications for some subscriptions, and waits for those that they have. */
  void finish(List<Subscription> subscriptions) {
    List<Unfinished> queues = subscriptions.stream().map(parts.views.topics::detach).toList();
    warnUnless(spend(Unfinished.anyOf(queues), Long.MAX_VALUE));
  }

  /** Ends the present handlers and subscribers, except for those of the kept topics. */
  void endCallbacks(Predicate<String> keptTopics, long maxNanos) {
    long startNanos = System.nanoTime();
    parts.views.topics.detachSubscribers(keptTopics);
    warnUnless(awaitAccepted(maxNanos));
    parts.inbox.subscriptions.closeAll();
    long restNanos = maxNanos - (System.nanoTime() - startNanos);
    await(parts.inbox.running(lastHandler), Math.min(restNanos, lastHandler.toNanos()));
  }

  /** Gives the program no further messages. Call it before its calls are refused. */
  void end(long maxNanos) {
    parts.inbox.refuseLater();
    endCallbacks(topic -> false, maxNanos);
    int left = parts.inbox.end();
    if (left > 0) {
      LOG.log(
          Level.INFO,
          "this node leaves {0} received messages unhandled, and does not confirm them",
          left);
    }
  }

  private static void warnUnless(boolean finished) {
    if (!finished) {
      LOG.log(Level.WARNING, LATE);
    }
  }

  private boolean spend(Unfinished work, long maxNanos) {
    long beforeNanos = spentNanos.get();
    long startNanos = System.nanoTime();
    Unfinished unblocked =
        () -> {
          if (leavesNext) {
            parts.views.locks.giveUpOwnInTheWay();
            if (beforeNanos + (System.nanoTime() - startNanos) >= budgetNanos / 2) {
              parts.views.locks.askHoldersInTheWay();
            }
          }
          return work.remains();
        };
    boolean finished = await(unblocked, Math.min(budgetNanos - beforeNanos, maxNanos));
    spentNanos.accumulateAndGet(beforeNanos + (System.nanoTime() - startNanos), Math::max);
    return finished;
  }

  /** Polls, so that handling a message pays nothing for a stop that may come. */
  private static boolean await(Unfinished work, long nanos) {
    long startNanos = System.nanoTime();
    while (work.remains()) {
      long waitedNanos = System.nanoTime() - startNanos;
      if (waitedNanos >= nanos || Thread.currentThread().isInterrupted()) {
        return false;
      }
      LockSupport.parkNanos(Math.min(waitedNanos, POLL_NANOS));
    }
    return true;
  }
}
