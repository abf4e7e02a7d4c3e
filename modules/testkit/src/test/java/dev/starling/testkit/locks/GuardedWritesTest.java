package dev.starling.testkit.locks;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Quorum;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A stale write hides no later value, and a writer whose update may be lost is told. */
@SuppressWarnings("LockNotBeforeTry") // The outcome of unlock is what is tested.
@Tag("full")
class GuardedWritesTest extends ThreeVoters {
  private void assertRefused(CompletionStage<?> write) {
    Throwable why = assertThrows(CompletionException.class, () -> await(write)).getCause();
    assertEquals(
        OverlayException.Reason.NOT_ALLOWED,
        assertInstanceOf(OverlayException.class, why).reason());
  }

  @Test
  void aSuspendedThreadReplacesNoLaterValueAndWritesOtherKeys() {
    Lock lock = lock("c").asLock();
    lock.lock();
    swarm.stop("c");
    add("b", 50);
    await(swarm.node("b").counter("c").add(1));
    swarm.resume("c");
    heal();

    assertRefused(map("c").put("n", 1));
    assertRefused(map("c").remove("n"));
    await(map("c").put("other", 1));
    await(map("c").put("other", 2));
    assertTrue(await(swarm.node("c").counter("c").remove()));
    assertThrows(LockException.class, lock::unlock);
    assertEquals(50, read("c"));
    write(map("c"), 51);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "c"})
  void aHolderWhoseClockIsAheadHidesNothingAndIsTold(String holder) {
    swarm.stepClock(holder, ofSeconds(50));
    swarm.advance(ofSeconds(10));
    Lock lock = lock(holder).asLock();
    lock.lock();
    isolate(holder);
    write(map(holder), 1);
    assertThrows(LockException.class, lock::unlock);
    add("b", 50);
    heal();
    assertEquals(50, read(holder));
  }

  @Test
  void aThreadIsGuardedUntilItHasSeenItsLoss() {
    lock("c").atMost(ofSeconds(1)).asLock().lock();
    Lease lease = lock("c").leaseOfThread().orElseThrow();
    add("b", 50);
    swarm.advance(ofSeconds(1));
    assertFalse(
        CompletableFuture.supplyAsync(lease::isCurrent, task -> new Thread(task).start()).join());
    assertEquals(Duration.ZERO, lease.remaining());
    assertRefused(map("c").put("n", 1));
    assertFalse(lease.isCurrent());
    assertRefused(map("c").guardedBy(lease).put("n", 1));
    Lock other = swarm.node("c").lock("other").asLock();
    other.lock();
    write(map("c"), 51);
    other.unlock();
    assertThrows(LockException.class, lock("c").asLock()::unlock);
  }

  @ParameterizedTest
  @CsvSource({"b, true", "b, false", "c, true"})
  void aLateWriteUndoesNoRemovalButItsOwn(String next, boolean existed)
      throws InterruptedException {
    Lease lease = lock("c").atMost(ofSeconds(1)).acquire(WAIT);
    SharedMap<String, Integer> guarded = map("c").guardedBy(lease);
    await(guarded.put(existed ? "n" : "own", 1));
    await(guarded.remove("own"));
    add(next, 50);
    await(map(next).withAck(Ack.ALL).remove("n"));
    assertRefused(guarded.put("n", 2));
    assertFalse(await(guarded.remove("n")));
    await(guarded.put("own", 1));
    await(guarded.remove("own"));
    await(guarded.put("own", 2));
  }

  @Test
  void theThreadOfAJobIsGuarded() {
    swarm.stepClock("a", ofSeconds(50));
    swarm.advance(ofSeconds(10));
    swarm
        .node("a")
        .topology()
        .whileCommander(term -> {
          while (true) {
            var unused = map("a").put("n", 1);
            term.sleep(ofSeconds(1));
          }
        });
    swarm.advance(ofSeconds(2));
    isolate("a");
    swarm
        .node("b")
        .topology()
        .whileCommander(term -> {
          var unused = map("b").put("n", 50);
        });
    swarm.advance(ofSeconds(15));
    heal();
    assertEquals(50, read("a"));
  }

  @Test
  void aHolderThatIsFreedByForceHidesNothing() throws InterruptedException {
    Lease lease = lock("c").atMost(Duration.ofHours(1)).acquire(WAIT);
    isolate("c");
    assertTrue(await(lock("b").forceRelease(lease.token())));
    add("b", 50);
    swarm.advance(ofSeconds(20));
    assertTrue(lease.isCurrent());
    write(map("c").guardedBy(lease), 1);
    heal();
    assertEquals(50, read("c"));
  }

  @Test
  void whatArrivesBeforeTheNewsOfAForceIsGuardedAfterwards() throws InterruptedException {
    Lease lease = lock("c").atMost(Duration.ofHours(1)).acquire(WAIT);
    swarm.cut("c", "a");
    assertTrue(await(lock("b").forceRelease(lease.token())));
    add("b", 50);
    assertTrue(swarm.advanceUntil(() -> read("c") == 50, WAIT));
    await(map("c").guardedBy(lease).put("other", 1));
    heal();
    assertRefused(map("c").guardedBy(lease).put("n", 1));
  }

  @Test
  void aConnectedHolderLearnsOfTheForceAtOnce() throws InterruptedException {
    Lease lease = lock("c").acquire(WAIT);
    assertTrue(await(lock("b").forceRelease(lease.token())));
    add("b", 50);
    assertTrue(swarm.advanceUntil(() -> read("c") == 50, WAIT));
    assertRefused(map("c").guardedBy(lease).put("n", 1));
  }

  @Test
  void aWriteAfterTheReleaseHidesNothing() throws InterruptedException {
    Lease lease = lock("c").acquire(WAIT);
    lease.close();
    isolate("c");
    add("b", 50);
    swarm.advance(ofSeconds(1));
    write(map("c").guardedBy(lease), 1);
    heal();
    assertEquals(50, read("c"));
  }

  @Test
  void eachOfTwoLeasesGuardsAlsoAgainstAHolderOnTheSameNode() throws InterruptedException {
    Lease outer = lock("c").atMost(ofSeconds(1)).acquire(WAIT);
    add("c", 50);
    try (Lease inner = swarm.node("c").lock("inner").acquire(WAIT)) {
      assertRefused(map("c").guardedBy(outer).guardedBy(inner).put("n", 1));
      assertThrows(IllegalArgumentException.class, () -> map("b").guardedBy(inner));
      assertThrows(LockException.class, inner::close);
      assertFalse(await(inner.handedOver()));
    }
  }

  @Test
  void lateWritesAreRememberedUpToABound() throws InterruptedException {
    Lease lease = lock("c").acquire(WAIT);
    lease.close();
    add("c", 1);
    SharedSet<Integer> set = swarm.node("c").set("s", Integer.class).guardedBy(lease);
    for (int i = 0; i <= 1_024; i++) {
      await(set.add(i));
    }
    await(set.add(1_023));
    assertRefused(set.add(1_024));
  }

  @Test
  void eachWriteAtTheCeilingHasItsOwnTimeToLive() throws InterruptedException {
    swarm.stepClock("c", ofSeconds(30));
    try (Lease lease = lock("c").acquire(WAIT)) {
      await(map("c").guardedBy(lease).put("n", 1, ofSeconds(1)));
      await(map("c").guardedBy(lease).put("n", 2, ofSeconds(20)));
    }
    swarm.advance(ofSeconds(15));
    assertEquals(2, read("a"));
  }

  @Test
  void closeWaitsForTheOutcomeAndTheNodeWarns() throws InterruptedException {
    Lease lease = lock("c").atMost(ofSeconds(40)).acquire(WAIT);
    isolate("c");
    write(map("c"), 1);
    assertThrows(LockException.class, lease::close);
    assertFalse(await(lease.handedOver()));
    assertTrue(hasProblem("c", "writes-not-handed-over"));
  }

  @Test
  void unlockSucceedsAfterASlowReleaseOrWithoutWrites() {
    Lock lock = lock("c").asLock();
    lock.lock();
    overload("c", "c");
    write(map("c"), 1);
    lock.unlock();
    assertTrue(read("a") + read("b") > 0);
    lock.lock();
    isolate("c");
    await(swarm.node("c").counter("c").add(1));
    lock.unlock();
  }

  @Test
  void anInnerLockTellsOfAWriteThatAnEndedOuterOnePutsAtRisk() {
    Lock outer = swarm.node("c").lock("outer").atMost(ofSeconds(1)).asLock();
    outer.lock();
    swarm.advance(ofSeconds(5));
    Lock inner = lock("c").asLock();
    inner.lock();
    write(map("c"), 1);
    assertThrows(LockException.class, inner::unlock);
    assertTrue(hasProblem("c", "writes-not-handed-over"));
    assertThrows(LockException.class, outer::unlock);
  }

  @Test
  void withoutASuccessorALateWriterReadsItsOwnWrites() throws InterruptedException {
    Lease lease = lock("c").acquire(WAIT);
    lease.close();
    swarm.stop("c");
    var written = map("c").guardedBy(lease).put("n", 2);
    assertEquals(2, read("c"));
    swarm.resume("c");
    await(written);
    write(map("c"), 50);
    assertRefused(map("c").guardedBy(lease).put("n", 3));
  }

  @Test
  void withoutVotersAHolderThatIsCutOffIsTold() {
    VirtualSwarm pods = new VirtualSwarm(1, true, Quorum.ONE);
    pods.add("a", "b", "c");
    for (String pod : pods.nodes()) {
      pods.start(pod);
      pods.advance(ofSeconds(10));
    }
    Lock lock = pods.node("c").lock("n").asLock();
    lock.lock();
    pods.cut("c", "a");
    pods.cut("c", "b");
    var unused = pods.node("c").map("m", String.class, Integer.class).put("n", 1);
    assertThrows(LockException.class, lock::unlock);
  }

  @Test
  void aNewHolderDoesNotReadALateWriteThatWaitsForItsRefusal() throws InterruptedException {
    Lease old = lock("c").acquire(WAIT);
    old.close();
    add("b", 50);
    swarm.advance(ofSeconds(1));
    var seen = lock("c").acquireAsync(WAIT).thenApply(lease -> read("c"));
    swarm.advance(Duration.ofNanos(1));
    swarm.stop("c");
    swarm.advance(Duration.ofMillis(100));
    var late = map("c").guardedBy(old).put("n", 1);
    swarm.resume("c");
    assertEquals(50, await(seen));
    assertRefused(late);
  }
}
