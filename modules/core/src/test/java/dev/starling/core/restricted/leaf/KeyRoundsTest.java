package dev.starling.core.restricted.leaf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.FeedMessage.Mark;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class KeyRoundsTest {
  private static final Replica SELF = Replica.of("truck@fleet", 1);

  private CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
  private List<Mark> marks = List.of();
  private KeyRounds rounds = new KeyRounds(store, marks);

  private static OverlayKey key(int number) {
    return new OverlayKey(OverlayKind.ENTITY, "k" + number);
  }

  private static Mark a(long round) {
    return new Mark("a@h", 1, round);
  }

  private static Predicate<Mark> upTo(Mark last) {
    return mark -> mark.isOfSameProcess(last) && mark.round() <= last.round();
  }

  private void apply(Item item) {
    var change =
        item.value() == null
            ? store.remove(SELF, 0, item.key())
            : store.put(SELF, 0, item.key(), item.value());
    store = change == null ? store : store.apply(change);
  }

  /** Stores the changes, reads them again, and returns their number. */
  private int reload() {
    List<Item> changes = new ArrayList<>();
    rounds.takeChanges(marks, changes::add);
    changes.forEach(this::apply);
    rounds = new KeyRounds(store, marks);
    return changes.size();
  }

  @Test
  void eachOfManyKeysKeepsItsRoundInAFewBytes() {
    for (int i = 1; i <= 10_000; i++) {
      rounds.put(key(i), a(i), 0);
    }
    reload();
    assertTrue(store.heapBytes() < 80 * 10_000, store.heapBytes() + " bytes");
    for (int i = 1; i <= 10_000; i++) {
      assertEquals(i <= 5_000, rounds.isKnown(key(i), upTo(a(5_000))));
    }
    rounds.put(key(7), new Mark("b@h", 2, 1), 99);
    assertEquals(1, reload());
    assertEquals(99, rounds.removedStamp(key(7)));
    assertFalse(rounds.isKnown(key(7), upTo(a(10_000))));
    assertEquals(List.of(a(10_000), new Mark("b@h", 2, 1)), rounds.processes());
  }

  /** Changes a key in a round that becomes the mark, and returns how many notes that writes. */
  private int change(int key, long round) {
    marks = List.of(a(round));
    rounds.put(key(key), a(round), 0);
    List<Item> changes = new ArrayList<>();
    rounds.takeChanges(marks, changes::add);
    changes.forEach(this::apply);
    return changes.size();
  }

  @Test
  void aKeyThatChangesOftenFollowsTheMarkUntilItRests() {
    for (long first : new long[] {100, 200}) {
      for (int i = 0; i < 10; i++) {
        assertEquals(i < 3 ? 1 : 0, change(0, first + i));
      }
      reload();
      assertFalse(rounds.isKnown(key(0), upTo(a(first + 8))));
      assertTrue(rounds.isKnown(key(0), upTo(a(first + 9))));
      for (int i = 10; i < 30; i++) {
        change(i, first + i);
      }
      reload();
      assertTrue(rounds.isKnown(key(0), upTo(a(first + 9))));
    }
  }

  @Test
  void suchAKeyKeepsItsRoundWhenAnotherProcessHasTheMark() {
    for (long first : new long[] {100, 200}) {
      for (int i = 0; i < 10; i++) {
        change(0, first + i);
      }
      marks = List.of(new Mark("b@h", 2, 1));
      assertEquals(1, reload());
      assertEquals(List.of(a(first + 9)), rounds.processes());
    }
  }

  @Test
  void oldRemovalsRaiseTheFloorAndLeaveTheRoundsOfValues() {
    apply(new Item(key(0), 0, Value.map(Map.of()), 0, null));
    rounds.put(key(0), a(1), 0);
    for (int i = 1; i <= 20_000; i++) {
      rounds.put(key(i), a(i + 1), 5);
      rounds.trim(store, false);
    }
    reload();
    assertTrue(store.size() <= 2 + 4_096 / 16, store.size() + " notes");
    assertTrue(rounds.isKnown(key(0), upTo(a(1))));
    assertFalse(rounds.isKnown(key(100), upTo(a(100))));
    assertTrue(rounds.isKnown(key(100), upTo(a(18_000))));
    assertEquals(5, rounds.removedStamp(key(18_001)));
  }

  @Test
  void aCrampedStoreKeepsOnlyTheLastRounds() {
    for (int pass = 0; pass < 2; pass++) {
      for (int i = 1; i <= 1_000; i++) {
        rounds.put(key(i), a(1_000 * pass + i), 0);
      }
      reload();
      rounds.trim(store, true);
      reload();
      assertEquals(5, store.size());
      assertTrue(rounds.isKnown(key(1), upTo(a(1_000 * pass + 990))));
      assertFalse(rounds.isKnown(key(500), upTo(a(1_000 * pass + 499))));
    }
  }

  @Test
  void aLaterRoundReplacesOthersAlsoInTheFloor() {
    Mark later = new Mark("b@h", 2, 3);
    rounds.reset(List.of(a(9)));
    rounds.put(key(1), a(10), 4);
    rounds.replace(upTo(a(10)), later);
    reload();
    assertEquals(List.of(later), rounds.processes());
    assertEquals(4, rounds.removedStamp(key(1)));
    rounds.reset(List.of());
    reload();
    assertEquals(0, store.size());
  }

  @Test
  void aFloorOfTooManyProcessesIsKnownToNoBase() {
    for (int i = 0; i < 33; i++) {
      assertTrue(rounds.isKnown(key(1), mark -> mark.node().equals("a@h")));
      rounds.raiseFloor(new Mark("a@h", i, 1));
    }
    reload();
    assertEquals(1, rounds.processes().size());
    assertFalse(rounds.isKnown(key(1), mark -> mark.node().equals("a@h")));
  }
}
