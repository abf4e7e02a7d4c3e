package dev.starling.server.internal;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.value.SharedKey;
import dev.starling.erldist.internal.Causes;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.host.RestoredStore;
import dev.starling.swarm.internal.host.RestoredStore.Put;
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
 *
 * <p>Programs go on writing, and a restore decides from a snapshot. So the event loop checks the
 * condition of each value again, in the step that writes it.
 */
public final class RestoreWrites {
  private static final int MAX_PENDING_WRITES = 1_024;

  /** Values that share one step of the event loop, and one entry of the journal. */
  private static final int MAX_GROUP = 64;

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

  /**
   * A write in progress.
   *
   * @param written completes with the number of its entries that were written
   * @param group its values if there are several, else empty
   * @param what names it
   * @param tally counts its outcome
   */
  private record Pending(
      CompletableFuture<Integer> written, List<Put> group, Supplier<String> what, Tally tally) {
    int size() {
      return Math.max(1, group.size());
    }
  }

  private final RestoredStore store;
  private final Reporter reporter;
  private final List<String> reasons = new ArrayList<>();
  private final Queue<Pending> pending = new ArrayDeque<>();
  private int pendingWrites;
  private long reportedNanos = System.nanoTime();

  /** The values that are not submitted yet, and what counts them. */
  private final List<Put> group = new ArrayList<>();

  private Tally groupTally = new Tally();

  public RestoreWrites(RestoredStore store, Reporter reporter) {
    this.store = store;
    this.reporter = reporter;
  }

  /** Names a key in the reason for a refusal. */
  public static String describe(OverlayKey key) {
    SharedKey place = SharedKey.of(key);
    return place == null
        ? JsonNames.of(key.kind()) + " " + key.id()
        : JsonNames.of(place.kind()) + " " + place.collection() + ", " + place.key();
  }

  /** Writes a value soon. If its condition fails by then, it counts as present. */
  public void put(Put put, Tally tally) throws IOException, InterruptedException {
    if (group.size() == MAX_GROUP || !tally.equals(groupTally)) {
      submitGroup();
    }
    group.add(put);
    groupTally = tally;
  }

  /**
   * Begins a write of one entry, and waits for earlier ones if there are many.
   *
   * @param write completes with 1, or with 0 if it has kept what is present
   */
  public void submit(Supplier<CompletionStage<Integer>> write, Supplier<String> what, Tally tally)
      throws IOException, InterruptedException {
    begin(write, List.of(), what, tally);
    limitPending();
  }

  /** Begins the writes that {@link #put} has collected. */
  public void submitGroup() throws IOException, InterruptedException {
    if (!group.isEmpty()) {
      begin(List.copyOf(group), groupTally);
      group.clear();
      limitPending();
    }
  }

  private void begin(List<Put> puts, Tally tally) {
    Put first = puts.get(0);
    List<Put> several = puts.size() > 1 ? puts : List.of();
    begin(() -> store.putAll(puts), several, () -> describe(first.key()), tally);
  }

  private void begin(
      Supplier<CompletionStage<Integer>> write,
      List<Put> puts,
      Supplier<String> what,
      Tally tally) {
    CompletableFuture<Integer> result;
    try {
      result = write.get().toCompletableFuture();
    } catch (OverlayException e) {
      result = CompletableFuture.failedFuture(e);
    }
    Pending begun = new Pending(result, puts, what, tally);
    pending.add(begun);
    pendingWrites += begun.size();
  }

  private void limitPending() throws IOException, InterruptedException {
    if (pendingWrites >= MAX_PENDING_WRITES) {
      settle(MAX_PENDING_WRITES / 2);
    }
  }

  /** Waits for all writes, and returns why the first ten were refused. */
  public List<String> finish() throws IOException, InterruptedException {
    submitGroup();
    settle(0);
    return List.copyOf(reasons);
  }

  /** Waits for the oldest writes until at most {@code keep} are pending. */
  private void settle(int keep) throws IOException, InterruptedException {
    while (pendingWrites > keep) {
      Pending oldest = pending.remove();
      pendingWrites -= oldest.size();
      OverlayException refusal = await(oldest.written());
      if (refusal == null) {
        int written = oldest.written().join();
        oldest.tally().restored += written;
        oldest.tally().present += oldest.size() - written;
      } else if (oldest.size() > 1) {
        // One by one, so that each gets its own outcome.
        oldest.group().forEach(put -> begin(List.of(put), oldest.tally()));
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
