package dev.starling.swarm.internal.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.LetterKey;
import dev.starling.swarm.internal.outbox.Change.Place;
import dev.starling.swarm.internal.outbox.Change.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class OutcomesTest {
  private final Random random = new Random(1);

  private static Index index(int outcomes) {
    return new Index(new OutboxLimits(1 << 20, 100, outcomes, 4_096));
  }

  /** Ids and keys often have equal hashes. */
  private Row randomRow(int count, boolean keyed) {
    int series = count % 40 < 20 ? count % 2 : 2;
    LetterId id = new LetterId(series, series == 2 ? count : count / 2);
    Letter letter =
        new Letter(id, series + "ü@h", random.nextInt(), random.nextLong(), random.nextLong(), 0);
    LetterKey key = keyed && random.nextBoolean() ? new LetterKey(count, count / 3, -count) : null;
    State state = ChangeFormat.STATES.get(1 + random.nextInt(4));
    return new Row(letter, state, random.nextBoolean(), Place.NONE, key);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 1_007, 2_500})
  void exactlyTheLastOutcomesAndTheirKeysAreReadableAcrossSnapshots(int limit) {
    Index index = index(limit);
    List<Row> all = new ArrayList<>();
    for (int round = 0; round < 6; round++) {
      for (int i = 0; i < 1_501; i++) {
        all.add(randomRow(all.size(), round % 4 == 1));
        index.apply(all.get(all.size() - 1));
        int earlier = random.nextInt(all.size());
        var exact = new Change.Status(all.get(earlier).letter().id(), State.DELIVERED, true);
        all.set(earlier, all.get(earlier).with(exact));
        index.apply(exact);
      }
      if (round % 2 == 0) {
        Index restarted = index(limit);
        index.snapshot().forEach(record -> restarted.apply(ChangeFormat.decode(record)));
        index = restarted;
      }
      int first = Math.max(0, all.size() - limit);
      assertEquals(all.subList(first, all.size()), index.list(false, null).toList());
      for (int i = 0; i < all.size(); i++) {
        Row expected = i < first ? null : all.get(i);
        assertEquals(expected, index.find(all.get(i).letter().id()));
        LetterKey key = all.get(i).key();
        if (key != null) {
          assertEquals(expected, index.find(new LetterKey(key.high(), key.low(), 7)));
        }
      }
    }
  }

  @Test
  void aDeliveredReportTakesAFewBytesOfTheSnapshotAndTheReserve() {
    Index index = index(20_000);
    for (int i = 1; i <= 50_000; i++) {
      Letter letter = new Letter(new LetterId(5, i), "base@yard", 100, i * 1_000L, 86_400_000, 0);
      index.apply(new Row(letter, State.DELIVERED, true, Place.NONE, null));
    }
    long bytes = 0;
    for (byte[] record : index.snapshot()) {
      bytes += 16 + record.length;
    }
    assertTrue(bytes <= index.snapshotBytes(0), bytes + " bytes");
    assertTrue(index.snapshotBytes(0) < 16 * 20_000, index.snapshotBytes(0) + " bytes");
  }

  @Test
  void otherFormatsAreRefused() {
    for (byte[] bytes : new byte[][] {{0, 0, 0, 0, 0}, {65, 0, 0, 0, 0}, {1, 0, -1}}) {
      Change block = new Change.Packed(new OutcomeBlock(bytes));
      assertThrows(IllegalArgumentException.class, () -> index(10).apply(block));
    }
    byte[] later = ChangeFormat.encode(new Change.Packed(OutcomeBlock.of(List.of())));
    later[later.length - 1] = 2;
    assertThrows(IllegalArgumentException.class, () -> ChangeFormat.decode(later));
  }
}
