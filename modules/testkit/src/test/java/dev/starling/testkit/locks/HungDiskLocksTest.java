package dev.starling.testkit.locks;

import static dev.starling.testkit.Internals.worldOf;
import static dev.starling.testkit.support.DurableFleet.A;
import static dev.starling.testkit.support.DurableFleet.B;
import static dev.starling.testkit.support.DurableFleet.C;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.internal.leader.VirtualSleep;
import dev.starling.testkit.Internals;
import dev.starling.testkit.support.DurableFleet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The disk of one voter stops answering while its programs take locks. */
class HungDiskLocksTest {
  private final Set<Thread> threads = new LinkedHashSet<>();
  private DurableFleet fleet = new DurableFleet(1, true);

  /** When the updates of the nodes with working disks were confirmed. */
  private final List<Duration> confirmed = new ArrayList<>();

  @AfterEach
  void endThreads() {
    List.copyOf(threads).forEach(Internals::endTask);
  }

  private static Integer plusOne(Optional<Integer> old) {
    return old.orElse(0) + 1;
  }

  private Function<Optional<Integer>, Integer> stalling(Duration time) {
    return old -> {
      fleet.disks.stall(B, time);
      return plusOne(old);
    };
  }

  private void keepUpdating(String node, Duration wait, Duration pause, boolean counts) {
    Runnable work =
        () -> {
          while (true) {
            try {
              ((VirtualSleep) Thread.currentThread()).sleepFor(pause);
              fleet.map(node).update("n", wait, HungDiskLocksTest::plusOne);
              if (counts) {
                confirmed.add(fleet.swarm.elapsed());
              }
            } catch (LockException | OverlayException | OutcomeUnknownException e) {
              // The caller goes on with its next request.
            } catch (InterruptedException e) {
              throw new AssertionError(e);
            }
          }
        };
    Internals.beginTask(work, worldOf(fleet.swarm).requireProcess(node), threads);
  }

  private int confirmedWithin(Duration time) {
    confirmed.clear();
    fleet.swarm.advance(time);
    return confirmed.size();
  }

  @ParameterizedTest
  @Tag("full")
  @CsvSource({
    "base@b, true, 30000, 100",
    "base@b, false, 30000, 100",
    "base@b, true, 200, 1900",
    "base@b, true, 0, 1900",
    "base@a, true, 30000, 100"
  })
  void theOthersGoOnUpdating(String sick, boolean durableAcks, int waitMillis, int pauseMillis) {
    fleet = new DurableFleet(1, durableAcks);
    keepUpdating(sick, ofSeconds(30), ofMillis(100), false);
    keepUpdating(sick, ofSeconds(30), ofMillis(130), false);
    keepUpdating(C, ofMillis(waitMillis), ofMillis(pauseMillis), true);
    for (int round = 0; round < 2; round++) {
      int healthy = confirmedWithin(ofSeconds(30));
      fleet.disks.stall(sick, ofSeconds(60));
      fleet.swarm.advance(ofSeconds(1));
      assertTrue(confirmedWithin(ofSeconds(19)) > 0);
      int beside = confirmedWithin(ofSeconds(30));
      System.out.printf("beside the hung disk of %s: %s of %s updates%n", sick, beside, healthy);
      assertTrue(
          healthy > 5 && beside >= (waitMillis == 0 ? 0.5 : 0.8) * healthy,
          beside + " of " + healthy);
      fleet.swarm.advance(ofSeconds(40));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 9})
  void aShortStallCostsNoUpdateAlthoughOthersWait(int seconds) {
    keepUpdating(C, ofSeconds(30), ofMillis(500), true);
    for (int round = 0; round < 2; round++) {
      int own = fleet.map(B).update("n", stalling(ofSeconds(seconds)));
      assertEquals(own, confirmed.size() + round + 1);
      fleet.swarm.advance(ofSeconds(10));
    }
  }

  @Test
  void anUpdateForWhichNobodyWaitsAnyMoreOutlastsAStall() {
    for (int round = 1; round <= 2; round++) {
      Function<Optional<Integer>, Integer> change =
          old -> {
            assertThrows(
                LockException.class,
                () -> fleet.map(C).update("n", ofMillis(300), HungDiskLocksTest::plusOne));
            return stalling(ofSeconds(40)).apply(old);
          };
      assertEquals(round, fleet.map(B).update("n", change));
      fleet.swarm.advance(ofSeconds(30));
    }
  }

  private Lease acquire(NamedLock lock) {
    CompletableFuture<Lease> lease = lock.acquireAsync(ofMinutes(2));
    assertTrue(fleet.swarm.advanceUntil(lease::isDone, ofMinutes(3)));
    return lease.join();
  }

  private long secondsUntilAnotherHolds() {
    Duration began = fleet.swarm.elapsed();
    acquire(fleet.swarm.node(A).lock("l")).close();
    return fleet.swarm.elapsed().minus(began).toSeconds();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHolderThatOnlyReadsGivesItsLockBack(boolean withMaximum) {
    fleet.disks.stall(B, ofMinutes(5));
    var unused = fleet.map(B).put("other", 1);
    NamedLock lock = fleet.swarm.node(B).lock("l");
    for (int mostSeconds : List.of(13, 0)) {
      Lease lease = acquire(withMaximum ? lock.atMost(ofMinutes(10)) : lock);
      assertEquals(Optional.of(1), fleet.map(B).get("other"));
      var unusedClose = lease.closeAsync();
      assertTrue(secondsUntilAnotherHolds() <= mostSeconds);
      assertFalse(lease.handedOver().toCompletableFuture().join());
    }
  }

  @Test
  void aWriterUnderANamedLockKeepsItForAMinuteOnce() {
    NamedLock lock = fleet.swarm.node(B).lock("l");
    fleet.disks.stall(B, ofMinutes(5));
    for (int seconds : List.of(60, 0)) {
      Lease lease = acquire(lock);
      var unused = fleet.map(B).guardedBy(lease).put("n", fleet.map(B).get("n").orElse(0) + 1);
      var unusedClose = lease.closeAsync();
      assertEquals(seconds, secondsUntilAnotherHolds());
    }
  }
}
