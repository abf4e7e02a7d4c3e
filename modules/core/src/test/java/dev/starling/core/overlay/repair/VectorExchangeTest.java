package dev.starling.core.overlay.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.OverlayBench;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VectorExchangeTest {
  @ParameterizedTest
  @CsvSource({"a, b", "b, a"})
  void aConnectionOpensAlthoughItsFirstMessagesWereUnreadable(String from, String to) {
    VersionVector history = VersionVector.EMPTY;
    for (int start = 0; start < 200; start++) {
      history = history.with(Replica.of("gone", start), 2);
    }
    OverlayBench bench = new OverlayBench(1, 1_000);
    for (String node : List.of(from, to)) {
      bench.start(
          node, new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(history).toStore());
      bench.put(node, node, "written apart");
    }
    bench.setUnreadable(from, to, true);
    bench.connectAll();
    bench.advance(Duration.ofSeconds(1));
    bench.setUnreadable(from, to, false);
    assertTrue(bench.converges(Duration.ofMinutes(3)));
    assertEquals("written apart", bench.text(to, from));
  }
}
