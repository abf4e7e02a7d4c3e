package dev.starling.server.http.endpoint;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import dev.starling.server.backup.Restore;
import dev.starling.server.internal.BackupReader;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.internal.KeySelection;
import dev.starling.server.internal.RestoreMemory;
import dev.starling.server.internal.RestoreWrites;
import dev.starling.server.internal.SavedValues;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.host.RestoredStore;
import dev.starling.swarm.internal.host.RestoredStore.Put;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Restores selected keys of a backup as new writes. It merges no history, in which each entry that
 * is left out would mean a removal. Reading changes nothing, so a damaged backup has no effect.
 */
final class PartialRestore implements BackupReader.Content, SavedValues {
  /**
   * The fields of {@link Restore.Summary}, where {@code leftOut} counts expired and owned entries.
   *
   * @param unmatched the patterns that select nothing in the backup
   * @param matched the first maps and sets of which something is selected
   * @param matchedElsewhere the number of selected entries in further maps and sets
   */
  record Result(
      Restore.Counts values,
      Restore.Counts counters,
      long removed,
      String noHistory,
      List<String> reasons,
      List<String> unmatched,
      List<Match> matched,
      long matchedElsewhere) {}

  /** A map or set, and how many of its entries are selected. */
  record Match(String kind, String name, long entries) {}

  private static final int MAX_MATCHES = 100;

  /** A selected value; {@code writtenMillis} is 0 if the backup does not tell its age. */
  private record Entry(OverlayKey key, Value.Dictionary value, long writtenMillis) {}

  private final Swarm swarm;
  private final HostedNode host;
  private final KeySelection keys;
  private final boolean overwrite;
  private final RestoreMemory memory;
  private final RestoreWrites.Tally values = new RestoreWrites.Tally();

  /** The entries that needed a write when they were read. */
  private final Queue<Entry> wanted = new ArrayDeque<>();

  /** The selected entries of the first collections, which have an empty key here. */
  private final Map<SharedKey, Long> matched =
      new TreeMap<>(Comparator.comparing(SharedKey::kind).thenComparing(SharedKey::collection));

  private long matchedElsewhere;

  /** The ages of entries count on the swarm's clock, which is this far ahead of the machine's. */
  private final long leadMillis;

  private PartialRestore(Swarm swarm, KeySelection keys, boolean overwrite) {
    this.swarm = swarm;
    this.keys = keys;
    this.overwrite = overwrite;
    this.memory = new RestoreMemory(swarm);
    this.host = HostedNode.of(swarm);
    this.leadMillis = host.stampLeadMillis();
  }

  /** Reads and checks a backup. Fails like {@link Restore#read}. */
  static PartialRestore read(Swarm swarm, InputStream in, KeySelection keys, boolean overwrite)
      throws IOException {
    PartialRestore restore = new PartialRestore(swarm, keys, overwrite);
    new BackupReader(in).read(restore);
    return restore;
  }

  @Override
  public void saved(OverlayKey key, Value.Dictionary value, long writtenMillis, boolean hidden) {
    if (hidden || !keys.select(key)) {
      return;
    }
    countMatch(SharedKey.of(key));
    Entry entry = new Entry(key, value, writtenMillis);
    if (valueToWrite(entry) != null) {
      memory.reserve(key.heapBytes() + value.heapBytes(), current());
      wanted.add(entry);
    }
  }

  private void countMatch(@Nullable SharedKey place) {
    if (place == null) {
      return;
    }
    SharedKey collection = new SharedKey(place.kind(), place.collection(), "");
    if (matched.size() < MAX_MATCHES || matched.containsKey(collection)) {
      matched.merge(collection, 1L, Long::sum);
    } else {
      matchedElsewhere++;
    }
  }

  private List<Match> matches() {
    List<Match> matches = new ArrayList<>();
    matched.forEach((place, entries) ->
        matches.add(new Match(JsonNames.of(place.kind()), place.collection(), entries)));
    return matches;
  }

  /** Changes the swarm, and blocks until the node has stored everything. Call it once. */
  Result apply(Restore.Progress progress) throws IOException, InterruptedException {
    RestoredStore store = host.store();
    long total = values.sum() + wanted.size();
    RestoreWrites writes = new RestoreWrites(store, () -> progress.report(values.sum(), total));
    while (!wanted.isEmpty()) {
      Entry entry = wanted.remove();
      // Programs have gone on writing, and entries have aged, since this one was read.
      Value.Dictionary value = valueToWrite(entry);
      if (value != null) {
        writes.put(new Put(entry.key(), value, present -> overwrite || present == null), values);
      }
      writes.report();
    }
    List<String> reasons = writes.finish();
    return new Result(
        new Restore.Counts(values.restored, values.present, values.leftOut, values.refused),
        new Restore.Counts(0, 0, 0, 0),
        0,
        "only some keys were selected",
        reasons,
        keys.unmatched(),
        matches(),
        matchedElsewhere);
  }

  /** Returns the value with the rest of its life, or counts why none is written. */
  private Value.@Nullable Dictionary valueToWrite(Entry entry) {
    SharedEntry expiring = expiring(entry.key(), entry.value());
    long ageMillis =
        entry.writtenMillis() <= 0
            ? 0
            : Math.max(0, System.currentTimeMillis() + leadMillis - entry.writtenMillis());
    if (expiring != null && ageMillis >= expiring.ttlMillis()) {
      values.leftOut++;
      return null;
    }
    Value.Dictionary has = current().get(entry.key());
    boolean isOwned = SavedValues.isOwned(entry.key(), entry.value());
    if (has != null && (isOwned || !overwrite || isEqual(entry, has))) {
      values.present++;
      return null;
    } else if (isOwned) {
      values.leftOut++;
      return null;
    }
    return expiring == null
        ? entry.value()
        : new SharedEntry(expiring.value(), expiring.ttlMillis() - ageMillis).toStored();
  }

  /** Two entries that both expire may differ in their time to live, as a restored one does. */
  private static boolean isEqual(Entry entry, Value.Dictionary has) {
    SharedEntry saved = expiring(entry.key(), entry.value());
    SharedEntry present = expiring(entry.key(), has);
    return (saved != null && present != null)
        ? saved.value().equals(present.value())
        : entry.value().equals(has);
  }

  private static @Nullable SharedEntry expiring(OverlayKey key, Value.Dictionary value) {
    return SharedKey.isShared(key) && SharedEntry.ttlMillis(value) > 0
        ? SharedEntry.of(value)
        : null;
  }

  private CausalStore<OverlayKey, Value.Dictionary> current() {
    return swarm.overlay().snapshot().store();
  }
}
