package dev.starling.erldist.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.connection.Await;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BatchQueueTest {
  private static final long TIMEOUT_SECONDS = 30;

  private final BatchQueue<Integer> queue = new BatchQueue<>(2);
  private final List<Thread> threads = new ArrayList<>();

  @AfterEach
  void releaseProducers() {
    queue.close();
  }

  @Test
  void behavesLikeAQueueOfTheJdk() {
    Queue<Integer> expected = new ArrayDeque<>();
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 20_000; i++) {
      int recent = i - random.nextInt(20);
      switch (random.nextInt(7)) {
        case 0, 1 -> {
          queue.add(i);
          expected.add(i);
        }
        case 2 -> assertEquals(expected.peek(), queue.peek());
        case 3 -> assertEquals(expected.contains(recent), queue.anyMatch(each -> each == recent));
        default -> assertEquals(expected.poll(), queue.poll());
      }
      assertEquals(expected.isEmpty(), queue.isEmpty());
    }
  }

  @Test
  void producerWaitsUntilTheConsumerTakesTheNextBatch() throws Exception {
    assertTrue(queue.put(1) && queue.put(2));
    assertEquals(1, queue.poll());
    FutureTask<Boolean> third = blockedProducer(3, 4, 5);
    assertEquals(2, queue.poll());
    assertFalse(queue.anyMatch(each -> each == 5));

    assertEquals(3, queue.poll());
    assertTrue(third.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertEquals(4, queue.poll());
    assertEquals(5, queue.poll());
  }

  @Test
  void closingRejectsWaitingProducersAndKeepsTheElements() throws Exception {
    FutureTask<Boolean> third = blockedProducer(1, 2, 3);
    assertTrue(queue.close());
    assertFalse(queue.close());

    assertFalse(third.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertEquals(1, queue.poll());
    assertEquals(2, queue.poll());
    assertNull(queue.poll());
  }

  @Test
  void interruptedProducerAddsNothing() {
    FutureTask<Boolean> third = blockedProducer(1, 2, 3);
    threads.get(0).interrupt();

    ExecutionException e =
        assertThrows(ExecutionException.class, () -> third.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertInstanceOf(InterruptedException.class, e.getCause());
    assertFalse(queue.anyMatch(each -> each == 3));
  }

  @Test
  void discardingSparesTheCurrentBatch() {
    queue.add(1);
    assertEquals(1, queue.peek());
    queue.add(2);
    queue.discardNextBatch();

    assertEquals(1, queue.poll());
    assertNull(queue.poll());
  }

  @Test
  void elementsOfEachProducerArriveOnceAndInOrder() {
    int producers = 4;
    int each = 5_000;
    for (int producer = 0; producer < producers; producer++) {
      int first = producer * each;
      var unused =
          start(
              () -> {
                for (int i = 0; i < each; i++) {
                  queue.put(first + i);
                }
                return true;
              });
    }
    int[] received = new int[producers];
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    for (int count = 0; count < producers * each; ) {
      Integer element = queue.poll();
      if (element == null) {
        assertTrue(System.nanoTime() - end < 0, "only " + count + " elements arrived");
        Thread.onSpinWait();
      } else {
        assertEquals(received[element / each]++, element % each);
        count++;
      }
    }
    assertNull(queue.poll());
  }

  /** Starts a thread that puts three elements, and returns when it waits. */
  private FutureTask<Boolean> blockedProducer(int first, int second, int third) {
    FutureTask<Boolean> task =
        start(() -> queue.put(first) && queue.put(second) && queue.put(third));
    Thread thread = threads.get(threads.size() - 1);
    Await.until("the producer waits", () -> thread.getState() == Thread.State.WAITING);
    return task;
  }

  private FutureTask<Boolean> start(Callable<Boolean> work) {
    FutureTask<Boolean> task = new FutureTask<>(work);
    Thread thread = new Thread(task);
    threads.add(thread);
    thread.start();
    return task;
  }
}
