package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.Feature;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.Changes;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.StateJournal.Entry;
import dev.starling.core.port.StateJournal.Image;
import dev.starling.crdt.Change;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** How often the changes of a member make the journal sync. */
class SharedSyncsTest {
  private static final String PEER = "peer@127.0.0.1";
  private static final Replica THEIRS = Replica.of(PEER, 3);

  private static final class CountingJournal implements StateJournal {
    int syncs;

    @Override
    public void add(long number, Entry entry) {
      syncs += entry instanceof Changes ? 1 : 0;
    }

    @Override
    public void addUnsynced(long number, Entry entry) {}

    @Override
    public void sync(long upTo) {
      syncs++;
    }

    @Override
    public void replace(long number, Image image) {
      syncs++;
    }
  }

  private final CountingJournal journal = new CountingJournal();
  private final CoreBench bench =
      new CoreBench(HealthConfig.DEFAULT, 1_000, StateJournal.Image.EMPTY, journal);
  private long counter;

  private void join(String node) {
    bench.connect(node, 3);
    bench.receive(
        node,
        new SessionMessage.Hello(
            3, OptionalLong.empty(), "test", Feature.wireNames(), "", null, null));
    bench.receive(
        node, new OverlayMessage.State(true, VersionVector.EMPTY, 0, bench.now().epochMillis()));
  }

  private void receive(int changes, int bytes) {
    for (int i = 0; i < changes; i++) {
      OverlayKey key = new OverlayKey(OverlayKind.ENTITY, "k" + ++counter);
      Value.Dictionary value = Value.map(Map.of("text", Value.of("x".repeat(bytes))));
      var change = new Change<>(new Dot(THEIRS, counter), 5, key, value, List.of());
      bench.receive(
          PEER, new OverlayMessage.Changes(counter, false, Delta.of(change), false, true));
    }
  }

  @Test
  void steadyChangesShareOneSyncInFiveSeconds() {
    join(PEER);
    for (int second = 0; second < 22; second++) {
      receive(20, 50);
      bench.advanceWithAnswers(Duration.ofSeconds(1), PEER);
    }
    assertEquals(4, journal.syncs);
  }

  @Test
  void largeChangesDoNotPileUp() {
    join(PEER);
    receive(14, 10_000);

    assertEquals(2, journal.syncs);
  }
}
