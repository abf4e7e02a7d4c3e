package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class ReadyWithDataTest {
  private static final Duration BOUND = Duration.ofMinutes(1);
  private static final int ENTITIES = 5_000;

  private final int epmdPort = Ports.free();

  @Test
  void aNodeShowsItsDataAsSoonAsItSaysThatItIsReady() throws InterruptedException {
    try (Swarm base = node("base").start()) {
      base.awaitReady(BOUND);
      for (int i = 0; i < ENTITIES; i++) {
        base.overlay()
            .updateEntity("unit" + i, Value.from(Map.of("n", i)))
            .toCompletableFuture()
            .join();
      }
      for (int round = 0; round < 4; round++) {
        try (Swarm leaf =
            node("leaf" + round)
                .leaf(true)
                .discovery("epmd", Map.of("hosts", "base@127.0.0.1"))
                .start()) {
          // A pause between the looks would hide a gap between the two.
          for (long start = System.nanoTime(); !leaf.readiness().isReady(); Thread.onSpinWait()) {
            assertTrue(System.nanoTime() - start < BOUND.toNanos());
          }
          assertEquals(ENTITIES, leaf.overlay().snapshot().entities().size());
        }
      }
    }
  }

  private SwarmBuilder node(String name) {
    return Swarm.builder()
        .name(name + "@127.0.0.1")
        .cookie("ready-with-data-test")
        .epmdPort(epmdPort);
  }
}
