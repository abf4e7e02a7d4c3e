package dev.starling.core.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.lock.table.Replication;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockEntry;
import dev.starling.core.message.LockMessage.Action;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.LockMessage.Request;
import dev.starling.core.message.LockMessage.Result;
import dev.starling.core.message.LockMessage.Store;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a commander answers a release before it is stored, and how it stores it then. */
class ReleaseRulesTest {
  private static final List<Result> NOTHING = List.of();
  private static final List<Result> DONE = List.of(Result.DONE);
  private static final List<Result> FREED = List.of(Result.FREED);

  private final LockBench bench = new LockBench("mab", "abxy", LockChanges.NONE);
  private long number;

  @BeforeEach
  void begin() {
    bench.copy("a", LockChanges.NONE);
  }

  @Test
  void aReleaseSharesTheWriteOfTheNextGrant() {
    grant("x", "door", 0, 0);
    grant("x", "gate", 0, 0);
    ask("x", Action.RELEASE, "door");
    ask("x", Action.RELEASE, "gate");
    assertEquals(List.of(Result.FREED, Result.FREED), results("x"));
    assertEquals(List.of(), written());

    ask("y", Action.TRY, "door");
    assertEquals(List.of(List.of("gate is free", "door is held")), written());
    assertEquals(NOTHING, results("x"));
    assertEquals(NOTHING, results("y"), "a grant is stored first");

    bench.confirm("a");
    assertEquals(List.of(Result.DONE, Result.DONE), results("x"));
    assertEquals(DONE, results("y"));
  }

  @Test
  void aReleaseThatNothingFollowsIsStoredAlone() {
    grant("x", "door", 0, 0);
    ask("x", Action.RELEASE, "door");
    bench.advance(Duration.ofNanos(Replication.SHARE_NANOS));
    assertEquals(List.of(List.of("door is free")), written());
    assertEquals(FREED, results("x"));

    bench.confirm("a");
    assertEquals(DONE, results("x"));
  }

  @Test
  void aRepeatedReleaseIsNotDoneBeforeItIsStored() {
    grant("x", "door", 0, 0);
    ask("x", Action.RELEASE, "door");
    ask("x", Action.RELEASE, "door");
    assertEquals(FREED, results("x"));

    bench.confirm("a");
    assertEquals(List.of(Result.DONE, Result.DONE), results("x"));
  }

  @Test
  void manyReleasesDoNotMakeOneLargeVersion() {
    List<String> names = IntStream.range(0, 40).mapToObj(i -> "door-" + i).toList();
    names.forEach(name -> grant("x", name, 0, 0));
    names.forEach(name -> ask("x", Action.RELEASE, name));
    bench.advance(Duration.ofNanos(Replication.SHARE_NANOS));

    assertEquals(List.of(32, 8), written().stream().map(List::size).toList());
  }

  @Test
  void otherReleasesAreStoredBeforeTheirAnswer() {
    grant("x", "with a minimum", 1_000, 0);
    grant("x", "with a maximum", 0, 1_000);
    ask("x", Action.RELEASE, "with a minimum");
    ask("x", Action.RELEASE, "with a maximum");

    assertEquals(2, written().size());
    assertEquals(NOTHING, results("x"));
  }

  private void grant(String to, String name, long minMillis, long maxMillis) {
    ask(to, Action.TRY, name, minMillis, maxMillis);
    bench.confirm("a");
    assertEquals(DONE, results(to));
    bench.take("a", Store.class);
  }

  private void ask(String from, Action action, String name) {
    ask(from, action, name, 0, 0);
  }

  private void ask(String from, Action action, String name, long min, long max) {
    bench.receive(from, new Request(bench.term, 1, ++number, action, name, "", 11_000, min, max));
  }

  private List<Result> results(String to) {
    return bench.take(to, Answer.class).stream().map(Answer::result).toList();
  }

  /** Returns the versions that a voter was sent since the last call. */
  private List<List<String>> written() {
    return bench.take("a", Store.class).stream()
        .map(store -> store.locks().entries().stream().map(ReleaseRulesTest::describe).toList())
        .toList();
  }

  private static String describe(LockEntry entry) {
    return entry.name() + (entry.freeMillis() == 0 ? " is free" : " is held");
  }
}
