package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.Quorum;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tags, topics, shards and locks of a node that is closed. */
class ClosedSwarmTest {
  private static final String NAME = "a@127.0.0.1";

  private final Swarm swarm =
      Swarm.builder()
          .quorum(Quorum.ONE)
          .name(NAME)
          .cookie("closed")
          .epmd(EpmdMode.NONE)
          .tag("zone", "eu")
          .discoveryGrace(Duration.ofMillis(100))
          .leaveTimeout(Duration.ofMinutes(2))
          .start();
  private final Topic<String> topic = swarm.topic("news", String.class);
  private final Shards shards = swarm.shards("devices", 1);
  private final NamedLock lock = swarm.lock("invoice");

  @Test
  void refusesWhatCannotWorkAnyMore() {
    swarm.close();

    for (Executable call :
        List.<Executable>of(
            () -> swarm.setTag("zone", "us"),
            () -> swarm.removeTag("zone"),
            () -> shards.whileOwner((shard, term) -> {}),
            () -> topic.subscribe(text -> {}),
            lock::tryAcquire,
            () -> lock.acquire(Duration.ofSeconds(1)))) {
      assertEquals(NAME + " is closed", assertThrows(SwarmException.class, call).getMessage());
    }
    for (CompletionStage<?> call :
        List.<CompletionStage<?>>of(
            topic.listen(event -> {}).announced(),
            topic.publish("late"),
            lock.acquireAsync(Duration.ofSeconds(1)),
            shards.owners(),
            swarm.shardGroups(),
            swarm.locks())) {
      assertInstanceOf(
          SwarmException.class,
          assertThrows(CompletionException.class, call.toCompletableFuture()::join).getCause());
    }
    assertEquals(Map.of("zone", "eu"), swarm.monitor().tags(NAME));
  }

  @Test
  void cleaningUpStaysHarmless() throws Exception {
    CompletableFuture<Void> runs = new CompletableFuture<>();
    List<AutoCloseable> open =
        List.of(
            lock.acquire(Duration.ofMinutes(1)),
            topic.subscribe(text -> {}),
            swarm.monitor().watchTag("zone", "eu", update -> {}),
            shards.whileOwner((shard, term) -> {
              swarm.setTag("polls", "");
              term.closeAtEnd(() -> swarm.removeTag("polls"));
              runs.complete(null);
            }));
    runs.get(60, TimeUnit.SECONDS);

    assertEquals(Handover.COMPLETE, swarm.leave());

    assertEquals(Map.of("zone", "eu"), swarm.monitor().tags(NAME));
    for (AutoCloseable each : open) {
      each.close();
    }
    assertEquals(0, swarm.gauges().get("topic_subscriptions"));
  }
}
