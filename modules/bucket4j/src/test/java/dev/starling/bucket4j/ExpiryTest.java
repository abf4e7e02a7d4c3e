package dev.starling.bucket4j;

import static io.github.bucket4j.distributed.ExpirationAfterWriteStrategy.basedOnTimeForRefillingBucketUpToMax;
import static io.github.bucket4j.distributed.ExpirationAfterWriteStrategy.fixedTimeToLive;
import static io.github.bucket4j.distributed.ExpirationAfterWriteStrategy.none;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** How long a bucket of 100 tokens stays, which gets one token each second. */
class ExpiryTest extends SimulatedBuckets {
  private static final ExpirationAfterWriteStrategy UNTIL_FULL =
      basedOnTimeForRefillingBucketUpToMax(ofSeconds(2));

  private Bucket bucket(String node, ExpirationAfterWriteStrategy strategy) {
    return builder(node)
        .expirationAfterWrite(strategy)
        .build()
        .getProxy("acme", () -> limit(100, ofSeconds(100)));
  }

  private void assertExpiresBetween(int minSeconds, int maxSeconds) {
    swarm.advance(ofSeconds(minSeconds).minus(ofMillis(100)));
    NODES.forEach(node -> assertEquals(1, stored(node).size(), "too early on " + node));
    swarm.advance(ofSeconds(maxSeconds - minSeconds).plus(ofMillis(500)));
    NODES.forEach(node -> assertEquals(0, stored(node).size(), "too late on " + node));
  }

  /** Changes the bucket while c hears nothing. */
  private void behindTheBackOfC(Runnable change) {
    swarm.advance(ofMillis(200));
    byte[] copy = stored("c").get("acme").orElse(null);
    isolate("c");
    change.run();
    swarm.healAll();
    assertArrayEquals(copy, stored("c").get("acme").orElse(null));
  }

  @Test
  void aFixedTimeCountsFromTheLastChange() {
    Bucket bucket = bucket("b", fixedTimeToLive(ofSeconds(20)));
    assertTrue(bucket.tryConsume(1));
    swarm.advance(ofSeconds(15));
    assertTrue(bucket.tryConsume(90));
    swarm.advance(ofSeconds(5));
    assertFalse(bucket.tryConsume(90));
    assertExpiresBetween(15, 15);
  }

  @Test
  void aFixedTimeAlsoHoldsOnANodeThatHadNoCopy() {
    ExpirationAfterWriteStrategy fixed = fixedTimeToLive(ofSeconds(20));
    behindTheBackOfC(() -> assertTrue(bucket("a", fixed).tryConsume(1)));
    assertTrue(bucket("c", fixed).tryConsume(1));
    assertExpiresBetween(20, 20);
  }

  @Test
  void aBucketStaysUntilItIsFull() {
    for (int round = 0; round < 2; round++) {
      assertTrue(bucket("b", UNTIL_FULL).tryConsume(38));
      assertExpiresBetween(40, 50);
    }
  }

  @Test
  void anOldCopyDoesNotEndABucketEarly() {
    assertTrue(bucket("c", UNTIL_FULL).tryConsume(1));
    behindTheBackOfC(() -> assertTrue(bucket("a", UNTIL_FULL).tryConsume(60)));

    long left = bucket("c", UNTIL_FULL).tryConsumeAndReturnRemaining(1).getRemainingTokens();
    assertTrue(left < 50, "c has seen what a took");
    int neededSeconds = 100 - (int) left + 2;
    assertExpiresBetween(neededSeconds - 1, 2 * neededSeconds);
  }

  @Test
  void anOldCopyDoesNotKeepABucketForLong() {
    assertTrue(bucket("c", UNTIL_FULL).tryConsume(100));
    behindTheBackOfC(() -> bucket("a", UNTIL_FULL).reset());

    assertEquals(99, bucket("c", UNTIL_FULL).tryConsumeAndReturnRemaining(1).getRemainingTokens());
    assertExpiresBetween(3, 6);
  }

  @Test
  void noExpiryReplacesAnEarlierTime() {
    for (ExpirationAfterWriteStrategy forGood :
        new ExpirationAfterWriteStrategy[] {none(), null, fixedTimeToLive(ofDays(10_000))}) {
      assertTrue(bucket("a", fixedTimeToLive(ofSeconds(1))).tryConsume(1));
      assertTrue(bucket("b", forGood).tryConsume(1));
      swarm.advance(Duration.ofMinutes(3));
      assertEquals(1, stored("c").size());
    }
  }

  @Test
  void aBucketThatReplacesARemovedOneHasItsOwnTime() {
    assertTrue(bucket("a", none()).tryConsume(1));
    builder("a").build().removeProxy("acme");
    assertTrue(bucket("b", UNTIL_FULL).tryConsume(98));
    assertExpiresBetween(100, 125);
  }
}
