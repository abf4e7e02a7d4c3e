package dev.starling.core.overlay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.store.DeltaLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two of three nodes write faster than their links can carry the changes. */
@Tag("full")
class FastWriterTest {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final List<String> WRITERS = List.of("a", "b");
  private static final int IDS_PER_WRITER = 100;
  private static final int PERIODS = 3;
  private static final int PERIOD_MILLIS = 2_000;

  /** A message has room for three values, and a link delivers at most one message in 5 ms. */
  private static final String PADDING = "x".repeat(DeltaLog.MAX_BATCH_BYTES / 4);

  private static final int MILLIS_PER_MESSAGE = 5;

  /** The expected text of each id after the replicas converge. */
  private final Map<String, String> expected = new HashMap<>();

  private OverlayBench bench;
  private int millis;

  @ParameterizedTest(name = "short log: {0}")
  @ValueSource(booleans = {false, true})
  void everyMemberKeepsReceivingFromBothWritersAndCatchesUpAfterwards(boolean shortLog) {
    bench = new OverlayBench(1, shortLog ? 50 : OverlayConfig.DEFAULT.maxRecords());
    NODES.forEach(bench::start);
    bench.connectAll();

    for (int period = 0; period < PERIODS; period++) {
      Map<String, String> before = clocks();
      writeFor(PERIOD_MILLIS);
      clocks().forEach((route, clock) -> assertNotEquals(before.get(route), clock, route));
    }
    assertTrue(bench.sent.stream().anyMatch(OverlayMessage.Range.class::isInstance));

    assertTrue(bench.converges(Duration.ofSeconds(10)));
    assertEquals(expected.size(), bench.overlays.get("c").snapshot().size());
    expected.forEach((id, text) -> assertEquals(text, bench.text("c", id), id));
  }

  /**
   * Every millisecond, each writer stores the current time, and writes or removes a large value.
   */
  private void writeFor(int durationMillis) {
    for (int end = millis + durationMillis; millis < end; millis++) {
      for (String writer : WRITERS) {
        put(writer, "clock of " + writer, Integer.toString(millis));
        String id = writer + millis % IDS_PER_WRITER;
        if (millis % 7 == 0) {
          bench.remove(writer, id);
          expected.remove(id);
        } else {
          put(writer, id, millis + PADDING);
        }
      }
      bench.step(millis % MILLIS_PER_MESSAGE == 0 ? 1 : 0);
    }
  }

  private void put(String writer, String id, String text) {
    bench.put(writer, id, text);
    expected.put(id, text);
  }

  /** Returns the latest time that each node has received from each writer. */
  private Map<String, String> clocks() {
    Map<String, String> clocks = new HashMap<>();
    for (String node : NODES) {
      for (String writer : WRITERS) {
        clocks.put("from " + writer + " to " + node, bench.text(node, "clock of " + writer));
      }
    }
    return clocks;
  }
}
