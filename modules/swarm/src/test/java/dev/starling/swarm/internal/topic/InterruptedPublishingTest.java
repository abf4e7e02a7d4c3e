package dev.starling.swarm.internal.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.Codec;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.core.topic.TopicManager;
import dev.starling.swarm.Receipt;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.Topic;
import dev.starling.swarm.internal.label.Labels;
import dev.starling.swarm.internal.loop.CoreLoop;
import dev.starling.swarm.internal.loop.LoneCore;
import dev.starling.swarm.internal.loop.PendingCalls;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a publisher sees of an error inside its node. */
class InterruptedPublishingTest {
  private final DefaultEventExecutor executor = new DefaultEventExecutor();
  private final CoreLoop loop = LoneCore.on(executor, Rights.ALL, null, event -> {});
  private final TopicHub hub =
      new TopicHub(
          loop.topics(), new Labels(loop, loop.labels(), Map.of(), null, CoreLoop.now()), 1 << 20);
  private final PendingCalls calls =
      new PendingCalls(() -> new SwarmException("closed"), Runnable::run);
  private final Topic<String> topic =
      new Topics(loop, hub, Runnable::run, calls, Topics::await).topic("t", Codec.of(String.class));

  @AfterEach
  void end() {
    var unused = executor.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  @Test
  void anErrorFailsAllReceiptsOfItsBatchAndNoLaterOne() throws Exception {
    var unused = topic.subscribe(text -> {});
    Error error = new OutOfMemoryError("on purpose");
    loop.input((core, now) -> core.topics().deliverTo(throwing(error)));
    CompletableFuture<Void> queued = new CompletableFuture<>();
    executor.execute(queued::join);
    List<CompletableFuture<Receipt>> batch =
        List.of(topic.publish("a").toCompletableFuture(), topic.publish("b").toCompletableFuture());
    queued.complete(null);

    for (CompletableFuture<Receipt> receipt : batch) {
      ExecutionException failed =
          assertThrows(ExecutionException.class, () -> receipt.get(10, TimeUnit.SECONDS));
      assertSame(error, assertInstanceOf(SwarmException.class, failed.getCause()).getCause());
    }
    loop.input((core, now) -> core.topics().deliverTo(hub));
    Receipt later = topic.publish("c").toCompletableFuture().get(10, TimeUnit.SECONDS);
    assertEquals(1, later.outcomes().size());
    assertEquals(List.of(), calls.pending());
  }

  private static TopicManager.Subscribers throwing(Error error) {
    return new TopicManager.Subscribers() {
      @Override
      public boolean take(
          String topic, String from, @Nullable String via, Priority priority, List<Value> values) {
        throw error;
      }
    };
  }
}
