package dev.starling.testkit.messages;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.swarm.Receipt;
import dev.starling.swarm.Topic;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A publisher that waits for each receipt, as those on the BEAM and over HTTP do. */
class SilentSubscriberTest {
  private static final Duration TIMEOUT = ofSeconds(20);
  private static final int COUNT = 100;

  private final VirtualSwarm swarm = new VirtualSwarm(1, true);
  private final Random random = new Random(1);
  private final List<byte[]> received = new ArrayList<>();

  @BeforeEach
  void start() {
    swarm.add("a", "near", "far");
    swarm.link("far").rate(64_000).roundTrip(ofMillis(200));
    swarm.start("a", "near", "far");
    swarm.advance(ofSeconds(10));
    var unused = topic("near").subscribe(value -> {});
    unused = topic("far").subscribe(received::add);
    swarm.advance(ofSeconds(5));
  }

  private Topic<byte[]> topic(String node) {
    return swarm.node(node).topic("t", byte[].class);
  }

  private Receipt publish(int bytes) {
    byte[] value = new byte[bytes];
    random.nextBytes(value);
    var receipt = topic("a").publish(value, Priority.HIGH, TIMEOUT).toCompletableFuture();
    assertTrue(swarm.advanceUntil(receipt::isDone, TIMEOUT.multipliedBy(2)));
    return receipt.join();
  }

  @Test
  void aSilentNodeDelaysOneReceiptAndGetsTheMessagesLater() {
    swarm.stop("far");
    Duration before = swarm.elapsed();
    for (int i = 1; i < COUNT; i++) {
      publish(1_000);
    }
    Receipt last = publish(1_000);
    Duration took = swarm.elapsed().minus(before);
    assertTrue(took.compareTo(ofSeconds(2)) < 0, "virtual time: " + took);
    assertEquals(Map.of("near", SendOutcome.SENT, "far", SendOutcome.QUEUED), last.outcomes());

    swarm.resume("far");
    assertTrue(swarm.advanceUntil(() -> received.size() == COUNT, ofSeconds(60)));
    assertEquals(Map.of(), publish(1_000).failed());
  }

  @Test
  void aPublisherWaitsAgainBeforeTheQueueForASilentNodeIsFull() {
    swarm.stop("far");
    for (int i = 0; i < 20; i++) {
      publish(100_000);
    }
    var receipt = topic("a").publish(new byte[500_000], Priority.HIGH, TIMEOUT);
    assertFalse(swarm.advanceUntil(receipt.toCompletableFuture()::isDone, ofSeconds(2)));
  }

  @Test
  void aSlowNodeIsAwaited() {
    for (int i = 0; i < 8; i++) {
      assertEquals(Map.of(), publish(20_000).failed());
    }
  }

  @Test
  void theReceiptOfACriticalMessageWaitsForASilentNode() {
    swarm.stop("far");
    var receipt = topic("a").publish(new byte[1], Priority.CRITICAL, TIMEOUT).toCompletableFuture();
    assertFalse(swarm.advanceUntil(receipt::isDone, ofSeconds(4)));
    swarm.resume("far");
    assertEquals(Map.of(), receipt.join().failed());
  }
}
