package dev.starling.server.internal;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKey;
import dev.starling.erldist.internal.Causes;
import dev.starling.swarm.SwarmException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a restore. Keeps a bounded number of them under way, counts their outcomes, and
 * reports the progress about once a second. Not thread-safe.
 */
public final class RestoreWrites {
  private static final int MAX_PENDING_WRITES = 1_024;
  private static final int MAX_REASONS = 10;
  private static final int MAX_STALLED_SECONDS = 120;
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Counts what became of the entries of a backup. */
  public static final class Tally {
    public long restored;
    public long present;
    public long leftOut;
    public long refused;

    public long sum() {
      return restored + present + leftOut + refused;
    }
  }

  /** Tells the user how far the restore is. */
  public interface Reporter {
    void report() throws IOException;
  }

  /** A write in progress; {@code what} names it, and {@code tally} counts its outcome. */
  private record Pending(CompletableFuture<?> write, Supplier<String> what, Tally tally) {}

  private final Reporter reporter;
  private final List<String> reasons = new ArrayList<>();
  private final Queue<Pending> pending = new ArrayDeque<>();
  private long reportedNanos = System.nanoTime();

  public RestoreWrites(Reporter reporter) {
    this.reporter = reporter;
  }

  /** Names a key in the reason for a refusal. */
  public static String describe(OverlayKey key) {
    SharedKey place = SharedKey.of(key);
    return place == null
        ? JsonNames.of(key.kind()) + " " + key.id()
        : JsonNames.of(place.kind()) + " " + place.collection() + ", " + place.key();
  }

  /** Begins a write, and waits for earlier ones if there are many. */
  public void submit(Supplier<CompletionStage<?>> write, Supplier<String> what, Tally tally)
      throws IOException, InterruptedException {
    CompletableFuture<?> result;
    try {
      result = write.get().toCompletableFuture();
    } catch (OverlayException e) {
      result = CompletableFuture.failedFuture(e);
    }
    pending.add(new Pending(result, what, tally));
    if (pending.size() >= MAX_PENDING_WRITES) {
      settle(MAX_PENDING_WRITES / 2);
    }
  }

  /** Waits for all writes, and returns why the first ten were refused. */
  public List<String> finish() throws IOException, InterruptedException {
    settle(0);
    return List.copyOf(reasons);
  }

  /** Waits for the oldest writes until at most {@code keep} are pending. */
  private void settle(int keep) throws IOException, InterruptedException {
    while (pending.size() > keep) {
      Pending oldest = pending.remove();
      OverlayException refusal = await(oldest.write());
      if (refusal == null) {
        oldest.tally().restored++;
      } else {
        oldest.tally().refused++;
        if (reasons.size() < MAX_REASONS) {
          reasons.add(oldest.what().get() + ": " + refusal.getMessage());
        }
      }
    }
  }

  /** Waits for a write, and returns why it was refused; null if it was accepted. */
  public @Nullable OverlayException await(CompletionStage<?> write)
      throws IOException, InterruptedException {
    for (int second = 0; second < MAX_STALLED_SECONDS; second++) {
      try {
        write.toCompletableFuture().get(1, TimeUnit.SECONDS);
        return null;
      } catch (TimeoutException e) {
        report();
      } catch (ExecutionException e) {
        if (e.getCause() instanceof OverlayException refusal) {
          return refusal;
        }
        throw new SwarmException(Causes.describe(e), e);
      }
    }
    throw new SwarmException("the node has stored nothing for " + MAX_STALLED_SECONDS + " s");
  }

  /** Reports the progress, unless that was done within the last second. */
  public void report() throws IOException {
    if (System.nanoTime() - reportedNanos >= PROGRESS_NANOS) {
      reportedNanos = System.nanoTime();
      reporter.report();
    }
  }
}
