package dev.starling.testkit.locks;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.Internals;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** More callers ask for a lock, or for room in the table, than it can serve. */
class OverloadedLocksTest extends ThreeVoters {
  private static final Duration BURST = ofSeconds(4);

  enum Way {
    ACQUIRE,
    ACQUIRE_ASYNC,
    TRY_LOCK
  }

  private final Set<Thread> threads = new LinkedHashSet<>();
  private int served;
  private Duration longestRefusal = Duration.ZERO;

  @ParameterizedTest
  @Tag("full")
  @CsvSource({
    "ACQUIRE, 250, 300, 2",
    "TRY_LOCK, 250, 300, 2",
    "ACQUIRE_ASYNC, 20, 400, 2",
    "ACQUIRE_ASYNC, 250, 100, 40"
  })
  void shortWaitsServeAboutAsManyAsLongOnes(Way way, int waitMillis, int perSecond, int rttMillis) {
    swarm.nodes().forEach(node -> swarm.link(node).roundTrip(ofMillis(rttMillis)));
    swarm.advance(ofSeconds(5));
    int hasty = burst(way, ofMillis(waitMillis), perSecond);
    Duration longest = longestRefusal;
    swarm.advance(ofSeconds(5));
    int patient = burst(way, ofSeconds(30), perSecond);
    List.copyOf(threads).forEach(Internals::endTask);

    System.out.printf("%s with %s ms: %s of %s grants%n", way, waitMillis, hasty, patient);
    assertTrue(patient > 5 && patient < perSecond * 2, "no overload: " + patient);
    assertTrue(hasty >= 0.75 * patient, hasty + " of " + patient);
    assertTrue(longest.toMillis() <= waitMillis + 1_010, longest.toString());
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({"1500, 400", "250, 2000"})
  void shortWaitsAlsoServeQueuesOfHundreds(int waitMillis, int perSecond) {
    shortWaitsServeAboutAsManyAsLongOnes(Way.ACQUIRE_ASYNC, waitMillis, perSecond, 2);
  }

  /** Returns the grants of the followers after the first second of a burst. */
  private int burst(Way way, Duration wait, int perSecond) {
    SplittableRandom random = new SplittableRandom(1);
    Duration began = swarm.elapsed();
    while (since(began).compareTo(BURST) < 0) {
      served = since(began).toSeconds() == 0 ? 0 : served;
      String node = random.nextBoolean() ? "b" : "c";
      if (way == Way.ACQUIRE_ASYNC) {
        askWithoutThread(node, wait);
      } else {
        Internals.beginTask(
            () -> ask(way, node, wait), worldOf(swarm).requireProcess(node), threads);
      }
      swarm.advance(Duration.ofNanos((long) (random.nextExponential() * 1e9 / perSecond)));
    }
    return served;
  }

  private Duration since(Duration began) {
    return swarm.elapsed().minus(began);
  }

  private void note(boolean granted, Duration asked) {
    if (granted) {
      served++;
    } else if (since(asked).compareTo(longestRefusal) > 0) {
      longestRefusal = since(asked);
    }
  }

  private void askWithoutThread(String node, Duration wait) {
    Duration asked = swarm.elapsed();
    var unused =
        lock(node)
            .acquireAsync(wait)
            .whenComplete((lease, refusal) -> {
              if (lease != null) {
                var unusedWrite = map(node).guardedBy(lease).put("n", read(node) + 1);
                var unusedClose = lease.closeAsync();
              }
              note(lease != null, asked);
            });
  }

  private void ask(Way way, String node, Duration wait) {
    Duration asked = swarm.elapsed();
    try {
      if (way == Way.ACQUIRE) {
        try (Lease lease = lock(node).acquire(wait)) {
          var unused = map(node).guardedBy(lease).put("n", read(node) + 1);
        }
      } else {
        Lock lock = lock(node).asLock();
        if (!lock.tryLock(wait.toMillis(), TimeUnit.MILLISECONDS)) {
          note(false, asked);
          return;
        }
        try {
          var unused = map(node).put("n", read(node) + 1);
        } finally {
          lock.unlock();
        }
      }
      note(true, asked);
    } catch (LockException e) {
      note(false, asked);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aWaiterThatIsCalledAtTheEndOfItsWaitGetsTheLock() {
    swarm.link("b").roundTrip(ofMillis(200));
    for (int round = 0; round < 2; round++) {
      Lease holder = await(lock("a").acquireAsync(WAIT));
      CompletableFuture<Lease> waiter = lock("b").acquireAsync(ofMillis(1_500));
      swarm.advance(ofMillis(1_300));
      holder.close();
      await(waiter).close();
    }
  }

  @Test
  void aWaiterThatIsNotCalledGivesUpOnTime() {
    await(lock("a").acquireAsync(WAIT));
    Duration asked = swarm.elapsed();
    LockException e = assertThrows(LockException.class, () -> lock("b").acquire(ofMillis(250)));
    assertEquals(LockException.Reason.TAKEN, e.reason());
    assertEquals(250.0, (double) since(asked).toMillis(), 5);
  }

  @Test
  void aCalledWaiterThatGetsNoGrantGivesUpASecondLate() {
    swarm.link("b").roundTrip(ofMillis(200));
    Lease holder = await(lock("a").acquireAsync(WAIT));
    Duration asked = swarm.elapsed();
    CompletableFuture<Lease> waiter = lock("b").acquireAsync(ofMillis(1_500));
    swarm.advance(ofMillis(1_300));
    holder.close();
    swarm.advance(ofMillis(1_450).minus(since(asked)));
    isolate("b");

    assertTrue(swarm.advanceUntil(waiter::isCompletedExceptionally, ofSeconds(5)));
    assertEquals(2_500.0, (double) since(asked).toMillis(), 50);
  }

  @Test
  void aFullTableRefusesANamedLockAndNoUpdate() {
    VirtualSwarm lone = new VirtualSwarm(1, true, Quorum.ONE);
    lone.add("a");
    lone.configure("a", it -> it.quorum(Quorum.ONE));
    lone.start("a");
    lone.advance(ofSeconds(30));
    Swarm node = lone.node("a");
    SharedMap<String, Integer> map = node.map("m", String.class, Integer.class);
    for (int round = 1; round <= 2; round++) {
      List<CompletableFuture<Lease>> burst = new ArrayList<>();
      for (int i = 0; i < 2_000; i++) {
        burst.add(node.lock("a-lock-of-a-burst-" + i).atMost(ofSeconds(1)).acquireAsync(WAIT));
      }
      lone.advance(ofMillis(100));
      assertTrue(burst.get(1_999).isCompletedExceptionally());

      assertEquals(round, map.update("n", Duration.ZERO, old -> old.orElse(0) + 1));
      lone.advance(ofSeconds(10));
    }
  }
}
