package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.SwarmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PendingCallsTest {
  private final PendingCalls calls =
      new PendingCalls(() -> new SwarmException("closed"), Runnable::run);

  @Test
  void theEndFailsExactlyTheCallsThatAreOpenHoweverOftenOthersWereCompleted() {
    Random random = new Random(1);
    List<CompletableFuture<Integer>> all = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      all.add(calls.open());
      CompletableFuture<Integer> any = all.get(all.size() - 1 - random.nextInt(Math.min(i + 1, 4)));
      switch (random.nextInt(4)) {
        case 0 -> any.complete(i);
        case 1 -> any.cancel(false);
        case 2 -> calls.fail(any);
        default -> {}
      }
      assertEquals(all.stream().filter(call -> !call.isDone()).toList(), calls.pending());
    }

    calls.end();

    assertTrue(all.stream().allMatch(CompletableFuture::isDone));
    assertEquals(List.of(), calls.pending());
  }
}
