package dev.starling.core.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Token;
import dev.starling.core.lock.table.LockTable;
import dev.starling.core.lock.table.Transfers;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockEntry;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.LockMessage.Action;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.LockMessage.Part;
import dev.starling.core.message.LockMessage.Result;
import dev.starling.core.message.LockMessage.Store;
import dev.starling.core.message.LockMessage.Stored;
import dev.starling.core.topology.SeatsBench;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How voters keep a large table, and follow its clock. */
class LargeTableRulesTest {
  private static final long LATER = SeatsBench.TERM;
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final long MINUTE_MILLIS = 60_000;
  private static final int LARGE = 2_000;

  private LockBench bench = new LockBench("mab", "abxy", LockChanges.NONE);
  private long number;

  private static LockChanges orders(long term, long version, int count) {
    List<LockEntry> entries =
        IntStream.range(0, count)
            .mapToObj(
                i -> new LockEntry("o" + i, "", new Token(4, 1, "x"), i, 1, 0, 0, MINUTE_MILLIS))
            .toList();
    return new LockChanges(term, version, true, entries, 1, count >= LARGE);
  }

  private static Store tick(long version, long seconds) {
    return new Store(
        new LockChanges(LATER, version, false, List.of(), 1 + seconds * SECOND_NANOS, false));
  }

  private void command(int orders) {
    bench = new LockBench("mab", "abxy", orders(4, 1, orders));
    bench.copy("a", LockChanges.NONE);
    bench.confirm("a");
    bench.take("b", LockMessage.class);
  }

  private List<Answer> ask(Action action, String name, long max) {
    number++;
    bench.receive(
        "x", new LockMessage.Request(bench.term, -number, number, action, name, "", 9_000, 0, max));
    bench.confirm("a");
    return bench.take("x", Answer.class);
  }

  private Result tryLock(String name) {
    return ask(Action.TRY, name, MINUTE_MILLIS).get(0).result();
  }

  private long leftMillis() {
    return bench.locks.image().entries().get(0).minMillis();
  }

  @Test
  void aTableIsNotSentAgainWhileItIsUnderWay() {
    command(LARGE);
    bench.sendingParts = true;
    bench.advance(Duration.ofSeconds(30));
    bench.sendingParts = false;
    bench.advance(SeatsBench.LEASE);
    assertEquals(List.of(), bench.take("b", Part.class));

    bench.advance(SeatsBench.LEASE.multipliedBy(2));
    assertEquals(0, bench.take("b", Part.class).get(0).offset());
  }

  @Test
  void changesThatOvertakeTheirTableWaitForAllItsParts() {
    LockChanges table = orders(LATER, 1, 3);
    List<Part> parts =
        IntStream.range(0, 3)
            .mapToObj(i -> new Part(0, i, 3, table.with(table.entries().subList(i, i + 1))))
            .toList();
    bench.receive("a", tick(2, 10));
    List.of(0, 2, 1, 2, 0, 1).forEach(i -> bench.receive("a", parts.get(i)));
    bench.receive("a", new Part(0, 2, 3, orders(LATER, 2, 1)));
    assertEquals(List.of(), bench.take("a", Stored.class));

    parts.forEach(part -> bench.receive("a", part));
    assertEquals(List.of(new Stored(LATER, 2)), bench.take("a", Stored.class));
    assertEquals(50_000, leftMillis());
  }

  @Test
  void partsAndWaitingChangesHaveALimit() {
    Transfers transfers = new Transfers(node -> bench.sendingParts, bench);
    LockChanges part = orders(LATER, 1, LARGE);
    int parts = (int) (part.maxBytes() / part.bytes()) + 1;
    for (long i = 0; i < parts; i++) {
      assertNull(transfers.handlePart("a", new Part(0, i * LARGE, (long) parts * LARGE, part)));
      transfers.keep("a", new Store(part));
    }
    assertTrue(transfers.takeEarly().size() < parts);
  }

  @Test
  void theCommandersClockCorrectsAVoterWhoseClockIsFast() {
    bench.receive("a", new Store(orders(LATER, 1, 1)));
    bench.advance(Duration.ofMillis(MINUTE_MILLIS));
    bench.receive("a", tick(2, 55));

    assertEquals(5_000, leftMillis());
  }

  /** An earlier release has run on this disk in between. */
  @Test
  void aTableWithoutAClockTakesNoChangeWithOne() {
    bench.receive("a", new Store(orders(LATER, 1, 1).at(0)));
    bench.receive("a", tick(2, 3_600));

    assertEquals(List.of(new Stored(LATER, 1)), bench.take("a", Stored.class));
    assertEquals(MINUTE_MILLIS, leftMillis());
  }

  @Test
  void locksThatHaveRunOutGoFasterThanNewOnesComeAlsoIfAVoterIsSilent() {
    command(LARGE);
    bench.advance(Duration.ofMillis(MINUTE_MILLIS));
    int before = bench.locks.image().entries().size();
    assertEquals(LARGE - LockTable.SWEEP_ENTRIES, before);

    assertEquals(Result.DONE, tryLock("o999"));
    assertEquals(Result.DONE, tryLock("new"));
    assertEquals(before - 3, bench.locks.image().entries().size());
  }
}
