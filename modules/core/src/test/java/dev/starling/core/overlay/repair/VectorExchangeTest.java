package dev.starling.core.overlay.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.OverlayBench;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VectorExchangeTest {
  private static OverlayBench withLongHistory(String... nodes) {
    VersionVector history = VersionVector.EMPTY;
    for (int start = 0; start < 200; start++) {
      history = history.with(Replica.of("gone", start), 2);
    }
    OverlayBench bench = new OverlayBench(1, 1_000);
    for (String node : nodes) {
      bench.start(
          node, new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(history).toStore());
      bench.put(node, node, "written apart");
    }
    return bench;
  }

  @ParameterizedTest
  @CsvSource({"a, b", "b, a"})
  void aConnectionOpensAlthoughItsFirstMessagesWereUnreadable(String from, String to) {
    OverlayBench bench = withLongHistory(from, to);
    bench.setUnreadable(from, to, true);
    bench.connectAll();
    bench.advance(Duration.ofSeconds(1));
    bench.setUnreadable(from, to, false);
    assertTrue(bench.converges(Duration.ofMinutes(3)));
    assertEquals("written apart", bench.text(to, from));
  }

  @Test
  void eachConnectionOpensAtOnceWithOneOutlineAndWithoutTheHistory() {
    OverlayBench bench = withLongHistory("a", "b");
    for (int round = 0; round < 2; round++) {
      bench.put("a", "round", "number " + round);
      bench.sent.clear();
      bench.connectAll();
      assertTrue(bench.converges(Duration.ofSeconds(3)));
      assertEquals(1, bench.countSent(OverlayMessage.Outline.class));
      bench
          .sent(OverlayMessage.State.class)
          .forEach(state -> assertTrue(state.vector().size() < 10));
      bench
          .sent(OverlayMessage.Abridged.class)
          .forEach(each -> assertTrue(each.vectors().get(0).news().size() < 10));
      bench.disconnect("a", "b");
    }
  }

  @Test
  void aConnectionRecoversEachTimeThatStatesWereUnreadable() {
    OverlayBench bench = withLongHistory("a", "b");
    bench.connectAll();
    bench.advance(Duration.ofSeconds(3));
    for (int round = 0; round < 2; round++) {
      bench.setUnreadable("a", "b", true);
      bench.put("a", "round", "number " + round);
      bench.advance(Duration.ofMinutes(1));
      bench.setUnreadable("a", "b", false);
      assertTrue(bench.converges(Duration.ofMinutes(3)));
    }
  }
}
