package dev.starling.core.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockEntry;
import dev.starling.core.message.LockMessage.Action;
import dev.starling.core.message.LockMessage.Prolonged;
import dev.starling.core.message.LockMessage.Renew;
import dev.starling.core.message.LockMessage.Renewed;
import dev.starling.core.message.LockMessage.Request;
import dev.starling.core.message.LockMessage.Store;
import dev.starling.core.message.LockMessage.Subject;
import dev.starling.core.message.LongList;
import dev.starling.core.message.ShardSet;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The voter {@code a} has joined two groups of shards. */
class RoundRulesTest {
  private final LockBench bench = new LockBench("mab", "ab", LockChanges.NONE);

  RoundRulesTest() {
    bench.copy("a", LockChanges.NONE);
    for (int claim = 1; claim <= 2; claim++) {
      bench.receive(
          "a",
          new Request(
              bench.term,
              claim,
              2,
              Action.SHARE,
              "g" + claim,
              "",
              8_800,
              0,
              0,
              ShardSet.of(3, List.of())));
    }
    bench.confirm("a");
    bench.confirm("b");
    bench.advance(Duration.ofSeconds(1));
  }

  private void renew(String from, Subject subject, long validMillis, long claim) {
    bench.receive(
        from,
        new Renew(bench.term, subject, 1, 0, validMillis, LongList.wrap(claim), LongList.EMPTY));
  }

  private void assertRefused(String from, Subject subject, long validMillis, long claim) {
    renew(from, subject, validMillis, claim);
    bench.confirm("a");
    assertEquals(LongList.wrap(claim), bench.take(from, Renewed.class).get(0).refused());
  }

  private Store lastStore(String to) {
    List<Store> stores = bench.take(to, Store.class);
    return stores.get(stores.size() - 1);
  }

  private static List<Long> holds(LockChanges locks) {
    return locks.entries().stream().map(LockEntry::holdMillis).toList();
  }

  @Test
  void aRoundOfShardsIsAnsweredWhenAnotherVoterHasStoredIt() {
    renew("a", Subject.SHARDS, 8_000, 1);
    bench.advance(Duration.ofMillis(20));
    assertEquals(new Prolonged("a", 8_800, LongList.wrap(2)), lastStore("a").prolonged());
    assertEquals(new Prolonged("a", 8_800, LongList.wrap(2)), lastStore("b").prolonged());
    assertEquals(List.of(), bench.take("a", Renewed.class));
    bench.confirm("b");
    assertEquals(LongList.EMPTY, bench.take("a", Renewed.class).get(0).refused());
  }

  @Test
  void aRoundThatOvertakesItsTableProlongsTheEntriesOfThatTable() {
    List<LockEntry> entries = bench.locks.image().entries();
    LockBench voter = new LockBench("mab", "ab", LockChanges.NONE);
    LockChanges change = new LockChanges(voter.term + 1, 2, false, List.of()).at(1_000_000_001);
    voter.receive("b", new Store(change, new Prolonged("a", 8_800, LongList.wrap(2))));
    voter.receive("b", new Store(new LockChanges(voter.term + 1, 1, true, entries).at(1)));
    assertEquals(List.of(8_800L, 7_800L), holds(voter.locks.image()));
  }

  @Test
  void aRoundNeitherShortensNorRevivesALeaseNorRenewsThatOfAnotherNode() {
    assertRefused("a", Subject.SHARDS, 4_000, 1);
    assertRefused("b", Subject.SHARDS, 8_000, 1);
    bench.advance(Duration.ofSeconds(8));
    assertRefused("a", Subject.SHARDS, 8_000, 1);
  }

  @Test
  void aPlaceDoesNotCountAsALeaseNorALeaseAsAPlace() {
    for (int claim = 3; claim <= 4; claim++) {
      bench.receive("a", new Request(bench.term, claim, 1, Action.WAIT, "job", "", 15_000, 0, 0));
    }
    assertRefused("a", Subject.PLACES, 8_000, 3);
    assertRefused("a", Subject.LOCKS, 8_000, 4);
  }
}
