package dev.starling.crdt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sets and registers without names and clocks. */
@Tag("slow")
class SystemAuthorTest {
  @Test
  void aSetThatIsMadeAnewLosesNothing() {
    OrSet<Integer> peer = OrSet.<Integer>empty().add(1).add(2);
    peer = peer.merge(OrSet.<Integer>empty().add(3));
    assertEquals(Set.of(1, 2, 3, 4), OrSet.<Integer>empty().add(4).merge(peer).elements());
  }

  /** A set, and its model, in which each addition has a number and removals leave tombstones. */
  private record Version(OrSet<Integer> set, Map<Integer, Integer> added, Set<Integer> removed) {}

  @Test
  void anyEarlierVersionCanBeChangedRestoredAndMerged() {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      List<Version> versions = new ArrayList<>();
      versions.add(new Version(OrSet.empty(), Map.of(), Set.of()));
      for (int step = 0; step < 150; step++) {
        Version next = change(versions, random);
        Map<Integer, Integer> live = new HashMap<>(next.added());
        live.keySet().removeAll(next.removed());
        assertEquals(Set.copyOf(live.values()), next.set().elements(), "seed " + seed);
        versions.add(next);
      }
    }
  }

  private static Version change(List<Version> versions, Random random) {
    int count = versions.size();
    Version from = versions.get(count - 1 - random.nextInt(Math.min(count, 5)));
    OrSet<Integer> set = random.nextInt(4) == 0 ? restored(from.set()) : from.set();
    Map<Integer, Integer> added = new HashMap<>(from.added());
    Set<Integer> removed = new HashSet<>(from.removed());
    int element = random.nextInt(6);
    switch (random.nextInt(3)) {
      case 0 -> {
        set = random.nextBoolean() ? set.add(element) : set.merge(set.addDelta(element));
        added.put(count, element);
      }
      case 1 -> {
        set = set.remove(element);
        added.keySet().stream().filter(tag -> added.get(tag) == element).forEach(removed::add);
      }
      default -> {
        Version other = versions.get(random.nextInt(count));
        assertEquals(other.set().merge(set), set.merge(other.set()));
        set = set.merge(other.set());
        added.putAll(other.added());
        removed.addAll(other.removed());
      }
    }
    return new Version(set, added, removed);
  }

  @Test
  void threadsMayAddToTheSameSet() {
    OrSet<Integer> shared = OrSet.<Integer>empty().add(-1);
    assertEquals(
        201,
        IntStream.range(0, 200)
            .parallel()
            .mapToObj(shared::add)
            .reduce(shared, OrSet::merge)
            .size());
  }

  @Test
  void changingAndRestoringLeavesOneEntry() {
    OrSet<Integer> set = OrSet.empty();
    for (int i = 0; i < 1_000; i++) {
      set = restored(set.add(i)).add(i);
      set = set.merge(set.addDelta(i)).remove(i);
    }
    assertEquals(1, entries(set));
  }

  @Test
  void branchesThatAreMergedAgainLeaveOneEntryEach() {
    OrSet<Integer> set = OrSet.empty();
    for (int i = 0; i < 1_000; i++) {
      set = set.add(1).merge(set.add(2));
      set = set.merge(set.addDelta(3).and(set.addDelta(4)));
    }
    assertEquals(Set.of(1, 2, 3, 4), set.elements());
    assertEquals(2, entries(set));
  }

  @Test
  void aForgottenAuthorCostsOnlyARestoredSetAnEntry() {
    OrSet<Integer> kept = OrSet.<Integer>empty().add(0);
    OrSet<Integer> stored = OrSet.<Integer>empty().add(0);
    for (int round = 1; round <= 2; round++) {
      for (int i = 0; i < SystemAuthor.MAX_RECENT; i++) {
        assertEquals(1, OrSet.empty().add(i).size());
      }
      kept = kept.add(round);
      stored = restored(stored).add(round);
      assertEquals(1, entries(kept));
      assertEquals(1 + round, entries(stored));
      assertEquals(kept.elements(), stored.elements());
    }
  }

  @Test
  void aNamedReplicaStaysAfterAMerge() {
    Replica name = Replica.of("a");
    OrSet<Integer> unnamed = OrSet.<Integer>empty().add(1);
    for (OrSet<Integer> named :
        List.of(OrSet.<Integer>empty(name).merge(unnamed), unnamed.withReplica(name))) {
      assertEquals(2, named.add(2).additions().get(new Dot(name, 1)));
    }
  }

  @Test
  void theLaterWriteWinsAlsoWithinAMillisecond() {
    LwwRegister<Integer> first = LwwRegister.of(0);
    LwwRegister<Integer> last = first;
    for (int i = 1; i < 3_000; i++) {
      LwwRegister<Integer> next =
          i % 3 == 0 ? LwwRegister.of(i) : (i % 3 == 1 ? first : last).update(i);
      assertWins(next, last);
      last = next;
    }
  }

  @Test
  void anUpdateReplacesAWriteFromTheFutureWithoutMovingTheClock() {
    LwwRegister<Integer> future = LwwRegister.of(0, HybridClock.MAX_STAMP / 2, Replica.of("z"), 9);
    LwwRegister<Integer> update = future.update(1);
    assertWins(update, future);
    assertWins(future.update(2), update);
    assertTrue(LwwRegister.of(3).stamp() < future.stamp());
  }

  @Test
  void writesOfThreadsAreDistinct() {
    LwwRegister<Integer> shared = LwwRegister.of(0);
    assertEquals(
        10_000,
        IntStream.range(0, 10_000)
            .parallel()
            .mapToLong(i -> shared.update(i).stamp())
            .distinct()
            .count());
  }

  private static void assertWins(LwwRegister<Integer> winner, LwwRegister<Integer> loser) {
    assertEquals(winner, winner.merge(loser));
    assertEquals(winner, loser.merge(winner));
  }

  private static OrSet<Integer> restored(OrSet<Integer> set) {
    return OrSet.received(set.additions(), set.context());
  }

  private static int entries(OrSet<?> set) {
    return set.context().vector().toMap().size() + set.context().cloudSize();
  }
}
