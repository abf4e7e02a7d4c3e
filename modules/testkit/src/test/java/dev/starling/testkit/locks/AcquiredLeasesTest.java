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
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.support.ThreeVoters;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A lease from acquire or tryAcquire guards the thread on c that has waited for it. */
class AcquiredLeasesTest extends ThreeVoters {
  private NamedLock brief(String name) {
    return swarm.node("c").lock(name).atMost(ofSeconds(2));
  }

  private Lease takeBriefly(String name) {
    return brief(name).tryAcquire().orElseThrow();
  }

  private List<Lease> takeOthers(int count) {
    List<Lease> leases = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      leases.add(swarm.node("c").lock("other-" + i).tryAcquire().orElseThrow());
    }
    return leases;
  }

  private void overrun() {
    swarm.advance(ofSeconds(3));
  }

  private static <T> T onOtherThread(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, task -> new Thread(task).start()).join();
  }

  private boolean isRefused(CompletionStage<?> write) {
    Throwable failure = await(write.handle((done, why) -> why));
    if (failure != null) {
      assertInstanceOf(OverlayException.class, failure);
    }
    return failure != null;
  }

  /** Returns whether the thread is kept from replacing a later value. */
  private boolean guards(String key) {
    await(map("b").withAck(Ack.ALL).put(key, 50));
    return isRefused(map("c").put(key, 1));
  }

  @ParameterizedTest
  @CsvSource({"cut, 0", "suspended, 0", "overrun, 0", "cut, 5", "suspended, 5", "overrun, 5"})
  void aLateWriteUndoesNoLaterHolder(String fault, int others) throws InterruptedException {
    takeOthers(others);
    Lease lease = (fault.equals("overrun") ? brief("n") : lock("c")).acquire(WAIT);
    write(map("c"), 1);
    write(map("c"), 2);
    if (fault.equals("cut")) {
      isolate("c");
    } else if (fault.equals("suspended")) {
      swarm.stop("c");
      swarm.advance(ofSeconds(90));
    }
    add("b", 20);
    int confirmed = read("b");
    swarm.advance(ofSeconds(12));
    if (fault.equals("suspended")) {
      swarm.resume("c");
    }
    await(map("c").put("n", 3).exceptionally(refused -> null));
    assertThrows(LockException.class, lease::close);
    assertFalse(await(lease.handedOver()));
    heal();
    assertEquals(confirmed, read("c"));
  }

  @Test
  void aLostLeaseGuardsTheKeysThatWereUsedUnderItForAMinuteAfterItsEnd() {
    var unused = map("c").get("before");
    takeBriefly("n");
    read("c");
    await(map("c").put("written", 1));
    overrun();
    unused = map("c").get("after");
    assertTrue(guards("n") && guards("written"));
    assertFalse(guards("before") || guards("after"));
    assertThrows(OverlayException.class, () -> map("c").update("n", old -> 1));
    assertEquals(1, map("c").update("after", old -> 1));
    swarm.advance(ofSeconds(55));
    assertTrue(guards("n"));
    swarm.advance(ofSeconds(5));
    assertFalse(guards("n"));
  }

  @Test
  void theMinuteAlsoPassesWhileTheThreadIsIdle() {
    takeBriefly("n");
    read("c");
    swarm.advance(ofSeconds(63));
    assertFalse(guards("n"));
  }

  @Test
  void aListingUsesAllKeys() {
    takeBriefly("n");
    assertEquals(0, map("c").size());
    overrun();
    assertTrue(guards("any"));
  }

  @Test
  void aLeaseThatLastsLongerAddsNoKeysToALostOne() {
    takeOthers(1);
    SharedMap<Integer, Integer> many = swarm.node("c").map("m", Integer.class, Integer.class);
    for (int i = 0; i < 5_000; i++) {
      assertTrue(many.get(i).isEmpty());
    }
    var unused = map("c").get("around");
    takeBriefly("n");
    read("c");
    overrun();
    read("c");
    unused = map("c").get("around");
    assertTrue(guards("n"));
    assertFalse(guards("around") || guards("0"));
  }

  @Test
  void anyThreadEndsTheGuardByClosingTheLease() {
    Lease lost = takeBriefly("n");
    read("c");
    overrun();
    assertTrue(guards("n"));
    await(onOtherThread(lost::closeAsync).exceptionally(told -> null));
    assertFalse(guards("n"));

    Lease current = lock("c").tryAcquire().orElseThrow();
    read("c");
    await(onOtherThread(current::closeAsync));
    assertFalse(guards("n"));
  }

  @Test
  void anAtomicCallOutlivesTheClosingOfItsLease() {
    Lease lease = lock("c").tryAcquire().orElseThrow();
    CompletionStage<Integer> updated = map("c").async().update("n", old -> 7);
    lease.close();
    assertEquals(7, await(updated));
  }

  @Test
  void anOuterLeaseGuardsAfterTheInnerOneIsClosed() {
    takeBriefly("outer");
    Lease inner = takeBriefly("inner");
    read("c");
    overrun();
    inner.close();
    assertTrue(guards("n"));
  }

  @Test
  void otherKindsOfLeaseGuardNoBlindWrite() {
    await(brief("async").acquireAsync(WAIT));
    write(map("c"), 1);
    overrun();
    assertFalse(guards("n"));
    swarm.advance(WAIT);

    assertTrue(brief("alone").withoutSharedData().tryAcquire().isPresent());
    read("c");
    overrun();
    assertFalse(guards("n"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostLeaseGivesWayToALaterOneAndEndsWhenItsLockIsTakenAgain(boolean asLock)
      throws Exception {
    takeBriefly("n");
    read("c");
    overrun();
    for (String name : List.of("later", "n")) {
      assertTrue(guards("n"));
      NamedLock lock = swarm.node("c").lock(name);
      try (AutoCloseable unused = asLock ? locked(lock) : lock.acquire(WAIT)) {
        assertFalse(guards("n"));
      }
    }
    assertFalse(guards("n"));
  }

  private static AutoCloseable locked(NamedLock lock) {
    assertTrue(lock.asLock().tryLock());
    return lock.asLock()::unlock;
  }

  @Test
  void eachOfManyLeasesReportsAWriteThatMayBeLost() {
    List<Lease> leases = takeOthers(6);
    takeBriefly("n");
    write(map("c"), 1);
    write(map("c"), 2);
    overrun();
    assertTrue(guards("n"));
    for (Lease lease : leases) {
      assertThrows(LockException.class, lease::close);
      assertFalse(await(lease.handedOver()), lease.name());
    }
  }
}
