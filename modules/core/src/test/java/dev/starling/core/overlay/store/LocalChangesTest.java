package dev.starling.core.overlay.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.OverlayBench;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalChangesTest {
  private static final Replica SELF = Replica.of("a", 1);
  private static final long WALL_MILLIS = 1_800_000_000_000L;
  private static final int KEYS = 500;

  private final Random random = new Random(1);

  private static OverlayKey key(int number) {
    return new OverlayKey(OverlayKind.ENTITY, "id" + number);
  }

  /** Returns the writes of one replica to a random half of the keys, some far in the future. */
  private CausalStore<OverlayKey, Value.Dictionary> writesOf(Replica replica) {
    CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
    for (int i = 0; i < KEYS; i++) {
      if (random.nextBoolean()) {
        long stamp = HybridClock.stamp(WALL_MILLIS + random.nextInt(-200_000, 200_000), 0);
        store = store.apply(store.put(replica, stamp, key(i), OverlayBench.value("old")));
      }
    }
    return store;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3_000, 2 * DeltaLog.MAX_BATCH_BYTES})
  void deltasFitIntoMessagesAndHaveTheEffectOfSingleChanges(int maxTextBytes) {
    CausalStore<OverlayKey, Value.Dictionary> before =
        writesOf(SELF).merge(writesOf(Replica.of("b", 1)));
    LocalChanges changes =
        new LocalChanges(before, SELF, HybridClock.of(SELF, () -> WALL_MILLIS)::nextAfter);
    HybridClock clock = HybridClock.of(SELF, () -> WALL_MILLIS);
    CausalStore<OverlayKey, Value.Dictionary> oneByOne = before;
    for (int i = 0; i < KEYS; i++) {
      Value.Dictionary value =
          random.nextInt(4) == 0
              ? null
              : OverlayBench.value("x".repeat(random.nextInt(maxTextBytes)));
      changes.add(key(i), value);
      Write<OverlayKey, Value.Dictionary> visible = oneByOne.write(key(i));
      if (value != null || visible != null) {
        long stamp = visible == null ? clock.next() : clock.nextAfter(visible.stamp());
        oneByOne =
            oneByOne.apply(
                value == null
                    ? oneByOne.remove(SELF, stamp, key(i))
                    : oneByOne.put(SELF, stamp, key(i), value));
      }
    }

    CausalStore<OverlayKey, Value.Dictionary> together = before;
    long previousBytes = DeltaLog.MAX_BATCH_BYTES;
    for (Delta<OverlayKey, Value.Dictionary> delta : changes.toDeltas()) {
      together = together.apply(delta);
      long bytes = DeltaLog.size(delta);
      assertTrue(bytes <= DeltaLog.MAX_BATCH_BYTES || delta.entries().size() == 1, "too large");
      assertTrue(previousBytes + bytes > DeltaLog.MAX_BATCH_BYTES, "one delta was enough");
      previousBytes = bytes;
    }

    assertEquals(oneByOne.vector(), together.vector());
    assertEquals(oneByOne.range(0, Integer.MAX_VALUE), together.range(0, Integer.MAX_VALUE));
  }
}
