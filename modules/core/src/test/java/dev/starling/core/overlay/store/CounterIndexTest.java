package dev.starling.core.overlay.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CounterIndexTest {
  @Test
  void findsTheSameAsASortedMap() {
    Random random = new Random(3);
    CounterIndex<Long> index = new CounterIndex<>();
    TreeMap<Long, Long> expected = new TreeMap<>();
    for (long counter = 1; counter < 50_000; counter++) {
      if (expected.isEmpty() || random.nextBoolean()) {
        index.add(counter, counter);
        expected.put(counter, counter);
      } else {
        index.removeIfOldest(expected.pollFirstEntry().getValue());
      }
      long wanted = counter - random.nextInt(100);
      assertEquals(expected.ceilingKey(wanted), index.ceiling(wanted));
      assertEquals(expected.isEmpty(), index.isEmpty());
    }
  }

  @Test
  void ignoresChangesThatAreOutOfOrder() {
    CounterIndex<String> index = new CounterIndex<>();
    index.add(5, "first");
    index.add(3, "late");
    index.removeIfOldest("late");
    assertEquals("first", index.ceiling(4));
    index.removeIfOldest("first");
    assertTrue(index.isEmpty());
  }
}
