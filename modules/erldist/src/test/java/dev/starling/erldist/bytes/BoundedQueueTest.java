package dev.starling.erldist.bytes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class BoundedQueueTest {
  @Test
  void rejectsItemsAboveEitherBound() {
    MemoryBudget memory = new MemoryBudget(100);
    BoundedQueue<String> queue = new BoundedQueue<>(2, memory);
    assertTrue(queue.offer("a", 60));
    assertFalse(queue.offer("too large", 41));
    assertTrue(queue.offer("b", 40));
    assertFalse(queue.offer("one too many", 0));
    assertEquals(100, memory.usedBytes());
    assertEquals("a", queue.poll());
    assertTrue(queue.offer("c", 60), "space is available again");
    assertEquals("b", queue.poll());
    assertEquals("c", queue.poll());
    assertNull(queue.poll());
    assertEquals(0, memory.usedBytes());
  }

  @Test
  void anItemLargerThanTheBudgetPassesAlone() {
    BoundedQueue<String> queue = new BoundedQueue<>(10, new MemoryBudget(100));
    assertTrue(queue.offer("large", 1_000));
    assertFalse(queue.offer("small", 1));
    assertEquals("large", queue.poll());
    assertTrue(queue.offer("small", 1));
    assertFalse(queue.offer("large", 1_000));
  }

  @Test
  void addLatestDropsTheOldestItemsAndOversizedOnes() {
    BoundedQueue<Integer> queue = new BoundedQueue<>(3, new MemoryBudget(100));
    for (int i = 0; i < 5; i++) {
      queue.addLatest(i, 10);
    }
    assertEquals(List.of(2, 3, 4), queue.items());
    queue.addLatest(5, 85);
    assertEquals(List.of(4, 5), queue.items());
    queue.addLatest(6, 101);
    assertEquals(List.of(4, 5), queue.items());
  }

  @Test
  void queuesCanShareABudget() {
    MemoryBudget memory = new MemoryBudget(100);
    BoundedQueue<String> one = new BoundedQueue<>(10, memory);
    BoundedQueue<String> two = new BoundedQueue<>(10, memory);
    assertTrue(one.offer("a", 60));
    assertFalse(two.offer("b", 60));
    one.poll();
    assertTrue(two.offer("b", 60));
  }
}
