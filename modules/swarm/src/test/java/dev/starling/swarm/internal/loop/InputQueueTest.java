package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class InputQueueTest {
  private static final int INPUTS = 20_000;

  private final DefaultEventExecutor loop = new DefaultEventExecutor();
  private final List<Integer> handled = new ArrayList<>();
  private final CountDownLatch missing = new CountDownLatch(INPUTS);
  private final InputQueue<Integer> queue =
      new InputQueue<>(
          loop,
          input -> {
            handled.add(input);
            missing.countDown();
          });

  @AfterEach
  void end() {
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Test
  void otherTasksOfTheLoopWaitForFewInputs() throws Exception {
    CompletableFuture<Void> allAdded = new CompletableFuture<>();
    loop.execute(allAdded::join);
    IntStream.range(0, INPUTS).forEach(queue::add);
    Future<Integer> handledBefore = loop.submit(() -> handled.size());
    allAdded.complete(null);

    assertEquals(InputQueue.INPUTS_PER_TASK, handledBefore.get(10, TimeUnit.SECONDS));
    assertTrue(missing.await(10, TimeUnit.SECONDS));
    assertEquals(IntStream.range(0, INPUTS).boxed().toList(), handled);
  }

  @Test
  void aTaskAfterAFlushWaitsForAllInputs() throws Exception {
    CompletableFuture<Void> allAdded = new CompletableFuture<>();
    loop.execute(allAdded::join);
    IntStream.range(0, INPUTS).forEach(queue::add);
    queue.flush();
    Future<Integer> handledBefore = loop.submit(() -> handled.size());
    allAdded.complete(null);

    assertEquals(INPUTS, handledBefore.get(10, TimeUnit.SECONDS));
  }

  @Test
  void urgentInputsOvertakeTheOthersInOrder() throws Exception {
    CompletableFuture<Void> allAdded = new CompletableFuture<>();
    loop.execute(allAdded::join);
    IntStream.range(2, INPUTS).forEach(queue::add);
    IntStream.range(0, 2).forEach(queue::addUrgent);
    allAdded.complete(null);

    assertTrue(missing.await(10, TimeUnit.SECONDS));
    assertEquals(IntStream.range(0, INPUTS).boxed().toList(), handled);
  }

  @Test
  void inputsOfSeveralThreadsAreHandledOnce() throws Exception {
    IntStream.range(0, INPUTS).parallel().forEach(queue::add);

    assertTrue(missing.await(10, TimeUnit.SECONDS));
    assertEquals(IntStream.range(0, INPUTS).boxed().toList(), handled.stream().sorted().toList());
  }

  @Test
  void anEndedLoopRefusesEachInput() {
    end();

    assertFalse(queue.add(1));
    assertFalse(queue.add(2));
  }
}
