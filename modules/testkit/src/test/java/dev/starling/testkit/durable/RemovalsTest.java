package dev.starling.testkit.durable;

import static dev.starling.testkit.support.DurableFleet.A;
import static dev.starling.testkit.support.DurableFleet.B;
import static dev.starling.testkit.support.DurableFleet.C;
import static dev.starling.testkit.support.DurableFleet.RESTRICTED;
import static dev.starling.testkit.support.DurableFleet.VOTERS;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.crdt.Dot;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.DurableFleet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** What the checker of removals takes for a stored removal, and what it excuses. */
class RemovalsTest {
  private static final String KEY = "<1>";

  private final DurableFleet fleet = new DurableFleet(2, true);
  private final VirtualSwarm swarm = fleet.swarm;
  private final Removals removals = new Removals(fleet);

  private void await(CompletionStage<?> write) {
    assertTrue(swarm.advanceUntil(write.toCompletableFuture()::isDone, ofSeconds(20)));
    write.toCompletableFuture().join();
  }

  private List<Dot> storedByTwo() {
    return removals.stored(KEY, stores -> VOTERS.stream().filter(stores).count() >= 2);
  }

  @Test
  void aDiskThatNeverHadTheKeyHasNotStoredItsRemoval() {
    swarm.kill(C);
    await(fleet.map(A).withAck(Ack.MAJORITY).put(KEY, 1));
    removals.observe(KEY);
    swarm.kill(B);
    await(fleet.map(A).remove(KEY));
    assertEquals(List.of(B), fleet.synced.holders(VOTERS, KEY));
    assertEquals(List.of(), storedByTwo());

    fleet.start(B);
    assertEquals(1, storedByTwo().size());
  }

  @Test
  void onlyTheSecondCopyOfARestrictedLeafsWriteIsExcused() {
    List.of(A, C).forEach(base -> swarm.cut(RESTRICTED, base));
    fleet.start(RESTRICTED);
    swarm.healAll();
    swarm.advance(ofMinutes(1));
    fleet.disks.slowDown(B, ofMinutes(1));
    await(fleet.map(RESTRICTED).withAck(Ack.MAJORITY).put(KEY, 1));
    removals.observe(KEY);
    await(fleet.map(A).withAck(Ack.MAJORITY).remove(KEY));
    List<Dot> gone = storedByTwo();
    assertEquals(1, gone.size());
    assertTrue(swarm.advanceUntil(() -> fleet.map(A).get(KEY).isPresent(), ofMinutes(2)));

    assertFalse(removals.areGone(A, KEY, gone));
    removals.handleWrittenByRestrictedLeaf(KEY);
    assertTrue(removals.areGone(A, KEY, gone));
    assertFalse(removals.areGone(A, KEY, removals.observe(KEY)));
  }
}
