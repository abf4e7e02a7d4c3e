package dev.starling.testkit;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Quorum;
import dev.starling.swarm.SharedCounter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Code under test that waits for a stage, as it would on a real node. */
class WaitingTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, false, Quorum.ONE);

  private SharedCounter start() {
    swarm.add("a", "b");
    swarm.start("a", "b");
    swarm.advanceUntil(swarm::isFullyConnected, ofSeconds(10));
    return swarm.node("a").counter("hits").withAck(Ack.ONE);
  }

  @Test
  void joinLetsTimePass() throws Exception {
    SharedCounter hits = start();
    hits.add(1).toCompletableFuture().join();
    assertEquals("done", hits.add(1).thenApply(any -> "done").toCompletableFuture().get());
    assertEquals(2, swarm.node("b").awaitData(ofSeconds(30)).counter("hits").value());
    assertEquals(List.of(), swarm.node("a").locks().toCompletableFuture().join());

    swarm.cut("a", "b");
    CompletableFuture<Void> cut = hits.add(1).toCompletableFuture();
    assertThrows(TimeoutException.class, () -> cut.get(1, TimeUnit.SECONDS));
    assertThrows(CompletionException.class, cut::join);
  }

  @Test
  void aTaskMayJoin() {
    SharedCounter hits = start();
    List<String> done = new ArrayList<>();
    swarm
        .node("a")
        .singleton(
            "job",
            term -> {
              hits.add(1).toCompletableFuture().join();
              done.add("written");
            });
    swarm.advanceUntil(() -> !done.isEmpty(), ofSeconds(60));
    assertEquals(List.of("written"), done);
  }

  @Test
  void aListenerThatJoinsFailsAtOnce() {
    SharedCounter hits = start();
    var nested = hits.add(1).thenRun(() -> hits.add(1).toCompletableFuture().join());
    Exception e = assertThrows(CompletionException.class, nested.toCompletableFuture()::join);
    assertTrue(e.toString().contains("a listener waits for a stage of a"), e::toString);
  }

  @Test
  @Tag("long")
  void aWaitThatTheSimulationCannotSeeFailsAndSaysWhy() {
    var all = CompletableFuture.allOf(start().add(1).toCompletableFuture());
    Exception e = assertThrows(CompletionException.class, all::join);
    assertTrue(e.toString().contains("advanceUntil"), e::toString);
  }
}
