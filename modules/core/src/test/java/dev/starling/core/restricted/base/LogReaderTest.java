package dev.starling.core.restricted.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.slice.Slices;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LogReaderTest {
  private final ChangeLogs logs = new ChangeLogs();
  private final ChangeLog common = new ChangeLog(logs);
  private final ChangeLog own = new ChangeLog(logs);
  private final LogReader reader = new LogReader("truck", logs, List.of(common, own));
  private long stamp;

  LogReaderTest() {
    logs.handleStored(10_000);
  }

  private static OverlayKey key(String id) {
    return new OverlayKey(OverlayKind.ENTITY, id);
  }

  private List<String> write(ChangeLog log, String prefix, int count) {
    List<String> ids = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    ids.forEach(id -> log.append(key(id), ++stamp, 0));
    return ids;
  }

  private static List<String> turn(LogReader reader) {
    reader.beginTurn(new Slice(Slices.DEFAULT));
    return rest(reader);
  }

  private static List<String> rest(LogReader reader) {
    List<String> ids = new ArrayList<>();
    while (reader.isInTurn()) {
      reader.poll(new Slice(Slices.DEFAULT), true, (key, lastStamp) -> ids.add(key.id()));
    }
    return ids;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 255, 256, 257, 1_000})
  void removalsComeFirstAndTheValuesOfAllLogsInTheirOrder(int count) {
    for (int i = 0; i < 2; i++) {
      List<String> expected = new ArrayList<>(List.of("removed"));
      expected.addAll(write(own, "a", count));
      expected.addAll(write(common, "b", count));
      expected.addAll(write(own, "c", 1));
      expected.addAll(write(common, "d", count));
      common.append(key("removed"), 0, 7);
      assertEquals(expected, turn(reader));
      assertEquals(0, logs.changes());
    }
  }

  /** The turn of another reader keeps the removal in the log. The put may be of a transaction. */
  @Test
  void aKeyThatWasRemovedAndPutStaysInItsTurnWhenItChangesAgain() {
    LogReader slow = new LogReader("slow", logs, List.of(common));
    write(common, "a", 600);
    common.append(key("k0"), 0, 7);
    slow.beginTurn(new Slice(Slices.DEFAULT));
    write(common, "b", 600);
    write(common, "k", 1);
    reader.beginTurn(new Slice(Slices.DEFAULT));
    List<String> sent = new ArrayList<>();
    while (sent.isEmpty()) {
      reader.poll(new Slice(Slices.DEFAULT), false, (key, _) -> sent.add(key.id()));
    }
    write(common, "k", 1);
    assertEquals(1, rest(reader).stream().filter("k0"::equals).count());
  }

  @Test
  void aKeyThatChangesDuringATurnKeepsItsPlaceAndIsSentOnce() {
    for (int i = 0; i < 2; i++) {
      List<String> all = write(common, "k", 1_000);
      reader.beginTurn(new Slice(Slices.DEFAULT));
      write(common, "k", 1_000);
      write(common, "k", 1_000);
      assertEquals(2_000 - Slice.SHARE, logs.changes());
      assertEquals(all, rest(reader));
      write(common, "k", 1);
      assertEquals(List.of("k0"), turn(reader));
      assertEquals(0, logs.changes());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLongTurnDoesNotKeepTheChangesOfOtherTurns(boolean writesMeetTurns) {
    LogReader fast = new LogReader("fast", logs, List.of(common));
    for (int i = 0; i < 2; i++) {
      List<String> all = write(common, "k", 600);
      reader.beginTurn(new Slice(Slices.DEFAULT));
      for (int round = 0; round < 30; round++) {
        reader.beginTurn(new Slice(Slices.DEFAULT));
        fast.beginTurn(new Slice(Slices.DEFAULT));
        write(common, "k", writesMeetTurns ? 600 : 0);
        assertEquals(all, rest(fast));
        write(common, "k", 600);
      }
      assertTrue(logs.changes() <= 6 * 600, logs.changes() + " changes");
      assertEquals(all, rest(reader));
      write(common, "k", 600);
      assertEquals(all, turn(reader));
      assertEquals(all, turn(fast));
      assertFalse(reader.hasMissed());
      assertEquals(0, logs.changes());
    }
  }

  @Test
  void theLastTurnThatMayWaitTakesAllFurtherChanges() {
    for (int i = 0; i < 2; i++) {
      List<String> expected = new ArrayList<>();
      for (int turn = 0; turn < 200; turn++) {
        expected.addAll(write(common, turn + "/", 1));
        reader.beginTurn(new Slice(Slices.DEFAULT));
      }
      common.append(key("removed"), 0, 7);
      reader.beginTurn(new Slice(Slices.DEFAULT));
      expected.add(LogReader.MAX_WAITING_TURNS, "removed");
      assertEquals(expected, rest(reader));
      assertEquals(0, logs.changes());
    }
  }

  @Test
  @Tag("slow")
  void readersOfAnySpeedEndWithTheLastValues() {
    Random random = new Random(1);
    List<LogReader> readers =
        List.of(
            reader,
            new LogReader("b", logs, List.of(common, own)),
            new LogReader("c", logs, List.of(common, own)));
    Map<String, Long> store = new HashMap<>();
    List<Map<String, Long>> copies = List.of(new HashMap<>(), new HashMap<>(), new HashMap<>());
    for (int history = 0; history < 30; history++) {
      for (int step = 0; step < 5_000; step++) {
        int number = random.nextInt(1 + random.nextInt(1_500));
        store.put("k" + number, ++stamp);
        (number % 3 == 0 ? own : common)
            .append(key("k" + number), random.nextInt(5) == 0 ? 0 : stamp, 0);
        int who = random.nextInt(3);
        if (random.nextInt(1 + 10 * history) == 0) {
          readers.get(who).beginTurn(new Slice(Slices.DEFAULT));
        } else if (random.nextInt(1 + 20 * who) == 0) {
          readers
              .get(who)
              .poll(
                  new Slice(Slices.DEFAULT),
                  true,
                  (key, lastStamp) -> {
                    copies.get(who).put(key.id(), store.getOrDefault(key.id(), 0L));
                    return random.nextInt(10) > 0;
                  });
        }
      }
      for (int who = 0; who < 3; who++) {
        for (String id : turn(readers.get(who))) {
          copies.get(who).put(id, store.getOrDefault(id, 0L));
        }
        assertEquals(store, copies.get(who));
        assertFalse(readers.get(who).hasMissed());
      }
      assertEquals(0, logs.changes());
    }
  }

  /**
   * Forty keys change in each of 600 ticks, and the reader's link carries two. Returns how many
   * ticks the reader has waited at most for a key of its own, and for a change of the forty.
   */
  private List<Integer> longestWaits(int otherReaders, boolean removes) {
    List<LogReader> readers = new ArrayList<>(List.of(reader));
    IntStream.range(0, otherReaders)
        .forEach(i -> readers.add(new LogReader("other" + i, logs, List.of(common))));
    Random random = new Random(1);
    Map<String, Integer> since = new HashMap<>();
    int[] longest = new int[2];
    for (int tick = 0; tick < 600; tick++) {
      int now = tick;
      for (int i = 0; i < 40; i++) {
        common.append(key("k" + i), removes && random.nextBoolean() ? 0 : ++stamp, 0);
        since.putIfAbsent("k" + i, now);
      }
      if (tick % 30 == 7) {
        own.append(key("own" + tick), removes ? 0 : ++stamp, 0);
        since.put("own" + tick, now);
      }
      for (LogReader each : readers) {
        each.beginTurn(new Slice(Slices.DEFAULT));
        int[] room = {each == reader ? 2 : 1 + random.nextInt(3)};
        while (room[0] > 0 && each.isInTurn()) {
          each.poll(
              new Slice(Slices.DEFAULT),
              true,
              (key, lastStamp) -> {
                if (each == reader) {
                  since.remove(key.id());
                }
                return --room[0] > 0;
              });
        }
      }
      since.forEach((id, began) -> {
        int kind = id.startsWith("own") ? 0 : 1;
        longest[kind] = Math.max(longest[kind], now - began);
      });
    }
    readers.subList(1, readers.size()).forEach(LogReader::close);
    turn(reader);
    assertFalse(reader.hasMissed());
    assertEquals(0, logs.changes());
    return List.of(longest[0], longest[1]);
  }

  @ParameterizedTest
  @CsvSource({"0, false", "0, true", "24, false", "24, true"})
  @Tag("slow")
  void eachKeyWaitsForOnePassThroughTheBusyKeysWhoeverElseLags(int others, boolean removes) {
    for (int i = 0; i < 2; i++) {
      List<Integer> waits = longestWaits(others, removes);
      assertTrue(Collections.max(waits) <= 20 + 1, waits + " ticks");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void withoutRoomForNotesAnOwnKeyWaitsForTwoPassesAndABusyOneForThree(boolean removes) {
    assertEquals(ChangeLogs.MAX_NOTES, reserveAllNotes());
    for (int i = 0; i < 2; i++) {
      List<Integer> waits = longestWaits(24, removes);
      assertTrue(waits.get(0) <= 2 * 20 && waits.get(1) <= 3 * 20, waits + " ticks");
    }
  }

  @Test
  void notesEndWhenTheirReaderCatchesUpOrCloses() {
    longestWaits(24, true);
    assertEquals(ChangeLogs.MAX_NOTES, reserveAllNotes());
  }

  private int reserveAllNotes() {
    int count = 0;
    while (logs.reserveNote()) {
      count++;
    }
    return count;
  }

  @Test
  void aLostWriteIsRemovedWithItsOwnTimestampAlsoAfterAnEarlyValue() {
    write(common, "k", 1);
    reader.beginTurn(new Slice(Slices.DEFAULT));
    reader.owe(key("k0"), 0, 99);
    common.append(key("k0"), 0, 1);
    rest(reader);
    reader.beginTurn(new Slice(Slices.DEFAULT));
    List<Long> stamps = new ArrayList<>();
    reader.poll(new Slice(Slices.DEFAULT), true, (key, lastStamp) -> stamps.add(lastStamp));
    assertEquals(List.of(99L), stamps);
  }

  @Test
  void aWriteGoesToAllButItsAuthorAndALostOneOnlyToIt() {
    LogReader other = new LogReader("other", logs, List.of(common));
    write(common, "k", 2);
    reader.handleKnown(key("k0"));
    reader.owe(key("k1"), stamp, 1);
    reader.owe(key("unchanged"), 1, 1);
    assertEquals(List.of("unchanged", "k1"), turn(reader));
    assertEquals(List.of("k0", "k1"), turn(other));
  }

  @Test
  void onlyTheReaderThatFallsBehindMissesChanges() {
    logs.handleStored(0);
    for (int i = 0; i < 2; i++) {
      LogReader slow = new LogReader("slow", logs, List.of(common));
      for (int round = 0; round < 5; round++) {
        assertEquals(write(common, round + "/", 500), turn(reader));
      }
      assertEquals(1_024, logs.changes());
      slow.beginTurn(new Slice(Slices.DEFAULT));
      assertTrue(slow.hasMissed());
      assertFalse(reader.hasMissed());
      slow.close();
      assertEquals(0, logs.changes());
    }
  }

  @Test
  void whileAllLogsTogetherAreFullEachKeepsOneMessage() {
    logs.countChanges(1 << 20);
    assertEquals(write(own, "k", 256), turn(reader));
    assertFalse(reader.hasMissed());
    write(own, "k", 257);
    assertEquals(256, turn(reader).size());
    assertTrue(reader.hasMissed());
  }
}
