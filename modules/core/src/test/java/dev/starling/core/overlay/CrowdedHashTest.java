package dev.starling.core.overlay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.Now;
import dev.starling.core.value.OverlayLimits;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Ids chosen to have the same hash code, which replicas have to compare one by one. */
class CrowdedHashTest {
  private static final int IDS = 1 << 13;
  private static final Now NOW = new Now(0, 1_795_358_139_000L);
  private static final Value.Dictionary VALUE = Value.map(Map.of("k", Value.of(1)));

  private final List<Message> sent = new ArrayList<>();
  private final TacticalOverlay overlay =
      new Surroundings() {
        @Override
        public void send(String node, Message message) {
          sent.add(message);
        }
      }.overlay(OverlayConfig.DEFAULT, Replica.of("a@h", 1), new Random(1));

  /** "Aa" and "BB" have the same hash code. */
  private static OverlayKey colliding(int number) {
    StringBuilder id = new StringBuilder();
    for (int bit = 0; bit < 13; bit++) {
      id.append((number >> bit & 1) == 0 ? "Aa" : "BB");
    }
    return new OverlayKey(OverlayKind.ENTITY, id.toString());
  }

  @Test
  void localWritesBeyondTheLimitAreRefused() {
    Map<OverlayKey, Value.Dictionary> most = new HashMap<>();
    for (int i = 0; i < OverlayLimits.MAX_KEYS_OF_A_HASH; i++) {
      most.put(colliding(i), VALUE);
    }
    overlay.putAll(NOW, most, WriteCallback.IGNORED);
    overlay.putAll(NOW, most, WriteCallback.IGNORED);
    overlay.put(NOW, OverlayKind.ENTITY, "another", VALUE);

    assertThrows(
        OverlayException.class,
        () -> overlay.put(NOW, OverlayKind.ENTITY, colliding(IDS - 1).id(), VALUE));
  }

  @Test
  void receivedWritesBeyondTheLimitAreSkippedAndOthersApplied() {
    Replica peer = Replica.of("b@h", 1);
    CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
    Delta.Builder<OverlayKey, Value.Dictionary> all = new Delta.Builder<>();
    List<Delta<OverlayKey, Value.Dictionary>> deltas = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      Delta<OverlayKey, Value.Dictionary> delta =
          Delta.of(store.put(peer, i, i == 150 ? key("good") : colliding(i), VALUE));
      store = store.apply(delta);
      deltas.add(delta);
    }
    deltas.forEach(all::add);
    overlay.handleConnected(NOW, "b@h");
    overlay.handleMessage(NOW, "b@h", new OverlayMessage.Changes(1, false, all.build()));

    assertEquals(OverlayLimits.MAX_KEYS_OF_A_HASH + 1, overlay.snapshot().entities().size());
    assertEquals(VALUE, overlay.snapshot().entity("good"));
    assertEquals(VersionVector.of(Map.of(peer, 200L)), overlay.snapshot().vector());
    assertEquals(new OverlayMessage.Ack(1, true), sent.get(sent.size() - 1));
    assertEquals(199 - OverlayLimits.MAX_KEYS_OF_A_HASH, overlay.crowdedWrites());
  }

  private static OverlayKey key(String id) {
    return new OverlayKey(OverlayKind.ENTITY, id);
  }
}
