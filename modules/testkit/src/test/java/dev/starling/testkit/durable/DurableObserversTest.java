package dev.starling.testkit.durable;

import static dev.starling.testkit.support.DurableFleet.VOTERS;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.DurableFleet;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Observers without disks in a swarm with {@code durableAcks}. */
class DurableObserversTest {
  private static final String X = "base@x";
  private static final String Y = "base@y";

  private static CompletableFuture<Void> put(DurableFleet fleet, String word) {
    return fleet.map(X).withAck(Ack.MAJORITY, ofMinutes(10)).put(word, 1).toCompletableFuture();
  }

  private static void assertStored(DurableFleet fleet, CompletableFuture<Void> write, String word) {
    var holders = write.thenApply(done -> fleet.synced.holders(VOTERS, word));
    assertTrue(fleet.swarm.advanceUntil(holders::isDone, ofMinutes(2)));
    assertTrue(holders.join().size() >= 2, word + " is on the disks of " + holders.join());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void theyConfirmNothingAfterAllVotersHaveGone(boolean leave) {
    DurableFleet fleet = new DurableFleet(1, true);
    for (String node : List.of(X, Y)) {
      fleet.startObserver(node, it -> it.forgetAfter(ofMinutes(1)));
    }
    for (String word : List.of("<1>", "<2>")) {
      VOTERS.forEach(leave ? fleet.swarm::leave : fleet.swarm::cutPower);
      fleet.swarm.advance(ofSeconds(leave ? 20 : 120));
      CompletableFuture<Void> write = put(fleet, word);
      fleet.swarm.advance(ofSeconds(5));

      assertFalse(write.isDone());
      VOTERS.forEach(fleet.swarm::start);
      assertStored(fleet, write, word);
      fleet.swarm.advance(ofSeconds(15));
    }
  }

  @Test
  void oneThatStartsBeforeTheVotersWaitsForALeader() {
    DurableFleet fleet = new DurableFleet(1, true);
    VOTERS.forEach(fleet.swarm::cutPower);
    List.of(X, Y).forEach(fleet::startObserver);
    var topology = fleet.swarm.node(X).topology();
    assertTrue(topology.commander().isEmpty());

    VOTERS.forEach(fleet.swarm::start);
    assertTrue(fleet.swarm.advanceUntil(() -> topology.commander().isPresent(), ofMinutes(1)));
    assertStored(fleet, put(fleet, "<1>"), "<1>");
  }

  @Test
  void theyForgetTheVotersOfASwarmThatNoLongerHasAny() {
    VirtualSwarm swarm = new VirtualSwarm(1);
    swarm.add("a", "b", "c", "d", X);
    swarm.configure(X, it -> it.role(Role.OBSERVER).quorum(Quorum.ONE));
    for (String node : List.of("a", "b", "c")) {
      swarm.configure(
          node,
          it -> it.quorum(Quorum.majorityOf(3)).dataDirectory(Path.of("d")).durableAcks(true));
    }
    swarm.start("a", "b", "c", X);
    swarm.advance(ofSeconds(20));
    List.of("a", "b", "c").forEach(swarm::leave);
    swarm.advance(ofSeconds(20));
    swarm.start("d");
    swarm.advance(ofSeconds(20));

    var write = swarm.node(X).counter("n").withAck(Ack.MAJORITY).add(1).toCompletableFuture();
    swarm.advance(ofSeconds(1));
    assertTrue(write.isDone() && !write.isCompletedExceptionally());
  }

  @Test
  void withoutVotersTheyAreAProblemOnlyIfTheyAreAMajority() {
    VirtualSwarm swarm = new VirtualSwarm(1);
    swarm.add("base", X, Y);
    swarm.configure(
        "base", it -> it.quorum(Quorum.ONE).dataDirectory(Path.of("data")).durableAcks(true));
    List.of(X, Y).forEach(node -> swarm.setRole(node, Role.OBSERVER));
    swarm.start("base", X);
    for (int round = 0; round < 2; round++) {
      swarm.advance(ofSeconds(15));
      assertEquals(List.of(), swarm.node("base").problems());

      swarm.start(Y);
      swarm.advance(ofSeconds(15));
      assertEquals(
          List.of(X, Y),
          swarm.node("base").problems().stream().map(Problem::about).sorted().toList());
      swarm.leave(Y);
    }
  }
}
