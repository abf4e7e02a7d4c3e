package dev.starling.swarm.internal.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.LetterKey;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class IndexTest {
  private final Index index = new Index(new OutboxLimits(1 << 20, 10_000, 1_000, 4_096));

  private static LetterId id(long number) {
    return new LetterId(5, number);
  }

  private void add(long number) {
    Letter letter = new Letter(id(number), "truck@road", 1, 0, 1, 1);
    index.apply(
        new Change.Row(
            letter, State.PENDING, false, Change.Place.NONE, new LetterKey(0, number, 0)));
  }

  private void end(long number) {
    index.apply(new Change.Status(id(number), State.EXPIRED, false));
  }

  private List<Long> list(boolean pending, long after) {
    return index.list(pending, id(after)).map(row -> row.letter().id().number()).toList();
  }

  private static List<Long> range(long first, long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }

  @Test
  void aReaderGetsEachRowOnceWhileOthersComeAndGo() {
    range(1, 5_000).forEach(this::add);
    List<Long> read = new ArrayList<>();
    index
        .list(true, null)
        .map(row -> row.letter().id().number())
        .forEach(number -> {
          read.add(number);
          end(number);
          add(5_000 + number);
        });
    assertEquals(range(1, 5_000), read);
  }

  @Test
  void aReaderHasNoCopyOfTheWholeList() {
    range(1, 5_000).forEach(this::add);
    Iterator<Change.Row> reader = index.list(true, null).iterator();
    List<Change.Row> read = new ArrayList<>(List.of(reader.next()));
    range(1_001, 5_000).forEach(this::end);
    reader.forEachRemaining(read::add);
    assertEquals(1_000, read.size());
  }

  @Test
  void aListContinuesAfterAMessageThatHasLeftIt() {
    range(1, 2_000).forEach(this::add);
    range(101, 1_500).forEach(this::end);
    assertEquals(range(1_501, 2_000), list(true, 700));
    assertEquals(range(701, 1_500), list(false, 700));
    assertEquals(range(501, 1_500), list(false, 200));
    assertThrows(IllegalArgumentException.class, () -> list(true, 200));
  }

  @Test
  void forgottenOutcomesLeaveNoKeysBehind() {
    range(1, 1_000).forEach(this::add);
    range(1, 1_000).forEach(this::end);
    long bytes = index.snapshotBytes(0);
    range(1_001, 5_000).forEach(this::add);
    range(1_001, 5_000).forEach(this::end);
    assertEquals(bytes, index.snapshotBytes(0));
  }
}
