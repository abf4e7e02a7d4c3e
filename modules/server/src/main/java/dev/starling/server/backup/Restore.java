package dev.starling.server.backup;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.store.Origins;
import dev.starling.core.restricted.base.HistoryWait;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Dot;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import dev.starling.server.internal.BackupReader;
import dev.starling.server.internal.RestoreWrites;
import dev.starling.server.internal.RestoreWrites.Tally;
import dev.starling.server.internal.SavedValues;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.host.RestoredStore;
import dev.starling.swarm.internal.host.RestoredStore.Put;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Brings the data of a backup into a running swarm. Not thread-safe.
 *
 * <p>{@link #read} changes nothing, so a damaged backup has no effect. {@link #apply} first merges
 * the history of the backup, which keeps the identity of each write and count: a node that returns
 * later with the same writes adds nothing. Then it makes new writes for what a merge cannot do,
 * such as undoing a removal. Format 1 has no history and needs new writes for everything.
 */
public final class Restore {
  /** What happens where the swarm differs from the backup. */
  public enum Mode {
    /** Values that exist are kept. Those that were removed since the backup are written again. */
    FILL,
    /** Like {@link #FILL}, but values and counters that exist are set to those of the backup. */
    OVERWRITE,
    /** Values that exist are kept, and those that were removed since the backup stay removed. */
    MERGE,
    /**
     * Like {@link #FILL}, without the history. A new swarm then knows none of the earlier writers,
     * and would count twice if it met a node or a disk of the old one.
     */
    VALUES
  }

  /**
   * What became of the values, or of the counters, in a backup. The sum is their number.
   *
   * @param restored the node lacked them, or has another value now
   * @param present the node had them, and its value has not changed
   * @param leftOut they were removed since the backup, and the mode is {@link Mode#MERGE}; or a
   *     lease owned them
   * @param refused the node has not accepted them
   */
  public record Counts(long restored, long present, long leftOut, long refused) {}

  /**
   * The result of a restore.
   *
   * @param removed values that the node had although they were removed before the backup was made
   * @param noHistory why only the values were restored; null if the history was merged
   * @param reasons why writes were refused; the first ten
   */
  public record Summary(
      Counts values,
      Counts counters,
      long removed,
      @Nullable String noHistory,
      List<String> reasons) {}

  /** Receives the progress of {@link #apply} about once a second. */
  public interface Progress {
    /** Reports how many of all values and counters are done. */
    void report(long done, long total) throws IOException;
  }

  private final Swarm swarm;
  private final HostedNode host;
  private final RestoredStore store;
  private final SavedData saved;
  private final @Nullable String whyHistoryIsSkipped;
  private final Tally values = new Tally();
  private final Tally counters = new Tally();

  /** The node's own values that are written again. Their keys have counted as present. */
  private final Tally rewritten = new Tally();

  private final RestoreWrites writes;

  /** The keys whose saved value the swarm has lost, while it still has what that has replaced. */
  private final Set<OverlayKey> lost = new HashSet<>();

  /** Whether restricted leaves may be keeping newer values until the restore has ended. */
  private boolean awaitsHistory;

  /** The ages of entries count on the swarm's clock, which is this far ahead of the machine's. */
  private final long leadMillis;

  private Progress progress = (done, total) -> {};

  private Restore(Swarm swarm, SavedData saved, @Nullable String whyHistoryIsSkipped) {
    this.whyHistoryIsSkipped = whyHistoryIsSkipped;
    this.swarm = swarm;
    this.host = HostedNode.of(swarm);
    this.store = host.store();
    this.saved = saved;
    this.leadMillis = host.stampLeadMillis();
    this.writes = new RestoreWrites(store, this::report);
  }

  /**
   * Reads and checks a backup. Values that the node does not have stay in memory until the restore
   * is applied.
   *
   * @throws BackupException if the input is no whole backup
   * @throws OverlayException if the node has no memory for it
   */
  public static Restore read(Swarm swarm, InputStream in) throws IOException {
    return read(swarm, new BackupReader(in));
  }

  static Restore read(Swarm swarm, BackupReader reader) throws IOException {
    SavedData saved = new SavedData(swarm, reader.format(), reader.atMillis());
    reader.read(saved, false);
    return new Restore(swarm, saved, reader.whyHistoryIsSkipped());
  }

  /**
   * Changes the swarm, and blocks until the node has stored everything. Call it once. After an
   * exception, a part may be restored; restoring again completes it.
   *
   * @throws BackupException for {@link Mode#MERGE} without a usable history, and for all modes but
   *     {@link Mode#VALUES} if the history is too long for the heap
   * @throws OverlayException if the node refuses the history; nothing is changed then
   * @throws SwarmException if the node ends, or does not answer for two minutes
   */
  public Summary apply(Mode mode, Progress listener) throws IOException, InterruptedException {
    if (whyHistoryIsSkipped != null && mode != Mode.VALUES) {
      throw new BackupException(whyHistoryIsSkipped);
    }
    progress = listener;
    Map<String, Long> counted = counterValues();
    CausalStore<OverlayKey, Value.Dictionary> before = current();
    if (isBase(before)) {
      writes.await(store.mayAwaitHistory().thenAccept(waits -> awaitsHistory = waits));
    }
    String noHistory = mode == Mode.VALUES ? "that was requested" : mergeHistory(before);
    if (noHistory != null && mode == Mode.MERGE) {
      throw new BackupException("does not tell what was removed since, because " + noHistory);
    }
    CausalStore<OverlayKey, Value.Dictionary> merged = current();
    for (SavedData.Entry entry : saved.values) {
      if (!SavedValues.isOwned(entry.key(), entry.value())) {
        restoreValue(entry, noHistory == null ? entry.dot() : null, mode, before);
      } else if (merged.get(entry.key()) == null) {
        values.leftOut++;
      } else {
        values.present++;
      }
      writes.report();
    }
    writes.submitGroup();
    restoreCounters(mode, counted);
    List<String> reasons = writes.finish();
    endWaitOfBases();
    long removed = noHistory == null ? removed(before, merged) : 0;
    return new Summary(counts(values), counts(counters), removed, noHistory, reasons);
  }

  /** A base that has begun empty waits for a backup. Other swarms get no entry for that. */
  private void endWaitOfBases() throws IOException, InterruptedException {
    if (isBase(current())) {
      // If the store is too full even for this, the bases go on reporting that they wait.
      writes.await(store.put(HistoryWait.KEY, HistoryWait.ENDED));
    }
  }

  private boolean isBase(CausalStore<OverlayKey, Value.Dictionary> data) {
    return data.get(HistoryWait.KEY) != null || host.restrictsAny();
  }

  /** Returns why the history is not merged; null if it is. */
  private @Nullable String mergeHistory(CausalStore<OverlayKey, Value.Dictionary> before)
      throws IOException, InterruptedException {
    if (saved.format == 1) {
      return "the file has format 1";
    }
    OverlayException refusal = writes.await(store.merge(new OverlaySnapshot(historyFor(before))));
    if (refusal != null && refusal.reason() != OverlayException.Reason.BAD_VALUE) {
      throw refusal;
    }
    return refusal == null ? null : "it comes from another swarm with the same node names";
  }

  /**
   * A retirement covers also writes that the swarm has lost, so a merge would drop both such a
   * write and what it has replaced. The latter stays until the saved value is written again.
   */
  private CausalStore<OverlayKey, Value.Dictionary> historyFor(
      CausalStore<OverlayKey, Value.Dictionary> before) {
    CausalStore<OverlayKey, Value.Dictionary> history = saved.history();
    if (Origins.isForeign(history, before)) {
      return history; // With writes of this swarm in it, it would pass for the swarm's own.
    }
    for (SavedData.Entry entry : saved.values) {
      Dot dot = entry.dot();
      if (dot != null
          && !SavedValues.isOwned(entry.key(), entry.value())
          && before.vector().get(dot.replica()) == VersionVector.ALL
          && before.get(entry.key()) != null
          && before.writes(entry.key()).stream().allMatch(write -> hasReplaced(history, write))) {
        lost.add(entry.key());
      }
    }
    if (lost.isEmpty()) {
      return history;
    }
    var both = new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(history.vector());
    history.forEachKey(key -> history.writes(key).forEach(both::add));
    lost.forEach(key -> before.writes(key).forEach(both::add));
    return both.toStore();
  }

  private static boolean hasReplaced(
      CausalStore<OverlayKey, Value.Dictionary> history,
      Write<OverlayKey, Value.Dictionary> write) {
    return history.vector().contains(write.dot())
        && history.writes(write.key()).stream().noneMatch(other -> other.dot().equals(write.dot()));
  }

  private CausalStore<OverlayKey, Value.Dictionary> current() {
    return swarm.overlay().snapshot().store();
  }

  private Map<String, Long> counterValues() {
    return saved.counters.isEmpty() ? Map.of() : store.counters(swarm.overlay().snapshot());
  }

  private long removed(
      CausalStore<OverlayKey, Value.Dictionary> before,
      CausalStore<OverlayKey, Value.Dictionary> merged) {
    CausalStore<OverlayKey, Value.Dictionary> after = current();
    long[] removed = {0};
    before.forEach(write -> {
      if (saved.hasSeen(write.dot())
          && merged.get(write.key()) == null
          && after.get(write.key()) == null) {
        removed[0] += BackupWriter.isInternal(write.key()) ? 0 : 1;
      }
    });
    return removed[0];
  }

  private void restoreValue(
      SavedData.Entry entry,
      @Nullable Dot dot,
      Mode mode,
      CausalStore<OverlayKey, Value.Dictionary> before)
      throws IOException, InterruptedException {
    OverlayKey key = entry.key();
    Write<OverlayKey, Value.Dictionary> had = before.write(key);
    CausalStore<OverlayKey, Value.Dictionary> current = current();
    Write<OverlayKey, Value.Dictionary> has = current.write(key);
    boolean isNew = dot == null || !before.vector().contains(dot);
    boolean isMerged = isNew && has != null && has.dot().equals(dot);
    Write<OverlayKey, Value.Dictionary> beaten =
        isMerged && mode != Mode.OVERWRITE ? beatenWrite(key, before, current) : null;
    Put put = new Put(key, entry.value(), present -> mayReplace(present, entry, has, mode));
    if (dot != null && lost.contains(key) && Objects.equals(has, had)) {
      writes.put(put, values);
    } else if (has == null && mode == Mode.MERGE && !(isNew && hasExpired(entry))) {
      values.leftOut++;
    } else if (has == null) {
      putSaved(put, entry, before);
    } else if (mode == Mode.OVERWRITE && !has.value().equals(entry.value())) {
      writes.put(put, values);
    } else if (beaten != null && !beaten.value().equals(entry.value())) {
      values.present++;
      writes.put(new Put(key, beaten.value(), has::equals), rewritten);
    } else if (!isMerged || beaten != null || (had != null && had.value().equals(entry.value()))) {
      values.present++;
    } else if (ttlMillis(entry) > 0) {
      putSaved(put, entry, before); // Its life begins again.
    } else {
      values.restored++;
    }
  }

  /**
   * Returns whether the saved value may be written. Runs on the event loop.
   *
   * @param seen what the key had when the write was decided on
   */
  private boolean mayReplace(
      @Nullable Write<OverlayKey, Value.Dictionary> present,
      SavedData.Entry entry,
      @Nullable Write<OverlayKey, Value.Dictionary> seen,
      Mode mode) {
    if (mode == Mode.OVERWRITE || Objects.equals(present, seen)) {
      return true;
    }
    return present == null && (mode != Mode.MERGE || hasExpired(entry));
  }

  /**
   * Returns the node's value that was written independently of the backup, and has lost only by its
   * timestamp; null if there is none. It may have been written just before the merge.
   */
  private @Nullable Write<OverlayKey, Value.Dictionary> beatenWrite(
      OverlayKey key,
      CausalStore<OverlayKey, Value.Dictionary> before,
      CausalStore<OverlayKey, Value.Dictionary> current) {
    Write<OverlayKey, Value.Dictionary> beaten = null;
    for (Write<OverlayKey, Value.Dictionary> write : current.writes(key)) {
      boolean wasHidden = before.vector().contains(write.dot()) && !write.equals(before.write(key));
      if (!wasHidden
          && !saved.hasSeen(write.dot())
          && (beaten == null || write.stamp() > beaten.stamp())) {
        beaten = write;
      }
    }
    return beaten;
  }

  private static long ttlMillis(SavedData.Entry entry) {
    return SharedKey.isShared(entry.key()) ? SharedEntry.ttlMillis(entry.value()) : 0;
  }

  /** If a merged entry vanishes before its time, a program has removed it. */
  private boolean hasExpired(SavedData.Entry entry) {
    long ageMillis = System.currentTimeMillis() + leadMillis - HybridClock.millisOf(entry.stamp());
    return ttlMillis(entry) > 0 && ageMillis >= ttlMillis(entry);
  }

  private void restoreCounters(Mode mode, Map<String, Long> before)
      throws IOException, InterruptedException {
    Map<String, Long> merged = counterValues();
    for (Map.Entry<String, Long> counter : saved.counters.entrySet()) {
      String name = counter.getKey();
      long wanted = counter.getValue();
      Long has = merged.get(name);
      if (has == null && mode == Mode.MERGE) {
        counters.leftOut++;
      } else if (has == null || (mode == Mode.OVERWRITE && has != wanted)) {
        long missing = wanted - (has == null ? 0 : has);
        writes.submit(
            () -> swarm.counter(name).add(missing).thenApply(done -> 1),
            () -> "counter " + name,
            counters);
      } else if (has.equals(before.get(name))) {
        counters.present++;
      } else {
        counters.restored++;
      }
      writes.report();
    }
  }

  /**
   * A restricted leaf sends what it has done since the backup only after the restore. A lost value
   * would win against that if it got the present timestamp.
   */
  private void putSaved(
      Put put, SavedData.Entry entry, CausalStore<OverlayKey, Value.Dictionary> before)
      throws IOException, InterruptedException {
    Dot dot = entry.dot();
    boolean wasLost = awaitsHistory || (dot != null && !before.vector().contains(dot));
    if (wasLost && isBase(before)) {
      writes.submit(
          () -> store.putSaved(put, entry.stamp()),
          () -> RestoreWrites.describe(put.key()),
          values);
    } else {
      writes.put(put, values);
    }
  }

  private static Counts counts(Tally tally) {
    return new Counts(tally.restored, tally.present, tally.leftOut, tally.refused);
  }

  private void report() throws IOException {
    progress.report(values.sum() + counters.sum(), saved.values.size() + saved.counters.size());
  }
}
