package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayMemory;
import dev.starling.core.port.Now;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import java.util.Collections;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the largest collection from adding keys in the last tenth of the store, by bytes or by
 * entries. So a map that grows without end leaves room for the others.
 *
 * <p>The sizes of the collections come from a sample of the store, which is taken only within that
 * tenth. Other writes thus pay for no count, and the work does not grow with the store. Of two
 * collections that differ by a few percent, either can count as the largest.
 */
final class LastTenth {
  private static final int SAMPLES = 2_048;
  private static final long SAMPLE_LIFE_NANOS = 1_000_000_000L;

  /** A collection with less than a twentieth is not what fills the store, whatever the rest is. */
  private static final int SMALL = 20;

  /** More than any key takes. To measure one, all its characters are read. */
  private static final int MAX_KEY_BYTES = 2_048;

  private final OverlayMemory memory;
  private final int maxKeys;
  private final Supplier<String> note;
  private final Scale bytes;
  private final Scale entries;

  LastTenth(OverlayMemory memory, int maxKeys, Supplier<String> note) {
    this.note = note;
    this.memory = memory;
    this.maxKeys = maxKeys;
    bytes = new Scale(true, memory.limitBytes());
    entries = new Scale(false, maxKeys);
  }

  /**
   * Checks writes as if they came one by one, in each measure by which they make the store grow.
   *
   * @throws OverlayException if one of them adds a key that is not accepted
   */
  void check(
      Now now,
      Map<OverlayKey, Value.Dictionary> values,
      CausalStore<OverlayKey, Value.Dictionary> store,
      boolean addsBytes,
      boolean addsKeys) {
    if (addsBytes && bytes.mayReach(values, store)) {
      bytes.check(now, values, store);
    }
    if (addsKeys && entries.mayReach(values, store)) {
      entries.check(now, values, store);
    }
  }

  /** Returns how a message names the collection of a key; null for a hidden entry. */
  private static @Nullable String collectionOf(OverlayKey key) {
    SharedKey shared = SharedKey.of(key);
    if (shared != null) {
      String kind = shared.kind().name().toLowerCase(Locale.ROOT);
      return "the " + kind + " \"" + shared.collection() + '"';
    }
    return SharedKey.isShared(key)
        ? null
        : switch (key.kind()) {
          case ENTITY -> "the collection of entities";
          case WAYPOINT -> "the collection of waypoints";
          case ANNOTATION -> "the collection of annotations";
        };
  }

  /** One of the two measures of the store. */
  private final class Scale {
    private final boolean inBytes;
    private final long limit;
    private final long mark;
    private final Map<String, Long> sizes = new HashMap<>();
    private long largest;
    private long sampledUsed = -1;
    private long sampledNanos;

    Scale(boolean inBytes, long limit) {
      this.inBytes = inBytes;
      this.limit = limit;
      this.mark = limit - limit / 10;
    }

    private long used(CausalStore<?, ?> store) {
      return inBytes ? store.heapBytes() : store.size();
    }

    private long size(OverlayKey key, Value.@Nullable Dictionary value) {
      return value == null ? 0 : inBytes ? key.heapBytes() + value.heapBytes() : 1;
    }

    boolean mayReach(Map<OverlayKey, Value.Dictionary> values, CausalStore<?, ?> store) {
      long most = used(store);
      if (!inBytes) {
        most += values.size();
      } else if (values.size() > 1) {
        for (Value.Dictionary value : values.values()) {
          most += MAX_KEY_BYTES + value.heapBytes();
        }
      }
      return most >= mark;
    }

    void check(
        Now now,
        Map<OverlayKey, Value.Dictionary> values,
        CausalStore<OverlayKey, Value.Dictionary> store) {
      Map<String, Long> added = new HashMap<>();
      long used = used(store);
      for (Map.Entry<OverlayKey, Value.Dictionary> write : values.entrySet()) {
        OverlayKey key = write.getKey();
        Value.Dictionary present = store.get(key);
        String collection = collectionOf(key);
        if (collection != null && present == null && used >= mark) {
          sample(now, store);
          long size = sizes.getOrDefault(collection, 0L) + added.getOrDefault(collection, 0L);
          if (size >= largest && size >= limit / SMALL) {
            throw refusal(collection, used);
          }
        }
        long growth = size(key, write.getValue()) - size(key, present);
        used += growth;
        if (collection != null) {
          added.merge(collection, growth, Long::sum);
        }
      }
    }

    /** Estimates the sizes anew, unless the store can hardly have changed. */
    private void sample(Now now, CausalStore<OverlayKey, Value.Dictionary> store) {
      long used = used(store);
      if (sampledUsed >= 0
          && Math.abs(used - sampledUsed) <= limit / 100
          && now.nanos() - sampledNanos < SAMPLE_LIFE_NANOS) {
        return;
      }
      sampledUsed = used;
      sampledNanos = now.nanos();
      sizes.clear();
      store.sample(
          SAMPLES,
          inBytes,
          (key, share) -> {
            String collection = collectionOf(key);
            if (collection != null) {
              sizes.merge(collection, share, Long::sum);
            }
          });
      largest = sizes.isEmpty() ? 0 : Collections.max(sizes.values());
    }

    private OverlayException refusal(String collection, long used) {
      return new OverlayException(
          OverlayException.Reason.FULL,
          (inBytes
                  ? memory.describe(used)
                  : "the shared data has " + used + " of at most " + maxKeys + " entries")
              + "; "
              + collection
              + " is the largest, and gets no new keys in the last tenth; remove some of its"
              + (inBytes
                  ? " entries, let them expire sooner, or start the nodes with more store-memory"
                  : " entries, or let them expire sooner")
              + note.get());
    }
  }
}
