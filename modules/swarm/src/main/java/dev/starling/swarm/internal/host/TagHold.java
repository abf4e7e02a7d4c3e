package dev.starling.swarm.internal.host;

import dev.starling.erldist.callback.BackgroundLogger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps nodes from announcing their first tags while a framework still assembles the program, or a
 * node waits for data, since tags attract work. Thread-safe.
 */
public final class TagHold {
  private static final System.Logger LOG = BackgroundLogger.of("dev.starling.swarm");
  private static final ThreadLocal<@Nullable TagHold> OF_THREAD = new ThreadLocal<>();

  /** A start that stands still for so long may be waiting for work that only its tags can bring. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final LongSupplier nanos;
  private volatile long progressNanos;
  private volatile List<String> waitingFor = List.of();

  public TagHold(LongSupplier nanos) {
    this.nanos = nanos;
    this.progressNanos = nanos.getAsLong();
  }

  /** Returns the hold for a node that the calling thread starts; null if there is none. */
  public static @Nullable TagHold current() {
    TagHold hold = OF_THREAD.get();
    return hold == null || hold.released.isDone() ? null : hold;
  }

  /** Applies to the nodes that the calling thread starts, until it calls {@link #exit}. */
  public void enter() {
    if (!released.isDone()) {
      OF_THREAD.set(this);
    }
  }

  public void exit() {
    if (equals(OF_THREAD.get())) {
      OF_THREAD.remove();
    }
  }

  /** The start has made a step. */
  public void noteProgress() {
    progressNanos = nanos.getAsLong();
  }

  /** A node still waits for the shared data. That is no stall, since it has a limit of its own. */
  public void noteWaiting(List<String> reasons) {
    waitingFor = reasons;
    noteProgress();
  }

  /** Returns why a start has last waited for the shared data; empty if none has. */
  public List<String> waitingFor() {
    return waitingFor;
  }

  /** Lets all its nodes announce their tags. Further calls have no effect. */
  public void release() {
    released.complete(true);
  }

  /** Runs an action within {@link #release}, or now if that is over. */
  public void onRelease(Runnable action) {
    var unused = released.thenRun(action);
  }

  /** A node with tags calls this periodically. */
  public void releaseIfStalled() {
    if (nanos.getAsLong() - progressNanos >= PATIENCE.toNanos() && released.complete(true)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "one step of the start has taken {0} s and may be waiting for other nodes, so this node"
              + " announces its tags now. If it cannot serve yet, set them with swarm.setTag once"
              + " it can",
          PATIENCE.toSeconds());
    }
  }
}
