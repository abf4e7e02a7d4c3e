package dev.starling.swarm.internal.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.Vote;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.port.StateJournal.Image;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import dev.starling.journal.Journal;
import dev.starling.swarm.internal.wire.MessageCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JournalRecordsTest {
  @Test
  void theMarkOfAShutdownKeepsItsFormatAndChangesNothing() {
    byte[] stored = HexFormat.of().parseHex("68027705616c6976656802770873687574646f776e6101");
    JournalRecords.Replay replay = new JournalRecords().new Replay();

    replay.add(stored);

    assertArrayEquals(stored, new JournalRecords().shutdown());
    assertEquals(Image.EMPTY, replay.image());
  }

  @Test
  void theValuesToRecoverLackHiddenEntries() {
    Replica writer = Replica.of("a@h", 1);
    OverlayKey entity = new OverlayKey(OverlayKind.ENTITY, "e");
    Value.Dictionary value = Value.map(Map.of());
    CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary> store =
        new CausalStore.SnapshotBuilder<>(VersionVector.of(Map.of(writer, 2L), Map.of()));
    store.add(new Write<>(new Dot(writer, 1), 5, entity, value));
    store.add(new Write<>(new Dot(writer, 2), 5, AtomicEntries.termKey(1, writer), value));
    JournalRecords records = new JournalRecords();
    List<byte[]> all = new ArrayList<>();
    records.encode(new Image(1, Vote.NONE, store.toStore())).forEach(all::add);

    assertEquals(Map.of(entity, value), records.values(all, true));
  }

  /** One record could not hold this vector, and every checkpoint would fail. */
  @Test
  @Tag("full")
  void splitsAHugeVersionVector() {
    String name = "n".repeat(240);
    Map<Replica, Long> counters = new HashMap<>();
    Map<String, Long> retired = new HashMap<>();
    for (int i = 0; i < 35_000; i++) {
      counters.put(Replica.of(name + i, 5), 1L + i);
      retired.put("r" + name + i, 5L);
    }
    counters.put(Replica.of("r" + name + 7, 6), 3L);
    CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary> store =
        new CausalStore.SnapshotBuilder<>(VersionVector.of(counters, retired));
    for (int i = 0; i < 1_000; i++) {
      OverlayKey key = new OverlayKey(OverlayKind.ENTITY, "unit " + i);
      Dot dot = new Dot(Replica.of(name + 34_000, 5), 1L + i);
      store.add(new Write<>(dot, 5, key, Value.map(Map.of("i", Value.of("v" + i)))));
    }
    Image image = new Image(9, new Vote(3, "a@h", 4), store.toStore());
    JournalRecords records = new JournalRecords();
    JournalRecords.Replay replay = records.new Replay();

    for (byte[] record : records.encode(image)) {
      assertTrue(record.length <= Journal.MAX_RECORD_BYTES, () -> "" + record.length);
      replay.add(record);
    }

    assertEquals(image, replay.image());
  }

  @Test
  void readsAStoredChangeOfMoreReplicasThanAMessageMayHave() {
    List<Dot> replaced = new ArrayList<>();
    for (int i = 0; i < 10_100; i++) {
      replaced.add(new Dot(Replica.of("n" + i, 5), 1));
    }
    OverlayKey key = new OverlayKey(OverlayKind.ENTITY, "unit");
    Message changes =
        new OverlayMessage.Changes(
            1,
            false,
            new Delta<>(
                List.of(new Delta.Span(Replica.of("a@h", 5), 0, 1)),
                List.of(new Delta.Entry<>(key, replaced, List.of()))));

    assertEquals(
        new MessageCodec.Known(changes), MessageCodec.decodeStored(MessageCodec.encode(changes)));
    assertInstanceOf(
        MessageCodec.Malformed.class, MessageCodec.decode(MessageCodec.encode(changes)));
  }
}
