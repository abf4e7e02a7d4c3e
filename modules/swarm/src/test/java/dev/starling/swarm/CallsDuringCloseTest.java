package dev.starling.swarm;

import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.erldist.connection.Await;
import dev.starling.erldist.support.Ports;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Atomic calls while {@code close()} waits for the handover. */
@Timeout(60)
class CallsDuringCloseTest {
  @Test
  void anAcceptedCallIsFinishedAndALaterOneIsRefused() throws Exception {
    try (Swarm node =
        Swarm.builder()
            .name("a@127.0.0.1")
            .cookie("closing")
            .epmdPort(Ports.free())
            .quorum(Quorum.ONE)
            .discoveryGrace(ofMillis(1))
            .leaveTimeout(Duration.ofSeconds(6))
            .start()) {
      SharedMap<String, Integer> map = node.map("m", String.class, Integer.class);
      map.putIfAbsent("claim", 1);
      CompletableFuture<Integer> gate = new CompletableFuture<>();
      var accepted = map.async().update("slow", old -> gate.join()).toCompletableFuture();
      Thread closing = Thread.ofPlatform().start(node::close);
      try {
        Await.until("plain writes are refused", () -> refusesWrites(map));
        LockException refused = assertThrows(LockException.class, () -> map.take("claim"));
        assertEquals(LockException.Reason.UNAVAILABLE, refused.reason());
        assertEquals(Optional.of(1), map.get("claim"));
      } finally {
        gate.complete(2);
        closing.join();
      }
      assertEquals(2, accepted.get());
      assertThrows(SwarmException.class, () -> map.take("slow"));
    }
  }

  private static boolean refusesWrites(SharedMap<String, Integer> map) {
    try {
      return map.put("plain", 1).toCompletableFuture().isCompletedExceptionally();
    } catch (SwarmException refused) {
      return true;
    }
  }
}
