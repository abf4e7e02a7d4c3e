package dev.starling.swarm.internal.topic;

import static dev.starling.core.api.Priority.CRITICAL;
import static dev.starling.core.api.Priority.HIGH;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Codec;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.swarm.TopicEvent;
import dev.starling.swarm.internal.label.Labels;
import dev.starling.swarm.internal.loop.CoreLoop;
import dev.starling.swarm.internal.loop.LoneCore;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order in which a subscriber that is behind gets the batches of several publishers. */
class SubscriberOrderTest {
  private final DefaultEventExecutor executor = new DefaultEventExecutor();
  private final CoreLoop loop = LoneCore.on(executor, Rights.ALL, null, event -> {});
  private final TopicHub hub =
      new TopicHub(
          loop.topics(), new Labels(loop, loop.labels(), Map.of(), null, CoreLoop.now()), 1 << 20);
  private final Queue<Runnable> runs = new ArrayDeque<>();
  private final StringBuilder heard = new StringBuilder();
  private final SubscriberQueue<String> queue =
      new SubscriberQueue<>("t", Codec.of(String.class), this::hear, runs::add, hub);

  /** Whether the tenth message takes five seconds. */
  private boolean stalls;

  @AfterEach
  void end() {
    var unused = executor.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private void hear(TopicEvent<String> event) {
    heard.append(event instanceof TopicEvent.Message<String> message ? message.value() : "-");
    if (stalls && heard.length() == 10) {
      queue.findFlooders(System.nanoTime() + TimeUnit.SECONDS.toNanos(5), new HashSet<>());
    }
  }

  private void receive(String from, Priority priority, int count) {
    queue.add(
        SubscriberQueue.Waiting.of(
            from, null, priority, Collections.nCopies(count, Value.of(from))));
  }

  private String drain() {
    heard.setLength(0);
    runs.remove().run();
    return heard.toString();
  }

  @ParameterizedTest
  @CsvSource({"CRITICAL, CRITICAL", "HIGH, HIGH", "CRITICAL, HIGH"})
  void laterMessagesPassOnlyAFlood(Priority earlier, Priority later) {
    for (int round = 0; round < 4; round++) {
      stalls = round % 2 == 1;
      receive("a", earlier, 200);
      receive("b", later, 2);
      receive("c", later, 2);
      String order = drain();
      assertEquals(stalls ? 10 : 200, order.indexOf('b'));
      assertEquals("bbcc", order.replace("a", ""));
      assertEquals(stalls, order.lastIndexOf('c') < 30, order);
    }
  }

  @Test
  void criticalMessagesLeaveEveryFourthTurnToEarlierOnes() {
    receive("a", HIGH, 3);
    receive("b", CRITICAL, 7);
    assertEquals("bbbabbbaba", drain());
  }

  @Test
  void aGapThatGrowsMovesBehindWhatHasArrived() {
    queue.lost("a", HIGH, 1);
    receive("b", HIGH, 2);
    queue.lost("a", HIGH, 1);
    receive("a", HIGH, 2);
    receive("b", HIGH, 1);
    assertEquals("bb-aab", drain());
  }
}
