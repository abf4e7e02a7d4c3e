package dev.starling.testkit.locks;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The next holder sees what the last one saw, and a release tells the truth about that. */
@SuppressWarnings("LockNotBeforeTry") // The outcome of unlock is what is tested.
@Tag("full")
class NextHolderTest extends ThreeVoters {
  private int readUnderLock(String node) {
    Lock lock = lock(node).asLock();
    lock.lock();
    int value = read(node);
    lock.unlock();
    return value;
  }

  private void warmUp() {
    List.of("a", "b", "c", "a", "b").forEach(node -> add(node, 20));
    swarm.advance(ofSeconds(3));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRemovalThatAHolderHasSeenPassesOn(boolean writesToo) throws InterruptedException {
    warmUp();
    swarm.cut("c", "b");
    await(map("c").remove("n"));
    assertTrue(swarm.advanceUntil(() -> read("a") == 0, WAIT));
    Lease lease = lock("a").acquire(WAIT);
    assertEquals(0, read("a"));
    if (writesToo) {
      write(map("a"), 1);
      await(map("a").remove("n"));
    }
    lease.close();
    assertEquals(0, readUnderLock("b"));
  }

  @Test
  void aReaderGoesOnWhileItsLockWaitsForWhatItHasRead() {
    warmUp();
    overload("c", "c");
    write(map("c"), 1);
    Duration before = swarm.elapsed();
    assertEquals(1, readUnderLock("c"));
    assertTrue(swarm.elapsed().minus(before).toSeconds() < 5);
    assertEquals(100, read("b"));
    assertEquals(1, readUnderLock("b"));
  }

  @Test
  void aReaderThatReachesOnlyTheLeaderPassesOnTheChangesOfManyWriters()
      throws InterruptedException {
    swarm.add("leaf");
    swarm.configure("leaf", builder -> builder.leaf(true));
    swarm.cut("leaf", "b");
    swarm.cut("leaf", "c");
    swarm.start("leaf");
    for (int start = 1; start <= 20; start++) {
      swarm.kill("leaf");
      swarm.start("leaf");
      swarm.advance(ofSeconds(3));
      write(map("leaf").withAck(Ack.ONE), start);
    }
    swarm.cut("a", "b");
    write(map("leaf"), 21);
    Lease lease = lock("leaf").acquire(WAIT);
    assertEquals(21, read("leaf"));
    lease.close();
    assertTrue(await(lease.handedOver()));
    assertEquals(21, read("c"));
  }

  @Test
  void theRemovalOfAnAbsentKeyIsConfirmedLikeAWrite() {
    warmUp();
    overload("c", "c");
    await(map("c").remove("n"));
    Lock lock = lock("c").asLock();
    lock.lock();
    assertFalse(await(map("c").remove("n")));
    lock.unlock();
    assertEquals(0, Math.min(read("a"), read("b")));
  }

  @Test
  void theLockOfAReaderIsFreeAfterUnlock() {
    warmUp();
    await(map("a").withAck(Ack.ALL).put("n", 1));
    assertEquals(1, readUnderLock("b"));
    assertTrue(lock("a").tryAcquire().isPresent());
  }

  @Test
  void aLockAroundOtherWorkDoesNotWaitForWhatOtherThreadsRead() {
    warmUp();
    overload("c", "c");
    Lock lock = lock("c").asLock();
    SharedMap<String, Integer> map = map("c");
    lock.lock();
    assertEquals(
        1, CompletableFuture.supplyAsync(map::size, task -> new Thread(task).start()).join());
    lock.unlock();
    assertTrue(lock("a").tryAcquire().isPresent());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHolderThatHasNotHeardOfTheForceIsTold(boolean withMaximum) throws InterruptedException {
    Lease lease = (withMaximum ? lock("c").atMost(Duration.ofHours(1)) : lock("c")).acquire(WAIT);
    swarm.cut("c", "a");
    assertTrue(await(lock("b").forceRelease(lease.token())));
    add("b", 50);
    write(map("c").guardedBy(lease), 1);
    var unused = lease.closeAsync();
    swarm.advance(ofSeconds(1));
    heal();
    assertFalse(await(lease.handedOver()));
    assertTrue(hasProblem("c", "writes-not-handed-over"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "c"})
  void theNextLeaderConfirmsARelease(String holder) {
    Lock lock = lock(holder).asLock();
    lock.lock();
    swarm.kill("a");
    write(map(holder), 1);
    lock.unlock();
    assertEquals(1, readUnderLock("b"));
    swarm.start("a");
  }

  @Test
  void theWritesOfOthersRaiseNoProblem() {
    Lease lease = await(lock("c").atMost(ofSeconds(10)).acquireAsync(WAIT));
    isolate("c");
    await(swarm.node("c").counter("requests").add(1));
    lease.close();
    assertFalse(await(lease.handedOver()));
    assertFalse(hasProblem("c", "writes-not-handed-over"));
  }
}
