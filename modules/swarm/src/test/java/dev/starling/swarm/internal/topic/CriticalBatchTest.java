package dev.starling.swarm.internal.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Codec;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Rights;
import dev.starling.swarm.Receipt;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.Topic;
import dev.starling.swarm.internal.label.Labels;
import dev.starling.swarm.internal.loop.CoreLoop;
import dev.starling.swarm.internal.loop.LoneCore;
import dev.starling.swarm.internal.loop.PendingCalls;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Critical values that wait together for the event loop. */
class CriticalBatchTest {
  private final DefaultEventExecutor executor = new DefaultEventExecutor();
  private final CoreLoop loop = LoneCore.on(executor, Rights.ALL, null, event -> {});
  private final TopicHub hub =
      new TopicHub(
          loop.topics(), new Labels(loop, loop.labels(), Map.of(), null, CoreLoop.now()), 1 << 20);
  private final PendingCalls calls =
      new PendingCalls(() -> new SwarmException("closed"), Runnable::run);

  /** The subscriber runs only when the test says so. */
  private final Queue<Runnable> runs = new ConcurrentLinkedQueue<>();

  private final Topic<Integer> topic =
      new Topics(loop, hub, runs::add, calls, Topics::await).topic("t", Codec.of(Integer.class));

  @AfterEach
  void end() {
    var unused = executor.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private List<Receipt> publishTogether(int first, int count) {
    CompletableFuture<Void> queued = new CompletableFuture<>();
    executor.execute(queued::join);
    List<CompletableFuture<Receipt>> receipts =
        IntStream.range(first, first + count)
            .mapToObj(value -> topic.publish(value, Priority.CRITICAL).toCompletableFuture())
            .toList();
    queued.complete(null);
    return receipts.stream().map(CompletableFuture::join).toList();
  }

  @Test
  void theyShareAReceipt() {
    var unused = topic.subscribe(value -> {});

    List<Receipt> receipts = publishTogether(0, 3);

    assertEquals(1, receipts.get(0).delivered().size());
    assertSame(receipts.get(0), receipts.get(2));
  }

  @Test
  void eachReceiptIsTrueWhenTheQueueOfTheSubscriberFillsUp() {
    List<Integer> received = new ArrayList<>();
    AtomicLong missed = new AtomicLong();
    var unused = topic.subscribe(received::add, gap -> missed.addAndGet(gap.count()));

    List<Integer> confirmed = new ArrayList<>();
    for (int first = 0; first < 6_000; first += 100) {
      List<Receipt> receipts = publishTogether(first, 100);
      for (int i = 0; i < receipts.size(); i++) {
        if (receipts.get(i).failed().isEmpty()) {
          confirmed.add(first + i);
        }
      }
    }
    runs.remove().run();

    assertTrue(missed.get() > 0);
    assertEquals(confirmed, received);
    assertEquals(6_000, received.size() + missed.get());
    assertEquals(List.of(), calls.pending());
  }

  @Test
  void theyDoNotWaitForABacklogOfOthers() {
    long round = hub.pace(Priority.NORMAL).enter(1 << 20, false);

    publishTogether(0, 1);

    assertEquals(round, hub.pace(Priority.NORMAL).enter(0, false), "a vain wait ends the round");
  }

  @Test
  void aLaggingSubscriberOffersPublishersNoLargerWindow() {
    var unused = topic.subscribe(value -> {});
    assertTrue(hub.spareBytes() > 0);

    for (int i = 0; i < 100 && hub.spareBytes() > 0; i++) {
      publishTogether(0, 100).forEach(receipt -> assertEquals(Map.of(), receipt.failed()));
    }
    assertTrue(hub.spareBytes() <= 0);
  }
}
