package dev.starling.testkit.contract;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.Quorum;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class VirtualContractTest extends SharedDataContract {
  private final VirtualSwarm swarm = new VirtualSwarm(1, false, Quorum.ONE);

  @Override
  Swarm start(String name) {
    swarm.add(name);
    swarm.start(name);
    until("connections", swarm::isFullyConnected);
    return swarm.node(name);
  }

  @Override
  void until(String what, BooleanSupplier condition) {
    assertTrue(swarm.advanceUntil(condition, Duration.ofSeconds(30)), what);
  }

  @Test
  void theOutcomeOfAWaitingWriteIsUnknownIfItsNodeIsKilled() {
    CompletableFuture<Void> added =
        start("a").counter("c").withAck(Ack.ONE).add(1).toCompletableFuture();

    swarm.kill("a");

    Throwable failure = assertThrows(CompletionException.class, () -> added.getNow(null));
    assertInstanceOf(OutcomeUnknownException.class, failure.getCause());
  }
}
