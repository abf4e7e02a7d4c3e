package dev.starling.bucket4j;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutcomeUnknownException;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.TimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What the buckets of three voters admit and store, also under faults. */
class DecisionsTest extends SimulatedBuckets {
  /** A bucket of 20 tokens with 13 left, as Bucket4j 8.21 has stored it. */
  private static final String STORED_BUCKET =
      "0000000100000001000000010000000100000000000000140000000000000014001eb208c2dc0000"
          + "000000000000001400800000000000000000000000000300000001000000030000000430e2340000"
          + "0000000000000d0000000000000000000000010000000000000007";

  private Bucket bucket(String node, String key) {
    return builder(node).build().getProxy(key, () -> limit(20, ofDays(100)));
  }

  @Test
  void allNodesTogetherAdmitTheLimit() {
    int admitted = 0;
    for (int i = 0; i < 60; i++) {
      admitted += bucket(NODES.get(i % 3), "acme").tryConsume(1) ? 1 : 0;
    }
    assertEquals(20, admitted);
    assertTrue(bucket("b", "other").tryConsume(20));
  }

  @Test
  void aCallThatIsGivenUpDuringAnElectionSpendsNoToken() {
    assertTrue(bucket("b", "acme").tryConsume(1));
    swarm.stop("c"); // The election waits for its vote.
    swarm.kill("a");
    swarm.advance(Duration.ofMillis(500));
    CompletableFuture<Boolean> admitted =
        builder("b")
            .build()
            .asAsync()
            .builder()
            .build("acme", () -> CompletableFuture.completedFuture(limit(20, ofDays(100))))
            .tryConsume(5);
    assertTrue(admitted.complete(false));
    swarm.resume("c");
    swarm.advance(ofSeconds(15));
    assertEquals(19, bucket("c", "acme").getAvailableTokens());
  }

  @Test
  void anInterruptedThreadGivesItsTokensBack() {
    assertTrue(bucket("b", "acme").tryConsume(20));
    Thread.currentThread().interrupt();
    try {
      bucket("b", "acme").addTokens(20);
    } finally {
      assertTrue(Thread.interrupted());
    }
    assertEquals(20, bucket("c", "acme").getAvailableTokens());
  }

  @Test
  void eachKeyHasABucketOfItsOwn() {
    String longest = "x".repeat(188);
    List<String> keys =
        List.of(
            "",
            "a\0\u001f\n",
            longest,
            longest + "1",
            longest + "2",
            "ä".repeat(95),
            "x".repeat(100_000),
            "?",
            "\ud800",
            "\ud801",
            MapKeys.of(longest + "1"));
    for (String key : keys) {
      assertTrue(bucket("a", key).tryConsume(20));
      assertFalse(bucket("b", key).tryConsume(1));
    }
    assertEquals(keys.size(), stored("b").size());
    builder("c").build().removeProxy(longest + "1");
    assertTrue(bucket("a", longest + "1").tryConsume(1));
    assertFalse(bucket("a", longest + "2").tryConsume(1));
  }

  @Test
  void findsTheBucketsThatThisReleaseHasStored() {
    String hashed = "sha256:4aec2ec2a03e6bba2edbc77965d015e409b63f7c106a2a73638cb2af3747201f";
    for (String key : List.of("acme", hashed)) {
      stored("a").update(key, old -> HexFormat.of().parseHex(STORED_BUCKET));
    }
    stored("a").update("removed", old -> new byte[0]);

    assertEquals(13, bucket("b", "acme").getAvailableTokens());
    assertEquals(13, bucket("b", "x".repeat(189)).getAvailableTokens());
    assertEquals(Optional.empty(), builder("b").build().getProxyConfiguration("removed"));
  }

  @Test
  void callsThatChangeNothingWriteNothing() {
    assertTrue(bucket("a", "empty").tryConsume(20));
    swarm.advance(ofSeconds(1));
    List<String> written = new ArrayList<>();
    stored("b").subscribe(change -> written.add(change.key()));

    SwarmProxyManager buckets = builder("b").build();
    assertEquals(Optional.empty(), buckets.getProxyConfiguration("absent"));
    buckets.removeProxy("absent");
    assertFalse(bucket("b", "empty").tryConsume(1));
    swarm.advance(ofSeconds(1));

    assertEquals(List.of(), written);
    assertEquals(Set.of("empty"), stored("b").entries().keySet());
  }

  @Test
  void aRemovedBucketStartsAnewAndLeavesNothing() {
    for (int round = 0; round < 2; round++) {
      assertTrue(bucket("a", "acme").tryConsume(20));
      builder("b").build().removeProxy("acme");
      assertEquals(Optional.empty(), builder("c").build().getProxyConfiguration("acme"));
    }
    swarm.advance(ofSeconds(1));
    NODES.forEach(node -> assertEquals(0, stored(node).size()));
  }

  @Test
  void aNodeWithoutALeaderThrowsAndRecovers() {
    Bucket onC = bucket("c", "acme");
    for (int round = 0; round < 2; round++) {
      isolate("c");
      swarm.advance(ofSeconds(10));
      TimeoutException refused = assertThrows(TimeoutException.class, () -> onC.tryConsume(1));
      assertTrue(String.valueOf(refused.getMessage()).contains("there is none"));
      assertTrue(bucket("a", "acme").tryConsume(4));

      swarm.healAll();
      swarm.advance(ofSeconds(45));
      assertTrue(onC.tryConsume(1));
    }
    assertEquals(10, onC.getAvailableTokens());
  }

  @Test
  void anUnknownOutcomeIsNoAdmission() {
    Bucket onC = bucket("c", "acme");
    assertTrue(onC.tryConsume(1));
    isolate("c");
    TimeoutException late = assertThrows(TimeoutException.class, () -> onC.tryConsume(1));
    assertEquals(OutcomeUnknownException.class, late.getSuppressed()[0].getClass());
  }

  @Test
  void theRequestTimeoutEndsTheWaitForABusyKey() {
    Bucket onB =
        builder("b")
            .requestTimeout(ofSeconds(3))
            .build()
            .getProxy("acme", () -> limit(20, ofDays(100)));
    assertTrue(onB.tryConsume(1));
    stored("a")
        .update(
            "acme",
            old -> {
              Duration asked = swarm.elapsed();
              assertThrows(TimeoutException.class, () -> onB.tryConsume(1));
              assertEquals(3, swarm.elapsed().minus(asked).plusMillis(10).toSeconds());
              return old.orElseThrow();
            });
    assertEquals(19, onB.getAvailableTokens());
  }

  @Test
  void aTimeoutMayBeLongerThanAnyWaitForALock() {
    SwarmProxyManager buckets = builder("b").requestTimeout(ofDays(10_000)).build();
    assertTrue(buckets.getProxy("acme", () -> limit(1, ofDays(1))).tryConsume(1));
  }
}
