package dev.starling.bucket4j;

import static io.github.bucket4j.distributed.ExpirationAfterWriteStrategy.basedOnTimeForRefillingBucketUpToMax;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.AsyncBucketProxy;
import io.github.bucket4j.distributed.proxy.AsyncProxyManager;
import io.github.bucket4j.distributed.proxy.optimization.Optimization;
import io.github.bucket4j.distributed.proxy.optimization.Optimizations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Concurrent asynchronous callers on three real voters. */
@Tag("slow")
class RealNodesTest {
  private static final BucketConfiguration LIMIT = SimulatedBuckets.limit(50, ofDays(50));

  private final List<Swarm> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(Swarm::close);
  }

  @Test
  void concurrentCallersGetExactlyTheLimit() throws InterruptedException {
    startVoters();
    List<AsyncProxyManager<String>> managers = nodes.stream().map(RealNodesTest::buckets).toList();
    for (Optimization each : List.of(Optimization.NONE_OPTIMIZED, Optimizations.batching())) {
      List<AsyncBucketProxy> buckets =
          managers.stream()
              .map(manager ->
                  manager
                      .builder()
                      .withOptimization(each)
                      .build("acme", () -> completedFuture(LIMIT)))
              .toList();
      List<CompletableFuture<Boolean>> decisions =
          IntStream.range(0, 90).mapToObj(i -> buckets.get(i % 3).tryConsume(1)).toList();
      assertEquals(50, decisions.stream().filter(CompletableFuture::join).count());

      managers.get(0).removeProxy("acme").join();
      assertTrue(managers.get(1).getProxyConfiguration("acme").join().isEmpty());
    }
  }

  private static AsyncProxyManager<String> buckets(Swarm node) {
    return SwarmProxyManager.builder(node, "limits")
        .expirationAfterWrite(basedOnTimeForRefillingBucketUpToMax(ofSeconds(1)))
        .build()
        .asAsync();
  }

  private void startVoters() throws InterruptedException {
    int epmdPort = Ports.free();
    for (String name : SimulatedBuckets.NODES) {
      Swarm node =
          Swarm.builder()
              .name(name + "@127.0.0.1")
              .cookie("buckets")
              .epmdPort(epmdPort)
              .quorum(Quorum.majorityOf(3))
              .lease(ofSeconds(2))
              .discoveryGrace(Duration.ofMillis(100))
              .start();
      nodes.forEach(other -> node.connect(other.self().name()).toCompletableFuture().join());
      nodes.add(node);
    }
    for (Swarm node : nodes) {
      node.awaitReady(ofSeconds(60));
    }
  }
}
