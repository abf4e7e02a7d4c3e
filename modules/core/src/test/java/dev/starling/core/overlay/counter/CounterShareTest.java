package dev.starling.core.overlay.counter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CounterShareTest {
  private static final OverlayKey KEY = new OverlayKey(OverlayKind.ANNOTATION, "x");

  private static Write<OverlayKey, Value.Dictionary> write(Value.Dictionary stored) {
    return new Write<>(new Dot(Replica.of("a"), 1), 1, KEY, stored);
  }

  private static CounterShare merged(List<CounterShare> shares) {
    return CounterShare.of(shares.stream().map(share -> write(share.toStored())).toList());
  }

  /**
   * Several copies of a share are changed by one incarnation each, and merged in any order and any
   * number of times. Some combine the sums of retired incarnations, which all copies have then.
   */
  @Test
  void theSumDoesNotDependOnTheOrderOfMerges() {
    Random random = new Random(7);
    for (int round = 0; round < 500; round++) {
      CounterShare retired = CounterShare.EMPTY;
      long expected = 0;
      for (int incarnation = 1; incarnation <= 3; incarnation++) {
        long amount = random.nextInt(-50, 50);
        expected += amount;
        retired = retired.add(incarnation, amount);
      }
      List<CounterShare> copies = new ArrayList<>();
      for (int incarnation = 4; incarnation < 9; incarnation++) {
        CounterShare copy = retired;
        for (int i = random.nextInt(4); i > 0; i--) {
          long amount = random.nextInt(-50, 50);
          expected += amount;
          copy = copy.add(incarnation, amount);
          copies.add(copy);
        }
        long through = random.nextInt(4);
        copies.add(copy.combineRetired(each -> each <= through));
      }
      Collections.shuffle(copies, random);
      copies.addAll(copies.subList(0, 3));

      assertEquals(expected, merged(copies).total());
    }
  }

  @Test
  void retiredIncarnationsNeedNoSpace() {
    CounterShare share = CounterShare.EMPTY;
    for (int incarnation = 1; incarnation <= 10_000; incarnation++) {
      long last = incarnation - 2;
      share = share.combineRetired(each -> each <= last).add(incarnation, 1);
    }

    assertEquals(10_000, share.total());
    assertEquals(2, share.toStored().get("sums").asList(Value.class).size());
  }

  @Test
  void aRemovalCancelsWhatItHasSeenHoweverLateItArrives() {
    CounterShare seen = CounterShare.EMPTY.count(1, 7).count(2, -2);
    CounterShare removal = seen.canceled();
    assertEquals(List.of(false, true), List.of(seen.isRemoved(), removal.isRemoved()));
    assertEquals(1, merged(List.of(removal, seen.count(3, 1), removal)).total());

    CounterShare afterwards = removal.count(3, 1);
    assertEquals(1, afterwards.toStored().get("sums").asList(Value.class).size());
    assertEquals(3, merged(List.of(afterwards, removal)).count(4, 2).total());
  }

  @Test
  void otherValuesUnderTheKeyCountAsNothing() {
    CounterShare share = CounterShare.EMPTY.add(1, 5);
    List<Value.Dictionary> others =
        List.of(
            Value.map(Map.of()),
            Value.map(Map.of("sums", Value.of(1))),
            Value.map(Map.of("sums", Value.list(Value.list(Value.NULL, Value.of(1))))));
    for (Value.Dictionary other : others) {
      assertEquals(5, CounterShare.of(List.of(write(other), write(share.toStored()))).total());
    }
  }

  @Test
  void aSumThatIsTooLargeIsRefused() {
    CounterShare share = CounterShare.EMPTY.add(1, Long.MAX_VALUE);

    assertThrows(ArithmeticException.class, () -> share.add(1, 1));
    for (long amount : Arrays.asList(-Long.MAX_VALUE, -1L)) {
      assertEquals(Long.MAX_VALUE + amount, share.add(1, amount).total());
    }
  }
}
