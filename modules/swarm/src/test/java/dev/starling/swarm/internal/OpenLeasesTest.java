package dev.starling.swarm.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.core.lifecycle.Lifecycle;
import dev.starling.erldist.connection.Await;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Handover;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests say how long the stop has waited, so no time has to pass. */
class OpenLeasesTest {
  private static final String SELF = "a@127.0.0.1";
  private static final Duration TIMEOUT = Duration.ofMinutes(40);
  private static final long BUDGET = TIMEOUT.toNanos() / 4;

  private final SwarmNode node = (SwarmNode) settings(SELF).leaveTimeout(TIMEOUT).start();
  private final CompletableFuture<Void> release = new CompletableFuture<>();

  @AfterEach
  void close() {
    release.complete(null);
    node.close();
  }

  private Lease take(String name) {
    return node.lock(name).acquireAsync(TIMEOUT).join();
  }

  private void runIn(String kind, Runnable work) {
    switch (kind) {
      case "handler" -> {
        node.comms().onMessage(message -> work.run());
        node.comms().send(SELF, Value.NULL, Priority.CRITICAL);
      }
      case "subscriber" -> {
        node.topic("t", Integer.class).subscribe(number -> work.run(), missed -> {});
        node.topic("t", Integer.class).publish(1, Priority.CRITICAL);
      }
      default -> {
        node.expose(
            "m",
            "f",
            (caller, arguments) -> {
              work.run();
              return CompletableFuture.completedFuture(Value.NULL);
            });
        node.call(SELF, "m", "f", List.of(), TIMEOUT);
      }
    }
  }

  @Test
  void aLeaseThatNobodyWatchesIsOverdueWithTheDrain() {
    try (Lease lease = take("open")) {
      CompletableFuture<Void> begun = new CompletableFuture<>();
      runIn(
          "handler",
          () -> {
            begun.complete(null);
            release.join();
          });
      begun.join();
      assertFalse(node.openLeases().markOverdue(BUDGET / 2, BUDGET / 2 - 1));
      assertTrue(node.openLeases().markOverdue(BUDGET, 0));
      release.complete(null);
      assertTrue(node.leave().missed().toString().contains('"' + lease.name() + '"'));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHolderThatWatchesHasItsWholeTimeAfterTheDrain(boolean polls) throws Exception {
    CompletableFuture<Handover> left;
    try (Lease lease = take("open")) {
      CompletableFuture<String> asked = new CompletableFuture<>();
      if (!polls) {
        lease.onLost(asked::complete);
      }
      left = CompletableFuture.supplyAsync(node::leave);
      Await.until("it is asked to finish", () -> polls ? !lease.isCurrent() : asked.isDone());
      assertFalse(node.openLeases().markOverdue(BUDGET, BUDGET - 1));
      assertTrue(node.openLeases().markOverdue(BUDGET, BUDGET));
    }
    left.join();
  }

  @Test
  void aLeaseWithAMaximumIsOverdueWithTheDrain() {
    try (Lease lease = node.lock("open").atMost(TIMEOUT).acquireAsync(TIMEOUT).join()) {
      lease.onLost(why -> {});
      assertTrue(node.openLeases().markOverdue(BUDGET, 0));
      assertTrue(lease.isCurrent());
    }
  }

  @Test
  void aLeaseFromTheDrainIsLeftAlone() {
    node.drain(topic -> false);
    try (Lease lease = take("later")) {
      assertLeftAlone(lease);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"handler", "subscriber", "function"})
  void runningWorkKeepsItsLock(String kind) {
    CompletableFuture<Lease> taken = new CompletableFuture<>();
    runIn(
        kind,
        () -> {
          taken.complete(take("own"));
          release.join();
        });
    try (Lease lease = taken.join()) {
      assertLeftAlone(lease);
    }
  }

  @Test
  void theLeaseOfTheClosingThreadLastsForTheBacklog() throws InterruptedException {
    Lease lease = node.lock("own").acquire(TIMEOUT);
    assertTrue(lease.isCurrent());
    CompletableFuture<Boolean> wasCurrent = new CompletableFuture<>();
    CompletableFuture<Void> begun = new CompletableFuture<>();
    runIn(
        "handler",
        () -> {
          begun.complete(null);
          Await.until("the stop begins", () -> node.readiness().equals(Lifecycle.LEAVING));
          wasCurrent.complete(lease.isCurrent());
        });
    begun.join();
    assertTrue(node.leave().missed().isEmpty());
    assertTrue(wasCurrent.join());
  }

  @Test
  void aHandlerThatWaitsForThatLeaseGetsIt() throws InterruptedException {
    node.lock("own").acquire(TIMEOUT).onLost(why -> {});
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> done = new CompletableFuture<>();
    runIn(
        "handler",
        () -> {
          begun.complete(null);
          Await.until("the stop begins", () -> node.readiness().equals(Lifecycle.LEAVING));
          take("own").close();
          done.complete(null);
        });
    begun.join();
    node.close();
    assertTrue(done.isDone());
  }

  @Test
  @Tag("slow")
  void aHolderThatBlocksAHandlerIsAskedToFinishDuringTheDrain() {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> done = new CompletableFuture<>();
    try (Swarm other = settings("b@127.0.0.1").leaveTimeout(Duration.ofSeconds(16)).start()) {
      Lease batch = other.lock("stock").acquireAsync(TIMEOUT).join();
      batch.onLost(why -> batch.close());
      other
          .comms()
          .onMessage(message -> {
            begun.complete(null);
            other.lock("stock").acquireAsync(TIMEOUT).join().close();
            done.complete(null);
          });
      other.comms().send(other.self().name(), Value.NULL, Priority.CRITICAL);
      begun.join();
    }
    assertTrue(done.isDone());
  }

  private static SwarmBuilder settings(String name) {
    return Swarm.builder()
        .quorum(Quorum.ONE)
        .name(name)
        .cookie("leases")
        .epmdPort(Ports.free())
        .discoveryGrace(Duration.ofMillis(1))
        .handOverOnShutdown(false);
  }

  private void assertLeftAlone(Lease lease) {
    assertFalse(node.openLeases().markOverdue(BUDGET, BUDGET - 1));
    assertTrue(lease.isCurrent());
  }
}
