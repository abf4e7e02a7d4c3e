package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.Now;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.lang.ref.Reference;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the estimated size of entries with the heap that they occupy. */
@Tag("full")
class EntryMemoryTest {
  /** More than a node remembers in order to repeat its writes. */
  private static final int ENTRIES = 12_000;

  /** Permitted error of the estimate, as a share of the measured size. */
  private static final double ERROR = 0.25;

  /** How many measurements in a row must give the same result, and the time between them. */
  private static final int SAME = 4;

  private static final int MOST = 50;
  private static final long PAUSE_NANOS = 20_000_000;

  /** What other threads may allocate between two measurements. */
  private static final int NOISE_BYTES = 100_000;

  /** The sizes in {@code docs/reference/limits.md}. */
  @Test
  void entriesTakeAsMuchMemoryAsDocumented() {
    check(210, 460, i -> mapKey(i), i -> entry(Value.of(i)));
    check(320, 780, i -> mapKey(i), i -> entry(Value.from(new Price("EUR", i))));
    check(450, 600, i -> mapKey(i), i -> new SharedEntry(Value.of(i), 1_000_000).toStored());
    check(
        500,
        800,
        i -> new OverlayKey(OverlayKind.ENTITY, "unit_" + i),
        i ->
            Value.map(
                Map.of(
                    "position", Value.tuple(Value.of(i + 0.5), Value.of(2.5), Value.of(0.5)),
                    "heading", Value.of(1.5),
                    "status", Value.atom("active"),
                    "name", Value.of("unit " + i))));
  }

  @Test
  void anEntryThatWasWrittenAgainTakesNoMoreMemory() {
    IntFunction<OverlayKey> longKey = i -> mapKey("k".repeat(150) + i);
    Size once = measure(longKey, i -> entry(Value.of(i)), Use.WRITTEN);
    Size twice = measure(longKey, i -> entry(Value.of(i)), Use.WRITTEN_TWICE);
    assertEquals(once.measured, twice.measured, ERROR * once.measured);
  }

  /** The estimate must protect the heap even if a map is listed and shares no field names. */
  @Test
  void theEstimateHoldsForUniqueNames() {
    for (int fields : new int[] {1, 4}) {
      Size size = measure(i -> mapKey(i), i -> withUniqueNames(i, fields), Use.LISTED);
      assertEquals(size.measured, size.estimated, ERROR * size.measured);
    }
  }

  private static Value.Dictionary withUniqueNames(int entry, int fields) {
    Map<String, Value> values = new HashMap<>();
    for (int i = 0; i < fields; i++) {
      values.put(entry + "." + i, Value.of(entry));
    }
    return entry(Value.map(values));
  }

  private enum Use {
    WRITTEN,
    WRITTEN_TWICE,
    LISTED
  }

  /** Bytes for each entry. */
  private record Size(double measured, double estimated) {}

  record Price(String currency, long cents) {}

  private static OverlayKey mapKey(int i) {
    return mapKey("key" + i);
  }

  private static OverlayKey mapKey(String key) {
    return new SharedKey(SharedKind.MAP, "prices", key).toOverlayKey();
  }

  private static Value.Dictionary entry(Value value) {
    return new SharedEntry(value, 0).toStored();
  }

  private static void check(
      int onHeap, int counted, IntFunction<OverlayKey> key, IntFunction<Value.Dictionary> value) {
    Size size = measure(key, value, Use.WRITTEN);
    assertEquals(onHeap, size.measured, ERROR * size.measured);
    assertEquals(counted, size.estimated, ERROR * size.estimated);
    assertTrue(size.estimated >= (1 - ERROR) * size.measured, "the estimate is too low: " + size);
  }

  private static Size measure(
      IntFunction<OverlayKey> key, IntFunction<Value.Dictionary> value, Use use) {
    int rounds = use == Use.WRITTEN_TWICE ? 2 : 1;
    SharedIndex index = new SharedIndex();
    TacticalOverlay overlay =
        LoneCore.core(OverlayConfig.DEFAULT.withRecords(1, 1), index::apply).overlay();
    index.load(overlay);
    for (int i = 0; i < rounds * ENTRIES; i++) {
      OverlayKey place = key.apply(i % ENTRIES);
      // As received from another node, which shares only field names with other values.
      Value received = ValueCodec.fromExactTerm(ValueCodec.toExactTerm(value.apply(i)));
      overlay.put(
          new Now(i, 1_800_000_000_000L),
          place.kind(),
          place.id(),
          (Value.Dictionary) received,
          WriteCallback.IGNORED);
      index.publish(overlay.snapshot());
    }
    if (use == Use.LISTED) {
      assertEquals(ENTRIES, index.keys(SharedKind.MAP, "prices").size());
    }
    double estimated = (double) overlay.memory().usedBytes() / ENTRIES;
    long with = usedBytes();
    Reference.reachabilityFence(index);
    Reference.reachabilityFence(overlay);
    index = null;
    overlay = null;
    double measured = (double) (with - usedBytes()) / ENTRIES;
    return new Size(measured, estimated);
  }

  /** Waits until garbage collections free no more memory, since earlier tests may release some. */
  private static long usedBytes() {
    long used = Long.MAX_VALUE;
    int same = 0;
    for (int i = 0; i < MOST && same < SAME; i++) {
      System.gc();
      long now = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
      same = Math.abs(used - now) < NOISE_BYTES ? same + 1 : 0;
      used = now;
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    return used;
  }
}
